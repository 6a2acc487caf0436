# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Steps that take backups and change the contents of the backup store. No side effects."""

from __future__ import annotations

from ....module_utils._base.output.playbook_commands import build_command
from ..facts.backup_choice import predict_stored_backups
from ..plan_types import ObservationScope, Step, StepKind
from ..rules import join_rules, setup_rules, store_rules
from ..site import Backup, Move, ProductionGeneration, Site
from .common import (
    CHECK_DELIVERY,
    CHECK_STORE,
    build_no_progress_refusal,
    update_site_backups,
    update_site_cluster,
    update_site_production,
)


def _predict_member_record(step: Step, site: Site) -> Site:
    """Predict that the store records production and, on the first day, that its nodes get a generation label."""
    cluster = site.clusters.get(step.cluster)
    if not site.store or not cluster:
        return site
    production = site.production()
    return update_site_cluster(
        update_site_production(site, production), cluster._replace(generation=production.generation)
    )


RECORD_MEMBERS = StepKind(
    name="record_members",
    summary="record production and its members in the store",
    rules=(
        store_rules.store_responds,
        store_rules.store_is_writable,
        store_rules.store_can_record_members,
        store_rules.members_are_listed,
    ),
    needs=(),
    observe_before=ObservationScope.NODES,
    effect=_predict_member_record,
    changes_backups=True,
    no_progress=build_no_progress_refusal(
        "the store should have a record of production's members",
        but="its event log lists different members",
        remedy=(
            f"{CHECK_STORE}. If the store missed a failover, repeat the client redirection with this store to "
            "record the failover"
        ),
    ),
)


def _predict_move_record(step: Step, site: Site) -> Site:
    return site._replace(move=Move(tuple(sorted(step.nodes))) if step.nodes else None)


#: ``nodes`` lists the hosts that production is moving to. It is empty when the move has finished.
RECORD_MOVE = StepKind(
    name="record_move",
    summary="record the state of the move in the store",
    rules=(),
    needs=(),
    observe_before=ObservationScope.NOTHING,
    effect=_predict_move_record,
    changes_backups=False,
    no_progress=build_no_progress_refusal(
        "the store should have recorded the state of the move", but="it has not", remedy=CHECK_STORE
    ),
)


def _predict_missed_record(step: Step, site: Site) -> Site:
    cluster = site.clusters.get(step.cluster)
    if not cluster:
        return site._replace(store=site.store and site.store._replace(recovery=None))
    if step.generation:
        site = update_site_production(
            site, ProductionGeneration(step.generation, cluster.name, cluster.permanent_members)
        )
    return update_site_cluster(site, cluster._replace(restore_is_unrecorded=False))


#: Records a cluster's restore, its approval (if the step has a generation) or its cancellation (if it is gone).
CATCH_UP = StepKind(
    name="catch_up",
    summary="record missed events in the store",
    rules=(),
    needs=(),
    observe_before=ObservationScope.NOTHING,
    effect=_predict_missed_record,
    changes_backups=True,
    no_progress=build_no_progress_refusal(
        "the store should have recorded the events", but="it has not", remedy=CHECK_STORE
    ),
)


def _predict_join_record(step: Step, site: Site) -> Site:
    cluster = site.clusters[step.cluster]
    recorded = cluster._replace(
        unrecorded=cluster.unrecorded - {step.node}, unrecorded_joins=cluster.unrecorded_joins - {step.node}
    )
    return update_site_cluster(site, recorded)


RECORD_JOIN = StepKind(
    name="record_join",
    summary="record in the store that {node} has joined",
    rules=(),
    needs=(),
    observe_before=ObservationScope.NOTHING,
    effect=_predict_join_record,
    changes_backups=False,
    no_progress=CATCH_UP.no_progress,
)


def _predict_departure_record(step: Step, site: Site) -> Site:
    cluster = site.clusters[step.cluster]
    return update_site_cluster(site, cluster._replace(absent_guests=cluster.absent_guests - {step.node}))


RECORD_DEPARTURE = StepKind(
    name="record_departure",
    summary="record in the store that {node} is not in production",
    rules=(),
    needs=(),
    observe_before=ObservationScope.NOTHING,
    effect=_predict_departure_record,
    changes_backups=False,
    no_progress=CATCH_UP.no_progress,
)


