# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests that the documentation of the code is true: its paths, safety rules, direction of imports, and pure files."""

from __future__ import annotations

import ast
import functools
import re
import runpy
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
PAGE = (ROOT / "docs/development/architecture.md").read_text("utf-8")
SAFETY = (ROOT / "docs/reference/safety.md").read_text("utf-8")


@pytest.mark.parametrize("name", ["architecture", "planner", "tasks", "recipes"])
def test_every_path_of_the_page_exists(name: str) -> None:
    """A path begins in one of the usual folders. A bare name is that of a file anywhere below them."""
    page = (ROOT / f"docs/development/{name}.md").read_text("utf-8")
    tops = [ROOT, *ROOT.glob("plugins/*_utils"), ROOT / "roles/carry_out/tasks"]
    paths = re.findall(r"`([^`\s]+/[^`\s]*)`", page)
    assert len(paths) > 10
    assert [path for path in paths if not any((top / path).exists() for top in tops)] == []
    files = {path.name for top in (*tops[1:], ROOT / "tests/model") for path in top.rglob("*")}
    assert set(re.findall(r"`(\w+\.(?:py|yml))`", page)) - files == set()


def test_no_more_lines_run_as_root_than_the_page_says(capsys) -> None:
    runpy.run_path(str(ROOT / "tests" / "payload"), run_name="__main__")
    sent = {name: int(lines) for name, lines in re.findall(r"`(\w+)` \| \d+ \| (\d+)", capsys.readouterr().out)}
    rows = re.findall(r"^\| (`.+`) \| .+ \| ([\d,]+) \|$", SAFETY, re.MULTILINE)
    rows.append(("`all`", re.findall(r"([\d,]+) lines in total", SAFETY)[0]))
    said = {name: int(lines.replace(",", "")) for names, lines in rows for name in re.findall(r"`(\w+)`", names)}
    assert {name: lines for name, lines in sent.items() if lines > 1.05 * said[name]} == {}


def test_every_safety_rule_that_is_referred_to_is_on_the_page() -> None:
    rules = set(re.findall(r"^\| ([a-z][^|]+) \| [A-Z]", PAGE, re.MULTILINE))
    assert "manifest last" in rules
    files = [path for folder in ("plugins", "lab") for path in (ROOT / folder).rglob("*.py")]
    named = {
        (path.name, rule) for path in files for rule in re.findall(r'safety rule\s+"([^"]+)"', path.read_text("utf-8"))
    }
    assert [(name, rule) for name, rule in sorted(named) if " ".join(rule.split()) not in rules] == []


PLUGINS = ROOT / "plugins"
PACKAGE = "ansible_collections.kmsops.fortanix_dsm.plugins."
#: A folder may import from itself and from those after it on the page.
FOLDERS = [
    path.replace("/", ".") for path in re.findall(r"^\| `plugins/(\w+_utils/_\w+)(?:/|\.py)` \|", PAGE, re.MULTILINE)
]
#: modules of the standard library without input, output or clock
HARMLESS = """
    __future__ array base64 binascii bisect calendar codecs collections contextlib copy csv dataclasses datetime
    difflib enum errno fnmatch functools hashlib heapq hmac html ipaddress itertools json marshal math numbers
    operator posixpath re shlex stat statistics string struct textwrap typing unicodedata urllib.parse zlib zoneinfo
"""
#: The harmless names in modules that also have side effects
HARMLESS_NAMES = {
    "ssl": {"PEM_HEADER", "PEM_FOOTER", "PEM_cert_to_DER_cert", "DER_cert_to_PEM_cert"},
    "ansible.module_utils.parsing.convert_bool": {"BOOLEANS", "boolean"},
}
FILES = {
    ".".join(path.relative_to(PLUGINS).with_suffix("").parts): path
    for folder in ("module_utils", "plugin_utils", "modules")
    for path in (PLUGINS / folder).rglob("*.py")
}
UTILS = {name for name in FILES if not name.startswith("modules.")}


@functools.cache
def imports(name: str) -> set[str]:
    """Imports of a file: names of other files (``module_utils._base.errors``), and of Python modules."""
    found = set()
    for node in ast.walk(ast.parse(FILES[name].read_text("utf-8"))):
        if isinstance(node, ast.Import):
            found |= {alias.name for alias in node.names}
        elif isinstance(node, ast.ImportFrom):
            module = node.module or ""
            if {alias.name for alias in node.names} <= HARMLESS_NAMES.get(module, set()):
                continue
            if node.level:
                module = ".".join([*name.split(".")[: -node.level], *filter(None, [module])])
            module = module.replace(PACKAGE, "")
            full = {f"{module}.{alias.name}" for alias in node.names} & set(FILES)
            found |= full or {module}
    return found


def find_layer(name: str) -> int:
    return next(number for number, folder in enumerate(FOLDERS) if f"{name}.".startswith(f"{folder}."))


def test_imports_go_one_way() -> None:
    pairs = [(name, other) for name in UTILS for other in imports(name) & UTILS]
    assert len(pairs) > 1000
    assert [f"{name} imports {other}" for name, other in pairs if find_layer(other) < find_layer(name)] == []


#: The planner's folders and files. Each may import from those after it.
PLANNER_LAYERS = """
    plan_result plan_options planner_input next_steps messages execution planner notes goals steps rules facts observe
    client_gate plan_types goal_traits host_kinds site node_configs replica_count plan_digest frozen_record
"""


def find_planner_layer(name: str) -> int:
    return PLANNER_LAYERS.split().index(name.split(".")[2])


def test_imports_within_the_planner_go_one_way() -> None:
    planner = {name for name in UTILS if name.split(".")[1] == "_plan"}
    pairs = [(name, other) for name in planner for other in imports(name) & planner]
    assert len(pairs) > 300
    upwards = [(name, other) for name, other in pairs if find_planner_layer(other) < find_planner_layer(name)]
    assert sorted(upwards) == []


def test_no_code_for_hosts_imports_the_planner() -> None:
    planner = {name for name in UTILS if name.split(".")[1] == "_plan"}
    for_hosts = {name for name in FILES if not name.startswith("plugin_utils.")} - planner
    assert sorted(name for name in for_hosts if imports(name) & planner) == []


def test_module_utils_has_only_what_runs_on_hosts() -> None:
    """That is what modules import, and the watcher, which role ``quorum_watch`` copies to its host."""
    left = {*(FILES.keys() - UTILS), "module_utils._api.watch"}
    reached = set()
    while left:
        reached |= left
        left = {other for name in left for other in imports(name) & UTILS} - reached
    assert reached & UTILS == {name for name in UTILS if name.startswith("module_utils.")}


def test_files_that_decide_are_pure() -> None:
    """They import nothing that needs Ansible, input, output or a clock."""
    texts = {name: ast.get_docstring(ast.parse(path.read_text("utf-8"))) or "" for name, path in FILES.items()}
    pure = {name for name, text in texts.items() if re.search(r"\bPure\b|\bNo\s+side\s+effects\b", text)}
    assert len(pure) > 80
    wrong = {name: sorted(imports(name) - pure - set(HARMLESS.split())) for name in pure}
    assert {name: others for name, others in wrong.items() if others} == {}
