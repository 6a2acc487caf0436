# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Notices a ``config.yaml`` that would bring the service address to a DR node. Pure.

With the built-in load balancer, the nodes of a cluster hold that address themselves. Which key of the file has it is
not public, so the whole text is searched.
"""

from __future__ import annotations

import re
import typing as t

from .._base import names
from .._base.appliance import named
from .._base.reasons import Reason

CODE = "CONFIG_HAS_SERVICE_ADDRESS"
REMEDY = (
    f"put a config.yaml with an address of the DR site on the DR node, and name it in {named('recovery_config_path')} "
    f"(docs/appliance.md). If no node takes the address from this file, set {named('virtual_address')} to false"
)
_ADDRESS = re.compile(r"(?<![\w.])\d{1,3}(?:\.\d{1,3}){3}(?![\w.])|(?<![\w:])[0-9A-Fa-f]*(?::[0-9A-Fa-f]*){2,7}")
_COMMENT = re.compile(r"(?:^|\s)#.*")


def addresses_in(text: str) -> list[str]:
    """Return the IP addresses in the text of a ``config.yaml``, except in comments."""
    words = (word for line in text.splitlines() for word in _ADDRESS.findall(_COMMENT.sub("", line)))
    return sorted({address for address in map(names.address, words) if address})


def reasons(path: str, in_config: t.Iterable[str], service: t.Iterable[str], nodes: t.Iterable[str]) -> list[Reason]:
    """Return a reason against creating a cluster from a file.

    :param service: the addresses that clients use
    :param nodes: addresses of nodes. If the service name leads to them, it has no virtual address.
    """
    taken = sorted(names.spellings(in_config) & names.spellings(service) - names.spellings(nodes))
    message = f"{path} has the service address {', '.join(taken)}, which a cluster that is created from it would take"
    return [Reason(CODE, message, REMEDY, hard=False)] if taken else []
