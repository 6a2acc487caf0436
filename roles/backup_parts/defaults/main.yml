# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
backup_parts_members: "{{ 'production' | kmsops.fortanix_dsm._site }}"
backup_parts_store: "{{ inventory_hostname }}"
backup_parts_directory: /var/lib/kmsops/escrow
