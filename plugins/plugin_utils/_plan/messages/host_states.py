# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Describes what a host is used for and what each playbook would do with it. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ....module_utils._base.output.playbook_commands import YOUR_NAME, build_command
from ....module_utils._base.problems import Way
from ..facts import recovery_config
from ..facts.backup_choice import choose_best_backup
from ..facts.cluster_overview import is_leftover_recovery, service_points_to
from ..facts.site_facts import find_current_recovery, predict_power_loss, serves_clients
from ..facts.upgrade_facts import OldNode, describe_rollback_node
from ..goal_traits import GoalKind
from ..goals.standby_goals import explain_needed_preparation
from ..host_kinds import DRILL, PREPARING, RECOVERY, REMOVED
from ..notes.data_loss import describe_preparation_interval
from ..observe.host_reports import ModuleReports
from ..observe.node_identities import read_reported_release
from ..plan_types import Goal, Plan, Refusal
from ..planner import build_plan, predict_site
from ..rules import remedies
from ..rules.setup_rules import refuse_unproved_keys
from ..site import CANARY, REHEARSAL, UNACCEPTED, Site
from ..steps.host_steps import RESET
from . import plan_wording

Data = dict[str, t.Any]

REFUSE = "refuse"
_KINDS = {
    "production": "a member of production",
    PREPARING: "a temporary member of production while it is being prepared",
    "retired": "a host of the former production cluster",
    "serving": "the restored production cluster",
    RECOVERY: "a restored cluster that is not serving clients yet",
    DRILL: "left over from a rehearsal",
    REMOVED: "removed from production, not wiped yet",
    "stranded": "a production node whose peers are not responding",
    "standby": "a DR node with a backup that it can decrypt",
    "empty": "empty, with no backup that it is known to decrypt",
    "unknown": "it is not responding",
}
#: Refusals that are normal before a disaster: the operator confirms only then that production is off, and there is
#: always a backup waiting on the delivery host between shipping runs.
_USUAL = frozenset({"IS_IT_OFF", "NEWER_BACKUP"})
_PLAYBOOKS: dict[GoalKind, str] = {
    "prepare": "prepare_dr_node",
    "rehearse": "rehearse",
    "fail_over": "fail_over",
    "expand": "expand_cluster",
}


def build_host_state(goal: Goal, site: Site, reports: ModuleReports, rollback: OldNode | None = None) -> Data:
    """Return the state of a goal's host, in the format of the ``node_state`` role.

    :param rollback: set if the host is a rollback node
    """
    node = site.nodes.get(goal.host)
    name = node.name if node else goal.host
    cluster = site.cluster_on(goal.host)
    kind = _classify_host(goal.host, site)
    why = _describe_host_use(kind, goal.host, site)
    plans = {wanted: build_plan(goal._replace(kind=wanted), site) for wanted in _PLAYBOOKS}
    found = _build_disk_facts(goal, site, reports) if node else _explain_silence(goal.host, site, reports)
    outcomes = _describe_playbook_outcomes(plans, site)
    warnings = list(describe_preparation_interval(site, goal.host))
    if rollback and not cluster:
        why = describe_rollback_node(rollback)
        warnings = []
    if cluster and is_leftover_recovery(cluster, site):
        found["wipe"] = build_command("abort_recovery", dsm_confirm=goal.host, dsm_attested_by=YOUR_NAME).line
        outcomes = [f"To wipe it: {found['wipe']}"]
    if site.find_running_rehearsal(goal.host):
        why = "a rehearsal is under way"
        found["is_rehearsing"] = True  # This key is private.
    return {
        "node": name,
        "kind": kind,
        "why": why,
        **found,
        "lost": _plan_takeover(goal, site, name),
        "actions": {wanted: _choose_action(kind, bool(cluster), planned) for wanted, planned in plans.items()},
        "reasons": {wanted: _list_host_reasons(planned) for wanted, planned in plans.items()},
        "lines": [f"{name}: {why}", *outcomes, *warnings],
        "warnings": warnings,
    }


