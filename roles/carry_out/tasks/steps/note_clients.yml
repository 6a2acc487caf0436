# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Record on the host that clients have been redirected
  kmsops.fortanix_dsm.node_notes:
    notes:
      opened.json: {schema: 1, service_name: "{{ __carry_out_service_name }}"}
      asked-to-redirect: null
  delegate_to: "{{ __carry_out_step.host }}"
  vars: {__dsm_reads_back: true}
