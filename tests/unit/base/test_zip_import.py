# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Imports from the archive in which Ansible sends a module."""

from __future__ import annotations

import subprocess
import sys
import zipfile
from pathlib import Path

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base import zip_import

PROGRAM = """
import inspect, sys
sys.path.insert(0, sys.argv[1])
from ours import zip_import
zip_import.install_source_importer()
sys.addaudithook(lambda event, given: event == "compile" and sys.argv[1] in str(given[1]) and print(given[1]))
from ours.folder import leaf
print(leaf.__file__, inspect.getsource(leaf))
"""


@pytest.mark.parametrize("python", [sys.executable, "/usr/bin/python3"], ids=["tests", "system"])
def test_each_file_is_compiled_once_and_keeps_its_name_and_source(tmp_path: Path, python: str) -> None:
    """Python 3.15 compiles each file once even without the importer, so the system's older Python is tested too."""
    if not Path(python).exists():
        pytest.skip(f"{python} is not installed")
    path = tmp_path / "payload.zip"
    with zipfile.ZipFile(path, "w") as archive:
        archive.write(zip_import.__file__, "ours/zip_import.py")
        for name in ("__init__", "folder/__init__", "folder/leaf"):
            archive.writestr(f"ours/{name}.py", "pass\n")
    printed = subprocess.check_output([python, "-I", "-c", PROGRAM, path], text=True)
    assert printed.replace(f"{path}/ours/folder/", "").split() == ["__init__.py", "leaf.py", "leaf.py", "pass"]


def test_the_controller_keeps_its_importers() -> None:
    before = list(sys.path_hooks)
    zip_import.install_source_importer()
    assert sys.path_hooks == before
