# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Offers in a refusal: ways to go on by repeating the present run, perhaps with more options. Pure.

A module does not know how the run was started, so its message can only name the options. An offer travels beside that
message, and the summary makes the whole command of it.
"""

from __future__ import annotations

import typing as t

from .playbook_commands import format_extra_var

Data = t.Mapping[str, t.Any]

#: Variables with which a person confirms what the run was going to do anyway
_CONFIRMING = frozenset({"dsm_accept", "dsm_accepted_by", "dsm_also_dead", "dsm_attested_by", "dsm_confirm"})


class Offer(t.NamedTuple):
    """This run again, with these variables."""

    #: The words in the message. The command is printed after them.
    text: str
    variables: tuple[tuple[str, str], ...] = ()
    #: It ends one reason of a refusal, so that it goes into one command with those that end the others.
    is_needed: bool = False

    @property
    def only_confirms(self) -> bool:
        """Whether it lets the run do what it was going to, and not something else."""
        return bool(self.variables) and all(name in _CONFIRMING for name, _value in self.variables)

    def as_dict(self) -> dict[str, t.Any]:
        return {"text": self.text, "variables": dict(self.variables), "is_needed": self.is_needed}


def build_offer(words: str, **variables: str) -> Offer:
    """Return an offer whose text is the words with the options after them, as in "to wipe it, add -e ..."."""
    options = [format_extra_var(name, value) for name, value in variables.items()]
    return Offer(" ".join([words, *options]).strip(), tuple(variables.items()))


def read_offers(data: Data) -> tuple[Offer, ...]:
    """Return the ``offers`` of a result or of a reason."""
    return tuple(map(_read_offer, data.get("offers") or ()))


def _read_offer(fields: Data) -> Offer:
    variables = tuple((str(name), str(value)) for name, value in (fields.get("variables") or {}).items())
    return Offer(str(fields["text"]), variables, bool(fields.get("is_needed")))


def build_offers_field(offers: t.Sequence[Offer]) -> dict[str, t.Any]:
    """Return what a result or a reason gets for its offers: nothing, if there are none."""
    return {"offers": [offer.as_dict() for offer in offers]} if offers else {}
