# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What other programs print has banners, colours and any encoding."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.filesystem import text_encoding
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.parsers import versions
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.checks import preflight
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output import failed_commands

ROOT = Path(__file__).resolve().parents[3]
SURROUNDINGS = [
    "{}\r\nLast login: Mon Feb  1 09:12:40 UTC 2027 on pts/0\r\n",
    "Last login: Mon Feb 15 09:12:40 2027 from 192.0.2.7\n{}",
    "Welcome to Ubuntu 20.04.6 LTS (GNU/Linux 5.4.0-200-generic x86_64)\n{}\n12.5",
    "Acc\udce8s de 192.0.2.7\n\x1b]0;dr1\x07\x1b[1m{}\x1b(B\x1b[m\n",
]


@pytest.mark.parametrize("printed", SURROUNDINGS)
@pytest.mark.parametrize(("version", "codes"), [("3.8", []), ("3.6", ["PYTHON_TOO_OLD"]), ("", ["PYTHON_MISSING"])])
def test_only_python_tells_its_version(printed: str, version: str, codes: list[str]) -> None:
    given = {"ansible_version": "2.19", "ansible_minimum": "2.16", "python_minimum": "3.8", "python": "python3"}
    reasons = preflight._check_software(given, "dr1", {"rc": 0, "stdout": printed.format(version)})
    assert [reason.code for reason in reasons] == codes


@pytest.mark.parametrize(
    "printed",
    [*(text.format("DSM 5.6.2919-rc1") for text in SURROUNDINGS), "Wartung am 01.02.2027\n5.6.2919-rc1"],
)
def test_a_banner_is_no_release(printed: str) -> None:
    assert versions.find_version_in_output(printed) == "5.6.2919-rc1"


@pytest.mark.parametrize("valid", ["", "é", "\U0001f4a9", "\\", r"\udce9"])
def test_only_stray_bytes_are_read_as_latin_1(valid: str) -> None:
    printed = json.dumps(f"{valid}\udce9")
    assert json.loads(text_encoding.decode_stray_bytes_in_json(printed)) == f"{valid}é"


def test_ansible_takes_the_result_of_a_program_that_prints_latin_1(tmp_path: Path) -> None:
    options = json.dumps({"argv": ["sh", "-c", r"printf 'termin\351e'; printf 'd\351j\340' >&2; exit 3"]})
    argv = [sys.executable, "-m", "ansible", "adhoc", "localhost", "-m", "kmsops.fortanix_dsm.lenient_command"]
    environment = {"PATH": os.environ["PATH"], "HOME": str(tmp_path), "LC_ALL": "C.UTF-8"}
    environment.update(ANSIBLE_COLLECTIONS_PATH=str(ROOT / "build/collections"), ANSIBLE_REMOTE_TMP=str(tmp_path))
    done = subprocess.run(
        [*argv, "-a", options], cwd=tmp_path, env=environment, input="", capture_output=True, text=True, check=False
    )
    assert all(part in done.stdout for part in ('"rc": 3', '"stdout": "terminée"', '"stderr": "déjà"')), done


@pytest.mark.parametrize(
    ("end", "said"),
    [
        ({"start": "now", "rc": 3, "stderr": "bad \x1b[31ms3c\x1b[0mret"}, "ended with exit code 3: bad ********"),
        ({"cmd": "tool", "rc": 2, "msg": "No such file"}, "did not run: No such file"),
        ({"rc": 137, "msg": "MODULE FAILURE"}, "returned no result, but may have run: MODULE FAILURE"),
    ],
)
def test_a_failed_command_is_described_by_what_was_seen(end: dict[str, Any], said: str) -> None:
    step = {"name": "switch", "argv": ["tool", "--token", "s3cret"]}
    assert failed_commands.describe_failed_commands({**end, "failed": True}, [step]) == f"switch (tool) {said}."


def test_no_task_shows_the_lines_of_a_file_that_others_write() -> None:
    tasks = [task for path in ROOT.glob("roles/*/tasks/**/*.yml") for task in path.read_text("utf-8").split("- name:")]
    editing = [task for task in tasks if "infile:" in task]
    assert editing and [task for task in editing if "diff: false" not in task] == []
