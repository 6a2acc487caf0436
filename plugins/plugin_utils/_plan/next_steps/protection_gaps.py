# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks that an operational production cluster has backups, three nodes and an up-to-date inventory.

No side effects.
"""

from __future__ import annotations

from ....module_utils._base.filesystem.full_store import DISK_IS_FULL
from ....module_utils._base.manual_steps import Action, Condition, ManualStep, When
from ....module_utils._base.output.playbook_commands import build_command
from ....module_utils._base.output.tables import format_hosts
from ....module_utils._base.problems import Way
from ....module_utils._base.severity import Severity
from ....module_utils._cluster.parsers import versions
from ....module_utils._cluster.quorum import ENOUGH
from ..facts.missing_backups import BackupCause, BackupObstacle, find_backup_obstacle
from ..facts.site_facts import find_current_recovery
from ..messages.backup_wording import explain_backup_obstacle
from ..rules.shared_refusals import REPAIR_STORE_DISK
from ..site import Cluster, Node, Site, Stage
from .advance_plans import list_inventory_steps
from .common_ways import NEW_HOST, build_fixing_way, build_going_back_way, build_replace_command
from .situation import Situation
from .work import Kind, Work, build_work

_CHECK_BACKUP_JOB = "check DSM's backup job, its password and the free space on the delivery host"


def find_unusable_store(situation: Situation) -> Work | None:
    site = situation.site
    store = situation.groups.store
    if not store or site.can_record:
        return None
    if site.store is None:
        finding = f"Backups cannot be shipped: the backup store ({store}) {site.store_absence}."
        ways = [Way(first=(ManualStep(Action.START, (store,)),))]
        if site.store_access:
            ways = [build_fixing_way((store,), site.store_access.ways)]
    elif site.store.problem:
        finding = f"The backup store ({store}) cannot be written: {site.store.problem}."
        ways = [build_fixing_way((store,), [REPAIR_STORE_DISK])]
        if site.store.problem == DISK_IS_FULL:
            ways.append(Way("delete expired backups, and see how to make more room", build_command("prune_backups")))
    else:
        finding = f"The event log on {store} is damaged, so nothing can be recorded."
        ways = [Way("print the command that repairs the event log", build_command("verify_backups"))]
    return build_work(Kind.STORE_UNUSABLE, Severity.NO_BACKUPS, (store,), finding, ways)


def find_mount_step(situation: Situation) -> ManualStep | None:
    """Return the step that mounts the backup store's disk, if the store responds but is empty."""
    site = situation.site
    store = situation.groups.store
    if not store or not site.store or not site.can_record or site.store.accepted or site.backups:
        return None
    instruction = f"if {store} has held backups before, mount its disk or correct dsm_store_path"
    return ManualStep(Action.REPAIR, (store,), instruction)


def find_missing_records(situation: Situation) -> Work | None:
    """Return the work item for an empty backup store on a site whose production nothing else identifies."""
    mount = find_mount_step(situation)
    if not mount or not situation.site.clusters:
        return None
    store = situation.groups.store
    finding = f"The backup store ({store}) is empty, so it cannot show which cluster is production."
    return build_work(Kind.STORE_UNUSABLE, Severity.NO_BACKUPS, (store,), finding, Way(first=(mount,)))


def find_emptied_store(situation: Situation) -> Work | None:
    """Return the work item for a backup store that is empty, although production has shipped backups before."""
    site = situation.site
    store = situation.groups.store
    production = site.production_with_quorum()
    mount = find_mount_step(situation)
    if not mount or not production or not production.generation:
        return None
    finding = f"The backup store ({store}) is empty, although production has used a store before."
    # The disk may have missed a change of production while it was not mounted, and shipping would then be refused.
    remount = Way("check the status for the remaining steps", build_command("cluster_status"), first=(mount,))
    use_new_store = Way("ship the delivered backups to the new store", build_command("ship_backups"))
    return build_work(Kind.STORE_UNUSABLE, Severity.NO_BACKUPS, (store,), finding, [remount, use_new_store])


def find_outdated_store(situation: Situation) -> Work | None:
    """Return the work item for a backup store that has missed the return to a former production cluster."""
    site = situation.site
    production = site.production_with_quorum()
    if not site.store or not site.can_record or not production:
        return None
    if not site.store.knows(production.name) or not site.store.has_missed(production.name):
        return None
    store = situation.groups.store
    finding = (
        f"The backup store ({store}) has not recorded that production is back on "
        f"{format_hosts(situation.production_hosts)}. Backups cannot be shipped, and a failover would restore another "
        "cluster's data."
    )
    declare = build_going_back_way(Condition(When.CLIENTS_USE, situation.production_hosts), situation, loss="")
    return build_work(Kind.STORE_UNUSABLE, Severity.NO_BACKUPS, (store,), finding, declare)


