# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Adds a complete command to the summary for each option that a refusal offers. No side effects."""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.command_lines import drop_unsafe_variables
from ...module_utils._base.output.pasteable_commands import merge_variables
from ...module_utils._base.output.playbook_commands import THIS_RUN, format_command, format_extra_var
from ...module_utils._base.output.rerun_offers import Offer, build_offer
from ...module_utils._base.output.summary_fields import SummaryFields
from ...module_utils._base.reasons import Reason

#: Variables whose values from different offers are combined
_ADDING_UP = ("dsm_accept", "dsm_also_dead")


def add_offer_commands(fields: SummaryFields, offers: t.Sequence[Offer], reasons: t.Sequence[Reason]) -> SummaryFields:
    """Insert a command after the text of each offer. An offer that is not mentioned in any error becomes a next step.

    Each alternative gets its own command. Confirmations for different reasons are combined in one command.
    """
    combined = _select_combined_offers(offers)
    alternatives = [offer for offer in offers if offer.variables and offer not in combined]
    reruns = [offer for offer in offers if not offer.variables]
    entries = [*fields.error, *fields.next]
    steps = []
    for offer in (*alternatives, *reruns[-1:]):
        is_override = _is_override(offer) and _has_soft_reason(reasons)
        if is_override or not _insert_command(offer, entries):
            steps.append(f"{_introduce_offer(offer, reasons)} {_format_rerun([offer])}")
    if combined:
        steps.append(f"{_introduce_combination(reasons)} {_format_rerun(combined)}")
    errors = len(fields.error)
    return fields._replace(error=entries[:errors], next=[*entries[errors:], *steps])


def _select_combined_offers(offers: t.Sequence[Offer]) -> list[Offer]:
    """Return the confirmations to combine into one command, if there is more than one."""
    combined: list[Offer] = []
    for offer in offers:
        if offer.is_needed and not any(_contradict(offer, other) for other in combined):
            combined.append(offer)
    return combined if len(combined) > 1 else []


def _contradict(one: Offer, other: Offer) -> bool:
    values = dict(other.variables)
    return any(name not in _ADDING_UP and values.get(name, value) != value for name, value in one.variables)


def _is_override(offer: Offer) -> bool:
    """Return whether this is the offer that overrides all soft reasons. It consists of the option alone."""
    tokens = dict(offer.variables).get("dsm_accept", "")
    return offer._replace(is_needed=False) == build_offer("", dsm_accept=tokens)


def _has_soft_reason(reasons: t.Sequence[Reason]) -> bool:
    return any(not reason.hard for reason in reasons)


def _format_soft_codes(reasons: t.Sequence[Reason]) -> str:
    *others, last = dict.fromkeys(reason.code for reason in reasons if not reason.hard)
    return f"{', '.join(others)} and {last}" if others else last


def _introduce_offer(offer: Offer, reasons: t.Sequence[Reason]) -> str:
    if not _is_override(offer):
        return offer.text
    if not _has_soft_reason(reasons):
        return "Fix the error and rerun, or override it:"
    errors = "errors" if len(reasons) > 1 else "error"
    if any(reason.hard for reason in reasons):
        return f"Fix the {errors} and rerun. To override {_format_soft_codes(reasons)} only:"
    return f"Fix the {errors} and rerun. To override {_format_soft_codes(reasons)} instead:"


def _introduce_combination(reasons: t.Sequence[Reason]) -> str:
    if _has_soft_reason(reasons):
        return f"To rerun with all these options and override {_format_soft_codes(reasons)}:"
    return "To rerun with all these options:"


def _format_rerun(offers: t.Iterable[Offer]) -> str:
    variables: dict[str, t.Any] = {}
    for offer in offers:
        variables = merge_variables(variables, dict(offer.variables))
    return format_command(THIS_RUN, *_format_options(drop_unsafe_variables(variables)))


def _format_options(variables: t.Mapping[str, t.Any]) -> list[str]:
    return [format_extra_var(name, value) for name, value in variables.items()]


def _insert_command(offer: Offer, entries: list[str]) -> bool:
    """Insert an offer's command after its text in the first matching entry. Return whether an entry matched."""
    for position, entry in enumerate(entries):
        before, words, after = entry.partition(offer.text)
        if words:
            end = after[:1] if after.startswith((".", ",", ";")) else ""
            entries[position] = f"{before}{words}{end} {_format_rerun([offer])}{after}"
            return True
    return False
