# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What retention keeps when a timer, which sees no release, has shipped backups."""

from __future__ import annotations

from pathlib import Path

import pytest
from many_backups import FINGERPRINT, MEMBERS, Filler
from store_runs import module, prune

OLD, NEW = "5.4.2031", "5.6.100"
DAMAGED = None


@pytest.mark.parametrize(
    ("releases", "last_seen", "deleted"),
    [
        ([OLD, OLD, "", "", ""], OLD, [0, 2, 3]),
        ([OLD, OLD, "", "", ""], NEW, [0]),
        ([OLD, "", DAMAGED, ""], NEW, [2]),
        ([OLD, "", "", NEW, "", "", ""], NEW, [4, 5]),
    ],
)
def test_the_last_known_one_stays_and_those_around_an_upgrade(
    tmp_path: Path, releases: list[str | None], last_seen: str, deleted: list[int]
) -> None:
    filler = Filler(tmp_path, len(releases))
    seen = {"fingerprint": FINGERPRINT, "members": list(MEMBERS), "version": last_seen}
    filler.event("observed_members", filler.cluster_id, seen, filler.start)
    ids = [filler.publish("failed" if release is DAMAGED else "ok", version=release or "") for release in releases]
    assert prune(filler.close(), keep=1, max_copies=1).removed == [ids[index] for index in deleted]
    table = module("backup_table", filler, keep=1, dr_nodes={"dr1": ""}).table
    assert any("dr1 (release unknown)" in row for row in table) == (last_seen == NEW)
