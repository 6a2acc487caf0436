# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Find the nodes that hold replicas
  kmsops.fortanix_dsm.cluster_copies:
  delegate_to: "{{ carry_out_plan.probes.copies.member }}"
  failed_when: false
