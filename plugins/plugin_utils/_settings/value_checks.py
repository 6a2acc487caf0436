# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks the names and values of the variables that playbooks read. Pure."""

from __future__ import annotations

import difflib
import re
import typing as t

from ...module_utils._api import canary_rules, watch_rules
from ...module_utils._base import names
from ...module_utils._base.parsers import durations
from ...module_utils._base.reasons import Reason, Reasons
from ...module_utils._base.settings import appliance, unquoted_arguments, variables
from ...module_utils._lifecycle import backup_config_rules
from ...module_utils._lifecycle.firewall import firewall_policy
from ...module_utils._plan.facts.backup_requests import (
    TIME_FORM,
    asks_for_older_backup,
    check_backup_request,
    parse_zoned_time,
)
from ...module_utils._store.retention import retention_history
from . import bandwidth, entry_checks, scenarios, typed_values

Known = t.Mapping[str, t.Any]

#: Variables that describe nodes, machines and data centres. Playbooks check them before they start.
NAMES = (
    "dsm_datacenter",
    "dsm_node_name",
    "dsm_serial",
    "dsm_address",
    "dsm_service_name",
    "dsm_cluster_id",
    "dsm_layout",
    "dsm_also_dead",
    "dsm_store_path",
    "dsm_appliance",
)
#: Variables that users set for one run. They are checked before any host is contacted.
HOSTS = ("dsm_confirm", "dsm_rehearsal_host", "dsm_broken_node", "dsm_new_node")
TYPED = (*HOSTS, "dsm_backup_id", "dsm_disaster_at")

_CHOICES = {
    "dsm_backup_provenance": ("by_template",),
    "dsm_drop_state": ("present", "absent"),
    "dsm_fail_when": ("not_ready", "at_risk", "never"),
    "dsm_probe_phase": ("prepare", "probe", "clean"),
    "dsm_replicate_state": ("replicated", "repaired"),
    "dsm_watch_state": ("present", "absent"),
}
#: Entries of dictionaries that are text, even if they look like a number
_TEXTS = (
    "address",
    "name",
    "oauth_token",
    "password",
    "path",
    "server_ip",
    "ssh_key_unlock",
    "token",
    "user",
    "username",
)
#: What follows is a comment in YAML, but not in an INI inventory.
_COMMENT = re.compile(r"\s[#;]")
#: A scheme and a host, in printable ASCII without spaces
_HTTP_URL = re.compile(r"(?ai)https?://[\w\[][!-~]*")
_BACKUP = ("state", "cron_schedule", "backup_mode", "exclude_auditlog", "scp", "settings", "secret_settings", "remove")
_SCP = ("server_ip", "authmode", "username", "password", "path")


class _Mistake(t.NamedTuple):
    """What is wrong with a value, as the rest of a sentence that begins with the name of its variable."""

    predicate: str
    remedy: str


def check_run_variables(given: Known, hosts: t.Iterable[str]) -> list[Reason]:
    """Return what is wrong with the variables that the user set for this run.

    :param hosts: names of the hosts in the inventory and in Kubernetes
    """
    found = Reasons()
    known = {names.normalise_name(host): host for host in hosts}
    for name in HOSTS:
        for value in names.parse_item_list(str(given.get(name) or ""), " ,\n"):
            if names.find_matching_names(value, known):
                continue
            # The host with the most similar name is likely to be a healthy member.
            may_guess = name not in ("dsm_broken_node", "dsm_new_node")
            near = difflib.get_close_matches(names.normalise_name(value), known, 1, 0.6) if may_guess else []
            found.add(
                "HOST_UNKNOWN",
                f"{name} is {value}, but the inventory has no host {value}",
                f"write {known[near[0]]}" if near else "write the name as the inventory has it, or add the host",
            )
    found += check_backup_request(str(given.get("dsm_backup_id") or ""))
    if given.get("dsm_disaster_at"):
        try:
            canary_rules.parse_iso_time(str(given["dsm_disaster_at"]))
        except ValueError:
            found.add(
                "TIME_INVALID",
                f"dsm_disaster_at is {given['dsm_disaster_at']}, which is not a time with a time zone",
                f"write the time in UTC, with a Z at its end: {TIME_FORM}",
            )
    return found


#: The end of a name that people may guess for dsm_backup_id
_NAMES_A_CHOICE = re.compile(r"_(before|until|(restore|recovery|backup)_(id|point|time|to))$")


def list_backup_id_typos(given: t.Iterable[t.Any]) -> list[str]:
    """Return the names of variables that no playbook reads, and that are similar to ``dsm_backup_id``."""
    candidates = [str(name) for name in given if str(name).lower().startswith("dsm") and name not in variables.BY_NAME]
    similar = [name for name in candidates if difflib.get_close_matches(name.lower(), ["dsm_backup_id"], 1, 0.8)]
    return [name for name in candidates if name in similar or _NAMES_A_CHOICE.search(name.lower())]


