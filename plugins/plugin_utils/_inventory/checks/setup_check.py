# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds setup problems in the inventory variables and the hosts' results. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ....module_utils._api import canary_app
from ....module_utils._base import names
from ....module_utils._base.output.playbook_commands import build_command, build_prepare_command
from ....module_utils._base.output.tables import group_by_key
from ....module_utils._base.problems import UNCHECKED, Problem, Problems, Way, read_ways
from ....module_utils._cluster import topology
from ....module_utils._cluster.event_log import EventLog
from ....module_utils._cluster.parsers import versions
from ....module_utils._ship.buckets import bucket_settings
from ....module_utils._ship.screening import merged_backups
from ..._common import host_access, site_task_files, unreadable_variables
from ..._plan.observe import observed_appliance
from ..._plan.observe.host_reports import NodeReport, ReportedEndpoint
from ..._plan.observe.node_identities import NodeIdentities
from ..._plan.site import InventoryHost
from ..._settings import derived_variables, retention_mistakes, value_checks
from ..._shipping.ship_plan import read_source_location
from .setup_findings import HostFindings

Known = t.Mapping[str, t.Any]

#: These codes override a risk in other playbooks, so they get separate codes that only silence the finding here.
_FINDINGS = {"COPIES_UNKNOWN": "COPIES_NOT_SHOWN", "RING_UNKNOWN": "RING_NOT_SHOWN"}
#: The codes of the kinds of ``ApiError`` that a missing route or a firewall causes
_NOT_REACHED = [f"API_{kind.upper()}" for kind in ("no_route", "timeout", "refused")]


def check_variables(hosts: t.Mapping[str, Known], broken: t.Mapping[str, t.Mapping[str, str]]) -> list[Problem]:
    """Check for unknown variable names, values of the wrong type and templates that fail to evaluate.

    :param hosts: the variables that have this collection's prefixes, keyed by host
    :param broken: the unreadable variables and their errors, keyed by host
    """
    found = group_by_key(
        (reason, host) for host in hosts for reason in _check_host_variables(hosts[host], broken.get(host, {}))
    )
    return [
        reason if len(on) == len(hosts) else replace(reason, message=f"{reason.message} ({', '.join(on)})")
        for reason, on in found.items()
    ]


def _check_host_variables(known: Known, broken: t.Mapping[str, str]) -> t.Iterator[Problem]:
    """Yield the problems with one host's variables."""
    for name, value in known.items():
        yield from value_checks.check_variable_name(name) or value_checks.check_variable_value(name, value)
    yield from retention_mistakes.check_retention_ages(known)
    files = [name for name in known if name.endswith(("_metrics", "_output")) and isinstance(known[name], str)]
    for path, several in group_by_key((known[name].strip(), name) for name in files).items():
        if path and len(several) > 1:
            message = (
                f"{' and '.join(several)} point to the same file, {path}, so the jobs overwrite each other's output"
            )
            yield Problem("FILE_SHARED", message, "use a separate file for each variable")
    for name, why in broken.items():
        yield unreadable_variables.build_unreadable_reason(name, why)


def check_duplicate_hosts(identities: t.Mapping[str, t.Iterable[str]]) -> list[Problem]:
    """Find hosts that share an address, serial number or node name.

    A command meant for one of them could reach the other.

    :param identities: the other names, addresses and serial numbers of each host
    """
    spelled = {host: names.normalise_names(filter(None, (host, *others))) for host, others in identities.items()}
    found = group_by_key((spelling, host) for host in spelled for spelling in spelled[host])
    return [
        Problem(
            "HOSTS_ALIKE",
            f"{' and '.join(hosts)} are both known as {spelling}",
            "correct ansible_host, dsm_address, dsm_serial or dsm_node_name for one of these hosts, or remove that "
            "host",
        )
        for spelling, hosts in found.items()
        if len(hosts) > 1
    ]


def explain_unreachable_host(host: str, result: Known) -> Problem:
    """Return the reason why commands cannot be run on a host."""
    said = str(result.get("msg") or result.get("stderr") or "no response")
    problem = host_access.diagnose_result(result) or host_access.diagnose_connection(said)
    return Problem(
        "HOST_UNREACHABLE", problem.message, [*problem.ways, host_access.build_login_test(["all"])], subject=host
    )


