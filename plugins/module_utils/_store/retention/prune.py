# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Deletes expired backups that the planner does not need. No other code deletes backups.

Backups are deleted one at a time, starting with the manifest. Nothing is written until something has been deleted, so
pruning works on a full disk. After a killed run, a backup whose data is still complete is republished, because another
backup may have failed in the meantime.
"""

from __future__ import annotations

import contextlib
import os
import time
import typing as t
from dataclasses import replace

from ..._base.errors import DsmError, Refused, list_error_reasons, refuse_unless_accepted
from ..._base.filesystem.atomic_write import sync_directory
from ..._base.filesystem.disk import UNSUPPORTED, build_file_system_error, remove_tree
from ..._base.filesystem.full_store import LEAST_FREE, STORE_FULL
from ..._base.output import tables
from ..._base.output.playbook_commands import build_command
from ..._base.parsers.json_documents import format_utc_time, serialise_problems
from ..._base.problems import UNCHECKED, Problem, Problems, Way
from ..._base.reasons import parse_accepted_codes
from .. import bundles
from ..backups.backup_status import FOREIGN, BackupEntry, compute_entry_positions, group_equal_backups
from ..backups.backup_time import BackupPosition, is_undated
from ..backups.file_check import check_files_against_manifest
from ..backups.manifest import BACKUP_ID
from ..ledger.ledger_state import EventLogState
from ..lock_queue import IfLocked, lock_in_turn
from ..store import BAD, MANIFEST, REMOVED, ClusterStore
from . import backup_fragments, expiry_hold, leftovers, retention_policy
from .free_space import DiskSpace, sum_disk_space
from .large_expiry import LARGE_EXPIRY, ExpiryRecord
from .retention_policy import RetentionItem, RetentionPlan, RetentionPolicy
from .retention_wording import describe_retention_reasons, describe_verification, explain_lack_of_space

#: Returns the planner's reasons to keep backups, given the backups (oldest first), the event log and the key rotation
#: time.
Needed = t.Callable[[t.Sequence[BackupEntry], EventLogState, str], t.Mapping[str, t.Sequence[Problem]]]
_LACKING = (
    Way("The backup is being kept for now. Check the disk and verify the backups", build_command("verify_backups")),
    "Then repair the backup or transfer it again.",
)
_AGAIN = "Rerun to compute a new plan."


def plan_pruning(
    store: ClusterStore,
    entries: t.Iterable[BackupEntry],
    policy: RetentionPolicy,
    needed: Needed,
    free: DiskSpace,
    may_make_room: bool = False,
) -> RetentionPlan:
    """Return a store's retention plan, excluding foreign directories and unfinished transfers."""
    state = store.ledger.state()
    incoming = store.incoming()
    ours = {entry.id: entry for entry in entries if BACKUP_ID.match(entry.id) and entry.state != "removing"}
    incomplete = _find_incomplete_clusters(store, policy.require)
    groups = group_equal_backups(entry for entry in ours.values() if entry.id not in incoming)

    items: list[RetentionItem] = []
    for group in groups:
        items += _build_retention_items(store, group, state, incomplete)
    order = _build_sort_keys(ours.values(), groups)
    items.sort(key=lambda item: order[item.id])

    trusted = [ours[item.id] for item in items if not item.suspect]
    wholes = backup_fragments.find_fragments(
        [entry.manifest for entry in ours.values() if entry.manifest and entry.content]
    )
    # If several of these apply to the same backup, the last reason is used.
    reasons_to_keep = {
        **_keep_last_of_other_clusters(trusted, state),
        **_keep_wholes_of_fragments(wholes, order),
        **_keep_last_with_all_files(trusted),
        **_keep_undated(trusted, policy),
        **_keep_last_arrived(trusted),
        **_keep_last_written(trusted),
        **_keep_newest_proved(trusted, state),
        **needed(trusted, state, policy.rotated_at),
    }
    items = [
        item._replace(needed=reasons_to_keep.get(item.id, item.needed), part_of=wholes.get(item.id, ""))
        for item in items
    ]
    return retention_policy.plan_retention(items, policy, time.time(), free, may_make_room)


