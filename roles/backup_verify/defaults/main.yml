# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
backup_verify_store: "{{ inventory_hostname }}"
backup_verify_ids: []
backup_verify_newest: false
backup_verify_report_only: false
