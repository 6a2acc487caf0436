# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""How far the clock of a delivery host is ahead of the store's."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible import constants

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship import source_clocks
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._jobs.shipping import clock_readings

HOUR, NOW = 3600, 1798545600
LANDING = {"name": "landing", "address": "192.0.2.50"}


@pytest.mark.parametrize(("landing", "skew"), [(100, 0), (104, 0), (108, 0), (208, 100), (40, -60)])
@pytest.mark.parametrize("seconds_between", [0, 50])
def test_the_time_that_the_readings_take_is_no_difference(landing: int, skew: int, seconds_between: int) -> None:
    store = source_clocks.ClockReading(100, began=0, ended=4)
    source = source_clocks.ClockReading(landing + seconds_between, 4 + seconds_between, 8 + seconds_between)
    assert source_clocks.compare_clocks(source, store) == skew


@pytest.mark.parametrize("printed", [("100", ""), ("100", "%s"), ("", "104"), ()])
def test_a_clock_that_was_not_read_has_no_difference(
    printed: tuple[str, ...], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    for host, text in zip(("store1", "landing"), printed, strict=False):
        clock_readings.note_clock(host, text, 0)
    assert clock_readings.compute_clock_skews("store1", [LANDING]) == {}
    assert clock_readings.list_clocks_to_read("store1", [LANDING]) == ["store1", "landing"]


#: In hours: the time of a file, how far the clock is ahead and was at the last shipment, and at least and at most then
SET_SINCE = {
    "always ahead": (23.5, 24, 24, (24, 24)),
    "a timer cannot measure": (23.5, None, 24, (24, 24)),
    "a timer, and the clock was corrected": (-0.5, None, 24, (0, 0)),
    "written before the clock was corrected": (-24.5, 0, -24, (-24, -24)),
    "written before the clock went back": (-0.5, -24, 0, (0, 0)),
    "written before or after the clock went forward": (-1, 2, 0, (0, 2)),
    "written before or after the clock went back": (-3, -2, 0, (-2, 0)),
    "an old backup": (-900, 24, 0, (24, 24)),
    "measured for the first time": (-1, 2, None, (2, 2)),
}


def seconds(hours: float | None) -> int | None:
    return None if hours is None else int(hours * HOUR)


def clock(now_ahead: float | None, earlier_ahead: float | None) -> source_clocks.SourceClock:
    return source_clocks.SourceClock(seconds(now_ahead), seconds(earlier_ahead), last_shipment=NOW - 4 * HOUR, now=NOW)


@pytest.mark.parametrize("case", SET_SINCE)
def test_a_clock_may_have_been_set_since_a_file_was_written(case: str) -> None:
    file_time, now_ahead, earlier_ahead, ahead = SET_SINCE[case]
    assert clock(now_ahead, earlier_ahead).skew_at(int(NOW + file_time * HOUR)) == (*map(seconds, ahead), False)


def test_a_clock_that_went_forward_keeps_the_order_of_files() -> None:
    first, second = NOW - HOUR // 4, NOW + HOUR
    skew = clock(2, 0).skew_at(first, later=[second])
    assert skew and first - skew.at_least < second - 2 * HOUR


def test_only_a_measured_clock_shows_that_a_file_is_dated_in_the_future() -> None:
    assert clock(0, 0).skew_at(NOW + HOUR) == (0, 0, True)
    assert clock(None, 0).skew_at(NOW + HOUR) == (0, 0, False)
    assert clock(None, None).skew_at(NOW + HOUR) is None
