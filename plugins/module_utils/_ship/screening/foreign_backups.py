# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds deliveries that may come from another cluster that delivers to the same directory.

A backup does not identify its cluster. Doubtful backups are kept but marked as suspect, so that nothing relies on them.
"""

from __future__ import annotations

import time
import typing as t

from ..._base.parsers.json_documents import parse_utc_time
from ..._base.problems import Problem
from ..._base.reasons import parse_accepted_codes
from ..._store.backups import suspects
from ..._store.backups.freshness import count_due_backups, find_scheduled_start, parse_backup_schedule
from ..._store.backups.manifest import Manifest
from ..arguments import Options
from ..deliveries import DeliveryCollector
from ..delivery_history import DeliveryHistory
from ..sources import Delivery
from . import backup_owners

#: Two requested backups count as consecutive if the second arrives within this many seconds.
_IN_A_ROW = 3600


class ForeignBackupCheck:
    """The ownership checks for one run. ``unasked`` holds the new deliveries that the run did not request."""

    def __init__(
        self, options: Options, history: DeliveryHistory, arrivals: DeliveryCollector, unasked: t.Sequence[Delivery]
    ) -> None:
        self._options = options
        self._history = history
        self._arrivals = arrivals
        self._unasked = unasked
        self._mine = options["cluster"]["fingerprint"]
        self._schedule = parse_backup_schedule(options["cron_schedule"])

    def check_delivery(self, delivery: Delivery, content: str) -> list[Problem]:
        """Return the reason why a delivery with this content may be another cluster's backup."""
        is_vouched_for = self._options["identify_argv"] or suspects.IN_DOUBT in parse_accepted_codes(
            self._options["accept"]
        )
        if is_vouched_for or self._arrivals.find_owner(delivery) != self._mine:
            return []
        if delivery is self._arrivals.requested:
            why = self._about_requested(delivery, content)
        else:
            why = self._about_unasked(delivery)
        return [Problem(suspects.IN_DOUBT, why)] if why else []

    def _about_unasked(self, delivery: Delivery) -> str:
        place = self._arrivals.places[delivery.source]
        written = self._arrivals.written(delivery).earliest
        if recovery := place.called_off(written, self._arrivals.called_off):
            return _describe_possible_owner(recovery, "had not yet been cancelled")
        if not place.rival:
            return ""
        if written <= self._history.ran_until(place.rival):
            return _describe_possible_owner(place.rival, "was running")
        has_asked_the_nodes = self._options["running_clusters"] is not None
        if not has_asked_the_nodes and self._has_a_twin(delivery):
            return _describe_possible_owner(
                place.rival, "appears to be running: two backups arrived for one scheduled time"
            )
        return ""

    def _has_a_twin(self, delivery: Delivery) -> bool:
        """Return whether another backup was delivered to the same place for the same scheduled time."""
        due = self._scheduled_time(delivery)
        beside = [other for other in self._unasked if other.source is delivery.source and other is not delivery]
        stored = [backup for backup in self._from_same_place(delivery) if backup.snapshot_source == "attested"]
        others = {*map(self._scheduled_time, beside), *(backup.snapshot_started for backup in stored)}
        return due is not None and due in others

    def _scheduled_time(self, delivery: Delivery) -> str | None:
        written = self._arrivals.written(delivery).earliest
        return find_scheduled_start(self._schedule, written) if self._schedule else None

    def _about_requested(self, delivery: Delivery, content: str) -> str:
        """Return the reason why the requested delivery may be a backup that another cluster started earlier."""
        rival = self._arrivals.places[delivery.source].rival
        for backup in self._history.trusted:
            if backup.content == content and backup.fingerprint != self._mine:
                return f"it is identical to backup {backup.id} of cluster {backup.fingerprint[:16]}"
        if not rival or not self._runs(rival):
            return ""
        came_alone = sum(map(self._arrivals.is_later, self._arrivals.listed[delivery.source])) <= 1
        if came_alone and self._follows_a_request(delivery):
            return ""
        return _describe_possible_owner(rival, "is running")

    def _runs(self, cluster: str) -> bool:
        running = self._options["running_clusters"]
        if running is not None:
            return cluster in running
        return cluster == self._arrivals.production or time.time() <= self._history.ran_until(cluster)

    def _follows_a_request(self, delivery: Delivery) -> bool:
        """Return whether a requested backup arrived recently and no scheduled backup has been due since its request.

        Any backup that the other cluster started before that request has arrived by now, so it cannot be this delivery.
        """
        now = time.time()
        for backup in reversed(self._from_same_place(delivery)):
            if backup.fingerprint == self._mine and backup.snapshot_source == "observed":
                is_recent = now - parse_utc_time(backup.published_at) <= _IN_A_ROW
                requested_at = parse_utc_time(backup.snapshot_started or backup.published_at)
                return is_recent and not (
                    self._schedule and count_due_backups(self._schedule, requested_at, now, enough=1)
                )
        return False

    def _from_same_place(self, delivery: Delivery) -> list[Manifest]:
        at = delivery.source.endpoint.host, delivery.source.path
        return [backup for backup in self._history.manifests if backup_owners.is_from_source(backup.source, *at)]


def _describe_possible_owner(cluster: str, because: str) -> str:
    return f"it may be a backup of cluster {cluster[:16]}, which delivers to the same directory and {because}"
