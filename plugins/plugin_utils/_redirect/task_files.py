# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds and reads the task files that isolate nodes and redirect clients.

Including a file with an unknown module aborts the whole run, and ``rescue`` cannot catch the error. Each file is
therefore checked before the first step.
"""

from __future__ import annotations

import functools
import importlib.util
import json
import os
import re
import shlex
import sys
import typing as t
from pathlib import Path

import yaml
from ansible.errors import AnsibleError
from ansible.playbook.task import Task
from ansible.plugins.loader import action_loader, module_loader

from ...module_utils._base.problems import Problem, Problems
from ...module_utils._base.process.site_commands import redact_secrets
from .._common import site_task_files
from .._common.failures import list_failed_items
from .._output.failed_commands import describe_cause, is_hidden
from .._output.masked_secrets import mask_secrets
from .._settings import controller_files, entry_checks

Data = t.Mapping[str, t.Any]

READY_FILES = Path(__file__).parents[3] / "roles" / "carry_out" / "tasks" / "redirect"
#: Where a recovery kit lists its copies of task files, below the directory in ``DSM_KIT_OPENED``
_COPIES_OF_KIT = "site/.task-files.json"
_OF_CORE = {"ansible.builtin", "ansible.legacy"}
_BLOCKS = ("block", "rescue", "always")
_INCLUDE = re.compile(r"(ansible\.(builtin|legacy)\.)?(include|import)_tasks")
_META = re.compile(r"(ansible\.(builtin|legacy)\.)?meta")
#: These ``meta`` tasks also skip the remaining steps of the role that includes the file, and its clean-up.
_ENDING = re.compile(r"\bend_(?:batch|host|play|role)\b")
#: The argument of an include in the form ``file=NAME``, with or without quotes
_FILE_ARGUMENT = re.compile(r"""(?:^|\s)file=(?:"([^"]*)"|'([^']*)'|(\S+))""")
#: Modules of ansible-core that check mode skips
_SKIPPED = re.compile(r"(ansible\.(builtin|legacy)\.)?(command|expect|raw|script|shell|uri)")
_SECRET_NAME = re.compile(r"secret|token|pass|pwd|auth|(^|_)key$", re.IGNORECASE)


class UnusableTaskFileError(Exception):
    """A file is not a valid task list. The message never quotes the file, which may contain secrets."""


class TaskFileContents(t.NamedTuple):
    """The files and modules that a task file needs."""

    #: the file itself, and those that it includes by a fixed name
    files: list[str]
    #: as its tasks name them
    modules: list[str]
    #: the name of a file, and a ``meta`` task in it that ends the run early
    endings: list[tuple[str, str]]


def find_task_file(name: t.Any, inventories: t.Iterable[str] = ()) -> str:
    """Return the path of a bundled or user-supplied task file."""
    name = str(name).strip()
    return str(READY_FILES / f"{name}.yml") if name in site_task_files.READY else _find_own_file(name, inventories)


def find_isolation_file(isolation: t.Any, inventories: t.Iterable[str] = ()) -> str:
    """Return the path of the task file in ``dsm_isolation``, or an empty string if it does not specify one."""
    return _find_own_file(site_task_files.read_isolation_file_name({site_task_files.ISOLATION: isolation}), inventories)


def _find_own_file(name: str, inventories: t.Iterable[str]) -> str:
    return _find_copy_in_kit(name) or controller_files.find_controller_file(name, inventories)


def _find_copy_in_kit(name: str) -> str:
    """Return the recovery kit's copy of a file, or an empty string if the run is not using a kit that contains it.

    The kit cannot rewrite the path in the variable, because the variable may be encrypted or contain secrets.
    """
    opened = os.environ.get("DSM_KIT_OPENED")
    if not name or not opened or not Path(opened, _COPIES_OF_KIT).is_file():
        return ""
    copies = json.loads(Path(opened, _COPIES_OF_KIT).read_bytes())
    by_place = copies["by_place"].get(os.path.relpath(name, opened)) if os.path.isabs(name) else None
    copy = copies["by_name"].get(name) or by_place
    return os.path.join(opened, copy) if copy else ""


def scan_task_file(path: str) -> TaskFileContents:
    """Read a task file and the files that it includes. Raises :class:`UnusableTaskFileError`."""
    files = [path]
    modules: list[str] = []
    endings: list[tuple[str, str]] = []
    unread = [path]
    while unread:
        file = unread.pop(0)
        for task in _walk_tasks(load_task_file(file)):
            for module, arguments in _list_actions(task):
                modules.append(module)
                if _META.fullmatch(module):
                    endings += [(file, ending) for ending in _ENDING.findall(str(arguments))]
                included = _find_included_file(file, arguments) if _INCLUDE.fullmatch(module) else ""
                if included and included not in files:
                    files.append(included)
                    unread.append(included)
    return TaskFileContents(files, list(dict.fromkeys(modules)), list(dict.fromkeys(endings)))


