# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Suggests how to prepare a DR node for a production cluster that has none. No side effects."""

from __future__ import annotations

from ....module_utils._base.manual_steps import Action, Condition, ManualStep, When
from ....module_utils._base.output.playbook_commands import YOUR_NAME, build_command
from ....module_utils._base.output.tables import format_hosts
from ....module_utils._base.problems import Way
from ....module_utils._base.severity import Severity
from ....module_utils._cluster.parsers import versions
from ..facts.backup_choice import choose_best_backup, should_decrypt
from ..facts.site_facts import awaits_saving
from ..facts.upgrade_facts import find_last_version_change, takes_last_way_to_recover
from ..goals.standby_goals import explain_needed_preparation
from ..plan_types import Goal
from .advance_plans import plan_way
from .common_ways import NEW_HOST, build_failback_way, build_fixing_way
from .situation import Situation
from .work import Kind, Work, build_work

_RETRIEVE_KEYS = (
    "If you need any of its keys, retrieve them first "
    "(see docs/reference/moves.md#recover-keys-that-exist-only-in-that-last-backup)."
)
_UNPREPARED = "No DR node is prepared. If production's site is lost, no other host will be able to decrypt its backups."


def find_missing_dr_node(situation: Situation) -> Work | None:
    """Return a work item if no reachable DR node will be able to decrypt the next backup."""
    site = situation.site
    dr_nodes = _list_dr_nodes(situation)
    is_observed = all(host in site.nodes or host in site.silent for host in dr_nodes)
    if not site.production_with_quorum() or not site.store or not situation.has_node_groups or not is_observed:
        return None
    reachable = [host for host in dr_nodes if host in site.nodes]
    able = [host for host in reachable if _can_decrypt_backups(host, situation)]
    reasons = {host: _explain_needed_preparation(host, situation) for host in able}
    is_rehearsing = any(map(site.find_running_rehearsal, reachable))
    if is_rehearsing or not all(reasons.values()):
        return None

    if not reachable:
        unreachable = f"No DR node is reachable ({format_hosts(dr_nodes)}), so a failover is not possible."
        ways = _list_new_node_ways(dr_nodes, situation)
        return build_work(
            Kind.NO_DR_NODE, Severity.NO_DR_NODE, dr_nodes, unreachable if dr_nodes else _UNPREPARED, ways
        )

    host, ways = _choose_preparation(reachable, able, situation)
    cautions = _list_upgrade_cautions(host, reachable, situation)
    if not able:
        return build_work(Kind.NO_DR_NODE, Severity.NO_DR_NODE, dr_nodes, _UNPREPARED, ways, cautions)
    finding = f"No reachable DR node will be able to decrypt new backups, and {host} is not prepared."
    if host in able:
        finding = f"{host} must be prepared again: {reasons[host]}."
    return build_work(Kind.NO_DR_NODE, Severity.NO_MARGIN, dr_nodes, finding, ways, cautions)


def _list_dr_nodes(situation: Situation) -> list[str]:
    """Return the DR nodes that are not production members.

    Hosts that left production in a move are included even if the inventory has not been updated yet.
    """
    hosts = list(situation.groups.dr_nodes)
    if situation.is_inventory_outdated and situation.has_moved:
        hosts += filter(situation.is_empty, situation.groups.nodes)
    return [host for host in dict.fromkeys(hosts) if not situation.is_member(host)]


def _can_decrypt_backups(host: str, situation: Situation) -> bool:
    """Return whether a host could restore a backup. A member of a former production cluster must be wiped first."""
    site = situation.site
    cluster = site.cluster_on(host)
    holds_former_production = cluster is not None and bool(cluster.generation) and not site.is_production(cluster)
    return not holds_former_production and choose_best_backup(site, site.nodes[host]) is not None


def _explain_needed_preparation(host: str, situation: Situation) -> str:
    """Return the reason why ``prepare_dr_node`` must be run on a host, or "".

    An unverified golden backup is one such reason, because the playbook also verifies it.
    """
    site = situation.site
    if reason := explain_needed_preparation(Goal("prepare", host), site):
        return reason
    # If production has no verified backup at all, the item about missing backups has the steps.
    verified = [backup for backup in site.backups if backup.verified and backup.cluster == site.production().cluster]
    if verified and not any(should_decrypt(backup, site.nodes[host]) for backup in verified):
        return "none of the backups that it can decrypt has been verified"
    return ""


def _choose_preparation(reachable: list[str], able: list[str], situation: Situation) -> tuple[str, list[Way]]:
    """Return the DR node to prepare, and the ways to do so.

    The node that needs the least manual work is chosen, but upgrading the last way to recover is the last resort.
    """
    planned = {host: plan_way(_build_preparation_way(host, situation), situation) for host in reachable}
    last_resorts = [host for host in reachable if _is_last_way_to_recover(host, reachable, situation)]

    def rank(name: str) -> tuple[bool, bool, int, bool]:
        return name in last_resorts, bool(planned[name].blocked), len(planned[name].first), name not in able

    host = min(reachable, key=rank)
    if host in last_resorts:
        return host, _list_ways_past_last_resort(planned[host], situation)
    is_new = situation.site.production().generation <= 1 and not situation.log.find_last_join(host)
    if not is_new or not situation.is_empty(host) or _list_upgrade_steps(host, situation):
        return host, [planned[host]]
    command = build_command("test_dr_node", dsm_confirm=host)
    test = Way(condition=Condition(When.NOT_TESTED, (host,)), command=command, text="test the DR node first")
    return host, [test, planned[host]]


