# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Lets Python read a pipelined module in one piece.

By itself it reads a program from standard input byte by byte. That costs 0.18 s of processor time on the host for each
run of a module (ten runs of ``ledger``, local connection, ansible-core 2.19, Python 3.11). Ansible has no setting for
this, so a private method is overridden. If Ansible no longer calls it, modules run as all others do.
"""

from __future__ import annotations

import re
import shlex
import typing as t

from ansible.plugins.action import ActionBase

_AT_ONCE = f"-c {shlex.quote('import sys; exec(sys.stdin.buffer.read())')}"


class FastPipelining(ActionBase):
    """An action whose pipelined modules are read in one piece."""

    def _low_level_execute_command(self, cmd: str, *more: t.Any, in_data: t.Any = None, **options: t.Any) -> t.Any:
        """Return the result of a command. With pipelining, ``cmd`` is the interpreter and ``in_data`` the module."""
        if in_data and re.search(r"python[0-9.]*$", cmd):
            cmd = f"{cmd} {_AT_ONCE}"
        return super()._low_level_execute_command(cmd, *more, in_data=in_data, **options)
