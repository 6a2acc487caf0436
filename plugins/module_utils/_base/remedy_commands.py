# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Adds whole commands to a refusal that only says "add -e ..." or "run this again". Pure.

A refusal has a line for each reason. What one line offers are alternatives, and each gets its own command. What a
person has to confirm for different reasons is needed together, and goes into one command.
"""

from __future__ import annotations

import re
import typing as t

from .pasting import grown
from .playbooks import COMMAND, OPTION, THIS_RUN, command, read_options
from .reasons import codes

#: Options that a line offers. Other options are examples.
_OFFER = re.compile(rf"(?:\b(?:[Aa]dd|write|with)|To accept [^:]*:)((?:(?: and)? {OPTION})+)")
_AGAIN = re.compile(r"\b[Rr]un (?:this|the (?:same command|task|playbook)) again")
#: An action after which the run has to be repeated, even if the line does not say so
_SWITCH_OFF = re.compile(r"ssh \S+ sudo poweroff")
#: A line that tells what another playbook would do
_ABOUT_ANOTHER = re.compile(r"\b[a-z_]+ (?:refuses|would refuse): [A-Z_]+: ")
_CODE = re.compile(r"\b([A-Z][A-Z_]*): ")
#: The end of a clause, or of a whole command in it
_CLAUSE_END = re.compile(r"[.;](?= |$)|,(?= or )|\x00+")
#: Variables with which a person confirms what the run was going to do anyway
_CONFIRMING = re.compile(r"dsm_(accept|also_dead|confirm|\w+_by)")
_ADDING_UP = ("dsm_accept", "dsm_also_dead")


class _Offer(t.NamedTuple):
    """Variables to add to this run. Their command belongs at the place ``end`` of a line."""

    line: int
    end: int
    added: dict[str, t.Any]


def with_remedy_commands(refusal: t.Sequence[str]) -> list[str]:
    """Return the lines of a refusal with the command for each remedy that it offers."""
    own = {number: _without_commands(text) for number, text in enumerate(refusal) if not _ABOUT_ANOTHER.search(text)}
    offers = [offer for number, text in own.items() for offer in _offers(number, text)]
    together = _needed_together(offers, refusal)
    if len(together) > 1:
        offers = [offer for offer in offers if offer not in together]
    repetitions = [
        _Offer(number, _clause_end(text, found.end()), {})
        for number, text in own.items()
        for found in _AGAIN.finditer(text)
    ]
    lines = list(refusal)
    for line, end, added in sorted([*offers, *repetitions[-1:]], key=lambda offer: offer.end, reverse=True):
        then = "Then: " if own[line][:end].endswith("\0") else ""
        lines[line] = f"{lines[line][:end]} {then}{command(THIS_RUN, **added)}{lines[line][end:]}"
    if not repetitions and any(_SWITCH_OFF.search(text) for text in own.values()):
        lines.append(f"After switching off, run this again: {command(THIS_RUN)}")
    if len(together) > 1:
        added = {}
        for offer in together:
            added = grown(added, offer.added)
        lines.append(f"With all these options: {command(THIS_RUN, **added)}")
    return lines


def _without_commands(text: str) -> str:
    """Return the line with its whole commands blanked out. All other words keep their places."""
    return COMMAND.sub(lambda found: "\0" * len(found[0]), text)


def _offers(number: int, text: str) -> t.Iterator[_Offer]:
    for found in _OFFER.finditer(text):
        added = read_options(found[1])
        is_example = "-e '{" in found[1] or "NAME" in added.values()
        if added and not is_example:
            yield _Offer(number, _clause_end(text, found.end()), added)


def _clause_end(text: str, place: int) -> int:
    """Return the place after the clause that goes on at ``place``."""
    found = _CLAUSE_END.search(text, place)
    return found.end() if found else len(text)


def _needed_together(offers: t.Sequence[_Offer], refusal: t.Sequence[str]) -> list[_Offer]:
    """Return the confirmations that go into one command: at most one for each reason."""
    accepted = {code.partition(":")[0] for offer in offers for code in codes(offer.added.get("dsm_accept"))}
    chosen: dict[int, _Offer] = {}
    for offer in offers:
        only_confirms = all(_CONFIRMING.fullmatch(name) for name in offer.added)
        # The acceptance of a reason may be in another line than its remedy.
        is_accepted = not accepted.isdisjoint(_CODE.findall(refusal[offer.line]))
        is_instead = is_accepted and "dsm_accept" not in offer.added
        contradicts = any(
            name not in _ADDING_UP and other.added.get(name, value) != value
            for other in chosen.values()
            for name, value in offer.added.items()
        )
        if only_confirms and not is_instead and not contradicts:
            chosen.setdefault(offer.line, offer)
    return list(chosen.values())
