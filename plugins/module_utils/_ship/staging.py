# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Stages a backup: the store copies a published backup to the node that will restore it. The node needs only sshd."""

from __future__ import annotations

import contextlib
import hashlib
import os
import posixpath
import stat
import time
import typing as t
from dataclasses import asdict, replace
from pathlib import PurePosixPath

from .._base.errors import Refused, Unreadable
from .._base.filesystem.disk import read_in_chunks
from .._base.output.playbook_commands import build_command
from .._base.problems import Way
from .._sftp.endpoint import ReconnectingLink
from .._sftp.meter import TransferMeter
from .._sftp.sftp import FileAttributes, SftpSession
from .._store.backups.backup_result import build_backup_result
from .._store.backups.backup_status import list_distinct_backups
from .._store.backups.manifest import BACKUP_ID, Manifest, dump_manifest
from .._store.backups.manifest_entries import FileEntry, compute_tree_digest
from .._store.options import build_progress_logger
from .._store.store import ClusterStore
from . import arguments, staged_names
from .sources import DEEPEST

#: An unfinished copy is abandoned if it is unchanged for this many seconds, which exceeds any clock skew or pause.
_GRACE = 604800.0
_ELSEWHERE = "Use the absolute path of a directory that the user can write to and that no other process writes to."
_OTHER_ROUTE = "If the store needs another address or port, set dr_restore_push_address or dr_restore_push_port."


def find_newest_usable_backup(store: ClusterStore) -> str:
    """Return the newest backup whose last verification did not fail.

    A damaged event log may hide failures, and is refused.
    """
    store.ledger.require_intact()
    found = list_distinct_backups(entry for entry in store.entries() if entry.usable)
    if not found:
        remedy = Way("Ship one first", build_command("ship_backups"))
        raise Refused(f"{store.path} has no usable backup.", "NOT_PUBLISHED", remedy)
    return found[-1].id


def choose_backup(store: ClusterStore, wanted: str) -> str:
    """Resolve the ``id`` option to a backup ID."""
    return find_newest_usable_backup(store) if wanted == "newest" else wanted


def stage_backup(options: arguments.Options, write: bool) -> tuple[bool, dict[str, t.Any]]:
    """Copy a backup to a node unless it is already there. Return whether the node changed, and the module's results."""
    push = options["push"]
    fingerprint = (options["cluster"] or {}).get("fingerprint") or ""
    mistakes = [] if fingerprint or options["cluster_id"] else ["set cluster_id or cluster to select the cluster"]
    arguments.require_valid_options(
        options, {"push": push}, mistakes if push["host"] else [*mistakes, "push.host is empty"]
    )
    if why := arguments.check_absolute_path(push["path"]):
        raise Refused(f"The target directory {push['path']!r} cannot be used: it {why}.", "BAD_TARGET", _ELSEWHERE)
    store = ClusterStore.require(options["store"], cluster_id=options["cluster_id"] or "", fingerprint=fingerprint)
    backup_id = choose_backup(store, options["id"])
    with contextlib.closing(ReconnectingLink(arguments.build_endpoint(push, options))) as link, store.reading(
        backup_id
    ):
        copy = _StagedCopy(link, store, backup_id, options)
        # Without a lock, another run would delete this run's unfinished copy as a leftover.
        lock = store.staging(backup_id, f"{link.endpoint.place}:{copy.top}") if write else contextlib.nullcontext()
        try:
            with lock, copy.meter.timing(f"{backup_id} to {link.endpoint.label}", copy.manifest.bytes):
                changed = link.retry(lambda: copy.copy_to_node(write), attempts=5)
        except OSError as error:
            what = f"{link.endpoint.label}: {error.filename or copy.top}: {error.strerror}."
            raise Refused(what, "BAD_TARGET", _ELSEWHERE) from None
        except Refused as error:
            if error.code == "SSH_UNREACHABLE":
                raise Refused(error.message, error.code, [*error.ways, _OTHER_ROUTE]) from None
            raise
    staged = {**build_staged_result(copy.manifest, copy.target), "host": push["host"]}
    return changed, {"cluster_id": staged["cluster_id"], "staged": staged, **copy.meter.returns()}


def build_staged_result(manifest: Manifest, directory: str) -> dict[str, t.Any]:
    """Describe a backup's staged copy in a directory on the node, using the staged file names."""
    names = staged_names.build_safe_file_names(manifest)
    files = [replace(file, path=names[file.path]) for file in manifest.files]
    archive = files[0] if manifest.archive else None
    return {
        **build_backup_result(manifest),
        "files": [asdict(file) for file in files],
        "archive": archive.path if archive else None,
        "sha256": archive.sha256 if archive else compute_tree_digest(files),
        "directory": directory,
        "manifest_path": f"{directory}/manifest.json",
        "path": f"{directory}/data/{archive.path}" if archive else f"{directory}/data",
    }


def read_published_file(directory: str, backup_id: str, file: FileEntry) -> t.Iterator[bytes]:
    """Read a stored backup's file. Raises :class:`Unreadable` if it has changed since publication."""
    hasher = hashlib.sha256()
    with contextlib.suppress(OSError):
        for piece in read_in_chunks(os.path.join(directory, file.path)):
            hasher.update(piece)
            yield bytes(piece)
    if hasher.hexdigest() != file.sha256:
        what = f"The store's copy of {backup_id} is damaged: {file.path} does not match its recorded checksum."
        remedy = Way("Record the damage so that a failover will choose another backup", build_command("verify_backups"))
        raise Unreadable(what, "CORRUPT", remedy)


