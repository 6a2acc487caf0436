# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Signs the events that a module call has recorded, within the task that made the call.

No playbook or role therefore needs a task for this, and a run that fails later has already signed. A failure to sign is
only a warning. The request then stays queued, and the run retries it whenever it signs on that store again.
"""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import json
import os
import pathlib
import time
import typing as t
from dataclasses import dataclass, field

from ansible import constants
from ansible.errors import AnsibleError
from ansible.utils.display import Display

from ...module_utils._base.errors import DsmError
from ...module_utils._base.parsers.json_documents import hash_json
from ...module_utils._base.problems import Problem, format_problem
from ...module_utils._base.process.runner import Runner
from ...module_utils._base.recorded_events import RecordedEvents
from ...module_utils._store.ledger.ledger_signatures import sign_statement
from .._common.failures import read_failure
from .._inventory.checks import role_calls
from .._settings import controller_files, run_state
from .._settings.signing_failures import SigningFailures
from .running_task import Data, RunningTask

_KEY = "dsm_evidence_key"
_MODULE = "kmsops.fortanix_dsm.evidence"


@dataclass(frozen=True, kw_only=True)
class SigningRequest:
    """The contents of one signature. The fields are options of the ``evidence`` module."""

    store: str
    cluster_id: str
    recorded: RecordedEvents = field(default_factory=lambda: RecordedEvents(written=[], head=""))
    checksums: t.Mapping[str, str] = field(default_factory=dict)


class Signer:
    """Signs this run's events and reports on the backup store on which a task runs.

    :param python: the interpreter of the task's module, if it is not the host's usual one
    """

    def __init__(self, task: RunningTask, python: str = "") -> None:
        self._task = task
        self._python = python
        # Several workers may use the same store, so each request has its own file.
        name = hashlib.sha256(task.target.encode()).hexdigest()
        self._queue = pathlib.Path(constants.DEFAULT_LOCAL_TMP, "kmsops_unsigned", name)

    def sign_events(self, store: str, by_cluster: t.Mapping[str, RecordedEvents]) -> None:
        """Sign the events in a module's result, which lists them by cluster ID."""
        self.sign(*(SigningRequest(store=store, cluster_id=name, recorded=own) for name, own in by_cluster.items()))

    def sign_reports(self, store: str, cluster_id: str, checksums: t.Mapping[str, str]) -> None:
        self.sign(SigningRequest(store=store, cluster_id=cluster_id, checksums=dict(checksums)))

    def sign_record(self, store: str, record: Data) -> None:
        """Sign a rehearsal's record under its path in the store, where anyone with write access could change it.

        ``tries`` is omitted, because ``check_setup`` adds its delivery tests to the newest record at any time.
        """
        lasting = {name: value for name, value in record.items() if name != "tries"}
        self.sign_reports(store, record["cluster"]["id"], {f"drills/{record['id']}.json": hash_json(lasting)})

    def sign(self, *requests: SigningRequest) -> None:
        """Sign these requests and any that are still queued.

        Without a key, they stay queued, because a playbook may set the key only for its call of the ``evidence`` role.
        """
        try:
            for number, request in enumerate(requests):
                self._enqueue(request, number)
            key = self._find_key()
            if not key:
                return
            problems = self._sign_queued(key)
        except DsmError as error:
            problems = read_failure(error.as_result()).problems
        except (AnsibleError, OSError) as error:
            problems = read_failure({"msg": str(error)}).problems
        self._report(problems)

    def _enqueue(self, request: SigningRequest, number: int) -> None:
        self._queue.mkdir(mode=0o700, parents=True, exist_ok=True)
        draft = self._queue / f"{time.time_ns()}-{os.getpid()}-{number}"
        draft.write_text(json.dumps(vars(request)), "utf-8")
        draft.replace(draft.with_suffix(".json"))

    def _find_key(self) -> str:
        task = self._task
        given = task.settings.read_for_play([_KEY]) or task.settings.read_for_host(task.target, [_KEY])
        places = [*task.inventory_sources, str(task.variables.get("playbook_dir") or ".")]
        return controller_files.find_controller_file(os.path.expandvars(str(given.get(_KEY) or "")), places)

    def _sign_queued(self, key: str) -> t.Sequence[Problem]:
        """Sign until the first failure. The newest request comes first, so that an older one cannot block it."""
        for path in sorted(self._queue.glob("*.json"), reverse=True):
            try:
                request = SigningRequest(**json.loads(path.read_bytes()))
            except FileNotFoundError:
                # Another worker has signed it.
                continue
            result = self._sign_request(request, key)
            if "file" not in result:
                return read_failure(result).problems
            path.unlink(missing_ok=True)
        return ()

    def _sign_request(self, request: SigningRequest, key: str) -> Data:
        """Return the result of the last module call, which has ``file`` if the signature is stored."""
        drafted = self._call_module(vars(request))
        if "statement" not in drafted:
            return drafted
        statement, signature = sign_statement(Runner(), key, drafted["statement"])
        place = {"store": request.store, "cluster_id": request.cluster_id}
        return self._call_module({**place, "state": "kept", "statement": statement, "signature": signature})

    def _call_module(self, arguments: Data) -> Data:
        return self._task.execute_module(_MODULE, dict(arguments), is_preview=False, python=self._python)

    def _report(self, problems: t.Sequence[Problem]) -> None:
        """Replace the store's warnings in the summary. A user's playbook has no such summary, so print them there."""
        store = self._task.target
        warnings = [_describe_failure(problem, store) for problem in problems]
        if role_calls.has_own_playbook(self._task.variables):
            for warning in warnings:
                Display().warning(format_problem(warning))
            return
        failures = run_state.read_record(SigningFailures)
        if warnings or store in failures.by_store:
            failures.by_store[store] = [warning.as_dict() for warning in warnings]
            with contextlib.suppress(OSError):
                run_state.write_record(failures)


def _describe_failure(problem: Problem, store: str) -> Problem:
    message = f"some of this run's events or reports on {store} are not signed. {problem.message}"
    return dataclasses.replace(problem, message=message)
