# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs each task in the main process of Ansible, which would fork a worker for it."""

from __future__ import annotations

import contextlib
import copy
import io
import os
import pickle
import signal
import sys
from collections import deque
from collections.abc import Iterator
from multiprocessing.reduction import ForkingPickler
from typing import Any

from ansible._internal._task import TaskContext
from ansible._internal._worker._inventory_rpc import InventoryRPC
from ansible.executor.process import worker
from ansible.executor.task_queue_manager import FinalQueue
from ansible.module_utils.common import warnings
from ansible.playbook.task import Task
from ansible.plugins import strategy
from ansible.utils.display import Display

_plain_queue_task = strategy.StrategyBase._queue_task


class Outbox(FinalQueue):
    """Holds the results and messages of a task until it has ended. They are pickled, as for the real queue."""

    def __init__(self) -> None:
        self._messages: deque[bytes] = deque()

    def put(self, message: object) -> None:
        self._messages.append(bytes(ForkingPickler.dumps(message)))

    def get(self) -> object:
        return pickle.loads(self._messages.popleft()) if self._messages else strategy.StrategySentinel()


_outbox = Outbox()


class DirectInventory:
    """Changes the inventory at once. A worker would wait for the main process, which is busy with the task."""

    add_host = InventoryRPC.add_host.__wrapped__
    add_group = InventoryRPC.add_group.__wrapped__


class InlineWorker(worker.WorkerProcess):
    """A worker that runs its task when it is started, on copies of what a task changes."""

    def start(self) -> None:
        if self._task.resolved_action == "ansible.builtin.pause":
            # It waits for an answer of the main process.
            super().start()
            return
        del self.worker_queue
        self._final_q = _outbox
        self._host = _copy_attributes(self._host)
        self._task = _copy_task(self._task)
        self._task_vars = dict(self._task_vars)
        self._play_context = _copy_attributes(self._play_context)
        context = TaskContext.create(task=self._task, task_vars=self._task_vars, host_name=self._host.name)
        context.inventory_rpc_client = DirectInventory
        with _defer_ctrl_c(), _detach_streams(), _restore_process(), context:
            self._run()


def _copy_attributes(original: Any) -> Any:
    """Return an object with the same attributes, but with lists and dictionaries of its own."""
    duplicate = object.__new__(type(original))
    for name, value in vars(original).items():
        vars(duplicate)[name] = copy.copy(value) if isinstance(value, (dict, list)) else value
    return duplicate


def _copy_task(task: Task) -> Task:
    """Return a copy of a task, and of the parents whose templates it evaluates: its includes, up to the next block."""
    duplicate = _copy_attributes(task)
    duplicate.loop_control = _copy_attributes(task.loop_control)
    if isinstance(task._parent, Task):
        duplicate._parent = _copy_task(task._parent)
    elif task._parent:
        duplicate._parent = _copy_attributes(task._parent)
    return duplicate


@contextlib.contextmanager
def _defer_ctrl_c() -> Iterator[None]:
    """Let a task end first. Otherwise the site would keep what it wrote to files, and lose its effect on clusters."""
    pressed = []
    usual = signal.signal(signal.SIGINT, lambda number, _frame: pressed.append(number))
    try:
        yield
    finally:
        signal.signal(signal.SIGINT, usual)
        if pressed:
            signal.raise_signal(signal.SIGINT)


@contextlib.contextmanager
def _detach_streams() -> Iterator[None]:
    """Keep a task and its programs from the terminal, as a worker does. What it displays goes to the outbox."""
    display = Display()
    sys.stdout.flush()
    with contextlib.ExitStack() as undo, open(os.devnull, "r+b") as nowhere:
        undo.callback(setattr, display, "_final_q", None)
        display._final_q = _outbox
        for stream in range(3):
            kept = os.dup(stream)
            undo.callback(os.close, kept)
            undo.callback(os.dup2, kept, stream, os.get_inheritable(stream))
            os.dup2(nowhere.fileno(), stream)
        undo.enter_context(contextlib.redirect_stdout(io.StringIO()))
        undo.enter_context(contextlib.redirect_stderr(io.StringIO()))
        yield


@contextlib.contextmanager
def _restore_process() -> Iterator[None]:
    """Undo what would end with a worker. Other global variables keep what a task has put there."""
    directory, environment = os.getcwd(), dict(os.environ)
    umask = os.umask(0o077)
    os.umask(umask)
    try:
        yield
    finally:
        os.chdir(directory)
        os.umask(umask)
        if os.environ != environment:
            os.environ.clear()
            os.environ.update(environment)
        warnings._global_warnings.clear()
        warnings._global_deprecations.clear()
        worker.current_worker = None


def queue_task(running: strategy.StrategyBase, *given: Any, **options: Any) -> None:
    """Run a task, and hand its outbox to the code that reads the real queue."""
    _plain_queue_task(running, *given, **options)
    reader = copy.copy(running)
    reader._final_q = _outbox
    strategy.results_thread_main(reader)


def install() -> None:
    """Let this process run its tasks itself."""
    strategy.WorkerProcess = InlineWorker
    strategy.StrategyBase._queue_task = queue_task
