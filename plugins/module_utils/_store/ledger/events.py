# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines a cluster's append-only, hash-chained events. No side effects.

Each line of ``ledger.jsonl`` is one event. ``previous`` is the hash of the preceding line, so modified, removed and
inserted lines are detected. :mod:`ledger_state` computes the cluster's state from the events.
"""

from __future__ import annotations

import hashlib
import json
from typing import Any, Iterable, Iterator, Mapping, NamedTuple, Sequence, Tuple

from ..._base.names import normalise_name
from ..._base.parsers.json_documents import InvalidDocumentError, encode_canonical_json, hash_json, parse_json_object
from ..._base.problems import Problem
from ..backups.backup_time import is_dated_by_id, read_manifest_time
from ..backups.manifest import Manifest
from ..backups.rebuilt_manifest import is_derived_from
from ..backups.suspects import LACKS_PARTS
from ..document_formats import COUNT, TIME, ValueRule, build_choice_rule, check_format, fits_format, is_time

#: Kind, subject and data of an event that is to be recorded.
Record = Tuple[str, str, Mapping[str, Any]]
GENESIS = "0" * 64
#: Key in the data of an event that was replicated from another store.
ORIGIN = "replicated_from"
#: Key in the data of an event about a backup that was copied from another store; it names that store.
COPIED_FROM = "copied_from"
#: Key in the data of an event that a repair added in place of a lost one; it names the damaged file.
READ_FROM = "read_from"
#: Key in the data of an event that a playbook recorded; it names the account or AWX user that started the run.
LOGIN = "login"
#: Subject of the event ``verified`` that records a repair of the event log and the number of lost events.
REPAIRED = "ledger.jsonl"


class _EventKind(NamedTuple):
    form: Mapping[str, Any]  # format of the data values that are evaluated; each may be missing or null
    needs: tuple[str, ...] = ()  # keys that its data must have
    undone_by: tuple[str, ...] = ()  # after one of these kinds, an identical event about the same subject is new


def _build_list_rule(key: str, form: Mapping[str, Any]) -> ValueRule:
    def test(items: list[Any]) -> bool:
        return all(fits_format(item, form, False) and item.get(key) for item in items)

    return ValueRule(list, test, f"a list of objects with {', '.join(form)}, as in the manifest of a backup")


#: Templates render an unknown time as an empty string.
_TIME = TIME._replace(test=lambda text: not text or is_time(text))
_TIME_RANGE = ValueRule(list, lambda times: list(map(type, times)) == [int, int], "two times in seconds")
_CLUSTER = {"fingerprint": str, "generation": COUNT}
_PLACE = {"addresses": [str], "host_id": str}
#: What a master key copy is sealed for: a machine's serial number and a DSM version.
_SEAL_TARGET = {"platform_id": str, "version": str}
_SEALED = {"node": str, **_SEAL_TARGET, "joined_at": _TIME, "member": bool}
_MEMBERS = _build_list_rule("name", {"name": str, **_PLACE})
_SNAPSHOT = {
    "version": str,
    "snapshot_started": _TIME,
    "oldest_mtime": int,
    "taken": _TIME_RANGE,
    "sealed_for": _build_list_rule("node", _SEALED),
}
_SLICE = {"slice": COUNT, "slices": COUNT}
_VERDICT = {"verdict": build_choice_rule("ok", "failed"), "codes": [str], "digest": str, "not_checked": str, **_SLICE}
#: The destination of a production move. A move without hosts has ended.
_MOVE = {"hosts": [str], "target": str, "leaving": [str], "dead": [str], "machines": [_SEAL_TARGET], "redirected": bool}
#: The node replacement that an event belongs to. A member list with ``ends_replacement`` ends it.
_REPLACEMENT = {"replacement": {"broken": str, "new": str, "dead": [str]}}
KINDS = {
    "observed_members": _EventKind(
        {**_CLUSTER, "members": _MEMBERS, "machines": dict, "version": str, "move": _MOVE},
        needs=("members", "fingerprint"),
    ),
    "joined": _EventKind({**_PLACE, **_SEAL_TARGET, "joined_at": _TIME}, undone_by=("removed", "set_aside")),
    "backup_started": _EventKind({}),
    "shipped": _EventKind(
        {"fingerprint": str, "digest": str, "manifest": str, "bytes": COUNT, "clock_skew": int, **_SNAPSHOT}
    ),
    "verified": _EventKind(_VERDICT, undone_by=("shipped", "pruned")),
    "removed": _EventKind(_REPLACEMENT, undone_by=("joined", "restored", "expanded")),
    "set_aside": _EventKind({}, undone_by=("joined", "restored", "expanded", "removed")),
    "trial_created": _EventKind({"by": str, "began": _TIME}, undone_by=("trial_reset",)),
    "restored": _EventKind({**_PLACE, "fingerprint": str, "backup": str}, ("fingerprint", "backup"), ("trial_reset",)),
    "proved": _EventKind({**_SEAL_TARGET, "backup": str}, needs=("backup",)),
    "expanded": _EventKind(
        {**_PLACE, **_REPLACEMENT, "joined_at": _TIME}, undone_by=("trial_reset", "joined", "removed", "set_aside")
    ),
    "trial_reset": _EventKind(_SEAL_TARGET, undone_by=("trial_created",)),
    "fenced": _EventKind({"fingerprint": str}, needs=("fingerprint",)),
    "accepted": _EventKind(_CLUSTER, needs=("fingerprint",)),
    "pruned": _EventKind({"verdict": str, "key": str}, undone_by=("shipped",)),
    "no_room": _EventKind({"newer": [str], "bytes": COUNT, "files": COUNT}),
    "cleared": _EventKind({"by": str, "why": str, "up_to": str}, needs=("by",)),
}
#: Kinds whose subject is a node
_ABOUT_NODES = ("joined", "removed", "set_aside", "trial_created", "restored", "proved", "expanded", "trial_reset")
#: Kinds that describe a state. The others are evidence, which counts only for the run that recorded it.
STATE_KINDS = frozenset(KINDS) - {"observed_members", "backup_started", "shipped", "verified", "proved"}


class Event(NamedTuple):
    """One event. ``time`` is a UTC string, and ``hash`` is the SHA-256 of all other fields in canonical form."""

    sequence: int
    time: str
    run_id: str
    kind: str
    subject: str
    data: Mapping[str, Any]
    previous: str
    hash: str

    @property
    def replicated(self) -> bool:
        return ORIGIN in self.data

    def as_dict(self) -> dict[str, Any]:
        return self._asdict()

    def line(self) -> bytes:
        return encode_canonical_json(self._asdict()) + b"\n"


_KIND = ValueRule(str, KINDS.__contains__, "known to this release: was it written by a newer one?", "UNKNOWN")
_EVENT = {**dict.fromkeys(Event._fields, str), "sequence": int, "time": TIME, "kind": _KIND, "data": dict}


def link_event(head: Event | None, **fields: Any) -> Event:
    """Build the event that follows ``head``, or the first event if ``head`` is None. Fields are not validated."""
    fields.update(sequence=head.sequence + 1 if head else 1, previous=head.hash if head else GENESIS)
    return Event(hash=hash_json(fields), **fields)


def build_event(
    head: Event | None, *, time: str, run_id: str, kind: str, subject: str, data: Mapping[str, Any]
) -> Event:
    """Like :func:`link_event`, but validate the new event. Raises :class:`InvalidDocumentError`."""
    # Validate the data as it will be read back, because Ansible passes subclasses of the JSON types.
    data = json.loads(encode_canonical_json(dict(data)))
    found = check_event(kind, subject, data) + check_format(time, TIME, "time")
    if found:
        raise InvalidDocumentError(found)
    return link_event(head, time=time, run_id=run_id, kind=kind, subject=subject, data=data)


def check_event(kind: str, subject: str, data: Mapping[str, Any]) -> list[Problem]:
    """Check an event for an unknown kind, a missing subject, and missing or malformed data."""
    if kind not in KINDS:
        return [Problem("WRONG_VALUE", f"kind {kind!r} is unknown; kinds are {', '.join(KINDS)}")]
    wrong = [problem.message for problem in check_format(data, KINDS[kind].form, "data", False)]
    wrong += [f"an event of kind {kind} requires data.{name}" for name in KINDS[kind].needs if not data.get(name)]
    if not subject:
        wrong.append("subject is empty: set it to the node, backup or cluster that the event is about")
    if kind == "restored" and not isinstance(data.get("drill"), bool):
        wrong.append("data.drill in a restored event must be true (rehearsal) or false (disaster)")
    return [Problem("WRONG_VALUE", message) for message in wrong]


def sanitize_event(event: Event) -> Event | None:
    """Strip malformed values that an older release accepted. Return None if the remaining event is invalid.

    Stripping is conservative: a malformed value voids an ``ok`` verdict, and never hides a node that may be able to
    decrypt a backup. Node names are normalised to their lower-case Kubernetes form.
    """
    if event.kind in _ABOUT_NODES:
        event = event._replace(subject=normalise_name(event.subject))
    kind = KINDS[event.kind]
    if not kind.needs and fits_format(event.data, kind.form, False):
        return event
    data = _select_well_formed(event.data, kind.form)
    if event.kind == "shipped" and isinstance(event.data.get("sealed_for"), list):
        nodes = (_select_well_formed(node, _SEALED) for node in event.data["sealed_for"] if isinstance(node, dict))
        data["sealed_for"] = [node for node in nodes if node.get("node")]
    void = event.kind == "verified" and data.get("verdict") == "ok"
    return None if void or check_event(event.kind, event.subject, data) else event._replace(data=data)


def _select_well_formed(data: Mapping[str, Any], form: Mapping[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in data.items() if fits_format({name: value}, form, False)}


def parse_event_lines(lines: Iterable[bytes]) -> Iterator[Event]:
    """Yield the event from each complete line of a log. Raises :class:`InvalidDocumentError` at a damaged line."""
    head = None
    for line in lines:
        if not line.endswith(b"\n"):
            return
        head = parse_event_line(line, head)
        yield head


def parse_event_line(line: bytes, head: Event | None) -> Event:
    """Parse the complete line that follows ``head``. Raises :class:`InvalidDocumentError`."""
    number = head.sequence + 1 if head else 1
    what = f"event log line {number}"
    value = parse_json_object(line, what)
    if not fits_format(value, _EVENT, True):
        raise InvalidDocumentError(check_format(value, _EVENT, f"{what}: event"))
    event = Event(**value)
    # Lines are in canonical form, so removing the hash field yields exactly the bytes that were hashed.
    start, _hash, end = line[:-1].rpartition(b'"hash":"%s",' % event.hash.encode("ascii", "replace"))
    if hashlib.sha256(start + end).hexdigest() != event.hash or not end.startswith(b'"kind":'):
        raise InvalidDocumentError(
            [Problem("CHAIN", f"{what}: its hash does not match its content, so it has been modified")]
        )
    if (event.sequence, event.previous) != (number, head.hash if head else GENESIS):
        raise InvalidDocumentError(
            [Problem("CHAIN", f"{what} does not match the previous line: lines were removed or inserted")]
        )
    return event


def find_repeated_event(
    events: Sequence[Event], run_id: str, kind: str, subject: str, data: Mapping[str, Any]
) -> Event | None:
    """Return the newest event of this kind and subject if it is identical, so that a rerun does not duplicate it.

    State events, such as a join, may come from any run and any login. Evidence events must come from the same run,
    which must have an ID.
    """
    for event in reversed(events):
        if event.subject == subject and event.kind in KINDS[kind].undone_by:
            return None
        if event.kind == kind and event.subject == subject:
            same = encode_canonical_json({**event.data, LOGIN: ""}) == encode_canonical_json({**data, LOGIN: ""})
            return event if same and (kind in STATE_KINDS or event.run_id == run_id != "") else None
    return None


def is_recovery(event: Event) -> bool:
    """Return whether an event records a real recovery, which creates a new generation, rather than a drill."""
    return event.kind == "restored" and event.data.get("drill") is False


def adds_generation(event: Event) -> bool:
    """Return whether an event adds a generation, either by a real recovery or by an operator's declaration."""
    return is_recovery(event) or (event.kind == "accepted" and bool(event.data.get("declared")))


