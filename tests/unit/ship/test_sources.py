# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of finding backups at a source."""

from __future__ import annotations

import os
import stat
from pathlib import Path
from typing import Any
from unittest import mock

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Refused
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp.endpoint import LocalEndpoint, LocalSession
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp.sftp import FileAttributes
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship import sources
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship.sources import Source, discover_deliveries


def deliver(top: Path, *names: str, size: int = 1000) -> None:
    """Create files of this size, and an empty directory for each name that ends with a slash."""
    for name in names:
        path = top / name
        (path if name.endswith("/") else path.parent).mkdir(parents=True, exist_ok=True)
        if not name.endswith("/"):
            path.write_bytes(b"x" * size)


def asked(pattern: str) -> tuple[int, list[str]]:
    """The number of backups that a pattern matches, and the kinds of the requests that it took to find them."""
    session = mock.Mock(wraps=LocalSession())
    return len(discover_deliveries(session, Source(LocalEndpoint(), pattern))), [
        call[0] for call in session.method_calls
    ]


def test_a_match_is_looked_at_once(tmp_path: Path) -> None:
    deliver(tmp_path, "a", "b")
    assert asked(f"{tmp_path}/*") == (2, ["listdir"]) and asked(f"{tmp_path}/a") == (1, ["lstat"])


class Endless(LocalSession):
    """An endless tree: each directory has ten files and another directory."""

    asked = 0

    def lstat(self, path: str) -> FileAttributes:
        return FileAttributes(0, stat.S_IFDIR | 0o700, 1)

    def listdir(self, path: str) -> list[tuple[str, FileAttributes]]:
        self.asked += 1
        file = FileAttributes(1, stat.S_IFREG | 0o600, 1)
        return [("d", self.lstat("d")), *((f"f{number}", file) for number in range(10))]


@pytest.mark.parametrize(
    ("most", "code", "asked"), [(10**6, "TOO_DEEP", sources.DEEPEST + 1), (100, "TOO_MANY_FILES", 66)]
)
def test_directories_without_end_are_refused_once_and_not_followed(
    monkeypatch: pytest.MonkeyPatch, most: int, code: str, asked: int
) -> None:
    monkeypatch.setattr(sources, "MOST_ENTRIES", most)
    session = Endless()
    (unit,) = discover_deliveries(session, Source(LocalEndpoint(), "/b"))
    assert [reason.code for reason in unit.reasons if reason.is_hard][-1:] == [code]
    assert [reason.code for reason in unit.reasons].count(code) == 1 and unit.reasons[-1].remedy
    assert session.asked <= asked and len(unit.items) <= 10 * asked


class Twice(LocalSession):
    """A server that lists every name twice."""

    def listdir(self, path: str) -> list[tuple[str, FileAttributes]]:
        return [entry for entry in super().listdir(path) for _again in range(2)]


def test_a_name_that_is_listed_twice_is_refused(tmp_path: Path) -> None:
    deliver(tmp_path, "d/f")
    (unit,) = discover_deliveries(Twice(), Source(LocalEndpoint(), f"{tmp_path}/d"))
    assert [reason.code for reason in unit.reasons] == ["LISTED_TWICE"] and unit.reasons[0].remedy


def test_files_of_one_name_in_several_directories_keep_apart(tmp_path: Path) -> None:
    deliver(tmp_path, "n1/data.db", "n2/data.db")
    (unit,) = discover_deliveries(LocalSession(), Source(LocalEndpoint(), f"{tmp_path}/*/data.db", "together"))
    assert [item.path for item in unit.items] == ["n1/data.db", "n2/data.db"] and not unit.reasons
    (alone,) = discover_deliveries(LocalSession(), Source(LocalEndpoint(), f"{tmp_path}/n1/*", "together"))
    assert [item.path for item in alone.items] == ["data.db"]


