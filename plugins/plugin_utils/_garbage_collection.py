# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reduces the time that Ansible's processes spend on garbage collection."""

from __future__ import annotations

import functools
import gc
import os

#: Net allocations between two collections. Python's default is 700, or 2,000 from Python 3.13.
THRESHOLD = 50_000


@functools.cache
def tune_garbage_collection() -> None:
    """Collect less often, and exclude inherited objects in forked workers. Repeated calls have no further effect.

    Ansible forks a worker for each task. Scanning the inherited objects would write to each of them, so the kernel
    would also copy the memory of the main process. Objects that a worker creates are still collected.
    """
    os.register_at_fork(after_in_child=gc.freeze)
    current = gc.get_threshold()[0]
    # Zero means that other code has disabled automatic collection.
    if 0 < current < THRESHOLD:
        gc.set_threshold(THRESHOLD)
