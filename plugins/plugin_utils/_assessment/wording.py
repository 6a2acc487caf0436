# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Formats a readiness report as text, either on one line or with each problem and its fix. No side effects."""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.formatting import format_duration_range, format_seconds, format_time
from ...module_utils._base.settings.variables import TARGET_WITHOUT_SCHEDULE
from ...module_utils._drills.delivery_tries import UNTRIED
from ...module_utils._store.drill_kinds import describe_completeness
from .findings import GOOD

Report = t.Mapping[str, t.Any]


def format_verdict_line(report: Report) -> str:
    """Return the cluster, its verdict and the reason on one line."""
    return f"{name_cluster(report)}: {report['sentence']}"


def name_cluster(report: Report) -> str:
    return str(report["cluster"]["name"] or report["cluster"]["id"])


def format_readiness_report(reports: t.Sequence[Report]) -> list[str]:
    """Format the first report with its problems, fixes and next change, followed by the other reports' verdicts."""
    first = reports[0]
    verdict, *figures = _format_verdict(first)
    lines = [
        verdict,
        describe_completeness(first),
        *figures,
        *(fact["message"] for fact in first["facts"] if fact["code"] == "HISTORY_REACH"),
        *_format_findings([fact for fact in first["facts"] if fact["state"] != GOOD]),
        *format_untried_needs(first),
        *(f"From {format_time(change['at'])}: {change['message']}." for change in first["next"][:1]),
        *map(format_verdict_line, reports[1:]),
    ]
    return list(filter(None, lines))


def _format_verdict(report: Report) -> t.Iterator[str]:
    """Yield the verdict, the data loss and the recovery time."""
    loss, time = report["data_loss"], report["recovery_time"]
    where = _describe_recovery(report)
    yield format_verdict_line({**report, "sentence": f"{report['verdict'].upper().replace('_', ' ')}.{where}"})
    if loss["seconds"] is not None:
        target = (
            f" (default target {format_seconds(TARGET_WITHOUT_SCHEDULE)})"
            if loss["target"] is None
            else _format_target(loss)
        )
        yield f"Data loss: {format_seconds(loss['seconds'])}{target}"
    if where and time["low"] is not None:
        yield f"Recovery time: {format_duration_range(time['low'], time['high'])}{_format_target(time)}"


def _format_findings(facts: t.Sequence[Report]) -> t.Iterator[str]:
    """Yield the findings, printing each distinct fix only once."""
    for remedy in dict.fromkeys(fact["remedy"] for fact in facts):
        yield from dict.fromkeys(f"- {fact['message']}" for fact in facts if fact["remedy"] == remedy)
        yield f"  {remedy}"


def _describe_recovery(report: Report) -> str:
    """Return the node and the backup that a recovery would use, with a caveat if the node is unreachable."""
    node = report["recovery"]["node"]
    if not node:
        return ""
    is_silent = any(fact["code"] == "NODE_SILENT" and fact["subject"] == node for fact in report["facts"])
    condition = f", but not until {node} responds" if is_silent else ""
    return f" Recovery on {node} from the backup of {format_time(report['recovery']['taken_at'])}{condition}."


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
        return " (no target)"
    return f" (target {format_seconds(measured['target'])}{', missed' if measured['met'] is False else ''})"
