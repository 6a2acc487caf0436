# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A living production moves to the other site and back while a client writes. The stand-in adapts the replication itself.
scenario:
  test_sequence:
    - syntax
    - converge
    - verify
