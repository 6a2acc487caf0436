# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Renders the configuration files of a store from the role's templates."""

from __future__ import annotations

import os
from functools import cached_property

import jinja2

from ..._action.job_task import JobTask

_HEADER = "lookup('ansible.builtin.template', role_path ~ '/templates/header.j2')"


class StoreFiles:
    """Ansible renders only the header, so it never evaluates a value that has come from the store."""

    def __init__(self, task: JobTask) -> None:
        self._task = task
        loader = jinja2.FileSystemLoader(os.path.join(task.variables["role_path"], "templates"))
        self._templates = jinja2.Environment(
            loader=loader, trim_blocks=True, keep_trailing_newline=True, undefined=jinja2.StrictUndefined
        )

    def render(self, template: str, **values: object) -> str:
        return self._templates.get_template(template).render(header=self._header, **values)

    @cached_property
    def _header(self) -> str:
        return str(self._task.evaluate_lazily(_HEADER)).rstrip("\n")
