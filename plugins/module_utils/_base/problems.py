# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines a problem and its ways forward. Refusals, errors and findings all have this type. No side effects.

Texts are for display only, and never contain a command. Decisions are based on the other fields. In plain data,
enumerations are numbers, because Ansible masks any text in a result that equals a secret.
"""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass

from .manual_steps import Action, Condition, ManualStep, When
from .output.playbook_commands import AnsibleCommand
from .severity import Severity

Data = t.Mapping[str, t.Any]

#: What an operator risks by overriding a problem
Risk = t.Literal["lost", "older", "unchecked", "time"]
DATA_LOSS: t.Final = "lost"
OLDER_DATA: t.Final = "older"  # clients are temporarily without the newest data
UNCHECKED: t.Final = "unchecked"  # the problem remains, and may cause a later backup or recovery to fail
DELAY: t.Final = "time"
#: A plain first word. Names of hosts, programs and variables keep their case.
_FIRST_WORD = re.compile(r"(?!(?:ansible|kubectl|pip|ssh|sudo|systemctl)\b)[a-z]+(?=[ ,:]|\.?$)")


class Way(t.NamedTuple):
    """A way forward: if the condition holds, do the manual steps, then run the command."""

    #: What to do, or what the command does, as an imperative clause
    text: str = ""
    command: AnsibleCommand | None = None
    #: Other commands, each quoted for a shell
    shell: tuple[str, ...] = ()
    condition: Condition | None = None
    first: tuple[ManualStep, ...] = ()
    #: The data that this way gives up, as a sentence
    loss: str = ""
    #: If set, summaries print this check instead of the steps. Its own summary then prints the steps.
    preview: AnsibleCommand | None = None
    #: The reasons why the command would be refused even with an override
    blocked: tuple[Problem, ...] = ()
    #: Whether the way skips a check instead of fixing the problem. Summaries print it under its own label.
    is_override: bool = False

    @classmethod
    def from_dict(cls, data: Data) -> Way:
        """Build a way from the result of :meth:`as_dict`, or from a task's arguments."""
        condition = data.get("condition")
        return cls(
            text=str(data.get("text") or ""),
            command=AnsibleCommand.from_dict(data["command"]) if data.get("command") else None,
            shell=tuple(map(str, data.get("shell") or ())),
            condition=Condition(When(condition["when"]), tuple(condition["hosts"])) if condition else None,
            first=tuple(map(ManualStep.from_dict, data.get("first") or ())),
            loss=str(data.get("loss") or ""),
            preview=AnsibleCommand.from_dict(data["preview"]) if data.get("preview") else None,
            blocked=tuple(map(Problem.from_dict, data.get("blocked") or ())),
            is_override=bool(data.get("is_override")),
        )

    def as_dict(self) -> dict[str, t.Any]:
        """Return the fields that are set, as plain data."""
        return _drop_empty(
            text=self.text,
            command=self.command and self.command.as_dict(),
            shell=list(self.shell),
            condition=self.condition and {"when": self.condition.when.value, "hosts": list(self.condition.hosts)},
            first=[step.as_dict() for step in self.first],
            loss=self.loss,
            preview=self.preview and self.preview.as_dict(),
            blocked=[problem.as_dict() for problem in self.blocked],
            is_override=self.is_override,
        )

    def without_inventory_steps(self) -> Way:
        done = (Action.ADD_TO_DNS, Action.UPDATE_INVENTORY)
        return self._replace(first=tuple(step for step in self.first if step.action not in done))

    @property
    def needs_hardware(self) -> bool:
        return any(step.action is Action.ADD_HOST for step in self.first)

    @property
    def can_run(self) -> bool:
        """Whether there is a command that is expected to work on the existing machines."""
        return self.command is not None and not self.blocked and not self.needs_hardware


#: One or more ways, in the order in which the operator reads them. A string is a way without a command.
Fix = t.Union[str, Way, t.Sequence[t.Union[str, Way]]]


