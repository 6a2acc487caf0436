# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Selects the problems that ``check_setup`` reports about the standby hosts. No side effects.

That playbook runs before the first backup, and with inventories that the planner would refuse. It therefore runs only
the checks that need neither a plan nor a rehearsal.
"""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.tables import group_by_key
from ...module_utils._base.problems import UNCHECKED, Problem
from ...module_utils._cluster.parsers import versions
from .checks.decryption import build_stale_finding
from .checks.spare_nodes import check_spare_count
from .findings import Finding
from .readiness_input import ReadinessInput


def list_setup_problems(known: ReadinessInput) -> list[Problem]:
    wrong_versions = list(_check_versions(known))
    # A spare node with the wrong version is not counted, which would report it twice.
    counted = () if wrong_versions else check_spare_count(known)
    too_few = [build_setup_warning(fact) for fact in counted if isinstance(fact, Finding)]
    return [*too_few, *wrong_versions, *_check_prepared_nodes(known), *_check_datacenters(known)]


def build_setup_warning(finding: Finding) -> Problem:
    """Return a finding as a warning that is printed with its code, so that an operator can silence it."""
    return Problem(finding.code, finding.message, finding.ways, subject=finding.subject, risk=UNCHECKED)


def _check_versions(known: ReadinessInput) -> t.Iterator[Problem]:
    production = str(known.production.get("version") or "")
    held = [node.host for node in known.held_nodes]
    checked = [host for host in known.standby if host.name not in held]
    for release, hosts in group_by_key((host.release, host.name) for host in checked).items():
        if versions.releases_differ(release, production):
            message = (
                f"DSM {release} is installed on {', '.join(hosts)}, but production runs {production}. A host with "
                "another version can neither join production nor decrypt new backups"
            )
            fix = "install production's DSM version on the host; if it is a DR node, prepare it again"
            yield Problem("VERSION", message, fix, subject=",".join(hosts))


def _check_prepared_nodes(known: ReadinessInput) -> t.Iterator[Problem]:
    """Report the empty DR nodes that were prepared, but can no longer decrypt any backup."""
    for dr_node in known.dr_nodes:
        was_prepared = dr_node.host.state.get("kind") == "empty" and known.event_log.find_last_join(dr_node.host.name)
        if was_prepared and not dr_node.backup and dr_node.skipped:
            stale = build_stale_finding(known, dr_node)
            yield Problem(dr_node.skipped[0].code, stale.message, stale.ways, subject=stale.subject)


def _check_datacenters(known: ReadinessInput) -> t.Iterator[Problem]:
    places = {**{host.name: host.datacenter for host in known.standby}, **known.inventory.stores}
    shared = group_by_key((place, host) for host, place in places.items() if known.is_in_production_datacenter(place))
    for place, hosts in shared.items():
        yield Problem(
            "SAME_DATACENTER",
            f"production is in the same data centre ({place}) as {', '.join(hosts)}, so one disaster would affect all "
            "of them",
            "keep DR nodes, spare nodes and the store in another data centre, or correct dsm_datacenter",
            subject=",".join(hosts),
            risk=UNCHECKED,
        )
