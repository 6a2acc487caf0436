# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the retention settings
  vars:
    __dsm_slips: "{{ hostvars[inventory_hostname] | kmsops.fortanix_dsm._check_retention_variables }}"
  block:
    - name: Stop if a mistake in the settings would delete too many backups
      kmsops.fortanix_dsm.refuse:
        reasons: "{{ __dsm_slips.reasons }}"
      no_log: false
      when: __dsm_slips.reasons | length > 0

    - name: Warn about a retention age that may be shorter than intended
      kmsops.fortanix_dsm.show:
        warning: "{{ __dsm_slips.warnings }}"
      no_log: false
      when: __dsm_slips.warnings | length > 0
