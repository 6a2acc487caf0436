# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Recognises checksum files, signatures, temporary files and operating system files among backups. No side effects.

Parses checksum files written on any system by ``sha256sum``, ``shasum``, ``md5sum`` (with or without ``--tag``),
``certutil``, ``openssl dgst``, ``Get-FileHash`` and similar tools.
"""

from __future__ import annotations

import fnmatch
import functools
import posixpath
import re
from typing import Collection, Iterable, Mapping, NamedTuple, Pattern

#: Files that operating systems and file servers create in any directory. They are never part of a backup.
SYSTEM = (
    "lost+found",
    "Thumbs.db",
    "ehthumbs*.db",
    "desktop.ini",
    "*Zone.Identifier",
    ".DS_Store",
    "._*",
    ".nfs*",
    ".fuse_hidden*",
    "@eaDir",
    "@Recycle",
    "#recycle",
    "$RECYCLE.BIN",
    "RECYCLER",
    "System Volume Information",
    "#snapshot",
    "~snapshot",
    ".snapshot",
)
#: Names that programs give to incomplete files.
UNFINISHED = ("*.part", "*.partial", "*.filepart", "*.incomplete", "*.crdownload", "*.tmp", "*.temp", "*.swp", "*~")
#: Files beside backups that are not backups.
EXCLUDE = (*SYSTEM, *UNFINISHED, "*.lock", "*.pid", "tmp", "temp", "README*")
#: Logs that accompany a backup. They are stored with it, but are not its data.
LOGS = "*.log"

#: Maximum sizes (bytes) of a checksum file and a signature.
LARGEST_SUMS, LARGEST_SIGNATURE = 1 << 20, 16 << 10
#: Maximum for one delivery, so that a delivery host cannot keep the store busy forever.
MOST_SIDECARS = 16
#: A file that is this many times smaller than the largest one beside it is not a delivery.
IMPLAUSIBLE = 100
#: A file of this size (bytes) may be a small cluster's backup, regardless of the size of the other files.
LARGEST_NOTE = 65536

_KIND = r"(?:md5|sha-?(?:1|224|256|384|512))"
_SUMS = re.compile(rf"(?:^|[._-])(?:{_KIND}(?:sums?)?|checksums?)(?:\.{_KIND})?(?:\.txt)?\Z", re.IGNORECASE)
_ENDING = re.compile(rf"\.(?:{_KIND}(?:sums?)?|checksums?)(?:\.txt)?\Z", re.IGNORECASE)
_SIGNATURE = re.compile(r"\.(?:asc|sig|sign|minisig|p7s)\Z", re.IGNORECASE)
_MARKER = re.compile(r"(?:^|[._])(?:done|ok|ready|completed?|finished|success)\Z", re.IGNORECASE)
#: BSD style, ``SHA256 (file) = ...``, or OpenSSL style, ``SHA2-256(file)= ...``
_TAGGED = re.compile(r"(?P<escaped>\\?)(?P<kind>[\w/-]+) ?\((?P<name>.*)\) ?= ?(?P<value>[0-9a-f]+)\Z", re.IGNORECASE)
#: ``<hash> file``, with or without the algorithm or ``Hash :`` before it, as in the output of PowerShell.
_PLAIN = re.compile(
    rf"(?P<escaped>\\?)(?:(?:(?P<kind>{_KIND})|hash *:)[ \t]+)?(?P<value>[0-9a-f]+)(?:[ \t]+\*?(?P<name>.+))?\Z",
    re.IGNORECASE,
)
#: Number of hexadecimal digits -> algorithm.
_ALGORITHMS = {32: "md5", 40: "sha1", 56: "sha224", 64: "sha256", 96: "sha384", 128: "sha512"}


class ChecksumLine(NamedTuple):
    """One line of a checksum file. ``name`` is empty if the line has no file name."""

    algorithm: str
    value: str
    name: str


def find_exclude_pattern(name: str, patterns: tuple[str, ...]) -> str:
    """Return the pattern that matches a name, ignoring case, or an empty string."""
    if not patterns or not _compile_patterns(patterns).match(name.lower()):
        return ""
    return next(pattern for pattern in patterns if fnmatch.fnmatchcase(name.lower(), pattern.lower()))


@functools.lru_cache(maxsize=64)
def _compile_patterns(patterns: tuple[str, ...]) -> Pattern[str]:
    return re.compile("|".join(f"(?:{fnmatch.translate(pattern.lower())})" for pattern in patterns))


def is_checksum_file(name: str, size: int) -> bool:
    """Return whether a file is a checksum file, judging by its name and its size in bytes."""
    return size <= LARGEST_SUMS and _SUMS.search(name) is not None


def is_sidecar(name: str, size: int) -> bool:
    """Return whether a file is a checksum file, a signature or an empty completion marker."""
    if size > LARGEST_SIGNATURE:
        return is_checksum_file(name, size)
    return is_checksum_file(name, size) or bool(_SIGNATURE.search(name)) or (not size and bool(_MARKER.search(name)))


def is_log(name: str) -> bool:
    return name.lower().endswith(LOGS[1:])


def find_sidecar_subject(name: str) -> str:
    """Return the file that a checksum file or signature is named after, or '' for a list such as ``SHA256SUMS``."""
    subject = _ENDING.sub("", find_signed_file(name) or name)
    return "" if _SUMS.search(subject) else subject


def find_signed_file(name: str) -> str:
    """Return the name of the signed file, or an empty string if ``name`` is not a signature."""
    bare = _SIGNATURE.sub("", name)
    return "" if bare == name else bare


def match_sidecars_to_deliveries(sidecars: Iterable[str], deliveries: Collection[str]) -> dict[str, list[str]]:
    """Return each delivery's candidate checksum files and signatures from its directory, best match first.

    Names alone are not conclusive: ``backup.md5`` may cover ``backup.tar.gz``, and ``all.sha256`` may cover any file.
    """
    found: dict[str, list[str]] = {name: [] for name in deliveries}
    lists = []
    for name in sidecars:
        subject = find_sidecar_subject(name)
        sums = _SUMS.search(name) is not None
        if subject in found:
            found[subject].insert(0, name)
        elif not subject or (sums and "." not in subject):
            lists.append(name)
        elif sums:
            for delivery in found:
                if delivery.startswith(f"{subject}."):
                    found[delivery].append(name)
    return {name: [*own, *lists][:MOST_SIDECARS] for name, own in found.items()}


def parse_checksum_file(data: bytes) -> list[ChecksumLine]:
    """Return the checksums in a checksum file. Other lines are ignored."""
    found = []
    for line in data.decode("utf-8-sig", "surrogateescape").splitlines():
        match = _TAGGED.match(line.strip()) or _PLAIN.match(line.strip())
        algorithm = _ALGORITHMS.get(len(match["value"])) if match else None
        if match is None or algorithm is None:
            continue
        kind = (match["kind"] or algorithm).lower().replace("sha2-", "sha").replace("-", "")
        if kind != algorithm:
            # Other algorithms have digests of the same length.
            continue
        name = match["name"] or ""
        if match["kind"] and name.endswith(("...", "\u2026")):
            # PowerShell truncates a path that is too long for its table.
            name = ""
        if match["escaped"]:
            name = re.sub(r"\\(.)", lambda found: {"n": "\n", "r": "\r"}.get(found[1], found[1]), name)
        elif re.match(r"[A-Za-z]:\\|\.?\\", name):
            name = name.replace("\\", "/")
        found.append(ChecksumLine(algorithm, match["value"].lower(), name))
    return found


def match_checksums_to_files(
    path: str, sums: Iterable[ChecksumLine], files: Collection[str]
) -> dict[str, set[tuple[str, str]]]:
    """Return the ``(algorithm, value)`` pairs listed for each of ``files`` in the checksum file at ``path``.

    ``files`` are absolute paths, and the listed names are relative to the checksum file's directory. If a listed file
    does not exist, the checksums may come from another host or root directory. In that case, the parent directory's
    name must also match, unless the checksum file is named after the file.
    """
    directory = posixpath.dirname(path)
    subject = find_sidecar_subject(posixpath.basename(path))
    own = posixpath.join(directory, subject)
    ends: dict[tuple[str, ...], list[str]] = {}
    for file in files:
        ends.setdefault(_split_path_end(file), []).append(file)
    found: dict[str, set[tuple[str, str]]] = {}
    for checksum in sums:
        meant = posixpath.normpath(posixpath.join(directory, checksum.name)) if checksum.name else own
        if meant not in files:
            if posixpath.basename(checksum.name) == subject:
                meant = own
            else:
                same = ends.get(_split_path_end(checksum.name), [])
                meant = same[0] if len(same) == 1 else ""
        if meant in files:
            found.setdefault(meant, set()).add((checksum.algorithm, checksum.value))
    return found


def _split_path_end(path: str) -> tuple[str, ...]:
    return tuple(path.split("/")[-2:])


def list_too_small_files(sizes: Mapping[str, int], largest: int = 0) -> list[str]:
    """Return the names of non-empty files that are far too small to be backups.

    :param largest: the size of the largest other file, in bytes
    """
    limit = min(max([largest, *sizes.values()]) / IMPLAUSIBLE, LARGEST_NOTE)
    return [name for name, size in sizes.items() if 0 < size < limit]
