# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Collects a site's data for its recovery kit: hosts, connection variables and controller files."""

from __future__ import annotations

import base64
import json
import os
import re
import typing as t

from ...module_utils._base import names
from ...module_utils._base.process import site_commands
from ...module_utils._base.settings import variables
from ...module_utils._base.settings.declaration import UsedBy
from ...module_utils._cluster import local_node
from .._common import site_task_files
from .._settings import controller_files, host_variables, run_state
from .._setup.host_key_files import HostKeys
from . import kit_task_files
from .kit_values import OPTION, find_named_files, is_site_file, list_strings, normalize_path, read_variable_as_written

Hostvars = t.Mapping[str, t.Mapping[str, t.Any]]

#: Variables that name a file or a directory on the controller.
FILES = ("ansible_ssh_private_key_file", *variables.list_used_by(UsedBy.KIT_FILES))
#: Variables that may contain paths: options of ssh, and commands that run on the controller by default
COMMANDS = (
    "ansible_ssh_common_args",
    "ansible_ssh_extra_args",
    *(variable.name for variable in variables.VARIABLES if variable.runs_on == "controller"),
)
#: Variables with the host that a command runs on, if that is not ``dsm_isolate_host``
_ELSEWHERE = dict.fromkeys(("dsm_open_service_steps", "dsm_home_service_steps"), "dsm_open_service_host")
#: Variables that specify a host acting for the controller. AWX sets them in its jobs, not in its inventory.
_HELPERS = ("dsm_control_host", "dsm_isolate_host", "dsm_open_service_host", "dsm_api_host", "dsm_client_host")
#: The usual name of a program
_PROGRAM = re.compile(r"[\w./~+-]+")
_TEMPLATE = re.compile(r"\{\{.*?\}\}|\{%.*?%\}", re.DOTALL)
_VARIABLE = re.compile(r"\{\{ *(?P<name>\w+) *\}\}")
#: A path that begins with a variable, such as ``{{ inventory_dir }}/bin/isolate``
_BELOW_VARIABLE = re.compile(rf"(?<![\w./~}}-]){_VARIABLE.pattern}(?P<rest>[\w.@+/-]*)(?![\w.@+/{{-])")
_PASSWORDS = ("ansible_password", "ansible_ssh_pass", "ansible_ssh_password")
_CONNECTION = (
    *(name for name in (*FILES, *COMMANDS) if name.startswith("ansible_")),
    *_PASSWORDS,
    "ansible_host",
    "ansible_connection",
)


class _KitFiles:
    """The controller files to include in the kit."""

    def __init__(self) -> None:
        self.paths: set[str] = set()
        #: the real path for each path as written in a variable
        self.written: dict[str, str] = {}

    def add(self, paths: t.Mapping[str, str]) -> None:
        """Add files, keyed by path as written in a variable."""
        self.paths.update(paths.values())
        self.written.update(paths)


class _CommandVariable(t.NamedTuple):
    """A host variable that contains a command or a list of steps."""

    variable: str
    runs_on: str
    #: its value in this run, which may contain secrets. None if it cannot be evaluated.
    value: t.Any
    #: its value for the kit, with file paths expanded and other templates kept. None if it uses a vault.
    for_kit: t.Any

    @property
    def _written(self) -> t.Any:
        return _drop_task_file_steps(self.for_kit)

    @property
    def _evaluated(self) -> t.Any:
        return _drop_task_file_steps(self.value)

    @property
    def movable(self) -> dict[str, str]:
        """The files whose paths the kit can redirect to its copies, keyed by path as written."""
        if self.runs_on != "localhost":
            return {}
        return find_named_files([_TEMPLATE.sub(_mask_template, text) for text in list_strings(self._written)])

    @property
    def immovable(self) -> list[str]:
        """The files that a recovery will still look for at their original controller paths."""
        if self.runs_on != "localhost":
            return []
        templates = [template for text in list_strings(self._written) for template in _TEMPLATE.findall(text)]
        only_evaluated = set(find_named_files(self._evaluated).values()) - set(self.movable.values())
        return sorted({*only_evaluated, *find_named_files(templates).values()})

    @property
    def programs(self) -> list[tuple[str, bool]]:
        """Each program, and whether it runs from the kit. The name is "" if it is unknown or may be a secret."""
        if not self.variable.startswith("dsm_"):
            return []
        for_kit = _list_first_words(self._written)
        words = for_kit if self.value is None else _list_first_words(self._evaluated)
        if self.value is None and self._written and not words:
            return [("", False)]
        from_kit = set(self.movable).intersection(for_kit)
        return [(word if _is_program(word) else "", word in from_kit) for word in words]


