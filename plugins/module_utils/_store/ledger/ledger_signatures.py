# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Signs the event log with a key on the controller, and keeps the signatures in the store's ``evidence`` directory.

Anyone with write access to the store can append events or replace the log. The controller therefore signs a *statement*
whenever its run has recorded events or written a report. The statement covers the log up to one event, and lists the
run's own events and report checksums. It also includes the previous signature's checksum, so that deletions are
detected. Each signed statement is an immutable file, which ``verify_evidence.py`` can check without this collection.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import re
import shlex
import time
import typing as t

from ..._base.errors import Refused, Unreadable
from ..._base.filesystem.disk import make_directory, read_bytes, write_to_store
from ..._base.parsers.json_documents import (
    InvalidDocumentError,
    encode_canonical_json,
    format_utc_time,
    hash_json,
    parse_json_object,
)
from ..._base.process.runner import Runner
from ..._base.recorded_events import RecordedEvents
from ..store import ClusterStore, list_directory
from .events import parse_event_lines
from .log_lines import open_log, read_lines
from .report_names import read_report_name

#: Namespace of the signatures, which makes them invalid for other purposes (ssh-keygen(1), ``-n``).
NAMESPACE = "kmsops-evidence"
#: Prefix of the run ids of timers on the store, which have no key.
TIMER = "timer-"
#: Text in an ssh-keygen error -> error code, problem and fix
_KEY_PROBLEMS = (
    ("incorrect passphrase", "EVIDENCE_KEY_LOCKED", "has a passphrase, which cannot be entered in a scheduled run",
     "Create a dedicated key without a passphrase: ssh-keygen -t ed25519 -N '' -f {key}"),
    ("permissions", "EVIDENCE_KEY_OPEN", "is readable by other users", "Run: chmod 600 {key}"),
)  # fmt: skip


def draft_statement(
    store: ClusterStore,
    began: t.Mapping[str, t.Any] | None,
    reports: t.Sequence[str],
    checksums: t.Mapping[str, str] | None = None,
) -> tuple[dict[str, t.Any], dict[str, t.Any]]:
    """Return the next statement (empty if nothing is new) and the state of the log.

    The state contains ``events``, ``head``, the number of ``signed`` events, and ``lost`` signatures.

    :param began: the last event when the run began; empty if there was none, None if unknown
    :param reports: paths of additional files to sign
    :param checksums: SHA-256 hashes of reports on other hosts, keyed by name
    """
    hashes, by_timers = _read_event_hashes(store)
    count = len(hashes) - 1
    start = count if began is None else int(began.get("sequence") or 0)
    if began and start and not _fits_log({"events": start, "head": began.get("hash")}, hashes):
        raise _explain_exchanged_log(start)
    earlier, previous = _read_statements(store, _list_signature_files(store))
    sums = dict(checksums or {})
    for path in reports:
        content = _read_report(path)
        sums[read_report_name(content, path)] = hashlib.sha256(content).hexdigest()

    head = {"events": count, "head": hashes[-1]}
    lost = [name for name, statement in earlier.items() if not _fits_log(statement, hashes)]
    log_state = {**head, "signed": _count_signed(earlier.values(), hashes), "lost": lost}
    head_is_signed = bool(earlier) and earlier[max(earlier)].get("head") == hashes[-1]
    if head_is_signed and not sums:
        return {}, log_state
    written = _build_ranges(number for number in range(start + 1, count + 1) if number not in by_timers)
    cluster = store.identity.cluster_id
    return dict(head, format=1, cluster=cluster, written=written, reports=sums, previous=previous), log_state


def draft_own_statement(
    store: ClusterStore, recorded: RecordedEvents, checksums: t.Mapping[str, str]
) -> dict[str, t.Any]:
    """Return a statement about exactly these events and reports. Without events, it ends at the log's last event.

    A recovery signs after each step, so this normally reads neither the whole log nor the older signatures.
    """
    if recorded["written"]:
        head = {"events": recorded["written"][-1][1], "head": recorded["head"]}
        if not _is_in_log(store, head):
            raise _explain_exchanged_log(recorded["written"][-1][1])
    else:
        head = _read_head(store)
    _newest, previous = _read_statements(store, _list_signature_files(store)[-1:])
    contents = {"written": recorded["written"], "reports": dict(checksums)}
    return {**head, **contents, "format": 1, "cluster": store.identity.cluster_id, "previous": previous}


def _explain_exchanged_log(sequence: int) -> Refused:
    return Refused(
        f"The event log has changed since this run started: event {sequence} is missing or different.",
        "LOG_EXCHANGED",
        "Nothing was signed. Find out who modified the store during the run. The log file's modification time "
        "shows when.",
    )


def _read_head(store: ClusterStore) -> dict[str, t.Any]:
    chain = store.ledger.require_intact()
    return {"events": chain.count, "head": chain.head.hash if chain.head else ""}


def _is_in_log(store: ClusterStore, statement: t.Mapping[str, t.Any]) -> bool:
    """Return :func:`_fits_log`. The whole log is read only if it does not end with the statement's last event."""
    ends_there = _read_head(store) == {"events": statement.get("events"), "head": statement.get("head")}
    return ends_there or _fits_log(statement, _read_event_hashes(store)[0])


def _count_signed(statements: t.Iterable[t.Mapping[str, t.Any]], hashes: t.Sequence[str]) -> int:
    """Return the number of events covered by statements that match this event log."""
    signed: set[int] = set()
    for statement in statements:
        if _fits_log(statement, hashes):
            for first, last in statement.get("written") or ():
                signed.update(range(first, last + 1))
    return len(signed)


