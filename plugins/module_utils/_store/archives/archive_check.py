# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks that a backup's files are complete, for formats that allow this: archives and Cassandra SSTables.

A file that was truncated while being written has a stable size and hash, but is useless. A backup is classified as
complete, damaged or not checked. An unchecked backup can be restored like a complete one, but must never be reported as
intact.
"""

from __future__ import annotations

import io
import os
import posixpath
import re
import typing as t
import zlib
from itertools import count, takewhile

from ..._base.errors import Unreadable
from ..._base.filesystem.disk import read_in_chunks
from ..._base.problems import Problem
from . import archive_reader, sidecar_files, split_files, sstable
from .archive_reader import ArchiveResult
from .streams import SIP, JoinedFile, UnpackBudget, UnpackLimitError

#: A backup may unpack to this many bytes plus this multiple of its size. Cassandra tables compress far less.
UNPACKED_BASE, UNPACKED_RATIO = 128 << 20, 100
#: The problem code for a backup that exceeds the unpack limit
OVER_LIMIT = "UNPACKS_TOO_LARGE"
#: Reasons why a snapshot is not known to be complete. They are not damage, because older Cassandra versions write a
#: wrong manifest for a table with an index.
LACKS_SSTABLES = f"the snapshot lacks SSTables that Cassandra's {sstable.MANIFEST} lists"
UNLISTED_SSTABLES = f"Cassandra's {sstable.MANIFEST} does not list all of the snapshot's SSTables"
UNREADABLE_MANIFEST = f"Cassandra's {sstable.MANIFEST} is invalid or too large"
_DIGEST = "Digest.crc32"
_NOT_IN_TEXT = re.compile(rb"[\x00-\x08\x0e-\x1f]|\A-----BEGIN ")

#: Receives remarks about files that are not damaged.
Remark = t.Callable[[str], object]


class CompletenessResult(t.NamedTuple):
    """The result of checking a backup's files."""

    #: ``archive``, ``snapshot``, both joined by ``+``, or ``unknown``
    structure: str
    problems: list[Problem]
    #: why the backup's completeness is unknown, or ""
    not_checked: str = ""


def check_published_completeness(
    directory: str, paths: t.Iterable[str], remark: Remark = lambda _text: None
) -> CompletenessResult:
    """Like :func:`check_completeness`, but for a stored backup, where exceeding the unpack limit is not damage."""
    checked = check_completeness(directory, paths, remark)
    for problem in checked.problems:
        if problem.code == OVER_LIMIT:
            remark(f"{problem.message}, so only its checksums were compared.")
    return checked._replace(problems=[problem for problem in checked.problems if problem.code != OVER_LIMIT])


def check_completeness(
    directory: str, paths: t.Iterable[str], remark: Remark = lambda _text: None
) -> CompletenessResult:
    """Read each of a backup's files to the end. Raises :class:`Unreadable` on a disk error."""
    backup = _BackupFiles(directory, paths, remark)
    for path in sorted(backup.sizes):
        try:
            backup.read(path)
        except UnpackLimitError:
            too_large = Problem(OVER_LIMIT, f"{path} unpacks to more than {backup.budget.limit} bytes")
            return CompletenessResult("unknown", [*backup.problems, too_large], "it unpacks to more than the limit")
        except OSError as error:
            message = f"{error.filename or os.path.join(directory, path)}: {error.strerror or error}"
            raise Unreadable(message, remedy="Check the disk.") from None
    return backup.result()


