# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: List the backups in the other store
  kmsops.fortanix_dsm.observe_other_store:
    cluster_id: "{{ __carry_out_settings.cluster_id }}"
  delegate_to: "{{ __carry_out_store | default(inventory_hostname) }}"
  loop: "{{ __carry_out_settings.other_stores }}"
  loop_control:
    loop_var: __carry_out_store
  vars: {ansible_ssh_timeout: 5}
