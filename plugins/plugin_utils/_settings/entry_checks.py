# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks the keys of variables that are dictionaries or lists of dictionaries. No side effects."""

from __future__ import annotations

import difflib
import typing as t

from ...module_utils._base.problems import Problem, Problems
from ...module_utils._base.settings import variables
from ...module_utils._base.settings.declaration import Check
from .._common import site_task_files
from .backup_size import GUIDELINE

Known = t.Mapping[str, t.Any]


class AllowedKeys(t.NamedTuple):
    """The keys that a dictionary must or may have."""

    required: tuple[str, ...]
    optional: tuple[str, ...] = ()


_SOURCE = AllowedKeys(("path",), ("name", "address", "port", "user", "layout", "host_key_file", "bucket", "audit_log"))
_WITH_TASKS = AllowedKeys(("tasks",), ("name", "settings"))
#: The keys that each check allows. Steps have no required keys here, because the command check covers them.
KEYS = {
    Check.ATTESTATION_KEYS: AllowedKeys(("code", "subject", "by", "at")),
    Check.CREDENTIAL_KEYS: AllowedKeys(
        (), ("access_key_id", "secret_access_key", "session_token", "sas_token", "proxy_password")
    ),
    Check.FENCE_KEYS: AllowedKeys((), ("by", "reason")),
    Check.OBJECT_COUNT_KEYS: AllowedKeys((), tuple(GUIDELINE)),
    Check.REDIRECTION_KEYS: AllowedKeys((), ("name", "argv", "become")),
    Check.RESTORE_STEP_KEYS: AllowedKeys((), ("name", "argv", "key_error")),
    Check.SOURCE_KEYS: _SOURCE,
    Check.STEP_KEYS: AllowedKeys((), ("name", "argv")),
    Check.TIMER_KEYS: AllowedKeys(("job", "calendar")),
}


def check_variable_keys(name: str, value: t.Any) -> list[Problem]:
    """Report a variable's unknown and missing keys. The messages never contain values."""
    if not value:
        return []
    reasons = []
    for check, allowed in KEYS.items():
        if check in variables.BY_NAME[name].checks:
            for place, entry in _list_entries(name, value, check):
                reasons += _check_entry(place, entry, allowed)
    return reasons


def _list_entries(name: str, value: t.Any, check: Check) -> list[tuple[str, t.Any]]:
    """Return the dictionaries to check in a variable, each with a phrase that locates it."""
    if check is Check.CREDENTIAL_KEYS:
        return [(f"{name}.{bucket}", credentials) for bucket, credentials in value.items()]
    if variables.BY_NAME[name].type == "dict":
        return [(name, value)]
    # Task files are checked on the controller, together with their requirements.
    task_file_steps = []
    if check is Check.REDIRECTION_KEYS:
        task_file_steps = site_task_files.select_task_file_steps(value)
    listed = value if isinstance(value, (list, tuple)) else [value]
    entries = []
    for number, entry in enumerate(listed, 1):
        if entry not in task_file_steps:
            entries.append((f"entry {number} of {name}", entry))
    return entries


def check_task_step_keys(name: str, value: t.Any) -> list[Problem]:
    """Report unknown and missing keys in task file steps, and in the settings of bundled task files."""
    reasons = []
    for step in site_task_files.select_task_file_steps(value):
        place = f"the step {step['tasks']} of {name}"
        reasons += _check_entry(place, step, _WITH_TASKS)
        if ready := site_task_files.READY.get(str(step["tasks"])):
            reasons += _check_entry(
                f"settings in {place}", step.get("settings") or {}, AllowedKeys(ready.required, ready.optional)
            )
    return reasons


def check_unknown_keys(place: str, given: t.Iterable[t.Any], known: t.Sequence[str]) -> list[Problem]:
    """Return a reason for each unknown key."""
    reasons = Problems()
    for key in given:
        if key not in known:
            near = difflib.get_close_matches(str(key), known, 1, 0.6)
            remedy = f"Did you mean {near[0]}?" if near else f"use only these keys: {', '.join(known)}"
            reasons.add("VARIABLE_UNKNOWN", f"{place} has an unknown key: {key}", remedy)
    return reasons


def _check_entry(place: str, entry: t.Any, shape: AllowedKeys) -> list[Problem]:
    keys = (*shape.required, *shape.optional)
    if not isinstance(entry, t.Mapping):
        return Problems.of("VARIABLE_TYPE", f"{place} must be a dictionary", f"write it as {{{keys[0]}: ...}}")
    reasons = Problems(check_unknown_keys(place, entry, keys))
    for key in shape.required:
        if not entry.get(key):
            reasons.add("VARIABLE_MISSING", f"{place} is missing {key}", "add it (see docs/reference/variables.md)")
    if shape is _SOURCE:
        reasons += _check_source(place, entry)
    return reasons


def _check_source(place: str, source: Known) -> list[Problem]:
    """Return the problems that would cause ``ship_backups`` to reject a source."""
    reasons = Problems()
    is_on_a_host = bool(source.get("path")) and not source.get("bucket")
    if is_on_a_host and not str(source["path"]).startswith("/"):
        reasons.add("BAD_SOURCE", f"the path in {place} is not absolute", "write it as /home/dsmbackup/backup/*")
    if source.get("address") and not source.get("user"):
        reasons.add(
            "VARIABLE_MISSING", f"{place} has an address but no user", "add the user that the backup store logs in as"
        )
    return reasons
