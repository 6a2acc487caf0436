# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Restores a backup on a node: checks the staged backup, keeps a journal, and runs the operator's steps one by one."""

from __future__ import annotations

import hashlib
import os
import re
import shutil
import time
from typing import Any, Mapping, NamedTuple, Sequence

from .._api import health
from .._api.client import Api
from .._base.errors import CommandFailed, DsmError, Refused, TimedOut, reasons_of
from .._base.filesystem.atomic_write import read_json, write_json
from .._base.filesystem.disk import pieces
from .._base.output.rerun_offers import Offer, adding
from .._base.parsers.json_documents import utc_text
from .._base.process.runner import Operations, fill_template
from .._base.reasons import TYPED_LENGTH, Reason, Reasons, split
from .._base.settings import appliance
from .._cluster.database import kept_copies
from .._store.backups.manifest import FileEntry, tree_digest
from . import restore_rules, restore_secrets
from .restore_rules import ARTICLE, Candidate

_UNSAFE = re.compile(r"[^a-z0-9_.-]+")


class Step(NamedTuple):
    """A restore command of the operator."""

    name: str
    argv: list[str]
    #: regular expression; if the output of a failed command matches, the master key in the backup does not open here
    key_error: str = ""


def filled_steps(params: Mapping[str, Any], candidate: Candidate) -> list[Step]:
    """Return the operator's steps with the values of a candidate filled in.

    Raises :class:`TemplateMissing` if there are no steps, and :class:`Refused` if a placeholder is unknown or the steps
    would not restore a backup.
    """
    steps: Sequence[Mapping[str, Any]] = params["steps"]
    values = {
        "archive": candidate.path,
        "directory": candidate.path if os.path.isdir(candidate.path) else os.path.dirname(candidate.path),
        "backup_id": candidate.id,
        "config": params["config"],
        "kubeconfig": params["kubeconfig"],
        "run_id": params["run_id"] or "",
        "secrets": restore_secrets.path(params),
    }
    if not steps:
        fill_template(None, values, name="steps (what restores a backup)", article=ARTICLE)
    filled = [
        Step(
            step["name"],
            fill_template(step["argv"], values, name=step["name"], article=ARTICLE),
            step.get("key_error") or "",
        )
        for step in steps
    ]
    reasons = restore_rules.step_reasons(steps)
    if reasons:
        raise Refused("These steps would not restore a backup.", reasons[0].code, reasons=reasons)
    return filled


def template_reasons(params: Mapping[str, Any], candidates: Sequence[Candidate]) -> list[Reason]:
    """Return why the operator's steps cannot work with any candidate."""
    try:
        for candidate in candidates[:1]:
            filled_steps(params, candidate)
    except DsmError as error:
        return reasons_of(error)
    return []


def choose(
    candidates: Sequence[Candidate], host: restore_rules.Host, params: Mapping[str, Any]
) -> tuple[Candidate | None, list[Reason], list[dict[str, Any]]]:
    """Return the first usable candidate, the reasons accepted for it, and the candidates that were skipped."""
    passed_over: list[dict[str, Any]] = []
    ledger = (params["testimony"] or {}).get("ledger") or {}
    for candidate in candidates:
        reasons = restore_rules.candidate_reasons(candidate, host, params["expected_version"], ledger.get("cluster_id"))
        standing, accepted = split(reasons, params["accept"])
        if not standing:
            kept_path = appliance.read(params.get("appliance")).kept_path
            standing = staged_reasons(candidate, params["data_path"], params["free_factor"], kept_path)
        if not standing:
            return candidate, accepted, passed_over
        passed_over.append({"id": candidate.id, "reasons": [reason.as_dict() for reason in standing]})
    return None, [], passed_over


def none_chosen(host: restore_rules.Host, passed_over: Sequence[Mapping[str, Any]], api: Api) -> Refused:
    """Return the error if :func:`choose` found no candidate."""
    # Another backup would not help if only the host's version is unknown, because its certificate is not trusted.
    message = f"None of the candidates ({len(passed_over)}) can be restored onto {host.name}."
    reasons = [Reason.from_dict(reason) for entry in passed_over for reason in entry["reasons"]]
    code = "NO_CANDIDATE"
    remedy = ""
    answer = health.Answer(None) if host.version else api.ask_health("plain")
    if answer.why:
        message += f" Its version could not be queried: {answer.why}."
    if host.distrusted and {reason.code for reason in reasons} == {"VERSION"}:
        code = "API_CERTIFICATE"
        remedy = f"{answer.remedy} To restore without knowing the version, accept VERSION."
    return Refused(
        message,
        code,
        remedy,
        reasons,
        passed_over=passed_over,
    )


