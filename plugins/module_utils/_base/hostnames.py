# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Compares the name that the inventory gives a node with its hostname. Pure."""

from __future__ import annotations

from .names import normalise_name
from .reasons import Reason


def check_hostname(host: str, node_name: str, hostname: str) -> list[Reason]:
    """Return why the modules that create and wipe clusters would not recognise a host.

    :param host: its name in the inventory
    :param node_name: its ``dsm_node_name``, if it has one
    :param hostname: what it has reported, empty if it is silent
    """
    expected = node_name or host
    wanted, reported = normalise_name(expected), normalise_name(hostname)
    if reported in ("", wanted):
        return []
    if wanted == normalise_name(host) and reported == wanted.partition(".")[0]:
        # These words fit each such host, so that a report has them once.
        message = "the inventory name includes a domain, but the hostname does not"
        remedy = 'add the line dsm_node_name: "{{ inventory_hostname_short }}" to the variables of all nodes'
    else:
        message = f"its hostname is {hostname}, but the inventory calls it {expected}"
        remedy = (
            f"check that ansible_host points to the right machine. If it does, set dsm_node_name: {hostname} for {host}"
        )
    return [Reason("CONFIRM_MISMATCH", message, remedy)]
