# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Find the members of production
  ansible.builtin.import_tasks: find_members.yml

- name: Show who serves clients
  kmsops.fortanix_dsm.show:
    standing: "{{ __dsm_planned.standing | default([]) }}"

- name: Show which hosts are production
  kmsops.fortanix_dsm.show:
    warning: "{{ hostvars.localhost.__dsm_advice.told | kmsops.fortanix_dsm._from_host }}"
  when: hostvars.localhost.__dsm_advice.told | length > 0

- name: Show hosts that are no members, and the copies of wiped databases
  kmsops.fortanix_dsm.show:
    msg: "{{ hostvars.localhost.__dsm_advice.notes | kmsops.fortanix_dsm._from_host }}"
  when: hostvars.localhost.__dsm_advice.notes | length > 0
