# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Selects a report's findings: problems, next steps, checks, earlier drills, and what was proved. No side effects."""

from __future__ import annotations

import typing as t

from ...module_utils._base.output import playbook_commands
from ...module_utils._base.output.formatting import (
    Record,
    coerce_record,
    coerce_records,
    coerce_text,
    coerce_texts,
    format_seconds,
    parse_timestamp,
)
from ...module_utils._base.problems import Way
from ...module_utils._store.drill_kinds import is_rehearsal
from .._common.entry_wording import Clause, word_steps
from .heading import describe_drill_kind, is_drill, read_verdict, was_isolated

SOURCES = {"observed": "Observed by this run", "proved": "Proved by a restore", "attested": "Attested by a person"}
_PROBLEM_STATES = ("bad", "at_risk")
#: Test result -> icon and label
_RESULTS = {
    "worked": ("good", "worked"),
    "failed": ("bad", "failed"),
    "untried": ("unknown", "not tested"),
    "untriable": ("skipped", "cannot be tested"),
}
_UNREADABLE_STEP = "This step cannot be read from the report. See the summary of the run."


class Finding(t.NamedTuple):
    """A problem, or a check that passed."""

    state: str
    message: str
    #: The code and its subject
    code: str = ""
    #: The fix as plain text, if the next steps do not include it
    remedy: str = ""
    #: How the finding is known, and the times between which it holds
    source: str = ""
    since: str = ""
    until: str = ""


class Need(t.NamedTuple):
    """A failover requirement, and when it last worked."""

    what: str
    state: str
    word: str
    worked_at: str
    note: str


class PastRun(t.NamedTuple):
    """A rehearsal or recovery in the history."""

    began: str
    state: str
    word: str
    kind: str
    node: str
    recovery_time: str
    data_loss: str


class History(t.NamedTuple):
    """The earlier drills, newest first. A time is empty if there is no such event."""

    runs: list[PastRun]
    #: When the current series of passed drills began
    recoverable_since: str
    last_proved: str
    #: When the earliest proof expires. This is not a rehearsal schedule: rehearsals should be more frequent.
    proof_expires: str


class Claims(t.NamedTuple):
    proved: list[str]
    not_proved: list[str]


def list_problems(document: Record) -> list[Finding]:
    """Return the problems that the run's summary shows, worst first. For a drill, return why it did not pass."""
    if is_drill(document):
        return [Finding("bad", cause) for cause in _list_failure_causes(document)]
    facts = coerce_records(document.get("facts"))
    if "problems" not in document:
        # Reports of earlier releases have only facts.
        return [_read_fact(fact) for state in _PROBLEM_STATES for fact in facts if fact.get("state") == state]
    problems = coerce_records(document["problems"])
    return [_read_problem(problem, facts) for problem in problems if coerce_text(problem.get("message"))]


def _read_problem(problem: Record, facts: t.Iterable[Record]) -> Finding:
    """Return a problem, with the state and the evidence of the check that found it."""
    message = coerce_text(problem["message"])
    code = _format_code(problem)
    for fact in facts:
        if fact.get("state") in _PROBLEM_STATES and _format_code(fact) == code:
            return _read_fact(fact)._replace(message=message, remedy="")
    return Finding("at_risk", message, code)


def _list_failure_causes(drill: Record) -> list[str]:
    if drill.get("result") == "passed":
        return []
    failed = [step.get("message") for step in coerce_records(drill.get("steps")) if step.get("result") == "failed"]
    causes = [*coerce_texts(failed), *coerce_texts(drill.get("differences"))]
    return causes or coerce_texts(drill.get("not_proved"))[:1]


def list_next_steps(document: Record) -> list[list[Clause]]:
    """Return the steps that the run's summary shows under ``Next``. For a failed drill, return how to repeat it."""
    if not is_drill(document):
        return [step for way in coerce_records(document.get("steps")) for step in _word_recorded_way(way)]
    if document.get("result") == "passed":
        return []
    node = coerce_text(document.get("node"), playbook_commands.HOST)
    if is_rehearsal(document):
        command = playbook_commands.build_rehearse_command(node)
    else:
        command = playbook_commands.build_command("fail_over", dsm_confirm=node)
    return word_steps(Way("fix the cause, then rerun with the same options", command))


def _word_recorded_way(way: Record) -> list[list[Clause]]:
    """Return a way's steps. The report may have been edited, or written by a later release."""
    try:
        return word_steps(Way.from_dict(way))
    except (AttributeError, LookupError, TypeError, ValueError):
        return [[Clause(_UNREADABLE_STEP)]]


def list_passed_checks(document: Record) -> list[Finding]:
    """Return the checks that are neither failed nor at risk."""
    facts = coerce_records(document.get("facts"))
    return [_read_fact(fact) for fact in facts if fact.get("state") not in _PROBLEM_STATES]


def _read_fact(fact: Record) -> Finding:
    return Finding(
        state=coerce_text(fact.get("state")),
        message=coerce_text(fact.get("message"), "no message"),
        code=_format_code(fact),
        remedy=coerce_text(fact.get("remedy")),
        source=SOURCES.get(coerce_text(fact.get("source")), "Not proved"),
        since=coerce_text(fact.get("since")),
        until=coerce_text(fact.get("until")),
    )