def sign_statement(runner: Runner, key: str, statement: t.Mapping[str, t.Any]) -> tuple[dict[str, t.Any], str]:
    """Return the statement, timestamped with this host's clock, and its signature. Never prompts for a passphrase."""
    if not os.path.isfile(key):
        raise Refused(
            f"The key {key} does not exist on this host, so the event log was not signed.",
            "EVIDENCE_KEY_MISSING",
            "Set dsm_evidence_key to the path of an SSH private key on the controller.",
        )
    if key.endswith(".pub"):
        raise Refused(
            f"{key} is a public key, so the event log was not signed.",
            "EVIDENCE_KEY_UNREADABLE",
            "Set dsm_evidence_key to the private key, whose name lacks .pub.",
        )
    quoted = shlex.quote(key)
    looked = runner.run(["ssh-keygen", "-y", "-P", "", "-f", key], check=False, reading=True)
    if looked.rc != 0:
        for words, code, wrong, remedy in _KEY_PROBLEMS:
            if words in looked.stderr.lower():
                raise Refused(f"The key {key} {wrong}. The event log was not signed.", code, remedy.format(key=quoted))
        raise Refused(
            f"ssh-keygen cannot read {key} as an SSH private key. The event log was not signed.",
            "EVIDENCE_KEY_UNREADABLE",
            f"To see the error, run: ssh-keygen -y -f {quoted}",
        )
    command = ["ssh-keygen", "-q", "-Y", "sign", "-n", NAMESPACE, "-f", key]
    statement = {**statement, "signed_at": format_utc_time(time.time())}
    done = runner.run(command, stdin=encode_canonical_json(statement).decode("ascii"), check=False, reading=True)
    armored = re.fullmatch(r"-+BEGIN SSH SIGNATURE-+([^-]+)-+END SSH SIGNATURE-+\s*", done.stdout)
    if done.rc != 0 or not armored:
        raise Refused(
            f"Signing with the key {key} failed: {' '.join(done.stderr.split())[:200]}.",
            "EVIDENCE_KEY_UNREADABLE",
            f"A PEM key requires its public key file in the same directory: ssh-keygen -y -f {quoted} > {quoted}.pub",
        )
    return statement, "".join(armored[1].split())


def write_signature(
    store: ClusterStore, statement: t.Mapping[str, t.Any], signature: str, write: bool
) -> tuple[str, bool]:
    """Save a signed statement in the store. Return its path and whether it is new."""
    if statement.get("cluster") != store.identity.cluster_id or not _is_in_log(store, statement) or not signature:
        raise Refused(
            "This signature does not belong to this cluster's event log.",
            "EVIDENCE_FOREIGN",
            "Pass statement and signature exactly as this module returned them, and check store and cluster_id.",
        )
    path = os.path.join(store.path, "evidence", _build_file_name(statement))
    new = not os.path.exists(path)
    if new and write:
        make_directory(os.path.dirname(path))
        write_to_store(path, encode_canonical_json({"statement": statement, "signature": signature}) + b"\n")
    return path, new


def _read_event_hashes(store: ClusterStore) -> tuple[list[str], set[int]]:
    """Return the event hashes keyed by sequence number, and the numbers of timer events. Events are not retained."""
    hashes = [""]
    by_timers = set()
    try:
        with open_log(store.ledger.path) as log:
            for event in parse_event_lines(read_lines(log)):
                hashes.append(event.hash)
                if event.run_id.startswith(TIMER):
                    by_timers.add(event.sequence)
    except InvalidDocumentError:
        store.ledger.distrust_checkpoint()
        store.ledger.require_intact()
        # Another run has repaired the log in the meantime.
        return _read_event_hashes(store)
    return hashes, by_timers


def _fits_log(statement: t.Mapping[str, t.Any], hashes: t.Sequence[str]) -> bool:
    """Return whether the log still contains the last event covered by a statement."""
    count = statement.get("events")
    return isinstance(count, int) and 0 <= count < len(hashes) and statement.get("head") == hashes[count]


def _build_ranges(numbers: t.Iterable[int]) -> list[list[int]]:
    """Collapse ascending numbers into contiguous ``[first, last]`` ranges."""
    rows: list[list[int]] = []
    for number in numbers:
        if rows and rows[-1][1] == number - 1:
            rows[-1][1] = number
        else:
            rows.append([number, number])
    return rows


def _build_file_name(statement: t.Mapping[str, t.Any]) -> str:
    return f"{statement['events']:08d}-{hash_json(statement)[:16]}.json"


def _list_signature_files(store: ClusterStore) -> list[str]:
    """Return the names of the signature files, in the order of their last events."""
    return [name for name in list_directory(store.path, "evidence") if name.endswith(".json")]


def _read_statements(store: ClusterStore, names: t.Iterable[str]) -> tuple[dict[str, dict[str, t.Any]], str]:
    """Return the statements in these files keyed by file name, and the last file's SHA-256."""
    found = {}
    data = b""
    for name in names:
        path = os.path.join(store.path, "evidence", name)
        data = read_bytes(path)
        with contextlib.suppress(ValueError, KeyError, TypeError):
            statement = parse_json_object(data, name)["statement"]
            found[_build_file_name(statement)] = statement
        if name not in found:
            remedy = "Find out who modified it. To resume signing, move the whole directory aside and keep it."
            raise Unreadable(f"The signature {path} has been modified.", "EVIDENCE_DAMAGED", remedy)
    return found, hashlib.sha256(data).hexdigest() if found else ""


def _read_report(path: str) -> bytes:
    try:
        return read_bytes(path)
    except FileNotFoundError:
        raise Refused(
            f"The report {path} cannot be signed because it does not exist.",
            "REPORT_MISSING",
            "Write the report first, or correct its path.",
        ) from None
