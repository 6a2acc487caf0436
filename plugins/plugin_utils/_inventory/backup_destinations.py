# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Reads from the inventory where production and a restored cluster deliver their backups."""

from __future__ import annotations

import typing as t

from ...module_utils._base.reasons import Reason
from ...module_utils._base.settings import unreadable_variables, variables
from ...module_utils._ship import recovery_places
from .._settings import derived_variables, host_variables
from .._settings.setting_lookup import Settings
from .checks import recovery_destination
from .checks.recovery_destination import Machine, Places

Known = t.Mapping[str, t.Any]
ByHost = t.Mapping[str, Known]


class Problems(t.NamedTuple):
    """What is wrong with the backup settings of a recovery."""

    refused: t.Sequence[Reason] = ()  # a failover would stop at them
    risks: t.Sequence[Reason] = ()
    directories: t.Sequence[str] = ()  # that have to exist, which only the store can tell
    notes: t.Sequence[str] = ()  # for people who fail over
    destination: str = ""  # the place of the delivery, and those of the pulls, as their tries name them
    pulls: t.Sequence[str] = ()


def of_plan(task_vars: Known, settings: Settings, host: str, store: str, reports: ByHost) -> Problems:
    """Return the problems of a recovery on a host, by default on the first DR node.

    :param reports: results of ``cluster_info`` by host
    """

    def group(variable: str) -> list[str]:
        return [str(name) for name in task_vars["groups"].get(str(settings.value(variable))) or ()]

    hostvars = task_vars["hostvars"]
    candidates = (host, *group("dsm_dr_nodes_group"), task_vars["inventory_hostname"])
    host = next(name for name in candidates if name and name in hostvars)
    given = settings.of_host(host, recovery_destination.VARIABLES)
    errors = settings.failures(host, [name for name in recovery_destination.needed(given) if name not in given])
    if recovery_places.BACKUP in errors:
        errors.pop("dsm_backup", None)
    if errors:
        return Problems([unreadable_variables.reason(name, error) for name, error in errors.items()])
    known = places(hostvars, store, group("dsm_backup_sources_group"), group("dsm_nodes_group"), reports)
    # People may have swapped the groups of both stores for this run.
    second_groups = (variables.default_of("dsm_second_store_group"), str(settings.value("dsm_second_store_group")))
    is_on_second_store = any(store in (task_vars["groups"].get(name) or ()) for name in second_groups)
    return Problems(
        refused=recovery_destination.refused_settings(given, known.production),
        risks=recovery_destination.destination_problems(given, known),
        directories=recovery_destination.directories_on_the_store(given),
        notes=recovery_destination.notes_on_second_store(given, known.store) if is_on_second_store else (),
        destination=recovery_places.describe_destination(given.get(recovery_places.BACKUP)),
        pulls=[recovery_places.describe_source(source) for source in recovery_places.sources_on_other_hosts(given)],
    )


def places(
    hostvars: ByHost, store: str, delivery_hosts: t.Sequence[str], members: t.Sequence[str], reports: ByHost
) -> Places:
    """Return where production delivers, and the names of the store and of the delivery hosts.

    :param members: the hosts of production
    """
    of_production = {_datacenter(hostvars[member]) for member in members}

    def machine(host: str) -> Machine:
        if not host or host not in hostvars:
            return Machine()
        known = hostvars[host]
        declared = host_variables.evaluated(known, ("ansible_host", "dsm_address")).values()
        observed = ((reports.get(host) or {}).get("host") or {}).get("addresses") or ()
        is_away = _datacenter(known) not in {"", *of_production}
        return Machine(tuple(map(str, (host, *declared, *observed))), is_away)

    others = [machine(host) for host in delivery_hosts if host != store]
    return Places(production_sources(delivery_hosts, hostvars), machine(store), others)


def production_sources(hosts: t.Iterable[str], hostvars: ByHost) -> list[Known]:
    """Return the sources of production that can be read and have a path. The others are reported as variables."""
    sources: list[Known] = []
    for host in hosts:
        known = host_variables.evaluated(hostvars[host], host_variables.SOURCES)
        if isinstance(known.get("dsm_backup_source") or {}, t.Mapping):
            sources.append(derived_variables.source(host, known))
    return [source for source in sources if source.get("path")]


def _datacenter(known: Known) -> str:
    return str(host_variables.evaluated(known, ["dsm_datacenter"]).get("dsm_datacenter") or "").casefold()
