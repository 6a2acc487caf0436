# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""What a job can do: read its options and the settings, and query the host of its task."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible import constants, template
from ansible.errors import AnsibleError, AnsibleUndefinedVariable
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ...module_utils._base.errors import DsmError, Refused
from ...module_utils._base.problems import Problem
from ...module_utils._base.reasons import parse_accepted_codes
from ...module_utils._base.settings import variables as settings_table
from .._common import host_access
from .._inventory.site_hosts import SiteHosts
from .._plan.observe.host_reports import Result
from .._settings import controller_files, duration_settings, host_variables, role_options
from . import ssh_arguments
from .module_call import CallOptions, ModuleCall, build_silence_result, diagnose_error
from .running_task import Data, RunningTask

if t.TYPE_CHECKING:
    from _typeshed import DataclassInstance

Options = t.TypeVar("Options", bound="DataclassInstance")

#: The types that a field of a job's options can have, and their argument specifications
OPTION_TYPES = {
    "str": {"type": "str"},
    "bool": {"type": "bool"},
    "float": {"type": "float"},
    "Result": {"type": "dict"},
    "t.Sequence[str]": {"type": "list", "elements": "str"},
    "t.Sequence[Result]": {"type": "list", "elements": "dict"},
}
#: The keys of a module's result that are meant for Ansible, such as a discovered interpreter
_FOR_ANSIBLE = ("ansible_facts", "warnings", "deprecations")
#: Since ansible-core 2.19, only a string with this mark is evaluated.
_trust = getattr(template, "trust_as_template", str)


def build_option_spec(kind: type[DataclassInstance]) -> dict[str, dict[str, str]]:
    """Return the argument specification for a dataclass of options."""
    return {field.name: OPTION_TYPES[str(field.type).removesuffix(" | None")] for field in dataclasses.fields(kind)}


def omit_unset(**arguments: object) -> Data:
    """Return the arguments that have a value, so that the module's defaults apply to the others."""
    return {name: value for name, value in arguments.items() if value}


def as_value(result: Result) -> Data:
    """Return a module's result in a form that a job can return without failing itself."""
    return {**{key: value for key, value in result.items() if key not in ("exception", "diff")}, "failed": False}


def as_list(value: t.Any) -> list[t.Any]:
    """Return the value of a list option, for which Ansible also accepts a single string."""
    if not value:
        return []
    return list(value) if isinstance(value, (list, tuple)) else [value]


class QueryFailed(Exception):
    """A module that a job depends on has failed. The job fails with the module's result."""

    def __init__(self, result: Result) -> None:
        super().__init__(result.get("msg"))
        self.result = result


class EvaluatedVariables(t.Mapping[str, t.Any]):
    """Some of a task's variables. Each is evaluated when it is read, as in a template."""

    def __init__(self, task: RunningTask, names: t.Collection[str]) -> None:
        self._task = task
        self._names = names

    def __getitem__(self, name: str) -> t.Any:
        if name not in self._names:
            raise KeyError(name)
        return self._task.read_variable(name)

    def __contains__(self, name: object) -> bool:
        return name in self._names

    def __iter__(self) -> t.Iterator[str]:
        return iter(self._names)

    def __len__(self) -> int:
        return len(self._names)


