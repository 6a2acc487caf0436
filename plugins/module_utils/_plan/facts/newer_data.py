# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks whether newer data exists than a recovery has, and says what is lost and how to lose less. Pure.

Whether clients may come is decided in :mod:`client_gate`. Only the advice here knows how backups are chosen.
"""

from __future__ import annotations

import math

from ..._base.output.playbook_commands import format_command, format_prepare_command
from ..._base.output.rerun_offers import build_offer
from ..._base.parsers.json_documents import format_utc_time, parse_utc_time
from ..._store.backups.freshness import format_age
from ..client_gate import UnapprovedLoss, find_unapproved_loss, measure_backup_gap
from ..messages.remedies import Remedy, RemedyAction, build_remedy
from ..plan_types import OLDER_DATA, Goal, Refusal
from ..site import Backup, Cluster, Node, Site, Stage, WaivedPeriod
from .backup_choice import choose_best_backup, decrypts_no_backup, find_restore_obstacle, should_decrypt


def find_data_loss(goal: Goal, host: str, recovery: Cluster, site: Site) -> UnapprovedLoss | None:
    """Return the answer of the gate. A choice in the command takes the place of the one that the node has noted."""
    waiver = recovery.waiver
    if goal.choice.before_time:
        waiver = WaivedPeriod(since=parse_utc_time(goal.choice.before_time), until=math.inf)
    elif goal.choice.content and goal.choice.content == site.find_origin_backup(recovery).content:
        waiver = WaivedPeriod(until=math.inf)
    return find_unapproved_loss(recovery, site.nodes[host], waiver, site)


def check_data_loss(goal: Goal, host: str, recovery: Cluster, site: Site) -> Refusal | None:
    """Return the question that the gate has. Its token names both backups, so that it covers no greater loss."""
    loss = find_data_loss(goal, host, recovery, site)
    if not loss:
        return None
    remedy = _choose_loss_remedy(goal, host, recovery, loss, site)
    # Shipping takes less time than a restore that would have to be repeated.
    saves_a_restore = (
        remedy.action is RemedyAction.SHIP_FIRST and recovery.restore_is_planned and len(goal.choice.tried) == 1
    )
    return Refusal(
        code="NEWER_BACKUP",
        about=loss.newest.name or loss.newest.taken_text.replace(":", "") or "unknown",
        why=_describe_loss(host, recovery, loss, site),
        remedy=remedy,
        risk=OLDER_DATA,
        with_backup=loss.restored.name.partition("-")[0],
        lets_restore=not saves_a_restore,
    )


def warn_of_newer_data(goal: Goal, site: Site) -> str:
    """Return the warning of a run that only restores, if the gate will have a question.

    :param site: as it should be after the run
    """
    recovery = site.cluster_on(goal.host)
    if not recovery or recovery.stage is not Stage.RESTORED:
        return ""
    refusal = check_data_loss(goal, goal.host, recovery, site)
    if not refusal:
        return ""
    advice = refusal.remedy.text
    for offer in refusal.remedy.offers:
        advice += f": {format_command('fail_over', dsm_confirm=goal.host, **dict(offer.variables))}"
    return f"NEWER DATA EXISTS: {refusal.why}. Clients only get it if you accept NEWER_BACKUP. What to do: {advice}"


def check_rehearsal_fallback(goal: Goal, rehearsal: Cluster, site: Site) -> str:
    """Return why a rehearsal fails that had to take an older backup, or "" if that loses no more than the target."""
    # While production works, another delivery is always on its way.
    site = site._replace(unshipped=(), in_other_store=())
    if site.store:
        # No rehearsal would take the backup of a replaced cluster instead of one of production.
        counting = (site.production().cluster, site.find_origin_backup(rehearsal).cluster)
        backups = tuple(backup for backup in site.backups if backup.cluster in counting)
        site = site._replace(store=site.store._replace(backups=backups))
    loss = find_data_loss(goal, goal.host, rehearsal._replace(passed_over=()), site)
    if not loss or loss.seconds <= site.target_data_loss:
        return ""
    if loss.newest.is_damaged or loss.newest.suspect:
        advice = f"see what is wrong with the newer backups: {format_command('verify_backups')}"
    else:
        advice = (
            "after a rotation of the master key, set dsm_master_key_rotated_at. After an upgrade, install that release "
            f"on {goal.host}. Then prepare it again: {format_prepare_command(goal.host)}"
        )
    return f"NEWER_BACKUP: {_describe_loss(goal.host, rehearsal, loss, site)}. What to do: {advice}"


# -- what is lost ------------------------------------------------------------------------------------------------------


def _describe_loss(host: str, recovery: Cluster, loss: UnapprovedLoss, site: Site) -> str:
    verb = "would get" if recovery.restore_is_planned else "has got"
    data = f"backup {loss.restored.name}" if loss.restored.name else "data of an unknown time"
    chosen = ", which a person chose" if recovery.backup_was_chosen else ""
    newest = _describe_newest(loss.newest, site.nodes[host], site)
    target = _format_gap(site.target_data_loss)
    return f"{host} {verb} {data}{chosen}. {newest}. This loses {_format_gap(loss.seconds)} (target: {target})"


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


def _format_gap(seconds: float) -> str:
    return "an unknown amount of data" if math.isinf(seconds) else format_age(seconds)


# -- how to lose less --------------------------------------------------------------------------------------------------


def _choose_loss_remedy(goal: Goal, host: str, recovery: Cluster, loss: UnapprovedLoss, site: Site) -> Remedy:
    """Return how the best of the backups that are left is tried."""
    if not goal.is_failover:
        return Remedy(RemedyAction.OPEN, host)
    if not loss.left_to_try:
        return build_remedy(
            "no newer backup is left to try here. See whether the old site, a second store or another DR node can "
            "bring one back"
        )
    production = site.production().cluster
    better = max(reversed(loss.left_to_try), key=lambda backup: (not backup.suspect, backup.cluster == production))
    if better in site.in_other_store:
        return build_remedy(build_offer("to go on with the other store, add", dsm_store_group=site.other_store_group))
    if better.cluster != production and loss.restored.cluster == production:
        # No command is offered, because it would lose all that clients have written to production.
        how = f"start over with dsm_backup_id={better.name}" if better.name else "ship it, and repeat this run"
        return build_remedy(
            "that backup is of a cluster that production has replaced. Only if clients used that cluster last, "
            f"{how} (docs/failover.md). Otherwise accept this"
        )
    if better not in site.backups:
        return Remedy(_choose_shipping(host, recovery, site), host)
    conditions = _describe_conditions(better, host, recovery, loss)
    return _advise_restore(better, goal, host, recovery, site)._replace(first=conditions)


def _choose_shipping(host: str, recovery: Cluster, site: Site) -> RemedyAction:
    if decrypts_no_backup(site.nodes[host], site):
        return RemedyAction.SHIP_AND_KEEP
    has_to_be_wiped = not recovery.restore_is_planned
    return (
        RemedyAction.SHIP_AND_START_OVER
        if has_to_be_wiped and _is_simple_to_start_over(recovery)
        else RemedyAction.SHIP_FIRST
    )


def _advise_restore(better: Backup, goal: Goal, host: str, recovery: Cluster, site: Site) -> Remedy:
    """Return the command that restores a backup. Without an ID, it goes on to the next one if this one fails."""
    if not should_decrypt(better, site.nodes[host]):
        others = (name for name, node in site.nodes.items() if not node.cluster and should_decrypt(better, node))
        return Remedy(RemedyAction.FAIL_OVER_ELSEWHERE, next(others, ""), better.name)
    if recovery.restore_is_planned:
        return build_remedy(build_offer(f"to restore {better.name} instead, add", dsm_backup_id=better.name))
    comes_by_itself = (
        _is_simple_to_start_over(recovery) and choose_best_backup(site, site.nodes[host], goal.choice) == better
    )
    if comes_by_itself and better == site.backups[-1]:
        return Remedy(RemedyAction.START_OVER, host)
    return Remedy(RemedyAction.START_OVER_WITH, host, better.name)


def _is_simple_to_start_over(recovery: Cluster) -> bool:
    """Return whether starting over meets neither the choice of a person nor a last backup of this recovery."""
    return recovery.stage is Stage.RESTORED and not recovery.backup_was_chosen and not recovery.was_opened


def _describe_conditions(better: Backup, host: str, recovery: Cluster, loss: UnapprovedLoss) -> str:
    """Return what people have to know before they name a backup. The gate has no question about a named one."""
    sentences = []
    if better != loss.newest:
        sentences.append(
            f"{better.name} is not tried yet, and loses {_format_gap(measure_backup_gap(better, loss.newest))}"
        )
    if math.isfinite(recovery.waiver.since):
        sentences.append(
            f"Somebody has asked for data from before {format_utc_time(recovery.waiver.since)}. "
            "If later data is damaged, do not start over, but accept this"
        )
    if better.suspect:
        sentences.append(f"Only take {better.name} if you know that it is good: {better.suspect}")
    if recovery.stage is Stage.ACCEPTED or recovery.was_opened:
        sentences.append(f"Starting over loses all that clients have written to {host}")
    return "".join(f"{sentence}. " for sentence in sentences) + ("Then, " if sentences else "")
