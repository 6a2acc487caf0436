# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads the state of this node and its cluster for the ``cluster_info`` module."""

from __future__ import annotations

import os
import time
import typing as t
from concurrent.futures import ThreadPoolExecutor

from ..._base import module
from ..._base.errors import DsmError
from ..._base.filesystem.disk import read_free_space
from ..._base.process.runner import OperationResult, Runner
from ..._cluster import appliance_mismatch, local_node, topology
from ..._cluster import cluster_reader as _cluster
from ..._cluster.cluster_model import NodeIdentity
from ..._cluster.config import (
    config_addresses,
    config_yaml,
)
from ..._cluster.config.config_file import ConfigFile
from ..._cluster.database import kept_copies
from ..._cluster.own_membership import MEMBER, NONE
from ..._cluster.parsers import versions
from ..firewall import firewall_state
from . import (
    config_outline,
    leftover_secrets,
)


def read_node_state(context: module.ModuleContext) -> module.ModuleOutcome:
    host = context.read_host_identity()
    config = context.params["config_path"]
    secrets = context.params["secrets_path"]
    reader = _cluster.build_cluster_reader(context, context.params["timeout"])
    api = _cluster.build_local_api_client(context.params, host.addresses)
    with ThreadPoolExecutor(3) as pool:
        # Query the API and the control plane in parallel, because either may be slow or unresponsive.
        health = pool.submit(api.run_health_checks) if api is not None else None
        version = pool.submit(_cluster.read_dsm_version, api) if api is not None else None
        printed = pool.submit(_read_release_from_command, context.runner, context.params["version_argv"])
        me = NodeIdentity(host.name, tuple(host.addresses))
        membership, why, cluster = reader.read_own_membership(me, context.params["state_paths"], api)
        described = None
        unfit = []
        if cluster is not None:
            unfit = appliance_mismatch.check_pod_settings(cluster, context.appliance)
            described = topology.build_cluster_result(reader.with_replication(cluster, host.name))
        if cluster is not None and described is not None and health is not None and version is not None:
            described["health"] = {name: answer.as_dict() for name, answer in health.result().items()}
            described["version"], described["server_mode"] = version.result()
            is_connected = any(answer.connected for answer in health.result().values())
            unfit += appliance_mismatch.check_api_port(
                cluster.member(*me.names), context.params["api_port"], is_connected
            )
        # If this host is not a member, the API response may have come from another host through a load balancer.
        release = version.result()[0] if version is not None and membership == MEMBER else None
    copies = kept_copies.list_kept_copies(context.appliance.kept_path)
    firewall = firewall_state.read_isolation_state(context.runner)
    fingerprint = local_node.read_cluster_fingerprint(context.params["kubeconfig"])
    join = _read_join(context)
    return module.ModuleOutcome(
        False,
        host=host.as_dict(),
        membership=membership,
        membership_why=why,
        fingerprint=fingerprint,
        cluster=described,
        kubectl_failure=_describe_failure(reader.failure, health.result()["quorum"].status if health else None),
        marker=local_node.read_creation_marker(),
        restore=local_node.read_last_restore(),
        requested=local_node.read_requested_backup(),
        requester=local_node.read_requester(),
        redirect_request=local_node.read_redirect_request(fingerprint),
        limits=local_node.read_noted_limits(),
        staged=local_node.read_staged_backup(),
        joining=_is_joining(join, membership),
        join_running=join is not None and join.running,
        join_failure=_describe_join_failure(context, join),
        isolated=bool(firewall or local_node.select_paths_with_files([local_node.ISOLATED_MARKER])),
        firewall=firewall,
        release=release or printed.result(),
        generation=described["generation"] if described is not None else None,
        free=read_free_space(context.params["staging"]),
        kept_copies=[dict(copy._asdict(), expired=copy.has_expired(time.time())) for copy in copies],
        store_keys=leftover_secrets.list_store_key_files(),
        plain_secrets=secrets if secrets and leftover_secrets.has_plain_secrets(secrets) else None,
        misfits=[reason.as_dict() for reason in unfit],
        state_files=local_node.flatten_cluster_files(local_node.find_cluster_files(context.params["state_paths"])),
        **(_read_config_results(context, config, membership) if config else {}),
    )


