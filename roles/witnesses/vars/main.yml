# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__witnesses_cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting(witnesses_store) | string }}"

__witnesses_summary: "{{ __witnesses_asked.results | default([]) | kmsops.fortanix_dsm._summarise_member_responses }}"