def check_host_findings(host: str, seen: HostFindings, needs_config: bool) -> list[Problem]:
    """Return the problems that the survey of a host shows.

    :param needs_config: whether the host is a prepared DR node, which should have a ``config.yaml``
    """
    if seen.user_id is None:
        return [explain_unreachable_host(host, seen.failure)]
    if seen.user_id != 0:
        return [Problem("NOT_PERMITTED", "commands do not run as root", "run with ansible_become: true")]
    reasons = Problems()
    cluster = seen.cluster
    if cluster.get("error_code"):
        reasons.add(str(cluster["error_code"]), _read_error_line(cluster), read_ways(cluster))
    has_its_own_config = bool((cluster.get("create_config") or {}).get("is_own"))
    if needs_config and not has_its_own_config and seen.is_missing(seen.config_path):
        reasons.add(
            "CONFIG_MISSING",
            f"{seen.config_path} is missing, but rehearse and fail_over require it",
            Way("copy it from production", build_prepare_command(host)),
            risk=UNCHECKED,
        )
    if seen.is_missing(seen.authority_path):
        reasons.add(
            "CA_MISSING",
            "the file specified in dsm_node_api_ca is missing",
            "copy the file to the host, or remove dsm_node_api_ca so that the nodes use the contents of dsm_api_ca",
        )
    return reasons + _check_membership(cluster)


def _check_membership(cluster: Known) -> list[Problem]:
    """Return the reasons why a host's cluster or API cannot be read.

    :param cluster: the ``cluster_info`` result
    """
    reasons = Problems()
    failure = cluster.get("kubectl_failure")
    if failure and failure["quorum"]:
        message = f"DSM is operational, but kubectl is failing: {failure['message'].rstrip('.')}"
        reasons.add("MEMBERSHIP_UNKNOWN", message, ["check dsm_kubeconfig", *read_ways(failure)])
    elif cluster.get("membership") == "unknown":
        reasons.add(
            "MEMBERSHIP_UNKNOWN",
            str(cluster.get("membership_why")).rstrip("."),
            "start its control plane, or correct dsm_kubeconfig",
        )
    elif cluster.get("membership") == "member" and not (cluster.get("cluster") or {}).get("nodes"):
        reasons.add(
            "MEMBERSHIP_UNKNOWN",
            "DSM is responding, but kubectl does not list any nodes",
            "start its control plane, or correct dsm_kubeconfig",
        )
    answer = ((cluster.get("cluster") or {}).get("health") or {}).get("plain") or {}
    if answer.get("failure") == "tls":
        reasons.add(
            "API_CERTIFICATE",
            str(answer.get("why")).rstrip("."),
            "set dsm_api_ca to a file on the controller that contains the API certificate's CA, and set "
            "dsm_service_name to a name in the API certificate",
        )
    return reasons


def check_create_configs(
    nodes: t.Sequence[InventoryHost],
    dr_nodes: t.Container[str],
    reports: t.Mapping[str, Known],
    service: t.Sequence[ReportedEndpoint],
) -> list[Problem]:
    """Return the reasons why a plan would refuse the configuration file that a DR node creates its cluster from.

    :param reports: ``cluster_info`` results, keyed by host
    :param service: the endpoints that the service name resolves to
    """
    answers = t.cast(t.Mapping[str, NodeReport], {host: one for host, one in reports.items() if "membership" in one})
    known = NodeIdentities(nodes, answers, EventLog(None))
    answering = [node for node in nodes if node.name in answers]
    configs = {node.name: observed_appliance.read_node_configs(node, answers, service, known) for node in answering}
    members = [host for host in configs if host not in dr_nodes and answers[host]["membership"] == "member"]
    source = next((host for host in members if configs[host].of_node), "")
    found: list[Problem] = []
    for node in answering:
        if node.name not in dr_nodes:
            continue
        own = configs[node.name]
        if own.address and source:
            # The next preparation or rehearsal replaces whatever the host has now.
            objection = own.objection(configs[source].of_node, f"the config.yaml of {source}")
            reasons = [objection] if objection else []
        else:
            reasons = list(observed_appliance.check_creation_config(node, answers, service, known))
        found += [replace(reason, subject=node.name) for reason in reasons]
    return found


