# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Copies the files of a database that may be running, and verifies or deletes copies. Raises OSError on failure."""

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

#: Matches an SSTable file, such as nb-1-big-Data.db. It is immutable once Cassandra has written nb-1-big-TOC.txt.
_OF_SSTABLE = re.compile(r"(.+)-\w+\.db")
#: Cassandra writes the commit log through a memory map, so writes change neither its size nor its timestamp.
_COMMIT_LOG = re.compile(r"CommitLog-.+\.log")
#: Matches files that contain Cassandra data
_WITH_DATA = re.compile(rf"{_COMMIT_LOG.pattern}|.+-Data\.db")
#: The maximum number of passes over a database whose files keep being added or removed
_PASSES = 5
#: The percentage of the disk that a copy must leave free. Below 15 %, the kubelet deletes images and evicts pods.
_FREE_PERCENT = 16
#: A copy smaller than this fraction of the disk makes no difference to the kubelet.
_NEGLIGIBLE = 0.001
UNSETTLED = "its files kept changing while they were copied"


class DatabaseFile(t.NamedTuple):
    """A database file."""

    device: int
    inode: int
    size: int
    modified: int
    #: the file will not change again, so a hard link is as good as a copy
    is_final: bool
    path: str

    @property
    def identity(self) -> tuple[int, ...]:
        """The attributes shared by all hard links to this file, such as links in snapshots."""
        return self.device, self.inode, self.size, self.modified


def list_database_files(top: str) -> dict[str, DatabaseFile]:
    """Return the files under a directory, keyed by relative path. Symbolic links and mounts are followed."""
    return dict(_walk_directory(top, "", frozenset()))


def _walk_directory(top: str, below: str, above: frozenset[tuple[int, int]]) -> t.Iterator[tuple[str, DatabaseFile]]:
    """Yield a directory's files recursively. ``above`` identifies its ancestors, to detect symbolic link loops."""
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
    """Return whether these files include database data rather than only logs or settings."""
    return any(_WITH_DATA.fullmatch(os.path.basename(name)) for name in files)


def require_free_space(files: t.Mapping[str, DatabaseFile], place: str, may_link: bool, may_write: bool = True) -> None:
    """Raise ENOSPC unless the files fit in ``place`` and leave enough free space for the kubelet.

    :param place: the destination directory, which may not exist yet
    :param may_write: if False, hard links are not tested and are assumed to work within a file system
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
    """Return whether hard links work within ``place``, and which files can be linked into it.

    Links cannot cross a bind mount, even on the same file system.
    """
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
    """Return the total size of the files, counting hard links to the same file only once."""
    return sum({file.identity: file.size for file in files}.values())


def copy_database(wanted: KeptCopy, may_link: bool) -> KeptCopy:
    """Copy ``wanted.source`` to ``wanted.path``, which appears only once the copy is complete and synced to disk."""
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
    """Write a copy's manifest. The path is omitted because operators may move the copy."""
    manifest = {name: value for name, value in copy._asdict().items() if name != "path"}
    write_json(os.path.join(directory, MANIFEST), dict(manifest, schema=SCHEMA))


class _CopyInProgress:
    """Tracks the files in a copy while it is being made."""

    def __init__(self, source: str, target: str, may_link: bool) -> None:
        self._source = source
        self._target = target
        self._may_link = may_link
        self.files: dict[str, DatabaseFile] = {}
        self.lines: dict[str, bytes] = {}
        self.is_linked: dict[str, bool] = {}
        #: file identity -> the name under which the file was last copied
        self._names: dict[tuple[int, ...], str] = {}

    def take_all(self) -> bool:
        """Copy all files, and return whether the copy represents the database at a single point in time.

        A flush or compaction writes data to a new file and then deletes the old file, so passes are repeated until one
        finishes with no files added or removed. At least two passes are made, because the commit log grows during the
        long first pass.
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
        """Link or copy a file. If the file has disappeared, keep the version from an earlier pass."""
        target = os.path.join(self._target, name)
        # Never write the target in place, because an earlier pass may have linked it to the live file.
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
        """Link or copy a file, whichever uses less space. Return whether the result is a link to the live file."""
        if self._may_link and file.is_final and _try_hard_link(file.path, target):
            return True
        twin = self._names.get(file.identity, "")
        is_taken = bool(twin) and self.files[twin].identity == file.identity and not _is_commit_log(file.path)
        if is_taken and _try_hard_link(os.path.join(self._target, twin), target):
            return self.is_linked[twin]
        _copy_file(file.path, target, file)
        return False

    def _drop(self, names: t.Iterable[str]) -> None:
        """Remove files from the copy that the database has since replaced."""
        for name in names:
            os.unlink(os.path.join(self._target, name))
            del self.files[name], self.lines[name], self.is_linked[name]


def _is_commit_log(path: str) -> bool:
    return bool(_COMMIT_LOG.fullmatch(os.path.basename(path)))


def _try_hard_link(source: str, target: str) -> bool:
    """Create a hard link and return whether it succeeded. The live file's mode and owner are left unchanged."""
    try:
        os.link(source, target)
    except OSError:
        return False
    return True


def _copy_file(source: str, target: str, file: DatabaseFile) -> None:
    with open(source, "rb") as reading, open(target, "xb") as copy:
        os.fchmod(copy.fileno(), 0o600)
        shutil.copyfileobj(reading, copy)
    # At startup, Cassandra compares file timestamps with the log of any unfinished compaction.
    os.utime(target, ns=(file.modified, file.modified))


def _sync(path: str) -> None:
    with open(path, "rb") as file:
        os.fsync(file.fileno())


def _build_checksum_line(name: str, path: str) -> bytes:
    """Return a database file's checksum line, as ``sha256sum`` would print it from the copy's directory."""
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
    """Return whether all of a copy's files are present and match their checksums."""
    top = os.path.join(copy.path, DATABASE)
    try:
        return _read_checksums(copy) <= {
            _build_checksum_line(name, os.path.join(top, name)) for name in list_database_files(top)
        }
    except OSError:
        return False


def has_current_files(copy: KeptCopy, files: t.Iterable[str]) -> bool:
    """Return whether a copy contains the current contents of these source files."""
    try:
        checksums = _read_checksums(copy)
        return all(_build_checksum_line(name, os.path.join(copy.source, name)) in checksums for name in files)
    except OSError:
        return False


def delete_copy(copy: KeptCopy) -> None:
    """Delete a copy. It is renamed first, so that a partly deleted copy is never listed."""
    place = os.path.dirname(copy.path)
    os.rename(copy.path, os.path.join(place, INCOMPLETE))
    delete_incomplete_copy(place)


def delete_incomplete_copy(place: str) -> None:
    """Delete any incomplete copy left by a killed run."""
    with contextlib.suppress(FileNotFoundError):
        shutil.rmtree(os.path.join(place, INCOMPLETE))
