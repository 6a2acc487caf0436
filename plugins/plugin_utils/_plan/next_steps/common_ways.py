# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the commands and manual steps that are shared by several kinds of work item. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.manual_steps import Action, Condition, ManualStep, When
from ....module_utils._base.output.playbook_commands import YOUR_NAME, AnsibleCommand, build_command
from ....module_utils._base.problems import Way
from ..facts.cluster_overview import BEGUN, RECOVERED, ClusterOverview
from ..facts.dns_reading import read_dns
from ..facts.site_facts import list_known_members
from ..messages.dns_wording import describe_dns_change
from ..site import ServiceAddress
from .inventory_needs import list_steps_to_standby
from .situation import Situation

#: Stands for a machine that the operator has yet to provide
NEW_HOST = "NEW-HOST"


def join_hosts(hosts: t.Iterable[str]) -> str:
    return ", ".join(hosts)


def build_condition(when: When, cluster: ClusterOverview) -> Condition:
    return Condition(when, tuple(cluster.hosts))


def identify_host(host: str, situation: Situation) -> dict[str, str]:
    """Return the variables that select a host. ``dsm_confirm`` alone is sufficient only for a DR node."""
    if host in situation.groups.dr_nodes:
        return {"dsm_confirm": host}
    return {"dsm_dr_host": host, "dsm_confirm": host}


def build_restore_command(cluster: ClusterOverview, situation: Situation, backup: str = "") -> AnsibleCommand:
    """Return the command that restores a backup and leaves the cluster isolated."""
    # After the restore, repeating another operator's choice would accept the loss of all later writes.
    if cluster.kind == BEGUN:
        backup = cluster.requested
    host = situation.choose_working_host(cluster)
    return build_command("fail_over", **identify_host(host, situation), dsm_backup_id=backup)


def build_open_command(cluster: ClusterOverview, situation: Situation, backup: str = "") -> AnsibleCommand:
    """Return the command that completes a failover to a cluster."""
    restore = build_restore_command(cluster, situation, backup)
    return build_command("fail_over", **restore.variables, dsm_open_service="true", dsm_accepted_by=YOUR_NAME)


def build_abort_command(cluster: ClusterOverview, situation: Situation) -> AnsibleCommand:
    host = situation.choose_working_host(cluster)
    return build_command("abort_recovery", **identify_host(host, situation), dsm_attested_by=YOUR_NAME)


def build_replace_command(broken: str, new: str, dead: t.Iterable[str] = ()) -> AnsibleCommand:
    new_node = "" if new == broken else new
    return build_command("replace_node", dsm_broken_node=broken, dsm_new_node=new_node, dsm_also_dead=",".join(dead))


def build_fixing_way(hosts: tuple[str, ...], fix: t.Sequence[Way], then: Way | None = None) -> Way:
    """Combine a problem's fix, up to its first command, into one way. A work item's ways are alternatives.

    :param then: the command to run afterwards if the fix has none
    """
    repairs: list[ManualStep] = []
    for way in fix:
        if way.is_override:
            continue
        if way.command or way.shell:
            return way._replace(first=(*repairs, *way.first))
        repairs.append(ManualStep(Action.REPAIR, hosts, way.text))
    return (then or Way())._replace(first=tuple(repairs))


def build_power_off_step(cluster: ClusterOverview) -> ManualStep:
    return ManualStep(Action.POWER_OFF, tuple(cluster.hosts), addresses=tuple(cluster.hosts.values()))


def build_dns_step(hosts: t.Iterable[str], situation: Situation) -> ManualStep:
    """Return the step that points the service name to these hosts only."""
    wanted = tuple(hosts)
    reading = read_dns(situation.site, frozenset(map(situation.name_node, wanted)))
    reading = reading._replace(
        wanted=_add_addresses(reading.wanted, situation), leaving=_add_addresses(reading.leaving, situation)
    )
    return ManualStep(Action.POINT_DNS, wanted, describe_dns_change(reading))


def _add_addresses(entries: t.Iterable[ServiceAddress], situation: Situation) -> tuple[ServiceAddress, ...]:
    """Return the entries with the inventory's addresses for unreachable hosts, which the site does not describe."""
    return tuple(entry._replace(address=entry.address or situation.find_address(entry.host)) for entry in entries)


def build_going_back_way(condition: Condition, situation: Situation, loss: str) -> Way:
    """Return the steps that record the cluster on ``condition.hosts`` as production.

    Clients must already be using that cluster.
    """
    members = _add_absent_members(condition.hosts, situation)
    is_listed = set(situation.groups.nodes) == set(members)
    return Way(
        condition=condition,
        first=() if is_listed else (ManualStep(Action.LIST_AS_PRODUCTION, members), *_list_demotion_steps(situation)),
        command=build_command("declare_production", dsm_attested_by=YOUR_NAME),
        text="record that cluster as production",
        loss=loss,
    )


def _add_absent_members(hosts: tuple[str, ...], situation: Situation) -> tuple[str, ...]:
    """Return a cluster's reachable hosts, followed by any members that are down. Both belong in ``dsm_nodes``."""
    site = situation.site
    cluster = next(filter(None, map(site.cluster_on, hosts)), None)
    if not cluster:
        return hosts
    members = cluster.permanent_members if cluster.has_quorum else list_known_members(cluster, site)
    absent = members - site.nodes_without(cluster.name) - set(map(situation.name_node, hosts))
    return (*hosts, *situation.name_hosts(absent))


def _list_demotion_steps(situation: Situation) -> list[ManualStep]:
    """Return the steps that keep a restored cluster's hosts in the inventory after they have left ``dsm_nodes``."""
    groups = situation.groups
    if situation.production.kind != RECOVERED or situation.has_moved:
        return []
    standby = {*groups.dr_nodes, *groups.spare_nodes}
    displaced = [host for host in situation.production_hosts if host in groups.nodes and host not in standby]
    return list_steps_to_standby(situation.choose_working_host(situation.production), displaced, situation)


def build_failback_way(situation: Situation) -> Way | None:
    """Return the first stage of a failback, or None if production has no home site to return to."""
    home = situation.home_hosts
    is_away = bool(home) and not any(map(situation.is_member, home))
    if not is_away or not situation.site.production_with_quorum():
        return None
    unreachable = tuple(filter(situation.is_unreachable, home))
    wipes_hosts = not all(map(situation.is_empty, home))
    command = build_command(
        "fail_back",
        dsm_confirm=",".join(sorted(situation.production_hosts)),
        dsm_attested_by=YOUR_NAME if wipes_hosts else "",
    )
    return Way(
        condition=Condition(When.WANTS_FAILBACK, tuple(home)),
        first=(ManualStep(Action.START_APART, unreachable),) if unreachable else (),
        command=command,
        text="begin the failback",
        preview=AnsibleCommand("fail_back", {}, check=True),
    )
