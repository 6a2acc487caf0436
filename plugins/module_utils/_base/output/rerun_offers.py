# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines offers: the reruns that a refusal suggests, possibly with extra options. No side effects.

A module does not know how the run was started, so its message can only list the options. An offer accompanies that
message, and the summary turns it into a complete command.
"""

from __future__ import annotations

import typing as t

from .playbook_commands import format_extra_var

Data = t.Mapping[str, t.Any]

#: Variables with which a person confirms what the run was going to do anyway
_CONFIRMING = frozenset({"dsm_accept", "dsm_accepted_by", "dsm_also_dead", "dsm_attested_by", "dsm_confirm"})


class Offer(t.NamedTuple):
    """A suggested rerun with additional variables."""

    #: The words in the message. The command is printed after them.
    text: str
    variables: tuple[tuple[str, str], ...] = ()
    #: Whether it resolves one reason, and so shares a command with the offers that resolve the others
    is_needed: bool = False

    @property
    def only_confirms(self) -> bool:
        """Whether the offer merely confirms the planned action without changing it."""
        return bool(self.variables) and all(name in _CONFIRMING for name, _value in self.variables)

    def as_dict(self) -> dict[str, t.Any]:
        return {"text": self.text, "variables": dict(self.variables), "is_needed": self.is_needed}


def build_offer(words: str, **variables: str) -> Offer:
    """Build an offer whose text is ``words`` followed by the options, as in "to wipe it, add -e ..."."""
    options = [format_extra_var(name, value) for name, value in variables.items()]
    return Offer(" ".join([words, *options]).strip(), tuple(variables.items()))


def read_offers(data: Data) -> tuple[Offer, ...]:
    """Return the ``offers`` from a result or a reason."""
    return tuple(map(_read_offer, data.get("offers") or ()))


def _read_offer(fields: Data) -> Offer:
    variables = tuple((str(name), str(value)) for name, value in (fields.get("variables") or {}).items())
    return Offer(str(fields["text"]), variables, bool(fields.get("is_needed")))


def build_offers_field(offers: t.Sequence[Offer]) -> dict[str, t.Any]:
    """Return the ``offers`` key for a result or a reason, or an empty mapping if there are no offers."""
    return {"offers": [offer.as_dict() for offer in offers]} if offers else {}
