# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Selects the content for the top of a report: the verdict, data loss, recovery time and targets. No side effects."""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.formatting import (
    Record,
    coerce_number,
    coerce_record,
    coerce_records,
    coerce_text,
    format_duration_range,
    format_seconds,
)
from ...module_utils._base.settings.variables import TARGET_WITHOUT_SCHEDULE
from ...module_utils._store.drill_kinds import is_rehearsal, is_restored_unchecked
from .bars import Bar, list_target_bars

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


class Heading(t.NamedTuple):
    """The verdict, and what the report is about."""

    state: str
    word: str
    #: The rest of the sentence that begins with ``word``
    continuation: str
    cluster: str
    kind: str
    #: Says so if the run did not use a real DSM
    notice: str


class Target(t.NamedTuple):
    """A figure, compared with its target."""

    name: str
    figure: str
    state: str
    comparison: str
    bars: t.Sequence[Bar] = ()
    note: str = ""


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


def build_heading(document: Record) -> Heading:
    """Return the verdict, the cluster and the kind of report."""
    state, word = read_verdict(document)
    sentence = coerce_text(document.get("sentence"))
    if sentence.lower().startswith(word.lower()):
        sentence = sentence[len(word) :]
    elif sentence:
        sentence = f". {sentence}"
    cluster = coerce_record(document.get("cluster"))
    name = coerce_text(cluster.get("name")) or coerce_text(cluster.get("id")) or "unknown cluster"
    kind = describe_drill_kind(document) if is_drill(document) else "Disaster recovery readiness"
    return Heading(state, word, sentence, name, kind, _find_simulation_notice(document))


def _find_simulation_notice(document: Record) -> str:
    releases = [
        *coerce_record(document.get("versions")).values(),
        *(node.get("version") for node in coerce_records(document.get("nodes"))),
    ]
    for suffix, notice in _NO_DSM.items():
        if any(coerce_text(release).endswith(suffix) for release in releases):
            return notice
    return ""


def list_targets(document: Record) -> list[Target]:
    """Return data loss and recovery time with their targets."""
    loss = coerce_record(document.get("data_loss"))
    time = coerce_record(document.get("recovery_time"))
    if is_drill(document) and document.get("result") != "passed":
        loss = {"target": loss.get("target")}
        time = {"target": time.get("target")}
    estimate = f" Estimated from {coerce_text(time['based_on'])}." if coerce_text(time.get("based_on")) else ""
    measured = DATA_LOSS_AT_DISASTER if coerce_text(document.get("disaster_at")) else DATA_LOSS
    return [_compare_data_loss(loss, measured), _compare("Recovery time (RTO)", time, RECOVERY_TIME + estimate)]


def _compare_data_loss(loss: Record, note: str) -> Target:
    """Compare the data loss with its target, or with the default target if none is set."""
    seconds = coerce_number(loss.get("seconds"))
    if coerce_number(loss.get("target")) is None:
        met = None if seconds is None else seconds <= TARGET_WITHOUT_SCHEDULE
        loss = {**loss, "target": TARGET_WITHOUT_SCHEDULE, "met": met}
        note += " This is the default target. To change it, set dsm_target_data_loss."
    return _compare("Data loss (RPO)", loss, note)


def _compare(name: str, goal: Record, note: str) -> Target:
    low, high = (coerce_number(goal.get(end, goal.get("seconds"))) for end in ("low", "high"))
    target = coerce_number(goal.get("target"))
    comparison = "No target is set" if target is None else f"Target {format_seconds(target)}"
    if low is None or high is None:
        return Target(name, "No result", "unknown", comparison)
    figure = format_duration_range(low, high)
    if target is None:
        return Target(name, figure, "unknown", comparison, note=note)
    state = "unknown"
    if goal.get("met") is True:
        state = "good"
        comparison = f"Within the target of {format_seconds(target)}"
    elif goal.get("met") is False:
        state = "bad"
        comparison = f"Misses the target of {format_seconds(target)} by {format_seconds(high - target)}"
    return Target(name, figure, state, comparison, list_target_bars(low, high, target), note)