def _drop_task_file_steps(value: t.Any) -> t.Any:
    """Remove the task file steps from a list of steps. A command is returned unchanged."""
    with_tasks = site_task_files.select_task_file_steps(value)
    return [step for step in value if step not in with_tasks] if with_tasks else value


def encode_site_data(
    hostvars: Hostvars, used_as: t.Mapping[str, t.Any], inventories: t.Sequence[str] = (), name: str = ""
) -> str:
    """Return the site data as Base64-encoded JSON, so that Ansible does not evaluate templates meant for recovery.

    :param used_as: the hosts, keyed by purpose
    """
    purposes: dict[str, list[str]] = {}
    for purpose, given in used_as.items():
        for host in dict.fromkeys(names.parse_item_list(given)):
            purposes.setdefault(host, []).append(purpose)
    task_files = kit_task_files.collect_task_file_needs(hostvars, list(purposes), inventories)
    runs_on = _find_helper_hosts(hostvars, list(purposes))
    for helper in runs_on:
        if helper in hostvars:
            purposes.setdefault(helper, ["control_host"])
    files = _KitFiles()
    commands = {host: _read_commands(hostvars, host) for host in purposes}
    for host in task_files.hosts:
        purposes.setdefault(host, ["host_of_task_file"])
    hosts = [
        _collect_host_data(hostvars, host, purposes[host], commands.get(host, ()), inventories, files)
        for host in purposes
    ]
    description = {
        "name": name or "this site",
        # After a recovery, a host in the group of DR nodes may be production.
        "node": next((str(host["name"]) for host in hosts if host["used_as"][0] == "dr_node"), ""),
        "hosts": hosts,
        "files": sorted(files.paths),
        "written": files.written,
        "runs_on": runs_on,
        "for_all": _find_common_helpers(hosts),
        "programs": _list_programs([command for of_host in commands.values() for command in of_host]),
        "uses_buckets": any(_has_a_bucket(hostvars[host]) for host in purposes),
        "steps": task_files.steps,
        "task_files": task_files.as_dict(),
        "gaps": [*_list_command_warnings(commands, purposes), *task_files.gaps],
        **_build_login_notes(hosts),
    }
    return base64.b64encode(json.dumps(description, default=str).encode()).decode()


def read_vault_passwords(hostvars: t.Any) -> list[str]:
    """Return this run's vault passwords in Base64, regardless of how they were supplied.

    Ansible has no public interface for this. If no password is found, the kit needs its own password.
    """
    vault = getattr(getattr(hostvars, "_loader", None), "_vault", None)
    secrets = getattr(vault, "secrets", None) or ()
    return [base64.b64encode(secret.bytes).decode() for _label, secret in secrets if secret.bytes]


def _has_a_bucket(known: t.Mapping[str, t.Any]) -> bool:
    """Return whether any of a host's backup sources is a bucket, for which the store needs additional wheels."""
    given = host_variables.evaluate_variables(
        known, ("dsm_backup_source", "dsm_recovery_sources", "dsm_former_sources")
    ).values()
    sources = [source for value in given for source in (value if isinstance(value, list) else [value])]
    return any(isinstance(source, t.Mapping) and source.get("bucket") for source in sources)


def _find_helper_hosts(hostvars: Hostvars, hosts: t.Sequence[str]) -> dict[str, list[str]]:
    """Return the hosts that act on behalf of the controller, each with the variables that refer to it."""
    found: dict[str, set[str]] = {}
    for host in hosts:
        for variable, helper in host_variables.evaluate_variables(hostvars[host], _HELPERS).items():
            if helper and helper != "localhost":
                found.setdefault(str(helper), set()).add(variable)
    return {helper: sorted(named_by, key=_HELPERS.index) for helper, named_by in found.items()}


def _read_helper_variables(hostvars: Hostvars, host: str) -> dict[str, t.Any]:
    """Return a host's helper variables, evaluated. A reference to ``dsm_control_host`` is kept as a template."""
    found = {}
    for variable, helper in host_variables.evaluate_variables(hostvars[host], _HELPERS).items():
        written = read_variable_as_written(hostvars, host, variable)
        if helper:
            found[variable] = written if "dsm_control_host" in str(written) else helper
    return found


def _find_common_helpers(hosts: t.Sequence[t.Mapping[str, t.Any]]) -> dict[str, t.Any]:
    """Return the helper variables that all hosts share. They also apply to hosts that the kit does not list."""
    common = {}
    for variable in _HELPERS:
        values = {host["variables"].get(variable) for host in hosts}
        if len(values) == 1 and None not in values:
            common[variable] = values.pop()
    return common


