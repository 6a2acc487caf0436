#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_table
short_description: (Private) Build the backup table
version_added: 0.2.0
description:
  - Lists each backup in a store, the DR nodes that should be able to decrypt it, and the reason it is retained.
    The module returns the store's records without locking it, and the controller builds the table.
  - This module is private to the collection. Its options and its result can change at any time. Use
    M(kmsops.fortanix_dsm.backup_info) in your own playbooks.
options:
  cluster_id:
    description: List only the backups of this cluster. By default, all clusters in the store are listed.
  dr_nodes:
    description: The inventory's DR nodes, each with its Kubernetes node name if that differs.
    type: dict
    default: {}
  serials:
    description: The C(dsm_serial) values of these DR nodes. A node without one is identified by the store's records.
    type: dict
    default: {}
  keep:
    description: As for M(kmsops.fortanix_dsm.backup_prune).
    type: int
    required: true
  max_copies:
    description: As for M(kmsops.fortanix_dsm.backup_prune).
    type: int
  max_age:
    description: As for M(kmsops.fortanix_dsm.backup_prune).
    type: float
  keep_within:
    description: As for M(kmsops.fortanix_dsm.backup_prune).
    type: float
    default: 0
  keep_history:
    description: As for M(kmsops.fortanix_dsm.backup_prune).
    type: dict
    default: {}
  failed_grace:
    description: As for M(kmsops.fortanix_dsm.backup_prune).
    type: float
    default: 604800
  fresh_within:
    description: As for M(kmsops.fortanix_dsm.backup_prune).
    type: float
    default: 259200
  rotated_at:
    description: As for M(kmsops.fortanix_dsm.backup_prune).
    type: str
    default: ''
  unclear:
    description: Errors for durations and times that could not be parsed. The action plugin sets this and omits them.
    type: list
    elements: dict
    default: []
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.store_group
  - kmsops.fortanix_dsm.store
  - kmsops.fortanix_dsm.store.cluster
  - kmsops.fortanix_dsm.store.parts
attributes:
  check_mode:
    details: This module is read-only.
  diff_mode:
    support: none
    details: This module makes no changes.
seealso:
  - module: kmsops.fortanix_dsm.backup_info
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

import json
import time
import typing as t

from ..module_utils._base.module import ModuleContext, ModuleOutcome, run_module
from ..module_utils._base.problems import Problem
from ..module_utils._store import packed_catalogue
from ..module_utils._store.backups.backup_listing import ListedBackup, ListedCluster
from ..module_utils._store.backups.backup_status import BackupEntry
from ..module_utils._store.options import ONE_NAME, build_store_spec, read_cluster_options
from ..module_utils._store.retention import expiry_hold, retention_notes, retention_wording
from ..module_utils._store.retention.free_space import DiskSpace
from ..module_utils._store.retention.prune import plan_pruning
from ..module_utils._store.retention.reasons_to_keep import list_reasons_to_keep
from ..module_utils._store.retention.retention_policy import RetentionItem, RetentionPlan, RetentionPolicy
from ..module_utils._store.store import ClusterStore
from ..module_utils._store.store_info import open_stores


def argument_spec() -> dict[str, t.Any]:
    """Return the options of the module."""
    return {
        **build_store_spec("cluster", "parts"),
        "dr_nodes": {"type": "dict", "default": {}},
        "serials": {"type": "dict", "default": {}},
        "keep": {"type": "int", "required": True},
        "max_copies": {"type": "int"},
        "max_age": {"type": "float"},
        "keep_within": {"type": "float", "default": 0},
        "keep_history": {"type": "dict", "default": {}},
        "failed_grace": {"type": "float", "default": 604800},
        "fresh_within": {"type": "float", "default": 259200},
        "rotated_at": {"type": "str", "default": ""},
        "unclear": {"type": "list", "elements": "dict", "default": []},
    }


def read_cluster_backups(store: ClusterStore, policy: RetentionPolicy | None) -> ListedCluster:
    """Return a cluster's backups and their retention plan. This plan does not free space for the next backup."""
    entries = {entry.id: entry for entry in store.entries()}
    now = time.time()
    plan = plan_pruning(store, entries.values(), policy or RetentionPolicy(keep=1), list_reasons_to_keep, DiskSpace())
    record = expiry_hold.read_expiry_record(store)
    if policy:
        record = expiry_hold.judge_expiry(plan, policy, record, now)
        plan, record = expiry_hold.apply_hold(plan, policy, record, DiskSpace(*store.free()))
    cluster_id = store.identity.cluster_id
    problems = retention_notes.explain_hold(record)
    if store.ledger.chain().problems:
        message = f"the event log for {cluster_id} is damaged, so no backup counts as verified"
        problems.insert(0, Problem("LEDGER_BROKEN", message, store.ledger.ways, subject=cluster_id))
    return ListedCluster(
        cluster_id=cluster_id,
        backups=[read_backup(store, entries[item.id], item, plan if policy else None) for item in plan.items],
        catalogue=json.dumps(packed_catalogue.pack_backups(cluster_id, [entries[item.id] for item in plan.items])),
        log=packed_catalogue.shorten_event_log(store.ledger.state().as_dict()),
        history=retention_notes.describe_history(plan, now),
        problems=[problem.as_dict() for problem in problems],
    )


def read_backup(
    store: ClusterStore, entry: BackupEntry, item: RetentionItem, plan: RetentionPlan | None
) -> ListedBackup:
    """Return a backup's record, with the reason to keep it if there is a valid plan."""
    kept_because = ""
    if plan and item.id in plan.going:
        kept_because = "expired, awaiting pruning"
    elif plan:
        kept_because = retention_wording.describe_retention_reasons(plan.reasons[item.id])
    return ListedBackup(
        id=item.id,
        bytes=item.size.bytes,
        digest=entry.manifest.digest if entry.manifest else "",
        fingerprint=entry.manifest.fingerprint if entry.manifest else "",
        verdict=entry.verdict,
        is_truncated=entry.usable and bool(store.check_file_sizes(entry)),
        not_checked=entry.not_checked,
        verification=retention_wording.describe_verification(item),
        kept_because=kept_because,
    )


def read_store_records(context: ModuleContext) -> ModuleOutcome:
    """Return the records as one string, because Ansible takes a long time to process many separate values."""
    params = context.params
    policy = RetentionPolicy(**{name: params[name] for name in RetentionPolicy._fields if name in params})
    if (policy.max_age or 0) <= 0:
        policy = policy._replace(max_age=None)
    # Operators need the IDs in a disaster, so invalid variables only remove the column that depends on them.
    invalid = [*params["unclear"], *({"code": one.code, "message": one.message} for one in policy.problems())]
    stores = open_stores(params["store"], **read_cluster_options(params))
    records = {
        "clusters": [read_cluster_backups(store, None if invalid else policy) for store in stores],
        "invalid": invalid,
        "dr_nodes": params["dr_nodes"],
        "serials": params["serials"],
    }
    holds = {store.identity.cluster_id: expiry_hold.read_expiry_record(store)._asdict() for store in stores}
    return ModuleOutcome(False, records=json.dumps(records), holds=holds)


def main() -> None:
    """Entry point."""
    run_module(argument_spec(), read_store_records, mutually_exclusive=ONE_NAME)


if __name__ == "__main__":
    main()
