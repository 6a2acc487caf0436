# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which rehearsals a later run writes the report for."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._drills import drill_record
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._drills.running_rehearsals import (
    list_interrupted_rehearsals,
)

NOW = 1_800_000_000


def begin(name: str, node: str) -> drill_record.Drill:
    facts = {"cluster": {}, "operator": "", "job": "", "versions": {}, "nodes": [], "objects": None}
    record = drill_record.begin_record(name, "rehearsal", NOW, None, node=node, targets=(None, None), **facts)
    return drill_record.begin_step(record, "restore", NOW)


@pytest.mark.parametrize(
    ("seconds", "expected"), [(60, ["drill-killed"]), (86400, ["drill-killed", "drill-elsewhere"])]
)
def test_only_a_rehearsal_that_cannot_be_running_counts_as_interrupted(seconds: int, expected: list[str]) -> None:
    drills = [
        drill_record.end_record(begin("drill-ended", "dr1"), NOW, problem="refused"),
        begin("recovery-1", "dr1"),
        begin("drill-killed", "dr1"),
        begin("drill-elsewhere", "dr2"),
        begin("drill-own", "dr1"),
    ]
    found = list_interrupted_rehearsals(drills, NOW + seconds, "dr1", "drill-own")
    assert [drill["id"] for drill in found] == expected
