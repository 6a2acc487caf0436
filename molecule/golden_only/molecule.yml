# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# When the DR node is removed from production, DSM deletes the copy of the master key that was sealed for it. Scheduled backups
# do not open on the node any more, only its golden backup does. A rehearsal finds that out and ends with the golden backup.
# After production is lost, the golden backup is restored at once, and the loss of the newer ones is recorded.
scenario:
  test_sequence:
    - syntax
    - converge
    - verify