def _read_commands(hostvars: Hostvars, host: str) -> list[_CommandVariable]:
    """Return a host's command variables."""
    known = hostvars[host]
    settings = host_variables.evaluate_variables(known, (*COMMANDS, *_HELPERS))
    found = []
    for variable in COMMANDS:
        value, runs_on = settings.get(variable), _find_command_host(variable, settings)
        for_kit = read_variable_as_written(hostvars, host, variable)
        same_as = _VARIABLE.fullmatch(for_kit) if isinstance(for_kit, str) else None
        if same_as and same_as["name"] in COMMANDS:
            for_kit = read_variable_as_written(hostvars, host, same_as["name"])
        if runs_on == "localhost":
            for_kit = _expand_path_templates(for_kit, value, known)
        found.append(_CommandVariable(variable, runs_on, value, for_kit))
    return found


def _expand_path_templates(written: t.Any, value: t.Any, known: t.Mapping[str, t.Any]) -> t.Any:
    """Return a variable as written, expanding only the templates that evaluate to a file path.

    Other templates may yield secrets, or different values during a recovery. ``value`` is the evaluated variable, if
    known.
    """
    if isinstance(written, dict):
        by_key = value if isinstance(value, dict) else {}
        return {key: _expand_path_templates(item, by_key.get(key), known) for key, item in written.items()}
    if isinstance(written, list):
        values = value if isinstance(value, list) and len(value) == len(written) else [None] * len(written)
        return [
            _expand_path_templates(item, its_value, known) for item, its_value in zip(written, values, strict=False)
        ]
    if not isinstance(written, str):
        return written
    if isinstance(value, str) and is_site_file(OPTION.sub("", value)):
        return value

    def path_or_template(found: re.Match[str]) -> str:
        start = host_variables.evaluate_variables(known, (found["name"],)).get(found["name"])
        exists = isinstance(start, str) and is_site_file(start + found["rest"])
        return f"{start}{found['rest']}" if exists else found[0]

    return _BELOW_VARIABLE.sub(path_or_template, written)


def _mask_template(template: re.Match[str]) -> str:
    """Mask a template for path detection. An expression becomes part of an adjacent path; a statement does not."""
    return "_" if template[0].startswith("{{") else " "


def _list_programs(commands: t.Sequence[_CommandVariable]) -> list[dict[str, t.Any]]:
    """Return the programs that isolate nodes and redirect clients, and where each runs.

    :func:`_list_command_warnings` reports the programs that are omitted here.
    """
    found = []
    for command in commands:
        for name, is_packed in command.programs:
            program = {"variable": command.variable, "name": name, "host": command.runs_on, "is_packed": is_packed}
            is_gap = not name or (not is_packed and normalize_path(name) in command.immovable)
            if not is_gap and program not in found:
                found.append(program)
    return found


def _list_command_warnings(
    commands: t.Mapping[str, t.Sequence[_CommandVariable]], purposes: t.Mapping[str, t.Sequence[str]]
) -> list[str]:
    """Return a warning for each program that the kit cannot identify, and for each copy that it cannot use."""
    found = []
    for host, of_host in commands.items():
        for command in of_host:
            found += [
                (
                    f"{command.variable} uses {path} instead of the kit's copy, so the host running the kit needs that "
                    "file; to use the copy, pass the path as a separate argument, in a variable without !vault"
                )
                for path in command.immovable
            ]
            # A command that is meant for DR nodes may have variables that other hosts lack.
            applies = command.value is not None or "dr_node" in purposes[host]
            if applies and not all(name for name, _is_packed in command.programs):
                found.append(
                    f"the kit cannot determine which program {command.variable} runs, so it is not included; make its "
                    "path the first item of the command, and define the variables that the command uses"
                )
    return list(dict.fromkeys(found))


def _list_first_words(value: t.Any) -> list[str]:
    """Return the first word of a command, or of each step. A template for a whole command counts as one word."""
    if not isinstance(value, list):
        return []
    commands = [step.get("argv") for step in value if isinstance(step, dict)] or [value]
    return [str(argv[0] if isinstance(argv, list) else argv) for argv in commands if argv]


def _is_program(word: str) -> bool:
    """Return whether a command's first word is just a program name, and is therefore safe to show on the pages."""
    is_path_with_blanks = " " in word.strip() and site_commands.redact_program(word) == word
    return bool(_PROGRAM.fullmatch(word)) or is_path_with_blanks or is_site_file(word)


