# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__evidence_cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting(evidence_store) | string }}"
