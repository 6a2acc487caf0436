# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The steps from an empty host to a restored cluster, shared by failovers and rehearsals. No side effects."""

from __future__ import annotations

from ..facts.backup_choice import choose_best_backup, choose_doubtful_backup, has_another_backup
from ..facts.goal_facts import is_said_not_to_decrypt, is_said_to_be_restored
from ..plan_types import Goal, Step
from ..rules.setup_rules import refuse_unproved_keys
from ..site import CANARY, RECOVERY, REHEARSAL, Backup, Cluster, Purpose, Site
from ..steps.host_steps import RESET
from ..steps.recovery_steps import AWAIT_START, CHECK_KEYS, RESTORE
from ..steps.store_steps import VERIFY


def choose_backup_to_restore(goal: Goal, purpose: Purpose | None, site: Site) -> Backup | None:
    """Return the backup to restore. If no backup is expected to decrypt, a recovery falls back on one that might."""
    node = site.nodes[goal.host]
    backup = choose_best_backup(site, node, goal.choice, goal.max_tries)
    if backup or purpose == REHEARSAL:
        return backup
    return choose_doubtful_backup(site, node, goal.choice)


def plan_backup_verification(goal: Goal, purpose: Purpose | None, site: Site) -> Step | None:
    """Return the step that verifies the chosen backup, if needed.

    If there is no usable backup, return a restore step, so that its rules can explain the refusal.
    """
    backup = choose_backup_to_restore(goal, purpose, site)
    if not backup:
        return Step(RESTORE, goal.host)
    # If the store cannot record a verification result, the restore itself will detect any damage.
    if backup.is_unread and site.can_record:
        return Step(VERIFY, backup=backup.number)
    return None


def plan_restore_step(goal: Goal, cluster: Cluster, site: Site) -> Step | None:
    """Return the next step in restoring a backup and checking its keys, or None when both are done.

    The API is ignored before the restore, because a new cluster has neither production's certificate nor its apps.
    """
    if cluster.restored:
        return plan_wait_for_start(goal, cluster, site) or _plan_key_check(goal, cluster, site)
    if is_said_to_be_restored(goal, cluster):
        return plan_wait_for_start(goal, cluster, site)
    has_begun_another = bool(cluster.restoring) and has_another_backup(cluster, goal.choice, site)
    if is_said_not_to_decrypt(goal, cluster):
        return _plan_wipe_after_failed_decryption(goal, cluster, site)
    if cluster.has_failed or has_begun_another:
        return Step(RESET, goal.host, cluster=cluster.name)
    if cluster.restoring:
        backup = site.find_backup_with(cluster.restoring)
    elif step := plan_backup_verification(goal, cluster.purpose, site):
        return step
    else:
        backup = choose_backup_to_restore(goal, cluster.purpose, site)
    return Step(RESTORE, goal.host, backup=backup.number if backup else None)


def _plan_wipe_after_failed_decryption(goal: Goal, cluster: Cluster, site: Site) -> Step:
    """Return the step that wipes a cluster after the operator has confirmed that its backup did not decrypt.

    If the store cannot record that failure, the step names the backup, so that this run does not restore it again.
    """
    step = Step(RESET, goal.host, cluster=cluster.name)
    backup = site.find_backup_with(cluster.restoring)
    if backup and not site.can_record:
        return step._replace(backup=backup.number)
    return step


def plan_wait_for_start(goal: Goal, cluster: Cluster, site: Site) -> Step | None:
    """Return the step that waits for a quorum.

    If the cluster has a quorum but this host is not up, the run waits once.
    """
    host_is_behind = bool(cluster.purpose) and site.nodes[goal.host].name not in cluster.up
    if not cluster.has_quorum or (host_is_behind and not goal.did(AWAIT_START)):
        return Step(AWAIT_START, goal.host, cluster=cluster.name)
    return None


def _plan_key_check(goal: Goal, cluster: Cluster, site: Site) -> Step | None:
    """Return the canary check step, unless the check has passed.

    If the check cannot pass, an operator may override it for a recovery.
    """
    cannot_pass = CANARY in site.unset or goal.did(CHECK_KEYS, since=(RESTORE,))
    is_vouched_for = cluster.purpose == RECOVERY and refuse_unproved_keys(goal, goal.host, site).is_accepted(
        goal.accept
    )
    if cluster.keys_proved or (cannot_pass and is_vouched_for):
        return None
    return Step(CHECK_KEYS, goal.host)
