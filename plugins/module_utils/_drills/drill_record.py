# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the record of a drill (a rehearsal or a recovery), step by step. No side effects.

Until the run finishes, the record shows it as aborted at the last step, so it remains accurate if the run dies.
"""

from __future__ import annotations

import typing as t

from .._base.output.formatting import format_seconds, format_time
from .._base.parsers.json_documents import format_utc_time, parse_utc_time
from .._base.releases import COLLECTION_VERSION
from .._store.backups.backup_time import compute_age, is_in_the_future
from .._store.drill_kinds import is_rehearsal, is_restored_unchecked
from .._store.ledger.events import Event
from .rehearsal_scope import describe_passed_scope

Drill = t.Mapping[str, t.Any]

SCENARIOS = ("rehearsal", "failover", "region_lost", "unreachable", "corrupted")
PASSED, FAILED, ABORTED = "passed", "failed", "aborted"
#: What time is spent on.
SPENT = ("vendor", "waiting", "people", "own")
#: step -> what its time is spent on, and what it means if it fails
STEPS = {
    "verify": ("own", "the backup could not be verified"),
    "copy": ("own", "copying the backup or isolating the node has failed"),
    "create": ("vendor", "no cluster could be created, or no backup can be restored in it"),
    "restore": ("vendor", "the restore failed, or could not be checked"),
    "start": ("waiting", "DSM did not start after the restore"),
    "prove": ("own", "the keys could not be shown to work"),
    "compare": ("own", "only an older backup could be restored, which loses more data than the target"),
    "check": ("own", "one of your own checks failed"),
    "expand": ("vendor", "the spare nodes could not form a healthy cluster with it"),
    "clean up": ("vendor", "the node could not be cleaned up"),
}
#: Each of these steps begins only when the previous ones are complete.
_RESTORE_SEQUENCE = ("copy", "create", "restore", "start")
#: The step that ends a recovery. Later steps of a drill do not count for the recovery time.
LAST = "prove"
#: Name of the step for the time between two runs of one recovery, which people spend on decisions.
PAUSE = "pause"
_RUNNING = "the run ended here, or has not ended yet"
_CLOCK_WENT_BACK = "the clock of the store went back during this step"
_CHANGES = {"datacenter": "data centre", "version": "release"}


def begin_record(drill_id: str, scenario: str, now: float, earlier: Drill | None, **facts: t.Any) -> dict[str, t.Any]:
    """Begin a new record, or continue an earlier run's record.

    :param facts: ``cluster``, ``node``, ``operator``, ``job``, ``versions``, ``nodes``, ``objects`` and ``targets``
        (the data loss and recovery time targets, in seconds)
    """
    if earlier is not None:
        steps = [dict(entry) for entry in earlier["steps"]]
        if steps:
            last = steps[-1]
            pause = now - parse_utc_time(last["began"]) - last["seconds"]
            steps.append(_build_step(PAUSE, now - max(0.0, pause), "people", max(0.0, pause), "ok"))
        return _add_summary({**earlier, "result": ABORTED, "ended": None, "steps": steps})
    loss, time = facts["targets"]
    return _add_summary(
        {
            "format": 1,
            "kind": "drill",
            "id": drill_id,
            "scenario": scenario,
            "result": ABORTED,
            "sentence": "",
            "began": format_utc_time(now),
            "ended": None,
            "operator": facts["operator"],
            "job": facts["job"],
            "collection_version": COLLECTION_VERSION,
            "cluster": facts["cluster"],
            "backup": {"id": None, "taken_at": None, "bytes": None},
            "node": facts["node"],
            "versions": facts["versions"],
            "data_loss": {"seconds": None, "target": loss, "met": None},
            "recovery_time": {"seconds": None, "target": time, "met": None},
            "spent": dict.fromkeys(SPENT, 0.0),
            "steps": [],
            "proved": [],
            "not_proved": [],
            "objects": None,
            "objects_before": facts["objects"],
            "nodes_before": facts["nodes"],
            "nodes_after": [],
            "differences": [],
        }
    )


def begin_step(
    drill: Drill, name: str, now: float, backup: Drill | None = None, message: str = "", subject: str = ""
) -> dict[str, t.Any]:
    """End the previous step and begin the next one.

    :param backup: the backup that is restored, once it is known
    :param message: why the previous step failed, if another attempt follows
    :param subject: the check that the step runs, or the node that it cleans up
    """
    found = _close_step(drill, now, "failed" if message else "ok", message)
    if backup is not None:
        found["backup"] = dict(backup)
        found = _add_data_loss(found)
    step = _build_step(name, now, STEPS[name][0], 0.0, "failed", _RUNNING)
    found["steps"].append({**step, "subject": subject} if subject else step)
    return _add_summary(found)


def add_disaster_time(drill: Drill, disaster_at: str) -> dict[str, t.Any]:
    """Return the record with its data loss measured up to the disaster."""
    return _add_summary(_add_data_loss({**drill, "disaster_at": disaster_at}))


def _add_data_loss(drill: dict[str, t.Any]) -> dict[str, t.Any]:
    """Return the record with the backup's age at the disaster or, if that time is unknown, at the record's start."""
    if not drill["backup"]["taken_at"]:
        return drill
    taken_at = parse_utc_time(drill["backup"]["taken_at"])
    if drill.get("disaster_at"):
        # Operators round the time, so the last backup may be dated slightly after it.
        until = max(taken_at, parse_utc_time(drill["disaster_at"]))
    else:
        until = parse_utc_time(drill["began"])
    return {**drill, "data_loss": compare_with_target(compute_age(taken_at, until), drill["data_loss"]["target"])}


def find_running_step(drill: Drill) -> str:
    """Return the name of the step in progress, or an empty string."""
    steps = drill["steps"]
    return str(steps[-1]["name"]) if steps and steps[-1]["message"] == _RUNNING else ""


def fail_step(drill: Drill, now: float, message: str) -> dict[str, t.Any]:
    """Return the record with its current step marked as failed."""
    return _add_summary(_close_step(drill, now, "failed", message or "no reason was given"))


def end_record(
    drill: Drill,
    now: float,
    *,
    proved: t.Sequence[str] = (),
    not_proved: t.Sequence[str] = (),
    nodes: t.Sequence[t.Mapping[str, t.Any]] = (),
    problem: str = "",
    objects: int | None = None,
    version: str = "",
) -> dict[str, t.Any]:
    """Record the result. A drill passes if every step succeeded, something was proved and production is unchanged.

    :param nodes: production's state after the drill; empty if a comparison is impossible or unnecessary
    :param problem: any problem that occurred after the last step
    :param objects: the number of security objects that the canary app can see in the restored cluster
    :param version: the node's DSM version, which may be unknown until it has a cluster
    """
    failed_step = _find_failed_step(drill)
    # A resumed recovery can fail again in a new attempt, which must not be recorded as a success.
    is_new_attempt = find_running_step(drill) not in ("", "clean up")
    if failed_step and failed_step["message"] != _RUNNING and not is_new_attempt:
        # That step has recorded the cause. The cleaning up that followed it did not fail.
        problem = ""
    record = _close_step(drill, now, "failed" if problem else "ok", problem)
    record["differences"] = list_production_changes(record["nodes_before"], nodes) if nodes else []
    all_steps_succeeded = not _find_failed_step(record) and not problem
    passed = all_steps_succeeded and bool(proved) and not record["differences"]

    unproved = [*not_proved, *_list_unmeasured_claims(record, production_was_compared=bool(nodes))]
    if not proved:
        was_refused = problem and not record["steps"]
        unproved.insert(0, f"nothing was proved: {problem if was_refused else 'no canary keys were checked'}")
    proofs = list(proved)
    if objects is not None:
        proofs.append(_describe_object_count(objects, record["objects_before"]))
    record.update(
        result=PASSED if passed else FAILED,
        ended=format_utc_time(now),
        proved=proofs,
        objects=objects,
        versions={**record["versions"], "node": version or record["versions"].get("node", "")},
        not_proved=unproved,
        nodes_after=list(nodes),
    )
    seconds = _sum_recovery_seconds(record["steps"])
    if seconds is not None:
        record["recovery_time"] = compare_with_target(seconds, record["recovery_time"]["target"])
    return _add_summary(record)


def add_isolation(drill: Drill, check: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Add the result of the restore's isolation check to a rehearsal record.

    :param check: contains ``way`` (the ``dsm_isolation`` value), ``has_run`` (whether a restore ran) and ``accepted``
        (the overridden reasons)
    """
    if not check.get("has_run") or not is_rehearsal(drill):
        return dict(drill)
    doubts = [reason["message"] for reason in check.get("accepted") or () if reason["code"].startswith("ISOLATION_")]
    way = "firewall" if check.get("way") == "firewall" else "site"
    return {**drill, "isolation": {"by": way, "doubts": list(dict.fromkeys(doubts))}}


