#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_prune
short_description: Delete expired backups
version_added: 0.1.0
description:
  - This is the only module that deletes backups from the backup store. It first computes a plan that shows whether each
    backup will be deleted or kept, and why.
  - The module never deletes the O(keep) newest verified copies, the O(keep) newest copies that have not been verified
    yet, copies that are pinned (M(kmsops.fortanix_dsm.backup_pin)) or being read, or the newest copy that each DR node
    can decrypt. It also keeps every golden backup of a DR node until that backup is released, even if it has failed
    verification.
  - The backups that a recovery would try first, for each machine and DSM version, are kept until they are released. So
    are the backups of a cluster that was never approved as production.
  - The same applies to the newest backup of each former production cluster, unless a later production cluster was
    restored from that backup.
  - The newest backup that has been proved by a rehearsal or a recovery is never deleted.
  - Suspect backups (see M(kmsops.fortanix_dsm.backup_ship)) do not count as copies.
  - Backups with identical content count as one backup, which has the age of its first copy. Names and later file times
    are ignored. A pin or golden mark on any of the copies applies.
  - Only verified copies count towards retention. Copies are ordered by the time at which they were taken, and the most
    recent arrival is always kept. A backup's age runs from when it was superseded to when the newest verified copy was
    taken, so backups stop ageing if no new copies are verified. If the store's clock and the source's clock differ, the
    lower age is used.
  - If there is not enough free space for the next backup, failed, duplicate and suspect backups are deleted regardless
    of age. If that would not free enough space, the module deletes only the expired backups and fails with
    V(STORE_FULL). With V(STORE_FULL) in O(accept), it also deletes as many good backups as necessary, oldest first,
    and the thinned history last.
  - The manifest is renamed before the data is deleted. After an interruption, the next run finishes deleting any partly
    deleted backups. It returns the intact backups to the store and evaluates them again. Deletion does not require free
    space.
  - Before deleting anything, the module reads the copies that the plan relies on in full. It also does this in check
    mode.
  - A copy with a missing file, a damaged file or a disk error no longer counts as verified. The module fails and
    reports the copy's ID. The copy is kept until M(kmsops.fortanix_dsm.backup_verify) has recorded its state, even if
    space is needed.
  - If verification finds damage in a copy that was to be kept, the run stops deleting backups.
  - The module also deletes unfinished transfers and repairs that have not changed for O(incoming_grace), and damaged
    copies left over from an interrupted repair.
options:
  keep:
    description: Number of newest verified copies that are always kept. V(0) is refused.
    type: int
    required: true
  max_copies:
    description: Delete a backup once this many newer verified backups exist. Unlimited by default.
    type: int
  max_age:
    description: Delete backups older than this age, which needs a unit, as in V(30d). No age limit by default.
    type: float
  keep_within:
    description:
      - O(max_copies) does not delete backups that are younger than this age, which needs a unit, as in V(2d). This
        prevents anyone with upload access from flooding the store to push out recent backups.
    type: float
    default: 0
  keep_history:
    description:
      - Number of C(daily), C(weekly) and C(monthly) backups to keep after they have expired. This option never causes a
        deletion.
      - For each cluster, the first verified backup to arrive in a day, week or month (UTC) represents that period.
        Failed and suspect backups are never chosen. Periods without a backup are not counted.
      - These backups are the last to be deleted when V(STORE_FULL) is overridden, starting with the daily backups.
    type: dict
    default: {}
    version_added: 0.4.0
  failed_grace:
    description: How long to keep a copy that has failed verification, so that it can be repaired, in seconds.
    type: float
    default: 604800
  fresh_within:
    description: Suspend age-based deletion while the newest verified backup is older than this, in seconds.
    type: float
    default: 259200
  need:
    description:
      - Free space required for the next backup, in bytes. Defaults to the size of the newest backup plus O(headroom).
        If a larger backup did not fit, it defaults to the size that M(kmsops.fortanix_dsm.backup_ship) requested. With
        V(0), backups are not deleted to free space.
    type: int
  headroom:
    description: Expected growth of the next backup, as a fraction of the newest backup's size.
    type: float
    default: 0.1
  incoming_grace:
    description: Delete unfinished transfers and repairs that have not changed for this long, in seconds.
    type: float
    default: 604800
  rotated_at:
    description:
      - When the cluster master key was last rotated, including a time zone. A DR node that was prepared before the
        rotation can decrypt only pre-rotation backups, so the newest pre-rotation backup is kept.
    type: str
    default: ''
    version_added: 0.2.0
  hold_large_expiry:
    description: Private. Set by the C(backup_prune) role to postpone an unusually large expiry for 30 days.
    type: bool
    default: false
  production:
    description: Private. The cluster as observed by the C(prune_backups) playbook, which may reveal an upgrade.
    type: dict
    default: {}