def check_production_cluster(shown: t.Iterable[Known]) -> list[Problem]:
    """Return production's weak spots as reported by one member, preferably a member that can read the database ring.

    :param shown: the ``cluster`` value from each production node's ``cluster_info`` result
    """
    with_nodes = [cluster for cluster in shown if cluster.get("nodes")]
    if not with_nodes:
        return []
    fullest = next((cluster for cluster in with_nodes if cluster.get("ring_known")), with_nodes[0])
    reasons = []
    for spot in fullest.get("thin_spots") or ():
        code = str(spot["code"])
        remedy = topology.REMEDIES.get(code, topology.LOOK)
        reasons.append(Problem(_FINDINGS.get(code, code), str(spot["message"]), remedy, risk=UNCHECKED))
    version = str(fullest.get("version") or "")
    if versions.is_unsupported_release(version):
        oldest = ".".join(map(str, versions.OLDEST))
        message = f"production runs DSM {version}, but disaster recovery on other nodes requires {oldest} or newer"
        reasons.append(Problem("DSM_TOO_OLD", message, "upgrade DSM first"))
    return reasons


def check_kubernetes_secrets(modes: t.Collection[str], steps: t.Any, backups: t.Sequence[Known]) -> list[Problem]:
    """Check that a site without SGX stores and restores its Kubernetes secrets, which are needed to decrypt backups.

    :param modes: the ``server_mode`` of each production node that reported one
    :param steps: the DR nodes' ``dsm_restore_steps``
    :param backups: the stored backups, listed with the secrets as a required part
    """
    if "Software" not in modes:
        return []
    without = "production runs without SGX, so its Kubernetes secrets are required to decrypt a backup, but"
    reasons = Problems()
    lacks_secrets = (any(reason["code"] == "INCOMPLETE" for reason in backup["reasons"]) for backup in backups)
    if all(lacks_secrets):
        keep = "encrypt them and set dsm_secrets_bundle (docs/options/without-sgx.md), then store them"
        fix = Way(keep, build_command("escrow_parts"))
        if not backups:
            fix = Way(f"{keep} with escrow_parts, after prepare_dr_node has run")
        reasons.add("SECRETS_NOT_KEPT", f"{without} the store has no copy of them", fix, risk=UNCHECKED)
    if steps and "{secrets}" not in str(steps):
        remedy = "use {secrets} in dsm_restore_steps, at the point where the vendor's procedure restores them"
        reasons.add("SECRETS_NOT_RESTORED", f"{without} no restore step uses them", remedy, risk=UNCHECKED)
    return reasons


def check_recovery_directories(store: str, seen: HostFindings) -> list[Problem]:
    """Find the ``dsm_recovery_sources`` directories that are missing on the store."""
    return [
        Problem(
            "SOURCE_UNREADABLE",
            f"{store}: {directory}, the backup destination for a restored cluster, is missing",
            Way(
                "create the directory and the account specified in dsm_recovery_backup",
                build_command("create_recovery_account"),
            ),
            risk=UNCHECKED,
        )
        for directory in seen.recovery_directories
        if seen.is_missing(directory)
    ]


def check_audit_log_separation(sources: t.Sequence[Known], given: Known, configs: t.Iterable[Known]) -> list[Problem]:
    """Find sources that would mistake audit log backups for database backups.

    :param sources: the backup sources for production and for a restored cluster
    :param given: the site's variables
    :param configs: ``backup_config`` results from check mode, which contain production's current backup sections
    """
    if given.get("dsm_backup_exclude"):
        return []
    sections = [
        (given.get("dsm_backup"), given.get("dsm_audit_backup")),
        (given.get("dsm_recovery_backup") or given.get("dsm_backup"), given.get("dsm_recovery_audit_backup")),
        *(
            (config["before"].get("backup"), config["before"].get("auditBackup"))
            for config in configs
            if config.get("before")
        ),
    ]
    shared = [
        source["path"]
        for source in sources
        if any(derived_variables.takes_audit_logs(source, *both) for both in sections)
    ]
    if not shared:
        return []
    return Problems.of(
        "AUDIT_LOG_IN_BACKUPS",
        f"database backups and audit log backups are both delivered to {', '.join(dict.fromkeys(shared))}, so a "
        "failover could restore a backup that contains no keys",
        "use a separate directory for the audit log (set dsm_audit_backup, then run configure_backup), or list its "
        "files in dsm_backup_exclude",
    )


