# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Searches for stories that end badly: random long ones, documented ones with one more event, and all short ones."""

from __future__ import annotations

import random
import sys
import time
import traceback
from collections import Counter, deque
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager
from functools import lru_cache
from pathlib import Path
from unittest import mock

from model import follower
from model.answers import observe
from model.events import EVENTS, HIDING, TRAITS, happen
from model.harm import LOST_KEY, Finding
from model.manual import Operator
from model.old_data import OLD_DATA, TOO_OLD
from model.protection import unprotected
from model.steps import ISOLATE_BY_HAND, Remedy
from model.story import COMMANDS, JUST_LOST, Command, Outcome, Told, forget, run, tell
from model.world import JOIN_FAILS_LATE, JOIN_UNRECORDED, REDIRECT_FAILS, RESTORE_FAILS, STANDBY, Host, World, beginning

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.manual_steps import Action
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.backup_choice import choose_best_backup
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import NEWEST, BackupChoice, Refusal
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules import remedies
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import Backup, Node, Site
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.host_steps import RESET

Story = tuple[str, ...]
#: The rule that a story breaks if it raises an exception in the model or in the planner
CRASH = "crash"
#: How often people repeat a command. Each backup that does not decrypt can take two runs.
TRIES = 6
#: How many random orders of the backups one search tries
CHOICES = 4
#: How far a long story goes on after its documented beginning
RANDOM_STEPS = 12
#: The most random steps before the operator follows the advice, and the share of stories that continue afterwards
STEPS_BEFORE_A_WALK, SEQUEL_SHARE = 8, 0.3
SAVED = "prepare d1; prepare d2; write; backup of a1; ship"
OPEN = "open d1 accepting IS_IT_OFF:c1"
GROWN = "expand s1 with d1; expand d2 with d1; write; backup of d1; ship; power back at A"
SECOND = "d1 burns; open d2 accepting IS_IT_OFF:c2,REPLACED_DATA:c1; power back at A"
HOME = "join at a1,a2,a3 accepting RETIRED_MEMBER:a1,RETIRED_MEMBER:a2,RETIRED_MEMBER:a3; lead to a1,a2,a3; write"
LED_AWAY = "power back at A; clients led to a1; power lost at A"
AWAY = f"{SAVED}; power lost at A; {OPEN}; {GROWN}"
#: Long stories begin with a part of one of these, as the documentation tells them.
DOCUMENTED = (
    f"this DSM leaves replication as it is; {SAVED}; power lost at A; {OPEN}; {GROWN}; {HOME}; move to a1,a2,a3",
    f"this DSM removes no node with a copy; {SAVED}; lead to d1,d2,s1; write; move to d1,d2,s1; move to a1,a2,a3",
    f"{SAVED}; power lost at A; {OPEN}; {GROWN}; prepare a1 accepting RETIRED_MEMBER:a1; move to a1,a2,a3",
    "prepare d1; write; backup of a1; ship; power lost at A; fail_over d1; expand s1 with d1; power back at A; abort",
    "prepare d1; a3 dies; replace a3 by s1; write; backup of a1; ship; prune; rehearse d1",
    "move to a1,a2,a3,d2,s1; prepare d1; write; backup of a1; ship; a3 dies; s1 dies; move to a1,a2,d2; rehearse d1",
    f"{SAVED}; rehearse d1 with s1,d2; power lost at A; {OPEN}; {GROWN}",
    f"{SAVED}; rehearse d1 with s1,d2 cut after join d2; s1 dies; power lost at A; {OPEN}; expand d2 with d1",
    "test d1; prepare d1; write; backup of a1; ship; test d1; power lost at A; fail_over d1",
    f"prepare d2; {JOIN_UNRECORDED}; prepare d1; what failed is repaired; backup of a1; ship; back out d1; prepare d1",
    f"prepare d1; key rotated; {JOIN_FAILS_LATE}; prepare d1; back out d1; write; backup of a1; ship; prune",
    "prepare d1; production upgraded; upgrade d1; prepare d1; key rotated; backup of a1; ship; prune",
    f"{SAVED}; power lost at A; open d1 before 2 accepting IS_IT_OFF:c1; write; backup of d1; ship; {SECOND}; open s1",
    f"{SAVED}; prepare d1 again; write; backup of a1; power lost at A; fail_over d1; expand s1 with d1; {OPEN}",
    f"{SAVED}; power lost at A; {RESTORE_FAILS}; fail_over d1; clients write to d1; {OPEN},HALF_DONE:c2",
    f"{SAVED}; power lost at A; {REDIRECT_FAILS}; {OPEN}; power back at A; write; backup of a1; power lost at A",
    f"{SAVED}; power lost at A; fail_over d1; clients write to d1; power back at A; clients led to a1; abort d1",
)
#: Others begin after the whole of one of these: a wrong backup, home again, and upgraded while away.
LATER = (
    f"{SAVED}; power lost at A; open d1 before 2 accepting IS_IT_OFF:c1; {LED_AWAY}",
    f"{AWAY}; {HOME}; move to a1,a2,a3",
    f"{AWAY}; {HOME}; move to a1,a2,a3; backups configured for A; write; backup of a1; ship",
    f"{AWAY}; power lost at A; production upgraded; write; backup of d1; ship; power back at A",
    f"{AWAY}; salvage; production upgraded; A burns; power back at A; upgrade A; join at a1,a2,a3",
)
#: The sites on which an upgrade begins: with two DR nodes, and with one
BEFORE_AN_UPGRADE = (SAVED, "d2 is a spare node; prepare d1; write; backup of a1; ship")
#: These happen in any order, and any number of them.
UPGRADE = (
    *("production upgraded", "upgrade d1", "upgrade d2", "upgrade s1", "prepare d1", "prepare d2"),
    *("write; backup of a1; ship", "backup of a1", "weeks pass; weeks pass", "rehearse d1"),
)
#: One of these may interrupt an upgrade.
DURING_AN_UPGRADE = (
    *("power lost at A", "A burns"),
    *("d1 dies", "d2 dies", "d1 dies; power lost at A", "key rotated", "empty hosts tell no release"),
)
#: The share of upgrades that begins with production, that is interrupted, and that is rolled back after a disaster
UPGRADE_FIRST_SHARE, INTERRUPTED_SHARE, ROLLBACK_SHARE = 0.6, 0.6, 0.5
#: The share of long stories that has each of the traits, and the share of runs that do not go on undisturbed
TRAIT_SHARE, CUT_SHARE = 0.25, 0.3
#: After how many steps a documented run is cut off
CUTS = range(1, 6)
#: The collection is made for these, so they happen more often than the other events.
DISASTERS = ("power lost at A", "A burns") * 4
#: Some of these happen before records are hidden.
BEFORE_A_BLIND_FAILOVER = ("store copied", "fail_over d1", "weeks pass", "write", "backup of a1", "ship", "hours pass")
#: How people begin such a failover. They go on with the first of these.
OPENINGS = ("open d1", "open d2", "open d1 before now", JUST_LOST)
#: What people repair in the end.
REPAIRS = (
    "store mounted; store returns; store has room; delivery host returns; store reads both delivery hosts; "
    "inventory complete; power back at B; what failed is repaired"
)