def _collect_host_data(
    hostvars: Hostvars,
    host: str,
    purposes: list[str],
    commands: t.Sequence[_CommandVariable],
    inventories: t.Sequence[str],
    files: _KitFiles,
) -> dict[str, t.Any]:
    """Return the kit's data for a host, and add the files referenced by its variables to ``files``."""
    known = hostvars[host]
    connection = known.get("__recovery_kit_connection") or {}
    # The kit sets these itself: settings missing from the inventory, and settings with controller paths.
    kit_variables = _select_extra_connection_settings(connection, known)
    ours, _broken = host_variables.read_dsm_variables(known)
    settings = {**kit_variables, **ours, **host_variables.read_variables(known, _CONNECTION)}

    for variable in FILES:
        if paths := _find_existing_files(settings.get(variable), inventories):
            files.add(paths)
            kit_variables[variable] = settings[variable]
    for command in commands:
        files.paths.update(command.immovable)
        if paths := command.movable:
            files.add(paths)
            kit_variables[command.variable] = command.for_kit
    kit_variables.update(_read_helper_variables(hostvars, host))

    asked = str(settings.get("ansible_host") or host)
    address = _find_address(asked, is_local=settings.get("ansible_connection") == "local")
    if address and address != asked:
        kit_variables["ansible_host"] = address
    has_key = bool(kit_variables.get("ansible_ssh_private_key_file"))
    has_password = any(settings.get(variable) for variable in _PASSWORDS)
    return {
        "name": host,
        "address": address,
        "asked": asked,
        "port": str(known.get("ansible_port") or connection.get("ansible_port") or ""),
        "user": str(known.get("ansible_user") or connection.get("ansible_user") or ""),
        "used_as": purposes,
        "keys": run_state.read_record(HostKeys, host).text.splitlines(),
        "variables": kit_variables,
        "logs_in": has_key or has_password,
    }


def _select_extra_connection_settings(
    connection: t.Mapping[str, t.Any], known: t.Mapping[str, t.Any]
) -> dict[str, t.Any]:
    """Return the connection settings that this run used for a host but that are not among the host's variables."""
    return {
        key: value
        for key, value in connection.items()
        if value and not host_variables.read_variables(known, (key,)).get(key)
    }


def _find_command_host(variable: str, settings: t.Mapping[str, t.Any]) -> str:
    """Return the host on which a variable's command runs. SSH options always apply on the controller."""
    if not variable.startswith("dsm_"):
        return "localhost"
    own_host = settings.get(_ELSEWHERE.get(variable, "dsm_isolate_host"))
    return str(own_host or settings.get("dsm_control_host") or "localhost")


def _find_address(name: str, is_local: bool) -> str:
    """Return a host's address, or "" if its name cannot be resolved. Local connections are not resolved."""
    if address := names.parse_address(name):
        return address
    return name if is_local else _resolve_name(name)


def _build_login_notes(hosts: t.Sequence[t.Mapping[str, t.Any]]) -> dict[str, t.Any]:
    """Return a description of how the kit logs in to the hosts, and notes for the operator who builds it."""
    without = [str(host["name"]) for host in hosts if not host["logs_in"]]
    unresolved = [str(host["asked"]) for host in hosts if not host["address"]]
    notes = []
    if unresolved:
        notes.append(
            f"no address is known for {', '.join(unresolved)}; set ansible_host to an IP address, because the kit "
            "cannot rely on DNS"
        )
    if not without:
        return {"login": "The kit has the SSH keys or passwords of all hosts.", "notes": notes}
    who = "any host" if len(without) == len(hosts) else ", ".join(without)
    notes.append(f"the kit has no SSH key for {who}; set ansible_ssh_private_key_file, or bring a key to the recovery")
    return {
        "login": (
            f"The kit has **no SSH key for {who}**. Bring an authorised key, and either load it with `ssh-add` or "
            "add `--private-key FILE` to each command."
        ),
        "notes": notes,
    }


def _find_existing_files(given: t.Any, inventories: t.Sequence[str]) -> dict[str, str]:
    """Return the absolute paths of the existing files that a variable refers to, keyed by path as written."""
    if not given:
        return {}
    texts = given if isinstance(given, (list, tuple)) else [given]
    paths = {str(text): controller_files.find_controller_file(text, inventories) for text in texts}
    return {text: normalize_path(path) for text, path in paths.items() if os.path.exists(path)}


def _resolve_name(name: str) -> str:
    return (local_node.resolve_host_name(name) or [""])[0]