def notifies_handlers(steps: t.Any, inventories: t.Sequence[str]) -> bool:
    """Return whether a task file of these steps notifies a handler. An unusable file is reported elsewhere."""
    paths = [find_task_file(step["tasks"], inventories) for step in site_task_files.select_automatic_steps(steps)]
    try:
        files = [file for path in paths for file in scan_task_file(path).files]
        return any(_has_notify(load_task_file(file)) for file in files)
    except UnusableTaskFileError:
        return False


def _has_notify(listed: t.Any) -> bool:
    """Return whether a task or a block in a list has the ``notify`` keyword."""
    entries = [entry for entry in listed if isinstance(entry, dict)] if isinstance(listed, list) else []
    return any("notify" in entry or any(_has_notify(entry.get(part)) for part in _BLOCKS) for entry in entries)


def list_task_actions(path: str) -> list[tuple[str, t.Any]]:
    """Return the module and the arguments of each task in one file. Raises :class:`UnusableTaskFileError`."""
    return [action for task in _walk_tasks(load_task_file(path)) for action in _list_actions(task)]


def load_task_file(path: str) -> list[t.Any]:
    """Load one task file as plain lists, dictionaries and strings. Raises :class:`UnusableTaskFileError`."""
    try:
        # This loader takes tags such as !vault for text.
        tasks = yaml.load(Path(path).read_bytes(), Loader=yaml.BaseLoader)
    except FileNotFoundError:
        raise UnusableTaskFileError(f"{path} does not exist") from None
    except OSError as error:
        raise UnusableTaskFileError(f"{path} cannot be read: {error.strerror}") from None
    except yaml.YAMLError as error:
        mark = getattr(error, "problem_mark", None)
        raise UnusableTaskFileError(f"{path} is not valid YAML{f' in line {mark.line + 1}' if mark else ''}") from None
    if isinstance(tasks, str) and tasks.startswith("$ANSIBLE_VAULT"):
        raise UnusableTaskFileError(f"{path} is encrypted; decrypt it and move its secrets to vault variables")
    if not tasks or not isinstance(tasks, list) or not all(isinstance(task, dict) for task in tasks):
        raise UnusableTaskFileError(f"{path} is not a list of tasks")
    if any("hosts" in task or "import_playbook" in task for task in tasks):
        raise UnusableTaskFileError(f"{path} is a playbook, not a list of tasks")
    return tasks


def _walk_tasks(listed: t.Any) -> t.Iterator[Data]:
    """Yield the tasks in a list, including tasks nested in blocks."""
    for task in listed if isinstance(listed, list) else ():
        if isinstance(task, dict) and "block" in task:
            yield from (inner for part in _BLOCKS for inner in _walk_tasks(task.get(part)))
        elif isinstance(task, dict):
            yield task


def _list_actions(task: Data) -> t.Iterator[tuple[str, t.Any]]:
    """Yield a task's keys and values, skipping Ansible keywords."""
    for key, value in task.items():
        if key in ("action", "local_action"):
            named = value.get("module", "") if isinstance(value, dict) else str(value)
            for module in named.split()[:1]:
                if "{{" not in module:
                    yield module, value if _META.fullmatch(module) else {}
        elif key not in (*Task.fattributes, "async", "<<") and not key.startswith("with_"):
            yield key, value


def _find_included_file(including: str, arguments: t.Any) -> str:
    """Return the file that a task includes, or an empty string if its name is only known at run time."""
    name = str(arguments.get("file", "") if isinstance(arguments, dict) else arguments).strip()
    if not name or "{{" in name:
        return ""
    if isinstance(arguments, str) and (named := _FILE_ARGUMENT.search(name)):
        name = "".join(named.groups(""))
    return os.path.normpath(os.path.join(os.path.dirname(including), name))


def check_task_files(variable: str, value: t.Any, inventories: t.Sequence[str]) -> list[Problem]:
    """Return the reasons why the task files in ``dsm_isolation`` or a steps variable could not run on this
    controller.
    """
    if variable == site_task_files.ISOLATION:
        path = find_isolation_file(value, inventories)
        return _check_file(variable, path, site_task_files.FIREWALL) if path else []
    reasons = entry_checks.check_task_step_keys(variable, value)
    for step in site_task_files.select_automatic_steps(value):
        reasons += _check_file(variable, find_task_file(step["tasks"], inventories), ", ".join(site_task_files.READY))
        reasons += _check_library(variable, str(step["tasks"]))
    return list(dict.fromkeys(reasons))


