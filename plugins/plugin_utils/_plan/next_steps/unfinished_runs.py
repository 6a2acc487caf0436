# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lists the work left by an interrupted run on production or on a standby host. No side effects."""

from __future__ import annotations

from ....module_utils._base.manual_steps import Action, Condition, ManualStep, When
from ....module_utils._base.output.playbook_commands import YOUR_NAME, build_command
from ....module_utils._base.output.tables import format_hosts
from ....module_utils._base.problems import Problem, Way
from ....module_utils._base.severity import Severity
from ..facts.client_facts import is_seen_to_serve
from ..facts.cluster_overview import ClusterOverview
from ..facts.rehearsal_leftovers import list_leftover_hosts
from ..facts.site_facts import list_guests
from ..plan_types import Goal, Step
from ..planner import build_plan
from ..site import Site, Stage
from ..steps.host_steps import LIFT_ISOLATION
from ..steps.service_steps import ENABLE_BACKUPS, REDIRECT
from .common_ways import build_abort_command, build_dns_step, build_open_command, build_replace_command
from .outages import build_replacement_way
from .recoveries import build_begun_work
from .situation import Situation
from .work import Kind, Work, build_work

# -- a failover --------------------------------------------------------------------------------------------------------


def find_unfinished_failover(situation: Situation) -> Work | None:
    """Return a work item if a restored cluster has become production but the failover has not finished."""
    site = situation.site
    production = site.production_with_quorum()
    if not production or not production.purpose or not situation.production.hosts:
        return None
    host = situation.choose_working_host(situation.production)
    steps = _list_remaining_steps(host, situation)
    if not steps:
        return None

    kinds = {step.kind for step in steps}
    is_redirecting = any(site.nodes[member].is_redirecting for member in site.hosts_with(production.name))
    was_completed = production.was_opened and not is_redirecting
    if kinds == {REDIRECT} and was_completed:
        # The service name has changed since, or its node has failed.
        return None
    has_clients = is_seen_to_serve(host, site)
    descriptions = [
        "confirm client redirection" if step.kind is REDIRECT and has_clients else step.summary(site) for step in steps
    ]
    findings = [
        f"The failover to {situation.production.short_names} is unfinished. Remaining steps: {'; '.join(descriptions)}."
    ]
    severity = Severity.NO_MARGIN
    if LIFT_ISOLATION in kinds:
        # An isolated member cannot serve clients, so it must be connected before it is added to DNS.
        severity = Severity.TOO_FEW_NODES
    if ENABLE_BACKUPS in kinds:
        severity = Severity.NO_BACKUPS
    if ENABLE_BACKUPS in kinds and situation.production.led:
        findings.insert(0, "NO BACKUPS ARE MADE.")
    if kinds != {ENABLE_BACKUPS} and not has_clients:
        severity = Severity.NO_SERVICE
    way = _build_finishing_way(kinds == {LIFT_ISOLATION}, has_clients, situation)
    return build_work(Kind.UNFINISHED_FAILOVER, severity, situation.production_hosts, " ".join(findings), way)


def _list_remaining_steps(host: str, situation: Situation) -> list[Step]:
    site = situation.site
    visible = [LIFT_ISOLATION, REDIRECT]
    # Only a stored backup shows that a cluster is making backups.
    if site.backups and site.can_record:
        visible.append(ENABLE_BACKUPS)
    return [step for step in build_plan(Goal("open", host, may_restore=False), site).steps if step.kind in visible]


def _build_finishing_way(only_removes_isolation: bool, has_clients: bool, situation: Situation) -> Way:
    site = situation.site
    if only_removes_isolation and has_clients and not situation.overview.is_outdated:
        declare = build_command("declare_production", dsm_attested_by=YOUR_NAME)
        return Way(command=declare, text="remove the remaining network isolation")
    first = []
    replaced = site.accepted()[1:2]
    if replaced and not has_clients:
        old_nodes = replaced[0].members - site.nodes_without(replaced[0].cluster) - site.production().members
        first.append(ManualStep(Action.KEEP_OFF, situation.name_hosts(old_nodes)))
    hosts = site.hosts_with(situation.production.name)
    if not has_clients and any(site.nodes[host].is_redirecting and site.nodes[host].redirect_request for host in hosts):
        first.append(build_dns_step(situation.production_hosts, situation))
    steps = tuple(step for step in first if step.hosts)
    return Way(first=steps, command=build_open_command(situation.production, situation), text="finish the failover")