class _BackupFiles:
    """One backup's files and the results of reading them so far."""

    def __init__(self, directory: str, paths: t.Iterable[str], remark: Remark) -> None:
        self._directory = directory
        self._remark = remark
        self.sizes = {path: _read_size(self._place(path)) for path in paths}
        self.budget = UnpackBudget(UNPACKED_BASE + UNPACKED_RATIO * sum(self.sizes.values()))
        self.problems: list[Problem] = []
        series = split_files.find_file_series({path for path in self.sizes if not self._is_sidecar(path)})
        self._series = {one.paths[0]: one for one in series}
        self._later_parts = _find_later_parts(series)
        self._data_files = sstable.group_data_files(self.sizes)
        self._read_as_parts: set[str] = set()
        self._kinds: set[str] = set()
        self._not_checked: set[str] = set()

    def read(self, path: str) -> None:
        """Read one file. The first part of a split archive must be read before the other parts."""
        table = path.rpartition("-")[0]
        if f"{table}-{sstable.CONTENTS}" in self.sizes or f"{table}-{_DIGEST}" in self.sizes:
            self._read_component(path, table)
        elif self._data_files and posixpath.basename(path) == sstable.MANIFEST:
            self._read_manifest(path)
        elif path not in self._read_as_parts:
            self._read_file(path)

    def result(self) -> CompletenessResult:
        reasons = sorted(self._not_checked) if self._kinds else [archive_reader.UNKNOWN_FORMAT]
        if reasons and not self.problems:
            return CompletenessResult("unknown", [], ", and ".join(reasons))
        return CompletenessResult("+".join(sorted(self._kinds)) or "unknown", self.problems)

    def _read_component(self, path: str, table: str) -> None:
        """Read an SSTable component. It is not treated as an archive, even if its data starts like a zstd file."""
        self._kinds.add("snapshot")
        self.problems.extend(_check_sstable(self._directory, path, self.sizes))
        for component in (sstable.CONTENTS, _DIGEST, sstable.DATA):
            if f"{table}-{component}" not in self.sizes:
                self._not_checked.add(f"a table of Cassandra has no {component}")

    def _read_manifest(self, path: str) -> None:
        """Compare a table's SSTables with its ``manifest.json``. Another program's manifest is an ordinary file."""
        with open(self._place(path), "rb") as file:
            listed = sstable.parse_manifest(file.read(sstable.LONGEST_MANIFEST + 1))
        present = self._data_files.get(posixpath.dirname(path), set())
        if listed is None and not present:
            self._read_file(path)
        elif listed is None:
            self._not_checked.add(UNREADABLE_MANIFEST)
        elif missing := listed - present:
            if LACKS_SSTABLES not in self._not_checked:
                self._remark(f"The snapshot may be incomplete: it lacks {len(missing)} of the SSTables in {path}.")
            self._not_checked.add(LACKS_SSTABLES)
        elif present != listed:
            self._not_checked.add(UNLISTED_SSTABLES)

    def _read_file(self, path: str) -> None:
        if gap := self._gap(path):
            self.problems.append(Problem("TRUNCATED", f"{path} is part of a split file, and {gap}"))
            self._read_as_parts.update(self._series[path].paths if path in self._series else ())
            return
        with open(self._place(path), "rb") as file:
            reading = archive_reader.check_archive(file, self.budget)
        name = path
        if reading.damage and (later := self._continuation(path)):
            reading = self._read_joined([path, *later])
            name = f"{path} with its parts up to {later[-1]}"
        if reading.kind:
            self._kinds.add("archive")
        if reading.damage:
            message = f"{name} is not a complete {reading.kind} file: {reading.damage}"
            self.problems.append(Problem("TRUNCATED", message))
        elif reading.not_checked and (reading.kind or not self._is_note(path)):
            self._not_checked.add(reading.not_checked)
        if reading.not_checked == archive_reader.OTHER_BYTES:
            self._remark(f"{posixpath.basename(path)}: the {reading.kind} data is complete, but extra bytes follow it.")

    def _gap(self, path: str) -> str:
        """Describe any missing parts if this is the first remaining part of a split file, in any format."""
        series = self._series.get(path)
        if path.endswith(".zip"):
            is_alone = f"{path[:-2]}01" not in self.sizes and not archive_reader.detect_archive_format(self._head(path))
            return "the parts before it are missing" if is_alone and self._parts_before(path) else ""
        if not series:
            return ""
        if gap := series.describe_gap():
            return gap if series.is_split(self.sizes, self._head) else ""
        if not series.final:
            return ""
        needed = self._parts_before(series.final)
        if needed is None:
            return f"its last part {series.final} is truncated"
        return f"the part after {series.paths[-2]} is missing" if needed > len(series.by_number) else ""

    def _parts_before(self, final: str) -> int | None:
        with open(self._place(final), "rb") as file:
            file.seek(max(0, self.sizes[final] - split_files.ZIP_TAIL))
            return split_files.count_earlier_zip_parts(file.read())

    def _continuation(self, path: str) -> list[str]:
        """Return a split archive's later parts. Numbered files that all have archive headers are not parts."""
        later = self._later_parts.get(path, [])
        return [] if all(archive_reader.detect_archive_format(self._head(part)) for part in later) else later

    def _read_joined(self, parts: t.Sequence[str]) -> ArchiveResult:
        self._read_as_parts.update(parts)
        with io.BufferedReader(JoinedFile([self._place(part) for part in parts]), SIP) as file:
            return archive_reader.check_archive(file, self.budget)

    def _is_note(self, path: str) -> bool:
        """Return whether a file is only metadata: a checksum file, a signature, an empty log or a short text file."""
        if not self.sizes[path] and sidecar_files.is_log(path):
            return True
        is_short = 0 < self.sizes[path] <= sidecar_files.LARGEST_NOTE
        return self._is_sidecar(path) or (is_short and not _NOT_IN_TEXT.search(self._head(path)))

    def _is_sidecar(self, path: str) -> bool:
        return sidecar_files.is_sidecar(posixpath.basename(path), self.sizes[path])

    def _head(self, path: str) -> bytes:
        with open(self._place(path), "rb") as file:
            return file.read(archive_reader.HEAD)

    def _place(self, path: str) -> str:
        return os.path.join(self._directory, path)


