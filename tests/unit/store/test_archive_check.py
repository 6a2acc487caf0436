# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Truncated archives and incomplete Cassandra snapshots are recognised by their structure."""

from __future__ import annotations

import bz2
import gzip
import io
import lzma
import random
import shutil
import subprocess
import tarfile
import tracemalloc
import zipfile
import zlib
from pathlib import Path
from typing import Callable

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Unreadable
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store import archive_check

CONTENT = random.Random(1).randbytes(40_000)


def tar(form: int = tarfile.GNU_FORMAT, members: int = 3) -> bytes:
    data = io.BytesIO()
    with tarfile.open(fileobj=data, mode="w", format=form) as archive:
        for number in range(members):
            member = tarfile.TarInfo(f"dsm/{'long' * 30}/{number}")
            member.size = len(CONTENT)
            archive.addfile(member, io.BytesIO(CONTENT))
    return data.getvalue()


def zipped(method: int = zipfile.ZIP_DEFLATED) -> bytes:
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w", method) as archive:
        archive.writestr("first", CONTENT)
        archive.writestr("second", CONTENT)
    return data.getvalue()


FORMATS = {
    "tar.gz": gzip.compress(tar()),
    "gz": gzip.compress(CONTENT),
    "two-streams.gz": gzip.compress(CONTENT) + gzip.compress(CONTENT),
    "tar": tar(),
    "pax.tar": tar(tarfile.PAX_FORMAT),
    "tar.bz2": bz2.compress(tar()),
    "tar.xz": lzma.compress(tar()),
    "zip": zipped(),
    "bzip2.zip": zipped(zipfile.ZIP_BZIP2),
    "lzma.zip": zipped(zipfile.ZIP_LZMA),
}


def verdict(path: Path, data: bytes) -> tuple[str, str]:
    path.write_bytes(data)
    return archive_check.check_file(str(path), print)


