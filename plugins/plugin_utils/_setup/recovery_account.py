# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads the recovery account's options from the inventory, and formats findings about the account."""

from __future__ import annotations

import typing as t
from collections import Counter
from dataclasses import replace

from ...module_utils._base.output.playbook_commands import build_command
from ...module_utils._base.problems import UNCHECKED, Problem, Way, capitalise
from ...module_utils._ship import recovery_places
from ...module_utils._ship.account import old_scp
from ...module_utils._ship.recovery_places import BACKUP, Known
from .._common import unreadable_variables
from .._settings import derived_variables, host_variables, value_checks

ByHost = t.Mapping[str, Known]
_OF_PRODUCTION = ("dsm_backup", "dsm_audit_backup")


def read_account_options(
    hostvars: ByHost, store: str, standby: t.Sequence[str], members: t.Sequence[str] = ()
) -> dict[str, t.Any]:
    """Return the ``recovery_account`` module's options, and the ``reasons`` why any of its variables are unusable.

    :param standby: the DR nodes and spare nodes. A recovery uses the first node's variables.
    :param members: the production nodes
    """
    given, broken = host_variables.read_dsm_variables(hostvars[next(iter(standby), store)])
    unreadable = {BACKUP: broken[BACKUP]} if BACKUP in broken else {}
    production = []
    for member in members:
        variables, errors = host_variables.read_dsm_variables(hostvars[member])
        unreadable.update({name: errors[name] for name in _OF_PRODUCTION if name in errors})
        production += [recovery_places.read_scp_destination(variables.get(name)) for name in _OF_PRODUCTION]
    reasons = [unreadable_variables.build_unreadable_reason(name, why) for name, why in unreadable.items()]
    reasons += [reason for reason in value_checks.check_variable_value(BACKUP, given.get(BACKUP)) if reason.is_hard]

    of_store = host_variables.evaluate_variables(hostvars[store], ("dsm_cluster_id",))
    cluster = {"service_name": given.get("dsm_service_name"), "id": of_store.get("dsm_cluster_id")}
    options = {
        "reasons": [reason.as_dict() for reason in reasons],
        "scp": {} if reasons else (given.get(BACKUP) or {}).get("scp") or {},
        "host_names": [store, *map(str, _read_addresses(hostvars, store).values())],
        "clients": list_addresses(hostvars, standby),
        "cluster": {name: str(value) for name, value in cluster.items() if value},
        "production": list(filter(None, production)),
    }
    return dict(host_variables.protect_from_templating(options))


def find_production_fingerprint(reports: t.Iterable[Known]) -> str:
    """Return the most common fingerprint in the nodes' ``cluster_info`` results, or an empty string."""
    counts = Counter(report["fingerprint"] for report in reports if report.get("fingerprint"))
    return str(counts.most_common(1)[0][0]) if counts else ""


def read_sender_options(
    hostvars: ByHost, standby: t.Sequence[str], results: t.Sequence[Known] | None = None
) -> dict[str, t.Any]:
    """Return the ``delivery_trial`` options that describe a restored cluster's nodes.

    :param results: the results of ``ssh -V`` on these nodes, unless each node has registered its own
    """
    options = {
        "clients": list_addresses(hostvars, standby),
        "ssh_versions": _read_ssh_versions(hostvars, standby, results),
    }
    return dict(host_variables.protect_from_templating(options))


def _read_addresses(hostvars: ByHost, host: str) -> Known:
    return host_variables.evaluate_variables(hostvars[host], ("ansible_host", "dsm_address"))


def list_addresses(hostvars: ByHost, hosts: t.Iterable[str]) -> list[str]:
    return [derived_variables.derive_host_address(host, _read_addresses(hostvars, host)) for host in hosts]


def _read_ssh_versions(
    hostvars: ByHost, hosts: t.Collection[str], results: t.Sequence[Known] | None = None
) -> dict[str, str]:
    if results is None:
        results = [hostvars[host].get("__dsm_ssh_release") or {} for host in hosts]
    return {host: str(result.get("stdout") or "") for host, result in zip(hosts, results, strict=False)}


def describe_scp_doubt(ssh_versions: t.Mapping[str, str], account: Known) -> str:
    """Return why the account's sshd rule may reject a node's ``scp``, or "". Used by runs that do not test delivery.

    :param ssh_versions: the output of ``ssh -V`` on each node
    :param account: the ``recovery_account`` module's result
    """
    doubtful = old_scp.describe_doubtful_nodes(ssh_versions)
    if not doubtful or not account.get("is_sftp_only"):
        return ""
    return f"the recovery account accepts only SFTP, and {doubtful}"


def list_scp_notes(hostvars: ByHost, standby: t.Collection[str], account: Known) -> list[str]:
    """Return the result of :func:`describe_scp_doubt` as a note."""
    doubt = describe_scp_doubt(_read_ssh_versions(hostvars, standby), account)
    return [f"{capitalise(doubt)}. {old_scp.SEE}."] if doubt else []


def list_first_backup_hints(result: Known, host: str) -> list[str]:
    """Return a possible cause of a missing first backup, from the result of ``ssh -V`` on the restored node."""
    doubtful = old_scp.describe_doubtful_nodes({host: str(result.get("stdout") or "")})
    if not doubtful:
        return []
    hint = (
        "If the first backup has not arrived, the recovery account may have refused the node's scp. By default the "
        f"account accepts only SFTP, and {doubtful}. {old_scp.SEE}."
    )
    return [hint]


def check_account_owner(account: Known) -> list[Problem]:
    """Return a soft reason if the ``recovery_account`` module found that the account belongs to another cluster."""
    other_owner = (account.get("details") or {}).get("other_owner") or ()
    return [replace(Problem.from_dict(reason), risk=UNCHECKED) for reason in other_owner]


def list_confinement_notes(account: Known) -> list[Problem]:
    """Return the problems with an existing account.

    For example, its sshd rule is lost if a template overwrites ``sshd_config``.
    """
    if not account.get("exists"):
        return []
    notes = []
    command = build_command("create_recovery_account")
    if account.get("after"):
        notes.append(Problem("", "The sshd rule for the recovery account is missing.", Way("add it", command)))
    if account.get("has_ageing"):
        message = "The recovery account's password is subject to ageing and will expire."
        notes.append(Problem("", message, Way("disable ageing", command)))
    return [*notes, *(Problem("", risk) for risk in account.get("risks", ()))]
