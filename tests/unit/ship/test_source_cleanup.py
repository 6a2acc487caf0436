# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of the places where deliveries may be deleted. The tests of source_clean cover which ones are deleted."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship import source_cleanup

LANDING = {"name": "landing", "address": "192.0.2.50", "user": "dsmbackup"}
ROOTS = {
    "/home/dsmbackup/backup/*": "/home/dsmbackup/backup",
    "/home/dsmbackup/*/backup_*.tar": "/home/dsmbackup",
    "/b/data[0-9]/x": "/b",
    "/b/back?p": "/b",
    "/b/newest.tar": "/b",
}


@pytest.mark.parametrize(("path", "root"), ROOTS.items(), ids=ROOTS)
def test_a_delivery_is_removed_only_below_the_directory_that_it_arrives_in(path, root):
    found = source_cleanup.build_cleanup_summary([dict(LANDING, path=path)], "store")["places"]
    assert found == [{"name": "landing", "host": "192.0.2.50", "root": root}]


def test_a_source_without_a_name_is_a_directory_of_the_store_and_each_place_is_there_once():
    sources = [dict(LANDING, path="/b/*"), {"path": "/local/*"}, dict(LANDING, path="/b/newest.tar")]
    assert source_cleanup.build_cleanup_summary(sources, "store")["places"] == [
        {"name": "landing", "host": "192.0.2.50", "root": "/b"},
        {"name": "store", "host": "", "root": "/local"},
    ]


def test_all_places_are_summed_up_also_those_that_were_passed_over():
    stays = {"name": "/b/x", "reasons": [{"message": "it is 5 s old"}, {"message": "it is the newest"}]}
    results = [{"removed": ["2", "1"], "stays": []}, {"skipped": True}, {"removed": ["1"], "stays": [stays]}]
    assert source_cleanup.build_cleanup_summary([], "store", results) == {
        "places": [],
        "removed": ["1", "2"],
        "batches": [],
        "stays": ["kept: /b/x (it is 5 s old; it is the newest)"],
    }


def test_many_deliveries_that_stay_for_one_reason_share_a_line():
    reasons = ["it is suspect", *["not older than 7 days"] * 168]
    stays = [{"name": f"/b/{number}", "reasons": [{"message": why}]} for number, why in enumerate(reasons)]
    assert list(source_cleanup._format_kept_deliveries(stays)) == [
        "kept: /b/0 (it is suspect)",
        "kept: /b/1 and 167 later ones (not older than 7 days)",
    ]
