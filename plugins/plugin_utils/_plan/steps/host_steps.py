# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Steps that change a single host. No side effects."""

from __future__ import annotations

from ....module_utils._lifecycle.survey import config_outline
from ..plan_types import ObservationScope, Refusal, Step, StepKind
from ..rules import host_rules, recovery_rules, service_rules, setup_rules, wipe_rules
from ..site import CONFIG, Cluster, Node, Site
from .common import CHECK_DISK, build_no_progress_refusal, leaves_no_trace, update_site_cluster, update_site_node


def _predict_isolation(step: Step, site: Site) -> Site:
    node = site.nodes[step.host]
    firewall = "holds" if node.inventory.uses_firewall else node.firewall
    return update_site_node(site, node._replace(isolated=True, firewall=firewall, reaches_production=False))


def _refuse_failed_isolation(step: Step, site: Site) -> Refusal:
    if site.nodes[step.host].firewall:
        remedy = "find out what is removing the rules: journalctl -u kmsops-isolation on {subject}"
        return build_no_progress_refusal(
            "the firewall on {subject} should have the isolation rules", "they are missing", remedy
        )(step, site)
    return build_no_progress_refusal("{subject} should be marked as isolated", "it is not", CHECK_DISK)(step, site)


ISOLATE = StepKind(
    name="isolate",
    summary="isolate {host}",
    rules=(
        host_rules.is_the_right_host,
        host_rules.commands_are_for_the_host,
        host_rules.can_be_spared_for_a_rehearsal,
    ),
    needs=("dsm_isolate_argv",),
    observe_before=ObservationScope.NOTHING,
    effect=_predict_isolation,
    changes_backups=False,
    no_progress=_refuse_failed_isolation,
)


def _predict_lifted_isolation(step: Step, site: Site) -> Site:
    return update_site_node(site, site.nodes[step.host]._replace(isolated=False, firewall=None))


LIFT_ISOLATION = StepKind(
    name="lift_isolation",
    summary="remove network isolation from {host}",
    rules=(
        host_rules.commands_are_for_the_host,
        service_rules.service_name_is_free_while_isolated,
        *service_rules.BEFORE_CLIENTS_COME,
    ),
    needs=("dsm_unisolate_argv",),
    observe_before=ObservationScope.NODES_AND_CLIENTS,
    effect=_predict_lifted_isolation,
    changes_backups=False,
    no_progress=build_no_progress_refusal(
        "{subject} should no longer be marked as isolated", but="it still is", remedy=CHECK_DISK
    ),
)


def _predict_config_copy(step: Step, site: Site) -> Site:
    node = site.nodes[step.host]
    configs = node.configs._replace(of_node=site.nodes[step.source].configs.of_node)
    site = update_site_node(site, node._replace(configs=configs))
    return site._replace(unset=site.unset - {f"{CONFIG} on {step.host}"})


COPY_CONFIG = StepKind(
    name="copy_config",
    summary="copy config.yaml from {source} to {host}",
    rules=(host_rules.config_is_of_production,),
    needs=(),
    observe_before=ObservationScope.NOTHING,
    effect=_predict_config_copy,
    changes_backups=False,
    no_progress=build_no_progress_refusal(
        "{subject} should have a config.yaml", but="the file is missing", remedy="check dsm_config_path for {subject}"
    ),
)


def _predict_derived_config(step: Step, site: Site) -> Site:
    node = site.nodes[step.host]
    source = site.nodes[step.source].configs.of_node
    derived = config_outline.replace_address(source, node.configs.find_address_to_replace(source), node.configs.address)
    site = update_site_node(site, node._replace(configs=node.configs._replace(of_recovery=derived), config_problems=()))
    return site._replace(unset=site.unset - {f"{CONFIG} on {step.host}"})


DERIVE_CONFIG = StepKind(
    name="derive_config",
    summary="generate the recovery config.yaml on {host} from the file on {source}",
    rules=(setup_rules.address_can_be_replaced, setup_rules.members_agree_on_the_config),
    needs=(),
    observe_before=ObservationScope.NOTHING,
    effect=_predict_derived_config,
    changes_backups=False,
    no_progress=build_no_progress_refusal(
        "{subject} should have production's config.yaml with dsm_appliance.recovery_address",
        but="the file is different or missing",
        remedy="check that production's config.yaml is not being edited, and that {subject} has free disk space",
    ),
)

INSPECT = StepKind(
    name="inspect",
    summary="inspect {host}",
    rules=(),
    needs=(),
    observe_before=ObservationScope.NOTHING,
    effect=leaves_no_trace,
    changes_backups=False,
    no_progress=build_no_progress_refusal(
        "{subject} should have been inspected",
        but=("the run has no record of the inspection"),
        remedy="rerun test_dr_node",
    ),
)


def _is_last_host(node: Node, cluster: Cluster, site: Site) -> bool:
    """Return whether a cluster ends with the wipe of a node. A rehearsal's nodes are wiped without being removed."""
    remaining = cluster.up - site.nodes_without(cluster.name) if cluster.is_rehearsal else cluster.up
    return remaining <= {node.name}


def _predict_wipe(step: Step, site: Site) -> Site:
    node = site.nodes[step.host]
    cluster = site.cluster_on(step.host)
    if cluster and _is_last_host(node, cluster, site):
        site = site._replace(clusters={name: other for name, other in site.clusters.items() if name != cluster.name})
    elif cluster:
        # The event for the wipe also ends an unfinished preparation.
        site = update_site_cluster(site, cluster._replace(absent_guests=cluster.absent_guests - {node.name}))
    if site.service_is_assumed:
        site = site._replace(service=site.service - {node.name})
    site = site._replace(staged=tuple(backup for backup in site.staged if backup.staged_on != step.host))
    return update_site_node(site, node._replace(cluster=""))


RESET = StepKind(
    name="reset",
    summary="wipe {host}",
    rules=(
        host_rules.is_the_right_host,
        host_rules.has_the_expected_hostname,
        wipe_rules.serves_nobody,
        wipe_rules.a_person_allows_it,
        wipe_rules.failed_restore_was_not_finished,
        recovery_rules.old_data_gets_no_new_date,
        wipe_rules.a_token_names_the_recovery,
        wipe_rules.recovery_writes_are_saved,
        wipe_rules.is_no_work_of_another_run,
        wipe_rules.last_writes_are_saved,
        host_rules.can_be_spared_for_a_rehearsal,
        wipe_rules.leaves_nothing_behind,
    ),
    needs=(),
    observe_before=ObservationScope.NODES_AND_CLIENTS,
    effect=_predict_wipe,
    changes_backups=False,
    no_progress=build_no_progress_refusal(
        "{subject} should be empty",
        but="it still has a cluster",
        remedy="check which files remain in dsm_appliance.state_paths and dsm_appliance.database_path on that host",
    ),
)