def find_missing_backups(situation: Situation) -> Work | None:
    """Return the work item for a production cluster that has no recent backup in the store."""
    site = situation.site
    production = site.production_with_quorum()
    if not production or not site.can_record:
        return None
    hosts = situation.production_hosts
    obstacle = find_backup_obstacle(site)
    cause = explain_backup_obstacle(obstacle).message
    if production.backup_config_problem:
        configure = Way(command=build_command("configure_backup"), text="configure production's backups")
        finding = "Production is not running with any backup settings."
        return build_work(Kind.BACKUPS_DISABLED, Severity.NO_BACKUPS, hosts, finding, configure)

    stored = [backup for backup in site.backups if backup.cluster == production.name and not backup.is_damaged]
    is_any_verified = any(backup.verified for backup in stored)
    if is_any_verified and any(not backup.is_old for backup in stored):
        return _find_unreadable_deliveries(situation) or _find_return_without_backup(situation)
    finding = "The backup store has no verified backup of production."
    if is_any_verified:
        finding = f"The newest stored backup was taken at {stored[-1].taken_text} and is overdue."
    way = Way(command=build_command("ship_backups", dsm_backup_now="true"), text="take and ship a backup")
    if obstacle.cause in (BackupCause.NOT_SHIPPED, BackupCause.NOT_CHECKED):
        way = Way(command=build_command("ship_backups"), text="ship the delivered backups")
    elif obstacle.problem:
        way = build_fixing_way((), obstacle.problem.ways, then=way)
    elif obstacle.cause is BackupCause.NOT_DELIVERED:
        way = way._replace(first=(ManualStep(Action.REPAIR, detail=_CHECK_BACKUP_JOB),))
    return build_work(Kind.BACKUPS_MISSING, Severity.NO_BACKUPS, hosts, f"{finding} {cause}", way)


def _find_unreadable_deliveries(situation: Situation) -> Work | None:
    """Return a work item if the backup store could not read any of the delivery directories."""
    site = situation.site
    if site.unshipped is not None or not site.delivery_problems:
        return None
    problem = site.delivery_problems[0]
    finding = explain_backup_obstacle(BackupObstacle(BackupCause.SOURCE_UNREADABLE, problem=problem)).message
    repair = build_fixing_way((), problem.ways or [Way("repair the delivery host")])
    return build_work(Kind.BACKUPS_MISSING, Severity.NO_BACKUPS, situation.production_hosts, finding, repair)


def _find_return_without_backup(situation: Situation) -> Work | None:
    """Return a work item if a former cluster is production again, and none of its backups has been shipped since.

    The store's sources may have been changed in the meantime, so earlier backups do not prove that shipping works.
    """
    name = situation.production.name
    record = situation.log.generation(name)
    has_returned = bool(record.get("since")) and len(situation.site.accepted()) > 1
    own = (backup for backup in situation.log.backups.values() if backup.get("fingerprint") == name)
    if not has_returned or any(backup["recorded_at"] >= record.get("accepted_at", "") for backup in own):
        return None
    check = ManualStep(Action.REPAIR, detail="make sure that dsm_backup specifies this cluster's backup destination")
    way = Way("take and ship a backup", build_command("ship_backups", dsm_backup_now="true"), first=(check,))
    finding = "No backup has reached the store since this cluster became production again."
    return build_work(Kind.BACKUPS_MISSING, Severity.NO_BACKUPS, situation.production_hosts, finding, way)


def find_too_few_nodes(situation: Situation) -> Work | None:
    site = situation.site
    production = site.production_with_quorum()
    if not production:
        return None
    is_restored = production == find_current_recovery(site)
    members = production.permanent_members
    if is_restored:
        members -= _list_unfinished_joins(production, site)
    if len(members) >= ENOUGH:
        return None
    ways = _list_expansion_ways(situation) if is_restored else [_build_joining_way(situation)]
    finding = "With fewer than three nodes, one failure will stop production."
    return build_work(Kind.TOO_FEW_NODES, Severity.TOO_FEW_NODES, situation.production_hosts, finding, ways)


def _list_unfinished_joins(production: Cluster, site: Site) -> frozenset[str]:
    """Return the nodes whose joins have not yet been completed or recorded by ``expand_cluster``."""
    joining = frozenset(node.name for node in site.nodes.values() if node.is_joining)
    is_recordable = site.store is not None and site.can_record and site.store.knows(production.name)
    return joining | production.unrecorded if is_recordable else joining


