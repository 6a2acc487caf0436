# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Read which nodes have copies of the data
  kmsops.fortanix_dsm.cluster_copies:
    kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting(carry_out_plan.production.member) }}"
    appliance: "{{ 'dsm_appliance' | kmsops.fortanix_dsm._setting(carry_out_plan.production.member) }}"
  delegate_to: "{{ carry_out_plan.production.member }}"
  failed_when: false
