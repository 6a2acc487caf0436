# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Groups a source's files into backups and finds their defects, without assuming particular names or formats.

A backup may be a file, a directory, several files, or one directory per node.
"""

from __future__ import annotations

import collections
import contextlib
import itertools
import posixpath
import stat
import time
import typing as t
from dataclasses import dataclass, field

from .._base.errors import DsmError, Refused
from .._base.parsers.json_documents import hash_json
from .._base.problems import UNCHECKED, Problem
from .._sftp.endpoint import ReadSession, ReconnectingLink, TransferEndpoint, TransferFile, build_source_read_error
from .._sftp.sftp import FileAttributes, FilePiece
from .._store.archives import sidecar_files, sstable
from .._store.backups import suspects
from .._store.backups.file_list import mark_data_files
from .._store.backups.manifest import check_relative_path
from .glob import WILD, Glob, GlobMatch
from .screening import merged_backups

#: Limits on a backup's directory depth and entry count, so that a delivery cannot keep the store busy forever
DEEPEST, MOST_ENTRIES = 64, 1_000_000
#: Number of leading bytes needed to identify a file's format
HEAD = 512
OVER_LIMIT_REMEDY = (
    "DSM does not create backups like this. Find out where it came from and delete it at the source. To store it "
    "without a completeness check, override UNPACKS_TOO_LARGE."
)
#: Fixes for defects that hide part of a backup, for other defects, and for defects that can be overridden
UNSEEN = {
    "BAD_NAME": "Rename it at the source.",
    "EMPTY_DIRECTORY": "Check the backup job in DSM. If this is not a backup, exclude its name.",
    "NOT_A_FILE": "Exclude its name with dsm_backup_exclude.",
    "SOURCE_UNREADABLE": "Allow the source's user to list the delivered directories and read their files.",
    "SYMLINK_OUTSIDE": "Remove the link at the source.",
    "TOO_DEEP": "DSM does not create backups like this. Find out where it came from and delete it at the source.",
    "TOO_MANY_FILES": (
        "DSM does not create backups like this. Find out where it came from and delete it at the source."
    ),
}
_HARD = {
    **UNSEEN,
    "GROWING": "Rerun when the delivery is complete.",
    "LISTED_TWICE": (
        "In a bucket, rename one of the keys that differ only in slashes, or the object that has the same name as "
        "a folder. On a host, check the directory and the SFTP server, because a file system should never list a "
        "name twice."
    ),
    "SOURCE_CHANGED": "Make sure that the cluster does not delete backups before they are transferred.",
    "SOURCE_HASH": "Recompute the hash at the source and correct the sources option.",
    "TOO_LARGE": (
        "Check the file: it may be sparse, or it may not be a backup. Otherwise, enlarge the store's file system."
    ),
    "ZERO_LENGTH": "Check the backup job and its target disk, then delete the empty backup at the source.",
}
_SOFT = {
    "EMPTY_PART": "If the directory is meant to be empty, override EMPTY_PART.",
    "PARTS_MISSING": (
        "Find out which node did not deliver. Override PARTS_MISSING only if the delivered parts contain all the data."
    ),
    "STRAY_FILE": (
        "Narrow the source's path to exclude the stray entries. If they belong to the backup, override STRAY_FILE."
    ),
    "TOO_SMALL": (
        "If it is not a backup, exclude its name (dsm_backup_exclude). If it is complete, override TOO_SMALL."
    ),
    "UNFINISHED_PART": "Complete or repeat the delivery. If the name is intentional, override UNFINISHED_PART.",
    "UNPACKS_TOO_LARGE": OVER_LIMIT_REMEDY,
    "ZERO_LENGTH_PART": (
        "Check whether the backup job was interrupted. If the file is meant to be empty, add its name to "
        "dsm_backup_exclude, or override ZERO_LENGTH_PART for one run."
    ),
}


@dataclass(eq=False)
class Source:
    """An entry in the ``sources`` option, and the connection to it."""

    endpoint: TransferEndpoint
    path: str
    layout: str = "single"
    hashes: t.Mapping[str, str] = field(default_factory=dict)
    clock_skew: int | None = None
    exclude: tuple[str, ...] = sidecar_files.EXCLUDE
    shared_with_audit_log: bool = False
    #: see :class:`backup_owners.SourceNaming`. If it is empty, deliveries of other clusters stay at the source.
    named_for: frozenset[str] = frozenset()
    #: patterns for the files that may be empty inside a delivery, in addition to logs
    may_be_empty: tuple[str, ...] = ()

    def __post_init__(self) -> None:
        self.link = ReconnectingLink(self.endpoint)
        self.label = f"{self.endpoint.label}:{self.path}"
        #: the paths excluded by the last listing, each with its pattern
        self.excluded: dict[str, str] = {}
        #: the excluded paths that are audit log backups
        self.audit_logs: list[str] = []

    def deliveries(self, *only: str) -> list[Delivery]:
        """Return the backups currently at this source, optionally restricted to the names in ``only``."""
        return self._listed(only)

    def still_has(self, delivery: Delivery) -> bool:
        """Return whether a delivery is unchanged.

        Its siblings are listed only if it appears to have changed.
        """
        with contextlib.suppress(Refused):
            alone = self._listed([delivery.name], within=delivery.name)
            if [now.state for now in alone] == [delivery.state]:
                return True
        return [now.state for now in self.deliveries(delivery.name)] == [delivery.state]

    def _listed(self, only: t.Collection[str], within: str = "") -> list[Delivery]:
        def afresh() -> list[Delivery]:
            self.link.session.forget()
            return discover_deliveries(self.link.session, self, only, within)

        found = self.link.retry(afresh)
        if self.clock_skew is None:
            self.clock_skew = self.endpoint.clock_skew
        return found


def discover_deliveries(
    session: ReadSession, source: Source, only: t.Collection[str] = (), within: str = ""
) -> list[Delivery]:
    """Return a source's backups, oldest first, optionally restricted to the names in ``only``.

    :param within: restricts the search to this path, so that its siblings are not listed
    """
    glob = Glob(session, source.path, source.exclude, "" if source.layout == "together" else within)
    audit_logs = {match.path for match in glob.matches if _is_audit_log(match.path, source.path)}
    if not within:
        source.audit_logs = sorted(audit_logs)
        source.excluded = {**glob.excluded, **dict.fromkeys(source.audit_logs, "*audit*")}
    matches = [match for match in glob.matches if match.path not in audit_logs]
    groups = _group_by_delivery(source, matches)
    beside = _match_sidecars(matches, glob.sidecars)
    wanted = set(only or groups)
    found = [Delivery(session, source, name, groups[name], beside) for name in groups if name in wanted]
    return sorted(found, key=lambda delivery: (delivery.newest_data, delivery.name))


def _group_by_delivery(source: Source, matches: t.Iterable[GlobMatch]) -> dict[str, list[GlobMatch]]:
    """Group the matches into deliveries according to the source's layout, keyed by delivery name."""
    groups = collections.defaultdict(list)
    for match in matches:
        if source.layout == "together":
            groups[source.path].append(match)
        elif source.layout == "per_node" and not match.left:
            groups[posixpath.dirname(match.path)].append(match)
        elif not _is_sidecar(match):
            groups[match.path].append(match)
    return groups


