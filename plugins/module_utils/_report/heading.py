# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Renders the top of a report: the verdict, data loss, recovery time and their targets. No side effects."""

from __future__ import annotations

from .._base.settings.variables import TARGET_WITHOUT_SCHEDULE
from .._store.drill_kinds import describe_completeness as describe_completeness
from .._store.drill_kinds import is_rehearsal, is_restored_unchecked
from .charts import draw_icon, draw_target_bar
from .formatting import (
    Record,
    coerce_number,
    coerce_record,
    coerce_records,
    coerce_text,
    format_duration_range,
    format_seconds,
    render_time,
)
from .html_parts import render_section
from .markup import Html, join_html, render_tag

STATES = {
    "ready": ("good", "ready"),
    "at_risk": ("at_risk", "at risk"),
    "not_ready": ("bad", "not ready"),
    "passed": ("good", "passed"),
    "failed": ("bad", "failed"),
    "aborted": ("at_risk", "aborted"),
}
SCENARIOS = {
    "region_lost": "Region lost",
    "unreachable": "Production unreachable",
    "corrupted": "Data corrupted",
}
#: Definitions of the two figures, shared with the terminal output and the documentation
DATA_LOSS = "Age of the restored backup at the start of the recovery."
DATA_LOSS_AT_DISASTER = "Age of the restored backup at the time of the disaster."
RECOVERY_TIME = (
    "Time from the start of the restore until the keys work on one node, excluding time spent waiting for operators."
)
#: DSM version suffix -> the notice shown on the page
_NO_DSM = {
    "-standin": "This run used the lab's DSM stand-in, not a real DSM.",
    "-simulated": "This run used a simulated site, not a real DSM.",
}


def is_drill(document: Record) -> bool:
    """Return whether this is a drill report rather than a readiness report."""
    return document.get("kind") == "drill"


def was_isolated(drill: Record) -> bool:
    """Return whether the rehearsal node passed its isolation check."""
    return coerce_record(drill.get("isolation")).get("doubts") == []


def describe_drill_kind(drill: Record) -> str:
    """Return a drill's kind and scenario, such as ``Rehearsal (region lost)``."""
    scenario = coerce_text(drill.get("scenario"))
    kind = "Rehearsal" if is_rehearsal(drill) else "Failover"
    return f"{kind} ({SCENARIOS[scenario].lower()})" if scenario in SCENARIOS else kind


def read_verdict(document: Record) -> tuple[str, str]:
    """Return the overall state and the word that the page shows for it."""
    found = coerce_text(document.get("result" if is_drill(document) else "verdict"))
    state, word = STATES.get(found, ("unknown", "result unknown"))
    if found == "passed" and not is_rehearsal(document):
        word = "restored"
    if is_restored_unchecked(document):
        state, word = "at_risk", "restored"
    return state, word.capitalize()


def read_cluster_name(document: Record) -> str:
    """Return the name of the cluster, or its ID if it has none."""
    cluster = coerce_record(document.get("cluster"))
    return coerce_text(cluster.get("name")) or coerce_text(cluster.get("id")) or "unknown cluster"


def render_heading(document: Record) -> Html:
    """Show the verdict, the cluster, and the time of the report or drill."""
    state, word = read_verdict(document)
    sentence = coerce_text(document.get("sentence"))
    if sentence.lower().startswith(word.lower()):
        sentence = sentence[len(word) :]
    elif sentence:
        sentence = f". {sentence}"
    if is_drill(document):
        about = join_html(describe_drill_kind(document), ", ", render_time(document.get("began")))
    else:
        about = join_html("Disaster recovery readiness, ", render_time(document.get("made_at")))
    releases = [
        *coerce_record(document.get("versions")).values(),
        *(node.get("version") for node in coerce_records(document.get("nodes"))),
    ]
    notices = [
        notice for end, notice in _NO_DSM.items() if any(coerce_text(release).endswith(end) for release in releases)
    ]
    return render_tag(
        "header",
        render_tag(
            "h1", draw_icon(state), render_tag("span", render_tag("strong", word), render_tag("span", sentence))
        ),
        render_tag("p", render_tag("strong", read_cluster_name(document)), ". ", about, class_="about"),
        render_tag("p", render_tag("strong", notices[0])) if notices else None,
        class_=f"verdict {state}",
    )


def render_targets(document: Record) -> Html:
    """Show data loss and recovery time with their targets."""
    loss = coerce_record(document.get("data_loss"))
    time = coerce_record(document.get("recovery_time"))
    if is_drill(document) and document.get("result") != "passed":
        loss = {"target": loss.get("target")}
        time = {"target": time.get("target")}
    estimate = f" Estimated from {coerce_text(time['based_on'])}." if coerce_text(time.get("based_on")) else ""
    measured = DATA_LOSS_AT_DISASTER if coerce_text(document.get("disaster_at")) else DATA_LOSS
    cards = (
        _render_data_loss_card(loss, measured),
        _render_target_card("Recovery time (RTO)", time, RECOVERY_TIME + estimate),
    )
    return render_section("Targets", render_tag("div", cards, class_="cards"), intro=_render_recovery_choice(document))


def _render_recovery_choice(document: Record) -> Html | None:
    """Show the backup and node that a recovery would currently use."""
    recovery = coerce_record(document.get("recovery"))
    backup = coerce_text(recovery.get("backup"))
    node = coerce_text(recovery.get("node"))
    if not backup or not node:
        return None
    doubt = f" {describe_completeness(document)}".rstrip()
    return join_html(
        "A recovery would restore the backup from ", render_time(recovery.get("taken_at")), " on ", node, ".", doubt
    )


def _render_data_loss_card(loss: Record, note: str) -> Html:
    """Show the data loss against its target, or against the default target if none is set."""
    seconds = coerce_number(loss.get("seconds"))
    if coerce_number(loss.get("target")) is None:
        met = None if seconds is None else seconds <= TARGET_WITHOUT_SCHEDULE
        loss = {**loss, "target": TARGET_WITHOUT_SCHEDULE, "met": met}
        note += " This is the default target. To change it, set dsm_target_data_loss."
    return _render_target_card("Data loss (RPO)", loss, note)


def _render_target_card(name: str, goal: Record, note: str) -> Html:
    low, high = (coerce_number(goal.get(end, goal.get("seconds"))) for end in ("low", "high"))
    target = coerce_number(goal.get("target"))
    met = goal.get("met")
    if low is None or high is None:
        figure = "No result"
        state = "unknown"
        words = "Target {}"
        drawn = None
    else:
        figure = format_duration_range(low, high)
        state = "unknown"
        if isinstance(met, bool):
            state = "good" if met else "bad"
        words = {
            "good": "Within the target of {}",
            "bad": f"Misses the target of {{}} by {format_seconds(high - (target or 0))}",
        }.get(state, "Target {}")
        drawn = draw_target_bar(low, high, target, state) if target is not None else None
    return render_tag(
        "div",
        render_tag("h3", name),
        render_tag("p", figure, class_="figure"),
        render_tag("div", drawn, class_=state) if drawn else None,
        render_tag(
            "p",
            draw_icon(state),
            " ",
            "No target is set" if target is None else words.format(format_seconds(target)),
            class_=f"met {state}",
        ),
        render_tag("p", note, class_="soft small") if low is not None else None,
        class_="card",
    )
