# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows the product's advice from a state until the site is protected, or nothing more can be done.

The follower only reads typed data. It takes the first way whose condition is true, performs the requested manual steps
and runs the command. It overrides a refusal, or takes a way that gives up data, only if no client write is lost.
"""

from __future__ import annotations

import enum
from collections.abc import Iterator
from functools import lru_cache, reduce
from typing import NamedTuple

from model import cover, safety
from model.answers import Tried, observation, observe
from model.harm import Finding
from model.manual import Operator, lead_clients_to_production, repair_store
from model.playbooks import WAITS, Pasted, list_open_work, list_outright_refusals, run_command
from model.readiness import list_readiness_steps
from model.steps import ISOLATE_BY_HAND
from model.story import ATTESTED, Outcome
from model.world import BALANCER, World

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.manual_steps import Action, ManualStep
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import (
    YOUR_NAME,
    AnsibleCommand,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import OLDER_DATA, Way
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.next_steps.work import Work, select_next_work
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Refusal
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules import remedies
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import NONE

#: The rules that advice can break
LOOP, UNANNOUNCED, STILL_OPEN, NOTHING_TO_DO = "loop", "unannounced refusal", "still open", "nothing to do"
NO_WAY = "no way forward"
#: A walk from a lost region to a protected home site takes about half as many moves.
MOST_MOVES = 24
#: How often the operator reruns one command with more overrides
MOST_RERUNS = 6
#: A step of a story begins with these words if the operator follows the advice.
FOLLOW = "follow advice"
_FAILBACK, _WITHOUT = " and fail back", " without "
#: The fixes that tell the operator to ship a newer backup and rerun the command
_SHIPPING = ((remedies.SHIP,), (remedies.SHIP, remedies.RERUN))


class End(enum.Enum):
    """Why a walk has stopped."""

    PROTECTED = "the site is protected"
    NEEDS_HARDWARE = "another machine is needed"
    NOTHING_TO_RESTORE = "nothing is left to restore"
    KEEPS_DATA = "every way forward gives up data"
    UNOBSERVABLE = "no host reports the upgrade of a DR node"
    FAULT = "the advice has broken a rule"


class Move(NamedTuple):
    """A way that the operator has taken, and how its command ended."""

    work: Work
    way: Way
    outcome: Outcome

    def __str__(self) -> str:
        ending = [self.outcome.result, *(refusal.token for refusal in self.outcome.refusals), self.outcome.why]
        return f"{self.work.code}: {describe_way(self.way)} -> {' '.join(ending).strip()}"

    @property
    def label(self) -> str:
        """The item and the way, without the details that differ between similar findings."""
        actions = " ".join(step.action.name for step in self.way.first)
        return f"{self.way.command.playbook if self.way.command else actions} for {self.work.code}"


class Walk(NamedTuple):
    """All that happened while the operator followed the advice."""

    world: World
    end: End
    moves: tuple[Move, ...] = ()
    findings: tuple[Finding, ...] = ()


def describe_way(way: Way) -> str:
    """Return the data of a way on one line."""
    parts = [" ".join(["if", way.condition.when.name, *way.condition.hosts])] if way.condition else []
    parts += [" ".join([step.action.name, *step.hosts]) for step in way.first]
    if way.command:
        options = [f"{name}={value}" for name, value in way.command.variables.items()]
        parts.append(" ".join([way.command.playbook, *options]))
    parts += [f"blocked by {blocker.code}" for blocker in way.blocked]
    return ", ".join(parts)


def format_step(operator: Operator) -> str:
    """Return the step of a story in which this operator follows the advice."""
    lost = _WITHOUT + ",".join(sorted(operator.lost)) if operator.lost else ""
    return FOLLOW + _FAILBACK * operator.wants_failback + lost


def parse_step(text: str) -> Operator:
    wishes, _, lost = text.partition(_WITHOUT)
    return Operator(frozenset(filter(None, lost.split(","))), wishes.endswith(_FAILBACK))


def forget() -> None:
    """Drop the cached results, because the advice or the planner has been replaced."""
    list_open_work.cache_clear()
    choose_move.cache_clear()


def follow(world: World, operator: Operator) -> Walk:
    """Follow the advice, starting from ``cluster_status`` again after each move."""
    moves: list[Move] = []
    visited: set[object] = set()
    world = world.with_hosts(*(world.hosts[name]._replace(up=False) for name in operator.lost))
    while move := choose_move(world, operator):
        moves.append(move)
        findings = [*move.outcome.findings, *_judge_refusals(world, move, operator), *_judge_success(move, operator)]
        findings += _judge_installations(world, move.way, operator)
        situation = _describe_situation(world, move)
        if situation in visited and (end := _find_hopeless_end(world, operator)):
            return Walk(world, end, tuple(moves))
        if situation in visited or len(moves) == MOST_MOVES:
            findings.append(Finding(LOOP, f"{move.label} keeps coming back"))
        visited.add(situation)
        world = move.outcome.world
        if findings:
            return Walk(world, End.FAULT, tuple(moves), tuple(findings[:1]))
    end = next(_judge_installations(world, Way(), operator), None) or _judge_end(world, operator)
    if isinstance(end, Finding):
        return Walk(world, End.FAULT, tuple(moves), (end,))
    return Walk(world, end, tuple(moves))


def _describe_situation(world: World, move: Move) -> object:
    """Return what is the same each time round a loop. Time passes meanwhile, and logs and backups pile up."""
    hosts = tuple((host.up, host.starting, host.release, host.cluster, host.isolated) for host in world.hosts.values())
    has_faults = world != _repair_surroundings(world)
    return move.work.code, describe_way(move.way), hosts, world.service, world.groups, has_faults


# -- what the operator does -------------------------------------------------------------------------------------------


@lru_cache(maxsize=4096)
def choose_move(world: World, operator: Operator) -> Move | None:
    """Return the first move that the summary offers and that loses no data, or None if there is none."""
    offered = _list_offered_ways(world, operator)
    for work, way in offered:
        if way.blocked or way.needs_hardware:
            continue
        if outcome := _take_way(world, way, operator):
            return Move(work, way, outcome)
    # A blocked way says what it needs, and the operator provides it.
    for work, way in offered:
        if way.blocked and (repaired := _repair_surroundings(world)) != world:
            return Move(work, way, Outcome(repaired, "unblocked"))
    # While DSM is starting, the next status may offer more.
    if list_open_work(world) and world.started() != world:
        return Move(list_open_work(world)[0], Way(first=(ManualStep(Action.WAIT),)), Outcome(world.started(), "done"))
    return None


def _list_offered_ways(world: World, operator: Operator) -> list[tuple[Work, Way]]:
    """Return the first way whose condition holds for each item that the summary shows."""
    offered = []
    for work in select_next_work(list_open_work(world)):
        if way := _choose_way(world, work, operator):
            offered.append((work, way))
    return offered


def _choose_way(world: World, work: Work, operator: Operator) -> Way | None:
    """Return the first way whose condition holds. A blocked way is only chosen if there is no other."""
    possible = [way for way in work.ways if operator.agrees(world, way.condition) and operator.can_take(way)]
    return min(possible, key=lambda way: (bool(way.blocked), _mounts_new_store(world, way)), default=None)


def _mounts_new_store(world: World, way: Way) -> bool:
    """Return whether a way repairs a store that is empty only because it is new. The operator prefers any other way."""
    repairs_store = any(step.action is Action.REPAIR and step.hosts == ("store",) for step in way.first)
    store = world.stores["store"]
    return repairs_store and not store.backups and repair_store(world).stores["store"] == store


def _take_way(world: World, way: Way, operator: Operator) -> Outcome | None:
    """Perform the manual steps and run the command. Returns None if the operator declines, to keep data."""
    before = world
    for step in way.first:
        was_serving = bool(world.used())
        world = operator.perform(world, step)
        if step.action is Action.POWER_OFF and was_serving and not world.used():
            return Outcome(world, "done", findings=(Finding("serving", "advice powers off the cluster in use"),))
    # Reading the summary and typing the command takes longer than DSM needs to start.
    world = world.started()
    outcome = (
        _run_with_overrides(world, way.command, operator, bool(way.preview)) if way.command else Outcome(world, "done")
    )
    if outcome and way.loss and _loses_writes(before, outcome.world, operator):
        return None
    return outcome


def _run_with_overrides(
    world: World, command: AnsibleCommand, operator: Operator, is_previewed: bool
) -> Outcome | None:
    """Run a command and answer its questions. Returns None if the answer is no.

    If the run complains about something that can be repaired, the operator repairs it instead of overriding it.
    A host's DSM version is corrected only after a preview, because any other advice has to announce it.
    """
    pasted = Pasted(command)
    outcome = run_command(world, pasted)
    for _rerun in range(MOST_RERUNS):
        if outcome.result == "done" or outcome.findings:
            break
        before = outcome.world.started()
        repaired = _repair_surroundings(before)
        if repaired != before and _ends_differently(outcome, run_command(repaired, pasted)):
            return outcome._replace(world=repaired)
        if before.landing and any(refusal.ways[-2:] in _SHIPPING for refusal in outcome.refusals):
            outcome = run_command(run_command(repaired, Pasted(AnsibleCommand("ship_backups", {}))).world, pasted)
            continue
        # Only a run can find out where a load balancer sends clients, so only its refusal can ask for this change.
        if BALANCER in before.traits and _asks_to_move_clients(outcome):
            outcome = run_command(lead_clients_to_production(before), pasted)
            if _loses_writes(before, outcome.world, operator):
                return None
            continue
        if outcome.remedy and outcome.remedy.detail == ISOLATE_BY_HAND:
            host = before.hosts[outcome.remedy.hosts]
            outcome = run_command(before.with_hosts(host._replace(isolated=True)), pasted)
            continue
        if is_previewed and (installed := _obey_installations(before, outcome, operator)) != before:
            if _loses_writes(before, installed, operator):
                return None
            outcome = run_command(installed, pasted)
            continue
        amended = _amend_command(pasted, outcome)
        if amended == pasted:
            break
        asks_for_older_data = any(refusal.risk == OLDER_DATA for refusal in outcome.refusals)
        pasted = amended
        outcome = run_command(before, pasted)
        if _loses_writes(before, outcome.world, operator):
            return None
        if asks_for_older_data and _withholds_writes(before, outcome.world, operator):
            return None
    return outcome


def _obey_installations(world: World, outcome: Outcome, operator: Operator) -> World:
    """Install the DSM version that a refusal asks for."""
    refusals = [refusal for refusal in outcome.refusals if refusal.code == "VERSION"]
    steps = [step for refusal in refusals for step in remedies.list_steps(refusal.ways, Action.INSTALL)]
    return reduce(operator.perform, steps, world)


def _asks_to_move_clients(outcome: Outcome) -> bool:
    """Return whether a refusal's first fix is to take the cluster that the run would wipe out of the service name."""
    hosts = outcome.world.inventory
    fixes = {fix for name in hosts for fix in ((remedies.lead_away(name),), remedies.declare(name))}
    return any(refusal.code == "SERVICE_LEADS_HERE" and refusal.ways in fixes for refusal in outcome.refusals)


