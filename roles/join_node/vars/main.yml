# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Seconds until the next check of the join. The interval grows, because every check adds a level of included files.
__join_node_turn: "{{ [5, __join_node_waited | int // 4] | max }}"