def describe_crash(error: Exception) -> Finding:
    """Return the finding for an exception, with the line that raised it."""
    frame = traceback.extract_tb(error.__traceback__)[-1]
    return Finding(CRASH, f"{type(error).__name__}: {error} in {Path(frame.filename).name}:{frame.lineno}")


def try_run(world: World, command: Command) -> Outcome:
    """Run a command. An exception becomes a finding, so that the search continues and can report the story."""
    try:
        return run(world, command)
    except Exception as error:
        return Outcome(world, "failed", findings=(describe_crash(error),))


def try_tell(world: World, text: str) -> Told:
    """Play one step of a story. An exception becomes a finding, and leaves the world unchanged."""
    try:
        if text.startswith(follower.FOLLOW):
            walk = follower.follow(world, follower.parse_step(text))
            return Told(walk.world, Outcome(walk.world, walk.end.value, findings=walk.findings))
        return tell(world, text)
    except Exception as error:
        return Told(world, Outcome(world, "failed", findings=(describe_crash(error),)))


def try_going_on(world: World) -> list[Finding]:
    """Return the findings of :func:`go_on`, or its exception as a finding."""
    try:
        return list(go_on(world))
    except Exception as error:
        return [describe_crash(error)]


def go_on(world: World) -> Iterator[Finding]:
    """After everything that can be repaired is repaired, a documented command leads to served clients.

    The traits of the site stay, and so do a rotated API key and a store that is read-only.
    """
    yield from unprotected(world)
    for event in REPAIRS.split("; "):
        world = happen(world, event) or world
    yield from _way_on(world._replace(cut=frozenset(), unset=frozenset(), tells=True, habit=None))


