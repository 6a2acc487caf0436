# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
peer_query_members: []
peer_query_one_is_enough: false
peer_query_timeout: 60
peer_query_connect_timeout: 5
