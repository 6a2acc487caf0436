# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
witnesses_members: []
witnesses_one_is_enough: false
witnesses_timeout: 60
witnesses_connect_timeout: 5
