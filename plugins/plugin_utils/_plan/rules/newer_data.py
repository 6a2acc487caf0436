# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Turns the client gate's verdict into a refusal or a warning, with advice on reducing the data loss. No side effects.

:mod:`client_gate` decides whether clients may be admitted. Only the advice in this file depends on backup selection.
"""

from __future__ import annotations

import typing as t

from ....module_utils._base.output.playbook_commands import HOST, build_command, build_prepare_command, build_rerun
from ....module_utils._base.parsers.entered_times import TIME_FORM
from ....module_utils._base.parsers.json_documents import format_utc_time, parse_utc_time
from ....module_utils._base.problems import OLDER_DATA, Fix, Problem, Way, capitalise, list_ways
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
)
from ..facts.backup_choice import choose_best_backup, decrypts_no_backup, should_decrypt
from ..facts.lost_backups import advise_on_lost_backup
from ..facts.site_facts import serves_clients
from ..plan_types import Goal, Refusal, Step, name_origin
from ..site import Backup, Cluster, Site, Stage
from . import remedies
from .loss_wording import describe_age, describe_loss, describe_restart, format_gap, is_of_unapproved_recovery

SHIP_FIRST = (remedies.SHIP, remedies.RERUN)


def find_data_loss(goal: Goal, host: str, recovery: Cluster, site: Site) -> UnapprovedLoss | None:
    """Return the data loss that needs confirmation under this command's backup choice, or None."""
    return find_unapproved_loss(recovery, site.nodes[host], read_given_up_time(goal, recovery, site), site)


def read_given_up_time(goal: Goal, recovery: Cluster, site: Site) -> float | None:
    """Return the time from which this command's backup choice discards data, or None if no backup was chosen.

    A choice that an earlier command recorded on a node does not count.
    """
    if goal.choice.before_time:
        return parse_utc_time(goal.choice.before_time)
    if not goal.choice.content:
        return None
    names_restored_backup = goal.choice.content == site.find_origin_backup(recovery).content
    return ALL_TIME if names_restored_backup else None


def check_data_loss(goal: Goal, host: str, recovery: Cluster, site: Site) -> Refusal | None:
    """Return the client gate's refusal, or None if there is no data loss to confirm."""
    loss = find_data_loss(goal, host, recovery, site)
    return build_loss_refusal(goal, host, recovery, loss, site) if loss else None


def build_loss_refusal(goal: Goal, host: str, recovery: Cluster, loss: UnapprovedLoss, site: Site) -> Refusal:
    """Build the client gate's refusal.

    Its token identifies the start and end of the loss, so it cannot be reused for a greater loss.
    """
    ways = list_ways(_choose_loss_remedy(goal, host, recovery, loss, site))
    # Shipping first takes less time than a restore that would have to be repeated.
    is_first_restore = recovery.restore_is_planned and len(goal.choice.tried) == 1
    saves_a_restore = is_first_restore and ways[-2:] == SHIP_FIRST

    times = list_named_times(read_given_up_time(goal, recovery, site), site)
    subject = _name_in_token(loss.newer.newest) if loss.newer else "age"
    return Refusal(
        code="NEWER_BACKUP",
        subject=subject,
        message=describe_loss(host, recovery, loss, site),
        ways=ways,
        risk=OLDER_DATA,
        seen=(name_origin(recovery, site), *_name_times_in_token(times)),
        lets_restore=not saves_a_restore,
    )


