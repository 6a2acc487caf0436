# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Copies the files of a database that may be running, verifies such a copy, and deletes it. Raises OSError."""

from __future__ import annotations

import contextlib
import errno
import hashlib
import os
import re
import shutil
import stat
import typing as t

from ..._base.filesystem.atomic_write import sync_directory, write_atomic, write_json
from ..._base.filesystem.disk import read_free_space, read_in_chunks, sync_tree
from ..._cluster.database.kept_copies import CHECKSUMS, DATABASE, INCOMPLETE, MANIFEST, SCHEMA, KeptCopy

#: A file of an SSTable, such as nb-1-big-Data.db. Cassandra never changes it once it has written nb-1-big-TOC.txt.
_OF_SSTABLE = re.compile(r"(.+)-\w+\.db")
#: Cassandra writes it through a memory map, which changes neither its size nor its time.
_COMMIT_LOG = re.compile(r"CommitLog-.+\.log")
#: A file that has data of Cassandra
_WITH_DATA = re.compile(rf"{_COMMIT_LOG.pattern}|.+-Data\.db")
#: The most passes over a database whose files keep coming and going
_PASSES = 5
#: How much of its disk a copy leaves free. Below 15 %, the kubelet deletes images and evicts pods.
_FREE_PERCENT = 16
#: A copy of less than this share of its disk makes no difference to the kubelet.
_NEGLIGIBLE = 0.001
UNSETTLED = "its files kept changing while they were copied"


class DatabaseFile(t.NamedTuple):
    """A file of the database."""

    device: int
    inode: int
    size: int
    modified: int
    #: a hard link to it is as good as a copy
    is_final: bool
    path: str

    @property
    def identity(self) -> tuple[int, ...]:
        """What all hard links to it share, such as those of snapshots."""
        return self.device, self.inode, self.size, self.modified


def list_database_files(top: str) -> dict[str, DatabaseFile]:
    """Return the files below a directory by their relative paths. Symbolic links and mounts are followed."""
    return dict(_walk_directory(top, "", frozenset()))


def _walk_directory(top: str, below: str, above: frozenset[tuple[int, int]]) -> t.Iterator[tuple[str, DatabaseFile]]:
    """Yield the files of a directory. ``above`` has the directories that lead to it, to which a link may go back."""
    directory = os.path.join(top, below)
    try:
        found = os.stat(directory)
        names = set(os.listdir(directory))
    except FileNotFoundError:
        return
    identity = (found.st_dev, found.st_ino)
    if identity in above:
        return
    for name in sorted(names):
        path = os.path.join(directory, name)
        try:
            found = os.stat(path)
        except FileNotFoundError:
            continue
        if stat.S_ISDIR(found.st_mode):
            yield from _walk_directory(top, os.path.join(below, name), above | {identity})
        elif stat.S_ISREG(found.st_mode):
            sstable = _OF_SSTABLE.fullmatch(name)
            is_final = sstable is not None and f"{sstable[1]}-TOC.txt" in names and not os.path.islink(path)
            yield (
                os.path.join(below, name),
                DatabaseFile(found.st_dev, found.st_ino, found.st_size, found.st_mtime_ns, is_final, path),
            )


def has_database_data(files: t.Iterable[str]) -> bool:
    """Return whether these are the files of a database, and not only its logs or settings."""
    return any(_WITH_DATA.fullmatch(os.path.basename(name)) for name in files)


def require_free_space(files: t.Mapping[str, DatabaseFile], place: str, may_link: bool, may_write: bool = True) -> None:
    """Raise ENOSPC unless the files fit into a directory, which may not exist yet, and leave the kubelet enough.

    :param may_write: without it, links are not tried, and are assumed to work within a file system
    """
    existing = place
    while not os.path.isdir(existing):
        existing = os.path.dirname(existing)
    device = os.stat(existing).st_dev
    linkable = {file for file in files.values() if may_link and file.is_final and file.device == device}
    has_links = True
    if may_write:
        has_links, linkable = _try_links(linkable, place)
    others = [file for file in files.values() if file not in linkable]
    copied = _count_bytes(others) if has_links else sum(file.size for file in others)

    disk = os.statvfs(existing)
    capacity = disk.f_blocks * disk.f_frsize
    reserve = copied if copied < capacity * _NEGLIGIBLE else capacity * _FREE_PERCENT // 100
    free = read_free_space(existing)
    if free is not None and free < copied + reserve:
        why = (
            f"the copy needs {copied} bytes and must leave {reserve} bytes for Kubernetes, but only {free} bytes "
            "are free"
        )
        raise OSError(errno.ENOSPC, why)


