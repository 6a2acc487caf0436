#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_reset
short_description: (Building block) Reset (wipe) a Fortanix DSM node that is not part of the production cluster
version_added: 0.1.0
description:
  - Runs on the node to be wiped. A clean node is not changed. Otherwise the reset is refused unless the conditions of
    the cause in O(because) are met.
  - V(planned) requires that M(kmsops.fortanix_dsm.plan) has planned this reset next in the same run, and that the node
    still has the same cluster.
  - V(removed) requires that a majority of the last recorded members was queried in this play with
    M(kmsops.fortanix_dsm.cluster_info), that none of them lists this node, and that the node itself is not an active
    member. Once the removal is recorded in the event log, missing responses can be accepted, because production may be
    lost. A production node whose other nodes cannot be reached from two hosts is the overridable reason
    V(STRANDED_MEMBER).
  - V(own_trial) is for the cluster of a rehearsal, or of a recovery that is not accepted. Messages call it a trial.
    It requires the marker that M(kmsops.fortanix_dsm.cluster_create) wrote on this node (or
    M(kmsops.fortanix_dsm.cluster_join) copied to it). The cluster must not be production, must never have been opened
    to clients, and all its members must be in O(trial_hosts). Production does not need to be reachable. A recovery with
    restored data also requires O(approval).
  - V(retired) requires O(approval) and an event log with a newer, accepted generation that has three healthy nodes and
    a verified backup.
  - Whatever the cause, the module first puts a copy of the database into C(kept_path) of O(appliance), where only root
    can read it. It makes none of a cluster that the same run of Ansible has created on the node and has kept isolated,
    and none if a majority of the members has reported in this play that the node was removed. If the copy cannot be
    made, the reset is refused with the overridable reason V(NO_SPACE) or V(NOT_KEPT). The message has the value for
    O(accept), which names the host, the cluster and the day.
  - A copy that may have keys which exist nowhere else stays until you delete it. That is every copy, unless the cluster
    is a rehearsal (V(own_trial)), or the plan has found that it has a last backup or never had clients (V(planned)).
  - Expired copies of clusters without clients are deleted, also on a clean node. With V(planned), that is left to the
    playbook, which asks production and the store first.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.appliance
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.node_group
  - kmsops.fortanix_dsm.kubeconfig
  - kmsops.fortanix_dsm.confirmed
  - kmsops.fortanix_dsm.confirmed.role
  - kmsops.fortanix_dsm.confirmed.extra_args
  - kmsops.fortanix_dsm.accept
  - kmsops.fortanix_dsm.node
  - kmsops.fortanix_dsm.node.own_api
options:
  because:
    description:
      - Why the node is reset. V(planned) is new in version 0.2.0.
    type: str
    required: true
    choices: [planned, removed, own_trial, retired]
  trial_hosts:
    description:
      - With V(own_trial), names of all DR, spare and rollback hosts in the inventory.
    type: list
    elements: str
    default: []
  approval:
    description:
      - Who approved the reset and why. Required with V(retired), and with V(own_trial) if a backup was restored to the
        cluster for a recovery.
    type: dict
    suboptions:
      by:
        description:
          - Name of the person.
        type: str
        required: true
      reason:
        description:
          - Reason for the approval.
        type: str
        required: true
  keep_days:
    description:
      - Days for which the copy of the database stays, if it is not the only one. With V(0), none is made.
    type: int
    default: 30
    version_added: 0.3.0
  timeout:
    default: 900
"""

EXAMPLES = r"""
- name: Gather the state of every production member
  kmsops.fortanix_dsm.cluster_info:
  delegate_to: "{{ item }}"
  loop: [fra-dsm1, ams-dsm1, par-dsm1]
  ignore_unreachable: true

- name: Read the recorded members from the event log
  kmsops.fortanix_dsm.ledger:
    store: /srv/dsm-store
    state: read
  delegate_to: oor-store

- name: Wipe the node that was removed
  kmsops.fortanix_dsm.cluster_reset:
    because: removed
    confirm: oor-dsm1
    host_role: dr
    expected_addresses: [203.0.113.11]
"""

RETURN = r"""
state:
  description: V(clean), predicted in check mode.
  returned: success
  type: str
because:
  description: The confirmed cause. Null if there was nothing to do.
  returned: success
  type: str
witnesses:
  description: Hosts that reported their state.
  returned: success
  type: list
  elements: str
accepted:
  description: Reasons that were overridden with O(accept).
  returned: success
  type: list
  elements: dict