class JobTask(RunningTask):
    """The task of a job."""

    def __init__(self, *parts: t.Any) -> None:
        super().__init__(*parts)
        self.site = SiteHosts(self.variables, self.settings)
        #: What the modules have told Ansible, and whether the target has responded to the latest query
        self.passed_on: Data = {}
        self.access: Data = {}

    @property
    def hostvars(self) -> t.Mapping[str, Result]:
        return t.cast("t.Mapping[str, Result]", self.variables["hostvars"])

    @property
    def groups(self) -> t.Mapping[str, t.Sequence[str]]:
        return t.cast("t.Mapping[str, t.Sequence[str]]", self.variables["groups"])

    @property
    def play_hosts(self) -> list[str]:
        """The hosts of the play that ``--limit`` includes, even if they have failed."""
        return list(self.variables["ansible_play_hosts_all"])

    @property
    def remaining_hosts(self) -> list[str]:
        """The hosts of the play that have not failed."""
        return list(self.variables["ansible_play_hosts"])

    @property
    def accepted(self) -> list[str]:
        """The run's overrides."""
        return list(parse_accepted_codes(self.setting("dsm_accept")))

    @property
    def api_ca(self) -> str:
        """The path of ``dsm_api_ca`` on the controller, or ""."""
        return self.find_controller_file(self.setting("dsm_api_ca"))

    @property
    def variable_names(self) -> list[str]:
        """The names of the task's variables, except for the private ones."""
        return [str(name) for name in self.variables if not name.startswith("__")]

    def find_controller_file(self, path: str) -> str:
        """Return the location of a file on the controller. A relative path starts next to the inventory."""
        return controller_files.find_controller_file(path, self.inventory_sources)

    def read_options(self, kind: type[Options]) -> Options:
        """Return the task's arguments as a dataclass. A null value, or an empty string in a list, is omitted."""
        spec = build_option_spec(kind)
        given = {name: value for name, value in self.definition.args.items() if value is not None}
        checked = ArgumentSpecValidator(spec).validate(given)
        if checked.error_messages:
            remedy = f"See ansible-doc {self.definition.action}."
            reasons = [Problem("BAD_ARGUMENT", text, remedy) for text in checked.error_messages]
            raise Refused("The module arguments are invalid.", "BAD_ARGUMENTS", reasons=reasons)
        values = {name: checked.validated_parameters[name] for name in given}
        lists = {name: list(filter(None, values[name])) for name in given if spec[name].get("elements") == "str"}
        return kind(**{**values, **lists})

    def setting(self, name: str, host: str | None = None, anywhere: bool = False) -> t.Any:
        """Return a setting as the ``_setting`` filter does. A value that refers to an undefined variable is unset."""
        try:
            return self.settings.value_for(host, name, anywhere)
        except AnsibleUndefinedVariable:
            return settings_table.find_variable_default(name)

    def option(self, name: str) -> t.Any:
        """Return a role's option as the ``_option`` filter does."""
        return role_options.read_option(self.variables, name, self.evaluate)

    def seconds(self, name: str) -> float:
        """Return a setting or a role's option in seconds, or 0 if it is empty. An invalid duration is refused."""
        value = self.setting(name) if name in settings_table.BY_NAME else self.option(name)
        return duration_settings.parse_durations({name: value}, self.variables)[name]

    def read_plain_variables(self, names: t.Collection[str]) -> dict[str, t.Any]:
        """Return the variables that are set and readable, without converting them to their types."""
        known = EvaluatedVariables(self, [name for name in names if name in self.variables])
        return host_variables.evaluate_variables(known, names)

    def derived_setting(self, name: str) -> t.Any:
        """Return a setting whose value may be derived from ``dsm_backup``. See :meth:`evaluate_lazily`."""
        return self.evaluate_lazily(f"'{name}' | kmsops.fortanix_dsm._setting")

    def evaluate_lazily(self, expression: str) -> t.Any:
        """Evaluate a filter that reads only a part of ``dsm_backup``, whose password may be in a locked vault.

        Outside a template, Ansible evaluates a variable as a whole or not at all.
        """
        return self.evaluate(_trust("{{ " + expression + " }}"))

    def query(self, module: str, arguments: t.Mapping[str, object], options: CallOptions | None = None) -> Data:
        """Return the result of one of the collection's modules. A host that cannot be queried has ``no_response``."""
        return self.run_call(ModuleCall(self, module, arguments, options or CallOptions()))

    def ask(self, module: str, arguments: t.Mapping[str, object], options: CallOptions | None = None) -> Data:
        """Return :meth:`query` for a host that the job needs. If it is unreachable, so is the task."""
        result = ModuleCall(self, module, arguments, options or CallOptions()).run()
        self.note_access(result)
        return result

    def require(self, module: str, arguments: t.Mapping[str, object], options: CallOptions | None = None) -> Data:
        """Return :meth:`ask` for a module without whose result the job fails."""
        result = self.ask(module, arguments, options)
        if result.get("failed"):
            raise QueryFailed(result)
        return result

    def run_call(self, call: ModuleCall) -> Data:
        try:
            result = call.run()
        except AnsibleError as error:
            result = build_silence_result(self.target, diagnose_error(error))
        self.note_access(result)
        return result

    def note_access(self, result: Result) -> None:
        """Tell the summary whether the target has responded."""
        if result.get("no_response"):
            self.access = {key: result[key] for key in ("no_response", "access", "msg")}
        elif not host_access.diagnose_result(result) and not result.get("skipped"):
            self.access = {"has_responded": True}

    def try_query(self, module: str, build_arguments: t.Callable[[], Result], options: CallOptions) -> Data:
        """Return :meth:`query` for a result that the run can do without, even if its settings are unreadable."""
        try:
            return self.query(module, build_arguments(), options)
        except (DsmError, *host_variables.FAILURES) as error:
            return {"failed": True, "msg": str(error)}

    def run_program(self, *argv: str, stdin: str = "") -> Data:
        """Return the result of a program that only reads. It also runs in check mode."""
        ssh_arguments.add_ssh_arguments(self.connection, ssh_arguments.KEEP_ALIVE)
        ssh_arguments.allow_time_for_jump_host(self.connection)
        return self.execute_module("ansible.legacy.command", {"argv": list(argv), "stdin": stdin}, is_preview=False)

    def read_file(self, path: str) -> Data:
        """Return the result of ``slurp``, which has no ``content`` if the file cannot be read."""
        return self.execute_module("ansible.legacy.slurp", {"src": path}, self.is_preview)

    def examine_file(self, path: str, **options: object) -> Data:
        """Return the result of ``stat``, without the details that take time."""
        arguments = {"path": path, "get_checksum": False, "get_attributes": False, "get_mime": False, **options}
        return self.execute_module("ansible.legacy.stat", arguments, self.is_preview)

    def execute_module(
        self, module: str, arguments: Data, is_preview: bool, python: str = "", async_seconds: int = 0
    ) -> Data:
        # A job turns no_log off to show its messages. That must not let its modules write to the host's log.
        no_log = self.definition.no_log
        self.definition.no_log = bool(no_log or constants.DEFAULT_NO_LOG or self.definition.get_play().no_log)
        try:
            result = super().execute_module(module, arguments, is_preview, python, async_seconds)
        finally:
            self.definition.no_log = no_log
        # It repeats the arguments, which may be secrets.
        result.pop("invocation", None)
        for key in _FOR_ANSIBLE:
            if value := result.pop(key, None):
                is_list = isinstance(value, list)
                self.passed_on[key] = [*self.passed_on.get(key, ()), *value] if is_list else value
        return result
