# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Loads Ansible once for a simulated site. Each play is a fork of that process, which saves a second."""

from __future__ import annotations

import atexit
import contextlib
import gc
import json
import os
import signal
import subprocess
import sys
import tempfile
import threading
from pathlib import Path
from typing import Any, NamedTuple

OUTPUT = "output"


class Server(NamedTuple):
    """A process with Ansible, and the site and configuration that it was started for."""

    process: subprocess.Popen[str]
    purpose: str


#: Each thread has a server for the site that it has played last.
_servers: dict[int, Server] = {}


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

    gc.collect()
    gc.freeze()
    for line in sys.stdin:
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
    """Run ``ansible-playbook`` on the site in ``top``, and return its exit code and output.

    Ansible reads its configuration when it is loaded, so another site or configuration gets a new server.
    """
    configuration = top / "ansible.cfg"
    purpose = repr((top, top.stat().st_ino, environment, configuration.exists() and configuration.read_bytes()))
    thread = threading.get_ident()
    if thread in _servers and _servers[thread].purpose != purpose:
        _servers.pop(thread).process.communicate()
    if thread not in _servers:
        pipes: dict[str, Any] = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
        process = subprocess.Popen([sys.executable, __file__], cwd=top, env=environment, **pipes)
        _servers[thread] = Server(process, purpose)
    # A play that is interrupted leaves no server whose answer is outstanding.
    server = _servers.pop(thread)
    assert server.process.stdin and server.process.stdout
    print(json.dumps(arguments), file=server.process.stdin, flush=True)
    code = int(server.process.stdout.readline())
    _servers[thread] = server
    output = (top / OUTPUT).read_text("utf-8", "replace")
    (top / OUTPUT).unlink()
    return code, output


@atexit.register
def close() -> None:
    """End all servers."""
    while _servers:
        _thread, server = _servers.popitem()
        server.process.communicate()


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
