# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The larger of two data centres (2+1) loses its power. The other one still reads. When power returns, the nodes rejoin by
# themselves, and nothing is removed.
scenario:
  test_sequence:
    - syntax
    - converge
    - verify
