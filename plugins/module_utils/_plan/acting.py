# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""What tasks need to know to carry out a step: its host, a member that helps, and what the event log notes. Pure."""

from __future__ import annotations

import typing as t

from .._base.appliance import ASSUMED
from .._cluster.event_log import EventLog
from .._lifecycle.responses import address_of, is_healthy_member
from . import losses, node_test
from .effects import expected
from .goals import is_given_up, recovery, sides
from .identities import Host, Result
from .planner import GRAVE
from .requests import contents
from .site import LAST, REHEARSAL, Backup, Cluster, Node, Site
from .steps import Goal, Plan, Step

Data = t.Dict[str, t.Any]
#: Steps after which the store has other backups, or another view of them
_CHANGE_BACKUPS = frozenset({"enrol", "back_up", "ship", "verify", "prune", "restore", "prove", "deliver", "salvage"})
#: Steps that name a backup by its number
_ABOUT_A_BACKUP = frozenset({"restore", "verify", "prune"})
#: Steps before which a run has to know whom clients reach now
_ABOUT_CLIENTS = frozenset({"reset", "remove", "accept", "connect", "redirect"})
#: Goals that exchange members of production, and their copies of the data with them
_MOVES = frozenset({"move", "replace"})


class Scene:
    """The observation of a run, with what the planner does not need.

    :param told: results by module and host
    :param people: who ``attested`` and ``accepted`` something, by name, and the endpoints of ``production`` they list;
        whether the hosts of the goal are ``at_home``, and whether the ``home_commands`` redirect clients there;
        whether the run is a ``check``
    """

    def __init__(
        self, goal: Goal, site: Site, hosts: t.Iterable[Host], told: t.Mapping[str, Result], log: Result, people: Data
    ) -> None:
        self._goal, self._site, self._people = goal, site, people
        self._hosts = {one.name: one for one in hosts}
        self._told, self._infos = told, told["cluster_info"]
        self._log, self._events = log, EventLog(log.get("folded"))

    # -- for the whole run --------------------------------------------------------------------------------------------
    def host(self) -> Data:
        """Return the host that the goal is about."""
        name, site = self._subject(), self._site
        node = site.nodes.get(name)
        marker = self._infos.get(name, {}).get("marker") or {}
        address = self._hosts[name].address if name in self._hosts else ""
        # An interrupted recovery goes on with its record, so that its time is counted from the beginning.
        goes_on = marker.get("purpose") == "recovery" and not self._goal.over
        return {
            "node": node.name if node else name,
            "address": self.production()["address"] if self._goal.do == "move" else address,
            "release": node.release if node else "",
            "run_id": str(marker.get("run_id") or "") if goes_on else "",
            "requested": self._requested(),
        }

    def _subject(self) -> str:
        """Return the host of the goal. A cancellation that names none is about the first one with a recovery."""
        recoveries = (name for name in self._site.nodes if (here := self._site.on(name)) and here.recovers)
        return self._goal.host or (next(recoveries, "") if self._goal.do == "abort" else "")

    def _requested(self) -> str:
        """Return the backup that a failover is asked for, as people write it. It is empty for the newest one."""
        goal, named = self._goal, self._site.backup(self._goal.only)
        if goal.do not in ("fail_over", "open"):
            return ""
        return named.name if named else f"before:{goal.until}" if goal.until else ""

    def production(self) -> Data:
        """Return the hosts of production, and how a healthy member describes it."""
        cluster = self._site.clusters.get(self._site.production().cluster)
        members = cluster.members - cluster.guests if cluster else frozenset[str]()
        nodes = self._site.nodes.items()
        hosts = [name for name, one in nodes if cluster and one.cluster == cluster.name and one.name in members]
        healthy = next((name for name in hosts if is_healthy_member(self._infos[name])), "")
        described = self._infos[healthy]["cluster"] if healthy else {}
        return {
            "hosts": hosts,
            "member": healthy,
            "address": self._address(healthy),
            "version": str(described.get("version") or ""),
            "nodes": [one for one in described.get("nodes") or () if one["name"] in members],
            "described": described,
        }

    def log(self) -> dict[str, str]:
        """Return which event log notes the steps. On the first day, there is none yet."""
        if not self._log or self._log.get("unwritable") or self._goal.do == node_test.GOAL:
            return {}
        if self._log["known"]:
            return {"cluster_id": self._log["cluster_id"]}
        production = self._site.production().cluster
        return {"fingerprint": production} if production else {}

    def tries(self, planned: Plan, has_key: bool, has_secrets: bool) -> list[str]:
        """Return what has to be tried before the first step, because it could fail half-way."""
        steps = {one.do: one for one in (*planned.steps, *planned.later)}
        proves = "back_up" in steps or ("create" in steps and self._goal.do == "rehearse")
        here = self._site.on(self._subject()) if self._subject() in self._site.nodes else None
        # Production needs no proof, unless clients are led to it.
        is_about_clients = self._goal.do in ("open", "declare")
        other = here if here and (here.name != self._site.production().cluster or is_about_clients) else None
        changes = is_about_clients or not steps.keys().isdisjoint(("redirect", "reset"))
        if here and here.generation and is_given_up(self._goal, here, self._site):
            other, changes = here, True
        is_proved_next = any(one.do == "prove" for one in planned.steps[:1])
        if other and other.purpose and not other.generation and (not other.restored or is_proved_next):
            other = None  # No app can log in before the restore, and the proof needs the canary of the backup.
        # Reading a backup takes long, and clients may be led to a recovery meanwhile. So the look comes after it.
        reads_first = [one.do for one in planned.steps[:2]] == ["verify", "reset"] and not planned.refusals
        if "await" in steps or (reads_first and not self._people.get("check")):
            other = None
        if self._goal.do == "move":
            # A load balancer may still lead to the former production.
            other = self._site.clusters.get(self._site.production().cluster) if self._site.balanced else None
        canaries = self._told.get("canary", {})
        leaves = any(
            one.do == "remove" and one.on in self._site.clusters[str(one.what)].up for one in planned.steps[:1]
        )
        wanted = {
            "join": bool(self.untried_join(planned)),
            "copies": (leaves or self._goal.do in _MOVES)
            and bool(self.production()["member"])
            and not self._told.get("cluster_copies"),
            "canary": proves
            and has_key
            and bool(self.production()["address"])
            and not (_any(canaries, "checked") or (self._goal.do == "move" and bool(canaries))),
            "secrets": "restore" in steps and has_secrets and self._goal.host not in self._told["restore"],
            "service": changes and has_key and bool(other and other.works) and not _any(canaries, "wrote"),
        }
        return [name for name, needed in wanted.items() if needed]

    def untried_join(self, planned: Plan) -> Data:
        """Return the first join of a plan that its host has not checked yet."""
        joins = (one for one in (*planned.steps, *planned.later) if one.do in ("join", "visit") and one.what)
        return next((self.step(one) for one in joins if one.on not in self._told["cluster_join"]), {})

    def asked_next(self, steps: t.Sequence[Step]) -> Data:
        """Return whom to ask after the first step: ``hosts``, the endpoints of the ``api``, and the ``store``.

        ``hosts`` are those that the step changes, and those that the next one is about if it can do harm.
        """
        first, *others = steps
        about = [first, *(one for one in others[:1] if one.do in GRAVE)]
        clusters = {self._cluster(one) for one in about} | {self._site.production().cluster} - {""}
        named = {self._host(one) for one in about}
        return {
            "hosts": sorted(name for name, one in self._site.nodes.items() if name in named or one.cluster in clusters),
            "api": any(one.do in _ABOUT_CLIENTS for one in about),
            "store": first.do in _CHANGE_BACKUPS,
        }

    # -- for one step -------------------------------------------------------------------------------------------------
    def step(self, step: Step) -> Data:
        """Return a step with the names that its tasks use.

        ``host``: in the inventory. ``node``: the same in Kubernetes. ``member``: a host with a healthy member of the
        cluster, with its address ``peer``. ``nodes``: names and addresses of all members.
        """
        site, infos, host, cluster = self._site, self._infos, self._host(step), self._cluster(step)
        node = site.nodes[host] if host else None
        others = [name for name, one in site.nodes.items() if one.cluster == cluster and one is not node]
        # A production that moves must work without the nodes that leave.
        others.sort(key=lambda name: name not in self._goal.hosts)
        member = next((name for name in others if is_healthy_member(infos[name])), "")
        told = infos.get(member or host, {}).get("cluster") or {}
        nodes = told.get("nodes") or ()
        backup = site.numbered(step.what) if step.do in _ABOUT_A_BACKUP else None
        labelled = all(one.get("datacenter") for one in nodes if node and one["name"] != node.name)
        return {
            **step._asdict(),
            "what": backup.name if backup and backup.name else step.what,
            "host": host,
            "node": node.name if node else step.on,
            "address": self._address(host),
            "machine": _machine(step, node) if node else "",
            "release": node.release if node else "",
            # A mixture of nodes with and without labels breaks local quorums.
            "datacenter": node.datacenter if node and labelled else "",
            "cluster": cluster,
            "others": others,
            "member": member,
            "member_node": site.nodes[member].name if member else "",
            "peer": self._address(member),
            "nodes": [str(name) for one in nodes for name in (*(one.get("addresses") or ()), one["name"])],
            "down": [str(one["name"]) for one in nodes if one.get("up") is False],
            "version": str(told.get("version") or ""),
            "marker": infos.get(member, {}).get("marker") or {},
            **(self._events_of(step, node, site.clusters.get(cluster)) if node else {}),
            **({"observed": _observed(told)} if step.do == "enrol" else {}),
            **({"why": LAST} if step.do == "salvage" else {}),
            # A guest leaves production as large as it was, and the size of a move is judged before it begins.
            "minimum_size": int(self._goal.do in ("prepare", "move")),
            # After a removal that fails, the next plan lowers the copies and tries once more.
            "may_fail": self._goal.do in _MOVES
            and step not in self._goal.done
            and "dsm_replication_steps" not in site.unset,
            "leaving": [self._address(name) for name in others if site.nodes[name].name in sides(self._goal, site)[1]],
        }

    def _events_of(self, step: Step, node: Node, here: Cluster | None) -> Data:
        """Return what else a step needs, and what the event log notes about it."""
        if step.do == "reset" and here:
            return self._wiped(step, node, here)
        if step.do in ("create", "restore", "prove"):
            return {"production": self._endpoints(), **self._restored(step, node, here)}
        if step.do in ("accept", "redirect") and here:
            return self._opened(step, here)
        if step.do == "deliver":
            return {"writes_canary": not self._site.unproved}
        return {}

    def _wiped(self, step: Step, node: Node, here: Cluster) -> Data:
        info = self._infos[self._host(step)]
        seat = {"platform_id": node.machine, "version": node.release}
        marker, journal = info.get("marker") or {}, info.get("restore") or {}
        if self._goal.do == "abort" and here.recovers:
            # Noted first, so that an interrupted cancellation can be completed.
            data = {"fingerprint": here.name, "called_off": True, "by": self._people["attested"]}
            return {
                "before": {"kind": "trial_reset", "subject": self._goal.host or node.name, "data": data},
                "after": {},
            }
        if self._goal.do == "abort" and marker.get("purpose") != "drill":
            return {"before": {}, "after": {}}
        if here.purpose and not here.generation:
            refused = journal.get("candidate") if here.spoiled and journal.get("key_opens") is False else ""
            data = {"fingerprint": here.name, "did_not_open": refused or "", **seat}
            return {"before": {}, "after": {"kind": "trial_reset", "data": data}}
        if self._goal.do == "move" and step.on not in self._goal.hosts:
            moved = {**seat, "moved": True, "home": self._people["at_home"]}
            return {"before": {}, "after": {"kind": "set_aside", "data": moved}}
        return {"before": {}, "after": {"kind": "set_aside", "data": seat} if self._goal.do == "prepare" else {}}

    def _restored(self, step: Step, node: Node, here: Cluster | None) -> Data:
        content = here.restored if here else ""
        chosen = self._site.numbered(step.what) or self._site.backup(content)
        data = self._restore_event(step, chosen.name if chosen else content, here)
        found = {
            "proved": {**data, "platform_id": node.machine, "version": node.release},
            "note": self._note(step, here) if here else {},
        }
        if not chosen:
            return found
        known = next(one for one in self._catalogue() if one["id"] == self._copy_of(chosen, step))
        names = ("id", "version", "snapshot_started", "sealed_for", "verified", "cluster_id")
        return {
            **found,
            "backup": {name: known.get(name) for name in names},
            "restored": {**data, **losses.record(self._site, node, chosen.number, self._goal.wish)},
        }

    def _catalogue(self) -> list[Result]:
        return list(self._told["backup_info"][self._people["store"]]["backups"])

    def _copy_of(self, backup: Backup, step: Step) -> str:
        """Return the ID of a backup. If the store has it twice, an interrupted restore goes on with the same copy."""
        begun = str((self._infos[self._host(step)].get("restore") or {}).get("candidate") or "")
        here = self._site.on(self._host(step))
        goes_on = bool(here and here.begun) and contents(self._catalogue()).get(begun) == backup.content
        return begun if goes_on else backup.name

    def _restore_event(self, step: Step, backup: str, here: Cluster | None) -> Data:
        return {
            "backup": backup,
            "fingerprint": here.name if here else "",
            "drill": here is not None and here.purpose == REHEARSAL,
            "addresses": [self._address(self._host(step))],
        }

    def _note(self, step: Step, here: Cluster) -> Data:
        """Return what the node notes about its restore, so that a recovery goes on without the store."""
        return {
            "fingerprint": here.name,
            "chosen": here.chosen or (step.do == "restore" and self._goal.wish.is_given),
            "proved": step.do == "prove",
            "replaces": here.replaces or self._site.production().generation,
        }

    def _opened(self, step: Step, here: Cluster) -> Data:
        old = next((one for one in self._site.accepted() if one.cluster != here.name), None)
        fenced = {
            "kind": "fenced",
            "subject": old.cluster[:16] if old else "",
            "data": {
                "fingerprint": old.cluster if old else "",
                "probed": sorted(old.members | self._site.listed) if old else [],
                "probed_from": sorted(self._told["health_info"]),
                "attested": self._people["fenced"],
            },
        }
        by = self._people["accepted"] or self._people["attested"]
        told = {"fingerprint": here.name, "by": by, "generation": step.what}
        declares = self._goal.do in ("declare", "abort")
        if self._people["at_home"]:
            told["home"] = True
        if declares:
            told.update(declared=True, after=str((self._log.get("head") or {}).get("sequence") or 0))
        backup = self._site.backup(here.restored)
        restored = self._restore_event(step, backup.name if backup else here.restored, here)
        # The store may have been silent or read-only during the restore.
        is_unrecorded = bool(here.restored) and not declares and not self._events.restored(here.name)
        return {
            "declares": declares,
            "home_commands": self._people["home_commands"],
            "store_responds": self._site.store is not None,
            "restored": {"kind": "restored", "data": restored} if is_unrecorded else {},
            "fenced": fenced if old and self._goal.do not in ("move", "abort") else {},
            "accepted": {"kind": "accepted", "subject": here.name[:16], "data": told},
        }

    def _endpoints(self) -> list[Data]:
        """Return the endpoints of production, which an isolated host must not reach."""
        recorded = {str(one["name"]): str(next(iter(one.get("addresses") or ()), "")) for one in self._events.members()}
        living = {one.name: self._address(name) for name, one in self._site.nodes.items()}
        # The host may be the only member that was recorded. It does not count as reachable from itself.
        members = self._site.production().members
        # After a recovery was started over, its other nodes are empty.
        emptied = {one.name for one in self._site.nodes.values() if not one.cluster}
        members = members - emptied or members & {self._site.nodes[self._goal.host].name} or members
        found = (living.get(name) or recorded.get(name, "") for name in sorted(members))
        port = self._people.get("api_port") or ASSUMED.api_port
        known = [{"address": one.partition("/")[0], "port": port} for one in found if one]
        listed = [{"address": one["address"], "port": one["port"]} for one in self._people["production"]]
        return known + [one for one in listed if one not in known]

    def _address(self, host: str) -> str:
        """Return the address of a host in the cluster's network."""
        if host not in self._hosts:
            return ""
        return self._hosts[host].address or address_of(self._infos.get(host, {}))

    def _host(self, step: Step) -> str:
        """Return the host in the inventory that a step is about, which may name its node."""
        if step.on in self._site.nodes:
            return step.on
        return next((name for name, one in self._site.nodes.items() if one.name == step.on), "")

    def _cluster(self, step: Step) -> str:
        host = self._host(step)
        if step.what in self._site.clusters:
            return str(step.what)
        return self._site.nodes[host].cluster if host else ""


def members_after(planned: Plan, goal: Goal, site: Site) -> frozenset[str]:
    """Return the living members of the cluster that a plan is about, as they should be after it."""
    cluster = next((str(one.what) for one in planned.steps if one.what in site.clusters), "")
    for one in planned.steps:
        site = expected(one, site)
    found = site.clusters.get(cluster) or (site.on(goal.host) if goal.host in site.nodes else None) or recovery(site)
    return found.up if found else frozenset()


def _machine(step: Step, node: Node) -> str:
    """Return the machine that a step is about. A member whose host has lost its state may have been another one."""
    return f"former {node.name}" if step.do == "remove" and node.cluster != step.what else node.machine


def _any(results: t.Mapping[str, Result], key: str) -> bool:
    return any(one.get(key) for one in results.values())


def _observed(told: Result) -> Data:
    """Return what the event log notes about production."""
    names = ("fingerprint", "uid", "version")
    generation = int(told.get("generation") or 1)
    return {**{name: told.get(name) or "" for name in names}, "generation": generation, "members": told["nodes"]}
