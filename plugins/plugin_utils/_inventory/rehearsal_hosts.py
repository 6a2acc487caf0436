# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Selects the hosts of a rehearsal from ``dsm_rehearsal_host``."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ...module_utils._base import names
from ...module_utils._base.output.playbook_commands import build_rerun
from ...module_utils._base.problems import Problem, Way
from .._settings.setting_lookup import Settings

Variables = t.Mapping[str, t.Any]
_EXPAND = "dsm_rehearsal_expand"


@dataclass(frozen=True)
class ChosenHosts:
    """The DR node that a playbook has chosen after observing the site."""

    dr_node: str = ""
    #: For a rehearsal: ``dsm_rehearsal_host`` with that node first, and without rollback nodes
    listed: t.Sequence[str] = ()


class RehearsalSpares(t.TypedDict):
    """The inventory hosts that join a rehearsal, and the preflight checks that refuse it."""

    hosts: list[str]
    checks: list[dict[str, t.Any]]


def parse_rehearsal_hosts(given: t.Any) -> list[str]:
    """Return the names in ``dsm_rehearsal_host``, the DR node first."""
    listed = given if isinstance(given, (list, tuple)) else names.parse_item_list(str(given or ""), " ,\n")
    return [str(name).strip() for name in listed]


def expands_rehearsal(dr_node: str, settings: Settings) -> bool:
    """Return ``dsm_rehearsal_expand`` for a host. An unreadable value counts as false, and the planner refuses it."""
    is_set = bool(settings.read_for_host(dr_node, [_EXPAND]))
    is_readable = is_set and not settings.check_values(dr_node, [_EXPAND])
    return is_readable and bool(settings.value_for(dr_node, _EXPAND))


def choose_rehearsal_spares(
    hostvars: t.Mapping[str, Variables], listed: t.Sequence[str], standby: t.Sequence[str], expands: bool
) -> RehearsalSpares:
    """Return the hosts that join a rehearsal.

    :param listed: the names in ``dsm_rehearsal_host``
    :param standby: the inventory's spare nodes and DR nodes, other than the DR node of this rehearsal
    :param expands: the value of ``dsm_rehearsal_expand``
    """
    if not expands or not listed:
        return RehearsalSpares(hosts=[], checks=[])
    dr_node, *others = listed
    hosts = {name: find_standby_host(name, standby, hostvars) for name in others}
    reasons = [_refuse_other_host(name) for name, host in hosts.items() if not host]
    if not others:
        reasons.append(_refuse_missing_spares(dr_node, standby))
    return RehearsalSpares(
        hosts=[host for host in hosts.values() if host],
        checks=[{**reason.as_dict(), "refuse": True} for reason in reasons],
    )


def find_standby_host(name: str, standby: t.Sequence[str], hostvars: t.Mapping[str, Variables]) -> str:
    """Return the host that has this inventory name or ``dsm_node_name``, or an empty string."""
    if name in standby:
        return name
    for host in standby:
        node_name = str(hostvars[host].get("dsm_node_name") or "")
        if name.lower() in (host.lower(), node_name.lower()):
            return host
    return ""


def _refuse_other_host(name: str) -> Problem:
    why = f"dsm_rehearsal_host lists {name} after the DR node, but {name} is not a spare node or another DR node"
    return Problem("NOT_A_DR_HOST", why, f"remove {name} from dsm_rehearsal_host, or add it to dsm_spare_nodes")


def _refuse_missing_spares(dr_node: str, standby: t.Sequence[str]) -> Problem:
    why = "dsm_rehearsal_expand is set, but dsm_rehearsal_host lists no spare node that the rehearsal may use and wipe"
    alone = Way("to use only the DR node", build_rerun(dsm_rehearsal_expand="false"))
    if not standby:
        return Problem("CONFIRM_MISSING", why, ["add hosts to dsm_spare_nodes", alone])
    expanding = build_rerun(dsm_rehearsal_host=",".join([dr_node, *standby]))
    return Problem("CONFIRM_MISSING", why, [alone, Way(f"to use and wipe {', '.join(standby)} too", expanding)])
