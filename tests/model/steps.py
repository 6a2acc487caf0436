# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the files in ``roles/carry_out/tasks`` do to a world, and what they note on hosts and in the event log."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, NamedTuple

from model import answers, shipping
from model.answers import SERVICE, Tried
from model.step_settings import SETTINGS
from model.world import (
    ADAPTS,
    BALANCER,
    FAILS,
    JOIN_FAILS_LATE,
    JOIN_UNRECORDED,
    OPENED,
    PLACE,
    RECOVERY_ADDRESS,
    REDIRECT_FAILS,
    REDIRECTING,
    RESTORE_FAILS,
    SLOW,
    START_OUTLASTS,
    VIRTUAL_ADDRESS,
    WORDLESS,
    Backup,
    Cluster,
    Host,
    Table,
    World,
    delivered,
)

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.copies.copy_rules import (
    needs_a_copy,
    needs_copy_before_restore,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.restore_rules import check_restore_journal
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.next_observation import (
    choose_canary_address,
    choose_copies_member,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.run_facts import ObservedRun
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.tasks.context import (
    RunContext,
    StepContext,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.tasks.events import (
    StepEvent,
    complete_event,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.tasks.probe_tasks import (
    build_isolation_probe,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.tasks.recovery_tasks import (
    build_copy_backup,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.tasks.registry import STEP_TASKS
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.observe.observed_cluster import RunIdentity
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal, Plan, Step
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.planner import build_plan
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules.setup_rules import list_missing_settings
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import NONE, REHEARSAL

Data = Mapping[str, Any]
#: Steps after which a run forgets where the copies of the data are, and which writes of the canary have failed
CHANGING = frozenset(
    {"create", "restore", "check_keys", "join_as_guest", "join", "remove", "reset", "raise_copies", "await_start"}
)
#: What the modules advise if a host is not isolated
ISOLATE_BY_HAND = "isolate the host"


class Impossible(Exception):
    """A step fails for a reason that the planner should have given before."""


class Remedy(NamedTuple):
    """What a module advises for its host: a token to accept, or something to do by hand."""

    hosts: str
    detail: str = ""


class Stopped(Exception):
    """A step fails for a reason that only shows when it is tried. ``remedy``: what its module advises."""

    def __init__(self, why: str, remedy: Remedy | None = None) -> None:
        super().__init__(why)
        self.remedy = remedy


def need(condition: object, why: str) -> None:
    if not condition:
        raise Impossible(why)


class Tasks:
    """The tasks of one run. What a step did before it failed stays in ``world``."""

    def __init__(self, world: World, store: str, process: str) -> None:
        found = frozenset(one.cluster for one in world.hosts.values())
        self.world, self.tried, self._store = world, Tried(this_run=RunIdentity(process, found)), store
        self._written = ""  # the canary value that clients have to read

    def attempt(self, what: str, run: ObservedRun, planned: Plan) -> None:
        """Try what later steps need."""
        if what == "copies":
            self.tried = self.tried._replace(copies=True, copies_of=run.site.nodes[choose_copies_member(run)].cluster)
        elif what == "canary":
            self._canary(run.production()["address"], checked=True)
        elif what == "isolation":
            probe = build_isolation_probe(RunContext(run, SETTINGS), planned)
            self.tried = self.tried._replace(isolations=tuple(probe.hosts))
        elif what == "service":
            self._written = self._canary(choose_canary_address(run, planned), wrote=True)
            if self._written:
                self._canary(SERVICE)
        else:
            raise NotImplementedError(f"the model cannot try {what}")

    def carry_out(self, goal: Goal, step: Step, run: ObservedRun) -> None:
        """Carry out a step. Raises :class:`Impossible` or :class:`Stopped`."""
        context = StepContext(run, SETTINGS, step)
        self._goal, self._step, self._run, self._target = goal, step, run, context.target
        has_config = {f"config.yaml on {host.name}" for host in self.world.hosts.values() if host.recovery_config}
        need(not list_missing_settings(step, self.world.unset - has_config), "a command or a file is missing")
        # The backup_prune role has no task file among the steps.
        self._values: Any = None if step.kind.name == "prune" else STEP_TASKS[step.kind.name](context)
        if step.kind.name in CHANGING:
            results = self.tried.canaries.items()
            kept = Table({address: one for address, one in results if not (one["wrote"] and one.get("failed"))})
            self.tried = self.tried._replace(copies=False, copies_of="", canaries=kept)
        getattr(self, f"_do_{step.kind.name}")()

    # -- one host -----------------------------------------------------------------------------------------------------
    def _do_copy_config(self) -> None:
        self.world = self.world._replace(unset=self.world.unset - {f"config.yaml on {self._host().name}"})

    def _do_derive_config(self) -> None:
        source = self.world.hosts[self.world.inventory[self._step.source]]
        need(source.up and f"config.yaml on {source.name}" not in self.world.unset, "the source gives no config.yaml")
        is_replaced = self._values.old_address == VIRTUAL_ADDRESS
        address = self._values.new_address if is_replaced else VIRTUAL_ADDRESS
        self._change_host(recovery_config=(self.world.config_edition if source.cluster else 1, address))

    def _do_isolate(self) -> None:
        need(not self._host().cluster, "the host has a cluster")
        restore = next(
            (step for step in build_plan(self._goal, self._run.site).steps if step.kind.name == "restore"), None
        )
        if restore:
            self._copy(restore)
        self._change_host(isolated=True, noted_isolated=True)

    def _copy(self, restore: Step) -> Backup:
        """Copy a backup from the store to the host, unless the plan takes the copy that is there."""
        store, staged = self.world.stores[self._store], self._host().staged_backup
        context = StepContext(self._run, SETTINGS, restore)
        is_staged = self._run.site.find_numbered_backup(restore.backup).staged_on
        there = [staged] if is_staged else store.backups if store.up else ()
        backup = next((one for one in there if one and one.name == context.target.backup_id), None)
        if not backup:
            raise Impossible("neither the store nor the host gives the backup")
        planned = build_copy_backup(context, precedes_isolation=False).note
        note = Table(cluster=planned["cluster"], taken=tuple(planned["taken"]))
        self._change_host(staged=note | {"copy": Table(id=backup.name)}, staged_backup=backup)
        return backup

    def _do_lift_isolation(self) -> None:
        self._change_host(isolated=False, noted_isolated=False)

    def _do_announce(self) -> None:
        raise Impossible("the sites of the model redirect clients with commands")

    def _do_create(self) -> None:
        host, purpose, new = self._host(), self._step.purpose, f"c{len(self.world.clusters) + 1}"
        need(not host.cluster, "the host has a cluster")
        self._check_isolation()
        if self.world.derives_config:
            _edition, address = host.recovery_config or (0, "")
            need(address == RECOVERY_ADDRESS, "the host has no config.yaml with the address of the DR site")
            # A recovery makes that file the config.yaml of its host.
            if purpose != REHEARSAL:
                self._do_copy_config()
        made = Cluster(frozenset({host.name}), release=host.release, purpose=purpose, api_key=0)
        self.world = self.world.with_cluster(new, made.naming(PLACE[host.name], 1))
        store = self.world.stores[self._store]
        marker = Table(
            run_id="run",
            process=self.tried.this_run.process,
            host=host.name,
            purpose=self._values.purpose,
            fingerprint=new,
            production_fingerprint=store.log.state.accepted_fingerprint if store.up else None,
        )
        self._change_host(cluster=new, marker=marker, starting=SLOW in self.world.traits)
        self._record(self._values.event, {"fingerprint": new})

    def _do_restore(self) -> None:
        """If the master key does not open, at most the journal tells, and the cluster is of no use any more."""
        backup, host = self._copy(self._step), self._host()
        need(host.cluster, "the host has no cluster")
        goes_on = host.journal is not None and host.journal["fingerprint"] == host.cluster
        if conflicts := check_restore_journal(host.journal if goes_on else None, [backup.name], ()):
            raise Stopped(conflicts[0].code)
        self._change_host(note=Table(self._values.notes["restore-note.json"]))
        self._check_isolation()
        journal = Table(candidate=backup.name, state="steps_done", fingerprint=host.cluster, key_opens=None)
        if goes_on:
            self.world = self.world.started()
        else:
            self._run_restore_commands(backup, journal)
        if self._host().journal["state"] == "failed":
            return
        if not self.world.works(host.cluster):
            word = Remedy(host.name, f"KEY_DID_NOT_OPEN:{host.cluster}") if self._here().spoiled else None
            raise Stopped("NOT_SERVING", word)
        self._change_host(journal=journal | {"state": "restored"})
        self._record(self._values.event)

    def _run_restore_commands(self, backup: Backup, journal: Table[Any]) -> None:
        host = self._host()
        if needs_copy_before_restore({**(host.marker or {}), "opened": host.opened}, self.tried.this_run.process):
            self._change_host(kept=host.kept | self._here().data)
        self._change_cluster(written=frozenset())
        if not backup.opens_on(host):
            says_so = {} if WORDLESS in self.world.traits else {"state": "failed", "key_opens": False}
            self._change_cluster(spoiled=True, data=frozenset(), restored="")
            self._change_host(journal=journal | says_so, starting=False)
            return
        self.world = self.world.with_cluster(host.cluster, self._here().filled_from(backup, host))
        if RESTORE_FAILS in self.world.failing:
            self._change_host(journal=journal | {"state": "failed"}, starting=False)
            raise Stopped("HALF_DONE")
        self._change_host(journal=journal, starting=START_OUTLASTS in self.world.failing)

    def _do_check_keys(self) -> None:
        need(self._host().cluster and self._here().restored, "nothing is restored")
        self.world = self.world.started()
        if self.world.running(self._host().cluster) != self._here().members:
            raise Stopped("a replica does not respond")
        if self._canary(self._target.address):
            self._change_cluster(proved=True)
            self._change_host(note=Table(self._values.notes["restore-note.json"]))
            self._record(self._values.event, {"sequence": 1})
            if self._values.too_old:
                raise Stopped("NEWER_BACKUP")
        elif self._goal.kind == "rehearse":
            raise Stopped("the canary cannot be read")

    def _do_inspect(self) -> None:
        """Only reads, after it has waited for a cluster to start."""
        self._host()
        if self._step.cluster:
            self.world = self.world.started()

    def _do_await_start(self) -> None:
        self._host()
        self.world = self.world.started()

    def _do_reset(self) -> None:
        need(self._host().cluster == self._step.cluster, "the host has another cluster by now")
        self._record(self._values.cancellation)
        if self._values.node != self._host().name:
            raise Stopped("the host has another name than was confirmed")
        kept = self._host().kept | (self._here().data if self._needs_a_copy() else frozenset())
        self._change_host(cluster="", marker=None, opened="", note=Table(), starting=False, kept=kept)
        self._change_host(staged=None, staged_backup=None, join_failed=False, joined_at="")
        self._record(self._values.event)

    def _needs_a_copy(self) -> bool:
        """The module decides that by the notes on its host, and by what the other members have reported."""
        host, one = self._host(), self._here()
        asked = self.world.running(host.cluster) & set(self.world.inventory.values())
        return needs_a_copy(
            created_by_this_run=(host.marker or {}).get("process") == self.tried.this_run.process,
            isolated=host.noted_isolated,
            opened=bool(host.opened),
            listed=host.name in one.members,
            members=len(one.members - {host.name}),
            confirming=len(asked - {host.name}),
        )

    def _check_isolation(self) -> None:
        """The modules that create and restore a cluster look for themselves."""
        host = self._host()
        if not host.isolated:
            raise Stopped("NOT_ISOLATED", Remedy(host.name, ISOLATE_BY_HAND))
        is_accepted = self._goal.traits.is_failover and "SERVICE_LEADS_HERE" in self._goal.accept
        if host.name in self.world.service and BALANCER not in self.world.traits and not is_accepted:
            raise Stopped("SERVICE_LEADS_HERE", Remedy(host.name))

    # -- clients ------------------------------------------------------------------------------------------------------
    def _do_accept(self) -> None:
        cluster = self._host().cluster
        need(cluster, "the host has no cluster")
        self._record(self._values.fence)
        self._record(self._values.event)
        given_up = frozenset(range(1, self.world.written + 1)) - self._here().data
        self.world = self.world._replace(given_up=given_up)
        self._change_cluster(generation=self._step.generation)
        self._label(cluster, self._folded()["generations"] if self._run.event_log() else self._values.generations)

    def _do_redirect(self) -> None:
        need(self.world.works(self._host().cluster), "the cluster does not work")
        self._record(self._values.fence)
        self._change_host(opened=REDIRECTING if self._values.first_notes["opened.json"]["redirecting"] else OPENED)
        if REDIRECT_FAILS in self.world.failing:
            raise Stopped("REDIRECT_FAILED")
        self.world = self.world._replace(service=self._step.nodes)
        self._read_service()
        if not self.world.used():
            raise Stopped("SERVICE_UNREACHABLE")
        self._change_host(opened=OPENED)
        self._do_record_move()

    def _do_note_clients(self) -> None:
        self._change_host(opened=OPENED)

    def _do_check_service(self) -> None:
        self._written = self._canary(self._target.address, wrote=True)
        if not self._written:
            raise Stopped("the canary cannot be written")
        self._read_service()

    def _read_service(self) -> None:
        if self._written and self._canary(SERVICE) != self._written:
            raise Stopped("clients do not read the new canary value")

    # -- members ------------------------------------------------------------------------------------------------------
    def _do_join_as_guest(self) -> None:
        self._record(self._values.preparation)
        self._do_join()
        if not self.world.has_ready_pod(self._host().name):
            raise Stopped("TIMED_OUT")

    def _do_join(self) -> None:
        """A node joins a cluster of its own release that works."""
        host, name, is_guest = self._host(), self._step.cluster, self._step.kind.name == "join_as_guest"
        if host.join_failed and host.cluster == name:
            raise Stopped("JOIN_HALF_DONE")
        fails = JOIN_FAILS_LATE in self.world.failing
        need(not host.cluster and self.world.works(name), "the host has a cluster, or the other one does not work")
        there, new, place = self.world.clusters[name], {host.name}, PLACE[host.name]
        need(there.release == host.release, "the releases differ")
        need(host.isolated == (bool(there.purpose) and not there.generation), "the isolation is in the way")
        grown = there._replace(
            members=there.members | new,
            guests=there.guests | new if is_guest else there.guests,
            copies=there.copies if fails else there.copies | {(host.seal_target, there.key)},
        )
        if self.world.replication == ADAPTS:
            grown = grown.naming(place, len(grown.at(place)))
        elif not dict(grown.named).get(place):
            grown = grown._replace(empty=grown.empty | new)
        self.world = self.world.with_cluster(name, grown).later()
        trial = self._values.marker
        marker = Table(trial, host=host.name, created_on=trial.get("created_on") or trial["host"]) if trial else None
        self._change_host(cluster=name, marker=marker, opened=host.opened if trial else "", inherited=True)
        self._change_host(joined_at=self.world.time)
        if fails:
            self._change_host(join_failed=True)
            raise Stopped("JOIN_HALF_DONE")
        if JOIN_UNRECORDED in self.world.failing:
            self._change_host(left_token=True)
            raise Stopped("the run dies")
        # The tasks wait until every member responds that did before.
        need(there.members - self.world.living(name) <= set(self._values.down), "a member is down")
        if self._values.is_permanent:
            self._label(name, adopted=host.name)
        joined = {"joined_at": self.world.time, "version": self._values.version, "addresses": [self._target.address]}
        self._record(self._values.event, {**joined, "host_id": ""})

    def _do_delete_join_token(self) -> None:
        self._working()
        self.world = self.world.with_hosts(*(host._replace(left_token=False) for host in self.world.hosts.values()))

    def _do_record_join(self) -> None:
        self._do_delete_join_token()
        if self._values.is_permanent:
            self._label(self._step.cluster, adopted=self._values.node)
        self._record(self._values.event)

    def _do_record_departure(self) -> None:
        self._do_catch_up()

    def _do_await_pods(self) -> None:
        self._working()

    def _do_keep_member(self) -> None:
        self._label(self._working(), adopted=self._values.node)
        self._record(self._values.event)

    def _do_remove(self) -> None:
        name, node = self._working(), self._step.subject
        world, one, place = self.world, self.world.clusters[name], PLACE[node]
        counted = node in world.living(name) - one.guests and len(one.at(place)) <= dict(one.named).get(place, 0)
        if world.replication == FAILS and counted:
            if self._values.may_fail:
                return
            raise Stopped("REMOVE_INCOMPLETE")
        gone = {world.hosts[node].machine} if world.forgets else set[str]()
        left = one._replace(
            members=one.members - {node},
            guests=one.guests - {node},
            labels=Table({member: number for member, number in one.labels.items() if member != node}),
            copies=frozenset(copy for copy in one.copies if copy[0].machine not in gone),
            empty=one.empty - {node},
            stale=one.stale - {node},
        )
        if world.replication == ADAPTS:
            left = left.naming(place, len(left.at(place)))
        self.world = world.with_cluster(name, left)._replace(service=world.service - {node})
        self._record(self._values.event)

    def _do_record_members(self) -> None:
        name = self._working()
        self._record(self._values.event)
        if self._run.event_log():
            self._label(name, self._folded()["generations"], self._folded()["guests"])

    def _do_catch_up(self) -> None:
        for event in self._values.events:
            self._record(event)

    def _do_record_move(self) -> None:
        self._record(self._values.event)

    def _label(self, name: str, generations: Any = (), guests: Any = (), adopted: str = "") -> None:
        """Module ``generation_label``, which only warns if Kubernetes does not respond."""
        if not self.world.has_majority(name):
            return
        one = self.world.clusters[name]
        known = [each["generation"] for each in generations if each["fingerprint"] == name]
        number = max([*known, *one.labels.values()], default=0)
        nodes = ({adopted} | (one.members - one.guests - set(guests) if known else NONE)) & one.members
        labels = one.labels | dict.fromkeys(nodes if number else (), number)
        labelled = one._replace(labels=labels, guests=one.guests - nodes, generation=one.generation or number)
        self.world = self.world.with_cluster(name, labelled)

    # -- copies of the data -------------------------------------------------------------------------------------------
    def _do_lower_copies(self) -> None:
        need(self.world.works(self._host().cluster), "the cluster does not work")
        self._change_cluster(named=self._here().naming(self._step.datacenter, self._step.copies).named)

    def _do_raise_copies(self) -> None:
        self._do_lower_copies()
        node = {self._host().name}
        self._change_cluster(empty=self._here().empty - node, stale=self._here().stale | node)

    def _do_repair(self) -> None:
        name = self._working()
        one = self.world.clusters[name]
        need(self.world.running(name) == one.members, "a member is down")
        self.world = self.world.with_cluster(name, one._replace(stale=NONE))

    # -- backups ------------------------------------------------------------------------------------------------------
    def _do_back_up(self) -> None:
        self._back_up(self._working(), self._run.production()["address"])

    def _do_enable_backups(self) -> None:
        need(self.world.works(self._host().cluster), "the cluster does not work")
        need("dsm_recovery_sources" not in self.world.unset, "the store has no source for its backups")
        if f"config.yaml on {self._host().name}" in self.world.unset:
            raise Stopped("CONFIG_MISSING")
        self._change_cluster(delivers=True, destination="B", configured_for="")
        members = [self.world.hosts[name]._replace(destination="B") for name in self.world.living(self._host().cluster)]
        self.world = self.world.with_hosts(*members).reading(self.world.sources | {"B"})
        self._change_host(inherited=False)
        if not self._values.ships_first_backup:
            return
        if not self.world.landing_up:
            # Clients are served by now, which a missing first backup must not hold up.
            raise Stopped("the first backup does not arrive")
        self._back_up(self._host().cluster, self._target.address if self._values.writes_canary else "")

    def _do_take_last_backup(self) -> None:
        """A failure does not end the run."""
        has_no_source = self._values.needs_destination and "dsm_recovery_sources" in self.world.unset
        if not self.world.landing_up or has_no_source:
            return
        if self._values.needs_destination:
            recovery = self.world.clusters[self._step.cluster]
            self.world = self.world.with_cluster(self._step.cluster, recovery._replace(destination="B"))
        # The delivery host of a former production has a variable of its own.
        sources = self.world.sources
        self.world = self.world.reading(frozenset("AB"))
        self._back_up(self._working(), "")
        self.world = self.world.reading(sources)
        last = self.world.stores[self._store].backups[-1]
        self.world = shipping.changed(self.world, self._store, last._replace(pinned=self._values.pinned_because))
        if self._values.production:
            self.tried = self.tried._replace(isolations=tuple(self._values.members))

    def _do_ship(self) -> None:
        """The real step verifies, too. Here that is left to the next steps, so that a run can end in between."""
        self._begin_shipping(cluster := self._production())
        self.world = shipping.shipped(self.world, self._store, cluster)

    def _do_verify(self) -> None:
        self.world = shipping.verified(self.world, self._store, self._stored())

    def _do_prune(self) -> None:
        self.world = shipping.pruned(self.world, self._store, self._stored().content)

    def _back_up(self, cluster: str, canary_at: str) -> None:
        """Role ``backup_ship`` takes, ships and verifies a backup."""
        self._begin_shipping(cluster)
        if canary_at and not self._canary(canary_at, wrote=True):
            raise Stopped("the canary cannot be written")
        known, self.world = self.world.stores[self._store].backups, delivered(self.world, cluster)
        members = [{"name": name} for name in sorted(self.world.clusters[cluster].members)]
        started = {"snapshot_started": self.world.time, "members": members}
        self.world = shipping.recorded(self.world, self._store, "backup_started", cluster, started)
        if self.world.clusters[cluster].destination not in self.world.sources:
            raise Stopped("the backup does not arrive")
        self.world = shipping.shipped(self.world, self._store, cluster, self.world.landing[-1].content)
        for one in self.world.stores[self._store].backups[len(known) :]:
            self.world = shipping.verified(self.world, self._store, one)

    def _begin_shipping(self, cluster: str) -> None:
        need(self.world.stores[self._store].takes, "the store takes nothing")
        need(self.world.landing_up, "the delivery host is down")
        first = [{"fingerprint": cluster, "generation": 1}]
        self._label(cluster, self._folded()["generations"] or first, self._folded()["guests"])

    def _stored(self) -> Backup:
        store = self.world.stores[self._store]
        backup = next((one for one in store.backups if one.name == self._target.backup_id), None)
        if not store.takes or not backup:
            raise Impossible("the store cannot change the backup")
        return backup

    # -- parts of several steps ---------------------------------------------------------------------------------------
    def _record(self, event: StepEvent | None, reported: Data | None = None) -> None:
        """Append to the event log, unless the plan has said that there is none to write to.

        :param reported: the result of the step's module, if the event needs it
        """
        if event and self._run.event_log() and not self.world.stores[self._store].log_is_damaged:
            if not self.world.stores[self._store].takes:
                raise Stopped("the event cannot be recorded")
            data = complete_event(vars(event), reported)["data"] if reported else event.data
            self.world = shipping.recorded(self.world, self._store, event.kind, event.subject, data)

    def _canary(self, address: str, wrote: bool = False, checked: bool = False) -> str:
        """Run module ``canary``, and keep its result as the action plugin does. Returns the value, "" if it fails."""
        result = answers.canary(self.world, address)
        value = str(result.get("writing", ""))
        writings = {*self.tried.canaries.get(address, {}).get("writings", ()), *([value] if wrote and value else [])}
        kept = Table(result, wrote=wrote, checked=checked, writings=frozenset(writings))
        self.tried = self.tried._replace(canaries=self.tried.canaries | {address: kept})
        return value

    def _folded(self) -> Data:
        return self.world.stores[self._store].log.folded

    def _production(self) -> str:
        return str(self._run.production()["described"].get("fingerprint") or self._folded()["accepted_fingerprint"])

    def _working(self) -> str:
        """Return the cluster that the step is about, which has to work."""
        need(self.world.works(self._step.cluster), "the cluster does not work")
        return self._step.cluster

    def _host(self) -> Host:
        name = self.world.inventory.get(self._target.host, "")
        need(name and answers.reaches(self.world, "controller", name), "the host does not respond")
        return self.world.hosts[name]

    def _here(self) -> Cluster:
        return self.world.clusters[self._host().cluster]

    def _change_host(self, **changes: Any) -> None:
        self.world = self.world.with_hosts(self._host()._replace(**changes))

    def _change_cluster(self, **changes: Any) -> None:
        self.world = self.world.with_cluster(self._host().cluster, self._here()._replace(**changes))
