# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Rehearses the recovery on the DR node while production is running. The controller is lost during the drill. At the end the
# DR node is on standby again, and production could be recovered.
scenario:
  test_sequence:
    - syntax
    - converge
    - verify
