# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Keeps a copy of a node's database before ``cluster_reset`` wipes it or ``restore`` overwrites it."""

from __future__ import annotations

import contextlib
import errno
import fcntl
import os
import time
import typing as t

from ..._base.errors import DsmError, Refused
from ..._base.filesystem.disk import FULL
from ..._base.module import ModuleContext
from ..._base.parsers.json_documents import format_utc_time
from ..._base.problems import DATA_LOSS, Problem
from ..._base.settings.appliance import format_appliance_keys
from ..._cluster import local_node, peer_results
from ..._cluster.cluster_model import DATABASE, Pod
from ..._cluster.cluster_reader import build_cluster_reader
from ..._cluster.database import kept_copies
from ..._cluster.database.kept_copies import KeptCopy
from ..guards.common import ResetCase
from . import copy_rules, database_copy

DAY = 86400
_FLUSH_SECONDS = 120.0


class _CopyTerms(t.NamedTuple):
    """The settings for making and retaining a copy."""

    may_link: bool
    #: None keeps the copy until an operator deletes it
    days: int | None = None
    last_backup: str = ""


class DatabaseKeeper:
    """Copies this node's database, verifies the copy after the reset and deletes expired copies."""

    def __init__(self, context: ModuleContext) -> None:
        self._context = context
        self._place = os.path.normpath(context.appliance.kept_path)
        self._source = context.appliance.database_path
        # A copy is kept until it has expired according to both the node's clock and the controller's.
        controller = peer_results.read_peer_results(context.params["observations"]) or peer_results.PeerResults()
        self._earliest, self._latest = sorted((time.time(), controller.time or time.time()))
        self._kept: KeptCopy | None = None
        self._deleted: list[str] = []
        #: a test copy that shows whether copies survive a reset, and the result of that test
        self._sample: KeptCopy | None = None
        self._tried: dict[str, t.Any] | None = None

    @property
    def kept(self) -> dict[str, t.Any] | None:
        """The copy made by this run, in the format that modules return."""
        return self._kept._asdict() if self._kept else None

    def build_result(self) -> dict[str, t.Any]:
        """Return the copy-related values for the module result."""
        return {"kept": self.kept, "expired": self._deleted, "tried": self._tried}

    @contextlib.contextmanager
    def report_copies_on_error(self) -> t.Iterator[None]:
        """If an error occurs, add the copies made or deleted so far to the error details."""
        try:
            yield
        except DsmError as error:
            if self._kept or self._deleted:
                error.details.update(self.build_result())
                error.changed = not self._context.check_mode
            raise

    def list_expired(self) -> list[KeptCopy]:
        """Return the expired copies that this module may delete.

        The module cannot query the backup store, so copies that depend on a stored backup are left to the playbook.
        """
        if self._context.params["because"] == "planned":
            return []
        copies = kept_copies.list_kept_copies(self._place)
        return [copy for copy in copies if copy.has_expired(self._earliest) and not copy.last_backup]

    def delete_expired(self) -> None:
        """Delete expired copies. A failure to delete a copy never prevents the wipe."""
        for copy in self.list_expired():
            if self._context.check_mode or self._delete(copy):
                self._deleted.append(copy.path)

    def copy_before_reset(self, case: ResetCase, pods: t.Sequence[Pod]) -> list[Problem]:
        """Copy the database if necessary. If the copy fails but the failure is overridden, return the reason.

        :param pods: this node's pods
        :raises Refused: the copy failed, and there is no override for this cluster on this host
        """
        self.delete_expired()
        days = self._context.params["keep_days"]
        if not days:
            return []
        fingerprint = case.fingerprint or ""
        if copy_rules.needs_copy_before_reset(
            case, isolated=bool(local_node.select_paths_with_files([local_node.ISOLATED_MARKER]))
        ):
            terms = _CopyTerms(may_link=self._context.appliance.reset_unlinks)
            if copy_rules.may_copy_expire(case, self._context.params["because"]):
                terms = terms._replace(days=days, last_backup=case.observations.planned.last_backup)
            return self._keep(case.subject.name, fingerprint, pods, terms, "reset")
        has_had_a_restore = (local_node.read_last_restore() or {}).get("fingerprint") == fingerprint
        if copy_rules.is_created_by_this_run(case) and not has_had_a_restore and not self._context.check_mode:
            self._try_out(fingerprint, pods)
        return []

    def copy_before_restore(self, host: str, fingerprint: str) -> list[Problem]:
        """Like :meth:`copy_before_reset`, but without hard links, because a restore may modify files in place."""
        pods: t.Sequence[Pod] = ()
        with contextlib.suppress(DsmError):
            pods = build_cluster_reader(self._context).pods()
        return self._keep(host, fingerprint, pods, _CopyTerms(may_link=False), "overwritten")

    def note(self) -> dict[str, str]:
        """Return the data to record with this reset for later runs: the copy's path and the confirmed database path."""
        is_known_place = self._was_database_seen()
        with contextlib.suppress(OSError):
            is_known_place = is_known_place or database_copy.has_database_data(
                database_copy.list_database_files(self._source)
            )
        return {"kept": self._kept.path if self._kept else "", "database": self._source if is_known_place else ""}

    def resume(self) -> None:
        """Load the details of the copy that was made before the running reset started."""
        path = self._last_note().get("kept")
        self._kept = kept_copies.read_kept_copy(path) if path else None

    def verify_after_reset(self, host: str) -> None:
        """Raise an error if the reset damaged the copy, so that the run stops before wiping another node."""
        if self._sample:
            self._tried = {"problem": "", "linked": self._sample.linked, "wrong": _find_wrong_setting(self._sample)}
            if os.path.lexists(self._sample.path):
                self._delete(self._sample)
        if self._kept and (key := _find_wrong_setting(self._kept)):
            lost, self._kept = self._kept, None
            if key == "reset_unlinks":
                with contextlib.suppress(OSError):
                    database_copy.write_manifest(lost._replace(notes=("the reset has damaged it",)), lost.path)
            setting = "to false" if key == "reset_unlinks" else "to a directory that the reset does not delete"
            raise DsmError(
                f"KEPT_COPY_LOST: {host} was wiped, but the reset also deleted or modified the database copy "
                f"{lost.path}.",
                "KEPT_COPY_LOST",
                f"Before you wipe another node, set {format_appliance_keys(key)} {setting}. Then rerun.",
            )

    def _last_note(self) -> t.Mapping[str, t.Any]:
        last = self._context.operations.status("reset")
        return (last.note if last else None) or {}

    def _was_database_seen(self) -> bool:
        """Return whether an earlier reset found a database in ``database_path``, which confirms that setting."""
        return self._last_note().get("database") == self._source

    def _keep(self, host: str, fingerprint: str, pods: t.Sequence[Pod], terms: _CopyTerms, fate: str) -> list[Problem]:
        try:
            self._kept = self._copy(fingerprint, pods, terms)
        except OSError as error:
            about = f"{host}:{fingerprint[:12] or 'unknown'}"
            today, yesterday = (
                self._reason(error, f"{about}:{format_utc_time(self._latest - ago)[:10]}") for ago in (0, DAY)
            )
            if any(reason.is_accepted(self._context.params["accept"]) for reason in (today, yesterday)):
                return [today]
            message = (
                f"{host} was not {fate} because its database could not be copied first. Without a copy, any keys that "
                "are not in a backup or on another node would be lost permanently."
            )
            raise Refused(message, today.code, reasons=[today]) from None
        if not self._kept:
            self._context.warn(
                f"No copy was kept on {host} because {self._source} does not currently contain a database."
            )
        return []

    def _try_out(self, fingerprint: str, pods: t.Sequence[Pod]) -> None:
        """Make a test copy of a disposable database. The copy expires immediately, in case the run is killed."""
        try:
            self._sample = self._copy(fingerprint, pods, _CopyTerms(self._context.appliance.reset_unlinks, days=0))
        except OSError as error:
            self._tried = {"problem": self._why(error), "linked": 0, "wrong": ""}

    def _delete(self, copy: KeptCopy) -> bool:
        try:
            with self._own_place():
                database_copy.delete_copy(copy)
        except OSError as error:
            self._context.warn(f"The copy {copy.path} is no longer needed, but cannot be deleted: {error.strerror}.")
            return False
        return True

    def _copy(self, fingerprint: str, pods: t.Sequence[Pod], terms: _CopyTerms) -> KeptCopy | None:
        """Return a complete copy of the database, or None if there is no database.

        Check mode only predicts the result.
        """
        self._check_place()
        notes = () if self._context.check_mode else self._flush(pods)
        until = "" if terms.days is None else format_utc_time(self._latest + terms.days * DAY)
        with contextlib.nullcontext() if self._context.check_mode else self._own_place():
            files = database_copy.list_database_files(self._source)
            has_data = database_copy.has_database_data(files)
            if not has_data and self._may_be_elsewhere(pods):
                raise FileNotFoundError(errno.ENOENT, "it contains no database, although the node belongs to a cluster")
            earlier = self._earlier(fingerprint)
            # A test copy is deleted afterwards, so it must never reuse an existing copy.
            reusable = [copy for copy in earlier if terms.days != 0 and (terms.may_link or not copy.linked)]
            if sufficient := _find_sufficient_copy(reusable, files):
                return self._renewed(sufficient, until, terms.last_backup)
            if not has_data:
                return None
            database_copy.require_free_space(files, self._place, terms.may_link, may_write=not self._context.check_mode)
            if earlier:
                notes += (f"{earlier[0].path} is an older copy. Prefer it only if a wipe was interrupted",)
            path = kept_copies.choose_new_copy_path(self._place, fingerprint, self._latest)
            wanted = KeptCopy(path, fingerprint, self._source, format_utc_time(self._latest), until, notes=notes)
            wanted = wanted._replace(last_backup=terms.last_backup)
            return wanted if self._context.check_mode else database_copy.copy_database(wanted, terms.may_link)

    def _may_be_elsewhere(self, pods: t.Iterable[Pod]) -> bool:
        """Return whether a missing database could be due to a wrong setting rather than an unfinished operation."""
        is_running = any(pod.app == DATABASE and pod.ready for pod in pods)
        return is_running or not self._was_database_seen()

    def _check_place(self) -> None:
        place = os.path.realpath(self._place)
        state_paths = self._context.params.get("state_paths", self._context.appliance.cluster_paths)
        for wiped in (*state_paths, self._source):
            real = os.path.realpath(wiped)
            if os.path.commonpath([place, real]) in (place, real):
                raise OSError(errno.EINVAL, f"the destination overlaps with {wiped}, which the reset deletes")

    def _flush(self, pods: t.Sequence[Pod]) -> tuple[str, ...]:
        """Flush the database's memtables to disk. If this fails, return a note; the copy proceeds regardless."""
        with contextlib.suppress(DsmError):
            _output, problem = build_cluster_reader(self._context).ask_database(
                pods, ["flush"], str, seconds=_FLUSH_SECONDS
            )
            if problem is None:
                return ()
        return (
            "the database was not flushed, so a restore from this copy needs the commit log. No action is needed now",
        )

    def _earlier(self, fingerprint: str) -> list[KeptCopy]:
        """Return the copies that may belong to this cluster, newest first.

        An empty fingerprint matches every copy, because an unfinished reset leaves the node without a fingerprint.
        """
        copies = [copy for copy in reversed(kept_copies.list_kept_copies(self._place)) if copy.source == self._source]
        return [copy for copy in copies if fingerprint in ("", copy.fingerprint)]

    def _renewed(self, copy: KeptCopy, until: str, last_backup: str) -> KeptCopy:
        later = max(copy.until, until) if copy.until and until else ""
        renewed = copy._replace(until=later, last_backup=last_backup or copy.last_backup)
        if not self._context.check_mode:
            database_copy.write_manifest(renewed, renewed.path)
        return renewed

    @contextlib.contextmanager
    def _own_place(self) -> t.Iterator[None]:
        """Lock the directory that holds the copies, and delete any incomplete copy left by a killed run."""
        os.makedirs(self._place, mode=0o700, exist_ok=True)
        descriptor = os.open(self._place, os.O_RDONLY)
        try:
            fcntl.flock(descriptor, fcntl.LOCK_EX)
            database_copy.delete_incomplete_copy(self._place)
            yield
        finally:
            os.close(descriptor)

    def _why(self, error: OSError) -> str:
        why = f"{error.strerror} ({error.filename})" if error.filename else error.strerror
        return f"{self._source} cannot be copied to {self._place}: {why}."

    def _reason(self, error: OSError, about: str) -> Problem:
        message = self._why(error)
        if error.errno in FULL:
            remedy = (
                f"Free up space, or set {format_appliance_keys('kept_path')} to another directory that survives a "
                "reset. A copy made before a wipe needs little space if it is on the same mount as "
                f"{self._source}.{kept_copies.describe_copies_taking_space(self._place)}"
            )
            return Problem("NO_SPACE", message, remedy, risk=DATA_LOSS, scope=about)
        remedy = (
            f"Check these directories on the node, and correct {format_appliance_keys('database_path', 'kept_path')}."
        )
        return Problem("NOT_KEPT", message, remedy, risk=DATA_LOSS, scope=about)


def _find_sufficient_copy(earlier: t.Iterable[KeptCopy], files: t.Collection[str]) -> KeptCopy | None:
    """Return an earlier copy that already contains every remaining database file, for example after a failed reset."""
    return next(
        (copy for copy in earlier if database_copy.has_current_files(copy, files) and database_copy.is_intact(copy)),
        None,
    )


def _find_wrong_setting(copy: KeptCopy) -> str:
    """Return the ``dsm_appliance`` key to blame for a damaged copy, or an empty string if the copy is intact."""
    if database_copy.is_intact(copy):
        return ""
    has_its_manifest = os.path.exists(os.path.join(copy.path, kept_copies.MANIFEST))
    return "reset_unlinks" if has_its_manifest and copy.linked else "kept_path"
