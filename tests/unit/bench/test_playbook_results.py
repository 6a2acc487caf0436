# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests the rows and the goals of the playbook benchmark."""

from __future__ import annotations

import re
from pathlib import Path

from playbench.measurement import Measurement, Usage
from playbench.results import Results, Verification, format_costs, list_goals
from playbench.story import STEP_NAMES

ROOT = Path(__file__).resolve().parents[3]


def build_cost(seconds: float = 10, host_megabytes: float = 40) -> Measurement:
    return Measurement(Usage(seconds - 1, 100), Usage(1, host_megabytes), {}, seconds)


def list_verdicts(results: Results) -> list[bool]:
    return [goal.is_met for goal in list_goals(results, "abc")]


def test_every_playbook_that_the_guide_mentions_has_a_row() -> None:
    guide = "".join(page.read_text("utf-8") for page in ROOT.glob("docs/*.md"))
    mentioned = set(re.findall(r"(?:`|fortanix_dsm\.)(\w+)", guide))
    playbooks = {path.stem for path in ROOT.glob("playbooks/*.yml")}
    assert mentioned & playbooks == {name for name in STEP_NAMES if ":" not in name}


def test_a_module_on_a_host_counts_towards_the_peak_memory() -> None:
    assert list_verdicts(Results({"files": {"list_backups": build_cost(host_megabytes=250)}})) == [True]
    assert list_verdicts(Results({"files": {"list_backups": build_cost(host_megabytes=251)}})) == [False]


def test_growth_is_judged_against_the_base_site() -> None:
    base = {"cluster_status": build_cost(10), "fail_over": build_cost(10)}
    large = {"cluster_status": build_cost(20), "fail_over": build_cost(21)}
    _memory, *growth = list_verdicts(Results({"base": base, "backups": large}))
    assert growth == [True, False]


def test_verification_is_judged_by_the_whole_playbook() -> None:
    assert list_verdicts(Results(verification=Verification(sha256sum=6, playbook=4, module=1))) == [True]
    assert list_verdicts(Results(verification=Verification(sha256sum=6, playbook=5, module=1))) == [False]


def test_one_round_that_is_slower_than_the_earlier_commit_misses_the_goal() -> None:
    ratios = {"cluster_status": [0.7, 0.75, 1.0], "report_readiness": [0.7, 0.7, 1.01], "fail_over": [0.8]}
    assert list_verdicts(Results(ratios=ratios)) == [True, False, False]


def test_the_table_distinguishes_a_failed_row_from_one_that_was_not_run() -> None:
    results = Results({"guide": {"fail_back": build_cost()}, "members": {}, "base": {}, "files": {"fail_back": None}})
    assert list(format_costs(results))[2:] == ["| `fail_back` | 10.0 s, 100 MB | not run | **failed** |"]
    assert results.has_failure