def list_manual_restores(outcome: Outcome) -> set[str]:
    """Return the tokens with which refusals offer nothing but to keep a cluster that really has been restored."""
    commands = [one.ways[0].command for one in outcome.refusals if len(one.ways) == 1]
    offered = {command.variables.get("dsm_accept") for command in commands if command}
    return {f"HALF_DONE:{name}" for name, cluster in outcome.world.clusters.items() if cluster.restored} & offered


def _ends_differently(one: Outcome, other: Outcome) -> bool:
    return (one.refusals, one.why) != (other.refusals, other.why)


def _amend_command(pasted: Pasted, outcome: Outcome) -> Pasted:
    """Return a command with the options that its last run has offered, or unchanged if there were none of any use."""
    if outcome.remedy and outcome.remedy.detail.startswith("KEY_DID_NOT_OPEN:"):
        return pasted._replace(accept=pasted.accept | {outcome.remedy.detail})
    if outcome.why == "SERVICE_LEADS_HERE" and outcome.remedy and _was_led_early(outcome.remedy.hosts, outcome.world):
        return pasted._replace(accept=pasted.accept | {outcome.why})
    if kept := list_manual_restores(outcome):
        return _add_overrides(pasted, kept)
    can_start_over = any(one.code == "NOT_SERVING" and remedies.GIVE_UP in one.ways for one in outcome.refusals)
    if can_start_over and pasted.command.playbook == "fail_over":
        return pasted._replace(accept=pasted.accept | ATTESTED, start_over=True)
    if any(refusal.is_hard or _is_futile(refusal, outcome.world) for refusal in outcome.refusals):
        return pasted
    return _add_overrides(pasted, {refusal.token for refusal in outcome.refusals})