@pytest.mark.parametrize("name", [b"a\xff", b"a\nb", b"a\x1b[2J"])
def test_a_directory_of_a_bad_name_is_refused_and_no_other(tmp_path: Path, name: bytes) -> None:
    bad = Path(os.fsdecode(os.path.join(os.fsencode(tmp_path), name)))
    deliver(tmp_path, f"{bad.name}/data.db", "good/data.db")
    units = discover_deliveries(LocalSession(), Source(LocalEndpoint(), f"{tmp_path}/*"))
    codes = {unit.name: [reason.code for reason in unit.reasons] for unit in units}
    assert codes == {str(bad): ["BAD_NAME"], str(tmp_path / "good"): []}
    assert all(reason.message.isprintable() for unit in units for reason in unit.reasons)


def test_what_vanishes_while_a_directory_is_listed_is_not_there(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "backup").write_bytes(b"x")
    listdir = os.listdir
    monkeypatch.setattr(os, "listdir", lambda path: [*listdir(path), "gone"])
    units = discover_deliveries(LocalSession(), Source(LocalEndpoint(), f"{tmp_path}/*"))
    assert [unit.name for unit in units] == [f"{tmp_path}/backup"]


# -- more than one directory -----------------------------------------------------------------------------------------


def told(session: LocalSession, pattern: str, layout: str = "single") -> dict[str, list[str]]:
    """Codes of the reasons against each backup that the pattern matches, by its path."""
    return {
        unit.name: [reason.code for reason in unit.reasons]
        for unit in discover_deliveries(session, Source(LocalEndpoint(), pattern, layout))
    }


def node(top: Path, name: str) -> Path:
    """Create the directory of a node with one file, and return the path of the file."""
    (top / name).mkdir(parents=True)
    (top / name / "x.bin").write_bytes(b"x")
    return top / name / "x.bin"


@pytest.mark.parametrize("pattern", ["*/*", "*/x.bin"])
@pytest.mark.parametrize("layout", ["single", "per_node"])
def test_a_link_above_the_last_part_is_refused_by_itself_and_not_followed(
    tmp_path: Path, pattern: str, layout: str
) -> None:
    drop = tmp_path / "in"
    good, _foreign = node(drop, "n1"), node(tmp_path, "foreign")
    (drop / "evil").symlink_to(tmp_path / "foreign")
    name = good if layout == "single" else good.parent
    assert told(LocalSession(), f"{drop}/{pattern}", layout) == {
        str(name): [],
        str(drop / "evil"): ["SYMLINK_OUTSIDE"],
    }
    (both,) = told(LocalSession(), f"{drop}/{pattern}", "together").values()
    assert both == ["SYMLINK_OUTSIDE"], "which of its files are missing cannot be told"


def test_a_link_at_a_part_without_wildcards_is_not_followed_below_one(tmp_path: Path) -> None:
    drop = tmp_path / "in"
    good, _foreign = node(drop / "n1", "now"), node(tmp_path, "foreign")
    (drop / "n2").mkdir()
    (drop / "n2" / "now").symlink_to(tmp_path / "foreign")
    (drop / "n3").mkdir()
    assert told(LocalSession(), f"{drop}/*/now/*") == {str(good): [], str(drop / "n2" / "now"): ["SYMLINK_OUTSIDE"]}


def test_a_link_to_what_counts_for_itself_is_no_second_one_in_the_middle_either(tmp_path: Path) -> None:
    good = node(tmp_path, "n1")
    (tmp_path / "log").write_bytes(b"x")
    (tmp_path / "latest").symlink_to("n1")
    (tmp_path / "latest.log").symlink_to("log")
    (tmp_path / "n1" / "newest").symlink_to("x.bin")
    assert told(LocalSession(), f"{tmp_path}/*/*") == {str(good): []}


def test_a_link_to_a_file_is_no_backup_where_a_directory_is_meant(tmp_path: Path) -> None:
    drop = tmp_path / "in"
    good = node(drop, "n1")
    (drop / ".hidden").write_bytes(b"x")
    (drop / "link").symlink_to(".hidden")
    assert told(LocalSession(), f"{drop}/*/*") == {str(good): [], str(drop / "link"): ["SYMLINK_OUTSIDE"]}