def build_shipped_data(manifest: Manifest) -> dict[str, Any]:
    """Return a ``shipped`` event's data, which is enough to assess the backup and to detect a modified manifest."""
    value = manifest.as_dict()
    suspect = {"suspect": sorted(problem.code for problem in manifest.suspect)} if manifest.suspect else {}
    clock_skew = manifest.source.get("clock_skew")
    return {
        **suspect,
        **({"parts": manifest.files.part_count} if LACKS_PARTS in suspect.get("suspect", ()) else {}),
        **({"begins": manifest.begins} if manifest.begins else {}),
        **({"clock_skew": clock_skew} if clock_skew else {}),
        **({} if is_dated_by_id(manifest) else {"taken": list(read_manifest_time(manifest).as_seconds())}),
        "fingerprint": manifest.fingerprint,
        "digest": manifest.digest,
        "manifest": hash_json(value),
        "bytes": manifest.bytes,
        "generation": manifest.generation,
        "version": manifest.version,
        "snapshot_started": manifest.snapshot_started,
        "snapshot_source": manifest.snapshot_source,
        "oldest_mtime": manifest.files.oldest_mtime,
        "sealed_for": value["sealed_for"],
        "source": {"host": manifest.source["host"], "path": manifest.source["path"]},
    }


def list_manifest_contradictions(manifest: Manifest, record: Mapping[str, Any]) -> list[str]:
    """Return the fields in which a manifest differs from the event log's ``record`` of the same backup.

    If the record has no manifest checksum, a repair may have replaced the manifest, so its source may differ.
    """
    if record.get("manifest") and record["manifest"] == manifest.checksum:
        return []
    if is_derived_from(manifest, record):
        return []
    facts = build_shipped_data(manifest)
    if not record.get("manifest"):
        del facts["source"]
    return sorted(name for name, value in facts.items() if name in record and record[name] != value)
