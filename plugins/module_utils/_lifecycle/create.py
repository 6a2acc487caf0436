# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Creates a cluster on a DR node: checks the node, derives the configuration and runs the vendor's command."""

from __future__ import annotations

import ipaddress
import os
import re
import time
import typing as t

from .._base.errors import CommandFailed, Refused, TimedOut, Unreadable, list_error_reasons, refuse_unless_accepted
from .._base.filesystem import text_encoding
from .._base.filesystem.atomic_write import write_atomic
from .._base.module import ModuleContext, ModuleOutcome, read_prefix_length
from .._base.output.playbook_commands import build_prepare_command
from .._base.parsers.json_documents import format_utc_time
from .._base.problems import Problem, Problems, Way, list_ways
from .._base.settings.appliance import format_appliance_keys
from .._cluster import appliance_mismatch, local_node, topology
from .._cluster.cluster_model import Member, NodeIdentity
from .._cluster.cluster_reader import build_cluster_reader, poll_until_met
from .._cluster.config import config_addresses
from .._cluster.config.config_file import ConfigFile, encode_config_text
from .._cluster.config.config_yaml import ConfigTextError, list_other_keys
from .._cluster.local_node import (
    RUNS,
    find_cluster_files,
    flatten_cluster_files,
    read_cluster_fingerprint,
    read_creation_marker,
    write_creation_marker,
)
from .._cluster.own_membership import MEMBER, NONE
from .._cluster.peer_results import require_peer_results
from . import backup_config_rules, derived_config, vendor_command
from .firewall.isolation_check import probe_isolation, resolve_service_addresses
from .guards import virtual_address
from .guards.membership_guards import CreateCase, check_cluster_creation, check_dsm_versions

OPERATION = "create"
_RUN_ID = re.compile(r"^[A-Za-z0-9][A-Za-z0-9._-]{0,63}\Z")
_POLL = 2.0
#: Seconds to wait for the cluster to become complete after the command fails. A kubelet reports every ten seconds.
_LAST_CHANCE = 15.0
_CREATE_AGAIN = (
    "Rerun the task with the same run_id. If the error persists, reset the node with 'because: own_trial', then "
    "recreate the cluster."
)
_IF_BACKEND_IS_DOWN = (
    f"If the DSM back end cannot start without data, set {format_appliance_keys('backend_starts_empty')} to false. "
    f"If pods cannot read their files, set {format_appliance_keys('umask')}."
)
_IF_ISOLATED = (
    "This node is isolated. If DSM uses online attestation, add the attestation service to dsm_isolation_allow, or "
    "allow it through your site's firewall."
)