@lru_cache(maxsize=4096)
def _way_on(world: World) -> tuple[Finding, ...]:
    if used := world.started().used():
        return tuple(_reuse(world.started(), used))
    # People on call do not wait until DSM has started before they run the first command.
    able = [name for name in STANDBY if any(one.opens_on(world.hosts[name]) for one in world.stores["store"].backups)]
    findings, reasons = list[Finding](), list[str]()
    for name in (*able, *(name for name in STANDBY if able and name not in able)):
        outcome = insist(world, f"open {name}")
        findings += outcome.findings
        if outcome.world.used():
            return tuple(findings)
        reasons.append(f"open {name} {_ending(outcome)}")
    return (*findings, *(Finding("dead end", one) for one in reasons[:1]))


def _ending(outcome: Outcome) -> str:
    codes = " ".join(sorted({one.code for one in outcome.refusals}))
    return f"ends with {codes or outcome.why or outcome.result}"


def _settled(world: World, used: str) -> World:
    """People declare the cluster that they have led clients to by hand, and finish a failover that makes no backups."""
    host = next((name for name in ("a1", *STANDBY) if name in world.living(used)), "")
    if host and observe(world).production().cluster != used:
        world = insist(world, f"declare {host}").world
    if host in STANDBY and not world.clusters[used].delivers:
        world = insist(world, f"open {host}").world
    return world


def _reuse(world: World, used: str) -> Iterator[Finding]:
    """While no member of production is down, each living host outside can be prepared."""
    if not world.stores["store"].takes or world.clusters[used].api_key != world.api_key:
        return  # A preparation needs both, and clients are served meanwhile.
    world = _settled(world, used)
    if world.used() != used:
        return
    missing = world.clusters[used].members - world.living(used)
    for name in ("d1", "a1"):
        host = world.hosts[name]
        # Members that are down come back or are replaced first.
        if host.up and host.cluster != used and not missing - {name}:
            outcome = insist(world, f"prepare {name}")
            yield from outcome.findings
            if outcome.result != "done":
                yield Finding("dead end", f"{name} can never be a DR node: it {_ending(outcome)}")


def insist(world: World, name: str, tries: int = TRIES) -> Outcome:
    """Run a command, accept everything that can be accepted, and do what the other refusals say.

    Returns how the last run ends, with the findings of all.
    """
    command, outcome = Command(name), run(world, Command(name))
    findings = outcome.findings
    for _try in range(tries):
        if not outcome.refusals and not outcome.remedy and outcome.world == outcome.world.started():
            break
        command = command._replace(accept=command.accept | {one.token for one in outcome.refusals if one.risk})
        if outcome.remedy and outcome.remedy.detail.startswith("KEY_DID_NOT_OPEN:"):
            command = command._replace(accept=command.accept | {outcome.remedy.detail})
        command = command._replace(accept=command.accept | follower.list_manual_restores(outcome))
        world = outcome.world
        if outcome.remedy:
            world = _obey_module(world, outcome.remedy)
        else:
            for refusal in (one for one in outcome.refusals if one.is_hard):
                world = obey(world, refusal, COMMANDS[name].host, tries - 1)
        # People accept a reason at once. Anything else takes them so long that DSM has started meanwhile.
        is_quick = bool(outcome.refusals) and all(one.risk for one in outcome.refusals)
        outcome = run(world if is_quick else world.started(), command)
        findings += outcome.findings
    return outcome._replace(findings=tuple(one._replace(then=name) for one in dict.fromkeys(findings)))


def _obey_module(world: World, remedy: Remedy) -> World:
    if remedy.detail == ISOLATE_BY_HAND:
        return world.with_hosts(*(one._replace(isolated=True) for one in _find_hosts(world, [remedy.hosts])))
    return world if remedy.detail else world._replace(service=_others(world, remedy.hosts))


