# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""How far the clock of a delivery host is ahead of the store's."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.documents import utc_text
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship import clocks

HOUR, NOW = 3600, 1798545600
LANDING = {"name": "landing", "address": "192.0.2.50"}


def measured(*printed: Any) -> dict[str, int]:
    hosts = clocks.hosts_to_ask([LANDING], "store1")
    return clocks.skews([{"__backup_ship_host": host, "stdout": f"{text}\n"} for host, text in zip(hosts, printed)])


@pytest.mark.parametrize(("landing", "skew"), [(100, 0), (104, 0), (108, 0), (208, 100), (40, -60)])
def test_the_time_that_the_readings_take_is_no_difference(landing: int, skew: int) -> None:
    assert measured(100, landing, 108) == {"192.0.2.50": skew}


@pytest.mark.parametrize("printed", [(100, "", 108), (100, "%s", 108), ("", 104, 108), (100, 104, ""), ()])
def test_a_clock_that_was_not_read_has_no_difference(printed: tuple[Any, ...]) -> None:
    assert measured(*printed) == {}


@pytest.mark.parametrize(
    ("file_time", "now_ahead", "earlier_ahead", "ahead"),
    [
        (23.5, 24, 24, 24),
        (23.5, None, 24, 24),  # a timer, which cannot measure
        (-0.5, None, 24, 0),  # and the clock was corrected
        (-24.5, 0, -24, -24),  # written before the clock was corrected
        (-0.5, -24, 0, 0),  # written before the clock went back
        (-900, 24, 0, 24),  # an old backup
        (-0.5, None, None, None),
    ],
)
def test_a_clock_may_have_been_set_since_a_file_was_written(
    file_time: float, now_ahead: int | None, earlier_ahead: int | None, ahead: int | None
) -> None:
    """In hours. The last shipment was an hour ago."""

    def seconds(hours: int | None) -> int | None:
        return None if hours is None else hours * HOUR

    last: Any = SimpleNamespace(source={"clock_skew": seconds(earlier_ahead)}, published_at=utc_text(NOW - HOUR))
    assert clocks.skew_when_written(int(NOW + file_time * HOUR), seconds(now_ahead), last, NOW) == seconds(ahead)
