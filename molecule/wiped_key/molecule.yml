# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A key is made on a recovery, and no backup has it. The recovery is started over, which wipes it. The files of the copy that the
# reset has kept are put back, as the vendor's support might do it, and the key decrypts again.
scenario:
  test_sequence:
    - syntax
    - converge
    - verify
