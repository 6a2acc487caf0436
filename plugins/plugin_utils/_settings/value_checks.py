# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks the names and values of the variables that playbooks read. No side effects."""

from __future__ import annotations

import difflib
import re
import typing as t

from ...module_utils._api import canary_rules, watch_rules
from ...module_utils._base import names
from ...module_utils._base.parsers import durations
from ...module_utils._base.parsers.entered_times import TIME_FORM
from ...module_utils._base.problems import Problem
from ...module_utils._base.settings import appliance, unquoted_arguments, variables
from ...module_utils._base.settings.declaration import Check, Variable
from ...module_utils._lifecycle import backup_config_rules
from ...module_utils._lifecycle.firewall import firewall_policy
from ...module_utils._store.retention import retention_history
from .._plan.facts.backup_requests import check_backup_request
from . import bandwidth, entry_checks, fixed_values, scenarios, typed_values

Known = t.Mapping[str, t.Any]

#: Variables that describe nodes, machines and data centres. Playbooks check them before they start.
NAMES = variables.list_with_check(Check.BEFORE_PLAYBOOK)
#: Variables that operators set for a single run. They are checked before any host is contacted.
TYPED = variables.list_with_check(Check.INVENTORY_HOSTS, Check.BACKUP_REQUEST, Check.ZONED_TIME)
#: No similar host name is suggested for these variables, because that host is likely to be a healthy member.
_WITHOUT_SUGGESTION = ("dsm_broken_node", "dsm_new_node")
#: Dictionary keys whose values must be strings, even if they look like numbers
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
#: The start of a trailing comment, which an INI inventory treats as part of the value.
_COMMENT = re.compile(r"\s[#;]")
#: A scheme and a host, in printable ASCII without spaces
_HTTP_URL = re.compile(r"(?ai)https?://[\w\[][!-~]*")
_BACKUP = ("state", "cron_schedule", "backup_mode", "exclude_auditlog", "scp", "settings", "secret_settings", "remove")
_SCP = ("server_ip", "authmode", "username", "password", "path")


def check_run_variables(given: Known, hosts: t.Iterable[str]) -> list[Problem]:
    """Return the problems with the variables that the user set for this run.

    :param hosts: the hosts' inventory and Kubernetes names
    """
    found = []
    known = {names.normalise_name(host): host for host in hosts}
    for name in variables.list_with_check(Check.INVENTORY_HOSTS):
        value = given.get(name) or ""
        hosts = value if isinstance(value, (list, tuple)) else names.parse_item_list(str(value), " ,\n")
        for host in map(str, hosts):
            found += _check_host_name(name, host, known)
    for name in variables.list_with_check(Check.BACKUP_REQUEST):
        found += check_backup_request(str(given.get(name) or ""))
    for name in variables.list_with_check(Check.ZONED_TIME):
        found += _check_zoned_time(name, given.get(name))
    return found


def _check_host_name(name: str, host: str, known: t.Mapping[str, str]) -> list[Problem]:
    """Check that a host exists. ``known`` maps normalised host names to their spelling in the inventory."""
    if names.find_matching_names(host, known):
        return []
    remedy = "use the host's name from the inventory, or add the host"
    similar = difflib.get_close_matches(names.normalise_name(host), known, 1, 0.6)
    if similar and name not in _WITHOUT_SUGGESTION:
        remedy = f"if you meant {known[similar[0]]}, correct the name"
    return [Problem("HOST_UNKNOWN", f"{name} is {host}, but that host is not in the inventory", remedy)]


def _check_zoned_time(name: str, value: t.Any) -> list[Problem]:
    if not str(value or "").strip():
        return []
    try:
        canary_rules.parse_iso_time(str(value))
    except ValueError:
        remedy = f"write the time in UTC, ending in Z: {TIME_FORM}"
        return [Problem("TIME_INVALID", f"{name} is {value}, which is not a time with a time zone", remedy)]
    return []


def check_variable_name(name: str) -> list[Problem]:
    """Report an undeclared name that resembles a declared one. Other names are assumed to be the operator's own."""
    if name in variables.BY_NAME:
        return []
    near = difflib.get_close_matches(name.lower().replace("-", "_"), variables.BY_NAME, 1, 0.8)
    if not near:
        return []
    return [Problem("VARIABLE_UNKNOWN", f"Unknown variable {name}", f"Did you mean {near[0]}?")]


