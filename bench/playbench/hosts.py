# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The simulated hosts of the site in the current directory, as a server for ``controller.py``.

Usage: hosts.py SOCKET COSTS [--controller-only]

Each call runs in its own process, which appends its cost to the file COSTS. With ``--controller-only``, other hosts
do not load their payloads, which shortens a run that measures only the controller.
"""

from __future__ import annotations

import gc
import json
import os
import resource
import socket
import subprocess
import sys
from multiprocessing.connection import Connection, Listener
from types import SimpleNamespace
from typing import Any

import site_clock
import site_playbook

CONTROLLER = "localhost"
CONTROLLER_ONLY = "--controller-only" in sys.argv


class Call:
    """One call from the controller. Its public methods are the functions that the controller can call."""

    def __init__(self, payload: bytes) -> None:
        import site_modules

        site_modules.take_over()
        self._simulator = site_modules
        self._payload = payload
        #: The host that would do this work on a real site
        self.host = CONTROLLER

    def run_module(
        self, task: dict[str, Any], host: str, name: str | None, arguments: dict[str, Any], ignore_unknown: bool
    ) -> str:
        """Return a module's output. The payload is only loaded if the host is reachable."""
        self.host = task["delegate_to"] or host
        result = self._simulator.execute(
            _build_action(task),
            module_name=name,
            module_args=arguments,
            task_vars={"inventory_hostname": host},
            ignore_unknown_opts=ignore_unknown,
        )
        if self.host == CONTROLLER or not CONTROLLER_ONLY:
            self._load_payload()
        return json.dumps(result)

    def run_raw(self, task: dict[str, Any], command: str) -> Any:
        self.host = task["delegate_to"] or task["address"]
        return self._simulator.with_simulated_raw(None)(_build_action(task), command)

    def probe(self, arguments: dict[str, Any]) -> Any:
        return self._simulator.start_probe(arguments).result()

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

    def _load_payload(self) -> None:
        """Start Python with the payload, as a host does. The module is compiled, and then rejects its options."""
        done = subprocess.run([sys.executable], input=self._payload, capture_output=True, check=False)
        if b'"failed": true' not in done.stdout:
            raise RuntimeError(f"The payload did not reject its options: {done.stdout!r} {done.stderr!r}")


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
    call = Call(payload)
    response: tuple[Any, type | None]
    try:
        response = getattr(call, function)(*json.loads(arguments)), None
    except (AnsibleError, socket.gaierror) as error:
        response = str(error), type(error)
    own, children = resource.getrusage(resource.RUSAGE_SELF), resource.getrusage(resource.RUSAGE_CHILDREN)
    seconds = own.ru_utime + own.ru_stime + children.ru_utime + children.ru_stime
    with open(costs_path, "a", encoding="utf-8") as costs:
        print(json.dumps([call.host == CONTROLLER, seconds, own.ru_maxrss]), file=costs)
    connection.send(response)


def main() -> None:
    socket_path, costs_path = sys.argv[1:3]
    site_clock.install()
    from ansible.plugins import loader

    loader.init_plugin_loader([])
    import site_modules  # noqa: F401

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