def _is_last_way_to_recover(host: str, reachable: list[str], situation: Situation) -> bool:
    """Return whether a host must be upgraded for its preparation, although no other DR node can take its place."""
    site = situation.site
    production = site.production_with_quorum()
    dr_nodes = {name: site.nodes[name] for name in reachable}
    return production is not None and takes_last_way_to_recover(host, dr_nodes, production.release, site)


def _list_ways_past_last_resort(upgrade: Way, situation: Situation) -> list[Way]:
    """Return the ways to bring back the other DR nodes, so that this one is upgraded only if they stay down."""
    absent = tuple(host for host in _list_dr_nodes(situation) if host not in situation.site.nodes)
    if not absent:
        return [upgrade]
    returning = [_build_returning_way(host, situation) for host in absent]
    return [*returning, upgrade._replace(condition=Condition(When.STAYS_DOWN, absent))]


def _list_upgrade_cautions(host: str, reachable: list[str], situation: Situation) -> list[str]:
    """Return what an operator must know before installing another DSM version on a DR node."""
    if not _list_upgrade_steps(host, situation):
        return []
    if _is_last_way_to_recover(host, reachable, situation):
        node = situation.site.nodes[host]
        backup = choose_best_backup(situation.site, node)
        if backup and backup.cluster != situation.production.name:
            return [f"Backup {backup.name} requires DSM {node.release}. {_RETRIEVE_KEYS}"]
        return [f"Nothing can be restored on {host} between its upgrade and its preparation, so do both at once."]
    unobserved = [name for name in reachable if name != host and not situation.site.nodes[name].reports_release]
    if unobserved:
        others = format_hosts(unobserved)
        return [f"If you have already upgraded {others}, prepare that node instead, and do not upgrade {host}."]
    return []


def _build_preparation_way(host: str, situation: Situation) -> Way:
    first = []
    wipes_former_production = situation.find_former_production(host) is not None
    if situation.is_unreachable(host):
        first.append(ManualStep(Action.START_APART if wipes_former_production else Action.START, (host,)))
    first += _list_upgrade_steps(host, situation)
    if host not in _list_dr_nodes(situation):
        first.append(ManualStep(Action.ADD_TO_GROUP, (host,), "dsm_dr_nodes"))
    attested_by = YOUR_NAME if wipes_former_production else ""
    command = build_command("prepare_dr_node", dsm_confirm=host, dsm_attested_by=attested_by)
    verb = "wipe and prepare" if wipes_former_production else "prepare"
    way = Way(first=tuple(first), command=command, text=f"{verb} {host} as a DR node")
    if wipes_former_production and situation.is_unreachable(host):
        # No run has seen what the host holds now, or which DSM version it runs.
        return way._replace(preview=command._replace(check=True))
    return way


def _list_upgrade_steps(host: str, situation: Situation) -> list[ManualStep]:
    """Return the upgrade of a host that may run another DSM version. A run would notice only at the join."""
    node = situation.site.nodes.get(host)
    production = situation.site.production_with_quorum()
    if not node or not production:
        return []
    was_upgraded = bool(find_last_version_change(situation.log, production.release, situation.site.now or 0.0))
    is_behind = versions.releases_differ(node.release, production.release) if node.release else was_upgraded
    return [ManualStep(Action.INSTALL, (host,), production.release)] if is_behind and production.release else []


def _list_new_node_ways(unreachable: list[str], situation: Situation) -> list[Way]:
    """Return the options for a site with no reachable DR node: start one, use the home site or add a host."""
    ways = [_build_returning_way(host, situation) for host in unreachable]
    home = [host for host in situation.home_hosts if not situation.is_member(host)]
    if save := _build_saving_way(home, situation):
        ways.append(save)
    elif failback := build_failback_way(situation):
        ways.append(failback)

    empty = [host for host in (*home, *situation.groups.spare_nodes) if situation.is_empty(host)]
    candidates = [host for host in empty if not situation.is_member(host)]
    if candidates:
        return [*ways, _build_preparation_way(candidates[0], situation)]
    unlisted = [host for host in home if host not in unreachable]
    if unlisted and not save:
        ways.append(_build_returning_way(min(unlisted, key=situation.is_unreachable), situation))
    add = ManualStep(Action.ADD_HOST, (NEW_HOST,), "dsm_dr_nodes")
    command = build_command("prepare_dr_node", dsm_confirm=NEW_HOST)
    return [*ways, Way(first=(add,), command=command, text="prepare it as a DR node")]


def _build_returning_way(host: str, situation: Situation) -> Way:
    """Return the steps to bring an unavailable host back as a DR node. A listed DR node may only need to be started."""
    condition = Condition(When.MAY_RETURN, (host,))
    if host in situation.site.inaccessible:
        return build_fixing_way((host,), situation.site.inaccessible[host].ways)._replace(condition=condition)
    if host in _list_dr_nodes(situation) and not situation.find_former_production(host):
        return Way(condition=condition, first=(ManualStep(Action.START, (host,)),))
    return _build_preparation_way(host, situation)._replace(condition=condition)


def _build_saving_way(home: list[str], situation: Situation) -> Way | None:
    """Return the steps to save the keys on the powered-off home site before any of its hosts is wiped."""
    home_host = next(filter(situation.is_unreachable, home), "")
    former = situation.find_former_production(home_host) if home_host else None
    if not former or not awaits_saving(former, situation.site):
        return None
    # The cluster may need members outside the home site for its quorum.
    unreachable = tuple(filter(situation.is_unreachable, situation.list_remaining_hosts(former)))
    start = ManualStep(Action.START_APART, unreachable)
    save = build_command("save_former_production")
    return Way(
        condition=Condition(When.MAY_RETURN, unreachable),
        first=(start,),
        command=save,
        text="save the old cluster's keys before a failback",
    )