def follow_appliance(params: dict[str, Any], settings: appliance.Appliance) -> None:
    """Let the options ``config`` and ``data_path`` follow ``dsm_appliance``."""
    params["config"] = settings.config_of_recovery or params["config"]
    if params["data_path"] == "/var" and settings.database_path != appliance.ASSUMED.database_path:
        params["data_path"] = settings.database_path


def staged_reasons(candidate: Candidate, data_path: str, factor: float, kept_path: str) -> list[Reason]:
    """Return hard reasons if a staged backup differs from the verified one or does not fit. Reads every byte."""
    if not os.path.exists(candidate.path):
        return [Reason("NOT_STAGED", f"{candidate.id}: there is nothing at {candidate.path}", "Stage it again.")]
    size, hashes = _measure(candidate.path)
    if size == 0:
        return [Reason("EMPTY", f"{candidate.id}: {candidate.path} is empty", "Stage it again.")]
    reasons = Reasons()
    if candidate.sha256 not in hashes:
        reasons.add(
            "HASH",
            f"{candidate.id}: {candidate.path} differs from the backup that was verified on the store",
            "Stage it again.",
        )
    try:
        free = shutil.disk_usage(data_path).free
    except OSError as error:
        what = f"the space on {data_path} cannot be read: {error.strerror}"
        return [
            *reasons,
            Reason("NO_SPACE", what, f"Set data_path or {appliance.named('database_path')} to where the database is."),
        ]
    if free < factor * size:
        reasons.add(
            "NO_SPACE",
            f"{candidate.id} has {size} bytes and {data_path} {free} free; {factor:g} times the size is needed",
            f"Free space on {data_path}. If the database is elsewhere, set {appliance.named('database_path')}."
            + kept_copies.hint(kept_path),
        )
    return reasons


class Journal:
    """The progress of a restore on this node, in a file that survives a killed run."""

    def __init__(self, state_dir: str) -> None:
        self.path = os.path.join(state_dir, "restore.json")
        self.entry: dict[str, Any] | None = read_json(self.path)

    def of(self, fingerprint: str | None) -> dict[str, Any] | None:
        """Return the entry, if it is about the cluster with this fingerprint."""
        return self.entry if self.entry and self.entry.get("fingerprint") == fingerprint else None

    def note(self, **changes: Any) -> None:
        """Writes the entry with ``changes``."""
        self.entry = {**(self.entry or {}), **changes}
        write_json(self.path, self.entry)

    def begin(self, candidate: Candidate, fingerprint: str | None, run_id: str, steps: Sequence[str]) -> None:
        """Replace the entry with one for a new restore."""
        self.entry = None
        self.note(
            candidate=candidate.id,
            sha256=candidate.sha256,
            fingerprint=fingerprint,
            run_id=run_id,
            steps=list(steps),
            step=None,
            done=0,
            state=restore_rules.RUNNING,
            started_at=utc_text(time.time()),
        )


def would_start_a_step(steps: Sequence[Step], entry: Mapping[str, Any] | None, operations: Operations) -> bool:
    """Return whether this run would begin to overwrite the database, and not only wait for a restore under way."""
    if entry is None:
        return True
    have_all_begun = int(entry.get("done", 0)) >= len(steps) or entry.get("step") == steps[-1].name
    return not have_all_begun and not operations.running("restore")


def carry_out(
    steps: Sequence[Step], journal: Journal, operations: Operations, timeout: float, secrets: Sequence[str]
) -> None:
    """Run the steps that the journal does not list as done, each once. Raises :class:`CommandFailed`.

    :param secrets: texts that are hidden in their output
    """
    # If an earlier run has started a step, its result is used, or awaited if the step still runs. A failed or
    # interrupted step is not repeated, because its effect is unknown.
    entry = journal.entry or {}
    for number, (name, argv, key_error) in enumerate(steps):
        if number < int(entry.get("done", 0)):
            continue
        operation = _operation(number, name)
        begun = journal.entry is not None and journal.entry.get("step") == name
        earlier = operations.status(operation) if begun else None
        if not begun:
            _nothing_runs(operation, operations)
            operations.forget(operation)
            journal.note(step=name)
        if earlier is not None and not earlier.running:
            result = earlier
        else:
            result = operations.start_or_attach(operation, argv, timeout=timeout, secrets=secrets, sign=key_error)
        if result.rc != 0:
            # The step may have been started before it had this key_error.
            refused = result.has_sign or bool(key_error and re.search(key_error, result.output_tail))
            journal.note(
                state=restore_rules.FAILED,
                failed_at=utc_text(time.time()),
                rc=result.rc,
                key_opens=False if refused else None,
            )
            how = "was interrupted" if result.rc is None else f"ended with exit code {result.rc}"
            if refused:
                raise KeyRefused(entry.get("candidate"), f"the restore step {name} {how} and says so", step=name)
            raise CommandFailed(
                f"HALF_DONE: the restore step {name} {how}. The restore is incomplete.",
                "HALF_DONE",
                "Read the output, and repair the cause. If that is the backup, choose an earlier one with "
                "dsm_backup_id. The next run of the playbook wipes this cluster and restores "
                "again; without one, use cluster_reset because: own_trial. If the vendor's support finishes this "
                "restore by hand, go on with step 3 of the runbook instead, and accept "
                f"HALF_DONE:{str(entry.get('fingerprint'))[:TYPED_LENGTH]} there.",
                step=name,
                rc=result.rc,
                output_tail=result.output_tail,
                journal=journal.path,
            )
        journal.note(done=number + 1)
    journal.note(state=restore_rules.DONE, step=None)


