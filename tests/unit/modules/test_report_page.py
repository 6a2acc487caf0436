# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``report_page`` writes a page completely or not at all, and its errors have a remedy."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

from module_run import run
from report_documents import EXAMPLES, example

TESTS = Path(__file__).resolve().parents[2]


def test_a_record_in_the_store_becomes_a_page(tmp_path: Path) -> None:
    path = tmp_path / "drill.html"
    answer = run("report_page", {"src": str(EXAMPLES / "drill.json"), "path": str(path), "log": {"signed_by": "ours"}})
    assert answer.result["changed"] and "public key of ours" in path.read_text()
    assert path.stat().st_mode & 0o777 == 0o600


def test_what_cannot_be_written_or_read_is_refused(tmp_path: Path) -> None:
    broken = tmp_path / "broken.json"
    broken.write_text("[1,")
    for options, code in (
        ({"document": example("drill"), "path": str(tmp_path / "no" / "page.html")}, "PAGE_NOT_WRITTEN"),
        ({"document": example("drill"), "path": "/proc/page.html"}, "PAGE_NOT_WRITTEN"),
        ({"src": str(broken), "path": str(tmp_path / "page.html")}, "NOT_A_REPORT"),
        ({"src": str(tmp_path / "none"), "path": str(tmp_path / "page.html")}, "NOT_A_REPORT"),
    ):
        answer = run("report_page", options)
        assert answer.result["error_code"] == code and answer.result["remedy"], answer.text


def test_a_run_that_is_killed_while_it_writes_leaves_the_old_page(tmp_path: Path) -> None:
    path = tmp_path / "page.html"
    path.write_text("the old page")
    options = {"document": example("drill"), "path": str(path)}
    killed = f"""import json, os, sys
sys.path[:0] = [{str(TESTS)!r}]
import conftest
from module_run import run
os.replace = lambda *_paths: os.kill(os.getpid(), 9)
run("report_page", json.loads({json.dumps(options)!r}))"""
    assert subprocess.run([sys.executable, "-c", killed], check=False).returncode == -9
    assert path.read_text() == "the old page"
    assert run("report_page", options).result["changed"] and os.path.getsize(path) > 10_000


def test_options_are_converted_as_for_any_module_and_the_page_cannot_be_supplied(tmp_path: Path) -> None:
    path = tmp_path / "page.html"
    options = {"document": example("drill"), "path": str(path), "log": {"signed_by": "ours"}}
    assert run("report_page", options).result["changed"]
    as_text = {**options, "document": json.dumps(example("drill")), "log": "signed_by=ours"}
    for same in (as_text, {**options, "rendered": {"html": "other"}}, {**as_text, "rendered": {"html": "other"}}):
        assert run("report_page", same).result["changed"] is False
