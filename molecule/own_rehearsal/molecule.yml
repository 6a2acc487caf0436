# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Runs the commands of docs/options/molecule.md like a team that has installed the tarball, and has its own group names and a vault.
scenario:
  test_sequence:
    - syntax
    - converge
    - verify
