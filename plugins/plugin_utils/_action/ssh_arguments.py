# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Appends arguments to a task's SSH command, after the user's own arguments."""

from __future__ import annotations

import re
import typing as t

#: SSH gives up on a dead link after three minutes. The first value of an option counts, so that of the user wins.
KEEP_ALIVE = "-o ServerAliveInterval=30 -o ServerAliveCountMax=6"
#: The last ``-S`` overrides every other way to specify a control socket.
OWN_CONNECTION = "-S none"
_JUMP_HOST = re.compile(r"(?i:Proxy(?:Jump|Command)[ =]+(?![ =]|none\b))|(?:^|\s)-J")
#: Twice the login timeout of the tasks that detect unreachable hosts
_SECONDS_FOR_TWO_LOGINS = 10


def allow_time_for_jump_host(connection: t.Any) -> None:
    """Increase a short connection timeout if it must also cover the login to a jump host."""
    if connection.transport != "ssh":
        return
    arguments = (connection.get_option(name) or "" for name in ("ssh_args", "ssh_common_args", "ssh_extra_args"))
    if any(map(_JUMP_HOST.search, arguments)):
        connection.set_option("timeout", max(connection.get_option("timeout"), _SECONDS_FOR_TWO_LOGINS))


def limit_login_time(connection: t.Any, seconds: int) -> None:
    if connection.transport == "ssh":
        connection.set_option("timeout", seconds)


def add_ssh_arguments(connection: t.Any, arguments: str) -> None:
    if connection.transport != "ssh":
        return
    present = connection.get_option("ssh_extra_args") or ""
    if not present.endswith(arguments):
        connection.set_option("ssh_extra_args", f"{present} {arguments}")
