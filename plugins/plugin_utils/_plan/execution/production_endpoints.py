# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lists the API endpoints that an isolated host must not reach. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.settings.appliance import ASSUMED
from ..observe.host_reports import read_first_address
from ..site import Cluster
from .restore_facts import read_staged_note
from .run_facts import ObservedRun

Data = dict[str, t.Any]


def list_production_endpoints(run: ObservedRun) -> list[Data]:
    """Return the endpoints that an isolated host must not reach."""
    site = run.site
    members = site.production().members
    # After a recovery has been started over, its other nodes are empty. If only the host itself is left, it is still
    # listed, but does not count as reachable from itself.
    emptied = {node.name for node in site.nodes.values() if not node.cluster}
    itself = {node.name for host, node in site.nodes.items() if host == run.goal.host}
    members = (members - emptied) or (members & itself) or members

    recorded = {str(member["name"]): read_first_address(member) for member in run.log.members()}
    living = {node.name: run.address(host) for host, node in site.nodes.items()}
    addresses = [living.get(name) or recorded.get(name, "") for name in sorted(members)]
    port = run.given.api_port or ASSUMED.api_port
    known = [{"address": address.partition("/")[0], "port": port} for address in addresses if address]
    listed = [{"address": endpoint["address"], "port": endpoint["port"]} for endpoint in run.given.production]
    if not site.store:
        known = known or list(read_staged_note(run, run.goal.host).get("production") or ())
    return known + [endpoint for endpoint in listed if endpoint not in known]


def list_probed_endpoints(run: ObservedRun) -> list[Data]:
    """Return production's endpoints as the ``health_info`` module takes them."""
    return [{**endpoint, "name": endpoint["address"]} for endpoint in list_production_endpoints(run)]


def list_endpoints_outside(run: ObservedRun, cluster: Cluster) -> list[Data]:
    """Return the production endpoints that a cluster's hosts cannot reach while they are isolated."""
    own = {name for host in run.site.hosts_with(cluster.name) for name in (host, run.address(host))}
    return [endpoint for endpoint in list_probed_endpoints(run) if endpoint["address"] not in own]


def list_former_endpoints(run: ObservedRun) -> list[Data]:
    """Return the endpoints of the other recorded clusters, which an isolated host must never be allowed to reach."""
    addresses = (read_first_address(member) for _name, members in run.log.list_other_clusters() for member in members)
    return [{"address": address, "port": run.given.api_port or ASSUMED.api_port} for address in addresses if address]
