# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Starts a backup or waits for a scheduled backup, and checks that the database schema did not change meanwhile."""

from __future__ import annotations

import re
import time
import typing as t
from dataclasses import dataclass
from datetime import timedelta

from .._base.errors import CommandFailed, DsmError, TimedOut, list_error_reasons, refuse_unless_accepted
from .._base.module import ModuleContext, ModuleOutcome
from .._base.parsers.json_documents import format_utc_time
from .._base.problems import Problem
from .._base.process.runner import fill_argv_template
from .._cluster.cluster_model import ClusterReading
from .._cluster.cluster_reader import build_cluster_reader, poll_until_met
from .._cluster.config import backup_schedule
from .._cluster.database import db_schema
from .._cluster.database.db_schema import SchemaVersions

OPERATION = "backup-now"
#: How many seconds before a scheduled backup the schema is checked. Earlier changes are harmless.
_BEFORE_FIRING = 30.0


@dataclass(frozen=True)
class StartedBackup:
    """A backup that has been started, and the cluster's state beforehand.

    :param started: the earliest time (UTC) at which its snapshot may have started, or None if no backup was started
    :param started_by: the latest time (UTC) at which its snapshot may have started, or None if unknown
    """

    started: str | None
    before: ClusterReading
    schema_before: SchemaVersions | None
    schema_after: SchemaVersions | None
    started_by: str | None = None
    attached: bool = False

    @property
    def changed_reason(self) -> Problem | None:
        """The reason to distrust the backup if the schema changed while it was starting, otherwise None."""
        before = self.schema_before
        after = self.schema_after
        if before is None or after is None or not db_schema.has_schema_changed(before, after):
            return None
        return db_schema.build_schema_change_reason(before, after, self.started)

    def members(self, after: ClusterReading) -> list[dict[str, t.Any]]:
        """Return the nodes that joined before the snapshot and were up both before and after it."""
        found = []
        for member in after.members:
            earlier = self.before.member(member.name)
            young = self.started is not None and member.created and member.created > self.started
            if earlier is not None and earlier.up(self.before.ring_known) and member.up(after.ring_known) and not young:
                shown = member.as_dict()
                found.append({key: shown[key] for key in ("name", "addresses", "host_id", "datacenter")})
        return found