def _add_overrides(pasted: Pasted, tokens: set[str]) -> Pasted:
    """Return a command with more overrides. The printed command that keeps a manual restore also redirects clients."""
    command = pasted.command
    if command.playbook == "fail_over" and any(token.startswith("HALF_DONE:") for token in tokens):
        opening = {"dsm_open_service": "true", "dsm_accepted_by": YOUR_NAME}
        command = command._replace(variables={**command.variables, **opening})
    return pasted._replace(command=command, accept=pasted.accept | tokens)


def _was_led_early(host: str, world: World) -> bool:
    """Return whether the service name points to an isolated DR node, for which the error offers its override."""
    return world.hosts[host].isolated and host not in observe(world).production().members


def _is_futile(refusal: Refusal, world: World) -> bool:
    """Return whether a refusal rightly doubts that a host decrypts any backup."""
    if refusal.code != "NO_BACKUP" or refusal.subject not in world.inventory:
        return False
    host = world.hosts[world.inventory[refusal.subject]]
    return not any(backup.opens_on(host) for backup in world.stores["store"].backups)


def _repair_surroundings(world: World) -> World:
    """Repair what a failed or refused run names: settings, commands, the network, the API key and the backup store."""
    if world.used():
        world = world._replace(api_key=world.clusters[world.used()].api_key or world.api_key)
    return repair_store(world)._replace(failing=NONE, unset=NONE, cut=NONE, tells=True)


