# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks whether each DR node can restore a backup, and how that is known. No side effects."""

from __future__ import annotations

import shlex

from ....module_utils._base.output.formatting import format_time
from ....module_utils._base.output.playbook_commands import (
    YOUR_NAME,
    AnsibleCommand,
    build_command,
    build_prepare_command,
    build_rehearse_command,
)
from ....module_utils._base.output.tables import group_by_key
from ....module_utils._base.problems import Problem, Way, read_ways
from ....module_utils._base.severity import Severity
from ..._plan import host_kinds
from ..._plan.next_steps.work import Kind
from ..findings import AT_RISK, BAD, UNKNOWN, Evidence, Facts, Finding
from ..readiness_input import ReadinessInput
from ..standby_hosts import StandbyHost, name_hosts_in_ways
from .backups import SHIP, STOPPED_BACKUPS, UNPREPARED
from .decryption import find_confirmation, rate_unusable_node

#: The site's problems that say what a host holds
_OCCUPATIONS = (
    Kind.OPEN_RECOVERY,
    Kind.BEGUN_RECOVERY,
    Kind.LEFTOVER_RECOVERY,
    Kind.LEFTOVER_REHEARSAL,
    Kind.UNFINISHED_PREPARATION,
    Kind.REMOVED_MEMBER,
)


def check_refusals(known: ReadinessInput) -> Facts:
    """Report each reason why a failover would be refused. It is only a risk if another node can take over."""
    # The planner cannot tell whether it would refuse a silent node for the same reason.
    has_other = any(dr_node.host.state and dr_node.can_recover_newest for dr_node in known.active_dr_nodes)
    refused = group_by_key((refusal, dr_node.host.name) for dr_node in known.dr_nodes for refusal in dr_node.refusals)
    for refusal, names in refused.items():
        is_manual_fix_on_node = refusal.subject in names and not any(way.command or way.first for way in refusal.ways)
        yield Finding(
            refusal.code,
            Severity.NO_MARGIN,
            f"a failover to {' or '.join(names)} {_describe_refusal(refusal)}",
            name_hosts_in_ways(refusal.ways, names) if is_manual_fix_on_node else refusal.ways,
            subject=names[0],
            state=BAD if refusal.is_hard and not has_other else AT_RISK,
            resolved_by=_find_blocked_problem(known, refusal),
        )


def _describe_refusal(refusal: Problem) -> str:
    """Describe a refused failover as the end of a sentence. The part before the colon can serve as a headline."""
    if refusal.code == "TEMPLATE_MISSING" and refusal.subject.startswith("dsm_"):
        return f"needs {refusal.subject}: {refusal.message.rstrip('.')} ({refusal.code})"
    if refusal.is_hard:
        return f"would be refused with {refusal.code}: {refusal.message}"
    return f"requires overriding {refusal.code}: {refusal.message}"


def _find_blocked_problem(known: ReadinessInput, refusal: Problem) -> Problem | None:
    """Return the site's problem whose steps already tell the operator how to resolve this refusal."""
    if refusal.code == "REPLACED_DATA":
        # The node can decrypt only a former production cluster's backups.
        return known.find_site_problem(*UNPREPARED)
    for problem in known.site_problems:
        blockers = (blocker for way in problem.ways[:1] if not way.condition for blocker in way.blocked)
        if any((blocker.code, blocker.subject) == (refusal.code, refusal.subject) for blocker in blockers):
            return problem
    return None


def check_recovery(known: ReadinessInput) -> Facts:
    """Report that no backup can be restored on any node, with the cause."""
    if known.prepared:
        return
    unprepared = known.find_site_problem(*UNPREPARED)
    if not any(backup.get("published") and backup.get("verdict") != "failed" for backup in known.backups):
        stopped = known.find_site_problem(*STOPPED_BACKUPS, *UNPREPARED)
        yield Finding(
            "NO_BACKUP", Severity.NO_BACKUPS, "no intact backup is stored", SHIP, state=BAD, resolved_by=stopped
        )
    elif known.dr_nodes:
        message = "no DR node can restore a backup"
        ways = known.active_dr_nodes[0].preparation
        same = known.find_site_problem(Kind.NO_DR_NODE)
        yield Finding(
            "NO_RECOVERY", Severity.NO_DR_NODE, message, ways, state=BAD, same_as=same, resolved_by=unprepared
        )
    else:
        message, ways = _explain_missing_dr_node(known)
        same = known.find_site_problem(Kind.NO_DR_NODE)
        yield Finding("NO_DR_NODE", Severity.NO_DR_NODE, message, ways, state=BAD, same_as=same, resolved_by=unprepared)


