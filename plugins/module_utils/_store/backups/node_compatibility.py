# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Determines whether each node can decrypt a backup, and why. No side effects."""

from __future__ import annotations

from typing import Any, Container, Iterator, NamedTuple

from ..._base.names import normalise_name
from ..._base.parsers.json_documents import parse_utc_time, serialise_problems
from ..._base.problems import Problem
from ..._cluster.log_records import BackupRecord
from ..._cluster.parsers import versions
from .decryptability import DecryptionEvidence, DecryptionObstacle, judge_decryptability
from .manifest_entries import SealedKeyCopy

#: Codes of findings that refute a recorded copy of the master key. The others are doubts.
_REFUTING = ("PLATFORM", "VERSION", "OLDER_THAN_JOIN")


class SealingFacts(NamedTuple):
    """The facts that determine which nodes can decrypt a backup.

    The snapshot started no later than ``oldest_mtime`` (s). ``version`` is the DSM version that made the backup, or ""
    if unknown. If ``attested`` is true, the snapshot may have started after ``snapshot_started``, because the backup
    may have been started manually rather than by the schedule.
    """

    id: str
    snapshot_started: str | None
    oldest_mtime: int | None
    sealed_for: tuple[SealedKeyCopy, ...]
    version: str = ""
    attested: bool = False


class BackupNodePair(NamedTuple):
    """Whether a node can decrypt a backup (``proved``, ``golden``, ``presumed`` or ``impossible``), and why."""

    node: str
    kind: str
    reasons: tuple[Problem, ...]

    def as_dict(self) -> dict[str, Any]:
        return {"node": self.node, "kind": self.kind, "reasons": serialise_problems(self.reasons)}


def read_recorded_sealing_facts(backup_id: str, backup: BackupRecord) -> SealingFacts:
    """Return the sealing facts from the event log's record of a backup."""
    sealed_for = tuple(
        SealedKeyCopy(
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
    return SealingFacts(backup_id, started, oldest, sealed_for, backup.get("version") or "", attested)


def classify_pair(
    copy: SealingFacts, node: str, *, platform_id: str = "", version: str = "", proved: Container[tuple[str, str]] = ()
) -> BackupNodePair:
    """Classify a backup and node pair. ``platform_id`` and ``version`` are the node's current values, if known.

    :param proved: (backup ID, node) pairs proved by a rehearsal. A proof overrides doubts, but not contradictions.
    """
    sealed = {normalise_name(sealed.node): sealed for sealed in copy.sealed_for}.get(normalise_name(node))
    if sealed is None:
        missing = Problem("NOT_SEALED", f"{copy.id} records no copy of the master key sealed for {node}")
        return BackupNodePair(
            node, judge_decryptability(DecryptionEvidence(copy.version, version)).certainty, (missing,)
        )
    findings = tuple(_check_sealed_copy(copy, sealed, platform_id))
    refuting = {finding.code: finding for finding in findings if finding.code in _REFUTING}
    evidence = DecryptionEvidence(
        made_by=copy.version,
        node_runs=version,
        sealed_releases=(sealed.version,),
        copy_is_refuted=bool(refuting),
        copy_is_certain=not findings,
        has_opened=(copy.id, normalise_name(node)) in proved,
    )
    answer = judge_decryptability(evidence)
    if not answer.against:
        return BackupNodePair(node, answer.certainty, findings)
    if DecryptionObstacle.SEALED_FOR_OTHER_RELEASE in answer.against:
        message = f"its master key is sealed for DSM {sealed.version}, but {node} now runs {version}"
        refuting["VERSION"] = Problem("VERSION", message)
    elif DecryptionObstacle.MADE_BY_OTHER_RELEASE in answer.against:
        refuting.setdefault("VERSION", describe_release_mismatch(node, evidence))
    return BackupNodePair(node, answer.certainty, tuple(refuting[code] for code in _REFUTING if code in refuting))


def describe_release_mismatch(node: str, evidence: DecryptionEvidence) -> Problem:
    """Return the problem that describes ``DecryptionObstacle.MADE_BY_OTHER_RELEASE``."""
    return Problem("VERSION", f"it was made by DSM {evidence.made_by}, but {node} now runs {evidence.node_runs}")


def list_node_pairs(copy: SealingFacts, proved: Container[tuple[str, str]] = ()) -> list[BackupNodePair]:
    """Classify a backup against each node that it was sealed for."""
    return [classify_pair(copy, sealed.node, proved=proved) for sealed in copy.sealed_for]


def _check_sealed_copy(copy: SealingFacts, sealed: SealedKeyCopy, platform_id: str) -> Iterator[Problem]:
    """Yield every finding that refutes or casts doubt on a recorded copy of the master key."""
    node = sealed.node
    if not sealed.platform_id:
        yield Problem("PLATFORM_UNKNOWN", f"the platform of {node} was not recorded with {copy.id}")
    elif platform_id not in ("", sealed.platform_id):
        yield Problem(
            "PLATFORM", f"sealed for platform {sealed.platform_id}, but {node} is now on platform {platform_id}"
        )
    if versions.releases_differ(copy.version, sealed.version):
        message = (
            f"it was made by DSM {copy.version}, but its master key is sealed for {node} with DSM {sealed.version}"
        )
        yield Problem("VERSION", message)
    elif not sealed.version:
        yield Problem("VERSION_UNKNOWN", f"the DSM version of {node} was not recorded with {copy.id}")
    yield from _check_join_time(copy, node, sealed.joined_at)
    if not copy.snapshot_started:
        yield Problem("SNAPSHOT_UNKNOWN", f"the snapshot start time for {copy.id} is unknown")
    if not sealed.member:
        yield Problem(
            "NOT_MEMBER", f"{node} may not have been a cluster member when the snapshot for {copy.id} started"
        )


def _check_join_time(copy: SealingFacts, node: str, joined: str | None) -> Iterator[Problem]:
    """Yield a finding if a backup predates, or may predate, the join that gave the node its master key copy."""
    started = copy.snapshot_started
    written = copy.oldest_mtime
    if joined is None:
        yield Problem("JOIN_UNKNOWN", f"there is no record of when {node} joined")
    elif not started:
        if written is not None and written < int(parse_utc_time(joined)):
            yield Problem("OLDER_THAN_JOIN", f"{copy.id} was written before {node} joined at {joined}")
    elif parse_utc_time(started) < parse_utc_time(joined):
        may_have_started_later = copy.attested and written is not None and written >= int(parse_utc_time(joined))
        if may_have_started_later:
            yield Problem("SNAPSHOT_UNKNOWN", f"the snapshot for {copy.id} may predate the join")
        else:
            yield Problem(
                "OLDER_THAN_JOIN", f"the snapshot for {copy.id} started at {started}, before {node} joined at {joined}"
            )
