# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks the work that follows the preparation of the first DR node on a new DSM version. No side effects.

The findings are in the order of the upgrade procedure: the rehearsal, the spare nodes, and then the other DR nodes.
Spare nodes that report their DSM version are checked in ``spare_nodes.py``.
"""

from __future__ import annotations

from ....module_utils._base.manual_steps import Action, ManualStep
from ....module_utils._base.output.formatting import format_list, format_time
from ....module_utils._base.output.playbook_commands import YOUR_NAME, build_prepare_command
from ....module_utils._base.parsers.json_documents import format_utc_time, parse_utc_time
from ....module_utils._base.problems import Way
from ....module_utils._base.severity import Severity
from ....module_utils._cluster.parsers import versions
from ....module_utils._drills.rehearsal_scope import read_scope
from ..._plan.facts.upgrade_facts import OldNode, describe_rollback_node, find_last_version_change
from ..._plan.rules.remedies import BACK_UP
from ..findings import ATTESTED, OBSERVED, PROVED, ROLLBACK_NODE, UNKNOWN, Assurance, Evidence, Fact, Facts, Finding
from ..readiness_input import ReadinessInput, Result
from ..recovery_time import list_passed_rehearsals
from .decryption import list_attestations
from .rehearsals import build_rehearsal_way

_NODE_RELEASE = "NODE_RELEASE"


def check_rehearsed_version(known: ReadinessInput) -> Facts:
    """Report that all passed rehearsals are from another DSM version."""
    rehearsed = [_read_rehearsed_version(drill) for drill in list_passed_rehearsals(known.drills)]
    if not rehearsed or not all(versions.releases_differ(release, known.release) for release in rehearsed):
        return
    rehearse = build_rehearsal_way(known)
    if rehearse.command and known.inventory.rehearsal_expands:
        # The spare nodes are upgraded afterwards, so they could not join yet.
        variables = {**rehearse.command.variables, "dsm_rehearsal_expand": "false"}
        rehearse = rehearse._replace(command=rehearse.command._replace(variables=variables))
    ways = [rehearse] if _has_backup_to_rehearse(known) else [BACK_UP, rehearse]
    message = f"no rehearsal has passed with DSM {known.release}"
    yield Finding(
        "SETTINGS_CHANGED", Severity.NO_MARGIN, message, ways, subject=known.release, evidence=Evidence(UNKNOWN)
    )


def _has_backup_to_rehearse(known: ReadinessInput) -> bool:
    """Return whether the DR node would restore a backup that was taken after its preparation.

    Only such a backup can prove that the node decrypts scheduled backups.
    """
    dr_node = known.prepared
    if known.upgraded_first or not dr_node or not dr_node.backup or dr_node.unfit:
        return False
    return not dr_node.node.seal_target.is_in(dr_node.backup.sealed_for)


def _read_rehearsed_version(drill: Result) -> str:
    recorded = drill.get("versions") or {}
    return str(recorded.get("node") or recorded.get("production") or "")


def check_spare_versions(known: ReadinessInput) -> Facts:
    """After an upgrade, report the spare nodes that nobody has seen with the new DSM version."""
    changed_at = find_last_version_change(known.event_log, known.release, known.now)
    if not changed_at:
        return
    names = [host.name for host in known.standby if host.role == "spare" and host.state and not host.release]
    confirmations = {name: _find_spare_confirmation(known, name, changed_at) for name in names}
    yield from filter(None, confirmations.values())
    if unconfirmed := [name for name in names if not confirmations[name]]:
        yield _build_unconfirmed_finding(known, unconfirmed, changed_at)


def _find_spare_confirmation(known: ReadinessInput, name: str, changed_at: str) -> Assurance | None:
    """Return the evidence that a spare node has production's DSM version. It lasts until that version changes."""
    confirmations = [
        (format_utc_time(at), ATTESTED, f"attested by {operator}")
        for at, operator in list_attestations(known, _NODE_RELEASE, name)
        if at <= known.now
    ]
    for drill in list_passed_rehearsals(known.drills):
        if name in read_scope(drill).spares:
            confirmations.append((str(drill["began"]), PROVED, "it joined a rehearsal"))
    removal = known.event_log.find_last_removal(name)
    if versions.is_same_release(removal.get("version"), known.release):
        confirmations.append((removal["recorded_at"], OBSERVED, "it was a member"))
    since, source, how = max(confirmations, default=("", "", ""))
    if not since or parse_utc_time(since) < parse_utc_time(changed_at):
        return None
    message = f"{name} runs DSM {known.release} ({how}, {since[:10]})"
    return Assurance(_NODE_RELEASE, message, Evidence(source, since), name)