def _predict_delivery(step: Step, site: Site) -> Site:
    cluster = site.clusters.get(step.cluster)
    if not cluster:
        return site
    members = frozenset(node.seal_target for node in site.nodes.values() if node.name in cluster.up)
    delivery = Backup(0, cluster.name, cluster.release, sealed_for=members, key_rotations=cluster.key_rotations)
    return site._replace(unshipped=(*(site.unshipped or ()), delivery))


BACK_UP = StepKind(
    name="back_up",
    summary="start a backup of production",
    rules=(
        join_rules.cluster_has_quorum,
        join_rules.all_members_up,
        join_rules.guest_has_same_release,
        setup_rules.canary_can_be_written,
        store_rules.cluster_has_a_destination,
        store_rules.store_responds,
        store_rules.store_is_writable,
        store_rules.delivery_host_responds,
    ),
    needs=("dsm_backup_now_argv",),
    observe_before=ObservationScope.NOTHING,
    effect=_predict_delivery,
    changes_backups=True,
    no_progress=build_no_progress_refusal(
        "the store should have a backup that each new member can decrypt",
        but="no such backup was found",
        remedy=f"{CHECK_DELIVERY}. If it is, check whether a node that has just joined runs a different DSM version",
    ),
)


def _predict_last_backup(step: Step, site: Site) -> Site:
    last = Backup(0, step.cluster, verified=True, content=f"last of {step.cluster}", is_last=True)
    return update_site_backups(site, [*site.backups, *predict_stored_backups(site.backups, [last])])


TAKE_LAST_BACKUP = StepKind(
    name="take_last_backup",
    summary="take and pin a final backup of {former}",
    rules=(store_rules.former_production_can_be_saved, store_rules.store_responds, store_rules.store_is_writable),
    needs=("dsm_backup_now_argv",),
    observe_before=ObservationScope.NOTHING,
    effect=_predict_last_backup,
    changes_backups=True,
    no_progress=build_no_progress_refusal(
        "the store should have a final backup of the former production cluster",
        but="it does not",
        remedy=CHECK_DELIVERY,
    ),
)


def _predict_shipping(step: Step, site: Site) -> Site:
    if not site.store:
        return site
    arrived = predict_stored_backups(site.backups, site.unshipped or (), site.store.pruned)
    return update_site_backups(site, [*site.backups, *arrived])._replace(unshipped=())


SHIP = StepKind(
    name="ship",
    summary="copy new backups to the store",
    rules=(store_rules.store_responds, store_rules.store_is_writable, store_rules.delivery_host_responds),
    needs=(),
    observe_before=ObservationScope.NODES,
    effect=_predict_shipping,
    changes_backups=True,
    no_progress=build_no_progress_refusal(
        "the store should have every delivered backup",
        but="a backup is still waiting to be shipped",
        remedy="find the cause",
        command=build_command("ship_backups"),
    ),
)


def _predict_verification(step: Step, site: Site) -> Site:
    backups = [backup._replace(verified=True) if backup.number == step.backup else backup for backup in site.backups]
    return update_site_backups(site, backups)


VERIFY = StepKind(
    name="verify",
    summary="verify backup {backup}",
    rules=(store_rules.store_is_writable,),
    needs=(),
    observe_before=ObservationScope.NOTHING,
    effect=_predict_verification,
    changes_backups=True,
    no_progress=build_no_progress_refusal(
        "the backup should have a verification result", but="it does not", remedy=CHECK_STORE
    ),
)


def _predict_pruning(step: Step, site: Site) -> Site:
    return update_site_backups(site, [backup for backup in site.backups if backup.number != step.backup])


#: This step has no tasks. The ``backup_prune`` module asks which backups to keep and deletes the others itself.
PRUNE = StepKind(
    name="prune",
    summary="delete backup {backup}",
    rules=(store_rules.store_responds, store_rules.store_is_writable),
    needs=(),
    observe_before=ObservationScope.NODES,
    effect=_predict_pruning,
    changes_backups=True,
    no_progress=build_no_progress_refusal(
        "the backup should have been deleted", but="the store still lists it", remedy=CHECK_STORE
    ),
)