extends_documentation_fragment:
  - kmsops.fortanix_dsm.accept
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.store_group
  - kmsops.fortanix_dsm.store
  - kmsops.fortanix_dsm.store.cluster
  - kmsops.fortanix_dsm.store.metrics
  - kmsops.fortanix_dsm.store.parts
  - kmsops.fortanix_dsm.store.lock
  - kmsops.fortanix_dsm.store.run
attributes:
  check_mode:
    details: Returns the plan without deleting anything.
seealso:
  - module: kmsops.fortanix_dsm.backup_info
  - module: kmsops.fortanix_dsm.backup_pin
  - module: kmsops.fortanix_dsm.backup_verify
"""

EXAMPLES = r"""
- name: Keep the 48 newest backups and one a month for a year, and always the seven newest verified copies
  kmsops.fortanix_dsm.backup_prune:
    store: /srv/dsm-store
    keep: 7
    max_copies: 48
    keep_history: {monthly: 12}

- name: Show which backups would be deleted
  kmsops.fortanix_dsm.backup_prune:
    store: /srv/dsm-store
    keep: 7
    max_copies: 30
  check_mode: true
  register: plan
"""

RETURN = r"""
cluster_id:
  description: Name of the cluster in the store.
  returned: success
  type: str
plan:
  description: One item for each backup, oldest first. If the module fails, the list is in C(details.plan).
  returned: success
  type: list
  elements: dict
  contains:
    id:
      description: ID of the backup.
      type: str
    remove:
      description: Whether the backup is deleted.
      type: bool
    verdict:
      description: V(ok), V(failed), V(unverified) or V(suspect).
      type: str
    bytes:
      description: Size of the backup.
      type: int
    age:
      description: Age of the backup under the retention policy, in seconds.
      type: int
    reasons:
      description: All reasons for the decision, each with a code and a message.
      type: list
      elements: dict
removed:
  description: IDs of backups that were deleted (in check mode, would be deleted).
  returned: success
  type: list
  elements: str
cleared:
  description:
    - IDs of unfinished transfers that were deleted, and of backups whose interrupted deletion was completed.
    - An unfinished repair is listed as C(repair/) followed by the ID. A damaged copy left over from a repair is listed
      as the ID followed by C(/bad).
  returned: success
  type: list
  elements: str
freed:
  description: Freed space in bytes.
  returned: success
  type: int
verified:
  description: Number of verified copies before the run.
  returned: success
  type: int
verified_after:
  description: Number of verified copies after the run.
  returned: success
  type: int
frozen:
  description: Why age-based deletion is suspended. Empty if it is not.
  returned: success
  type: str
missing_inodes:
  description: Number of additional inodes required for the next backup.
  returned: success
  type: int
missing:
  description: Number of additional bytes required for the next backup.
  returned: success
  type: int
next_expiry:
  description: >-
    When the next copy will expire by age, assuming that new backups keep arriving (UTC). Null if no copy will expire.
  returned: success
  type: str
notes:
  description: Additional information, for example that two backups are identical.
  returned: success
  type: list
  elements: str
accepted:
  description: Refusals that were overridden with O(accept).
  returned: success
  type: list
  elements: dict
cautions:
  description: Private. Warnings for the C(backup_prune) role to display.
  returned: success
  type: list
  elements: dict
summary:
  description: The result in one sentence.
  returned: success
  type: str
table:
  description:
    - The plan as lines of text.
    - Consecutive backups that are deleted or kept for the same reasons share a line.
  returned: success
  type: list
  elements: str