def _find_incomplete_clusters(store: ClusterStore, required: t.Sequence[str]) -> set[str]:
    """Return the fingerprints of the clusters whose backups lack one of the required parts."""
    if not required:
        return set()
    return {
        cluster
        for cluster, parts in bundles.read_bundle_states(store).items()
        if bundles.check_required_bundles(parts, required)
    }


def _build_sort_keys(
    entries: t.Iterable[BackupEntry], groups: t.Sequence[list[BackupEntry]]
) -> dict[str, tuple[int, BackupPosition]]:
    """Return each backup's oldest-first sort key: its cluster's rank and its position.

    Identical backups share the best rank among them and the position of their first copy.
    """
    by_rank = sorted(entries, key=lambda entry: entry.rank)
    best_rank = {entry.content: entry.rank for entry in by_rank if entry.usable}
    position = compute_entry_positions(group[0] for group in groups)
    order = {}
    for group in groups:
        for entry in group:
            rank = best_rank[entry.content] if entry.usable else entry.rank
            order[entry.id] = (rank, position[group[0].first[0]])
    return order


def _parse_backup_number(entry: BackupEntry) -> int:
    """Return the sequence number at the start of a backup's ID."""
    return int(entry.id[:8])


def _list_newest_cluster_verified(oldest_first: t.Sequence[BackupEntry]) -> list[BackupEntry]:
    return [entry for entry in oldest_first if entry.verdict == "ok" and entry.rank == oldest_first[-1].rank]


def _keep_undated(oldest_first: t.Sequence[BackupEntry], policy: RetentionPolicy) -> dict[str, t.Sequence[Problem]]:
    """Return reasons to keep undated backups and the backup before them, since any of them may be the newest.

    The protection ends once there are as many later verified backups as the policy keeps.
    """
    usable = [entry for entry in oldest_first if entry.usable]
    undated = [index for index, entry in enumerate(usable) if entry.manifest and is_undated(entry.manifest)]
    if not undated:
        return {}
    later = {entry.content for entry in usable[undated[-1] + 1 :] if entry.verdict == "ok"}
    if len(later) >= max(policy.keep, policy.max_copies or 0):
        return {}
    candidates = [usable[index] for index in (max(0, undated[0] - 1), *undated)]
    reason = Problem(
        "NEWEST", "it may be the newest backup: some backups lost their timestamps when they were copied to the source"
    )
    return {entry.id: [reason] for entry in candidates if not entry.notes.released}


def _keep_wholes_of_fragments(
    wholes: t.Mapping[str, str], order: t.Mapping[str, tuple[int, BackupPosition]]
) -> dict[str, t.Sequence[Problem]]:
    """Return reasons to keep each backup until its later fragments are deleted, so they are never taken for backups.

    :param wholes: maps each fragment's ID to the ID of a backup that contains all its files
    """
    return {
        whole: [Problem("NEWEST", f"the later backup {part} is only a fragment of it")]
        for part, whole in wholes.items()
        if part in order and whole in order and order[part] > order[whole]
    }


def _keep_last_with_all_files(oldest_first: t.Sequence[BackupEntry]) -> dict[str, t.Sequence[Problem]]:
    """Return a reason to keep the last backup with the usual number of files, if the newest backup has fewer."""
    usable = {entry.id: entry for entry in oldest_first if entry.usable and entry.rank == oldest_first[-1].rank}
    manifests = [entry.manifest for entry in usable.values() if entry.manifest]
    fuller = [usable[manifest.id] for manifest in backup_fragments.list_fuller_backups(manifests)]
    verified = [entry for entry in fuller if entry.verdict == "ok"]
    reason = Problem(
        "NEWEST", "the last backup with the usual number of files: the newest has fewer and may be incomplete"
    )
    return {entry.id: [reason] for entry in (verified or fuller)[-1:] if not entry.notes.released}


