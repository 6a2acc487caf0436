# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the event log summary incrementally. Runs query it, and a checkpoint saves it. No side effects."""

from __future__ import annotations

import typing as t

from ..retention.free_space import DiskSpace
from .delivery_trail import DeliveryTrail
from .events import Event, sanitize_event
from .ledger_state import EventLogState, read_needed_space
from .past_backups import PastBackups
from .unchanged_verdicts import list_unchanged_backups

#: Event kinds that occur for every backup. Only their effects are kept.
ROUTINE_KINDS = frozenset(("shipped", "verified", "pruned"))


class LogSummary:
    """The cluster state, plus the extra data needed for shipping, verification and pruning."""

    def __init__(self) -> None:
        self.state = EventLogState()
        self.trail = DeliveryTrail()
        #: the non-routine events, oldest first. Only each node's last ``backup_started`` event is kept.
        self.rare_events: list[Event] = []
        #: the last event ``verified`` of each subject since it was shipped, and the last one that was not ``ok``
        self.last_verdicts: dict[str, Event] = {}
        self.last_failures: dict[str, Event] = {}
        #: number of the last event that recorded a read of each backup
        self.last_reads: dict[str, int] = {}
        #: the slice that was read last, for each number of turns
        self.last_slices: dict[str, object] = {}
        #: ``members`` and ``sealed_for`` of each cluster, as they were last recorded
        self.last_nodes: dict[str, dict[str, t.Any]] = {}
        #: number of the last event that records neither a deletion nor a good verdict
        self.last_news = 0

    def apply(self, event: Event) -> None:
        self.state.apply((event,))
        is_good_verdict = event.kind == "verified" and event.data.get("verdict") == "ok"
        if not is_good_verdict and event.kind != "pruned":
            self.last_news = event.sequence
        if event.kind in ("observed_members", "shipped"):
            nodes = self.last_nodes.setdefault(str(event.data.get("fingerprint")), {})
            nodes.update({fact: event.data[fact] for fact in ("members", "sealed_for") if event.data.get(fact)})

        if event.kind == "verified":
            self._note_verdict(event)
        elif event.kind == "shipped":
            self._note_shipment(event)
        elif event.kind == "pruned":
            for by_backup in (self.last_verdicts, self.last_failures, self.last_reads):
                by_backup.pop(event.subject, None)
        else:
            self._keep_event(event)

    def read_needed_space(self) -> DiskSpace:
        """Return the space needed by a delivery that was skipped for lack of space since the last shipment."""
        return read_needed_space([event for event in self.rare_events if event.sequence > self.trail.last])

    def dump(self) -> dict[str, t.Any]:
        """Return everything except the past backups as JSON-compatible values."""
        return {**vars(self), "state": self.state.dump(), "trail": vars(self.trail)}

    @classmethod
    def load(cls, values: t.Mapping[str, t.Any], past: PastBackups) -> LogSummary:
        """Rebuild a summary from the output of :meth:`dump`."""
        summary = cls()
        vars(summary).update({name: values[name] for name in vars(summary)})
        summary.state = EventLogState.load(values["state"], past)
        summary.trail = DeliveryTrail(**values["trail"])
        summary.rare_events = [Event(*fields) for fields in values["rare_events"]]
        summary.last_verdicts = {name: Event(*fields) for name, fields in values["last_verdicts"].items()}
        summary.last_failures = {name: Event(*fields) for name, fields in values["last_failures"].items()}
        return summary

    def _note_verdict(self, event: Event) -> None:
        self.last_verdicts[event.subject] = event
        if event.data.get("verdict") != "ok":
            self.last_failures[event.subject] = event
        for name in list_unchanged_backups(event, self.state.backups) or [event.subject]:
            self.last_reads[name] = event.sequence
        if "turns" in event.data:
            self.last_slices[str(event.data["turns"])] = event.data.get("slice")

    def _note_shipment(self, event: Event) -> None:
        self.last_verdicts.pop(event.subject, None)
        if well_formed := sanitize_event(event):
            self.trail.note_shipped(well_formed)

    def _keep_event(self, event: Event) -> None:
        if event.kind == "backup_started":
            # A site may start every backup from a playbook run.
            self.rare_events = [
                old for old in self.rare_events if old.kind != event.kind or old.subject != event.subject
            ]
        self.rare_events.append(event)
