# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Turns an assessment into the documented readiness report. No side effects."""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.formatting import format_count, format_duration_range, format_seconds
from ...module_utils._base.parsers.json_documents import format_utc_time, parse_utc_time
from ...module_utils._base.problems import Way, format_fix
from ...module_utils._base.releases import COLLECTION_VERSION
from ...module_utils._drills.drill_record import compare_with_target
from .._common.entry_wording import word_entry
from .._plan.facts.backup_choice import find_restore_obstacle, list_backups_newest_first, rate_decryption_certainty
from .._plan.next_steps.work import list_next_ways
from .._plan.site import Backup
from .assessment import Assessment, select_problems_with_steps
from .checks.production import is_alive
from .failover_needs import list_failover_needs
from .findings import BAD, VERDICTS, Fact, Finding, read_state
from .readiness_input import ReadinessInput, Result
from .recovery_time import estimate_recovery_time

Data = dict[str, t.Any]

#: Maximum number of backups in a report, which has the newest ones.
LISTED = 100


def build_report(assessment: Assessment) -> Data:
    """Return a cluster's readiness report. The verdict is the worst state of any fact."""
    known = assessment.known
    backup = known.chosen_backup
    not_checked = {stored["id"]: str(stored.get("not_checked") or "") for stored in known.backups}
    recovery_time = estimate_recovery_time(known)
    follow_ups = sorted(assessment.follow_ups, key=lambda fact: fact.severity if isinstance(fact, Finding) else 0)
    newest = list_backups_newest_first(known.site_with_backups)[:LISTED]
    return {
        "format": 1,
        "kind": "readiness",
        "made_at": format_utc_time(known.now),
        "collection_version": COLLECTION_VERSION,
        "cluster": {"id": known.cluster_id, "name": known.name},
        "verdict": VERDICTS[read_state(assessment.facts[0])],
        "sentence": _describe_verdict(assessment, recovery_time),
        "recovery": {
            "backup": backup.name if backup else None,
            "node": known.chosen.host.name if known.chosen else None,
            "taken_at": backup.taken.text if backup and backup.taken else None,
            "not_checked": not_checked.get(backup.name, "") if backup else "",
        },
        "data_loss": compare_with_target(known.data_loss, known.data_loss_target),
        **({} if known.disaster_at is None else {"disaster_at": format_utc_time(known.disaster_at)}),
        "recovery_time": recovery_time,
        "problems": [problem.as_dict() for problem in assessment.problems],
        "steps": [way.as_dict() for way in list_next_ways(select_problems_with_steps(assessment.problems))],
        "facts": [_build_fact_entry(fact, assessment) for fact in assessment.facts],
        "protection": [{"message": fact.message, "remedy": _format_remedy(fact, assessment)} for fact in follow_ups],
        "needs": [need._asdict() for need in list_failover_needs(known)],
        "next": _list_upcoming_problems(assessment),
        "nodes": _list_nodes(known),
        "backups": [_build_backup_entry(stored, known, not_checked) for stored in reversed(newest)],
        "drills": [{key: value for key, value in drill.items() if key != "steps"} for drill in known.drills],
        "log": {"events": int(known.log.get("events") or 0), "head": str(known.log.get("head") or "")},
    }


def _build_fact_entry(fact: Fact, assessment: Assessment) -> Data:
    return {
        "code": fact.code,
        "subject": fact.subject or assessment.known.cluster_id,
        "state": read_state(fact),
        "source": fact.evidence.source,
        "message": fact.message,
        "remedy": _format_remedy(fact, assessment),
        "since": fact.evidence.since,
        "until": fact.evidence.until,
    }


def _format_remedy(fact: Fact, assessment: Assessment) -> str:
    """Return a finding's steps on one line, in the summary's words."""
    if not isinstance(fact, Finding):
        return ""
    ways = list_next_ways([fact.resolved_by]) if fact.resolved_by else assessment.list_ways(fact)
    return format_fix([Way(*clause) for way in ways for clause in word_entry(way)])


def _describe_verdict(assessment: Assessment, recovery_time: Result) -> str:
    """Return the verdict and its main reason, which is the first finding's message up to its colon."""
    known = assessment.known
    findings = [fact for fact in assessment.facts if isinstance(fact, Finding)]
    if not findings and known.chosen:
        duration = format_duration_range(recovery_time["low"], recovery_time["high"])
        loss = format_seconds(known.data_loss)
        return f"Ready: a backup can be restored on {known.chosen.host.name} in {duration}, losing {loss} of data."
    more = f" (and {format_count(len(findings) - 1, 'more finding')})" if len(findings) > 1 else ""
    reason = findings[0].message.partition(": ")[0].rstrip(".")
    return f"{'Not ready' if findings[0].state == BAD else 'At risk'}: {reason}{more}."


def _list_upcoming_problems(assessment: Assessment) -> list[dict[str, str]]:
    """Return when each fact will get worse if nothing is done, in chronological order."""
    changes = {(fact.evidence.until, fact.evidence.then) for fact in assessment.facts if fact.evidence.until}
    return [{"at": at, "message": then} for at, then in sorted(changes) if parse_utc_time(at) > assessment.known.now]


def _build_backup_entry(backup: Backup, known: ReadinessInput, not_checked: t.Mapping[str, str]) -> Data:
    """Return a backup's report entry, including whether each DR node can decrypt it and, if not, why."""
    obstacles = {dr_node.host.name: find_restore_obstacle(backup, dr_node.node) for dr_node in known.dr_nodes}
    return {
        "id": backup.name,
        "taken_at": backup.taken_text or None,
        "bytes": backup.size,
        "verified": backup.verified,
        "not_checked": not_checked.get(backup.name, ""),
        "pairs": {dr_node.host.name: rate_decryption_certainty(backup, dr_node.node) for dr_node in known.dr_nodes},
        "why": {name: obstacle.why if obstacle else "" for name, obstacle in obstacles.items()},
    }


def _list_nodes(known: ReadinessInput) -> list[Data]:
    """Return the current (or last recorded) production nodes, followed by the DR nodes and spares."""
    live = known.production.get("nodes")
    members = [
        {
            "name": str(member.get("name")),
            "role": "production",
            "datacenter": str(member.get("datacenter") or ""),
            "version": known.release,
            "alive": is_alive(member) if live else None,
        }
        for member in live or known.event_log.accepted_members
    ]
    names = {member["name"] for member in members}
    return members + [
        {
            "name": host.name,
            "role": host.role,
            "datacenter": host.datacenter,
            "version": host.release,
            "alive": True if host.state else None,
        }
        for host in known.standby
        if host.name not in names
    ]
