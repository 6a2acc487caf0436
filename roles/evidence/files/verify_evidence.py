# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifies a backup store's event log, signatures, rehearsal records and reports.

Requires Python 3.8 and ssh-keygen (OpenSSH 8.1).

    python3 verify_evidence.py DIRECTORY KEYS [REPORT ...]

DIRECTORY  copy of the cluster's directory in the store, with ledger.jsonl, evidence/ and drills/
KEYS       public keys (*.pub) of the operators who run the rehearsals. Obtain them directly, not with the evidence.
REPORT     reports to verify. Without a report, a truncated log cannot be detected.

Exit code: 0 everything is signed, 3 intact but some events or records are not signed,
4 intact but a report is not signed, 1 verification failed, 2 usage error.
"""

from __future__ import annotations

import base64
import calendar
import hashlib
import json
import os
import re
import subprocess
import sys
import tempfile
import time
import typing as t

Statement = t.Dict[str, t.Any]
#: What parsing a damaged file can raise
DAMAGE = (ValueError, KeyError, TypeError, AttributeError, RecursionError)
#: Seconds by which an event may lie outside its rehearsal, because the store's clock may be corrected meanwhile
TOLERANCE = 300
TIME_FORMAT = "%Y-%m-%dT%H:%M:%SZ"
#: The beginning of a record's name in a statement
RECORDS = "drills/"


class KeyCheck(t.NamedTuple):
    """A ``proved`` event, which records that the keys worked on a restored cluster."""

    time: int
    node: str
    number: int


class Rehearsal(t.NamedTuple):
    """The record of a passed rehearsal. Signed records sort first, so that a copy cannot take their events."""

    is_unsigned: bool
    ended: int
    began: int
    node: str
    name: str


def parse_time(text: str) -> int:
    return calendar.timegm(time.strptime(text, TIME_FORMAT))


def canonical(value: object) -> bytes:
    """Return the only valid serialization of a value."""
    return json.dumps(value, sort_keys=True, separators=(",", ":"), allow_nan=False).encode("ascii")


def read_log(path: str, problems: list[str]) -> tuple[list[tuple[str, str]], list[KeyCheck]]:
    """Return the hash and description of each event, and the key checks, up to the first break in the hash chain."""
    events, checks, previous = [], [], "0" * 64
    with open(path, "rb") as log:
        for number, line in enumerate(log, 1):
            try:
                event = json.loads(line)
                right = canonical(event) + b"\n" == line
                found = event.pop("hash")
                right = right and found == hashlib.sha256(canonical(event)).hexdigest()
                right = right and (event["previous"], event["sequence"]) == (previous, number)
                told = json.dumps([event["time"], event["kind"], event["subject"], event["run_id"]])
                if right and event["kind"] == "proved":
                    # A second store records the event only when it is replicated.
                    first_recorded = event["data"].get("replicated_from", event)["time"]
                    checks.append(KeyCheck(parse_time(first_recorded), event["subject"].lower(), number))
            except DAMAGE:
                right = False
            if not right:
                problems.append(f"{path}: event {number} was changed, or an earlier event is missing")
                break
            events.append((found, told))
            previous = found
    return events, checks


def is_signed(data: bytes, signature: str, keys: list[str], place: str) -> bool:
    """Whether one of the keys signed the data."""
    if base64.b64encode(base64.b64decode(signature, validate=True)).decode() != signature:
        return False
    lines = [signature[at : at + 70] for at in range(0, len(signature), 70)]
    armored = ["-----BEGIN SSH SIGNATURE-----", *lines, "-----END SSH SIGNATURE-----", ""]
    for name, text in (
        ("keys", "".join(f"kmsops {key}\n" for key in keys)),
        ("signature", "\n".join(armored)),
    ):
        with open(os.path.join(place, name), "w") as file:
            file.write(text)
    command = ["ssh-keygen", "-Y", "verify", "-n", "kmsops-evidence", "-I", "kmsops", "-f", "keys", "-s", "signature"]
    return subprocess.run(command, cwd=place, input=data, capture_output=True, check=False).returncode == 0


def list_documents(directory: str) -> list[str]:
    names = os.listdir(directory) if os.path.isdir(directory) else []
    return sorted(name for name in names if name.endswith(".json"))


def read_signatures(
    directory: str, keys: list[str], events: list[tuple[str, str]], problems: list[str]
) -> list[Statement]:
    """Return all statements with a valid signature that agree with the event log."""
    good, previous, files = [], {}, {""}
    names = list_documents(directory)
    with tempfile.TemporaryDirectory() as place:
        for name in names:
            with open(os.path.join(directory, name), "rb") as file:
                data = file.read()
            files.add(hashlib.sha256(data).hexdigest())
            try:
                record = json.loads(data)
                said = record["statement"]
                right = canonical(record) + b"\n" == data and is_signed(
                    canonical(said), record["signature"], keys, place
                )
            except DAMAGE:
                right = False
            if not right:
                problems.append(f"{name}: changed, or not signed with any of the given keys")
                continue
            previous[name] = said["previous"]
            if said["events"] and (events[said["events"] - 1 :] or [("", "")])[0][0] != said["head"]:
                problems.append(
                    f"{name}: event {said['events']} is missing from the log or differs from the signed event"
                )
                continue
            good.append(said)
    problems += [f"{name}: the previous signature is missing" for name in names if previous.get(name, "") not in files]
    return good


def read_report(path: str, good: list[Statement], problems: list[str]) -> bool:
    """Compare a report with the signed reports. Return whether it was deliberately left unsigned."""
    with open(path, "rb") as file:
        page = file.read()
    found = hashlib.sha256(page).hexdigest()
    # A page has its name in itself, because the file may have been renamed.
    told = re.search(rb'<meta name="(un)?signed-report" content="([^"]+)">', page)
    name = told[2].decode("utf-8", "replace") if told else os.path.basename(path)
    same = next((one for one in good if found in one["reports"].values()), None)
    other = next((one for one in good if name in one["reports"]), None)
    if same:
        print(f"{path}: signed {same['signed_at']}, after event {same['events']}")
    elif other:
        problems.append(f"{path}: changed after it was signed {other['signed_at']}")
    elif told and told[1]:
        print(f"{path}: not signed")
        return True
    else:
        problems.append(f"{path}: its signature is missing")
    return False


def list_signed_records(good: list[Statement]) -> dict[str, set[str]]:
    """Return the checksums of each record's signed versions, by the name of its file."""
    signed: dict[str, set[str]] = {}
    for statement in good:
        for path, checksum in statement["reports"].items():
            if path.startswith(RECORDS):
                signed.setdefault(path[len(RECORDS) :], set()).add(checksum)
    return signed


