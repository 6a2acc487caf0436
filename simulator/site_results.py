# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a playbook has printed, run and planned on a simulated site."""

from __future__ import annotations

import re
from typing import Any, NamedTuple

from summary_data import Summary

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import Site as Observation


class Call(NamedTuple):
    """The run of a module on a host. ``check``: it ran in check mode."""

    module: str
    host: str
    args: dict[str, Any]
    check: bool
    become: bool = False


class Played(NamedTuple):
    """The exit code and the output of a playbook, and the modules that it ran, in order."""

    code: int
    output: str
    calls: list[Call]
    #: The summary as data. It is empty if the run was interrupted or killed.
    data: Summary = Summary()

    @property
    def summary(self) -> str:
        """What the run printed last, on one line."""
        return " ".join(self.output.partition("\nSUMMARY ")[2].split()[1:])

    @property
    def summary_lines(self) -> list[str]:
        """What the run printed last, line by line."""
        return self.output.partition("\nSUMMARY ")[2].splitlines()[1:]

    @property
    def role_summaries(self) -> list[tuple[str, str]]:
        """Each summary of a role in a site's own playbook: "ROLE on HOST", and the text on one line."""
        found = re.findall(r"(?ms)^ROLE SUMMARY \[(.+?)\] \*+\n(.*?)^ok: ", self.output)
        return [(call, " ".join(text.split())) for call, text in found]

    def entries(self, label: str) -> list[str]:
        """The text after each occurrence of a label in the summary, such as each "Warning", on one line each."""
        text = "\n".join(self.summary_lines)
        return [" ".join(entry.split()) for entry in re.findall(rf"(?m)^{label}: (.*(?:\n .*)*)", text)]

    def field(self, label: str) -> str:
        """The text of one field of the summary, such as "Result" or "Next", on one line. It is empty if absent."""
        return " ".join(self.entries(label))

    @property
    def codes(self) -> set[str]:
        """Codes of the errors and warnings in the output."""
        return set(re.findall("([A-Z]+(?:_[A-Z]+)+): ", self.output))

    def command_with(self, text: str) -> str:
        """The last command of the summary that has a text, with a name in place of the placeholder."""
        commands = [line for line in self.summary_lines if "ansible-playbook" in line and text in line]
        assert commands, self.summary
        return commands[-1].replace("YOUR-NAME", "Ada")

    def ran(self, *modules: str) -> list[tuple[str, str]]:
        """Name and host of each run of these modules or commands, except in check mode."""
        return [(call.module, call.host) for call in self.calls if call.module in modules and not call.check]


class Planned(NamedTuple):
    """An observation, and the plan for each goal."""

    observed: Observation
    plans: dict[str, tuple[list[str], list[str]]]  # for each goal, the names of the steps and the codes of refusals
    played: Played