# -- members -----------------------------------------------------------------------------------------------------------


def find_unfinished_replacement(situation: Situation) -> Work | None:
    replacement = situation.overview.replacement
    if not replacement:
        return None
    broken = replacement["broken"]
    new = replacement["new"]
    dead = replacement.get("dead") or ()
    command = build_replace_command(broken, new, dead)
    finish = Way(condition=Condition(When.NO_RUN_ACTIVE, (new,)), command=command, text="finish the replacement")
    ways = [finish]
    if situation.is_unreachable(new):
        start = ManualStep(Action.START, (new,))
        lost = tuple(dict.fromkeys(filter(situation.is_unreachable, (new, broken, *dead))))
        ways = [
            finish._replace(condition=Condition(When.MAY_RETURN, (new,)), first=(start,)),
            build_replacement_way(lost, situation),
        ]
    finding = f"The replacement of {broken} is unfinished."
    return build_work(Kind.UNFINISHED_REPLACEMENT, Severity.TOO_FEW_NODES, (broken, new, *dead), finding, ways)


def find_emptied_member(situation: Situation) -> Work | None:
    """Return the work item for a member that was reinstalled, or whose hardware was replaced."""
    production = situation.site.production_with_quorum()
    if not production:
        return None
    emptied = tuple(filter(situation.is_empty, situation.name_hosts(production.permanent_members - production.up)))
    if not emptied:
        return None
    host = emptied[0]
    # The replacement must not wait for the other emptied members.
    command = build_replace_command(host, host, emptied[1:])
    rejoin = Way(command=command, text=f"remove {host} from the cluster and rejoin it")
    finding = f"Production still lists {format_hosts(emptied)}, but the data there is gone. A restart will not help."
    return build_work(Kind.EMPTIED_MEMBER, Severity.TOO_FEW_NODES, emptied, finding, rejoin)


def find_unfinished_upgrade(situation: Situation) -> Work | None:
    """Return the work item for a production cluster whose members run different DSM versions."""
    production = situation.site.production_with_quorum()
    if not production or not production.is_half_upgraded:
        return None
    finding = f"Production's members run different DSM versions ({', '.join(sorted(production.releases))})."
    finish = ManualStep(Action.WAIT, detail="finish production's upgrade before you upgrade any DR node or spare node")
    return build_work(
        Kind.UNFINISHED_UPGRADE, Severity.NO_MARGIN, situation.production_hosts, finding, Way(first=(finish,))
    )


def find_unfinished_preparation(situation: Situation) -> Work | None:
    removed_guests = [host for host in situation.overview.removed if host in situation.groups.dr_nodes]
    guests = [*list_guests(situation.site), *removed_guests]
    if not guests:
        return None
    guest = guests[0]
    site = situation.site
    has_clients = situation.name_node(guest) in site.service and not site.is_balanced
    members = situation.name_hosts(site.production().members)
    first = [build_dns_step(members, situation)] if has_clients else []
    if situation.has_node_groups and guest not in situation.groups.dr_nodes:
        first.append(ManualStep(Action.ADD_TO_GROUP, (guest,), "dsm_dr_nodes"))
    finish = Way(
        condition=Condition(When.NO_RUN_ACTIVE, (guest,)),
        first=tuple(first),
        command=build_command("prepare_dr_node", dsm_confirm=guest),
        text="finish the preparation",
    )
    finding = f"The preparation of {guest} is unfinished."
    return build_work(Kind.UNFINISHED_PREPARATION, Severity.NO_DR_NODE, (guest,), finding, finish)


