# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Pins, notes and golden backup releases, each with its author, time and reason. No side effects.

They are stored in ``notes.json`` because a manifest never changes after publication. An unreadable file is treated as a
pin.
"""

from __future__ import annotations

from dataclasses import asdict, dataclass, replace
from typing import Any

from ..._base.parsers.json_documents import parse_utc_time
from ..._base.problems import Problem
from ..document_formats import TIME, DocumentFormat

#: A pin remains valid for this long (s) after it expires, in case the clock is wrong by up to a day.
MARGIN = 86400.0
#: The pin reason for the only backup that has a cluster's latest keys. Only these pins are replicated. This text is
#: stored and compared, so do not change it.
LAST_BACKUP = "last backup of a replaced production"
_ANNOTATION = {"who": str, "at": TIME, "why": str, "until": (TIME, None)}
_FORM = {
    "cluster_id": str,
    "id": str,
    "pin": (_ANNOTATION, None),
    "released": (_ANNOTATION, None),
    "notes": [_ANNOTATION],
}
_DOCUMENT = DocumentFormat("kmsops.fortanix_dsm/notes", _FORM)


@dataclass(frozen=True)
class Annotation:
    """A pin, release or note. ``at`` and ``until`` are in UTC. A pin without ``until`` lasts until it is removed."""

    who: str
    at: str
    why: str
    until: str | None = None


@dataclass(frozen=True)
class BackupNotes:
    """The pin, release and notes of one backup."""

    pin: Annotation | None = None
    released: Annotation | None = None
    notes: tuple[Annotation, ...] = ()

    @property
    def last_backup_pin(self) -> Annotation | None:
        """The pin that marked this as a cluster's last backup, even if it has since been removed or replaced."""
        return next((one for one in (self.pin, *self.notes) if one and one.why == LAST_BACKUP), None)

    def as_dict(self) -> dict[str, Any]:
        """Return plain objects for documents and module results."""
        return {
            "pin": None if self.pin is None else asdict(self.pin),
            "released": None if self.released is None else asdict(self.released),
            "notes": [asdict(note) for note in self.notes],
        }

    def changed(self, state: str, annotation: Annotation) -> BackupNotes:
        """Return the notes after applying ``state`` (pinned, unpinned, released or noted), or ``self`` if unchanged.

        A removed last-backup pin is kept as a note, so that replication does not set it again.
        """
        after = self._apply(state, annotation)
        if self.last_backup_pin and not after.last_backup_pin:
            return replace(after, notes=(*after.notes, self.last_backup_pin))
        return after

    def _apply(self, state: str, annotation: Annotation) -> BackupNotes:
        if state == "pinned":
            return self._pinned(annotation)
        if state == "unpinned":
            return self if self.pin is None and self.released is None else replace(self, pin=None, released=None)
        if state == "released":
            return (
                self if self.released is not None and self.pin is None else replace(self, pin=None, released=annotation)
            )
        if any(note.why == annotation.why and note.who == annotation.who for note in self.notes):
            return self
        return replace(self, notes=(*self.notes, annotation))

    def _pinned(self, annotation: Annotation) -> BackupNotes:
        """Return the notes with a new pin.

        If two users pin a backup, the longer pin wins and the other becomes a note.
        """
        if self.pin is None:
            return replace(self, pin=annotation)
        if (self.pin.why, self.pin.until) == (annotation.why, annotation.until):
            return self
        if self.pin.who == annotation.who:
            return replace(self, pin=annotation)
        longer, other = sorted((self.pin, annotation), key=_read_pin_end, reverse=True)
        # Keep only the newest note of a job that extends its pin every day.
        notes = [note for note in self.notes if (note.who, note.why) != (other.who, other.why) or note.until is None]
        known = any((note.who, note.why, note.until) == (other.who, other.why, other.until) for note in self.notes)
        return self if longer is self.pin and known else replace(self, pin=longer, notes=(*notes, other))

    def list_pin_reasons(self, now: float) -> list[Problem]:
        """Return the pin as a reason to keep the backup, if it has not expired."""
        if self.pin is None or _read_pin_end(self.pin) + MARGIN < now:
            return []
        until = f" until {self.pin.until}" if self.pin.until else ""
        return [Problem("PINNED", f"pinned by {self.pin.who} at {self.pin.at}{until}: {self.pin.why}")]


NO_NOTES = BackupNotes()


def _read_pin_end(pin: Annotation) -> float:
    return float("inf") if pin.until is None else parse_utc_time(pin.until)


def dump_backup_notes(notes: BackupNotes, cluster_id: str, backup_id: str) -> bytes:
    """Serialise the notes for ``notes.json``."""
    return _DOCUMENT.dump({"cluster_id": cluster_id, "id": backup_id, **notes.as_dict()})


def parse_backup_notes(data: bytes, cluster_id: str, backup_id: str) -> BackupNotes:
    """Parse the notes for ``backup_id``. Raises :class:`InvalidDocumentError`."""
    value, _checksum = _DOCUMENT.parse(data, f"notes of {backup_id}", cluster_id=cluster_id, id=backup_id)
    pin, released = (value[name] and Annotation(**value[name]) for name in ("pin", "released"))
    return BackupNotes(pin, released, tuple(Annotation(**note) for note in value["notes"]))
