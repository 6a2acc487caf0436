# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``ansible-playbook`` with its usual workers, payloads and garbage collection, for the site in the current directory.

Usage: controller.py SOCKET ARGUMENT...

Only the contact with other hosts is replaced: it goes to ``hosts.py``, which listens on SOCKET.
"""

from __future__ import annotations

import datetime
import json
import re
import socket
import sys
from collections.abc import Mapping
from functools import partial
from multiprocessing.connection import Client
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest import mock

import site_clock
import site_playbook

SOCKET = sys.argv.pop(1)
PAYLOAD_FILE = re.compile(r"/[^\s']+/AnsiballZ_\w+\.py")


def call_hosts(function: str, *arguments: object, payload: bytes = b"") -> Any:
    """Call a function of ``hosts.py``. Return its result, or raise its error."""
    with Client(SOCKET) as connection:
        connection.send((function, json.dumps(arguments, default=str), payload))
        result, error_type = connection.recv()
    if error_type:
        raise error_type(result)
    return result


def describe_task(action: Any) -> dict[str, Any]:
    """Return the attributes of a task that the simulator reads."""
    fields = {name: getattr(action._task, name) for name in ("action", "name", "delegate_to", "check_mode", "no_log")}
    return {**fields, "become": bool(action._connection.become), "address": action._play_context.remote_addr}


def redirect_modules() -> None:
    """Let Ansible build each payload and parse each result. The simulated hosts take the place of SSH."""
    from ansible.plugins.action import ActionBase

    execute_module, run_shell = ActionBase._execute_module, ActionBase._low_level_execute_command

    def execute(
        action: Any,
        module_name: str | None = None,
        module_args: Mapping[str, Any] | None = None,
        task_vars: Mapping[str, Any] | None = None,
        ignore_unknown_opts: bool = False,
        **_unused: Any,
    ) -> Any:
        assert task_vars is not None
        arguments = dict(action._task.args if module_args is None else module_args)
        call = (describe_task(action), task_vars["inventory_hostname"], module_name, arguments, ignore_unknown_opts)

        def send_payload(command: str, sudoable: bool = True, in_data: bytes | None = None, **options: Any) -> Any:
            if not sudoable:
                # Without pipelining, Ansible first writes the payload to a temporary directory.
                return run_shell(action, command, sudoable=False, in_data=in_data, **options)
            payload = in_data or Path(PAYLOAD_FILE.findall(command)[0]).read_bytes()
            return {"rc": 0, "stdout": call_hosts("run_module", *call, payload=payload), "stderr": ""}

        # The payload has its real size, but only an unknown option, so it can never act on this machine.
        harmless_arguments = {"benchmark_only": arguments}
        with mock.patch.object(action, "_low_level_execute_command", send_payload):
            return execute_module(action, module_name=module_name, module_args=harmless_arguments, task_vars=task_vars)

    def run_command(action: Any, command: str, *arguments: Any, **options: Any) -> Any:
        if action._task.action == "ansible.builtin.raw":
            return call_hosts("run_raw", describe_task(action), command)
        # Other commands only move files within the site's directory.
        return run_shell(action, command, *arguments, **{**options, "sudoable": False})

    ActionBase._execute_module = execute
    ActionBase._low_level_execute_command = run_command


def redirect_network() -> None:
    """Let the simulator answer the controller's own queries, and skip the pauses between retries."""
    from ansible.executor import task_executor

    from ansible_collections.kmsops.fortanix_dsm.plugins.modules import node_firewall
    from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action import controller_probe

    mock.patch.object(socket, "getaddrinfo", lambda name, *_rest, **_options: call_hosts("resolve", name)).start()
    mock.patch.object(node_firewall, "find_source_address", lambda to: call_hosts("find_source", to)).start()
    mock.patch.object(controller_probe, "probe_endpoints", lambda options: call_hosts("probe", options)).start()
    # An earlier commit may call the canary module instead.
    mock.patch.object(controller_probe, "check_canary", partial(call_hosts, "check_canary"), create=True).start()
    task_executor.time = SimpleNamespace(sleep=lambda seconds: call_hosts("wait", seconds))


def redirect_cron() -> None:
    """Keep ``schedule_jobs`` away from the crontab and the mail agent of this machine."""
    from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._schedule import account

    def run_program(argv: list[str], text: str = "", **_options: Any) -> Any:
        return account.Answer(*call_hosts("run_cron_program", argv, text))

    mock.patch.object(account, "find_program", lambda name: str(Path.cwd() / "cron" / name)).start()
    mock.patch.object(account, "run_program", run_program).start()


def use_site_clock() -> None:
    """Use the time of the simulated site."""
    format_datetime = datetime.datetime.__repr__
    site_clock.install()
    site_clock.put_ahead(call_hosts("read_clock"))
    # Ansible writes the repr() of a time into each payload, and the simulator's subclass omits the module's name.
    mock.patch.object(datetime.datetime, "__repr__", lambda time: f"datetime.{format_datetime(time)}").start()


def main() -> None:
    use_site_clock()
    from ansible.cli import playbook
    from ansible.executor.playbook_executor import PlaybookExecutor

    run_playbooks = PlaybookExecutor.run

    def run(executor: Any) -> Any:
        # The collection cannot be imported any earlier.
        redirect_modules()
        redirect_network()
        # Other playbooks must not pay for this import.
        if any("schedule_jobs" in argument for argument in sys.argv):
            redirect_cron()
        return run_playbooks(executor)

    PlaybookExecutor.run = run
    # This guard refuses network connections, and changes to files outside the site.
    sys.addaudithook(site_playbook.watch)
    playbook.main()


if __name__ == "__main__":
    main()
