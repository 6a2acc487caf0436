# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""An SFTP server without a network, which responds late, in any order, in pieces, or not at all."""

from __future__ import annotations

import random
import stat
import struct
from dataclasses import dataclass, field

OK, END, ABSENT, FAILED = 0, 1, 2, 4


def text(value: bytes) -> bytes:
    return struct.pack(">I", len(value)) + value


def packet(kind: int, body: bytes) -> bytes:
    return struct.pack(">IB", len(body) + 1, kind) + body


def status(number: bytes, code: int, message: bytes = b"") -> bytes:
    return packet(101, number + struct.pack(">I", code) + text(message) + text(b""))


@dataclass
class Server:
    """The channel of a session. ``files``: content by path. A directory ``/d`` has ``names``.

    ``seed``: makes the order and lengths of the responses random, 0: does not. ``most``: bytes of one response.
    ``hang_up_after``: bytes. ``lies``: responses to use instead, by the type of the request; NUMB is its number.
    """

    files: dict[str, bytes] = field(default_factory=dict)
    names: int = 0
    seed: int = 0
    most: int = 1 << 20
    hang_up_after: int = 1 << 60
    lies: dict[int, bytes] = field(default_factory=dict)
    #: types of all requests, and bytes of files that were requested and sent
    requests: list[int] = field(default_factory=list)
    asked: int = 0
    sent: int = 0

    def __post_init__(self) -> None:
        self.random = random.Random(self.seed) if self.seed else None
        self.incoming = self.outgoing = b""
        self.answers: list[bytes] = []
        self.open: dict[bytes, str] = {}
        self.listed = 0

    def sendall(self, s: bytes) -> None:
        self.incoming += s
        while len(self.incoming) >= 4 and len(self.incoming) >= 4 + int.from_bytes(self.incoming[:4], "big"):
            end = 4 + int.from_bytes(self.incoming[:4], "big")
            kind, body, self.incoming = self.incoming[4], self.incoming[5:end], self.incoming[end:]
            self.requests.append(kind)
            lie = self.lies.get(kind)
            self.answers.append(self._answer(kind, body) if lie is None else lie.replace(b"NUMB", body[:4]))

    def _answer(self, kind: int, body: bytes) -> bytes:
        if kind == 1:
            return packet(2, struct.pack(">I", 3) + text(b"fsync@openssh.com") + text(b"1"))
        number, rest = body[:4], body[4:]
        (length,) = struct.unpack_from(">I", rest)
        name, rest = rest[4 : 4 + length], rest[4 + length :]
        if kind in (3, 7, 17):
            content = self.files.get(name.decode())
            if content is None:
                return status(number, ABSENT, b"No such file")
            if kind != 3:
                return packet(105, number + struct.pack(">IQI", 5, len(content), stat.S_IFREG | 0o644))
            handle = b"handle-%d" % len(self.requests)
            self.open[handle] = name.decode()
            return packet(102, number + text(handle))
        if kind == 11:
            self.listed = 0
            return packet(102, number + text(b"d"))
        if kind == 12:
            return self._names(number)
        if kind == 4:
            self.open.pop(name, None)
            return status(number, OK)
        offset, length = struct.unpack(">QI", rest)
        assert kind == 5 and length > 0, "an empty read"
        self.asked += length
        piece = self.files[self.open[name]][offset : offset + min(length, self.most)]
        if self.random and self.random.random() < 0.3:
            piece = piece[: self.random.randint(1, max(1, len(piece)))]
        self.sent += len(piece)
        return packet(103, number + text(piece)) if piece else status(number, END)

    def _names(self, number: bytes) -> bytes:
        if self.listed >= self.names:
            return status(number, END)
        self.listed += 1
        names = [b"f%05d" % self.listed, *([b".", b".."] if self.listed == 1 else [])]
        entries = b"".join(text(name) + text(b"-rw-r--r-- 1 dsm") + struct.pack(">I", 0) for name in names)
        return packet(104, number + struct.pack(">I", len(names)) + entries)

    def recv(self, nbytes: int) -> bytes:
        if not self.outgoing:
            assert self.answers, "waits for an answer to nothing"
            self.outgoing = self.answers.pop(self.random.randrange(len(self.answers)) if self.random else 0)
        count = min(len(self.outgoing), self.random.randint(1, 9_000) if self.random else nbytes)
        self.hang_up_after -= count
        if self.hang_up_after < 0:
            return b""
        piece, self.outgoing = self.outgoing[:count], self.outgoing[count:]
        return piece
