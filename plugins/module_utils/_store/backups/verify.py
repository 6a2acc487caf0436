# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Verifies backups by rereading their files and comparing them with their manifests."""

from __future__ import annotations

import collections
import contextlib
import math
import time
import typing as t
from concurrent.futures import Executor, Future, ThreadPoolExecutor
from dataclasses import dataclass

from ..._base.errors import DsmError, Refused, Unreadable
from ..._base.output import tables
from ..._base.output.playbook_commands import build_command
from ..._base.parsers.cron import CronSchedule
from ..._base.parsers.json_documents import hash_json
from ..._base.problems import UNCHECKED, Fix, Problem, Problems, Way
from ..._base.reasons import split_by_acceptance
from .. import bundles
from ..ad_hoc_commands import build_store_command
from ..ledger import events
from ..ledger.unchanged_verdicts import MOST_UNCHANGED, UNCHANGED, build_unchanged_data
from ..site_lag import check_replication_lag, list_site_statuses, read_other_site
from ..store import ClusterStore
from . import freshness, suspects
from .backup_status import BackupEntry, describe_unchecked_backups, list_distinct_backups, list_latest_suspects
from .backup_verdict import READERS, BackupVerdict, Inspection
from .manifest import BACKUP_ID, Manifest
from .manifest_repair import may_rebuild_manifest, rebuild_manifest
from .rebuilt_manifest import advise_rebuilding_manifest

#: Seconds after which unchanged verdicts are recorded during a run, so that a killed one has not read in vain
_LONGEST_UNRECORDED = 3600
#: Verification reads only the store, so it cannot tell whether DSM or the shipping job has stopped.
_NOTHING_NEW = (
    Way(
        "Find out whether DSM's backup job or the shipping job has stopped, or the delivery host is full",
        build_command("report_readiness"),
    ),
    "If backups are due less often, set dsm_backup_schedule or dsm_backup_max_age.",
    "Override this only if no backup can arrive now, for example while production is lost.",
)
_REMEDIES: dict[str, Fix] = {
    "NO_BACKUP": Way("Ship a backup", build_command("ship_backups")),
    "STALE": _NOTHING_NEW,
    "LATE": _NOTHING_NEW,
    "CLOCK_SKEW": "Fix time synchronisation on the backup store.",
    "NOT_REPLICATED": "Run the backup_replicate module on this store.",
    "UNSEEN": "Check the last run of backup_replicate.",
    "BEHIND": "Check the last run of backup_replicate.",
    "SHRUNK": "Check whether this much data was really deleted in DSM. If so, override SHRUNK once.",
    "PROVENANCE": "Set identify_argv for the transfer, or restore the backup in a rehearsal.",
    "INCOMPLETE": "Recreate the bundle and store it with the backup_part module.",
    "EXTRA_FILE": (
        "Remove everything that the manifest does not list, and find out what is writing to the store. Extra files do "
        "not prevent a restore."
    ),
    "UNRECORDED": (
        "If ship_backups was killed, its next run will record the backup. Otherwise, find out where the backup "
        "came from."
    ),
    "STILL_FAILED": "Verify the backup by listing it in ids. If it fails again, repair it or transfer it again.",
}


class VerifyOptions(t.NamedTuple):
    """The ``backup_verify`` module's options.

    Its ``slice`` option is split into ``turn`` (0 for auto) and ``turns``.
    """

    ids: t.Sequence[str]
    newest: bool
    turn: int
    turns: int
    max_age: float | None
    schedule: CronSchedule | None
    grace: float
    min_ratio: float
    max_lag: float | None
    provenance: str | None
    require: t.Sequence[str]
    run_id: str

    @property
    def is_about_all_backups(self) -> bool:
        return not self.ids and not self.newest


@dataclass
class _Reading:
    """A backup whose verification has begun. It is protected from pruning until ``held`` is closed."""

    verdict: BackupVerdict
    held: contextlib.ExitStack
    #: the number of events in the log when the reading began
    known_events: int
    is_gone: bool = False
    inspection: Inspection | None = None
    running: Future[None] | None = None