def _build_disk_facts(goal: Goal, site: Site, reports: ModuleReports) -> Data:
    node = site.nodes[goal.host]
    cluster = site.cluster_on(goal.host)
    restored = site.find_backup_with(cluster.restored) if cluster else None
    return {
        "fingerprint": node.cluster,
        "platform_id": node.machine,
        "version": read_reported_release(reports["cluster_info"][goal.host]),
        "restored": restored.name if restored else "",
        "proved": bool(cluster and cluster.keys_proved),
        "unprepared": "" if cluster else explain_needed_preparation(goal, site),
        "did_not_open": [backup.name for backup in site.backups if node.seal_target.is_in(backup.failed_on)],
        **_build_config_facts(goal.host, site),
    }


def _build_config_facts(host: str, site: Site) -> Data:
    """Return any problem with the host's recovery configuration file. This key is private."""
    reason = recovery_config.check_recovery_config(host, site)
    if not reason:
        return {}
    return {"recovery_config": {**reason.as_dict(), "by_hand": not site.nodes[host].configs.address}}


def _explain_silence(host: str, site: Site, reports: ModuleReports) -> Data:
    """Return the reason why a host has not reported. The ``access`` key is private."""
    if problem := site.inaccessible.get(host):
        return {"silence": problem.message, "access": problem.as_dict()}
    return {"silence": "no answer over SSH" if host in reports["silent"] else "it was not queried"}


def _describe_playbook_outcomes(plans: t.Mapping[GoalKind, Plan], site: Site) -> list[str]:
    """Return what each playbook would do. ``expand_cluster`` is included only if there is a restored cluster."""
    shown = [wanted for wanted in plans if wanted != "expand" or find_current_recovery(site)]
    return [plan_wording.describe_plan_outcome(_PLAYBOOKS[wanted], plans[wanted]) for wanted in shown]


def _classify_host(host: str, site: Site) -> str:
    node = site.nodes.get(host)
    cluster = site.cluster_on(host)
    if not node:
        return "unknown"
    if not cluster:
        return "standby" if choose_best_backup(site, node) else "empty"
    if cluster.stage in UNACCEPTED:
        return DRILL if cluster.purpose == REHEARSAL else RECOVERY
    if not site.is_production(cluster):
        return "retired"
    if node.name not in cluster.members:
        return REMOVED
    if node.name in cluster.guests:
        return PREPARING
    if not cluster.has_quorum and len(cluster.members) == 1:
        return "stranded"
    return "serving" if cluster.purpose else "production"


def _describe_host_use(kind: str, host: str, site: Site) -> str:
    """Describe what a host is used for. Only the service name can show that clients use it."""
    cluster = site.cluster_on(host)
    if not cluster:
        return "it could not be queried" if kind == "unknown" and host in site.inaccessible else _KINDS[kind]
    is_led = service_points_to(cluster.members, site)
    if is_leftover_recovery(cluster, site):
        return "an abandoned recovery of a production cluster that has since been replaced"
    if kind == RECOVERY and is_led:
        return "a restored cluster that the service name points to, not yet approved as production"
    if kind == RECOVERY and not cluster.restored:
        return "part of a failover that has not finished its restore"
    if kind == "retired" and not cluster.generation:
        return "a member of another cluster, which is not recorded as having been production"
    if kind == "retired" and is_led:
        return f"{_KINDS[kind]}, which the service name points to"
    if kind == "serving" and site.nodes[host].isolated:
        return f"{_KINDS[kind]}, but still isolated from clients"
    if kind == "serving" and is_led and serves_clients(cluster, site):
        return f"{_KINDS[kind]}, which serves clients"
    if kind == "serving" and not is_led and not site.service_is_assumed:
        return "recorded as production, but the service name does not point there"
    return _KINDS[kind]


def _list_host_reasons(planned: Plan) -> list[Data]:
    """Return the refusals that concern the host's current state, rather than backups or variables."""
    refusals = [refusal for refusal in planned.refusals if not refusal.step or refusal.step.kind is RESET]
    return [refusal.as_dict() for refusal in refusals]


