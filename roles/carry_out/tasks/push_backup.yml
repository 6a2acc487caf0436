# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Copy the backup to the node and verify it
  kmsops.fortanix_dsm.backup_ship:
    state: staged
    store: "{{ __carry_out_settings.store_path }}"
    cluster_id: "{{ carry_out_plan.backup_copy.backup.cluster_id }}"
    id: "{{ carry_out_plan.backup_copy.backup.id }}"
    push:
      host: "{{ __carry_out_route.address }}"
      port: "{{ __carry_out_route.port }}"
      user: "{{ __carry_out_login.user }}"
      path: "{{ __carry_out_settings.staging }}"
      key_file: "{{ __carry_out_settings.store_key }}"
      host_key: "{{ __carry_out_access.host_keys }}"
    run_id: "{{ carry_out_plan.backup_copy.run_id }}"
  delegate_to: "{{ __carry_out_settings.store_host }}"
  vars:
    ansible_python_interpreter: "{{ __carry_out_settings.store_python }}"
  register: __carry_out_pushed
  failed_when:
    - __carry_out_pushed is failed
    # A module that failed to start returns no error code.
    - __carry_out_pushed.error_code | default('NO_PARAMIKO') not in __carry_out_handled_codes
