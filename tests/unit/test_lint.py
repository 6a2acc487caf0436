# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""ruff finds files by their ending, so pyproject.toml has to name each Python program without one."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
FOLDERS = (".ci", "awx", "bench", "lab", "molecule", "playbooks", "plugins", "requirements", "roles", "tests")


def is_python_program(path: Path) -> bool:
    if path.suffix or not path.is_file():
        return False
    with path.open("rb") as file:
        first_line = file.readline(100)
    return first_line.startswith(b"#!") and b"python" in first_line


def test_ruff_reads_every_python_program() -> None:
    pytest.importorskip("ruff", reason="the environments of make compat have no linters")
    programs = set()
    for folder in FOLDERS:
        programs.update(str(path) for path in (ROOT / folder).rglob("*") if is_python_program(path))
    command = [sys.executable, "-m", "ruff", "check", "--no-cache", "--show-files"]
    read = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True).stdout.splitlines()
    assert str(ROOT / "lab" / "lab") in programs
    assert sorted(programs - set(read)) == [], "add them to extend-include in pyproject.toml"
