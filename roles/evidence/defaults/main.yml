# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
evidence_store: "{{ inventory_hostname }}"
evidence_reports: []
evidence_checksums: {}
evidence_required: true
