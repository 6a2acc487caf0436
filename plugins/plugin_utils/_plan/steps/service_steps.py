# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Steps that make a cluster production and redirect clients to it. No side effects."""

from __future__ import annotations

from ..plan_types import ObservationScope, Refusal, Step, StepKind, join_names
from ..rules import new_member_rules, service_rules, setup_rules
from ..site import ProductionGeneration, Site
from .common import (
    CHECK_DELIVERY,
    build_no_progress_refusal,
    leaves_no_trace,
    update_site_cluster,
    update_site_production,
)


def _predict_approval(step: Step, site: Site) -> Site:
    cluster = site.cluster_on(step.host)
    if not cluster:
        return site
    if site.can_record:
        site = update_site_production(
            site, ProductionGeneration(step.generation, cluster.name, cluster.permanent_members)
        )
    # Restored clusters still refer to this cluster by its generation, so update their references.
    for other in site.clusters.values():
        if cluster.generation and other.replaces == cluster.generation:
            site = update_site_cluster(site, other._replace(replaces=step.generation))
    return update_site_cluster(site, cluster._replace(generation=step.generation))


ACCEPT = StepKind(
    name="accept",
    summary="record the cluster on {host} as production",
    rules=(
        service_rules.nobody_else_serves,
        service_rules.service_name_is_free,
        service_rules.declared_is_used,
        service_rules.has_any_data,
        service_rules.has_present_data,
        service_rules.no_backup_is_newer,
    ),
    needs=(),
    observe_before=ObservationScope.NODES_AND_CLIENTS,
    effect=_predict_approval,
    changes_backups=False,
    no_progress=build_no_progress_refusal(
        "the cluster on {subject} should be recorded as production",
        but="neither its nodes nor the store have that record",
        remedy="check that kubectl can label nodes on {subject}, or repair the store",
    ),
)


def _predict_redirection(step: Step, site: Site) -> Site:
    return site._replace(service=step.nodes)


def _refuse_failed_redirection(step: Step, site: Site) -> Refusal:
    no_progress = build_no_progress_refusal(
        f"the service name should point only to {join_names(step.nodes)}",
        but=f"it points to {join_names(site.service) or 'none of them'}",
        remedy="check the client redirection commands, and wait until cached DNS answers have expired",
    )
    return no_progress(step, site)


REDIRECT = StepKind(
    name="redirect",
    summary="redirect clients to {nodes}",
    rules=(
        service_rules.redirection_is_for_the_host,
        *service_rules.BEFORE_CLIENTS_COME,
        service_rules.new_site_has_the_data,
        new_member_rules.new_members_can_take_clients,
        setup_rules.canary_can_be_checked,
    ),
    needs=("dsm_open_service_steps",),
    observe_before=ObservationScope.NODES_AND_CLIENTS,
    effect=_predict_redirection,
    changes_backups=False,
    no_progress=_refuse_failed_redirection,
)


def _predict_client_note(step: Step, site: Site) -> Site:
    cluster = site.cluster_on(step.host)
    site = site._replace(nodes={**site.nodes, step.host: site.nodes[step.host]._replace(is_redirecting=False)})
    return update_site_cluster(site, cluster._replace(was_opened=True)) if cluster else site


NOTE_CLIENTS = StepKind(
    name="note_clients",
    summary="record on {host} that clients are using its cluster",
    rules=(),
    needs=(),
    observe_before=ObservationScope.NOTHING,
    effect=_predict_client_note,
    changes_backups=False,
    no_progress=build_no_progress_refusal(
        "{subject} should have a record that clients were redirected",
        but="it has none",
        remedy="check that the disk of {subject} can be written",
    ),
)

ANNOUNCE = StepKind(
    name="announce",
    summary="add {host} to the nodes that clients use",
    rules=(service_rules.redirection_lets_the_run_finish,),
    needs=(),
    observe_before=ObservationScope.NODES_AND_CLIENTS,
    effect=leaves_no_trace,
    changes_backups=False,
    no_progress=build_no_progress_refusal(
        "{subject} should have been added", but="the run has no record of adding it", remedy="add it manually"
    ),
)

CHECK_SERVICE = StepKind(
    name="check_service",
    summary="write a canary value on {host} and read it as a client",
    rules=(setup_rules.canary_can_be_checked,),
    needs=(),
    observe_before=ObservationScope.NOTHING,
    effect=leaves_no_trace,
    changes_backups=False,
    no_progress=build_no_progress_refusal(
        "clients should have read the value", but="the run has no record of the check", remedy="rerun the playbook"
    ),
)


def _predict_enabled_backups(step: Step, site: Site) -> Site:
    cluster = site.cluster_on(step.host)
    return update_site_cluster(site, cluster._replace(makes_backups=True)) if cluster else site


ENABLE_BACKUPS = StepKind(
    name="enable_backups",
    summary="enable backups for the cluster on {host}",
    rules=(setup_rules.backups_can_be_enabled,),
    needs=(),
    observe_before=ObservationScope.NOTHING,
    effect=_predict_enabled_backups,
    changes_backups=True,
    no_progress=build_no_progress_refusal(
        "the store should have a backup of the cluster on {subject}", but="it does not", remedy=CHECK_DELIVERY
    ),
)
