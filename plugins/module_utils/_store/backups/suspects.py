# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Detects suspect deliveries, which differ from earlier backups, and decides what clears them. No side effects.

An attacker who controls a delivery host also controls its deliveries. A suspect backup is therefore kept, but is not
relied on until an operator or a successful rehearsal clears it.
"""

from __future__ import annotations

import posixpath
import re
import typing as t
from collections import Counter

from ..._base.output.playbook_commands import (
    HOST,
    YOUR_NAME,
    build_command,
)
from ..._base.problems import Problem, Way
from ..ad_hoc_commands import build_store_command

Record = t.Mapping[str, t.Any]

#: A delivery is compared with this many backups before it.
COMPARED = 5
#: This many consecutive backups establish a pattern.
HABIT = 3
#: Sizes that differ by less than this factor count as similar. Compaction alone can halve a database.
ALIKE = 3
#: Sizes below this (bytes) are not compared.
SMALLEST_COMPARED = 16 << 10
#: Backups are not deleted to make room for a delivery that is this many times larger than all earlier backups.
BLOATED = 10
#: Allowance for manual backups, on top of twice the scheduled number: between two shipments, and per day
BY_HAND_AT_ONCE, BY_HAND_IN_A_DAY = 8, 24

#: The code of a delivery that may be a backup of another cluster
IN_DOUBT = "SHARED_DIRECTORY"
#: The code of a delivery that has fewer files than its predecessors
LACKS_PARTS = "PARTS_MISSING"
END_THE_DOUBT = (
    Way("Give each cluster its own directory, or power off the cluster that is not production."),
    Way("Then take a new backup", build_command("ship_backups", dsm_backup_now="true")),
)

_ARCHIVE_ENDINGS = (".gz", ".tar", ".tbz", ".tgz", ".txz", ".tzst", ".xz", ".zip", ".zst", ".zstd")
#: Names of audit log backups. The vendor does not document them.
_AUDIT = re.compile("audit(s|logs?|backups?)?(?![a-z])", re.IGNORECASE)
#: Names that say whether a backup of the database includes the audit log.
_ABOUT_AUDIT = re.compile(r"(no|with|without|and|excl(ude)?|incl(ude)?)[-_.]?audit", re.IGNORECASE)


class BackupShape(t.NamedTuple):
    """The externally visible properties of a backup.

    ``forms``: for each large file, its archive type, ``snapshot`` for Cassandra tables, or "" for anything else. The
    set is empty if the backup was not read. ``head``: the first bytes of a single-file backup.
    """

    name: str
    size: int
    forms: frozenset[str] = frozenset()
    head: bytes = b""

    @property
    def begins(self) -> str:
        """The first two bytes of a single-file backup in hex, which files of the same format share."""
        return self.head[:2].hex()


def check_against_earlier_backups(
    new: BackupShape, before: t.Sequence[BackupShape], names: t.Container[str]
) -> t.Iterator[Problem]:
    """Yield the ways in which a delivery differs from the trusted backups from the same source.

    :param before: the most recent trusted backups
    :param names: the source file names of all trusted backups
    """
    read = [shape for shape in before if shape.forms]
    if change := _describe_format_change(new, read) or _describe_header_change(new, read):
        yield Problem("OTHER_FORMAT", change)
    smallest = min((shape.size for shape in before), default=0)
    if smallest >= SMALLEST_COMPARED and new.size * ALIKE < smallest:
        yield Problem("SHRUNK", f"it has only {new.size} bytes, but earlier backups have at least {smallest}")
    stem, ending = posixpath.splitext(new.name)
    is_strange = ending[1:].isalpha() and ending not in _ARCHIVE_ENDINGS
    endings = {posixpath.splitext(shape.name)[1] for shape in before}
    if is_strange and stem in names:
        yield Problem("RENAMED", f"it has an earlier backup's name with {ending} added, but different content")
    elif is_strange and ending not in endings and posixpath.splitext(stem)[1] in endings:
        yield Problem("RENAMED", f"it is named like earlier backups, but with {ending} added")


def _describe_format_change(new: BackupShape, before: t.Sequence[BackupShape]) -> str:
    """Describe a format that appears in this delivery but in no earlier backup, or return "" if there is none."""
    usual = frozenset[str]().union(*(shape.forms for shape in before))
    unusual = new.forms - usual
    is_other_archive = bool(unusual) and "" not in usual and len(before) >= HABIT
    if not before or not ("" in unusual or is_other_archive):
        return ""
    what = "in an unknown format (possibly encrypted)" if "" in unusual else " and ".join(sorted(unusual))
    subject = "it" if unusual == new.forms else "a part of it"
    return f"{subject} is {what}, but earlier backups are {' or '.join(sorted(usual))}"


def _describe_header_change(new: BackupShape, before: t.Sequence[BackupShape]) -> str:
    """Describe the change if a file of unknown format lacks the header shared by earlier files, otherwise return ""."""
    unknown = [shape for shape in before if shape.head and not any(shape.forms)]
    if any(new.forms) or not new.head or not unknown or new.size < SMALLEST_COMPARED:
        return ""
    counted = Counter(shape.begins for shape in unknown)
    have_no_header = sum(count == 1 for count in counted.values()) > 1
    # With only one earlier backup, its first bytes count as a header only if they are text.
    may_have_no_header = len(before) == 1 and not unknown[0].head.isascii()
    if new.begins in counted or have_no_header or may_have_no_header:
        return ""
    return "its first bytes differ from those of all earlier backups, so it may have been encrypted"


def check_part_count(parts: int, before: t.Sequence[int]) -> list[Problem]:
    """Return a problem if a delivery has fewer data files than its predecessors, which all had the same number.

    A count of 0 stands for a snapshot, which is exempt.

    :param before: the counts of up to :data:`COMPARED` trusted backups that directly precede it
    """
    has_fixed_layout = len(before) == COMPARED and len(set(before)) == 1
    if not has_fixed_layout or not 0 < parts < before[0]:
        return []
    why = f"it may be incomplete, with only {parts} of the {before[0]} files that the previous {COMPARED} backups have"
    return [Problem(LACKS_PARTS, why)]


def is_bloated(size: int, before: t.Sequence[BackupShape]) -> bool:
    """Return whether a delivery is far larger than the preceding backups."""
    return bool(before) and size > BLOATED * max(shape.size for shape in before)


def check_backup_count(arrived: int, scheduled: int, by_hand: int, since: str) -> list[Problem]:
    """Return a problem if far more backups have arrived than were scheduled."""
    if arrived <= 2 * scheduled + by_hand:
        return []
    return [
        Problem(
            "FLOOD", f"{arrived} backups arrived since {since}, but dsm_backup_schedule accounts for only {scheduled}"
        )
    ]


def is_audit_log(path: str) -> bool:
    """Return whether a delivery's name indicates that it contains only the audit log."""
    name = posixpath.basename(path)
    return bool(_AUDIT.search(name)) and not _ABOUT_AUDIT.search(name)


