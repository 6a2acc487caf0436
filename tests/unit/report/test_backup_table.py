# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of ``list_backups``, from stores on disk."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest
from many_backups import CLUSTER, Filler, fill, golden, store_of
from module_run import run
from store_runs import module, pin, prune

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store_identity import dump_identity
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.summary_fields import (
    SummaryFields,
    list_commands,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output import line_wrapping, summary
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output.run_notes import RunNotes
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._report.backup_table import (
    HEADING,
    NEWEST_ROWS,
    BackupRow,
)
from ansible_collections.kmsops.fortanix_dsm.tests.unit.store.helpers import files

DR_NODES = {"dr1": "", "dr2": ""}


def listed(filler: Filler, **options: Any) -> Any:
    return module("backup_table", filler, **{"keep": 2, "dr_nodes": DR_NODES, **options})


def list_playbooks(fields: Any) -> list[str]:
    return [command.playbook for command in list_commands(SummaryFields.from_result(fields).warning)]


def rows(lines: list[str]) -> list[BackupRow]:
    """Return the rows of a table, cut where its headings begin, so that a cell that is not aligned shows."""
    heading, *below = lines[[line.startswith("BACKUP ") for line in lines].index(True) :]
    starts = [heading.index(title) for title in HEADING]
    columns = list(map(slice, starts, [*starts[1:], None]))
    return [BackupRow(*(line[column].rstrip() for column in columns)) for line in below]


def test_each_backup_has_a_row_and_the_newest_is_first(tmp_path: Path) -> None:
    filler = Filler(tmp_path, 6)
    first = filler.publish(sealed=(golden(),))
    ids = [first, *fill(filler, "ok", "failed", "ok", "ok", "")]
    pin(filler, ids[1])
    before = files(tmp_path)
    result = listed(filler)
    assert files(tmp_path) == before and not result.changed and result.summary == result.table
    assert result.table[0] == f"Cluster {CLUSTER}: 6 backups (60 B), 4 verified."
    found = rows(result.table)
    assert [row.id for row in found] == ids[::-1]
    assert found[-1][1:4] == ("2026-11-21 01:00", "10 B", CLUSTER)
    assert [row[4:] for row in found] == [
        ("not yet", "dr1 (presumed)", "among the newest"),
        ("yes", "dr1 (presumed)", "among the newest"),
        ("yes", "dr1 (presumed)", "among the newest"),
        ("FAILED", "none", "not expired"),
        ("yes", "dr1 (presumed)", "pinned"),
        ("yes", "dr1 (golden)", "known to decrypt, a node may need it"),
    ]


@pytest.mark.parametrize("verdicts", [("ok", "ok"), ("ok", ""), ("", "ok")])
def test_a_backup_with_the_content_of_another_has_its_own_time_and_nodes(tmp_path: Path, verdicts: Any) -> None:
    filler = Filler(tmp_path, 2)
    first = filler.publish(verdicts[0], files=[("scheduled", b"no new keys")], sealed=(golden(),))
    requested = {"snapshot_started": "2026-11-21T01:33:00Z", "snapshot_source": "observed"}
    final = filler.publish(verdicts[1], files=[("final", b"no new keys")], **requested)
    assert {row.id: (row.taken, row.opens_on) for row in rows(listed(filler.close()).table)} == {
        first: ("2026-11-21 01:00", "dr1 (golden)"),
        final: ("2026-11-21 01:33", "dr1 (presumed)"),
    }


def test_a_backup_that_was_fetched_again_keeps_the_time_of_its_first_copy(tmp_path: Path) -> None:
    filler = Filler(tmp_path, 2)
    filler.publish("failed", files=[("backup", b"keys")], sealed=(golden(),))
    filler.publish(files=[("backup", b"keys")])
    assert {(row.taken, row.verified, row.opens_on) for row in rows(listed(filler.close()).table)} == {
        ("2026-11-21 01:00", "FAILED", "none"),
        ("2026-11-21 01:00", "yes", "dr1 (golden)"),
    }


@pytest.mark.parametrize(
    ("own", "counted"), [(1, "2 backups (20 B) from 2 clusters, 2"), (0, "1 backup (10 B) from 1 cluster, 1")]
)
def test_the_headline_does_not_attribute_backups_to_the_first_cluster(tmp_path: Path, own: int, counted: str) -> None:
    filler = Filler(tmp_path, 2)
    identity = store_of(filler).identity.with_generation(
        "f" * 64, added_at="2026-01-02T00:00:00Z", uid="v", members=(), run_id="r", because="restored"
    )
    (filler.path / "store.json").write_bytes(dump_identity(identity))
    fill(filler, *["ok"] * own)
    fill(filler, "ok", fingerprint="f" * 64, generation=2)
    assert listed(filler).table[0] == f"Store directory {CLUSTER}: {counted} verified."


def test_the_expired_backups_are_those_that_pruning_deletes(tmp_path: Path) -> None:
    filler = Filler(tmp_path, 6)
    fill(filler, "ok", "failed", "ok", "", "ok", "ok")
    expired = {row.id for row in rows(listed(filler, max_copies=2).table) if row.kept_because.startswith("expired")}
    assert len(expired) == 4 and expired == set(prune(filler, keep=2, max_copies=2).removed)


def test_a_node_is_found_by_its_name_in_kubernetes_and_shown_by_that_of_the_inventory(tmp_path: Path) -> None:
    filler = Filler(tmp_path, 1)
    fill(filler, "ok", sealed=(golden(),))
    assert rows(listed(filler, dr_nodes={"standby": "dr1"}).table)[0].opens_on == "standby (golden)"
    without = listed(filler, dr_nodes={}).table
    assert rows(without)[0].opens_on == "none" and without[0].startswith("The inventory has no DR node")


def test_many_backups_are_folded_in_the_summary_and_whole_in_the_table(tmp_path: Path) -> None:
    filler = Filler(tmp_path, 1100)
    ids = fill(filler, *["ok"] * 1100)
    pin(filler, ids[50])
    result = listed(filler)
    assert [row.id for row in rows(result.table)] == ids[::-1]
    folded = [row.id for row in rows(result.summary)]
    assert folded == [*ids[::-1][:NEWEST_ROWS], "(1,036 more)", ids[51], ids[50], "(49 more)", ids[0]]


def test_the_summary_of_a_run_keeps_the_columns(tmp_path: Path) -> None:
    filler = Filler(tmp_path, 20)
    fill(filler, *["ok"] * 20, sealed=(golden(),))
    fields = SummaryFields.from_result(listed(filler, dr_nodes={"a-long-host-name": "dr1"}).fields)
    table = list(fields.table)
    assert min(map(len, table)) > line_wrapping.COLUMNS and any("more)" in line for line in table)
    notes = RunNotes("list_backups")
    notes.note_message("list.yml", "store", fields)
    assert summary.format_run_summary(notes, [])[1 : len(table) + 1] == table


def test_each_cluster_of_a_store_has_its_headline_and_its_rows(tmp_path: Path) -> None:
    ours = Filler(tmp_path, 2)
    other = Filler(tmp_path, 1, fingerprint="f" * 64)
    fill(ours, "ok", "ok")
    fill(other, "")
    table = listed(ours).table
    assert table[2] == f"Cluster {other.cluster_id}: 1 backup (10 B), 0 verified."
    assert [row.cluster for row in rows(table)] == [CLUSTER, CLUSTER, other.cluster_id]
    assert [row.cluster for row in rows(listed(ours, cluster_id=other.cluster_id).table)] == [other.cluster_id]


def test_damage_is_shown_and_does_not_stop_the_list(tmp_path: Path) -> None:
    filler = Filler(tmp_path, 2)
    ids = fill(filler, "ok", "ok")
    (filler.backups / ids[0] / "manifest.json").write_text("{")
    with open(filler.path / "ledger.jsonl", "a") as log:
        log.write("no event\nnor this\n")
    table = listed(filler).table
    assert re.match(r"LEDGER_BROKEN: .* Fix: \w", table[1])
    newest, damaged = rows(table)
    assert newest.verified == "not yet"
    assert (damaged.taken, damaged.cluster, damaged.verified) == ("unknown", "unknown", "FAILED")


@pytest.mark.parametrize("damage", [Path.unlink, lambda file: file.write_text("x")])
def test_data_that_was_lost_since_the_last_verification_is_shown(tmp_path: Path, damage: Any) -> None:
    filler = Filler(tmp_path, 2)
    ids = fill(filler, "ok", "ok", sealed=(golden(),))
    (file,) = (filler.backups / ids[1] / "data").iterdir()
    damage(file)
    result = listed(filler)
    table = result.table
    assert table[0].endswith("1 verified.") and list_playbooks(result.fields) == ["verify_backups"]
    assert [(row.verified, row.opens_on) for row in rows(table)] == [("DATA MISSING", "none"), ("yes", "dr1 (golden)")]


def test_a_backup_without_a_required_part_is_marked(tmp_path: Path) -> None:
    filler = Filler(tmp_path, 1)
    fill(filler, "ok")
    assert rows(listed(filler, require=["config"]).table)[0].verified == "yes, INCOMPLETE"


@pytest.mark.parametrize(
    ("options", "code"), [({"max_copies": 1}, "BAD_POLICY"), ({"rotated_at": "yesterday"}, "ROTATION_TIME_INVALID")]
)
def test_wrong_variables_of_retention_do_not_hide_the_backups(tmp_path: Path, options: Any, code: str) -> None:
    filler = Filler(tmp_path, 1)
    ids = fill(filler, "ok")
    table = listed(filler, **options).table
    assert table[0].startswith(f"{code}: ")
    assert [(row.id, row.kept_because) for row in rows(table)] == [(ids[0], "unknown")]


@pytest.mark.parametrize("has_cluster", [False, True])
def test_an_empty_store_says_what_to_do(tmp_path: Path, has_cluster: bool) -> None:
    if has_cluster:
        Filler(tmp_path).close()
    result = run("backup_table", {"store": str(tmp_path), "keep": 3}).result
    assert result["summary"][-1].startswith("The backup store has no backups.")
    assert list_playbooks(result["fields"]) == ["ship_backups"]


@pytest.mark.parametrize(
    ("options", "code"),
    [
        ({"store": "/nonexistent"}, "STORE_MISSING"),
        ({"cluster_id": "0" * 16}, "UNKNOWN_CLUSTER"),
    ],
)
def test_wrong_input_is_refused(tmp_path: Path, options: dict[str, Any], code: str) -> None:
    assert run("backup_table", {"store": str(tmp_path), "keep": 3, **options}).result["error_code"] == code


def test_a_backup_does_not_decrypt_on_a_node_whose_serial_number_in_the_inventory_differs(tmp_path: Path) -> None:
    filler = Filler(tmp_path, 1)
    filler.publish(sealed=(golden(),))
    for serial, decrypts_on in ((golden().platform_id, "dr1 (golden)"), ("SN-new", "none")):
        assert [row.opens_on for row in rows(listed(filler, serials={"dr1": serial}).table)] == [decrypts_on]
