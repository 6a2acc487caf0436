# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The progress of a transfer gets from the process of the module to the sign of life."""

from __future__ import annotations

import os
import queue
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store import progress
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output import transfer_progress
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output.sign_of_life import SignOfLife

ROOT = Path(__file__).resolve().parents[3]
#: Says each line of its input, as a transfer does
MODULE = """
import sys
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.options import build_progress_logger
for line in sys.stdin:
    build_progress_logger("backup_ship")(line.strip())
"""


class Connection:
    """Runs commands here, after a greeting. The first one is lost."""

    def __init__(self) -> None:
        self.is_first = True

    def exec_command(self, command: str, sudoable: bool) -> tuple[int, bytes, bytes]:
        assert not sudoable
        if self.is_first:
            self.is_first = False
            raise OSError("lost")
        done = subprocess.run(["sh", "-c", f"echo Welcome; {command}"], capture_output=True, check=False)
        return done.returncode, done.stdout, done.stderr


def test_the_sign_of_life_has_the_last_line_of_the_module_until_that_ends(tmp_path: Path) -> None:
    collection = tmp_path / "ansible_collections" / "kmsops" / "fortanix_dsm"
    collection.parent.mkdir(parents=True)
    collection.symlink_to(ROOT)
    task = SimpleNamespace(environment=[{"LANG": "C"}])
    printed: queue.SimpleQueue[str] = queue.SimpleQueue()
    sign = SignOfLife(printed.put, minute=0.02)
    sign.begin("Copy")
    lines = (printed.get() for _minute in range(3000))
    with transfer_progress.follow_transfer(task, Connection(), interval=0.02):
        of_task, added = task.environment
        environment = {**os.environ, **of_task, **added, "PYTHONPATH": str(tmp_path)}
        with subprocess.Popen([sys.executable, "-c", MODULE], env=environment, stdin=subprocess.PIPE) as module:
            assert module.stdin
            for said, shown in (("a: 900 MB of 4 GB\x1b", "a: 900 MB of 4 GB\\x1b"), ("a: 1 GB", "a: 1 GB")):
                module.stdin.write(f"{said}\n".encode())
                module.stdin.flush()
                assert any(line.endswith(f" min: Copy. {shown}") for line in lines)
    sign.end()
    assert transfer_progress.read_progress_line() == "" and task.environment == [{"LANG": "C"}]
    assert not Path(added[progress.FILE_VARIABLE]).exists()


def test_a_file_that_exists_is_not_written(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "other").write_text("kept")
    monkeypatch.setenv(progress.FILE_VARIABLE, str(tmp_path / "other"))
    progress.write_progress_line("a: 1 GB of 4 GB")
    assert (tmp_path / "other").read_text() == "kept"
