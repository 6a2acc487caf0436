# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of the SFTP client against servers that respond late, in pieces, wrongly, or not at all."""

from __future__ import annotations

import random
import stat
import struct

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp import sftp as sftp_file
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp.sftp import (
    ConnectionLost,
    EndOfFile,
    FilePiece,
    ProtocolError,
    SftpSession,
)
from ansible_collections.kmsops.fortanix_dsm.tests.unit.sftp.server import FAILED, Server, packet, status, text


def lost(error: BaseException) -> ConnectionLost:
    return ConnectionLost(type(error).__name__)


def session(server: Server) -> SftpSession:
    return SftpSession(server, lost)


@given(st.integers(0, 1_500_000), st.integers(0, 1 << 30))
def test_a_file_is_read_whole_whatever_the_order_of_the_responses(size: int, seed: int) -> None:
    content = random.Random(size).randbytes(size)
    assert session(Server({"/f": content}, seed=seed)).read("/f", size) == content


@pytest.mark.parametrize("most", [64 << 10, 32 << 10], ids=["OpenSSH before 8.6", "the shortest allowed"])
def test_a_server_with_short_responses_sends_every_byte_once(most: int) -> None:
    content = random.Random(1).randbytes(4 << 20)
    server = Server({"/f": content}, most=most)
    assert session(server).read("/f", len(content)) == content
    assert server.sent == len(content)


def test_several_files_are_under_way_at_the_same_time_and_all_are_closed() -> None:
    server = Server({f"/{number}": bytes(1 << 20) for number in range(20)})
    left = (FilePiece(name, at, at + (1 << 17)) for name in server.files for at in range(0, 1 << 20, 1 << 17))
    under_way, taken = [], 0
    for _piece, data in session(server).fetch(lambda _longest: next(left, None)):
        taken += len(data)
        under_way.append(server.asked - taken)
    assert taken == 20 << 20 and 2 << 20 < max(under_way) < 4 << 20 and not server.open


def test_a_file_that_is_too_large_or_gone_is_told() -> None:
    for path, limit, number in (("/f", 2, "larger than 2 bytes"), ("/absent", 9, "No such file")):
        with pytest.raises(OSError, match=number) as caught:
            session(Server({"/f": b"abc"})).read(path, limit)
        assert caught.value.filename == path


def test_f12_a_file_that_ends_early_is_told() -> None:
    with pytest.raises(EndOfFile):
        list(session(Server({"/f": b"x" * 999})).stream("/f", 1000))


@given(st.integers(0, 60), st.integers(0, 1 << 30))
def test_a_directory_of_any_length_is_listed_whole_and_in_order(names: int, seed: int) -> None:
    server = Server({"/f": b"1234567"}, names=names, seed=seed)
    sftp = session(server)
    found = sftp.listdir("/d")
    assert [name for name, _attributes in found] == [f"f{number:05d}" for number in range(1, names + 1)]
    assert all(stat.S_ISREG(one.mode) for _name, one in found), "the type is read from the line for people"
    assert server.requests[-1] == 4 and sftp.lstat("/f").size == 7


def test_a_listing_without_end_is_given_up(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sftp_file, "LONGEST_LISTING", 7000)
    server = Server(names=10**9)
    with pytest.raises(OSError, match="listing is larger than") as caught:
        session(server).listdir("/d")
    assert caught.value.filename == "/d" and server.listed < 120
    with pytest.raises(ProtocolError):
        session(Server(lies={12: packet(104, b"NUMB" + struct.pack(">I", 0))})).listdir("/d")


def test_an_error_of_a_file_is_told_and_the_session_stays_usable() -> None:
    server = Server({"/f": b"x" * 3_000_000, "/g": b"abc"})
    sftp = session(server)
    for kind, act in ((5, lambda: sftp.read("/f", 1 << 30)), (12, lambda: sftp.listdir("/d"))):
        server.lies = {kind: status(b"NUMB", FAILED, b"I/O error")}
        with pytest.raises(OSError, match="I/O error"):
            act()
        server.lies = {}
        assert sftp.read("/g", 9) == b"abc"


@pytest.mark.parametrize("cut", range(0, 200_000, 9_973))
def test_f11_a_connection_that_ends_anywhere_is_told(cut: int) -> None:
    with pytest.raises((ConnectionLost, EOFError)):
        session(Server({"/f": b"x" * 200_000}, seed=1, hang_up_after=cut)).read("/f", 1 << 20)


@pytest.mark.parametrize(
    "answer",
    [
        b"Welcome to this host!\n",
        packet(101, struct.pack(">I", 3)),
        packet(2, b"\0"),
        packet(2, struct.pack(">I", 2)),
        b"\0\0\0\0\0",
    ],
)
def test_what_is_no_sftp_server_is_told(answer: bytes) -> None:
    with pytest.raises(ProtocolError):
        session(Server(lies={1: answer}))


@pytest.mark.parametrize(
    "lie",
    [
        packet(103, b"NUMB" + text(b"x" * 9)),
        packet(103, b"NUMB" + text(b"")),
        packet(103, b"NUMB" + struct.pack(">I", 5) + b"x"),
        packet(105, b"NUMB" + struct.pack(">IQ", 1, 5)),
        struct.pack(">IB", 1 << 30, 105) + b"NUMB" + b"\0" * 20,
    ],
)
def test_an_answer_that_is_none_is_told(lie: bytes) -> None:
    with pytest.raises(ConnectionLost):
        session(Server({"/f": b"x" * 8}, lies={5: lie})).read("/f", 8)
