# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules that must hold before a cluster is created on a DR node, or a backup is restored into it. No side effects."""

from __future__ import annotations

import math
import shlex
import typing as t

from ....module_utils._base.output.playbook_commands import build_rerun
from ....module_utils._base.parsers.json_documents import parse_utc_time
from ....module_utils._base.problems import DATA_LOSS, DELAY, OLDER_DATA, Fix, Risk, Way, list_ways
from ....module_utils._cluster.parsers import versions
from ....module_utils._store.backups.rebuilt_manifest import advise_rebuilding_manifest
from ..facts.backup_choice import choose_best_backup, find_restore_obstacle, may_try_backup, should_decrypt
from ..facts.client_facts import find_sign_of_use
from ..facts.lost_backups import describe_lost_backup
from ..facts.site_facts import serves_clients
from ..plan_types import Goal, Refusal, Step, join_names
from ..site import NO_MAJORITY, Backup, Node, Site, Stage
from . import remedies
from .loss_wording import describe_choice
from .newer_data import check_restart_from_own_backup, offer_both_ways
from .shared_refusals import build_module_refusals, refuse_untrusted_certificate
from .store_rules import store_responds

NO_MACHINE_LEFT = Way(
    "call Fortanix support. No recovery is possible on the reachable hosts, because only a machine that has been a "
    "member can decrypt the backups. Repair such a machine, or more than half of the production nodes"
)


