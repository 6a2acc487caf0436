# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``clean_sources`` passes only the file lists of deliveries that it may delete through Ansible."""

from __future__ import annotations

import json
import os
import re
import time

from guide_site import DELIVERED, LANDING, LANDING_ADDRESS, GuideSite
from many_backups import Filler
from playbook_site import STORE
from site_results import Played

DAY = 86400


def deliver_and_store(site: GuideSite, days_old: list[int]) -> list[str]:
    """Put backups of three files each on the delivery host and into the store, and return their IDs."""
    site.create_store_directories()
    site.variables["dsm_source_clean_older_than"] = "7d"
    filler = Filler(site.file("store1", STORE), 0, site.production)
    for number, days in enumerate(days_old):
        written = int(time.time()) - days * DAY
        files = [(f"backup{number}-table{part}.db", b"%d %d" % (number, part)) for part in range(3)]
        delivery = site.file(LANDING, f"{DELIVERED}/backup_{number}")
        delivery.mkdir(parents=True)
        for name, content in files:
            (delivery / name).write_bytes(content)
            os.utime(delivery / name, (written, written))
        source = {"host": LANDING_ADDRESS, "path": f"{DELIVERED}/{delivery.name}", "key": f"{number:064x}"}
        filler.publish(
            files=files, source={**source, "layout": "single", "hash": "none", "clock_skew": 0}, sealed=(), when=written
        )
    return filler.close().ids


def list_backups_with_sent_files(played: Played) -> set[int]:
    sent = json.dumps([call.args for call in played.calls])
    return set(map(int, re.findall(r"backup(\d+)-table", sent)))


def test_only_the_files_of_old_deliveries_that_still_exist_are_sent(site: GuideSite) -> None:
    ids = deliver_and_store(site, [30, 20, 3, 2, 1])
    deliveries = site.file(LANDING, DELIVERED)

    previewed = site.play("clean_sources", "--check")
    assert previewed.code == 0, previewed.output
    assert len(os.listdir(deliveries)) == 5

    played = site.play("clean_sources")
    assert played.code == 0, played.output
    assert sorted(os.listdir(deliveries)) == ["backup_2", "backup_3", "backup_4"], played.output
    assert list_backups_with_sent_files(played) == {0, 1}
    assert [call.args["ids"] for call in played.calls if call.module == "backup_verify"] == [ids[:2]]

    again = site.play("clean_sources")
    assert again.code == 0, again.output
    assert list_backups_with_sent_files(again) == set()
    assert [call.args["deliveries"] for call in again.calls if call.module == "backup_info"] == [[]]
