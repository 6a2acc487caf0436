# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads the site's hosts and backup sources from the inventory, for playbooks and for the defaults of roles."""

from __future__ import annotations

import typing as t

from .._settings import run_state, setting_lookup
from .._settings.selected_hosts import SelectedHosts
from .._shipping.known_sources import merge_sources, select_sources_in_use
from .._status.site_summary import RecordedProduction
from . import discovery
from .host_selection import list_own_hosts
from .inventory_filters import list_api_endpoints, list_backup_sources, list_dsm_nodes
from .rehearsal_hosts import ChosenHosts
from .site_records import CurrentProduction, FirstStatus, SiteStatus

_USUAL_GROUPS = ("dsm_nodes", "dsm_dr_nodes", "dsm_spare_nodes", "dsm_backup_sources", "dsm_store", "dsm_home_nodes")


class SiteHosts:
    """The parts of the site. Each property is available to templates through the ``_site`` filter."""

    def __init__(self, variables: t.Mapping[str, t.Any], settings: setting_lookup.Settings) -> None:
        self._hostvars = variables.get("hostvars") or {}
        self._groups = variables.get("groups") or {}
        self._settings = settings
        self._variables = variables

    @property
    def group_names(self) -> dict[str, str]:
        """The names of the site's groups, keyed by their default names."""
        return {group: str(self._settings.value_of_play(f"{group}_group")) for group in _USUAL_GROUPS}

    @property
    def nodes(self) -> list[str]:
        """The production nodes according to the inventory."""
        return self._settings.list_hosts("dsm_nodes_group")

    @property
    def dr_nodes(self) -> list[str]:
        return self._settings.list_hosts("dsm_dr_nodes_group")

    @property
    def chosen_dr_node(self) -> str:
        """The DR node that the ``dr_node_choice`` module has chosen, or "" before it has run."""
        return run_state.read_record(ChosenHosts).dr_node

    @property
    def rehearsal_hosts(self) -> t.Sequence[str]:
        return run_state.read_record(ChosenHosts).listed

    @property
    def spare_nodes(self) -> list[str]:
        return self._settings.list_hosts("dsm_spare_nodes_group")

    @property
    def home_nodes(self) -> list[str]:
        return self._settings.list_hosts("dsm_home_nodes_group")

    @property
    def standby(self) -> list[str]:
        return list(dict.fromkeys([*self.dr_nodes, *self.spare_nodes]))

    @property
    def stores(self) -> list[str]:
        return self._settings.list_hosts("dsm_store_group")

    @property
    def second_stores(self) -> list[str]:
        return self._settings.list_hosts("dsm_second_store_group")

    @property
    def store(self) -> str:
        return next(iter(self.stores), "")

    @property
    def delivery_hosts(self) -> list[str]:
        return self._settings.list_hosts("dsm_backup_sources_group")

    @property
    def setup_groups(self) -> list[str]:
        """The groups whose hosts ``check_setup`` surveys."""
        names = self.group_names
        return discovery.select_groups_to_read(
            self._groups, names["dsm_nodes"], map(names.__getitem__, discovery.GROUPS)
        )

    @property
    def deliveries(self) -> list[dict[str, t.Any]]:
        """The directories to which production delivers its backups."""
        return list_backup_sources(self.delivery_hosts, self._hostvars)

    @property
    def known_sources(self) -> list[dict[str, t.Any]]:
        """The directories of production, of a restored cluster and of a former production cluster."""
        recovery = self._settings.value_of_play("dsm_recovery_sources")
        former = self._settings.value_of_play("dsm_former_sources")
        return merge_sources(self.deliveries, recovery, former, self.store, is_outdated=self.is_outdated)

    @property
    def production_sources(self) -> list[dict[str, t.Any]]:
        """Production's directories, as shipping reads them."""
        return select_sources_in_use(self.known_sources)

    @property
    def sources_in_use(self) -> list[dict[str, t.Any]]:
        """Production's directories, and those of a restored cluster once the event log has one."""
        log = self._variables.get("__dsm_event_log") or {}
        return select_sources_in_use(self.known_sources, log.get("folded"))

    @property
    def is_second_store(self) -> bool:
        """Whether the task's host is a second store. While ``dsm_store_group`` specifies it, it is the first."""
        host = self._variables["inventory_hostname"]
        return host in self.second_stores and host not in self.stores

    @property
    def other_stores(self) -> list[t.Mapping[str, t.Any]]:
        """The sources of a second store."""
        other = self.other_store
        return [other] if other else []

    @property
    def other_store(self) -> t.Mapping[str, t.Any]:
        """The store that a second store replicates from. It is empty if there is none."""
        if given := self._settings.value_of_play("dsm_other_store"):
            return t.cast("t.Mapping[str, t.Any]", given)
        if not self.store:
            return {}
        of_store = self._hostvars[self.store]
        # A playbook's dsm_store_path and dsm_address describe the second store, on which it runs.
        address = of_store.get("dsm_address") or of_store.get("ansible_host") or self.store
        path = setting_lookup.look_up_setting_in(of_store, "dsm_store_path")
        return {"name": self.store, "address": address, "user": "root", "path": path}

    @property
    def known_nodes(self) -> list[str]:
        """All DSM nodes of the inventory. Any of them may belong to a production cluster that is still running."""
        names = self.group_names
        node_groups = [names[group] for group in ("dsm_nodes", "dsm_dr_nodes", "dsm_spare_nodes", "dsm_home_nodes")]
        others = [*self.delivery_hosts, *self.stores, *self.second_stores]
        return list_dsm_nodes(self._groups, self._hostvars, node_groups, others)

    @property
    def api_host(self) -> str:
        return str(self._settings.value_for(None, "dsm_api_host", anywhere=True))

    @property
    def observed_hosts(self) -> list[str]:
        """The hosts of an observation. The store has the most to read, so it comes first, and then the slow nodes."""
        first = run_state.read_record(FirstStatus)
        nodes = self.known_nodes
        slow_nodes = [node for node in (*first.ask_from, *first.ask_again) if node in nodes]
        return [host for host in (self.store, self.api_host, *slow_nodes, *nodes) if host]

    @property
    def probing_hosts(self) -> list[str]:
        """The hosts from which an observation queries the API. The controller comes last."""
        return [
            *(host for host in dict.fromkeys((self.api_host, self.store)) if host not in ("", "localhost")),
            "localhost",
        ]

    @property
    def comparable_stores(self) -> list[str]:
        """The first and the second store. ``dsm_store_group`` may specify the second, so it is not used here."""
        own_hosts = list_own_hosts(self._groups)
        return [host for host in (*self._groups.get("dsm_store", [])[:1], *self.second_stores[:1]) if host in own_hosts]

    @property
    def outside_limit(self) -> list[str]:
        """The cluster's hosts that ``--limit`` excludes."""
        return list(run_state.read_record(SelectedHosts).outside_limit)

    @property
    def production(self) -> list[str]:
        """The production nodes according to the event log, which the inventory may not reflect yet."""
        recorded = self._compared.hosts
        return self.nodes if recorded is None else list(recorded)

    @property
    def recorded_production(self) -> RecordedProduction:
        return RecordedProduction(hosts=self.production, compared=list(self._compared.compared))

    @property
    def status(self) -> t.Mapping[str, object]:
        """The fields of :class:`SiteStatus`."""
        status = vars(run_state.read_record(SiteStatus))
        return {name: list(value) if isinstance(value, tuple) else value for name, value in status.items()}

    @property
    def production_endpoints(self) -> list[t.Mapping[str, t.Any]]:
        return list(self._compared.endpoints or list_api_endpoints(self.production, self._hostvars))

    @property
    def replaced_endpoints(self) -> list[t.Mapping[str, t.Any]]:
        return list(self._compared.replaced)

    @property
    def is_outdated(self) -> bool:
        """Whether the inventory still lists a former production cluster."""
        return self._compared.is_outdated

    @property
    def corrected_groups(self) -> t.Mapping[str, t.Sequence[str]]:
        """The hosts that the node groups should have. It is empty if the inventory is correct."""
        return self._compared.groups

    @property
    def current_dr_nodes(self) -> list[str]:
        """The DR nodes, including those that a move has wiped and that the inventory does not list yet."""
        return list(self.corrected_groups.get(self.group_names["dsm_dr_nodes"], self.dr_nodes))

    @property
    def _compared(self) -> CurrentProduction:
        return run_state.read_record(CurrentProduction)
