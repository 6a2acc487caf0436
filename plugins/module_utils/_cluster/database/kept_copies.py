# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Locates the database copies that a node has kept from earlier wipes, and reads their expiry times."""

from __future__ import annotations

import os
import re
import typing as t

from ..._base.errors import Unreadable
from ..._base.filesystem.atomic_write import read_json
from ..._base.parsers.json_documents import UTC_FORMAT, format_utc_time

#: In the directory of a copy: the files of the database, their checksums, and the manifest, which is written last
DATABASE, CHECKSUMS, MANIFEST = "database", "SHA256SUMS", "manifest.json"
#: The directory of a copy that is being made or deleted. It is never listed.
INCOMPLETE = ".incomplete"
#: The manifest schema version. Schema 1 set an expiry date even on the only copy, so its dates are ignored.
SCHEMA = 2
#: When a copy was made, the beginning of its fingerprint, and a number if that name was taken
_NAME = re.compile(r"\d{8}T\d{6}Z-\w+(-\d+)?")


class KeptCopy(t.NamedTuple):
    """A complete database copy. If its manifest is damaged, only ``path`` is set and the copy never expires."""

    path: str
    #: of the cluster; empty if it could not be read
    fingerprint: str = ""
    #: the directory that was copied
    source: str = ""
    made_at: str = ""
    #: the expiry time; empty if the copy may hold keys that exist nowhere else, so only an operator deletes it
    until: str = ""
    bytes: int = 0
    #: how many files are hard links
    linked: int = 0
    #: why it may lack the last writes
    notes: tuple[str, ...] = ()
    #: the ID of the backup that has what clients wrote to the cluster
    last_backup: str = ""

    def has_expired(self, now: float) -> bool:
        return bool(self.until) and self.until < format_utc_time(now)


def list_kept_copies(place: str) -> list[KeptCopy]:
    """Return the copies in a directory, oldest first, or an empty list if the directory cannot be read."""
    try:
        names = sorted(os.listdir(place))
    except OSError:
        return []
    return [read_kept_copy(os.path.join(place, name)) for name in names if _NAME.fullmatch(name)]


def read_kept_copy(path: str) -> KeptCopy:
    """Read a copy's details from its manifest."""
    try:
        manifest = read_json(os.path.join(path, MANIFEST)) or {}
        texts = [str(manifest[name]) for name in ("fingerprint", "source", "made_at", "until")]
        fingerprint, source, made_at, until = texts
        notes = tuple(map(str, manifest["notes"]))
        copy = KeptCopy(
            path, fingerprint, source, made_at, until, int(manifest["bytes"]), int(manifest["linked"]), notes
        )
    except (Unreadable, KeyError, TypeError, ValueError):
        return KeptCopy(path)
    if until and not UTC_FORMAT.match(until):
        return KeptCopy(path)
    if manifest.get("schema") != SCHEMA:
        return copy._replace(until="")
    return copy._replace(last_backup=str(manifest.get("last_backup", "")))


def choose_new_copy_path(place: str, fingerprint: str, now: float) -> str:
    """Return an unused path for a new copy, so that an existing copy is never overwritten."""
    moment = re.sub("[-:]", "", format_utc_time(now))
    first = path = os.path.join(place, f"{moment}-{fingerprint[:16] or 'unknown'}")
    number = 1
    while os.path.lexists(path):
        number += 1
        path = f"{first}-{number}"
    return path


def describe_copies_taking_space(place: str) -> str:
    """Return a sentence listing the kept copies for a disk space error, or an empty string if there are none."""
    copies = ", ".join(f"{copy.path} ({copy.bytes} bytes)" for copy in list_kept_copies(place))
    return f" These copies of wiped databases are using space and can be moved elsewhere: {copies}." if copies else ""
