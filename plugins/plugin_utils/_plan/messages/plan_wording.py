# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Formats plans and refusals for the operator. No side effects."""

from __future__ import annotations

from ..._common.entry_wording import format_entry
from ..._common.reason_wording import format_reasons
from ..plan_types import Plan
from ..site import Site
from ..steps.copy_step import find_backup_copy_step


def describe_plan_outcome(playbook: str, planned: Plan) -> str:
    """Return a sentence that states what a playbook would do if it ran now."""
    if planned.refusals:
        return f"{playbook} would be refused: {'; '.join(_format_refusals(planned))}"
    return f"{playbook} {'can begin' if planned.steps else 'has nothing to do'}"


def format_plan(planned: Plan, site: Site) -> list[str]:
    """Return a plan as lines of text: its warning, steps, refusals and notes."""
    found = list(map(format_entry, planned.warning))
    found += format_numbered_steps(planned, site)
    found += _format_refusals(planned)
    return [*(found or ["Nothing to do."]), *map(format_entry, planned.notes)]


def format_numbered_steps(planned: Plan, site: Site) -> list[str]:
    """Return one numbered line for each step."""
    steps = [step.summary(site) for step in planned.steps]
    if copy := find_backup_copy_step(planned.steps, site):
        steps.insert(copy.before, copy.summary)
    steps += [f"later: {step.summary(site)}" for step in planned.later]
    return [f"{number}. {step}" for number, step in enumerate(steps, 1)]


def _format_refusals(planned: Plan) -> list[str]:
    return format_reasons([refusal.as_dict() for refusal in planned.refusals])
