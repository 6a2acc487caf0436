# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The simulated hosts of the site in the current directory, as a server for ``controller.py``.

Usage: hosts.py SOCKET COSTS SAMPLES

Each call runs in its own process, which appends its cost to the file COSTS. The directory SAMPLES has the costs of
the payloads that have been loaded so far.
"""

from __future__ import annotations

import gc
import json
import os
import resource
import socket
import statistics
import subprocess
import sys
import time
from collections.abc import Iterator
from multiprocessing.connection import Connection, Listener
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest import mock

import site_clock
import site_playbook
from sizes import DATABASE

CONTROLLER = "localhost"
#: How often each module's payload is loaded. Later calls are charged the median of these samples.
PAYLOAD_SAMPLES = 5
#: Runs a payload and prints its peak memory in KiB. The figure from getrusage(2) would include its parent's memory.
PAYLOAD_RUNNER = """
import sys
try:
    exec(sys.stdin.buffer.read(), {"__name__": "__main__"})
finally:
    print("", open("/proc/self/status").read().split("VmHWM:")[1].split()[0], file=sys.stderr)
"""


class Call:
    """One call from the controller. Its public methods are the functions that the controller can call."""

    def __init__(self) -> None:
        import site_modules

        site_modules.take_over()
        self._simulator = site_modules
        #: The host that would do this work on a real site
        self.host = CONTROLLER
        #: The module that has run, if its host was reachable
        self.module = ""

    def run_module(
        self, task: dict[str, Any], host: str, name: str | None, arguments: dict[str, Any], ignore_unknown: bool
    ) -> str:
        """Return a module's output."""
        self.host = task["delegate_to"] or host
        result = self._simulator.execute(
            _build_action(task),
            module_name=name,
            module_args=arguments,
            task_vars={"inventory_hostname": host, "ansible_delegated_vars": {self.host: {}}},
            ignore_unknown_opts=ignore_unknown,
        )
        self.module = (name or task["action"]).rpartition(".")[2]
        return json.dumps(result)

    def run_raw(self, task: dict[str, Any], command: str) -> Any:
        self.host = task["delegate_to"] or task["address"]
        return self._simulator.with_simulated_raw(None)(_build_action(task), command)

    def run_cron_program(self, argv: list[str], text: str) -> Any:
        return tuple(self._simulator.site_cron.run_program(argv, text))

    def probe(self, arguments: dict[str, Any]) -> Any:
        return self._simulator.start_probe(arguments).result()

    def check_canary(self, arguments: dict[str, Any]) -> Any:
        return self._simulator.check_canary(arguments)

    def resolve(self, name: str) -> Any:
        return self._simulator.resolve(name)

    def find_source(self, destination: str) -> Any:
        return self._simulator.MODULES["node_firewall"].find_source_address(destination)

    def wait(self, seconds: float) -> None:
        self._simulator.between_retries(seconds)

    def read_clock(self) -> float:
        """Return how many seconds the site's clock is ahead of this machine's."""
        with self._simulator.opened(self._simulator.TOP) as world:
            return float(world.ahead)


def measure_payload(module: str, payload: bytes) -> tuple[float, float]:
    """Return the seconds and KiB that a host needs to start Python with a payload, which then rejects its options."""
    log = Path(sys.argv[3], module)
    samples = [json.loads(line) for line in log.read_text("utf-8").splitlines()] if log.exists() else []
    if len(samples) < PAYLOAD_SAMPLES:
        done = subprocess.run([sys.executable, "-c", PAYLOAD_RUNNER], input=payload, capture_output=True, check=False)
        if b'"failed": true' not in done.stdout:
            raise RuntimeError(f"The payload did not reject its options: {done.stdout!r} {done.stderr!r}")
        used = resource.getrusage(resource.RUSAGE_CHILDREN)
        samples.append([used.ru_utime + used.ru_stime, int(done.stderr.split()[-1])])
        with log.open("a", encoding="utf-8") as file:
            print(json.dumps(samples[-1]), file=file)
    seconds, kibibytes = zip(*samples, strict=True)
    return statistics.median(seconds), statistics.median(kibibytes)


def skip_backups_when_stamping() -> None:
    """After each module, the simulator corrects the times of new files. Keep it from visiting every stored backup."""
    stamp, walk = site_clock.stamp, os.walk

    def walk_outside_backups(top: Path, **_options: bool) -> Iterator[tuple[str, list[str], list[str]]]:
        for directory, names, files in walk(top):
            if "store.json" in files and "backups" in names:
                names.remove("backups")
            yield directory, names, files

    site_clock.stamp = mock.patch.object(os, "walk", walk_outside_backups)(stamp)


def restore_from_directories() -> None:
    """Let the simulated restore command accept a backup of many files."""
    import site_modules

    operate = site_modules.operate

    def operate_on_database(world: Any, host: Any, name: str, argv: list[str]) -> None:
        if argv[0] == "restore" and os.path.isdir(argv[1]):
            argv = ["restore", os.path.join(argv[1], DATABASE)]
        operate(world, host, name, argv)

    site_modules.operate = operate_on_database


def _build_action(task: dict[str, Any]) -> SimpleNamespace:
    """Return an object with the attributes of an action plugin that the simulator reads."""
    return SimpleNamespace(
        _task=SimpleNamespace(**task, get_vars=dict),
        _connection=SimpleNamespace(become=task["become"]),
        _play_context=SimpleNamespace(remote_addr=task["address"]),
    )


def answer(connection: Connection, costs_path: str) -> None:
    """Answer one call, and record its processor time and memory."""
    from ansible.errors import AnsibleError

    function, arguments, payload = connection.recv()
    call = Call()
    simulator_kibibytes = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
    response: tuple[Any, type | None]
    try:
        response = getattr(call, function)(*json.loads(arguments)), None
    except (AnsibleError, socket.gaierror) as error:
        response = str(error), type(error)
    seconds, kibibytes = time.process_time(), resource.getrusage(resource.RUSAGE_SELF).ru_maxrss - simulator_kibibytes
    start_seconds, start_kibibytes = measure_payload(call.module, payload) if call.module else (0, 0)
    cost = [call.host == CONTROLLER, call.module or function, seconds + start_seconds, kibibytes + start_kibibytes]
    with open(costs_path, "a", encoding="utf-8") as costs:
        print(json.dumps(cost), file=costs)
    connection.send(response)


def main() -> None:
    socket_path, costs_path = sys.argv[1:3]
    site_clock.install()
    # The site's directory has the collection. Ansible's own loader would compile it again for every playbook.
    sys.path.append(os.getcwd())
    import site_modules  # noqa: F401

    skip_backups_when_stamping()
    restore_from_directories()
    # A module on a real host does not have the simulator's objects to search for garbage.
    gc.freeze()
    sys.addaudithook(site_playbook.watch)
    listener = Listener(socket_path, backlog=64)
    print("ready", flush=True)
    while True:
        with listener.accept() as connection:
            if os.fork() == 0:
                try:
                    answer(connection, costs_path)
                except Exception:
                    sys.excepthook(*sys.exc_info())
                finally:
                    os._exit(0)


if __name__ == "__main__":
    main()
