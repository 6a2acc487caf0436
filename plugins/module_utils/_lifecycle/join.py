# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Joins a node to a cluster: checks the node, runs the vendor's command and waits until the node is a member."""

from __future__ import annotations

import os
import re
import time
import typing as t

from .._base import names
from .._base.errors import Refused, TimedOut, refuse_unless_accepted
from .._base.module import ModuleContext, ModuleOutcome
from .._base.output.playbook_commands import build_rerun
from .._base.parsers.json_documents import parse_utc_time
from .._base.problems import Problem, Problems, Way, list_ways
from .._base.process.runner import OperationResult
from .._base.process.site_commands import check_argv_characters
from .._cluster import topology
from .._cluster.cluster_model import GUEST_LABEL, ClusterReading, Member, NodeIdentity
from .._cluster.cluster_reader import ClusterUnavailable, build_cluster_reader, poll_until_met
from .._cluster.config.config_file import record_join
from .._cluster.local_node import CREATION_MARKER, remove_markers, try_connection, write_creation_marker
from .._cluster.own_membership import LEFTOVER, MEMBER, NONE
from .._cluster.parsers import versions
from .._cluster.parsers.kubeadm import TOKEN_ANYWHERE
from . import vendor_command
from .guards import membership_guards

OPERATION = "join"
_START_AGAIN = (
    "Remove this node by running cluster_remove on another member, wipe it (cluster_reset with 'because: removed'), "
    "then join it again."
)
_POLL = 1.0
#: How many seconds a listed node has to become a full member after the vendor's command fails.
HALF_DONE_AFTER = 120.0


