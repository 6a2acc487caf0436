# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# While the join is running, the token is still needed. The next run attaches to the join and deletes the token.
__join_node_pending:
  - joining
  - awaiting_approval
__join_node_version_argv: "{{ [join_node_version_argv] | select | flatten(levels=1) }}"
__join_node_down: "{{ [join_node_down] | select | flatten(levels=1) }}"
# Play variables apply only to the play's own host.
# Seconds until the next check of the join. The interval grows, because every check adds a level of included files.
__join_node_turn: "{{ [5, __join_node_waited | int // 4] | max }}"
