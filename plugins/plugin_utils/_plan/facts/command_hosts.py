# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks whether the hosts that run site commands or send requests to DSM are reachable. No side effects."""

from __future__ import annotations

import typing as t

from ..observe.host_reports import ModuleReports
from ..site import CANARY, SilentCommandHost
from .node_regions import AWAY_STEPS

#: What runs on the host that each variable specifies. Each variable defaults to ``dsm_control_host``.
RUNS = {
    "dsm_isolate_host": ("dsm_isolate_argv", "dsm_unisolate_argv"),
    "dsm_open_service_host": (AWAY_STEPS,),
    "dsm_api_host": (CANARY,),
}
CONTROL_HOST = "dsm_control_host"


def list_silent_command_hosts(
    given: t.Mapping[str, str], reports: ModuleReports, stores: t.Iterable[str]
) -> tuple[SilentCommandHost, ...]:
    """Return the command hosts that were queried in this run and never responded.

    :param given: the variables in :data:`RUNS` and :data:`CONTROL_HOST` that are set
    :param stores: the store and any second stores, which survive the loss of production
    """
    silent = reports["silent"].keys() - reports["health_info"].keys()
    substitute = next((store for store in stores if store not in silent), "")
    found = []
    for own_variable, runs in RUNS.items():
        variable = own_variable if own_variable in given else CONTROL_HOST
        if given.get(variable) in silent:
            found.append(SilentCommandHost(given[variable], variable, runs, substitute))
    return tuple(found)
