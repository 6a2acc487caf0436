# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Restores a backup on a node: checks the staged backup, keeps a journal and runs the operator's steps in order."""

from __future__ import annotations

import hashlib
import os
import re
import shutil
import time
from typing import Any, Mapping, NamedTuple, Sequence

from .._api import health
from .._api.client import ApiClient, ApiEndpoint
from .._base.errors import CommandFailed, DsmError, Refused, TimedOut, list_error_reasons
from .._base.filesystem.atomic_write import read_json, write_json
from .._base.filesystem.disk import read_in_chunks
from .._base.output.playbook_commands import build_rerun
from .._base.parsers.json_documents import format_utc_time
from .._base.problems import Problem, Problems, Way
from .._base.process.runner import DetachedOperations, fill_argv_template
from .._base.reasons import TYPED_LENGTH, split_by_acceptance
from .._base.settings import appliance
from .._cluster.database import kept_copies
from .._store.backups.manifest_entries import FileEntry, compute_tree_digest
from . import restore_rules, restore_secrets, restore_states
from .restore_rules import ARTICLE, RestoreCandidate

_UNSAFE = re.compile(r"[^a-z0-9_.-]+")


class RestoreStep(NamedTuple):
    """A restore command supplied by the operator."""

    name: str
    argv: list[str]
    #: regular expression; a match in a failed command's output means that the master key cannot be decrypted here
    key_error: str = ""


def build_restore_steps(params: Mapping[str, Any], candidate: RestoreCandidate) -> list[RestoreStep]:
    """Return the operator's steps with their placeholders filled in for a candidate backup.

    :raises TemplateMissing: no steps are configured
    :raises Refused: a placeholder is unknown, or the steps would not restore a backup
    """
    steps: Sequence[Mapping[str, Any]] = params["steps"]
    values = {
        "archive": candidate.path,
        "directory": candidate.path if os.path.isdir(candidate.path) else os.path.dirname(candidate.path),
        "backup_id": candidate.id,
        "config": params["config"],
        "kubeconfig": params["kubeconfig"],
        "run_id": params["run_id"] or "",
        "secrets": restore_secrets.choose_secrets_path(params),
    }
    if not steps:
        fill_argv_template(None, values, name="the restore option 'steps'", article=ARTICLE)
    filled = [
        RestoreStep(
            step["name"],
            fill_argv_template(step["argv"], values, name=step["name"], article=ARTICLE),
            step.get("key_error") or "",
        )
        for step in steps
    ]
    reasons = restore_rules.check_restore_steps(steps)
    if reasons:
        raise Refused("These steps would not restore a backup.", reasons[0].code, reasons=reasons)
    return filled


def check_restore_commands(params: Mapping[str, Any], candidates: Sequence[RestoreCandidate]) -> list[Problem]:
    """Return any problems with the operator's steps that would affect every candidate backup."""
    try:
        for candidate in candidates[:1]:
            build_restore_steps(params, candidate)
    except DsmError as error:
        return list_error_reasons(error)
    return []


def choose_staged_backup(
    candidates: Sequence[RestoreCandidate], host: restore_rules.RestoreTarget, params: Mapping[str, Any]
) -> tuple[RestoreCandidate | None, list[Problem], list[dict[str, Any]]]:
    """Return the first usable candidate, its overridden reasons, and the candidates that were skipped."""
    passed_over: list[dict[str, Any]] = []
    ledger = (params["observations"] or {}).get("ledger") or {}
    for candidate in candidates:
        reasons = restore_rules.check_candidate(candidate, host, params["expected_version"], ledger.get("cluster_id"))
        standing, accepted = split_by_acceptance(reasons, params["accept"])
        if not standing:
            kept_path = appliance.parse_appliance(params.get("appliance")).kept_path
            standing = check_staged_backup(candidate, params["data_path"], params["free_factor"], kept_path)
        if not standing:
            return candidate, accepted, passed_over
        passed_over.append({"id": candidate.id, "reasons": [reason.as_dict() for reason in standing]})
    return None, [], passed_over


