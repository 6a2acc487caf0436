# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
backup_prune_store: "{{ inventory_hostname }}"
backup_prune_failed_grace: 604800
backup_prune_fresh_within: 259200
backup_prune_incoming_grace: 604800
backup_prune_headroom: 0.1
backup_prune_for_space: true
