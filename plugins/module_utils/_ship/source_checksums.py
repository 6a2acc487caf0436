# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Verifies backups against their source's checksum files, and stores those files and any signatures with the backup."""

from __future__ import annotations

import contextlib
import functools
import hashlib
import posixpath
import stat
import typing as t
from pathlib import Path

from .._base.filesystem.disk import make_directory, read_in_chunks, write_to_store
from .._base.problems import Problems
from .._sftp.endpoint import ReconnectingLink, TransferFile
from .._store.archives import sidecar_files
from .sources import Delivery

#: The subdirectory of a backup that holds its checksum files and signatures
BESIDE = "beside"
_REMEDY = (
    "If the checksum belongs to an earlier backup with the same name, delete the checksum at the source. Otherwise, "
    "rerun. If the mismatch recurs, take a new backup and check the memory of both hosts."
)


def check_source_checksums(
    delivery: Delivery, files: t.Sequence[TransferFile], data: Path, sha256: t.Mapping[str, str]
) -> tuple[Problems, dict[str, bytes]]:
    """Compare the copy in ``data`` with the delivery's ``hashes`` and the checksum ``files``.

    ``sha256`` holds the copy's hashes by path. Returns the mismatches, and the backup's sidecar files by name.
    Confirmed SHA-256 values are added to ``delivery.hashes``.
    """
    paths = {item.source: item.path for item in delivery.items if item.path in sha256 and item not in files}
    all_claims = [("The source", file, {("sha256", value)}) for file, value in delivery.hashes.items() if file in paths]
    reasons = Problems()
    kept: dict[str, bytes] = {}
    for item in sorted(files, key=lambda item: item.source):
        name = posixpath.basename(item.path)
        text = _read_sidecar(delivery.source.link, item)
        claims = sidecar_files.match_checksums_to_files(item.source, sidecar_files.parse_checksum_file(text), paths)
        all_claims += [(item.source, file, values) for file, values in claims.items()]
        if item.path not in sha256 and (
            claims or sidecar_files.find_signed_file(name) in (posixpath.basename(delivery.name), *kept)
        ):
            kept[name] = text
    for speaker, file, values in all_claims:
        for algorithm, value in dict(sorted(values)).items():
            real = sha256[paths[file]] if algorithm == "sha256" else _hash_file(data / paths[file], algorithm)
            if (algorithm, real) not in values:
                reasons.add(
                    "SOURCE_HASH",
                    f"{speaker} gives {algorithm} {value} for {file}, but the actual checksum is {real}.",
                    _REMEDY,
                )
            elif algorithm == "sha256":
                delivery.hashes[file] = real
    return reasons, kept


def describe_unreadable_checksums(delivery: Delivery, files: t.Iterable[TransferFile]) -> list[str]:
    """Return a warning for each checksum file that has content, but no checksum that can be read."""
    warnings = []
    for item in files:
        if sidecar_files.is_checksum_file(posixpath.basename(item.path), item.attributes.size):
            text = _read_sidecar(delivery.source.link, item)
            if text.strip() and not sidecar_files.parse_checksum_file(text):
                warnings.append(
                    f"No backup was checked against {item.source}, because it contains no checksum in UTF-8 text. "
                    "Write it with sha256sum, or convert it from UTF-16."
                )
    return warnings


@functools.lru_cache(maxsize=2 * sidecar_files.MOST_SIDECARS)
def _read_sidecar(link: ReconnectingLink, item: TransferFile) -> bytes:
    """Read and cache a sidecar file, which may cover many backups. A link or unreadable file reads as empty."""
    with contextlib.suppress(OSError):
        if stat.S_ISREG(item.attributes.mode):
            return link.retry(lambda: link.session.read(item.source, sidecar_files.LARGEST_SUMS))
    return b""


def _hash_file(path: Path, algorithm: str) -> str:
    # In FIPS mode, MD5 is only allowed if it is not used for security.
    hasher = hashlib.new(algorithm, usedforsecurity=False)
    for piece in read_in_chunks(str(path)):
        hasher.update(piece)
    return hasher.hexdigest()


def write_sidecar_files(backup: Path, files: t.Mapping[str, bytes]) -> None:
    """Store sidecar files next to a backup. The backup remains valid without them."""
    for name, content in files.items():
        for directory in (backup.parent, backup, backup / BESIDE):
            make_directory(str(directory))
        write_to_store(str(backup / BESIDE / name), content)
