# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the ``main()`` of a module in this process. Only the commands that it calls are fake."""

from __future__ import annotations

import importlib
import io
import json
import tempfile
from collections.abc import Callable, Mapping, Sequence
from contextlib import ExitStack, redirect_stderr, redirect_stdout, suppress
from dataclasses import dataclass, field, replace
from typing import Any
from unittest import mock

from ansible.module_utils import basic
from ansible.module_utils.common import warnings

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base import module as _module
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import CommandFailed
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.process import site_commands
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.process.runner import (
    CompletedCommand,
    OperationResult,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.process.site_commands import redact_secrets
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment import readiness_run
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.readiness_input import ReadinessInput
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._report import backup_table, page

PACKAGE = "ansible_collections.kmsops.fortanix_dsm.plugins"


class FakeRunner:
    """Answers commands from a table: first words of argv -> text, ``(rc, stdout, stderr)``, or a function of argv."""

    def __init__(self, answers: Mapping[tuple[str, ...], Any] | None = None) -> None:
        self.answers = dict(answers or {})
        self.actions: list[dict[str, Any]] = []
        self.calls: list[list[str]] = []

    def run(
        self,
        argv: Sequence[str],
        *,
        timeout: float = 60.0,
        check: bool = True,
        stdin: str | None = None,
        secrets: Sequence[str] = (),
        environ: Mapping[str, str] | None = None,
        reading: bool = False,
    ) -> CompletedCommand:
        words = list(argv)
        self.calls.append(words)
        rc, out, err = self._answer(words)
        shown = site_commands.redact_command(argv, secrets)
        if not reading:
            self.actions.append({"argv": shown, "rc": rc, "seconds": 0.0})
        if check and rc != 0:
            raise CommandFailed(f"{' '.join(shown)} ended with exit code {rc}", argv=shown, rc=rc)
        return CompletedCommand(shown, rc, redact_secrets(out, secrets), redact_secrets(err, secrets), 0.0)

    def _answer(self, words: list[str]) -> tuple[int, str, str]:
        for length in range(len(words), 0, -1):
            if tuple(words[:length]) in self.answers:
                answer = self.answers[tuple(words[:length])]
                answer = answer(words) if callable(answer) else answer
                return (0, answer, "") if isinstance(answer, str) else answer
        if words[:2] == ["kubectl", "get"] and "," in words[2]:
            return self._together(words)
        raise CommandFailed(f"The program {words[0]} was not found on this host.", "TOOL_MISSING", tool=words[0])

    def _together(self, words: list[str]) -> tuple[int, str, str]:
        """Merge the lists for ``kubectl get KIND,KIND``, or return the first answer that is not a list."""
        answers = [self._answer(["kubectl", "get", kind, *words[3:]]) for kind in words[2].split(",")]
        failed = next((one for one in answers if one[0] != 0 or '"items"' not in one[1]), None)
        items = [] if failed else [item for _, text, _ in answers for item in json.loads(text)["items"]]
        return failed or (0, json.dumps({"kind": "List", "items": items}), "")


@dataclass
class FakeOperations:
    """Detached operations without processes. ``ends`` maps their names to exit codes (default: 0). ``effect`` is called
    with the name and argv of each operation that starts."""

    ends: dict[str, int | None] = field(default_factory=dict)
    effect: Callable[[str, list[str]], None] | None = None
    actions: list[dict[str, Any]] = field(default_factory=list)
    started: list[tuple[str, list[str]]] = field(default_factory=list)
    records: dict[str, OperationResult] = field(default_factory=dict)
    now: str = "2030-01-01T00:00:00Z"
    #: environment, umask and directory that the module has asked for
    surroundings: Any = None
    #: what operations print, by their names
    outputs: dict[str, str] = field(default_factory=lambda: {"repair": "Repair command #1 finished in 1 second\n"})

    def made_with(self, surroundings: Any = None, **_unused: Any) -> FakeOperations:
        """Stands for the constructor of the real class."""
        self.surroundings = surroundings
        return self

    def status(self, name: str) -> OperationResult | None:
        return self.records.get(name)

    def running(self, name: str) -> list[str]:
        ours = [one for one in self.records if one == name or one.startswith(f"{name}-")]
        return [one for one in ours if self.records[one].running]

    def would_attach(self, name: str, argv: Sequence[str], report_within: float = 3600.0) -> bool:
        before = self.records.get(name)
        return before is not None and (before.running or not before.reported)

    def acknowledge(self, name: str) -> OperationResult | None:
        result = self.records.get(name)
        if result is not None and not result.running and not result.reported:
            self.records[name] = replace(result, reported=True)
        return result

    def forget(self, name: str) -> None:
        if name in self.records and not self.records[name].running:
            del self.records[name]

    def start_or_attach(
        self,
        name: str,
        argv: Sequence[str],
        *,
        timeout: float,
        secrets: Sequence[str] = (),
        wait: bool = True,
        report_within: float = 3600.0,
        patterns: Sequence[str] = (),
        excludes: Sequence[str] = (),
        note: Mapping[str, Any] | None = None,
        sign: str = "",
    ) -> OperationResult:
        shown = site_commands.redact_command(argv, secrets)
        before = self.records.get(name)
        attached = self.would_attach(name, argv)
        if not attached:
            self.started.append((name, list(argv)))
            if self.effect is not None:
                self.effect(name, list(argv))
        rc = self.ends.get(name, 0)
        started_at = before.started_at if before is not None and attached else self.now
        kept = before.note if before is not None and attached else note
        output = redact_secrets(
            self.outputs.get(name, "output of " + name), site_commands.list_secrets_to_hide(argv, secrets)
        )
        result = OperationResult(rc, output, started_at, attached, 0.0, False, wait, kept)
        self.records[name] = result
        self.actions.append({"argv": shown, "rc": rc, "seconds": 0.0})
        return result


@dataclass
class Answer:
    """The output of a module: ``result`` is the parsed JSON, ``text`` all that it wrote to stdout and stderr."""

    result: dict[str, Any]
    text: str

    @property
    def failed(self) -> bool:
        return bool(self.result.get("failed"))


def run(name: str, params: Mapping[str, Any], **how: Any) -> Answer:
    """Like :func:`run_on_host`, but also run the part of a report's module that belongs to the controller."""
    answers = []

    def call_module(**more: Any) -> dict[str, Any]:
        answers.append(run_on_host(name, {**params, **more}, **how))
        return answers[-1].result

    if name == "backup_table":
        result = backup_table.build_backup_table(params, call_module)
    elif name == "report_page":
        result = page.write_report_page(params, call_module, call_module)
    elif name == "report_readiness":
        result = readiness_run.report_on_store(params, ReadinessInput(), call_module, write=not how.get("check"))
    else:
        result = call_module()
    return Answer(result, "\n".join(answer.text for answer in answers))


def run_on_host(
    name: str,
    params: Mapping[str, Any],
    *,
    check: bool = False,
    runner: FakeRunner | None = None,
    operations: FakeOperations | None = None,
) -> Answer:
    """Run a module as Ansible would, but with fake commands (``runner``) and fake detached ``operations``."""
    runner = runner if runner is not None else FakeRunner()
    with ExitStack() as patches:
        patches.enter_context(mock.patch.object(_module, "Runner", lambda: runner))
        if operations is not None:
            operations.actions = runner.actions
            patches.enter_context(mock.patch.object(_module, "DetachedOperations", operations.made_with))
        return call(importlib.import_module(f"{PACKAGE}.modules.{name}").main, params, check)


def call(main: Callable[[], None], params: Mapping[str, Any], check: bool = False) -> Answer:
    """Run any Ansible module in this process, and parse its output."""
    given = {
        "ANSIBLE_MODULE_ARGS": {
            **params,
            "_ansible_check_mode": check,
            "_ansible_diff": True,
            "_ansible_remote_tmp": tempfile.gettempdir(),
            "_ansible_keep_remote_files": False,
        }
    }
    # Ansible keeps warnings until the process ends, so a module would repeat those of earlier tests.
    warnings._global_warnings.clear()
    out, err = io.StringIO(), io.StringIO()
    with ExitStack() as patches:
        patches.enter_context(mock.patch.object(basic, "_ANSIBLE_ARGS", json.dumps(given).encode()))
        if hasattr(basic, "_ANSIBLE_PROFILE"):
            patches.enter_context(mock.patch.object(basic, "_ANSIBLE_PROFILE", "legacy"))
        with redirect_stdout(out), redirect_stderr(err), suppress(SystemExit):
            main()
    *before, last = out.getvalue().strip().splitlines()
    result = json.loads(last)
    # ansible-core removes this field from a result, and masks the values in everything that it shows (since 2.22).
    result.pop("_ansible_new_secrets", None)
    return Answer(result, "\n".join([*before, json.dumps(result), err.getvalue()]))


def constructed(name: str) -> dict[str, Any]:
    """Return the arguments that a module passes to AnsibleModule, such as its argument_spec."""
    module = importlib.import_module(f"{PACKAGE}.modules.{name}")
    seen: dict[str, Any] = {}

    class Stop(Exception):
        pass

    def record(**arguments: Any) -> None:
        seen.update(arguments)
        raise Stop

    with mock.patch.object(_module, "RefusingModule", record), suppress(Stop):
        module.main()
    return seen
