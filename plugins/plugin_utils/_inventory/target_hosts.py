# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Selects the hosts that a playbook acts on."""

from __future__ import annotations

import typing as t

from ...module_utils._base.names import parse_item_list
from . import discovery
from .inventory_filters import choose_target_hosts, resolve_move_destination
from .rehearsal_hosts import parse_rehearsal_hosts
from .site_hosts import SiteHosts

#: The variable in which a playbook gives its name to the playbooks that it imports
_PLAYBOOK = "__dsm_playbook"
_COMMAND_HOSTS = ("dsm_control_host", "dsm_api_host", "dsm_isolate_host", "dsm_open_service_host", "dsm_client_host")


class TargetHosts(SiteHosts):
    """The parts of the site, and the hosts that the command and the inventory select among them.

    If a group is empty, its name takes the place of a host, because a play's ``hosts`` keyword must not be empty.
    """

    @property
    def named_dr_node(self) -> str:
        """``dsm_dr_host``, or "" if it is not set."""
        return str(self._read("dsm_dr_host"))

    @property
    def dr_node(self) -> str:
        """The specified or confirmed DR node, or else the first one."""
        return self._choose_in("dsm_dr_nodes")

    @property
    def dr_nodes_to_prepare(self) -> str:
        """The specified or confirmed DR node, or else the whole group."""
        return self._choose_in("dsm_dr_nodes", first=False)

    @property
    def listed_rehearsal_hosts(self) -> list[str]:
        """The names in ``dsm_rehearsal_host``, the DR node first."""
        return parse_rehearsal_hosts(self._read("dsm_rehearsal_host"))

    @property
    def rehearsal_node(self) -> str:
        """The default DR node of a rehearsal. ``dsm_rehearsal_host`` takes precedence over ``dsm_confirm``."""
        return self._choose_in("dsm_dr_nodes", next(iter(self.listed_rehearsal_hosts), ""))

    @property
    def failover_member(self) -> str:
        """The specified member if the inventory already lists the new production and no DR node, or ""."""
        member = self._choose_in("dsm_nodes", first=False)
        return member if member in self.nodes and not self.dr_nodes else ""

    @property
    def failover_node(self) -> str:
        """The default host of a failover. Once the inventory has no DR node left, a failover finishes on a member."""
        return self.failover_member or self.dr_node

    @property
    def only_finishes_failover(self) -> bool:
        return bool(self.failover_member and self._settings.value_of_play("dsm_open_service"))

    @property
    def new_node(self) -> str:
        """The host that replaces a broken node. If only the hardware was exchanged, it has the same name."""
        return str(self._read("dsm_new_node") or self._read("dsm_broken_node") or "localhost")

    @property
    def failback_nodes(self) -> list[str]:
        return self.home_nodes or self.nodes

    @property
    def dead_nodes(self) -> list[str]:
        return list(parse_item_list(self._read("dsm_also_dead"), " ,\n"))

    @property
    def move_destination(self) -> dict[str, list[str]]:
        """The ``hosts`` that production moves to, and any ``unknown`` names."""
        is_failback = self._variables.get(_PLAYBOOK) == "fail_back"
        pattern = self.failback_nodes if is_failback else self._read("dsm_move_to")
        return resolve_move_destination(self._groups, pattern, self.dead_nodes)

    @property
    def spare_nodes_outside_play(self) -> list[str]:
        return [host for host in self.spare_nodes if host not in self._variables["ansible_play_hosts_all"]]

    @property
    def discovery_groups(self) -> list[str]:
        """The groups whose hosts ``discover`` and ``check_appliance`` inspect."""
        return self._list_groups_to_read("dsm_home_nodes_group")

    @property
    def other_reached_hosts(self) -> list[str]:
        """The hosts that jobs connect to, besides those that ``discover`` inspects."""
        given = [self._settings.value_of_play(name) for name in _COMMAND_HOSTS]
        known = [host for host in given if host in self._groups["all"]]
        return [*self.second_stores, *self._settings.list_hosts("dsm_watch_group"), *known]

    def _list_groups_to_read(self, variable: str) -> list[str]:
        """Return the groups that every inventory has, and the group that a variable specifies."""
        names = [*(self.group_names[group] for group in discovery.GROUPS), self._read(variable)]
        return discovery.select_groups_to_read(self._groups, self.group_names["dsm_nodes"], names)

    def _choose_in(self, group: str, preferred: str = "", first: bool = True) -> str:
        name = self.group_names[group]
        confirmed = preferred or self._read("dsm_confirm")
        return choose_target_hosts(self._hostvars, self._groups, name, self._read("dsm_dr_host"), confirmed, first)

    def _read(self, name: str) -> t.Any:
        """Return a setting, wherever the inventory sets it. A play's ``hosts`` keyword cannot see the inventory."""
        return self._settings.value_for(None, name, anywhere=True)