def _check_file(variable: str, path: str, instead: str) -> list[Problem]:
    try:
        contents = scan_task_file(path)
    except UnusableTaskFileError as error:
        return Problems.of("STEPS_INVALID", f"{variable}: {error}", f"specify an Ansible task file, or {instead}")
    missing, removed = [], Problems()
    for module in contents.modules:
        try:
            if not _is_known_module(module):
                missing.append(module)
        except AnsibleError as error:
            said = " ".join(str(error).split()).rstrip(".")
            message = f"{variable}: {os.path.basename(path)} uses {module}, which Ansible rejects: {said}"
            removed.add("STEPS_INVALID", message, "replace that module")
    endings = [_explain_ending(variable, file, ending) for file, ending in contents.endings]
    return [*removed, *_explain_missing_modules(variable, path, missing), *endings]


def _explain_ending(variable: str, path: str, ending: str) -> Problem:
    message = f"{variable}: {os.path.basename(path)} uses meta: {ending}, which would skip the run's remaining steps"
    return Problem("STEPS_END_RUN", message, "remove that task, and put the tasks that it skips in a block with when")


def _explain_missing_modules(variable: str, path: str, missing: t.Sequence[str]) -> list[Problem]:
    if not missing:
        return []
    collections = sorted({".".join(module.split(".")[:2]) for module in missing if module.count(".") > 1} - _OF_CORE)
    install = f"ansible-galaxy collection install {' '.join(collections)}"
    return Problems.of(
        "STEPS_INVALID",
        f"{variable}: {os.path.basename(path)} uses {', '.join(missing)}, which Ansible cannot find on this controller",
        f"run {install}" if collections else "correct the module names, using fully qualified names",
    )


@functools.cache
def _is_known_module(module: str) -> bool:
    """Return whether Ansible can find a module. Raises :class:`AnsibleError` if the module has been removed."""
    return any(loader.find_plugin_with_context(module).resolved for loader in (module_loader, action_loader))


def _check_library(variable: str, name: str) -> list[Problem]:
    ready = site_task_files.READY.get(name)
    if not ready or not ready.library or importlib.util.find_spec(ready.library):
        return []
    message = f"{variable}: {name} requires {ready.package}, which is not installed in Ansible's Python environment"
    return Problems.of("STEPS_INVALID", message, _describe_installation(ready.package))


def _describe_installation(package: str) -> str:
    """Explain how to install a package for Ansible's Python. The pip on PATH may belong to another Python."""
    environment = Path(sys.prefix)
    is_of_pipx = environment.match("pipx/venvs/*") or (environment / "pipx_metadata.json").exists()
    if is_of_pipx:
        return f"install it alongside ansible-core: pipx inject {shlex.quote(environment.name)} {package}"
    with_pip = f"{shlex.quote(sys.executable)} -m pip install {package}"
    if sys.prefix == sys.base_prefix:
        return f"install it with your system's package manager, or with: {with_pip}"
    return f"install it alongside ansible-core: {with_pip}"


def list_unrehearsed_steps(steps: t.Any, inventories: t.Sequence[str]) -> site_task_files.RedirectFindings:
    """Return the parts of a site's steps that a rehearsal cannot test. Bundled task files report their own."""
    claims = []
    for number, step in enumerate(site_task_files.list_steps(steps), 1):
        kind = site_task_files.classify_redirect_step(step)
        if kind == "command":
            claims.append(f"that step {number} redirects clients: rehearsals do not run its command")
        elif kind == "hand":
            claims.append("manual client redirection, and how long it takes")
        elif str(step["tasks"]).strip() not in site_task_files.READY:
            claims.append(_describe_untried_file(find_task_file(step["tasks"], inventories)))
    return site_task_files.RedirectFindings(warnings=[], untried=claims, ttl=0)


def _describe_untried_file(path: str) -> str:
    skipped = ", ".join(filter(_SKIPPED.fullmatch, scan_task_file(path).modules))
    return (
        f"that {os.path.basename(path)} can make its changes: it ran in check mode, which skips "
        f"{skipped or 'modules that do not support it'}"
    )


def describe_task_failure(result: Data, task: Data, steps: t.Any) -> str:
    """Describe a failed task in one sentence, redacting any secrets from the steps' settings."""
    if not task:
        return "Ansible could not include a task file; see the error above."
    where = f"the task '{task.get('name') or task.get('action')}'"
    if is_hidden(result, task):
        return f"{where} failed, but no_log hides the reason."
    ends = list_failed_items(result) or [result]
    said = " ".join(dict.fromkeys(map(_read_task_words, ends)))
    settings = [
        setting
        for step in site_task_files.select_task_file_steps(steps)
        for setting in site_task_files.read_step_settings(step).items()
    ]
    secrets = [str(value).strip() for key, value in settings if _SECRET_NAME.search(str(key))]
    # Mask secrets first, because Ansible would not recognise a multi-line secret once its lines are joined.
    words = redact_secrets(mask_secrets(said), secrets).split()
    return f"{where} reported: {' '.join(words).rstrip('.') or 'nothing'}."


def _read_task_words(end: Data) -> str:
    return describe_cause(end) if "is_refusal" in end else f"{end.get('msg') or ''} {end.get('stderr') or ''}"