def read_rehearsals(directory: str, signed: dict[str, set[str]], problems: list[str]) -> list[Rehearsal]:
    """Return the passed rehearsals. A recovery continues without the event log, so its record is not compared."""
    passed = []
    names = list_documents(directory)
    # An auditor who verifies only reports needs no records.
    if os.path.isdir(directory):
        problems += [f"{name}: this signed record is missing" for name in sorted(signed.keys() - set(names))]
    for name in names:
        with open(os.path.join(directory, name), "rb") as file:
            data = file.read()
        try:
            record = json.loads(data)
            # Later runs add their delivery tests to a record, so these are not signed.
            record.pop("tries", None)
            if name in signed and hashlib.sha256(canonical(record)).hexdigest() not in signed[name]:
                problems.append(f"{name}: changed after it was signed")
                continue
            has_generated_name = name.startswith(("drill", "recovery-"))
            is_rehearsal = name.startswith("drill") if has_generated_name else record["scenario"] == "rehearsal"
            if record["result"] == "passed" and is_rehearsal:
                # If the clock was set back, a step may be dated after the end or before the beginning.
                moments = [record["began"], record["ended"], *(step["began"] for step in record["steps"])]
                times = [parse_time(moment) for moment in moments]
                passed.append(Rehearsal(name not in signed, max(times), min(times), record["node"].lower(), name))
        except DAMAGE:
            problems.append(f"{name}: this record is damaged")
    return passed


def confirm_rehearsals(passed: list[Rehearsal], checks: list[KeyCheck], signed: set[int], problems: list[str]) -> None:
    """Find each passed rehearsal's key check in the event log. One event confirms only one rehearsal."""
    unused = sorted(checks)
    for rehearsal in sorted(passed):
        earliest, latest = rehearsal.began - TOLERANCE, rehearsal.ended + TOLERANCE
        check = next((one for one in unused if one.node == rehearsal.node and earliest <= one.time <= latest), None)
        if check is None:
            problems.append(f"{rehearsal.name}: the event log does not contain this rehearsal")
            continue
        unused.remove(check)
        doubt = "" if check.number in signed else ", which is not signed"
        print(f"{rehearsal.name}: passed, according to event {check.number}{doubt}")
        if rehearsal.is_unsigned:
            checked = time.strftime(TIME_FORMAT, time.gmtime(check.time))
            print(f"  This record is not signed. The log confirms only a key check on its node at {checked}.")


def main(directory: str, key_file: str, *reports: str) -> int:
    problems: list[str] = []
    with open(key_file) as file:
        keys = [line.strip() for line in file if line.strip()]
    events, checks = read_log(os.path.join(directory, "ledger.jsonl"), problems)
    good = read_signatures(os.path.join(directory, "evidence"), keys, events, problems)
    unsigned = [path for path in reports if read_report(path, good, problems)]
    signed = {number for one in good for first, last in one["written"] for number in range(first, last + 1)}
    rehearsals = read_rehearsals(os.path.join(directory, "drills"), list_signed_records(good), problems)
    confirm_rehearsals(rehearsals, checks, signed, problems)
    others = [f"  {number} {one[1]}" for number, one in enumerate(events, 1) if number not in signed]
    print(f"{len(events)} events, {len(events) - len(others)} signed by the run that recorded them")
    if others:
        print("Not signed (timers on the store, runs without a key, or other writers):", *others[-20:], sep="\n")
        if len(others) > 20:
            print(f"  and {len(others) - 20} before these")
    for problem in problems:
        print(f"WRONG: {problem}")
    results = (
        (problems, "FAILED", 1),
        (unsigned, "NOT SIGNED", 4),
        (others or any(one.is_unsigned for one in rehearsals), "INTACT, but not all is signed", 3),
        (True, "INTACT", 0),
    )
    result, code = next((result, code) for found, result, code in results if found)
    print(result)
    return code


if __name__ == "__main__":
    if len(sys.argv) < 3:
        print(__doc__)
        sys.exit(2)
    try:
        sys.exit(main(*sys.argv[1:]))
    except OSError as error:
        print(f"FAILED: {error.filename}: {error.strerror}")
        sys.exit(1)
