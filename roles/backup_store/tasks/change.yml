# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Run the preflight checks
  ansible.builtin.import_tasks: preflight.yml

- name: Show the delivery hosts whose SSH host key has changed
  kmsops.fortanix_dsm.show:
    warning: "{{ __dsm_changed_host_keys }}"
  no_log: false
  when: __dsm_changed_host_keys | length > 0

- name: Show what will be done
  kmsops.fortanix_dsm.show:
    plan: "{{ __backup_store_planned.announcement }}"
  no_log: false

- name: Carry out the plan
  ansible.builtin.include_tasks:
    file: "{{ __backup_store_step }}.yml"
  loop: "{{ backup_store_plan }}"
  loop_control:
    loop_var: __backup_store_step
  when: not __dsm_call.is_preview

- name: Warn about the pruning timer's settings
  kmsops.fortanix_dsm.show:
    warning: "{{ __backup_store_planned.pruning_warnings }}"
  no_log: false
  when: __backup_store_planned.pruning_warnings | length > 0

# The timer jobs also need these credentials. A second store does not pull from buckets.
- name: Install the bucket credentials on the store
  ansible.builtin.copy:
    content: "{{ 'dsm_bucket_credentials' | kmsops.fortanix_dsm._setting | to_json(sort_keys=true, vault_to_text=true) }}\n"
    dest: "{{ __backup_store_found.known_hosts | dirname }}/bucket-credentials.json"
    owner: root
    group: root
    mode: '0600'
  no_log: true
  diff: false
  when:
    - "'dsm_bucket_credentials' | kmsops.fortanix_dsm._setting | length > 0"
    - not 'backup_store_second' | kmsops.fortanix_dsm._option
