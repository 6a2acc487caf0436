# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sizes of the measured sites."""

from __future__ import annotations

from typing import NamedTuple

#: A backup of many files has one file with the database, and a directory that is the same in every backup.
DATABASE, TABLES = "database", "tables"


class Size(NamedTuple):
    """The members of production, the stored backups, and the files of each backup."""

    members: int = 3
    backups: int = 24
    files: int = 1
    #: The least size of each backup. Without padding, a backup has less than 1 kB.
    padded_bytes: int = 0

    def shrink(self, divisor: int) -> Size:
        """Return a smaller site for a trial run. It is never smaller than the guide's site."""
        return Size(*(max(own // divisor, min(own, least)) for own, least in zip(self, Size(), strict=True)))


#: The base of the goals for growth. It is measured only with the playbooks that these goals concern.
BASE_SITE = "base"
SITES = {
    "guide": Size(),
    "members": Size(members=30),
    BASE_SITE: Size(backups=700),
    "backups": Size(backups=7000),
    "files": Size(backups=700, files=1000),
}
#: For the speed of verification: 20 large backups, and the small golden backup
VERIFIED_SITE = Size(backups=21, padded_bytes=200 * 10**6)