"""

import functools
import typing as t

from ..module_utils._base.errors import Refused
from ..module_utils._base.module import ModuleContext, ModuleOutcome, build_accept_spec, run_module
from ..module_utils._base.output.formatting import format_count
from ..module_utils._base.parsers.entered_times import check_rotation_time
from ..module_utils._store import metrics
from ..module_utils._store.document_formats import attach_fix
from ..module_utils._store.ledger.upgrades import record_upgrade
from ..module_utils._store.options import ONE_NAME, build_store_spec, open_chosen_store
from ..module_utils._store.retention import retention_notes
from ..module_utils._store.retention.prune import PruneRun
from ..module_utils._store.retention.reasons_to_keep import list_reasons_to_keep
from ..module_utils._store.retention.retention_policy import RetentionPolicy


def argument_spec() -> dict[str, t.Any]:
    """Return the options of the module."""
    return {
        **build_store_spec("cluster", "parts", "metrics", "lock", "run"),
        "keep": {"type": "int", "required": True},
        "max_copies": {"type": "int"},
        "max_age": {"type": "float"},
        "keep_within": {"type": "float", "default": 0},
        "keep_history": {"type": "dict", "default": {}},
        "failed_grace": {"type": "float", "default": 604800},
        "fresh_within": {"type": "float", "default": 259200},
        "need": {"type": "int"},
        "headroom": {"type": "float", "default": 0.1},
        "incoming_grace": {"type": "float", "default": 604800},
        "rotated_at": {"type": "str", "default": ""},
        "hold_large_expiry": {"type": "bool", "default": False},
        "production": {"type": "dict", "default": {}},
        **build_accept_spec(),
    }


def prune_backups(context: ModuleContext) -> ModuleOutcome:
    """Remove the backups that the retention policy does not keep."""
    params = context.params
    policy = RetentionPolicy(**{name: params[name] for name in RetentionPolicy._fields if name in params})
    remedy = (
        "Correct the value. keep is the number of verified copies that are always kept: use at least 1, preferably 3."
    )
    wrong = attach_fix(policy.problems(), remedy) + check_rotation_time(policy.rotated_at)
    if wrong:
        raise Refused("The retention policy was refused. No backups were deleted.", wrong[0].code, reasons=wrong)
    metrics.require_metrics_path(params["metrics"])
    store = open_chosen_store(params)
    reasons_to_keep = functools.partial(list_reasons_to_keep, production=params["production"])
    run = PruneRun(store, policy, reasons_to_keep, params["run_id"], not context.check_mode)
    results = run.run(params["accept"], hold_large_expiry=params["hold_large_expiry"], if_locked=params["if_locked"])
    if not context.check_mode:
        record_upgrade(store, params["production"], params["run_id"])
        with run.guarded("the metrics"):
            metrics.record_retention_policy(store, run.policy)
            if params["metrics"]:
                metrics.write_store_metrics(store, params["metrics"], list_reasons_to_keep)
    deleted = len(results["removed"])
    codes = {failure.code for failure in run.failures}
    if codes:
        message = f"Pruning is incomplete ({deleted} deleted, {len(run.failures)} failed)."
        error = Refused(
            message, codes.pop() if len(codes) == 1 else "PRUNE_INCOMPLETE", reasons=run.failures, **results
        )
        error.accepted = params["accept"]
        error.changed = any(run.before.values())
        raise error
    summary = f"{'Would delete' if context.check_mode else 'Deleted'} {deleted} of {len(results['plan'])} backups."
    if not deleted:
        checked = format_count(len(results["plan"]), "backup")
        summary = f"Checked {checked} and {'would delete' if context.check_mode else 'deleted'} none."
    if run.plan.in_the_way:
        summary += (
            f" The override covers {len(run.plan.in_the_way)} of them and makes room for one backup. Shipping or "
            "replication can then be rerun."
        )
    if run.postponed:
        summary += f" Postponed until the next run because another job is reading them: {', '.join(run.postponed)}."
    if run.unheld_for_room:
        summary += (
            f" Many backups expired at once, and deleting {run.unheld_for_room} of them cannot be delayed because "
            "the store needs the space."
        )
    doubts = retention_notes.explain_hold(run.expiry)
    results.update(
        summary=summary, cautions=[doubt.as_dict() for doubt in doubts], cluster_id=store.identity.cluster_id
    )
    return ModuleOutcome(any(run.before.values()), run.before, {name: [] for name in run.before}, **results)


def main() -> None:
    """Entry point."""
    run_module(argument_spec(), prune_backups, mutually_exclusive=ONE_NAME)


if __name__ == "__main__":
    main()
