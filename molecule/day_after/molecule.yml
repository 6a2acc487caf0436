# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Clients are served from one node, which grows to three. Then the old site gets power again and production goes home; the stand-in leaves
# the replication to the playbooks. A client writes meanwhile. The commands that the readiness report prints lead from there to READY.
scenario:
  test_sequence:
    - syntax
    - converge
    - verify