def build_no_candidate_error(
    host: restore_rules.RestoreTarget, passed_over: Sequence[Mapping[str, Any]], api: ApiClient
) -> Refused:
    """Return the error to raise when :func:`choose_staged_backup` finds no usable candidate."""
    # Another backup would not help if only the host's version is unknown, because its certificate is not trusted.
    message = f"None of the candidate backups ({len(passed_over)}) can be restored onto {host.name}."
    reasons = [Problem.from_dict(reason) for entry in passed_over for reason in entry["reasons"]]
    code = "NO_CANDIDATE"
    remedy = ""
    answer = health.HealthAnswer(None) if host.version else api.ask_health("plain")
    if answer.why:
        message += f" The host's DSM version could not be queried: {answer.why}."
    if host.distrusted and {reason.code for reason in reasons} == {"VERSION"}:
        code = "API_CERTIFICATE"
        remedy = f"{answer.remedy} To restore without knowing the DSM version, override VERSION."
    return Refused(
        message,
        code,
        remedy,
        reasons,
        passed_over=passed_over,
    )


def apply_appliance_settings(params: dict[str, Any], settings: appliance.Appliance) -> None:
    """Update the ``config`` and ``data_path`` options from ``dsm_appliance``."""
    params["config"] = settings.config_of_recovery or params["config"]
    if params["data_path"] == "/var" and settings.database_path != appliance.ASSUMED.database_path:
        params["data_path"] = settings.database_path


def check_staged_backup(candidate: RestoreCandidate, data_path: str, factor: float, kept_path: str) -> list[Problem]:
    """Check that a staged backup matches the verified backup and that there is enough space to restore it.

    This reads the entire backup. The returned reasons cannot be overridden.
    """
    if not os.path.exists(candidate.path):
        return [Problem("NOT_STAGED", f"{candidate.id}: {candidate.path} does not exist", "Stage it again.")]
    size, hashes = _hash_staged_backup(candidate.path)
    if size == 0:
        return [Problem("EMPTY", f"{candidate.id}: {candidate.path} is empty", "Stage it again.")]
    reasons = Problems()
    if candidate.sha256 not in hashes:
        reasons.add(
            "HASH",
            f"{candidate.id}: {candidate.path} differs from the backup that was verified in the backup store",
            "Stage it again.",
        )
    try:
        free = shutil.disk_usage(data_path).free
    except OSError as error:
        what = f"cannot determine the free space on {data_path}: {error.strerror}"
        return [
            *reasons,
            Problem(
                "NO_SPACE",
                what,
                f"Set data_path or {appliance.format_appliance_keys('database_path')} to the database's location.",
            ),
        ]
    if free < factor * size:
        reasons.add(
            "NO_SPACE",
            f"{candidate.id} is {size} bytes and needs {factor:g} times that space, but {data_path} has only {free} "
            "bytes free",
            (
                f"Free up space on {data_path}. If the database is stored elsewhere, set "
                f"{appliance.format_appliance_keys('database_path')}."
            )
            + kept_copies.describe_copies_taking_space(kept_path),
        )
    return reasons


class RestoreJournal:
    """Records a restore's progress in a file on this node, so that it survives a killed run."""

    def __init__(self, state_dir: str) -> None:
        self.path = os.path.join(state_dir, "restore.json")
        self.entry: dict[str, Any] | None = read_json(self.path)

    def find_entry(self, fingerprint: str | None) -> dict[str, Any] | None:
        """Return the journal entry if it belongs to the cluster with this fingerprint."""
        return self.entry if self.entry and self.entry.get("fingerprint") == fingerprint else None

    def note(self, **changes: Any) -> None:
        """Update the journal entry with ``changes`` and save it."""
        self.entry = {**(self.entry or {}), **changes}
        write_json(self.path, self.entry)

    def begin(self, candidate: RestoreCandidate, fingerprint: str | None, run_id: str, steps: Sequence[str]) -> None:
        """Start a new journal entry, replacing any existing entry."""
        self.entry = None
        self.note(
            candidate=candidate.id,
            sha256=candidate.sha256,
            fingerprint=fingerprint,
            run_id=run_id,
            steps=list(steps),
            step=None,
            done=0,
            state=restore_states.RUNNING,
            started_at=format_utc_time(time.time()),
        )


