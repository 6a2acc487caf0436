# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads which jobs the hosts start from their own timers, so that ``awx_setup`` can take them into account."""

from __future__ import annotations

import typing as t

from .._settings import host_variables

Hostvars = t.Mapping[str, t.Mapping[str, t.Any]]


def read_timer_settings(hostvars: Hostvars, hosts: t.Iterable[str], second_stores: t.Iterable[str]) -> dict[str, t.Any]:
    """Return the timer fields of :class:`awx.InventoryValues`.

    An unreadable variable counts as unset, because ``awx_setup`` may run without the vault password.
    """

    def read_list(host: str, name: str) -> list[t.Any]:
        value = host_variables.evaluate_variables(hostvars[host], [name]).get(name)
        return value if isinstance(value, list) else []

    found = {
        "second_store_timers": [read_list(host, "dsm_second_store_timers") for host in second_stores],
        "watch_commands": [read_list(host, "dsm_watch_notify_argv") for host in hosts],
    }
    return dict(host_variables.protect_from_templating(found))
