# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shortcuts through Ansible that make a run on the simulated site cheaper. A run without them is called plain.

They use private parts of ansible-core, so they are only taken under the release that they were written for. Hosts take
turns, so no race shows. ``tests/playbooks/test_shortcuts.py`` compares both kinds of run.
"""

from __future__ import annotations

import atexit
import gc
import os

from ansible.release import __version__

#: The locked release of ansible-core
RELEASE = "2.22.1"
#: The environment variable that makes runs plain
SWITCH = "PLAIN_ANSIBLE"


def are_allowed() -> bool:
    """Return whether the release of ansible-core and the environment allow the shortcuts."""
    return __version__ == RELEASE and os.environ.get(SWITCH, "") in ("", "0")


def install() -> None:
    """Let this process take the shortcuts, if they are allowed."""
    if not are_allowed():
        return
    from . import sources

    # First, because it makes the following imports cheaper.
    sources.install()
    from . import lookups, tasks, templates

    lookups.install()
    templates.install()
    # The callback of ansible-runner writes events only in the main process, so it has to tell a task from that.
    is_under_runner = "AWX_ISOLATED_DATA_DIR" in os.environ
    if not is_under_runner:
        tasks.install()
    # Python would search all objects for garbage before it exits.
    atexit.register(gc.freeze)
