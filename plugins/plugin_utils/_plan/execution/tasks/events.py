# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The events that steps append to the store's event log. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ...observe.host_reports import Result

#: For each kind of event, the data that only the step's module can report, and the keys of its result that hold them
_REPORTED = {
    "trial_created": {"fingerprint": "fingerprint"},
    "proved": {"canary": "sequence"},
    "joined": {name: name for name in ("joined_at", "version", "addresses", "host_id")},
}
_REPORTED["expanded"] = _REPORTED["joined"]


@dataclass(frozen=True)
class StepEvent:
    """The ``kind``, ``subject`` and ``data`` options of the ``ledger`` module."""

    kind: str
    subject: str
    data: t.Mapping[str, object]


def complete_event(event: Result, result: Result, recorded: Result | None = None) -> dict[str, t.Any]:
    """Return an event with the data that the step's module has reported.

    :param recorded: for a new cluster, the result of the ``drill`` module. It has no record if the store is down.
    """
    reported = {name: result[key] for name, key in _REPORTED[event["kind"]].items()}
    if recorded is not None:
        record = recorded.get("drill") or {}
        reported.update(by=str(record.get("operator") or ""), began=str(record.get("began") or ""))
    return {**event, "data": {**event["data"], **reported}}
