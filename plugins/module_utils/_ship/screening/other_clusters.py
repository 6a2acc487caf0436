# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Describes and reports deliveries from clusters other than the one that the run is shipping for."""

from __future__ import annotations

import typing as t

from ..._base.output.formatting import format_count
from ..._base.output.playbook_commands import build_command
from ..._base.problems import UNCHECKED, Problem, Way
from ..._store.backups.backup_time import read_manifest_time
from ..._store.backups.manifest import Manifest
from ..._store.ledger.log_summary import LogSummary
from ..delivery_history import DeliveryHistory
from ..intake import IntakeRun
from ..sources import Source


def read_recorded_cluster(log: LogSummary, fingerprint: str) -> dict[str, t.Any]:
    """Return the last recorded manifest facts for a cluster whose nodes were not queried.

    The DSM version is left empty because the cluster may have been upgraded since.
    """
    facts = {"members": [], "sealed_for": [], **log.last_nodes.get(fingerprint, {})}
    return {**facts, "fingerprint": fingerprint, "version": ""}


def report_other_cluster_backups(
    run: IntakeRun, history: DeliveryHistory, source: Source, filed: t.Sequence[Manifest]
) -> None:
    """Report another cluster's new backups from a source. ``filed`` is ordered oldest first.

    If the latest backup is unexplained, the run fails, because production may have been configured to deliver there.
    """
    last = filed[-1]
    taken = read_manifest_time(last)
    what = (
        f"cluster {last.fingerprint[:16]}, which is not production, has {format_count(len(filed), 'new backup')} from "
        f"{source.label}. The latest is {last.id}, from {taken.text}. It may contain keys that production does not "
        "have."
    )
    mine = run.options["cluster"]["fingerprint"]
    own = [read_manifest_time(manifest) for manifest in history.manifests if manifest.fingerprint == mine]
    is_newest = bool(own) and all(taken.is_newer_than(other) for other in own)
    was_seen_running = taken.earliest <= history.ran_until(last.fingerprint)
    if run.write and is_newest and not was_seen_running:
        take_over = build_command("ship_backups", dsm_accept="SHARED_DIRECTORY", dsm_backup_now="true")
        doubt = f"{what} It is newer than every production backup, and no shipment has seen that cluster running."
        remedy = [
            Way("Check which clusters are running", build_command("cluster_status")),
            Way("If production now delivers there, list that location as production's backup source in the inventory."),
            Way("Once the inventory lists it, override this check once and take a backup", take_over, is_override=True),
        ]
        if not run.passes([Problem("SHARED_DIRECTORY", doubt, remedy, risk=UNCHECKED)]):
            return
    run.notes.append(Problem("FORMER_PRODUCTION_DELIVERS", what))
