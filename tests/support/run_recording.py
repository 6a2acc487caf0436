# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records what each playbook run of a test has done, so that a refactoring can be shown to change no behaviour.

Each test gets a text file, without the times, paths and identifiers that differ between runs.
``tests/compare-recordings`` compares two directories of these files.
"""

from __future__ import annotations

import contextlib
import json
import os
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING
from unittest import mock

if TYPE_CHECKING:
    from playbook_site import Call, Played, Site

#: The environment variable with the directory of the recording
DIRECTORY = "RUN_RECORDING"
#: The beginning of the lines with calls that only read. A refactoring may change them, so they are not compared.
READ = "read: "
#: Modules and programs that change nothing
_READING = re.compile(
    r"\w+_info|backup_table|cluster_wait_for|find|host_survey|ping|slurp|source_hash|stat|date|dsm-release|id|sh|ssh-keyscan"
)
#: Patterns of text that differs in each run, with a fixed replacement
_VARYING = (
    (r"/tmp/(pytest-of-\w+/pytest-\d+/[^/\s\"]+|site-\w+)", "SITE"),
    (r"ansible-(local|tmp)-[\w.-]+(/[\w.]+)?|\btmp\w{8}\b|\bansible\.\w{8}\b", "TEMPORARY"),
    (r"\d{8}T\d{6}Z|\d{4}-\d\d-\d\d([T ]\d\d:\d\d(:\d\d(\.\d+)?)?Z?)?", "TIME"),
    (r"\d+ [A-Z][a-z]{2} \d{4}(, \d\d:\d\d UTC)?|\b\d\d:\d\d(:\d\d)? UTC|\b1\d{9}(\.\d+)?\b", "TIME"),
    (r"\b(less than a minute|\d+ minutes?|\d+ h( \d+ min)?|\d+ min( \d+ s)?|(less than )?[\d.]+ s)\b", "DURATION"),
    (r"\b\d+\.\d{3,}\b(?![.-])", "NUMBER"),
    (r"\b[0-9a-f]{16,64}\b", "DIGEST"),
    (r"\b[\d.]+ [GMT]iB\b", "SIZE"),
    (r'(?<="inode": )\d+|(?<=seconds": )[\d.]+|\b\d+\.\d\d?(?=[%}])', "NUMBER"),
    (r"(?<=127\.0\.0\.1:)\d+", "PORT"),
)


@contextlib.contextmanager
def record_if_requested() -> Iterator[None]:
    """Record the runs of all sites, if the environment names a directory."""
    from playbook_site import Site

    directory = os.environ.get(DIRECTORY)
    if not directory:
        yield
        return
    Path(directory).mkdir(parents=True, exist_ok=True)
    begun: set[Path] = set()
    play = Site._played

    def play_and_record(site: Site, arguments: list[str]) -> Played:
        played = play(site, arguments)
        path = Path(directory, _name_file(site))
        with path.open("a" if path in begun else "w", encoding="utf-8") as file:
            file.write(normalise_text("\n".join(_describe_run(arguments, played))) + "\n\n")
        begun.add(path)
        return played

    with mock.patch.object(Site, "_played", play_and_record):
        yield


def _name_file(site: Site) -> str:
    """Name a file after the test. A shared situation is named after its site, because any test may set it up."""
    test, _space, phase = os.environ["PYTEST_CURRENT_TEST"].rpartition(" ")
    is_shared = phase == "(setup)" and site.top.name != "workdir"
    name = f"situation-{site.top.name}" if is_shared else re.sub(r"^[\w/]*/", "", test)
    return re.sub(r"[^\w.=-]+", "-", name)[:200] + ".txt"


def _describe_run(arguments: list[str], played: Played) -> Iterator[str]:
    yield f"run: {' '.join(map(str, arguments))}"
    yield f"exit code: {played.code}"
    # Where a line is wrapped depends on the times in it.
    summary = re.sub(r"\n(?: {2}| {11,})(?=\S)", " ", "\n".join(played.summary_lines))
    yield from (f"summary: {line}" for line in summary.splitlines() if line.strip())
    yield from (f"change: {_describe_call(call)}" for call in played.calls if _may_change(call))
    # Hosts are queried in parallel.
    yield from sorted(READ + _describe_call(call) for call in played.calls if not _may_change(call))


def _may_change(call: Call) -> bool:
    if call.module == "ledger":
        return not call.check and call.args.get("state", "read") != "read"
    if call.module == "report_readiness":
        return not call.check and bool(call.args.get("texts"))
    is_python_test = call.args.get("argv", [""])[1:2] in (["-c"], ["-"])
    return not (call.check or is_python_test or _READING.fullmatch(call.module))


def _describe_call(call: Call) -> str:
    # These hold whole reports of the hosts, or the text of a page or a program.
    bulky = ("observations", "document", "html", "texts", "stdin")
    options = {name: value for name, value in call.args.items() if name not in bulky and not name.startswith("_")}
    login = " as root" if call.become else ""
    return f"{call.module} on {call.host}{login} {json.dumps(options, sort_keys=True)}"


def normalise_text(text: str) -> str:
    """Replace the text that differs between two runs of the same test, even in two checkouts."""
    for path, name in ((sys.executable, "python3"), (str(Path(__file__).resolve().parents[2]), "CHECKOUT")):
        text = text.replace(path, name)
    for pattern, same in _VARYING:
        text = re.sub(pattern, same, text)
    return text
