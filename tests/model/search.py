# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Searches for stories that end badly: all short ones, and random long ones."""

from __future__ import annotations

import random
import time
from collections import deque
from collections.abc import Iterator

from model.harm import Finding
from model.story import COMMANDS, Command, Outcome, Told, run, tell
from model.world import EVENTS, STANDBY, World, beginning, happen

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.steps import Way

Story = tuple[str, ...]
TRIES = 4
LONGEST = 25
SAVED = "prepare d1; prepare d2; write; backup of a1; ship"
OPEN = "open d1 accepting IS_IT_OFF:c1"
GROWN = "expand s1 with d1; expand d2 with d1; write; backup of d1; ship; power back at A"
SECOND = "d1 burns; open d2 accepting IS_IT_OFF:c2,REPLACED_DATA:c1; power back at A"
HOME = "join at a1,a2,a3 accepting RETIRED_MEMBER:a1,RETIRED_MEMBER:a2,RETIRED_MEMBER:a3; lead to a1,a2,a3; write"
#: Long stories begin with a part of one of these, as the documentation tells them.
DOCUMENTED = (
    f"this DSM leaves replication as it is; {SAVED}; power lost at A; {OPEN}; {GROWN}; {HOME}; move to a1,a2,a3",
    f"this DSM removes no node with a copy; {SAVED}; lead to d1,d2,s1; write; move to d1,d2,s1; move to a1,a2,a3",
    f"{SAVED}; power lost at A; {OPEN}; {GROWN}; prepare a1 accepting RETIRED_MEMBER:a1; move to a1,a2,a3",
    "prepare d1; write; backup of a1; ship; power lost at A; fail_over d1; expand s1 with d1; power back at A; abort",
    "prepare d1; a3 dies; replace a3 by s1; write; backup of a1; ship; prune; rehearse d1",
    "move to a1,a2,a3,d2,s1; prepare d1; write; backup of a1; ship; a3 dies; s1 dies; move to a1,a2,d2; rehearse d1",
    "prepare d1; production upgraded; upgrade d1; prepare d1; key rotated; backup of a1; ship; prune",
    f"{SAVED}; power lost at A; open d1 before 2 accepting IS_IT_OFF:c1; write; backup of d1; ship; {SECOND}; open s1",
)
#: What people repair in the end.
REPAIRS = "store mounted; store returns; store has room; delivery host returns; inventory complete; power back at B"


def go_on(world: World) -> Iterator[Finding]:
    """After everything that can be repaired is repaired, a documented command leads back to a cluster that works."""
    for event in REPAIRS.split("; "):
        world = happen(world, event) or world
    world = world._replace(cut=frozenset(), unset=frozenset(), tells=True)
    if used := world.used():
        yield from _reuse(world, used)
        return
    if not any(one.opens_on(world.hosts[name]) for one in world.stores["store"].backups for name in STANDBY):
        return
    reasons = set()
    for name in (f"open {host}" for host in STANDBY):
        outcome = insist(world, name)
        if outcome.result == "done":
            return
        reasons.add(f"{name}: {outcome.result} {' '.join(one.token for one in outcome.refusals)}")
    yield Finding("dead end", "; ".join(sorted(reasons)))


def _reuse(world: World, used: str) -> Iterator[Finding]:
    """While no member of production is down, each living host outside can be prepared."""
    missing = world.clusters[used].members - world.living(used)
    for name in ("d1", "a1"):
        host = world.hosts[name]
        # Members that are down come back or are replaced first.
        if host.up and host.cluster != used and not missing - {name}:
            outcome = insist(world, f"prepare {name}")
            if outcome.result != "done":
                codes = " ".join(one.token for one in outcome.refusals)
                yield Finding("dead end", f"{name} can never be a DR node: {outcome.result} {codes}")


def insist(world: World, name: str, tries: int = TRIES) -> Outcome:
    """Run a command, accept everything that can be accepted, and do what the refusals say."""
    command, outcome = Command(name), run(world, Command(name))
    for _try in range(tries):
        if not outcome.refusals:
            break
        command = command._replace(accept=command.accept | {one.token for one in outcome.refusals if one.harm})
        world = outcome.world
        for refusal in outcome.refusals:
            world = obey(world, refusal.way, tries - 1)
        outcome = run(world, command)
    return outcome


def obey(world: World, way: Way, tries: int) -> World:
    """Do what a refusal advises: switch hosts off, install a release, or run another command."""
    if way.do == "switch_off":
        hosts = {name: one._replace(up=one.up and name not in way.on.split(",")) for name, one in world.hosts.items()}
        return world._replace(hosts=hosts)
    if way.do == "lead" and (others := _others(world, way.on)):
        return world._replace(service=others)
    if way.do == "install" and way.on in world.inventory:
        host = world.hosts[world.inventory[way.on]]
        return world._replace(hosts=world.hosts | {host.name: host._replace(release=way.what)})
    command = f"{way.do} {way.on}" if f"{way.do} {way.on}" in COMMANDS else way.do
    return insist(world, command, tries).world if command in COMMANDS else world


