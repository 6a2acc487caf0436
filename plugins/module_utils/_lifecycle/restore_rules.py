# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checks a restore's target host, its candidate backups and any interrupted earlier restore. No side effects."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Any, Mapping, Sequence

from .._base import names
from .._base.output.playbook_commands import YOUR_NAME, build_rerun
from .._base.parsers.entered_times import parse_zoned_time
from .._base.problems import DATA_LOSS, UNCHECKED, Problem, Problems, Way
from .._base.process.site_commands import PLACEHOLDER
from .._cluster.log_records import (
    BackupRecord,
    SealRecord,
)
from .._cluster.peer_results import PeerResults
from .._store.backups.decryptability import DecryptionEvidence, DecryptionObstacle, judge_decryptability
from .._store.backups.node_compatibility import classify_pair, describe_release_mismatch, read_recorded_sealing_facts
from .restore_states import DONE, FAILED, RESTORED

#: Inventory roles of hosts that may hold a restored cluster.
ROLES = ("dr", "rollback")

ARTICLE = (
    "Fortanix DSM Backup and Restore (SGX: Using SCP, AWS S3 or Azure Blob; Non-SGX), or"
    " Fortanix DSM Restoration Using Script - Automated"
)
_AGAIN = (
    Way(
        "To let fail_over wipe this cluster and restore again",
        build_rerun(dsm_start_over="true", dsm_attested_by=YOUR_NAME),
    ),
    Way(
        "If you use your own playbook, reset this host (cluster_reset with 'because: own_trial') and recreate the "
        "cluster."
    ),
)
NO_CANDIDATE = Problem("NO_CANDIDATE", "no backup was specified", "Copy a backup from the backup store first.")
#: Matches a Kubernetes Secret or SecretList in YAML or JSON
_SECRET = re.compile(r"""\bkind["']?\s*:\s*["']?Secret(List)?\b""")
#: Patterns for files that are commonly mistaken for the secrets file, each with a description
_MISTAKEN = (
    (r"[\x00-\x08\x0e-\x1f]", "is not UTF-8 text (it was saved as UTF-16, or decrypted with the wrong key)"),
    (r"\bNAME +TYPE +DATA\b|^Data\s+====", "lists only the secret names, because kubectl was run without -o yaml"),
    (r"""\bkind["']?\s*:""", "contains Kubernetes objects, but none of kind Secret"),
    (r"^(backup|auditBackup):", "is a config.yaml"),
)


def describe_wrong_secrets_file(data: bytes) -> str:
    """Return the reason why a file cannot be the secrets file, or an empty string.

    Only obvious mistakes are detected, because the expected format depends on the operator's restore steps.
    """
    text = data.decode("utf-8-sig", "surrogateescape")
    if _SECRET.search(text):
        return ""
    return next((problem for pattern, problem in _MISTAKEN if re.search(pattern, text, re.MULTILINE)), "")


def check_restore_steps(steps: Sequence[Mapping[str, Any]]) -> list[Problem]:
    """Return any reasons why the operator's steps could not restore a backup."""
    reasons = Problems()
    used = {name for step in steps for word in step["argv"] for name in PLACEHOLDER.findall(str(word))}
    if used.isdisjoint({"archive", "directory"}):
        reasons.add(
            "TEMPLATE_PLACEHOLDER",
            "no step uses {archive} or {directory}, so the selected backup would not be restored",
            f"use one of these placeholders for the backup path (see the vendor article '{ARTICLE}')",
        )
    given = [str(step.get("name") or "") for step in steps]
    twice = sorted({name for name in given if name and given.count(name) > 1})
    if twice:
        reasons.add("STEPS_INVALID", f"more than one step is named {', '.join(twice)}", "give each step a unique name")
    for step in steps:
        try:
            re.compile(str(step.get("key_error") or ""))
        except re.error as error:
            reasons.add(
                "STEPS_INVALID",
                f"key_error in step {step.get('name')} is not a valid regular expression: {error}",
                "use the text that the command prints, and escape special characters with a backslash",
            )
    return reasons


@dataclass(frozen=True)
class RestoreCandidate:
    """A staged backup. ``sha256`` is the file's hash or, for a directory, the manifest's tree digest."""

    id: str
    path: str
    sha256: str
    version: str | None
    snapshot_started: str | None
    verified: bool
    cluster_id: str | None
    sealed_for: tuple[SealRecord, ...]


@dataclass(frozen=True)
class RestoreTarget:
    """The current state of the host that a backup would be restored onto.

    ``nodes`` lists the nodes in its cluster. ``distrusted`` means that its DSM version is unknown because its API
    certificate is not trusted.
    """

    name: str
    role: str
    serial: str | None
    version: str | None
    fingerprint: str | None
    nodes: tuple[str, ...]
    marker: Mapping[str, Any] | None
    distrusted: bool = False


def read_candidate(option: Mapping[str, Any]) -> RestoreCandidate:
    """Build a candidate from one entry in the ``candidates`` module option."""
    return RestoreCandidate(
        option["id"],
        option["path"],
        option["sha256"].lower(),
        option.get("version"),
        option.get("snapshot_started"),
        bool(option.get("verified")),
        option.get("cluster_id"),
        tuple(option.get("sealed_for") or ()),
    )


