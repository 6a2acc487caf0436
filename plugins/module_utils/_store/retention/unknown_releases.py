# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Selects which backups of unknown DSM version to keep, as one of them may be the last before an upgrade.

No side effects.
"""

from __future__ import annotations

import itertools
import math
import typing as t

from ..._cluster.parsers import versions
from ..backups.known_backups import Backup

#: The number of backups kept per node at each end of the period in which the upgrade happened
UNKNOWN_KEPT = 48


class SeenReleases(t.NamedTuple):
    """The DSM versions that runs have observed in production."""

    #: The latest version, or "" if it is unknown
    last: str = ""
    #: Each earlier version, with the time at which a run first saw that it had been replaced
    replaced_at: t.Mapping[str, float] = {}


NOT_SEEN = SeenReleases()


def select_backups_around_upgrade(
    newest_first: t.Sequence[Backup], may_open: t.Iterable[Backup], last: Backup, seen: SeenReleases
) -> list[Backup]:
    """Return the backups to keep from the period in which DSM may have been upgraded.

    That period runs from the last backup of one DSM version to the first backup of another.

    The list is empty while the records show that production still runs that version, so a store that ships on a timer
    can still prune. If there are many backups, the oldest are kept because they are the most likely to decrypt. The
    last backups taken before the upgrade was detected are also kept, because they include the newest backup that will
    decrypt.

    :param may_open: the backups that the node may be able to decrypt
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
