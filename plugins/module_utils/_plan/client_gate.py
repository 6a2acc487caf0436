# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The last check before clients get a recovery: is newer data known, and is its data too old? Pure.

The first question relies on records. The second one needs only the clock, so it holds when records are missing.
What an earlier command has given only makes the gate stricter. What makes it more lenient has to be repeated.
The gate checks the choice of the backup, so it imports nothing that takes part in that choice.
"""

from __future__ import annotations

import math
import typing as t

from .._cluster.parsers import versions
from .site import Backup, Cluster, LimitName, Node, Site

DAY = 86400
#: Seconds that people are assumed to take from a disaster to the failover, unless they say when it happened
TIME_TO_DECIDE = DAY
#: Seconds by which a backup may be later than the disaster, because people round times, and clocks differ
TIME_TOLERANCE = 3600
#: Stands for the choice of a backup by its ID, which gives up all others
ALL_TIME = -math.inf
#: If one of these cannot be read, every age is a question.
SETTINGS = ("dsm_target_data_loss", "dsm_disaster_at")


class NewerData(t.NamedTuple):
    """Backups whose data clients would lack, and that no choice of a person covers."""

    seconds: float  # infinite if the times do not tell
    newest: Backup
    lost: tuple[Backup, ...]
    left_to_try: tuple[Backup, ...]


class DataAge(t.NamedTuple):
    """How old data is."""

    seconds: float  # infinite if the times do not tell
    until: float | None = None  # the time that a person has named, None if it counts up to now


class UnapprovedLoss(t.NamedTuple):
    """The questions of the gate. It has at least one of the two."""

    restored: Backup
    newer: NewerData | None
    age: DataAge | None


def find_unapproved_loss(
    recovery: Cluster, node: Node, given_up_since: float | None, site: Site
) -> UnapprovedLoss | None:
    """Return the loss that a person has to accept before clients reach a recovery, or None if the gate is open.

    :param given_up_since: the time from which this command gives up data by choosing a backup, None if it chooses none
    """
    origin = site.find_origin_backup(recovery)
    lost = [backup for backup in list_newer_backups(recovery, site) if not _is_given_up(backup, given_up_since)]
    newer = _weigh_newer_backups(origin, lost, node, site)
    age = find_excessive_age(origin, given_up_since, site)
    return UnapprovedLoss(origin, newer, age) if newer or age else None


def read_allowed_loss(restored: Backup, site: Site) -> float:
    """Return the seconds of data that a failover may give up without a question."""
    earlier_targets = [] if site.target_is_typed else recall_limits(("target",), restored, site)
    return min([site.literal_target, *earlier_targets])


def recall_limits(names: t.Container[LimitName], restored: Backup, site: Site) -> list[float]:
    """Return what earlier commands have given. One from before the backup was about another disaster."""
    since = restored.taken.earliest if restored.taken else -math.inf
    return [limit.value for limit in site.noted_limits if limit.name in names and limit.given_at >= since]


def list_named_times(given_up_since: float | None, site: Site) -> list[float]:
    """Return the times after which this command wants no data: that of ``before:``, and that of the disaster."""
    return [time for time in (given_up_since, site.disaster_at) if time is not None and time != ALL_TIME]


def measure_data_age(backup: Backup, named_times: t.Sequence[float], site: Site) -> DataAge | None:
    """Return the age of a backup at the first of these times, or else now. None: the run has no clock."""
    if site.now is None:
        return None
    # A time far in the future shows a wrong clock, and hides any age.
    if not backup.taken or backup.taken.earliest > site.now + DAY:
        return DataAge(math.inf)
    # Production still worked when it made the backup. An earlier time is mistyped, or is that of another disaster.
    possible = [time for time in named_times if backup.taken.earliest - TIME_TOLERANCE <= time <= site.now]
    if not possible:
        return DataAge(backup.taken.age(site.now))
    return DataAge(backup.taken.age(min(possible)), until=min(possible))


def find_excessive_age(backup: Backup, given_up_since: float | None, site: Site) -> DataAge | None:
    """Return the age of a backup if that is beyond the target, or if one of the two is unknown."""
    named_times = list_named_times(given_up_since, site)
    age = measure_data_age(backup, named_times, site)
    if age is None or given_up_since == ALL_TIME:
        return None
    if any(name in SETTINGS for name, _reason in site.unreadable):
        return age
    allowed = read_allowed_loss(backup, site)
    if named_times:
        return age if age.seconds > allowed else None
    if age.seconds > allowed + TIME_TO_DECIDE:
        return age
    omitted_times = recall_limits(("before", "disaster_at"), backup, site)
    ages_then = filter(None, (measure_data_age(backup, [time], site) for time in sorted(omitted_times, reverse=True)))
    return next((age_then for age_then in ages_then if age_then.seconds > allowed), None)


def _is_given_up(backup: Backup, since: float | None) -> bool:
    """Return whether a choice covers a backup. One without a time may be the newest of all."""
    return since is not None and (not backup.taken or backup.taken.latest >= since)


def _weigh_newer_backups(origin: Backup, lost: list[Backup], node: Node, site: Site) -> NewerData | None:
    """Return the question about backups that would be lost, unless none is left to try and the gap is allowed."""
    if not lost:
        return None
    newest = max(lost, key=lambda backup: (measure_backup_gap(origin, backup), backup.number))
    seconds = measure_backup_gap(origin, newest)
    left_to_try = tuple(backup for backup in lost if _is_left_to_try(backup, node, site))
    if not left_to_try and seconds <= read_allowed_loss(origin, site):
        return None
    return NewerData(seconds, newest, tuple(lost), left_to_try)


def list_newer_backups(recovery: Cluster, site: Site) -> list[Backup]:
    """Return all backups and deliveries, in whatever state, that may have data that a recovery lacks."""
    origin = site.find_origin_backup(recovery)
    # The order of the store is that of time, and also holds where its clock has jumped.
    position = {backup.content: index for index, backup in enumerate(site.backups)}
    generation = {accepted.cluster: accepted.generation for accepted in site.accepted()}

    def is_newer(backup: Backup) -> bool:
        if backup.given and origin.taken:
            return backup.given.earliest > origin.taken.latest
        if generation.get(backup.cluster, 0) > generation.get(origin.cluster, math.inf):
            return True
        # A recovery goes on making backups if clients have never come, or have gone back.
        if backup.is_divergent and backup.cluster != origin.cluster:
            return True
        if backup.content in position and origin.content in position:
            return position[backup.content] > position[origin.content]
        return not backup.taken or not origin.taken or backup.taken.latest > origin.taken.latest

    def is_its_own(backup: Backup) -> bool:
        # In a shared directory, the store may have taken a delivery of another cluster for one of the recovery.
        can_have_made_it = recovery.makes_backups or backup.is_last
        return backup.cluster == recovery.name and can_have_made_it and not backup.is_in_doubt

    known = (*site.backups, *site.in_other_store, *(site.unshipped or ()), *recovery.passed_over)
    return [backup for backup in known if is_newer(backup) and not is_its_own(backup)]


def measure_backup_gap(older: Backup, newer: Backup) -> float:
    """Return the seconds between two backups. They are infinite if a time is missing, or contradicts their order."""
    if not older.taken or not newer.taken or newer.taken.latest < older.taken.latest:
        return math.inf
    return newer.taken.latest - older.taken.earliest


def _is_left_to_try(backup: Backup, node: Node, site: Site) -> bool:
    """Return whether a backup can still be fetched, or may open on this node or on an empty one."""
    if backup in (site.unshipped or ()):
        return backup.can_be_fetched
    if backup.is_damaged or node.seal_target.is_in(backup.failed_on):
        return False
    empty = [other for other in site.nodes.values() if not other.cluster]
    with_the_key = [other for other in (node, *empty) if other.seal_target.is_in(backup.may_open_on)]
    return any(not versions.releases_differ(backup.release, other.release) for other in with_the_key)