def _match_sidecars(
    matches: t.Iterable[GlobMatch], sidecars: t.Mapping[str, dict[str, TransferFile]]
) -> dict[str, list[TransferFile]]:
    """Return each match's candidate sidecar files, keyed by path. ``sidecars`` is keyed by directory and name."""
    names = collections.defaultdict(list)
    for match in matches:
        if not _is_sidecar(match):
            directory, name = posixpath.split(match.path)
            names[directory].append(name)
    by_path = {}
    for directory, by_name in sidecars.items():
        for name, own in sidecar_files.match_sidecars_to_deliveries(by_name, names[directory]).items():
            by_path[posixpath.join(directory, name)] = [by_name[sidecar] for sidecar in own]
    return by_path


def _is_audit_log(path: str, pattern: str) -> bool:
    """Return whether a wildcard matched an audit log backup. Patterns that contain "audit" select them on purpose."""
    parts = zip(path.strip("/").split("/"), pattern.strip("/").split("/"))
    return any(suspects.is_audit_log(name) and "audit" not in part.lower() for name, part in parts)


def _is_sidecar(file: GlobMatch | TransferFile) -> bool:
    is_file = stat.S_IFMT(file.attributes.mode) not in (0, stat.S_IFDIR)
    return is_file and sidecar_files.is_sidecar(posixpath.basename(file.path), file.attributes.size)


