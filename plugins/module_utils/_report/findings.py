# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Renders the report sections on findings: checks and fixes, earlier drills, and what was proved. No side effects."""

from __future__ import annotations

import re
import typing as t

from .._base.output import playbook_commands
from .._base.output.command_lines import COMMAND
from .charts import draw_icon
from .drill_kinds import is_rehearsal
from .formatting import (
    Record,
    coerce_record,
    coerce_records,
    coerce_text,
    coerce_texts,
    format_seconds,
    format_sentence,
    parse_timestamp,
    render_time,
)
from .heading import describe_drill_kind, is_drill, read_verdict, was_isolated
from .html_parts import render_list_section, render_omitted_count, render_section, render_state_item, render_table
from .markup import Child, Html, join_html, render_tag, render_wrappable_name

SOURCES = {"observed": "observed by this run", "proved": "proved by a restore", "attested": "attested by a person"}
MOST = 100
HISTORY = "Rehearsals and recoveries"
#: Test result -> icon and label
_RESULTS = {
    "worked": ("good", "worked"),
    "failed": ("bad", "failed"),
    "untried": ("unknown", "not tested"),
    "untriable": ("skipped", "cannot be tested"),
}


def render_to_do_list(document: Record) -> Html | None:
    """Show the failed and at-risk checks with their fixes, worst first. For a drill, show why it did not pass."""
    if is_drill(document):
        return (
            None
            if document.get("result") == "passed"
            else render_list_section("What to do", _render_failure_causes(document))
        )
    found = [
        fact
        for state in ("bad", "at_risk")
        for fact in coerce_records(document.get("facts"))
        if fact.get("state") == state
    ]
    return render_list_section("What to do", [_render_fact(fact) for fact in found])


def _render_failure_causes(drill: Record) -> list[Html]:
    """List each reason why a drill failed, and the command that repeats it."""
    causes = [
        coerce_text(step.get("message"))
        for step in coerce_records(drill.get("steps"))
        if step.get("result") == "failed"
    ]
    causes = [*causes, *coerce_texts(drill.get("differences"))] or coerce_texts(drill.get("not_proved"))[:1]
    reasons = [sentence for cause in causes for sentence in re.split(r"(?<=\.) (?=[A-Z_]+: )", cause)]
    node = coerce_text(drill.get("node"), playbook_commands.HOST)
    again = (
        playbook_commands.format_rehearse_command(node)
        if is_rehearsal(drill)
        else playbook_commands.format_command("fail_over", dsm_confirm=node)
    )
    return [
        *(render_state_item("bad", _render_remedy(reason)) for reason in reasons),
        render_state_item("at_risk", _render_remedy(f"Then rerun with the same options: {again}")),
    ]


def _render_remedy(remedy: str) -> Html:
    """Render text with each embedded command in its own box."""
    found = COMMAND.search(remedy)
    if not found:
        return render_tag("p", remedy)
    command = render_tag("code", found[0].rstrip(".,;"), class_="remedy")
    return join_html(render_tag("p", remedy[: found.start()]), command, _render_remedy(remedy[found.end() :]))


def render_passed_checks(document: Record) -> Html | None:
    """Show the checks that are neither failed nor at risk."""
    found = [fact for fact in coerce_records(document.get("facts")) if fact.get("state") not in ("bad", "at_risk")]
    return render_list_section("Checks that passed", [_render_fact(fact) for fact in found])


def _render_fact(fact: Record) -> Html:
    about: list[Child] = [render_tag("span", SOURCES.get(coerce_text(fact.get("source")), "not proved").capitalize())]
    about += [join_html(f", {key} ", render_time(fact[key])) for key in ("since", "until") if fact.get(key)]
    code = join_html(coerce_text(fact.get("code")), " ", coerce_text(fact.get("subject")))
    message = coerce_text(fact.get("message"), "no message")
    remedy = coerce_text(fact.get("remedy"))
    if remedy and not COMMAND.match(remedy):
        remedy = f"Fix: {remedy}"
    return render_state_item(
        coerce_text(fact.get("state")),
        render_tag("p", format_sentence(message)),
        _render_remedy(remedy),
        render_tag("p", *about, ". ", render_tag("code", code), class_="soft small"),
    )


