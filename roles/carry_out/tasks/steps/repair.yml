# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Run a full database repair (at most 4 h)
  kmsops.fortanix_dsm.cluster_copies:
    repair: true
    timeout: 14400
  delegate_to: "{{ __carry_out_step.member }}"
  vars: {__dsm_node_options: true}