def check_buckets(sources: t.Iterable[Known], credentials: t.Any, listings: t.Iterable[Known]) -> list[Problem]:
    """Find buckets with invalid settings or missing credentials.

    If there are none, find buckets that the store cannot read.

    :param credentials: ``dsm_bucket_credentials``
    :param listings: results of ``backup_ship`` with the state ``listed``
    """
    reasons = Problems()
    for bucket in (source["bucket"] for source in sources if source.get("bucket")):
        if not isinstance(bucket, t.Mapping):
            reasons.add(
                "BUCKET_INVALID",
                "the bucket setting of a backup source is not a dictionary",
                "use the format shown in docs/options/buckets.md",
            )
            continue
        name, wrong = (
            bucket_settings.format_bucket_address(bucket),
            "; ".join(bucket_settings.check_bucket_settings(bucket)),
        )
        its = credentials.get(bucket.get("name")) if isinstance(credentials, t.Mapping) and not wrong else None
        lacking = [] if bucket.get("credentials_file") else bucket_settings.list_missing_credentials(bucket, its)
        if wrong:
            reasons.add("BUCKET_INVALID", f"bucket {name}: {wrong}", "use the format shown in docs/options/buckets.md")
        elif lacking:
            remedy = f"add read-only credentials to dsm_bucket_credentials, under {bucket['name']}"
            reasons.add("BUCKET_CREDENTIALS", f"bucket {name} has no {' and no '.join(lacking)}", remedy)
    return reasons or [reason for listing in listings for reason in _check_bucket_listing(listing)]


def _check_bucket_listing(listing: Known) -> t.Iterator[Problem]:
    """Yield the reasons why a bucket could not be listed, or why the first shipment would reject its contents."""
    if code := listing.get("error_code"):
        # The first shipment installs the packages.
        yield Problem(
            code,
            _read_error_line(listing),
            read_ways(listing),
            risk=None if code != "NO_RCLONE" else UNCHECKED,
        )
    elif listing.get("rc"):
        what = f"the store's Python environment could not list a bucket: {_read_error_line(listing)}"
        yield Problem(
            "NO_RCLONE", what, Way("to install the environment", build_command("ship_backups")), risk=UNCHECKED
        )
    for notice in listing.get("notices") or ():
        code = notice["code"]
        usual = (
            f"correct the entry in the bucket, exclude it with dsm_backup_exclude, or override {code} when "
            "shipping backups"
        )
        yield Problem(code, notice["message"], merged_backups.REMEDY if code == "STRAY_FILE" else usual, risk=UNCHECKED)


def check_empty_buckets(production: t.Iterable[Known], listings: t.Iterable[Known]) -> list[Problem]:
    """Find production bucket sources whose path matches nothing. Recovery sources are empty until a failover."""
    places = {read_source_location(source) for source in production}
    listed = [at_source for listing in listings for at_source in listing.get("at_sources") or ()]
    remedy = "compare the path with the object keys in the bucket, and check that DSM's backup job has run"
    return [
        Problem("SOURCE_EMPTY", f"no backup was found at {one['place']}{one['path']}", remedy, risk=UNCHECKED)
        for one in listed
        if (one["place"], one["path"]) in places and not one["backups"]
    ]


