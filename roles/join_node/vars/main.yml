# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# While the join is running, the token is still needed. The next run attaches to the join and deletes the token.
__join_node_pending:
  - joining
  - awaiting_approval
__join_node_version_argv: "{{ [join_node_version_argv] | select | flatten(levels=1) }}"
__join_node_down: "{{ [join_node_down] | select | flatten(levels=1) }}"
# Variables of the play count for its own host only.
# Seconds until the join is looked after again. They grow, because each turn is another level of included files.
__join_node_turn: "{{ [5, __join_node_waited | int // 4] | max }}"
