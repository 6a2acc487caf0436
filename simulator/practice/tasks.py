# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a task may do on the simulated site. Everything else is refused, instead of running here or passing in silence.

:mod:`site_modules` trusts the playbooks of the tests. This adds what the playbooks of other people need.
"""

from __future__ import annotations

import functools
import io
import re
import runpy
import shlex
import shutil
import sys
import tempfile
from collections.abc import Mapping
from contextlib import redirect_stdout
from pathlib import Path
from typing import Any
from unittest import mock

import site_files
import site_modules
from ansible.errors import AnsibleError
from ansible.module_utils.basic import AnsibleModule
from ansible.modules import ping
from ansible.plugins.action import ActionBase
from ansible.plugins.loader import connection_loader
from site_constants import ROOT
from site_files import TOP
from site_network import connect
from site_world import opened

from .confinement import LeavesSite

#: Where the name of a module may begin
BUILTIN_NAMESPACES, OUR_NAMESPACES = ("", "ansible.builtin", "ansible.legacy"), ("", "kmsops.fortanix_dsm")
BUILTIN = sorted({*site_modules.BUILTIN, "command", "ping", "setup", "systemd_service"})
#: The programs that any playbook may run with ``command``
PROGRAMS = ("date", "dsm-release", "id", "isolate", "lead", "ls", "unisolate")
#: The paths that each host has for itself
OWN = re.compile("/(data|etc|home|mnt|opt|root|run|srv|tmp|usr/local|var)(/|$)")
KIT_BUILDER = ROOT / "roles" / "recovery_kit" / "files" / "build_kit.py"
#: Names that only the inventory has -> the host of the site at their address
_aliases: dict[str, str] = {}


@functools.cache
def _read_addresses() -> dict[str, str]:
    with opened(TOP) as world:
        return {name: host.address for name, host in world.hosts.items()}


def _find_name(host: str) -> str:
    """Return the host of the site with this name, address or alias, or an empty string."""
    matching = (name for name, address in _read_addresses().items() if host in (name, address))
    return next(matching, _aliases.get(host, ""))


def _require_simulated_hosts(*hosts: str) -> None:
    """Refuse names and addresses that belong to no host of the site."""
    addresses = _read_addresses()
    for host in hosts:
        if not _find_name(host):
            raise AnsibleError(
                f"The simulated site has no host {host} and cannot reach real hosts. Its hosts are "
                f"{', '.join(addresses)}."
            )


def admit_host(name: str, address: str) -> None:
    """Refuse an inventory host unless its address belongs to the site. The host may have any inventory name."""
    # Real inventories have loopback addresses, too, for tunnels.
    if not _find_name(name) and _find_name(address) not in ("", "localhost"):
        _aliases[name] = _find_name(address)
    _require_simulated_hosts(name, address)


def _find_host(action: ActionBase, task_vars: Mapping[str, Any]) -> str:
    where = str(action._task.delegate_to or task_vars["inventory_hostname"])
    _require_simulated_hosts(where)
    return _find_name(where)


def _is_of_collection(action: ActionBase) -> bool:
    source = Path(action._task.get_path().rpartition(":")[0]).resolve()
    return source.is_relative_to(ROOT / "roles") or source.is_relative_to(ROOT / "playbooks")


def _require_simulated_module(whole_name: str) -> None:
    namespace, _dot, name = whole_name.rpartition(".")
    is_builtin = namespace in BUILTIN_NAMESPACES and name in BUILTIN
    is_ours = namespace in OUR_NAMESPACES and name in site_modules.OURS
    if not is_builtin and not is_ours:
        raise AnsibleError(
            f"The module {whole_name} is not simulated, so it was not run. The site supports the kmsops.fortanix_dsm "
            f"modules and {', '.join(BUILTIN)}."
        )


def _refuse_program(program: str) -> AnsibleError:
    return AnsibleError(
        f"The program {program} is not simulated, so it was not run. The command module can run {', '.join(PROGRAMS)}."
    )


def _list_files(host: str, words: list[str]) -> dict[str, Any]:
    """Return the result of ``ls``, which knows patterns and ``-d``."""
    root = TOP / "hosts" / host
    patterns = [word.strip("/") for word in words if not word.startswith("-")]
    found = sorted(path for pattern in patterns if pattern for path in root.glob(pattern))
    lines = []
    for path in found:
        is_opened = path.is_dir() and "-d" not in words
        lines += sorted(child.name for child in path.iterdir()) if is_opened else [f"/{path.relative_to(root)}"]
    complaint = "" if found else "ls: No such file or directory"
    result = {"rc": 0 if found else 2, "stdout": "\n".join(lines), "stdout_lines": lines, "stderr": complaint}
    return {**result, "changed": False, "failed": not found}


def _build_kit(args: Mapping[str, Any]) -> str:
    """Run the program that builds a recovery kit in this confined process. It gets no wheels: they are downloads."""
    with mock.patch.object(sys, "path", [str(KIT_BUILDER.parent), *sys.path]):
        builder = runpy.run_path(str(KIT_BUILDER))
    no_wheels = mock.patch.object(builder["kit_wheels"], "wheels", return_value={})
    with no_wheels, mock.patch.object(sys, "stdin", io.StringIO(args["stdin"])), redirect_stdout(io.StringIO()) as said:
        builder["main"]()
    return said.getvalue()


def execute(
    action: ActionBase,
    module_name: str | None = None,
    module_args: Mapping[str, Any] | None = None,
    task_vars: Mapping[str, Any] | None = None,
    **options: Any,
) -> dict[str, Any]:
    """Replaces ``ActionBase._execute_module``: checks a task, and hands it to the simulated host."""
    whole_name = module_name or action._task.resolved_action or action._task.action
    if whole_name == "ansible.legacy.uri" and _is_of_collection(action):
        # A real monitor must not receive a heartbeat from a simulated site.
        return {"changed": False, "skipped": True, "msg": "The simulated site sends no HTTP requests."}
    mends_the_store = whole_name == "ansible.builtin.pip" and _is_of_collection(action)
    if not mends_the_store:
        _require_simulated_module(whole_name)
    name, host = whole_name.rpartition(".")[2], _find_host(action, task_vars or {})
    args = dict(action._task.args if module_args is None else module_args)
    if name == "setup":
        return {"changed": False, "ansible_facts": _gather_facts(host)}
    if name == "command":
        args["argv"] = _read_command(action, args)
        if args["argv"][0] == "ls":
            _log_in(host)
            return _list_files(host, args["argv"][1:])
    LeavesSite.last = None
    try:
        result = site_modules.execute(action, whole_name, args, task_vars=task_vars, **options)
    except NotImplementedError:
        raise _refuse_program(args.get("argv", [name])[0]) from None
    except LeavesSite as refusal:
        raise AnsibleError(str(refusal)) from None
    if result.get("failed") and LeavesSite.last:
        raise AnsibleError(str(LeavesSite.last))
    return result


def _log_in(host: str) -> None:
    """Fail as SSH does if a host cannot be reached."""
    with opened(TOP) as world:
        connect(world, host)


def _gather_facts(host: str) -> dict[str, Any]:
    _log_in(host)
    names = dict.fromkeys(("ansible_fqdn", "ansible_hostname", "ansible_nodename"), host)
    return {**names, "ansible_system": "Linux", "ansible_default_ipv4": {"address": _read_addresses()[host]}}


def _read_command(action: ActionBase, args: Mapping[str, Any]) -> list[str]:
    """Return the arguments of a ``command`` or ``shell`` task, or refuse it if the site cannot simulate it."""
    line = args.get("cmd") or args.get("_raw_params") or ""
    argv = [str(word) for word in args.get("argv") or shlex.split(line)] or [""]
    if args.get("_uses_shell") and re.search(r"[;&|<>$`\n]", line):
        raise _refuse_program("sh")
    if argv[0] not in PROGRAMS and not _is_of_collection(action):
        raise _refuse_program(argv[0])
    return argv


def _make_temporary_directory(action: ActionBase, _remote_user: str | None = None) -> str:
    action._connection._shell.tmpdir = tempfile.mkdtemp(dir=TOP / "tmp") + "/"
    action._cleanup_remote_tmp = True
    return str(action._connection._shell.tmpdir)


def _remove_temporary_directory(action: ActionBase, path: str | None, force: bool = False) -> None:
    path = path or action._connection._shell.tmpdir
    if path and (force or action._cleanup_remote_tmp):
        shutil.rmtree(path, ignore_errors=True)
        action._connection._shell.tmpdir = None


def _expand_home(_action: ActionBase, path: str, *_given: Any, **_options: Any) -> str:
    return re.sub("^~", "/home/", re.sub("^~(?=/|$)", "/root", path))


def _do_without_shell() -> None:
    """Replace the shell commands with which Ansible moves files to a host, and refuse all others."""
    answer_raw = ActionBase._low_level_execute_command

    def run_command(action: ActionBase, *given: Any, **options: Any) -> Any:
        if action._task.action == "ansible.builtin.raw" and _is_of_collection(action):
            return answer_raw(action, *given, **options)
        raise AnsibleError(
            f"The module {action._task.action} is not simulated because it requires a shell. It was not run."
        )

    ActionBase._low_level_execute_command = run_command
    ActionBase._make_tmp_path = _make_temporary_directory
    ActionBase._remove_tmp_path = _remove_temporary_directory
    ActionBase._remote_expand_user = _expand_home
    ActionBase._fixup_perms2 = lambda _action, paths, *_given, **_options: paths


def _connect_to_nothing() -> None:
    """Give each task the local connection, whichever it asks for. It only copies files, within the site."""
    load = connection_loader.get_with_context

    def fetch_file(connection: Any, source: str, target: str) -> None:
        host = _find_name(connection._play_context.remote_addr)
        is_of_host = OWN.match(source) and not source.startswith(site_files.SHARED)
        shutil.copyfile(f"{TOP}/hosts/{host}{source}" if host and is_of_host else source, target)

    connection_loader.get_with_context = lambda _name, *given, **options: load("local", *given, **options)
    connection_loader.get("local", class_only=True).fetch_file = fetch_file


def _hide_optional_programs() -> None:
    """Hide the optional programs that ``stat`` and ``copy`` would use to inspect a file."""
    find = AnsibleModule.get_bin_path

    def find_other(module: AnsibleModule, name: str, *given: Any, **options: Any) -> str | None:
        return None if name in ("file", "lsattr") else find(module, name, *given, **options)

    AnsibleModule.get_bin_path = find_other


def confine() -> None:
    """Check all tasks of this process. Call it after :func:`site_modules.take_over`."""
    site_files.OWN = OWN
    site_modules.MODULES["ping"] = ping
    site_modules.connect = lambda world, host: connect(world, _aliases.get(host, host))
    site_modules.built = _build_kit
    ActionBase._execute_module = execute
    _do_without_shell()
    _connect_to_nothing()
    _hide_optional_programs()
