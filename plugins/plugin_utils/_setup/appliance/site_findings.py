# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks the site assumptions that have no ``dsm_appliance`` key against the hosts' reports. No side effects."""

from __future__ import annotations

import itertools
import json
import shlex
import typing as t

from ....module_utils._base import names
from ....module_utils._base.parsers import certificate
from ....module_utils._cluster import cluster_model
from ....module_utils._cluster.parsers import ca_fingerprint
from ....module_utils._lifecycle import backup_config_rules
from .appliance_answers import (
    DIFFERS,
    EXPECTED,
    UNKNOWN,
    ApplianceAnswers,
    ApplianceFinding,
    check_tool_outputs,
    collect_tool_outputs,
)
from .appliance_findings import NO_EMPTY_NODE, NO_MEMBER, is_inside

#: Entries that arrive within this many seconds of each other look like parts of one backup.
_TOGETHER = 120
_NO_CONFIG = "production's config.yaml was not read"


def check_cluster_guesses(answers: ApplianceAnswers) -> t.Iterator[ApplianceFinding]:
    """Yield the findings that can be checked on any running cluster, even an empty one."""
    yield _check_tool_output(answers)
    yield _check_ring_addresses(answers)


def check_site_guesses(answers: ApplianceAnswers) -> t.Iterator[ApplianceFinding]:
    """Yield the findings about hosts, files and backups."""
    checks = (
        _check_python,
        _check_config_path,
        _check_empty_node,
        _check_certificate,
        _suggest_backup_command,
        _check_delivery,
        _check_delivery_layout,
        _check_audit_backups,
        _check_store_file_system,
    )
    return (check(answers) for check in checks)


def list_delivery_paths(answers: ApplianceAnswers) -> list[str]:
    """Return the directories to which production delivers."""
    paths = (str(section["scp"].get("path", "")) for section in answers.config.get("backups", {}).values())
    return sorted({path for path in paths if path.startswith("/")})


def read_certificate(pems: t.Sequence[str]) -> certificate.Certificate | None:
    """Parse the first of these certificates. Return None if it is missing or invalid."""
    try:
        return certificate.parse_certificate(ca_fingerprint.convert_pem_to_der(pems[0]))
    except (IndexError, ValueError):
        return None


def _check_tool_output(answers: ApplianceAnswers) -> ApplianceFinding:
    results = check_tool_outputs(answers.hosts)
    problems = list(dict.fromkeys(problem for _host, _command, problem in results if problem))
    if problems:
        return ApplianceFinding(
            "tool_output", DIFFERS, f"{' '.join(problems)} Please send the answers file to the maintainers"
        )
    failures = [node["kubectl"]["nodes"]["stderr"].strip()[-200:] for node in answers.nodes if "kubectl" in node]
    if not results:
        return ApplianceFinding("tool_output", UNKNOWN, f"kubectl failed: {failures[0]}" if failures else NO_MEMBER)
    return ApplianceFinding("tool_output", EXPECTED, f"{len(results)} command outputs were parsed successfully")


def _check_ring_addresses(answers: ApplianceAnswers) -> ApplianceFinding:
    if not answers.ring or not answers.workloads:
        return ApplianceFinding("ring_addresses", UNKNOWN, "the database ring was not read")
    pods = answers.workloads.select_pods(cluster_model.DATABASE, answers.recognised)
    strangers = [
        member.name
        for member in cluster_model.build_members(answers.listed, pods, answers.ring)
        if not member.in_kubernetes
    ]
    if strangers:
        seen = (
            f"the ring includes {', '.join(strangers)}, with no matching node or pod; check again when all pods are up"
        )
        return ApplianceFinding("ring_addresses", DIFFERS, seen)
    return ApplianceFinding("ring_addresses", EXPECTED, "every ring member is a Kubernetes node")


def _check_python(answers: ApplianceAnswers) -> ApplianceFinding:
    unread = answers.content["unread"].items()
    failed = [
        f"{host}: {why}" for host, why in unread if any(word in why.lower() for word in ("python", "sudo", "permi"))
    ]
    failed += [f"{node['host']}: not running as root, so add --become" for node in answers.nodes if not node["root"]]
    if failed:
        return ApplianceFinding("python", DIFFERS, "; ".join(failed))
    versions = sorted({str(node["python"]) for node in answers.nodes})
    return ApplianceFinding(
        "python", EXPECTED if versions else UNKNOWN, f"Python {', '.join(versions) or 'was not run'}"
    )


def _check_config_path(answers: ApplianceAnswers) -> ApplianceFinding:
    paths = answers.config_paths
    if not answers.nodes:
        return ApplianceFinding("config_path", UNKNOWN, "no node responded")
    if paths == [answers.content["config_path"]]:
        return ApplianceFinding("config_path", EXPECTED, f"the file is {paths[0]}")
    if len(paths) == 1:
        return ApplianceFinding("config_path", DIFFERS, f"the file appears to be {paths[0]}", paths[0])
    seen = (
        f"the file may be {' or '.join(paths)}"
        if paths
        else "the file is not on these nodes, but may be on other members"
    )
    if not paths and answers.configs_of_users:
        seen = (
            f"the file may be {' or '.join(answers.configs_of_users)}, which was not read because an ordinary "
            "user can modify it"
        )
    return ApplianceFinding("config_path", DIFFERS, f"{seen}: set dsm_config_path")


def _check_empty_node(answers: ApplianceAnswers) -> ApplianceFinding:
    others = [node for node in answers.nodes if node not in answers.members and node not in answers.empty]
    if others:
        files = [*others[0]["state"], *others[0]["data"]["database"], *others[0]["data"]["etcd"]]
        return ApplianceFinding(
            "empty_node", DIFFERS, f"{others[0]['host']} reports no cluster, but still has {', '.join(files)}"
        )
    if not answers.empty:
        return ApplianceFinding("empty_node", UNKNOWN, NO_EMPTY_NODE)
    return ApplianceFinding("empty_node", EXPECTED, f"{', '.join(node['host'] for node in answers.empty)}: empty")


