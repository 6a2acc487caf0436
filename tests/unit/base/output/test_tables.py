# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of tables that condense similar rows into one line."""

from __future__ import annotations

from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.tables import (
    FEW,
    BackupTableRow,
    format_table,
    merge_similar_rows,
)

ROWS = st.lists(
    st.builds(
        BackupTableRow,
        st.from_regex(r"[0-9]{3}", fullmatch=True),
        st.integers(0, 99),
        st.sampled_from([("a",), ("b",)]),
        st.booleans(),
    ),
    max_size=30,
)


def test_neighbours_of_which_the_same_is_said_share_a_line() -> None:
    stay = [BackupTableRow(f"{number}", 10, ("stays",)) for number in range(1, 2001)]
    goes = [BackupTableRow(f"{number}", 1, ("goes",), alone=True) for number in range(5)]
    pinned = BackupTableRow("1000", 10, ("stays", "pinned"))
    found = merge_similar_rows([*goes, *stay[:999], pinned, *stay[1000:]])
    assert found[:5] == [(f"{number}", "1", "goes") for number in range(5)]
    assert found[5:] == [
        ("1 to 999 (999)", "9990", "stays"),
        ("1000", "10", "stays", "pinned"),
        ("1001 to 2000 (1000)", "10000", "stays"),
    ]


def test_a_few_stand_by_themselves() -> None:
    for count in range(FEW + 1):
        assert len(merge_similar_rows([BackupTableRow(str(number), 1, ("stays",)) for number in range(count)])) == count
    assert len(merge_similar_rows([BackupTableRow(str(number), 1, ("stays",)) for number in range(FEW + 1)])) == 1


@given(ROWS)
def test_nothing_is_lost(rows: list[BackupTableRow]) -> None:
    found = merge_similar_rows(rows)
    assert sum(int(cells[1]) for cells in found) == sum(row.bytes for row in rows)
    counts = [int(cells[0].partition("(")[2].rstrip(")") or 1) for cells in found]
    assert sum(counts) == len(rows)
    assert {cells[0] for cells in found} >= {row.id for row in rows if row.alone}
    first = 0
    for cells, count in zip(found, counts, strict=False):
        assert {row.said for row in rows[first : first + count]} == {cells[2:]}
        first += count


def test_columns_stand_under_their_headings() -> None:
    assert format_table(("A", "LONG", "WHY"), [("1", "2", "because it is long"), ("333", "4", "")]) == [
        "A    LONG  WHY",
        "1    2     because it is long",
        "333  4",
    ]
    assert format_table(("A", "B"), []) == ["A  B"]