class BackupTrigger:
    """Implements the ``backup_run`` module."""

    def __init__(self, context: ModuleContext) -> None:
        self._context = context
        self._params = context.params
        self._reader = build_cluster_reader(context)
        self._silent = "an earlier call started the backup and did not record them"
        self._accepted: list[Problem] = []
        self._waited_for: set[str] = set()
        #: start times of earlier backups that were discarded because the schema changed
        self._discarded: list[str] = []

    def run(self) -> ModuleOutcome:
        """Start a backup, or wait for a scheduled one."""
        begun = time.monotonic()
        backup = self._now() if self._params["mode"] == "now" else self._at_firing()
        after = backup.before if self._context.check_mode else self._reader.read()
        if backup.schema_before is None or backup.schema_after is None:
            self._context.warn(
                f"SCHEMA_UNKNOWN: the database schema versions are unknown ({self._silent}). Cannot determine whether "
                "the schema changed while the snapshots were being taken."
            )
        return ModuleOutcome(
            self._params["mode"] == "now",
            snapshot_started=backup.started,
            snapshot_started_before=backup.started_by,
            trigger=self._params["mode"],
            waited_for=sorted(self._waited_for),
            accepted=[reason.as_dict() for reason in dict.fromkeys(self._accepted)],
            attached=backup.attached,
            schema=db_schema.find_stable_schema_version(backup.schema_before, backup.schema_after),
            discarded=self._discarded,
            members=backup.members(after),
            fingerprint=after.fingerprint,
            seconds=round(time.monotonic() - begun, 3),
        )

    def _now(self) -> StartedBackup:
        """Start a backup. If the schema changes meanwhile, retry once."""
        values = {"kubeconfig": self._params["kubeconfig"], "run_id": self._params["run_id"] or ""}
        article = self._params["article"]
        argv = fill_argv_template(self._params["argv"], values, name="the backup option 'argv'", article=article)
        first = self._start(argv)
        if first.changed_reason is None:
            return first
        self._discarded.append(first.started or "")
        try:
            second = self._start(argv)
        except DsmError as error:
            error.reasons = (*list_error_reasons(error), first.changed_reason)
            error.details["discarded"] = self._discarded
            raise
        return self._fitting(second, "Two backups were started, but neither can be used.")

    def _start(self, argv: list[str]) -> StartedBackup:
        """Wait for other backups to finish and start a new one, or attach to a backup started earlier in this run."""
        name = _build_operation_name(self._params["run_id"])
        check = self._context.check_mode
        attaching = bool(self._params["run_id"]) and self._context.operations.would_attach(name, argv)
        if attaching:
            versions = self._ask()
        else:
            if not check:
                self._clear(name, argv)
            waited_for, accepted = backup_schedule.wait_for_running_backups(self._context, self._reader)
            self._waited_for.update(waited_for)
            self._accepted += accepted
            versions = self._agreed(self._params["timeout"], "No backup was started.")
        before = self._reader.read()
        if check:
            return StartedBackup(None, before, versions, versions)
        note = versions.as_note() if versions is not None else None
        done = self._context.operations.start_or_attach(name, argv, timeout=self._params["timeout"], note=note)
        if done.rc != 0:
            raise CommandFailed(
                f"The backup command ended with {'no exit code' if done.rc is None else f'exit code {done.rc}'}.",
                "BACKUP_NOT_STARTED",
                "Read the output. Before you start another backup, check whether this one is delivered despite the "
                "error.",
                rc=done.rc,
                output_tail=done.output_tail,
            )
        if done.attached:
            versions = db_schema.read_schema_note(done.note)
        return StartedBackup(
            done.started_at, before, versions, self._ask(), format_utc_time(time.time()), done.attached
        )

    def _clear(self, name: str, argv: list[str]) -> None:
        """Wait for an earlier call's backup, then delete its record so that this call does not attach to it."""
        left = self._context.operations.status(name)
        if left is not None and left.running:
            self._context.operations.start_or_attach(name, argv, timeout=self._params["timeout"])
        self._context.operations.forget(name)

    def _at_firing(self) -> StartedBackup:
        """Wait for the scheduled backup, which cannot be retried if the schema changes."""
        firing = backup_schedule.require_next_backup_time(self._params)
        started = format_utc_time(firing.timestamp())
        before = self._reader.read()
        if self._context.check_mode:
            versions = self._agreed(0.0, "")
            return StartedBackup(started, before, versions, versions)
        backup_schedule.sleep_until(firing - timedelta(seconds=_BEFORE_FIRING))
        message = f"The backup scheduled for {started} cannot be used."
        versions = self._agreed(backup_schedule.count_seconds_until(firing), message)
        backup_schedule.sleep_until(firing)
        return self._fitting(StartedBackup(started, before, versions, self._ask()), message)

    def _agreed(self, timeout: float, message: str) -> SchemaVersions | None:
        """Wait until all nodes have the same schema. Continue without waiting if no database pod can be queried.

        :returns: the nodes' schema versions
        :raises Refused: the nodes still disagree, and this has not been overridden
        """
        splits: list[SchemaVersions] = []

        def one_version() -> tuple[bool, SchemaVersions | None]:
            seen = self._ask()
            if seen is not None and not seen.agreed:
                splits.append(seen)
                return False, seen
            # Once the nodes have disagreed, a missing response does not count as agreement.
            return seen is not None or not splits, seen

        check = self._context.check_mode
        try:
            _elapsed, versions = poll_until_met(
                one_version,
                0.0 if check else timeout,
                backup_schedule.POLL_SECONDS,
                "all database nodes have the same schema",
            )
            return t.cast("SchemaVersions | None", versions)
        except TimedOut:
            reason = db_schema.build_schema_split_reason(splits[-1])
        if check:
            self._context.warn(f"{reason.code}: {reason.message} The real run will wait until the schemas match.")
        else:
            self._accepted += refuse_unless_accepted([reason], self._params["accept"], message)
        return splits[-1]

    def _fitting(self, backup: StartedBackup, message: str) -> StartedBackup:
        """Return the backup, or raise :class:`Refused` if the schema changed and there is no override."""
        reason = backup.changed_reason
        if reason is not None:
            discarded = [*self._discarded, backup.started]
            self._accepted += refuse_unless_accepted([reason], self._params["accept"], message, discarded=discarded)
        return backup

    def _ask(self) -> SchemaVersions | None:
        versions, problem = self._reader.schema()
        self._silent = problem or self._silent
        return versions


def _build_operation_name(run_id: str | None) -> str:
    return OPERATION + ("-" + re.sub(r"[^a-z0-9_.-]", "-", run_id.lower()) if run_id else "")[:50]
