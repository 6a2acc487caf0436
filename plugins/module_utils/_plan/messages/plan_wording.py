# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Formats plans and refusals for the operator. No side effects."""

from __future__ import annotations

from ..._base.output.playbook_commands import YOUR_NAME
from ..._base.output.rerun_offers import build_offer
from ..._base.problems import UNCHECKED, Problem
from ..._lifecycle.reason_wording import format_reasons
from ..plan_types import ACCEPTED_BY_NAME, QUESTIONS, Plan, Refusal
from ..site import Site
from ..steps.copy_step import find_backup_copy_step


def build_refusal_reason(refusal: Refusal) -> Problem:
    """Convert a refusal to the form that modules and playbooks report.

    If the operator overrides a refusal by giving a name, it is marked as hard so that its code is not offered as well.
    """
    remedy = refusal.remedy.text
    offers = refusal.remedy.offers
    variable = next((name for name, codes in ACCEPTED_BY_NAME.items() if refusal.code in codes), "")
    if refusal.is_hard or not variable:
        has_no_override = refusal.is_hard or refusal.code in QUESTIONS
        return Problem(refusal.code, refusal.why, [remedy, *offers], risk=None if has_no_override else UNCHECKED)
    if not any(variable in (offer.command.variables if offer.command else ()) for offer in offers):
        by_name = build_offer("To take responsibility for this, add", **{variable: YOUR_NAME})
        remedy = f"{remedy}. {by_name.text}"
        offers = (*offers, by_name)
    return Problem(refusal.code, refusal.why, [remedy, *offers], risk=None)


def describe_plan_outcome(playbook: str, planned: Plan) -> str:
    """Return a sentence that states what a playbook would do if it ran now."""
    if planned.refusals:
        return f"{playbook} would be refused: {'; '.join(_format_refusals(planned))}"
    return f"{playbook} {'can begin' if planned.steps else 'has nothing to do'}"


def format_plan(planned: Plan, site: Site) -> list[str]:
    """Return a plan as lines of text: its warning, steps, refusals and notes."""
    found = [planned.warning] if planned.warning else []
    found += format_numbered_steps(planned, site)
    found += _format_refusals(planned)
    return [*(found or ["Nothing to do."]), *planned.notes]


def format_numbered_steps(planned: Plan, site: Site) -> list[str]:
    """Return one numbered line for each step."""
    steps = [step.summary(site) for step in planned.steps]
    if copy := find_backup_copy_step(planned.steps, site):
        steps.insert(copy.before, copy.summary)
    steps += [f"later: {step.summary(site)}" for step in planned.later]
    return [f"{number}. {step}" for number, step in enumerate(steps, 1)]


def _format_refusals(planned: Plan) -> list[str]:
    return format_reasons([build_refusal_reason(refusal).as_dict() for refusal in planned.refusals])
