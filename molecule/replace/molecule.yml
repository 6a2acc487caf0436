# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The failed join of a DR node is backed out.
# The hardware of a node is then exchanged, and the new machine joins under the old name.
scenario:
  test_sequence:
    - syntax
    - converge
    - verify