def add_wipe(drill: Drill, wipe: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Add the node's wipe to a rehearsal record, if this run observed it.

    :param wipe: contains ``has_run`` (whether a reset ran), ``kept`` (the database copy) and ``is_empty`` (whether the
        node is now empty)
    """
    if not (wipe.get("has_run") and wipe.get("is_empty") and is_rehearsal(drill)):
        return dict(drill)
    return {**drill, "wipe": {"kept": wipe.get("kept") or None}}


def add_approval(drill: Drill, events: t.Iterable[Event]) -> dict[str, t.Any]:
    """Add the approving operator to a recovery record, if the event log records one."""
    restored = None
    for event in events:
        cluster = event.data.get("fingerprint")
        if event.kind in ("trial_created", "restored") and event.subject == drill["node"]:
            restored = cluster
        elif event.kind == "accepted" and cluster == restored and event.time >= drill["began"]:
            return {**drill, "approved": {"by": str(event.data.get("by") or ""), "at": event.time}}
    return dict(drill)


def _list_unmeasured_claims(drill: Drill, production_was_compared: bool) -> list[str]:
    """Return the claims that a drill could not prove because they could not be measured."""
    unproved = []
    if drill["nodes_before"] and not production_was_compared:
        unproved.append("that production is unchanged")
    if drill["backup"]["taken_at"] and drill["data_loss"]["seconds"] is None:
        unproved.append("the data loss: the store's clock is earlier than the backup's timestamp")
    if _clock_went_back(drill["steps"]):
        unproved.append("the recovery time: the clock of the store went back")
    return unproved


def _clock_went_back(steps: t.Sequence[Drill]) -> bool:
    """Return whether any step appears to have ended before it began, which makes its duration unknown."""
    return any(entry["message"] == _CLOCK_WENT_BACK for entry in steps)


def _sum_recovery_seconds(steps: t.Sequence[Drill]) -> int | None:
    """Return the time until the keys were last verified, excluding waits for operators, or None if unknown."""
    proofs = [index for index, entry in enumerate(steps) if entry["name"] == LAST and entry["result"] == "ok"]
    if not proofs or _clock_went_back(steps):
        return None
    until_proof = steps[: proofs[-1] + 1]
    seconds: float = sum(entry["seconds"] for entry in until_proof if entry["spent_on"] != "people")
    return round(seconds)


def build_production_snapshot(cluster: Drill, configs: t.Iterable[Drill] = ()) -> list[dict[str, t.Any]]:
    """Return the production data to compare: each node's data centre, DSM version and ``config.yaml``.

    :param configs: the ``stat`` results for that file, from a loop over inventory hosts
    """
    hashes = {
        str(stat["checksum"]) for stat in (result.get("stat") or {} for result in configs) if stat.get("checksum")
    }
    return [
        {
            "name": str(member.get("name")),
            "datacenter": str(member.get("datacenter") or ""),
            "version": str(cluster.get("version") or ""),
            "config": ",".join(sorted(hashes)),
        }
        for member in sorted(cluster.get("nodes") or (), key=lambda node: str(node.get("name")))
    ]


def list_production_changes(before: t.Iterable[Drill], after: t.Iterable[Drill]) -> list[str]:
    """Return a sentence for each change to production."""
    old = {node["name"]: node for node in before}
    new = {node["name"]: node for node in after}
    found = [f"{name} is no longer a member" for name in old if name not in new]
    found += [f"{name} is a new member" for name in new if name not in old]
    for name in old:
        for key, what in _CHANGES.items():
            was = old[name].get(key)
            now = new.get(name, old[name]).get(key)
            if was != now:
                found.append(f"{name}: its {what} changed from {was} to {now}")
    if {node.get("config") for node in old.values()} != {node.get("config") for node in new.values()} and new:
        found.append("config.yaml changed")
    return found


def _describe_object_count(objects: int, before: int | None) -> str:
    """Describe how many security objects were restored, compared with production's earlier count."""
    sentence = f"the canary app sees {objects} security objects"
    return sentence if before is None else f"{sentence}; production had {before}"


def _build_step(
    name: str, now: float, spent_on: str, seconds: float, result: str, message: str = ""
) -> dict[str, t.Any]:
    return {
        "name": name,
        "began": format_utc_time(now),
        "seconds": round(seconds, 1),
        "spent_on": spent_on,
        "result": result,
        "message": message,
    }


def _close_step(drill: Drill, now: float, result: str, message: str) -> dict[str, t.Any]:
    """Return a copy of the record with its open step ended. A step that already failed stays failed."""
    found = {**drill, "steps": [dict(entry) for entry in drill["steps"]]}
    last = found["steps"][-1] if found["steps"] else None
    if last is not None and last["message"] == _RUNNING:
        began = parse_utc_time(last["began"])
        message = message or (_CLOCK_WENT_BACK if is_in_the_future(began, now) else "")
        last.update(seconds=round(max(0.0, now - began), 1), result=result, message=message)
    return found


def _find_failed_step(drill: Drill) -> Drill | None:
    """Return the first step that failed and did not succeed in a later attempt."""
    steps = drill["steps"]
    for number, attempt in enumerate(steps):
        # After an interruption, any later step counts: a run goes on only once that step has reached its aim.
        was_interrupted = attempt["message"] == _RUNNING
        proving = _list_proving_steps(attempt["name"])
        later = [other["result"] for other in steps[number + 1 :] if was_interrupted or other["name"] in proving]
        if attempt["result"] == "failed" and "ok" not in later:
            return t.cast(Drill, attempt)
    return None


def _list_proving_steps(name: str) -> tuple[str, ...]:
    """Return the steps whose success shows that a step has reached its aim. A rerun skips what it finds done."""
    if name in _RESTORE_SEQUENCE:
        return _RESTORE_SEQUENCE[_RESTORE_SEQUENCE.index(name) :]
    return (name,)


def _add_summary(drill: dict[str, t.Any]) -> dict[str, t.Any]:
    """Return a copy of the record with time totals and a one-sentence summary added."""
    spent = dict.fromkeys(SPENT, 0.0)
    for entry in drill["steps"]:
        spent[entry["spent_on"]] = round(spent[entry["spent_on"]] + entry["seconds"], 1)
    failed = _find_failed_step(drill)
    where = drill["node"]
    taken = format_time(drill["backup"]["taken_at"])
    if drill["result"] == PASSED:
        seconds = drill["recovery_time"]["seconds"]
        took = "an unknown time" if seconds is None else format_seconds(seconds)
        sentence = f"Passed on {where}: the backup of {taken} was restored in {took}, and its canary keys work."
        sentence += describe_passed_scope(drill)
        if not is_rehearsal(drill):
            sentence = f"Restored on {where}: the backup of {taken}, in {took}. Its canary keys work."
    elif is_restored_unchecked(drill):
        sentence = f"Restored on {where}: the backup of {taken}. Its keys were not checked."
    elif drill["result"] == FAILED:
        has_begun = drill["steps"] and drill["steps"][-1]["name"] != PAUSE
        why = "; ".join(drill["differences"]) or ("nothing was proved" if has_begun else "it could not begin")
        sentence = f"Failed on {where}: {STEPS[failed['name']][1] if failed else why}."
    else:
        stopped = f"at '{failed['name']}'" if failed else "before its first step"
        sentence = f"Aborted on {where} {stopped}."
    return {**drill, "spent": spent, "sentence": sentence}


def compare_with_target(seconds: int | None, target: int | None) -> dict[str, t.Any]:
    """Return a time, its target, and whether the target is met (None if unknown)."""
    met = None if seconds is None or target is None else seconds <= target
    return {"seconds": seconds, "target": target, "met": met}
