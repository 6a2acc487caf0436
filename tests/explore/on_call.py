# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Operators who run one command, and from then on only obey summaries. They replace YOUR-NAME, and nothing else.

:class:`OnCall` tests the advice, so he pastes the **first** command. :class:`Paster` tests that a failover can be
finished at all, so he takes the first command that he has not yet run while the site was as it is now.
"""

from __future__ import annotations

import re
import shlex
import subprocess
import sys
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple, cast

from explore.judgement import wiped_recoveries
from explore.view import look
from guide_site import GuideSite
from manual_steps import POWER_SKILLS
from person import Person, Response, split_sentences
from playbook_site import ROOT, Played, Site

NAME = "Ada Example"
#: Seconds that an operator needs to read a summary
READING = 60.0
MOST_PASTES = 8
MOST_RUNS = 20
STATUS = "ansible-playbook -i inventory kmsops.fortanix_dsm.cluster_status"
NO_RECOVERY = "No recovery is possible"
#: Shorter sentences, such as "Then rerun.", may be repeated.
_SHORTEST_SENTENCE = 25
#: "It" is the backup in the previous sentence, so the same words about another backup state a different fact.
_ABOUT_THAT_BACKUP = re.compile(r"\. (\S+ (?:can|cannot|should|has) decrypt(?:ed)? it\b)")
_OPPOSITES = {"started": "powered off", "powered off": "started"}
_COMMAND_LINE = re.compile(r"\n {4}(\S.*)")
#: A command that says that a recovery may be wiped
_WIPING = re.compile(r"dsm_start_over=true|\.abort_recovery ")


class Stuck(Exception):
    """The advice does not help."""


class Pasted(NamedTuple):
    """A command, and what it did."""

    line: str
    played: Played


@dataclass
class Shift:
    """What an operator did. ``stuck``: why he gave up. ``wiped``: recoveries that were wiped unasked."""

    runs: list[Pasted] = field(default_factory=list)
    stuck: str = ""
    wiped: list[str] = field(default_factory=list)
    _told: list[str] = field(default_factory=list)

    @property
    def line(self) -> str:
        """Each command with its exit code and the codes of its errors, on one line."""
        return "; ".join(
            " ".join([line.partition("fortanix_dsm.")[2], "->", str(played.code), *played.data.codes("error")])
            for line, played in self.runs
        )

    @property
    def transcript(self) -> str:
        """Each command with its summary and its manual steps, and what went wrong."""
        return "\n".join([*self._told, *self.wiped, self.stuck]).strip()

    def run(self, site: Site, line: str) -> Played:
        is_ad_hoc = line.startswith("ansible ")
        played = _run_ad_hoc(site, line) if is_ad_hoc else site.paste(fill_in(line))
        site.wait(READING)
        self.runs.append(Pasted(fill_in(line), played))
        self._told += ["", f"$ {line}  # {played.code}", *(played.summary_lines or [played.output[-2000:]])]
        return played

    def read(self, person: Person, played: Played, accepts: Callable[[str], bool]) -> Response:
        """Perform a summary's manual steps, up to the first command that ``accepts`` agrees to."""
        response = person.follow(played.data, accepts)
        self._told += [f"(he has {action})" for action in response.done]
        return response


