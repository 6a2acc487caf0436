# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps Ansible loaded in a server process. Each play runs in a fork of the server, which saves most of a second.

The server never runs a play itself, so a play cannot leave anything in its memory. Sites that occupy the same path one
after another share a server if their Ansible configuration is the same.
"""

from __future__ import annotations

import atexit
import contextlib
import gc
import importlib
import json
import logging
import os
import pkgutil
import signal
import subprocess
import sys
import tempfile
import threading
from pathlib import Path
from typing import Any

OUTPUT = "output"
#: The number of servers that a thread keeps. A test with an unusual configuration must not displace the usual server.
MOST_SERVERS = 4

#: Each thread's idle servers by their configuration, with the least recently used server first
_servers: dict[int, dict[str, subprocess.Popen[str]]] = {}


def main() -> None:
    """Play each line of the standard input (arguments of ``ansible-playbook``), and answer with its exit code."""
    import site_clock
    import site_shortcuts

    site_clock.install()
    site_shortcuts.install()
    import ansible.cli.playbook  # noqa: F401
    from ansible.plugins import loader

    loader.init_plugin_loader([])
    # Otherwise each play would configure the collection loader again.
    loader._configure_collection_loader = lambda *_unused: None
    import site_modules  # noqa: F401

    _load_plugins()
    top = os.getcwd()
    gc.collect()
    gc.freeze()
    for line in sys.stdin:
        # Another directory may have taken the site's path since the last play.
        os.chdir(top)
        with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as directory:
            play = os.fork()
            if play == 0:
                _play(json.loads(line), directory)
            code = os.waitstatus_to_exitcode(os.waitpid(play, 0)[1])
            with contextlib.suppress(ProcessLookupError):
                # Kill the workers of a controller that died.
                os.killpg(play, signal.SIGKILL)
        print(code, flush=True)


def play(top: Path, environment: dict[str, str], arguments: list[str]) -> tuple[int, str]:
    """Run ``ansible-playbook`` on the site in ``top``, and return its exit code and output."""
    idle = _servers.setdefault(threading.get_ident(), {})
    configuration = _describe_configuration(top, environment)
    # The server is taken out while it plays. If the play is interrupted, no later play can receive its exit code.
    server = idle.pop(configuration, None) or _start_server(top, environment)
    assert server.stdin and server.stdout
    print(json.dumps(arguments), file=server.stdin, flush=True)
    code = int(server.stdout.readline())
    idle[configuration] = server
    if len(idle) > MOST_SERVERS:
        least_recently_used = next(iter(idle))
        idle.pop(least_recently_used).communicate()
    output = (top / OUTPUT).read_text("utf-8", "replace")
    (top / OUTPUT).unlink()
    return code, output


@atexit.register
def close() -> None:
    """End all servers."""
    while _servers:
        _thread, idle = _servers.popitem()
        for server in idle.values():
            server.communicate()


def _load_plugins() -> None:
    """Load the plugins that every play needs, including the collection's controller code."""
    from ansible.plugins import loader

    for plugins in (loader.become_loader, loader.connection_loader, loader.inventory_loader, loader.shell_loader):
        list(plugins.all(class_only=True))
    for kind in ("action", "filter"):
        package = importlib.import_module(f"ansible_collections.kmsops.fortanix_dsm.plugins.{kind}")
        for plugin in pkgutil.iter_modules(package.__path__):
            importlib.import_module(f"{package.__name__}.{plugin.name}")


def _describe_configuration(top: Path, environment: dict[str, str]) -> str:
    """Return everything that Ansible reads only once, when it is loaded."""
    candidates = [top / "ansible.cfg", Path(environment["HOME"], ".ansible.cfg")]
    if chosen := environment.get("ANSIBLE_CONFIG"):
        # The variable can specify a file or a directory.
        candidates += [top / chosen, top / chosen / "ansible.cfg"]
    files = {path: path.read_bytes() for path in candidates if path.is_file()}
    # Ansible ignores the ansible.cfg of a world-writable directory.
    return repr((top, top.stat().st_mode, sorted(environment.items()), files))


def _start_server(top: Path, environment: dict[str, str]) -> subprocess.Popen[str]:
    pipes: dict[str, Any] = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    return subprocess.Popen([sys.executable, __file__], cwd=top, env=environment, **pipes)


def _reopen_log() -> None:
    """Open Ansible's log again. The file that the server opened may belong to an earlier site."""
    for handler in logging.getLogger().handlers:
        if isinstance(handler, logging.FileHandler):
            handler.setStream(Path(handler.baseFilename).open("a", encoding=handler.encoding))  # noqa: SIM115


def _play(arguments: list[str], temporary: str) -> None:
    """Run ``ansible-playbook`` in this process, and exit."""
    code = 250
    try:
        os.setpgid(0, 0)
        for number, path, flags in ((0, os.devnull, os.O_RDONLY), (1, OUTPUT, os.O_WRONLY | os.O_CREAT | os.O_TRUNC)):
            file = os.open(path, flags, 0o600)
            os.dup2(file, number)
            os.close(file)
        os.dup2(1, 2)
        _reopen_log()
        import site_playbook
        from ansible import constants

        sys.argv = ["ansible-playbook", *arguments]
        constants.DEFAULT_LOCAL_TMP = tempfile.tempdir = temporary
        site_playbook.main()
        code = 0
    except SystemExit as end:
        code = end.code if isinstance(end.code, int) else int(end.code is not None)
    finally:
        sys.stdout.flush()
        sys.stderr.flush()
        os._exit(code)


if __name__ == "__main__":
    main()
