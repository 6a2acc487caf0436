# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Compares a node's inventory name with its hostname. No side effects."""

from __future__ import annotations

from ...module_utils._base.names import normalise_name
from ...module_utils._base.problems import Problem


def check_hostname(host: str, node_name: str, hostname: str) -> list[Problem]:
    """Check that the modules that create and wipe clusters will recognise a host by its name.

    :param host: the host's inventory name
    :param node_name: its ``dsm_node_name``, if set
    :param hostname: the hostname that it reported, or an empty string if it is unreachable
    """
    expected = node_name or host
    wanted, reported = normalise_name(expected), normalise_name(hostname)
    if reported in ("", wanted):
        return []
    if wanted == normalise_name(host) and reported == wanted.partition(".")[0]:
        # The message omits the host's name, so that a report shows it only once for all affected hosts.
        message = "the inventory name includes a domain, but the hostname does not"
        remedy = 'add the line dsm_node_name: "{{ inventory_hostname_short }}" to the variables of all nodes'
    else:
        message = f"its hostname is {hostname}, but the inventory calls it {expected}"
        remedy = (
            f"check that ansible_host points to the right machine. If it does, set dsm_node_name: {hostname} for {host}"
        )
    return [Problem("CONFIRM_MISMATCH", message, remedy)]
