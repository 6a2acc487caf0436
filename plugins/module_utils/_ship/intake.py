# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Shared code for shipping and replication: checks free space, transfers backups into a store and collects errors.

A refusal stops only the affected backup. All refusals are raised together at the end of the run.
"""

from __future__ import annotations

import contextlib
import errno
import json
import typing as t
from dataclasses import replace
from pathlib import Path

from .._base.errors import DsmError, Refused, list_error_reasons
from .._base.filesystem import disk
from .._base.output.formatting import format_count
from .._base.parsers.json_documents import InvalidDocumentError, parse_json_object
from .._base.problems import UNCHECKED, Problem, Problems
from .._base.reasons import split_by_acceptance
from .._sftp.endpoint import ReconnectingLink, TransferFile
from .._sftp.meter import TransferMeter
from .._sftp.transfer import Transfer
from .._store.backups.manifest import Manifest
from .._store.ledger import events
from .._store.options import build_progress_logger
from .._store.retention import leftovers
from .._store.retention.free_space import DiskSpace, add_headroom, count_fitting_backups
from .._store.store import ClusterStore
from .arguments import Options


class UnfitBackupError(Refused):
    """A transferred backup was refused because of its content."""


def read_optional_json(path: Path) -> dict[str, t.Any]:
    """Read a JSON cache file, returning an empty dictionary if it is unreadable."""
    try:
        return parse_json_object(disk.read_bytes(str(path)), path.name)
    except (OSError, InvalidDocumentError, DsmError):
        return {}


def format_note(note: str | Problem) -> str:
    """Return an item of the ``notes`` result."""
    return note if isinstance(note, str) else f"{note.code}: {note.message} {note.remedy}".rstrip()


class IntakeRun:
    """One module run. In check mode (``write`` is false), it only reports what would happen."""

    def __init__(self, module: str, options: Options, store: ClusterStore, write: bool) -> None:
        self.options = options
        self.store = store
        self.write = write
        self.meter = TransferMeter(build_progress_logger(module), options["rate_limit"])
        self.backups: list[dict[str, t.Any]] = []
        self.notes: list[str | Problem] = []
        self.reasons = Problems()
        self.accepted = Problems()

    def begin(self, copied: t.Callable[[list[Manifest]], t.Mapping[str, Options]] = lambda _all: {}) -> None:
        """Clean up after an interrupted run. ``copied`` supplies extra event data for backups, keyed by ID."""
        chain = self.store.ledger.chain()
        known = self.store.ledger.state().backups
        if chain.problems:
            what = (
                f"This store's event log is damaged after {chain.count} events. Until it is repaired, backups will be "
                "transferred but not recorded."
            )
            self.passes([Problem("LEDGER_BROKEN", what, self.store.ledger.ways, risk=UNCHECKED)])
        if self.write:
            with self.attempt():
                self.store.undo_partial_publications()
            leftovers.delete_leftovers(self.store)
        entries = [self.store.entry(name) for name in self.store.backup_names() if name not in known]
        unrecorded = [entry.manifest for entry in entries if entry.manifest]
        origins = copied(unrecorded)
        for manifest in unrecorded:
            self.record(
                ("shipped", manifest.id, {**events.build_shipped_data(manifest), **origins.get(manifest.id, {})})
            )

    def passes(self, reasons: t.Sequence[Problem]) -> bool:
        """Record reasons, and return whether all of them have been overridden."""
        standing, accepted = split_by_acceptance(list(dict.fromkeys(reasons)), self.options["accept"])
        self.reasons += standing
        self.accepted += accepted
        return not standing

    @contextlib.contextmanager
    def attempt(self, about: str = "") -> t.Iterator[None]:
        """Record any error raised in the block and continue. An OSError is treated as a local disk failure."""
        try:
            yield
        except (DsmError, OSError) as caught:
            error = self._disk_failure(caught) if isinstance(caught, OSError) else caught
            for reason in list_error_reasons(error):
                self.reasons.append(replace(reason, message=about + reason.message, ways=reason.ways or error.ways))

    @contextlib.contextmanager
    def warning_unless(self, is_required: bool) -> t.Iterator[None]:
        """Downgrade the reasons reported in the block to notes, unless ``is_required`` is set."""
        before = len(self.reasons)
        yield
        if is_required:
            return
        # Planning only inspects the sources. Warning here would repeat the lost site warning after every step.
        is_a_look = self.options.get("brief") and not self.write
        for reason in () if is_a_look else self.reasons[before:]:
            message = f"{reason.message} ({reason.code}; production does not depend on it)"
            self.notes.append(Problem("SOURCE_SKIPPED", message))
        del self.reasons[before:]

    def _disk_failure(self, error: OSError) -> Refused:
        path = str(error.filename or self.store.path)
        if error.errno in disk.FULL:
            return disk.build_store_full_error(path, error)
        if error.errno == errno.EROFS:
            return disk.build_unwritable_error(path, error)
        if error.errno in disk.UNSUPPORTED:
            return disk.build_file_system_error(path, "write, rename or flush a file", error)
        remedy = "Check the store's disk and whether this path is immutable ('lsattr -d'), then rerun."
        return Refused(f"{path}: {error.strerror or error}.", "TRANSFER_FAILED", remedy)

    def record(self, *records: events.Record) -> None:
        """Record events (kind, subject, data), unless the event log is damaged."""
        if self.write and not self.store.ledger.chain().problems:
            self.store.ledger.append_all(self.options["run_id"], records)

    def count_backups_that_fit(
        self, wanted: t.Sequence[tuple[str, str, str, DiskSpace]], spare: int, skip: bool
    ) -> int:
        """Return how many backups (key, name, host, size; newest first) fit, counting ``spare`` bytes as free.

        If none fits, the space needed by the newest is logged so that pruning can free it. With ``skip``, older backups
        omitted in favour of newer ones are also logged. From then on, they only get spare room (see :mod:`backlog`).
        """
        free, inodes = self.store.free()
        headroom = self.options["headroom"]
        sizes = [size for *_names, size in wanted]
        count = count_fitting_backups(sizes, free + spare, inodes, headroom)
        left_out = wanted[count:]
        log = self.store.ledger.chain().summary
        if not left_out:
            return count
        fate = "older backups will be shipped once there is room" if skip and count else "backups are waiting"
        why = (
            f"{sum(size.bytes for size in sizes)} bytes plus {headroom:.0%} headroom are needed, but {free + spare} "
            f"bytes and {inodes} inodes are free. There is room for {count} backups; {len(left_out)} {fate}"
        )
        self.reasons += list_error_reasons(disk.build_store_full_error(self.store.path, OSError(why)))
        if count and not skip:
            return count
        newer = [key for key, *_rest in wanted[:count]]
        to_record = left_out if count else left_out[:1]
        for key, name, host, size in to_record:
            need = DiskSpace(add_headroom(size.bytes, headroom), size.files)
            data = {"name": name, "host": host, **need._asdict(), "newer": newer}
            is_recorded = (
                events.find_repeated_event(log.rare_events, "", "no_room", key, data)
                if count
                else log.read_needed_space() == need
            )
            if not is_recorded:
                with self.attempt():
                    self.record(("no_room", key, data))
        return count

    @contextlib.contextmanager
    def landed(
        self, place: Path, note: Options, link: ReconnectingLink, items: t.Sequence[TransferFile]
    ) -> t.Iterator[dict[str, str]]:
        """Transfer files into ``place``/data and yield their SHA-256 hashes, keyed by path, for the caller to check.

        After an error, the data is kept for a later run with the same ``note``, unless it is unusable or fills the
        disk.
        """
        if read_optional_json(place / "source.json") != note:
            disk.remove_tree(str(place))
        try:
            for directory in (place.parent, place, place / "data"):
                disk.make_directory(str(directory))
            disk.write_to_store(str(place / "source.json"), json.dumps(note).encode("ascii"))
            disk.delete_unwanted_files(str(place / "data"), {item.path for item in items})
            yield Transfer(items, place, self.meter).run(note["name"], link, self.options["workers"])
        except (DsmError, OSError) as caught:
            error = self._disk_failure(caught) if isinstance(caught, OSError) else caught
            link.close()
            if isinstance(error, UnfitBackupError) or error.code in ("SOURCE_CHANGED", "STORE_FULL", "TRANSFER_FAILED"):
                with self.attempt():
                    disk.remove_tree(str(place))
            raise

    def finish(self, what: str, code: str, **returns: t.Any) -> dict[str, t.Any]:
        """Return the module's results. If anything was refused, raise :class:`Refused` with the results as details."""
        returns.update(self.meter.returns(), cluster_id=self.store.identity.cluster_id, backups=self.backups)
        returns.update(
            accepted=[reason.as_dict() for reason in self.accepted], notes=list(map(format_note, self.notes))
        )
        reasons = list(dict.fromkeys(self.reasons))
        if reasons:
            codes = {reason.code for reason in reasons}
            new = sum(item["published"] and not item.get("already") for item in self.backups)
            what = f"{what} is not complete ({new} stored, {format_count(len(reasons), 'problem')})."
            error = Refused(what, codes.pop() if len(codes) == 1 else code, reasons=reasons, **returns)
            error.changed = new > 0
            raise error
        return returns
