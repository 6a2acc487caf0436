# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A simulated site for hundreds of plays: Ansible is loaded once, and each play is a fork of that process."""

from __future__ import annotations

import contextlib
import gc
import json
import os
import signal
import subprocess
import sys
import tempfile

OUTPUT = "output"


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


def ask(server: subprocess.Popen[str], arguments: list[str]) -> int:
    """Let a server process run a playbook, and return its exit code. The output is in the file :data:`OUTPUT`."""
    assert server.stdin and server.stdout
    server.stdin.write(json.dumps(arguments) + "\n")
    server.stdin.flush()
    return int(server.stdout.readline())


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
