# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The last check before clients are admitted to a restored cluster. No side effects.

The gate asks two questions: is newer data known to exist, and is the restored data too old? The first relies on
records. The second needs only the clock, so it still works when records are missing.

An option from an earlier command can only make the gate stricter. An option that relaxes the gate must be repeated.

The gate double-checks backup selection, so it must not import any code that takes part in that selection.
"""

from __future__ import annotations

import math
import typing as t

from ...module_utils._base.settings import variables
from ...module_utils._cluster.parsers import versions
from .site import Backup, Cluster, Node, Site

DAY = 86400
#: How many seconds after the disaster a backup may be dated, because operators round times and clocks differ
TIME_TOLERANCE = 3600
#: Represents a backup chosen by its ID. Such a choice discards the data in all other backups.
ALL_TIME = -math.inf
#: If one of these settings is unreadable, a backup of any age needs confirmation.
SETTINGS = [variable.name for variable in variables.VARIABLES if variable.if_unreadable.needs_confirmation]


class NewerData(t.NamedTuple):
    """Newer backups whose data would be lost without the operator having chosen to discard it."""

    seconds: float  # infinite if it cannot be determined
    newest: Backup
    lost: tuple[Backup, ...]
    left_to_try: tuple[Backup, ...]


class DataAge(t.NamedTuple):
    """The age of a backup's data."""

    seconds: float  # infinite if it cannot be determined
    until: float | None = None  # the operator's reference time, or None if the age is measured at the start of the run


class UnapprovedLoss(t.NamedTuple):
    """A data loss that needs confirmation. At least one of ``newer`` and ``age`` is set."""

    restored: Backup
    newer: NewerData | None
    age: DataAge | None


def find_unapproved_loss(
    recovery: Cluster, node: Node, given_up_since: float | None, site: Site
) -> UnapprovedLoss | None:
    """Return the data loss that an operator must accept before clients are admitted, or None if there is none.

    :param given_up_since: the time from which this command's backup choice discards data, or None if no backup was
        chosen
    """
    origin = site.find_origin_backup(recovery)
    lost = [backup for backup in list_newer_backups(recovery, site) if not _is_given_up(backup, given_up_since)]
    newer = _weigh_newer_backups(origin, lost, node, site)
    # The age was checked when the cluster was approved. Waiting for DNS after that loses no more data.
    is_approved = bool(recovery.generation) and site.is_production(recovery)
    age = None if is_approved else find_excessive_age(origin, given_up_since, site)
    if not newer and not age:
        return None
    return UnapprovedLoss(origin, newer, age)


def read_allowed_loss(restored: Backup, site: Site) -> float:
    """Return how many seconds of data a failover may lose without confirmation."""
    if site.target_is_extra_var:
        return site.literal_target
    # Omitting the option on a rerun must not relax a stricter target from an earlier command.
    earlier_targets = [limit for limit in site.noted_limits if limit.name == "target"]
    if restored.taken:
        # A target that was specified before the backup was taken belongs to an earlier disaster.
        earlier_targets = [limit for limit in earlier_targets if limit.given_at >= restored.taken.earliest]
    return min([site.literal_target, *(limit.value for limit in earlier_targets)])


def list_named_times(given_up_since: float | None, site: Site) -> list[float]:
    """Return the reference times that this command specifies: the ``before:`` time and the disaster time."""
    return [time for time in (given_up_since, site.disaster_at) if time is not None and time != ALL_TIME]


def measure_data_age(backup: Backup, named_times: t.Sequence[float], site: Site) -> DataAge | None:
    """Return a backup's age at the earliest plausible time in ``named_times``, or else at the start of the run.

    Return None if the run has no clock.
    """
    if site.now is None:
        return None
    if not backup.taken:
        return DataAge(math.inf)
    is_far_in_the_future = backup.taken.earliest > site.now + DAY
    if is_far_in_the_future:
        # One of the clocks is wrong, so the backup could be of any age.
        return DataAge(math.inf)

    # Production was still running when it took the backup. An earlier time is a typo, or belongs to another disaster.
    earliest_plausible = backup.taken.earliest - TIME_TOLERANCE
    plausible_times = [time for time in named_times if earliest_plausible <= time <= site.now]
    if not plausible_times:
        return DataAge(backup.taken.age(site.now if site.run_began is None else site.run_began))
    reference_time = min(plausible_times)
    return DataAge(max(0.0, backup.taken.age(reference_time)), until=reference_time)


def find_excessive_age(backup: Backup, given_up_since: float | None, site: Site) -> DataAge | None:
    """Return a backup's age if it exceeds the RPO target, or if the age or the target is unknown."""
    is_chosen_by_id = given_up_since == ALL_TIME
    if is_chosen_by_id:
        return None
    age = measure_data_age(backup, list_named_times(given_up_since, site), site)
    if age is None:
        return None
    has_unreadable_setting = any(name in SETTINGS for name, _reason in site.unreadable)
    if has_unreadable_setting or age.seconds > read_allowed_loss(backup, site):
        return age
    return None


