# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Read-only access to another site's backup store, with the same strict checks as for the local store."""

from __future__ import annotations

import contextlib
import typing as t

from .._base.errors import DsmError, Refused, Unreadable
from .._base.parsers.json_documents import InvalidDocumentError
from .._base.problems import Problem
from .._sftp.endpoint import LocalSession, ReconnectingLink, TransferFile
from .._sftp.sftp import FileAttributes, SftpSession
from .._sftp.throttle import UNLIMITED, Throttle
from .._store.archives import sidecar_files
from .._store.backups.manifest import CLUSTER_ID, Manifest, check_relative_path, parse_manifest
from .._store.document_formats import attach_fix
from .._store.store_identity import StoreIdentity, parse_identity
from .source_checksums import BESIDE

_Answer = t.TypeVar("_Answer")
_REBUILD_THERE = "If store.json is damaged or missing there, ship backups to that store, which rebuilds the file."


class RemoteDirectory:
    """A directory in the other store. Missing paths read as empty or None; other errors raise :class:`Unreadable`."""

    def __init__(self, link: ReconnectingLink, path: str, throttle: Throttle = UNLIMITED) -> None:
        self.link = link
        self.path = path
        self._throttle = throttle
        self.label = f"{link.endpoint.label}:{path}"

    def __truediv__(self, name: str) -> RemoteDirectory:
        return RemoteDirectory(self.link, f"{self.path}/{name}", self._throttle)

    def _ask(self, act: t.Callable[[], _Answer]) -> _Answer | None:
        try:
            return self.link.retry(act)
        except FileNotFoundError:
            return None
        except OSError as error:
            remedy = (
                "Correct other.path, and make sure that other.user can read everything in that store. The key that "
                "replicate_backups adds cannot follow symbolic links in the store, so mount additional disks there "
                "instead of linking to them."
            )
            raise Unreadable(
                f"{error.filename} in the other store: {error.strerror}.", "OTHER_UNREADABLE", remedy
            ) from None

    def names(self) -> list[str]:
        found = self._ask(lambda: self.link.session.listdir(self.path)) or ()
        return [name for name, _attributes in found if "/" not in name and not check_relative_path(name)]

    def read(self, name: str, limit: int = 64 << 20) -> bytes | None:
        return self._ask(lambda: self._read_file(f"{self.path}/{name}", limit))

    def stream(self, name: str, take: t.Callable[[t.Iterator[bytes]], None]) -> None:
        """Stream a file of any size to ``take``, starting again from the beginning if the connection fails."""
        self._ask(lambda: take(self._stream_file(f"{self.path}/{name}")))

    def _stream_file(self, path: str) -> t.Iterator[bytes]:
        # A store is never a bucket.
        session = t.cast(t.Union[SftpSession, LocalSession], self.link.session)
        return session.stream_whole(path, self._throttle)

    def _read_file(self, path: str, limit: int) -> bytes:
        """Read a document, applying the rate limit because bundles can be large."""
        session = self.link.session
        if isinstance(session, SftpSession):
            return session.read(path, limit, self._throttle)
        data = session.read(path, limit)
        self._throttle.wait_for(len(data))
        return data


def read_remote_identities(root: RemoteDirectory, cluster_id: str) -> dict[str, StoreIdentity]:
    """Return the clusters in a store, keyed by ID. If the store has ``cluster_id``, no other cluster is read."""
    names = list(filter(CLUSTER_ID.match, root.names()))
    wanted = [cluster_id] if cluster_id in names else names
    documents = {name: root.read(f"{name}/store.json") for name in wanted}
    try:
        found = {name: parse_identity(data, name) for name, data in documents.items() if data is not None}
    except InvalidDocumentError as error:
        reasons = attach_fix(
            error.problems,
            _REBUILD_THERE,
        )
        raise Refused(f"store.json in {root.label} is not usable.", f"OTHER_{reasons[0].code}", "", reasons) from None
    if not found:
        raise Refused(
            f"There is no store in {root.label}.",
            "OTHER_MISSING",
            ["Set other.path to the other store's root directory.", _REBUILD_THERE],
        )
    return found


def read_remote_manifest(backups: RemoteDirectory, name: str, identity: StoreIdentity) -> Manifest | None:
    """Return a backup's manifest, or None if the entry is being published or deleted, or is not a backup.

    Raises :class:`InvalidDocumentError`.
    """
    data = backups.read(f"{name}/manifest.json")
    if data is None:
        return None
    manifest = parse_manifest(data, cluster_id=identity.cluster_id, backup_id=name)
    if not identity.has_made(manifest):
        raise InvalidDocumentError(
            [Problem("FOREIGN", "its manifest specifies a generation that is not in store.json")]
        )
    return manifest if manifest.is_backup else None


def list_files_to_fetch(backup: RemoteDirectory, manifest: Manifest) -> list[TransferFile]:
    """Return the files to fetch."""
    return [
        TransferFile(f"{backup.path}/data/{file.path}", file.path, FileAttributes(file.size, 0, 0))
        for file in manifest.files
    ]


def read_remote_sidecars(backup: RemoteDirectory, known: t.Container[str] = ()) -> t.Iterator[tuple[str, bytes]]:
    """Yield a backup's checksum files and signatures, skipping any that are ``known`` or unreadable."""
    with contextlib.suppress(DsmError):
        for name in (backup / BESIDE).names()[: sidecar_files.MOST_SIDECARS]:
            text = b"" if name in known else backup.read(f"{BESIDE}/{name}", sidecar_files.LARGEST_SUMS)
            if text and sidecar_files.is_sidecar(name, len(text)):
                yield name, text
