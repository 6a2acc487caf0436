# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Fills two caches in Ansible's main process, so that each task's worker inherits them. No result depends on it."""

from __future__ import annotations

import inspect
import pathlib
import typing as t

from ._settings.host_variables import BEFORE_2_19

_VARS_FILE = pathlib.Path(__file__).parents[2] / "playbooks" / "vars" / "hosts.yml"


def fill_shared_caches(loader: t.Any) -> None:
    """Load the playbooks' common ``vars_files`` entry and Python's map of modules.

    Ansible parses a play's ``vars_files`` again for each host, task and delegate, unless its loader has the file
    already. ansible-core 2.22 also inspects the stack for each empty loop, which resolves the path of every module.
    """
    trust = {} if BEFORE_2_19 else {"trusted_as_template": True}
    loader.load_from_file(str(_VARS_FILE), unsafe=True, **trust)
    inspect.stack()
