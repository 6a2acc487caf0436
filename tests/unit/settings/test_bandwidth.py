# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The limit on bandwidth, as people write it."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import bandwidth

CLEAR = {
    "100Mbit/s": 12_500_000,
    " 100 mbit ": 12_500_000,
    "12.5MB/s": 12_500_000,
    "1Gbit/s": 125_000_000,
    "8kbit/s": 1000,
    "2MiB/s": 2 << 20,
    "500KiB/s": 512_000,
    "4096B/s": 4096,
}
UNCLEAR = [100, "100", 1.5, "100M", "100m", "100Mb/s", "100Mbps", "100MBps", "1,5MB/s", "-1MB/s", "1MB/h", "MB/s", True]


@pytest.mark.parametrize(("value", "rate"), [*CLEAR.items(), *((none, 0) for none in (None, "", 0, "0", "0Mbit/s"))])
def test_a_rate_with_a_clear_unit_is_read(value: object, rate: int) -> None:
    assert (bandwidth.parse_bandwidth_limit(value), bandwidth.check_bandwidth_limit(value)) == (rate, [])


@pytest.mark.parametrize("value", [*UNCLEAR, ["1MB/s"], "1bit/s", "999B/s"])
def test_any_other_value_is_refused_by_name_and_never_lifts_the_limit(value: object) -> None:
    (reason,) = bandwidth.check_bandwidth_limit(value)
    assert reason.message.startswith("dsm_bandwidth_limit ")
    assert "100Mbit/s" in reason.remedy
    assert bandwidth.parse_bandwidth_limit(value) < 0
