# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Writes what to launch in AWX, in place of a command for a shell. Pure."""

from __future__ import annotations

import json
import typing as t

from .playbooks import THIS_RUN, text_of

#: Templates in AWX whose names are not those of their playbooks
_TEMPLATES = {"fail_over": "restore on the DR node"}


class Job(t.NamedTuple):
    """The job in AWX that is running."""

    template: str
    playbook: str


def launch(job: Job, playbook: str, values: t.Mapping[str, t.Any], check: bool) -> str:
    """Return what to launch.

    :param playbook: :data:`THIS_RUN` for the template of this job
    :param values: the variables of the launch, none of which is secret
    """
    name = job.template
    if playbook != THIS_RUN:
        name = name[: -len(_template(job.playbook))] + _template(playbook)
    answers = ""
    for variable, value in values.items():
        has_blanks = " " in text_of(value)
        answers += f" {variable}={json.dumps(value, ensure_ascii=False) if has_blanks else text_of(value)}"
    return f'launch "{name}"{" with" if answers else ""}{answers}{" --check" if check else ""}'


def _template(playbook: str) -> str:
    return _TEMPLATES.get(playbook, playbook.replace("_", " "))
