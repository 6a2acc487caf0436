# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Written before the first step, so that a rerun without dsm_backup_id does not continue with the newest backup.
- name: Record the requested backup on the host
  kmsops.fortanix_dsm.node_notes:
    notes:
      requested: "{{ carry_out_plan.host.requested }}"
      requested.json:
        by: "{{ 'dsm_accepted_by' | kmsops.fortanix_dsm._setting | default(__carry_out_settings.operator, true) | string }}"
        at: "{{ now(utc=true, fmt='%Y-%m-%dT%H:%M:%SZ') }}"
