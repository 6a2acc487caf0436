# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of the simulator import each other in one direction, also inside of functions."""

from __future__ import annotations

import ast
import graphlib
from collections.abc import Iterator
from pathlib import Path

SIMULATOR = Path(__file__).resolve().parents[2] / "simulator"
FILES = {
    ".".join(path.relative_to(SIMULATOR).with_suffix("").parts).removesuffix(".__init__"): path
    for path in SIMULATOR.rglob("*.py")
}


def list_imports(path: Path) -> Iterator[str]:
    for node in ast.walk(ast.parse(path.read_text("utf-8"))):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            package = path.relative_to(SIMULATOR).parts[: -node.level] if node.level else ()
            module = ".".join(filter(None, [*package, node.module]))
            for alias in node.names:
                submodule = f"{module}.{alias.name}"
                yield submodule if submodule in FILES else module


def test_no_imports_form_a_circle() -> None:
    imports = {name: FILES.keys() & list_imports(path) for name, path in FILES.items()}
    assert "site_modules" in imports["site_playbook"], "an import inside of a function"
    assert "site_shortcuts.tasks" in imports["site_shortcuts"], "a relative import"
    # Its CycleError names the files of a circle.
    graphlib.TopologicalSorter(imports).prepare()
