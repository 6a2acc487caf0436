# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Records how long a recovery took until clients were served, and how that time was spent. No side effects.

A recovery may take several runs. Each run adds its own time, and the time between runs is reported separately.
"""

from __future__ import annotations

import typing as t

from .._base.output.formatting import format_seconds
from .._base.parsers.json_documents import format_utc_time, parse_utc_time

Drill = t.Mapping[str, t.Any]
Data = t.Dict[str, t.Any]

#: The outage began earlier, so readers must not take these times for its length.
_START = "counted from the start of the restore"


class RunTime(t.TypedDict):
    """The ``drill`` module's ``run`` option: the number of seconds that a run has taken so far."""

    id: str
    seconds: float
    #: the part of them in which DSM was created, restored or starting
    vendor: float
    #: the part in which commands of the site ran, or the service name did not lead to the cluster yet
    site: float


def record_run_time(drill: Drill, run: RunTime, now: float) -> Data:
    """Return the record with a run's time, replacing any time that this run reported earlier."""
    if drill.get("served"):
        return dict(drill)
    others = [other for other in drill.get("runs", ()) if other["id"] != run["id"]]
    seconds = max(0.0, run["seconds"])
    this_run = _build_run_entry(run["id"], format_utc_time(now - seconds), seconds, run["vendor"], run["site"])
    return {**drill, "runs": [*others, this_run]}


def derive_runs_from_steps(drill: Drill) -> Data:
    """Convert a record from an earlier release, which has steps but no runs, into a record with one run."""
    if "runs" in drill or not drill["steps"]:
        return dict(drill)
    spent = drill["spent"]
    vendor = spent["vendor"] + spent["waiting"]
    return {**drill, "runs": [_build_run_entry("steps", drill["began"], vendor + spent["own"], vendor, site=0.0)]}


def record_clients_served(drill: Drill, now: float, *, is_complete: bool, proved: t.Sequence[str] = ()) -> Data:
    """Record that clients are using the restored cluster. Later calls do not change the recorded time.

    :param is_complete: whether the run that redirected the clients has reported all of its time so far
    :param proved: previously unproved claims that are now proved
    """
    if drill.get("served"):
        return dict(drill)
    runs = drill.get("runs", ())
    seconds = round(sum(run["seconds"] for run in runs))
    vendor = round(sum(run["vendor"] for run in runs))
    site = round(sum(run["site"] for run in runs))
    began = min((parse_utc_time(run["began"]) for run in runs), default=now)
    last_run_ended = max((parse_utc_time(run["began"]) + run["seconds"] for run in runs), default=now)
    # Clients that a run finds served may have come at any time since the last run that was recorded.
    waited_until = now if is_complete else last_run_ended
    found = {
        "at": format_utc_time(now),
        "complete": is_complete,
        "seconds": seconds,
        "vendor": vendor,
        "site": site,
        "own": max(0, seconds - vendor - site),
        "between_runs": max(0, round(waited_until - began) - seconds) if len(runs) > 1 else 0,
        # The record is older than its first run if an earlier run was killed.
        "elapsed": max(seconds, round(now - min(began, parse_utc_time(drill["began"])))),
    }
    settled = {f"that {claim}" for claim in proved}
    return {
        **drill,
        "served": {**found, "sentence": _describe_time_to_serve(found)},
        "proved": [*drill["proved"], *proved],
        "not_proved": [claim for claim in drill["not_proved"] if claim not in settled],
    }


def _build_run_entry(run_id: str, began: str, seconds: float, vendor: float, site: float) -> Data:
    times = {"seconds": seconds, "vendor": vendor, "site": site}
    return {"id": run_id, "began": began, **{name: round(value, 1) for name, value in times.items()}}


def _describe_time_to_serve(times: Drill) -> str:
    took = format_seconds(times["seconds"])
    shares = f"DSM {format_seconds(times['vendor'])}, your commands {format_seconds(times['site'])}"
    shares += f", the playbook {format_seconds(times['own'])}"
    if not times["complete"]:
        return (
            f"Clients were served after at most {format_seconds(times['elapsed'])}, {_START} and "
            f"including any wait for approvals and client redirection. The recorded runs took {took} ({shares})."
        )
    pause = f", plus {format_seconds(times['between_runs'])} between runs" if times["between_runs"] else ""
    return f"Clients were served after {took} ({shares}){pause}, {_START}."