def _others(world: World, name: str) -> frozenset[str]:
    """Return the living members of the newest production that works, without one host."""
    working = [one for one in world.clusters if world.works(one) and world.clusters[one].generation]
    newest = max(working, key=lambda one: world.clusters[one].generation, default="")
    return world.living(newest) - {name} if newest else frozenset()


def ways(world: World) -> Iterator[tuple[str, Told]]:
    """Everything that can happen next, with its result."""
    for event in EVENTS:
        if after := happen(world, event):
            yield event, Told(after)
    for name in COMMANDS:
        for store in world.stores:
            yield from _variants(world, Command(name, store=store))


def _variants(world: World, command: Command) -> Iterator[tuple[str, Told]]:
    """A command as it is, cut after each of its steps, and again with its soft reasons accepted."""
    outcome = run(world, command)
    yield str(command), Told(outcome.world, outcome)
    if outcome.refusals and all(one.harm for one in outcome.refusals):
        tokens = {one.token for one in outcome.refusals}
        yield from _variants(outcome.world, command._replace(accept=command.accept | tokens))
    for cut in range(1, len(outcome.steps)):
        ended = run(world, command._replace(after=cut))
        yield str(command._replace(after=cut)), Told(ended.world, ended)


class Search:
    """Keeps the shortest story for each kind of finding."""

    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.found: dict[tuple[str, str], Story] = {}
        self.stories = 0
        self.seen: set[int] = set()
        self.depth = 0
        self.until = 0.0

    def going(self) -> bool:
        return time.monotonic() < self.until

    def check(self, story: Story, told: Told) -> None:
        """Judge the last step of a story."""
        self.stories += 1
        findings = list(told.outcome.findings) if told.outcome else []
        if told.world and hash(told.world.key()) not in self.seen:
            findings += go_on(told.world)
        for one in findings:
            kind = (one.rule, story[-1].split()[0] if told.outcome else "event")
            if kind not in self.found or len(story) < len(self.found[kind]):
                self.found[kind] = shrunk(story, one.rule)
                print(f'{one.rule}: {one.sentence}\n    --replay "{"; ".join(self.found[kind])}"', flush=True)

    def short_stories(self, seconds: float, depth: int = 5) -> None:
        """Play all stories, shortest first, and each state once."""
        self.until = time.monotonic() + seconds
        queue: deque[tuple[World, Story]] = deque([(beginning(), ())])
        reached: set[int] = set()
        while queue and self.going():
            world, story = queue.popleft()
            for text, told in ways(world):
                longer = (*story, text)
                self.check(longer, told)
                key = hash(told.world.key()) if told.world else 0
                if told.world and key not in reached:
                    reached.add(key)
                    self.seen.add(key)
                    if len(longer) < depth:
                        queue.append((told.world, longer))
            self.depth = len(story)

    def long_stories(self, seconds: float) -> None:
        """Play random long stories."""
        self.until = time.monotonic() + seconds
        names, events = list(COMMANDS), list(EVENTS)
        while self.going():
            world, story = self._begin()
            while len(story) < LONGEST:
                text = self.random.choice(events if self.random.random() < 0.5 else names)
                typed, told = self._typed(world, text) if text in COMMANDS else (text, tell(world, text))
                if told.world is None:
                    continue
                story = (*story, typed)
                self.check(story, told)
                self.seen.add(hash(told.world.key()))
                world = told.world

    def _begin(self) -> tuple[World, Story]:
        steps = self.random.choice(DOCUMENTED).split("; ")
        world, story = beginning(), tuple(steps[: self.random.randrange(len(steps))])
        for text in story:
            world = tell(world, text).world or world
        return world, story

    def _typed(self, world: World, name: str) -> tuple[str, Told]:
        """A command as people run it: mostly they accept what can be accepted, and sometimes the run is cut off."""
        command = Command(name, store=self.random.choice(list(world.stores)))
        outcome = run(world, command)
        while outcome.refusals and all(one.harm for one in outcome.refusals) and self.random.random() < 0.7:
            command = command._replace(accept=command.accept | {one.token for one in outcome.refusals})
            outcome = run(world, command)
        if len(outcome.steps) > 1 and self.random.random() < 0.3:
            meanwhile = self.random.choice(["", *EVENTS, *COMMANDS])
            command = command._replace(after=self.random.randrange(len(outcome.steps)), meanwhile=meanwhile)
            outcome = run(world, command)
        return str(command), Told(outcome.world, outcome)


def breaks(story: Story, rule: str) -> bool:
    """Whether the last step of a story breaks a rule, and every step is possible."""
    world = beginning()
    for number, text in enumerate(story, 1):
        told = tell(world, text)
        if told.world is None:
            return False
        if number == len(story):
            findings = [*(told.outcome.findings if told.outcome else ()), *go_on(told.world)]
            return any(one.rule == rule for one in findings)
        world = told.world
    return False


def shrunk(story: Story, rule: str) -> Story:
    """Leave out all steps that are not needed."""
    for number in reversed(range(len(story) - 1)):
        shorter = story[:number] + story[number + 1 :]
        if breaks(shorter, rule):
            story = shorter
    return story
