# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Determines whether this node is isolated by its firewall."""

from __future__ import annotations

import time
import typing as t

from ..._base.errors import DsmError
from ..._base.process.runner import Runner
from ..._cluster import local_node
from . import firewall_guard as guard

#: The rules may just have been flushed, so allow the service this many check intervals to reload them.
_PATIENCE = 6


def build_command_runner(runner: Runner) -> guard.Run:
    """Return a function that runs the firewall guard's commands through a module's runner."""

    def run(argv: t.Sequence[str], text: str) -> str:
        is_listing = "list" in argv or argv[0].endswith("-save")
        try:
            return runner.run(argv, stdin=text, timeout=30, reading=is_listing).stdout
        except DsmError as error:
            raise guard.FirewallCommandError(error.details.get("stderr", "").strip() or error.message) from None

    return run


def read_isolation_state(runner: Runner) -> t.Literal["holds", "broken"] | None:
    """Return ``holds`` if isolation is complete and loaded, ``broken`` if it is not, or None if none is recorded."""
    try:
        record = guard.read_isolation_record()
    except PermissionError:
        return None
    if record is None:
        return None
    was_completed = (
        record.tables and not record.confirm_by and local_node.select_paths_with_files([local_node.ISOLATED_MARKER])
    )
    run = build_command_runner(runner)
    for _turn in range(_PATIENCE if was_completed else 0):
        if all(table.is_whole_in(table.read_rules(run)) for table in record.tables):
            return "holds"
        time.sleep(guard.INTERVAL)
    return "broken"
