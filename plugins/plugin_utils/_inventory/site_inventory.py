# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads the groups and the collection's variables of all hosts of a site."""

from __future__ import annotations

import typing as t

from ...module_utils._base.settings.variables import VARIABLES
from .._settings import host_variables
from . import discovery, inventory_filters

Known = t.Mapping[str, t.Any]
_COMMANDS = frozenset(one.name for one in VARIABLES if one.runs_on)


class SiteInventory:
    """A site's inventory.

    :param renamed: the name of each group in this inventory, keyed by its default name
    :param of_play: the names of the variables that the task sees. A user's play may set them instead of the inventory.
    :param ignored: the names of host variables that are not part of the inventory
    """

    def __init__(
        self,
        hostvars: t.Mapping[str, Known],
        groups: t.Mapping[str, t.Sequence[str]],
        renamed: t.Mapping[str, str],
        of_play: t.Iterable[str] = (),
        ignored: t.Container[str] = (),
    ) -> None:
        self.hostvars = hostvars
        self.groups = groups
        #: The name of each group in this inventory, and its hosts, both by the default name of the group
        self.names = inventory_filters.resolve_group_names(renamed, discovery.GROUPS)
        self.members = {group: list(groups.get(name) or ()) for group, name in self.names.items()}
        self.hosts = list(dict.fromkeys(self.hosts_of(*discovery.GROUPS))) or list(groups.get("all") or ())

        #: For each host its variables, and those that cannot be read
        self.variables: dict[str, Known] = {}
        self.broken: dict[str, t.Mapping[str, str]] = {}
        without_dsm = set(self.hosts_of("dsm_backup_sources", "dsm_store")).difference(
            self.hosts_of("dsm_nodes", "dsm_dr_nodes", "dsm_spare_nodes")
        )
        for host in self.hosts:
            self.variables[host], broken = host_variables.read_dsm_variables(hostvars[host], ignored)
            # Commands apply to nodes, and may refer to node-only variables such as dsm_address.
            unused = _COMMANDS if host in without_dsm else ()
            self.broken[host] = {name: why for name, why in broken.items() if name not in unused}
        #: The variables of all hosts, each with its value on the first host that has it
        self.given: dict[str, t.Any] = {}
        for host in reversed(self.hosts):
            self.given.update(self.variables[host])
        #: The variables that are set although their values are unknown. They must not be reported as missing.
        self.unread = {*of_play, *(name for broken in self.broken.values() for name in broken)} - self.given.keys()

    def hosts_of(self, *groups: str) -> list[str]:
        """Return the hosts in the groups with these default names."""
        return [host for group in groups for host in self.members[group]]
