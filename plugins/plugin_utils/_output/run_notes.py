# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Holds the data for a run's summary: messages, plans, changes and failures. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from .._common.failures import Failure
from .._common.host_access import AccessProblem
from .._common.pasteable_commands import RunInvocation
from .._common.summary_fields import Entry, SummaryFields
from .._plan.plan_digest import PlanDigest
from .._settings.selected_hosts import SelectedHosts
from .line_wrapping import COLUMNS


class ShownMessage(t.NamedTuple):
    """The summary fields that a task reported for one host."""

    fields: SummaryFields
    #: Whether all fields stay in the summary when a later plan supplies the result
    is_lasting: bool = False
    #: The number of plans that the run had made before this message
    plans_before: int = 0


@dataclass
class RunNotes(RunInvocation):
    """The results of a playbook run so far."""

    #: The width of the terminal
    columns: int = COLUMNS
    #: Whether the run is a step of an AWX workflow
    is_in_workflow: bool = False
    #: Whether any task has changed something, including tasks that ``changes`` omits
    touched: bool = False
    #: Whether the run has written a canary value. Even check mode does that, to see which cluster clients reach.
    wrote_canary: bool = False
    #: Whether the last plan has a step that was not refused
    is_in_a_step: bool = False
    #: Whether the run has got as far as setting up the store
    has_begun_store_setup: bool = False
    #: All plans in order, each with its host
    plans: list[tuple[str, PlanDigest]] = field(default_factory=list)
    #: The state of the whole site, if role ``carry_out`` has observed it since the last plan
    outlook: SummaryFields = field(default_factory=SummaryFields)
    #: Unreachable host -> cause
    silent: dict[str, str] = field(default_factory=dict)
    #: Host that could not be queried for another reason -> that reason
    inaccessible: dict[str, AccessProblem] = field(default_factory=dict)
    #: Hosts that have responded at least once
    heard: set[str] = field(default_factory=set)
    #: Host -> its last failure
    failures: dict[str, Failure] = field(default_factory=dict)
    #: Hosts whose last failure only sets the exit status, because the fields shown before it describe it
    summarised: set[str] = field(default_factory=set)
    #: Host -> names of the tasks that changed something
    changes: dict[str, list[str]] = field(default_factory=dict)
    #: File and line of a task -> host -> its last message. The task that ran last comes last.
    shown: dict[str, dict[str, ShownMessage]] = field(default_factory=dict)
    #: Paths of this run's HTML reports
    pages: list[str] = field(default_factory=list)
    #: Expiry date of copies of wiped databases -> their hosts and paths
    kept: dict[str, set[tuple[str, str]]] = field(default_factory=dict)
    #: A line for each copy that was deleted or not made
    copies: list[str] = field(default_factory=list)
    #: The lines that callback ``steps`` printed before the first step
    announced: set[Entry] = field(default_factory=set)

    @property
    def last_plan(self) -> PlanDigest:
        return self.plans[-1][1] if self.plans else PlanDigest()

    def note_message(self, place: str, host: str, fields: SummaryFields, is_lasting: bool = False) -> None:
        """Record a task's summary fields. If the task runs again, only its earlier errors and warnings are kept."""
        by_host = self.shown.pop(place, {})
        if host in by_host:
            earlier = by_host[host].fields
            fields = SummaryFields(error=earlier.error, warning=earlier.warning).extended(fields)
        by_host[host] = ShownMessage(fields, is_lasting, len(self.plans))
        self.shown[place] = by_host

    def list_messages(self) -> list[ShownMessage]:
        """Return one message per task, combining the fields from all of its hosts."""
        messages = []
        for by_host in self.shown.values():
            fields = SummaryFields()
            for message in by_host.values():
                is_same_table = set(message.fields.table) <= set(fields.table)
                fields = fields.extended(message.fields._replace(table=()) if is_same_table else message.fields)
            latest = max(by_host.values(), key=lambda message: message.plans_before)
            messages.append(latest._replace(fields=fields))
        return messages

    def note_plan(self, host: str, planned: PlanDigest) -> None:
        # Check mode never leaves a step unfinished.
        self.plans.append((host, planned._replace(alarm="") if self.check else planned))
        self.unneeded = planned.unneeded
        self.outlook = SummaryFields()
        self.is_in_a_step = planned.goes_on and not self.check

    def note_copies(self, host: str, result: t.Mapping[str, t.Any]) -> None:
        """Record which database copies a reset or a restore has kept and deleted."""
        for path in result.get("expired") or ():
            self.note_deleted_copy(host, path)
        if kept := result.get("kept"):
            self.kept.setdefault(kept["until"][:10], set()).add((host, kept["path"]))
            self.copies += [f"The copy on {host}: {note}" for note in kept["notes"]]
        elif any(reason["code"] in ("NO_SPACE", "NOT_KEPT") for reason in result.get("accepted") or ()):
            self.copies.append(f"No copy of the database on {host} was kept, because you overrode that check.")

    def describe_copies(self) -> list[str]:
        """Describe the copies of wiped databases. Copies with the same expiry date share a line."""
        verb = "Would keep" if self.check else "Kept"
        lines = []
        for until, copies in self.kept.items():
            hosts, paths = zip(*sorted(copies), strict=False)
            places = paths if len(paths) == 1 else sorted({path.rpartition("/")[0] for path in paths})
            copy = f"{verb} the database of {', '.join(dict.fromkeys(hosts))}"
            if until:
                lines.append(f"{copy} until {until} in {', '.join(places)}")
            else:
                reason = "The run could not confirm that all its keys exist elsewhere."
                lines.append(f"{copy} in {', '.join(places)} until you delete it. {reason}")
        return [*lines, *dict.fromkeys(self.copies)]

    def note_deleted_copy(self, host: str, path: str) -> None:
        """Record that an expired database copy was deleted."""
        verb = "Would delete" if self.check else "Deleted"
        self.copies.append(f"{verb} an expired database copy on {host}: {path}")

    def note_selection(self, selection: SelectedHosts) -> None:
        """Record the limit that selects the cluster, and group names from variables such as ``dsm_nodes_group``."""
        self.cluster_limit = selection.cluster_limit
        for usual in ("dsm_nodes", "dsm_dr_nodes", "dsm_spare_nodes", "dsm_home_nodes", "dsm_backup_sources"):
            if own := selection.variables.get(f"{usual}_group"):
                self.group_names[usual] = str(own)

    def note_response(self, host: str) -> None:
        """Record that a host has responded."""
        self.heard.add(host)
        self.silent.pop(host, None)
        self.inaccessible.pop(host, None)

    def note_unasked(self, host: str, problem: AccessProblem) -> None:
        if problem.is_silence:
            self.silent[host] = problem.message
        else:
            self.inaccessible[host] = problem
