# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""ruff and mypy only read what pyproject.toml leads them to, and pass in silence over the rest."""

from __future__ import annotations

import fnmatch
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

ROOT = Path(__file__).resolve().parents[2]
FOLDERS = ".ci awx bench lab molecule playbooks plugins requirements roles simulator tests"


def is_python_program(path: Path) -> bool:
    if path.suffix or not path.is_file():
        return False
    with path.open("rb") as file:
        first_line = file.readline(100)
    return first_line.startswith(b"#!") and b"python" in first_line


def test_ruff_reads_every_python_program() -> None:
    pytest.importorskip("ruff", reason="the environments of make compat have no linters")
    programs = set()
    for folder in FOLDERS.split():
        programs.update(str(path) for path in (ROOT / folder).rglob("*") if is_python_program(path))
    command = [sys.executable, "-m", "ruff", "check", "--no-cache", "--show-files"]
    read = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True).stdout.splitlines()
    assert str(ROOT / "lab" / "lab") in programs
    assert sorted(programs - set(read)) == [], "add them to extend-include in pyproject.toml"


def find_shipped_python(folder: Path, build_ignore: list[str]) -> Iterator[Path]:
    """Find the Python files that ansible-galaxy puts into the tarball."""
    for path in folder.iterdir():
        if any(fnmatch.fnmatch(str(path.relative_to(ROOT)), pattern) for pattern in (".git", *build_ignore)):
            continue
        if path.is_dir():
            yield from find_shipped_python(path, build_ignore)
        elif path.suffix == ".py" or is_python_program(path):
            yield path


def test_the_tarball_has_only_the_configuration_of_the_tests() -> None:
    build_ignore = yaml.safe_load((ROOT / "galaxy.yml").read_text(encoding="utf-8"))["build_ignore"]
    paths = ["tests", *(f"tests/{path.name}" for path in (ROOT / "tests").iterdir())]
    shipped = [path for path in paths if not any(fnmatch.fnmatch(path, pattern) for pattern in build_ignore)]
    assert shipped == ["tests", "tests/config.yml"]


def test_mypy_reads_all_python_that_is_shipped(monkeypatch: pytest.MonkeyPatch) -> None:
    mypy = pytest.importorskip("mypy.main", reason="the environments of make compat have no linters")
    build_ignore = yaml.safe_load((ROOT / "galaxy.yml").read_text(encoding="utf-8"))["build_ignore"]
    shipped = set(find_shipped_python(ROOT, build_ignore))
    monkeypatch.chdir(ROOT)
    sources, _options = mypy.process_options([])
    read = {Path(source.path).resolve() for source in sources}
    assert ROOT / "roles/recovery_kit/files/kit/recover.py" in shipped
    assert sorted(shipped - read) == [], "add them to files under [tool.mypy] in pyproject.toml"


READER_WITH_A_TYPO = """
from typing import TypedDict

class Record(TypedDict, total=False):
    fenced: bool

def is_fenced(record: Record) -> bool:
    return record.get("fenced", False) or bool(record.get("fencde"))
"""


def test_mypy_reports_a_misspelt_key_that_is_read_with_a_default(tmp_path: Path) -> None:
    pytest.importorskip("mypy", reason="the environments of make compat have no linters")
    reader = tmp_path / "reader.py"
    reader.write_text(READER_WITH_A_TYPO, encoding="utf-8")
    command = [sys.executable, "-m", "mypy", "--cache-dir", os.devnull, str(reader)]
    output = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False).stdout
    errors = [line.partition(" error: ")[2] for line in output.splitlines() if " error: " in line]
    assert errors == ['TypedDict "Record" has no key "fencde"  [typeddict-item]']


def test_every_slow_test_states_its_reason() -> None:
    without_reason = re.compile(r'mark\.slow(?!\(\s*reason="\w)')
    assert [path for path in (ROOT / "tests").rglob("*.py") if without_reason.search(path.read_text("utf-8"))] == []
