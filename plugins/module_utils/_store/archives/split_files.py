# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Distinguishes the parts of a split file from files that are merely numbered, and detects missing parts.

Names alone are rarely conclusive. Parts also have the same size, except the last, and only the first has a file header.
"""

from __future__ import annotations

import collections
import posixpath
import re
import typing as t

from . import archive_reader

#: The counter that ``split`` and similar tools append to the names of parts
_COUNTER = re.compile(r"(?:[0-9]+|[a-z]{2})\Z")
#: The text that must precede an alphabetic counter, to distinguish it from the end of a word
_BEFORE_LETTERS = re.compile(r"(?:[^a-z]|part|^x)a*\Z")
_PACKED_NAME = re.compile(r"\.(?:tar|t?gz|t?bz2?|t?xz|t?zst|lz4|zip|7z|gpg|enc|age)[._-](?:part[._-]?)?\Z")
#: Longer numbers are dates or times.
_MOST_DIGITS = 4
#: Part sizes are normally a multiple of one of these values.
_ROUND = (1024, 100_000)
_END_OF_ZIP = b"PK\x05\x06"
#: Size of a zip end record, without a comment and with the longest possible comment
_END_SIZE, ZIP_TAIL = 22, 22 + 0xFFFF


class FileSeries(t.NamedTuple):
    """Files whose paths differ only in a trailing counter."""

    stem: str
    by_number: dict[int, str]  # in their order
    final: str = ""  # the last part of a split zip, which has no counter

    @property
    def paths(self) -> list[str]:
        return [*self.by_number.values(), *filter(None, [self.final])]

    @property
    def is_zip(self) -> bool:
        """Whether the names follow the ``zip -s`` pattern: ``.z01``, ``.z02`` and finally ``.zip``."""
        return self.stem.endswith(".z") and self._first_counter.isdigit() and len(self._first_counter) > 1

    @property
    def has_letters(self) -> bool:
        return self._first_counter.isalpha()

    @property
    def _first_counter(self) -> str:
        return self.paths[0][len(self.stem) :]

    def is_split(self, sizes: t.Mapping[str, int], head: t.Callable[[str], bytes]) -> bool:
        """Return whether these are parts of one file.

        ``head`` reads a file's first bytes if names and sizes are unclear.
        """
        if self.is_zip:
            return True
        if not self._is_counted_like_parts():
            return False
        first, *later = self.paths
        if not later:
            is_later_part = self.has_letters and self._has_packed_name() and self._first_counter != "aa"
            return is_later_part and not archive_reader.detect_archive_format(head(first))
        if not self._is_sized_like_parts([sizes[path] for path in self.paths]):
            return False
        header = head(first)[:2]
        beginnings = (head(path) for path in dict.fromkeys((later[0], later[-1])))
        return not any(
            archive_reader.detect_archive_format(begins) or (header and begins.startswith(header))
            for begins in beginnings
        )

    def describe_gap(self) -> str:
        """Describe any missing part that is evident from the file names, or return an empty string."""
        if min(self.by_number) > 1:
            return f"the parts before {self.paths[0]} are missing"
        for number, path in list(self.by_number.items())[:-1]:
            if number + 1 not in self.by_number:
                return f"the part after {path} is missing"
        return f"its last part {self.stem}ip is missing" if self.is_zip and not self.final else ""

    def _has_packed_name(self) -> bool:
        return bool(_PACKED_NAME.search(self.stem))

    def _is_counted_like_parts(self) -> bool:
        counter = self._first_counter
        has_neighbours = any(number + 1 in self.by_number for number in self.by_number)
        if not has_neighbours and not self._has_packed_name():
            return False
        if self.has_letters:
            return counter.startswith("a") and bool(_BEFORE_LETTERS.search(posixpath.basename(self.stem)))
        return len(counter) <= _MOST_DIGITS and (counter.startswith("0") or self.stem.endswith((".", "part")))

    def _is_sized_like_parts(self, sizes: t.Sequence[int]) -> bool:
        *full, last = sizes
        if len(set(full)) > 1 or last > full[0]:
            return False
        is_marked_as_part = self._first_counter.startswith("0") or self.stem.endswith("part")
        if self.has_letters or (is_marked_as_part and self._has_packed_name()):
            return True
        # Complete backups may all have the same size, and with only two files, one is usually smaller anyway.
        return last < full[0] and (len(full) > 1 or any(full[0] % unit == 0 for unit in _ROUND))


def find_file_series(paths: t.Collection[str]) -> list[FileSeries]:
    """Group file names into series."""
    groups: dict[tuple[str, bool], dict[int, str]] = collections.defaultdict(dict)
    for path in paths:
        if counter := _COUNTER.search(path):
            groups[path[: counter.start()], counter[0].isdigit()][_parse_counter(counter[0])] = path
    found = [FileSeries(stem, dict(sorted(by_number.items()))) for (stem, _has_digits), by_number in groups.items()]
    return [one._replace(final=f"{one.stem}ip") if one.is_zip and f"{one.stem}ip" in paths else one for one in found]


def _parse_counter(counter: str) -> int:
    """Convert a counter to a part number, where ``aa`` is 1."""
    if counter.isdigit():
        return int(counter)
    high, low = (ord(letter) - ord("a") for letter in counter)
    return 26 * high + low + 1


def count_earlier_zip_parts(tail: bytes) -> int | None:
    """Return the number of earlier parts according to the zip end record in ``tail``, or None if there is no record."""
    at = tail.rfind(_END_OF_ZIP)
    if at < 0 or len(tail) - at < _END_SIZE:
        return None
    is_the_end = int.from_bytes(tail[at + 20 : at + 22], "little") == len(tail) - at - _END_SIZE
    number = int.from_bytes(tail[at + 4 : at + 6], "little")
    # The maximum value means that the real number is in a zip64 record.
    return (0 if number == 0xFFFF else number) if is_the_end else None
