# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines the errors of this collection. Each has a code, a message, reasons and a fix. No side effects."""

from __future__ import annotations

import typing as t

from .output.rerun_offers import Offer, build_offers_field
from .reasons import (
    FORMER_CODES,
    Reason,
    build_accept_offer,
    describe_override,
    list_refusal_offers,
    split_by_acceptance,
)


class DsmError(Exception):
    """Base of all errors that this collection raises on purpose.

    :param message: one sentence for users
    :param code: stable upper-case name, returned as ``error_code``
    :param remedy: what to do next
    :param reasons: every reason, not only the first
    :param details: additional data, JSON-like and without secrets
    """

    default_code = "FAILED"
    #: Codes of soft reasons that this run has already accepted.
    accepted: t.Sequence[str] = ()
    #: The parts of the remedy that repeat this run. Reasons have their own.
    offers: t.Sequence[Offer] = ()
    #: Whether the module has changed files before it failed. Its commands are counted anyway.
    changed = False
    #: The remedy if neither the error nor its reasons have one.
    default_remedy = "Correct the problem shown in the details, then rerun the task."

    def __init__(
        self, message: str, code: str = "", remedy: str = "", reasons: t.Sequence[Reason] = (), **details: t.Any
    ) -> None:
        super().__init__(message)
        self.message = message
        self.code = code or self.default_code
        self.remedy = remedy
        self.reasons = tuple(reasons)
        self.details = details

    def as_result(self) -> dict[str, t.Any]:
        """Return the result of a module that fails: ``msg, error_code, reasons, remedy, details``.

        There is always a reason and a remedy, so playbooks do not have to check for them.
        """
        remedies = list(dict.fromkeys(reason.remedy for reason in self.reasons if reason.remedy))
        remedy = self.remedy or " ".join(remedies) or self.default_remedy
        reasons = self.reasons or (Reason(self.code, self.message, remedy),)
        return {
            "msg": _format_message(self.message, self.reasons, self.accepted),
            # Playbooks of users compare it with the code that was released.
            "error_code": FORMER_CODES.get(self.code, self.code),
            "reasons": [dict(reason.as_dict(), remedy=reason.remedy or remedy) for reason in reasons],
            "remedy": remedy,
            "details": dict(self.details),
            **build_offers_field([*self.offers, *list_refusal_offers(self.reasons, self.accepted)]),
        }


class Refused(DsmError):
    """An action was not started, because it would be wrong or could not be verified to be right."""

    default_code = "REFUSED"


class CommandFailed(DsmError):
    """A command could not be started, or ended with an exit code that is not zero."""

    default_code = "COMMAND_FAILED"
    default_remedy = "Correct the problem shown in the command output, then rerun the task."


class TimedOut(DsmError):
    """A condition was not met in time. ``details['last_state']`` has the last known state."""

    default_code = "TIMED_OUT"
    default_remedy = (
        "Check last_state to see what is missing, then rerun the task. Completed steps will not be repeated."
    )


class TemplateMissing(DsmError):
    """The operator has not configured an argv template. ``details['article']`` is the vendor's article about it."""

    default_code = "TEMPLATE_MISSING"


class Unreadable(DsmError):
    """Output or a file cannot be parsed. It must never be treated as empty or good."""

    default_code = "UNREADABLE"
    default_remedy = "Check it manually on that host. No decision is ever based on output that cannot be parsed."


def refuse_unless_accepted(
    reasons: t.Sequence[Reason], accept: t.Sequence[str], message: str, code: str = "", **details: t.Any
) -> list[Reason]:
    """Raise :class:`Refused` unless all reasons are soft and accepted.

    :param code: ``error_code`` of the refusal. The default is the code of the first hard reason, else of the first one.
    :returns: the soft reasons that were accepted, to be recorded
    """
    standing, accepted = split_by_acceptance(reasons, accept)
    if not standing:
        return accepted
    first = next((reason for reason in standing if reason.hard), standing[0])
    details["accepted"] = sorted({reason.code for reason in accepted})
    error = Refused(message, code or first.code, reasons=standing, **details)
    error.accepted = accept
    raise error


def list_error_reasons(error: DsmError) -> list[Reason]:
    """Return the reasons of an error, to report them with others. An error without reasons becomes one."""
    return list(error.reasons) or [Reason(error.code, error.message, error.remedy)]


def format_reason_list(reasons: t.Iterable[Reason]) -> str:
    """Return the sentence in a module's message that lists its reasons."""
    parts = [
        f"{reason.code}: {reason.message.rstrip('.')}{'' if reason.hard else ' (can be overridden)'}"
        for reason in reasons
    ]
    return f"{'; '.join(parts)}."


def _format_message(message: str, reasons: t.Sequence[Reason], accepted: t.Sequence[str]) -> str:
    if not reasons:
        return message
    offer = build_accept_offer(reasons, accepted)
    accept = describe_override(offer) if offer else ""
    return f"{message} {format_reason_list(reasons)}{accept}"
