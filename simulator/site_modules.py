# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the modules of Ansible's tasks on the hosts of a simulated site (:mod:`playbook_site`).

Each module runs in the process of Ansible, and waiting takes no time. Its paths lead into the directory of its host
(:mod:`site_files`), and its connections to other simulated hosts (:mod:`site_network`). The site answers its commands
(:mod:`site_commands`, :mod:`site_operations`), and those of tasks (:mod:`site_programs`).
"""

from __future__ import annotations

import fcntl
import importlib
import json
import os
import platform
import re
import shlex
import shutil
import socket
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack
from itertools import chain
from types import SimpleNamespace
from typing import Any
from unittest import mock

import module_run
import site_clock
import site_cron
import site_firewall
import site_journal
from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.executor import task_executor
from ansible.module_utils import basic
from ansible.plugins.action import ActionBase
from site_accounts import patch_accounts
from site_commands import Commands
from site_constants import ROOT, STORE, STORE_HOST
from site_controller import between_retries, copy_observations, kill_controller, remembered, resolve, slow_down_listings
from site_files import TOP, files_of
from site_network import Network, connect, real_buckets
from site_operations import Operations, complaint_of, end_failing_join, operate, restore_error, write_database
from site_programs import built, command, is_missing, looked
from site_staging import push
from site_world import Host, World, opened

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.firewall import node_firewall
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.survey import host_facts
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action import controller_probe
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan import plan_result

HOST_PYTHON = "3.8.10"
OURS = sorted(path.stem for path in (ROOT / "plugins" / "modules").glob("*.py"))
BUILTIN = ("copy", "file", "find", "lineinfile", "ping", "slurp", "stat", "tempfile")
#: All modules that can run on a host, imported only once.
MODULES = {name: importlib.import_module(f"{module_run.PACKAGE}.modules.{name}") for name in OURS}
MODULES.update({name: importlib.import_module(f"ansible.modules.{name}") for name in BUILTIN})
_CHECK_CANARY = controller_probe.check_canary


def _lock_store(world: World) -> ExitStack:
    """Hold the lock of the store in place of another run, if there is one."""
    held = ExitStack()
    if world.store_locked_for:
        (identity,) = (TOP / "hosts" / STORE_HOST / STORE.lstrip("/")).glob("*/store.json")
        descriptor = os.open(identity.parent, os.O_RDONLY)
        held.callback(os.close, descriptor)
        fcntl.flock(descriptor, fcntl.LOCK_EX)
    return held


def waiting(world: World, store_lock: ExitStack) -> Iterator[Any]:
    """Yield patches that skip waiting: ``sleep`` returns at once, and the monotonic clock moves forward."""
    ahead, monotonic = [0.0], time.monotonic

    def sleep(seconds: float) -> None:
        ahead.append(seconds)
        world.let_pass(seconds)
        if not world.store_locked_for:
            store_lock.close()

    yield mock.patch.object(time, "monotonic", lambda: monotonic() + sum(ahead))
    yield mock.patch.object(time, "sleep", sleep)


def find_user(name: str) -> Any:
    return SimpleNamespace(pw_dir=f"/home/{name}", pw_uid=os.getuid())


def run(world: World, here: Host, name: str, args: dict[str, Any], check: bool) -> dict[str, Any]:
    """Run a module on a host, and return its result."""
    network, began = Network(world, here), site_clock.machine_time()
    with ExitStack() as patches:
        for host in world.hosts.values():
            patches.callback(site_clock.stamp, TOP / "hosts" / host.name, began, world.ahead + host.clock_ahead)
        store_lock = patches.enter_context(_lock_store(world))
        for patch in chain(files_of(world, here.name), network.patches(), waiting(world, store_lock)):
            patches.enter_context(patch)
        patches.enter_context(mock.patch.object(MODULES["backup_ship"], "stage_backup", push(network)))
        for patch in patch_accounts(here) if name in ("recovery_account", "delivery_trial") else ():
            patches.enter_context(patch)
        for patch in real_buckets(network, args) if name == "backup_ship" else ():
            patches.enter_context(patch)
        patches.enter_context(
            mock.patch.object(MODULES["node_firewall"], "find_source_address", lambda _to: here.address)
        )
        patches.enter_context(mock.patch.object(node_firewall, "_find_ssh_session", node_firewall.SshSession))
        patches.enter_context(mock.patch.object(MODULES["store_access"], "find_user", find_user))
        if name in OURS:
            # The hosts have the same Python and the same user on every machine that runs the tests.
            patches.enter_context(mock.patch.object(platform, "python_version", lambda: HOST_PYTHON))
            patches.enter_context(mock.patch.object(host_facts, "find_interpreter", lambda: "/usr/bin/python3"))
            patches.enter_context(mock.patch.object(os, "geteuid", lambda: 0))
            operations = Operations(
                records=here.operations,
                effect=lambda operation, argv: operate(world, here, operation, argv),
                now=time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(world.now())),
            )
            operations.complaint = lambda argv: complaint_of(world, here, operations, argv)
            operations.restore_error = lambda: restore_error(world, here)
            operations.late_join_error = world.appliance.late_join_error
            end_failing_join(here)
            if name in ("cluster_reset", "restore") and not check:
                write_database(world, here, flushed=False)
            if here.free_bytes is not None:
                patches.enter_context(
                    mock.patch.object(shutil, "disk_usage", lambda _path: mock.Mock(free=here.free_bytes))
                )
            runner = Commands(world, here)
            return module_run.run_on_host(name, args, check=check, runner=runner, operations=operations).result
        # The users and groups of the site do not exist on this machine.
        args = {key: value for key, value in args.items() if key not in ("owner", "group")}
        if str(args.get("path")).startswith("~") and here.name != "localhost":
            args["path"] = f"/home/{args['path'][1:]}"
        return module_run.call(MODULES[name].main, args, check=check).result


def _log_in(world: World, where: str) -> Host:
    site_journal.note_entry(TOP, "asked", where)
    here = connect(world, where)
    if here.login_error:
        raise AnsibleConnectionFailure(f"Failed to connect to the host via ssh: {here.login_error}")
    return here


def _start_python(action: ActionBase, here: Host, name: str, task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """Return the result of a module that does not start, or of pip. It is empty for all others."""
    if here.module_error:
        message = "Module result deserialization failed: No start of json char found"
        return {"failed": True, "rc": 1, "module_stdout": "", "module_stderr": here.module_error, "msg": message}
    if name == "pip":
        no_index = {"failed": True, "msg": ":stderr: ERROR: No matching distribution found for bcrypt"}
        return {"changed": True} if here.reaches_index else no_index
    of_host = task_vars["ansible_delegated_vars"][action._task.delegate_to] if action._task.delegate_to else task_vars
    pythons = [known.get("ansible_python_interpreter") for known in (action._task.get_vars(), of_host)]
    if not here.has_packages and re.search("store_python|/store-venv/", str(pythons)):
        message = "Failed to import the required Python library (paramiko>=3.5)"
        return {"failed": True, "changed": False, "error_code": "NO_PARAMIKO", "msg": message}
    return {}


def with_simulated_raw(shell: Callable[..., Any]) -> Callable[..., Any]:
    """Let the site answer ``raw``, which runs no module. Playbooks use it only to ask for the version of Python."""

    def answer(self: ActionBase, command: str, *rest: Any, **more: Any) -> Any:
        if self._task.action != "ansible.builtin.raw":
            # Such a command runs on this machine, to move a file.
            return shell(self, command, *rest, **{**more, "sudoable": False})
        assert "sys.version_info" in command, f"the simulated site has no answer to {command}"
        with opened(TOP) as world:
            said = _log_in(world, self._task.delegate_to or self._play_context.remote_addr).module_error
        # With its terminal, and without a file, this command only fails at the password.
        if "password" in said:
            return {"rc": 1, "stdout": said, "stdout_lines": said.splitlines(), "stderr": "", "stderr_lines": []}
        # Enough for every ansible-core, and for the timers of the store.
        return {"rc": 0, "stdout": "3.11\n", "stdout_lines": ["3.11"], "stderr": "", "stderr_lines": []}

    return answer


def system_log(is_off: bool) -> Any:
    """Return a patch that writes what modules log on any host to the file ``syslog``, unless ``no_log`` forbids it."""

    def log(_module: Any, message: str, log_args: Any = None) -> None:
        with open(TOP / "syslog", "a", encoding="utf-8") as file:
            file.write("" if is_off else f"{message} {log_args or ''}\n")

    return mock.patch.object(basic.AnsibleModule, "log", log)


def _run_program(world: World, here: Host, args: dict[str, Any]) -> dict[str, Any]:
    """Return the result of module ``command``."""
    argv = args["argv"]
    if argv[-1].endswith("/build_kit.py"):
        # It packs files of this machine, so it runs unpatched.
        said = built(args)
    elif "switch_venv" in (args.get("stdin") or ""):
        said, here.has_packages = "", True
    elif argv[1:2] == ["-"]:
        said = looked(world, args)
    else:
        said = command(world, argv)
    complains = argv[0] == "complain" or (argv[0] == "lead" and world.redirection == "fails")
    has_failed = is_missing(here, argv) or complains
    return {
        "cmd": argv,
        "invocation": {"module_args": args},
        "start": "2030-01-01 00:00:00",
        "rc": int(has_failed),
        "failed": has_failed,
        "stdout": said,
        "stdout_lines": said.splitlines(),
        "stderr": f"cannot do that: {shlex.join(argv)}" if complains else "",
        "changed": True,
    }


def _request_from_loopback(args: dict[str, Any]) -> dict[str, Any]:
    """Run the real module ``uri``. It can only reach a server that a test runs on loopback."""
    ports = re.findall(r"^https?://127\.0\.0\.1:(\d+)", str(args["url"]))

    def resolve_loopback(name: str, port: int, *_unused: Any, **_more: Any) -> list[Any]:
        if name != "127.0.0.1":
            raise socket.gaierror(socket.EAI_NONAME, "Name or service not known")
        return [(socket.AF_INET, socket.SOCK_STREAM, 6, "", (name, port))]

    allowed_port = mock.patch.dict(os.environ, SITE_BUCKET_PORTS=" ".join(ports))
    with allowed_port, mock.patch.object(socket, "getaddrinfo", resolve_loopback):
        return module_run.call(importlib.import_module("ansible.modules.uri").main, args, check=False).result


def _log_call(*call: object) -> None:
    with open(TOP / "calls", "a", encoding="utf-8") as log:
        log.write(json.dumps(call, default=str) + "\n")


def execute(
    self: ActionBase,
    module_name: str | None = None,
    module_args: Mapping[str, Any] | None = None,
    tmp: Any = None,
    task_vars: Mapping[str, Any] | None = None,
    ignore_unknown_opts: bool = False,
    **_unused: Any,
) -> dict[str, Any]:
    """Replaces ``ActionBase._execute_module``, which would copy a module to its host and run it there."""
    name = (module_name or self._task.action).rsplit(".", 1)[-1]
    args = dict(self._task.args if module_args is None else module_args)
    if ignore_unknown_opts:
        # ansible-core 2.16 does not know this.
        args["_ansible_ignore_unknown_opts"] = True
    where, check = self._task.delegate_to or (task_vars or {})["inventory_hostname"], self._task.check_mode
    called = args["argv"][0] if name == "command" else site_firewall.called(name, args)
    with opened(TOP) as world, ExitStack() as clock:
        if name in world.lost_at and not check:
            world.hosts[world.lost_at.pop(name)].alive = False
        here = _log_in(world, where)
        if here.name == "localhost" and self._connection.become and not world.controller_has_sudo:
            # Not a result, which failed_when could hide
            raise AnsibleError(f"sudo: a password is required on the controller, for: {self._task.name}")
        if result := _start_python(self, here, name, task_vars or {}):
            return result
        clock.enter_context(site_clock.wrong_by(here.clock_ahead))
        _log_call(called, where, args, check, bool(self._connection.become))
        script = next((one for one in world.scripted if (one.module, one.host) == (called, where)), None)
        world.here = here.name
        clock.enter_context(system_log(self._task.no_log))
        if name == "command":
            basic.AnsibleModule.log(None, f"Invoked with {args}")
        if script is None and name == "command" and check:
            return {"skipped": True, "changed": False, "rc": 0, "stdout": "", "stdout_lines": []}
        if script is None and name == "command":
            return _run_program(world, here, args)
        if name == "systemd_service" and script is None:
            return {"changed": False}
        if called == "cluster_info" and here.name in world.fragile and "reset" in here.operations:
            raise AnsibleConnectionFailure("Failed to connect to the host via ssh: Connection timed out")
        if name == "uri" and script is None:
            return _request_from_loopback({**args, "_ansible_no_log": bool(self._task.no_log)})
        if script is None:
            return run(world, here, name, {**args, "_ansible_no_log": bool(self._task.no_log)}, check)
        world.scripted.remove(script)
    if not script.code:
        kill_controller()
    return {"failed": True, "changed": False, "error_code": script.code, "msg": f"{script.code}: as the test wants it"}


def start_probe(arguments: Mapping[str, Any]) -> Any:
    """Replaces the thread of the controller, because the patches of a host count for the whole process."""
    with opened(TOP) as world:
        result = run(world, world.hosts["localhost"], "health_info", dict(arguments), check=False)
    return SimpleNamespace(result=lambda: {} if result.get("failed") else result)


def check_canary(arguments: Mapping[str, Any]) -> dict[str, Any]:
    """Run the controller's own check of the canary on the site's network. Tests see it like a module call."""
    _log_call("canary", "localhost", arguments, True)
    with opened(TOP) as world, ExitStack() as patches:
        for patch in Network(world, world.hosts["localhost"]).patches():
            patches.enter_context(patch)
        return _CHECK_CANARY(arguments)


def take_over() -> None:
    """Run all modules of this process on the simulated site, and do not wait between retries."""
    plan_result.build_plan = remembered(plan_result.build_plan)
    with opened(TOP) as world:
        site_clock.put_ahead(world.ahead)
        # The controller asks for its own address without a module.
        MODULES["node_firewall"].find_source_address = lambda _to: world.hosts["localhost"].address
        if world.listing_seconds:
            slow_down_listings(world.listing_seconds)
    if (TOP / "observations").exists():
        copy_observations()
    site_cron.take_over()
    socket.getaddrinfo = resolve
    controller_probe.start_probe = start_probe
    controller_probe.check_canary = check_canary
    ActionBase._execute_module = execute
    ActionBase._low_level_execute_command = with_simulated_raw(ActionBase._low_level_execute_command)
    task_executor.time = SimpleNamespace(sleep=between_retries)