def would_start_a_step(
    steps: Sequence[RestoreStep], entry: Mapping[str, Any] | None, operations: DetachedOperations
) -> bool:
    """Return whether this run would start a step that overwrites the database, rather than just wait for one."""
    if entry is None:
        return True
    have_all_begun = int(entry.get("done", 0)) >= len(steps) or entry.get("step") == steps[-1].name
    return not have_all_begun and not operations.running("restore")


def run_restore_steps(
    steps: Sequence[RestoreStep],
    journal: RestoreJournal,
    operations: DetachedOperations,
    timeout: float,
    secrets: Sequence[str],
) -> None:
    """Run the steps that are not yet marked as done in the journal. No step is run twice.

    :param secrets: values to redact from the steps' output
    :raises CommandFailed: a step failed or was interrupted
    """
    # If an earlier run started a step, use its result, waiting for it if necessary. A failed or
    # interrupted step is not repeated, because its effect is unknown.
    entry = journal.entry or {}
    for number, (name, argv, key_error) in enumerate(steps):
        if number < int(entry.get("done", 0)):
            continue
        operation = _build_operation_name(number, name)
        begun = journal.entry is not None and journal.entry.get("step") == name
        earlier = operations.status(operation) if begun else None
        if not begun:
            _require_not_running(operation, operations)
            operations.forget(operation)
            journal.note(step=name)
        if earlier is not None and not earlier.running:
            result = earlier
        else:
            result = operations.start_or_attach(operation, argv, timeout=timeout, secrets=secrets, sign=key_error)
        if result.rc != 0:
            # The step may have been started before this key_error was configured.
            refused = result.has_sign or bool(key_error and re.search(key_error, result.output_tail))
            journal.note(
                state=restore_states.FAILED,
                failed_at=format_utc_time(time.time()),
                rc=result.rc,
                key_opens=False if refused else None,
            )
            how = "was interrupted" if result.rc is None else f"ended with exit code {result.rc}"
            if refused:
                raise MasterKeyError(
                    entry.get("candidate"), f"the restore step {name} {how} and reported a key error", step=name
                )
            raise CommandFailed(
                f"HALF_DONE: the restore step {name} {how}. The restore is incomplete.",
                "HALF_DONE",
                "Read the output and fix the cause. If the backup is at fault, choose an earlier one with "
                "dsm_backup_id. Rerunning the playbook will wipe this cluster and restore again. If DSM is running by "
                "then, for example because vendor support has completed the restore, the playbook asks first. "
                "If you are not using a playbook, run cluster_reset with 'because: own_trial'.",
                step=name,
                rc=result.rc,
                output_tail=result.output_tail,
                journal=journal.path,
            )
        journal.note(done=number + 1)
    journal.note(state=restore_states.DONE, step=None)


class MasterKeyError(DsmError):
    """The node cannot decrypt a backup's master key. This is the only error that justifies trying another backup."""

    default_code = "NOT_SERVING"
    default_remedy = (
        "Reset this host (cluster_reset with 'because: own_trial'), recreate the cluster, and restore a backup taken "
        "while this node was a cluster member."
    )

    def __init__(self, backup: Any, why: str, **details: Any) -> None:
        super().__init__(
            f"The master key in backup {backup} cannot be decrypted on this node: {why}.", key_opens=False, **details
        )