def obey(world: World, refusal: Refusal, host: str, tries: int) -> World:
    """Do what a refusal advises: switch hosts off, install a release, or run another command."""
    # People who insist on their recovery switch the other one off.
    for step in remedies.list_steps(refusal.ways, Action.POWER_OFF):
        return world.with_hosts(*(one._replace(up=False) for one in world.hosts.values() if one.name in step.hosts))
    for step in remedies.list_steps(refusal.ways, Action.INSTALL):
        return world.with_hosts(*(one._replace(release=step.detail) for one in _find_hosts(world, step.hosts)))
    for name in (*world.inventory, *world.hosts):
        if remedies.lead_away(name) in refusal.ways or remedies.lead_to_another(name) in refusal.ways:
            return world._replace(service=_others(world, name))
    command = _name_advised_command(world, refusal, host)
    return insist(world, command, tries).world if command in COMMANDS else world


def _find_hosts(world: World, names: Iterable[str]) -> list[Host]:
    return [world.hosts[name] for name in map(world.inventory.get, names) if name]


def _name_advised_command(world: World, refusal: Refusal, host: str) -> str:
    """Return the model's name for the command that a refusal advises. Alternatives to starting hosts do not count."""
    if remedies.GIVE_UP in refusal.ways or remedies.START_OVER in refusal.ways:
        return f"start_over {host}"
    commands = [way.command for way in refusal.ways if way.command and not way.command.is_rerun]
    if not commands or refusal.ways[0].first or refusal.code == "NOT_A_RECOVERY":
        return ""
    playbook, variables = commands[0].playbook, commands[0].variables
    if playbook == "declare_production" and refusal.code == "OTHER_STORE":
        holders = [name for name, one in world.inventory.items() if world.hosts[one].cluster == refusal.subject]
        return f"declare {min(holders)}"
    if playbook == "declare_production":
        return next(f"declare {name}" for name in world.inventory if refusal.ways == remedies.declare(name))
    if not {"dsm_accept", "dsm_backup_now", "dsm_dr_host"}.isdisjoint(variables):
        return ""
    goals = {"abort_recovery": "abort", "fail_over": "fail_over", "prepare_dr_node": "prepare", "ship_backups": "ship"}
    goal = "open" if "dsm_open_service" in variables else goals.get(playbook, "")
    on_host = f"{goal} {variables.get('dsm_confirm')}"
    return on_host if on_host in COMMANDS else goal


def _forget() -> None:
    forget()
    follower.forget()
    _way_on.cache_clear()


@contextmanager
def choosing_at_random(salt: int) -> Iterator[None]:
    """Replace the choice of the backup wherever the planner uses it. Equal questions still get equal answers."""

    def choose(site: Site, node: Node, choice: BackupChoice = NEWEST, _max_tries: int = 0) -> Backup | None:
        untried = [one for one in site.backups if one.number not in choice.tried and choice.allows(one)]
        return min(untried, key=lambda one: random.Random(f"{salt} {node.name} {one.number}").random(), default=None)

    users = [
        module
        for name, module in sys.modules.items()
        if "._plan." in name and vars(module).get("choose_best_backup") is choose_best_backup
    ]
    assert users
    with ExitStack() as patches:
        patches.callback(_forget)
        for module in users:
            patches.enter_context(mock.patch.object(module, "choose_best_backup", choose))
        _forget()
        yield


def _others(world: World, name: str) -> frozenset[str]:
    """Return the living members of the newest production that works, without one host."""
    working = [one for one in world.clusters if world.works(one) and world.clusters[one].generation]
    newest = max(working, key=lambda one: world.clusters[one].generation, default="")
    return world.living(newest) - {name} if newest else frozenset()


def ways(world: World) -> Iterator[tuple[str, Told]]:
    """Everything that can happen next, with its result."""
    for event in EVENTS:
        told = try_tell(world, event)
        if told.world:
            yield event, told
    for name in COMMANDS:
        for store in world.stores:
            yield from _variants(world, Command(name, store=store))


def _variants(world: World, command: Command) -> Iterator[tuple[str, Told]]:
    """A command as it is, cut after each of its steps, and again with its soft reasons accepted."""
    outcome = try_run(world, command)
    yield str(command), Told(outcome.world, outcome)
    if outcome.refusals and all(one.risk for one in outcome.refusals):
        tokens = {one.token for one in outcome.refusals}
        yield from _variants(outcome.world, command._replace(accept=command.accept | tokens))
    for cut in range(1, len(outcome.steps)):
        ended = try_run(world, command._replace(after=cut))
        yield str(command._replace(after=cut)), Told(ended.world, ended)


