# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Describes the configuration files from which a node can create a cluster. No side effects."""

from __future__ import annotations

import typing as t

from ...module_utils._base.problems import Problem
from ...module_utils._base.settings.appliance import format_appliance_keys
from ...module_utils._cluster.config.config_addresses import build_replacement_address, strip_prefix_length
from ...module_utils._lifecycle.guards.virtual_address import CODE
from ...module_utils._lifecycle.survey import config_outline
from ...module_utils._lifecycle.survey.config_outline import Outline

_SETTING = format_appliance_keys("recovery_address")
_BY_HAND = (
    f"create the file manually, and set {format_appliance_keys('recovery_config_path')} to its path "
    "(docs/reference/appliance.md)"
)


class NodeConfigs(t.NamedTuple):
    """A node's ``config.yaml`` and its recovery configuration file."""

    of_node: Outline = ()
    of_recovery: Outline = ()
    recovery_path: str = ""  # empty if a recovery uses the node's own config.yaml
    address: str = ""  # the address that runs write to the recovery file; empty if the file is maintained manually
    address_owner: str = ""  # the host that already uses this address
    virtual: frozenset[str] = frozenset()  # service addresses and those held only by members, except node addresses

    def list_virtual_addresses(self, source: Outline) -> list[str]:
        """Return production's virtual addresses that appear in a file."""
        return sorted(self.virtual & config_outline.list_addresses(source))

    def objection(self, source: Outline, name: str) -> Problem | None:
        """Return the reason why the recovery file cannot be generated from ``source``, or None.

        :param name: how messages refer to the source file
        """
        new = strip_prefix_length(self.address)
        found = self.list_virtual_addresses(source)
        choose = f"set {_SETTING} to an unused address at this host's site"
        if new in self.virtual:
            return Problem(CODE, f"{_SETTING} is {new}, which production uses", choose)
        if self.address_owner:
            return Problem(CODE, f"{_SETTING} is {new}, which belongs to {self.address_owner}", choose)
        if not found:
            why = (
                f"cannot find the virtual address that {_SETTING} should replace: {name} contains neither the service "
                "address nor an address held only by a member"
            )
            remedy = (
                "check dsm_service_address, and check that all members are responding. If the file has no virtual "
                f"address, remove {_SETTING}. Otherwise, {_BY_HAND}"
            )
            return Problem(CODE, why, remedy)
        if len(found) > 1:
            why = f"{name} contains the virtual addresses {' and '.join(found)}, but {_SETTING} can replace only one"
            return Problem(CODE, why, _BY_HAND)
        if (":" in new) != (":" in found[0]):
            why = f"{_SETTING} is {new}, which cannot replace {found[0]} in {name}: one is IPv4 and the other IPv6"
            return Problem(CODE, why, f"set {_SETTING} to an address of the same IP version, or {_BY_HAND}")
        return None

    def find_address_to_replace(self, source: Outline) -> str:
        """Return the address to replace when generating the file, or "" if :meth:`objection` reports a problem."""
        return "" if self.objection(source, "") else self.list_virtual_addresses(source)[0]

    def differences(self, source: Outline) -> list[str]:
        """Return the sections in which the recovery file differs unexpectedly from production's file."""
        return config_outline.list_differing_sections(
            self.of_recovery, source, lambda own, other: self._is_meant(own, other, source)
        )

    def _is_meant(self, own: str, of_production: str, source: Outline) -> bool:
        """Return whether an address in the recovery file is meant to differ from the address in production's file."""
        virtual = self.list_virtual_addresses(source)
        # The member that holds the virtual address may be unreachable.
        may_be_virtual = strip_prefix_length(of_production) in virtual or not virtual
        return may_be_virtual and (not self.address or own == build_replacement_address(of_production, self.address))

    @property
    def lacks_address(self) -> bool:
        """Whether a generated recovery file is required but is missing or lacks the configured address."""
        return bool(self.address) and strip_prefix_length(self.address) not in config_outline.list_addresses(
            self.of_recovery
        )
