# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Chooses the backups of an unknown release that are kept, because they may be the last before an upgrade. Pure."""

from __future__ import annotations

import itertools
import math
import typing as t

from ..._cluster.parsers import versions
from ..site import Backup

#: How many are kept for one node at each end of the time in which the upgrade has happened
UNKNOWN_KEPT = 48


class SeenReleases(t.NamedTuple):
    """What runs have seen of the releases of production."""

    #: "" if it is unknown
    last: str = ""
    #: each earlier one, with the time at which it was first seen to be replaced
    replaced_at: t.Mapping[str, float] = {}


NOT_SEEN = SeenReleases()


def select_backups_around_upgrade(
    newest_first: t.Sequence[Backup], may_open: t.Iterable[Backup], last: Backup, seen: SeenReleases
) -> list[Backup]:
    """Return the backups between the last one of a release and the first one of another.

    There are none while production is on record with that release, so that a store that ships by timer still prunes.
    Of many, the oldest stay, which are the most likely to open. So do the last ones before a run saw the upgrade, among
    which is the newest that opens.

    :param may_open: those that may open on the node in question
    """
    if versions.is_same_release(last.release, seen.last):
        return []
    later = reversed(newest_first[: newest_first.index(last)])
    between = itertools.takewhile(lambda backup: not versions.releases_differ(backup.release, last.release), later)
    usable = {backup.number for backup in may_open if not backup.is_damaged}
    candidates = [backup for backup in between if backup.number in usable]
    noticed_at = seen.replaced_at.get(last.release, -math.inf)
    oldest, others = candidates[:UNKNOWN_KEPT], candidates[UNKNOWN_KEPT:]
    before_notice = [backup for backup in others if backup.taken and backup.taken.earliest <= noticed_at]
    return oldest + before_notice[-UNKNOWN_KEPT:]
