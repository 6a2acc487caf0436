# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Implements the ``cluster_reset`` module, which keeps a copy of this node's database and then wipes the node."""

from __future__ import annotations

from .._base import errors, module
from .._base.problems import Problem
from .._base.process import site_commands
from .._base.settings import appliance
from .._cluster import cluster_reader, local_node
from .._cluster.cluster_model import NodeIdentity, Pod
from .._cluster.peer_results import require_peer_results
from . import vendor_command
from .copies.pre_reset_copy import DatabaseKeeper
from .guards import reset_guards
from .guards.common import ResetCase


def list_state_and_markers(context: module.ModuleContext) -> dict[str, list[str]]:
    """Return the cluster state and the markers that exist on this node."""
    markers = (local_node.CREATION_MARKER, local_node.OPENED_MARKER)
    return {
        "state": list(local_node.find_cluster_files(context.params["state_paths"])),
        "markers": local_node.select_paths_with_files(markers),
    }


def read_reset_case(context: module.ModuleContext, host: module.LocalHostIdentity) -> tuple[ResetCase, tuple[Pod, ...]]:
    """Return the facts that the reset guards need about this node, together with its pods."""
    params = context.params
    observations = require_peer_results(params)
    me = NodeIdentity(host.name, tuple(host.addresses), observations.log.find_last_join(host.name).get("host_id"))
    reader = cluster_reader.build_cluster_reader(context)
    api = cluster_reader.build_local_api_client(params, host.addresses)
    standing, why, cluster = reader.read_own_membership(me, params["state_paths"], api)
    members = cluster.members if cluster else ()
    fingerprint = local_node.read_cluster_fingerprint(params["kubeconfig"])
    restored = local_node.read_last_restore()
    case = ResetCase(
        subject=me,
        host_role=params["host_role"],
        membership=standing,
        membership_why=why,
        fingerprint=fingerprint,
        marker=local_node.read_creation_marker(),
        opened=bool(local_node.select_paths_with_files([local_node.OPENED_MARKER])),
        own_listed=tuple(NodeIdentity(member.name, member.addresses) for member in members),
        declared_hosts=tuple(params["trial_hosts"]),
        approval=params["approval"],
        observations=observations,
        restored=restored is not None and restored["state"] == "restored" and restored["fingerprint"] == fingerprint,
    )
    member = cluster.member(*me.names) if cluster else None
    return case, tuple(member.pods) if member else ()


def require_safe_reset(context: module.ModuleContext, host: module.LocalHostIdentity, case: ResetCase) -> list[Problem]:
    """Run the reset checks and return the overridden reasons. Raise :class:`Refused` if any are not overridden."""
    params = context.params
    reasons = context.check_confirmed_host(host)
    reasons += reset_guards.check_reset(params["because"], case)
    reasons += site_commands.check_argv_characters(params["extra_args"])
    reasons += vendor_command.check_conflicting_operations(context, "reset")
    return errors.refuse_unless_accepted(
        reasons, params["accept"], f"{host.name} was not reset.", because=params["because"]
    )


def run_reset_command(context: module.ModuleContext, note: dict[str, str]) -> None:
    """Run or attach to the vendor's reset command, then check that no cluster state remains."""
    arguments = [
        *vendor_command.fill_placeholders(context, context.appliance.reset_args),
        *context.params["extra_args"],
    ]
    ended = vendor_command.run_vendor_command(context, vendor_command.build_reset_command(arguments), note=note)
    left = local_node.find_cluster_files(context.params["state_paths"])
    if left:
        found = f"but data remains in {', '.join(left)} ({', '.join(local_node.flatten_cluster_files(left))})"
        remedy = (
            "Rerun the task. If the error persists, check which process is using these files. If they do not belong "
            "to the cluster, exclude them by narrowing "
            f"{appliance.format_appliance_keys('state_paths', 'database_path')}. "
            f"{vendor_command.format_settings_hint('reset_args')}"
        )
        raise vendor_command.build_command_error(
            context, "reset", ended, found, "RESET_INCOMPLETE", remedy, left=list(left)
        )
    vendor_command.warn_of_exit_code(context, "reset", ended, "this node is clean")


def copy_and_wipe_node(context: module.ModuleContext, keeper: DatabaseKeeper, under_way: bool) -> list[Problem]:
    """Check the node, copy its database and reset it, or attach to a running reset. Return the overridden reasons."""
    host = context.read_host_identity()
    accepted = []
    if under_way:
        keeper.resume()
    else:
        case, pods = read_reset_case(context, host)
        accepted = require_safe_reset(context, host, case)
        context.require_confirmed_host()
        accepted += keeper.copy_before_reset(case, pods)
    if not context.check_mode:
        context.require_confirmed_host()
        run_reset_command(context, keeper.note())
        local_node.remove_markers()
        for name in vendor_command.EXCLUDES["reset"]:
            context.operations.forget(name)
        keeper.verify_after_reset(host.name)
    return accepted


def reset_node(context: module.ModuleContext) -> module.ModuleOutcome:
    params = context.params
    if params["keep_days"] < 0:
        message = "keep_days (dsm_keep_wiped_days) must not be negative. No changes were made."
        raise errors.Refused(message, "BAD_ARGUMENTS", "Set it to a number of days, or to 0 to keep no copy.")
    before = list_state_and_markers(context)
    under_way = bool(context.operations.running("reset"))
    clean: dict[str, list[str]] = {"state": [], "markers": []}
    keeper = DatabaseKeeper(context)
    has_nothing_to_wipe = not before["state"] and not under_way
    if has_nothing_to_wipe and not vendor_command.check_conflicting_operations(context, "reset"):
        changed = bool(before["markers"] or keeper.list_expired())
        if changed and not context.check_mode:
            context.require_confirmed_host()
            local_node.remove_markers()
        keeper.delete_expired()
        return module.ModuleOutcome(
            changed, before, clean, state="clean", because=None, witnesses=[], accepted=[], **keeper.build_result()
        )
    observations = require_peer_results(params)
    with keeper.report_copies_on_error():
        accepted = copy_and_wipe_node(context, keeper, under_way)
    return module.ModuleOutcome(
        True,
        before,
        clean if context.check_mode else list_state_and_markers(context),
        state="clean",
        because=params["because"],
        witnesses=sorted(report.host for report in observations.reports),
        accepted=[reason.as_dict() for reason in accepted],
        **keeper.build_result(),
    )