def check_backup_id_typos(similar: Known) -> list[Reason]:
    """Find a request for an older backup under a mistyped name. A failover would restore the newest one.

    :param similar: the values of :func:`list_backup_id_typos`
    """
    found = Reasons()
    for name, value in similar.items():
        if isinstance(value, str) and (asks_for_older_backup(value) or parse_zoned_time(value)):
            found.add("VARIABLE_UNKNOWN", f"{name} asks for a backup, but no playbook reads it", "write dsm_backup_id")
    return found


def list_disaster_time_typos(given: t.Iterable[t.Any]) -> list[str]:
    """Return the names of variables that no playbook reads, and that are similar to ``dsm_disaster_at``."""
    unknown = [
        str(name)
        for name in given
        if str(name).lower().startswith(("dsm", "disaster")) and name not in variables.BY_NAME
    ]
    return [name for name in unknown if difflib.get_close_matches(name.lower(), ["dsm_disaster_at"], 1, 0.8)]


def check_disaster_time_typos(similar: Known) -> list[Reason]:
    """Find the time of a disaster under a mistyped name. A failover would allow data that is a day older."""
    with_a_time = [name for name, value in similar.items() if parse_zoned_time(str(value))]
    return [
        Reason("VARIABLE_UNKNOWN", f"{name} has a time, but no playbook reads it", "write dsm_disaster_at")
        for name in with_a_time
    ]


def check_variable_name(name: str) -> list[Reason]:
    """Find a mistyped name: no playbook reads it, but it is similar to a known one. Other names are the operator's."""
    if name in variables.BY_NAME:
        return []
    near = difflib.get_close_matches(name.lower().replace("-", "_"), variables.BY_NAME, 1, 0.8)
    return [Reason("VARIABLE_UNKNOWN", f"Unknown variable {name}", f"Did you mean {near[0]}?")] if near else []


def check_variable_value(name: str, value: t.Any) -> list[Reason]:
    """Return what is wrong with a value. Messages contain no values, except for numbers and words of commands."""
    if name not in variables.BY_NAME or value is None or value == "":
        return []
    if name == bandwidth.VARIABLE:
        return bandwidth.check_bandwidth_limit(value)
    if name == "dsm_heartbeat_url":
        return _check_secret_url(name, value)
    kind = variables.BY_NAME[name].type
    if kind == variables.DURATION:
        return [durations.build_duration_refusal(name, value)] if durations.is_invalid_duration(value) else []
    if kind in typed_values.TYPES:
        return typed_values.check_typed_value(name, kind, value)
    mistake = (
        _find_command_mistake(name, kind, value)
        or _find_misread_value(name, kind, value)
        or _find_type_mistake(name, kind, value)
    )
    if mistake:
        return [Reason("VARIABLE_TYPE", f"{name} {mistake.predicate}", mistake.remedy)]
    if name == appliance.VARIABLE:
        return appliance.check_appliance_keys(value)
    if name == firewall_policy.VARIABLE:
        return firewall_policy.check_allowed_destinations(names.parse_item_list(value))
    if name == "dsm_keep_history":
        remedy = f"write {name}: {{daily: 14, weekly: 8, monthly: 12}}"
        return [
            Reason("VARIABLE_TYPE", problem, remedy) for problem in retention_history.check_history_counts(name, value)
        ]
    if name == "dsm_scenario":
        return scenarios.check_scenario(value)
    if name in _CHOICES and value not in _CHOICES[name]:
        return [Reason("VARIABLE_TYPE", f"{name} is none of its choices", f"write {' or '.join(_CHOICES[name])}")]
    if name in ("dsm_watch_metrics", "dsm_store_metrics"):
        return watch_rules.check_metrics_path(name, str(value))
    if name == "dsm_watch_references":
        return watch_rules.check_reference_hosts([value] if isinstance(value, str) else value)
    if name == "dsm_watch_notify_on":
        return watch_rules.check_report_kinds(names.parse_name_list(value))
    if name.endswith("_backup") and kind == "dict":
        return _check_backup_section(name, value)
    doubts = [
        reason
        for words in _list_argument_lists(name, kind, value)
        for reason in unquoted_arguments.check_unquoted_arguments(name, words)
    ]
    return entry_checks.check_variable_keys(name, value) + list(dict.fromkeys(doubts))


def _check_secret_url(name: str, value: t.Any) -> list[Reason]:
    """Check that a value is one HTTP or HTTPS URL. A vault may have added a line break to it."""
    if isinstance(value, str) and _HTTP_URL.fullmatch(value.strip()):
        return []
    remedy = "copy the whole URL from your monitor, starting with https:// and without spaces or quotes"
    return [Reason("VARIABLE_TYPE", f"{name} is not an HTTP or HTTPS URL", remedy)]


def _list_argument_lists(name: str, kind: str, value: t.Any) -> list[t.Sequence[t.Any]]:
    """Return the lists of arguments in a variable."""
    if kind == variables.STEPS:
        found = [step.get("argv") for step in value]
    else:
        found = [value] if kind == variables.COMMAND or name.endswith("_args") else []
    return [words for words in found if isinstance(words, (list, tuple))]


