# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Hands what a command has chosen in role ``dr_restore`` on to role ``open_service``, for the check for data loss.

Parameters of a role end with it, so a fact keeps them. It ends with the command, and counts for one recovery.
"""

from __future__ import annotations

import contextlib
import typing as t

import jinja2

from .._settings.host_variables import FAILURES
from .._settings.setting_lookup import look_up_setting, reads_undefined
from .observation_cache import read_reported_fingerprint

#: variable -> its option in role ``dr_restore``. Role ``open_service`` has none for these.
_OPTIONS = {"dsm_backup_id": "dr_restore_backup", "dsm_disaster_at": "dr_restore_reference_time"}
_NO_CHOICE = ("", "latest")


class RestoreChoices(t.TypedDict):
    """What role ``dr_restore`` has seen, by the names of the variables."""

    fingerprint: str
    options: dict[str, str]
    variables: dict[str, str]


@reads_undefined
@jinja2.pass_context
def read_restore_choices(context: t.Any, host: str) -> RestoreChoices:
    """Return the choices that a task sees, and the cluster on its host."""
    found = RestoreChoices(fingerprint=read_reported_fingerprint(host), options={}, variables={})
    for variable, option in _OPTIONS.items():
        # Whoever uses a setting that cannot be read says so.
        with contextlib.suppress(*FAILURES):
            found["variables"][variable] = str(look_up_setting(context, variable) or "")
            found["options"][variable] = str(context.get(option) or "")
    return found


def select_standing_choices(now: RestoreChoices, restored: RestoreChoices | None, starts_over: bool) -> dict[str, str]:
    """Return the choices for role ``open_service``: those of the restore, unless it is given others."""
    if restored and (starts_over or restored["fingerprint"] != now["fingerprint"]):
        restored = None
    standing = {}
    for name, of_option in now["options"].items():
        of_variable = now["variables"][name]
        value = of_variable if _is_choice(of_variable) else of_option
        if restored and name in restored["options"]:
            is_new = _is_choice(value) and value != restored["variables"][name]
            if not is_new:
                value = restored["options"][name] or restored["variables"][name]
        if value:
            standing[name] = value
    return standing


def _is_choice(value: str) -> bool:
    return value.strip().lower() not in _NO_CHOICE