def _find_later_parts(series: t.Iterable[split_files.FileSeries]) -> dict[str, list[str]]:
    """Map the first part of each apparent split file to its later parts, in order.

    Each list stops at the first missing part, because a plain tar has no checksum that would reveal the gap.
    """
    found = {}
    for _stem, parts, _final in series:
        first = min(parts)
        if first <= 1:
            found[parts[first]] = [parts[number] for number in takewhile(parts.__contains__, count(first + 1))]
    return found


def _read_size(path: str) -> int:
    """Return a file's size, or 0 on error. Opening the file later will report the error."""
    try:
        return os.path.getsize(path)
    except OSError:
        return 0


def _check_sstable(directory: str, path: str, listed: t.Container[str]) -> t.Iterator[Problem]:
    """Yield the SSTable problems revealed by one component file.

    ``TOC.txt`` shows which essential components this SSTable has. It may also list index files that never existed.
    ``Digest.crc32`` contains the data file's CRC.
    """
    table, _dash, component = path.rpartition("-")
    data = f"{table}-{sstable.DATA}"
    if not table or component not in (sstable.CONTENTS, _DIGEST):
        return
    with open(os.path.join(directory, path), "rb") as file:
        content = file.read(sstable.LONGEST_CONTENTS + 1)
    if component == sstable.CONTENTS and len(content) > sstable.LONGEST_CONTENTS:
        yield Problem("BAD_CONTENTS", f"{path} is larger than any table of contents that Cassandra writes")
    elif component == sstable.CONTENTS:
        for needed in sorted(set(sstable.parse_toc(content)).intersection(sstable.ESSENTIAL)):
            if f"{table}-{needed}" not in listed:
                yield Problem("COMPONENT_MISSING", f"{table}-{needed} is missing")
    elif data in listed:
        checksum = 0
        for piece in read_in_chunks(os.path.join(directory, data)):
            checksum = zlib.crc32(piece, checksum)
        if content.strip() != b"%d" % checksum:
            yield Problem("TRUNCATED", f"{data} does not match the digest written by Cassandra")
