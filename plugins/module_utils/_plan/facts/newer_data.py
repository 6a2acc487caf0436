# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Turns the questions of the gate into a refusal, and says how to lose less. Pure.

Whether clients may come is decided in :mod:`client_gate`. Only the advice here knows how backups are chosen.
"""

from __future__ import annotations

from ..._base.output.playbook_commands import format_command, format_prepare_command
from ..._base.output.rerun_offers import build_offer
from ..._base.parsers.json_documents import format_utc_time, parse_utc_time
from ..client_gate import (
    ALL_TIME,
    SETTINGS,
    NewerData,
    UnapprovedLoss,
    find_excessive_age,
    find_unapproved_loss,
    list_named_times,
    list_newer_backups,
    measure_backup_gap,
    recall_limits,
)
from ..messages.loss_wording import describe_age, describe_loss, describe_restart, format_gap, is_of_unapproved_recovery
from ..messages.remedies import Remedy, RemedyAction, build_remedy
from ..plan_types import OLDER_DATA, Goal, Refusal, name_origin
from ..site import Backup, Cluster, Site, Stage
from .backup_choice import choose_best_backup, decrypts_no_backup, should_decrypt
from .backup_requests import TIME_FORM
from .site_facts import serves_clients


def find_data_loss(goal: Goal, host: str, recovery: Cluster, site: Site) -> UnapprovedLoss | None:
    """Return the answer of the gate."""
    return find_unapproved_loss(recovery, site.nodes[host], read_given_up_time(goal, recovery, site), site)


def read_given_up_time(goal: Goal, recovery: Cluster, site: Site) -> float | None:
    """Return from when on data is given up. Only a choice in this command counts, and none that a node has noted."""
    if goal.choice.before_time:
        return parse_utc_time(goal.choice.before_time)
    is_named = bool(goal.choice.content) and goal.choice.content == site.find_origin_backup(recovery).content
    return ALL_TIME if is_named else None


def check_data_loss(goal: Goal, host: str, recovery: Cluster, site: Site) -> Refusal | None:
    """Return the question that the gate has, if any."""
    loss = find_data_loss(goal, host, recovery, site)
    return build_loss_refusal(goal, host, recovery, loss, site) if loss else None


def build_loss_refusal(goal: Goal, host: str, recovery: Cluster, loss: UnapprovedLoss, site: Site) -> Refusal:
    """Return a question of the gate. Its token names both ends of the loss, so that it covers no greater one."""
    remedy = _choose_loss_remedy(goal, host, recovery, loss, site)
    # Shipping takes less time than a restore that would have to be repeated.
    saves_a_restore = (
        remedy.action is RemedyAction.SHIP_FIRST and recovery.restore_is_planned and len(goal.choice.tried) == 1
    )
    named_times = list_named_times(read_given_up_time(goal, recovery, site), site)
    times = named_times or recall_limits(("before", "disaster_at"), loss.restored, site)
    return Refusal(
        code="NEWER_BACKUP",
        about=_name_in_token(loss.newer.newest) if loss.newer else "age",
        why=describe_loss(host, recovery, loss, site),
        remedy=remedy,
        risk=OLDER_DATA,
        seen=(name_origin(recovery, site), *_name_times_in_token(times)),
        lets_restore=not saves_a_restore,
    )


def _name_in_token(backup: Backup) -> str:
    return backup.name or backup.taken_text.replace(":", "") or "unknown"


def _name_times_in_token(times: list[float]) -> list[str]:
    return [format_utc_time(time).replace(":", "") for time in sorted(times)]


def check_restart_from_own_backup(goal: Goal, recovery: Cluster, site: Site) -> Refusal | None:
    """Return the question whether a recovery gets its own data again, or the newer data that it has never had."""
    newer = [backup for backup in list_newer_backups(recovery, site) if _can_replace(backup, goal, recovery)]
    if not newer:
        return None
    node = site.nodes[goal.host]
    better = max(reversed(newer), key=lambda backup: (should_decrypt(backup, node), not backup.suspect))
    keep_own = ". Or keep the data of the recovery, and accept this"
    if better in site.backups:
        words = f"either restore {better.name}, which lacks all that clients have written to the recovery: add"
        remedy = build_remedy(build_offer(words, dsm_backup_id=better.name), keep_own)
    else:
        remedy = build_remedy("either bring that backup into this store, and name it with dsm_backup_id", keep_own)
    why = describe_restart(goal.host, recovery, better, site)
    return Refusal("NEWER_BACKUP", goal.host, why, remedy, OLDER_DATA)


def _can_replace(backup: Backup, goal: Goal, recovery: Cluster) -> bool:
    """Return whether people could restore a backup instead of a recovery, and this command does not give it up."""
    is_at_hand = backup.can_be_fetched and not backup.is_damaged and backup not in recovery.passed_over
    return is_at_hand and backup.cluster != recovery.name and goal.choice.allows(backup)


def warn_of_newer_data(goal: Goal, site: Site) -> str:
    """Return the warning of a run that only restores, if the gate will have a question.

    :param site: as it should be after the run
    """
    recovery = site.cluster_on(goal.host)
    if not recovery or recovery.stage is not Stage.RESTORED or serves_clients(recovery, site):
        return ""
    loss = find_data_loss(goal, goal.host, recovery, site)
    # While production works, another delivery is always on its way.
    if not loss or (site.production_with_quorum() and not loss.age and not omits_noted_choice(goal, recovery)):
        return ""
    refusal = build_loss_refusal(goal, goal.host, recovery, loss, site)
    advice = refusal.remedy.text
    for offer in refusal.remedy.offers:
        command = format_command("fail_over", dsm_confirm=goal.host, **dict(offer.variables))
        advice = advice.replace(offer.text, f"{offer.text}: {command}")
    if refusal.is_accepted(goal.accept):
        # The summary says what is accepted, and by whom.
        return f"NEWER DATA EXISTS. To lose less: {advice}" if loss.newer and loss.newer.left_to_try else ""
    of_age = "THE DATA MAY BE TOO OLD" if _list_unreadable_limits(site) else "THE DATA IS OLD"
    headline = "NEWER DATA EXISTS" if loss.newer else of_age
    return f"{headline}: {refusal.why}. Clients only get it if you accept NEWER_BACKUP. What to do: {advice}"


def omits_noted_choice(goal: Goal, recovery: Cluster) -> bool:
    """Return whether a person has chosen the backup of a recovery, and this command chooses none."""
    return recovery.backup_was_chosen and not goal.choice.is_given


def check_rehearsal_fallback(goal: Goal, rehearsal: Cluster, site: Site) -> str:
    """Return why a rehearsal fails that had to take an older backup, or "" if that loses no more than the target."""
    # While production works, another delivery is always on its way.
    site = site._replace(unshipped=(), in_other_store=(), unread=(), allows_no_loss=False)
    if site.store:
        # No rehearsal would take the backup of a replaced cluster instead of one of production.
        counting = (site.production().cluster, site.find_origin_backup(rehearsal).cluster)
        backups = tuple(backup for backup in site.backups if backup.cluster in counting)
        site = site._replace(store=site.store._replace(backups=backups))
    loss = find_data_loss(goal, goal.host, rehearsal._replace(passed_over=()), site)
    if not loss or not loss.newer or loss.newer.seconds <= site.target_data_loss:
        return ""
    if loss.newer.newest.is_damaged or loss.newer.newest.suspect:
        advice = f"see what is wrong with the newer backups: {format_command('verify_backups')}"
    else:
        advice = (
            "after a rotation of the master key, set dsm_master_key_rotated_at. After an upgrade, install that release "
            f"on {goal.host}. Then prepare it again: {format_prepare_command(goal.host)}"
        )
    return f"NEWER_BACKUP: {describe_loss(goal.host, rehearsal, loss._replace(age=None), site)}. What to do: {advice}"


# -- how to lose less --------------------------------------------------------------------------------------------------


def _choose_loss_remedy(goal: Goal, host: str, recovery: Cluster, loss: UnapprovedLoss, site: Site) -> Remedy:
    if not goal.traits.is_failover:
        return Remedy(RemedyAction.OPEN, host)
    if loss.newer and loss.newer.left_to_try:
        remedy = _advise_on_newer_backup(goal, host, recovery, loss.newer, site)
    elif unreadable := _list_unreadable_limits(site):
        remedy = build_remedy(f"correct that, or give the value with {' and '.join(unreadable)}")
    else:
        remedy = _advise_looking_elsewhere(loss, site)
    return offer_both_ways(recovery.chosen, remedy) if omits_noted_choice(goal, recovery) else remedy


def _list_unreadable_limits(site: Site) -> list[str]:
    """Return the form of an option for each setting of the gate that cannot be read."""
    return [f"-e {name}=VALUE" for name, _reason in site.unreadable if name in SETTINGS]


def offer_both_ways(chosen: str, to_newer_data: Remedy) -> Remedy:
    """Return how to keep a choice, and how to drop it. Only people know whether later data is damaged."""
    keep = build_offer("Either keep that choice, which gives up all keys made since: add", dsm_backup_id=chosen)
    first = (
        f"find out why it was chosen, and decide. {keep.text}. "
        "Or take newer data, which brings back any damage that the choice was to undo: "
    )
    return to_newer_data._replace(first=first + to_newer_data.first, offered=(keep, *to_newer_data.offered))


def _advise_looking_elsewhere(loss: UnapprovedLoss, site: Site) -> Remedy:
    advice = (
        "no newer backup is left to try here. See whether the old site, a second store or another DR node can "
        "bring one back"
    )
    if loss.age and loss.age.until is None and not loss.newer and not site.production_with_quorum():
        advice += f". If production stopped soon after that backup, give that time as dsm_disaster_at={TIME_FORM}"
    return build_remedy(advice)


def _advise_on_newer_backup(goal: Goal, host: str, recovery: Cluster, newer: NewerData, site: Site) -> Remedy:
    """Return how the best of the backups that are left is tried."""
    production = site.production().cluster
    better = max(reversed(newer.left_to_try), key=lambda backup: (not backup.suspect, backup.cluster == production))
    if better in site.in_other_store:
        return build_remedy(build_offer("to go on with the other store, add", dsm_store_group=site.other_store_group))
    if better.cluster != production and site.find_origin_backup(recovery).cluster == production:
        return _advise_on_other_cluster(better, site)
    if better not in site.backups:
        return Remedy(_choose_shipping(host, recovery, site), host)
    conditions = _describe_conditions(better, host, recovery, newer, site)
    return _advise_restore(better, goal, host, recovery, site)._replace(first=conditions)


def _advise_on_other_cluster(backup: Backup, site: Site) -> Remedy:
    """Return words without a command, which would lose all that clients have written to production."""
    how = f"start over with dsm_backup_id={backup.name}" if backup.name else "ship it, and repeat this run"
    if is_of_unapproved_recovery(backup, site):
        condition = "only if clients used that recovery last"
    else:
        condition = "that backup is of another cluster than production. Only if clients used that cluster last"
    return build_remedy(f"{condition}, {how} (docs/failover.md). Otherwise accept this")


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


def _describe_conditions(better: Backup, host: str, recovery: Cluster, newer: NewerData, site: Site) -> str:
    """Return what people have to know before they name a backup. The gate has no question about a named one."""
    sentences = []
    if better != newer.newest:
        gap = format_gap(measure_backup_gap(better, newer.newest))
        sentences.append(f"{better.name} is not tried yet, and loses {gap}")
    if age := find_excessive_age(better, None, site):
        sentences.append(f"{better.name} {describe_age(better, age, site)}")
    if better.suspect:
        sentences.append(f"Only take {better.name} if you know that it is good: {better.suspect}")
    if recovery.stage is Stage.ACCEPTED or recovery.was_opened:
        sentences.append(f"Starting over loses all that clients have written to {host}")
    return "".join(f"{sentence}. " for sentence in sentences) + ("Then, " if sentences else "")
