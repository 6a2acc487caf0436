# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""An xz file cannot make the store use more than the documented memory, and is still checked for truncation."""

from __future__ import annotations

import gzip
import io
import lzma
import random
import zlib

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.archives import archive_reader
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.archives.streams import SIP, UnpackBudget

TOO_MUCH = "xz would need more than 128 MiB of memory for it"


def pack(mebibytes: int, size: int = 200_000) -> bytes:
    """Return an xz file that asks for a dictionary of this size (a power of two), without using one to write it."""
    packed = bytearray(lzma.compress(random.Random(1).randbytes(size), preset=0))
    # The block header is at 12, with the dictionary size at 16 and its own CRC32 at 20.
    packed[16] = 2 * ((mebibytes << 20).bit_length() - 13)
    packed[20:24] = zlib.crc32(packed[12:20]).to_bytes(4, "little")
    return bytes(packed)


def check(content: bytes) -> tuple[bool, str]:
    result = archive_reader.check_archive(io.BytesIO(content), UnpackBudget(1 << 30))
    return bool(result.damage), result.not_checked


def test_the_dictionary_of_the_highest_preset_is_allowed() -> None:
    assert check(pack(64)) == (False, "")


@pytest.mark.parametrize(
    "content",
    [pack(256), pack(1024) + bytes(8), pack(1024) + b"signature", pack(64) + pack(1024), gzip.compress(pack(1024))],
    ids=["alone", "padded", "other bytes", "second stream", "nested"],
)
def test_a_larger_dictionary_is_not_checked_and_is_no_damage(content: bytes) -> None:
    assert check(content) == (False, TOO_MUCH)


def test_the_footer_is_found_wherever_it_lies() -> None:
    assert {check(pack(1024, size)) for size in range(SIP - 100, SIP, 4)} == {(False, TOO_MUCH)}


@pytest.mark.parametrize("missing", [1, 12, 100_000])
def test_truncation_is_still_damage(missing: int) -> None:
    assert check(pack(1024)[:-missing]) == (True, "")
