# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a delivery is one backup, or all that a wrong path has matched."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship.screening.merged_backups import (
    DeliveredFile,
    find_separate_backups,
)

HOUR, DAY = 3600, 86400


def apart(seconds: int, *paths: str) -> list[DeliveredFile]:
    return [DeliveredFile(path, 1000 + number, number * seconds) for number, path in enumerate(paths)]


@pytest.mark.parametrize(
    ("files", "is_named_by_wildcard"),
    [
        (apart(HOUR, "monday.bak", "tuesday.bak"), False),
        (apart(DAY, "1/keys/a/nb-1-Data.db", "2/keys/a/nb-1-Data.db"), False),
        (apart(DAY, "12/23/a.tgz", "12/24/a.tgz", "12/25/a.tgz"), True),
    ],
)
def test_files_of_one_size_that_are_far_apart_are_several(
    files: list[DeliveredFile], is_named_by_wildcard: bool
) -> None:
    assert len(find_separate_backups(files, is_named_by_wildcard)) == len(files)


@pytest.mark.parametrize(
    ("files", "is_named_by_wildcard"),
    [
        (apart(600, *(f"part-{number}" for number in range(12))), False),
        ([DeliveredFile("data.tgz", 10**6, DAY), DeliveredFile("schema.cql", 900, 0)], False),
        (apart(DAY, "keys/a/nb-1-Data.db", "keys/a/nb-2-Data.db", "keys/b/nb-1-Data.db", "auth/c/nb-1-Data.db"), False),
        (apart(HOUR, "node1.tgz", "node2.tgz"), True),
    ],
)
def test_the_parts_of_one_backup_stay_one(files: list[DeliveredFile], is_named_by_wildcard: bool) -> None:
    assert find_separate_backups(files, is_named_by_wildcard) == []