class KeyRefused(DsmError):
    """The node cannot open the master key in a backup: the only error after which another backup may work."""

    default_code = "NOT_SERVING"
    default_remedy = (
        "Reset this host (cluster_reset because: own_trial), create the cluster again, and restore a backup that was"
        " taken while this node was a member of the cluster."
    )

    def __init__(self, backup: Any, why: str, **details: Any) -> None:
        super().__init__(
            f"The master key in backup {backup} cannot be decrypted on this node: {why}.", key_opens=False, **details
        )


def await_service(api: Api, timeout: float, fingerprint: str) -> float:
    """Wait until the plain health check of the service returns 204, and return the seconds that this took.

    A service that cannot open the master key looks like one that starts slowly, so nothing is concluded from the time.
    A response with an untrusted certificate is ignored, because it could come from another host.

    :raises TimedOut: the service may still be starting, or its certificate is not trusted
    """
    started = time.monotonic()
    while True:
        answer = api.ask_health("plain")
        if answer.status == 204:
            return round(time.monotonic() - started, 3)
        if time.monotonic() - started >= timeout:
            raise _not_serving(api, answer, timeout, fingerprint)
        time.sleep(min(1.0, max(0.05, timeout / 100)))


def _not_serving(api: Api, answer: health.Answer, timeout: float, fingerprint: str) -> TimedOut:
    if answer.failure in health.NOT_VERIFIED:
        return TimedOut(
            f"The restore commands succeeded, but their result could not be checked: the service on "
            f"{api.endpoint.label} showed no certificate that is trusted.",
            answer.reasons[0].code if answer.reasons else "API_CERTIFICATE",
            f"{answer.remedy or 'Check the certificate of the DSM API.'} Then run this again: no step is "
            "repeated. There is no need to reset this host.",
            answer.reasons,
            last_state=answer.as_dict(),
        )
    again = Offer("Run this again: no step is repeated, and it continues to wait")
    give_up = adding("try another backup: add", dsm_accept=f"KEY_DID_NOT_OPEN:{fingerprint[:TYPED_LENGTH]}")
    error = TimedOut(
        f"NOT_SERVING: the restore commands succeeded, but the service on {api.endpoint.label} is not up after "
        f"{timeout:.0f} s ({answer.status or answer.failure}). It may still be starting.",
        "NOT_SERVING",
        f"{again.text}. Meanwhile, check the log of the DSM service. Only if that says that the master key cannot be "
        f"decrypted, let fail_over wipe this restore and {give_up.text}.",
        last_state=answer.as_dict(),
    )
    error.offers = (again, give_up)
    return error


def _operation(number: int, name: str) -> str:
    return f"restore-{number + 1:02d}-{_UNSAFE.sub('-', name.lower())[:40]}"


def _nothing_runs(operation: str, operations: Operations) -> None:
    earlier = operations.status(operation)
    if earlier is not None and earlier.running:
        raise Refused(
            f"The operation {operation} of an earlier restore has been running on this host since "
            f"{earlier.started_at}.",
            "OPERATION_CONFLICT",
            "Wait for it to finish, then reset this host, create the cluster again, and restore again.",
        )


def _measure(path: str) -> tuple[int, set[str]]:
    """Return the bytes of a staged backup, and the hashes that may identify it: of the file, and of the tree."""
    names = [""]
    if os.path.isdir(path):
        walked = [os.path.join(directory, file) for directory, _names, found in os.walk(path) for file in found]
        names = [os.path.relpath(file, path) for file in walked]
    entries = []
    for name in names:
        digest, size = _hash(os.path.join(path, name) if name else path)
        entries.append(FileEntry(name or os.path.basename(path), size, 0, digest))
    tree = tree_digest(entries)
    hashes = {tree} if os.path.isdir(path) else {tree, entries[0].sha256}
    return sum(entry.size for entry in entries), hashes


def _hash(path: str) -> tuple[str, int]:
    digest = hashlib.sha256()
    size = 0
    for piece in pieces(path):
        digest.update(piece)
        size += len(piece)
    return digest.hexdigest(), size