class ClusterCreation:
    """Implements the ``cluster_create`` module."""

    def __init__(self, context: ModuleContext) -> None:
        self._context = context
        self._params = context.params
        self._begun = time.monotonic()
        self._command_seconds = 0.0
        self._host = context.read_host_identity()
        if "/" not in self._params["self_address"]:
            prefix = read_prefix_length(context.runner, self._params["self_address"])
            self._params["self_address"] += f"/{prefix}" if prefix is not None else ""
        self._me = NodeIdentity(self._host.name, tuple(self._host.addresses))
        self._reader = build_cluster_reader(context, timeout=20.0)
        self._observations = require_peer_results(context.params)
        self._source = context.appliance.config_of_recovery or self._params["config"]
        self._derived: derived_config.DerivedConfig | None = None
        self._accepted: list[Problem] = []
        #: advice on the settings that could explain why the cluster was incomplete at the last check
        self._hints: list[Way] = []
        if not _RUN_ID.match(self._params["run_id"]):
            raise Refused(
                f"run_id {self._params['run_id']!r} cannot be used as a file name.",
                "RUN_ID_INVALID",
                "Use at most 64 letters, digits, hyphens, dots and underscores.",
            )
        self._path = f"{RUNS}/{self._params['run_id']}/config.yaml"

    def run(self) -> ModuleOutcome:
        """Create the cluster or resume this run's earlier attempt. Return the cluster's fingerprint and marker."""
        marker = read_creation_marker()
        standing, why, cluster = self._reader.read_own_membership(self._me, self._params["state_paths"])
        fingerprint = read_cluster_fingerprint(self._params["kubeconfig"])
        is_of_this_run = self._is_of_this_run(marker)
        status = self._context.operations.status(OPERATION)
        under_way = is_of_this_run and status is not None and status.running
        before = {"cluster": fingerprint}
        member = cluster.member(*self._me.names) if cluster is not None else None
        is_finished = not under_way and standing == MEMBER and self._is_complete(member)
        if is_of_this_run and is_finished:
            return self._settle(marker or {}, before, fingerprint)
        if not under_way:
            self._check(standing, why, marker, fingerprint)
        if self._context.check_mode:
            return self._outcome(True, before, {"cluster": fingerprint or "(a new one)"}, fingerprint, marker)
        self._context.require_confirmed_host()
        if not is_of_this_run:
            marker = self._prepare()
        elif not under_way:
            self._write_config()
        started = time.monotonic()
        try:
            self._start_and_wait()
        except (CommandFailed, TimedOut) as error:
            if local_node.select_paths_with_files([local_node.ISOLATED_MARKER]):
                error.ways = (Way(_IF_ISOLATED), *(error.ways or list_ways(error.default_remedy)))
            raise
        self._command_seconds = time.monotonic() - started
        return self._settle(marker or {}, before, None)

    def _is_of_this_run(self, marker: dict[str, t.Any] | None) -> bool:
        """Return whether an earlier attempt in this run wrote the marker on this host. A failed join leaves a copy."""
        if marker is None or marker.get("created_on") not in (None, self._host.name):
            return False
        return bool(marker["run_id"] == self._params["run_id"] and marker["host"] == self._host.name)

    def _check(self, standing: str, why: str, marker: dict[str, t.Any] | None, fingerprint: str | None) -> None:
        """Check the host's identity, state, isolation and configuration, and report all problems together."""
        params = self._params
        reasons = self._context.check_confirmed_host(self._host)
        reasons += check_cluster_creation(
            CreateCase(
                subject=self._me,
                host_role=params["host_role"],
                membership=standing,
                membership_why=why,
                state_paths=tuple(flatten_cluster_files(find_cluster_files(params["state_paths"]))),
                marker=marker,
                run_id=params["run_id"],
                fingerprint=fingerprint,
                observations=self._observations,
            )
        )
        reasons += check_self_address(params["self_address"], self._host.addresses)
        reasons += check_dsm_versions(params["own_version"], None)
        reasons += self._config_reasons()
        reasons += probe_isolation(params["isolation"], self._host.every_address, params["purpose"] == "recovery")
        reasons += vendor_command.check_conflicting_operations(self._context, OPERATION)
        if standing == NONE:
            reasons += self._argument_reasons()
        self._accepted = refuse_unless_accepted(
            reasons, params["accept"], f"No cluster was created on {self._host.name}."
        )

    def _argument_reasons(self) -> list[Problem]:
        """Check the arguments against the commands' help text. For a rehearsal, also check ``reset``."""
        given = {OPERATION: self._context.appliance.create_args}
        if self._params["purpose"] == "drill":
            given["reset"] = self._context.appliance.reset_args
        return vendor_command.check_required_arguments(self._context, given)

    def _config_reasons(self) -> list[Problem]:
        params = self._params
        path = self._source
        try:
            text = "\n".join(text_encoding.split_lines(ConfigFile(path, "").read()))
            self._derived = derived_config.derive_config(text, params["drop_directory"])
        except (Refused, Unreadable) as error:
            if error.code == "CONFIG_MISSING" and self._context.appliance.derives_config:
                error.ways = (Way("Prepare the DR node to generate it", build_prepare_command(self._host.name)),)
            elif error.code == "CONFIG_MISSING" and path != params["config"]:
                error.ways = list_ways(
                    "Copy the restored cluster's config.yaml to that path, or correct "
                    f"{format_appliance_keys('recovery_config_path')}."
                )
            return list_error_reasons(error)
        except ConfigTextError as error:
            return Problems.of(
                "CONFIG_INVALID",
                f"{path}, line {error.line}: {error.problem}.",
                "Correct the file. Indent with spaces and use each key only once.",
            )
        reasons = backup_config_rules.check_other_settings(path, list_other_keys(text, derived_config.BACKUP_BLOCKS))
        reasons += derived_config.check_derived_config(
            self._derived, params["drop_directory"], params["forbidden_paths"]
        )
        return reasons + self._address_reasons(self._derived.text)

    def _address_reasons(self, text: str) -> list[Problem]:
        in_config = config_addresses.list_distinct_addresses(text)
        isolation = self._params["isolation"]
        if not in_config or not self._context.appliance.virtual_address:
            return []
        nodes = [*self._host.addresses, *(endpoint["address"] for endpoint in isolation["production_endpoints"])]
        return virtual_address.check_service_address(
            self._source, in_config, resolve_service_addresses(isolation), nodes
        )

    def _prepare(self) -> dict[str, t.Any]:
        """Write the derived configuration and then the marker, before the vendor's command starts.

        Return the marker.
        """
        self._write_config()
        marker = {
            "schema": 1,
            "run_id": self._params["run_id"],
            "process": self._observations.process,
            "host": self._host.name,
            "purpose": self._params["purpose"],
            "created_at": format_utc_time(time.time()),
            "fingerprint": None,
            "production_fingerprint": self._observations.log.production,
        }
        write_creation_marker(marker)
        return marker

    def _write_config(self) -> None:
        if self._derived is not None:
            os.makedirs(os.path.dirname(self._path), mode=0o700, exist_ok=True)
            write_atomic(self._path, encode_config_text(self._derived.text))
        if self._params["purpose"] == "recovery" and self._source != self._params["config"]:
            self._adopt_config()

    def _adopt_config(self) -> None:
        """Install the recovery configuration as this node's ``config.yaml``, to be applied when backups are enabled."""
        wanted = ConfigFile(self._source, "").read()
        config = ConfigFile(self._params["config"], "")
        os.makedirs(os.path.dirname(config.path), mode=0o755, exist_ok=True)
        try:
            present = config.read()
        except (Refused, Unreadable):
            present = wanted
        config.replace(present, wanted)

    def _start_and_wait(self) -> None:
        address = self._params["self_address"]
        arguments = vendor_command.fill_placeholders(self._context, self._context.appliance.create_args, address)
        ended = vendor_command.run_vendor_command(
            self._context, vendor_command.build_create_command(address, self._path, arguments)
        )
        try:
            patience = self._params["timeout"] if ended.rc == 0 else _LAST_CHANCE
            poll_until_met(self._look, patience, _POLL, "the new cluster is complete")
        except TimedOut as error:
            has_hints = ended.rc == 0 and self._hints
            hints = self._hints if has_hints else [Way(vendor_command.format_settings_hint("create_args"))]
            raise vendor_command.build_command_error(
                self._context,
                OPERATION,
                ended,
                "but the cluster is not complete",
                "CREATE_INCOMPLETE",
                [*hints, _CREATE_AGAIN],
                last_state=error.details.get("last_state"),
            ) from None
        vendor_command.warn_of_exit_code(self._context, OPERATION, ended, "the cluster is complete")

    def _look(self) -> tuple[bool, t.Any]:
        cluster = self._reader.read(prefer_node=self._host.name)
        member = cluster.member(*self._me.names)
        found = appliance_mismatch.check_pod_settings(cluster, self._context.appliance)
        self._hints = [
            way._replace(text=f"{reason.code}: {reason.message}; {way.text}") for reason in found for way in reason.ways
        ]
        if not found and member is not None and member.up(True):
            self._hints = [Way(_IF_BACKEND_IS_DOWN)]
        return self._is_complete(member), member.as_dict() if member else None

    def _is_complete(self, member: Member | None) -> bool:
        if member is None:
            return False
        return topology.is_member_healthy(member) if self._context.appliance.backend_starts_empty else member.up(True)

    def _settle(self, marker: dict[str, t.Any], before: dict[str, t.Any], known: str | None) -> ModuleOutcome:
        """Add the new cluster's fingerprint to the marker, and return the module outcome."""
        fingerprint = known or read_cluster_fingerprint(self._params["kubeconfig"])
        production = (self._observations.log.production, marker.get("production_fingerprint"))
        if fingerprint is not None and fingerprint in production:
            raise Refused(
                "The cluster on this host has production's fingerprint.", "IS_PRODUCTION", "Do not modify this cluster."
            )
        changed = known is None or marker.get("fingerprint") != fingerprint
        if marker.get("fingerprint") != fingerprint and not self._context.check_mode:
            marker = dict(marker, fingerprint=fingerprint)
            write_creation_marker(marker)
        return self._outcome(changed, before, {"cluster": fingerprint}, fingerprint, marker)

    def _outcome(
        self,
        changed: bool,
        before: dict[str, t.Any],
        after: dict[str, t.Any],
        fingerprint: str | None,
        marker: dict[str, t.Any] | None,
    ) -> ModuleOutcome:
        return ModuleOutcome(
            changed,
            before,
            after,
            fingerprint=fingerprint,
            derived_config=self._path,
            seconds=round(time.monotonic() - self._begun, 3),
            command_seconds=round(self._command_seconds, 3),
            marker=marker,
            removed_blocks=list(self._derived.removed) if self._derived else [],
            host=self._host.as_dict(),
            accepted=[reason.as_dict() for reason in self._accepted],
        )


def check_self_address(self_address: str, own: t.Sequence[str]) -> list[Problem]:
    """Check that ``self_address`` belongs to this host and includes the prefix length required by ``--self``."""
    if "/" not in self_address:
        return Problems.of(
            "SELF_WITHOUT_MASK",
            f"self_address {self_address!r} has no prefix length.",
            "Add the network's prefix length, for example 192.0.2.11/24.",
        )
    try:
        address = str(ipaddress.ip_interface(self_address).ip)
    except ValueError:
        return Problems.of(
            "SELF_MALFORMED",
            f"self_address {self_address!a} is not an address with a prefix length.",
            "Retype the value, for example 192.0.2.11/24. Pasted text may contain a typographic dash.",
        )
    if address not in own:
        return Problems.of(
            "SELF_NOT_HERE",
            f"{address} is not one of this host's addresses ({', '.join(own) or 'none'}).",
            "Check that this is the right host.",
        )
    return []


def create_cluster(context: ModuleContext) -> ModuleOutcome:
    return ClusterCreation(context).run()
