# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Production and the spare nodes are upgraded, and one of them becomes a second DR node. The first DR node stays on the old
# version. Production is then rolled back to it, and the keys from before the upgrade work.
scenario:
  test_sequence:
    - syntax
    - converge
    - verify
