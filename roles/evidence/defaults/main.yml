# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
evidence_key: "{{ 'dsm_evidence_key' | kmsops.fortanix_dsm._setting }}"
evidence_store: "{{ inventory_hostname }}"
evidence_store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(evidence_store) }}"
evidence_cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting(evidence_store) | string }}"
evidence_reports: []
evidence_checksums: {}
evidence_required: true