def _format_code(finding: Record) -> str:
    return " ".join(coerce_texts([finding.get("code"), finding.get("subject")]))


def list_failover_needs(document: Record) -> list[Need]:
    """Return the failover requirements."""
    needs = []
    for need in coerce_records(document.get("needs")):
        state, word = _RESULTS.get(coerce_text(need.get("result")), _RESULTS["untried"])
        what = coerce_text(need.get("what"), "unknown")
        needs.append(Need(what, state, word, coerce_text(need.get("worked_at")), coerce_text(need.get("note"))))
    return needs


def build_history(document: Record) -> History | None:
    """Return the earlier drills and how long recovery has been known to work, if the report has a history."""
    if "drills" not in document:
        return None
    drills = sorted(coerce_records(document["drills"]), key=_read_beginning, reverse=True)
    recoverable_since = ""
    for drill in drills:
        if drill.get("result") == "failed":
            break
        if drill.get("result") == "passed":
            recoverable_since = _read_beginning(drill)
    last_proved = next((_read_beginning(drill) for drill in drills if drill.get("result") == "passed"), "")
    proofs = [fact for fact in coerce_records(document.get("facts")) if fact.get("source") == "proved"]
    ends = [fact["until"] for fact in proofs if parse_timestamp(fact.get("until")) is not None]
    expires = min(ends, key=lambda until: parse_timestamp(until) or 0.0, default="")
    return History([_read_past_run(drill) for drill in drills], recoverable_since, last_proved, expires)


def _read_beginning(drill: Record) -> str:
    return coerce_text(drill.get("began"))


def _read_past_run(drill: Record) -> PastRun:
    state, word = read_verdict({**drill, "kind": "drill"})
    time, loss = (
        format_seconds(coerce_record(drill.get(name)).get("seconds")) if state == "good" else "no result"
        for name in ("recovery_time", "data_loss")
    )
    node = coerce_text(drill.get("node"), "unknown")
    return PastRun(_read_beginning(drill), state, word.lower(), describe_drill_kind(drill), node, time, loss)


def collect_claims(document: Record) -> Claims:
    """Return what was proved, and what was not."""
    proved = coerce_texts(document.get("proved"))
    not_proved = coerce_texts(document.get("not_proved"))
    for one in coerce_records(document.get("tries")):
        if one.get("by") == "rehearse":
            (proved if one.get("result") == "worked" else not_proved).append(
                coerce_text(one.get("message"), "no message")
            )
    if is_drill(document) and is_rehearsal(document):
        (proved if was_isolated(document) else not_proved).append(_describe_isolation(document))
        if document.get("steps"):
            claims = proved if coerce_record(document.get("wipe")) else not_proved
            claims.append(_describe_wipe(document))
            if spares := coerce_texts(coerce_record(document.get("expansion")).get("nodes")):
                claims.append(_describe_spare_wipes(document, spares))
    if not is_drill(document):
        unsure = [
            fact for fact in coerce_records(document.get("facts")) if coerce_text(fact.get("source")) not in SOURCES
        ]
        not_proved = [coerce_text(fact.get("message")) for fact in unsure]
        last = max(coerce_records(document.get("drills")), key=_read_beginning, default={})
        not_proved += coerce_texts(last.get("not_proved"))
    return Claims(proved, list(dict.fromkeys(not_proved)))


def _describe_isolation(rehearsal: Record) -> str:
    """Describe how the node was isolated and how this was verified, or why isolation is unproven."""
    node, isolation = coerce_text(rehearsal.get("node"), "the node"), coerce_record(rehearsal.get("isolation"))
    if was_isolated(rehearsal):
        means = "its own firewall" if isolation.get("by") == "firewall" else "site-specific commands or tasks"
        return (
            f"The DR node {node} was isolated by {means}. Isolation was checked on the node immediately before the "
            "restore: the production nodes did not respond to its API connections, and the service name did not point "
            "to it."
        )
    doubts = " ".join(coerce_texts(isolation.get("doubts")))
    why = (
        f"The isolation check was overridden: {doubts}" if doubts else "The record contains no isolation check result."
    )
    return f"The isolation of {node} was not confirmed. {why}"


def _describe_wipe(rehearsal: Record) -> str:
    """Describe what happened to the keys that were restored on the node."""
    node, wipe = coerce_text(rehearsal.get("node"), "the node"), coerce_record(rehearsal.get("wipe"))
    if not wipe:
        return f"The wipe of {node} was not confirmed. The record does not show that the node was empty at the end."
    if kept := coerce_text(wipe.get("kept")):
        return f"The DR node {node} was wiped afterwards, but a copy of its database was kept on the node in {kept}."
    return f"The DR node {node} was wiped afterwards and confirmed to be empty. The wipe kept no copy of the keys."


def _describe_spare_wipes(rehearsal: Record, spares: t.Sequence[str]) -> str:
    if coerce_record(rehearsal.get("wipe")):
        return f"The other nodes of the rehearsal ({', '.join(spares)}) were confirmed to be empty at the end."
    return f"The other nodes of the rehearsal ({', '.join(spares)}) were not confirmed to be empty at the end."