@dataclass(frozen=True, init=False)
class Problem:
    """Something that is wrong, and what the operator can do about it."""

    code: str
    message: str
    #: Operators paste the first command that they see, so the harmless way comes first.
    ways: tuple[Way, ...]
    #: The host, cluster, backup or variable that the problem concerns. Several hosts are separated by commas.
    subject: str
    #: Set if the problem can be overridden by passing its token in ``accept``
    risk: Risk | None
    #: The text that overrides the problem, if the code alone is not enough
    scope: str
    #: Set if the problem is part of the site's assessment, which is sorted by severity
    severity: Severity | None

    def __init__(
        self,
        code: str,
        message: str,
        ways: Fix = (),
        *,
        subject: str = "",
        risk: Risk | None = None,
        scope: str = "",
        severity: Severity | None = None,
    ) -> None:
        fields = {"subject": subject, "risk": risk, "scope": scope, "severity": severity}
        vars(self).update(code=code, message=message, ways=list_ways(ways), **fields)

    @classmethod
    def from_dict(cls, data: Data) -> Problem:
        """Build a problem from the result of :meth:`as_dict`, or from a task's arguments."""
        return cls(
            str(data["code"]),
            str(data["message"]),
            read_ways(data),
            subject=str(data.get("subject") or ""),
            risk=data.get("risk") or (UNCHECKED if data.get("hard") is False else None),
            scope=str(data.get("scope") or ""),
            severity=Severity(data["rank"]) if data.get("rank") else None,
        )

    def as_dict(self) -> dict[str, t.Any]:
        """Return the problem as plain data. Modules document its first four keys."""
        return {
            "code": self.code,
            "message": self.message,
            **build_fix_fields(self.ways),
            "hard": self.is_hard,
            **_drop_empty(
                subject=self.subject, risk=self.risk, scope=self.scope, rank=self.severity and self.severity.value
            ),
        }

    @property
    def remedy(self) -> str:
        """The ways as plain text. Use it only for output, because the commands cannot be recovered from it."""
        return format_fix(self.ways)

    @property
    def is_hard(self) -> bool:
        """Whether the problem cannot be overridden."""
        return self.risk is None

    @property
    def token(self) -> str:
        """The text that an operator passes in ``accept`` to override this problem."""
        return f"{self.code}:{self.scope}" if self.scope else self.code

    def is_accepted(self, accepted: t.Container[str]) -> bool:
        """Return whether the problem can be overridden, and has been."""
        return not self.is_hard and self.token in accepted


class Problems(t.List[Problem]):
    """A list of problems with helper methods for adding to it."""

    @classmethod
    def of(cls, code: str, message: str, ways: Fix = (), risk: Risk | None = None) -> Problems:
        """Return a list with a single problem."""
        return cls([Problem(code, message, ways, risk=risk)])

    def add(self, code: str, message: str, ways: Fix = (), risk: Risk | None = None) -> None:
        """Add a problem."""
        self.append(Problem(code, message, ways, risk=risk))


def list_ways(fix: Fix) -> tuple[Way, ...]:
    """Return a fix as a tuple of ways."""
    parts = [fix] if isinstance(fix, (str, Way)) else fix
    return tuple(Way(part) if isinstance(part, str) else part for part in parts if part)


def read_ways(data: Data) -> tuple[Way, ...]:
    """Return the fix from a module result or a problem's data."""
    ways = data.get("ways") or [str(data.get("remedy") or "")]
    return list_ways([way if isinstance(way, str) else Way.from_dict(way) for way in ways])


def build_fix_fields(ways: t.Sequence[Way]) -> dict[str, t.Any]:
    """Return the key ``remedy``, and also ``ways`` unless the text already says everything."""
    remedy = format_fix(ways)
    is_only_text = tuple(ways) == list_ways(remedy)
    return {"remedy": remedy} if is_only_text else {"remedy": remedy, "ways": [way.as_dict() for way in ways]}


def capitalise(text: str) -> str:
    """Capitalise the first letter, unless the text starts with a name."""
    return text[0].upper() + text[1:] if _FIRST_WORD.match(text) else text


def format_problem(problem: Problem) -> str:
    """Return a problem's code, message and fix on one line, for module results, logs and files."""
    label = f"{problem.code}: " if problem.code else ""
    cause = f"{label}{problem.message.rstrip('.')}."
    if not problem.ways:
        return cause
    ending = "" if problem.remedy.endswith(("?", ".")) else "."
    return f"{cause} Fix: {problem.remedy}{ending}"


def format_fix(ways: t.Sequence[Way]) -> str:
    """Return the texts and commands of a fix on one line, for module results, logs and files."""
    first, *others = [_format_way(way) for way in ways] or [""]
    for sentence in others:
        first = f"{first.rstrip('.')}. {capitalise(sentence)}"
    return first


def _format_way(way: Way) -> str:
    instructions = [_format_instruction(step) for step in way.first] + [_format_instruction(way)]
    steps = ", then ".join(filter(None, instructions))
    return f"{way.condition.text}, {steps}" if way.condition else steps


def _format_instruction(step: ManualStep | Way) -> str:
    commands = "; ".join(filter(None, [*step.shell, step.command and step.command.line]))
    return ": ".join(filter(None, [step.text.rstrip(".:"), commands])) if commands else step.text


def _drop_empty(**fields: t.Any) -> dict[str, t.Any]:
    return {name: value for name, value in fields.items() if value}
