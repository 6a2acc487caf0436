# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reports new deliveries at the ``skipped_sources``, in case DSM has been configured to deliver there again."""

from __future__ import annotations

import contextlib

from ..._base.errors import DsmError
from ..._base.output.playbook_commands import build_command
from ..._base.problems import UNCHECKED, Problem, Way
from ..._store.backups.backup_time import read_manifest_time
from .. import arguments
from ..deliveries import DeliveryCollector
from ..delivery_history import DeliveryHistory
from ..intake import IntakeRun

_SAVE = Way("To keep them as backups of the former production cluster", build_command("save_former_production"))
_REMEDY = (
    Way("Check which clusters are running", build_command("cluster_status")),
    _SAVE,
    Way(
        "Only if this cluster now delivers there, take over that location",
        build_command("ship_backups", dsm_accept="SHARED_DIRECTORY"),
        is_override=True,
    ),
)


def report_skipped_sources(run: IntakeRun, history: DeliveryHistory, arrivals: DeliveryCollector) -> None:
    """Report unshipped deliveries at skipped sources. The run fails if they are newer than this cluster's backups."""
    if not run.options["skipped_sources"]:
        return
    own = [manifest for manifest in history.manifests if manifest.fingerprint == run.options["cluster"]["fingerprint"]]
    times = [read_manifest_time(manifest).latest for manifest in own]
    times += [arrivals.written(delivery).latest for found in arrivals.listed.values() for delivery in found]
    timeout = min(run.options["connect_timeout"], arguments.FORMER_SITE_TIMEOUT)
    options = {**run.options, "sources": run.options["skipped_sources"], "connect_timeout": timeout}
    for source in arguments.build_sources(options):
        with contextlib.suppress(DsmError), contextlib.closing(source.link):
            found = [delivery for delivery in source.deliveries() if not delivery.reasons]
            history.look_up({delivery.name for delivery in found})
            new = [
                delivery
                for delivery in found
                if delivery.key not in history.complete and not history.find_backup_of_remains(delivery)
            ]
            if not new:
                continue
            last = arrivals.written(new[-1])
            what = (
                f"{source.label} is skipped because only another cluster has delivered there. It has {len(new)} "
                f"deliveries that are not in the store, the latest from {last.text}."
            )
            is_newest = last.latest > max(times, default=0) and not run.options["snapshot_started"]
            if not is_newest or run.passes([Problem("SOURCE_SKIPPED", what, _REMEDY, risk=UNCHECKED)]):
                run.notes.append(Problem("SOURCE_SKIPPED", what, _SAVE))
