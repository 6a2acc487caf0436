# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an operator contributes to advice: judging its conditions from the truth, and performing its manual steps."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import NamedTuple

from model.answers import observe
from model.events import happen
from model.playbooks import WAITS, update_inventory
from model.safety import Lost, list_restartable_clusters
from model.world import OPENED, PRODUCTION, Groups, Host, World

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.manual_steps import (
    Action,
    Condition,
    ManualStep,
    When,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Way
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import NONE, RECOVERY

#: The events that repair the backup store and the path to it
STORE_REPAIRS = ("store mounted", "store returns", "store has room", "delivery host returns")


class Operator(NamedTuple):
    """What only the operator knows: which hosts will never run again, and whether production should return home."""

    lost: Lost = NONE
    wants_failback: bool = False

    def agrees(self, world: World, condition: Condition | None) -> bool:
        """Return whether the condition of a way holds."""
        if condition is None:
            return True
        # A condition without hosts is about a production cluster that the inventory does not list.
        hosts = _find_hosts(world, condition.hosts or PRODUCTION)
        cluster = next((host.cluster for host in hosts if host.cluster), "")
        may_return = any(self._may_return(world, host) for host in hosts) or condition.hosts == ("store",)
        stays_down = not may_return or _is_retired(world, cluster) or not self.lost.isdisjoint(condition.hosts)
        is_serving = bool(cluster) and cluster == world.used()
        answers: dict[When, Callable[[], bool]] = {
            When.MAY_RETURN: lambda: may_return,
            When.NO_FAILOVER: lambda: may_return and (is_serving or not _have_clients_moved(world, cluster)),
            When.FAILOVER_CANCELLED: lambda: may_return,
            When.STAYS_DOWN: lambda: stays_down,
            When.BEYOND_REPAIR: lambda: stays_down,
            When.NO_RUN_ACTIVE: lambda: True,
            When.CLIENTS_USE: lambda: _has_clients(world, cluster),
            When.KEEP_CLUSTER: lambda: cluster == self._choose_cluster(world),
            When.USED_AND_KEPT: lambda: _has_clients(world, cluster) and cluster == self._choose_cluster(world),
            When.UNUSED: lambda: not cluster or not world.clusters[cluster].written,
            When.UNUSABLE: lambda: not world.works(cluster),
            When.WANTS_EARLIER_DATA: lambda: is_serving and cluster == self._choose_cluster(world),
            When.WANTS_FAILBACK: lambda: self.wants_failback and self.lost.isdisjoint(condition.hosts),
            When.NOT_TESTED: lambda: False,
            When.RESTORED_MANUALLY: lambda: is_serving and bool(world.clusters[cluster].restored),
            When.RESTORED_AND_STAYS_DOWN: lambda: stays_down and _has_finished_failed_restore(world),
            When.DATA_DAMAGED: lambda: False,
        }
        return answers[condition.when]()

    def can_take(self, way: Way) -> bool:
        """Return whether the hosts that a way starts can be started. Unless a command needs them, some are enough."""
        started: set[str] = set()
        for step in way.first:
            if step.action in (Action.START, Action.START_APART):
                started.update(step.hosts)
        if way.command and way.command.playbook not in WAITS:
            return self.lost.isdisjoint(started)
        return not started or not started <= self.lost

    def perform(self, world: World, step: ManualStep) -> World:
        """Return the world after a manual step. An operator who is asked for a new machine has none."""
        hosts = _find_hosts(world, step.hosts)
        names = frozenset(host.name for host in hosts)
        effects: dict[Action, Callable[[], World]] = {
            Action.START: lambda: self._start(world, step.hosts),
            Action.START_APART: lambda: self._start(world, step.hosts)._replace(service=world.service - names),
            Action.POWER_OFF: lambda: _power_off(world, hosts),
            Action.KEEP_OFF: lambda: _power_off(world, hosts),
            Action.POINT_DNS: lambda: world._replace(service=names),
            Action.ADD_TO_DNS: lambda: world._replace(service=world.service | names),
            Action.INSTALL: lambda: _install(world, hosts, step.detail),
            Action.ADD_TO_GROUP: lambda: _add_to_group(world, step.hosts, step.detail),
            Action.LIST_AS_PRODUCTION: lambda: _list_as_production(world, step.hosts or _name_production(world)),
            Action.UPDATE_INVENTORY: lambda: update_inventory(world),
            Action.WAIT: world.started,
            Action.REPAIR: lambda: self._repair(world, step.hosts),
        }
        return effects[step.action]()

    def _start(self, world: World, names: Iterable[str]) -> World:
        """Start the hosts that are not lost, or repair the network or the wrong address that hides them."""
        wanted = set(names) - self.lost
        world = world._replace(inventory=world.inventory | {name: name for name in wanted & world.inventory.keys()})
        if "store" in wanted:
            world = happen(world, "store returns") or world
        if not wanted.isdisjoint(PRODUCTION):
            world = world._replace(cut=NONE)
        return world.with_hosts(*(host._replace(up=True) for host in _find_hosts(world, sorted(wanted))))

    def _repair(self, world: World, names: tuple[str, ...]) -> World:
        """Repair the named hosts. A step that names none is about the path from DSM to the backup store."""
        if not names:
            return world._replace(landing_up=True).reading(frozenset("AB"))
        if "store" in names:
            return repair_store(world)
        return self._start(world._replace(inventory=world.inventory | {name: name for name in names}), names)

    def _may_return(self, world: World, host: Host) -> bool:
        """Return whether a host can be brought back. A running member that its cluster cannot use is beyond help."""
        is_hidden = "controller" in world.cut and host.name in PRODUCTION
        is_only_unlisted = not host.cluster and host.name not in world.inventory
        if not host.up or host.starting or is_hidden or is_only_unlisted:
            return host.name not in self.lost
        holds_another_cluster = bool(world.used()) and host.cluster not in ("", world.used())
        return world.answers(host.name) or holds_another_cluster

    def _choose_cluster(self, world: World) -> str:
        """Return the cluster to keep: one that has all writes, else the one that clients use, else the newest one.

        While clients are served, a replaced cluster that has stopped is not among the choices.
        """
        candidates = list_restartable_clusters(world, self.lost)
        if world.used():
            candidates = [name for name in candidates if not _is_retired(world, name)]

        def rank(name: str) -> tuple[bool, bool, int]:
            cluster = world.clusters[name]
            has_all_writes = all(cluster.data >= world.clusters[other].data for other in candidates)
            return has_all_writes, name == world.used(), cluster.generation

        return max(candidates, key=rank, default="")


def repair_store(world: World) -> World:
    for event in STORE_REPAIRS:
        world = happen(world, event) or world
    return world.with_store("store", world.stores["store"]._replace(read_only=False))


def lead_clients_to_production(world: World) -> World:
    """Point the service name or its load balancer to the cluster that the status reports, even if it is down."""
    production = observe(world).production()
    if world.works(production.cluster):
        return world._replace(service=world.living(production.cluster))
    kept = (host.name for host in _find_hosts(world, production.members) if host.cluster == production.cluster)
    return world._replace(service=frozenset(kept))


def _find_hosts(world: World, names: Iterable[str]) -> list[Host]:
    machines = (world.inventory.get(name, name) for name in names)
    return [world.hosts[machine] for machine in machines if machine in world.hosts]


def _has_finished_failed_restore(world: World) -> bool:
    failed = (host for host in world.hosts.values() if host.journal and host.journal["state"] == "failed")
    return any(host.up and host.cluster and world.clusters[host.cluster].restored for host in failed)


def _was_replaced(world: World, cluster: str) -> bool:
    generation = world.clusters[cluster].generation if cluster else 0
    return any(other.purpose and other.generation > generation for other in world.clusters.values())


def _have_clients_moved(world: World, cluster: str) -> bool:
    """Return whether clients have been directed to a later recovery, with or without an approval."""
    generation = world.clusters[cluster].generation if cluster else 0
    directed = {host.cluster for host in world.hosts.values() if host.opened == OPENED or host.name in world.service}
    for name, other in world.clusters.items():
        is_later_recovery = other.purpose == RECOVERY and name != cluster and not 0 < other.generation < generation
        if is_later_recovery and (other.written or name in directed):
            return True
    return False


def _is_retired(world: World, cluster: str) -> bool:
    return _was_replaced(world, cluster) and not world.works(cluster)


def _has_clients(world: World, cluster: str) -> bool:
    """Return whether clients use a cluster. While no cluster serves them, the service name decides."""
    if world.used():
        return world.used() == cluster
    return any(world.hosts[name].cluster == cluster for name in world.service)


def _install(world: World, hosts: list[Host], release: str) -> World:
    """Install a DSM version. A cluster whose only member gets it has that version too."""
    for host in hosts:
        if host.cluster and world.clusters[host.cluster].members == {host.name}:
            world = world.with_cluster(host.cluster, world.clusters[host.cluster]._replace(release=release))
    return world.with_hosts(*(host._replace(release=release) for host in hosts))


def _power_off(world: World, hosts: list[Host]) -> World:
    return world.with_hosts(*(host._replace(up=False, starting=False) for host in hosts))


def _add_to_group(world: World, names: tuple[str, ...], group: str) -> World:
    field = group.removeprefix("dsm_")
    members = tuple(dict.fromkeys([*getattr(world.groups, field), *names]))
    unlisted = {name: name for name in names if name not in world.inventory}
    return world._replace(groups=world.groups._replace(**{field: members}), inventory=world.inventory | unlisted)


def _name_production(world: World) -> tuple[str, ...]:
    """Return the members of the cluster that became production last, which the operator knows without any record."""
    own = [cluster for cluster in world.clusters.values() if not cluster.strange]
    newest = max(own, key=lambda cluster: cluster.generation)
    return tuple(sorted(newest.members - newest.guests))


def _list_as_production(world: World, names: tuple[str, ...]) -> World:
    others = [_without(group, names) for group in world.groups[1:]]
    return _add_to_group(world._replace(groups=Groups((), *others)), names, "dsm_nodes")


def _without(group: tuple[str, ...], names: tuple[str, ...]) -> tuple[str, ...]:
    return tuple(name for name in group if name not in names)