def _choose_action(kind: str, has_a_cluster: bool, planned: Plan) -> str:
    if _list_host_reasons(planned):
        return REFUSE
    if not planned.steps:
        return "nothing"
    if planned.steps[0].kind is RESET:
        return {DRILL: "wipe", "retired": "retire"}.get(kind, "reset")
    return "resume" if has_a_cluster else "go"


# -- if production were lost now ---------------------------------------------------------------------------------------


def _plan_takeover(goal: Goal, site: Site, name: str) -> Data:
    """Plan a failover from the restore to serving clients, as if production were lost now.

    :returns: a dictionary with the failover's refusals (``reasons``), the refusals for joining other nodes afterwards
        (``joins``) and the formatted plan (``lines``)
    """
    members = site.production().members
    lost = predict_power_loss(_predict_free_spares(site), members)
    cluster = site.cluster_on(goal.host)
    once_wiped = ""
    if cluster and name in members:
        why = f"{name} is a member of production, and would be lost with it"
        planned = Plan((), (Refusal("NODE_IN_USE", name, why, remedies.choose_other_host(goal.host)),))
    else:
        is_being_wiped = bool(cluster and not cluster.purpose and site.find_running_rehearsal(goal.host))
        if cluster and (is_being_wiped or site.is_production(cluster) or is_leftover_recovery(cluster, site)):
            # The host's kind already reports what is left on it, so its wipe is omitted from this plan.
            lost = lost._replace(nodes={**lost.nodes, goal.host: site.nodes[goal.host]._replace(cluster="")})
            once_wiped = ", once it is wiped"
        planned = build_plan(goal._replace(kind="open", accepted_by_person=True, accept=goal.accept | _USUAL), lost)
        refusals = [_adapt_remedy_to_present(refusal, site) for refusal in planned.refusals]
        if site.canary_problems and goal.host in site.nodes:
            refusals = [refusal for refusal in refusals if refusal.code != "CANARY_NOT_PROVED"]
            refusals.append(_predict_failed_key_check(goal, site))
        planned = planned._replace(refusals=tuple(refusals))
    is_possible = not any(refusal.is_hard for refusal in planned.refusals)
    return {
        "reasons": [refusal.as_dict() for refusal in planned.refusals],
        "joins": _check_later_joins(goal.host, predict_site(planned.steps, lost)) if is_possible else {},
        "lines": [
            f"If production were lost now, {name} would take over as follows{once_wiped}:",
            *plan_wording.format_plan(planned, site),
        ],
    }


def _predict_free_spares(site: Site) -> Site:
    """Return the site without the traces of running rehearsals on their spare nodes, which may be half joined."""
    nodes = dict(site.nodes)
    for host, node in site.nodes.items():
        rehearsal = site.find_running_rehearsal(host)
        if rehearsal and node.name in rehearsal.spares:
            nodes[host] = node._replace(cluster="", is_joining=False, join_failure="")
    held = {node.cluster for node in nodes.values()}
    clusters = {name: cluster for name, cluster in site.clusters.items() if name in held or not site.hosts_with(name)}
    return site._replace(nodes=nodes, clusters=clusters)


def _adapt_remedy_to_present(refusal: Refusal, site: Site) -> Refusal:
    """Return the refusal with a fix that applies while production is still running."""
    if refusal.code == "CONFIG_MISSING" and site.production_with_quorum():
        return replace(refusal, ways=(remedies.prepare(refusal.subject),))
    return refusal


def _predict_failed_key_check(goal: Goal, site: Site) -> Refusal:
    """Predict the key check refusal that a recovery would hit because it inherits production's apps.

    The cause can be fixed before a disaster.
    """
    ways = (Way(f"check {CANARY} now"), *site.canary_problems[0].ways)
    return replace(refuse_unproved_keys(goal, goal.host, site), ways=ways)


def _check_later_joins(peer: str, site: Site) -> dict[str, list[Data]]:
    """Return the reasons why other nodes could not join a host's cluster, keyed by node name."""
    plans = {
        node.name: build_plan(Goal("expand", host, peer=peer), site)
        for host, node in site.nodes.items()
        if host != peer
    }
    return {
        name: [refusal.as_dict() for refusal in planned.refusals] for name, planned in plans.items() if planned.refusals
    }
