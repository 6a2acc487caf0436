# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Steps that create a cluster on a DR node and restore a backup into it. No side effects."""

from __future__ import annotations

from ....module_utils._base.output.playbook_commands import build_rerun
from ....module_utils._base.problems import Way
from ..plan_types import ObservationScope, Refusal, Step, StepKind
from ..rules import host_rules, newer_data, recovery_rules, remedies, setup_rules, store_rules
from ..site import CONFIG, NONE, PLANNED_CLUSTER, SERVING, Cluster, Site
from .common import CHECK_DISK, build_no_progress_refusal, update_site_backups, update_site_cluster, update_site_node


def _predict_creation(step: Step, site: Site) -> Site:
    node = site.nodes[step.host]
    alone = frozenset({node.name})
    cluster = Cluster(PLANNED_CLUSTER, members=alone, up=alone, release=node.release, purpose=step.purpose, is_own=True)
    return update_site_cluster(update_site_node(site, node._replace(cluster=PLANNED_CLUSTER)), cluster)


CREATE = StepKind(
    name="create",
    summary="create a cluster on {host} for a {purpose}",
    rules=(
        host_rules.has_the_expected_hostname,
        host_rules.can_be_spared_for_a_rehearsal,
        recovery_rules.no_cluster_lists_it,
        setup_rules.canary_can_be_written,
        setup_rules.config_fits,
        host_rules.can_be_spared_for_a_test,
        setup_rules.own_cluster_will_be_understood,
    ),
    needs=(CONFIG,),
    observe_before=ObservationScope.NOTHING,
    effect=_predict_creation,
    changes_backups=False,
    no_progress=build_no_progress_refusal(
        "{subject} should have a cluster to restore into",
        but="it does not report one",
        remedy="check dsm_kubeconfig for {subject}",
    ),
)


def _predict_start(step: Step, site: Site) -> Site:
    cluster = site.clusters[step.cluster]
    up = cluster.up | {site.nodes[step.host].name}
    return update_site_cluster(site, cluster._replace(state=SERVING, why="", missing=NONE, up=up))


def _refuse_failed_start(step: Step, site: Site) -> Refusal:
    seen = site.clusters[step.cluster].why
    why = f"DSM on {step.host} should have started within dsm_start_timeout, but {seen}. Nothing was wiped"
    again = Way("once DSM has started, rerun the playbook", build_rerun())
    return Refusal("NOT_SERVING", step.host, why, [remedies.check_pods(step.host), again, remedies.GIVE_UP], step=step)


AWAIT_START = StepKind(
    name="await_start",
    summary="wait until DSM has started on {host}",
    rules=(recovery_rules.can_start,),
    needs=(),
    observe_before=ObservationScope.NOTHING,
    effect=_predict_start,
    changes_backups=False,
    no_progress=_refuse_failed_start,
)


def _predict_restore(step: Step, site: Site) -> Site:
    cluster = site.cluster_on(step.host)
    backup = site.find_numbered_backup(step.backup)
    if not cluster or not backup:
        return site
    restored = cluster._replace(
        state=SERVING,
        why="",
        certificate_problem="",
        restored=backup.content,
        restoring="",
        restore_is_planned=True,
        replaces=site.production().generation,
    )
    return update_site_cluster(site, restored)


#: If there is no usable backup, a plan still includes this step so that its rules can explain why.
RESTORE = StepKind(
    name="restore",
    summary="restore backup {backup} on {host}",
    rules=(
        host_rules.can_be_spared_for_a_rehearsal,
        recovery_rules.restore_is_meant,
        recovery_rules.nobody_uses_the_cluster,
        recovery_rules.firewall_holds,
        recovery_rules.replacement_is_silent,
        recovery_rules.backup_is_at_hand,
        store_rules.store_is_current,
        recovery_rules.backup_should_decrypt,
        recovery_rules.choice_is_kept,
        newer_data.no_better_backup_is_waiting,
        recovery_rules.tries_are_left,
        recovery_rules.host_can_restore,
        setup_rules.backup_has_canary,
    ),
    needs=("dsm_restore_steps", "dsm_secrets_path"),
    observe_before=ObservationScope.NOTHING,
    effect=_predict_restore,
    changes_backups=True,
    no_progress=build_no_progress_refusal(
        "the journal on {subject} should show the restore as complete", but="it does not", remedy=CHECK_DISK
    ),
)


def _predict_key_check(step: Step, site: Site) -> Site:
    cluster = site.cluster_on(step.host)
    if not cluster:
        return site
    target = site.nodes[step.host].seal_target
    backups = [
        backup._replace(opened_on=backup.opened_on | {target}) if backup.content == cluster.restored else backup
        for backup in site.backups
    ]
    return update_site_cluster(update_site_backups(site, backups), cluster._replace(keys_proved=True))


CHECK_KEYS = StepKind(
    name="check_keys",
    summary="check that production's keys decrypt on {host}",
    rules=(setup_rules.canary_can_be_checked, recovery_rules.host_has_restored),
    needs=(),
    observe_before=ObservationScope.NOTHING,
    effect=_predict_key_check,
    changes_backups=True,
    no_progress=build_no_progress_refusal(
        "{subject} should have a record of the canary check", but="the record is missing", remedy=CHECK_DISK
    ),
)