def _find_intact_copies(entries: t.Sequence[BackupEntry]) -> t.Iterator[tuple[str, str]]:
    """Yield the ID of each damaged backup that was shipped again, with the ID of its intact copy."""
    intact = [entry for entry in entries if entry.verdict == "ok"]
    by_content = {entry.content: entry.id for entry in intact if entry.content}
    by_digest = {entry.manifest.digest: entry.id for entry in intact if entry.manifest}
    for entry in entries:
        copy = by_content.get(entry.content)
        was_reported = entry.record.get("verdict") == "failed"
        if entry.state == "failed" and not entry.foreign and was_reported:
            # The manifest is unusable, so only the event log shows what the backup contained.
            copy = by_digest.get(entry.record.get("digest") or "")
        if copy and not entry.usable:
            yield entry.id, copy


class Verification:
    """One verification run. Backups are looked up just before use, as other runs may prune or repair them meanwhile."""

    def __init__(self, store: ClusterStore, request: VerifyOptions, write: bool) -> None:
        self.store = store
        self.request = request
        self.write = write
        self.turn = request.turn
        self.verdicts: list[BackupVerdict] = []
        self.reasons = Problems()  # about the store as a whole
        self.notes: list[str] = []
        #: whether a manifest was rebuilt, or would be without check mode
        self.has_rebuilt = False
        #: backups that were read and are as intact as before, which is not recorded yet
        self._unchanged: set[str] = set()
        self._unchanged_since = time.monotonic()

    def run(self) -> None:
        """Check the store as a whole, read the chosen backups, and record the verdicts."""
        if self.request.is_about_all_backups:
            self._audit_checkpoint()
        self._rebuild_requested_manifests()
        entries = [entry for entry in self.store.entries() if entry.state != "removing"]
        entries = [entry for entry in entries if not entry.select_problems("CHECKSUM_FILE")]
        self._check_newest(entries)
        self._check_event_log(entries)
        if self.write and any(entry.id in self.request.ids and not entry.record for entry in entries):
            self._append(self._record_missing_shipments(entries))
        self._read_chosen(entries)
        self._record_unchanged()
        self._check_unread(entries)

    def _rebuild_requested_manifests(self) -> None:
        """Rebuild the lost manifests of backups that were requested by ID.

        Other runs only report the loss, because it may be the first sign of a failing disk.
        """
        if self.store.ledger.chain().problems:
            return
        for name in filter(BACKUP_ID.match, self.request.ids):
            if not may_rebuild_manifest(self.store, self.store.entry(name)):
                continue
            try:
                rebuild_manifest(self.store, name, self.write)
            except DsmError as error:
                self.reasons.add(error.code, error.message, error.ways)
            except OSError as error:
                message = f"The manifest of {name} cannot be rebuilt: {error}."
                self.reasons.add("UNREADABLE", message, "Check the store's disk.")
            else:
                self.has_rebuilt = True
                self.notes.append(f"The manifest of {name} {'was' if self.write else 'can be'} rebuilt.")

    def _audit_checkpoint(self) -> None:
        """Renew the event log's checkpoint. If the old one was wrong, fail this run to alert an operator."""
        log = self.store.ledger
        if log.audit_checkpoint(self.write):
            return
        self._doubt(
            "INCONSISTENT",
            f"the checkpoint {log.checkpoint_path} contradicted the event log, so earlier runs may have reported "
            "incorrect information. This run used only the log",
            [
                "Find out who or what changed that file.",
                Way(
                    "Verification replaces it, except in check mode, so the next run should pass",
                    build_command("verify_backups"),
                ),
            ],
        )

    def _check_newest(self, entries: t.Sequence[BackupEntry]) -> None:
        """Add a reason if the newest backup is missing, too old, incomplete or suspect."""
        suspect = list_latest_suspects(entries)
        for problem in self._problems(entries):
            has_only_suspects = problem.code == "NO_BACKUP" and suspect
            if not has_only_suspects:
                self._doubt(problem.code, problem.message)
        if suspect and not self.request.ids:
            self._doubt_suspects(suspect)

    def _check_event_log(self, entries: t.Sequence[BackupEntry]) -> None:
        """Add a reason if the event log is damaged or disagrees with the store. A damaged log is never written to."""
        log = self.store.ledger
        damage = [
            Problem("LEDGER_BROKEN", problem.message, log.ways, risk=UNCHECKED) for problem in log.chain().problems
        ]
        if damage:
            self.reasons += damage
            self.write = False
            return
        lost_history = self.store.lost_history(entries)
        self.reasons += lost_history
        if self.request.is_about_all_backups and not lost_history:
            self._compare_with_log(entries)

    def _record_missing_shipments(self, entries: t.Sequence[BackupEntry]) -> t.Iterator[events.Record]:
        """Record requested backups that the event log lacks, as the next shipment would.

        Otherwise, their verdicts would not count, and a failover could not continue after the log was truncated.
        """
        recorded = self.store.ledger.state().backups
        for entry in entries:
            is_missing = entry.id in self.request.ids and entry.id not in recorded
            if is_missing and entry.manifest and self.store.has_manifest(entry.id):
                yield "shipped", entry.id, events.build_shipped_data(entry.manifest)

    def _chosen(self, entries: t.Sequence[BackupEntry]) -> t.Sequence[str]:
        """Return the IDs of the backups to verify. For ``newest``, return all candidates, best first.

        A damaged backup is skipped if the store has an intact copy, because it is only waiting to be pruned.
        """
        if self.request.newest:
            return [entry.id for entry in reversed(entries) if entry.manifest]
        if self.request.ids:
            return self.request.ids
        replaced = dict(_find_intact_copies(entries))
        self.notes += [f"{name} is damaged and was shipped again as {copy}." for name, copy in replaced.items()]
        return [entry.id for entry in entries if entry.state != "incomplete" and entry.id not in replaced]

    def _read_chosen(self, entries: t.Sequence[BackupEntry]) -> None:
        """Verify the chosen backups. A backup that has disappeared fails only if it was requested by ID."""
        chosen = self._chosen(entries)
        listed = {entry.id for entry in entries}
        due = self._due([entry for entry in entries if entry.manifest])
        with ThreadPoolExecutor(READERS) as readers:
            begun: collections.deque[_Reading] = collections.deque()
            for name in chosen:
                begun.append(self._begin_reading(name, name in listed, name in due, readers))
                # Verdicts are recorded in the order of the backups, however long each reading takes.
                while begun and (self.request.newest or not begun[0].running or len(begun) > READERS):
                    self._finish_reading(begun.popleft())
                if self.request.newest and self.verdicts:
                    break
            for reading in begun:
                self._finish_reading(reading)
        if chosen and not self.verdicts:
            self._doubt("NO_BACKUP", "all selected backups were pruned before they could be read")

    def _check_unread(self, entries: t.Sequence[BackupEntry]) -> None:
        """Add a reason if a previously failed backup was not due for rereading, so only its sizes were checked."""
        unread = {verdict.id for verdict in self.verdicts if verdict.partial and not verdict.reasons}
        if failed := [entry.id for entry in entries if entry.id in unread and not entry.usable]:
            self._doubt(
                "STILL_FAILED",
                f"{_format_first_names(failed)} failed an earlier verification and was not reread in this run",
            )

    def _doubt(self, code: str, message: str, remedy: Fix = ()) -> None:
        self.reasons.add(
            code, f"{message}.", remedy or _REMEDIES[code], risk=None if code == "NO_BACKUP" else UNCHECKED
        )

    def _doubt_suspects(self, suspect: t.Sequence[BackupEntry]) -> None:
        """Report that the newest backups are suspect, so a failover would use an older backup."""
        newest = suspect[-1]
        others = f" (as well as {len(suspect) - 1} before it)" if len(suspect) > 1 else ""
        message = f"the newest backup {newest.id} is suspect{others}: {suspects.describe_suspicion(newest.suspect)}"
        self._doubt(
            "SUSPECT",
            message,
            suspects.list_suspect_ways(self.store.root, self.store.identity.cluster_id, newest.id, newest.suspect),
        )

    def _problems(self, entries: t.Sequence[BackupEntry]) -> t.Iterator[Problem]:
        """Yield problems with the newest backup's age, size, provenance and parts, and with the other site."""
        request = self.request
        latest = freshness.list_newest_manifests(entries)
        now = time.time()
        limits = {name: getattr(request, name) for name in ("max_age", "schedule", "grace", "min_ratio")}
        yield from freshness.check_freshness(latest, now=now, **limits)
        if request.provenance and latest and self._provenance(latest[-1]) == "by_source":
            message = f"the newest backup {latest[-1].id} is attributed to this cluster only by its delivery host"
            yield Problem("PROVENANCE", message)
        parts_by_cluster = bundles.read_bundle_states(self.store) if request.require else {}
        for cluster, parts in parts_by_cluster.items():
            if any(entry.manifest and entry.manifest.fingerprint == cluster for entry in entries):
                for lack in bundles.check_required_bundles(parts, request.require):
                    yield Problem(lack.code, f"the backups of generation {cluster[:16]} are incomplete: {lack.message}")
        if request.max_lag is not None:
            yield from check_replication_lag(read_other_site(self.store), now, request.max_lag)

    def _provenance(self, manifest: Manifest) -> str:
        proved = any(backup == manifest.id for backup, _node in self.store.ledger.state().opened)
        return "proved_by_restore" if proved else manifest.provenance

    def _compare_with_log(self, entries: t.Sequence[BackupEntry]) -> None:
        """Check that the store and the event log list the same backups."""
        store = self.store
        absent = [store.entry(name) for name in list(store.ledger.state().backups) if not store.has_manifest(name)]
        if begun := [entry.id for entry in absent if entry.state == "removing" and entry.record]:
            # A run that holds the lock is still deleting them.
            with contextlib.suppress(Refused), store.locked(write=False):
                remedy = Way("Run pruning, which puts intact backups back", build_command("prune_backups"))
                self._doubt(
                    "LOST",
                    f"{_format_first_names(begun)} was partly deleted by an interrupted run and may still be intact",
                    remedy,
                )
        if lost := [entry.id for entry in absent if entry.state == "incomplete"]:
            whose = {"store": store.root, "cluster_id": store.identity.cluster_id}
            record = build_store_command("ledger", state="appended", kind="pruned", subject=lost[0], **whose)
            ways = [
                Way("If you have a copy of the store, put the missing files back"),
                *self._list_rebuild_ways(store.entry(lost[0])),
                Way(f"Otherwise, find out what deleted them. Then record that {lost[0]} is gone", record),
            ]
            missing = "its manifest or its whole directory is missing"
            self._doubt("LOST", f"{_format_first_names(lost)} was stored and never pruned, but {missing}", ways)
        if unknown := [
            entry.id for entry in entries if entry.manifest and not entry.record and store.has_manifest(entry.id)
        ]:
            self._doubt("UNRECORDED", f"the event log has no record of {_format_first_names(unknown)}")

    def _due(self, entries: t.Sequence[BackupEntry]) -> set[str]:
        """Return the IDs in this slice: a fixed share, or the least recently read share plus unverified backups.

        In the second case, also advance :attr:`turn`.
        """
        turns = self.request.turns
        if self.turn:
            return {entry.id for entry in entries if int(hash_json(entry.id), 16) % turns + 1 == self.turn}
        summary = self.store.ledger.chain().summary
        last_turn = summary.last_slices.get(str(turns), 0)
        self.turn = last_turn % turns + 1 if isinstance(last_turn, int) else 1
        unverified = {entry.id for entry in entries if entry.verdict == "unverified"}
        queue = [entry.id for entry in entries if entry.id not in unverified]
        queue.sort(key=lambda name: summary.last_reads.get(name, 0))
        return unverified.union(queue[: math.ceil(len(entries) / turns)])

    def _begin_reading(self, name: str, is_listed: bool, is_due: bool, readers: Executor) -> _Reading:
        """Lock a backup and read it, or have a thread read it. Only this thread uses the store and the event log."""
        reading = _Reading(BackupVerdict(name), contextlib.ExitStack(), self.store.ledger.chain().count)
        if not is_listed:
            reading.is_gone = True
            return reading
        try:
            reading.held.enter_context(self.store.reading(name))
            entry = self.store.entry(name)
            reading.is_gone = entry.state == "removing"
            reading.inspection = None if reading.is_gone else self._prepare_inspection(entry, reading.verdict, is_due)
        except (OSError, Unreadable) as error:
            reading.verdict.reasons.append(Problem("UNREADABLE", str(error)))
        if reading.inspection and reading.inspection.is_worth_a_thread:
            reading.running = readers.submit(reading.inspection.run)
        elif reading.inspection:
            reading.inspection.run()
        return reading

    def _prepare_inspection(self, entry: BackupEntry, verdict: BackupVerdict, is_due: bool) -> Inspection | None:
        """Fill in the facts that need no reading, and return the inspection if the backup has a manifest."""
        verdict.reasons += [
            problem for problem in entry.problems if problem.code not in ("NOTES_UNREADABLE", "LEDGER_BROKEN")
        ]
        if entry.manifest is None:
            return None
        verdict.digest = entry.manifest.digest
        verdict.published_at = entry.manifest.published_at
        verdict.provenance = self._provenance(entry.manifest)
        verdict.partial = not is_due and self.request.turns > 1
        return Inspection(verdict, self.store.data_path(entry.id), entry.manifest, entry.not_checked)

    def _finish_reading(self, reading: _Reading) -> None:
        """Wait for a backup's verdict, record it and unlock the backup."""
        verdict = reading.verdict
        with reading.held:
            if reading.is_gone:
                self._report_gone(verdict.id)
                return
            if reading.running:
                reading.running.result()
            if reading.inspection:
                self._report_findings(reading.inspection)
            self.verdicts.append(verdict)
            if self.write and (verdict.reasons or not verdict.partial):
                self._append(self._record(verdict, reading.known_events))
        is_overdue = time.monotonic() - self._unchanged_since > _LONGEST_UNRECORDED
        if is_overdue or len(self._unchanged) >= MOST_UNCHANGED:
            self._record_unchanged()

    def _report_gone(self, name: str) -> None:
        if self.request.ids:
            self.verdicts.append(BackupVerdict(name, [Problem("NOT_PUBLISHED", f"there is no backup {name!r}")]))
        else:
            self.notes.append(f"{name} was pruned before it could be read.")

    def _report_findings(self, inspection: Inspection) -> None:
        self.notes += [f"{inspection.verdict.id}: {remark}" for remark in inspection.remarks]
        if inspection.extra_files:
            names = _format_first_names([repr(name) for name in inspection.extra_files])
            self._doubt("EXTRA_FILE", f"{inspection.data} contains {names}, which the manifest does not list")

    def _append(self, records: t.Iterator[events.Record]) -> None:
        """Record events. A failure does not stop the remaining backups from being verified."""
        try:
            self.store.ledger.append_all(self.request.run_id, records)
        except (OSError, DsmError) as error:
            failure = error if isinstance(error, DsmError) else Unreadable(str(error), remedy="Check the disk.")
            if all(reason.code != failure.code for reason in self.reasons):
                self.reasons.add(failure.code, failure.message, failure.ways)

    def _record(self, verdict: BackupVerdict, known: int) -> t.Iterator[events.Record]:
        """Yield an event for a first, changed or failed verdict. Other verdicts wait for :meth:`_record_unchanged`.

        An ``ok`` verdict does not override anything that other runs recorded after the first ``known`` events.
        """
        name = verdict.id
        summary = self.store.ledger.chain().summary
        record = summary.state.backups.get(name, {})
        failure = summary.last_failures.get(name)
        if not verdict.reasons and failure and failure.sequence > known:
            found = ", ".join(failure.data.get("codes") or ["failed"])
            verdict.reasons.append(Problem("CONTRADICTED", f"another run has since found it damaged: {found}"))
            return
        if not verdict.reasons and record.get("sequence", 0) > known:
            self.notes.append(f"{name} was recorded as transferred while it was being read, so it remains unverified.")
            return
        codes = sorted({reason.code for reason in verdict.reasons})
        data = {"verdict": verdict.verdict, "digest": verdict.digest, "bytes": verdict.bytes, "codes": codes}
        if not codes:
            data["not_checked"] = verdict.not_checked
        if self._is_repeated(name, data):
            return
        if not codes and record.get("verdict") == "ok" and record.get("not_checked") == verdict.not_checked:
            self._unchanged.add(name)
        else:
            yield self._build_record(name, data)

    def _record_unchanged(self) -> None:
        if self._unchanged:
            self._append(self._summarize_unchanged())
        self._unchanged = set()
        self._unchanged_since = time.monotonic()

    def _summarize_unchanged(self) -> t.Iterator[events.Record]:
        """Yield a single event for the unchanged verdicts, excluding any that another run has since overruled."""
        stored = self.store.ledger.state().backups
        intact = {name for name in self._unchanged if stored.get(name, {}).get("verdict") == "ok"}
        data = build_unchanged_data(intact, stored)
        if intact and not self._is_repeated(UNCHANGED, data):
            yield self._build_record(UNCHANGED, data)

    def _is_repeated(self, subject: str, data: t.Mapping[str, t.Any]) -> bool:
        """Return whether this run already recorded the verdict.

        When verifying in rotation, every read is recorded so that the queue advances.
        """
        last = self.store.ledger.chain().summary.last_verdicts.get(subject)
        if last is None or self.request.turns > 1:
            return False
        return events.find_repeated_event([last], self.request.run_id, "verified", subject, data) is not None

    def _build_record(self, subject: str, data: t.Mapping[str, t.Any]) -> events.Record:
        rotation = {"slice": self.turn, "turns": self.request.turns} if self.request.turns > 1 else {}
        return "verified", subject, {**data, **rotation}

    def results(self, accept: t.Sequence[str], report_only: bool) -> dict[str, t.Any]:
        """Return the module's results. If anything failed, raise an error instead unless ``report_only`` is set."""
        (standing, accepted) = split_by_acceptance(self.reasons, accept)
        entries = self.store.entries()
        verdicts = [verdict.as_dict() for verdict in self.verdicts]
        headline = self._summary(standing, entries)
        summary = f"{headline} {self._not_checked()}".strip()
        by_id = {entry.id: entry for entry in entries}
        ship = Way("Ship the backup again while the delivery host still has it", build_command("ship_backups"))
        damage = [
            Problem(
                reason.code,
                f"{verdict.id}: {reason.message}",
                [ship, *self._list_rebuild_ways(by_id.get(verdict.id))],
                subject=verdict.id,
            )
            for verdict in self.verdicts
            for reason in verdict.reasons
        ]
        codes = {reason.code for reason in standing + damage}
        if codes and not report_only:
            code = codes.pop() if len(codes) == 1 else "VERIFY_FAILED"
            raise DsmError(headline, code, reasons=standing + damage, verdicts=verdicts)
        rows = tables.merge_similar_rows(verdict.row() for verdict in self.verdicts)
        return {
            "summary": summary,
            "headline": headline,
            "verdicts": verdicts,
            "table": tables.format_table(("BACKUP", "BYTES READ", "READ", "VERDICT", "WHY"), rows)
            if rows
            else [summary],
            "turn": self.turn,
            "sites": list_site_statuses(self.store, entries),
            "reasons": [reason.as_dict() for reason in standing],
            "accepted": [reason.as_dict() for reason in accepted],
            "notes": self.notes,
        }

    def _list_rebuild_ways(self, entry: BackupEntry | None) -> list[Way]:
        """Return the way to rebuild a backup's manifest, unless that is impossible or this run has tried it."""
        if entry is None or entry.id in self.request.ids or not may_rebuild_manifest(self.store, entry):
            return []
        way = advise_rebuilding_manifest(entry.id)
        return [way._replace(text=f"If there is no other copy, {way.text}")]

    def _summary(self, standing: t.Sequence[Problem], entries: t.Sequence[BackupEntry]) -> str:
        """Summarise the result in one sentence."""
        if not self.verdicts:
            return "Verification failed: no backup was read."
        if failed := sum(bool(verdict.reasons) for verdict in self.verdicts):
            return f"Verification failed ({failed} of {len(self.verdicts)} backups)."
        read = sum(not verdict.partial for verdict in self.verdicts)
        stored = sum(bool(entry.content) for entry in entries)
        intact = f"All {read} backups are intact"
        newest = "the newest"
        if read < stored:
            intact = f"Read {read} of {stored} backups and found no damage"
        elif self._not_checked():
            intact = "The backup matches its checksums" if read == 1 else f"All {read} backups match their checksums"
            newest = "it" if read == 1 else newest
        elif read == 1:
            intact = "The backup is intact"
            newest = "it"
        if any(reason.code == "SUSPECT" for reason in standing):
            return f"No backup has changed in the store ({read} read), but the newest one is suspect."
        if standing:
            old = all(reason.code in ("STALE", "LATE") for reason in standing)
            return f"{intact}, but {newest} is too old." if old else f"{intact}, but other checks failed."
        ages = [entry.taken.age(time.time()) for entry in list_distinct_backups(entries)[-1:]]
        return f"{intact}. {newest.capitalize()} is {freshness.format_age(ages[0])} old." if ages else f"{intact}."

    def _not_checked(self) -> str:
        """Describe the backups that are not known to be complete, or return an empty string if there are none."""
        return describe_unchecked_backups([verdict.not_checked for verdict in self.verdicts if not verdict.reasons])


def _format_first_names(names: t.Sequence[str]) -> str:
    return ", ".join(names[:5]) + (f" and {len(names) - 5} more" if len(names) > 5 else "")
