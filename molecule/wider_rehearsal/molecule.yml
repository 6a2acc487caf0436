# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A rehearsal runs the team's own checks and joins both spare nodes. Each node is isolated by its own firewall, because the
# lab's isolation would also keep the nodes from each other. At the end, all three nodes are empty again.
scenario:
  test_sequence:
    - syntax
    - converge
    - verify
