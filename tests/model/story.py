# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plays stories: commands that an operator runs and ordinary events, separated by semicolons.

``open d1 accepting IS_IT_OFF:c1`` accepts a reason, ``using copy`` uses another store, ``cut after 2`` ends the run
after two steps, and ``after 2: abort`` lets something else happen meanwhile: an event, or a run of a second controller.
"""

from __future__ import annotations

from typing import NamedTuple

from model.harm import Finding, half_done, harmful, misled
from model.truths import untrue
from model.world import ADAPTS, EVENTS, PRODUCTION, STANDBY, World, act, ended, happen, observe

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.planner import GRAVE, after, plan
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.site import NONE
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.steps import Goal, Plan, Refusal, Step

COMMANDS: dict[str, Goal] = {
    **{f"prepare {name}": Goal("prepare", name) for name in ("d1", "d2", "a1")},
    "rehearse d1": Goal("rehearse", "d1"),
    **{f"fail_over {name}": Goal("fail_over", name) for name in ("d1", "d2")},
    **{f"open {name}": Goal("open", name) for name in STANDBY},
    "expand s1 with d1": Goal("expand", "s1", "d1"),
    "expand d2 with d1": Goal("expand", "d2", "d1"),
    "move to a1,a2,a3": Goal("move", hosts=PRODUCTION),
    "join at a1,a2,a3": Goal("move", hosts=PRODUCTION, opens=False, named=False),
    "lead to a1,a2,a3": Goal("move", hosts=PRODUCTION, named=False),
    **{f"replace a3 by {name}": Goal("replace", name, broken="a3") for name in STANDBY},
    "move to a1,a2,d2": Goal("move", hosts=("a1", "a2", "d2"), lost=frozenset({"a3", "s1"})),
    "lead to d1,d2,s1": Goal("move", hosts=STANDBY, named=False),
    "move to d1,d2,s1": Goal("move", hosts=STANDBY),
    "move to a1,a2,a3,d2,s1": Goal("move", hosts=(*PRODUCTION, "d2", "s1")),
    "open d1 before 2": Goal("open", "d1", before=2),
    "abort": Goal("abort", accept=frozenset({"NOT_ATTESTED"})),
    **{do: Goal(do) for do in ("ship", "prune", "status")},
    **{f"declare {name}": Goal("declare", name) for name in ("a1", *STANDBY)},
}
#: More than there are backups to try, or surprises in a move
ROUNDS = 30
#: Whether accepted reasons carry the date on which they were asked. If not, they go on in job templates.
DATED = True


class Outcome(NamedTuple):
    """``result``: done, refused, failed or cut."""

    world: World
    result: str
    steps: tuple[Step, ...] = ()
    refusals: tuple[Refusal, ...] = ()
    findings: tuple[Finding, ...] = ()


class Command(NamedTuple):
    """A command as a story writes it. ``meanwhile``: what happens after ``after`` steps, "" if the run is cut off."""

    name: str
    accept: frozenset[str] = NONE
    store: str = "store"
    after: int = -1
    meanwhile: str = ""

    @classmethod
    def read(cls, text: str) -> Command:
        text, _, when = text.replace(" cut after ", " after ").partition(" after ")
        text, _, codes = text.partition(" accepting ")
        name, _, store = text.partition(" using ")
        number, _, event = when.partition(": ")
        return cls(name, frozenset(filter(None, codes.split(","))), store or "store", int(number or -1), event)

    def __str__(self) -> str:
        other = f" using {self.store}" if self.store != "store" else ""
        accepting = f" accepting {','.join(sorted(self.accept))}" if self.accept else ""
        when = f" after {self.after}: {self.meanwhile}" if self.meanwhile else f" cut after {self.after}"
        return f"{self.name}{other}{accepting}" + (when if self.after >= 0 else "")


def run(world: World, command: Command) -> Outcome:
    """Observe, plan, and carry out the steps; then observe again, until nothing is missing."""
    goal = COMMANDS[command.name]
    goal = goal._replace(accept=goal.accept | command.accept | (NONE if DATED else world.habit or NONE))
    if world.habit is not None and not command.accept <= world.habit:
        world = world._replace(habit=world.habit | command.accept)
    before, done, findings = world, list[Step](), list[Finding]()

    def ends(result: str, refusals: tuple[Refusal, ...] = ()) -> Outcome:
        if result in ("refused", "failed") and not command.meanwhile:
            findings.extend(half_done(goal, before, world))
        if result == "failed" and not command.meanwhile and world.tells:
            first = " ".join(map(str, planned.steps[0]))
            findings.append(Finding("surprise", f"nothing spoke against {first}, and it failed"))
        return Outcome(world, result, tuple(done), refusals, tuple(findings))

    for _round in range(ROUNDS):
        planned = plan(goal, observe(world, command.store))
        if planned.refusals:
            findings += misled(planned, world)
            return ends("refused", planned.refusals)
        if not planned.steps:
            findings += untrue(goal, before, world, command.store, command.accept)
            return ends("done")
        # What stays in a job template was not accepted by anybody today.
        accepted = {(one.harm, one.about) for one in planned.accepted if one.token in command.accept}
        start: int | None = len(done)
        for step in planned.steps:
            if len(done) == command.after:
                if not command.meanwhile:
                    return ends("cut")
                told = tell(world, command.meanwhile)
                world, command, start = told.world or world, command._replace(after=-1), None
                findings += told.outcome.findings if told.outcome else ()
                before = world  # What others did is not the fault of this run.
            changed = step is not planned.steps[0] or start is None
            # What DSM has done about the copies only shows after the step.
            grave = step.do in GRAVE or (goal.do == "move" and (start is None or world.replication != ADAPTS))
            if changed and grave and not _still(step, plan(goal, observe(world, command.store))):
                break
            happened = act(world, step, command.store)
            if happened is None:
                break
            if step.do == "remove" and happened == world and (goal.do != "move" or step in done):
                return ends("refused")  # by DSM
            findings += harmful(goal, step, world, happened, accepted)
            world, goal = happened, after(goal, step)
            done.append(step)
            if not ended(world, step):
                return ends("failed")
        if len(done) == start:
            return ends("failed")
    findings.append(Finding("endless", f"the plan never ends: {planned.steps[0].do}"))
    return ends("failed")


def _still(step: Step, planned: Plan) -> bool:
    """Whether a new plan begins with this step."""
    return not planned.refusals and planned.steps[:1] == (step,)


class Told(NamedTuple):
    """A step of a story. ``outcome`` is None for events; ``world`` is None if the step is impossible now."""

    world: World | None
    outcome: Outcome | None = None


def tell(world: World, text: str) -> Told:
    """Play one step of a story."""
    if text in EVENTS:
        return Told(happen(world, text))
    outcome = run(world, Command.read(text))
    return Told(outcome.world, outcome)