def test_a_link_to_the_newest_is_no_second_one_below_a_link_that_the_operator_wrote(tmp_path: Path) -> None:
    deliver(tmp_path, *(f"data/d{number}/x" for number in range(50)))
    (tmp_path / "data" / "d1" / "latest").symlink_to("x")
    (tmp_path / "backup").symlink_to("data")
    found, requests = asked(f"{tmp_path}/backup/*/*")
    assert found == 50 and requests.count("realpath") == 2, "where the source is and where the link leads"


class Closed(LocalSession):
    """Raises an error for one kind of request about one path."""

    def __init__(self, question: str, path: Path, error: OSError) -> None:
        self.question, self.closed, self.error = question, str(path), error

    def lstat(self, path: str) -> FileAttributes:
        if (self.question, self.closed) == ("lstat", path):
            raise self.error
        return super().lstat(path)

    def listdir(self, path: str) -> list[tuple[str, FileAttributes]]:
        if (self.question, self.closed) == ("listdir", path):
            raise self.error
        return super().listdir(path)


@pytest.mark.parametrize(
    ("error", "codes"),
    [
        (PermissionError(13, "Permission denied"), ["SOURCE_UNREADABLE"]),
        (OSError(5, "Input/output error"), ["SOURCE_UNREADABLE"]),
        (FileNotFoundError(2, "No such file"), None),
        (NotADirectoryError(20, "Not a directory"), None),
    ],
)
@pytest.mark.parametrize(
    ("question", "pattern", "at"),
    [("listdir", "*/*", "n2"), ("lstat", "*/x.bin", "n2/x.bin"), ("lstat", "*/b/*", "n2/b")],
)
def test_what_cannot_be_looked_at_is_told_and_what_is_beside_it_comes(
    tmp_path: Path, question: str, pattern: str, at: str, error: OSError, codes: list[str] | None
) -> None:
    for name in ("n1", "n2"):
        node(tmp_path / name, "b")
        (tmp_path / name / "x.bin").write_bytes(b"x")
    found = told(Closed(question, tmp_path / at, error), f"{tmp_path}/{pattern}")
    assert found.pop(str(tmp_path / at), None) == codes
    assert found and set(map(tuple, found.values())) == {()}
    assert all(name.startswith(f"{tmp_path}/n1/") for name in found)


def test_a_path_that_was_written_and_cannot_be_looked_at_is_refused_as_the_whole_source(tmp_path: Path) -> None:
    error = PermissionError(13, "Permission denied")
    for question, pattern in (("lstat", f"{tmp_path}"), ("listdir", f"{tmp_path}/*/*")):
        with pytest.raises(Refused) as refusal:
            told(Closed(question, tmp_path, error), pattern)
        assert refusal.value.code == "SOURCE_UNREADABLE" and refusal.value.remedy


@pytest.mark.parametrize("layout", ["per_node", "together"])
def test_an_empty_directory_is_no_part_of_a_backup(tmp_path: Path, layout: str) -> None:
    (tmp_path / "b" / "n1").mkdir(parents=True)
    assert list(told(LocalSession(), f"{tmp_path}/b/*", layout).values()) == [["EMPTY_DIRECTORY"]]
    node(tmp_path / "b", "n2")
    assert list(told(LocalSession(), f"{tmp_path}/b/*", layout).values()) == [["EMPTY_PART"]]


def test_a_file_that_was_replaced_by_one_of_its_size_and_time_is_another(tmp_path: Path) -> None:
    path, other = tmp_path / "b", tmp_path / "other"
    for number, file in enumerate((path, other)):
        file.write_bytes(b"%d" % number)
        os.utime(file, (1, 1))
    source = Source(LocalEndpoint(), str(path))
    (before,) = discover_deliveries(LocalSession(), source)
    (again,) = discover_deliveries(LocalSession(), source)
    os.replace(other, path)
    (after,) = discover_deliveries(LocalSession(), source)
    assert before.state == again.state != after.state
    assert before.key == after.key, "what the store has stored keeps its name"


