# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The plan already covers moves, so the module does not need to refuse them.
__label_datacenters_accept: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_accepted_codes + ['RELABEL'] }}"