def no_cluster_lists_it(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """No running cluster may list the host as a member, because its nodes would connect to the new cluster."""
    node = site.nodes[step.host]
    for cluster in site.clusters.values():
        others = {site.nodes[host].name for host in site.hosts_with(cluster.name)} - {node.name}
        if node.name not in cluster.listed or not others:
            continue
        is_needed = cluster.has_quorum and (site.is_production(cluster) or serves_clients(cluster, site))
        remedy: Fix
        if is_needed:
            remedy = remedies.choose_other_host(step.host)
        else:
            remedy = [
                "if possible, choose a DR node that was not a member",
                remedies.power_off(join_names(others), remedies.OTHERWISE),
            ]
        why = f"the cluster on {join_names(others)} still lists {step.host} as a member"
        yield Refusal("STILL_LISTED", step.host, why, remedy)


def can_start(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The cluster's API certificate must be trusted, and enough of its hosts must be up for it to start."""
    cluster = site.clusters[step.cluster]
    if cluster.certificate_problem:
        yield refuse_untrusted_certificate(cluster)
    elif cluster.state == NO_MAJORITY:
        why = f"the restored cluster on {step.host} has no quorum: {cluster.why}"
        ways = [remedies.start(join_names(cluster.missing), site), remedies.RERUN, remedies.GIVE_UP]
        yield Refusal("NO_HEALTHY_MEMBER", cluster.name, why, ways)


def restore_is_meant(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The operator must have requested a restore, not just client redirection to an existing restored cluster."""
    if not goal.may_restore:
        why = f"{step.host} has no restored cluster to redirect clients to"
        yield Refusal("NOT_RESTORED", step.host, why, remedies.fail_over(step.host))


def nobody_uses_the_cluster(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A cluster left by an earlier run must show no sign of client use. It may have been restored manually."""
    cluster = site.cluster_on(step.host)
    if not cluster or cluster.is_own:
        return
    sign = find_sign_of_use(cluster, site)
    remedy = remedies.keep_manual_restore(step.host, cluster)
    if cluster.stage is Stage.EMPTY and site.took_canary & cluster.members:
        sign = "it contains production data that no playbook restored"
    elif cluster.members <= site.seen_isolated and not cluster.was_opened:
        remedy = Way("override this refusal only if the cluster has stayed isolated and was not restored manually")
    if sign:
        why = f"the restore would overwrite the cluster on {step.host}, which clients may be using: {sign}"
        yield Refusal("WAS_OPENED", cluster.name, why, remedy, DATA_LOSS)


def firewall_holds(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The host's isolation rules must be loaded in its firewall, or it would expose production's keys to clients."""
    if site.nodes[step.host].firewall == "broken":
        why = f"the isolation rules are missing from the firewall on {step.host}"
        remedy = Way(
            "reload the rules", shell=(f"ssh {shlex.quote(step.host)} sudo systemctl restart kmsops-isolation",)
        )
        risk: Risk | None = None if goal.kind == "rehearse" else OLDER_DATA
        yield Refusal("ISOLATION_UNPROVED", step.host, why, remedy, risk, seen=(site.nodes[step.host].cluster,))


def replacement_is_silent(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """No cluster that has already replaced production may be responding. A backup would lack its latest writes."""
    if goal.kind != "fail_over" or not goal.inventory_is_outdated:
        return
    responding = join_names(site.api_responds & site.production().members)
    if responding:
        why = f"production has already been restored, and is responding on {responding}"
        remedy = Way("update the inventory")
        yield Refusal("PRODUCTION_RESTORED", step.host, why, remedy, OLDER_DATA, seen=(site.production().cluster,))


def backup_is_at_hand(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The store must be reachable, unless this is a failover and the backup has already been copied to the host."""
    backup = site.find_numbered_backup(step.backup)
    is_on_the_host = goal.traits.is_failover and backup is not None and backup.staged_on == step.host
    if not is_on_the_host:
        yield from store_responds(goal, step, site)


def backup_should_decrypt(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The records must show that the backup can be decrypted on the host.

    Records can be wrong, so the operator may override this rule and try anyway.
    """
    node = site.nodes[step.host]
    cluster = site.cluster_on(step.host)
    interrupted = cluster.restoring if cluster else ""
    if step.backup is not None and (interrupted or choose_best_backup(site, node, goal.choice)):
        return
    if step.backup is None and (site.store is None or site.store.cannot_list_backups):
        yield from store_responds(goal, step, site)
        return
    remedy: Fix
    if interrupted:
        why = f"a restore of backup {interrupted} was started on {step.host}, but that backup is not in this store"
        remedy = remedies.START_OVER
    else:
        why, remedy = _add_lost_manifests(*_explain_no_usable_backup(goal, step, site), goal, site)
    backup = site.find_numbered_backup(step.backup)
    if not backup:
        yield Refusal("NO_BACKUP", step.host, why, remedy)
    elif backup.suspect:
        # Overriding the records risks only time, but a suspect backup may be foreign, so the token names it.
        why += f". The run can try {backup.name}, which is suspect: {backup.suspect}"
        yield Refusal("NO_BACKUP", step.host, why, remedy, DELAY, seen=(backup.name,))
    else:
        yield Refusal("NO_BACKUP", step.host, why, remedy, DELAY, seen=("records",))


def _explain_no_usable_backup(goal: Goal, step: Step, site: Site) -> tuple[str, Fix]:
    """Return the reason why none of the allowed backups can be restored on the host, together with the fix."""
    allowed = [backup for backup in site.backups if goal.choice.allows(backup)]
    if not allowed or not all(backup.is_damaged for backup in allowed):
        return _add_damage(*_explain_no_decryption(goal, step, site), goal, step, site)
    named = site.find_backup_with(goal.choice.content)
    if named:
        earlier = build_rerun(dsm_backup_id=f"before:{named.taken_text}")
        otherwise = Way("if it is still damaged, choose an earlier backup", earlier)
    else:
        otherwise = Way(
            "if no backup is intact, run ship_backups to fetch the backups again from the delivery host, or use the "
            "second store"
        )
    return _describe_damage(allowed), [remedies.VERIFY_AGAIN, remedies.RERUN, otherwise]


def _add_lost_manifests(why: str, remedy: Fix, goal: Goal, site: Site) -> tuple[str, Fix]:
    """Begin a reason and its fix with any backups whose data may be intact, but whose manifests are unusable."""
    lost = [backup for backup in site.lost_backups if backup.may_be_rebuilt and _may_be_wanted(backup, goal)]
    if not lost:
        return why, remedy
    ways = [advise_rebuilding_manifest(lost[-1].name), remedies.RERUN]
    what = describe_lost_backup(lost[-1])
    if len(lost) > 1:
        what += f". The manifests of earlier backups are also unusable ({len(lost) - 1}, up to {lost[-2].name})"
        ways.append(Way("if the manifest cannot be rebuilt, repeat that command with the ID of an earlier backup"))
    if site.backups:
        return f"{what}. Apart from that, {why}", [*ways, *list_ways(remedy)]
    return f"the store has no usable backup. {what}", [*ways, Way("if no data is intact, use the second store")]


def _may_be_wanted(lost: Backup, goal: Goal) -> bool:
    """Return whether the operator's choice could select a lost backup once it is back."""
    if goal.choice.content:
        return False
    last_good = parse_utc_time(goal.choice.before_time) if goal.choice.before_time else math.inf
    return lost.taken is None or lost.taken.is_before(last_good)


def _add_damage(why: str, remedy: Fix, goal: Goal, step: Step, site: Site) -> tuple[str, Fix]:
    """Begin a reason and its fix with any damaged backups that would otherwise decrypt on the host."""
    node = site.nodes[step.host]
    damaged = [backup for backup in site.backups if backup.is_damaged and goal.choice.allows(backup)]
    skipped = [backup for backup in damaged if should_decrypt(backup._replace(verified=True), node)]
    if not skipped:
        return why, remedy
    return f"{_describe_damage(skipped)}. Apart from that, {why}", [remedies.VERIFY_AGAIN, *list_ways(remedy)]


def _describe_damage(damaged: t.Sequence[Backup]) -> str:
    if len(damaged) == 1:
        return f"backup {damaged[0].name} cannot be restored, because the store reports that it is damaged"
    return (
        f"{len(damaged)} backups ({damaged[0].name} to {damaged[-1].name}) cannot be restored, because the store "
        "reports that they are damaged"
    )


def _explain_no_decryption(goal: Goal, step: Step, site: Site) -> tuple[str, Fix]:
    """Return the reason why none of the allowed backups is expected to decrypt on the host, together with the fix."""
    host = step.host
    node = site.nodes[host]
    named = site.find_backup_with(goal.choice.content)
    on_other = _find_way_on_other_release(host, goal, site) if goal.traits.is_failover else None
    if named:
        obstacle = find_restore_obstacle(named, node)
        why = (
            f"backup {named.name} is not expected to decrypt on {host}: "
            f"{obstacle.why if obstacle else 'it has already been tried'}"
        )
        return why, on_other or Way(
            "choose another DR node, or an earlier backup", build_rerun(dsm_backup_id=f"before:{named.taken_text}")
        )
    if goal.choice.tried and step.backup is None:
        why = f"none of the backups that were tried could be decrypted on {host}"
        was_prepared = _find_last_sealed_release(node, site) is not None
        if was_prepared or _find_other_host(host, site):
            repair = f"choose another DR node. If the cause is on {host}, such as an unreachable HSM, fix it and rerun"
            return why, Way(repair, build_rerun())
        return why, NO_MACHINE_LEFT
    if not site.backups and not site.production_with_quorum():
        return "the store has no backups", remedies.NO_STORE_LEFT
    all_are_later = bool(site.backups) and not any(map(goal.choice.allows, site.backups))
    if goal.choice.before_time and all_are_later:
        oldest = site.backups[0]
        why = f"the oldest backup in the store, {oldest.name}, was taken at {oldest.taken_text} or later"
        return why, "set dsm_backup_id to a later time, or to this backup's ID if its data is good"

    why = f"no backup is expected to decrypt on {host}"
    remedy = remedies.choose_other_host(host)
    sealed_release = _find_last_sealed_release(node, site)
    if sealed_release is None and site.backups:
        why += ", because the store has no record that this machine was prepared"
    if sealed_release and versions.releases_differ(sealed_release, node.release):
        why += f" (VERSION): the key is sealed for DSM {sealed_release}, and {host} now runs {node.release}"
        remedy = remedies.install(host, sealed_release)
    production = site.production_with_quorum()
    if production and not versions.releases_differ(production.release, node.release):
        remedy = remedies.prepare(host)
    return why, on_other or remedy


def _find_way_on_other_release(host: str, goal: Goal, site: Site) -> Way | None:
    """Return a failover to an empty host on the other side of an upgrade, if it can restore an allowed backup."""
    for name, node in site.nodes.items():
        has_other_release = versions.releases_differ(node.release, site.nodes[host].release)
        if has_other_release and not node.cluster and choose_best_backup(site, node, goal.choice):
            return remedies.fail_over(name, f"restore on {name}, which runs DSM {node.release}")
    return None


def _find_other_host(host: str, site: Site) -> str:
    """Return another empty host on which a backup is expected to decrypt, or ""."""
    empty = (
        name
        for name, node in site.nodes.items()
        if name != host and not node.cluster and choose_best_backup(site, node)
    )
    return next(empty, "")


def _find_last_sealed_release(node: Node, site: Site) -> str | None:
    """Return the DSM version for which the master key was last sealed on a node's machine, or None if it never was."""
    for backup in reversed(site.backups):
        releases = [target.release for target in backup.sealed_for if target.machine == node.machine]
        if releases:
            return max(releases)
    return None


def choice_is_kept(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """If an unfinished failover specified a backup, this run must also specify one.

    The newest backup may contain the corrupt data that the earlier choice was meant to avoid.
    """
    node = site.nodes[step.host]
    requested, person, time = node.requested_backup, node.requested_by, node.requested_at
    if not requested and site.store and site.store.last_good_time:
        # The DR node that recorded the choice may have been lost.
        requested = f"before:{site.store.last_good_time}"
        person, time = site.store.recovery_begun_by, site.store.recovery_begun_at
    cluster = site.cluster_on(step.host)
    goes_on_with_it = bool(cluster and cluster.restoring)
    if not requested or goal.kind == "rehearse" or goal.choice.is_given or goes_on_with_it:
        return
    why = (
        "this run would restore the newest backup instead of the one chosen earlier. "
        f"{describe_choice(requested, person, time)}"
    )
    remedy = offer_both_ways(requested, "to do so, override this refusal")
    yield Refusal("BACKUP_WAS_CHOSEN", step.host, why, remedy, OLDER_DATA, seen=(requested.replace(":", ""),))


def old_data_gets_no_new_date(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A cluster that is missing newer data must not be rebuilt from its own backup without confirmation.

    That backup has a recent date, so the client gate would mistake its old data for new data.
    """
    recovery = site.cluster_on(step.host)
    if not recovery or not goal.traits.is_failover:
        return
    # After another disaster, production's own backup is the right one, as it would be on any other DR node.
    is_lost_production = site.is_production(recovery) and not recovery.has_quorum
    if is_lost_production and not goal.start_over:
        return
    following = choose_best_backup(site, site.nodes[goal.host], goal.choice)
    if not following or following.cluster != recovery.name:
        return
    if refusal := check_restart_from_own_backup(goal, recovery, site):
        yield refusal


def tries_are_left(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The run must not exceed the allowed number of attempts. Each attempt takes a full restore."""
    backup = site.find_numbered_backup(step.backup)
    others_tried = len(goal.choice.tried - {step.backup})
    if backup and not may_try_backup(backup, site.nodes[step.host], others_tried, goal.max_tries):
        tried = [other for other in site.backups if other.number in goal.choice.tried]
        verb = "restored" if any(other.is_damaged for other in tried) else "decrypted"
        why = (
            f"none of the backups that were tried could be {verb} on {step.host}, and dsm_tries allows no more attempts"
        )
        why, remedy = _add_damage(why, "to try older backups, increase that limit", goal, step, site)
        yield Refusal("TOO_MANY_TRIES", step.host, why, remedy)


def host_can_restore(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The host must have the required secrets and enough space for the backup, or the restore would fail part-way."""
    node = site.nodes[step.host]
    yield from build_module_refusals(step.host, node.restore_problems)
    backup = site.find_numbered_backup(step.backup)
    if backup and node.free_bytes is not None and node.free_bytes < backup.size:
        why = f"{step.host} has {node.free_bytes} bytes free, but the backup requires {backup.size}"
        if node.kept_copies:
            why += (
                f". You can free space by moving these saved copies of wiped databases: {', '.join(node.kept_copies)}"
            )
        yield Refusal("NO_SPACE", step.host, why, remedies.free_space(step.host))


def host_has_restored(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Keys must be checked on the host that restored them, if it is up.

    Only a check on that host proves that it can decrypt the backup.
    """
    cluster = site.cluster_on(step.host)
    if not cluster or cluster.restored_on not in site.nodes:
        return
    restorer = cluster.restored_on
    other_members = cluster.up - {site.nodes[step.host].name}
    if site.nodes[restorer].name in other_members:
        why = f"{step.host} has joined the restored cluster on {restorer}, where the keys have not been checked yet"
        yield Refusal("RESTORED_ELSEWHERE", step.host, why, remedies.fail_over(restorer))
