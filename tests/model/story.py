# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plays stories: commands that an operator runs and ordinary events, separated by semicolons.

``open d1 accepting IS_IT_OFF:c1`` accepts a reason, ``using copy`` uses another store, ``cut after restore`` ends the
run after that step, and ``after join d2: abort`` lets something else happen meanwhile: an event, or a run of a second
controller. The search counts steps, as in ``cut after 2``. Tests name them, so that a new step does not move the cut.
"""

from __future__ import annotations

from functools import lru_cache
from typing import NamedTuple

from model.answers import Tried, observation, observe
from model.events import EVENTS, HIDING, happen
from model.harm import (
    TOKEN,
    UNSAVED,
    Finding,
    circles,
    half_done,
    harmful,
    is_a_word,
    misled,
    overruled,
    waits_while_equal,
)
from model.old_data import find_new_date, find_old_data
from model.steps import Impossible, Remedy, Stopped, Tasks
from model.truths import untrue
from model.world import BALANCER, EPOCH, PRODUCTION, STANDBY, Table, World

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import format_utc_time
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.next_observation import (
    list_due_probes,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.run_facts import (
    ObservedRun,
    RunSettings,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.backup_requests import parse_backup_choice
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.goal_facts import (
    name_recovery_in_progress,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_options import choose_preparation_threshold
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import (
    ACCEPTED_BY_TOKEN,
    BackupChoice,
    Goal,
    ObservationScope,
    Plan,
    Refusal,
    Step,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.planner import advance_goal, build_plan
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import NONE, RECOVERY, Site
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.service_steps import ACCEPT, REDIRECT

#: What people accept with the name that they give when they call a recovery off, or start over
ATTESTED = frozenset({"NOT_ATTESTED"})
#: The command with dsm_disaster_at, and a time of ``before:``. Both times are that of the run.
JUST_LOST = "open d1 at the disaster"
NOW = BackupChoice(before_time="now")
COMMANDS: dict[str, Goal] = {
    **{f"prepare {name}": Goal("prepare", name) for name in ("d1", "d2", "a1")},
    "prepare d1 again": Goal("prepare", "d1", start_over=True),
    **{f"back out {name}": Goal("back_out", name) for name in ("d1", "a1")},
    "rehearse d1": Goal("rehearse", "d1"),
    "rehearse d1 with s1,d2": Goal("rehearse", "d1", spares=("s1", "d2")),
    "test d1": Goal("test_node", "d1"),
    **{f"fail_over {name}": Goal("fail_over", name) for name in ("d1", "d2")},
    **{f"open {name}": Goal("open", name) for name in STANDBY},
    **{f"start_over {name}": Goal("fail_over", name, accept=ATTESTED, start_over=True) for name in STANDBY},
    "expand s1 with d1": Goal("expand", "s1", peer="d1"),
    "expand d2 with d1": Goal("expand", "d2", peer="d1"),
    "move to a1,a2,a3": Goal("move", hosts=PRODUCTION),
    "join at a1,a2,a3": Goal("move", hosts=PRODUCTION, redirect_clients=False, accepted_by_person=False),
    "lead to a1,a2,a3": Goal("move", hosts=PRODUCTION, accepted_by_person=False),
    "lead to a1,a2,a3 unconfirmed": Goal("move", hosts=PRODUCTION, accepted_by_person=False, only_if_served=True),
    **{f"replace a3 by {name}": Goal("replace", name, broken_node="a3") for name in (*STANDBY, "a2")},
    "move to a1,a2,d2": Goal("move", hosts=("a1", "a2", "d2"), dead_nodes=frozenset({"a3", "s1"})),
    "lead to d1,d2,s1": Goal("move", hosts=STANDBY, accepted_by_person=False),
    "move to d1,d2,s1": Goal("move", hosts=STANDBY),
    "move to a1,a2,a3,d2,s1": Goal("move", hosts=(*PRODUCTION, "d2", "s1")),
    "open d1 before 2": Goal("open", "d1", choice=BackupChoice(too_late=frozenset(range(2, 1000)))),
    "open d1 before now": Goal("open", "d1", choice=NOW),
    "start_over d1 before now": Goal("fail_over", "d1", accept=ATTESTED, start_over=True, choice=NOW),
    JUST_LOST: Goal("open", "d1"),
    **{f"fail_over d1 with backup {one}": Goal("fail_over", "d1", choice=BackupChoice(content=one)) for one in "13"},
    **{f"abort {name}": Goal("abort", name, accept=ATTESTED) for name in ("d1", "d2")},
    "abort": Goal("abort", accept=ATTESTED),
    "salvage": Goal("save_former"),
    **{kind: Goal(kind) for kind in ("ship", "prune", "status")},
    **{f"declare {name}": Goal("declare", name) for name in ("a1", *STANDBY)},
}
#: More than any move needs, or all backups that there are to try
MOST_STEPS = 80
#: The probes that leave no result by which the plan could tell that they have run
ONCE_PER_STEP = frozenset({"service", "isolation"})
GIVEN = RunSettings(attested_by="Ada", accepted_by="Ada", has_api_key=True)
#: Whether accepted reasons carry the date on which they were asked. If not, they go on in job templates.
DATED = True


class Outcome(NamedTuple):
    """``result``: done, refused, failed or cut. ``why`` it failed, and the ``remedy`` that the module names."""

    world: World
    result: str
    steps: tuple[Step, ...] = ()
    refusals: tuple[Refusal, ...] = ()
    findings: tuple[Finding, ...] = ()
    why: str = ""
    remedy: Remedy | None = None


class Command(NamedTuple):
    """A command as a story writes it.

    ``after``: a number of steps, or the name of one, with its host if that matters.
    ``meanwhile``: what happens then, "" if the run is cut off.
    """

    name: str
    accept: frozenset[str] = NONE
    store: str = "store"
    after: int | str = -1
    meanwhile: str = ""

    @classmethod
    def read(cls, text: str) -> Command:
        text, _, when = text.replace(" cut after ", " after ").partition(" after ")
        text, _, codes = text.partition(" accepting ")
        name, _, store = text.partition(" using ")
        step, _, event = when.partition(": ")
        moment = int(step) if step.isdigit() else step or -1
        return cls(name, frozenset(filter(None, codes.split(","))), store or "store", moment, event)

    def is_interrupted_after(self, done: tuple[Step, ...]) -> bool:
        if isinstance(self.after, int):
            return len(done) == self.after
        return any(self.after in (step.kind.name, f"{step.kind.name} {step.subject}") for step in done[-1:])

    def __str__(self) -> str:
        other = f" using {self.store}" if self.store != "store" else ""
        accepting = f" accepting {','.join(sorted(self.accept))}" if self.accept else ""
        when = f" after {self.after}: {self.meanwhile}" if self.meanwhile else f" cut after {self.after}"
        return f"{self.name}{other}{accepting}" + (when if self.after != -1 else "")


@lru_cache(maxsize=4096)
def run(world: World, command: Command) -> Outcome:
    """Observe, plan, and carry out the first step; then observe again, until nothing is missing."""
    goal = COMMANDS[command.name]
    goal = goal._replace(accept=goal.accept | command.accept | (NONE if DATED else world.habit or NONE))
    if world.habit is not None and not command.accept <= world.habit:
        world = world._replace(habit=world.habit | command.accept)
    if goal.choice.content:
        # A story names a backup by its number, and a goal by its content.
        stored = observe(world, command.store).backups
        content = next((one.content for one in stored if str(one.number) == goal.choice.content), "unknown")
        goal = goal._replace(choice=BackupChoice(content=content))
    if goal.choice.too_late:
        # A story names the first backup with damaged data, and a goal the last good time.
        site = observe(world, command.store)
        good = [one.taken.latest for one in site.backups if one.number not in goal.choice.too_late]
        goal = goal._replace(
            choice=parse_backup_choice(f"before:{format_utc_time(max(good, default=EPOCH) + 1)}", (), site)
        )
    if goal.choice == NOW:
        world = world.later()
        goal = goal._replace(choice=parse_backup_choice(f"before:{world.time}", (), observe(world, command.store)))
    if goal.kind == "prepare" and goal.start_over:
        goal = goal._replace(prepared_after=observe(world, command.store).last_number)
    if goal.kind == "move" and set(goal.hosts) != set(world.groups.home_nodes or world.groups.nodes) - goal.dead_nodes:
        goal = goal._replace(move_to=":".join(goal.hosts))
    return _Run(world, goal, command, COMMANDS[command.name].accept | command.accept).outcome()


@lru_cache(maxsize=4096)
def run_goal(world: World, goal: Goal) -> Outcome:
    """Carry out a goal that has no name in stories, without interruption."""
    return _Run(world, goal, Command(goal.kind, goal.accept), goal.accept).outcome()


@lru_cache(maxsize=4096)
def look(world: World, goal: Goal, store: str, tried: Tried) -> tuple[Site, Plan, ObservedRun]:
    """Observe and plan, as module ``plan`` does."""
    hosts, reports, site = observation(world, store, tried)
    if goal.kind == "prune" and site.store:
        # The strictest retention policy lets everything go that is not pinned.
        expired = tuple(one._replace(expired=not one.is_last) for one in site.backups)
        site = site._replace(store=site.store._replace(backups=expired))
    return site, build_plan(goal, site), ObservedRun(goal, site, hosts, reports, GIVEN._replace(store=store))


def forget() -> None:
    """Drop the results that were kept, because the planner is another one now."""
    for function in (run, run_goal, look, observation):
        function.cache_clear()


class _Run:
    """One run of role ``carry_out``.

    :param typed: the reasons that an operator has accepted for this run, unlike those left in a job template
    """

    def __init__(self, world: World, goal: Goal, command: Command, typed: frozenset[str]) -> None:
        # No two runs that create a cluster get the same name, and equal stories lead to equal worlds.
        process = f"{'disturbed ' * bool(command.meanwhile)}run after {len(world.clusters)} clusters"
        self._tasks, self._goal, self._command = Tasks(world, command.store, process), goal, command
        self._asked, self._before, self._typed = goal, world, typed
        self._findings: list[Finding] = []
        self._accepted: set[tuple[str, str]] = set()  # harm, and what it is about
        self._stores = world.stores
        self._disturbed = False
        self._inventory = world.inventory  # as it is on disk, which may change during the run
        self._is_aborted = False  # another run has wiped the recovery on this run's host
        self._is_led_back = False  # others have pointed the load balancer elsewhere since, which no run sees

    def _note_limits(self) -> None:
        """Do what the role does after its first plan, even if that is refused."""
        world = self._tasks.world
        if self._command.name == JUST_LOST:
            self._tasks.tried = self._tasks.tried._replace(disaster_at=world.time)
        _site, _planned, facts = look(world, self._goal, self._command.store, self._tasks.tried)
        if note := facts.build_limits_note():
            host = world.hosts[world.inventory[self._goal.host]]
            host = host._replace(limits=Table({name: tuple(limit) for name, limit in note.items()}))
            self._before = self._tasks.world = world.with_hosts(host)

    def outcome(self) -> Outcome:
        if self._command.name == JUST_LOST:
            self._note_limits()
        ended = self._carry_out()
        if self._goal.kind in ("rehearse", "test_node") and self._goal.done and ended.result in ("refused", "failed"):
            # Both clean up after a failure.
            self._goal = self._goal._replace(rehearsal_ended=True)
            self._carry_out()
        world, command = self._tasks.world, self._command
        if self._goal.kind == "fail_over":
            # Backups go on arriving during a restore. The redirection of clients asks about them.
            self._before = self._before._replace(stores=self._stores)
        if ended.result == "done" and not self._is_led_back:
            self._findings += untrue(self._asked, self._before, world, command.store, command.accept)
        elif ended.result != "cut" and not self._disturbed and not ended.why:
            self._findings += half_done(self._goal, self._before, world)
        world = world._replace(inventory=self._inventory)
        return ended._replace(world=world, steps=self._goal.done, findings=tuple(self._findings))

    def _carry_out(self) -> Outcome:
        while len(self._goal.done) < MOST_STEPS:
            tried_before = self._tasks.tried.canaries
            planned, facts = self._plan()
            if not planned.refusals and planned.steps and self._is_interrupted():
                if not self._command.meanwhile:
                    return Outcome(self._tasks.world, "cut")
                self._let_happen()
                # Before a step that can do harm, the observation is fresh. For the others it may be a moment old.
                if planned.steps[0].kind.observe_before is not ObservationScope.NOTHING:
                    self._tasks.tried = self._tasks.tried._replace(canaries=tried_before)
                    planned, facts = self._plan()
            world = self._tasks.world
            if circle := [] if self._disturbed else list(circles(self._goal, planned, world)):
                self._findings += circle
                return Outcome(world, "failed", why="a circle")
            if planned.refusals:
                self._findings += misled(planned, world)
                return Outcome(world, "refused", refusals=planned.refusals)
            if not planned.steps:
                return Outcome(world, "done")
            if failed := self._step(planned, facts):
                return failed
        self._findings.append(Finding("circle", "the run never ends"))
        return Outcome(self._tasks.world, "failed", why="a circle")

    def _plan(self) -> tuple[Plan, ObservedRun]:
        """Plan, try what later steps need, and plan again."""
        since_last_step: set[str] = set()
        for _round in range(3):
            site, planned, facts = look(self._tasks.world, self._goal, self._command.store, self._tasks.tried)
            due = [what for what in list_due_probes(facts, planned) if what not in ONCE_PER_STEP & since_last_step]
            since_last_step.update(due)
            if not due:
                break
            for what in due:
                self._tasks.attempt(what, facts, planned)
        else:
            self._findings.append(Finding("circle", f"the run tries {', '.join(due)} for ever"))
        if planned.steps and not planned.refusals:
            # This is judged now, because no plan can keep another run from adding a node before or during a backup.
            self._findings += waits_while_equal(self._goal, planned.steps[0], self._tasks.world)
        self._goal = self._goal._replace(prepared_after=choose_preparation_threshold(self._goal, planned, site))
        return planned, facts

    def _is_interrupted(self) -> bool:
        return self._command.is_interrupted_after(self._goal.done) and not self._disturbed

    def _let_happen(self) -> None:
        told = tell(self._tasks.world, self._command.meanwhile)
        self._findings += told.outcome.findings if told.outcome else ()
        has_moved = told.world is not None and told.world.service != self._tasks.world.service
        was_redirected_unseen = BALANCER in self._before.traits and self._goal.did(REDIRECT)
        # A declaration says what clients used when it was made.
        was_declared = self._goal.kind == "declare" and self._goal.did(ACCEPT)
        self._is_led_back = has_moved and (was_redirected_unseen or was_declared)
        # What others did is not the fault of this run.
        world = told.world or self._tasks.world
        self._is_aborted = bool(self._goal.done) and self._has_lost_recovery(self._tasks.world, world)
        # Ansible reads the inventory once, so a run keeps a host that is deleted there. An address can still change.
        self._inventory = world.inventory
        self._before = self._tasks.world = world._replace(inventory=self._tasks.world.inventory | world.inventory)
        self._disturbed = True

    def _has_lost_recovery(self, before: World, after: World) -> bool:
        name = before.inventory.get(self._goal.host, "")
        cluster = before.hosts[name].cluster if name else ""
        return bool(cluster) and before.clusters[cluster].purpose == RECOVERY and not after.hosts[name].cluster

    def _step(self, planned: Plan, facts: ObservedRun) -> Outcome | None:
        """Carry out the first step, and judge what it did. Returns how the run ends if the step fails."""
        step, before, failed = planned.steps[0], self._tasks.world, None
        today = self._typed
        self._accepted |= {(one.risk, one.subject) for one in planned.accepted if one.is_accepted(today)}
        self._accepted |= {(TOKEN, one.subject) for one in planned.accepted if one.code in ACCEPTED_BY_TOKEN}
        self._accepted |= {(UNSAVED, one.subject) for one in planned.accepted if one.code == "WRITES_MISSING"}
        self._findings += overruled(self._goal, step, self._is_aborted)
        try:
            self._tasks.carry_out(self._goal, step, facts)
        except Stopped as error:
            failed = Outcome(before, "failed", why=str(error), remedy=error.remedy)
        except Impossible as error:
            failed = Outcome(before, "failed", why=str(error))
            if not self._disturbed and before.tells:
                self._findings.append(Finding("surprise", f"nothing spoke against {step.kind.name}, and {error}"))
                self._findings += half_done(self._goal, self._before, self._tasks.world)
        world = self._tasks.world
        self._findings += harmful(self._goal, step, before, world, self._command.store, self._accepted)
        if not failed and not any(one.code == "NEWER_BACKUP" and one.is_accepted(today) for one in planned.accepted):
            disaster_at = self._tasks.tried.disaster_at
            self._findings += find_old_data(self._goal, step, before, self._command.store, disaster_at)
        if not any(token.startswith(f"NEWER_BACKUP:{self._goal.host}:") for token in today):
            self._findings += find_new_date(self._goal, step, self._stores[self._command.store], world)
        is_whole = is_a_word(self._goal) or self._goal.choice.is_given
        if step.kind.name == "reset" and is_whole and not failed:
            wiped = step.cluster
            self._tasks.world = world.with_cluster(wiped, world.clusters[wiped]._replace(given_up=True))
        if not failed:
            recovery = name_recovery_in_progress(self._goal, facts.site)
            self._goal = advance_goal(self._goal, step)._replace(recovery=recovery)
        return failed


class Told(NamedTuple):
    """A step of a story. ``outcome`` is None for events; ``world`` is None if the step is impossible now."""

    world: World | None
    outcome: Outcome | None = None


def tell(world: World, text: str) -> Told:
    """Play one step of a story."""
    if text in EVENTS or text in HIDING:
        return Told(happen(world, text))
    command = Command.read(text)
    if command.store not in world.stores:
        return Told(None)
    outcome = run(world, command)
    return Told(outcome.world, outcome)