def _find_command_mistake(name: str, kind: str, value: t.Any) -> _Mistake | None:
    """Return why a command or a list of steps cannot be run, or None."""
    if kind == variables.COMMAND:
        if isinstance(value, str) and len(value.split()) > 1:
            remedy = f"write {name}: [{value.split()[0]}, argument, ...]"
            return _Mistake("is a string, but a command must be a list of arguments", remedy)
        if not isinstance(value, str) and not _is_word_list(value):
            return _Mistake("must be a list of arguments", f"write {name}: [/path/of/the/program, argument]")
    redirects = name.endswith("_service_steps")
    if kind == variables.STEPS and not (isinstance(value, list) and all(_is_step(step, redirects) for step in value)):
        remedy = f"write {name}: [{{name: what it does, argv: [/path/of/the/program]}}]"
        remedy += ", or [{tasks: FILE}]" if redirects else ""
        return _Mistake("must be a list of steps", remedy)
    return None


def _find_misread_value(name: str, kind: str, value: t.Any) -> _Mistake | None:
    """Return how YAML or INI has read a value as something else than the user meant, or None."""
    if kind in ("str", "dict", "list") and _list_booleans(value):
        read = "true" if any(_list_booleans(value)) else "false"
        typed = "ON" if read == "true" else "NO"
        verb = "is" if isinstance(value, bool) else "contains"
        predicate = f"{verb} {read}, because YAML reads {typed} without quotes as {read}"
        return _Mistake(predicate, f'put the name in quotes: "{typed}"')
    if kind == "str":
        is_text = isinstance(value, str)
        is_secret = name.endswith(("password", "key"))
        if isinstance(value, float) or (is_secret and not is_text):
            return _Mistake("is a number, so YAML may have changed it", "put it in quotes")
        is_free_text = is_secret or name.endswith("_by")
        if is_text and not is_free_text and _COMMENT.search(value):
            predicate = "has a comment in its value, because an INI inventory has no comments after values"
            return _Mistake(predicate, "write the comment on a line of its own")
    place = next(_list_retyped_texts(name, value), "")
    if place:
        return _Mistake(f"has {place} as a number, a date or a truth value, not as text", "put it in quotes")
    return None


def _find_type_mistake(name: str, kind: str, value: t.Any) -> _Mistake | None:
    """Return why a value does not have the type of its variable, or None."""
    if kind == "dict" and not isinstance(value, t.Mapping):
        return _Mistake("must be a dictionary", "write its keys below it, as in examples/inventory")
    if kind == "list" and not isinstance(value, (str, list, tuple)):
        return _Mistake("must be a list", f"write {name}: [first, second]")
    if kind == "list" and isinstance(value, str) and value.lstrip().startswith("["):
        remedy = f"""on the command line write -e '{{"{name}": ["..."]}}'"""
        return _Mistake("is a string that looks like a list", remedy)
    if kind == "str" and not isinstance(value, (str, int, float)):
        return _Mistake("must be a single value", "write one name or number")
    return None


def _check_backup_section(name: str, value: Known) -> list[Reason]:
    """Check the keys and the schedule of ``dsm_backup`` and similar variables."""
    scp = value.get("scp")
    reasons = entry_checks.check_unknown_keys(name, value, _BACKUP)
    if isinstance(scp, t.Mapping):
        reasons += entry_checks.check_unknown_keys(f"{name}.scp", scp, _SCP)
    for key in ("scp", "settings", "secret_settings"):
        if value.get(key) and not isinstance(value[key], t.Mapping):
            reasons.append(Reason("VARIABLE_TYPE", f"{name}.{key} must be a dictionary", "write its keys below it"))
    option = {"state": "present", **value, "scp": scp if isinstance(scp, t.Mapping) else None}
    if not reasons and option["state"] == "present" and value.get("cron_schedule"):
        found = backup_config_rules.check_backup_blocks(
            {"backup": backup_config_rules.build_desired_block(None, option)}
        )
        reasons += [reason for reason in found if reason.code.startswith("CRON_")]
    return reasons


def _list_retyped_texts(place: str, value: t.Any) -> t.Iterator[str]:
    """Return the places of texts that YAML has read as something else, such as a password of digits."""
    if isinstance(value, t.Mapping):
        for key, entry in value.items():
            if key in _TEXTS and not isinstance(entry, (str, type(None), t.Mapping, list)):
                yield f"{place}.{key}"
            yield from _list_retyped_texts(f"{place}.{key}", entry)
    elif isinstance(value, (list, tuple)):
        for entry in value:
            yield from _list_retyped_texts(place, entry)


def _list_booleans(value: t.Any) -> list[bool]:
    """Return the names that YAML has read as true or false: the value itself, entries of a list, or keys."""
    entries = value if isinstance(value, (list, tuple, t.Mapping)) else [value]
    return [entry for entry in entries if isinstance(entry, bool)]


def _is_word_list(value: t.Any) -> bool:
    return isinstance(value, (list, tuple)) and all(isinstance(word, (str, int, float)) for word in value)


def _is_step(value: t.Any, may_have_tasks: bool) -> bool:
    return isinstance(value, t.Mapping) and bool(value.get("argv") or (may_have_tasks and value.get("tasks")))
