# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks that enough nodes could join a restored cluster. No side effects."""

from __future__ import annotations

from ....module_utils._base.harm import Harm
from ....module_utils._base.output.formatting import format_count
from ....module_utils._base.output.tables import group_by_key
from ....module_utils._base.problems import Problem
from ....module_utils._cluster.quorum import ENOUGH
from ..findings import Facts, Finding
from ..readiness_input import ReadinessInput
from ..standby_hosts import StandbyHost, name_hosts_in_ways


def check_spare_count(known: ReadinessInput) -> Facts:
    """Report that too few nodes stand by. The problems of DR nodes are reported separately."""
    spares = (host for host in known.standby if host.role == "spare")
    unusable = {host.name: problem for host in spares if (problem := _find_obstacle(known, host))}
    number = len({host.name for host in known.standby if host.role in ("dr", "spare")} - unusable.keys())
    if not known.is_queried or number >= ENOUGH:
        return
    few = f"too few standby nodes: {number} of the {ENOUGH} that a restored cluster needs to survive a failure"
    message = "; ".join([few, *(problem.message.rstrip(".") for problem in unusable.values())])
    fixes = group_by_key((problem.ways, name) for name, problem in unusable.items())
    repairs = [way for ways, names in fixes.items() for way in name_hosts_in_ways(ways, names)]
    add = f"add {format_count(ENOUGH - number, 'empty node')} with production's DSM version to dsm_spare_nodes"
    yield Finding("TOO_FEW_SPARES", Harm.CHORE, message, [*repairs, f"alternatively, {add}" if repairs else add])


def _find_obstacle(known: ReadinessInput, spare: StandbyHost) -> Problem | None:
    """Return the reason why a spare node could not join the cluster that a recovery would restore."""
    if spare.remedy:
        # The summary states the cause in its list of such hosts.
        return Problem("HOST_UNREACHABLE", f"{spare.name} could not be queried", spare.remedy)
    if not spare.state:
        return Problem("HOST_UNREACHABLE", f"{spare.name} is not responding", f"start {spare.name}")
    refusals = known.chosen.host.list_join_refusals(spare) if known.chosen else []
    return next(iter(refusals), None)


CHECKS = (check_spare_count,)
