# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Puts the questions of the gate into words: what a recovery has, and what clients would lack. Pure."""

from __future__ import annotations

import math

from ..._base.parsers.json_documents import format_utc_time
from ..._store.backups.freshness import format_age
from ..client_gate import (
    SETTINGS,
    DataAge,
    NewerData,
    UnapprovedLoss,
    measure_backup_gap,
    read_allowed_loss,
    recall_limits,
)
from ..facts.backup_choice import find_restore_obstacle
from ..site import Backup, Cluster, Node, Site


def describe_loss(host: str, recovery: Cluster, loss: UnapprovedLoss, site: Site) -> str:
    """Return all that a person has to know to answer the gate."""
    verb = "would get" if recovery.restore_is_planned else "has got"
    data = f"backup {loss.restored.name}" if loss.restored.name else "data of an unknown time"
    sentences = [f"{host} {verb} {data}"]
    if recovery.chosen:
        node = site.nodes[recovery.restored_on or host]
        sentences.append(describe_choice(recovery.chosen, node.requested_by, node.requested_at))
    if loss.age and loss.restored.name:
        sentences.append(f"That backup {describe_age(loss.restored, loss.age, site)}")
        sentences += _explain_disaster_time(loss.restored, loss.age, site)
    sentences += [reason.message for name, reason in site.unreadable if name in SETTINGS]
    if loss.newer:
        sentences += _describe_newer_data(loss.restored, loss.newer, site.nodes[host], site)
    if site.unread:
        sentences.append(describe_unread_places(site))
    return ". ".join(sentences)


def _explain_disaster_time(restored: Backup, age: DataAge, site: Site) -> list[str]:
    """Return where the time of the disaster comes from, or why it does not count, if the command does not show that."""
    if site.disaster_at is None:
        earlier = recall_limits(("disaster_at",), restored, site)
        times = dict.fromkeys(map(format_utc_time, earlier))
        return [f"An earlier command or the inventory had dsm_disaster_at={time}" for time in times]
    if age.until is None and not math.isinf(age.seconds):
        return ["dsm_disaster_at does not count, because it is in the future, or production made that backup later"]
    return []


def describe_restart(host: str, recovery: Cluster, newer: Backup, site: Site) -> str:
    """Return why a backup of a recovery has older data than its time shows."""
    origin = site.find_origin_backup(recovery)
    began_with = f"backup {origin.name}" if origin.name else "data of an unknown time"
    sentences = [
        f"this would restore a backup of the recovery on {host} itself, which began with {began_with}",
        _describe_newest(newer, site.nodes[host], site),
        f"Against that, the recovery lacks {format_gap(measure_backup_gap(origin, newer))}",
    ]
    return ". ".join(sentences)


def describe_unread_places(site: Site) -> str:
    return f"This run cannot read {' or '.join(site.unread)}, which may have newer backups"


def describe_choice(chosen: str, person: str, time: str) -> str:
    """Return who has chosen a backup and when, as far as that is noted."""
    return f"The choice of {chosen} was made by {person or 'an earlier run'}{f' at {time}' if time else ''}"


def describe_age(backup: Backup, age: DataAge, site: Site) -> str:
    """Return the rest of a sentence about a backup: its age, and the target."""
    if math.isinf(age.seconds):
        return "has an unknown age, because its time is missing or a clock is wrong"
    if age.until is None:
        return f"is {format_age(age.seconds)} old {_format_target(backup, site)}"
    when = "the disaster" if age.until == site.disaster_at else format_utc_time(age.until)
    return f"was {format_age(age.seconds)} old at {when} {_format_target(backup, site)}"


def format_gap(seconds: float) -> str:
    return "an unknown amount of data" if math.isinf(seconds) else format_age(seconds)


def is_of_unapproved_recovery(backup: Backup, site: Site) -> bool:
    """Return whether a backup is the last one of a recovery that never became production."""
    return backup.is_last and all(accepted.cluster != backup.cluster for accepted in site.accepted())


def _describe_newer_data(restored: Backup, newer: NewerData, node: Node, site: Site) -> list[str]:
    """Return what is lost. The time of a backup only tells that if its cluster is known to have had clients."""
    sentences = []
    doubtful = [backup for backup in newer.lost if is_of_unapproved_recovery(backup, site)]
    if certain := [backup for backup in newer.lost if backup not in doubtful]:
        newest = max(certain, key=lambda backup: (measure_backup_gap(restored, backup), backup.number))
        gap = format_gap(measure_backup_gap(restored, newest))
        sentences += [_describe_newest(newest, node, site), f"This loses {gap} {_format_target(restored, site)}"]
    if doubtful:
        where = f"The store has {doubtful[-1].name}," if doubtful[-1].name else "This run takes"
        sentences += [
            f"{where} the last backup of a recovery that never became production",
            "No run could see whether clients wrote there. If they did, that is lost",
        ]
    return sentences


def _describe_newest(backup: Backup, node: Node, site: Site) -> str:
    """Return where the newest data is, and what is known against it."""
    taken = backup.taken_text or "an unknown time"
    if backup in (site.unshipped or ()) and backup.can_be_fetched:
        return f"A backup of {taken} waits at the delivery host"
    if backup in site.in_other_store:
        return f"The other store has {backup.name}"
    if backup not in site.backups:
        return f"A backup of {taken} was seen earlier, and is broken or out of reach"
    if not backup.name:
        return "This run takes a last backup, which is newer"
    if obstacle := find_restore_obstacle(backup, node):
        return f"The store has {backup.name}, but {obstacle.why}"
    return f"The store has {backup.name}{', which is suspect' if backup.suspect else ''}"


def _format_target(restored: Backup, site: Site) -> str:
    if "dsm_target_data_loss" in dict(site.unreadable):
        return "(target: unknown)"
    allowed = read_allowed_loss(restored, site)
    source = ", from -e dsm_target_data_loss of an earlier command" if allowed < site.literal_target else ""
    return f"(target: {format_age(allowed)}{source})"
