# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Facts about what an unfinished preparation has left in production and on its DR node. No side effects."""

from __future__ import annotations

from ....module_utils._base.names import may_be_same_node
from ..site import UNKNOWN_CLUSTER, Site


def find_guest(host: str, site: Site) -> str:
    """Return the name under which production lists a host as a guest, or "". The host may be unreachable."""
    production = site.production_cluster()
    if not production:
        return ""
    if host in site.nodes:
        name = site.nodes[host].name
        return name if name in production.guests else ""
    responding = {node.name for node in site.nodes.values()}
    matches = [guest for guest in production.guests - responding if may_be_same_node(guest, host)]
    return matches[0] if len(matches) == 1 else ""


def may_hold_production_data(host: str, site: Site) -> bool:
    """Return whether a host has production's state, or unidentified state such as a failed join can leave."""
    cluster = site.nodes[host].cluster if host in site.nodes else ""
    return bool(cluster) and (cluster == site.production().cluster or cluster.startswith(UNKNOWN_CLUSTER))


def is_absent_guest(host: str, site: Site) -> bool:
    """Return whether the event log has an unfinished preparation for a host that production does not list."""
    production = site.production_cluster()
    return production is not None and host in site.nodes and site.nodes[host].name in production.absent_guests


def is_store_unread(site: Site) -> bool:
    """Return whether a store that may have recorded a preparation could not be read."""
    is_new = site.store_access is not None and site.store_access.kind == "new store"
    return site.store is None and not is_new