class NodeJoin:
    """Implements the ``cluster_join`` module."""

    def __init__(self, context: ModuleContext) -> None:
        self._context = context
        self._params = context.params
        self._host = context.read_host_identity()
        self._params["confirm"] = self._params["confirm"] or self._host.name
        name = names.normalise_name(self._params["node_name"] or self._host.name)
        self._me = NodeIdentity(name, (self._host.name, *self._host.addresses))
        self._reader = build_cluster_reader(context, timeout=20.0)
        self._peer = names.normalise_name(self._params["peer"])
        self._accepted: list[Problem] = []
        self._half_done_since: float | None = None
        self._before = "absent"
        self._changed = False

    def run(self) -> ModuleOutcome:
        """Start the join or attach to a running join, and return its progress."""
        begun = self._context.operations.status(OPERATION)
        command_runs = begun is not None and begun.running
        standing, why, cluster = self._reader.read_own_membership(self._me, self._params["state_paths"])
        ended_unseen = begun is not None and begun.has_succeeded_unreported
        # If the host is empty, it has been wiped since that unreported join.
        under_way = command_runs or (ended_unseen and standing != NONE)
        if standing == MEMBER:
            self._before = "member"
        elif under_way:
            self._before = "joining"
        if self._params["watch"] and not self._has_to_begin_again(begun, standing):
            return self._outcome("joining", words=begun.output_tail if begun else None)
        self._check(standing, why, cluster, under_way)
        member = self._mine(cluster)
        self._label(member)
        if standing == MEMBER and member is not None and not command_runs:
            return self._finish(member, cluster)
        self._changed = not under_way
        if self._context.check_mode:
            return self._outcome("member")
        if not under_way:
            self._begin(after_unseen_join=ended_unseen)
        elif command_runs:
            self._start_or_attach()
        return self._follow()

    def _begin(self, after_unseen_join: bool) -> None:
        if after_unseen_join:
            self._context.operations.acknowledge(OPERATION)
        self._prepare_marker()
        self._start_or_attach()

    def _finish(self, member: Member, cluster: ClusterReading | None) -> ModuleOutcome:
        """Finish joining a node that is already listed in the cluster, waiting until it is healthy."""
        if not self._has_joined(member, self._context.operations.status(OPERATION)):
            return self._outcome("member") if self._context.check_mode else self._follow()
        if not self._context.check_mode:
            self._settle()
        return self._outcome("member", member, cluster)

    def _follow(self) -> ModuleOutcome:
        """Wait for the join to finish, unless the caller is monitoring it."""
        if self._params["wait"]:
            return self._await()
        self._report_early_failure()
        return self._outcome("joining")

    def _has_to_begin_again(self, begun: OperationResult | None, standing: str) -> bool:
        """Return whether the join must be restarted because it ended without approval. Raise on any other failure."""
        if begun is None or not _has_failed(begun) or standing == MEMBER:
            return False
        self._failed(begun)
        return True

    def _mine(self, cluster: ClusterReading | None) -> Member | None:
        return cluster.member(*self._me.names) if cluster is not None else None

    def _label(self, member: Member | None) -> None:
        """Set or remove the guest label, which distinguishes a DR node being prepared from permanent members."""
        guest = self._params["guest"]
        if member is None or not member.in_kubernetes:
            return
        is_labelled_as_wanted = guest is bool(member.guest)
        if is_labelled_as_wanted or self._context.check_mode:
            return
        try:
            self._reader.label(member.name, GUEST_LABEL, "true" if guest else None)
        except ClusterUnavailable as error:
            self._context.warn(f"Could not update the {GUEST_LABEL} label on {member.name}: {error.message}")

    def _check(self, standing: str, why: str, cluster: ClusterReading | None, under_way: bool) -> None:
        """Run all checks and report all problems together. A running join was already checked when it started."""
        params = self._params
        mine = names.normalise_names([*self._me.names, "localhost", "127.0.0.1", "::1"])
        members = list(map(names.normalise_name, params["members"]))
        reasons = Problems(self._context.check_confirmed_host(self._host))
        token = params["token"]
        # In check mode, there may be no token yet.
        checked = None if token is None and self._context.check_mode else token or ""
        reasons += membership_guards.check_join_arguments(checked, self._peer, mine, members)
        reasons += check_argv_characters(params["extra_args"])
        if standing == MEMBER:
            if cluster is None or cluster.member(self._peer) is None:
                reasons.add(
                    "FOREIGN_MEMBER",
                    f"this host is a member of a cluster that does not include {self._peer}: {why}.",
                    "Find out which cluster this host belongs to. Remove it from that cluster and reset it before "
                    "joining another.",
                )
        elif not under_way:
            reasons += self._reasons_to_begin(standing, why, {reason.code for reason in reasons})
        self._accepted = refuse_unless_accepted(reasons, params["accept"], "This host did not join.")

    def _reasons_to_begin(self, standing: str, why: str, known: set[str]) -> list[Problem]:
        """Return any reasons not to start a join.

        The peer is not contacted if ``known`` shows that it is invalid.
        """
        params = self._params
        said = params["own_version"] or ""
        unparsed = (
            said if versions.is_same_release(said, params["cluster_version"]) else self._context.quote_output(said)
        )
        reasons = Problems(
            membership_guards.check_dsm_versions(
                versions.find_version_in_output(said) or unparsed, params["cluster_version"]
            )
        )
        reasons += membership_guards.check_token_expiry(_parse_token_expiry(params["token_expires"]), time.time())
        if standing == LEFTOVER:
            reasons.add(
                "LEFTOVER",
                f"this host is not clean: {why}.",
                "Reset this host with cluster_reset first. Leftover data can corrupt the cluster's database.",
            )
        elif standing != NONE:
            reasons.add(
                "MEMBERSHIP_UNKNOWN",
                f"this host is not clean and may still be an active member: {why}.",
                "Do not reset the host until its membership is known. Repair its control plane, then rerun the task.",
            )
        else:
            reasons += self._argument_reasons()
        meant = known.isdisjoint({"PEER_MALFORMED", "PEER_IS_SELF"})
        if meant and not any(try_connection(self._peer, port).outcome == "open" for port in params["peer_ports"]):
            reasons.add(
                "PEER_UNREACHABLE",
                f"{self._peer} is not responding on any of these ports: {', '.join(map(str, params['peer_ports']))}.",
                "Check that the peer is a running cluster member and that this host can reach these ports.",
            )
        return reasons + vendor_command.check_conflicting_operations(self._context, OPERATION)

    def _argument_reasons(self) -> list[Problem]:
        """Check the arguments against the commands' help text. For a guest, also check ``remove`` and ``reset``."""
        settings = self._context.appliance
        given = {OPERATION: [*settings.join_args, *self._params["extra_args"]]}
        if self._params["guest"]:
            given.update(remove=list(settings.remove_args), reset=list(settings.reset_args))
        return vendor_command.check_required_arguments(self._context, given)

    def _prepare_marker(self) -> None:
        """When joining an unaccepted cluster, copy its marker. When joining production, remove any old markers."""
        marker = self._params["trial"]
        if marker:
            write_creation_marker(
                dict(marker, host=self._host.name, created_on=marker.get("created_on") or marker.get("host"))
            )
        else:
            remove_markers()
        record_join(os.path.dirname(CREATION_MARKER))

    def _start_or_attach(self) -> None:
        token = self._params["token"] or ""
        settings = vendor_command.fill_placeholders(self._context, self._context.appliance.join_args)
        argv = vendor_command.build_join_command(self._peer, token, [*settings, *self._params["extra_args"]])
        vendor_command.run_vendor_command(
            self._context, argv, timeout=5.0, secrets=[token], patterns=[TOKEN_ANYWHERE], wait=False
        )

    def _report_early_failure(self) -> None:
        """Raise an error if the command has already failed, so that the caller does not wait for the node in vain."""
        status = self._context.operations.status(OPERATION)
        if status is not None and _has_failed(status):
            standing, _why, _cluster = self._reader.read_own_membership(self._me, self._params["state_paths"])
            if standing != MEMBER:
                self._failed(status)

    def _await(self) -> ModuleOutcome:
        try:
            _elapsed, outcome = poll_until_met(
                self._look, self._params["timeout"], _POLL, f"{self._host.name} is a full member"
            )
        except TimedOut as error:
            status = self._context.operations.status(OPERATION)
            if status is not None and status.running and self._wants_approval(status):
                return self._outcome("awaiting_approval", words=status.output_tail)
            error.ways = list_ways(
                "Rerun to attach to the running join; a second join will not be started. If the join makes no "
                "progress, find out why the new node's database is down (kubectl get pods)."
            )
            error.details["output_tail"] = status.output_tail if status else ""
            raise
        return t.cast(ModuleOutcome, outcome)

    def _has_joined(self, member: Member, status: OperationResult | None) -> bool:
        """Return whether the join counts. If its command failed, only ready pods show that DSM works on the node."""
        needs_ready_pods = self._params["serving"] or (status is not None and _has_failed(status))
        return topology.is_member_healthy(member) if needs_ready_pods else member.up(True)

    def _settle(self) -> None:
        """Record that the join counts, so that later runs do not report a failure of its command."""
        ended = self._context.operations.acknowledge(OPERATION)
        if ended is not None and _has_failed(ended):
            vendor_command.warn_of_exit_code(self._context, OPERATION, ended, "this host is a full member")
            self._context.operations.forget(OPERATION)

    def _look(self) -> tuple[bool, t.Any]:
        """Return True and the outcome if the join has finished, otherwise False and the current state."""
        status = self._context.operations.status(OPERATION)
        if status is not None and status.running:
            # The cluster has not reached its final state yet, and querying it would slow down the busy node.
            return False, {"standing": "the vendor's command is running", "operation_running": True, "node": None}
        standing, why, cluster = self._reader.read_own_membership(self._me, self._params["state_paths"])
        member = self._mine(cluster)
        if standing == MEMBER and member is not None and self._has_joined(member, status):
            self._settle()
            self._label(member)
            return True, self._outcome("member", member, cluster)
        if status is not None and status.rc != 0 and standing != MEMBER:
            return True, self._failed(status)
        self._give_up_when_half_done(status, standing, member)
        return False, {"standing": why, "operation_running": False, "node": member.as_dict() if member else None}

    def _give_up_when_half_done(self, status: OperationResult | None, standing: str, member: Member | None) -> None:
        """Raise an error if the node is still only partly joined ``HALF_DONE_AFTER`` seconds after a failure."""
        if status is None or status.rc == 0 or standing != MEMBER or member is None:
            self._half_done_since = None
            return
        now = time.monotonic()
        if self._half_done_since is None:
            self._half_done_since = now
        if now - self._half_done_since < HALF_DONE_AFTER:
            return
        self._context.operations.acknowledge(OPERATION)
        ways = [Way(_START_AGAIN)]
        if not self._is_joining_trial():
            rerun = build_rerun(dsm_accept=f"JOIN_HALF_DONE:{member.name}")
            ways.append(Way("To let the playbook perform these steps", rerun, is_override=True))
        raise vendor_command.build_command_error(
            self._context,
            OPERATION,
            status,
            f"and {member.name} is in the cluster but DSM was still not working there after {HALF_DONE_AFTER:g} s",
            "JOIN_HALF_DONE",
            ways,
            node=member.as_dict(),
        )

    def _is_joining_trial(self) -> bool:
        """Return whether the cluster has never had clients. Playbooks do not wipe single nodes of such a cluster."""
        marker = self._params["trial"]
        # Only a move joins without waiting for pods, and it always joins production.
        return bool(marker) and not marker.get("opened") and self._params["serving"]

    def _failed(self, ended: OperationResult) -> ModuleOutcome:
        self._context.operations.acknowledge(OPERATION)
        if self._wants_approval(ended):
            return self._outcome("awaiting_approval", words=ended.output_tail)
        raise vendor_command.build_command_error(
            self._context,
            OPERATION,
            ended,
            "and this host is not a member",
            "JOIN_FAILED",
            "Read the output above. Check that the token has not expired (run kubeadm token list on a member), that "
            "the node runs the same DSM version as the cluster, and that the attestation service is reachable. Then "
            "rerun the playbook, which will clean up the node and create a new token. "
            f"{vendor_command.format_settings_hint('join_args')} You can also add arguments with dsm_join_extra_args.",
        )

    def _wants_approval(self, status: OperationResult) -> bool:
        return re.search(self._params["approval_pattern"], status.output_tail) is not None

    def _outcome(
        self, state: str, member: Member | None = None, cluster: ClusterReading | None = None, words: str | None = None
    ) -> ModuleOutcome:
        wanted = self._params["datacenter"]
        if member is not None and wanted and member.ring is not None and member.ring.datacenter != wanted:
            self._context.warn(
                f"LABELLED_LATE: the database on {member.name} started in data centre {member.ring.datacenter} "
                f"instead of {wanted}. See the vendor's article 'Data Center Labeling'."
            )
        marker = self._params["trial"]
        if marker and cluster is not None and cluster.fingerprint != marker["fingerprint"]:
            raise Refused(
                "This host joined the wrong cluster.",
                "OTHER_CLUSTER",
                "Find out which cluster the peer belongs to. This host cannot be reset with 'because: own_trial', "
                "since its marker does not match the cluster it joined.",
            )
        return ModuleOutcome(
            self._changed,
            {"state": self._before},
            {"state": state},
            state=state,
            joined_at=member.created if member else None,
            version=self._params["cluster_version"],
            fingerprint=cluster.fingerprint if cluster else None,
            node=member.as_dict() if member else None,
            vendor_words=words,
            host=self._host.as_dict(),
            accepted=[reason.as_dict() for reason in self._accepted],
        )


def _has_failed(status: OperationResult) -> bool:
    """Return whether a command has ended unsuccessfully."""
    return not status.running and status.rc != 0


def _parse_token_expiry(moment: str | None) -> float | None:
    """Convert a UTC time returned by ``join_token`` to seconds since the epoch.

    :raises Refused: the time is invalid
    """
    if not moment:
        return None
    try:
        return parse_utc_time(moment)
    except ValueError as error:
        raise Refused(
            f"token_expires is not a valid time: {error}",
            "BAD_ARGUMENTS",
            "Use the format that join_token returns (YYYY-MM-DDTHH:MM:SSZ), or omit the option.",
        ) from None


def join_cluster(context: ModuleContext) -> ModuleOutcome:
    return NodeJoin(context).run()
