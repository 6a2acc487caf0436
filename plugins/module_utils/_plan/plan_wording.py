# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""How plans and refusals are put into words. Pure."""

from __future__ import annotations

from .._base.playbooks import YOUR_NAME, option
from .._base.reasons import Reason
from .._lifecycle.wording import sentences
from .plan_types import ACCEPTED_BY_NAME, Plan, Refusal
from .site import Site


def reason(refusal: Refusal) -> Reason:
    """Return a refusal in the form that modules and playbooks report.

    One that people accept with their name counts as hard there, so that nobody is told to accept its code instead.
    """
    remedy = refusal.remedy.text
    variable = next((name for name, codes in ACCEPTED_BY_NAME.items() if refusal.code in codes), "")
    if refusal.is_hard or not variable:
        return Reason(refusal.code, refusal.why, remedy, hard=refusal.is_hard)
    if YOUR_NAME not in remedy:
        remedy += f". If you take that upon yourself, add {option(variable, YOUR_NAME)}"
    return Reason(refusal.code, refusal.why, remedy, hard=True)


def outcome(playbook: str, planned: Plan) -> str:
    """Return a sentence that says what a playbook would do now."""
    if planned.refusals:
        return f"{playbook} refuses: {'; '.join(_refusals(planned))}"
    return f"{playbook} {'can begin' if planned.steps else 'has nothing to do'}"


def lines(planned: Plan, site: Site) -> list[str]:
    """Return a plan as lines: the warning, the steps, what speaks against them, and the notes."""
    steps = [step.summary(site) for step in planned.steps]
    steps += [f"later: {step.summary(site)}" for step in planned.later]
    found = [planned.warning] if planned.warning else []
    found += [f"{number}. {step}" for number, step in enumerate(steps, 1)]
    found += _refusals(planned)
    return [*(found or ["Nothing to do."]), *planned.notes]


def _refusals(planned: Plan) -> list[str]:
    return sentences([reason(refusal).as_dict() for refusal in planned.refusals])
