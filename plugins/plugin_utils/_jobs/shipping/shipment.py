# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""The record that the jobs of one shipment share."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ..._action.job_task import JobTask
from ..._plan.observe.host_reports import Result
from ..._settings import run_state
from ..._shipping.ship_plan import plan_source_hashes


@dataclass(frozen=True)
class Shipment:
    """One pass through the ``backup_ship`` role. Its first job replaces the record of the previous pass."""

    store: str = ""
    #: Counts the backups that this role call has requested, because another cluster may have made the earlier ones
    attempt: int = 1
    #: Whether the caller wants a new backup. Check mode does not start it.
    wants_backup: bool = False
    wants_checksums: bool = False
    #: False in check mode if a real run would first set up the store or start a backup
    is_predictable: bool = True
    #: Whether clients are waiting for a failover
    is_urgent: bool = False
    has_member: bool = False
    #: The DSM version that a member has reported
    release: str = ""
    #: What the caller's plan knows about the site
    around: Result = field(default_factory=dict)
    #: Why production delivers no backups, if the role's own plan has found a cause
    missing_backups: Result | None = None

    #: These four are options of the ``backup_ship`` module.
    cluster: Result = field(default_factory=dict)
    sealed_for: t.Sequence[Result] = ()
    sources: t.Sequence[Result] = ()
    skipped_sources: t.Sequence[Result] = ()
    #: The sources as they are shown
    places: t.Sequence[str] = ()
    #: The address and port of every source, and the name and address of each host that Ansible manages
    addresses: t.Sequence[Result] = ()
    managed: t.Sequence[Result] = ()

    #: The deliveries before the new backup was started, or None if they were not listed
    found_before: t.Sequence[Result] | None = None
    #: The result of ``backup_ship`` in check mode, and whether it has waited for pending deliveries
    listing: Result = field(default_factory=dict)
    has_waited: bool = False
    #: The results of ``source_hash``
    checksums: t.Sequence[Result] = ()
    snapshot_started: str = ""

    def plan_checksums(self) -> Result:
        """Return :func:`plan_source_hashes` for the listed deliveries and the hosts that have answered so far."""
        managed = self.managed if self.wants_checksums else ()
        return plan_source_hashes(self.listing, self.addresses, managed, self.checksums)


def read_shipment(task: JobTask) -> Shipment:
    return run_state.read_record(Shipment, task.host)


def write_shipment(task: JobTask, shipment: Shipment) -> None:
    run_state.write_record(shipment, task.host)
