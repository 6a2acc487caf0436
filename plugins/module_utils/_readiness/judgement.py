# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Decides whether production could be recovered now: from which backup, on which node, and what is missing.

Pure. The verdict is the worst state of any fact.
"""

from __future__ import annotations

import typing as t

from .._base.documents import utc_seconds, utc_text
from .._base.playbooks import YOUR_NAME, command, option, prepare, rehearse
from .._cluster.event_log import EventLog
from .._plan.backups import certainty, newest_first, why_not_on
from .._plan.observed import remembered
from .._plan.observed_backups import Times
from .._plan.requests import rotation_problems
from .._plan.site import Backup
from .._report.formatting import between, count, duration, when
from .._store.freshness import age, is_in_the_future
from . import dr_nodes
from .duration import against_target, estimate
from .protection import Protection, changed_at
from .situation import AT_RISK, BAD, GOOD, OBSERVED, ORDER, PROVED, UNKNOWN, VERDICTS, Fact, Result, Situation

#: Maximum age of a recovery kit in days if no other one is set.
KIT_DAYS = 31
#: Nodes that a restored cluster needs to survive the loss of one.
ENOUGH_NODES = 3
#: Maximum number of backups in a report, which has the newest ones.
LISTED = 100


def judge(known: Situation) -> dict[str, t.Any]:
    """Build the report."""
    times = Times(known.rotated_at, utc_text(known.now), known.allowed_loss)
    site = remembered(known.folded, known.backups, times)
    candidates = [dr_nodes.candidate(known, one, site) for one in known.standby if one.role == "dr"]
    best = max(candidates, key=lambda one: one.rank(known), default=None)
    if best is not None and not (best.usable and best.backup):
        best = None
    backup = best.backup if best else None
    opening = best or next((one for one in candidates if one.backup), None)
    taken = dr_nodes.taken(backup) if backup else None
    lost = age(taken, known.now) if taken is not None and not _from_the_future(known) else None
    recovery = _recovery_time(known, backup)
    # While one node can open the newest backup, a problem of another node is only a risk.
    worst = AT_RISK if any(one.usable and one.backup and not one.unfit for one in candidates) else BAD
    # If a node opens a backup and is ruled out, the refusal says why.
    no_recovery, kit = [] if opening else [_no_recovery(known)], _kit_facts(known)
    protection = Protection(known).facts(opening.host.name if opening else "", no_recovery, kit)
    facts = [
        *_clock_facts(known),
        *dr_nodes.refusal_facts(candidates),
        *no_recovery,
        *_backup_facts(known, best, lost),
        *(fact for one in candidates for fact in dr_nodes.facts(known, one, worst)),
        *_recovery_facts(known, recovery, opening),
        *_drill_facts(known),
        *_site_facts(known),
        *_spare_facts(known, best),
        *kit,
    ]
    left = [one for one in protection if one.state != GOOD]
    facts = [*left, *(one for one in facts if one not in left)]
    facts.sort(key=lambda one: -ORDER.index(one.state))
    verdict = VERDICTS[facts[0].state]
    return {
        "format": 1,
        "kind": "readiness",
        "made_at": utc_text(known.now),
        "cluster": {"id": known.cluster_id, "name": known.name},
        "verdict": verdict,
        "sentence": _sentence(verdict, facts, best, lost, recovery),
        "recovery": {
            "backup": backup.name if backup else None,
            "node": best.host.name if best else None,
            "taken_at": utc_text(taken) if taken is not None else None,
        },
        "data_loss": against_target(lost, known.data_loss_target),
        "recovery_time": recovery,
        "facts": [{name: value for name, value in one._asdict().items() if name != "then"} for one in facts],
        "protection": [{"message": one.message, "remedy": one.remedy} for one in protection],
        "next": _ahead(known, facts),
        "nodes": _nodes(known),
        "backups": [_listed(one, candidates) for one in newest_first(site)[:LISTED][::-1]],
        "drills": [{name: value for name, value in one.items() if name != "steps"} for one in known.drills],
        "log": {"events": int(known.log.get("events") or 0), "head": str(known.log.get("head") or "")},
    }


# -- backups ----------------------------------------------------------------------------------------------------------


def _from_the_future(known: Situation) -> str:
    """Time at which the last backup was published, if the clock has not reached it. Then no age can be told."""
    last = max((str(one.get("published_at") or "") for one in known.backups), default="")
    return last if last and is_in_the_future(utc_seconds(last), known.now) else ""


def _clock_facts(known: Situation) -> list[Fact]:
    """Fact that the clock of the store is behind, which makes old backups look new."""
    if published := _from_the_future(known):
        message = (
            "the clock of the store is behind, or was ahead, so that the data loss is unknown: it is "
            f"{when(utc_text(known.now))}, and a backup was published on {when(published)}"
        )
    elif known.behind:
        message = f"the clock of the store is {duration(known.behind)} behind that of the controller"
    else:
        return []
    remedy = f"Correct the clock (timedatectl set-ntp true), then: {command('ship_backups')}"
    return [Fact("CLOCK_SKEW", known.cluster_id, AT_RISK, OBSERVED, message, remedy)]


def _backup_facts(known: Situation, best: dr_nodes.Candidate | None, lost: int | None) -> list[Fact]:
    """Facts about how much data a recovery would lose now, and about problems of the newest backup."""
    found = [
        Fact(one.code, known.cluster_id, AT_RISK, OBSERVED, f"backups are late: {one.message}", command("ship_backups"))
        for one in known.late
    ]
    if best is None or best.backup is None:
        return found
    name, limit = best.backup.name, known.allowed_loss
    record = next(one for one in known.backups if one["id"] == name)
    if not record.get("verified"):
        message = f"the backup that a recovery takes was never verified: {name}"
        found.append(Fact("NOT_VERIFIED", name, AT_RISK, UNKNOWN, message, command("verify_backups")))
    if record.get("complete") is False and record.get("verdict") != "failed":
        lacks = "; ".join(str(one["message"]) for one in record.get("reasons") or ()) or name
        found.append(
            Fact("INCOMPLETE", name, AT_RISK, OBSERVED, f"a part is missing: {lacks}", command("escrow_parts"))
        )
    taken = dr_nodes.taken(best.backup)
    if _from_the_future(known):
        return found
    if taken is None or lost is None:
        message = f"the age of the backup is unknown: {name}"
        return [*found, Fact("DATA_LOSS", name, AT_RISK, UNKNOWN, message, command("ship_backups"))]
    state, allowed = known.state_of_loss(lost), f"the target is {duration(limit)}"
    message = f"a recovery loses {duration(lost)} of data: {name} is the newest backup that {best.host.name} opens"
    # A new backup only helps if the node can open it.
    again = prepare(best.host.name) if best.unfit else command("ship_backups")
    return [
        Fact(
            "DATA_LOSS",
            name,
            state,
            OBSERVED,
            message if state == GOOD else f"{message}, and {allowed}",
            "" if state == GOOD else again,
            utc_text(taken),
            utc_text(taken + limit) if state == GOOD else None,
            f"without a new backup, a recovery loses more than {duration(limit)} of data",
        ),
        *found,
    ]


def _no_recovery(known: Situation) -> Fact:
    """Fact that no backup can be restored on any node, with the cause."""
    good = [one for one in known.backups if one.get("published") and one.get("verdict") != "failed"]
    if not good:
        return Fact("NO_BACKUP", known.cluster_id, BAD, OBSERVED, "no good backup is stored", command("ship_backups"))
    if node := next((one.name for one in known.standby if one.role == "dr"), ""):
        return Fact("NO_RECOVERY", known.cluster_id, BAD, OBSERVED, "no DR node can restore a backup", prepare(node))
    message = "no DR node: if this site is lost, no other host can open its backups"
    remedy = f"Add an empty host to dsm_dr_nodes, then: {prepare()}"
    log = EventLog(known.folded)
    current = log.generation(log.production)
    former = sorted((one for one in known.standby if one.role == "former"), key=lambda one: not one.state)
    if former and current.get("accepted_at"):
        nodes, host = ", ".join(str(one["name"]) for one in log.members()), former[0].name
        since = f"{when(current['accepted_at'], clock=False)} (accepted by {current.get('accepted_by')})"
        message = f"production has run on {nodes} since {since}, with {message}"
        remedy = (
            f"Add {host} to dsm_dr_nodes{'' if former[0].state else ' once it is repaired'}. "
            f"This wipes and prepares it: {prepare(host)} {option('dsm_attested_by', YOUR_NAME)}. "
            f"The way home: {command('fail_back', '--check')}"
        )
    return Fact("NO_DR_NODE", known.cluster_id, BAD, OBSERVED, message, remedy)


def _listed(backup: Backup, candidates: t.Sequence[dr_nodes.Candidate]) -> dict[str, t.Any]:
    return {
        "id": backup.name,
        "taken_at": backup.taken or None,
        "bytes": backup.size,
        "verified": backup.verified,
        "pairs": {one.host.name: certainty(backup, one.node) for one in candidates},
        "why": {
            one.host.name: obstacle.why if (obstacle := why_not_on(backup, one.node)) else "" for one in candidates
        },
    }


def _nodes(known: Situation) -> list[dict[str, t.Any]]:
    """Production nodes as they are now, or else as last recorded, followed by the DR nodes and spares."""
    live = known.production.get("nodes")
    members = [
        {
            "name": str(one.get("name")),
            "role": "production",
            "datacenter": str(one.get("datacenter") or ""),
            "version": str(known.production.get("version") or known.folded.get("version") or ""),
            "alive": bool(one.get("ready")) and str(one.get("ring") or "U")[0] == "U" if live else None,
        }
        for one in live or known.folded.get("accepted_members") or ()
    ]
    names = {one["name"] for one in members}
    return members + [
        {
            "name": one.name,
            "role": one.role,
            "datacenter": one.datacenter,
            "version": str(one.state.get("version") or ""),
            "alive": True if one.state else None,
        }
        for one in known.standby
        if one.name not in names
    ]


# -- drills, recovery time, site and recovery kit ---------------------------------------------------------------------


def _recovery_time(known: Situation, backup: Backup | None) -> dict[str, t.Any]:
    low, high, based_on = estimate(known.drills, backup.size if backup else 0)
    target = known.recovery_time_target
    met = None if high is None or target is None else high <= target
    return {"low": low, "high": high, "target": target, "met": met, "based_on": based_on}


_TOO_SLOW = "Shorten what takes longest (see the steps of the drills), or correct dsm_target_recovery_time."


def _recovery_facts(known: Situation, recovery: Result, best: dr_nodes.Candidate | None) -> list[Fact]:
    remedy = rehearse(best.host.name) if best else "Rehearse as soon as a DR node is prepared."
    if recovery["low"] is None:
        message = "it is not known how long a recovery takes: no drill has passed yet"
        return [Fact("RECOVERY_TIME", known.cluster_id, AT_RISK, UNKNOWN, message, remedy)]
    told = f"a recovery takes {between(recovery['low'], recovery['high'])}"
    if recovery["met"] is False:
        message = f"{told}, and the target is {duration(recovery['target'])}"
        return [Fact("RECOVERY_TIME", known.cluster_id, AT_RISK, PROVED, message, _TOO_SLOW)]
    return [Fact("RECOVERY_TIME", known.cluster_id, GOOD, PROVED, told)]


def _drill_facts(known: Situation) -> list[Fact]:
    """The last drill on each DR node, unless it passed."""
    last = {str(one.get("node")): one for one in sorted(known.drills, key=lambda drill: str(drill.get("began")))}
    found = []
    for node in [host.name for host in known.standby if host.role == "dr" and host.name in last]:
        drill = last[node]
        running = "" if drill.get("ended") else " It may still run."
        if drill.get("result") != "passed":
            message = f"the last drill on {node} did not pass: {drill.get('sentence')}{running}"
            found.append(Fact("DRILL_FAILED", node, AT_RISK, PROVED, message, rehearse(node), drill.get("began")))
    return found


def _site_facts(known: Situation) -> list[Fact]:
    """Facts about production, missing commands of the vendor, and the event log."""
    found = []
    if down := [one["name"] for one in _nodes(known) if one["alive"] is False]:
        message = f"production runs without {', '.join(down)}"
        found.append(Fact("PRODUCTION", known.cluster_id, AT_RISK, OBSERVED, message, command("cluster_status")))
    elif known.production:
        message = f"production responds and runs DSM {known.production.get('version') or '(unknown)'}"
        found.append(Fact("PRODUCTION", known.cluster_id, GOOD, OBSERVED, message, "", utc_text(known.now)))
    else:
        seen = known.folded.get("observed_at")
        why = known.silence or "no member was asked"
        message = f"production does not respond: {why}. This report relies on the event log"
        found.append(Fact("PRODUCTION", known.cluster_id, AT_RISK, UNKNOWN, message, command("cluster_status"), seen))
    for name, article in known.missing.items():
        message = f"{name} is not set, and a recovery stops without it"
        found.append(Fact("TEMPLATE_MISSING", name, BAD, OBSERVED, message, f"Take the command from {article}"))
    for reason in rotation_problems(known.rotated_at):
        found.append(Fact(reason.code, known.cluster_id, AT_RISK, UNKNOWN, reason.message, reason.remedy))
    for problem in known.log.get("problems") or ():
        message = f"the event log is damaged, so that later events do not count: {problem['message']}"
        remedy = "Run module ledger with state=repaired on the store, then verify_backups."
        found.append(Fact("LEDGER_BROKEN", known.cluster_id, AT_RISK, OBSERVED, message, remedy))
    return found


def _spare_facts(known: Situation, best: dr_nodes.Candidate | None) -> list[Fact]:
    """Fact that too few nodes could join a restored cluster. What is wrong with a DR node has its own facts."""
    refused = ((best.host.state.get("lost") or {}).get("joins") or {}) if best else {}
    problems, remedies = {}, []
    for spare in (one for one in known.standby if one.role == "spare"):
        if not spare.state:
            problems[spare.name] = f"{spare.name} does not respond"
            remedies.append(f"start {spare.name}")
        elif reasons := refused.get(spare.state.get("node")):
            problems[spare.name] = str(reasons[0]["message"]).rstrip(".")
            remedies.append(str(reasons[0]["remedy"]).rstrip("."))
    number = len({one.name for one in known.standby if one.role in ("dr", "spare")} - problems.keys())
    if not known.inventory or number >= ENOUGH_NODES:
        return []
    few = f"too few nodes stand by: {number} of the {ENOUGH_NODES} that a restored cluster needs to survive a failure"
    add = f"{count(ENOUGH_NODES - number, 'empty node')} to dsm_spare_nodes in the inventory."
    remedy = f"Add {add}"
    if remedies:
        remedy = f"Either {'; '.join(dict.fromkeys(remedies))}. Or add {add}"

    return [Fact("TOO_FEW_SPARES", known.cluster_id, AT_RISK, OBSERVED, "; ".join([few, *problems.values()]), remedy)]


def _kit_facts(known: Situation) -> list[Fact]:
    """Facts about the recovery kit; a missing one only counts if there ever was one or a maximum age is set."""
    built, days = known.recovery_kit, known.recovery_kit_days
    if days == 0 or (days is None and built is None):
        return []
    days = days or KIT_DAYS
    late, until, remedy = f"older than {days} days", (built or 0) + days * 86400, command("build_recovery_kit")
    if not built:
        message = "there is no recovery kit, and without one a recovery needs AWX or this controller"
        return [Fact("NO_RECOVERY_KIT", known.cluster_id, AT_RISK, OBSERVED, message, remedy)]
    changed = changed_at(EventLog(known.folded))
    outdated = changed and utc_seconds(changed) > built
    if outdated or known.now > until:
        why = "from before production changed" if outdated else late
        message = f"the recovery kit is {why}: it was built on {utc_text(built)[:10]}"
        return [Fact("RECOVERY_KIT_OLD", known.cluster_id, AT_RISK, OBSERVED, message, remedy, utc_text(built))]
    told, then = f"the recovery kit was built on {utc_text(built)[:10]}", f"the recovery kit is {late}"
    return [Fact("RECOVERY_KIT", known.cluster_id, GOOD, OBSERVED, told, "", utc_text(built), utc_text(until), then)]


# -- summary ----------------------------------------------------------------------------------------------------------


def _sentence(
    verdict: str, facts: t.Sequence[Fact], best: dr_nodes.Candidate | None, lost: int | None, recovery: Result
) -> str:
    """The verdict with its main reason, the first of ``facts`` without the details after its colon."""
    wrong = [one for one in facts if one.state != GOOD]
    if not wrong and best is not None:
        time = f", in {between(recovery['low'], recovery['high'])}" if recovery["low"] is not None else ""
        return f"Ready: {best.host.name} can take over{time}, with {duration(lost)} of data lost."
    more = f", and {count(len(wrong) - 1, 'more reason')}" if len(wrong) > 1 else ""
    reason = wrong[0].message.partition(": ")[0].rstrip(".")
    return f"{'At risk' if verdict == 'at_risk' else 'Not ready'}: {reason}{more}."


def _ahead(known: Situation, facts: t.Sequence[Fact]) -> list[dict[str, str]]:
    """Good facts that turn bad if nothing is done, in the order of time."""
    found = {(one.until, one.then) for one in facts if one.until and one.then and utc_seconds(one.until) > known.now}
    return [{"at": at, "message": message} for at, message in sorted(found)]
