# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Formats a readiness report as text: its figures, its verdict, and each problem with its fix. No side effects."""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.formatting import format_duration_range, format_seconds, format_sentence, format_time
from ...module_utils._base.settings.variables import TARGET_WITHOUT_SCHEDULE
from ...module_utils._drills.delivery_tries import UNTRIED
from ...module_utils._store.drill_kinds import describe_completeness
from .findings import GOOD, ROLLBACK_NODE

Report = t.Mapping[str, t.Any]
#: The codes of the facts that name ignored rehearsal records
_IGNORED_RECORDS = ("UNREADABLE", "NOT_RECORDED")


def format_verdict_line(report: Report) -> str:
    """Return the cluster, its verdict and the reason on one line."""
    return f"{name_cluster(report)}: {report['sentence']}"


def name_cluster(report: Report) -> str:
    return str(report["cluster"]["name"] or report["cluster"]["id"])


def format_readiness_report(reports: t.Sequence[Report]) -> list[str]:
    """Format the first report with its problems, fixes and next change, followed by the other reports' verdicts."""
    first = reports[0]
    lines = [
        " ".join([f"{name_cluster(first)}: {format_verdict(first)}.", *describe_chosen_backup(first)]),
        describe_completeness(first),
        *(f"Data loss: {loss}" for loss in describe_data_loss(first)),
        *describe_recovery_time(first),
        *(fact["message"] for fact in first["facts"] if fact["code"] == "HISTORY_REACH"),
        *describe_rollback_nodes(first),
        *_format_findings([fact for fact in first["facts"] if fact["state"] != GOOD]),
        *format_ignored_records(first),
        *format_untried_needs(first),
        *(f"From {format_time(change['at'])}: {change['message']}." for change in first["next"][:1]),
        *map(format_verdict_line, reports[1:]),
    ]
    return list(filter(None, lines))


def format_verdict(report: Report) -> str:
    return str(report["verdict"]).upper().replace("_", " ")


def describe_data_loss(report: Report) -> list[str]:
    loss = report["data_loss"]
    if loss["seconds"] is None:
        return []
    target = _format_target(loss) or f"default target: {format_seconds(TARGET_WITHOUT_SCHEDULE)}"
    when = "up to the disaster" if report.get("disaster_at") else "if you failed over now"
    return [f"{format_seconds(loss['seconds'])} {when} ({target})"]


def describe_recovery_time(report: Report) -> list[str]:
    time = report["recovery_time"]
    if not report["recovery"]["node"] or time["low"] is None:
        return []
    duration = format_duration_range(time["low"], time["high"])
    return [f"Recovery time: {duration} ({_format_target(time) or 'no target'})"]


def describe_chosen_backup(report: Report) -> list[str]:
    """Return the node and the backup that a recovery would use, with a caveat if the node is unreachable."""
    node = report["recovery"]["node"]
    if not node:
        return []
    is_unreachable = any(fact["code"] == "NODE_SILENT" and fact["subject"] == node for fact in report["facts"])
    condition = ", but only once it is reachable" if is_unreachable else ""
    return [f"{node} would restore the backup from {format_time(report['recovery']['taken_at'])}{condition}."]


def describe_rollback_nodes(report: Report) -> list[str]:
    """Return a sentence for each rollback node that is no risk. The others are among the findings."""
    kept = (fact for fact in report["facts"] if fact["code"] == ROLLBACK_NODE and fact["state"] == GOOD)
    return [f"{fact['message']}." for fact in kept]


def _format_findings(facts: t.Sequence[Report]) -> t.Iterator[str]:
    """Yield the findings, printing each distinct fix only once."""
    for remedy in dict.fromkeys(fact["remedy"] for fact in facts):
        yield from dict.fromkeys(f"- {fact['message']}" for fact in facts if fact["remedy"] == remedy)
        yield f"  {remedy}"


def format_ignored_records(report: Report) -> list[str]:
    """Return the sentences about ignored rehearsal records that do not lower the verdict."""
    harmless = (fact for fact in report["facts"] if fact["state"] == GOOD)
    return [format_sentence(fact["message"]) for fact in harmless if fact["code"] in _IGNORED_RECORDS]


def format_untried_needs(report: Report) -> list[str]:
    """Return a line listing the requirements that are testable but untested. The HTML report has the full list."""
    untried = [need["headline"] for need in report.get("needs", ()) if need["result"] == UNTRIED and need["headline"]]
    return [f"Not tested: {', '.join(dict.fromkeys(untried))}."] if untried else []


def format_protection_checklist(report: Report) -> list[str]:
    """Return the completed and outstanding steps after a failover or a move."""
    if not report["protection"]:
        return []
    done: list[str] = []
    left: list[str] = []
    for fact in report["protection"]:
        if fact["remedy"]:
            left += [f"- {fact['message']}", f"  {fact['remedy']}"]
        else:
            done.append(f"- {fact['message']}")
    beginning = ["Done:", *done] if done else []
    end = ["To protect production again, complete these steps in order:", *left] if left else ["Nothing is left to do."]
    return beginning + end


def _format_target(measured: Report) -> str:
    if measured["target"] is None:
        return ""
    return f"target: {format_seconds(measured['target'])}{', missed' if measured['met'] is False else ''}"
