# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The files that a manifest lists, and the facts that follow from them. No side effects."""

from __future__ import annotations

import hashlib
import itertools
import marshal
import operator
import typing as t

from ..archives import sstable
from ..archives.sidecar_files import is_log, is_sidecar
from .manifest_entries import FileEntry, hash_file_listing

_read_columns = operator.itemgetter("path", "size", "mtime", "sha256")


def mark_data_files(paths: t.Sequence[str], is_core: t.Sequence[bool]) -> t.Sequence[bool]:
    """Return, for each of a backup's files, whether it counts as data. Only data files date a backup.

    A snapshot's data is its SSTable components. In any other backup, it is every file that is not a log or a sidecar.
    A backup without such a file is all data.

    :param is_core: for each file, whether it is not a checksum file, a signature or a completion marker
    """
    if sstable.is_snapshot(paths):
        return sstable.mark_components(paths)
    is_data = [core and not is_log(path) for path, core in zip(paths, is_core)]
    return is_data if any(is_data) else [True] * len(paths)


def count_parts(data_files: t.Sequence[str]) -> int:
    """Return the number of a backup's data files, or 0 for a snapshot, in which compaction changes that number."""
    return 0 if sstable.is_snapshot(data_files) else len(data_files)


def find_writing_period(paths: t.Iterable[str], mtimes: t.Iterable[float]) -> tuple[float, float] | None:
    """Return when the first and last of a backup's data files were written, by the source's clock.

    Return None if the source reports no times.
    """
    times = list(filter(None, mtimes))
    if not times:
        return None
    # Cassandra tables may keep their original timestamps, from long before the snapshot.
    return (max(times) if sstable.is_snapshot(paths) else min(times)), max(times)


class FileList(t.Sequence[FileEntry]):
    """A backup's files, packed into one string of bytes.

    A store can list a million files, and most decisions need only the totals. The totals are therefore computed once,
    and every iteration unpacks the entries again.

    :param files: the fields of each :class:`FileEntry`, as in ``manifest.json``
    """

    def __init__(self, files: t.Sequence[t.Mapping[str, t.Any]]) -> None:
        paths, sizes, mtimes, hashes = zip(*map(_read_columns, files)) if files else ((), (), (), ())
        is_core = [not is_sidecar(path.rpartition("/")[2], size) for path, size in zip(paths, sizes)]
        # These bytes never leave the process.
        self._packed = marshal.dumps((paths, sizes, mtimes, hashes, is_core))
        self._count = len(paths)
        self.has_repeated_path = len(set(paths)) < len(paths)
        self.bytes: int = sum(sizes)
        self.digest = hash_file_listing(zip(paths, hashes))
        #: The number of files other than checksum files and signatures
        self.core_count = sum(is_core)
        identifying = itertools.compress(hashes, is_core) if self.core_count else hashes
        #: The same for backups with equal content, regardless of names and of checksum files, which may arrive later.
        self.content = hashlib.sha256("".join(sorted(identifying)).encode()).hexdigest()
        is_data = mark_data_files(paths, is_core)
        self.period = find_writing_period(paths, itertools.compress(mtimes, is_data))
        self.part_count = count_parts(list(itertools.compress(paths, is_data)))
        self.oldest_mtime: int = min(mtimes, default=0)
        self.newest_mtime: int = max(mtimes, default=0)

    @classmethod
    def of(cls, files: t.Iterable[FileEntry]) -> FileList:
        return cls([vars(file) for file in files])

    def list_rows(self) -> list[dict[str, t.Any]]:
        """Return the files as ``manifest.json`` lists them."""
        rows = zip(*marshal.loads(self._packed)[:4])
        return [{"path": path, "size": size, "mtime": mtime, "sha256": sha256} for path, size, mtime, sha256 in rows]

    def map_core_hashes(self) -> dict[str, str]:
        """Map the path of each file, except checksum files and signatures, to its SHA-256."""
        paths, _sizes, _mtimes, hashes, is_core = marshal.loads(self._packed)
        return dict(itertools.compress(zip(paths, hashes), is_core))

    def list_newest_core_hashes(self, count: int) -> list[str]:
        _paths, _sizes, mtimes, hashes, is_core = marshal.loads(self._packed)
        return [sha256 for _mtime, sha256 in sorted(itertools.compress(zip(mtimes, hashes), is_core))[-count:]]

    def __iter__(self) -> t.Iterator[FileEntry]:
        return map(FileEntry, *marshal.loads(self._packed)[:4])

    def __getitem__(self, index: t.Any) -> t.Any:
        return tuple(self)[index]

    def __len__(self) -> int:
        return self._count

    def __eq__(self, other: object) -> bool:
        return isinstance(other, FileList) and self.list_rows() == other.list_rows()

    def __hash__(self) -> int:
        return hash(self.digest)
