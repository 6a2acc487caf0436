# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files next to backups: which names are not backups, and how checksum files are read."""

from __future__ import annotations

import hashlib
import subprocess
from pathlib import Path

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.archives.sidecar_files import (
    EXCLUDE,
    LARGEST_SIGNATURE,
    LARGEST_SUMS,
    ChecksumLine,
    find_exclude_pattern,
    find_sidecar_subject,
    is_sidecar,
    match_checksums_to_files,
    match_sidecars_to_deliveries,
    parse_checksum_file,
)

NAME = "night-1.tar.gz"
HEX = {
    name: hashlib.new(name, b"backup").hexdigest() for name in ("md5", "sha1", "sha224", "sha256", "sha384", "sha512")
}


LEFT = """lost+found Thumbs.db thumbs.db THUMBS.DB desktop.ini @eaDir #recycle $RECYCLE.BIN night_Zone.Identifier tmp
night.gz.part night.gz.PARTIAL night.gz.a1b2c3d4.partial night.gz.filepart night.gz~ x.tmp README readme.txt x.lock"""
BACKUPS = "night-1.tar.gz 20261122 sdkms_backup_20261122T010000Z parts.tar temperature.db backup.bak dump.1 a[b"


@pytest.mark.parametrize("name", ["System Volume Information", *LEFT.split()])
def test_what_programs_and_systems_leave_is_no_backup(name: str) -> None:
    assert find_exclude_pattern(name, EXCLUDE)


@pytest.mark.parametrize("name", BACKUPS.split())
def test_everything_else_may_be_one(name: str) -> None:
    assert find_exclude_pattern(name, EXCLUDE) == "" and not is_sidecar(name, 0)


@pytest.mark.parametrize(
    ("name", "after"),
    [
        (f"{NAME}.sha256", NAME),
        (f"{NAME}.SHA512", NAME),
        (f"{NAME}.sha-256", NAME),
        (f"{NAME}.md5", NAME),
        (f"{NAME}.md5sum", NAME),
        (f"{NAME}.sha256.txt", NAME),
        (f"{NAME}.checksum", NAME),
        (f"{NAME}.asc", NAME),
        (f"{NAME}.sha256.sig", NAME),
        ("SHA256SUMS", ""),
        ("SHA256SUM", ""),
        ("sha512sums.txt", ""),
        ("MD5SUMS", ""),
        ("md5", ""),
        ("checksums.txt", ""),
        ("CHECKSUMS.sha256", ""),
        ("SHA256SUMS.asc", ""),
        ("backup-sha256sums.txt", ""),
    ],
)
def test_checksum_files_and_signatures_are_known_by_their_names(name: str, after: str) -> None:
    assert is_sidecar(name, 100) and find_sidecar_subject(name) == after
    largest = LARGEST_SIGNATURE if name.endswith(("asc", "sig")) else LARGEST_SUMS
    assert is_sidecar(name, largest) and not is_sidecar(name, largest + 1), "it would be a backup of that name"


def test_an_empty_file_may_say_that_others_are_complete() -> None:
    for name in (f"{NAME}.done", "_SUCCESS", "20261122.ok"):
        assert is_sidecar(name, 0) and not is_sidecar(name, 1)


def test_each_delivery_has_its_own_and_the_lists() -> None:
    lying = ["a.tar.sha256", "a.tar.asc", "b.md5", "gone.tar.sha256", "gone.tar.asc", "SHA256SUMS", "all.sha512"]
    assert match_sidecars_to_deliveries(lying, ["a.tar", "b.tar", "c"]) == {
        "a.tar": ["a.tar.asc", "a.tar.sha256", "b.md5", "SHA256SUMS", "all.sha512"],
        "b.tar": ["b.md5", "SHA256SUMS", "all.sha512"],
        "c": ["b.md5", "SHA256SUMS", "all.sha512"],
    }


