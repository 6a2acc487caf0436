# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Runs Ansible's lookup plugins for a job."""

from __future__ import annotations

import typing as t

from ansible.errors import AnsibleError
from ansible.plugins.loader import lookup_loader

from .running_task import RunningTask


def run_lookup(task: RunningTask, name: str, term: str, **options: object) -> list[t.Any]:
    """Return what ``query`` returns in a template. The plugin must not evaluate templates itself."""
    plugin = lookup_loader.get(name, loader=task.definition.get_loader())
    if plugin is None:
        raise AnsibleError(f"The lookup plugin {name} was not found.")
    return list(plugin.run([term], variables=task.variables, **options))