def _explain_missing_dr_node(known: ReadinessInput) -> tuple[str, list[Way]]:
    """Return the message and the ways. After a failover, a host of the former production cluster is suggested."""
    message = "no DR node: if this site is lost, no other host can decrypt its backups"
    log = known.event_log
    current = log.generation(log.production)
    former = [host for host in known.standby if host.role == "former"]
    if not former or not current.get("accepted_at"):
        return message, [Way("add an empty host to dsm_dr_nodes, and prepare it", build_prepare_command())]
    host = min(former, key=lambda host: not host.state)
    nodes = ", ".join(str(member["name"]) for member in log.members())
    since = f"{format_time(current['accepted_at'], clock=False)} (approved by {current.get('accepted_by')})"
    prepare = build_command("prepare_dr_node", dsm_confirm=host.name, dsm_attested_by=YOUR_NAME)
    add = f"add {host.name} to dsm_dr_nodes{'' if host.state else ' once it is repaired'}"
    return f"production has run on {nodes} since {since}, with {message}", [
        Way("to preview a failback", AnsibleCommand("fail_back", check=True)),
        Way(f"to stay on {nodes} instead, {add}. Then wipe it and prepare it as a DR node", prepare),
    ]


def check_reachability(known: ReadinessInput) -> Facts:
    """Report the DR nodes that this run could not query."""
    for host in (dr_node.host for dr_node in known.dr_nodes):
        name = host.name
        if not known.is_queried:
            problem = "was not checked: this inventory does not list it as a DR node"
            way = Way(f"use its cluster's inventory, which must list {name} as a DR node")
        elif host.remedy:
            # The summary states the cause in its list of such hosts, and prints an identical step only once.
            problem = "could not be queried"
            way = Way(host.remedy)
        elif not host.state:
            problem = f"is not responding: {host.silence or 'cause unknown'}"
            ping = AnsibleCommand("", ad_hoc=f"-m ping {shlex.quote(name)}")
            way = Way(f"start {name}, or check the network and SSH", ping)
        else:
            continue
        message = f"{name} {problem}. This report relies on the event log"
        state = rate_unusable_node(known) if known.is_queried else AT_RISK
        yield Finding(
            "NODE_SILENT", Severity.NO_MARGIN, message, way, subject=name, state=state, evidence=Evidence(UNKNOWN)
        )


def check_occupation(known: ReadinessInput) -> Facts:
    """Report the DR nodes that ``fail_over`` could use although they are not empty."""
    for host in (dr_node.host for dr_node in known.dr_nodes):
        if not host.state.get("is_rehearsing") and (way := _choose_way_to_empty(host)):
            message = f"{host.name} is not empty: {host.state['why']}"
            same = known.find_site_problem(*_OCCUPATIONS, node=host.name)
            yield Finding("NODE_OCCUPIED", Severity.NO_MARGIN, message, way, subject=host.name, same_as=same)


def _choose_way_to_empty(host: StandbyHost) -> Way | None:
    kind = host.state.get("kind")
    if kind == host_kinds.RECOVERY and host.state.get("wipe"):
        abort = build_command("abort_recovery", dsm_confirm=host.name, dsm_attested_by=YOUR_NAME)
        return Way(f"wipe the abandoned recovery on {host.name}", abort)
    if kind == host_kinds.RECOVERY:
        return Way("check production's status", build_command("cluster_status"))
    if kind == host_kinds.DRILL:
        return Way("run a rehearsal", build_rehearse_command(host.name))
    if kind in (host_kinds.PREPARING, host_kinds.REMOVED):
        return Way(f"prepare {host.name}", build_prepare_command(host.name))
    return None


def check_recovery_config(known: ReadinessInput) -> Facts:
    """Report an outdated config.yaml for a recovery. An operator can attest that it differs on purpose."""
    for host in (dr_node.host for dr_node in known.active_dr_nodes):
        if reason := host.state.get("recovery_config"):
            code = str(reason["code"])
            claim = f"the config.yaml for a recovery on {host.name} is meant to differ from production's"
            attested = find_confirmation(known, code, host.name, claim) if reason["by_hand"] else None
            yield attested or Finding(code, Severity.NO_MARGIN, reason["message"], read_ways(reason), subject=host.name)


def check_plain_secrets(known: ReadinessInput) -> Facts:
    """Report production's Kubernetes secrets if they are stored unencrypted on a DR node."""
    for host in (dr_node.host for dr_node in known.dr_nodes):
        name = host.name
        if path := host.state.get("plain_secrets"):
            attested = find_confirmation(known, "SECRETS_EXPOSED", name, f"{name} may keep the Kubernetes secrets")
            message = (
                f"production's Kubernetes secrets are unprotected on {name}: with a backup, they can decrypt all keys"
            )
            delete = Way(
                "store the secrets in a vault as dsm_secrets_content, rehearse, then delete them from the node",
                shell=(shlex.join(["ssh", name, "sudo", "rm", shlex.quote(path)]),),
            )
            yield attested or Finding("SECRETS_EXPOSED", Severity.KEYS_AT_RISK, message, delete, subject=name)


CHECKS = (
    check_refusals,
    check_recovery,
    check_reachability,
    check_occupation,
    check_recovery_config,
    check_plain_secrets,
)