def _build_unconfirmed_finding(known: ReadinessInput, names: list[str], changed_at: str) -> Finding:
    now = format_utc_time(known.now)
    entries = ", ".join(f'{{code: {_NODE_RELEASE}, subject: {name}, by: {YOUR_NAME}, at: "{now}"}}' for name in names)
    confirm = (
        f"to confirm the version, set dsm_version_argv, or add the list [{entries}] to dsm_attested in the inventory, "
        f"with your name in place of {YOUR_NAME}"
    )
    ways = [
        Way(first=(ManualStep(Action.INSTALL, tuple(names), known.release),)),
        Way(confirm),
    ]
    message = (
        f"{format_list(names)} might not be able to join a restored cluster: production has run DSM {known.release} "
        f"since {format_time(changed_at, clock=False)}, and no run has seen that version there"
    )
    return Finding(_NODE_RELEASE, Severity.CHORE, message, ways, subject=",".join(names), evidence=Evidence(UNKNOWN))


def check_held_nodes(known: ReadinessInput) -> Facts:
    """Name each DR node that keeps its earlier DSM version, and say when to upgrade it."""
    for node in known.held_nodes:
        yield _judge_rollback_node(known, node) if known.upgrade.prepared else _build_waiting_finding(known, node)


def _judge_rollback_node(known: ReadinessInput, node: OldNode) -> Fact:
    name = node.host
    message = f"{name} is {describe_rollback_node(node)}"
    if node.kept_until:
        then = f"the rollback window is over, and {name} has to be upgraded"
        return Assurance(ROLLBACK_NODE, message, Evidence(until=node.kept_until, then=then), name)
    successors = [dr_node for dr_node in known.dr_nodes if dr_node.host.name in known.upgrade.prepared]
    if not any(dr_node.host.state and dr_node.can_recover for dr_node in successors):
        wait = _build_waiting_way(node, f"{format_list(known.upgrade.prepared)} can take over")
        return Finding(ROLLBACK_NODE, Severity.CHORE, message, wait, subject=name)
    upgrade = Way(
        first=(ManualStep(Action.INSTALL, (name,), known.release),),
        command=build_prepare_command(name),
        text=f"prepare {name}",
        loss=f"Upgrading {name} ends the option of a rollback to DSM {node.release}.",
    )
    return Finding(ROLLBACK_NODE, Severity.CHORE, message, upgrade, subject=name)


def _build_waiting_finding(known: ReadinessInput, node: OldNode) -> Finding:
    """Return the finding for a node that is the way to recover. Its upgrade is not offered, not even as a last step."""
    name = node.host
    until = f"{known.upgraded_first} has been prepared"
    if node.kept_until:
        until += f" and the rollback window has ended ({format_time(node.kept_until, clock=False)})"
    message = (
        f"{name} can restore only backups from before the upgrade: its master key is sealed for DSM {node.release}"
    )
    return Finding("STALE", Severity.CHORE, message, _build_waiting_way(node, until), subject=name)


def _build_waiting_way(node: OldNode, until: str) -> Way:
    return Way(first=(ManualStep(Action.WAIT, (node.host,), f"leave DSM {node.release} on {node.host} until {until}"),))


CHECKS = (check_rehearsed_version, check_spare_versions, check_held_nodes)
