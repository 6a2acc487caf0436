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
  - "Reads each backup in full. Checks the manifest, and the existence, size and SHA-256 of each file. For known
    formats, it also checks the structure: archives are read to their end marker, and Cassandra tables are compared with
    their own digests, tables of contents and C(manifest.json)."
  - The supported archive formats are tar, zip, gzip, bzip2, xz, zstd and lz4. The last two require the programs of the
    same names. If a backup's structure cannot be read to the end, the backup is reported as not checked rather than
    failed.
  - The module fails closed. A backup counts as failed if it is unreadable, empty or invalid, belongs to another
    cluster, or was written by a newer release. The module also fails if the store contains no backups.
  - If a backup's directory contains a file that is not in the manifest, the module fails with V(EXTRA_FILE), which can
    be overridden. The file does not affect the backup's verdict, because it is never restored or replicated.
  - If the newest backup is suspect (see M(kmsops.fortanix_dsm.backup_ship)) and O(ids) is not set, the module fails
    with V(SUSPECT), which can be overridden. Suspect backups do not satisfy O(max_age) or O(cron_schedule).
  - A backup's first result, a changed result and a failure are each recorded in the event log immediately. All other
    results share one event. Recording results is not reported as a change.
  - If neither O(ids) nor O(newest) is set, the module also checks every line of the event log and renews the log's
    checkpoint.
  - Each manifest is compared with the event that was logged when the backup was stored. If they differ, the backup is
    reported as C(TAMPERED), even if the manifest's checksum is correct.
  - If a backup in O(ids) has a missing or damaged manifest, and its files match the digest in the event log, the
    manifest is rebuilt from that log.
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
      - The age is measured from the start of the snapshot or, if that was not recorded, from the backup's oldest file.
    type: float
  cron_schedule:
    description:
      - The backup schedule as in C(config.yaml), in UTC. The newest backup must not be older than the last scheduled
        time that is at least O(grace) seconds in the past.
    type: str
  grace:
    description: Time allowed for a backup to reach the store after its scheduled time, in seconds.
    type: float
    default: 3600
  max_lag:
    description:
      - Maximum time that this store may lag behind the other site (M(kmsops.fortanix_dsm.backup_replicate)), in
        seconds.
      - The check fails if the other store has not been contacted for this long, or if one of its backups has been
        missing here for this long. There is no limit by default.
    type: float
  min_ratio:
    description: >-
      Minimum size of the newest backup, as a fraction of the previous backup's size. V(0) disables the check.
    type: float
    default: 0
  provenance:
    description:
      - V(by_template) requires proof of which cluster the newest backup belongs to, from your own command
        (O(kmsops.fortanix_dsm.backup_ship#module:identify_argv)) or from a restore.
      - By default, the backup's source is sufficient evidence.
    type: str
    choices: [by_template]
  slice:
    description:
      - Read only a subset of the backups in full. The existence and size of all files are still checked in every run.
      - V(auto/7) reads all unverified backups and the least recently read seventh of the backups. V(1/7) to V(7/7) are
        fixed slices that together cover every backup.
      - A backup that is not read keeps its previous result. A previous failure is reported as C(STILL_FAILED).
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
    details: Only the event log and rebuilt manifests change.
  idempotent:
    support: none
    details: Each run appends its results to the event log. C(changed) is true only if a manifest is rebuilt.
seealso:
  - module: kmsops.fortanix_dsm.backup_ship
"""

EXAMPLES = r"""
- name: Verify all backups, and check that the newest one is not older than two hours
  kmsops.fortanix_dsm.backup_verify:
    store: /srv/dsm-store
    max_age: 7200

- name: Verify the backup that a rehearsal will use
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
      description: All problems found with the backup.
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
        - It is V(unknown) if part of the backup could not be read to the end.
      type: str
    not_checked:
      description:
        - The reason why the backup could not be checked for completeness, such as an unknown or encrypted format.
          Otherwise empty.
        - Such a backup matches its checksums, has the verdict V(ok), and can be restored.
      type: str
      version_added: 0.3.0
    provenance:
      description: >-
        The evidence for which cluster the backup belongs to (V(by_source), V(by_template) or V(proved_by_restore)).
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
  description: The slice that was read. With V(auto/7), successive runs are numbered from 1 to 7.
  returned: success
  type: int
reasons:
  description: Problems that affect the whole store. Reported here only with O(report_only=true).
  returned: success
  type: list
  elements: dict
sites:
  description: See RV(kmsops.fortanix_dsm.backup_info#module:sites).
  returned: success
  type: list
  elements: dict
accepted:
  description: Refusals that were overridden with O(accept).
  returned: success
  type: list
  elements: dict
notes:
  description:
    - Backups that were pruned before they could be read. They have no result.
    - Anomalies in good backups, such as trailing bytes after the compressed data.
  returned: success
  type: list
  elements: str
  sample: ["00000007-20261122T005300Z was pruned before it could be read."]
"""

import re
import typing as t

from ..module_utils._base.errors import Refused
from ..module_utils._base.module import ModuleContext, ModuleOutcome, build_accept_spec, run_module
from ..module_utils._base.parsers.cron import CronError, parse_cron_schedule
from ..module_utils._base.problems import Problems
from ..module_utils._store.backups.verify import Verification, VerifyOptions
from ..module_utils._store.metrics import require_metrics_path, write_store_metrics
from ..module_utils._store.options import ONE_NAME, build_store_spec, open_chosen_store
from ..module_utils._store.retention.reasons_to_keep import list_reasons_to_keep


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
    reasons = Problems()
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
        run.has_rebuilt, cluster_id=store.identity.cluster_id, **run.results(params["accept"], params["report_only"])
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