class _StagedCopy:
    """The copy of one backup on one node."""

    def __init__(self, link: ReconnectingLink, store: ClusterStore, backup_id: str, options: arguments.Options) -> None:
        self.link = link
        self.manifest = store.require_manifest(backup_id)
        self.data = store.data_path(backup_id)
        self.meter = TransferMeter(build_progress_logger("backup_ship"), options["rate_limit"])
        self.headroom = options["headroom"]
        self.top = posixpath.normpath(options["push"]["path"])
        self.target = f"{self.top}/{backup_id}"
        self.partial = f"{self.top}/.{backup_id}.incoming"
        self.document = dump_manifest(self.manifest)
        names = staged_names.build_safe_file_names(self.manifest)
        self.files = {f"data/{names[file.path]}": file for file in self.manifest.files}
        self.files["manifest.json"] = FileEntry("", len(self.document), 0, hashlib.sha256(self.document).hexdigest())
        self.directories = sorted({str(above) for path in self.files for above in PurePosixPath(path).parents} - {"."})

    def copy_to_node(self, write: bool) -> bool:
        """Copy the backup into a hidden directory and rename it. Return False if the node already has the backup.

        An unfinished copy is not resumed, because reading it back would take as long as sending it again.
        """
        self.sftp = t.cast(SftpSession, self.link.session)
        if self._is_complete(self.target) and all(map(self._is_right, self.files)):
            return False
        leftovers = dict(self._leftovers())
        if write:
            for path in leftovers:
                self._remove(path)
        down_to_top = [self.top]
        while down_to_top[0] != "/" and not self._exists(down_to_top[0]):
            down_to_top.insert(0, posixpath.dirname(down_to_top[0]))
        self._check_room(
            down_to_top[0], self.manifest.bytes * (1 + self.headroom) - (0 if write else sum(leftovers.values()))
        )
        if not write:
            return True
        for path in (
            *down_to_top[1:],
            self.partial,
            *(f"{self.partial}/{directory}" for directory in self.directories),
        ):
            self.sftp.mkdir(path)
        try:
            for path, file in self.files.items():
                self.sftp.write(f"{self.partial}/{path}", self._content(file) if file.path else [self.document])
        except (Unreadable, OSError):
            try:
                # SFTP has no status code for a full disk.
                self._check_room(self.top, 1 << 20)
            finally:
                self._remove(self.partial)
            raise
        # The lock only excludes runs of this store.
        if not self._is_complete(self.partial):
            what = f"Another process changed {self.link.endpoint.label}:{self.partial} during the transfer."
            raise Refused(
                what, "LOCKED", "Stop all other processes and stores that write to that directory, then rerun."
            )
        self._remove(self.target)
        self.sftp.rename(self.partial, self.target)
        return True

    def _content(self, file: FileEntry) -> t.Iterator[bytes]:
        """Read a stored backup's file within the rate limit."""
        for piece in read_published_file(self.data, self.manifest.id, file):
            self.meter.throttle.wait_for(len(piece))
            yield piece
            self.meter.count(len(piece))

    def _is_complete(self, top: str) -> bool:
        """Return whether a directory contains exactly the backup's files, with the expected sizes."""
        found = {
            path: attributes.size if stat.S_ISREG(attributes.mode) else None
            for path, attributes in self._tree(top)
            if path.split("/")[0] in ("data", "manifest.json") and path not in self.directories
        }
        return found == {path: file.size for path, file in self.files.items()}

    def _is_right(self, path: str) -> bool:
        hasher = hashlib.sha256()
        for data in self.sftp.stream(f"{self.target}/{path}", self.files[path].size):
            hasher.update(data)
        return hasher.hexdigest() == self.files[path].sha256

    def _leftovers(self) -> t.Iterator[tuple[str, int]]:
        """Yield unfinished copies left by killed runs, with their sizes.

        Copies of other backups are included only after :data:`_GRACE` has passed.
        """
        if not self._exists(self.top):
            return
        for name, attributes in self.sftp.listdir(self.top):
            path = f"{self.top}/{name}"
            backup_id = name[1 : -len(".incoming")]
            if name == f".{backup_id}.incoming" and BACKUP_ID.match(backup_id) and stat.S_ISDIR(attributes.mode):
                with contextlib.suppress(PermissionError):
                    inside = [attributes, *dict(self._tree(path)).values()]
                    if path == self.partial or max(entry.mtime for entry in inside) + _GRACE < time.time():
                        yield path, sum(entry.size for entry in inside)

    def _check_room(self, path: str, need: float) -> None:
        free, inodes = self.sftp.space(path) or (need, 0)
        if free < need or 0 < inodes < len(self.files):
            what = f"{self.link.endpoint.label}:{self.top} does not have enough space for {self.manifest.id}"
            remedy = "Delete previously staged backups, or use another directory."
            raise Refused(f"{what}: {need:.0f} bytes are needed, {free} are free.", "NODE_FULL", remedy)

    def _exists(self, path: str) -> bool:
        with contextlib.suppress(FileNotFoundError):
            return bool(self.sftp.lstat(path))
        return False

    def _tree(self, top: str, below: str = "") -> t.Iterator[tuple[str, FileAttributes]]:
        """Yield all relative paths under a directory, children before parents. Links are not followed."""
        if below.count("/") > DEEPEST + 2:
            raise OSError(0, "it is nested more deeply than any staged backup", top)
        with contextlib.suppress(FileNotFoundError):
            for name, attributes in self.sftp.listdir(f"{top}/{below}".rstrip("/")):
                if stat.S_ISDIR(attributes.mode):
                    yield from self._tree(top, f"{below}{name}/")
                yield below + name, attributes

    def _remove(self, top: str) -> None:
        if self._exists(top):
            for path, attributes in list(self._tree(top)):
                if stat.S_ISDIR(attributes.mode):
                    self.sftp.rmdir(f"{top}/{path}")
                else:
                    self.sftp.remove(f"{top}/{path}")
            self.sftp.rmdir(top)
