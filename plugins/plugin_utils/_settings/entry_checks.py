# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks the keys of variables that are dictionaries, or lists of them. Pure."""

from __future__ import annotations

import difflib
import typing as t

from ...module_utils._base.reasons import Reason, Reasons
from ...module_utils._base.settings import site_task_files
from .backup_size import GUIDELINE

Known = t.Mapping[str, t.Any]


class AllowedKeys(t.NamedTuple):
    """The keys of a dictionary."""

    required: tuple[str, ...]
    optional: tuple[str, ...] = ()
    choices: t.Mapping[str, tuple[str, ...]] = {}


_SOURCE = AllowedKeys(
    ("path",),
    ("name", "address", "port", "user", "layout", "host_key_file", "bucket", "audit_log"),
    {"layout": ("single", "per_node")},
)
_TIMER = AllowedKeys(("job", "calendar"), choices={"job": ("ship", "replicate", "verify", "prune")})
#: What a step must have is checked with its command.
_STEP = AllowedKeys((), ("name", "argv"))
_REDIRECTION = AllowedKeys((), ("name", "argv", "become"))
_WITH_TASKS = AllowedKeys(("tasks",), ("name", "settings"))
_CREDENTIALS = AllowedKeys((), ("access_key_id", "secret_access_key", "session_token", "sas_token", "proxy_password"))
_DICTIONARIES = {
    "dsm_backup_source": _SOURCE,
    "dsm_other_store": _SOURCE,
    "dsm_fence_attested": AllowedKeys((), ("by", "reason")),
    "dsm_object_counts": AllowedKeys((), tuple(GUIDELINE)),
}
_LISTS = {
    "dsm_recovery_sources": _SOURCE,
    "dsm_former_sources": _SOURCE,
    "dsm_store_timers": _TIMER,
    "dsm_second_store_timers": _TIMER,
    "dsm_attested": AllowedKeys(("code", "subject", "by", "at")),
    "dsm_restore_steps": AllowedKeys((), ("name", "argv", "key_error")),
    "dsm_open_service_steps": _REDIRECTION,
    "dsm_home_service_steps": _REDIRECTION,
    "dsm_relabel_steps": _STEP,
    "dsm_replication_steps": _STEP,
}


def check_variable_keys(name: str, value: t.Any) -> list[Reason]:
    """Return the unknown and the missing keys of a variable. Messages contain no values."""
    if not value:
        return []
    if name in _DICTIONARIES:
        return _check_entry(name, value, _DICTIONARIES[name])
    if name == "dsm_bucket_credentials":
        entries = [(f"{name}.{bucket}", credentials, _CREDENTIALS) for bucket, credentials in value.items()]
    elif name in _LISTS:
        listed = value if isinstance(value, (list, tuple)) else [value]
        # Task files are checked on the controller, with what they need there.
        with_tasks = site_task_files.select_task_file_steps(value) if _LISTS[name] is _REDIRECTION else []
        entries = [
            (f"entry {number} of {name}", entry, _LISTS[name])
            for number, entry in enumerate(listed, 1)
            if entry not in with_tasks
        ]
    else:
        return []
    return [reason for entry in entries for reason in _check_entry(*entry)]


def check_task_step_keys(name: str, value: t.Any) -> list[Reason]:
    """Return the unknown and the missing keys of the steps that name a task file, and of a ready file's settings."""
    reasons = []
    for step in site_task_files.select_task_file_steps(value):
        place = f"the step {step['tasks']} of {name}"
        reasons += _check_entry(place, step, _WITH_TASKS)
        if ready := site_task_files.READY.get(str(step["tasks"])):
            reasons += _check_entry(
                f"settings in {place}", step.get("settings") or {}, AllowedKeys(ready.required, ready.optional)
            )
    return reasons


def check_unknown_keys(place: str, given: t.Iterable[t.Any], known: t.Sequence[str]) -> list[Reason]:
    """Return a reason for each key that nothing reads."""
    reasons = Reasons()
    for key in given:
        if key not in known:
            near = difflib.get_close_matches(str(key), known, 1, 0.6)
            remedy = f"Did you mean {near[0]}?" if near else f"use {', '.join(known)}"
            reasons.add("VARIABLE_UNKNOWN", f"{place} has no key {key}", remedy)
    return reasons


def _check_entry(place: str, entry: t.Any, shape: AllowedKeys) -> list[Reason]:
    keys = (*shape.required, *shape.optional)
    if not isinstance(entry, t.Mapping):
        return Reasons.of("VARIABLE_TYPE", f"{place} must be a dictionary", f"write it as {{{keys[0]}: ...}}")
    reasons = Reasons(check_unknown_keys(place, entry, keys))
    for key in shape.required:
        if not entry.get(key):
            reasons.add("VARIABLE_MISSING", f"{place} lacks {key}", "add it as docs/reference/variables.md describes")
    for key, choices in shape.choices.items():
        if entry.get(key) and entry[key] not in choices:
            reasons.add("VARIABLE_TYPE", f"{key} in {place} is none of its choices", f"write {' or '.join(choices)}")
    return reasons + (_check_source(place, entry) if shape is _SOURCE else [])


def _check_source(place: str, source: Known) -> list[Reason]:
    """Return what the first shipment would refuse in a source."""
    reasons = Reasons()
    is_on_a_host = bool(source.get("path")) and not source.get("bucket")
    if is_on_a_host and not str(source["path"]).startswith("/"):
        reasons.add("BAD_SOURCE", f"the path in {place} is not absolute", "write it as /home/dsmbackup/backup/*")
    if source.get("address") and not source.get("user"):
        reasons.add("VARIABLE_MISSING", f"{place} has an address, but no user", "add the user that the store pulls as")
    return reasons
