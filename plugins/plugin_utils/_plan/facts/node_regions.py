# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Determines whether nodes are at the home site or the DR site, to choose the client redirection commands.

No side effects.
"""

from __future__ import annotations

import typing as t

from ....module_utils._base.problems import UNCHECKED, Problem
from ....module_utils._cluster.event_log import EventLog
from ..._common.site_task_files import can_redirect_anywhere

#: The variables with the commands that redirect clients to the DR site and to the home site
AWAY_STEPS, HOME_STEPS = "dsm_open_service_steps", "dsm_home_service_steps"


def is_at_home(goal: str, hosts: t.Iterable[str], home_nodes: t.Collection[str], log: EventLog) -> bool:
    """Return whether a goal's hosts are at the home site.

    :param home_nodes: the inventory group that lists the home nodes while production is at the DR site
    """
    if home_nodes:
        return any(name in home_nodes for name in hosts)
    if goal != "replace":
        return False
    # A replacement node is at the same site as production.
    production = log.generation(log.production)
    return bool(production.get("home", not production.get("backup")))


def check_redirection_home(host: str, steps: t.Mapping[str, t.Any]) -> list[Problem]:
    """Return the reasons why the DR site's commands cannot be used to redirect clients to a host at the home site.

    :param steps: the value of ``dsm_open_service_steps`` for each host
    """
    if can_redirect_anywhere(steps.get(host)) or any(other != steps[host] for other in steps.values()):
        return []
    return [
        Problem(
            "REDIRECTS_AWAY",
            f"it is at the home site, but {HOME_STEPS} is not set. {AWAY_STEPS} is the same for both sites and would "
            "send clients to the DR site",
            f"set {HOME_STEPS} to the commands that redirect clients to the home nodes",
            risk=UNCHECKED,
        )
    ]
