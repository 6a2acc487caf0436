# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Describes the client gate's findings: which data was restored, and which data clients would lose. No side effects."""

from __future__ import annotations

import math

from ....module_utils._base.parsers.json_documents import format_utc_time
from ....module_utils._store.backups.freshness import format_age
from ..client_gate import SETTINGS, DataAge, NewerData, UnapprovedLoss, measure_backup_gap, read_allowed_loss
from ..facts.backup_choice import find_restore_obstacle
from ..facts.disaster_time import find_reported_disaster_time
from ..facts.lost_backups import describe_lost_backup
from ..site import Backup, Cluster, Node, Site


def describe_loss(host: str, recovery: Cluster, loss: UnapprovedLoss, site: Site) -> str:
    """Return the facts that an operator needs in order to accept or reject a data loss."""
    verb = "would be restored from" if recovery.restore_is_planned else "was restored from"
    data = f"backup {loss.restored.name}" if loss.restored.name else "a backup of unknown age"
    sentences = [f"{host} {verb} {data}"]
    if recovery.chosen:
        node = site.nodes[recovery.restored_on or host]
        sentences.append(describe_choice(recovery.chosen, node.requested_by, node.requested_at))
    if loss.age and loss.restored.name:
        sentences.append(f"The backup {describe_age(loss.restored, loss.age, site)}")
        sentences += _explain_disaster_time(loss.restored, loss.age, site)
    sentences += [reason.message for name, reason in site.unreadable if name in SETTINGS]
    if loss.newer:
        sentences += _describe_newer_data(loss.restored, loss.newer, site.nodes[host], site)
    if site.unread:
        sentences.append(describe_unread_places(site))
    return ". ".join(sentences)


def _explain_disaster_time(restored: Backup, age: DataAge, site: Site) -> list[str]:
    """Explain why a disaster time was not used: this command omits it, or it is implausible."""
    if site.disaster_at is None:
        noted = find_reported_disaster_time(restored, site)
        if noted is None or age.until is not None:
            return []
        return [f"An earlier command specified dsm_disaster_at={format_utc_time(noted)}, which this command omits"]
    if age.until is None and not math.isinf(age.seconds):
        return [
            "dsm_disaster_at is ignored, because it is in the future or production made this backup after that time"
        ]
    return []


def describe_restart(host: str, recovery: Cluster, newer: Backup, site: Site) -> str:
    """Explain why a restored cluster's own backup holds older data than its timestamp suggests."""
    origin = site.find_origin_backup(recovery)
    began_with = f"backup {origin.name}" if origin.name else "a backup of unknown age"
    sentences = [
        f"this would restore a backup of the restored cluster on {host}, which was itself restored from {began_with}",
        _describe_newest(newer, site.nodes[host], site),
        f"Compared with that backup, the restored cluster is missing {format_gap(measure_backup_gap(origin, newer))}",
    ]
    return ". ".join(sentences)


def describe_unread_places(site: Site) -> str:
    return f"This run cannot read {' or '.join(site.unread)}, which may hold newer backups"


def describe_choice(chosen: str, person: str, time: str) -> str:
    """Return who chose a backup and when, as far as the node has recorded this."""
    return f"The restore point {chosen} was chosen by {person or 'an earlier run'}{f' at {time}' if time else ''}"


def describe_age(backup: Backup, age: DataAge, site: Site) -> str:
    """Return a phrase that gives a backup's age and the target, such as "is 3 hours old (target: 2 hours)"."""
    if math.isinf(age.seconds):
        return "is of unknown age, because its timestamp is missing or a clock is wrong"
    if age.until is None:
        return f"is {format_age(age.seconds)} old {_format_target(backup, site)}"
    when = "the disaster" if age.until == site.disaster_at else format_utc_time(age.until)
    return f"was {format_age(age.seconds)} old at {when} {_format_target(backup, site)}"


def format_gap(seconds: float) -> str:
    return "an unknown amount of data" if math.isinf(seconds) else format_age(seconds)


def may_have_diverged(one: Backup, other: Backup) -> bool:
    """Return whether two backups are from different clusters, so that their times do not show how much they differ."""
    return bool(one.cluster and other.cluster) and one.cluster != other.cluster


def is_of_unapproved_recovery(backup: Backup, site: Site) -> bool:
    """Return whether this is the final backup of a restored cluster that never became production."""
    return backup.is_last and all(accepted.cluster != backup.cluster for accepted in site.accepted())


def _describe_newer_data(restored: Backup, newer: NewerData, node: Node, site: Site) -> list[str]:
    """Describe the data that would be lost.

    A backup's timestamp measures the loss only if its cluster is known to have served clients.
    """
    sentences = []
    doubtful = [backup for backup in newer.lost if is_of_unapproved_recovery(backup, site)]
    if certain := [backup for backup in newer.lost if backup not in doubtful]:
        newest = max(certain, key=lambda backup: (measure_backup_gap(restored, backup), backup.number))
        gap = format_gap(measure_backup_gap(restored, newest))
        # The target applies to the gap only if the loss cannot be avoided.
        measure = "compared with that backup" if newest in newer.left_to_try else _format_target(restored, site)
        sentences += [_describe_newest(newest, node, site), f"This loses {gap} {measure}"]
        lost = [backup for backup in certain if backup.lost_file]
        if lost and not newest.lost_file:
            sentences.insert(1, describe_lost_backup(lost[-1]))
    if doubtful:
        where = f"The store has {doubtful[-1].name}," if doubtful[-1].name else "This run will take"
        sentences += [
            f"{where} the final backup of a restored cluster that never became production",
            "It is unknown whether clients wrote to that cluster. If they did, their writes will be lost",
        ]
    return sentences


def _describe_newest(backup: Backup, node: Node, site: Site) -> str:
    """Return where the newest backup is, and any known problem with it."""
    taken = backup.taken_text or "an unknown time"
    if backup in (site.unshipped or ()) and backup.can_be_fetched:
        return f"A backup from {taken} is waiting on the delivery host"
    if backup.lost_file:
        return describe_lost_backup(backup)
    if backup in site.in_other_store:
        return f"The other store has {backup.name}"
    if backup not in site.backups:
        return f"A backup from {taken} was seen earlier, but is broken or unreachable"
    if not backup.name:
        return "This run will take a final backup, which will be newer"
    if obstacle := find_restore_obstacle(backup, node):
        return f"The store has {backup.name}, but {obstacle.why}"
    return f"The store has {backup.name}{', which is suspect' if backup.suspect else ''}"


def _format_target(restored: Backup, site: Site) -> str:
    if "dsm_target_data_loss" in dict(site.unreadable):
        return "(target: unknown)"
    allowed = read_allowed_loss(restored, site)
    source = ", set by dsm_target_data_loss in an earlier command" if allowed < site.literal_target else ""
    return f"(target: {format_age(allowed)}{source})"
