# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines a plan's contribution to the summary of a run. No side effects."""

from __future__ import annotations

import typing as t

from ...module_utils._base.problems import Problem, Way
from .._common.summary_fields import Entry, SummaryFields, read_entries, serialise_entries


class PlanDigest(t.NamedTuple):
    """A plan's contribution to the summary, returned by the ``plan`` module as ``summary``."""

    #: What the summary says if this is the last plan
    fields: SummaryFields = SummaryFields()
    #: The state while the first step is running, if that step changes it
    standing_meanwhile: t.Sequence[Entry] = ()
    #: What the operator must do immediately if the run ends during that step
    alarm: Entry = ""
    #: The codes of failures that come too late in that step for the alarm to apply
    alarm_exceptions: t.Sequence[str] = ()
    #: Warnings about the current state of the site, and about failover choices that come from the inventory
    warning: t.Sequence[Entry] = ()
    steps: t.Sequence[str] = ()
    notes: t.Sequence[Entry] = ()
    #: Which backup is restored, followed by the data that it lacks
    restore_notes: t.Sequence[Entry] = ()
    #: The operator's next steps after a successful run
    following: t.Sequence[Entry] = ()
    #: The operator's next steps after a failed run
    after_failure: t.Sequence[Entry] = ()
    #: The last of the next steps if the run fails or is interrupted while a DR node is in production
    back_out: t.Sequence[Entry] = ()
    #: The same, if the run ends during the first step and that step is the join
    back_out_meanwhile: t.Sequence[Entry] = ()
    #: Whether the plan has a step left to carry out
    goes_on: bool = False
    #: For the approvers of a failover in AWX: which backup clients will get, and its age
    data_loss: str = ""
    #: Overrides of this run that the next command does not need
    unneeded: t.Sequence[str] = ()
    #: The data loss that a restore-only run has accepted in advance
    accepted_loss: str = ""
    #: The plan's note about unreachable hosts. The summary lists these hosts itself, with the cause.
    silence: t.Sequence[str] = ()
    #: Hosts of a lost production cluster. A successful run does not report them as unreachable.
    lost_hosts: t.Sequence[str] = ()

    @classmethod
    def from_result(cls, summary: t.Mapping[str, t.Any]) -> PlanDigest:
        """Parse the ``summary`` result of the ``plan`` module."""
        given: dict[str, t.Any] = {name: summary[name] for name in cls._fields if name in summary}
        for name, value in given.items():
            if name == "fields":
                given[name] = SummaryFields.from_result(value if isinstance(value, t.Mapping) else {})
            elif isinstance(value, t.Mapping):
                (given[name],) = read_entries(value)
            elif isinstance(value, (list, tuple)):
                given[name] = read_entries(value)
        return cls(**given)

    def as_result(self) -> dict[str, t.Any]:
        """Return the digest as plain data for a module result."""
        result = self._asdict()
        for name, value in result.items():
            if isinstance(value, SummaryFields):
                result[name] = value.as_result()
            elif isinstance(value, (Way, Problem)):
                result[name] = value.as_dict()
            elif isinstance(value, (list, tuple)):
                result[name] = serialise_entries(value)
        return result
