# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
source_clean_store: "{{ inventory_hostname }}"
source_clean_sources: []