kept:
  description:
    - The copy of the database, as in RV(kmsops.fortanix_dsm.cluster_info#module:kept_copies). Null if none was made.
    - If the module fails after it has made the copy, this is in C(details).
  returned: success
  type: dict
  version_added: 0.3.0
expired:
  description: Paths of the expired copies that were deleted.
  returned: success
  type: list
  elements: str
  version_added: 0.3.0
tried:
  description:
    - Private. What the reset did to a copy of the empty cluster that this run has created, which is deleted again. Null
      for other clusters.
  returned: success
  type: dict
  version_added: 0.3.0
"""

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base import errors, module
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.process import site_commands
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.reasons import Reason
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings import appliance
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster import cluster_reader as _cluster
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster import local_node
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.cluster_model import NodeIdentity, Pod
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.peer_results import require_peer_results
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle import vendor_command
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.copies.pre_reset_copy import DatabaseKeeper
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.guards import membership_guards
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.guards.common import ResetCase


def list_state_and_markers(context: module.ModuleContext) -> dict[str, list[str]]:
    """Return the cluster state and the markers that exist on this node."""
    markers = (local_node.CREATION_MARKER, local_node.OPENED_MARKER)
    return {
        "state": list(local_node.find_cluster_files(context.params["state_paths"])),
        "markers": local_node.select_paths_with_files(markers),
    }


def read_reset_case(context: module.ModuleContext, host: module.LocalHostIdentity) -> tuple[ResetCase, tuple[Pod, ...]]:
    """Return the facts about this node, and its pods."""
    params = context.params
    observations = require_peer_results(params)
    me = NodeIdentity(host.name, tuple(host.addresses), observations.log.find_last_join(host.name).get("host_id"))
    reader = _cluster.build_cluster_reader(context)
    api = _cluster.build_local_api_client(params, host.addresses)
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


def require_safe_reset(context: module.ModuleContext, host: module.LocalHostIdentity, case: ResetCase) -> list[Reason]:
    """Return the accepted reasons against the reset. Raises Refused if there are others."""
    params = context.params
    reasons = context.check_confirmed_host(host)
    reasons += membership_guards.check_reset(params["because"], case)
    reasons += site_commands.check_argv_characters(params["extra_args"])
    reasons += vendor_command.check_conflicting_operations(context, "reset")
    return errors.refuse_unless_accepted(
        reasons, params["accept"], f"{host.name} was not reset.", because=params["because"]
    )


def run_reset_command(context: module.ModuleContext, note: dict[str, str]) -> None:
    """Run the vendor's command, or attach to it, and check that no cluster state is left."""
    arguments = [
        *vendor_command.fill_placeholders(context, context.appliance.reset_args),
        *context.params["extra_args"],
    ]
    ended = vendor_command.run_vendor_command(context, vendor_command.build_reset_command(arguments), note=note)
    left = local_node.find_cluster_files(context.params["state_paths"])
    if left:
        found = f"but data remains in {', '.join(left)} ({', '.join(local_node.flatten_cluster_files(left))})"
        remedy = (
            "Run the task again. If the error persists, check which process uses these files. If they are not of the "
            f"cluster, narrow {appliance.format_appliance_keys('state_paths', 'database_path')}. "
            f"{vendor_command.format_settings_hint('reset_args')}"
        )
        raise vendor_command.build_command_error(
            context, "reset", ended, found, "RESET_INCOMPLETE", remedy, left=list(left)
        )
    vendor_command.warn_of_exit_code(context, "reset", ended, "this node is clean")


def copy_and_wipe_node(context: module.ModuleContext, keeper: DatabaseKeeper, under_way: bool) -> list[Reason]:
    """Check the node, keep its database and reset it, or attach to such a reset. Return the accepted reasons."""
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
        message = "keep_days (dsm_keep_wiped_days) is negative, so nothing was done."
        raise errors.Refused(message, "BAD_ARGUMENTS", "Set it to a number of days, or to 0 for no copy.")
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


def main() -> None:
    person = {"by": {"type": "str", "required": True}, "reason": {"type": "str", "required": True}}
    spec = dict(
        module.build_kubeconfig_spec(900.0),
        because={"type": "str", "required": True, "choices": ["planned", "removed", "own_trial", "retired"]},
        trial_hosts={"type": "list", "elements": "str", "default": []},
        approval={"type": "dict", "options": person},
        keep_days={"type": "int", "default": 30},
        extra_args={"type": "list", "elements": "str", "default": []},
    )
    for more in (
        module.build_confirm_role_spec(),
        module.build_accept_spec(),
        local_node.build_state_paths_spec(),
        _cluster.build_local_api_spec(),
    ):
        spec.update(more)
    spec.update(module.build_appliance_spec())
    module.run_module(spec, reset_node)


if __name__ == "__main__":
    main()