def no_better_backup_is_waiting(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A restore to a last good time must not begin while a later backup from before that time waits to be shipped.

    The client gate would ask for that backup, so the restore would have to be repeated. Without such a time, a
    restore-only run continues, because a running production cluster always has a newer backup on its way.
    """
    cluster = site.cluster_on(step.host)
    if goal.kind != "fail_over" or not goal.choice.before_time or not cluster or step.backup is None:
        return
    if cluster.restoring:
        return
    restored = step.kind.effect(step, site)
    having_tried = goal._replace(choice=goal.choice._replace(tried=goal.choice.tried | {step.backup}))
    refusal = check_data_loss(having_tried, step.host, restored.clusters[cluster.name], restored)
    if refusal and not refusal.lets_restore:
        yield refusal


def _name_in_token(backup: Backup) -> str:
    return backup.name or backup.taken_text.replace(":", "") or "unknown"


def _name_times_in_token(times: list[float]) -> list[str]:
    return [format_utc_time(time).replace(":", "") for time in sorted(times)]


def check_restart_from_own_backup(goal: Goal, recovery: Cluster, site: Site) -> Refusal | None:
    """Return a refusal if newer data is available to a cluster that is about to be rebuilt from its own backup."""
    newer = [backup for backup in list_newer_backups(recovery, site) if _can_replace(backup, goal, recovery)]
    if not newer:
        return None
    node = site.nodes[goal.host]
    # max() returns the first of equal candidates, so the list is reversed to prefer the newest.
    better = max(reversed(newer), key=lambda backup: (should_decrypt(backup, node), not backup.suspect))
    if better in site.backups:
        words = f"either restore {better.name}, which will lose everything that clients wrote to the restored cluster"
        restore = Way(words, build_rerun(dsm_backup_id=better.name))
    else:
        restore = Way("either copy the newer backup into this store and select it with dsm_backup_id")
    remedy = [restore, Way("or keep the restored cluster's data by overriding this refusal")]
    why = describe_restart(goal.host, recovery, better, site)
    return Refusal("NEWER_BACKUP", goal.host, why, remedy, OLDER_DATA)


def _can_replace(backup: Backup, goal: Goal, recovery: Cluster) -> bool:
    """Return whether a backup could replace a restored cluster's data, and this command's choice allows it."""
    is_available = backup.can_be_fetched and backup not in recovery.passed_over
    if not is_available or backup.is_damaged:
        return False
    is_of_another_cluster = backup.cluster != recovery.name
    return is_of_another_cluster and goal.choice.allows(backup)


def warn_of_newer_data(goal: Goal, site: Site) -> Problem | None:
    """Return a warning for a restore-only run if the gate will later ask for confirmation.

    :param site: the site as predicted after the run
    """
    recovery = site.cluster_on(goal.host)
    if not recovery:
        return None
    awaits_clients = recovery.stage is Stage.RESTORED and not serves_clients(recovery, site)
    if not awaits_clients:
        return None
    loss = find_data_loss(goal, goal.host, recovery, site)
    if not loss:
        return None
    # While production is operational, newer backups keep arriving. That alone does not justify a warning.
    has_only_newer_backups = not loss.age and not omits_noted_choice(goal, recovery)
    if has_only_newer_backups and site.production_with_quorum():
        return None

    refusal = build_loss_refusal(goal, goal.host, recovery, loss, site)
    ways = [_spell_out_rerun(way, goal.host) for way in refusal.ways]
    if not refusal.is_accepted(goal.accept):
        consequence = "Clients will not be redirected to this data unless you override NEWER_BACKUP."
        return Problem("", f"{_choose_headline(loss, site)}: {refusal.message}. {consequence}", ways)
    # The summary already reports the accepted loss and who accepted it.
    can_lose_less = loss.newer and loss.newer.left_to_try
    return Problem("", "NEWER DATA EXISTS, so you can still lose less data.", ways) if can_lose_less else None


def _spell_out_rerun(way: Way, host: str) -> Way:
    """Replace a rerun with a new ``fail_over`` command, which does not repeat this run's choices."""
    if not way.command or not way.command.is_rerun:
        return way
    return way._replace(command=build_command("fail_over", dsm_confirm=host, **way.command.variables))


def _choose_headline(loss: UnapprovedLoss, site: Site) -> str:
    if loss.newer:
        return "NEWER DATA EXISTS"
    if _list_unreadable_limits(site):
        return "THE DATA MAY BE TOO OLD"
    return "THE DATA IS OLD"


def omits_noted_choice(goal: Goal, recovery: Cluster) -> bool:
    """Return whether an operator chose the restored backup earlier, but this command specifies no choice."""
    return recovery.backup_was_chosen and not goal.choice.is_given


def check_rehearsal_fallback(goal: Goal, rehearsal: Cluster, site: Site) -> list[Problem]:
    """Return a problem if a rehearsal fell back to an older backup and missed the RPO target."""
    site = _restrict_to_rehearsal_candidates(rehearsal, site)
    loss = find_data_loss(goal, goal.host, rehearsal._replace(passed_over=()), site)
    if not loss or not loss.newer:
        return []
    is_within_target = loss.newer.seconds <= site.target_data_loss
    if is_within_target:
        return []
    is_fault_of_backup = loss.newer.newest.is_damaged or loss.newer.newest.suspect or loss.newer.newest.lost_file
    if is_fault_of_backup:
        advice = Way("find out what is wrong with the newer backups", build_command("verify_backups"))
    else:
        advice = Way(
            "if the master key was rotated, set dsm_master_key_rotated_at. If production was upgraded, install the "
            f"same DSM version on {goal.host}. Then prepare the node again",
            build_prepare_command(goal.host),
        )
    message = describe_loss(goal.host, rehearsal, loss._replace(age=None), site)
    return [Problem("NEWER_BACKUP", message, advice, subject=goal.host)]


def _restrict_to_rehearsal_candidates(rehearsal: Cluster, site: Site) -> Site:
    """Return the site without the backups that a rehearsal is not expected to restore."""
    # While production is operational, there is always a newer backup on its way to the store.
    site = site._replace(unshipped=(), in_other_store=(), unread=(), allows_no_loss=False)
    if not site.store:
        return site
    # A rehearsal never prefers a replaced cluster's backup to a production backup.
    relevant_clusters = (site.production().cluster, site.find_origin_backup(rehearsal).cluster)
    backups = tuple(backup for backup in site.backups if backup.cluster in relevant_clusters)
    lost = tuple(backup for backup in site.lost_backups if backup.cluster in relevant_clusters)
    return site._replace(store=site.store._replace(backups=backups), lost_backups=lost)


# -- advice on losing less data ----------------------------------------------------------------------------------------


def _choose_loss_remedy(goal: Goal, host: str, recovery: Cluster, loss: UnapprovedLoss, site: Site) -> Fix:
    if not goal.traits.is_failover:
        return remedies.open_service(host)
    if loss.newer and loss.newer.left_to_try:
        remedy = _advise_on_newer_backup(goal, host, recovery, loss.newer, site)
    elif unreadable := _list_unreadable_limits(site):
        remedy = f"correct {' and '.join(unreadable)} in the inventory, or specify the value on the command line"
    else:
        remedy = _advise_looking_elsewhere(loss)
    if loss.newer and loss.newer.newest.is_damaged:
        remedy = [remedies.VERIFY_AGAIN, *list_ways(remedy)]
    if omits_noted_choice(goal, recovery):
        return offer_both_ways(recovery.chosen, remedy)
    return remedy


def _list_unreadable_limits(site: Site) -> list[str]:
    """Return the client gate's settings that are unreadable."""
    return [name for name, _reason in site.unreadable if name in SETTINGS]


def offer_both_ways(chosen: str, to_newer_data: Fix) -> Fix:
    """Return a fix that explains both how to keep an earlier backup choice and how to drop it.

    Only the operator knows whether the later data is corrupt.
    """
    alternative = Way(
        "alternatively, use newer data, which will bring back any damage that the choice was meant to undo"
    )
    steps = list_ways(to_newer_data)
    if len(steps) == 1:
        # The summary would number the introduction as a step of its own.
        alternative = steps[0]._replace(text=f"{alternative.text}. {capitalise(steps[0].text)}")
        steps = ()
    return [
        "find out why that backup was chosen before you decide",
        Way("to keep that choice and lose all keys created after that backup", build_rerun(dsm_backup_id=chosen)),
        alternative,
        *steps,
    ]


def _advise_looking_elsewhere(loss: UnapprovedLoss) -> Fix:
    if loss.newer:
        advice = (
            "the newer data cannot be restored here. Check whether the old site or a second store has a usable copy, "
            "or whether another DR node can restore it"
        )
    else:
        advice = (
            "this backup has failed the age check. Check whether the old site or a second store has a newer "
            "backup. DSM's backup job or the shipping may have stopped before the outage"
        )
    # After a long outage, the newest backup is old although little data was lost. The disaster time shows that.
    is_measured_until_now = loss.age is not None and loss.age.until is None
    if is_measured_until_now:
        when = build_rerun(dsm_disaster_at=TIME_FORM)
        return [advice, Way("if production stopped soon after this backup, specify when", when)]
    return advice


def _advise_on_newer_backup(goal: Goal, host: str, recovery: Cluster, newer: NewerData, site: Site) -> Fix:
    """Return a fix that restores the best of the newer backups that have not been tried yet."""
    production = site.production().cluster
    better = max(reversed(newer.left_to_try), key=lambda backup: (not backup.suspect, backup.cluster == production))
    if better.lost_file:
        return advise_on_lost_backup(better, site)
    if better in site.in_other_store:
        return Way("to continue with the other store", build_rerun(dsm_store_group=site.other_store_group))
    has_production_data = site.find_origin_backup(recovery).cluster == production
    if has_production_data and better.cluster != production:
        return _advise_on_other_cluster(better, site)
    is_unshipped = better not in site.backups
    if is_unshipped:
        return _advise_shipping(host, recovery, site)
    conditions = _describe_conditions(better, host, recovery, newer, site)
    return [conditions, _advise_restore(better, goal, host, recovery, site)]


def _advise_on_other_cluster(backup: Backup, site: Site) -> Fix:
    """Return advice about a backup from a cluster other than production.

    There is deliberately no command to paste: it would lose everything that clients have written to production.
    """
    how = f"start over with dsm_backup_id={backup.name}" if backup.name else "ship the backup and rerun"
    if is_of_unapproved_recovery(backup, site):
        condition = "only if clients were last using that restored cluster"
    else:
        condition = "that backup is not from the production cluster. Only if clients were last using its cluster"
    return Way(f"{condition}, {how} (see docs/failover.md). Otherwise, override this refusal")


def _advise_shipping(host: str, recovery: Cluster, site: Site) -> Fix:
    """Return the fix for a newer backup that has not been shipped yet."""
    if decrypts_no_backup(site.nodes[host], site):
        # Starting over on this host would destroy a restored cluster that it cannot rebuild.
        keep = f"do not start over on {host}, which is not expected to decrypt any backup. Use a prepared DR node"
        return [remedies.SHIP, keep]
    has_to_be_wiped = not recovery.restore_is_planned
    if has_to_be_wiped and _is_simple_to_start_over(recovery):
        return [remedies.SHIP, remedies.start_over("then wipe the restored cluster and restore that backup")]
    return SHIP_FIRST


def _advise_restore(better: Backup, goal: Goal, host: str, recovery: Cluster, site: Site) -> Way:
    """Return the command that restores a better backup."""
    node = site.nodes[host]
    if not should_decrypt(better, node):
        other = _find_empty_host_for(better, site) or HOST
        return remedies.fail_over(other, f"restore {better.name} on {other}, where it should decrypt")
    if recovery.restore_is_planned:
        return Way(f"to restore {better.name} instead", build_rerun(dsm_backup_id=better.name))
    # Omit the ID where possible: the run can then fall back to the next backup if this one fails.
    is_default_choice = choose_best_backup(site, node, goal.choice) == better
    needs_no_id = is_default_choice and better == site.backups[-1]
    if needs_no_id and _is_simple_to_start_over(recovery):
        return remedies.START_OVER
    return remedies.start_over(f"to wipe {host} and restore {better.name}", dsm_backup_id=better.name)


def _find_empty_host_for(backup: Backup, site: Site) -> str:
    """Return an empty host on which a backup should decrypt, or ""."""
    for host, node in site.nodes.items():
        if not node.cluster and should_decrypt(backup, node):
            return host
    return ""


def _is_simple_to_start_over(recovery: Cluster) -> bool:
    """Return whether the run can start over without discarding an operator's backup choice or any client writes."""
    return recovery.stage is Stage.RESTORED and not recovery.backup_was_chosen and not recovery.was_opened


def _describe_conditions(better: Backup, host: str, recovery: Cluster, newer: NewerData, site: Site) -> str:
    """Return the caveats to show before an operator selects a backup by ID, which bypasses the client gate."""
    sentences = []
    if better != newer.newest:
        gap = format_gap(measure_backup_gap(better, newer.newest))
        sentences.append(f"{better.name} has not been tried yet, and would lose {gap}")
    if age := find_excessive_age(better, None, site):
        sentences.append(f"{better.name} {describe_age(better, age, site)}")
    if better.suspect:
        sentences.append(f"Restore {better.name} only if you know that it is good: {better.suspect}")
    may_have_client_writes = recovery.stage is Stage.ACCEPTED or recovery.was_opened
    if may_have_client_writes:
        sentences.append(f"Starting over will lose everything that clients have written to {host}")
    return ". ".join(sentences)