def _is_given_up(backup: Backup, since: float | None) -> bool:
    """Return whether this command's backup choice deliberately discards the data in a backup."""
    if since is None:
        return False
    if not backup.taken:
        # A backup without a time may be the newest of all.
        return True
    return backup.taken.latest >= since


def _weigh_newer_backups(origin: Backup, lost: list[Backup], node: Node, site: Site) -> NewerData | None:
    """Return the newer data that would be lost, or None if that loss needs no confirmation."""
    if not lost:
        return None
    newest = max(lost, key=lambda backup: (measure_backup_gap(origin, backup), backup.number))
    seconds = measure_backup_gap(origin, newest)
    left_to_try = tuple(backup for backup in lost if _is_left_to_try(backup, node, site))
    is_unavoidable = not left_to_try
    is_within_target = seconds <= read_allowed_loss(origin, site)
    if is_unavoidable and is_within_target:
        return None
    return NewerData(seconds, newest, tuple(lost), left_to_try)


def list_newer_backups(recovery: Cluster, site: Site) -> list[Backup]:
    """Return every known backup or delivery, in any state, that may contain data missing from a restored cluster."""
    origin = site.find_origin_backup(recovery)
    positions = {backup.content: index for index, backup in enumerate(site.backups)}
    generations = {accepted.cluster: accepted.generation for accepted in site.accepted()}
    # The restored backup itself may have been lost since the restore.
    lost = [backup for backup in site.lost_backups if backup.name != origin.name]
    known = (*lost, *site.backups, *site.in_other_store, *(site.unshipped or ()), *recovery.passed_over)
    foreign = [backup for backup in known if not _is_own_backup(backup, recovery)]
    return [backup for backup in foreign if _may_be_newer(backup, origin, positions, generations)]


def _is_own_backup(backup: Backup, recovery: Cluster) -> bool:
    """Return whether a restored cluster certainly took a backup itself, and therefore has its data."""
    if backup.cluster != recovery.name:
        return False
    # In a shared directory, the store may have attributed another cluster's delivery to the restored cluster.
    if backup.is_in_doubt:
        return False
    return recovery.makes_backups or backup.is_last


def _may_be_newer(backup: Backup, origin: Backup, positions: dict[str, int], generations: dict[str, int]) -> bool:
    """Return whether a backup may contain data that is missing from the restored backup, ``origin``.

    :param positions: the position of each backup in the store, by checksum
    :param generations: the generation of each cluster that has been production, by fingerprint
    """
    if backup.given and origin.taken:
        # The backup's cluster never had clients, so its data is as old as the backup that it was restored from.
        return backup.given.earliest > origin.taken.latest

    is_of_later_production = generations.get(backup.cluster, 0) > generations.get(origin.cluster, math.inf)
    if is_of_later_production:
        return True

    # Clients may have stayed on a replaced cluster or returned to it, while its successor kept taking backups.
    is_of_parallel_cluster = backup.is_divergent and backup.cluster != origin.cluster
    if is_of_parallel_cluster:
        return True

    store_has_both = backup.content in positions and origin.content in positions
    if store_has_both:
        # The store's order is chronological, and stays correct after a clock has jumped.
        return positions[backup.content] > positions[origin.content]

    # A lost backup has no position, and its time may come from a clock that was set back.
    was_stored_later = backup.cluster == origin.cluster and backup.name > origin.name
    if backup.lost_file and was_stored_later:
        return True

    if not backup.taken or not origin.taken:
        return True
    return backup.taken.latest > origin.taken.latest


def measure_backup_gap(older: Backup, newer: Backup) -> float:
    """Return the seconds between two backups, or infinity if a time is missing or contradicts their order."""
    if not older.taken or not newer.taken:
        return math.inf
    times_contradict_order = newer.taken.latest < older.taken.latest
    if times_contradict_order:
        return math.inf
    return newer.taken.latest - older.taken.earliest


def _is_left_to_try(backup: Backup, node: Node, site: Site) -> bool:
    """Return whether a backup can still be fetched or put back, or may decrypt on this node or on an empty node."""
    if backup.lost_file:
        # Its data may be intact, and only the operator knows whether there is a copy of the file.
        return True
    is_unshipped = backup in (site.unshipped or ())
    if is_unshipped:
        return backup.can_be_fetched
    if backup.is_damaged:
        return False
    has_failed_here = node.seal_target.is_in(backup.failed_on)
    if has_failed_here:
        return False
    empty_nodes = [other for other in site.nodes.values() if not other.cluster]
    return any(_may_decrypt_on(backup, candidate) for candidate in (node, *empty_nodes))


def _may_decrypt_on(backup: Backup, node: Node) -> bool:
    """Return whether a backup may contain a master key copy for a node, and matches the node's DSM version."""
    may_have_key_copy = node.seal_target.is_in(backup.may_open_on)
    return may_have_key_copy and not versions.releases_differ(backup.release, node.release)