def check_variable_value(name: str, value: t.Any) -> list[Problem]:
    """Return the problems with a value. The messages never quote values, except for numbers and command arguments."""
    if name not in variables.BY_NAME or value is None or value == "":
        return []
    variable = variables.BY_NAME[name]
    has_own_syntax = Check.BANDWIDTH in variable.checks or Check.SECRET_URL in variable.checks
    if not has_own_syntax:
        wrong_type = _check_type(variable, value)
        if wrong_type:
            return wrong_type
    found = fixed_values.check_fixed_values(variable, value)
    for check in variable.checks:
        if isinstance(check, Check):
            found += _apply_check(check, name, value)
    return found + _check_quoting(variable, value)


def _check_type(variable: Variable, value: t.Any) -> list[Problem]:
    name, kind = variable.name, variable.type
    if kind == variables.DURATION:
        if durations.is_invalid_duration(value):
            return [durations.build_duration_refusal(name, value)]
        return []
    if kind in typed_values.TYPES:
        return typed_values.check_typed_value(name, kind, value)
    mistake = (
        _find_command_mistake(variable, value)
        or _find_misread_value(name, kind, value)
        or _find_type_mistake(name, kind, value)
    )
    return [mistake] if mistake else []


def _build_mistake(name: str, predicate: str, remedy: str) -> Problem:
    return Problem("VARIABLE_TYPE", f"{name} {predicate}", remedy, subject=name)


def _apply_check(check: Check, name: str, value: t.Any) -> list[Problem]:
    """Apply one declared check. Checks that need more than the value are applied elsewhere, and return nothing here."""
    if check in FORMAT_CHECKS:
        return FORMAT_CHECKS[check](name, value)
    if check in entry_checks.KEYS:
        return entry_checks.check_variable_keys(name, value)
    return []


def _check_history_counts(name: str, value: t.Any) -> list[Problem]:
    remedy = f"write {name}: {{daily: 14, weekly: 8, monthly: 12}}"
    return [
        Problem("VARIABLE_TYPE", problem, remedy) for problem in retention_history.check_history_counts(name, value)
    ]


def _check_private_key_path(name: str, value: t.Any) -> list[Problem]:
    if str(value).endswith(".pub"):
        return [_build_mistake(name, "is a public key", "set it to the private key, whose name lacks .pub")]
    return []


def _check_reference_hosts(_name: str, value: t.Any) -> list[Problem]:
    if isinstance(value, str):
        return watch_rules.check_reference_hosts([value])
    return watch_rules.check_reference_hosts(value)


def _check_secret_url(name: str, value: t.Any) -> list[Problem]:
    """Check that a value is one HTTP or HTTPS URL. A vault may have added a line break to it."""
    if isinstance(value, str) and _HTTP_URL.fullmatch(value.strip()):
        return []
    remedy = "copy the whole URL from your monitor, starting with https:// and without spaces or quotes"
    return [Problem("VARIABLE_TYPE", f"{name} is not an HTTP or HTTPS URL", remedy)]


def _check_quoting(variable: Variable, value: t.Any) -> list[Problem]:
    """Find command arguments that YAML may have changed because they are not quoted."""
    commands = []
    if variable.type == variables.STEPS:
        commands = [step.get("argv") for step in value]
    elif variable.type == variables.COMMAND or variable.name.endswith("_args"):
        commands = [value]
    found = []
    for arguments in commands:
        if isinstance(arguments, (list, tuple)):
            found += unquoted_arguments.check_unquoted_arguments(variable.name, arguments)
    return list(dict.fromkeys(found))


def _find_command_mistake(variable: Variable, value: t.Any) -> Problem | None:
    """Return the reason why a command or a list of steps cannot be run, or None."""
    name = variable.name
    if variable.type == variables.COMMAND:
        if isinstance(value, str) and len(value.split()) > 1:
            remedy = f"write {name}: [{value.split()[0]}, argument, ...]"
            return _build_mistake(name, "is a string, but a command must be a list of arguments", remedy)
        if not isinstance(value, str) and not _is_word_list(value):
            return _build_mistake(
                name, "must be a list of arguments", f"write {name}: [/path/of/the/program, argument]"
            )
    if variable.type != variables.STEPS:
        return None
    may_have_tasks = Check.REDIRECTION_KEYS in variable.checks
    if isinstance(value, list) and all(_is_step(step, may_have_tasks) for step in value):
        return None
    remedy = f"write {name}: [{{name: what it does, argv: [/path/of/the/program]}}]"
    if may_have_tasks:
        remedy += ", or [{tasks: FILE}]"
    return _build_mistake(name, "must be a list of steps", remedy)


