# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks that enough nodes would survive a disaster and could join a restored cluster. No side effects."""

from __future__ import annotations

from ....module_utils._base.manual_steps import Action, ManualStep
from ....module_utils._base.output.formatting import format_count, format_list
from ....module_utils._base.output.tables import group_by_key
from ....module_utils._base.problems import Problem, Way
from ....module_utils._base.severity import Severity
from ....module_utils._cluster.parsers import versions
from ....module_utils._cluster.quorum import ENOUGH
from ..._plan.next_steps.work import Kind
from ..findings import Facts, Finding
from ..readiness_input import ReadinessInput
from ..standby_hosts import StandbyHost, name_hosts_in_ways


def check_spare_count(known: ReadinessInput) -> Facts:
    """Report that too few nodes stand by. The problems of DR nodes are reported separately."""
    unusable = _list_unusable_spares(known)
    number = len(_list_counted_hosts(known))
    if not known.is_queried or number >= ENOUGH:
        return
    few = f"too few standby nodes: {number} of the {ENOUGH} that a restored cluster needs to survive a failure"
    of_rollback = [f"{name} keeps its DSM version for a rollback" for name in _list_kept_nodes(known)]
    message = "; ".join([few, *(problem.message.rstrip(".") for problem in unusable.values()), *of_rollback])
    fixes = group_by_key((problem.ways, name) for name, problem in unusable.items())
    repairs = [way for ways, names in fixes.items() for way in name_hosts_in_ways(ways, names)]
    add = f"add {format_count(ENOUGH - number, 'empty node')} with production's DSM version to dsm_spare_nodes"
    yield Finding("TOO_FEW_SPARES", Severity.CHORE, message, [*repairs, f"alternatively, {add}" if repairs else add])


def check_standby_locations(known: ReadinessInput) -> Facts:
    """Report that a recovery relies on hosts in production's data centres. An unknown location counts as elsewhere."""
    counted = _list_counted_hosts(known)
    exposed = {host.name: host.datacenter for host in counted if known.is_in_production_datacenter(host.datacenter)}
    if not exposed or _is_production_changing(known):
        return
    able = {dr_node.host.name for dr_node in known.dr_nodes if dr_node.can_recover}
    able.difference_update(_list_kept_nodes(known))
    remaining = len(counted) - len(exposed)
    if able and able <= exposed.keys():
        outcome = "no host that can decrypt a backup would remain"
    elif remaining < ENOUGH:
        outcome = f"only {remaining} of the {ENOUGH} nodes that a restored cluster needs would remain"
    else:
        return
    places = format_list(dict.fromkeys(exposed.values()))
    message = f"production shares a data centre with {format_list(exposed)}: after the loss of {places}, {outcome}"
    fix = "keep a prepared DR node and two spare nodes outside production's data centres, or correct dsm_datacenter"
    yield Finding("SAME_DATACENTER", Severity.NO_MARGIN, message, fix, subject=",".join(exposed))


def _is_production_changing(known: ReadinessInput) -> bool:
    """Return whether a move or a failover is incomplete. Standby hosts may be about to join, or have just left."""
    is_moving = bool(known.site and known.site.move)
    is_growing = bool(known.changed_at and known.find_site_problem(Kind.TOO_FEW_NODES))
    return is_moving or is_growing or bool(known.changed_at and known.is_inventory_outdated)


def _list_counted_hosts(known: ReadinessInput) -> list[StandbyHost]:
    """Return the DR nodes and the spare nodes that could join a cluster of production's DSM version."""
    excluded = {*_list_unusable_spares(known), *_list_kept_nodes(known)}
    standby = {host.name: host for host in known.standby if host.role in ("dr", "spare")}
    return [host for name, host in standby.items() if name not in excluded]


def _list_kept_nodes(known: ReadinessInput) -> list[str]:
    """Return the DR nodes within their rollback window. After it, their own finding asks for their upgrade."""
    return [node.host for node in known.held_nodes if node.kept_until]


def _list_unusable_spares(known: ReadinessInput) -> dict[str, Problem]:
    spares = (host for host in known.standby if host.role == "spare")
    return {host.name: problem for host in spares if (problem := _find_obstacle(known, host))}


def _find_obstacle(known: ReadinessInput, spare: StandbyHost) -> Problem | None:
    """Return the reason why a spare node could not join the cluster that a recovery would restore."""
    if spare.remedy:
        # The summary states the cause in its list of such hosts.
        return Problem("HOST_UNREACHABLE", f"{spare.name} could not be queried", spare.remedy)
    if not spare.state:
        return Problem("HOST_UNREACHABLE", f"{spare.name} is not responding", f"start {spare.name}")
    if versions.releases_differ(spare.release, known.release):
        message = f"{spare.name} runs DSM {spare.release}, but production runs {known.release}"
        return Problem("VERSION", message, _build_installation(known))
    refusals = known.chosen.host.list_join_refusals(spare) if known.chosen else []
    # If the spare node has production's DSM version, the DR node is the one with the wrong version.
    return next((refusal for refusal in refusals if refusal.code != "VERSION"), None)


def _build_installation(known: ReadinessInput) -> Way:
    """Return one step for all spare nodes that have the wrong DSM version."""
    spares = [host for host in known.standby if host.role == "spare"]
    outdated = tuple(host.name for host in spares if versions.releases_differ(host.release, known.release))
    return Way(first=(ManualStep(Action.INSTALL, outdated, known.release),))


CHECKS = (check_spare_count, check_standby_locations)