@dataclass
class OnCall:
    """Begins with a failed job or with the runbook. After a success without a command, he goes on with his list.

    ``lost``: the hosts that nobody can start or repair. ``faults``: what was wrong with summaries that helped.
    """

    site: GuideSite
    lost: frozenset[str] = frozenset()
    wants_failback: bool = False
    most_runs: int = MOST_RUNS
    shift: Shift = field(default_factory=Shift)
    faults: list[str] = field(default_factory=list)
    first_failure: str = ""
    _last_success: str = ""
    _by_hand: list[str] = field(default_factory=list)
    _advised: set[tuple[object, str]] = field(default_factory=set)

    def keep_jobs_green(self, jobs: Sequence[str]) -> None:
        """Run scheduled jobs. Nobody reads those that succeed. After the advice of a failed one, it runs again."""
        for job in jobs:
            while self._last_success != job:
                played = self.run(job)
                if played.code:
                    self.follow(job, played)

    def follow(self, line: str, played: Played, is_done: Callable[[], bool] = lambda: False) -> None:
        """Obey a summary and those that follow from it, until he is done, or a run succeeds and prints no command."""
        while played.code or not is_done():
            if NO_RECOVERY in played.summary:
                raise Stuck(NO_RECOVERY)
            response = self._read(played, line)
            if not response.command and not played.code:
                return
            if not response.command and not response.done:
                raise Stuck("the summary has no command, and asks for nothing that helps")
            # The runbook says: "If a command fails, do what its summary says and run it again."
            line = response.command or line
            self._note_advice(line)
            played = self.run(line)

    def follow_status(self, is_done: Callable[[], bool]) -> None:
        """Start from ``cluster_status`` after every run, as a new shift would, until ``is_done``.

        If the status only repeats itself, as after a preview or a refusal, the last run's summary says how to continue.
        """
        recommended = line = ""
        played: Played | None = None
        while not is_done():
            status = self.run(STATUS)
            if is_done():
                return
            response = self._read(status, STATUS)
            is_repeated = response.command == recommended and not response.done
            recommended = response.command
            if played and is_repeated:
                response = self._read(played, line)
                if response.done and not response.command:
                    response.command = line
            if not response.command and not response.done:
                raise Stuck("the summary has no command, and asks for nothing that helps")
            if response.command:
                line = response.command
                self._note_advice(line)
                played = self.run(line)

    def run(self, line: str) -> Played:
        if len(self.shift.runs) == self.most_runs:
            raise Stuck(f"he is not done after {self.most_runs} runs")
        played = self.shift.run(self.site, line)
        self._last_success = "" if played.code else line
        if played.code and not self.first_failure:
            self.first_failure = played.summary
        self.faults += [f"a summary says twice: {sentence}" for sentence in _find_repeated_sentences(played)]
        return played

    def _read(self, played: Played, line: str) -> Response:
        """Obey a command's summary. If its fix changes nothing and only repeats the command, take its override."""
        person = Person(self.site, self.lost, wants_failback=self.wants_failback)
        response = self.shift.read(person, played, lambda _command: True)
        if response.command == line and not response.done:
            response.command = next(iter(played.data.commands("override")), line)
        for action in response.done:
            verb, _blank, host = action.rpartition(" ")
            if f"{_OPPOSITES.get(verb)} {host}" in self._by_hand[-1:]:
                self.faults.append(f"the advice undoes the one before: {action}")
        self._by_hand += response.done
        return response

    def _note_advice(self, line: str) -> None:
        advice = (self._describe_state(), line)
        if advice in self._advised:
            raise Stuck(f"he gets the same advice for the same state again: {line}")
        self._advised.add(advice)

    def _describe_state(self) -> object:
        """Return a value that changes with the hosts, the backups in the store, and what he has done by hand."""
        world = self.site.world
        hosts = tuple((host.alive, host.isolated, host.cluster) for host in world.hosts.values())
        members = tuple(tuple(cluster.nodes.items()) for cluster in world.clusters.values())
        stored = tuple(sorted(self.site.top.glob("hosts/*/srv/*/*/backups/*")))
        logs = (log.read_text("utf-8") for log in self.site.top.glob("hosts/*/srv/*/*/ledger.jsonl"))
        verdicts = tuple(frozenset(re.findall(r'"(?:kind|verdict)": ?"(\w+)"', log)) for log in logs)
        return hosts, members, world.service, stored, verdicts, repr(self.site.groups), len(self._by_hand)