def build_restored_api_client(params: Mapping[str, Any], own_addresses: Sequence[str]) -> ApiClient:
    """Return a client for the DSM API on this node."""
    addresses = [params["api_address"], *params["expected_addresses"], *own_addresses, "127.0.0.1"]
    endpoint = ApiEndpoint(next(filter(None, addresses)), params["api_port"], params["api_host"])
    return ApiClient(endpoint, params["ca_path"], ca_pem=params["ca_pem"])


def await_service(api: ApiClient, timeout: float, fingerprint: str) -> float:
    """Wait until the service's plain health check returns 204, and return the number of seconds waited.

    A timeout does not prove a key error, because a service that cannot decrypt the master key looks the same as one
    that is starting slowly. Responses with an untrusted certificate are ignored, since they could come from another
    host.

    :raises TimedOut: the service may still be starting, or its certificate is not trusted
    """
    started = time.monotonic()
    while True:
        answer = api.ask_health("plain")
        if answer.status == 204:
            return round(time.monotonic() - started, 3)
        if time.monotonic() - started >= timeout:
            raise _build_not_serving_error(api, answer, timeout, fingerprint)
        time.sleep(min(1.0, max(0.05, timeout / 100)))


def _build_not_serving_error(api: ApiClient, answer: health.HealthAnswer, timeout: float, fingerprint: str) -> TimedOut:
    if answer.failure in health.NOT_VERIFIED:
        return TimedOut(
            "The restore commands succeeded, but the result could not be checked because the service on "
            f"{api.endpoint.label} did not present a trusted certificate.",
            answer.reasons[0].code if answer.reasons else "API_CERTIFICATE",
            "Make sure that the certificate is trusted. You do not need to reset this host.",
            answer.reasons,
            last_state=answer.as_dict(),
        )
    give_up = build_rerun(dsm_accept=f"KEY_DID_NOT_OPEN:{fingerprint[:TYPED_LENGTH]}")
    return TimedOut(
        f"The restore commands succeeded, but the service on {api.endpoint.label} is not up after "
        f"{timeout:.0f} s ({answer.status or answer.failure}). It may still be starting.",
        "NOT_SERVING",
        [
            Way("Rerun to keep waiting (completed steps will not be repeated)", build_rerun()),
            Way(
                "Meanwhile, check the DSM service log. Only if the log shows that the master key cannot be decrypted, "
                "let fail_over wipe this restore and try another backup",
                give_up,
            ),
        ],
        last_state=answer.as_dict(),
    )


def _build_operation_name(number: int, name: str) -> str:
    return f"restore-{number + 1:02d}-{_UNSAFE.sub('-', name.lower())[:40]}"


def _require_not_running(operation: str, operations: DetachedOperations) -> None:
    earlier = operations.status(operation)
    if earlier is not None and earlier.running:
        raise Refused(
            f"Operation {operation} from an earlier restore has been running on this host since {earlier.started_at}.",
            "OPERATION_CONFLICT",
            "Wait for it to finish. Then reset this host, recreate the cluster and restore again.",
        )


def _hash_staged_backup(path: str) -> tuple[int, set[str]]:
    """Return a staged backup's size and the hashes that can identify it: its tree digest and any single-file hash."""
    names = [""]
    if os.path.isdir(path):
        walked = [os.path.join(directory, file) for directory, _names, found in os.walk(path) for file in found]
        names = [os.path.relpath(file, path) for file in walked]
    entries = []
    for name in names:
        digest, size = _hash_file(os.path.join(path, name) if name else path)
        entries.append(FileEntry(name or os.path.basename(path), size, 0, digest))
    tree = compute_tree_digest(entries)
    hashes = {tree} if os.path.isdir(path) else {tree, entries[0].sha256}
    return sum(entry.size for entry in entries), hashes


def _hash_file(path: str) -> tuple[str, int]:
    digest = hashlib.sha256()
    size = 0
    for piece in read_in_chunks(path):
        digest.update(piece)
        size += len(piece)
    return digest.hexdigest(), size