def _check_certificate(answers: ApplianceAnswers) -> ApplianceFinding:
    service = (answers.member.get("service") or {}).get("name", "")
    shown = answers.member.get("certificates", {})
    unnamed, named = read_certificate(shown.get("", ())), read_certificate(shown.get(service, ()))
    if named is None:
        return ApplianceFinding("certificate", UNKNOWN, "no certificate was read")
    if not service or unnamed != named:
        seen = (
            "without a server name, a node presents a certificate for "
            f"{', '.join(unnamed.names) if unnamed else 'no name'}"
        )
        return ApplianceFinding("certificate", DIFFERS, f"{seen}: set dsm_service_name and dsm_api_ca manually")
    return ApplianceFinding("certificate", EXPECTED, f"issued for {', '.join(named.names)} by {named.issuer}")


def _suggest_backup_command(answers: ApplianceAnswers) -> ApplianceFinding:
    listed = json.loads(collect_tool_outputs(answers.member).get("kubectl get cronjobs") or '{"items": []}')["items"]
    jobs = [
        cron_job["metadata"] for cron_job in listed if "backup" in str(cron_job.get("metadata", {}).get("name")).lower()
    ]
    job = min(jobs, key=lambda cron_job: "audit" in cron_job["name"].lower(), default=None)
    if job is None:
        return ApplianceFinding(
            "backup_command", UNKNOWN, "no CronJob looks like a backup job, so ask the vendor for dsm_backup_now_argv"
        )
    namespace = job.get("namespace", "default")
    command = shlex.join(["kubectl", "-n", namespace, "create", "job", "NAME", f"--from=cronjob/{job['name']}"])
    return ApplianceFinding("backup_command", UNKNOWN, f"a script for dsm_backup_now_argv could run {command}")


def _check_delivery(answers: ApplianceAnswers) -> ApplianceFinding:
    backup = answers.config.get("backups", {}).get("backup")
    if not backup:
        return ApplianceFinding("delivery", UNKNOWN, "no backup is configured" if answers.config else _NO_CONFIG)
    if backup["scp"]:
        return ApplianceFinding(
            "delivery", EXPECTED, f"by SCP to {backup['scp'].get('server_ip')}:{backup['scp'].get('path')}"
        )
    keys = [key for key in answers.config["keys"] if key.startswith("backup.") and key.count(".") == 1]
    return ApplianceFinding(
        "delivery",
        DIFFERS,
        f"the backup settings ({', '.join(keys)}) do not include scp: set dsm_backup_source (docs/options/buckets.md)",
    )


def _check_delivery_layout(answers: ApplianceAnswers) -> ApplianceFinding:
    path = answers.config.get("backups", {}).get("backup", {}).get("scp", {}).get("path")
    listings = (host["deliveries"].get(path) for host in answers.hosts.values())
    entries: t.Sequence[t.Mapping[str, t.Any]] = next(filter(None, listings), ())
    if not entries:
        return ApplianceFinding("delivery_layout", UNKNOWN, "no delivered backups were found on any host")
    seen = f"{len(entries)} entries such as {entries[-1]['name']}"
    close = sum(later["time"] - earlier["time"] < _TOGETHER for earlier, later in itertools.pairwise(entries))
    if close and 2 * close >= len(entries):
        seen += (
            " arrive in groups, but each would count as a separate backup: see the layout option of the "
            "backup_ship module"
        )
        return ApplianceFinding("delivery_layout", DIFFERS, seen)
    return ApplianceFinding("delivery_layout", EXPECTED, f"{seen}, each of which counts as one backup")


def _check_audit_backups(answers: ApplianceAnswers) -> ApplianceFinding:
    if not answers.config:
        return ApplianceFinding("audit_backups", UNKNOWN, _NO_CONFIG)
    directory = backup_config_rules.find_shared_directory(answers.config["backups"])
    if not directory:
        return ApplianceFinding("audit_backups", EXPECTED, "audit log backups are not mixed with database backups")
    if answers.content["backup_exclude"]:
        return ApplianceFinding(
            "audit_backups", EXPECTED, f"audit log backups are also in {directory}, but dsm_backup_exclude is set"
        )
    return ApplianceFinding(
        "audit_backups",
        DIFFERS,
        f"audit log backups are also in {directory}. {backup_config_rules.SEPARATE.rstrip('.')}",
    )


def _check_store_file_system(answers: ApplianceAnswers) -> ApplianceFinding:
    path = answers.content["store_path"]
    stores = [host for host in answers.hosts.values() if host["is_store"]]
    candidates = stores or [host for host in answers.hosts.values() if not host["installed"]]
    kinds = {}
    for host in candidates:
        mount = max(
            (file_system for file_system in host["file_systems"] if is_inside(path, [file_system])), key=len, default=""
        )
        kinds[host["host"]] = str(host["file_systems"].get(mount, "unknown"))
    seen = f"{path} is on {', '.join(f'{kind} ({host})' for host, kind in kinds.items())}"
    if not kinds:
        return ApplianceFinding("store_file_system", UNKNOWN, "no possible store host responded")
    if not names.normalise_names(kinds.values()).isdisjoint(("cifs", "smb3", "nfs")):
        return ApplianceFinding("store_file_system", DIFFERS, f"{seen}: choose another dsm_store_path")
    is_plain = all(kind != "unknown" and not kind.startswith(("fuse", "nfs")) for kind in kinds.values())
    return ApplianceFinding("store_file_system", EXPECTED if is_plain else UNKNOWN, seen)
