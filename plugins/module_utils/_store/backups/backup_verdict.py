# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Judges one stored backup by its files, in a thread of its own if the files are large."""

from __future__ import annotations

import os
import time
import typing as t
from dataclasses import dataclass, field

from ..._base.errors import Unreadable
from ..._base.output import tables
from ..._base.parsers.json_documents import serialise_problems
from ..._base.problems import Problem
from ..archives import archive_check
from .file_check import FileComparison
from .manifest import Manifest

#: Number of backups that are read at once. More would only make a hard disk seek.
READERS = min(4, os.cpu_count() or 1)
#: Hashing releases the interpreter lock. With files smaller than this (bytes), threads would only compete for it.
_LARGE_FILE = 256 << 10


@dataclass
class BackupVerdict:
    """The result for one backup, as documented in the module's ``verdicts``."""

    id: str
    reasons: list[Problem] = field(default_factory=list)
    bytes: int = 0
    files: int = 0
    seconds: float = 0.0
    structure: str = "unknown"
    not_checked: str = ""
    provenance: str = "unknown"
    digest: str = ""
    published_at: str | None = None
    partial: bool = False

    @property
    def verdict(self) -> str:
        return "failed" if self.reasons else "ok"

    def as_dict(self) -> dict[str, t.Any]:
        return dict(vars(self), verdict=self.verdict, reasons=serialise_problems(self.reasons))

    def row(self) -> tables.BackupTableRow:
        cells = (
            "whole" if self.files else "nothing",
            "checksums only" if self.not_checked and not self.reasons else self.verdict,
            "; ".join(reason.message for reason in self.reasons) or self.not_checked,
        )
        return tables.BackupTableRow(self.id, self.bytes, cells, alone=bool(self.reasons))


@dataclass
class Inspection:
    """The reading of one backup's directory. It completes the verdict, and keeps its other findings for the caller."""

    verdict: BackupVerdict
    data: str
    manifest: Manifest
    #: the last verdict's ``not_checked``, which stands if only the sizes are compared
    not_checked_before: str
    extra_files: list[str] = field(default_factory=list)
    remarks: list[str] = field(default_factory=list)

    @property
    def is_worth_a_thread(self) -> bool:
        return not self.verdict.partial and self.manifest.bytes >= _LARGE_FILE * len(self.manifest.files)

    def run(self) -> None:
        started = time.monotonic()
        try:
            self._read_files()
        except (OSError, Unreadable) as error:
            self.verdict.reasons.append(Problem("UNREADABLE", str(error)))
        self.verdict.seconds = round(time.monotonic() - started, 3)

    def _read_files(self) -> None:
        verdict = self.verdict
        comparison = FileComparison(self.data, self.manifest)
        verdict.reasons += comparison.list_damage(sizes_only=verdict.partial)
        verdict.bytes = comparison.bytes_read
        verdict.files = comparison.files_read
        self.extra_files = comparison.extra
        if verdict.reasons:
            return
        if verdict.partial:
            verdict.not_checked = self.not_checked_before
            return
        verdict.structure, verdict.reasons, verdict.not_checked = archive_check.check_published_completeness(
            self.data, [file.path for file in self.manifest.files], self.remarks.append
        )