# -- files that are not backups --------------------------------------------------------------------------------------


def look(pattern: str, layout: str = "single", **more: Any) -> tuple[list[sources.Delivery], list[str]]:
    """The backups that a pattern matches, and the names of the excluded files."""
    source = Source(LocalEndpoint(), pattern, layout, **more)
    return discover_deliveries(LocalSession(), source), sorted(Path(path).name for path in source.excluded)


def test_a_pattern_that_asks_for_such_names_gets_them(tmp_path: Path) -> None:
    deliver(tmp_path, "a.tmp", "b.part", "c.log")
    assert [Path(unit.name).name for unit in look(f"{tmp_path}/*.tmp")[0]] == ["a.tmp"]
    assert look(f"{tmp_path}/*", exclude=("*.LOG",))[1] == ["c.log"]
    assert len(look(f"{tmp_path}/*", exclude=())[0]) == 3
    deliver(tmp_path, "@eaDir/x")
    assert look(f"{tmp_path}/*/*")[0] == [], "nor does anything below an excluded name count"


def test_a_link_to_what_is_left_out_is_no_backup_either(tmp_path: Path) -> None:
    deliver(tmp_path, "a.tar", "b.tar.part", "a.tar.sha256")
    (tmp_path / "latest").symlink_to("b.tar.part")
    (tmp_path / "latest.sha256").symlink_to("a.tar.sha256")
    assert [Path(unit.name).name for unit in look(f"{tmp_path}/*")[0]] == ["a.tar"]


@pytest.mark.parametrize("pattern", ["*", "*.tar"])
def test_checksum_files_are_with_their_backup_also_where_the_pattern_leaves_them_out(
    tmp_path: Path, pattern: str
) -> None:
    deliver(tmp_path, "a.tar", "b.tar", "a.tar.sha256", "b.tar.asc", "SHA256SUMS", "gone.tar.md5")
    deliver(tmp_path, "b.tar.done", size=0)
    found = {Path(unit.name).name: [item.path for item in unit.beside] for unit in look(f"{tmp_path}/{pattern}")[0]}
    assert found == {"a.tar": ["SHA256SUMS", "a.tar.sha256"], "b.tar": ["SHA256SUMS", "b.tar.asc"]}


@pytest.mark.parametrize("layout", ["per_node", "together"])
def test_checksum_files_are_no_parts_and_give_a_backup_no_other_identity(tmp_path: Path, layout: str) -> None:
    deliver(tmp_path, "b/n1.tar", "b/n2.tar")
    ((before,), _excluded) = look(f"{tmp_path}/b/*", layout)
    deliver(tmp_path, "b/n1.tar.sha256", "b/SHA256SUMS", "b/Thumbs.db")
    deliver(tmp_path, "b/n2.tar.sha256", size=0)
    ((after,), excluded) = look(f"{tmp_path}/b/*", layout)
    assert (after.key, after.state, after.newest) == (before.key, before.state, before.newest)
    assert after.reasons == [] and excluded == ["Thumbs.db"]
    assert len(after.items) == 5, "they stay with the backup"
    assert layout == "together" or after.parts == 2
    deliver(tmp_path, "b/n3/data.db")
    assert told(LocalSession(), f"{tmp_path}/b/*", layout).popitem()[1] == ["STRAY_FILE"] * (layout == "per_node")


def test_a_directory_comes_as_it_is_but_for_what_systems_leave(tmp_path: Path) -> None:
    deliver(tmp_path, "day/data.db", "day/README", "day/x.log", "day/SHA256SUMS", "day/@eaDir/x", "day/.DS_Store")
    deliver(tmp_path, "day/lost+found/", "hollow/@eaDir/x")
    day, hollow = sorted(look(f"{tmp_path}/*")[0], key=lambda unit: unit.name)
    assert [item.path for item in day.items] == ["README", "SHA256SUMS", "data.db", "x.log"] and not day.reasons
    assert [reason.code for reason in hollow.reasons] == ["EMPTY_DIRECTORY"]
    deliver(tmp_path, "day/n1/data.db.part")
    day = next(unit for unit in look(f"{tmp_path}/*")[0] if unit.name.endswith("day"))
    assert [(reason.code, reason.is_hard) for reason in day.reasons] == [("UNFINISHED_PART", False)]


