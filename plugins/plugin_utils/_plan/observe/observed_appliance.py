# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds differences between an appliance and ``dsm_appliance`` in ``cluster_info`` results. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base import names
from ....module_utils._base.output.playbook_commands import build_prepare_command
from ....module_utils._base.problems import Problem, Way
from ....module_utils._base.settings.appliance import format_appliance_keys
from ....module_utils._lifecycle.guards import virtual_address
from ....module_utils._lifecycle.survey import config_outline
from ..node_configs import NodeConfigs
from ..site import InventoryHost
from .host_reports import NodeReport, ReportedEndpoint, ReportedIdentity, Result, read_cluster_marker
from .node_identities import NodeIdentities


def find_common_mismatches(members: t.Iterable[NodeReport]) -> tuple[Problem, ...]:
    """Return the mismatches that all members report.

    A mismatch on only some members indicates a fault rather than a wrong setting.
    """
    found = [report.get("misfits") or () for report in members if report.get("cluster")]
    common = [Problem.from_dict(fields) for fields in next(iter(found), ())]
    for of_member in found:
        codes = {fields["code"] for fields in of_member}
        common = [reason for reason in common if reason.code in codes]
    return tuple(common)


def check_creation_config(
    host: InventoryHost,
    reports: t.Mapping[str, NodeReport],
    endpoints: t.Iterable[ReportedEndpoint],
    known: NodeIdentities,
) -> tuple[Problem, ...]:
    """Return the problems with the configuration file from which a host would create a cluster.

    :param endpoints: the endpoints from ``health_info``, including those of the service name
    """
    config = reports[host.name].get("create_config")
    if not config:
        return ()
    if config["is_own"] and not config["readable"]:
        remedy = Way(
            f"put the recovery config.yaml at that path, or correct {format_appliance_keys('recovery_config_path')}"
        )
        if read_recovery_address(reports[host.name]):
            remedy = Way(
                f"copy production's config.yaml to {host.config_path} on that host, so that the run can generate the "
                "file. If production is running, this playbook does so",
                build_prepare_command(host.name),
            )
        return (Problem("CONFIG_MISSING", f"{config['path']} does not exist", remedy),)
    # A host without the file receives a copy from another host.
    copied = (report.get("create_config") or {} for report in reports.values())
    source = config if config["readable"] else next((other for other in copied if other.get("readable")), config)
    # A trial cluster on the host is wiped before the next cluster is created, which releases its addresses.
    staying = [report for report in reports.values() if not _share_unapproved_cluster(report, reports[host.name])]
    members = [report for report in staying if _is_member(report)]
    others = [report for report in staying if not _is_member(report)]
    virtual = _list_virtual_candidates(
        host, endpoints, _list_held_addresses(members) - _list_held_addresses(others), known
    )
    return tuple(virtual_address.check_service_address(config["path"], source["addresses"], virtual, ()))


def read_node_configs(
    host: InventoryHost,
    reports: t.Mapping[str, NodeReport],
    endpoints: t.Iterable[ReportedEndpoint],
    known: NodeIdentities,
) -> NodeConfigs:
    """Return the configuration files that a host reported, and the addresses relevant to its recovery file."""
    config = reports[host.name].get("create_config") or {}
    found = NodeConfigs(of_node=config_outline.read_outline(config.get("of_node") or ()))
    if not config.get("is_own"):
        return found
    address = read_recovery_address(reports[host.name])
    members = [report for report in reports.values() if _is_member(report) and not _has_unapproved_cluster(report)]
    others = [report for report in reports.values() if report not in members]
    return found._replace(
        of_recovery=config_outline.read_outline(config.get("of_recovery") or ()),
        recovery_path=config["path"],
        address=address,
        address_owner=host.recovery_address_owner or _find_address_owner(address, reports, known),
        virtual=_list_virtual_candidates(
            host, endpoints, _list_held_addresses(members) - _list_held_addresses(others), known
        ),
    )


def read_recovery_address(report: Result) -> str:
    """Return the address that runs write to a host's recovery file, or ""."""
    return str((report.get("create_config") or {}).get("recovery_address") or "")


def find_recovery_address_owner(addresses: t.Iterable[tuple[str, str]], report: Result) -> str:
    """Return the host that uses the reporting host's recovery address, or "".

    ``addresses`` contains (host, address) pairs.
    """
    wanted = names.parse_address(read_recovery_address(report))
    return next((host for host, address in addresses if wanted and names.parse_address(address) == wanted), "")


def _list_virtual_candidates(
    host: InventoryHost, endpoints: t.Iterable[ReportedEndpoint], held: frozenset[str], known: NodeIdentities
) -> frozenset[str]:
    """Return the candidates for the virtual address.

    :param held: addresses held only by members. The service name may point to a proxy, and a bridge has the same
        address on every host.
    """
    service = [host.service_address, *(str(endpoint["address"]) for endpoint in endpoints if endpoint.get("service"))]
    return names.normalise_names(address for address in (*service, *held) if address and not known.is_in_use(address))


def _find_address_owner(address: str, reports: t.Mapping[str, NodeReport], known: NodeIdentities) -> str:
    """Return the node that uses an address. Trial clusters are ignored, because they use the recovery address."""
    if not address:
        return ""
    if known.is_in_use(address):
        return known.name(address)
    lasting = {host: report for host, report in reports.items() if not _has_unapproved_cluster(report)}
    return next(
        (host for host, report in lasting.items() if names.normalise_name(address) in _list_held_addresses([report])),
        "",
    )


def _list_held_addresses(reports: t.Iterable[NodeReport]) -> frozenset[str]:
    identities = (report.get("host") or ReportedIdentity() for report in reports)
    return names.normalise_names(address for identity in identities for address in identity.get("addresses") or ())


def _is_member(report: NodeReport) -> bool:
    return report.get("membership") == "member"


def _has_unapproved_cluster(report: NodeReport) -> bool:
    """Return whether a host has a cluster that this collection created and that has not become production."""
    return bool(read_cluster_marker(report)) and not report.get("generation")


def _share_unapproved_cluster(report: NodeReport, other: NodeReport) -> bool:
    return _has_unapproved_cluster(other) and report.get("fingerprint") == other.get("fingerprint")
