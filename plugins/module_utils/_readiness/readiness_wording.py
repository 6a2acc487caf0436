# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Formats a readiness report as text: one line, or one for each problem and its remedy. Pure."""

from __future__ import annotations

import typing as t

from .._report.formatting import between, duration, when

Report = t.Mapping[str, t.Any]


def line(report: Report) -> str:
    """Cluster, verdict and the reason for it, in one line."""
    return f"{report['cluster']['name'] or report['cluster']['id']}: {report['sentence']}"


def lines(reports: t.Sequence[Report]) -> list[str]:
    """The first report with its problems, remedies and next change, followed by the verdicts of the others."""
    first = reports[0]
    found, loss, time = first["recovery"], first["data_loss"], first["recovery_time"]
    where = f" Recovery on {found['node']} from the backup of {when(found['taken_at'])}." if found["node"] else ""
    told = [line({**first, "sentence": f"{first['verdict'].upper().replace('_', ' ')}.{where}"})]
    if loss["seconds"] is not None:
        told.append(f"Data loss: {duration(loss['seconds'])}{_target(loss)}")
    if found["node"] and time["low"] is not None:
        told.append(f"Recovery time: {between(time['low'], time['high'])}{_target(time)}")
    wrong = [one for one in first["facts"] if one["state"] != "good"]
    for remedy in dict.fromkeys(one["remedy"] for one in wrong):
        told += dict.fromkeys(f"- {one['message']}" for one in wrong if one["remedy"] == remedy)
        told.append(f"  {remedy}")
    told += [f"From {when(one['at'])}: {one['message']}." for one in first["next"][:1]]
    return [*told, *map(line, reports[1:])]


def protection(report: Report) -> list[str]:
    """What is done after a failover or a move, then what is left, in the words of :func:`lines`."""
    done = [f"- {one['message']}" for one in report["protection"] if not one["remedy"]]
    left = [
        text for one in report["protection"] if one["remedy"] for text in (f"- {one['message']}", f"  {one['remedy']}")
    ]
    end = ["Left until production is protected again, in this order:", *left] if left else ["Nothing is left to do."]
    return [*(["Done:", *done] if done else []), *end] if report["protection"] else []


def _target(measured: Report) -> str:
    if measured["target"] is None:
        return " (no target)"
    return f" (target {duration(measured['target'])}{', missed' if measured['met'] is False else ''})"
