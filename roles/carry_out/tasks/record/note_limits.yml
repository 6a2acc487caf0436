# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Record this command's disaster time and RPO target on the host
  kmsops.fortanix_dsm.node_notes:
    notes:
      limits.json: "{{ carry_out_plan.around.limits }}"
  # This is only a record of the run and must never delay a recovery.
  changed_when: false
  failed_when: false