class Search:
    """Keeps the shortest story for each kind of finding."""

    def __init__(self, seed: int) -> None:
        self.seed = seed
        self.seeds = random.Random(seed)
        self.random = random.Random()
        self.found: dict[str, tuple[Finding, Story]] = {}
        self.stories = 0
        self.seen: set[int] = set()
        self.depth = 0
        self.ends: Counter[str] = Counter()  # how the walks have ended
        self.until = 0.0

    def _start_part(self, seconds: float) -> None:
        """Give a part its own random numbers. A longer search then plays every story that a shorter one plays."""
        self.until = time.monotonic() + seconds
        self.random.seed(self.seeds.random())

    def going(self) -> bool:
        return time.monotonic() < self.until

    def check(self, story: Story, told: Told) -> None:
        """Judge the last step of a story."""
        self.stories += 1
        findings = list(told.outcome.findings) if told.outcome else []
        if told.world and hash(told.world) not in self.seen:
            self.seen.add(hash(told.world))
            findings += try_going_on(told.world)
        self._keep(findings, story)

    def _keep(self, findings: Iterable[Finding], story: Story) -> None:
        for one in findings:
            if one.kind not in self.found or len(story) < len(self.found[one.kind][1]):
                self.found[one.kind] = one, story

    def short_stories(self, seconds: float, depth: int = 5) -> None:
        """Play all stories, shortest first, and each state once."""
        self.until = time.monotonic() + seconds
        queue: deque[tuple[World, Story]] = deque([(beginning(), ())])
        reached: set[int] = set()
        while queue and self.going():
            world, story = queue.popleft()
            for text, told in ways(world):
                if not self.going():
                    return
                longer = (*story, text)
                self.check(longer, told)
                key = hash(told.world) if told.world else 0
                if told.world and key not in reached:
                    reached.add(key)
                    if len(longer) < depth:
                        queue.append((told.world, longer))
            self.depth = len(story)

    def near_stories(self, seconds: float) -> None:
        """Let each event happen at each point of the documented stories, and a disaster within each of their runs.

        Those come first in which clients get nothing, and among them the shortest.
        """
        self.until = time.monotonic() + seconds
        points: dict[World, Story] = {}
        for line in (*DOCUMENTED, *LATER):
            points.update(self._played(line.split("; ")) if self.going() else ())
        cases = [((*story, event), world) for world, story in points.items() for event in EVENTS]
        for story in points.values():
            cases += [((*cut, DISASTERS[0]), world) for world, cut in (self._cut_off(story) if self.going() else ())]
        cases.sort(key=lambda case: (case[0][-1] not in DISASTERS and bool(case[1].used()), len(case[0])))
        for story, world in cases:
            if self.going() and (told := try_tell(world, story[-1])).world:
                self.check(story, told)

    def report(self, seconds: float) -> Iterator[str]:
        """Return each finding with a line that replays it, made shorter for as long as there is time."""
        self.until = time.monotonic() + seconds
        for finding, found in self.found.values():
            story = found
            for number in reversed(range(len(story))):
                shorter = story[:number] + story[number + 1 :]
                if shorter and self.going() and breaks(shorter, finding):
                    story = shorter
            yield f'{finding}\n    --replay "{"; ".join(story)}"'

    def long_stories(self, seconds: float) -> None:
        """Play random long stories."""
        self._start_part(seconds)
        while self.going():
            world, story = self._begin()
            longest = len(story) + RANDOM_STEPS
            while len(story) < longest and self.going():
                typed, told = self._play_random_step(world)
                if told.world is None:
                    continue
                story = (*story, typed)
                self.check(story, told)
                world = told.world

    def _play_random_step(self, world: World) -> tuple[str, Told]:
        text = self.random.choice([*EVENTS, *DISASTERS] if self.random.random() < 0.5 else list(COMMANDS))
        return self._typed(world, text) if text in COMMANDS else (text, try_tell(world, text))

    def follow_advice(self, walks: int) -> None:
        """Follow the advice from the ends of random long stories.

        The number of walks is fixed, so a seed gives the same result on every machine. Some stories continue after a
        walk, so that later walks begin with an inventory that has changed.
        """
        world, story = beginning(), Story()
        for number in range(walks):
            self.random.seed(f"{self.seed} {number}")
            if not story or self.random.random() > SEQUEL_SHARE:
                *_earlier, (world, story) = (beginning(), Story()), *self._played(self._choose_beginning())
            for _step in range(self.random.randrange(STEPS_BEFORE_A_WALK + 1)):
                typed, told = self._play_random_step(world)
                if told.world:
                    world, story = told.world, (*story, typed)
            world, story = self._walk(world, story)

    def follow_advice_in_upgrades(self, walks: int) -> None:
        """Upgrade production, the DR nodes and the spare node in any order, perhaps lose production, and follow."""
        for number in range(walks):
            self.random.seed(f"{self.seed} upgrade {number}")
            steps = self.random.sample(UPGRADE, self.random.randint(1, len(UPGRADE)))
            if self.random.random() < UPGRADE_FIRST_SHARE:
                steps.insert(0, UPGRADE[0])
            if self.random.random() < INTERRUPTED_SHARE:
                steps.append(self.random.choice(DURING_AN_UPGRADE))
            line = "; ".join([self.random.choice(BEFORE_AN_UPGRADE), *steps])
            *_earlier, (world, story) = self._played(line.split("; "))
            if story[-1] in DISASTERS and self.random.random() < ROLLBACK_SHARE:
                world, story = self._roll_back(world, story)
            self.check(story, Told(world))
            self._walk(world, story)

    def _roll_back(self, world: World, story: Story) -> tuple[World, Story]:
        """Fail over to d2, whatever the advice says, and override all questions."""
        command = Command("open d2")
        for _try in range(TRIES):
            outcome, story = try_run(world, command), (*story, str(command))
            self._keep(outcome.findings, story)
            world = outcome.world
            if not outcome.refusals or not all(one.risk for one in outcome.refusals):
                break
            command = command._replace(accept=command.accept | {one.token for one in outcome.refusals})
        return world, story

    def _walk(self, world: World, story: Story) -> tuple[World, Story]:
        """Follow the advice once. Returns the world and the story, which is empty unless the site is protected."""
        down = frozenset(name for name, host in world.hosts.items() if not host.up)
        operator = Operator(self.random.choice((frozenset(), down)), wants_failback=self.random.random() < 0.5)
        story = (*story, follower.format_step(operator))
        outcome = try_tell(world, story[-1]).outcome
        assert outcome
        self.ends[outcome.result] += 1
        self._keep(outcome.findings, story)
        return outcome.world, story if outcome.result == follower.End.PROTECTED.value else ()

    def without_each_rule(self, seconds: float) -> None:
        """Play long stories with one rule of the wipe taken out after the other. No key may be lost even then."""
        found = self.found
        for gone in RESET.rules:
            self.found = {}
            with mock.patch.dict(vars(RESET), rules=tuple(rule for rule in RESET.rules if rule is not gone)):
                _forget()
                self.long_stories(seconds / len(RESET.rules))
            lost = [(one, story) for one, story in self.found.values() if one.rule in (LOST_KEY, CRASH)]
            for one, story in lost:
                found.setdefault(one.kind, (one._replace(sentence=f"{one.sentence} without {gone.__name__}"), story))
        _forget()
        self.found = found

    def with_random_choice(self, seconds: float) -> None:
        """Play long stories in which a failover restores any backup. The gate has to keep its promise even then."""
        found, self.found = self.found, {}
        for salt in self.seeds.sample(range(1000), CHOICES):
            with choosing_at_random(salt):
                self.long_stories(seconds / CHOICES)
            for one, story in self.found.values():
                if one.rule in (OLD_DATA, TOO_OLD, CRASH):
                    found.setdefault(one.kind, (one._replace(sentence=f"{one.sentence}, with --choice {salt}"), story))
        self.found = found

    def with_hidden_records(self, seconds: float) -> None:
        """Let time pass, hide records and stores at random, and fail over. The age of the data is checked even then."""
        self._start_part(seconds)
        while self.going():
            steps = self.random.choice(DOCUMENTED).split("; ")
            beginning_of_it = steps[: self.random.randrange(len(steps))]
            traits = [name for name in TRAITS if self.random.random() < TRAIT_SHARE]
            hidden = self.random.sample([*HIDING, "delivery host dies"], self.random.randrange(1, 5))
            later = [text for text in BEFORE_A_BLIND_FAILOVER if self.random.random() < 0.7]
            *_earlier, (world, story) = self._played(
                (*traits, "write", *beginning_of_it, *later, *hidden, DISASTERS[0])
            )
            for store in world.stores:
                asked = self._open_unasked(world, story, Command(self.random.choice(OPENINGS), store=store))
                self._open_unasked(*asked, Command(OPENINGS[0], store=store))

    def _open_unasked(self, world: World, story: Story, command: Command) -> tuple[World, Story]:
        """Repeat a failover, and accept all but the question of the gate."""
        for _try in range(TRIES):
            outcome, story = try_run(world, command), (*story, str(command))
            self.stories += 1
            for one in outcome.findings:
                if one.rule in (TOO_OLD, CRASH):
                    self.found.setdefault(one.kind, (one, story))
            tokens = {one.token for one in outcome.refusals if one.risk and one.code != "NEWER_BACKUP"}
            if not tokens:
                break
            world, command = outcome.world, command._replace(accept=command.accept | tokens)
        return outcome.world, story

    def _choose_beginning(self) -> Story:
        """Return a part of a documented story on a site with random traits."""
        line = self.random.choice((*DOCUMENTED, *LATER))
        steps = line.split("; ")
        steps = steps if line in LATER else steps[: self.random.randrange(len(steps))]
        traits = [name for name in TRAITS if self.random.random() < TRAIT_SHARE]
        if steps and steps[-1] not in EVENTS and self.random.random() < CUT_SHARE:
            steps[-1] += f" cut after {self.random.choice(CUTS)}"
        return (*traits, *steps)

    def _begin(self) -> tuple[World, Story]:
        """Play and judge the beginning of a long story."""
        world, story = beginning(), Story()
        for text in self._choose_beginning():
            told = try_tell(world, text)
            if told.world and self.going():
                world, story = told.world, (*story, text)
                self.check(story, told)
        return world, story

    def _typed(self, world: World, name: str) -> tuple[str, Told]:
        """A command as people run it: mostly they accept what can be accepted, and sometimes the run is cut off."""
        command = Command(name, store=self.random.choice(list(world.stores)))
        outcome = try_run(world, command)
        while outcome.refusals and all(one.risk for one in outcome.refusals) and self.random.random() < 0.7:
            command = command._replace(accept=command.accept | {one.token for one in outcome.refusals})
            outcome = try_run(world, command)
        if len(outcome.steps) > 1 and self.random.random() < CUT_SHARE:
            meanwhile = self.random.choice(["", *EVENTS, *COMMANDS])
            command = command._replace(after=self.random.randrange(len(outcome.steps)), meanwhile=meanwhile)
            outcome = try_run(world, command)
        return str(command), Told(outcome.world, outcome)

    def _played(self, steps: Iterable[str]) -> Iterator[tuple[World, Story]]:
        """Play those of the steps that can happen. Yields the world and the story after each. Only crashes count."""
        world, story = beginning(), Story()
        for text in steps:
            told = try_tell(world, text)
            if not told.world:
                continue
            world, story = told.world, (*story, text)
            for one in told.outcome.findings if told.outcome else ():
                if one.rule == CRASH:
                    self.found.setdefault(one.kind, (one, story))
            yield world, story

    def _cut_off(self, story: Story) -> Iterator[tuple[World, Story]]:
        """Play a story with its last run cut off after each of its first steps."""
        *before, last = story
        for cut in () if last in EVENTS else CUTS:
            *_earlier, ended = self._played((*before, f"{last} cut after {cut}"))
            yield ended


def breaks(story: Story, finding: Finding) -> bool:
    """Whether the last step of a story has a finding of the same kind, and every step is possible."""
    told = Told(beginning())
    for text in story:
        told = try_tell(told.world, text) if told.world else told
    if told.world is None:
        return False
    findings = list(told.outcome.findings) if told.outcome else []
    if finding.then or finding.rule == "dead end":
        findings = try_going_on(told.world)
    elif finding.rule == CRASH:
        findings += try_going_on(told.world)
    return any(one.kind == finding.kind for one in findings)