def _find_misread_value(name: str, kind: str, value: t.Any) -> Problem | None:
    """Describe how YAML or INI has misinterpreted a value, or return None."""
    if kind in ("str", "dict", "list") and _list_booleans(value):
        return _describe_misread_boolean(name, value)
    if kind == "str":
        is_text = isinstance(value, str)
        is_secret = name.endswith(("password", "key"))
        if isinstance(value, float) or (is_secret and not is_text):
            return _build_mistake(name, "is a number, so YAML may have changed it", "put it in quotes")
        is_free_text = is_secret or name.endswith("_by")
        if is_text and not is_free_text and _COMMENT.search(value):
            predicate = "has a comment in its value, because INI inventories do not support trailing comments"
            return _build_mistake(name, predicate, "move the comment to its own line")
    place = next(_list_retyped_texts(name, value), "")
    if place:
        return _build_mistake(name, f"has {place} as a number, date or boolean instead of a string", "put it in quotes")
    return None


def _describe_misread_boolean(name: str, value: t.Any) -> Problem:
    read, typed = "false", "NO"
    if any(_list_booleans(value)):
        read, typed = "true", "ON"
    verb = "is" if isinstance(value, bool) else "contains"
    predicate = f"{verb} {read}, because YAML reads an unquoted {typed} as {read}"
    return _build_mistake(name, predicate, f'put the name in quotes: "{typed}"')


def _find_type_mistake(name: str, kind: str, value: t.Any) -> Problem | None:
    """Describe the mismatch between a value and its variable's type, or return None."""
    if kind == "dict" and not isinstance(value, t.Mapping):
        return _build_mistake(name, "must be a dictionary", "indent its keys below it, as in examples/inventory")
    if kind == "list" and not isinstance(value, (str, list, tuple)):
        return _build_mistake(name, "must be a list", f"write {name}: [first, second]")
    if kind == "list" and isinstance(value, str) and value.lstrip().startswith("["):
        remedy = f"""on the command line, write the option as JSON, as in '{{"{name}": ["..."]}}'"""
        return _build_mistake(name, "is a string that looks like a list", remedy)
    if kind in ("str", "path") and not isinstance(value, (str, int, float)):
        return _build_mistake(name, "must be a single value", "specify one name or number")
    return None


def _check_backup_section(name: str, value: Known) -> list[Problem]:
    """Check the keys and the schedule of ``dsm_backup`` and similar variables."""
    scp = value.get("scp")
    reasons = entry_checks.check_unknown_keys(name, value, _BACKUP)
    if isinstance(scp, t.Mapping):
        reasons += entry_checks.check_unknown_keys(f"{name}.scp", scp, _SCP)
    for key in ("scp", "settings", "secret_settings"):
        if value.get(key) and not isinstance(value[key], t.Mapping):
            reasons.append(Problem("VARIABLE_TYPE", f"{name}.{key} must be a dictionary", "indent its keys below it"))
    is_scheduled = value.get("state", "present") == "present" and value.get("cron_schedule")
    if reasons or not is_scheduled:
        return reasons
    block = backup_config_rules.build_desired_block(None, {**value, "state": "present", "scp": scp or None})
    found = backup_config_rules.check_backup_blocks({"backup": block})
    return [reason for reason in found if reason.code.startswith("CRON_")]


def _list_retyped_texts(place: str, value: t.Any) -> t.Iterator[str]:
    """Yield the locations of strings that YAML has read as another type, such as an all-digit password."""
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


#: The checks that need only a variable's name and value.
FORMAT_CHECKS: dict[Check, t.Callable[[str, t.Any], list[Problem]]] = {
    Check.APPLIANCE_KEYS: lambda _name, value: appliance.check_appliance_keys(value),
    Check.BACKUP_SECTION: _check_backup_section,
    Check.BANDWIDTH: lambda _name, value: bandwidth.check_bandwidth_limit(value),
    Check.FIREWALL_DESTINATIONS: lambda _name, value: firewall_policy.check_allowed_destinations(
        names.parse_item_list(value)
    ),
    Check.HISTORY_COUNTS: _check_history_counts,
    Check.METRICS_PATH: lambda name, value: watch_rules.check_metrics_path(name, str(value)),
    Check.PRIVATE_KEY_PATH: _check_private_key_path,
    Check.REFERENCE_HOSTS: _check_reference_hosts,
    Check.REPORT_KINDS: lambda _name, value: watch_rules.check_report_kinds(names.parse_name_list(value)),
    Check.SCENARIO: lambda _name, value: scenarios.check_scenario(value),
    Check.SECRET_URL: _check_secret_url,
}