def _describe_failure(error: DsmError | None, quorum_status: int | None) -> dict[str, t.Any] | None:
    """Describe why kubectl failed. Include DSM's own quorum status, which is available without Kubernetes."""
    if error is None:
        return None
    return {
        "message": error.details.get("last_words") or error.message,
        "remedy": error.remedy or "Run kubectl get nodes on that member.",
        "quorum": None if quorum_status is None else quorum_status == 204,
    }


def _read_join(context: module.ModuleContext) -> OperationResult | None:
    try:
        return context.operations.status("join")
    except PermissionError:
        return None


def _describe_join_failure(context: module.ModuleContext, join: OperationResult | None) -> str | None:
    """Return how this host's join command failed, or None if there is no record of a failure."""
    if join is None or join.running or join.rc == 0:
        return None
    ending = "was interrupted" if join.rc is None else f"ended with exit code {join.rc}"
    output = context.quote_output(join.output_tail.strip()[-300:].rstrip(".")) or "no output"
    return f"sdkms-cluster join (started at {join.started_at}) {ending}: {output}"


def _is_joining(join: OperationResult | None, membership: str) -> bool:
    """Return whether a join is running on this host, or succeeded after its task was interrupted."""
    if join is None:
        return False
    return join.running or (join.has_succeeded_unreported and membership == MEMBER)


def _read_config_results(context: module.ModuleContext, config: str, membership: str) -> dict[str, t.Any]:
    """Return the results derived from ``config.yaml``. A host without a cluster may have a recovery configuration."""
    state_dir = os.path.dirname(local_node.CREATION_MARKER)
    for_recovery = context.appliance.config_of_recovery
    found = _read_backup_config_state(config, state_dir)
    if found is None and for_recovery and membership == NONE:
        found = _read_backup_config_state(for_recovery, state_dir)
    path = for_recovery or config
    text = _read_config_text(path)
    create_config = {
        "path": path,
        "is_own": bool(for_recovery),
        "readable": text is not None,
        "addresses": config_addresses.list_distinct_addresses(text or "") if context.appliance.virtual_address else [],
        "recovery_address": context.appliance.recovery_address if context.appliance.derives_config else "",
        "of_recovery": _build_outline_result(text) if for_recovery else [],
        "of_node": _build_outline_result(_read_config_text(config)),
    }
    return {"schedule": found, "create_config": create_config}


def _read_config_text(path: str) -> str | None:
    try:
        return ConfigFile(path, "").read()
    except DsmError:
        return None


def _build_outline_result(text: str | None) -> list[dict[str, t.Any]]:
    return config_outline.serialise_outline(config_outline.build_outline(text or ""))


def _read_release_from_command(runner: Runner, argv: list[str] | None) -> str | None:
    """Run a command and return the DSM version that it prints, or None."""
    if not argv:
        return None
    try:
        return versions.find_version_in_output(runner.run(argv, timeout=10, reading=True).stdout) or None
    except DsmError:
        return None


def build_node_state_spec() -> dict[str, t.Any]:
    """Return the argument spec for the ``cluster_info`` module."""
    spec = dict(module.build_kubeconfig_spec(60.0), **local_node.build_state_paths_spec())
    spec.update(local_node.build_local_api_spec())
    spec.update(module.build_appliance_spec())
    spec.update(
        config_path={"type": "path"},
        secrets_path={"type": "path", "no_log": False},
        staging={"type": "path", "default": "/var/lib/kmsops-staging"},
        version_argv={"type": "list", "elements": "str"},
    )
    return spec


def _read_backup_config_state(config: str, state_dir: str) -> dict[str, bool] | None:
    """Return whether ``config.yaml`` has a backup destination and has been applied, or None if it is unreadable."""
    file = ConfigFile(config, state_dir)
    try:
        has_destination = bool(config_yaml.read_block(file.read(), "backup"))
        return {"configured": has_destination, "applied": not file.pending_since(), "inherited": file.is_inherited()}
    except (DsmError, ValueError, OSError):
        return None