def is_cleared_with(suspect: Record, cleared: Record, is_older: bool) -> bool:
    """Return whether a suspect backup resembles a cleared backup, based on their event log records.

    A later backup must also start with the same bytes, because encryption may have begun after the good backup arrived.
    A backup that lacks parts must have the same number of files.
    A backup that may come from another cluster is never cleared this way.
    """
    if IN_DOUBT in (suspect.get("suspect") or ()):
        return False
    small, large = sorted(int(record.get("bytes") or 0) for record in (suspect, cleared))
    facts = ("fingerprint", "suspect", "parts") if is_older else ("fingerprint", "suspect", "parts", "begins")
    return all(suspect.get(name) == cleared.get(name) for name in facts) and large <= ALIKE * small


def describe_suspicion(problems: t.Iterable[Problem]) -> str:
    """Describe the reasons for suspicion as a clause."""
    return ", and ".join(problem.message for problem in problems)


def is_in_doubt(problems: t.Iterable[Problem]) -> bool:
    """Return whether a backup is suspect because it may come from another cluster."""
    return any(problem.code == IN_DOUBT for problem in problems)


def list_suspect_ways(root: str, cluster_id: str, backup_id: str, problems: t.Sequence[Problem]) -> list[Way]:
    """Return the suggested fix for a suspect backup."""
    clear = build_store_command(
        "backup_pin", state="cleared", store=root, cluster_id=cluster_id, id=backup_id, who=YOUR_NAME, why="checked"
    )
    if is_in_doubt(problems):
        return [
            *END_THE_DOUBT,
            Way(f"If you know that {backup_id} came from production, clear it", clear, is_override=True),
        ]
    rehearse = build_command("rehearse", dsm_rehearsal_host=HOST, dsm_backup_id=backup_id)
    if all(problem.code == LACKS_PARTS for problem in problems):
        check = "Check whether the delivery was interrupted, is still arriving, or has a new layout."
    else:
        check = "Check whether the delivery host has been compromised or DSM's backup settings have changed."
    return [
        Way(check),
        Way(f"If {backup_id} is good, test it in a rehearsal", rehearse),
        Way(f"To clear {backup_id} and all similar backups without a test", clear, is_override=True),
    ]
