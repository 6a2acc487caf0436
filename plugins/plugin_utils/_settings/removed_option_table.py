# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lists the role options that were replaced by variables, so that none of them is ignored silently. No side effects."""

from __future__ import annotations

import typing as t

from .._plan.facts.inventory_choices import RemovedOption


def _map_suffixes(like_their_variables: str, **others: str) -> dict[str, str]:
    """Return the variable for each option of a role. The options are given without the role's name."""
    return {**{suffix: f"dsm_{suffix}" for suffix in like_their_variables.split()}, **others}


_SUFFIXES = {
    "abort_recovery": _map_suffixes(
        "accept address api_ca api_host api_key attested_by confirm isolate_host kubeconfig run_id "
        "service_address service_name store_path unisolate_argv",
        canary="dsm_canary_name",
        name="dsm_node_name",
    ),
    "backup_config": _map_suffixes(
        "accept audit_backup backup", apply_argv="dsm_apply_config_argv", path="dsm_config_path"
    ),
    "backup_parts": _map_suffixes(
        "cluster_id config_path kubeconfig run_id secrets_bundle store_path", recipients="dsm_escrow_recipients"
    ),
    "backup_prune": _map_suffixes(
        "accept cluster_id keep keep_history keep_within max_age max_copies run_id store_path",
        metrics="dsm_store_metrics",
        require="dsm_required_parts",
        rotated_at="dsm_master_key_rotated_at",
    ),
    "backup_replicate": _map_suffixes(
        "accept cluster_id run_id store_path store_python",
        key_file="dsm_store_key_file",
        rate_limit="dsm_bandwidth_limit",
        state="dsm_replicate_state",
    ),
    "backup_ship": _map_suffixes(
        "accept api_ca api_host api_key cluster_id kubeconfig run_id service_name store_path store_python",
        canary="dsm_canary_name",
        cron_schedule="dsm_backup_schedule",
        exclude="dsm_backup_exclude",
        hash="dsm_source_hashes",
        key_file="dsm_store_key_file",
        known_hosts="dsm_store_known_hosts",
        metrics="dsm_store_metrics",
        now="dsm_backup_now",
        now_argv="dsm_backup_now_argv",
        quiet="dsm_backup_quiet",
        rate_limit="dsm_bandwidth_limit",
        scheduled="dsm_backup_scheduled",
    ),
    "backup_store": _map_suffixes(
        "bucket_credentials datacenter drop_keys drop_path drop_state drop_user timer_on_failure",
        key_file="dsm_store_key_file",
        known_hosts="dsm_store_known_hosts",
        metrics="dsm_store_metrics",
        path="dsm_store_path",
        timers="dsm_store_timers",
        venv="dsm_store_venv",
        wheelhouse="dsm_store_wheelhouse",
    ),
    "backup_verify": _map_suffixes(
        "accept cluster_id max_lag run_id store_path",
        cron_schedule="dsm_backup_schedule",
        grace="dsm_backup_grace",
        max_age="dsm_backup_max_age",
        metrics="dsm_store_metrics",
        min_ratio="dsm_backup_min_ratio",
        provenance="dsm_backup_provenance",
        require="dsm_required_parts",
        slice="dsm_verify_slice",
    ),
    "cluster_status": _map_suffixes("api_ca api_host api_key kubeconfig node_api_ca nodetool_argv service_name"),
    "discover": _map_suffixes(
        "apply_config_argv backup_now_argv config_path isolate_argv kubeconfig node_api_ca open_service_steps "
        "restore_steps service_name unisolate_argv",
        controller_host="dsm_isolate_host",
        directory="dsm_discover_directory",
        files_host="dsm_control_host",
        output="dsm_discover_output",
        replace="dsm_discover_replace",
    ),
    "dr_node": _map_suffixes(
        "accept address also_dead attested_by backup_now_argv config_path confirm datacenter kubeconfig "
        "node_api_ca run_id serial service_name store_path",
        name="dsm_node_name",
        rotated_at="dsm_master_key_rotated_at",
    ),
    "dr_restore": _map_suffixes(
        "accept address api_ca api_host api_key attested_by cluster_id config_path confirm isolate_argv "
        "isolate_host kubeconfig node_api_ca prefix report_directory run_id secrets_path serial service_address "
        "service_name start_over start_timeout store_key_file store_path store_python tries",
        backup="dsm_backup_id",
        canary="dsm_canary_name",
        name="dsm_node_name",
        reference_time="dsm_disaster_at",
        rotated_at="dsm_master_key_rotated_at",
        second_store="dsm_second_store_group",
        steps="dsm_restore_steps",
    ),
    "evidence": _map_suffixes("cluster_id store_path", key="dsm_evidence_key"),
    "expand_cluster": _map_suffixes("accept cluster_id datacenter kubeconfig store_path", name="dsm_node_name"),
    "join_node": _map_suffixes(
        "address kubeconfig node_api_ca serial service_name version_argv",
        extra_args="dsm_join_extra_args",
        name="dsm_node_name",
    ),
    "label_datacenters": _map_suffixes("accept kubeconfig node_api_ca service_name", steps="dsm_relabel_steps"),
    "node_state": _map_suffixes(
        "address api_host cluster_id kubeconfig node_api_ca service_name store_path version_argv",
        max_age="dsm_backup_max_age",
        name="dsm_node_name",
    ),
    "open_service": _map_suffixes(
        "accept accepted_by api_ca api_host api_key apply_config_argv backup_now_argv client_host cluster_id "
        "config_path confirm fence_attested isolate_host kubeconfig node_api_ca run_id store_path unisolate_argv",
        address="dsm_service_address",
        audit_backup="dsm_recovery_audit_backup",
        backup="dsm_recovery_backup",
        backup_sources="dsm_recovery_sources",
        canary="dsm_canary_name",
        host="dsm_open_service_host",
        host_name="dsm_node_name",
        name="dsm_service_name",
        node_address="dsm_address",
        steps="dsm_open_service_steps",
    ),
    "preflight": _map_suffixes("confirm", host_name="dsm_node_name"),
    "quorum_watch": _map_suffixes(
        "",
        ca="dsm_api_ca",
        host="dsm_service_name",
        metrics="dsm_watch_metrics",
        notify_argv="dsm_watch_notify_argv",
        notify_on="dsm_watch_notify_on",
        references="dsm_watch_references",
        state="dsm_watch_state",
    ),
    "readiness": _map_suffixes(
        "attested cluster_id fail_when kubeconfig recovery_kit_days store_path target_data_loss target_recovery_time",
        cron_schedule="dsm_backup_schedule",
        grace="dsm_backup_grace",
        metrics="dsm_readiness_metrics",
        name="dsm_service_name",
        output="dsm_readiness_output",
        require="dsm_required_parts",
        rotated_at="dsm_master_key_rotated_at",
    ),
    "recover_nodes": _map_suffixes("api_ca api_host kubeconfig service_name", timeout="dsm_rejoin_timeout"),
    "recovery_kit": _map_suffixes(
        "cluster_id control_host store_path",
        directory="dsm_recovery_kit_directory",
        holders="dsm_recovery_kit_holders",
        machines="dsm_recovery_kit_machines",
        name="dsm_service_name",
        password_file="dsm_recovery_kit_password_file",
        pythons="dsm_recovery_kit_pythons",
        wheelhouse="dsm_recovery_kit_wheelhouse",
    ),
    "rehearsal": _map_suffixes(
        "accept address isolate_host kubeconfig node_api_ca run_id serial service_name store_path unisolate_argv",
        allowed="dsm_rehearsal_allowed",
        confirm="dsm_rehearsal_host",
        name="dsm_node_name",
    ),
    "replace_node": _map_suffixes(
        "accept also_dead datacenter kubeconfig version_argv", broken="dsm_broken_node", name="dsm_node_name"
    ),
    "setup_check": _map_suffixes("accept"),
    "source_clean": _map_suffixes(
        "cluster_id run_id store_path", keep="dsm_source_clean_keep", older_than="dsm_source_clean_older_than"
    ),
}
#: role -> option -> the variable that replaces it
REMOVED_OPTIONS = {
    role: {f"{role}_{suffix}": variable for suffix, variable in suffixes.items()}
    for role, suffixes in _SUFFIXES.items()
}


def find_removed_options(names: t.Iterable[str], roles: t.Iterable[str] = REMOVED_OPTIONS) -> list[RemovedOption]:
    """Return the removed options of these roles that are among the variable names."""
    given = set(names)
    return [
        RemovedOption(option, variable)
        for role in roles
        for option, variable in REMOVED_OPTIONS.get(role, {}).items()
        if option in given
    ]
