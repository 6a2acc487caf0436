# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Copy the backup to the node and verify it
  kmsops.fortanix_dsm.backup_ship:
    state: staged
    store: "{{ __carry_out_store_path }}"
    cluster_id: "{{ carry_out_plan.restores.backup.cluster_id }}"
    id: "{{ carry_out_plan.restores.backup.id }}"
    push:
      host: "{{ __carry_out_route.address }}"
      port: "{{ __carry_out_route.port }}"
      user: "{{ __carry_out_user }}"
      path: "{{ carry_out_staging }}"
      key_file: "{{ __carry_out_store_key }}"
      host_key: "{{ __carry_out_access.host_keys }}"
    run_id: "{{ __carry_out_run }}"
  delegate_to: "{{ __carry_out_store_host }}"
  vars:
    ansible_python_interpreter: "{{ __carry_out_store_python }}"
  register: __carry_out_copied
  failed_when:
    - __carry_out_copied is failed
    # A module that failed to start returns no error code.
    - __carry_out_copied.error_code | default('NO_PARAMIKO') not in __carry_out_handled_codes