@pytest.mark.parametrize("name", FORMATS)
def test_only_a_whole_archive_is_complete(name: str, tmp_path: Path) -> None:
    data = FORMATS[name]
    (tmp_path / name).write_bytes(data)
    assert archive_check.check(str(tmp_path), [name]) == ("archive", [])
    for end in [len(data) * part // 16 for part in range(1, 16)] + [len(data) - 1][: not name.endswith("tar")]:
        (tmp_path / name).write_bytes(data[:end])
        kind, problems = archive_check.check(str(tmp_path), [name])
        # The first half of this file is a complete gzip stream, so the missing second one cannot be noticed.
        whole = name == "two-streams.gz" and end == len(data) // 2
        assert kind == "archive" and [problem.code for problem in problems] == ([] if whole else ["TRUNCATED"]), end


@pytest.mark.parametrize("pack", [bytes, gzip.compress, bz2.compress, lzma.compress])
@pytest.mark.parametrize("form", [tarfile.GNU_FORMAT, tarfile.PAX_FORMAT])
def test_a_tar_that_was_cut_is_found_although_what_packed_it_ended_well(
    form: int, pack: Callable[[bytes], bytes], tmp_path: Path
) -> None:
    """``tar`` was killed, and the compressor behind it completed its output normally."""
    whole = tar(form, members=2)
    marked = len(whole.rstrip(b"\0")) // 512 * 512 + 512
    between = (marked - 512) // 2 // 512 * 512
    # Two empty blocks mark the end of a tar archive; one is not enough.
    for end in {*range(512, marked, 8_191), between, marked, marked + 512}:
        kind, problem = verdict(tmp_path / "a", pack(whole[:end]))
        assert kind and problem, end


@pytest.mark.parametrize("name", ["gz", "tar.bz2", "tar.xz", "zip", "bzip2.zip", "lzma.zip"])
def test_a_flipped_bit_is_found(name: str, tmp_path: Path) -> None:
    for part in range(1, 8):
        data = bytearray(FORMATS[name])
        data[len(data) * part // 8] ^= 1
        assert verdict(tmp_path / "a", bytes(data))[1], part


@pytest.fixture
def holes(tmp_path: Path) -> Path:
    """A sparse file with thirty holes."""
    if b"GNU tar" not in subprocess.check_output([shutil.which("tar") or "true", "--version"]):
        pytest.skip("no GNU tar on this machine")
    path = tmp_path / "holes"
    with open(path, "wb") as file:
        for number in range(30):
            # Write whole disk blocks: zeros at the end of a partial one would look like the end of an archive.
            file.seek(number * 196_608)
            file.write(CONTENT[:8_192])
        file.truncate(30 * 196_608)
    if path.stat().st_blocks * 512 > path.stat().st_size // 2:
        pytest.skip("no holes on this file system")
    return path


@pytest.mark.parametrize(
    "form", [["--format=gnu"], *(["--format=posix", f"--sparse-version={one}"] for one in ("0.0", "0.1", "1.0"))]
)
def test_a_tar_of_files_with_many_holes_is_read(form: list[str], holes: Path) -> None:
    path = holes.parent / "a.tar"
    subprocess.run(["tar", "-cSf", path, *form, "-C", holes.parent, holes.name, holes.name], check=True)
    whole = path.read_bytes()
    assert len(whole) < holes.stat().st_size
    assert verdict(path, whole) == ("tar", "") and verdict(path, gzip.compress(whole)) == ("gzip", "")
    assert verdict(path, whole[: len(whole) // 2])[1]


def test_an_encrypted_member_is_no_damage_and_hides_none(tmp_path: Path) -> None:
    data = bytearray(FORMATS["zip"])
    for at in (data.rindex(b"PK\3\4") + 6, data.rindex(b"PK\1\2") + 8):
        data[at] |= 1
    assert verdict(tmp_path / "a.zip", bytes(data)) == ("zip", "")
    data[data.index(CONTENT[:0]) + 100] ^= 1
    assert "first" in verdict(tmp_path / "a.zip", bytes(data))[1]


@pytest.mark.parametrize("pack", [gzip.compress, lzma.compress, bz2.compress])
@pytest.mark.parametrize("content", [tar(), CONTENT, b""], ids=["tar", "much", "nothing"])
def test_a_block_that_was_filled_up_with_zeros_is_no_damage(
    content: bytes, pack: Callable[[bytes], bytes], tmp_path: Path
) -> None:
    kind, problem = verdict(tmp_path / "a", pack(content) + bytes(10_240))
    assert kind and not problem


def test_a_disk_that_fails_is_not_told_as_a_file_that_was_cut(tmp_path: Path) -> None:
    """Reading the start of /proc/self/mem fails with an I/O error, as on a bad disk."""
    (tmp_path / "a.tar").symlink_to("/proc/self/mem")
    with pytest.raises(Unreadable, match=r"a\.tar: Input/output error"):
        archive_check.check(str(tmp_path), ["a.tar"])


def test_a_file_that_went_away_is_unreadable(table: Path) -> None:
    for path in ("absent.tar", "absent-TOC.txt"):
        with pytest.raises(Unreadable, match=r"absent.*: No such file"):
            archive_check.check(str(table), [path])


@pytest.mark.parametrize("content", [b"x", b"", b"PK", CONTENT, b"\x28\xb5\x2f\xfd rest"])
def test_nothing_is_assumed_of_other_formats(content: bytes, tmp_path: Path) -> None:
    (tmp_path / "file").write_bytes(content)
    assert archive_check.check(str(tmp_path), ["file"]) == ("unknown", [])


@pytest.fixture
def table(tmp_path: Path) -> Path:
    """One SSTable as Cassandra writes it."""
    (tmp_path / "t").mkdir()
    for component in ("Data.db", "Index.db", "Statistics.db"):
        (tmp_path / "t" / f"nb-1-big-{component}").write_bytes(CONTENT)
    (tmp_path / "t" / "nb-1-big-Digest.crc32").write_text(str(zlib.crc32(CONTENT)))
    (tmp_path / "t" / "nb-1-big-TOC.txt").write_text("Data.db\nIndex.db\nStatistics.db\nDigest.crc32\nTOC.txt\n")
    return tmp_path


def check(root: Path) -> tuple[str, list[str]]:
    kind, problems = archive_check.check(str(root), [str(path.relative_to(root)) for path in root.rglob("*.*")])
    return kind, sorted(problem.code for problem in problems)


@pytest.mark.parametrize("component", ["Data.db", "Index.db", "Statistics.db", "Digest.crc32"])
def test_each_missing_component_is_found(table: Path, component: str) -> None:
    (table / "t" / f"nb-1-big-{component}").unlink()
    assert check(table) == ("snapshot", ["COMPONENT_MISSING"])


@pytest.mark.parametrize(
    ("listed", "missing"),
    [
        (b"Data.db\nSummary.db\nFilter.db\n", 0),
        (b"Data\xff.db\n", 1),
        (b"".join(b"%d.db\n" % n for n in range(5000)), 10),
    ],
    ids=["Cassandra builds them anew", "unreadable", "of many some are told"],
)
def test_what_a_table_of_contents_lists_beyond_its_files(table: Path, listed: bytes, missing: int) -> None:
    (table / "t" / "nb-1-big-TOC.txt").write_bytes(listed)
    assert check(table) == ("snapshot", ["COMPONENT_MISSING"] * missing)


@pytest.mark.parametrize("sixteenth", range(16))
def test_a_cut_table_is_found(table: Path, sixteenth: int) -> None:
    (table / "t" / "nb-1-big-Data.db").write_bytes(CONTENT[: len(CONTENT) * sixteenth // 16])
    assert check(table) == ("snapshot", ["TRUNCATED"])


def test_a_table_of_contents_that_is_none_is_not_read_to_its_end(table: Path) -> None:
    with open(table / "t" / "nb-1-big-TOC.txt", "ab") as file:
        file.truncate(100 << 20)
    tracemalloc.start()
    try:
        assert check(table) == ("snapshot", ["BAD_CONTENTS"])
        assert tracemalloc.get_traced_memory()[1] < 8 << 20
    finally:
        tracemalloc.stop()
