# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Detects a ``config.yaml`` that would make a DR node claim the service address. No side effects.

With the built-in load balancer, the cluster nodes hold the service address themselves.
"""

from __future__ import annotations

import typing as t

from ..._base import names
from ..._base.problems import UNCHECKED, Problem
from ..._base.settings.appliance import DERIVED_CONFIG, format_appliance_keys

CODE = "CONFIG_HAS_SERVICE_ADDRESS"
_IF_NOT_TAKEN = (
    f"If nodes do not claim the address from this file, set {format_appliance_keys('virtual_address')} to false"
)
REMEDY = (
    f"set {format_appliance_keys('recovery_address')} to an unused address at the DR site, or replace the address in "
    f"the file specified by {format_appliance_keys('recovery_config_path')} (see docs/reference/appliance.md). "
    f"{_IF_NOT_TAKEN}"
)
_REMEDY_FOR_DERIVED = (
    f"check that {format_appliance_keys('recovery_address')} is an unused address at the DR site, then delete the "
    f"file. The next run will regenerate it (see docs/reference/appliance.md). {_IF_NOT_TAKEN}"
)


def check_service_address(
    path: str, in_config: t.Iterable[str], service: t.Iterable[str], nodes: t.Iterable[str]
) -> list[Problem]:
    """Return a reason if a cluster created from this file would claim the service address.

    :param service: the addresses that clients use
    :param nodes: the nodes' own addresses; a service address that is also a node address is not virtual
    """
    taken = sorted(names.normalise_names(in_config) & names.normalise_names(service) - names.normalise_names(nodes))
    message = f"{path} contains the service address {', '.join(taken)}, which the new cluster would claim"
    message += ". On production's subnet, this can cut off production's clients even though the node is isolated"
    remedy = _REMEDY_FOR_DERIVED if path == DERIVED_CONFIG else REMEDY
    return [Problem(CODE, message, remedy, risk=UNCHECKED)] if taken else []
