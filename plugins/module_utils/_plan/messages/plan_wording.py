# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""How plans and refusals are put into words. Pure."""

from __future__ import annotations

from ..._base.output.playbook_commands import YOUR_NAME
from ..._base.output.rerun_offers import adding
from ..._base.reasons import Reason
from ..._lifecycle.reason_wording import sentences
from ..plan_types import ACCEPTED_BY_NAME, Plan, Refusal
from ..site import Site
from ..steps.copy_step import find_copy


def reason(refusal: Refusal) -> Reason:
    """Return a refusal in the form that modules and playbooks report.

    One that people accept with their name counts as hard there, so that nobody is told to accept its code instead.
    """
    remedy = refusal.remedy.text
    offers = refusal.remedy.offers
    variable = next((name for name, codes in ACCEPTED_BY_NAME.items() if refusal.code in codes), "")
    if refusal.is_hard or not variable:
        return Reason(refusal.code, refusal.why, remedy, hard=refusal.is_hard, offers=offers)
    if not any(variable in dict(offer.variables) for offer in offers):
        by_name = adding("If you take that upon yourself, add", **{variable: YOUR_NAME})
        remedy = f"{remedy}. {by_name.text}"
        offers = (*offers, by_name)
    return Reason(refusal.code, refusal.why, remedy, hard=True, offers=offers)


def outcome(playbook: str, planned: Plan) -> str:
    """Return a sentence that says what a playbook would do now."""
    if planned.refusals:
        return f"{playbook} refuses: {'; '.join(_refusals(planned))}"
    return f"{playbook} {'can begin' if planned.steps else 'has nothing to do'}"


def lines(planned: Plan, site: Site) -> list[str]:
    """Return a plan as lines: the warning, the steps, what speaks against them, and the notes."""
    found = [planned.warning] if planned.warning else []
    found += numbered(planned, site)
    found += _refusals(planned)
    return [*(found or ["Nothing to do."]), *planned.notes]


def numbered(planned: Plan, site: Site) -> list[str]:
    """Return a line for each step."""
    steps = [step.summary(site) for step in planned.steps]
    if copy := find_copy(planned.steps, site):
        steps.insert(copy.before, copy.summary)
    steps += [f"later: {step.summary(site)}" for step in planned.later]
    return [f"{number}. {step}" for number, step in enumerate(steps, 1)]


def _refusals(planned: Plan) -> list[str]:
    return sentences([reason(refusal).as_dict() for refusal in planned.refusals])
