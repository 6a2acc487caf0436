# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Create the directory for recovery kits
  ansible.builtin.file:
    path: "{{ __recovery_kit_place }}"
    state: directory
    mode: '0700'
  delegate_to: "{{ __recovery_kit_host }}"

- name: Copy the recovery kit
  ansible.builtin.copy:
    src: "{{ __recovery_kit_built.archive }}"
    dest: "{{ __recovery_kit_place }}/{{ __recovery_kit_built.name }}"
    mode: '0600'
  delegate_to: "{{ __recovery_kit_host }}"

- name: Verify the checksum of the copied recovery kit
  ansible.builtin.stat:
    path: "{{ __recovery_kit_place }}/{{ __recovery_kit_built.name }}"
    checksum_algorithm: sha256
    get_mime: false
    get_attributes: false
  delegate_to: "{{ __recovery_kit_host }}"
  register: __recovery_kit_kept
  failed_when: __recovery_kit_kept.stat.checksum | default('') != __recovery_kit_built.sha256

# Written last, because a kit without a checksum counts as incomplete.
- name: Write the checksum of the recovery kit
  ansible.builtin.copy:
    content: "{{ __recovery_kit_built.sha256 }}  {{ __recovery_kit_built.name }}\n"
    dest: "{{ __recovery_kit_place }}/{{ __recovery_kit_built.name }}.sha256"
    mode: '0600'
  delegate_to: "{{ __recovery_kit_host }}"

- name: Find earlier recovery kits
  kmsops.fortanix_dsm.kit_expiry:
    directory: "{{ __recovery_kit_place }}"
    new_kit: "{{ __recovery_kit_built.name }}"
  delegate_to: "{{ __recovery_kit_host }}"
  register: __recovery_kit_expired

- name: Delete all but the newest recovery kits
  ansible.builtin.file:
    path: "{{ __recovery_kit_old }}"
    state: absent
  loop: "{{ __recovery_kit_expired.paths }}"
  loop_control:
    loop_var: __recovery_kit_old
  delegate_to: "{{ __recovery_kit_host }}"