class Paster:
    """Fails over to ``host``. After a success that prints no command, he goes on with the summary before it.

    ``recoveries``: the clusters that earlier failovers created. ``meanwhile`` is called with each command before he
    runs it, for events during his shift.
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
        self._person = Person(cast("GuideSite", site), lost, wants_failover=True, skills=POWER_SKILLS)
        self._tried: set[tuple[object, str]] = set()
        self._shift = Shift()

    def work(self, options: str = "") -> Shift:
        """Begin with ``fail_over`` and these options, and go on until a run succeeds and clients are served."""
        shift = self._shift
        line = f"ansible-playbook -i {self._site.inventory} kmsops.fortanix_dsm.fail_over "
        line += options or f"-e dsm_confirm={self._host}"
        while len(shift.runs) < MOST_PASTES:
            has_succeeded = not self._run(line).code
            if has_succeeded and self._is_served():
                return shift
            line = self._next(shift.runs[-1])
            if not line and has_succeeded and len(shift.runs) > 1:
                line = self._next(shift.runs[-2], done=shift.runs[-1].line)
            if not line:
                shift.stuck = "the summary has no command that he has not tried, and no action that helps"
                return shift
        shift.stuck = f"he is not done after {MOST_PASTES} runs"
        return shift

    def _is_served(self) -> bool:
        return self._site.served_by() == self._site.cluster_on(self._host) != ""

    def _state(self) -> object:
        world = self._site.world
        return look(self._site).shape(), tuple(host.starts_in for host in world.hosts.values()), world.store_read_only

    def _run(self, line: str) -> Played:
        self._meanwhile(line)
        self._tried.add((self._state(), line))
        before = look(self._site)
        played = self._shift.run(self._site, line)
        after = look(self._site)
        wiped = wiped_recoveries(before, after, self._recoveries)
        if wiped and not _WIPING.search(line):
            self._shift.wiped.append(f"wiped the recovery on {', '.join(wiped)}, which nobody had asked for: {line}")
        if ".fail_over " in line:
            self._recoveries = self._recoveries.union(after.clusters.keys() - before.clusters.keys())
        return played

    def _next(self, last: Pasted, done: str = "") -> str:
        """Return the first new command of a summary other than ``done``, after the manual steps before it."""

        def is_new(command: str) -> bool:
            line = fill_in(command)
            is_playbook = line.startswith("ansible-playbook ")
            return is_playbook and line != done and (self._state(), line) not in self._tried

        response = self._shift.read(self._person, last.played, is_new)
        # The runbook says: "If a command fails, do what its summary says and run it again."
        if not response.command and response.done and last.played.code:
            return last.line
        return fill_in(response.command)


def fill_in(command: str) -> str:
    """Return a printed command with the operator's name."""
    return command.replace("YOUR-NAME", NAME)


def _run_ad_hoc(site: Site, line: str) -> Played:
    """Run a command of ``ansible``. None of them changes more than files."""
    site.prepare()
    argv = [sys.executable, str(ROOT / "simulator" / "site_adhoc.py"), *shlex.split(line)[1:]]
    done = subprocess.run(
        argv, cwd=site.top, env=site.environment(), input="", capture_output=True, text=True, check=False
    )
    return Played(done.returncode, done.stdout + done.stderr, [])


def _find_repeated_sentences(played: Played) -> list[str]:
    """Return what a summary prints twice. Its data may repeat more, because the layout merges entries."""
    commands = _COMMAND_LINE.findall("\n".join(played.summary_lines))
    prose = played._replace(output=_COMMAND_LINE.sub(".", played.output))
    sentences = []
    for label in ("Result", "Clients", "Data loss", "Backups", "Error", "Warning", "Next", "Override"):
        for entry in prose.entries(label):
            statements = _ABOUT_THAT_BACKUP.sub(r"; \1", entry.replace("Fix: ", ""))
            sentences += [sentence.strip(" .:") for sentence in split_sentences(statements)]
    counts = Counter([*commands, *(one for one in sentences if len(one) >= _SHORTEST_SENTENCE)])
    return [sentence for sentence, count in counts.items() if count > 1]
