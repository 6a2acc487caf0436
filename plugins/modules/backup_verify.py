#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_verify
short_description: Verify the stored backups
version_added: 0.1.0
description:
  - Reads backups completely. Checks the manifest, the existence, size and SHA-256 of each file, and the structure of
    known formats (archives are read to their end mark, Cassandra tables are compared with their own digests and tables
    of contents).
  - Known archives are tar, zip, gzip, bzip2, xz, zstd and lz4. The last two need the programs of these names. A backup
    that cannot be read to its end is shown as not checked, and does not fail.
  - Fails closed. Backups that are unreadable, empty, foreign, invalid or written by a newer release count as failed.
    The module also fails if the store has no stored backup.
  - Unless O(ids) is set, it fails with the overridable reason V(SUSPECT) while the newest backup is suspect (see
    M(kmsops.fortanix_dsm.backup_ship)). Suspect backups do not count for O(max_age) and O(cron_schedule).
  - Each first, changed or failed result is recorded in the event log at once. The others share one event. This is not
    reported as a change.
  - Without O(ids) and O(newest), it also checks each line of the event log, and renews the checkpoint of that log.
  - Each manifest is compared with the event log entry from the publication of the backup. If they differ, the backup is
    reported as C(TAMPERED), even if the checksum of the manifest is correct.
