# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Decides when the watcher reports a cluster's state, and validates the watcher's options. No side effects.

A change is reported once two consecutive observations agree on whether writes work. Their states may differ: because of
timeouts, a cluster without quorum can appear read-only one minute and down the next.
"""

from __future__ import annotations

import hashlib
import json
import re
import typing as t
from dataclasses import asdict, dataclass, field, replace

from .._base import names
from .._base.problems import Problem, Problems

#: What to do next, by state.
NEXT_STEPS = {
    "full": "Nothing to do.",
    "degraded": "Writes still work. Find the unresponsive node and bring it back before another node fails.",
    "read_only": (
        "Writes are failing, and reads may be failing too. Do not remove any nodes: they will rejoin automatically "
        "when they start."
    ),
    "down": "No node is serving requests. Run cluster_status, and restore power and network connectivity first.",
    "split_brain": (
        "Run cluster_status now. It identifies the cluster on these hosts and tells you which hosts to power off."
    ),
    "unknown": "Run cluster_status from another host. Do not assume that the cluster is down.",
}

#: States in which writes work, and states in which it is known that they fail.
WRITES = ("full", "degraded", "split_brain")
FAILS = ("read_only", "down")
#: Kinds of reports that a command can be limited to. ``changed`` includes ``lost`` and ``regained``.
REPORTS = ("lost", "regained", "changed", "heartbeat", "test")
#: What to do if writes fail and the state differs from one observation to the next.
UNSTEADY = (
    "Writes are failing, at least intermittently. Run cluster_status. Do not remove any nodes: they will rejoin "
    "when they start."
)
#: An observation without writes adds ``_FAILURE`` points, one with writes removes a point. ``_ENOUGH`` points are a
#: change: two failures in a row, or every other observation for five minutes.
_FAILURE = 3
_ENOUGH = 6

_PLACEHOLDER = re.compile(r"(?<![$%])\{(state|previous|message|next_step)\}")
_REFERENCE = re.compile(r"(?:\[(?P<bracketed>[^\[\]]+)\]|(?P<host>[\w.-]+)):(?P<port>\d{1,5})", re.ASCII)
#: The option of a shell that is followed by a script
_RUNS_A_SCRIPT = re.compile(r"-[a-z]*c")
#: Characters that would let text from a host escape the quotes in such a script, or be executed inside them
_LEAVES_QUOTES = re.compile(r"""[$`\\'"]""")


@dataclass(frozen=True)
class WatchObservation:
    """One observation of a cluster. ``nodes`` holds each endpoint's state, keyed by name."""

    state: str
    why: str
    nodes: t.Mapping[str, str]


@dataclass(frozen=True)
class WatchEvent:
    """Something to report: ``changed``, ``heartbeat`` or ``test``. ``at`` is in seconds since the epoch.

    ``change`` is ``lost`` when writes began to fail, ``regained`` when they work again, and otherwise empty.
    """

    kind: str
    state: str
    previous: str
    message: str
    next_step: str
    at: float
    nodes: t.Mapping[str, str] = field(default_factory=dict)
    change: str = ""

    def as_dict(self) -> dict[str, t.Any]:
        """Return a dictionary for the operator's command."""
        return asdict(self)


@dataclass(frozen=True)
class WatchMemory:
    """The state that the watcher saves between runs.

    ``state`` and ``since``: the last reported state and when it began. ``seen_once``: a new, unconfirmed state.
    ``reported``: the time of the last report. ``failures``: a score for recent write failures. ``lost``: whether writes
    were failing when their status was last known. ``tested``: a hash of the settings for the last test report.
    """

    state: str = ""
    since: float = 0.0
    seen_once: str = ""
    reported: float = 0.0
    undelivered: tuple[t.Mapping[str, t.Any], ...] = ()
    failures: int = 0
    lost: bool = False
    tested: str = ""


def parse_reference_host(text: str) -> tuple[str, int] | None:
    """Split ``address:port`` into host and port, or return None if it is invalid. IPv6 addresses need brackets."""
    match = _REFERENCE.fullmatch(text.strip())
    if (
        match is None
        or not 0 < int(match["port"]) < 65536
        or (match["bracketed"] and not names.parse_address(match[1]))
    ):
        return None
    return match["bracketed"] or match["host"], int(match["port"])


def check_reference_hosts(references: t.Iterable[t.Any]) -> list[Problem]:
    """Return a reason for each reference that is not a valid ``address:port``."""
    return [
        Problem(
            "BAD_REFERENCE",
            f"dsm_watch_references: {given} must be written as address:port",
            f"use {_suggest_reference(str(given).strip())}, with a port that accepts connections on that host",
        )
        for given in references
        if parse_reference_host(str(given)) is None
    ]


def _suggest_reference(text: str) -> str:
    """Return the correct form of a reference, with the same host if it can be recognised."""
    place = re.sub(r"^\w+://|/.*$", "", text)
    host = place.strip("[]")
    if ":" in host and names.parse_address(host):
        return f"[{host}]:22"
    if parse_reference_host(place):
        return place
    match = re.match(r"([\w.-]+)(:|$)", host, re.ASCII)
    return f"{match[1] if match else '192.0.2.1'}:22"


def check_metrics_path(name: str, path: str) -> list[Problem]:
    """Return a reason if the node exporter would ignore this file: it only reads .prom files in one directory."""
    if not path or (path.startswith("/") and path.endswith(".prom")):
        return []
    directory, _slash, file = path.rpartition("/")
    example = f"{directory}/{file.rpartition('.')[0]}.prom" if "." in file[1:] else f"{path.rstrip('/')}/dsm.prom"
    if not path.startswith("/"):
        example = "/var/lib/prometheus/node-exporter/dsm.prom"
    return Problems.of(
        "BAD_METRICS",
        f"{name}: {path} is not an absolute path ending in .prom, so the Prometheus node exporter would not read it",
        f"use a file in the exporter's textfile directory, for example {example}",
    )


def check_report_kinds(kinds: t.Iterable[t.Any]) -> list[Problem]:
    """Return a reason for each unknown kind of report."""
    return [
        Problem(
            "BAD_NOTIFY_ON",
            f"dsm_watch_notify_on: {kind} is not a valid report type",
            f"use one or more of {', '.join(REPORTS)}",
        )
        for kind in kinds
        if kind not in REPORTS
    ]


def check_failover_launch(argv: t.Sequence[t.Any], kinds: t.Collection[str]) -> list[Problem]:
    """Return a reason if a test or a heartbeat would launch the failover workflow through a copy of ``awx/launch``."""
    words = [str(word) for word in argv]
    runs_launch = any(word.endswith("launch") for word in words)
    answers_the_survey = any("dsm_accepted_by" in word for word in words)
    sends_routine_reports = any(is_event_wanted({"kind": kind}, kinds) for kind in ("test", "heartbeat"))
    if not (runs_launch and answers_the_survey and sends_routine_reports) or "--watcher" in words:
        return []
    return Problems.of(
        "BAD_NOTIFY_ON",
        "dsm_watch_notify_argv would launch a failover for a test or a heartbeat",
        "install the current awx/launch on the watcher's host and add --watcher to its arguments "
        "(docs/options/quorum.md)",
    )


def is_event_wanted(event: t.Mapping[str, t.Any], kinds: t.Collection[str] | None) -> bool:
    """Whether an event should be sent to the operator's command. If ``kinds`` is empty, all events are sent."""
    return not kinds or event["kind"] in kinds or event.get("change") in kinds


def find_revived_hosts(replaced: t.Sequence[t.Mapping[str, t.Any]], states: t.Sequence[str]) -> list[str]:
    """Return the hosts on which a former production cluster is accepting writes.

    A majority of its nodes must accept writes. A minority may simply have joined another cluster.
    """
    found = []
    for cluster in dict.fromkeys(endpoint["cluster"] for endpoint in replaced):
        nodes = [(endpoint, state) for endpoint, state in zip(replaced, states) if endpoint["cluster"] == cluster]
        writing = [f"{endpoint['name']} ({endpoint['address']})" for endpoint, state in nodes if state in WRITES]
        # The watcher is installed without _cluster/quorum.py. A test checks that both calculate the same majority.
        has_majority = len(writing) * 2 > len(nodes)
        if has_majority:
            found += writing
    return found


def build_observation(
    summary: t.Mapping[str, t.Any],
    nodes: t.Mapping[str, str],
    elsewhere: t.Sequence[bool],
    again: t.Sequence[str] = (),
) -> WatchObservation:
    """Combine the states of all endpoints into one observation.

    :param summary: the result of :func:`health.summarise_endpoints`
    :param elsewhere: whether each reference host outside the cluster could be reached
    :param again: the hosts on which a former production cluster is accepting writes
    """
    state = str(summary["state"])
    serving = f"{summary['serving']} of {summary['endpoints']} nodes are serving requests"
    if again and state in WRITES:
        return WatchObservation(
            "split_brain", f"the former production cluster is running again on {', '.join(again)}", nodes
        )
    if state != "unreachable":
        return WatchObservation(state, serving, nodes)
    if any(elsewhere):
        return WatchObservation("down", "no node can be reached, but other hosts can", nodes)
    why = (
        "and the reference hosts are also unreachable"
        if elsewhere
        else "and there is no reference host to compare with"
    )
    return WatchObservation("unknown", f"no node can be reached {why}: this watcher may be cut off", nodes)


def plan_test_report(
    memory: WatchMemory, argv: t.Sequence[str], kinds: t.Collection[str] | None, now: float
) -> tuple[WatchMemory, list[WatchEvent]]:
    """Return the updated state, and a test report if the operator's command or report kinds have changed."""
    settings = hashlib.sha256(json.dumps([argv, kinds]).encode()).hexdigest()
    if not argv or settings == memory.tested or not is_event_wanted({"kind": "test"}, kinds):
        return memory, []
    untested = tuple(event for event in memory.undelivered if event["kind"] != "test")
    message = "This is a test of the quorum watcher"
    next_step = "If you received it, notifications are working."
    event = WatchEvent("test", memory.state, memory.state, message, next_step, now)
    return replace(memory, tested=settings, undelivered=untested), [event]


def plan_reports(
    memory: WatchMemory, seen: WatchObservation, now: float, heartbeat: float
) -> tuple[WatchMemory, list[WatchEvent]]:
    """Return the updated state and the events to report.

    :param heartbeat: report after this many seconds without a change; 0 means never
    """
    works = seen.state in WRITES
    failures = max(0, memory.failures - 1) if works else memory.failures + _FAILURE
    if seen.state == memory.state:
        memory = replace(memory, seen_once="", failures=failures if works else 0)
        if not heartbeat or now - memory.reported < heartbeat:
            return memory, []
        return replace(memory, reported=now), [_build_event("heartbeat", seen, memory.state, now)]
    is_seen_twice = seen.state == memory.seen_once
    fails_too_often = seen.state in FAILS and memory.state not in FAILS and failures >= _ENOUGH
    writes_again = works and memory.state not in WRITES and memory.seen_once in WRITES
    if not (is_seen_twice or fails_too_often or writes_again):
        return replace(memory, seen_once=seen.state, failures=failures), []
    return _record_change(memory, seen, now, is_unsteady=fails_too_often and not is_seen_twice)


def _record_change(
    memory: WatchMemory, seen: WatchObservation, now: float, is_unsteady: bool
) -> tuple[WatchMemory, list[WatchEvent]]:
    """Return the updated state and the event for a confirmed state change."""
    was_lost = memory.lost or memory.state in FAILS
    is_lost = seen.state in FAILS or (was_lost and seen.state not in WRITES)
    event = _build_event("changed", seen, memory.state, now)
    if is_lost != was_lost:
        event = replace(event, change="lost" if is_lost else "regained")
    if is_unsteady:
        event = replace(event, next_step=UNSTEADY)
    return replace(memory, state=seen.state, since=now, seen_once="", reported=now, failures=0, lost=is_lost), [event]


def _build_event(kind: str, seen: WatchObservation, previous: str, now: float) -> WatchEvent:
    still = "is still" if kind == "heartbeat" else "is"
    before = f", previously {_describe_state(previous)}" if previous and previous != seen.state else ""
    message = f"DSM {still} {_describe_state(seen.state)}{before}: {seen.why}"
    return WatchEvent(kind, seen.state, previous, message, NEXT_STEPS.get(seen.state, ""), now, dict(seen.nodes))


def _describe_state(state: str) -> str:
    return {"full": "healthy", "split_brain": "running as TWO CLUSTERS"}.get(state, state.replace("_", "-"))


def fill_notify_command(argv: t.Sequence[str], event: t.Mapping[str, t.Any]) -> list[str]:
    """Fill in the placeholders of the operator's command, such as ``{state}``. Arguments are not split at spaces."""
    return [
        _fill_argument(word, event, bool(_RUNS_A_SCRIPT.fullmatch(before))) for before, word in zip(["", *argv], argv)
    ]


def _fill_argument(word: str, event: t.Mapping[str, t.Any], is_script: bool) -> str:
    def text(found: re.Match[str]) -> str:
        value = str(event[found[1]])
        return _LEAVES_QUOTES.sub("", value) if is_script else value

    return _PLACEHOLDER.sub(text, word)


def format_watch_metrics(memory: WatchMemory, seen: WatchObservation, now: float, states: t.Sequence[str]) -> str:
    """Format the state as OpenMetrics text. The time is included so that alerts can detect a stopped watcher."""
    prefix = "kmsops_dsm_quorum"
    lines = [
        f"# HELP {prefix}_state 1 for the most recently reported cluster state, 0 for all other states.",
        f"# TYPE {prefix}_state gauge",
        *(f'{prefix}_state{{state="{state}"}} {int(state == memory.state)}' for state in states),
        f"# HELP {prefix}_nodes Number of nodes in each service state at the last observation.",
        f"# TYPE {prefix}_nodes gauge",
        *(f'{prefix}_nodes{{state="{state}"}} {list(seen.nodes.values()).count(state)}' for state in states),
        f"# HELP {prefix}_observed_timestamp_seconds Time at which the cluster was last observed.",
        f"# TYPE {prefix}_observed_timestamp_seconds gauge",
        f"{prefix}_observed_timestamp_seconds {now:.0f}",
        f"# HELP {prefix}_undelivered_events Events that the command could not deliver.",
        f"# TYPE {prefix}_undelivered_events gauge",
        f"{prefix}_undelivered_events {len(memory.undelivered)}",
    ]
    return "\n".join(lines) + "\n"
