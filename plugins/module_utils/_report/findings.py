# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Sections of a report about findings: checks with their remedies, earlier drills, and what was proved. Pure."""

from __future__ import annotations

import re
import typing as t

from .._base.output import playbook_commands
from .._base.output.command_lines import COMMAND
from .charts import icon
from .formatting import Record, duration, moment, record, records, seconds_of, text, texts
from .heading import is_drill, is_rehearsal, purpose, verdict
from .html_parts import listing, marked, rest, section, table
from .markup import Child, Html, breakable, join, tag

SOURCES = {"observed": "observed by this run", "proved": "proved by a restore", "attested": "attested by a person"}
MOST = 100
HISTORY = "Rehearsals and recoveries"
#: What came of trying something -> its icon, and its words
_RESULTS = {
    "worked": ("good", "worked"),
    "failed": ("bad", "failed"),
    "untried": ("unknown", "untried"),
    "untriable": ("skipped", "no run can try it"),
}
#: First words of messages that can be capitalised. Any other one may be the name of a host or of a variable.
_ORDINARY_BEGINNING = re.compile(r"(an?|backups|check|from|it|no|nothing|only|production|that|the|there|too|without)\s")


def _sentence(message: str) -> str:
    """Return a message as a sentence: with a full stop, and with a capital unless it begins with a name."""
    if _ORDINARY_BEGINNING.match(message):
        message = message[0].upper() + message[1:]
    return message if message.endswith((".", "?", "!")) else f"{message}."


def to_do(document: Record) -> Html | None:
    """Show every check that is not good with its remedy, the worst first, or why a drill did not pass."""
    if is_drill(document):
        return None if document.get("result") == "passed" else listing("What to do", _repairs(document))
    found = [
        fact for state in ("bad", "at_risk") for fact in records(document.get("facts")) if fact.get("state") == state
    ]
    return listing("What to do", [_fact(fact) for fact in found])


def _repairs(drill: Record) -> list[Html]:
    """List each reason why a drill failed, and the command that repeats it."""
    causes = [text(step.get("message")) for step in records(drill.get("steps")) if step.get("result") == "failed"]
    causes = [*causes, *texts(drill.get("differences"))] or texts(drill.get("not_proved"))[:1]
    reasons = [sentence for cause in causes for sentence in re.split(r"(?<=\.) (?=[A-Z_]+: )", cause)]
    node = text(drill.get("node"), playbook_commands.HOST)
    again = (
        playbook_commands.rehearse(node)
        if is_rehearsal(drill)
        else playbook_commands.command("fail_over", dsm_confirm=node)
    )
    return [
        *(marked("bad", _remedy(reason)) for reason in reasons),
        marked("at_risk", _remedy(f"Then run it again, with the same options: {again}")),
    ]


def _remedy(remedy: str) -> Html:
    """Show a text with each of its commands in a box."""
    found = COMMAND.search(remedy)
    if not found:
        return tag("p", remedy)
    command = tag("code", found[0].rstrip(".,;"), class_="remedy")
    return join(tag("p", remedy[: found.start()]), command, _remedy(remedy[found.end() :]))


def checks(document: Record) -> Html | None:
    """Show all other checks."""
    found = [fact for fact in records(document.get("facts")) if fact.get("state") not in ("bad", "at_risk")]
    return listing("Checks that passed", [_fact(fact) for fact in found])


def _fact(fact: Record) -> Html:
    about: list[Child] = [tag("span", SOURCES.get(text(fact.get("source")), "not proved").capitalize())]
    about += [join(f", {key} ", moment(fact[key])) for key in ("since", "until") if fact.get(key)]
    code = join(text(fact.get("code")), " ", text(fact.get("subject")))
    message = text(fact.get("message"), "no message")
    remedy = text(fact.get("remedy"))
    if remedy and not COMMAND.match(remedy):
        remedy = f"Remedy: {remedy}"
    return marked(
        text(fact.get("state")),
        tag("p", _sentence(message)),
        _remedy(remedy),
        tag("p", *about, ". ", tag("code", code), class_="soft small"),
    )