def _keep_last_of_other_clusters(
    oldest_first: t.Sequence[BackupEntry], state: EventLogState
) -> dict[str, t.Sequence[Problem]]:
    """Return reasons to keep each replaced cluster's newest backup, unless production was restored from it.

    Newer backups from another cluster may lack its keys. If it is unverified, the newest verified one is also kept.
    """
    began_with = {record.get("backup") for record in state.generations if record.get("accepted")}
    carried_on = {entry.content for entry in oldest_first if entry.id in began_with}
    # Backups that a cluster delivered after it was replaced have their own rank.
    by_cluster: dict[tuple[str, int], list[BackupEntry]] = {}
    for entry in oldest_first:
        if entry.manifest and entry.usable and state.accepted_fingerprint not in (None, entry.manifest.fingerprint):
            by_cluster.setdefault((entry.manifest.fingerprint, entry.rank), []).append(entry)
    last = []
    for entries in by_cluster.values():
        verified = [entry for entry in entries if entry.verdict == "ok"]
        last += [entries[-1], *verified[-1:]]
    reason = Problem("NEWEST", "the newest backup from a replaced cluster: production may lack some of its keys")
    return {entry.id: [reason] for entry in last if entry.content not in carried_on and not entry.notes.released}


def _keep_last_arrived(oldest_first: t.Sequence[BackupEntry]) -> dict[str, t.Sequence[Problem]]:
    """Return a reason to keep the last backup to arrive, even if other backups have later times.

    The source's clock may have been set back, which is only detected where clock skew is measured.
    """
    verified = _list_newest_cluster_verified(oldest_first)
    last = max(reversed(verified), key=lambda entry: entry.first[0], default=None)
    if last is None or last.content == verified[-1].content:
        return {}
    return {
        last.id: [Problem("NEWEST", "the last backup to arrive: it is the newest if the source's clock was set back")]
    }


def _keep_last_written(oldest_first: t.Sequence[BackupEntry]) -> dict[str, t.Sequence[Problem]]:
    """Return a reason to keep the backup with the latest time, if the store's clock was set back after it arrived."""
    verified = _list_newest_cluster_verified(oldest_first)
    last = max(verified, key=lambda entry: entry.taken.latest, default=None)
    if last is None or not verified[-1].taken.is_before(last.taken.latest - 86400):
        return {}
    return {last.id: [Problem("WRITTEN_LAST", "it may be the newest: later deliveries have older files")]}


def _keep_newest_proved(oldest_first: t.Sequence[BackupEntry], state: EventLogState) -> dict[str, t.Sequence[Problem]]:
    """Return a reason to keep the best copy of the newest backup proved by a rehearsal or recovery."""
    opened = {backup for backup, _node in state.opened}
    contents = {entry.content for entry in oldest_first if entry.id in opened}
    proved = [entry.id for entry in oldest_first if entry.usable and entry.content in contents]
    return {name: [Problem("PROVED", "the newest backup proved by a rehearsal or recovery")] for name in proved[-1:]}