def _list_expansion_ways(situation: Situation) -> list[Way]:
    """Return the options for expanding a restored cluster."""
    site = situation.site
    expand = Way(command=build_command("expand_cluster"), text="add nodes")
    if situation.has_node_groups and not any(map(situation.is_listed, situation.production_hosts)):
        # The status also queries recorded hosts, but ``expand_cluster`` sees production only through the inventory.
        return [Way(first=(ManualStep(Action.LIST_AS_PRODUCTION, situation.production_hosts),))]
    production = site.production_with_quorum()
    settled = production.permanent_members - _list_unfinished_joins(production, site) if production else frozenset()
    standby = dict.fromkeys([*situation.groups.spare_nodes, *situation.groups.dr_nodes])
    # No playbook wipes a cluster that it does not know, so the hosts of such a cluster cannot join.
    usable = [host for host in standby if not _holds_foreign_cluster(host, site)]
    outsiders = [host for host in usable if situation.name_node(host) not in settled]
    # Starting a member of a replaced cluster could revive that cluster. Its own work item says how to start it safely.
    candidates = [host for host in outsiders if host in site.nodes or not situation.find_former_production(host)]
    if responding := [host for host in candidates if host in site.nodes]:
        return [expand._replace(first=_list_installations(responding, ENOUGH - len(settled), site))]
    if situation.overview.unjoined:
        return [_build_joining_way(situation)]
    with_new_host = expand._replace(first=(ManualStep(Action.ADD_HOST, (NEW_HOST,), "dsm_spare_nodes"),))
    if not candidates:
        return [with_new_host]
    hosts = tuple(sorted(candidates))
    start = ManualStep(Action.START, hosts)
    return [expand._replace(condition=Condition(When.MAY_RETURN, hosts), first=(start,)), with_new_host]


def _list_installations(candidates: list[str], needed: int, site: Site) -> tuple[ManualStep, ...]:
    """Return the step that installs a restored cluster's DSM version on as few hosts as it needs to grow.

    After a rollback, a host that does not report its version is assumed to have been upgraded.
    """
    production = site.production_with_quorum()
    if not production:
        return ()
    replaced = site.find_origin_backup(production).cluster
    later = (backup.release for backup in site.backups if backup.cluster == replaced and backup.release)
    is_rolled_back = versions.releases_differ(next(reversed(list(later)), ""), production.release)

    def lacks_release(node: Node) -> bool:
        if node.cluster == production.name:
            return False
        return versions.releases_differ(node.release, production.release) if node.reports_release else is_rolled_back

    lacking = [host for host in candidates if lacks_release(site.nodes[host])]
    missing = needed - (len(candidates) - len(lacking))
    return (
        (ManualStep(Action.INSTALL, tuple(lacking[:missing]), production.release),) if lacking and missing > 0 else ()
    )


def _holds_foreign_cluster(host: str, site: Site) -> bool:
    cluster = site.cluster_on(host)
    return cluster is not None and cluster.stage is Stage.FOREIGN and not site.is_production(cluster)


def _build_joining_way(situation: Situation) -> Way:
    """Return the steps to join an empty host from ``dsm_nodes`` to production."""
    if unjoined := situation.overview.unjoined:
        return Way(command=build_replace_command(unjoined[0], unjoined[0]), text=f"join {unjoined[0]} to production")
    add = ManualStep(Action.ADD_HOST, (NEW_HOST,), "dsm_nodes")
    return Way(first=(add,), command=build_replace_command(NEW_HOST, NEW_HOST), text="join it to production")


def find_outdated_inventory(situation: Situation) -> Work | None:
    """Return a work item if the inventory needs updating after a failover or a move.

    ``prepare_dr_node`` refuses to run until the inventory has been updated.
    """
    is_complete = len(situation.production_hosts) >= ENOUGH
    is_confirmed_by_store = not situation.overview.former
    if not situation.is_inventory_outdated or not is_complete or not is_confirmed_by_store:
        return None
    *first, _update = list_inventory_steps(situation)
    way = Way(first=tuple(first), command=build_command("discover"), text="update the inventory")
    record = situation.log.generation(situation.production.name)
    has_recorded_failover = bool(record.get("backup") or record.get("since")) and not situation.has_moved
    if not situation.groups.nodes and not has_recorded_failover:
        # Only after a failover can ``discover`` fill an empty ``dsm_nodes`` from the event log.
        way = Way(first=(*first, ManualStep(Action.LIST_AS_PRODUCTION, situation.production_hosts)))
    finding = (
        f"The inventory is outdated: dsm_nodes does not list production ({format_hosts(situation.production_hosts)})."
    )
    return build_work(Kind.OUTDATED_INVENTORY, Severity.NO_DR_NODE, situation.groups.nodes, finding, way)