options:
  ids:
    description: IDs of the backups to verify. If empty, all backups are verified, or only the newest with O(newest).
    type: list
    elements: str
    default: []
  newest:
    description: Whether to verify only the newest stored backup.
    type: bool
    default: false
  max_age:
    description:
      - Maximum age of the newest stored backup, in seconds. Not checked by default.
      - It counts from the start of its snapshot, or from its oldest file where that start was not recorded.
    type: float
  cron_schedule:
    description:
      - The schedule of the backup job as in C(config.yaml), in UTC. The newest backup must not be older than the last
        scheduled time that is at least O(grace) seconds ago.
    type: str
  grace:
    description: Time that a backup may take from its scheduled time until it is in the store, in seconds.
    type: float
    default: 3600
  max_lag:
    description:
      - Maximum time that this store may lag behind the other site (M(kmsops.fortanix_dsm.backup_replicate)), in
        seconds.
      - The check fails if the other store was last contacted, or has had a backup that is missing here, for longer than
        this. No limit by default.
    type: float
  min_ratio:
    description: Minimum size of the newest backup, as a fraction of the previous one. Not checked with V(0).
    type: float
    default: 0
  provenance:
    description:
      - V(by_template) requires proof of which cluster the newest backup belongs to, from your own command
        (O(kmsops.fortanix_dsm.backup_ship#module:identify_argv)) or from a restore.
      - By default, the source that it was pulled from is sufficient.
    type: str
    choices: [by_template]
  slice:
    description:
      - Read only some of the backups, each completely. The existence and size of all files are checked in every run.
      - V(auto/7) reads the seventh that was read longest ago, and all unverified backups. V(1/7) to V(7/7) are fixed
        slices that together cover every backup.
      - A backup that is not read keeps its previous result. If that is a failure, it is reported as C(STILL_FAILED).
    type: str
  report_only:
    description: Whether to return the results without failing.
    type: bool
    default: false
extends_documentation_fragment:
  - kmsops.fortanix_dsm.accept
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.store_group
  - kmsops.fortanix_dsm.store
  - kmsops.fortanix_dsm.store.cluster
  - kmsops.fortanix_dsm.store.metrics
  - kmsops.fortanix_dsm.store.parts
  - kmsops.fortanix_dsm.store.run
attributes:
  check_mode:
    details: Reads everything, but does not write to the event log.
  diff_mode:
    support: none
    details: Only the event log changes.
  idempotent:
    support: none
    details: Each run appends its results to the event log. C(changed) is always false.
seealso:
  - module: kmsops.fortanix_dsm.backup_ship
"""

EXAMPLES = r"""
- name: Verify all backups, and check that the newest one is not older than two hours
  kmsops.fortanix_dsm.backup_verify:
    store: /srv/dsm-store
    max_age: 7200

- name: Verify the backup that a drill will use
  kmsops.fortanix_dsm.backup_verify:
    store: /srv/dsm-store
    ids: ["{{ backup_id }}"]
"""

RETURN = r"""
cluster_id:
  description: Name of the cluster in the store.
  returned: success
  type: str
verdicts:
  description: One item for each checked backup. If the module fails, the list is in C(details.verdicts).
  returned: success
  type: list
  elements: dict
  contains:
    id:
      description: ID of the backup.
      type: str
    verdict:
      description: V(ok) or V(failed).
      type: str
    reasons:
      description: All problems of the backup.
      type: list
      elements: dict
    bytes:
      description: Number of bytes that were read.
      type: int
    seconds:
      description: Duration of the verification.
      type: float
    structure:
      description:
        - Structure that was checked, V(archive), V(snapshot), V(archive+snapshot) or V(unknown).
        - It is V(unknown) if a part of the backup could not be read to its end.
      type: str
    not_checked:
      description:
        - Why it is not known whether the backup is complete, such as an unknown or encrypted format. Otherwise empty.
        - Such a backup matches its checksums, has the verdict V(ok), and can be restored.
      type: str
      version_added: 0.3.0
    provenance:
      description: How it is known which cluster the backup belongs to, V(by_source), V(by_template) or
        V(proved_by_restore).
      type: str
    partial:
      description: Whether only the existence and size of its files were checked, because of O(slice).
      type: bool
    files:
      description: Number of files that were read.
      type: int
headline:
  description: Private. The first sentence of RV(summary).
  returned: success
  type: str
  version_added: 0.6.0
summary:
  description: The result in one sentence.
  returned: success
  type: str
  sample: All 14 backups are intact, the newest is 52 minutes old.
table:
  description: The results as lines of text. Consecutive backups with the same result share a line.
  returned: success
  type: list
  elements: str
turn:
  description: The slice that was read. With V(auto/7), runs count from 1 to 7.
  returned: success
  type: int
reasons:
  description: Problems of the store as a whole, only with O(report_only=true).
  returned: success
  type: list
  elements: dict
sites:
  description: See RV(kmsops.fortanix_dsm.backup_info#module:sites).
  returned: success
  type: list
  elements: dict
accepted:
  description: Reasons that were overridden with O(accept).
  returned: success
  type: list
  elements: dict
notes:
  description:
    - Backups that were pruned before they could be read. They have no result.
    - Anomalies of good backups, for example additional bytes after the compressed data.
  returned: success
  type: list
  elements: str
  sample: ["00000007-20261122T005300Z was pruned before it could be read."]
"""

import re
import typing as t

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Refused
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.module import (
    ModuleContext,
    ModuleOutcome,
    build_accept_spec,
    run_module,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.cron import (
    CronError,
    parse_cron_schedule,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.reasons import Reasons
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.observe.observed_store import (
    list_reasons_to_keep,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.verify import (
    Verification,
    VerifyOptions,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.metrics import (
    require_metrics_path,
    write_store_metrics,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.options import (
    ONE_NAME,
    build_store_spec,
    open_chosen_store,
)


def argument_spec() -> dict[str, t.Any]:
    """Return the options of the module."""
    return {
        **build_store_spec("cluster", "parts", "metrics", "run"),
        "ids": {"type": "list", "elements": "str", "default": []},
        "newest": {"type": "bool", "default": False},
        "max_age": {"type": "float"},
        "cron_schedule": {"type": "str"},
        "grace": {"type": "float", "default": 3600},
        "max_lag": {"type": "float"},
        "min_ratio": {"type": "float", "default": 0},
        "provenance": {"type": "str", "choices": ["by_template"]},
        "slice": {"type": "str"},
        "report_only": {"type": "bool", "default": False},
        **build_accept_spec(),
    }


def build_verification_request(params: dict[str, t.Any]) -> VerifyOptions:
    """Build the request. Raises :class:`Refused` with all invalid options."""
    reasons = Reasons()
    match = re.fullmatch(r"(?:auto|0*([1-9][0-9]{0,3}))/([0-9]{1,4})", params["slice"] or "1/1")
    turn, turns = (int(match[1] or 0), int(match[2])) if match else (0, 0)
    if turns < max(turn, 1):
        reasons.add("BAD_SLICE", f"slice is {params['slice']!r}.", "Use 3/7 for the third of seven slices, or auto/7.")
    schedule = None
    try:
        schedule = parse_cron_schedule(params["cron_schedule"]) if params["cron_schedule"] else None
    except CronError as error:
        reasons.add("BAD_SCHEDULE", f"cron_schedule: {error}.", "Copy cron_schedule from config.yaml.")
    for name in ("max_age", "max_lag", "grace", "min_ratio"):
        if params[name] is not None and not 0 <= params[name] < float("inf"):
            reasons.add("BAD_NUMBER", f"{name} is {params[name]:g}: it cannot be negative.", f"Correct {name}.")
    if reasons:
        raise Refused("Invalid verification options.", reasons[0].code, "Correct the options.", reasons=reasons)
    same = {name: params[name] for name in VerifyOptions._fields if name in params}
    return VerifyOptions(turn=turn, turns=turns, schedule=schedule, **same)


def run_verification(context: ModuleContext) -> ModuleOutcome:
    """Verify the chosen backups."""
    params = context.params
    request = build_verification_request(params)
    require_metrics_path(params["metrics"])
    store = open_chosen_store(params)
    run = Verification(store, request, not context.check_mode)
    run.run()
    if params["metrics"] and not context.check_mode:
        write_store_metrics(store, params["metrics"], list_reasons_to_keep)
    return ModuleOutcome(
        False, cluster_id=store.identity.cluster_id, **run.results(params["accept"], params["report_only"])
    )


def main() -> None:
    """Entry point."""
    run_module(
        argument_spec(),
        run_verification,
        mutually_exclusive=[*ONE_NAME, ("ids", "newest"), ("newest", "slice"), ("ids", "slice")],
    )


if __name__ == "__main__":
    main()
