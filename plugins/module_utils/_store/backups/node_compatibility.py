# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""What the record of one backup says about each node: the evidence for :func:`decryptability.opens`, in words. Pure."""

from __future__ import annotations

from typing import Any, Container, Iterator, NamedTuple, Sequence

from ..._base.parsers.json_documents import Problem, utc_seconds
from ..._cluster.log_records import BackupRecord
from ..._cluster.parsers import versions
from .backup_time import of_files
from .decryptability import Against, Evidence, opens
from .manifest import Manifest, Sealed

#: Codes of findings that refute a recorded copy of the master key. The others are doubts.
_REFUTING = ("PLATFORM", "VERSION", "OLDER_THAN_JOIN")


class Copy(NamedTuple):
    """Facts that decide which nodes can open a backup. The snapshot started no later than ``oldest_mtime`` (s).

    ``version`` is the DSM release that made it, "" if unknown. ``attested``: the snapshot may have started later than
    ``snapshot_started``, because the backup may have been started manually and not by the schedule.
    """

    id: str
    snapshot_started: str | None
    oldest_mtime: int | None
    sealed_for: tuple[Sealed, ...]
    version: str = ""
    attested: bool = False


class Pair(NamedTuple):
    """Whether it is ``proved``, ``golden``, ``presumed`` or ``impossible`` that a node opens a backup, and why."""

    node: str
    kind: str
    reasons: tuple[Problem, ...]

    def as_dict(self) -> dict[str, Any]:
        return {"node": self.node, "kind": self.kind, "reasons": [reason._asdict() for reason in self.reasons]}


def copy_of(manifest: Manifest) -> Copy:
    """Return the facts from a manifest."""
    written = of_files([(file.path, file.mtime) for file in manifest.files], manifest.source.get("clock_skew"))
    oldest = int(written.earliest) if written else None
    attested = manifest.snapshot_source == "attested"
    return Copy(manifest.id, manifest.snapshot_started, oldest, manifest.sealed_for, manifest.version or "", attested)


def copy_of_record(backup_id: str, backup: BackupRecord) -> Copy:
    """Return the same facts from the event log's record of a backup."""
    sealed_for = tuple(
        Sealed(
            node=item.get("node", ""),
            platform_id=item.get("platform_id") or "",
            version=item.get("version") or "",
            joined_at=item.get("joined_at") or None,
            member=bool(item.get("member")),
        )
        for item in backup.get("sealed_for") or []
    )
    started = backup.get("snapshot_started") or None
    attested = backup.get("snapshot_source") == "attested"
    oldest = backup.get("oldest_mtime")
    if oldest:
        oldest -= backup.get("clock_skew") or 0
    return Copy(backup_id, started, oldest, sealed_for, backup.get("version") or "", attested)


def classify(
    copy: Copy, node: str, *, platform_id: str = "", version: str = "", proved: Container[tuple[str, str]] = ()
) -> Pair:
    """Classify a pair. ``platform_id`` and ``version`` are the current ones of the node, "" if unknown.

    :param proved: pairs (backup id, node) that a rehearsal opened, which outweighs doubts but no contradiction
    """
    sealed = {sealed.node: sealed for sealed in copy.sealed_for}.get(node)
    if sealed is None:
        missing = Problem("NOT_SEALED", f"{copy.id} records no copy of the master key sealed for {node}")
        return Pair(node, opens(Evidence(copy.version, version)).certainty, (missing,))
    findings = tuple(_findings(copy, sealed, platform_id))
    refuting = {finding.code: finding for finding in findings if finding.code in _REFUTING}
    evidence = Evidence(
        made_by=copy.version,
        node_runs=version,
        sealed_releases=(sealed.version,),
        copy_is_refuted=bool(refuting),
        copy_is_certain=not findings,
        has_opened=(copy.id, node) in proved,
    )
    answer = opens(evidence)
    if not answer.against:
        return Pair(node, answer.certainty, findings)
    if Against.SEALED_FOR_OTHER_RELEASE in answer.against:
        message = f"its master key is sealed for DSM {sealed.version}, and {node} now runs {version}"
        refuting["VERSION"] = Problem("VERSION", message)
    elif Against.MADE_BY_OTHER_RELEASE in answer.against:
        refuting.setdefault("VERSION", made_by_other_release(node, evidence))
    return Pair(node, answer.certainty, tuple(refuting[code] for code in _REFUTING if code in refuting))


def made_by_other_release(node: str, evidence: Evidence) -> Problem:
    """Return the words for ``Against.MADE_BY_OTHER_RELEASE``."""
    return Problem("VERSION", f"it was made by DSM {evidence.made_by}, and {node} now runs {evidence.node_runs}")


def pairs_of(copy: Copy, proved: Container[tuple[str, str]] = ()) -> list[Pair]:
    """Classify a backup with each node that it was sealed for."""
    return [classify(copy, sealed.node, proved=proved) for sealed in copy.sealed_for]


def _findings(copy: Copy, sealed: Sealed, platform_id: str) -> Iterator[Problem]:
    """Yield all that refutes, or leaves in doubt, a recorded copy of the master key."""
    node = sealed.node
    if not sealed.platform_id:
        yield Problem("PLATFORM_UNKNOWN", f"the platform of {node} was not recorded with {copy.id}")
    elif platform_id not in ("", sealed.platform_id):
        yield Problem("PLATFORM", f"sealed for platform {sealed.platform_id}, {node} is now {platform_id}")
    if versions.differ(copy.version, sealed.version):
        message = (
            f"it was made by DSM {copy.version}, and its master key is sealed for {node} with DSM {sealed.version}"
        )
        yield Problem("VERSION", message)
    elif not sealed.version:
        yield Problem("VERSION_UNKNOWN", f"the DSM version of {node} was not recorded with {copy.id}")
    yield from _findings_about_join(copy, node, sealed.joined_at)
    if not copy.snapshot_started:
        yield Problem("SNAPSHOT_UNKNOWN", f"it is unknown when the snapshot of {copy.id} started")
    if not sealed.member:
        yield Problem("NOT_MEMBER", f"{node} may not have been a member when the snapshot of {copy.id} started")


def _findings_about_join(copy: Copy, node: str, joined: str | None) -> Iterator[Problem]:
    """Yield a finding if a backup is, or may be, from before the node joined and got its copy of the master key."""
    started = copy.snapshot_started
    written = copy.oldest_mtime
    if joined is None:
        yield Problem("JOIN_UNKNOWN", f"there is no record of when {node} joined")
    elif not started:
        if written is not None and written < int(utc_seconds(joined)):
            yield Problem("OLDER_THAN_JOIN", f"{copy.id} was written before {node} joined {joined}")
    elif utc_seconds(started) < utc_seconds(joined):
        may_have_started_later = copy.attested and written is not None and written >= int(utc_seconds(joined))
        if may_have_started_later:
            yield Problem("SNAPSHOT_UNKNOWN", f"the snapshot of {copy.id} may be older than the join")
        else:
            yield Problem("OLDER_THAN_JOIN", f"the snapshot of {copy.id} started {started}, {node} joined {joined}")


def describe(manifest: Manifest, pairs: Sequence[Pair] = ()) -> dict[str, Any]:
    """Return a backup as modules return it: the manifest, the hash of a single file, and which nodes can open it."""
    archive = manifest.archive
    return {
        **manifest.as_dict(),
        "sha256": archive.sha256 if archive else manifest.digest,
        "archive": archive.path if archive else None,
        "file_count": len(manifest.files),
        "pairs": [pair.as_dict() for pair in pairs or pairs_of(copy_of(manifest))],
    }
