# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The recorded start times of backups that DSM makes on its schedule."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import format_utc_time
from ansible_collections.kmsops.fortanix_dsm.tests.integration.transfer.helpers import Site, Sshd

#: The snapshot started three hours ago, and its file was written 20 minutes later.
FIRED = (time.time() - 3 * 3600) // 60 * 60
DAILY = time.strftime("%M %H * * *", time.gmtime(FIRED))
WRITTEN = FIRED + 1200


def shipped(site: Site, joined: float = FIRED - 3 * 86400, **options: Any) -> dict[str, Any]:
    """Ship, and return the new backup, which is sealed for a current member."""
    sealed = {
        "node": "dr1",
        "platform_id": "SN-1",
        "version": "5.4.2031",
        "joined_at": format_utc_time(joined),
        "member": True,
    }
    options = {"sources": [{"path": f"{site.source}/*"}], "sealed_for": [sealed], "cron_schedule": DAILY, **options}
    planned = site.ship(check=True, **options)
    done = site.ship(**options)
    assert not planned.failed and not done.failed
    new = [one for one in done.backups if not one["already"]][-1]
    start = ("snapshot_started", "snapshot_source")
    assert [planned.backups[-1][name] for name in start] == [new[name] for name in start]
    return new


def test_the_start_of_a_scheduled_snapshot_is_recorded_and_makes_nothing_golden(site: Site) -> None:
    site.deliver(age=time.time() - WRITTEN)
    new = shipped(site)
    assert (new["snapshot_started"], new["snapshot_source"]) == (format_utc_time(FIRED), "attested")
    assert [pair["kind"] for pair in new["pairs"]] == ["presumed"]


@pytest.mark.parametrize(
    ("late", "options"),
    [
        (0, {"cron_schedule": None}),
        (0, {"cron_schedule": "@every 6h"}),
        (0, {"cron_schedule": "sometimes"}),
        (0, {"joined": FIRED + 600}),
        (0, {"joined": FIRED - 200}),
        (-1300, {}),
    ],
)
def test_a_start_that_is_not_sure_is_not_recorded(site: Site, late: float, options: dict[str, Any]) -> None:
    site.deliver(age=time.time() - WRITTEN - late)
    new = shipped(site, **options)
    assert (new["snapshot_started"], new["snapshot_source"]) == (None, "unknown")


def test_what_is_delivered_again_has_no_new_start(site: Site) -> None:
    """The first copy is not verified yet, so the second one is published as well."""
    path = site.deliver(age=time.time() - WRITTEN + 86400)
    assert shipped(site)["snapshot_started"] == format_utc_time(FIRED - 86400)
    site.at(path, time.time() - WRITTEN)
    done = site.ship(sources=[{"path": f"{site.source}/*"}], cron_schedule=DAILY)
    assert [(one["already"], one["snapshot_started"]) for one in done.backups] == [(False, None)]


# The names leave the times out, because each process of pytest has its own.
@pytest.mark.parametrize(
    ("skew", "started"),
    [(None, FIRED), (0, FIRED), (-1800, FIRED), (1800, FIRED - 86400)],
    ids=["unknown", "right", "behind", "ahead"],
)
def test_the_clock_of_the_delivery_host_counts(
    site: Site, own_server: Callable[..., Sshd], skew: int | None, started: float
) -> None:
    """The login allows only SFTP, so the clock skew is an option. With a clock that is 30 minutes ahead, the file was
    written before the scheduled time."""
    sshd = own_server("ForceCommand internal-sftp -R")
    site.deliver(age=time.time() - WRITTEN)
    sources = [sshd.login(path=f"{site.source}/*", **({} if skew is None else {"clock_skew": skew}))]
    new = shipped(site, sources=sources)
    assert new["snapshot_started"] == format_utc_time(started)
