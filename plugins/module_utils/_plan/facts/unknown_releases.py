# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Chooses the backups of an unknown release that are kept, because they may be the last before an upgrade. Pure."""

from __future__ import annotations

import itertools
import typing as t

from ..._cluster.parsers import versions
from ..site import Backup

#: Most backups of an unknown release that are kept for one node. The oldest are the most likely to open.
UNKNOWN_KEPT = 48


def select_backups_around_upgrade(
    newest_first: t.Sequence[Backup], may_open: t.Iterable[Backup], last: Backup, last_seen_release: str
) -> list[Backup]:
    """Return the backups between the last one of a release and the first one of another.

    There are none while production is on record with that release, so that a store that ships by timer still prunes.

    :param may_open: those that may open on the node in question
    """
    if versions.is_same_release(last.release, last_seen_release):
        return []
    later = reversed(newest_first[: newest_first.index(last)])
    between = itertools.takewhile(lambda backup: not versions.releases_differ(backup.release, last.release), later)
    usable = {backup.number for backup in may_open if not backup.is_damaged}
    return [backup for backup in between if backup.number in usable][:UNKNOWN_KEPT]
