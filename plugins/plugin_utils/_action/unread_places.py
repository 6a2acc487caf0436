# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Lists the stores and delivery hosts whose backups a run could not list. No side effects."""

from __future__ import annotations

import typing as t

from ...module_utils._base.names import format_known_hosts_name
from ...module_utils._ship.screening.backup_owners import PRODUCTION
from .._plan.observe.host_reports import ModuleReports, Result
from .._shipping.ship_plan import read_source_location


def list_unread_places(places: Result, reports: ModuleReports, store: str) -> list[str]:
    """Return a description of each location whose backups the run could not list.

    :param places: a mapping with the store hosts (``stores``) and the result of :func:`known_sources.merge_sources`
        (``sources``)
    :param store: the store that reads the sources
    """
    unread = [f"the store {host}" for host in places.get("stores", ()) if host and host not in reports["backup_info"]]
    result = reports["backup_ship"].get(store, {})
    listed = {source["place"] for source in (result.get("details") or result).get("at_sources") or ()}
    for source in _select_sources_of_production(places.get("sources", ())):
        address = read_source_location(source)[0]
        if source.get("bucket"):
            place, words = address, f"the bucket {address}"
        else:
            place = format_known_hosts_name(address, int(source.get("port") or 22))
            words = f"the delivery host {source.get('name') or address}"
        # A source without an address is a directory of the store.
        if address and place not in listed:
            unread.append(words)
    return list(dict.fromkeys(unread))


def _select_sources_of_production(sources: t.Sequence[Result]) -> t.Sequence[Result]:
    """Return the sources that production delivers to. If none is marked as production's, return all of them."""
    return [source for source in sources if PRODUCTION in source["named_for"]] or sources