def find_removed_member(situation: Situation) -> Work | None:
    removed = [host for host in situation.overview.removed if host not in situation.groups.dr_nodes]
    if not removed:
        return None
    host = removed[0]
    # If the new node of a replacement is already a member, only the wipe remains.
    command = build_replace_command(host, situation.choose_working_host(situation.production))
    finding = f"{host} was removed from production, but is still running with its database."
    return build_work(
        Kind.REMOVED_MEMBER, Severity.NO_MARGIN, (host,), finding, Way(command=command, text=f"wipe {host}")
    )


# -- standby hosts -----------------------------------------------------------------------------------------------------


def list_rehearsal_work(situation: Situation) -> list[Work]:
    """Return a work item for each running rehearsal, and one for the first host with an interrupted rehearsal."""
    site = situation.site
    found = []
    leftovers = []
    for host in site.nodes:
        cluster = site.cluster_on(host)
        running = site.find_running_rehearsal(host)
        if running and site.nodes[host].name in running.spares:
            continue
        if running:
            wait = (
                f"let the rehearsal on {host} finish. If it makes no progress by {running.due}, it will be treated as "
                "interrupted"
            )
            way = Way(first=(ManualStep(Action.WAIT, (host,), wait),))
            found.append(build_work(Kind.RUNNING_REHEARSAL, Severity.CHORE, (host,), "", way))
        elif cluster and cluster.stage is Stage.REHEARSAL and not cluster.is_called_off:
            leftovers.append(host)
    for host in leftovers[:1]:
        finding = f"{host} still holds the cluster of a rehearsal or a test."
        found.append(_build_clean_up_work(Kind.LEFTOVER_REHEARSAL, host, finding, situation))
    return found


def find_isolated_host(situation: Situation) -> Work | None:
    """Return the work item for an empty, isolated host.

    A run leaves a host in this state if it stops after the first step of a failover or after a final wipe.
    """
    site = situation.site
    isolated = [host for host in situation.overview.isolated if not site.find_running_rehearsal(host.names)]
    dr_nodes = [host for host in isolated if host.names in situation.groups.dr_nodes]
    if dr_nodes and (dr_nodes[0].requested or not situation.production.works):
        return build_begun_work(dr_nodes[0], situation)
    if not isolated or not situation.production.works:
        return None
    host = (dr_nodes or isolated)[0].names
    return _build_clean_up_work(Kind.LEFTOVER_ISOLATION, host, f"A run has left {host} empty and isolated.", situation)


def check_rehearsal_leftovers(goal: Goal, after: Site, situation: Situation) -> list[Problem]:
    """Return a problem for each host that a rehearsal leaves with the cluster or the isolation of an earlier one.

    This is not part of the plan, because such a host does not keep the rehearsal from proving that a recovery works.

    :param after: the site as predicted after the run
    """
    hosts = {after.nodes[host].name: host for host in list_leftover_hosts(goal.host, after)}
    if not hosts:
        return []
    first, *_others = hosts.values()
    # An abort cleans up all reachable hosts, so one command is enough.
    clean_up = _build_clean_up_way(first, situation)
    return [Problem("NODE_IN_USE", _describe_leftover(host, after), clean_up, subject=host) for host in hosts.values()]


def _describe_leftover(host: str, site: Site) -> str:
    if site.nodes[host].cluster:
        return f"an interrupted run has left a cluster on {host}, which may hold a copy of production's keys"
    return f"an interrupted run has left {host} isolated"


def _build_clean_up_work(kind: Kind, host: str, finding: str, situation: Situation) -> Work:
    return build_work(kind, Severity.CHORE, (host,), finding, _build_clean_up_way(host, situation))


def _build_clean_up_way(host: str, situation: Situation) -> Way:
    command = build_abort_command(ClusterOverview(hosts={host: ""}), situation)
    return Way(condition=Condition(When.NO_RUN_ACTIVE, (host,)), command=command, text="clean up")
