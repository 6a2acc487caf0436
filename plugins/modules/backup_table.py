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
    The module does not lock the store.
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
    description: Errors for durations that could not be parsed. The action plugin sets this and omits those durations.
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
- name: Build the backup table
  kmsops.fortanix_dsm.backup_table:
    store: /srv/dsm-store
    keep: 3
    dr_nodes: {oor-dsm1: ''}
"""

RETURN = r"""
table:
  description: A sentence about each cluster and a row for each backup, as lines of text.
  returned: success
  type: list
  elements: str
fields:
  description: The content of RV(summary), as fields for the summary of a run.
  returned: success
  type: dict
holds:
  description: For each cluster, the backups whose deletion the last pruning run postponed, and until when.
  returned: success
  type: dict
newest:
  description: For each cluster, when its newest good backup was taken, in seconds since the epoch. Null if it has none.
  returned: success
  type: dict
summary:
  description: The same as RV(table), with each series of similar older backups collapsed into two rows.
  returned: success
  type: list
  elements: str
"""

import time
import typing as t

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.module import (
    ModuleContext,
    ModuleOutcome,
    run_module,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.summary_fields import SummaryFields
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.facts.backup_requests import check_rotation_time
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.observe.observed_site import (
    build_site_from_store,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.observe.observed_store import (
    list_reasons_to_keep,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._readiness.second_stores import find_newest_time
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._report import retention_notes
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._report.backup_table import (
    ClusterBackups,
    build_backup_listing,
    build_listing_fields,
    format_backup_table,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.document_formats import convert_to_reasons
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.options import (
    ONE_NAME,
    build_store_spec,
    read_cluster_options,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.packed_catalogue import list_backups_for_plans
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention import expiry_hold
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.free_space import DiskSpace
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.prune import plan_pruning
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.retention_policy import (
    RetentionPolicy,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import (
    ClusterStore,
    read_store_identities,
)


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


def select_cluster_stores(root: str, cluster: t.Mapping[str, str]) -> list[ClusterStore]:
    """Return the store of the specified cluster, or the stores of all clusters."""
    if any(cluster.values()):
        return [ClusterStore.require(root, **cluster)]
    return [ClusterStore(root, identity) for identity in read_store_identities(root).values()]


def read_cluster_backups(store: ClusterStore, policy: RetentionPolicy | None) -> ClusterBackups:
    """Return a cluster's backups and their retention plan. This plan does not free space for the next backup."""
    entries = store.entries()
    now = time.time()
    plan = plan_pruning(store, entries, policy or RetentionPolicy(keep=1), list_reasons_to_keep, DiskSpace())
    record = expiry_hold.read_expiry_record(store)
    if policy:
        record = expiry_hold.judge_expiry(plan, policy, record, now)
        plan, record = expiry_hold.apply_hold(plan, policy, record, DiskSpace(*store.free()))
    return ClusterBackups(
        cluster_id=store.identity.cluster_id,
        entries=entries,
        state=store.ledger.state(),
        log_remedy=store.ledger.remedy if store.ledger.chain().problems else "",
        plan=plan,
        truncated={entry.id for entry in entries if entry.usable and store.check_file_sizes(entry)},
        has_policy=policy is not None,
        history=retention_notes.describe_history(plan, now),
        warnings=retention_notes.format_warnings(retention_notes.explain_hold(record)),
    )


def find_newest_good_time(cluster: ClusterBackups) -> float | None:
    """Return when a cluster's newest good backup was taken."""
    backups = list_backups_for_plans(cluster.cluster_id, [entry for entry in cluster.entries if entry.manifest])
    return find_newest_time(build_site_from_store(cluster.state.as_dict(), backups), excluded=cluster.truncated)


def build_backup_table(context: ModuleContext) -> ModuleOutcome:
    """Build the table."""
    params = context.params
    policy = RetentionPolicy(**{name: params[name] for name in RetentionPolicy._fields if name in params})
    if (policy.max_age or 0) <= 0:
        policy = policy._replace(max_age=None)
    unclear = [Problem(reason["code"], reason["message"], "") for reason in params["unclear"]]
    # Operators need the IDs in a disaster, so invalid variables only remove the column that depends on them.
    wrong_time = check_rotation_time(policy.rotated_at)
    wrong = [*unclear, *convert_to_reasons(policy.problems(), ""), *wrong_time]
    remarks = [f"{reason.code}: {reason.message.rstrip('.')}. prune_backups would refuse to run." for reason in wrong]
    if not params["dr_nodes"]:
        remarks.append("The inventory has no DR node that could decrypt a backup.")
    rotated_at = "" if wrong_time else policy.rotated_at
    stores = select_cluster_stores(params["store"], read_cluster_options(params))
    clusters = [read_cluster_backups(store, None if wrong else policy) for store in stores]
    listings = [
        build_backup_listing(cluster, params["dr_nodes"], rotated_at, params["serials"]) for cluster in clusters
    ]
    return ModuleOutcome(
        False,
        table=remarks + format_backup_table(listings, fold=False),
        summary=remarks + format_backup_table(listings, fold=True),
        fields=SummaryFields(warning=remarks).extended(build_listing_fields(listings)).as_result(),
        holds={store.identity.cluster_id: expiry_hold.read_expiry_record(store)._asdict() for store in stores},
        newest={cluster.cluster_id: find_newest_good_time(cluster) for cluster in clusters},
    )


def main() -> None:
    """Entry point."""
    run_module(argument_spec(), build_backup_table, mutually_exclusive=ONE_NAME)


if __name__ == "__main__":
    main()