def _build_retention_items(
    store: ClusterStore, equal: list[BackupEntry], state: EventLogState, incomplete: t.Container[str]
) -> t.Iterator[RetentionItem]:
    """Yield the retention items for backups with identical content, ending with the copy that counts.

    Only one verified copy counts for retention, preferably a pinned one. It inherits the pins of any damaged copies, so
    that pinned content is never deleted.
    """
    pins = {entry.id: _list_pins(entry, state) for entry in equal}
    best = min(equal, key=lambda entry: (entry.verdict != "ok", bool(entry.suspect), not pins[entry.id]))
    counted = best.id if best.verdict == "ok" else ""
    for entry in equal:
        if counted and not entry.usable:
            pins[counted] += pins[entry.id]

    first_copy = equal[0]
    for entry in sorted(equal, key=lambda entry: (entry.usable, entry is best, -_parse_backup_number(entry))):
        holds = pins[entry.id] + entry.select_problems(*FOREIGN, "WRECK")
        manifest = entry.manifest
        if manifest is None:
            size, touched = _measure_directory(store.path_of(entry.id))
            latest = entry.taken.latest if entry.record else touched
            yield RetentionItem(entry.id, "failed", size, (latest, latest), holds)
            continue
        latest = first_copy.taken.latest
        skew = (first_copy.manifest or manifest).source["clock_skew"] or 0
        is_duplicate = entry.usable and entry is not best
        yield RetentionItem(
            id=entry.id,
            verdict=entry.verdict,
            size=DiskSpace(manifest.bytes, len(manifest.files)),
            times=(latest, latest + skew),
            holds=holds + entry.select_problems("UNREADABLE"),
            content=entry.content if entry.usable else "",
            copy_of=counted if is_duplicate else "",
            complete=manifest.fingerprint not in incomplete,
            suspect=bool(entry.suspect),
            cluster=manifest.fingerprint,
            not_checked=bool(entry.not_checked),
        )


def _list_pins(entry: BackupEntry, state: EventLogState) -> list[Problem]:
    """Return operator pins, and the implicit pins that protect DR nodes' golden backups until they are released."""
    found = entry.notes.list_pin_reasons(time.time()) + entry.select_problems("NOTES_UNREADABLE")
    if entry.notes.released:
        return found
    for node, kind, _reasons in entry.pairs:
        if kind in ("proved", "golden") and not state.is_member(node):
            found.append(Problem("GOLDEN", f"{kind} for {node}, which is a DR node"))
    return found


def _measure_directory(directory: str) -> tuple[DiskSpace, float]:
    """Return the total size of the files under a directory and its latest modification time.

    An unreadable directory is treated as just modified.
    """
    try:
        files = [os.lstat(os.path.join(parent, name)) for parent, _below, names in os.walk(directory) for name in names]
        touched = max(status.st_mtime for status in (os.lstat(directory), *files))
    except OSError:
        return DiskSpace(), time.time()
    return DiskSpace(sum(status.st_size for status in files), len(files)), touched


