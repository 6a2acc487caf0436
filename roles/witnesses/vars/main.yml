# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__witnesses_summary: "{{ __witnesses_asked.results | default([]) | kmsops.fortanix_dsm._summarise_member_responses(witnesses_clusters) }}"