def render_failover_needs(document: Record) -> Html | None:
    """Show the failover requirements and when each one last worked."""
    rows = []
    for need in coerce_records(document.get("needs"))[: 2 * MOST]:
        state, word = _RESULTS.get(coerce_text(need.get("result")), _RESULTS["untried"])
        note = coerce_text(need.get("note"))
        rows.append(
            (
                render_tag("span", coerce_text(need.get("what"), "unknown"), class_="name"),
                render_tag("span", draw_icon(state), " ", word, class_=f"{state} whole"),
                render_time(need["worked_at"], clock=False) if need.get("worked_at") else "no record",
                render_tag("span", format_sentence(note) if note else "", class_="name soft small"),
            )
        )
    if not rows:
        return None
    intro = (
        "Requirements are listed in failover order, up to the first new backup and expansion to three nodes. An "
        "untested requirement does not count as a finding."
    )
    return render_section(
        "Failover requirements", render_table(("Requirement", "Result", "Last worked", "Note"), rows), intro=intro
    )


def render_rehearsal_history(document: Record) -> Html | None:
    """Show earlier drills and how long recovery has been known to work."""
    if "drills" not in document:
        return None
    drills = sorted(
        coerce_records(document.get("drills")), key=lambda drill: coerce_text(drill.get("began")), reverse=True
    )
    if not drills:
        return render_section(
            HISTORY, render_tag("p", "No runs are recorded yet, so there is no proof that recovery works.")
        )
    rows = []
    for drill in drills[:MOST]:
        state, word = read_verdict({**drill, "kind": "drill"})
        figures = [
            format_seconds(coerce_record(drill.get(name)).get("seconds")) for name in ("recovery_time", "data_loss")
        ]
        rows.append(
            (
                render_time(drill.get("began"), clock=False),
                render_tag("span", draw_icon(state), " ", word.lower(), class_=f"{state} whole"),
                describe_drill_kind(drill),
                render_tag("span", render_wrappable_name(coerce_text(drill.get("node"), "unknown")), class_="name"),
                *(figures if state == "good" else ["no result"] * 2),
            )
        )
    columns = ("Date", "Result", "Kind", "Node", "Recovery time", "Data loss at the time")
    return render_section(
        HISTORY,
        render_table(columns, rows),
        render_omitted_count(len(rows), len(drills), "runs"),
        intro=_render_recoverable_since(drills, document),
    )


def _render_recoverable_since(drills: t.Sequence[Record], document: Record) -> Html:
    """Show when the current run of passed drills began and when the proof expires."""
    passed: list[Record] = []
    for drill in drills:
        if drill.get("result") == "failed":
            break
        if drill.get("result") == "passed":
            passed.append(drill)
    newest = next((drill for drill in drills if drill.get("result") == "passed"), {})
    since: Child = "The last run failed"
    if document.get("verdict") == "not_ready":
        since = "Not currently recoverable"
    elif passed:
        since = join_html("Recoverable since ", render_time(passed[-1].get("began"), clock=False))
    return join_html(
        since,
        ", last proved ",
        render_time(newest.get("began"), clock=False) if newest else "never",
        ".",
        _render_proof_expiry(document),
    )


def _render_proof_expiry(document: Record) -> Child:
    """Show when the earliest proof expires. This is not a rehearsal schedule: rehearsals should be more frequent."""
    proofs = [fact for fact in coerce_records(document.get("facts")) if fact.get("source") == "proved"]
    ends = [fact.get("until") for fact in proofs if parse_timestamp(fact.get("until")) is not None]
    if not ends:
        return ""
    first = min(ends, key=lambda until: parse_timestamp(until) or 0.0)
    return join_html(" Proof expires on ", render_time(first, clock=False), ".")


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


def render_proofs(document: Record) -> Html | None:
    """Show what was proved, and what was not."""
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
        last = max(
            coerce_records(document.get("drills")), key=lambda drill: coerce_text(drill.get("began")), default={}
        )
        not_proved += coerce_texts(last.get("not_proved"))
    return join_html(
        render_list_section("What was proved", [render_state_item("good", format_sentence(claim)) for claim in proved]),
        render_list_section(
            "What was not proved",
            [render_state_item("unknown", format_sentence(claim)) for claim in dict.fromkeys(not_proved)],
        ),
    )
