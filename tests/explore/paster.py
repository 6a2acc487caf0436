# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""An operator who types one command of the runbook, and from then on only pastes what summaries print.

Of several commands he takes the first that he has not yet run while the site was as it is now. He replaces YOUR-NAME,
and nothing else. After a success that prints no command, he goes on with the summary before it. What only a person can
do, he does when a summary asks for it. So an action that would not help leaves him stuck.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import NamedTuple, cast

from explore.judgement import wiped_recoveries
from explore.view import look
from guide_site import GuideSite
from manual_steps import POWER_REQUESTS
from person import Person
from playbook_site import Played, Site

MOST_RUNS = 8
NAME = "Ada Example"
#: Seconds that he needs to read a summary
READING = 60.0
#: A command that says that a recovery may be wiped
_WIPING = re.compile(r"dsm_start_over=true|\.abort_recovery ")


class Pasted(NamedTuple):
    """A command, and what it did."""

    line: str
    played: Played


@dataclass
class Shift:
    """What the operator ran. ``stuck``: why he gave up. ``wiped``: recoveries that were wiped unasked."""

    runs: list[Pasted] = field(default_factory=list)
    stuck: str = ""
    wiped: list[str] = field(default_factory=list)

    @property
    def line(self) -> str:
        """Each command with its exit code and the codes of its summary, on one line."""
        told = []
        for line, played in self.runs:
            codes = dict.fromkeys(re.findall("([A-Z]+(?:_[A-Z]+)+): ", played.summary))
            told.append(" ".join([line.partition("fortanix_dsm.")[2], "->", str(played.code), *codes]))
        return "; ".join(told)

    @property
    def transcript(self) -> str:
        """Each command with its summary, and what went wrong."""
        runs = ["\n".join([f"$ {line}", *played.summary_lines]) for line, played in self.runs]
        return "\n\n".join([*runs, *self.wiped, self.stuck]).rstrip()


class Paster:
    """Fails over to ``host``. ``recoveries``: the clusters that earlier failovers created.

    ``meanwhile`` is called with each command before he runs it, for events during his shift.
    """

    def __init__(
        self,
        site: Site,
        host: str,
        recoveries: frozenset[str] = frozenset(),
        meanwhile: Callable[[str], None] = lambda _line: None,
    ) -> None:
        self._site, self._host, self._recoveries, self._meanwhile = site, host, recoveries, meanwhile
        # Only the hosts' power is within reach, so that each run has to cope with the site's other traits.
        lost = frozenset(name for name, host in site.world.hosts.items() if host.production)
        self._person = Person(cast("GuideSite", site), lost, wants_failover=True, requests=POWER_REQUESTS)
        self._tried: set[tuple[object, str]] = set()

    def work(self, options: str = "") -> Shift:
        """Begin with ``fail_over`` and these options, and go on until a run succeeds and clients are served."""
        shift = Shift()
        line = f"ansible-playbook -i {self._site.inventory} kmsops.fortanix_dsm.fail_over "
        line += options or f"-e dsm_confirm={self._host}"
        while len(shift.runs) < MOST_RUNS:
            self._run(line, shift)
            if self._is_served() and not shift.runs[-1].played.code:
                return shift
            line = self._next(shift.runs[-1])
            if not line and not shift.runs[-1].played.code and len(shift.runs) > 1:
                line = self._next(shift.runs[-2], done=shift.runs[-1].line)
            if not line:
                shift.stuck = "the summary has no command that he has not tried, and no action that helps"
                return shift
        shift.stuck = f"he is not done after {MOST_RUNS} runs"
        return shift

    def _is_served(self) -> bool:
        return self._site.served_by() == self._site.cluster_on(self._host) != ""

    def _state(self) -> object:
        world = self._site.world
        return look(self._site).shape(), tuple(host.starts_in for host in world.hosts.values()), world.store_read_only

    def _run(self, line: str, shift: Shift) -> None:
        self._meanwhile(line)
        self._tried.add((self._state(), line))
        before = look(self._site)
        shift.runs.append(Pasted(line, self._site.paste(line)))
        after = look(self._site)
        wiped = wiped_recoveries(before, after, self._recoveries)
        if wiped and not _WIPING.search(line):
            shift.wiped.append(f"wiped the recovery on {', '.join(wiped)}, which nobody had asked for: {line}")
        if ".fail_over " in line:
            self._recoveries = self._recoveries.union(after.clusters.keys() - before.clusters.keys())

    def _next(self, last: Pasted, done: str = "") -> str:
        """Return the first new command of a summary other than ``done``, after the manual steps before it."""
        self._site.wait(READING)

        def is_new(command: str) -> bool:
            line = fill_in(command)
            is_playbook = line.startswith("ansible-playbook ")
            return is_playbook and line != done and (self._state(), line) not in self._tried

        response = self._person.follow("\n".join(last.played.summary_lines), is_new)
        # The runbook says: "If a command fails, do what its summary says and run it again."
        if not response.command and response.done and last.played.code:
            return last.line
        return fill_in(response.command)


def fill_in(command: str) -> str:
    """Return a printed command with the operator's name."""
    return command.replace("YOUR-NAME", NAME)