class PruneRun:
    """One pruning run. Errors are collected in :attr:`failures`, so one backup cannot block deletion of the others."""

    def __init__(self, store: ClusterStore, policy: RetentionPolicy, needed: Needed, run_id: str, write: bool) -> None:
        self.store = store
        self.policy = policy
        self.needed = needed
        self.run_id = run_id
        self.write = write
        self.failures = Problems()
        #: what this run changes
        self.before: dict[str, list[str]] = {"backups": [], "incoming": [], "unpublished": []}
        #: the held backups, and how many more would be held if the store had enough space
        self.expiry = ExpiryRecord()
        self.unheld_for_room = 0
        #: expired backups that another job was reading
        self.postponed: list[str] = []
        self._may_make_room = False
        self._cleared: list[str] = []
        self._freed: list[DiskSpace] = []
        self._entries: dict[str, BackupEntry] = {}
        #: what is wrong with each backup that this run has read
        self._damage: dict[str, list[Problem]] = {}
        self._last_news = 0  # the event on which the current plan is based

    def run(
        self, accept: t.Sequence[str], *, hold_large_expiry: bool = False, if_locked: IfLocked = "refuse"
    ) -> dict[str, t.Any]:
        """Prune and return the results. LOCKED, LEDGER_BROKEN and LEDGER_ROLLED_BACK are raised before any change."""
        self.store.ledger.distrust_checkpoint()
        # Reading years of events is slow, so do it before locking the store to avoid delaying shipments.
        self.store.ledger.chain()
        with lock_in_turn(self.store, "prune", if_locked, self.write):
            self._read()
            doubts = self.store.lost_history(self._entries.values())
            accepted = refuse_unless_accepted(
                doubts, accept, "The store's event log has lost events, so nothing was deleted."
            )
            self._tidy_up()
            if self.policy.need is None:
                self._estimate_need()
            self._may_make_room = STORE_FULL in parse_accepted_codes(accept)
            self._current = self.plan = self._plan()
            if hold_large_expiry:
                accepted += self._hold_large_expiry(accept)
            plan = self.plan
            if any(plan.missing):
                self.failures.append(explain_lack_of_space(plan))
            elif plan.in_the_way:
                accepted.append(explain_lack_of_space(plan))
            removed = self._carry_out(plan, may_postpone=if_locked != "refuse")
            if hold_large_expiry and self.write:
                with self.guarded("the record of this run"):
                    expiry_hold.write_expiry_record(self.store, self.expiry)
        self.before["backups"] = sorted(self.before["backups"] + removed)
        undone = self.before["unpublished"]
        notes = [f"{name} was partly deleted by an interrupted run and is being put back." for name in undone]
        duplicates = [item for item in plan.items if item.copy_of]
        notes += [f"{item.id} is identical to {item.copy_of}: they count as one." for item in duplicates]
        parts = [item for item in plan.items if item.part_of]
        notes += [f"{item.id} is a fragment of {item.part_of}: it does not count." for item in parts]
        return {
            **_build_plan_result(plan),
            "removed": removed,
            "cleared": self._cleared,
            "freed": sum_disk_space(self._freed).bytes,
            "notes": notes,
            "accepted": [reason.as_dict() for reason in accepted],
        }

    def _hold_large_expiry(self, accept: t.Sequence[str]) -> list[Problem]:
        """Remove held backups from the deletion plan.

        If an operator overrode the hold, return the overridden reason.
        """
        record = expiry_hold.judge_expiry(
            self.plan, self.policy, expiry_hold.read_expiry_record(self.store), time.time()
        )
        is_confirmed = LARGE_EXPIRY in parse_accepted_codes(accept)
        if is_confirmed and record.held:
            # While expiry by age is suspended, some held backups are not due. They are deleted as soon as they are due.
            not_due = tuple(name for name in record.held if name not in self.plan.going)
            self.expiry = record._replace(held=not_due, until=int(time.time()))
            remedy = "check the retention settings"
            return [Problem(LARGE_EXPIRY, "most of the history has expired at once", remedy, risk=UNCHECKED)]
        self.plan, self.expiry = expiry_hold.apply_hold(self.plan, self.policy, record, self._measure_free_space())
        self.unheld_for_room = len(record.held) - len(self.expiry.held)
        return []

    def _measure_free_space(self) -> DiskSpace:
        # In check mode, the file system does not show what this run would have freed so far.
        return sum_disk_space([DiskSpace(*self.store.free()), *(() if self.write else self._freed)])

    def _carry_out(self, plan: RetentionPlan, may_postpone: bool) -> list[str]:
        """Delete the planned backups and return their IDs.

        Stop if a backup that was to be kept proves to be damaged.
        """
        removed = []
        for name, item in plan.going.items():
            with self.guarded(name):
                if self.write:
                    self._delete(item, plan)
                else:
                    self._freed.append(item.size)
                removed.append(name)
            if may_postpone and self.failures and self.failures[-1].code == "BEING_READ":
                # Waiting for the reader would also delay shipments.
                self.failures.pop()
                self.postponed.append(name)
            if self.failures and self.failures[-1].code == "STAYING_FAILED":
                break
        return removed

    @contextlib.contextmanager
    def guarded(self, name: str) -> t.Iterator[None]:
        """Record any error raised by a step, and continue."""
        try:
            yield
        except DsmError as error:
            is_explained = error.code == STORE_FULL and any(failure.code == STORE_FULL for failure in self.failures)
            if not is_explained:
                self.failures.add(error.code, f"{name}: {error.message}", error.ways)
        except OSError as error:
            if error.errno in UNSUPPORTED:
                self.failures += list_error_reasons(
                    build_file_system_error(self.store.path, "rename a file or flush a directory", error)
                )
                return
            message = f"{name} could not be changed: {error.strerror or error} ({error.filename})."
            self.failures.add("REMOVE_FAILED", message, "Check for an immutable flag or a mount point, then rerun.")

    def _read(self) -> None:
        self._last_news = self.store.ledger.require_intact().summary.last_news
        self._entries = {entry.id: entry for entry in self.store.entries()}

    def _tidy_up(self) -> None:
        """Finish or undo interrupted deletions, and delete abandoned transfers and repairs."""
        store = self.store
        for name in store.incoming():
            if not store.has_manifest(name):
                self._entries.pop(name, None)
        if self.write:
            with self.guarded("incoming"):
                store.undo_partial_publications()
            leftovers.delete_leftovers(store)
        half_deleted = [entry.id for entry in self._entries.values() if entry.state == "removing"]
        for name in half_deleted:
            with self.guarded(name):
                self._resume(store.entry(name, REMOVED))
        for name, path in sorted(self._work_directories().items()):
            size, touched = _measure_directory(path)
            is_abandoned = touched < time.time() - self.policy.incoming_grace
            if is_abandoned:
                with self.guarded(name):
                    if self.write:
                        remove_tree(path)
                    self._freed.append(size)
                    self._cleared.append(name)
                    self.before["incoming"].append(name)

    def _work_directories(self) -> dict[str, str]:
        """Return the paths of unfinished transfers, unfinished repairs and replaced data, keyed by name."""
        store = self.store
        paths = {name: os.path.join(store.incoming_path, name) for name in store.incoming()}
        for name in store.repairs():
            may_be_the_good_copy = name in self._entries and not self._entries[name].usable
            if not may_be_the_good_copy:
                paths[f"repair/{name}"] = os.path.join(store.repairs_path, name)
        for entry in self._entries.values():
            if entry.manifest:
                paths[f"{entry.id}/{BAD}"] = store.path_of(entry.id, BAD)
        return {name: path for name, path in paths.items() if os.path.isdir(path)}

    def _resume(self, entry: BackupEntry) -> None:
        """Finish an interrupted deletion if it was recorded or data is missing. Otherwise, republish the backup."""
        problem = self.store.check_file_sizes(entry)
        if problem and problem.code == "UNREADABLE":
            raise Refused(problem.message, problem.code, _LACKING)
        if problem or self.store.ledger.state().past.find_pruned(entry.id):
            self._erase(entry, ["UNFINISHED"])
            self._cleared.append(entry.id)
            self.before["backups"].append(entry.id)
            return
        if self.write:
            self._rename(entry.id, REMOVED, MANIFEST)
        self._entries[entry.id] = entry
        self.before["unpublished"].append(entry.id)

    def _estimate_need(self) -> None:
        """Set the required space to fit a backup like the newest, or a delivery that was skipped for lack of space."""
        size, files = self.store.ledger.chain().summary.read_needed_space()
        trusted = [entry.manifest for entry in self._entries.values() if entry.manifest and not entry.suspect]
        for last in [manifest for manifest in trusted if manifest.is_backup][-1:]:
            size = max(size, int(last.bytes * (1 + self.policy.headroom)))
            files = max(files, len(last.files))
        self.policy = self.policy._replace(need=size, need_files=files)

    def _plan(self) -> RetentionPlan:
        """Return a plan that relies only on backups that this run has read and found intact.

        A damaged backup is kept until it has been verified. Otherwise, it would be recorded as deleted in good
        condition and would never be transferred again.
        """
        entries = dict(self._entries)
        checked: set[str] = set()
        free = self._measure_free_space()
        while True:
            plan = self._plan_room_to_ship(entries.values(), free)
            relied_on = _list_backups_relied_on(plan) if plan.going else set()
            lacking = {}
            for name in relied_on - checked:
                if problem := self.store.check_file_sizes(entries[name]) or self._find_damage(entries[name]):
                    lacking[name] = problem
            if not lacking:
                return plan
            checked |= relied_on
            for name, problem in sorted(lacking.items()):
                entries[name] = _mark_distrusted(entries[name], problem)
                reason = Problem(problem.code, problem.message, _LACKING)
                if reason not in self.failures:
                    self.failures.append(reason)

    def _plan_room_to_ship(self, entries: t.Collection[BackupEntry], free: DiskSpace) -> RetentionPlan:
        """Return a plan that, if possible, also frees the minimum space that playbooks need to use the store."""
        is_need_below_minimum = 0 < (self.policy.need or 0) < LEAST_FREE
        if is_need_below_minimum and free.bytes < LEAST_FREE:
            policy = self.policy._replace(need=LEAST_FREE)
            plan = plan_pruning(self.store, entries, policy, self.needed, free, self._may_make_room)
            can_reach_minimum = bool(plan.in_the_way) or not any(plan.missing)
            if can_reach_minimum:
                return plan
        return plan_pruning(self.store, entries, self.policy, self.needed, free, self._may_make_room)

    def _find_damage(self, entry: BackupEntry) -> Problem | None:
        """Return any differences between a backup and its manifest. Each backup is read only once per run."""
        if entry.manifest and entry.id not in self._damage:
            self._damage[entry.id] = check_files_against_manifest(self.store.data_path(entry.id), entry.manifest)
        for problem in self._damage.get(entry.id, ()):
            return Problem(problem.code, f"{entry.id}: {problem.message}")
        return None

    def _delete(self, item: RetentionItem, plan: RetentionPlan) -> None:
        """Unpublish a backup that is not being read, then erase it if it is still due for deletion."""
        store = self.store
        name = item.id
        if not os.path.isdir(store.path_of(name)):
            raise Refused(
                "it is not a directory.", "REMOVE_FAILED", "Find out what it is and move it out of the store."
            )
        with store.changing(name):
            entry = store.entry(name)
            listed = store.has_manifest(name)
            if listed:
                self._rename(name, MANIFEST, REMOVED)
            try:
                codes = self._confirm(store.entry(name, REMOVED) if entry.manifest else entry, item, plan)
            except DsmError:
                if listed:
                    self._rename(name, REMOVED, MANIFEST)
                raise
            self._erase(entry, codes)

    def _confirm(self, entry: BackupEntry, item: RetentionItem, plan: RetentionPlan) -> list[str]:
        """Recheck a backup just before erasing it and return the deletion codes. Raise :class:`Refused` to keep it.

        :param entry: the backup's current state
        :param item: the backup's state in ``plan``, which is this run's first plan
        """
        name = entry.id
        if item.verdict == "failed" and entry.usable:
            raise Refused(
                "it was marked as failed when the plan was computed, but its status has since changed.",
                "NOT_FAILED",
                _AGAIN,
            )
        log_has_news = self.store.ledger.require_intact().summary.last_news != self._last_news
        planned = self._entries.get(name)
        backup_has_changed = planned is None or (entry.notes, entry.problems) != (planned.notes, planned.problems)
        if backup_has_changed or log_has_news:
            self._read()
            self._entries[name] = entry
            self._current = self._plan()
            _refuse_if_a_staying_backup_failed(plan, self._current)
        reasons = self._current.reasons.get(name) or entry.problems
        if name not in self._current.going:
            raise Refused(
                f"{reasons[0].message}.",
                reasons[0].code,
                "The backup was kept because its status changed during the run.",
            )
        return [reason.code for reason in reasons]

    def _rename(self, name: str, old: str, new: str) -> None:
        os.rename(self.store.path_of(name, old), self.store.path_of(name, new))
        sync_directory(self.store.path_of(name))

    def _erase(self, entry: BackupEntry, codes: t.Iterable[str]) -> None:
        """Delete an unpublished backup's data, record the deletion, and then delete its remaining files."""
        store = self.store
        manifest = entry.manifest
        size, _touched = _measure_directory(store.path_of(entry.id))
        if self.write:
            remove_tree(store.data_path(entry.id))
            # A delivery may be transferred again only if its backup was deleted as failed.
            data = {"codes": sorted(codes), "verdict": entry.verdict, "digest": "", "bytes": 0, "key": ""}
            if manifest:
                data.update(digest=manifest.digest, bytes=manifest.bytes, key=manifest.source["key"])
            if entry.notes.last_backup_pin:
                data["unpinned"] = True
            if not store.ledger.state().past.find_pruned(entry.id):
                store.ledger.append_all(self.run_id, [("pruned", entry.id, data)])
            remove_tree(store.path_of(entry.id))
        self._freed.append(size)