def _try_links(files: t.Iterable[DatabaseFile], place: str) -> tuple[bool, set[DatabaseFile]]:
    """Return whether hard links work within a place, and which files can be linked to it. A bind mount forbids that."""
    work = os.path.join(place, INCOMPLETE)
    os.makedirs(work, 0o700)
    try:
        own = os.path.join(work, "own")
        write_atomic(own, b"")
        linked = {file for number, file in enumerate(files) if _try_hard_link(file.path, f"{own}.{number}")}
        return _try_hard_link(own, f"{own}.link"), linked
    finally:
        delete_incomplete_copy(place)


def _count_bytes(files: t.Iterable[DatabaseFile]) -> int:
    """Return the size of files. One with several names counts once."""
    return sum({file.identity: file.size for file in files}.values())


def copy_database(wanted: KeptCopy, may_link: bool) -> KeptCopy:
    """Copy ``wanted.source`` to ``wanted.path``, which only exists once the copy is complete and on the disk."""
    place = os.path.dirname(wanted.path)
    work = os.path.join(place, INCOMPLETE)
    try:
        os.mkdir(work, 0o700)
        taken = _CopyInProgress(wanted.source, os.path.join(work, DATABASE), may_link)
        has_settled = taken.take_all()
        made = wanted._replace(
            bytes=_count_bytes(taken.files.values()),
            linked=sum(taken.is_linked.values()),
            notes=wanted.notes if has_settled else (*wanted.notes, UNSETTLED),
        )
        write_atomic(os.path.join(work, CHECKSUMS), b"".join(taken.lines[name] for name in sorted(taken.lines)))
        sync_tree(work)
        write_manifest(made, work)
        os.rename(work, made.path)
    except OSError:
        with contextlib.suppress(OSError):
            delete_incomplete_copy(place)
        raise
    sync_directory(place)
    sync_directory(os.path.dirname(place))
    return made


def write_manifest(copy: KeptCopy, directory: str) -> None:
    """Write what is known about a copy. Its path is left out, because people may move it."""
    manifest = {name: value for name, value in copy._asdict().items() if name != "path"}
    write_json(os.path.join(directory, MANIFEST), dict(manifest, schema=SCHEMA))


