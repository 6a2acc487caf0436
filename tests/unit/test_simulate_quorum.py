# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of filter ``dsm_quorum`` and playbook ``simulate_quorum``, and of the examples in their manual page."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.filter.dsm import FilterModule

ROOT = Path(__file__).resolve().parents[2]
MANUAL = (ROOT / "docs/options/quorum.md").read_text(encoding="utf-8")
EXAMPLE = '{"dsm_layout": {"paris": 3, "madrid": 2}}'
#: number of characters that ansible.builtin.debug adds to each line
AROUND = len('        "",')

simulate = FilterModule().filters()["dsm_quorum"]


@pytest.fixture(scope="module")
def played(tmp_path_factory: pytest.TempPathFactory) -> subprocess.CompletedProcess[str]:
    """Run the playbook as in the manual page, without an inventory, and then with an invalid ``dsm_labelled``."""
    place = tmp_path_factory.mktemp("controller")
    (place / "ansible_collections" / "kmsops").mkdir(parents=True)
    (place / "ansible_collections" / "kmsops" / "fortanix_dsm").symlink_to(ROOT)
    playbook = "kmsops.fortanix_dsm.simulate_quorum"
    wrong = [{"ansible.builtin.import_playbook": playbook, "vars": {"dsm_labelled": "maybe"}}]
    (place / "wrong.yml").write_text(json.dumps(wrong))
    return subprocess.run(
        [str(Path(sys.executable).parent / "ansible-playbook"), playbook, "wrong.yml", "-e", EXAMPLE],
        capture_output=True,
        text=True,
        check=False,
        env={**os.environ, "ANSIBLE_HOME": str(place), "ANSIBLE_COLLECTIONS_PATH": str(place)},
        cwd=place,
    )


def test_the_playbook_prints_the_report_of_the_manual_page(played: subprocess.CompletedProcess[str]) -> None:
    report = simulate({"paris": 3, "madrid": 2})["report"]
    assert "reads only        all nodes in 'paris'" in report
    gap = report.index("")
    assert " ".join(["Result: Simulated", *report[:gap]]) in " ".join(played.stdout.split())
    assert "\n".join(report[gap + 1 :]) in played.stdout
    assert f"simulate_quorum -e '{EXAMPLE}'" in MANUAL


def test_wrong_use_layout_that_cannot_be_simulated(played: subprocess.CompletedProcess[str]) -> None:
    told = played.stdout + played.stderr
    assert played.returncode != 0 and "Traceback" not in told
    assert "VARIABLE_TYPE: dsm_labelled must be true or false." in told


@pytest.mark.parametrize(
    ("layout", "labelled", "code", "cause"),
    [
        ({"paris": 3}, "maybe", "LAYOUT_INVALID", "'maybe'"),
        ({"paris": 3}, None, "LAYOUT_INVALID", "None"),
        ({}, True, "LAYOUT_INVALID", "empty"),
        (None, True, "LAYOUT_INVALID", "empty"),
        ("paris: 3", True, "LAYOUT_INVALID", "'paris: 3'"),
        ([3, 2], True, "LAYOUT_INVALID", "[3, 2]"),
        ({"paris": 3, "madrid": -1}, True, "COUNT_INVALID", "madrid: -1"),
        ({"paris": 3, "madrid": 0}, True, "COUNT_INVALID", "madrid: 0"),
        ({"paris": 2.5}, True, "COUNT_INVALID", "paris: 2.5"),
        ({"paris": True}, True, "COUNT_INVALID", "paris: True"),
        ({"paris": "three"}, True, "COUNT_INVALID", "paris: 'three'"),
        ({"paris": ["n1", "n2"]}, True, "COUNT_INVALID", "paris: ['n1', 'n2']"),
        ({"paris": 26, "madrid": 25}, True, "TOO_MANY_NODES", "51 nodes"),
        ({"paris": 3, "Paris": 2}, True, "NAME_SPELLING", "Paris, paris"),
        ({"": 3}, True, "NAME_INVALID", "''"),
        ({"new york": 3}, True, "NAME_INVALID", "'new york'"),
        ({False: 3}, True, "NAME_INVALID", "False"),
    ],
)
def test_bad_input_gets_one_message_with_its_cause_and_an_example(
    layout: Any, labelled: Any, code: str, cause: str
) -> None:
    answer = simulate(layout, labelled)
    (reason,) = answer.pop("reasons")
    assert answer == {}
    assert reason["code"] == code and cause in reason["message"]
    assert """-e '{"dsm_layout": {"paris": 3, "madrid": 2}""" in reason["remedy"]


def test_several_mistakes_are_told_at_once_with_one_example() -> None:
    reasons = simulate({"paris": -1, "Paris": 2}, "maybe")["reasons"]
    assert [reason["code"] for reason in reasons] == ["LAYOUT_INVALID", "NAME_SPELLING", "COUNT_INVALID"]
    assert ["dsm_layout" in reason["remedy"] for reason in reasons] == [False, False, True]


def test_numbers_and_words_may_be_text_as_ansible_makes_them() -> None:
    assert simulate({"paris": "3", "madrid": "2"}, "False") == simulate({"paris": 3, "madrid": 2}, False)


def test_without_labels_nothing_is_read_only() -> None:
    with_labels, without = (simulate({"paris": 3, "madrid": 2}, labelled) for labelled in (True, False))
    assert {"lost": ["paris"], "state": "read_only"} in with_labels["losses"]
    assert {"lost": ["paris"], "state": "down"} in without["losses"]
    assert not any("reads only" in line for line in without["report"])


@pytest.mark.parametrize("labelled", [True, False])
@pytest.mark.parametrize(
    "layout",
    [
        {"paris": 1},
        {"paris": 3, "madrid": 2, "lyon": 2},
        {f"dc{number}": number for number in range(1, 10)},
        {f"dc{number}": 1 for number in range(50)},
        {character * 63: 10 for character in "abcde"},
    ],
    ids=["one node", "three sites", "nine sizes", "fifty sites", "the longest names"],
)
def test_a_report_fits_a_terminal(layout: dict[str, int], labelled: bool) -> None:
    report = simulate(layout, labelled)["report"]
    assert max(map(len, report)) + AROUND <= 80


def row(sizes: str) -> str:
    """A line of the table in the manual page, made from the result of the filter."""
    layout = {f"dc{number}": int(size) for number, size in enumerate(sizes.split("+"))}
    found = simulate(layout)
    words = {"full": "reads and writes", "read_only": "reads only", "down": "nothing"}
    alone = [words[loss["state"]] for loss in found["losses"] if len(loss["lost"]) == 1]
    fewest = found["fewest"]
    return f"| {sizes} | {alone[0]} | {alone[-1]} | {fewest['nodes']} | {fewest['everything']} |"


def test_the_layouts_of_the_manual_page_are_what_the_filter_says() -> None:
    lines = [line for line in MANUAL.splitlines() if line.startswith("| ") and line[2].isdigit()]
    assert len(lines) >= 8
    assert lines == [row(line.split(" ")[1]) for line in lines]