def needs(document: Record) -> Html | None:
    """Show what a failover needs, and when each of these things last worked."""
    rows = []
    for need in records(document.get("needs"))[: 2 * MOST]:
        state, word = _RESULTS.get(text(need.get("result")), _RESULTS["untried"])
        note = text(need.get("note"))
        rows.append(
            (
                tag("span", text(need.get("what"), "unknown"), class_="name"),
                tag("span", icon(state), " ", word, class_=f"{state} whole"),
                moment(need["worked_at"], clock=False) if need.get("worked_at") else "no record",
                tag("span", _sentence(note) if note else "", class_="name soft small"),
            )
        )
    if not rows:
        return None
    intro = "In the order of its plan, up to the first new backup and three nodes. What is untried is no finding."
    return section("What a failover needs", table(("Need", "Result", "Last worked", "Note"), rows), intro=intro)


def history(document: Record) -> Html | None:
    """Show earlier drills, and since when a recovery is known to work."""
    if "drills" not in document:
        return None
    drills = sorted(records(document.get("drills")), key=lambda drill: text(drill.get("began")), reverse=True)
    if not drills:
        return section(HISTORY, tag("p", "There are none yet, so nothing proves that a recovery works."))
    rows = []
    for drill in drills[:MOST]:
        state, word = verdict({**drill, "kind": "drill"})
        figures = [duration(record(drill.get(name)).get("seconds")) for name in ("recovery_time", "data_loss")]
        rows.append(
            (
                moment(drill.get("began"), clock=False),
                tag("span", icon(state), " ", word.lower(), class_=f"{state} whole"),
                purpose(drill),
                tag("span", breakable(text(drill.get("node"), "unknown")), class_="name"),
                *(figures if state == "good" else ["no result"] * 2),
            )
        )
    columns = ("Date", "Result", "Kind", "Node", "Recovery time", "Data loss then")
    return section(HISTORY, table(columns, rows), rest(len(rows), len(drills), "runs"), intro=_since(drills, document))


def _since(drills: t.Sequence[Record], document: Record) -> Html:
    """Say since when all drills have passed, and when the next one is due."""
    passed: list[Record] = []
    for drill in drills:
        if drill.get("result") == "failed":
            break
        if drill.get("result") == "passed":
            passed.append(drill)
    proofs = [fact for fact in records(document.get("facts")) if fact.get("source") == "proved"]
    due = [fact.get("until") for fact in proofs if seconds_of(fact.get("until")) is not None]
    newest = next((drill for drill in drills if drill.get("result") == "passed"), {})
    since: Child = "The last one failed"
    if document.get("verdict") == "not_ready":
        since = "Not recoverable now"
    elif passed:
        since = join("Recoverable since ", moment(passed[-1].get("began"), clock=False))
    return join(
        since,
        ", last proved ",
        moment(newest.get("began"), clock=False) if newest else "never",
        ", next due ",
        moment(min(due, key=lambda until: seconds_of(until) or 0.0), clock=False) if due else "unknown",
        ".",
    )


def proofs(document: Record) -> Html | None:
    """Show what was proved, and what was not."""
    proved = texts(document.get("proved"))
    not_proved = texts(document.get("not_proved"))
    for one in records(document.get("tries")):
        if one.get("by") == "rehearse":
            (proved if one.get("result") == "worked" else not_proved).append(text(one.get("message"), "no message"))
    if not is_drill(document):
        unsure = [fact for fact in records(document.get("facts")) if text(fact.get("source")) not in SOURCES]
        not_proved = [text(fact.get("message")) for fact in unsure]
        last = max(records(document.get("drills")), key=lambda drill: text(drill.get("began")), default={})
        not_proved += texts(last.get("not_proved"))
    return join(
        listing("What was proved", [marked("good", _sentence(claim)) for claim in proved]),
        listing("What was not proved", [marked("unknown", _sentence(claim)) for claim in dict.fromkeys(not_proved)]),
    )
