# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads the backup destinations of production and of a restored cluster from the inventory."""

from __future__ import annotations

import typing as t

from ...module_utils._base.problems import Problem
from ...module_utils._base.settings import variables
from ...module_utils._ship import recovery_places
from .._common import unreadable_variables
from .._settings import derived_variables, host_variables, run_state
from .._settings.setting_lookup import Settings
from .checks import recovery_destination
from .checks.recovery_destination import DeliveryPlaces, DestinationHost
from .discovery import FORMER, DiscoveredHost
from .home_destination import Failback
from .site_records import CurrentProduction

Known = t.Mapping[str, t.Any]
ByHost = t.Mapping[str, Known]


class RecoveryBackupFindings(t.NamedTuple):
    """Problems with a restored cluster's backup settings."""

    refused: t.Sequence[Problem] = ()  # a failover would stop at them
    risks: t.Sequence[Problem] = ()
    directories: t.Sequence[str] = ()  # directories that must exist; only the store can check them
    notes: t.Sequence[str] = ()  # for the operator during a failover
    destination: str = ""  # the delivery location, as named by the delivery test; likewise for ``pulls``
    pulls: t.Sequence[str] = ()


def check_recovery_backups(
    task_vars: Known, settings: Settings, host: str, store: str, reports: ByHost
) -> RecoveryBackupFindings:
    """Check the backup settings for a recovery on a host, which defaults to the first DR node.

    :param reports: ``cluster_info`` results, keyed by host
    """
    hostvars = task_vars["hostvars"]
    candidates = (host, *settings.list_hosts("dsm_dr_nodes_group"), task_vars["inventory_hostname"])
    host = next(name for name in candidates if name and name in hostvars)
    given = settings.read_for_host(host, recovery_destination.VARIABLES)
    errors = settings.failures(
        host, [name for name in recovery_destination.list_needed_backup_variables(given) if name not in given]
    )
    if recovery_places.BACKUP in errors:
        errors.pop("dsm_backup", None)
    if errors:
        return RecoveryBackupFindings(
            [unreadable_variables.build_unreadable_reason(name, error) for name, error in errors.items()]
        )
    delivery_hosts = settings.list_hosts("dsm_backup_sources_group")
    known = read_delivery_places(hostvars, store, delivery_hosts, settings.list_hosts("dsm_nodes_group"), reports)
    # The operator may have swapped the two store groups for this run.
    second_groups = (
        variables.find_variable_default("dsm_second_store_group"),
        str(settings.value_of_play("dsm_second_store_group")),
    )
    is_on_second_store = any(store in (task_vars["groups"].get(name) or ()) for name in second_groups)
    return RecoveryBackupFindings(
        refused=recovery_destination.check_recovery_backup_settings(given, known.production),
        risks=recovery_destination.check_recovery_destination(given, known),
        directories=recovery_destination.list_directories_on_store(given),
        notes=recovery_destination.list_second_store_notes(given, known.store) if is_on_second_store else (),
        destination=recovery_places.describe_destination(given.get(recovery_places.BACKUP)),
        pulls=[recovery_places.describe_source(source) for source in recovery_places.list_remote_sources(given)],
    )


def find_failback(
    hostvars: ByHost, seen: t.Sequence[DiscoveredHost], groups: t.Mapping[str, str], production: t.Sequence[str]
) -> Failback | None:
    """Return production's backup settings if it has completed a failback, otherwise None.

    :param groups: the inventory's name for each group
    :param production: the current production hosts
    """
    if not production or not run_state.read_record(CurrentProduction).has_failed_back:
        return None
    store = next((host.name for host in seen if groups["dsm_store"] in host.groups), "")
    delivery_hosts = [host.name for host in seen if groups["dsm_backup_sources"] in host.groups]
    given, _broken = host_variables.read_dsm_variables(hostvars[production[0]])
    places = read_delivery_places(hostvars, store, delivery_hosts, production, {})
    problems = recovery_destination.check_recovery_destination(given, places)
    sections = [host.config.get("before", {}).get("backup") or {} for host in seen if host.name in production]
    return Failback(
        shares_destination=any(reason.code == "DIRECTORY_REUSED" for reason in problems),
        recovery_sources=recovery_places.list_recovery_sources(given),
        former_sources=given.get(FORMER) or (),
        configured=[section["scp"] for section in sections if section.get("scp")],
        store=store,
    )


def read_delivery_places(
    hostvars: ByHost, store: str, delivery_hosts: t.Sequence[str], members: t.Sequence[str], reports: ByHost
) -> DeliveryPlaces:
    """Return production's delivery locations, plus the names and addresses of the store and the delivery hosts.

    :param members: the production hosts
    """
    of_production = {_read_datacenter(hostvars[member]) for member in members}

    def machine(host: str) -> DestinationHost:
        if not host or host not in hostvars:
            return DestinationHost()
        known = hostvars[host]
        declared = host_variables.evaluate_variables(known, ("ansible_host", "dsm_address")).values()
        observed = ((reports.get(host) or {}).get("host") or {}).get("addresses") or ()
        is_away = _read_datacenter(known) not in {"", *of_production}
        return DestinationHost(tuple(map(str, (host, *declared, *observed))), is_away)

    others = [machine(host) for host in delivery_hosts if host != store]
    return DeliveryPlaces(list_production_sources(delivery_hosts, hostvars), machine(store), others)


def list_production_sources(hosts: t.Iterable[str], hostvars: ByHost) -> list[Known]:
    """Return production's backup sources that are readable and have a path.

    Invalid sources are reported by the variable checks.
    """
    sources: list[Known] = []
    for host in hosts:
        known = host_variables.evaluate_variables(hostvars[host], host_variables.SOURCES)
        if isinstance(known.get("dsm_backup_source") or {}, t.Mapping):
            sources.append(derived_variables.derive_backup_source(host, known))
    return [source for source in sources if source.get("path")]


def _read_datacenter(known: Known) -> str:
    return str(host_variables.evaluate_variables(known, ["dsm_datacenter"]).get("dsm_datacenter") or "").casefold()
