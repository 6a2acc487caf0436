# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The time until clients were served: how runs measure it, and how the record and its page have it."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import parse_utc_time
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._drills import drill_record, time_to_serve
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._drills.time_to_serve import RunTime
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action.stopwatch import (
    Stopwatch,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._report import page

Record = dict[str, Any]
BEGAN = parse_utc_time("2026-12-15T10:00:00Z")
FIRST_RUN = RunTime(id="first", seconds=100, vendor=60, site=2)


def restored() -> Record:
    """Return a recovery whose keys work after 100 s, as earlier releases wrote it."""
    facts = {"cluster": {"id": "c1"}, "operator": "", "job": "", "versions": {}, "nodes": [], "objects": None}
    record = drill_record.begin_record("recovery-1", "failover", BEGAN, None, node="dr1", targets=(None, None), **facts)
    for name, after in (("copy", 0), ("restore", 10), ("start", 70), ("prove", 90)):
        record = drill_record.begin_step(record, name, BEGAN + after)
    return drill_record.end_record(
        record, BEGAN + 100, proved=["canary"], not_proved=["that clients reach the recovery"]
    )


def served_by(record: Record, run: RunTime, after: float) -> Record:
    record = time_to_serve.record_run_time(record, run, BEGAN + after)
    return time_to_serve.record_clients_served(
        record, BEGAN + after, is_complete=True, proved=["clients reach the recovery"]
    )


@pytest.fixture
def record() -> Record:
    return time_to_serve.record_run_time(restored(), FIRST_RUN, BEGAN + 100)


def test_one_run_counts_once(record: Record) -> None:
    served = served_by(record, RunTime(id="first", seconds=130, vendor=60, site=12), after=130)["served"]
    assert served["sentence"] == (
        "Clients were served after 2 min 10 s (DSM 1 min, your commands 12 s, the playbook 58 s), "
        "counted from the start of the restore."
    )


def test_the_time_between_two_runs_is_nobodys(record: Record) -> None:
    served = served_by(record, RunTime(id="second", seconds=30, vendor=0, site=10), after=3730)["served"]
    assert [served[name] for name in ("seconds", "vendor", "site", "own", "between_runs")] == [130, 60, 12, 58, 3600]
    assert served["sentence"].endswith(", plus 1 h between runs, counted from the start of the restore.")


def test_what_was_released_keeps_its_values(record: Record) -> None:
    after = served_by(record, RunTime(id="second", seconds=30, vendor=0, site=10), after=200)
    assert {key for key in restored() if after[key] != restored()[key]} == {"proved", "not_proved"}
    assert (after["proved"][-1], after["not_proved"]) == ("clients reach the recovery", [])


def test_a_later_run_changes_nothing(record: Record) -> None:
    first = served_by(record, FIRST_RUN, after=100)
    assert served_by(first, RunTime(id="later", seconds=30, vendor=0, site=10), after=9000) == first


def test_a_manual_redirection_gives_an_upper_bound_that_includes_the_wait(record: Record) -> None:
    found = time_to_serve.record_clients_served(record, BEGAN + 400, is_complete=False)
    assert found["served"]["sentence"].startswith(
        "Clients were served after at most 6 min 40 s, counted from the start"
    )
    assert (found["served"]["seconds"], found["served"]["complete"]) == (100, False)
    assert "At least 1 min 40 s, and at most 6 min 40 s" in page.render_report_page(found)

    del found["served"]["elapsed"]  # as release 0.6.0 wrote it
    assert "At least 1 min 40 s</strong>" in page.render_report_page(found)


def test_the_upper_bound_includes_a_run_that_was_killed() -> None:
    second = time_to_serve.record_run_time(restored(), RunTime(id="second", seconds=30, vendor=0, site=0), BEGAN + 730)
    assert time_to_serve.record_clients_served(second, BEGAN + 900, is_complete=False)["served"]["elapsed"] == 900


def test_the_time_until_a_run_finds_clients_served_is_no_time_between_runs(record: Record) -> None:
    second = time_to_serve.record_run_time(record, RunTime(id="second", seconds=30, vendor=0, site=0), BEGAN + 730)
    for recorded, pause in ((record, 0), (second, 600)):
        served = time_to_serve.record_clients_served(recorded, BEGAN + 3 * 3600, is_complete=False)["served"]
        assert served["between_runs"] == pause
        assert served["sentence"].startswith("Clients were served after at most 3 h")


def test_the_steps_of_an_earlier_release_count_as_a_run() -> None:
    old = time_to_serve.derive_runs_from_steps(restored())
    served = served_by(old, RunTime(id="second", seconds=30, vendor=0, site=10), after=130)["served"]
    assert [served[name] for name in ("seconds", "vendor", "site", "own", "between_runs")] == [130, 80, 10, 40, 0]


def test_the_page_has_the_shares_and_says_where_the_copy_counts(record: Record) -> None:
    before = page.render_report_page(record)
    after = page.render_report_page(served_by(record, RunTime(id="second", seconds=30, vendor=0, site=10), after=200))
    assert "Time until clients were served" not in before
    assert "Your commands <strong>12 s</strong>" in after and "copying count as playbook time" in after
    # Each page may have been signed, and the second must not look like a forgery of the first.
    assert 'content="c1 recovery-1 2026-12-15T10:01:40Z"' in before
    assert 'content="c1 recovery-1 2026-12-15T10:03:20Z"' in after


def test_the_stopwatch_counts_what_was_waited_for_since_the_run_began(tmp_path: Path) -> None:
    moments = iter([5, 20, 30, 35, 41, 43, 44, 45, 47, 47, 50])
    stopwatch = Stopwatch(str(tmp_path / "notes"), lambda: next(moments))
    stopwatch.note_vendor(4)
    stopwatch.note_vendor(8)
    for task in ("read", "read", "read", "connect"):
        stopwatch.note_attempt(task)
    stopwatch.note_site_command({"delta": "0:00:02"})
    stopwatch.note_site_tasks(is_running=True)
    stopwatch.note_site_tasks(is_running=False)
    assert stopwatch.since(10) == {"id": "10.000", "seconds": 40, "vendor": 8, "site": 15}


def test_a_stopwatch_that_cannot_write_stops_nothing(tmp_path: Path) -> None:
    stopwatch = Stopwatch(str(tmp_path / "missing" / "notes"), lambda: 50)
    stopwatch.note_vendor(4)
    assert stopwatch.since(10)["vendor"] == 0


@pytest.mark.parametrize(
    ("result", "seconds"),
    [
        ({"delta": "1:02:03.500000"}, 3723.5),
        ({"delta": None}, 0),
        ({"unreachable": True}, 0),
    ],
)
def test_commands_count_for_as_long_as_they_ran(tmp_path: Path, result: Record, seconds: float) -> None:
    stopwatch = Stopwatch(str(tmp_path / "notes"), lambda: 50)
    stopwatch.note_site_command(result)
    assert stopwatch.since(10)["site"] == seconds
