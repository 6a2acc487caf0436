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
from collections.abc import Callable
from pathlib import Path

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Unreadable
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.archives import archive_check, archive_reader
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.archives.streams import UnpackBudget

pytestmark = pytest.mark.system
if not (shutil.which("zstd") and shutil.which("lz4")):
    pytest.skip("needs the commands zstd and lz4", allow_module_level=True)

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


def by_program(*argv: str) -> Callable[[bytes], bytes]:
    return lambda data: subprocess.run([*argv, "-c"], input=data, capture_output=True, check=True).stdout


def skippable(data: bytes = b"of another program") -> bytes:
    return b"\x5a\x2a\x4d\x18" + len(data).to_bytes(4, "little") + data


zstd, lz4 = by_program("zstd"), by_program("lz4")
PACKERS = {"gzip": gzip.compress, "bzip2": bz2.compress, "xz": lzma.compress, "zstd": zstd, "lz4": lz4}
each_packer = pytest.mark.parametrize("pack", PACKERS.values(), ids=list(PACKERS))
FORMATS = {
    "tar.zst": zstd(tar()),
    "zst": zstd(CONTENT),
    "without-checksum.zst": by_program("zstd", "--no-check", f"--stream-size={len(CONTENT)}")(CONTENT),
    "skippable.zst": skippable() + zstd(CONTENT),
    "tar.lz4": lz4(tar()),
    "lz4": lz4(CONTENT),
    "small-blocks.lz4": by_program("lz4", "-B4", "-BX", "-BD", "--no-frame-crc")(CONTENT * 4),
    "skippable.lz4": skippable(bytes(600)) + lz4(CONTENT),
    "tar.zst.gz": gzip.compress(zstd(tar())),
    "tar.lz4.zst": zstd(lz4(tar())),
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
    with open(path, "rb") as file:
        return archive_reader.check_archive(file, UnpackBudget(1 << 30))[:2]


def outcome(directory: Path, files: bytes | dict[str, bytes]) -> str:
    """Return "complete", the codes of the problems, or why a backup with these files is not checked."""
    named = files if isinstance(files, dict) else {"backup": files}
    for name, data in named.items():
        (directory / name).write_bytes(data)
    checked = archive_check.check_completeness(str(directory), named)
    return " ".join(problem.code for problem in checked.problems) or checked.not_checked or "complete"


@pytest.mark.parametrize("name", FORMATS)
def test_only_a_whole_archive_is_complete(name: str, tmp_path: Path) -> None:
    data = FORMATS[name]
    (tmp_path / name).write_bytes(data)
    assert archive_check.check_completeness(str(tmp_path), [name]) == ("archive", [], "")
    for end in [len(data) * part // 16 for part in range(1, 16)] + [len(data) - 1][: not name.endswith("tar")]:
        (tmp_path / name).write_bytes(data[:end])
        kind, problems, _not_checked = archive_check.check_completeness(str(tmp_path), [name])
        # The first half of this file is a complete gzip stream, so the missing second one cannot be noticed.
        whole = name == "two-streams.gz" and end == len(data) // 2
        assert kind == "archive" and [problem.code for problem in problems] == ([] if whole else ["TRUNCATED"]), end


@pytest.mark.parametrize("pack", [bytes, *PACKERS.values()])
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


@pytest.mark.parametrize("name", ["gz", "tar.bz2", "tar.xz", "tar.zst", "lz4", "zip", "bzip2.zip", "lzma.zip"])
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
    assert outcome(tmp_path, bytes(data)) == "a member of a zip is encrypted"
    data[data.index(CONTENT[:0]) + 100] ^= 1
    assert "first" in verdict(tmp_path / "a.zip", bytes(data))[1]


@each_packer
@pytest.mark.parametrize("content", [tar(), CONTENT, b""], ids=["tar", "much", "nothing"])
def test_a_block_that_was_filled_up_with_zeros_is_no_damage(
    content: bytes, pack: Callable[[bytes], bytes], tmp_path: Path
) -> None:
    assert outcome(tmp_path, pack(content) + bytes(10_240)) == "complete"


@each_packer
@pytest.mark.parametrize("between", [b"", bytes(8)], ids=["next to each other", "padded"])
def test_all_streams_of_a_file_are_read(pack: Callable[[bytes], bytes], between: bytes, tmp_path: Path) -> None:
    first, second = pack(tar()[:51_200]) + between, pack(tar()[51_200:])
    assert outcome(tmp_path, first + second) == "complete"
    assert outcome(tmp_path, first) == "TRUNCATED"
    for end in (1, 2, 3, 5, 100, len(second) - 1):
        assert outcome(tmp_path, pack(CONTENT) + between + second[:end]) == "TRUNCATED", end


@each_packer
def test_no_beginning_of_a_stream_is_complete(pack: Callable[[bytes], bytes], tmp_path: Path) -> None:
    whole = pack(b"a table " * 20)
    found = {outcome(tmp_path, whole[:end]) for end in range(len(whole))}
    assert found == {archive_reader.UNKNOWN_FORMAT, "TRUNCATED"}


@each_packer
def test_a_file_whose_end_was_never_written_is_cut(pack: Callable[[bytes], bytes], tmp_path: Path) -> None:
    whole = pack(random.Random(2).randbytes(400_000))
    assert outcome(tmp_path, whole[:100_000] + bytes(3_000_000)) == "TRUNCATED"


@pytest.mark.parametrize("pack", [zstd, lz4], ids=["zstd", "lz4"])
def test_skippable_frames_are_passed_and_can_be_cut(pack: Callable[[bytes], bytes], tmp_path: Path) -> None:
    whole = skippable() + pack(tar()[:999]) + skippable(b"") + pack(tar()[999:]) + skippable()
    assert outcome(tmp_path, whole) == "complete"
    assert outcome(tmp_path, whole[:-1]) == "TRUNCATED"
    assert outcome(tmp_path, skippable()) == "TRUNCATED"


@pytest.mark.parametrize("pack", [bytes, *PACKERS.values()], ids=["tar", *PACKERS])
def test_other_bytes_after_an_archive_are_not_checked_and_hide_no_cut(
    pack: Callable[[bytes], bytes], tmp_path: Path
) -> None:
    assert outcome(tmp_path, pack(tar()) + b"a signature") == archive_reader.OTHER_BYTES
    assert outcome(tmp_path, pack(tar()[:50_000]) + b"a signature") == "TRUNCATED"


def test_a_tar_that_was_appended_to_another_is_read(tmp_path: Path) -> None:
    assert outcome(tmp_path, tar() + tar()) == "complete"
    assert outcome(tmp_path, tar() + tar()[:50_000]) == "TRUNCATED"


def test_a_tar_of_the_oldest_kind_is_known_by_its_checksum(tmp_path: Path) -> None:
    (tmp_path / "table").write_bytes(CONTENT)
    whole = subprocess.check_output(["tar", "-cf", "-", "--format=v7", "-C", tmp_path, "table"])
    assert outcome(tmp_path, whole) == "complete"
    assert outcome(tmp_path, whole[:20_000]) == "TRUNCATED"


@pytest.mark.parametrize("field", [bytes(8), b" " * 8], ids=["zeros", "blanks"])
def test_data_that_adds_up_to_an_empty_checksum_is_no_tar(field: bytes) -> None:
    head = b"\x80\x80".ljust(148, b"\0") + field.ljust(364, b"\0")
    assert 0 in tarfile.calc_chksums(head)
    assert archive_reader.detect_archive_format(head) == ""


def test_a_gzip_file_is_no_tar_whenever_it_was_written() -> None:
    rest = gzip.compress(bytes(1 << 20))[8:]
    files = [b"\x1f\x8b\x08\x00" + second.to_bytes(4, "little") + rest for second in range(1 << 16)]
    assert {archive_reader.detect_archive_format(file[: archive_reader.HEAD]) for file in files} == {"gzip"}


def test_a_zip_that_is_cut_after_a_zip_in_it_is_not_complete(tmp_path: Path) -> None:
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w") as archive:
        archive.writestr("first.zip", zipped())
        archive.writestr("second", CONTENT)
    assert outcome(tmp_path, data.getvalue()[:-20_000]) == "the directory of a zip lacks its first member"


def test_what_is_packed_too_deep_is_not_checked(tmp_path: Path) -> None:
    assert outcome(tmp_path, gzip.compress(zipped())) == "a zip file is packed into another one"
    assert outcome(tmp_path, zstd(lz4(zstd(gzip.compress(tar()))))) == "a gzip file is packed into another one"


@pytest.mark.parametrize("program", ["zstd", "lz4"])
@pytest.mark.parametrize(
    ("script", "why"),
    [("", "install the package"), ("exit 127", "install the package"), ("kill -KILL $$", "signal 9")],
    ids=["missing", "broken", "killed"],
)
def test_without_its_program_a_file_is_not_checked_and_a_cut_is_still_found(
    program: str, script: str, why: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    whole = PACKERS[program](random.Random(3).randbytes(400_000))
    if script:
        (tmp_path / program).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / program).chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    assert why in outcome(tmp_path, whole)
    assert outcome(tmp_path, whole[:-1]) == "TRUNCATED"


def test_a_frame_that_needs_much_memory_or_a_dictionary_is_not_checked(tmp_path: Path) -> None:
    long = by_program("zstd", "--long=28")(CONTENT)
    assert "more than 128 MiB of memory" in outcome(tmp_path, long)
    assert outcome(tmp_path, long[:-1]) == "TRUNCATED"
    assert outcome(tmp_path, by_program("zstd", "--long=27")(CONTENT)) == "complete"
    plain = zstd(CONTENT)
    with_dictionary = plain[:4] + bytes([plain[4] | 1, plain[5], 7]) + plain[6:]
    assert outcome(tmp_path, with_dictionary) == "it was compressed with a dictionary"


@each_packer
def test_a_small_file_is_not_unpacked_beyond_the_limit(
    pack: Callable[[bytes], bytes], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(archive_check, "UNPACKED_BASE", 1 << 20)
    zeros = pack(bytes(4 << 20)) * 200
    assert outcome(tmp_path, zeros) == archive_check.OVER_LIMIT
    assert outcome(tmp_path, zstd(zeros)) == archive_check.OVER_LIMIT
    assert outcome(tmp_path, pack(b"") * 20_000) == archive_check.OVER_LIMIT
    assert archive_check.check_published_completeness(str(tmp_path), ["backup"]) == (
        "unknown",
        [],
        "it unpacks to more than the limit",
    )


@pytest.mark.parametrize("name", ["tar", "tar.gz", "tar.zst", "zip"])
@pytest.mark.parametrize(
    "endings",
    [[".aa", ".ab", ".ac"], [".001", ".002", ".003"], [f".part{number}" for number in range(1, 12)]],
    ids=["split", "7-Zip", "eleven"],
)
def test_the_parts_of_a_split_archive_are_read_as_one(name: str, endings: list[str], tmp_path: Path) -> None:
    whole = FORMATS[name]
    size = len(whole) // len(endings) + 1
    parts = {f"b.{name}{ending}": whole[number * size :][:size] for number, ending in enumerate(endings)}
    assert outcome(tmp_path, {**parts, f"{name}.ok": b""}) == "complete"
    first, *later = parts
    for lost in (first, later[0], later[-1]):
        assert outcome(tmp_path, {part: data for part, data in parts.items() if part != lost}) == "TRUNCATED"


def encrypted(names: str, sizes: tuple[int, ...]) -> dict[str, bytes]:
    return {
        name: b"%d\0" % number + bytes(size)
        for number, (name, size) in enumerate(zip(names.split(), sizes, strict=False))
    }


@pytest.mark.parametrize(
    ("names", "sizes", "expected"),
    [
        ("b.gpg.aa b.gpg.ab b.gpg.ad", (900, 900, 900), "TRUNCATED"),
        ("xab xac", (900, 500), "TRUNCATED"),
        ("b.tgz.ac", (500,), "TRUNCATED"),
        ("b.001 b.002 b.004", (900, 900, 500), "TRUNCATED"),
        ("b.gpg.aa b.gpg.ab b.gpg.ac", (900, 900, 500), archive_reader.UNKNOWN_FORMAT),
        ("node1 node2 node4", (900, 900, 500), archive_reader.UNKNOWN_FORMAT),
        ("b.002 b.003 b.005", (900, 901, 500), archive_reader.UNKNOWN_FORMAT),
        ("b.tar.gz.017", (900,), archive_reader.UNKNOWN_FORMAT),
        ("schema data", (900, 500), archive_reader.UNKNOWN_FORMAT),
    ],
)
def test_a_gap_shows_in_any_format(names: str, sizes: tuple[int, ...], expected: str, tmp_path: Path) -> None:
    assert outcome(tmp_path, encrypted(names, sizes)) == expected


@pytest.mark.parametrize("lost", ["", "b.z01", "b.z02", "b.zip", "b.z01 b.z02"])
def test_a_split_zip_needs_all_its_parts(lost: str, tmp_path: Path) -> None:
    end_of_third_part = b"PK\x05\x06\x02\x00" + bytes(16)
    parts = {"b.z01": b"PK\x07\x08\0" * 99, "b.z02": b"\1" * 495, "b.zip": b"\2" * 99 + end_of_third_part}
    left = {name: data for name, data in parts.items() if name not in lost}
    assert outcome(tmp_path, left) == ("TRUNCATED" if lost else archive_reader.UNKNOWN_FORMAT)


def test_a_numbered_archive_does_not_complete_the_one_before_it(tmp_path: Path) -> None:
    without_marker = tar().rstrip(b"\0")
    without_marker += bytes(-len(without_marker) % 512)
    assert outcome(tmp_path, {"db1": without_marker, "db2": tar()}) == "TRUNCATED"


@pytest.mark.parametrize(
    ("beside", "expected"),
    [
        ({"b.lz4": FORMATS["tar.lz4"], "info.json": b"{}", "a.sig": CONTENT[:500], "a.done": b""}, "complete"),
        ({"b.lz4": FORMATS["tar.lz4"][:-9]}, "TRUNCATED"),
        ({"b.enc": CONTENT}, archive_reader.UNKNOWN_FORMAT),
        ({"b.zst": b""}, archive_reader.UNKNOWN_FORMAT),
        ({"b.pem": b"-----BEGIN CMS-----\n"}, archive_reader.UNKNOWN_FORMAT),
        ({"b.sql": b"INSERT\n" * 10_000}, archive_reader.UNKNOWN_FORMAT),
    ],
    ids=["notes", "cut", "encrypted", "empty", "encrypted as text", "long text"],
)
def test_a_directory_is_complete_if_all_files_with_data_are(
    beside: dict[str, bytes], expected: str, tmp_path: Path
) -> None:
    assert outcome(tmp_path, {"a.zst": FORMATS["tar.zst"], **beside}) == expected


def test_a_disk_that_fails_is_not_told_as_a_file_that_was_cut(tmp_path: Path) -> None:
    """Reading the start of /proc/self/mem fails with an I/O error, as on a bad disk."""
    (tmp_path / "a.tar").symlink_to("/proc/self/mem")
    with pytest.raises(Unreadable, match=r"a\.tar: Input/output error"):
        archive_check.check_completeness(str(tmp_path), ["a.tar"])


def test_a_file_that_went_away_is_unreadable(table: Path) -> None:
    for path in ("absent.tar", "absent-TOC.txt"):
        with pytest.raises(Unreadable, match=r"absent.*: No such file"):
            archive_check.check_completeness(str(table), [path])


@pytest.mark.parametrize("content", [b"x", b"", b"PK", CONTENT, b"Salted__" + CONTENT])
def test_nothing_is_assumed_of_other_formats(content: bytes, tmp_path: Path) -> None:
    (tmp_path / "file").write_bytes(content)
    assert archive_check.check_completeness(str(tmp_path), ["file"]) == ("unknown", [], archive_reader.UNKNOWN_FORMAT)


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
    checked = archive_check.check_completeness(str(root), [str(path.relative_to(root)) for path in root.rglob("*.*")])
    return checked.structure, sorted(problem.code for problem in checked.problems)


def test_a_table_is_checked_by_its_digest_although_it_begins_like_zstd(tmp_path: Path) -> None:
    chunks = (zstd(CONTENT) + b"crc!") * 2
    files = {"nb-1-big-Data.db": chunks, "nb-1-big-TOC.txt": b"Data.db\n"}
    assert outcome(tmp_path, files) == "a table of Cassandra has no Digest.crc32"
    assert outcome(tmp_path, {**files, "nb-1-big-Digest.crc32": b"%d" % zlib.crc32(chunks)}) == "complete"


@pytest.mark.parametrize("component", ["Data.db", "Index.db", "Statistics.db"])
def test_each_missing_component_is_found(table: Path, component: str) -> None:
    (table / "t" / f"nb-1-big-{component}").unlink()
    assert check(table) == ("snapshot", ["COMPONENT_MISSING"])


@pytest.mark.parametrize(
    ("listed", "missing"),
    [
        (b"Data.db\nSummary.db\nFilter.db\n", 0),
        (b"Data\xff.db\nRows.db\n", 1),
        (b"Rows.db\n" * 5000, 1),
    ],
    ids=["Cassandra builds them anew", "partly unreadable", "reported once"],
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
