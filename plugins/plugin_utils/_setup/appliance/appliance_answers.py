# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds and reads the answers file, which holds each host's ``appliance_info`` results. No side effects."""

from __future__ import annotations

import functools
import re
import typing as t

from ....module_utils._base import names
from ....module_utils._base.errors import Unreadable
from ....module_utils._base.settings import appliance, appliance_redaction
from ....module_utils._base.settings.variables import find_variable_default
from ....module_utils._cluster.cluster_model import Member, RingNode
from ....module_utils._cluster.parsers import kubectl, nodetool
from ....module_utils._lifecycle.survey.workloads import Workloads

Data = t.Mapping[str, t.Any]

SCHEMA = 1
EXPECTED, DIFFERS, UNKNOWN = "as expected", "differs", "not verified"
#: Signs that a ``config.yaml`` is that of DSM, in its keys and in its path
_KEY_OF_DSM = re.compile(r"(?i)^(backup|auditBackup)$|sdkms|keepalived|attestation")
_PATH_OF_DSM = re.compile(r"(?i)dsm|sdkms|fortanix|^/(root|home/[^/]+)/config\.ya?ml$")
_PARSERS: dict[str, t.Callable[[str], t.Any]] = {
    "kubectl get nodes": kubectl.parse_nodes,
    "kubectl get pods": kubectl.parse_pods,
    "kubectl get cronjobs": kubectl.parse_running_jobs,
    "nodetool status": nodetool.parse_complete_ring_status,
    "nodetool describecluster": lambda text: (nodetool.parse_schema_versions(text), nodetool.parse_replication(text)),
    "nodetool tablestats": nodetool.parse_keyspaces_with_data,
}


class ApplianceFinding(t.NamedTuple):
    """The observation (``seen``) for one assumption. ``value`` is the correct setting, if known."""

    name: str
    verdict: str
    seen: str
    value: t.Any = None


def build_answers_file(hosts: t.Mapping[str, Data], unread: t.Mapping[str, str], known: Data) -> dict[str, t.Any]:
    """Return the contents of the answers file.

    :param hosts: each host's answers
    :param unread: the reason why each remaining host could not be read
    :param known: the inventory variables
    """
    return {
        "schema": SCHEMA,
        "appliance": appliance_redaction.redact_appliance_variable(known.get("dsm_appliance")),
        "config_path": str(known.get("dsm_config_path") or find_variable_default("dsm_config_path")),
        "store_path": str(known.get("dsm_store_path") or find_variable_default("dsm_store_path")),
        "service_address": str(known.get("dsm_service_address") or "").strip(),
        "backup_exclude": names.parse_item_list(known.get("dsm_backup_exclude") or []),
        "hosts": dict(hosts),
        "unread": dict(unread),
    }


def check_tool_outputs(hosts: t.Mapping[str, Data]) -> list[tuple[str, str, str]]:
    """Return a (host, command, problem) tuple for each tool output.

    The problem is empty if the output can be parsed.
    """
    found = []
    for host, answers in hosts.items():
        for command, text in collect_tool_outputs(answers).items():
            try:
                _PARSERS[command](text)
                found.append((host, command, ""))
            except Unreadable as error:
                found.append((host, command, error.message))
    return found


def collect_tool_outputs(answers: Data) -> dict[str, str]:
    """Return the output of each command that succeeded on a host and has a parser."""
    commands = {f"kubectl get {kind}": output for kind, output in answers.get("kubectl", {}).items()}
    if answers.get("attempts"):
        commands["nodetool status"] = answers["attempts"][-1]
    commands.update({f"nodetool {name}": output for name, output in answers.get("nodetool", {}).items()})
    return {name: str(output["stdout"]) for name, output in commands.items() if output["rc"] == 0 and name in _PARSERS}


class ApplianceAnswers:
    """The answers of all hosts."""

    def __init__(self, content: Data) -> None:
        self.content = content
        self.settings = appliance.parse_appliance(content["appliance"])
        self.hosts: t.Mapping[str, Data] = content["hosts"]
        #: the hosts with DSM installed, followed by the responding members and the empty nodes among them
        self.nodes = [host for host in self.hosts.values() if host["installed"]]
        self.members = [node for node in self.nodes if "kubectl get pods" in collect_tool_outputs(node)]
        self.empty = [node for node in self.nodes if "help" in node]
        #: the member that speaks for the cluster
        self.member: Data = max(self.members, key=lambda member: "nodetool" in member, default={})

    def _parsed(self, command: str, parse: t.Callable[[str], t.Any]) -> t.Any:
        try:
            return parse(collect_tool_outputs(self.member).get(command, ""))
        except Unreadable:
            return None

    @functools.cached_property
    def workloads(self) -> Workloads | None:
        """The cluster's pods."""
        return t.cast("Workloads | None", self._parsed("kubectl get pods", Workloads))

    @functools.cached_property
    def recognised(self) -> appliance.Appliance:
        """The settings, adjusted to match the DSM pods that were detected."""
        return self.workloads.recognised(self.settings) if self.workloads else self.settings

    @functools.cached_property
    def listed(self) -> list[Member]:
        """The Kubernetes nodes."""
        return list(self._parsed("kubectl get nodes", kubectl.parse_nodes) or ())

    @functools.cached_property
    def ring(self) -> list[RingNode]:
        """The database nodes."""
        return list(self._parsed("nodetool status", nodetool.parse_ring_status) or ())

    @functools.cached_property
    def api_port(self) -> int | None:
        """The port on which the API responded."""
        return next((int(listener["port"]) for listener in self.member.get("ports", ()) if listener["is_api"]), None)

    @functools.cached_property
    def config_paths(self) -> list[str]:
        """The path of production's ``config.yaml``, or several candidates if it is ambiguous."""
        configs = [config for node in self.members or self.nodes for config in node["configs"]]
        if any(config["path"] == self.content["config_path"] for config in configs):
            return [self.content["config_path"]]
        signs = {
            config["path"]: 2 * any(map(_KEY_OF_DSM.search, config["keys"])) + bool(_PATH_OF_DSM.search(config["path"]))
            for config in configs
            if config["path"] != self.settings.recovery_config_path
        }
        return sorted(path for path, count in signs.items() if count and count == max(signs.values()))

    @functools.cached_property
    def configs_of_users(self) -> list[str]:
        """Files whose paths suggest production's ``config.yaml``, but which are writable by ordinary users."""
        paths = {path for node in self.members or self.nodes for path in node.get("configs_of_users", ())}
        return sorted(filter(_PATH_OF_DSM.search, paths))

    @functools.cached_property
    def config(self) -> Data:
        """Facts about production's ``config.yaml``. Empty if it is not clear which file that is."""
        configs = (config for node in (*self.members, *self.nodes) for config in node["configs"])
        return next((config for config in configs if [config["path"]] == self.config_paths), {})

    @functools.cached_property
    def service_addresses(self) -> frozenset[str]:
        """The service addresses that do not belong to any node."""
        resolved = [address for member in self.members for address in member.get("service", {}).get("addresses", ())]
        of_nodes = names.normalise_names(address for node in self.listed for address in node.addresses)
        return names.normalise_names(filter(None, [self.content["service_address"], *resolved])) - of_nodes

    def help(self, command: str) -> str:
        """Return the help text for an ``sdkms-cluster`` command, or an empty string."""
        return next((str(node["help"][command]) for node in self.empty if node["help"].get(command)), "")