def _loses_writes(before: World, after: World, operator: Operator) -> bool:
    recoverable = safety.list_recoverable_writes(before, operator.lost)
    return not recoverable <= safety.list_recoverable_writes(after, operator.lost)


def _withholds_writes(before: World, after: World, operator: Operator) -> bool:
    """Return whether clients have been sent to a cluster that lacks writes which could still be recovered."""
    if after.used() in ("", before.used()):
        return False
    wanted = safety.list_recoverable_writes(after, operator.lost) - before.given_up
    return not wanted <= after.clusters[after.used()].data


# -- the rules --------------------------------------------------------------------------------------------------------


def _judge_refusals(before: World, move: Move, operator: Operator) -> Iterator[Finding]:
    """A command that was offered as runnable is not refused outright.

    Three kinds of refusal cannot be foreseen, although advice that repeats them still counts as a loop:

    - A run finds the reason by trying something, such as a restore or a canary write.
    - A powered-off host without a cluster is started, and turns out to have been exchanged or upgraded.
    - Hosts or the store have to be started first, and the summary prints only a preview, which shows the refusals.
    """
    if not move.way.command or not move.outcome.refusals:
        return
    ready = reduce(operator.perform, move.way.first, before).started()
    refusals = list_outright_refusals(ready, move.way.command)
    started = {name for name, host in ready.hosts.items() if host.up and not before.hosts[name].up}
    has_started_store = any(store.up and not before.stores[name].up for name, store in ready.stores.items())
    if (started or has_started_store) and move.way.preview:
        return
    if unknown := {name for name in started if not before.hosts[name].cluster}:
        refusals = [refusal for refusal in refusals if refusal.subject in before.hosts.keys() - unknown]
    if codes := sorted({refusal.code for refusal in refusals}):
        yield Finding(UNANNOUNCED, f"{move.label} is refused with {' '.join(codes)}")


def _judge_installations(world: World, taken: Way, operator: Operator) -> Iterator[Finding]:
    """Neither the way that was taken nor the steps of ``report_readiness`` remove a way to recover."""
    if len({host.release for host in world.hosts.values()}) == 1 or not world.used():
        return
    for step in taken.first:
        yield from cover.judge_installation(world, step, operator)
    yield from cover.judge_ordered_steps(world, list_readiness_steps(world), operator)


def _judge_success(move: Move, operator: Operator) -> Iterator[Finding]:
    """A successful command resolves its item, unless it is a preview or a wait."""
    command = move.way.command
    if command is None or command.check or command.playbook in WAITS or move.outcome.result != "done":
        return
    world = move.outcome.world
    for work in list_open_work(world):
        # A failback has several stages, and each stage has its own command.
        way = _choose_way(world, work, operator)
        is_same_item = (work.code, work.subject) == (move.work.code, move.work.subject)
        if is_same_item and way and way.can_run and (way.first, way.command) == (move.way.first, command):
            yield Finding(STILL_OPEN, f"{move.label} succeeds, and is advised again")


def _judge_end(world: World, operator: Operator) -> End | Finding:
    """Advice only runs out when the site is protected, or cannot be protected."""
    exposure = safety.find_exposure(world)
    if not exposure:
        return End.PROTECTED
    items = select_next_work(list_open_work(world))
    if not items:
        return End.UNOBSERVABLE if _looks_protected(world) else Finding(NOTHING_TO_DO, exposure)
    if end := _find_hopeless_end(world, operator):
        return end
    ways = [way for _work, way in _list_offered_ways(world, operator)]
    if any(way.needs_hardware for way in ways):
        return End.NEEDS_HARDWARE
    if any(not way.blocked for way in ways):
        return End.KEEPS_DATA
    codes = sorted({blocker.code for way in ways for blocker in way.blocked})
    kinds = " ".join(work.code for work in items)
    return Finding(NO_WAY, f"{exposure}, and no way resolves {kinds} {' '.join(codes)}".strip())


def _looks_protected(world: World) -> bool:
    """Return whether a protected site, whose empty hosts have another DSM version, gives the same reports."""
    empty = [host for host in world.hosts.values() if not host.cluster]
    twin = (
        world.with_hosts(*(host._replace(release=world.clusters[world.used()].release) for host in empty))
        if world.used()
        else world
    )
    has_same_reports = observation(twin, "store", Tried()).reports == observation(world, "store", Tried()).reports
    return has_same_reports and not safety.find_exposure(twin)


def _find_hopeless_end(world: World, operator: Operator) -> End | None:
    """Return how the walk ends if no advice could bring the service back without giving up data."""
    if safety.has_nothing_to_restore(world, operator.lost):
        return End.NOTHING_TO_RESTORE
    return End.KEEPS_DATA if safety.needs_sacrifice(world, operator.lost) else None