def _list_backups_relied_on(plan: RetentionPlan) -> set[str]:
    """Return the IDs of the backups that must be intact for a plan's deletions to be safe."""
    in_floor = {
        name
        for name, reasons in plan.reasons.items()
        if any(reason.code in ("FLOOR", "UNVERIFIED") for reason in reasons)
    }
    needed = {item.id for item in plan.items if item.needed and item.verdict != "failed"}
    in_their_place = {name for item in plan.going.values() for name in (item.copy_of, item.part_of)}
    staying = {item.id for item in plan.items if item.id not in plan.going and item.verdict != "failed"}
    return in_floor | needed | (in_their_place & staying) | set(plan.standing_in)


def _mark_distrusted(entry: BackupEntry, problem: Problem) -> BackupEntry:
    """Mark a usable backup with a missing, damaged or unreadable file so that it neither counts nor is deleted."""
    if problem.code == "UNREADABLE":
        # It may be complete.
        return replace(entry, verdict="unverified", problems=[*entry.problems, problem])
    return replace(entry, verdict="failed", problems=[*entry.problems, replace(problem, code="WRECK")])


def _refuse_if_a_staying_backup_failed(first: RetentionPlan, current: RetentionPlan) -> None:
    """Raise :class:`Refused` (STAYING_FAILED) if a backup kept by the first plan has since failed verification."""
    staying = {item.id for item in first.items if item.verdict != "failed" and item.id not in first.going}
    for item in current.items:
        if item.verdict == "failed" and item.id in staying:
            message = f"{item.id} was due to be kept but has failed verification, so no more backups will be deleted."
            raise Refused(message, "STAYING_FAILED", _AGAIN)


