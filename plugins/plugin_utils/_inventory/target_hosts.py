# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Chooses the hosts that a playbook acts on, from the operator's decisions and the inventory."""

from __future__ import annotations

import typing as t

import jinja2

from ...module_utils._base.names import parse_item_list
from .._settings import setting_lookup
from . import discovery
from .inventory_filters import choose_target_hosts, resolve_move_destination
from .site_hosts import SiteHosts


class TargetHosts:
    """Each method is available to templates through :func:`choose_target`."""

    def __init__(self, variables: t.Mapping[str, t.Any], settings: setting_lookup.Settings) -> None:
        self._hostvars = variables.get("hostvars") or {}
        self._groups = variables["groups"]
        self._settings = settings
        self._site = SiteHosts(variables, settings)

    def dr_node(self, preferred: str = "", first: bool = True) -> str:
        """Return the specified, preferred or confirmed DR node. Otherwise, return the first one or the whole group."""
        return self._choose_in("dsm_dr_nodes", preferred, first)

    def failover_member(self) -> str:
        """Return the specified member if the inventory already lists the new production and no DR node, or ""."""
        member = self._choose_in("dsm_nodes", "", first=False)
        return member if member in self._site.nodes and not self._site.dr_nodes else ""

    def new_node(self) -> str:
        """Return the host that replaces a broken node. If only the hardware was exchanged, it has the same name."""
        return str(self._read("dsm_new_node") or self._read("dsm_broken_node") or "localhost")

    def home_nodes(self) -> list[str]:
        return self._site.home_nodes or self._site.nodes

    def dead_nodes(self) -> list[str]:
        return list(parse_item_list(self._read("dsm_also_dead"), " ,\n"))

    def destination(self, is_failback: bool) -> dict[str, list[str]]:
        """Return the ``hosts`` that production moves to, and any ``unknown`` names."""
        pattern = self.home_nodes() if is_failback else self._read("dsm_move_to")
        return resolve_move_destination(self._groups, pattern, self.dead_nodes())

    def groups_to_read(self, *more: str) -> list[str]:
        """Return the groups that every inventory has, and the other groups that these variables specify."""
        names = [self._site.group_names[group] for group in discovery.GROUPS] + [self._read(name) for name in more]
        return discovery.select_groups_to_read(self._groups, self._site.group_names["dsm_nodes"], names)

    def _choose_in(self, group: str, preferred: str, first: bool) -> str:
        name = self._site.group_names[group]
        confirmed = preferred or self._read("dsm_confirm")
        return choose_target_hosts(self._hostvars, self._groups, name, self._read("dsm_dr_host"), confirmed, first)

    def _read(self, name: str) -> t.Any:
        """Return a setting, wherever the inventory sets it. A play's ``hosts`` keyword cannot see the inventory."""
        return self._settings.value_for(None, name, anywhere=True)


@setting_lookup.reads_undefined
@jinja2.pass_context
def choose_target(context: t.Any, name: str, *arguments: object) -> object:
    """Call a method of :class:`TargetHosts`: ``'new_node' | kmsops.fortanix_dsm._choose_target``."""
    with setting_lookup.refuse_in_template():
        return getattr(TargetHosts(context, setting_lookup.build_template_settings(context)), name)(*arguments)