class _CopyInProgress:
    """The files of a copy that is being made."""

    def __init__(self, source: str, target: str, may_link: bool) -> None:
        self._source = source
        self._target = target
        self._may_link = may_link
        self.files: dict[str, DatabaseFile] = {}
        self.lines: dict[str, bytes] = {}
        self.is_linked: dict[str, bool] = {}
        #: the name under which a file was taken last, by its identity
        self._names: dict[tuple[int, ...], str] = {}

    def take_all(self) -> bool:
        """Take the files, and return whether they are those that the database had at one time.

        A flush or a compaction moves data to a new file and then deletes the old one. So passes are repeated until
        no file came or went during one. The first never counts: it is long, and the commit log has grown meanwhile.
        """
        present = list_database_files(self._source)
        for number in range(_PASSES):
            before = present
            for name, file in before.items():
                if self.files.get(name) != file or _is_commit_log(name):
                    self._take(name, file)
            present = list_database_files(self._source)
            if number > 0 and set(before) == set(present):
                self._drop(set(self.files) - set(present))
                return True
        return False

    def _take(self, name: str, file: DatabaseFile) -> None:
        """Link or copy a file. If it has vanished, what an earlier pass took of it stays."""
        target = os.path.join(self._target, name)
        # Never written in place, because an earlier pass may have made a link to the live file.
        new = os.path.join(os.path.dirname(self._target), "next")
        try:
            is_linked = self._link_or_copy(file, new)
        except FileNotFoundError:
            return
        _sync(new)
        os.makedirs(os.path.dirname(target), exist_ok=True)
        # A rename does nothing if both names are links to the same file.
        with contextlib.suppress(FileNotFoundError):
            os.unlink(target)
        os.rename(new, target)
        self.files[name], self.lines[name] = file, _build_checksum_line(name, target)
        self.is_linked[name] = is_linked
        self._names[file.identity] = name

    def _link_or_copy(self, file: DatabaseFile, target: str) -> bool:
        """Take a file in the way that needs the least space. Return whether the result is a link to the live file."""
        if self._may_link and file.is_final and _try_hard_link(file.path, target):
            return True
        twin = self._names.get(file.identity, "")
        is_taken = bool(twin) and self.files[twin].identity == file.identity and not _is_commit_log(file.path)
        if is_taken and _try_hard_link(os.path.join(self._target, twin), target):
            return self.is_linked[twin]
        _copy_file(file.path, target, file)
        return False

    def _drop(self, names: t.Iterable[str]) -> None:
        """Leave out the files that the database has replaced by others."""
        for name in names:
            os.unlink(os.path.join(self._target, name))
            del self.files[name], self.lines[name], self.is_linked[name]


def _is_commit_log(path: str) -> bool:
    return bool(_COMMIT_LOG.fullmatch(os.path.basename(path)))


def _try_hard_link(source: str, target: str) -> bool:
    """Return whether a hard link was made. Its mode and owner stay, because they are also those of the live file."""
    try:
        os.link(source, target)
    except OSError:
        return False
    return True


def _copy_file(source: str, target: str, file: DatabaseFile) -> None:
    with open(source, "rb") as reading, open(target, "xb") as copy:
        os.fchmod(copy.fileno(), 0o600)
        shutil.copyfileobj(reading, copy)
    # When it starts, Cassandra compares the times of files with its log of an unfinished compaction.
    os.utime(target, ns=(file.modified, file.modified))


def _sync(path: str) -> None:
    with open(path, "rb") as file:
        os.fsync(file.fileno())


def _build_checksum_line(name: str, path: str) -> bytes:
    """Return the line for a file of the database, as ``sha256sum`` writes it in the directory of a copy."""
    checksum = hashlib.sha256()
    for piece in read_in_chunks(path):
        checksum.update(piece)
    plain = os.fsencode(os.path.join(DATABASE, name))
    escaped = plain.replace(b"\\", b"\\\\").replace(b"\n", b"\\n")
    return b"%s%s  %s\n" % (b"" if escaped == plain else b"\\", checksum.hexdigest().encode(), escaped)


def _read_checksums(copy: KeptCopy) -> set[bytes]:
    with open(os.path.join(copy.path, CHECKSUMS), "rb") as file:
        return set(file)


def is_intact(copy: KeptCopy) -> bool:
    """Return whether a copy has all its files, with their checksums."""
    top = os.path.join(copy.path, DATABASE)
    try:
        return _read_checksums(copy) <= {
            _build_checksum_line(name, os.path.join(top, name)) for name in list_database_files(top)
        }
    except OSError:
        return False


def has_current_files(copy: KeptCopy, files: t.Iterable[str]) -> bool:
    """Return whether a copy has these files of its source as they are now."""
    try:
        checksums = _read_checksums(copy)
        return all(_build_checksum_line(name, os.path.join(copy.source, name)) in checksums for name in files)
    except OSError:
        return False


def delete_copy(copy: KeptCopy) -> None:
    """Delete a copy. If that is interrupted, what is left is not listed."""
    place = os.path.dirname(copy.path)
    os.rename(copy.path, os.path.join(place, INCOMPLETE))
    delete_incomplete_copy(place)


def delete_incomplete_copy(place: str) -> None:
    """Delete what a killed run has left."""
    with contextlib.suppress(FileNotFoundError):
        shutil.rmtree(os.path.join(place, INCOMPLETE))
