# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Collects what a recovery kit needs for isolation and redirection task files, and reports what it cannot include.

The variables are not changed, and remain encrypted if they use a vault. A run from the kit finds the copies through
``task_files.py``.
"""

from __future__ import annotations

import os
import re
import typing as t

from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils._base import names
from .._common import site_task_files
from .._redirect import task_files
from .._settings import host_variables
from . import kit_collections
from .kit_values import find_named_files, list_strings, normalize_path, read_raw_variable, read_variable_as_written

Hostvars = t.Mapping[str, t.Mapping[str, t.Any]]

_STEPS = ("dsm_open_service_steps", "dsm_home_service_steps")
_CONTROLLER = ("localhost", "127.0.0.1", "::1")
#: Variables of a host that name plugins
_PLUGINS_OF_HOST = ("ansible_connection", "ansible_network_os", "ansible_become_method")
_BUILTIN = re.compile(r"^ansible\.(builtin|legacy)\.")
#: Modules that read a file on the controller, and the argument that names it
_READ_FILES = {"template": "src", "copy": "src", "unarchive": "src", "script": "cmd", "include_vars": "dir"}
_LOOKUP_OF_FILE = re.compile(
    r"""\b(?:lookup|query|q)\(\s*["'](?:ansible\.builtin\.)?(?:file|template|unvault)["']\s*,\s*([^,)]+)"""
)
#: Templates that evaluate to a different path on another controller
_OF_THIS_CONTROLLER = re.compile(r"\b(lookup|query|q)\(|playbook_dir|ansible_config_file")


class _TaskFileStep(t.NamedTuple):
    """A task file step, as configured for one host."""

    variable: str
    #: a built-in step, ``firewall``, or a file path
    name: str
    settings: t.Mapping[str, t.Any]

    @property
    def kind(self) -> t.Literal["own", "ready", "firewall", "by_hand"]:
        if self.variable == site_task_files.ISOLATION:
            return "firewall" if self.name == site_task_files.FIREWALL else "own"
        if self.name == site_task_files.BY_HAND:
            return "by_hand"
        return "ready" if self.name in site_task_files.READY else "own"


class TaskFileNeeds:
    """The requirements of a site's steps. They appear on unencrypted pages, so they do not include step settings."""

    def __init__(self, hostvars: Hostvars, inventories: t.Sequence[str]) -> None:
        #: the hosts of the inventory that tasks are delegated to
        self.hosts: list[str] = []
        #: a warning for each item that the kit cannot include
        self.gaps: list[str] = []
        #: the steps that the kit can run
        self.steps: list[dict[str, str]] = []
        self._hostvars = hostvars
        self._inventories = inventories
        self._seen: list[_TaskFileStep] = []
        #: the real path of each custom task file, keyed by its name in a variable
        self._names: dict[str, str] = {}
        #: the task files and their includes, each with the absolute paths that it includes
        self._files: dict[str, list[str]] = {}
        self._collections: dict[str, str] = {}
        self._packages: set[str] = set()

    def as_dict(self) -> dict[str, t.Any]:
        return {
            "names": self._names,
            "files": self._files,
            "collections": self._collections,
            "packages": sorted(self._packages),
        }

    def add(self, variable: str, hosts: t.Iterable[str]) -> None:
        """Add the requirements of a variable on these hosts."""
        written = {host: read_variable_as_written(self._hostvars, host, variable) for host in hosts}
        values = {host: host_variables.evaluate_variables(self._hostvars[host], (variable,)) for host in written}
        # A setting may have a variable that only DR nodes define, or only a recovery.
        understood = [written[host] for host in written if values[host]]
        for host, text in written.items():
            if values[host]:
                self._add_value(variable, values[host][variable], text)
            elif text not in understood and read_raw_variable(self._hostvars, host, variable) is not None:
                self._add_unevaluated(variable, text)

    def _add_value(self, variable: str, value: t.Any, written: t.Any) -> None:
        for step in _list_steps(variable, value):
            if step not in self._seen:
                self._seen.append(step)
                self._add_step(step, written)
                self._add_plugins(variable, kit_collections.list_used_plugins((), list_strings(written)), is_own=True)
        for step in _list_steps(variable, written):
            if "{{" in step.name and _OF_THIS_CONTROLLER.search(step.name):
                self._warn(
                    f"{step.name} in {variable} has a different path on another host, so the kit cannot find its "
                    "copy; use a path relative to the inventory"
                )

    def _add_unevaluated(self, variable: str, written: t.Any) -> None:
        """Add the steps that have a literal name. If the variable is in a locked vault, no steps can be determined."""
        if written is None or any("{{" in step.name for step in _list_steps(variable, written)):
            self._warn(
                f"the kit cannot determine which task files {variable} refers to, so they are not included; supply "
                "all vault passwords to this run, and define the variables that it uses"
            )
        else:
            self._add_value(variable, written, written)

    def _add_step(self, step: _TaskFileStep, written: t.Any) -> None:
        try:
            if step.kind == "own":
                self._add_own(step, written)
            elif step.kind == "ready":
                self._add_ready(step)
        except task_files.UnusableTaskFileError as error:
            self._warn(f"the kit cannot run {step.name} in {step.variable}: {error}; correct the file")
            return
        listed = {"variable": step.variable, "name": step.name, "kind": step.kind}
        if listed not in self.steps:
            self.steps.append(listed)

    def _add_ready(self, step: _TaskFileStep) -> None:
        if package := site_task_files.READY[step.name].package:
            self._packages.add(package)
        for host in names.parse_item_list(step.settings.get("hosts")):
            self._add_host(step.name, str(host))
        for file in task_files.scan_task_file(task_files.find_task_file(step.name)).files:
            self._add_plugins(step.name, _list_plugins_in_file(file), is_own=False)

    def _add_own(self, step: _TaskFileStep, written: t.Any) -> None:
        is_isolation = step.variable == site_task_files.ISOLATION
        path = (task_files.find_isolation_file if is_isolation else task_files.find_task_file)(
            step.name, self._inventories
        )
        path = normalize_path(path) if os.path.exists(path) else path
        files = task_files.scan_task_file(path).files
        self._names[step.name] = path
        for file in files:
            if file not in self._files:
                self._add_file(file)
        for text, file in find_named_files(step.settings).items():
            if not self._moves_with_inventory(file) or text in list_strings(written):
                self._lacks(f"{text}, which the settings of {step.name} refer to")

    def _moves_with_inventory(self, file: str) -> bool:
        return any(file.startswith(f"{normalize_path(source)}/") for source in self._inventories)

    def _add_file(self, file: str) -> None:
        """Add one of the site's custom task files."""
        self._files[file] = []
        shown, document = os.path.basename(file), task_files.load_task_file(file)
        for module, arguments in task_files.list_task_actions(file):
            self._add_action(file, _BUILTIN.sub("", module), arguments)
            if kit_collections.is_outside_collections(module):
                self._warn(f"the kit does not include the module {module} used by {shown}; move it into a collection")
        for text in list_strings(document):
            for name in _LOOKUP_OF_FILE.findall(text):
                self._lacks(f"{name.strip()}, which {shown} reads")
        for host in list_strings(_list_keyword_values("delegate_to", document)):
            self._add_host(shown, host)
        self._add_plugins(shown, _list_plugins_in_file(file), is_own=True)

    def _add_action(self, file: str, module: str, arguments: t.Any) -> None:
        """Add the controller file that a task reads, or warn that the kit does not include it."""
        shown = os.path.basename(file)
        if module in ("include_tasks", "import_tasks"):
            name = _read_argument(arguments, "file")
            if "{{" in name:
                self._warn(f"the kit does not include {name}, which {shown} includes; include it by a fixed name")
            elif os.path.isabs(name):
                self._files[file].append(name)
        elif module in ("include_role", "import_role"):
            name = _read_argument(arguments, "name")
            if "{{" in name or not kit_collections.find_collection_directory(
                kit_collections.parse_collection_name(name)
            ):
                self._warn(
                    f"the kit does not include the role {name} used by {shown}; use a role from an installed collection"
                )
        elif module == "include_vars" and (name := _read_argument(arguments, "file")):
            self._add_variables(file, name)
        elif name := _find_input_file(module, arguments):
            self._lacks(f"{name}, which {shown} reads")

    def _add_variables(self, file: str, name: str) -> None:
        places = [os.path.normpath(os.path.join(os.path.dirname(file), below, name)) for below in ("vars", "")]
        path = next(filter(os.path.isfile, places), "")
        if not path:
            self._lacks(f"{name}, which {os.path.basename(file)} reads")
            return
        self._files.setdefault(path, [])
        if os.path.isabs(name):
            self._files[file].append(name)

    def _add_host(self, user: str, host: str) -> None:
        # The nodes in dsm_step are already in the kit.
        if host in (*_CONTROLLER, *self.hosts) or re.search(r"dsm_step\.(nodes|leaving)|inventory_hostname", host):
            return
        if "{{" in host or host not in self._hostvars:
            remedy = "use a literal host name" if "{{" in host else "add it to the inventory"
            self._warn(f"the kit may lack the address and the SSH host key of {host}, which {user} uses; {remedy}")
            return
        self.hosts.append(host)
        plugins = list_strings(host_variables.evaluate_variables(self._hostvars[host], _PLUGINS_OF_HOST))
        self._add_plugins(f"the host {host}", kit_collections.list_used_plugins((), plugins), is_own=True)

    def _add_plugins(self, user: str, plugins: t.Sequence[str], is_own: bool) -> None:
        """Add the collections that provide these plugins. The kit pins Python libraries only for built-in steps."""
        collections = kit_collections.locate_needed_collections(map(kit_collections.parse_collection_name, plugins))
        for collection, directory in collections.items():
            if directory:
                self._collections[collection] = directory
            else:
                self._warn(
                    f"the kit does not include {collection}, which {user} requires; install it on the controller that "
                    f"builds the kit: ansible-galaxy collection install {collection}"
                )
        libraries = (
            [library for plugin in plugins for library in kit_collections.list_required_libraries(plugin)]
            if is_own
            else []
        )
        if libraries:
            self._warn(
                f"the kit does not include the requirements of the plugins used by {user}: "
                f"{', '.join(dict.fromkeys(libraries))}; install them on the host that runs the kit"
            )

    def _lacks(self, what: str) -> None:
        self._warn(f"the kit does not include {what}; move its contents into the tasks or into a variable")

    def _warn(self, gap: str) -> None:
        if gap not in self.gaps:
            self.gaps.append(gap)


def collect_task_file_needs(
    hostvars: Hostvars, hosts: t.Collection[str], inventories: t.Sequence[str]
) -> TaskFileNeeds:
    """Return the requirements of these hosts' task files."""
    found = TaskFileNeeds(hostvars, inventories)
    for variable in (site_task_files.ISOLATION, *_STEPS):
        found.add(variable, hosts)
    return found


def list_delegate_hosts(
    hostvars: Hostvars, groups: t.Mapping[str, t.Sequence[str]], wanted: t.Sequence[str], inventories: t.Sequence[str]
) -> list[str]:
    """Return the delegation targets of the task files used by hosts in the ``wanted`` groups."""
    hosts = dict.fromkeys(host for group in wanted for host in groups.get(group, ()) if host in hostvars)
    return collect_task_file_needs(hostvars, hosts, inventories).hosts


def _list_steps(variable: str, value: t.Any) -> list[_TaskFileStep]:
    if variable == site_task_files.ISOLATION:
        return [_TaskFileStep(variable, value.strip(), {})] if isinstance(value, str) and value.strip() else []
    listed = site_task_files.select_task_file_steps(value)
    return [
        _TaskFileStep(variable, str(step["tasks"]).strip(), site_task_files.read_step_settings(step)) for step in listed
    ]


def _list_plugins_in_file(file: str) -> list[str]:
    """Return the modules, roles, lookups and filters from other collections that a file refers to."""
    document = task_files.load_task_file(file)
    modules = [module for module, _arguments in task_files.list_task_actions(file)]
    loops = [key for key, _value in _walk_entries(document) if key.startswith("with_")]
    listed = list_strings(_list_keyword_values("collections", document))
    searched = [f"{collection}.{module}" for collection in listed for module in modules]
    return kit_collections.list_used_plugins(modules, [*list_strings(document), *loops, *searched])


def _walk_entries(value: t.Any) -> t.Iterator[tuple[str, t.Any]]:
    """Yield the key-value pairs of nested dictionaries."""
    if isinstance(value, dict):
        yield from value.items()
    inner = value.values() if isinstance(value, dict) else value if isinstance(value, list) else ()
    for item in inner:
        yield from _walk_entries(item)


def _list_keyword_values(keyword: str, document: t.Any) -> list[t.Any]:
    return [value for key, value in _walk_entries(document) if key == keyword]


def _read_argument(arguments: t.Any, name: str) -> str:
    """Return a module argument from a dictionary or ``name=value`` syntax, or the module's free-form argument."""
    if isinstance(arguments, dict):
        return str(arguments.get(name) or "")
    given = re.search(rf"\b{name}=((?:\{{\{{.*?\}}\}}|\S)+)", str(arguments))
    return given[1] if given else "" if re.match(r"\w+=", str(arguments)) else str(arguments)


def _find_input_file(module: str, arguments: t.Any) -> str:
    """Return the controller file that a task reads, or an empty string."""
    if module not in _READ_FILES or boolean(_read_argument(arguments, "remote_src"), strict=False):
        return ""
    name = _read_argument(arguments, _READ_FILES[module])
    # The arguments of a script may be secrets.
    return "".join(re.findall(r"^(?:\{\{.*?\}\}|\S)+", name)) if module == "script" else name
