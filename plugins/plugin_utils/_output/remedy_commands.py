# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Inserts into the lines of a refusal the commands that repeat the run with the options that it offers. Pure.

Alternatives get a command each. What a person has to confirm for different reasons goes into one command.
"""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.command_lines import AnsibleCommand, Piece, drop_unsafe_variables, split_at_commands
from ...module_utils._base.output.pasteable_commands import merge_variables
from ...module_utils._base.output.playbook_commands import THIS_RUN
from ...module_utils._base.output.rerun_offers import Offer

Line = t.List[Piece]
_ADDING_UP = ("dsm_accept", "dsm_also_dead")


def insert_remedy_commands(refusal: t.Sequence[str], offers: t.Sequence[Offer]) -> list[Line]:
    """Return the lines of a refusal, with a command after the words of each offer."""
    lines = [split_at_commands(text) for text in refusal]
    distinct = list(dict.fromkeys(offers))
    together = _select_combined_offers(distinct)
    repetitions = [offer for offer in distinct if not offer.variables]
    alternatives = [offer for offer in distinct if offer.variables and offer not in together]
    for offer in (*alternatives, *repetitions[-1:]):
        _insert_command(offer, lines)
    if together:
        variables: dict[str, t.Any] = {}
        for offer in together:
            variables = merge_variables(variables, dict(offer.variables))
        lines.append(["With all these options:", AnsibleCommand(THIS_RUN, drop_unsafe_variables(variables))])
    return lines


def _select_combined_offers(offers: t.Sequence[Offer]) -> list[Offer]:
    """Return the confirmations that go into one command, if there are several."""
    together: list[Offer] = []
    for offer in offers:
        if offer.is_needed and not any(_contradict(offer, other) for other in together):
            together.append(offer)
    return together if len(together) > 1 else []


def _contradict(one: Offer, other: Offer) -> bool:
    values = dict(other.variables)
    return any(name not in _ADDING_UP and values.get(name, value) != value for name, value in one.variables)


def _insert_command(offer: Offer, lines: list[Line]) -> None:
    """Put the command of an offer after its words. If the lines lack them, they get another line."""
    command = AnsibleCommand(THIS_RUN, drop_unsafe_variables(dict(offer.variables)))
    for line in lines:
        for place, piece in enumerate(line):
            if isinstance(piece, str) and offer.text in piece:
                before, words, after = piece.partition(offer.text)
                end = after[:1] if after.startswith((".", ",", ";")) else ""
                line[place : place + 1] = [before + words + end, command._replace(end=end), after[len(end) :]]
                return
    lines.append([offer.text, command])
