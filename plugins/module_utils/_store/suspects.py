# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Which deliveries are suspect, because they are unlike the backups before them, and what clears them. Pure.

Whoever controls a delivery host controls the deliveries. So a suspect backup is kept, but nothing relies on it until a
person or a passed rehearsal has cleared it.
"""

from __future__ import annotations

import posixpath
import re
import typing as t

from .._base.documents import Problem
from .._base.playbooks import YOUR_NAME
from .ad_hoc import on_store

Record = t.Mapping[str, t.Any]

#: A delivery is compared with this many backups before it.
COMPARED = 5
#: So many backups in a row show a habit.
HABIT = 3
#: Sizes that differ by less than this factor are alike. Compaction alone can halve a database.
ALIKE = 3
#: Sizes below this (bytes) tell nothing.
SMALLEST_TELLING = 16 << 10
#: No backups are deleted for a delivery that is this many times larger than all before it.
BLOATED = 10
#: Backups beyond twice the scheduled ones that people may have made by hand: between two shipments, and in a day.
BY_HAND_AT_ONCE, BY_HAND_IN_A_DAY = 8, 24

#: Names of backups of the audit log. The vendor does not publish them.
_AUDIT = re.compile("audit(s|logs?|backups?)?(?![a-z])", re.IGNORECASE)
#: Names that say whether a backup of the database includes the audit log.
_ABOUT_AUDIT = re.compile(r"(no|with|without|and|excl(ude)?|incl(ude)?)[-_.]?audit", re.IGNORECASE)


class Shape(t.NamedTuple):
    """What a backup looks like from outside.

    ``form``: the kind of archive, ``snapshot`` for tables of Cassandra, "" for anything else, None if it was not read.
    ``magic``: the first bytes of a single file.
    """

    name: str
    size: int
    form: str | None = None
    magic: bytes = b""


def differences(new: Shape, before: t.Sequence[Shape], names: t.Container[str]) -> t.Iterator[Problem]:
    """Yield how a delivery differs from the trusted backups of its source.

    :param before: the last ones
    :param names: the names of all of them at the source
    """
    if change := _change_of_form(new, [one for one in before if one.form is not None]):
        yield Problem("OTHER_FORMAT", change)
    smallest = min((one.size for one in before), default=0)
    if smallest >= SMALLEST_TELLING and new.size * ALIKE < smallest:
        yield Problem("SHRUNK", f"it has {new.size} bytes, and the backups before it have at least {smallest}")
    stem, ending = posixpath.splitext(new.name)
    if stem in names and not new.form and ending[1:].isalpha():
        yield Problem("RENAMED", f"it has the name of an earlier backup with {ending} added, and other content")


def _change_of_form(new: Shape, before: t.Sequence[Shape]) -> str:
    """Say how the format of a delivery has changed; empty if it has not."""
    forms, magics = {str(one.form) for one in before}, {one.magic for one in before}
    if new.form is None or not before:
        return ""
    is_habit = len(before) >= HABIT
    all_are_known = "" not in forms
    if all_are_known and new.form not in forms and (is_habit or not new.form):
        what = new.form or "in no known format, as after encryption"
        return f"it is {what}, and the backups before it are {' or '.join(sorted(forms))}"
    all_begin_alike = forms == {""} and len(magics) == 1 and b"" not in magics
    if is_habit and all_begin_alike and new.magic not in magics and new.size >= SMALLEST_TELLING:
        return "it begins with other bytes than all backups before it, as after encryption"
    return ""


def is_bloated(size: int, before: t.Sequence[Shape]) -> bool:
    """Whether a delivery is far larger than the backups before it."""
    return bool(before) and size > BLOATED * max(one.size for one in before)


def flood(arrived: int, scheduled: int, by_hand: int, since: str) -> list[Problem]:
    """Return a problem if far more backups have arrived than were scheduled."""
    if arrived <= 2 * scheduled + by_hand:
        return []
    return [Problem("FLOOD", f"{arrived} backups arrived since {since}, and dsm_backup_schedule explains {scheduled}")]


def is_audit_log(path: str) -> bool:
    """Whether the name of a delivery says that it is a backup of the audit log alone."""
    name = posixpath.basename(path)
    return bool(_AUDIT.search(name)) and not _ABOUT_AUDIT.search(name)


def are_alike(one: Record, other: Record) -> bool:
    """Whether two backups are suspect in the same way, by their records in the event log."""
    small, large = sorted(int(record.get("bytes") or 0) for record in (one, other))
    same_facts = all(one.get(name) == other.get(name) for name in ("fingerprint", "suspect"))
    return same_facts and large <= ALIKE * small


def told(problems: t.Iterable[Problem]) -> str:
    """Return the reasons for a suspicion as a part of a sentence."""
    return ", and ".join(one.message for one in problems)


def remedy(root: str, cluster_id: str, backup_id: str) -> str:
    """Return what to do about a suspect backup."""
    clear = on_store(
        "backup_pin", state="cleared", store=root, cluster_id=cluster_id, id=backup_id, who=YOUR_NAME, why="checked"
    )
    return (
        "Check the delivery host for an intruder, and the backup settings of DSM for a change. If the backup is good, "
        f"rehearse with -e dsm_backup_id={backup_id}, or clear it and all that are like it: {clear}"
    )
