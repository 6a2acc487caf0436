# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Cassandra snapshot is judged by its manifest.json and by the components that Cassandra needs to load it."""

from __future__ import annotations

import json
import zlib
from pathlib import Path

import pytest
from many_backups import Filler, store_of
from store_runs import prune, verify

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.archives import archive_check, sstable

Files = dict[str, bytes]
BIG = ("CompressionInfo.db", "Data.db", "Filter.db", "Index.db", "Statistics.db", "Summary.db")


def build_sstable(prefix: str, components: tuple[str, ...] = BIG, only_listed: tuple[str, ...] = ()) -> Files:
    files = dict.fromkeys(components, b"\0rows")
    files["Digest.crc32"] = b"%d" % zlib.crc32(b"\0rows")
    files["TOC.txt"] = "\n".join([*files, *only_listed, "TOC.txt"]).encode()
    return {f"{prefix}-{name}": content for name, content in files.items()}


def build_manifest(*prefixes: str) -> bytes:
    return json.dumps({"files": [f"{prefix}-Data.db" for prefix in prefixes]}).encode()


def check(root: Path, files: Files, remarks: list[str] | None = None) -> archive_check.CompletenessResult:
    for path, content in files.items():
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        (root / path).write_bytes(content)
    return archive_check.check_completeness(str(root), files, ([] if remarks is None else remarks).append)


KEYS = {**build_sstable("keys/nb-1-big"), **build_sstable("keys/.by_name/nb-1-big")}
COMPLETE = ("snapshot", [], "")


def test_index_files_that_never_existed_are_not_required(tmp_path: Path) -> None:
    files = build_sstable("nb-1-big", only_listed=("SAI+aa+by_note+Meta.db", "SI_by_note.db"))
    assert check(tmp_path, {**files, "manifest.json": build_manifest("nb-1-big")}) == COMPLETE


@pytest.mark.parametrize("component", sstable.ESSENTIAL)
def test_a_lost_essential_component_is_damage(tmp_path: Path, component: str) -> None:
    files = build_sstable("da-1-bti", sstable.ESSENTIAL)
    del files[f"da-1-bti-{component}"]
    assert [problem.code for problem in check(tmp_path, files).problems] == ["COMPONENT_MISSING"]


@pytest.mark.parametrize("component", ["Digest.crc32", "TOC.txt"])
def test_an_sstable_without_its_means_of_checking_is_not_checked(tmp_path: Path, component: str) -> None:
    files = build_sstable("nb-1-big")
    del files[f"nb-1-big-{component}"]
    assert check(tmp_path, files) == ("unknown", [], f"a table of Cassandra has no {component}")


@pytest.mark.parametrize(
    ("manifest", "reason"),
    [
        (build_manifest("nb-1-big", ".by_name/nb-1-big"), ""),
        (build_manifest("nb-1-big", "nb-2-big", ".by_name/nb-1-big"), archive_check.LACKS_SSTABLES),
        (build_manifest("nb-1-big", ".by_name/nb-1-big", ".by_app/nb-1-big"), archive_check.LACKS_SSTABLES),
        (build_manifest(".by_name/nb-1-big"), archive_check.UNLISTED_SSTABLES),
        (build_manifest("../keys/nb-1-big", ".by_name/nb-1-big"), archive_check.LACKS_SSTABLES),
        (build_manifest("nb-1-big", ".by_name/nb-1-big") + b" " * (1 << 20), archive_check.UNREADABLE_MANIFEST),
        *(
            (invalid, archive_check.UNREADABLE_MANIFEST)
            for invalid in (b"", b"\xff", b"[]", b'{"files": [{}]}', b'{"files": 1}', b"[" * 200_000, b"9" * 900_000)
        ),
    ],
    ids=lambda value: repr(value)[:40],
)
def test_a_mismatch_with_the_manifest_is_never_damage(tmp_path: Path, manifest: bytes, reason: str) -> None:
    checked = check(tmp_path, {**KEYS, "keys/manifest.json": manifest})
    assert (checked.problems, checked.not_checked) == ([], reason)


def test_tables_that_lost_every_sstable_get_one_remark(tmp_path: Path) -> None:
    remarks: list[str] = []
    lost = dict.fromkeys(("apps/manifest.json", "users/manifest.json"), build_manifest("nb-1-big"))
    assert check(tmp_path, {**KEYS, **lost}, remarks).not_checked == archive_check.LACKS_SSTABLES
    assert len(remarks) == 1 and "apps/manifest.json" in remarks[0]


@pytest.mark.parametrize("manifest", [build_manifest(), b'{"files": ["config.tar"]}'], ids=["empty table", "foreign"])
def test_other_manifests_change_nothing(tmp_path: Path, manifest: bytes) -> None:
    assert check(tmp_path, {**KEYS, "other/manifest.json": manifest}) == COMPLETE


def test_stored_backups_do_not_become_prunable_when_they_are_verified_again(tmp_path: Path) -> None:
    filler = Filler(tmp_path, 4)
    for number in range(4):
        manifest = build_manifest("nb-1-big", ".by_name/nb-1-big", *(["nb-2-big"] if number else []))
        files = {**KEYS, "keys/manifest.json": manifest, "keys/schema.cql": b"-- %d" % number}
        filler.publish("ok", files=sorted(files.items()), structure="snapshot")
    filler.close()
    policy = {"keep": 3, "max_copies": 3, "failed_grace": 0}
    before = prune(filler, check=True, **policy)

    verify(filler)

    verdicts = [(entry.verdict, entry.not_checked) for entry in store_of(filler).entries()]
    assert verdicts == [("ok", ""), *[("ok", archive_check.LACKS_SSTABLES)] * 3]
    after = prune(filler, **policy)
    assert after.removed == before.removed == filler.ids[:1]
