# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Implements the ``ledger`` module's ``next_phase`` option, which is public but no longer used by any role."""

from __future__ import annotations

import time
import typing as t

from .._store.store import ClusterStore
from . import drill_files, drill_record, time_to_serve


class BegunPhase(t.TypedDict):
    """The equivalent options for the ``drill`` module."""

    id: str
    step: str
    backup: str | None


def begin_next_phase(store: ClusterStore, phase: t.Mapping[str, t.Any]) -> BegunPhase | None:
    """Begin a step only if another is running, so that it can be withdrawn if the next plan differs."""
    record = drill_files.read_drill(store, drill_files.build_file_name(phase["id"]))
    if record is None or not drill_record.find_running_step(record):
        return None
    now = time.time()
    record = drill_record.begin_step(record, phase["step"], now)
    if phase.get("run"):
        record = time_to_serve.record_run_time(record, phase["run"], now)
    drill_files.write_drill(store, record)
    return BegunPhase(id=phase["id"], step=phase["step"], backup=(record.get("backup") or {}).get("id"))
