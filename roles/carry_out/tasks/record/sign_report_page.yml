# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Signs __carry_out_checksums, which may be empty. A failure becomes a warning in the summary.
- name: Sign the report
  kmsops.fortanix_dsm.report_signature:
    store: "{{ __carry_out_settings.store_path }}"
    cluster_id: "{{ __carry_out_document.cluster.id }}"
    checksums: "{{ __carry_out_checksums }}"
  delegate_to: "{{ __carry_out_settings.store_host }}"
  ignore_unreachable: true
  any_errors_fatal: false
  when:
    - __carry_out_checksums | length > 0
    - "'dsm_evidence_key' | kmsops.fortanix_dsm._setting | length > 0"