@pytest.mark.parametrize("algorithm", HEX)
@pytest.mark.parametrize(
    "line",
    [
        "{hex}  {name}",
        "{hex} *{name}",
        "{HEX}  {name}",
        "{hex}\t{name}",
        "{KIND} ({name}) = {hex}",
        "{KIND}({name})= {HEX}",
        "  {hex}  {name}  ",
    ],
)
def test_every_way_to_write_a_line(line: str, algorithm: str) -> None:
    value = HEX[algorithm]
    text = line.format(hex=value, HEX=value.upper(), name=NAME, KIND=algorithm.upper())
    for data in (text, f"{text}\n", f"{text}\r\n", f"\ufeff{text}\r\n", f"# nightly\n\n{text}\nnot a line\n"):
        assert parse_checksum_file(data.encode()) == [ChecksumLine(algorithm, value, NAME)]
    assert parse_checksum_file(text.encode("utf-16")) == []


@pytest.mark.parametrize(
    ("text", "name"),
    [
        (
            "\r\nAlgorithm  Hash  Path\r\n---------  ----  ----\r\nSHA256     {hex}  C:\\in\\a.tar\r\n\r\n",
            "C:/in/a.tar",
        ),
        ("\r\nSHA256     {hex}  C:\\in\\a...\r\n", ""),
        ("\r\nAlgorithm : SHA256\r\nHash      : {hex}\r\nPath      : C:\\in\\a.tar\r\n", ""),
        ("SHA256 hash of a.tar:\r\n{hex}\r\nCertUtil: -hashfile command completed successfully.\r\n", ""),
    ],
    ids=["table", "cut table", "list", "certutil"],
)
def test_what_windows_writes_is_read(text: str, name: str) -> None:
    written = text.format(hex=HEX["sha256"].upper())
    assert parse_checksum_file(written.encode("utf-8-sig")) == [ChecksumLine("sha256", HEX["sha256"], name)]


@pytest.mark.parametrize(
    "data", [b"", b"\n", b"\0" * 100, b"abcd  x", b"<html>", f"SHA3-256 (x) = {HEX['sha256']}".encode()]
)
def test_what_says_nothing(data: bytes) -> None:
    assert parse_checksum_file(data) == []


def test_the_tools_of_the_system_agree(tmp_path: Path) -> None:
    """One of the names has a backslash, which sha256sum and md5sum escape."""
    for name in (NAME, "a b", "back\\slash", "(1) = x"):
        (tmp_path / name).write_bytes(b"backup")
        for tool in (["sha256sum"], ["sha256sum", "--tag"], ["md5sum", "-b"], ["openssl", "dgst", "-sha256"]):
            if tool[0] == "openssl" and "\\" in name:
                continue
            (said,) = parse_checksum_file(subprocess.check_output([*tool, name], cwd=tmp_path))
            assert said == ChecksumLine("md5" if tool[0] == "md5sum" else "sha256", said.value, name)
            assert said.value == HEX[said.algorithm]


FILES = ("/in/night-1.tar.gz", "/in/day/n1/data.db", "/in/day/n2/data.db", "/in/data.db")


@pytest.mark.parametrize(
    ("path", "name", "about"),
    [
        ("/in/night-1.tar.gz.sha256", NAME, FILES[0]),
        ("/in/night-1.tar.gz.sha256", "", FILES[0]),
        ("/in/night-1.tar.gz.sha256", f"./{NAME}", FILES[0]),
        ("/in/night-1.tar.gz.sha256", f"/var/tmp/work/{NAME}", FILES[0]),
        ("/in/night-1.tar.gz.sha256", f"C:\\backup\\{NAME}", FILES[0]),
        ("/in/night-1.tar.gz.sha256", "dump.tmp", None),
        ("/in/SHA256SUMS", NAME, FILES[0]),
        ("/in/SHA256SUMS", f"/chroot/in/{NAME}", FILES[0]),
        ("/in/SHA256SUMS", f"in/{NAME}", FILES[0]),
        ("/in/SHA256SUMS", f"/old/{NAME}", None),
        ("/in/SHA256SUMS", "", None),
        ("/in/SHA256SUMS", "day/n2/data.db", FILES[2]),
        ("/in/SHA256SUMS", "n3/data.db", None),
        ("/in/day/SHA256SUMS", "n1/data.db", FILES[1]),
        ("/in/day/n1/SHA256SUMS", "data.db", FILES[1]),
    ],
)
def test_what_a_line_is_about(path: str, name: str, about: str | None) -> None:
    line = f"{HEX['md5']}  {name}".strip().encode()
    assert match_checksums_to_files(path, parse_checksum_file(line), FILES) == (
        {about: {("md5", HEX["md5"])}} if about else {}
    )