@pytest.mark.parametrize("layout", ["single", "per_node", "together"])
def test_checksums_without_a_backup_are_none(tmp_path: Path, layout: str) -> None:
    deliver(tmp_path, "day/SHA256SUMS", "day/data.db.sha256", size=100)
    path = f"{tmp_path}/*" if layout == "single" else f"{tmp_path}/day/*"
    assert [[reason.code for reason in unit.reasons] for unit in look(path, layout)[0]] == [["EMPTY_DIRECTORY"]]
    assert look(f"{tmp_path}/day/*")[0] == []


def test_a_part_that_is_far_too_small_beside_the_others_is_told(tmp_path: Path) -> None:
    deliver(tmp_path, "n1/data.db", "n2/data.db", size=100_000)
    deliver(tmp_path, "n3/data.db", size=999)
    ((unit,), _excluded) = look(f"{tmp_path}/*", "per_node")
    assert [(reason.code, reason.is_hard) for reason in unit.reasons] == [("TOO_SMALL", False)]
    assert f"{tmp_path}/n3 is only 999 bytes" in unit.reasons[0].message
    deliver(tmp_path, "n3/data.db", size=1000)
    assert look(f"{tmp_path}/*", "per_node")[0][0].reasons == []


def table(directory: Path, *, listed: str, **sizes: int) -> None:
    """Create a table as Cassandra 5 writes it, with these sizes of files and this list of its files."""
    directory.mkdir(parents=True)
    for name, size in {"Data": 9, "Partitions": 9, "Rows": 0, "Statistics": 9, **sizes}.items():
        (directory / f"da-1-bti-{name}.db").write_bytes(bytes(size))
    (directory / "da-1-bti-TOC.txt").write_text(listed)


WHOLE = "Data.db\nPartitions.db\nRows.db\nStatistics.db\nTOC.txt\n"


@pytest.mark.parametrize(
    ("listed", "sizes", "empty"),
    [
        (WHOLE, {}, []),
        (WHOLE.replace("TOC.txt\n", ""), {}, []),
        (WHOLE + "SAI+aa+GroupComplete.db\n", {"SAI+aa+GroupComplete": 0}, []),
        (WHOLE.replace("Rows.db\n", ""), {}, ["Rows"]),
        (WHOLE, {"Data": 0}, ["Data"]),
        (WHOLE, {"Partitions": 0}, ["Partitions"]),
    ],
)
@pytest.mark.parametrize("layout", ["single", "per_node", "together"])
def test_a_file_may_be_empty_that_the_snapshot_lists(
    tmp_path: Path, listed: str, sizes: dict[str, int], empty: list[str], layout: str
) -> None:
    table(tmp_path / "b" / "n1" / "keys-1f0e", listed=listed, **sizes)
    pattern = {"single": "*", "per_node": "*/*", "together": "b/n1/keys-*/*"}[layout]
    (unit,) = discover_deliveries(LocalSession(), Source(LocalEndpoint(), f"{tmp_path}/{pattern}", layout))
    assert {reason.code for reason in unit.reasons} <= {"ZERO_LENGTH_PART"}
    assert [reason.message.split("-")[-1] for reason in unit.reasons] == [
        f"{name}.db has zero bytes." for name in empty
    ]


def test_a_usual_table_of_contents_costs_no_question(tmp_path: Path) -> None:
    table(tmp_path / "b" / "keys-1f0e", listed=WHOLE)
    assert "read" not in asked(f"{tmp_path}/*")[1]


def test_a_directory_with_brackets_in_its_name_is_found(tmp_path: Path) -> None:
    deliver(tmp_path, "DSM [prod]/a", "DSM [prod]/b")
    assert asked(f"{tmp_path}/DSM [prod]/*")[0] == 2