def check_restore_target(host: RestoreTarget, observations: PeerResults | None) -> list[Problem]:
    """Return any reasons why this host cannot be used as a restore target.

    :param observations: other hosts' reports, supplied by the action plugin; None if the plugin was bypassed
    """
    if observations is None:
        return Problems.of(
            "OBSERVATIONS_MISSING",
            "no other host reported its state in this play",
            "Call the module by its fully qualified name in a task, so that its action plugin can collect the state "
            "of the other hosts.",
        )
    reasons = Problems()
    if host.role not in ROLES:
        reasons.add(
            "NOT_A_DR_HOST",
            f"the inventory gives {host.name} the role {host.role}, but a restore requires one of: {', '.join(ROLES)}",
            "Check that this is the intended host and that its inventory groups are correct.",
        )
    reasons.extend(_check_target_cluster(host))
    others = {
        report.fingerprint for report in observations.reports if report.party.name != host.name and report.fingerprint
    }
    if host.fingerprint is not None and host.fingerprint in others | {observations.log.production}:
        reasons.add(
            "IS_PRODUCTION",
            f"the cluster on {host.name} is production or has other members",
            "Choose a prepared DR node and create a cluster on it. Production is never overwritten.",
        )
    if observations.log.production is None:
        reasons.add(
            "LEDGER_MISSING",
            "production's fingerprint was not read from the event log in this play",
            "First run the 'ledger' module with 'state: read' on the backup store. If the store is lost, override "
            "this check.",
            risk=DATA_LOSS,
        )
    return reasons


def check_candidate(
    candidate: RestoreCandidate, host: RestoreTarget, expected_version: str | None, cluster_id: str | None = None
) -> list[Problem]:
    """Return any reasons not to restore a candidate backup on this host.

    All of them can be overridden, because trying a backup on an empty node is harmless. Missing details about a sealed
    master key are not a reason to refuse: only an attempt can show whether the backup decrypts.

    :param cluster_id: the cluster ID from the event log that was read in this play
    """
    reasons = []
    if cluster_id and candidate.cluster_id and candidate.cluster_id != cluster_id:
        message = (
            f"{candidate.id} is a backup of cluster {candidate.cluster_id}, but the event log belongs to {cluster_id}"
        )
        reasons.append(_build_soft_reason("FOREIGN_BACKUP", message))
    if not candidate.verified:
        reasons.append(_build_soft_reason("UNVERIFIED", f"{candidate.id} was never verified in the backup store"))
    if host.distrusted:
        reasons.append(_build_soft_reason("VERSION", "this host's DSM version is unknown"))
    record: BackupRecord = {
        "snapshot_started": _convert_to_utc(candidate.snapshot_started),
        "sealed_for": [
            {**entry, "joined_at": _convert_to_utc(entry.get("joined_at"))}
            for entry in candidate.sealed_for
            if names.may_be_same_node(str(entry.get("node")), host.name)
        ],
        "version": candidate.version or expected_version,
    }
    copy = read_recorded_sealing_facts(candidate.id, record)
    if not copy.sealed_for:
        evidence = DecryptionEvidence(made_by=copy.version, node_runs=host.version or "")
        if DecryptionObstacle.MADE_BY_OTHER_RELEASE in judge_decryptability(evidence).against:
            reasons.append(
                _build_soft_reason(
                    "VERSION", f"{candidate.id}: {describe_release_mismatch(host.name, evidence).message}"
                )
            )
        message = f"{candidate.id} has no record of a master key sealed for {host.name}"
        return [*reasons, _build_soft_reason("JOIN_UNKNOWN", message)]
    pair = classify_pair(copy, copy.sealed_for[-1].node, platform_id=host.serial or "", version=host.version or "")
    if pair.kind == "impossible":
        reasons += [_build_soft_reason(reason.code, f"{candidate.id}: {reason.message}") for reason in pair.reasons]
    return reasons


def check_restore_journal(journal: Mapping[str, Any] | None, ids: Sequence[str], steps: Sequence[str]) -> list[Problem]:
    """Check this restore against the journal of an earlier restore into the same cluster."""
    if journal is None:
        return []
    state = journal.get("state")
    done = journal.get("candidate")
    if state == FAILED:
        return Problems.of(
            "HALF_DONE",
            f"a restore of {done} stopped in step {journal.get('step')!r}, and its result is unknown",
            _AGAIN,
        )
    if done not in ids:
        word = "was restored" if state in (DONE, RESTORED) else "is being restored"
        return [
            Problem(
                "ALREADY_RESTORED", f"{done} {word} on this host, but it is not one of the candidate backups", _AGAIN
            )
        ]
    if state != RESTORED and list(journal.get("steps") or ()) != list(steps):
        message = f"a restore of {done} that used different steps was interrupted"
        return [Problem("HALF_DONE", message, _AGAIN)]
    return []


def _check_target_cluster(host: RestoreTarget) -> list[Problem]:
    reasons = Problems()
    if host.fingerprint is None or not host.nodes:
        return [
            Problem("NO_CLUSTER", f"no cluster is responding on {host.name}", "Create one first with cluster_create.")
        ]
    if set(host.nodes) != {host.name}:
        reasons.add(
            "NOT_SINGLE_NODE",
            f"the cluster on {host.name} consists of {', '.join(host.nodes)}, but a restore requires a cluster with "
            "only this node",
            "Restore the backup before you add nodes. A cluster with other members is never overwritten.",
        )
    marker = host.marker or {}
    if marker.get("host") != host.name or marker.get("fingerprint") != host.fingerprint:
        reasons.add(
            "FOREIGN_CLUSTER",
            f"the cluster on {host.name} was not created by this collection for a recovery",
            "Create the cluster with cluster_create. A cluster created in any other way may contain data.",
        )
    return reasons


def _build_soft_reason(code: str, message: str) -> Problem:
    return Problem(code, message, f"Choose another backup, or override {code} to try this one anyway.", risk=UNCHECKED)


def _convert_to_utc(text: Any) -> str | None:
    """Convert a timestamp to the backup store's UTC format. Return None if it is invalid or has no time zone."""
    moment = parse_zoned_time(str(text))
    return f"{moment:%Y-%m-%dT%H:%M:%SZ}" if moment else None
