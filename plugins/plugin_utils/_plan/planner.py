# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Plans the steps towards a goal and collects the refusals. No side effects.

The planner asks the goal for its next step, checks that step's rules, applies its expected effect to the site, and
repeats.
"""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ...module_utils._base.manual_steps import Action
from .._common.summary_fields import Entry
from .facts.goal_facts import find_move_sides
from .goals.goal_rules import check_goal
from .goals.registry import choose_next_step
from .goals.result_rules import check_result
from .notes import plan_notes
from .plan_types import ACCEPTED_BY_TOKEN, Goal, Plan, Refusal, Step
from .rules import remedies
from .rules.choice_rules import check_choices
from .rules.host_rules import has_the_expected_hostname, is_the_right_host
from .rules.join_rules import same_release
from .rules.newer_data import warn_of_newer_data
from .rules.service_rules import no_backup_is_newer
from .rules.setting_rules import goal_can_read_settings, step_can_read_settings
from .rules.setup_rules import SETUP_RULES, is_set_up
from .site import Site
from .steps.host_steps import RESET
from .steps.recovery_steps import CHECK_KEYS, CREATE, RESTORE
from .steps.service_steps import REDIRECT
from .steps.store_steps import TAKE_LAST_BACKUP

#: How far a plan looks ahead. Later plans continue from there.
MOST_STEPS = 100
#: If a goal is refused with one of these codes, refusals for its steps would only be misleading.
_WITHOUT_STEPS = (
    "NODE_UNREADABLE",
    "NODE_IN_USE",
    "NAME_TAKEN",
    "NOT_A_RECOVERY",
    "PRODUCTION_RESTORED",
    "CHOICE_IN_INVENTORY",
    "BACKUP_TIME_INVALID",
)
#: The two answers that the wipe of a cluster needs if clients may have reached it
_CONSENT_TO_WIPE = ACCEPTED_BY_TOKEN | {"WRITES_MISSING"}

#: Rules about the setup and the machine itself. Earlier steps cannot change their result.
_CERTAIN_RULES = SETUP_RULES | {has_the_expected_hostname, is_the_right_host, same_release, step_can_read_settings}


def build_plan(goal: Goal, site: Site) -> Plan:
    """Return the steps towards a goal, with every refusal that has not been overridden."""
    planned = _plan_move(goal, site) if goal.kind == "move" else _plan_steps(goal, site)
    postponed = planned.refusals if _restores_before_it_stops(goal, planned) else ()
    if postponed:
        planned = planned._replace(refusals=())
    if not planned.refusals and _goes_in_a_circle(goal, planned):
        # Rerunning will not help until an operator has changed something.
        last = goal.done[-1]
        planned = planned._replace(refusals=(last.kind.no_progress(last, site),))
    if goal.asks_gate and goal.kind == "fail_over" and not planned.refusals:
        planned = planned._replace(refusals=_ask_gate(goal, predict_site(planned.steps, site)))
    warnings = [*plan_notes.choose_plan_warnings(goal, planned, site), *map(plan_notes.announce_refusal, postponed)]
    if goal.kind == "fail_over" and not planned.refusals:
        warnings.append(warn_of_newer_data(goal, predict_site(planned.steps, site)))
    return planned._replace(warning=tuple(filter(None, warnings)))


def advance_goal(goal: Goal, step: Step) -> Goal:
    """Return the goal updated with a completed step."""
    goal = goal._replace(done=(*goal.done, step))
    if step.kind in (RESTORE, RESET) and step.backup is not None:
        goal = goal._replace(choice=goal.choice._replace(tried=goal.choice.tried | {step.backup}))
    if step.kind is RESET:
        has_ended = goal.rehearsal_ended or goal.did(CHECK_KEYS)
        return goal._replace(wiped=goal.wiped | {step.cluster}, rehearsal_ended=has_ended)
    if step.kind is TAKE_LAST_BACKUP:
        return goal._replace(last_backups=(*goal.last_backups, step))
    if step.kind is CREATE:
        return goal._replace(start_over=False)
    if step.kind is CHECK_KEYS and not goal.spares:
        return goal._replace(rehearsal_ended=True)
    return goal


def predict_site(steps: t.Iterable[Step], site: Site) -> Site:
    """Return the expected state of the site after these steps."""
    for step in steps:
        site = step.kind.effect(step, site)
    return site


def _ask_gate(goal: Goal, site: Site) -> tuple[Refusal, ...]:
    """Return the client gate's refusals for a redirection.

    Other rules are skipped, because the old production cluster may still be running.
    """
    questions = list(no_backup_is_newer(goal._replace(kind="open"), Step(REDIRECT, goal.host), site))
    return tuple(question for question in questions if not question.is_accepted(goal.accept))


def _restores_before_it_stops(goal: Goal, planned: Plan) -> bool:
    """Return whether all refusals can be postponed until an unfinished restore completes.

    The next plan will report them again.
    """
    is_unfinished = any(step.kind in (RESTORE, CHECK_KEYS) for step in planned.steps)
    return is_unfinished and not goal.only_checks and all(refusal.lets_restore for refusal in planned.refusals)


def _goes_in_a_circle(goal: Goal, planned: Plan) -> bool:
    """Return whether a plan starts with the step that has just run, or wipes the cluster that was just created."""
    if not goal.done or not planned.steps:
        return False
    last = goal.done[-1]
    following = planned.steps[0]
    # A finished rehearsal is expected to wipe its cluster.
    wipes_its_work = last.kind is CREATE and following.kind is RESET and not goal.rehearsal_ended
    return following == last or wipes_its_work


def _plan_move(goal: Goal, site: Site) -> Plan:
    """Return the plan for the approved stages. A move does not start unless it can finish."""
    planned = _plan_steps(goal, site)
    if planned.steps and find_move_sides(goal, site).are_equal:
        # Refusals for later steps must not delay the steps that end this dangerous state.
        return _plan_steps(goal, site, only_while_equal=True) if planned.refusals else planned
    if goal.redirect_clients and goal.accepted_by_person:
        return planned
    all_stages = _plan_steps(goal._replace(redirect_clients=True, accepted_by_person=True), site)
    return planned._replace(
        # Once this run has started, a refusal for a later stage does not stop the current stage.
        refusals=planned.refusals if goal.done else all_stages.refusals,
        later=all_stages.steps[len(planned.steps) :],
    )


def _plan_steps(goal: Goal, site: Site, only_while_equal: bool = False) -> Plan:
    """Return the plan for a goal.

    :param only_while_equal: end the plan as soon as the two sites of a move have different numbers of members
    """
    against_the_goal = [*check_goal(goal, site), *check_choices(goal, site), *goal_can_read_settings(goal, site)]
    draft = _PlanDraft(against_the_goal, plan_notes.list_site_notes(goal, site))
    step = choose_next_step(goal, site) if draft.has_steps(goal) else None
    if not step:
        draft.read_back(goal, site)
    for _round in range(MOST_STEPS):
        if not step or (only_while_equal and not find_move_sides(goal, site).are_equal):
            break
        draft.consider(goal, step, site)
        site = step.kind.effect(step, site)
        goal = advance_goal(goal, step)
        following = choose_next_step(goal, site)
        # A step that changes nothing would repeat for ever. Its rules have already explained why.
        step = None if following == step else following
    return draft.as_plan(goal.accept)


class _PlanDraft:
    """A plan under construction."""

    def __init__(self, against_the_goal: list[Refusal], notes: list[Entry]) -> None:
        self._against_the_goal = against_the_goal
        self._against_steps: list[Refusal] = []
        self._steps: list[Step] = []
        self._notes = notes
        self._restore_notes: list[Entry] = []

    def has_steps(self, goal: Goal) -> bool:
        """Return whether steps should be planned, which requires knowing the hosts and the cluster involved."""
        if any(map(self._goal_is_refused, _WITHOUT_STEPS)):
            return False
        return not (goal.kind == "move" and self._goal_is_refused("CLIENTS_ELSEWHERE"))

    def read_back(self, goal: Goal, site: Site) -> None:
        """Add the reasons why a goal is not reached even though no steps remain."""
        if all(refusal.is_accepted(goal.accept) for refusal in self._against_the_goal):
            self._against_the_goal += check_result(goal, site)

    def consider(self, goal: Goal, step: Step, site: Site) -> None:
        """Add a step and its refusals."""
        rules = [*step.kind.rules, is_set_up, step_can_read_settings]
        if self._has_hard_refusal():
            # The steps from here on are speculative, so apply only the rules whose result is certain.
            rules = [rule for rule in rules if rule in _CERTAIN_RULES]
        else:
            self._steps.append(step)
        wipes = step.cluster if step.kind is RESET else ""
        for rule in rules:
            self._against_steps += [replace(refusal, step=step, wipes=wipes) for refusal in rule(goal, step, site)]
        if self._has_hard_refusal():
            return
        notes = plan_notes.list_step_notes(goal, step, site)
        self._notes += notes
        if step.kind is RESTORE:
            self._restore_notes = notes

    def as_plan(self, accept: frozenset[str]) -> Plan:
        """Return the plan. A refusal that applies to several steps appears only once."""
        against_steps = self._against_steps
        if self._goal_is_refused("CLIENTS_ELSEWHERE"):
            # Do not advise starting a production cluster that clients may have left.
            against_steps = [refusal for refusal in against_steps if not _starts_hosts(refusal)]
        # Omit the token for a wipe that is refused anyway (while clients use the cluster, say), as it would stay valid.
        refused_anyway = {refusal.wipes for refusal in against_steps if refusal.is_hard} - {""}
        by_token = {refusal.wipes for refusal in against_steps if refusal.code in ACCEPTED_BY_TOKEN}
        against_steps = [
            refusal
            for refusal in against_steps
            if refusal.code not in _CONSENT_TO_WIPE or refusal.wipes not in refused_anyway & by_token
        ]
        refusals = [*self._against_the_goal, *against_steps]
        return Plan(
            steps=tuple(self._steps),
            refusals=_drop_repeated_refusals([refusal for refusal in refusals if not refusal.is_accepted(accept)]),
            notes=tuple(self._notes),
            restore_notes=tuple(self._restore_notes),
            accepted=tuple(refusal for refusal in refusals if refusal.is_accepted(accept)),
        )

    def _goal_is_refused(self, code: str) -> bool:
        return any(refusal.code == code for refusal in self._against_the_goal)

    def _has_hard_refusal(self) -> bool:
        return any(refusal.is_hard for refusal in self._against_steps)


def _starts_hosts(refusal: Refusal) -> bool:
    return bool(remedies.list_steps(refusal.ways, Action.START, Action.START_APART, Action.REPAIR))


def _drop_repeated_refusals(refusals: list[Refusal]) -> tuple[Refusal, ...]:
    """Remove refusals with duplicate tokens.

    The first refusal is kept, at the position of the last duplicate. Hard refusals take precedence.
    """
    backwards = {refusal.token: refusal for refusal in reversed(refusals)}
    backwards.update({refusal.token: refusal for refusal in reversed(refusals) if refusal.is_hard})
    return tuple(reversed(backwards.values()))