def _format_verdict(item: RetentionItem) -> str:
    """Return a backup's verdict for display. It is ``ok`` only if the backup is complete and not suspect."""
    if item.suspect and item.verdict != "failed":
        return "suspect"
    if item.verdict == "ok" and not item.complete:
        return "unverified"
    return item.verdict


def _build_plan_result(plan: RetentionPlan) -> dict[str, t.Any]:
    """Convert a plan to module results."""
    described = []
    rows = []
    for item in plan.items:
        verdict = _format_verdict(item)
        goes = item.id in plan.going
        reasons = plan.reasons[item.id]
        described.append(
            {
                "id": item.id,
                "remove": goes,
                "verdict": verdict,
                "bytes": item.size.bytes,
                "age": round(plan.ages[item.id]) if plan.ages else None,
                "reasons": serialise_problems(reasons),
            }
        )
        said = (describe_verification(item), "delete" if goes else "keep", describe_retention_reasons(reasons))
        rows.append(tables.BackupTableRow(item.id, item.size.bytes, said))
    return {
        "plan": described,
        "table": tables.format_table(("BACKUP", "BYTES", "VERIFIED", "", "WHY"), tables.merge_similar_rows(rows)),
        "verified": sum(item.counts for item in plan.items),
        "verified_after": sum(item.counts for item in plan.items if item.id not in plan.going),
        "frozen": plan.frozen,
        "missing": plan.missing.bytes,
        "missing_inodes": plan.missing.files,
        "next_expiry": format_utc_time(plan.next_expiry) if plan.next_expiry else None,
    }