def check_execution_environment(given: Known) -> list[Problem]:
    """Find commands and files that would be located in an execution environment, which is discarded after each job.

    :param given: the site's variables
    """
    used = {
        "dsm_isolate_host": ("dsm_isolate_argv", "dsm_unisolate_argv"),
        "dsm_open_service_host": ("dsm_open_service_steps",),
        "dsm_api_host": ("dsm_api_key",),
        "dsm_control_host": ("dsm_report_directory",),
    }
    # Task files are meant to run in the execution environment.
    if not site_task_files.has_commands(given.get("dsm_open_service_steps")):
        del used["dsm_open_service_host"]
    here = [
        name
        for name, needed in used.items()
        if any(given.get(variable) for variable in needed)
        and (given.get(name) or given.get("dsm_control_host") or "localhost") == "localhost"
    ]
    if not here:
        return []
    listed = ", ".join(here)
    return Problems.of(
        "CONTROL_HOST_MISSING",
        "localhost is an execution environment, which is discarded after each job, but these variables point to it: "
        f"{listed}",
        "set dsm_control_host to a permanent host, such as the backup store",
        risk=UNCHECKED,
    )


def check_datacenter_names(names: t.Iterable[str]) -> list[Problem]:
    """Find data centre names that are not valid labels, or that differ only in case."""
    used = set(filter(None, names))
    return [
        replace(reason, risk=UNCHECKED)
        for reason in topology.check_label_syntax(used) + topology.check_label_case(used)
    ]


class ForeseenRefusal(t.NamedTuple):
    """A reason why a playbook would stop on a host, as reported by that playbook's own checks."""

    playbook: str
    host: str
    reason: Known


def merge_refusals(refusals: t.Iterable[ForeseenRefusal]) -> list[dict[str, t.Any]]:
    """Return each reason once, with the playbooks and hosts that it would stop."""
    found = group_by_key(((refusal.reason["code"], refusal.reason["message"]), refusal) for refusal in refusals)
    reasons = []
    for (_code, message), alike in found.items():
        playbooks = " and ".join(dict.fromkeys(refusal.playbook for refusal in alike))
        hosts = ", ".join(dict.fromkeys(refusal.host for refusal in alike))
        reasons.append({**alike[0].reason, "message": f"{playbooks} would stop on {hosts}: {message}"})
    return reasons


def merge_host_reasons(reasons: t.Iterable[Problem]) -> list[Problem]:
    """Merge identical reasons from several hosts, and begin each message with its hosts, which are the subjects."""
    found = group_by_key((replace(reason, subject=""), reason.subject) for reason in reasons)
    return [
        replace(reason, message=f"{', '.join(hosts)}: {reason.message}", subject=",".join(hosts))
        for reason, hosts in found.items()
    ]


def check_canary_app(api_key: bool, asked: Known) -> list[Problem]:
    """Check that the API key is set and has the permissions that the canary needs.

    :param asked: the result of the ``canary`` module in check mode
    """
    if not api_key:
        message = "dsm_api_key is not set, but rehearsals require it. Set it before you prepare the DR node"
        return [Problem("API_KEY_MISSING", message, canary_app.HOW, risk=UNCHECKED)]
    if asked.get("error_code") in _NOT_REACHED:
        remedy = (
            "check that DSM is running and that its port is open to dsm_api_host (by default, the controller). If you "
            "use a jump host, set dsm_api_host to a host that can reach the nodes, such as the backup store"
        )
        return Problems.of(asked["error_code"], f"cannot reach the API: {_read_error_line(asked)}", remedy)
    if asked.get("failed") or asked.get("error_code"):
        code = str(asked.get("error_code") or "CANARY_NOT_WRITTEN")
        return Problems.of(
            code,
            f"the app for dsm_api_key: {_read_error_line(asked)}",
            [*read_ways(asked), f"or {canary_app.HOW}"],
        )
    lacking = asked.get("lacking_permissions") or []
    if lacking:
        return Problems.of(
            "APP_PERMISSIONS",
            f"the app for dsm_api_key lacks {', '.join(lacking)} in its default group",
            canary_app.HOW,
        )
    return []


def _read_error_line(result: Known) -> str:
    text = str(result.get("msg") or result.get("stderr") or "no response").strip()
    return text.split("\n", 1)[0].rstrip(".")
