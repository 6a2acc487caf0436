# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""An empty file blocks a delivered directory, unless it is a log or the operator has excluded its name."""

from __future__ import annotations

import pytest
from delivery_place import Place, archive


@pytest.mark.parametrize(
    ("name", "exclude"), [("errors.log", []), ("node1/Errors.LOG", []), ("node1/stderr", ["other", "std*"])]
)
def test_an_expected_empty_file_is_shipped_with_the_backup(local: Place, name: str, exclude: list[str]) -> None:
    local.put("b1/dump.gz", archive(1))
    local.put(f"b1/{name}", b"")
    (backup,) = local.ship(extend_exclude=exclude)["backups"]
    assert {file["path"] for file in backup["files"]} == {"dump.gz", name} and not backup["accepted"]


def test_an_empty_log_leaves_a_backup_known_to_be_complete(local: Place) -> None:
    local.put("b1/dump.gz", archive(1))
    local.put("b1/errors.log", b"")
    local.ship()
    (verdict,) = local.run("backup_verify")["verdicts"]
    assert (verdict["verdict"], verdict["not_checked"]) == ("ok", "")


@pytest.mark.parametrize("name", ["node2.gz", "errors.log.gz", "stderr/dump", "backup.lock"])
def test_any_other_empty_file_blocks_the_backup(local: Place, name: str) -> None:
    local.put("b1/dump.gz", archive(1))
    local.put(f"b1/{name}", b"")
    (reason,) = local.ship(extend_exclude=["stderr"])["reasons"]
    assert reason["code"] == "ZERO_LENGTH_PART" and "dsm_backup_exclude" in reason["remedy"]


@pytest.mark.parametrize("beside", ["job.log", "SHA256SUMS"])
def test_an_empty_log_without_data_is_no_backup(local: Place, beside: str) -> None:
    local.put(f"b1/{beside}", b"the job has failed")
    local.put("b1/errors.log", b"")
    assert local.ship()["error_code"] == "ZERO_LENGTH_PART"
