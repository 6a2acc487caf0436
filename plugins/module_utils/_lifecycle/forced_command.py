# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Chooses the forced command that confines the store's SSH key to one directory."""

from __future__ import annotations

import os
import shlex
import sys

from .._base.errors import CommandFailed, TimedOut, refuse_unless_accepted
from .._base.module import ModuleContext
from .._base.problems import UNCHECKED, Problem


def _can_run_python(context: ModuleContext, user: str) -> bool:
    """Return False if a user's shell is found unable to start Python. sshd runs forced commands with that shell."""
    if os.geteuid() != 0:
        return True
    argv = ["/sbin/runuser", user, "-c", shlex.join([sys.executable, "-I", "-c", "print('STARTED'.lower())"])]
    try:
        return "started" in context.runner.run(argv, timeout=30, check=False, reading=True).stdout
    except (CommandFailed, TimedOut):
        return True


def choose_forced_command(context: ModuleContext, server: str) -> str:
    """Return the key's forced command, escaped for ``authorized_keys``."""
    user, store = context.params["user"], context.params["readable"]
    directory = store or context.params["staging"]
    if not _can_run_python(context, user):
        reason = Problem(
            "NOT_CONFINED",
            f"{user} cannot run {sys.executable}, so the store's key would not be confined to {directory}. It could "
            "access all of that user's files over SFTP",
            "give the user a shell that can start this Python interpreter",
            risk=UNCHECKED,
        )
        refuse_unless_accepted([reason], context.params["accept"], "The store's key was not authorised.")
        return "internal-sftp -R" if store else "internal-sftp"
    return shlex.join([sys.executable, "-I", server, "read" if store else "write", directory]).replace('"', '\\"')
