# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Merges the work items from health checks and readiness findings into the site's list. No side effects.

The site's own items have been checked with the planner, so their steps take precedence.
"""

from __future__ import annotations

import typing as t

from ...module_utils._base.harm import Harm
from ...module_utils._base.manual_steps import Action, ManualStep
from ...module_utils._base.output.command_lines import split_at_commands
from ...module_utils._base.output.playbook_commands import AnsibleCommand, build_command
from ...module_utils._base.problems import Way
from ...module_utils._plan.next_steps.work import Kind, Work, sort_by_harm
from ...module_utils._readiness.fact_harm import rate_fact
from ...module_utils._readiness.readiness_types import GOOD

Fact = t.Mapping[str, t.Any]

# -- health checks -----------------------------------------------------------------------------------------------------

#: Both sources report these kinds.
_RESTARTS = (Kind.OUTAGE, Kind.MEMBER_DOWN)
#: These items decide what happens to the members that are down.
_MEMBERSHIP_CHANGES = (Kind.UNFINISHED_REPLACEMENT, Kind.EMPTIED_MEMBER, Kind.UNFINISHED_MOVE)
_LOOK_AGAIN = Work(
    Kind.UNDETERMINED,
    Harm.CHORE,
    ways=(Way(command=build_command("cluster_status"), text="check the rest of the site"),),
)


def merge_node_work(of_site: t.Sequence[Work], of_nodes: t.Sequence[Work], is_writable: bool) -> list[Work]:
    """Merge the health checks' work items into the site's list.

    The health checks are more recent, so they determine whether nodes are still down.

    :param is_writable: whether the health checks show that production can write
    """
    planned = {work.kind: work for work in of_site if work.kind in _RESTARTS}
    if is_writable and Kind.OUTAGE in planned:
        # Production has returned since the site was observed, as it does while ``recover_nodes`` waits.
        return sort_by_harm([*of_nodes, _LOOK_AGAIN])
    is_restart_decided = any(work.forbids_start or work.kind in _MEMBERSHIP_CHANGES for work in of_site)
    superseded = {*_RESTARTS, *(work.kind for work in of_nodes if work.kind is Kind.OWN_CONNECTION)}
    merged = [work for work in of_site if work.kind not in superseded]
    for work in of_nodes:
        if work.kind in planned:
            cautions = tuple(dict.fromkeys([*planned[work.kind].cautions, *work.cautions]))
            merged.append(planned[work.kind]._replace(findings=work.findings, cautions=cautions))
        elif work.kind in _RESTARTS and is_restart_decided:
            merged.append(work._replace(ways=(), cautions=()))
        else:
            merged.append(work)
    return sort_by_harm(merged)


# -- readiness findings ------------------------------------------------------------------------------------------------

_OF_DR_NODE = (Kind.NO_DR_NODE, Kind.UNFINISHED_PREPARATION)
_OF_BACKUPS = (Kind.BACKUPS_MISSING, Kind.BACKUPS_DISABLED, Kind.UNFINISHED_FAILOVER, Kind.STORE_UNUSABLE)
#: The code of a finding -> the kinds of the site's items that resolve it
_RESOLVED_BY: dict[str, tuple[Kind, ...]] = {
    "BACKUP_DESTINATION": (Kind.BACKUPS_DISABLED, Kind.UNFINISHED_FAILOVER),
    "DATA_LOSS": (*_OF_BACKUPS, *_OF_DR_NODE),
    "INVENTORY": (Kind.OUTDATED_INVENTORY, Kind.TOO_FEW_NODES),
    # Only ``abort_recovery`` knows where a restored cluster delivers. It takes the final backup before the wipe.
    "LAST_BACKUP": (Kind.UNSAVED_CLUSTER, Kind.LEFTOVER_RECOVERY),
    "LATE": _OF_BACKUPS,
    "NODE_OCCUPIED": (Kind.OPEN_RECOVERY, Kind.BEGUN_RECOVERY, Kind.LEFTOVER_RECOVERY, Kind.UNFINISHED_PREPARATION),
    "NO_BACKUP": (*_OF_BACKUPS, *_OF_DR_NODE),
    "NO_DR_NODE": _OF_DR_NODE,
    "NO_RECOVERY": _OF_DR_NODE,
    "PRODUCTION": (*_RESTARTS, *_MEMBERSHIP_CHANGES),
    "RECOVERY_TIME": (Kind.RUNNING_REHEARSAL,),
    "REHEARSAL": (Kind.RUNNING_REHEARSAL,),
    "SHIPPING": _OF_BACKUPS,
    "STALE": _OF_DR_NODE,
    "STALE_SOON": _OF_DR_NODE,
    "TOO_FEW_NODES": (Kind.TOO_FEW_NODES,),
}
#: For these codes, the item that resolves the finding reports the same fact.
_SAME_FACT = {
    "INVENTORY": Kind.OUTDATED_INVENTORY,
    "LAST_BACKUP": Kind.UNSAVED_CLUSTER,
    "NO_DR_NODE": Kind.NO_DR_NODE,
    "STALE_SOON": Kind.NO_DR_NODE,
    "TOO_FEW_NODES": Kind.TOO_FEW_NODES,
}
_PURPOSES = {
    "build_recovery_kit": "build a recovery kit",
    "cluster_status": "check production's status",
    "escrow_parts": "store the missing parts",
    "expand_cluster": "add nodes",
    "prepare_dr_node": "prepare the DR node",
    "quorum_watch": "update the quorum watcher",
    "rehearse": "run a rehearsal",
    "replicate_backups": "copy the backups to the second store",
    "save_former_production": "save the old cluster's keys",
    "ship_backups": "ship backups",
    "verify_backups": "verify the stored backups",
}


def list_readiness_work(facts: t.Iterable[Fact], of_site: t.Sequence[Work]) -> list[Work]:
    """Return a work item for each readiness finding that is not already in the site's list.

    A finding's fix is omitted during an emergency or a move, or if one of the site's items will resolve it.
    """
    kinds = {work.kind for work in of_site}
    is_interrupted = any(work.harm is Harm.NO_SERVICE or work.forbids_start for work in of_site)
    must_wait = is_interrupted or Kind.UNFINISHED_MOVE in kinds
    found = []
    for fact in facts:
        if fact["state"] == GOOD or _SAME_FACT.get(fact["code"]) in kinds:
            continue
        is_resolved = not kinds.isdisjoint(_RESOLVED_BY.get(fact["code"], ()))
        has_own_way = bool(fact["remedy"]) and not is_resolved and not must_wait and not _repeats_step(fact, of_site)
        ways = (_build_remedy_way(fact["remedy"]),) if has_own_way else ()
        harm = rate_fact(fact["code"], fact["state"])
        found.append(Work(Kind.READINESS_FINDING, harm, findings=(_format_finding(fact),), ways=ways))
    return sort_by_harm(found)


def _repeats_step(fact: Fact, of_site: t.Sequence[Work]) -> bool:
    """Return whether the site's unconditional steps already contain a finding's fix, as a command or a blocker."""
    pieces = [piece for piece in split_at_commands(fact["remedy"]) if piece]
    for way in (work.ways[0] for work in of_site if work.ways and not work.ways[0].condition):
        if pieces == [way.command] or any(
            blocker.ways and blocker.message in fact["message"] for blocker in way.blocked
        ):
            return True
    return False


def _format_finding(fact: Fact) -> str:
    """Format a finding's message as a sentence, without capitalising a host or variable name."""
    message = str(fact["message"]).rstrip(".")
    first_word = message.partition(" ")[0]
    is_name = first_word == fact["subject"] or not first_word.isalpha()
    return f"{message}." if is_name else f"{message[:1].upper()}{message[1:]}."


def _build_remedy_way(remedy: str) -> Way:
    """Convert a fix to a :class:`Way`. A fix that consists only of a command gets a description of its purpose."""
    first, *others = [piece for piece in split_at_commands(remedy) if piece]
    if isinstance(first, AnsibleCommand) and first.playbook and not others:
        return Way(command=first, text=_PURPOSES.get(first.playbook, f"run {first.playbook}"))
    return Way(first=(ManualStep(Action.REPAIR, detail=remedy),))
