# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Collects facts from a host to check the collection's assumptions about appliances. Makes no changes.

Operators share the results, so they contain only data that is known to be harmless. This data keeps the tools' original
format so that it can be replayed through the parsers.
"""

from __future__ import annotations

import os
import re
import typing as t

from ..._api import health
from ..._api.client import ApiClient, ApiEndpoint
from ..._base import names
from ..._base.errors import DsmError, TimedOut
from ..._base.module import ModuleContext
from ..._base.parsers import certificate
from ..._base.parsers.pem import CERTIFICATE
from ..._base.settings import appliance_redaction
from ..._base.settings.appliance import ASSUMED, Appliance
from ..._base.settings.appliance_guesses import VENDOR_DIRECTORY
from ..._cluster import local_node
from ..._cluster.cluster_model import BACKEND, DATABASE, Pod
from ..._cluster.parsers import ca_fingerprint, kubectl, pod_roles
from . import disk_survey, output_redaction, vendor_help
from .workloads import Workloads, without_secrets

Answer = t.Dict[str, t.Any]

#: Runs in a container to locate nodetool and JMX password files. It prints the first three user names in each
#: file, because the first user may only have monitoring rights. It never prints a password.
SEARCH = "; ".join(
    (
        'for file in "$CASSANDRA_HOME"/bin/nodetool /opt/*/bin/nodetool /opt/*/*/bin/nodetool /usr/*/*/bin/nodetool',
        'do [ -x "$file" ] && echo "program $file"; done',
        'for place in "$CASSANDRA_CONF" /etc/cassandra* /etc/cassandra*/* /opt/*/conf',
        "do file=$place/jmxremote.password",
        "left=3",
        '[ -r "$file" ] && while read -r user password || [ -n "$password" ]',
        'do case $user in ""|"#"*) ;; *) [ -n "$password" ] || break',
        'echo "login $file $user"; left=$((left-1));; esac',
        'password=; [ "$left" -gt 0 ] || break',
        'done <"$file"; done; true',
    )
)
_USUAL_PORTS = (443, 8443)
_LONGEST = 500_000
#: Timeout multipliers for successive attempts. An attempt that times out is retried with a longer limit.
_PATIENCE = (1, 3)


class ApplianceSurvey:
    """Implements the ``appliance_info`` module."""

    def __init__(self, context: ModuleContext) -> None:
        self._context = context
        self._params = context.params
        self._settings = context.appliance
        self._host = context.read_host_identity()
        self._timed_out: set[str] = set()

    def collect_answers(self) -> Answer:
        """Return all survey results for this host."""
        system = re.search(r'^PRETTY_NAME="?([^"\n]*)', disk_survey.read_file_start("/etc/os-release"), re.MULTILINE)
        found = {
            "host": self._host.name,
            "system": system.group(1) if system else "",
            "python": self._host.python,
            "root": os.geteuid() == 0,
            "umask": output_redaction.parse_umask(self._run("sh", "-c", "umask")["stdout"]),
            "addresses": self._host.every_address,
            "interfaces": self._run("ip", "-o", "addr", "show")["stdout"],
            "file_systems": disk_survey.read_file_system_types(),
            "installed": self._run("sh", "-c", "command -v sdkms-cluster")["rc"] == 0,
            "is_store": os.path.isdir(self._params["store_path"]),
            "deliveries": {path: disk_survey.list_deliveries(path) for path in self._params["deliveries"]},
        }
        of_node = self._of_node() if found["installed"] else {}
        return {**found, **of_node, "timed_out": sorted(self._timed_out)}

    def _of_node(self) -> Answer:
        paths = self._settings.cluster_paths
        found: Answer = {
            "state": local_node.flatten_cluster_files(local_node.find_cluster_files(paths)),
            "files": sorted(
                {path for top in (*paths, *disk_survey.DATA_ROOTS[:1]) for path in disk_survey.list_paths_below(top)}
            ),
            "data": disk_survey.find_data_directories(paths),
            "vendor_programs": disk_survey.list_directory(VENDOR_DIRECTORY),
            "login_variables": disk_survey.read_login_variables(),
            **disk_survey.find_config_files([self._params["config_path"], self._settings.recovery_config_path]),
        }
        if local_node.select_paths_with_files([self._params["kubeconfig"]]):
            return {**found, **self._of_member()}
        if not found["state"] and not any(found["data"].values()):
            found["help"] = {name: self._help(name) for name in vendor_help.ALWAYS}
            found["help"]["sdkms-cluster"] = self._help()
        return found

    def _help(self, *command: str) -> str:
        """Return redacted help text. Use only on a host without a cluster, because ``--help`` may have side effects."""
        answer = self._run("sdkms-cluster", *command, "--help")
        return "" if answer["rc"] is None else output_redaction.redact_help(answer["stdout"] + answer["stderr"])

    def _of_member(self) -> Answer:
        found: Answer = {"kubectl": {"nodes": self._get("nodes")}}
        if found["kubectl"]["nodes"]["rc"] != 0:
            return found
        found["kubectl"]["pods"] = self._get("pods")
        found["kubectl"]["cronjobs"] = self._get("cronjobs")
        columns = "custom-columns=NAMESPACE:.metadata.namespace,NAME:.metadata.name"
        listed = self._kubectl("get", "secrets", "--all-namespaces", "-o", columns)
        found["secret_names"] = output_redaction.redact_kubectl_names(listed["stdout"][:_LONGEST])
        try:
            workloads = Workloads(found["kubectl"]["pods"]["stdout"])
            members = kubectl.parse_nodes(found["kubectl"]["nodes"]["stdout"])
        except DsmError:
            return found
        settings = workloads.recognised(self._settings)
        me = next(
            (member for member in members if member.answers_to([self._host.name, *self._host.addresses])), members[0]
        )
        database = [pod for pod in workloads.select_pods(DATABASE, settings) if pod.ready]
        if database:
            found.update(self._of_database(min(database, key=lambda pod: pod.node != me.name), workloads))
        ports = [port for pod in workloads.select_pods(BACKEND, settings) for port in workloads.api_ports(pod)]
        address = self._params["api_address"] or next(iter(me.addresses), me.name)
        return {**found, **self._of_api(address, ports, [member.name for member in members])}

    # -- the database -------------------------------------------------------------------------------------------------

    def _of_database(self, pod: Pod, workloads: Workloads) -> Answer:
        """Return the nodetool attempts made, and the output of the first successful attempt."""
        attempts: list[Answer] = []
        for settings in self._nodetool_settings(pod, workloads, attempts):
            tried = {key: getattr(settings, key) for key in ("database_container", "nodetool", "nodetool_login")}
            words = pod_roles.build_nodetool_arguments(pod, settings)
            attempts.append({**appliance_redaction.redact_settings(tried), **self._nodetool(words, "status")})
            if attempts[-1]["rc"] == 0:
                others = ("version", "describecluster", "tablestats")
                return {"attempts": attempts, "nodetool": {name: self._nodetool(words, name) for name in others}}
        return {"attempts": attempts}

    def _nodetool(self, words: t.Sequence[str], command: str) -> Answer:
        answer = self._kubectl(*words, command)
        return {**answer, "stdout": output_redaction.redact_nodetool_output(command, answer["stdout"][:_LONGEST])}

    def _nodetool_settings(self, pod: Pod, workloads: Workloads, attempts: t.Sequence[Answer]) -> t.Iterator[Appliance]:
        """Yield nodetool settings to try, choosing each according to the latest error in ``attempts``."""
        for container in dict.fromkeys([self._settings.database_container, *workloads.containers(pod)]):
            given = self._settings._replace(database_container=container)
            yield given
            is_likely = container or len(workloads.containers(pod)) < 2
            searched = (
                self._kubectl(*pod_roles.build_exec_arguments(pod, container), "sh", "-c", SEARCH) if is_likely else {}
            )
            lines = [line.split() for line in searched.get("stdout", "").splitlines()]
            programs = [(words[1],) for words in lines if len(words) == 2 and words[0] == "program"]
            logins = [("-u", words[2], "-pwf", words[1]) for words in lines if len(words) == 3 and words[0] == "login"]
            for program in dict.fromkeys([given.nodetool, ASSUMED.nodetool, *programs]):
                if program != given.nodetool:
                    yield given._replace(nodetool=program)
                if "nodetool_login" in pod_roles.find_keys_causing_error(
                    attempts[-1]["stderr"] + attempts[-1]["stdout"]
                ):
                    yield from (given._replace(nodetool=program, nodetool_login=login) for login in logins)

    # -- the API ------------------------------------------------------------------------------------------------------

    def _of_api(self, address: str, of_pods: t.Iterable[int], nodes: t.Sequence[str]) -> Answer:
        """Return the API's port and certificates, and the addresses that its name resolves to."""
        ports: list[Answer] = []
        for port in dict.fromkeys([self._settings.api_port, *_USUAL_PORTS, *of_pods]):
            endpoint = ApiEndpoint(address, port, self._params["api_host"])
            for factor in _PATIENCE:
                answer = ApiClient(endpoint, self._params["ca_path"], 5.0 * factor, self._params["ca_pem"]).ask_health(
                    "plain"
                )
                if answer.failure != "timeout":
                    break
            is_api = answer.status in (204, 503) or answer.failure in health.NOT_VERIFIED
            ports.append({"port": port, "status": answer.status, "failure": answer.failure, "is_api": is_api})
            if is_api:
                return {"ports": ports, **self._of_service(address, port, nodes)}
        self._timed_out.update(f"port {tried['port']}" for tried in ports if tried["failure"] == "timeout")
        return {"ports": ports}

    def _of_service(self, address: str, port: int, nodes: t.Sequence[str]) -> Answer:
        unnamed = self._certificates(address, port, "-noservername")
        shown = (name for name in read_certificate_names(unnamed) if "." in name and "*" not in name)
        others = (
            shown_name
            for shown_name in shown
            if not names.parse_address(shown_name) and not names.find_matching_names(shown_name, nodes)
        )
        name = self._params["api_host"] or next(others, "")
        if not name:
            return {"certificates": {"": unnamed}}
        addresses = local_node.resolve_host_name(name)
        tried = dict.fromkeys([self._settings.port_of_service, port, ASSUMED.api_port] if addresses else ())
        open_port = next(
            (candidate for candidate in tried if local_node.try_connection(name, candidate).outcome == "open"), None
        )
        return {
            "certificates": {"": unnamed, name: self._certificates(address, port, "-servername", name)},
            "service": {"name": name, "addresses": addresses, "port": open_port},
        }

    def _certificates(self, address: str, port: int, *options: str) -> list[str]:
        """Return the certificates that a server presents.

        Other output is discarded because it contains session keys.
        """
        place = f"[{address}]:{port}" if ":" in address else f"{address}:{port}"
        shown = self._run("openssl", "s_client", "-showcerts", "-connect", place, *options)
        return CERTIFICATE.findall(shown["stdout"])

    # -- commands -----------------------------------------------------------------------------------------------------

    def _get(self, kind: str) -> Answer:
        answer = self._kubectl("get", kind, "--all-namespaces", "-o", "json")
        return {**answer, "stdout": without_secrets(answer["stdout"], self._settings.backend_label)}

    def _kubectl(self, *arguments: str) -> Answer:
        """Run kubectl. If it fails, keep only the recognised error phrases from its output."""
        answer = self._run("kubectl", *arguments, environ={"KUBECONFIG": self._params["kubeconfig"]})
        if answer["rc"] is None:
            return answer
        if answer["rc"] == 0:
            return {**answer, "stderr": ""}
        return {
            **answer,
            "stdout": "",
            "stderr": output_redaction.redact_error(f"{answer['stderr']}\n{answer['stdout']}"),
        }

    def _run(self, *argv: str, environ: t.Mapping[str, str] | None = None) -> Answer:
        """Return a command's ``rc``, ``stdout`` and ``stderr``. ``rc`` is None if it failed to start or timed out."""
        for factor in _PATIENCE:
            try:
                done = self._context.runner.run(
                    argv,
                    timeout=self._params["timeout"] * factor,
                    check=False,
                    environ=environ or self._settings.environment,
                    reading=True,
                )
            except TimedOut:
                continue
            except DsmError as error:
                # The message may quote the arguments.
                return {"rc": None, "stdout": "", "stderr": f"{argv[0]} did not start ({error.code})"}
            return {"rc": done.rc, "stdout": done.stdout, "stderr": done.stderr}
        command = " ".join(argv[:2])
        self._timed_out.add(command)
        return {"rc": None, "stdout": "", "stderr": f"{command} timed out"}


def read_certificate_names(pems: t.Sequence[str]) -> tuple[str, ...]:
    """Return the names in the first certificate, or an empty tuple if it cannot be parsed."""
    try:
        return certificate.parse_certificate(ca_fingerprint.convert_pem_to_der(pems[0])).names
    except (IndexError, ValueError):
        return ()
