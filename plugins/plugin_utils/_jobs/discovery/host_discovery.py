# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Asks a host about its cluster, its API and its backup settings, and tests the connection to it."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field, replace

from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ....module_utils._base.settings.appliance import read_api_port
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, as_value, omit_unset
from ..._action.module_call import CallOptions
from ..._inventory.host_answers import HostAnswers
from ..._plan.observe.host_reports import Result
from ..._settings import run_state

#: Servers often do not send their CA. If the system does not trust it, this looks for its certificate on the node.
_READ_CERTIFICATES = r"""for seconds in 10 30; do
  said=$(timeout $seconds openssl s_client -showcerts -port "$2" -host "$1" </dev/null 2>/dev/null)
  [ $? = 124 ] && [ -z "$(printf '%s\n' "$said" | grep 'Verify return code')" ] || break
  [ $seconds = 10 ] || exit 124
done
printf '%s\n' "$said"
case $said in *'Verify return code: 0 '*) exit ;; *'BEGIN CERTIFICATE'*) ;; *) exit ;; esac
find /etc /usr/local/share/ca-certificates -xdev -type f -size -64k \
  '(' -name '*.crt' -o -name '*.pem' -o -name '*.cer' ')' 2>/dev/null |
while IFS= read -r file; do
  if printf '%s\n' "$said" | openssl verify -CAfile "$file" >/dev/null 2>&1; then openssl x509 -in "$file"; break; fi
done
"""
#: The unversioned name is preferred, because upgrading the host removes /usr/bin/python3.8. A virtual environment's
#: executable resolves to its base Python, so the environment is detected from the command line.
_FIND_PYTHON = r"""called=$(tr '\0' '\n' </proc/$PPID/cmdline | head -n 1)
if [ -f "${called%/*}/../pyvenv.cfg" ]; then echo "$called"
elif [ /proc/$PPID/exe -ef /usr/bin/python3 ]; then echo /usr/bin/python3
else readlink /proc/$PPID/exe
fi
"""


@dataclass(frozen=True)
class DiscoveryOptions:
    appliance: Result = field(default_factory=dict)
    config_path: str = ""


@dataclass(frozen=True)
class RouteOptions:
    appliance: Result = field(default_factory=dict)


@dataclass(frozen=True)
class ConnectionOptions:
    is_pipelined: bool = False


def discover_host(task: JobTask, options: DiscoveryOptions) -> JobResult:
    """Each query is tried even if an earlier one has timed out."""
    of_api = omit_unset(
        ca_path=task.setting("dsm_node_api_ca"),
        api_host=task.setting("dsm_service_name"),
        api_address=task.setting("dsm_address"),
    )
    arguments = {"kubeconfig": task.setting("dsm_kubeconfig"), "appliance": options.appliance, **of_api}
    cluster = task.query("cluster_info", arguments, CallOptions(skips_if_silent=True))
    dsm = _try_program(task, "sh", "-c", "command -v sdkms-cluster")
    address = _find_address(cluster)
    port = str(read_api_port(options.appliance))
    tls = _try_program(task, "sh", "-c", _READ_CERTIFICATES, "sh", address, port) if address else {}
    path = options.config_path or task.setting("dsm_config_path")
    of_file = {"path": path, "apply": False, "accept": ["AUDIT_LOG_LOST", "PASSWORD_EXPOSED"]}
    config = task.query("backup_config", of_file, CallOptions(node_options={}, is_preview=True))
    run_state.write_record(HostAnswers(as_value(cluster), dsm, tls, as_value(config)), task.host)
    return JobResult({"runs_programs": "rc" in dsm, "is_reachable": not dsm.get("unreachable")})


def probe_route(task: JobTask, options: RouteOptions) -> JobResult:
    """Record whether the controller can reach a member's API, unless another host is set to query it."""
    answers = run_state.read_record(HostAnswers, task.host)
    has_api = "BEGIN CERTIFICATE" in answers.tls.get("stdout", "") and answers.cluster.get("membership") == "member"
    if not has_api or task.setting("dsm_api_host") != "localhost":
        return JobResult()
    endpoint = {"name": task.host, "address": _find_address(answers.cluster), "port": read_api_port(options.appliance)}
    route = task.query("health_info", {"endpoints": [endpoint], "timeout": 5}, CallOptions(probes_for_status=True))
    run_state.write_record(replace(answers, route=as_value(route)), task.host)
    return JobResult()


def try_connection(task: JobTask, options: ConnectionOptions) -> JobResult:
    """Record the host's Python or, if the task enables pipelining, whether sudo permits it."""
    argv = ("id", "-u") if options.is_pipelined else ("sh", "-c", _FIND_PYTHON)
    try:
        result = as_value(task.run_program(*argv))
    except AnsibleError as error:
        result = {"msg": str(error)}
    answers = run_state.read_record(HostAnswers, task.target)
    answers = replace(answers, pipelined=result) if options.is_pipelined else replace(answers, python=result)
    run_state.write_record(answers, task.target)
    return JobResult()


def _find_address(report: Result) -> str:
    addresses: t.Sequence[str] = (report.get("host") or {}).get("addresses") or ()
    return next(iter(addresses), "")


def _try_program(task: JobTask, *argv: str) -> Result:
    try:
        return as_value(task.run_program(*argv))
    except AnsibleConnectionFailure:
        return {"unreachable": True}
