# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Raise the number of copies
  ansible.builtin.import_tasks: lower_copies.yml

- name: Wait until the node serves its data (at most {{ carry_out_join_timeout | kmsops.fortanix_dsm._duration }})
  kmsops.fortanix_dsm.cluster_wait_for:
    condition: member_ready
    node: "{{ __carry_out_step.node }}"
    timeout: "{{ carry_out_join_timeout }}"
    kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting(__carry_out_step.host) }}"
    api_address: "{{ 'dsm_address' | kmsops.fortanix_dsm._setting(__carry_out_step.host) | default(omit, true) }}"
    api_host: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting(__carry_out_step.host) | default(omit, true) }}"
    ca_path: "{{ 'dsm_node_api_ca' | kmsops.fortanix_dsm._setting(__carry_out_step.host) | default(omit, true) }}"
    appliance: "{{ 'dsm_appliance' | kmsops.fortanix_dsm._setting(__carry_out_step.host) }}"
  delegate_to: "{{ __carry_out_step.host }}"