class Delivery:
    """A backup at a source, in the state in which it was listed. ``name`` is its path at the source."""

    def __init__(
        self,
        session: ReadSession,
        source: Source,
        name: str,
        matches: list[GlobMatch],
        beside: t.Mapping[str, list[TransferFile]],
    ) -> None:
        self.source = source
        self.name = name
        self._session = session
        self._visited = 0
        self._directories: set[str] = set()
        self.listed = time.monotonic()
        self.items: list[TransferFile] = []
        self.reasons: list[Problem] = []
        self._collect(matches)
        self.items.sort(key=lambda item: item.path)
        self.size = sum(item.attributes.size for item in self.items)
        #: all files except checksum files and the like, which may be delivered or rewritten later than the rest
        self.core = [item for item in self.items if not _is_sidecar(item)]
        is_data = mark_data_files([item.path for item in self.core], [True] * len(self.core))
        #: the files that date it
        self.data = list(itertools.compress(self.core, is_data))
        #: checksum files and signatures next to it that may belong to it
        self.beside = sorted({sidecar for match in matches for sidecar in beside.get(match.path, ())} - set(self.items))
        times = [item.attributes.mtime for item in self.core] or [0]
        self.oldest = min(times)
        self.newest = max(times)
        self.newest_data = max((item.attributes.mtime for item in self.data), default=0)
        self.key = self.identity(self.core)
        #: changes whenever any file appears to have been written
        self.state = hash_json([self.key, [item.attributes.etag or item.attributes.changed_ns for item in self.core]])
        #: SHA-256 of the files that were hashed at the source, by their path there
        self.hashes = {item.source: source.hashes[item.source] for item in self.items if item.source in source.hashes}
        self.parts = self._count_nodes(matches) if source.layout == "per_node" else 1
        self._check_files()
        self.reasons += self.check_merged_backups()

    def identity(self, items: t.Iterable[TransferFile]) -> str:
        """Return a hash of the delivery's host and name, and of each given file's path, size and mtime."""
        files = [[item.path, item.attributes.size, item.attributes.mtime] for item in items]
        return hash_json({"host": self.source.endpoint.place, "name": self.name, "files": files})

    def check_merged_backups(self) -> list[Problem]:
        """Return a reason if this looks like several backups that the source path fails to separate."""
        if len(self.core) < 2:
            return []
        pattern = posixpath.dirname(self.source.path) if self.source.layout == "per_node" else self.source.path
        is_named_by_wildcard = self.source.layout != "together" and not WILD.isdisjoint(pattern)
        files = [
            merged_backups.DeliveredFile(item.path, item.attributes.size, item.attributes.mtime) for item in self.core
        ]
        return merged_backups.check_single_backup(self.name, files, is_named_by_wildcard)

    @property
    def is_archived(self) -> bool:
        """Whether any of its files is listed in a bucket storage class that cannot be read immediately."""
        return any(item.attributes.archived for item in self.items)

    def proves_archived(self) -> bool:
        """Return whether a read fails because the delivery is archived. Listings do not reveal every archive tier."""
        if not any(item.attributes.key for item in self.items):
            return False
        try:
            self.head()
        except DsmError as error:
            return error.code == "ARCHIVED"
        return False

    def head(self) -> bytes:
        """Read the first bytes of the delivery's largest file."""
        largest = max(self.items, key=lambda item: item.attributes.size)
        pieces = iter([FilePiece(largest.source, 0, min(HEAD, largest.attributes.size), listed=largest.attributes)])
        try:
            return b"".join(data for _piece, data in self.source.link.session.fetch(lambda _most: next(pieces, None)))
        except OSError as error:
            raise build_source_read_error(error) from None

    def refuse(self, code: str, message: str) -> None:
        """Add a reason to refuse this backup."""
        remedy = _HARD.get(code) or _SOFT[code]
        self.reasons.append(Problem(code, f"{message}.", remedy, risk=None if code in _HARD else UNCHECKED))

    def refuse_small(self, sizes: t.Mapping[str, int], largest: int) -> None:
        """Refuse the delivery if any of these paths is far smaller than its ``largest`` sibling."""
        for name in sidecar_files.list_too_small_files(sizes, largest):
            self.refuse("TOO_SMALL", f"{name} is only {sizes[name]} bytes; the largest in its directory is {largest}")

    def _collect(self, matches: list[GlobMatch]) -> None:
        # If the matches span several directories, use paths relative to the common parent to distinguish their files.
        common = posixpath.commonpath([posixpath.dirname(match.path) for match in matches])
        for path, left, attributes, why in matches:
            is_directory = stat.S_ISDIR(attributes.mode)
            self._base = path if is_directory and self.source.layout == "single" else common
            self._root = path if is_directory or left else posixpath.dirname(path)
            if why:
                self.refuse("SOURCE_UNREADABLE", f"{path!r} cannot be checked: {why}")
            else:
                self._visit(path, attributes)

    def _visit(self, path: str, attributes: FileAttributes) -> None:
        """Collect a regular file, a link to a file in the same backup, or a directory's contents."""
        self._visited += 1
        relative = posixpath.relpath(path, self._base)
        problem = check_relative_path(path.strip("/"))
        if self._visited >= MOST_ENTRIES:
            if self._visited == MOST_ENTRIES:
                self.refuse("TOO_MANY_FILES", f"{self._root} has {MOST_ENTRIES} or more entries")
        elif problem:
            self.refuse("BAD_NAME", f"{path!r}: its name {problem}")
        elif stat.S_ISREG(attributes.mode):
            self.items.append(TransferFile(path, relative, attributes))
        elif stat.S_ISLNK(attributes.mode):
            with contextlib.suppress(OSError):
                target = self._session.realpath(path)
                attributes = self._session.lstat(target)
                if stat.S_ISREG(attributes.mode) and target.startswith(f"{self._session.realpath(self._root)}/"):
                    self.items.append(TransferFile(target, relative, attributes))
                    return
            self.refuse("SYMLINK_OUTSIDE", f"{path} is a symbolic link that does not point to a file in this backup")
        elif not stat.S_ISDIR(attributes.mode):
            what = "a device, socket or pipe" if stat.S_IFMT(attributes.mode) else "of an unknown type"
            self.refuse("NOT_A_FILE", f"{path} is {what}")
        elif relative.count("/") >= DEEPEST:
            self.refuse("TOO_DEEP", f"{self._root} has more than {DEEPEST} directory levels")
        else:
            self._visit_directory(path)

    def _visit_directory(self, path: str) -> None:
        self._directories.add(path)
        system = tuple(pattern for pattern in self.source.exclude if pattern in sidecar_files.SYSTEM)
        unfinished = tuple(pattern for pattern in self.source.exclude if pattern in sidecar_files.UNFINISHED)
        try:
            entries = [
                entry
                for entry in self._session.listdir(path)
                if not sidecar_files.find_exclude_pattern(entry[0], system)
            ]
        except OSError as error:
            self.refuse("SOURCE_UNREADABLE", f"{path} cannot be listed: {error.strerror}")
            return
        if not entries:
            self.refuse("EMPTY_PART", f"the directory {path} is empty")
        for name, attributes in entries:
            if sidecar_files.find_exclude_pattern(name, unfinished):
                self.refuse("UNFINISHED_PART", f"{path}/{name} is named like an incomplete file")
            self._visit(f"{path}/{name}", attributes)

    def _count_nodes(self, matches: list[GlobMatch]) -> int:
        """Return how many nodes delivered their part, either as a directory or as a file.

        If both are present, only directories count. Otherwise, a marker file could mask a node's missing directory.
        """
        directories = [match.path for match in matches if stat.S_ISDIR(match.attributes.mode)]
        files = [match.path for match in matches if match.path not in directories and not _is_sidecar(match)]
        sizes: collections.Counter[str] = collections.Counter()
        for item in self.core:
            sizes[f"{self.name}/{item.path.split('/')[0]}"] += item.attributes.size
        self.refuse_small(sizes, max(sizes.values(), default=0))
        if directories and files:
            self.refuse(
                "STRAY_FILE",
                f"{self.name} contains both directories ({len(directories)}, starting with {directories[0]}) and "
                f"files ({len(files)}, starting with {files[0]}), but the nodes must deliver either directories or "
                "files",
            )
        return len(directories or files)

    def _check_files(self) -> None:
        for path, count in collections.Counter(item.path for item in self.items).most_common(1):
            if count > 1:
                self.refuse("LISTED_TWICE", f"{self.name} lists {path} more than once")
        for item in self.items:
            if item.source in self._directories:
                self.refuse("LISTED_TWICE", f"{item.source} is both a file and a directory")
        if not self.core and not any(reason.is_hard for reason in self.reasons):
            self.reasons.clear()
            self.refuse("EMPTY_DIRECTORY", f"{self.name} contains no files{' except checksums' if self.items else ''}")
        elif self.items and not self.size:
            self.refuse("ZERO_LENGTH", f"{self.name} has zero bytes")
        else:
            tables: dict[str, dict[str, int]] = collections.defaultdict(dict)
            for item in self.items:
                tables[item.source.rpartition("-")[0]][item.source] = item.attributes.size
            for path in self._list_unexpected_empty_files():
                if not self._is_listed_in_toc(path, tables[path.rpartition("-")[0]]):
                    self.refuse("ZERO_LENGTH_PART", f"{path} has zero bytes")

    def _list_unexpected_empty_files(self) -> list[str]:
        """Return the source paths of the empty files, except logs and excluded names that accompany real data."""
        empty = [item.source for item in self.core if not item.attributes.size]
        has_data = any(item.attributes.size and not sidecar_files.is_log(item.path) for item in self.core)
        if not has_data:
            return empty
        patterns = (sidecar_files.LOGS, *self.source.may_be_empty)
        return [path for path in empty if not sidecar_files.find_exclude_pattern(posixpath.basename(path), patterns)]

    def _is_listed_in_toc(self, path: str, table: t.Mapping[str, int]) -> bool:
        """Return whether an empty file is listed in its SSTable's TOC.

        The TOC's size usually settles this without reading it.
        """
        contents = sstable.find_toc_path(path)
        if contents not in table or sstable.toc_lists_all_files(contents, table):
            return contents in table
        try:
            return path.rpartition("-")[2] in sstable.parse_toc(self._session.read(contents, sstable.LONGEST_CONTENTS))
        except OSError:
            return False
