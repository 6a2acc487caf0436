# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""An operator on call, who begins with a failed job or with the runbook, and obeys each summary.

Unlike :class:`explore.paster.Paster` he never looks for another command: he pastes the **first** one, and does by hand
what the words before it ask for. When a run that has succeeded prints none, he goes on with his list.
"""

from __future__ import annotations

import re
import shlex
import subprocess
import sys
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from explore.paster import READING, fill_in
from guide_site import GuideSite
from person import Person, Response
from playbook_site import ROOT, Played
from summary_reader import list_commands, read_instructions, split_sentences

MOST_RUNS = 20
STATUS = "ansible-playbook -i inventory kmsops.fortanix_dsm.cluster_status"
NO_RECOVERY = "No recovery is possible"
#: Shorter sentences, such as "Then rerun.", may be repeated.
_SHORTEST_SENTENCE = 25
#: "It" is the backup in the previous sentence, so the same words about another backup state a different fact.
_ABOUT_THAT_BACKUP = re.compile(r"\. (\S+ (?:can|cannot|should|has) decrypt(?:ed)? it\b)")
_OPPOSITES = {"started": "powered off", "powered off": "started"}


class Stuck(Exception):
    """The advice does not help."""


@dataclass
class OnCall:
    """``lost``: the hosts that nobody can start or repair. ``faults``: what was wrong with summaries that helped."""

    site: GuideSite
    lost: frozenset[str] = frozenset()
    wants_failback: bool = False
    most_runs: int = MOST_RUNS
    summaries: list[str] = field(default_factory=list)
    faults: list[str] = field(default_factory=list)
    transcript: list[str] = field(default_factory=list)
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
            response = self._read(played)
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
            response = self._read(status)
            is_repeated = response.command == recommended and not response.done
            recommended = response.command
            if played and is_repeated:
                response = self._read(played)
                if response.done and not response.command:
                    response.command = line
            if not response.command and not response.done:
                raise Stuck("the summary has no command, and asks for nothing that helps")
            if response.command:
                line = response.command
                self._note_advice(line)
                played = self.run(line)

    def run(self, line: str) -> Played:
        if len(self.summaries) == self.most_runs:
            raise Stuck(f"he is not done after {self.most_runs} runs")
        is_ad_hoc = line.startswith("ansible ")
        played = _run_ad_hoc(self.site, line) if is_ad_hoc else self.site.paste(fill_in(line))
        self.site.wait(READING)
        self._last_success = "" if played.code else line
        if played.code and not self.first_failure:
            self.first_failure = played.summary
        self.summaries.append(played.summary)
        self.transcript += ["", f"$ {line}  # {played.code}", *(played.summary_lines or [played.output[-2000:]])]
        self.faults += [f"a summary says twice: {sentence}" for sentence in _find_repeated_sentences(played)]
        return played

    def _read(self, played: Played) -> Response:
        """Perform a summary's manual steps, up to its first command."""
        person = Person(self.site, self.lost, wants_failback=self.wants_failback)
        response = person.follow("\n".join(played.summary_lines))
        done = response.done
        for action in done:
            verb, _blank, host = action.rpartition(" ")
            if f"{_OPPOSITES.get(verb)} {host}" in self._by_hand[-1:]:
                self.faults.append(f"the advice undoes the one before: {action}")
        self._by_hand += done
        self.transcript += [f"(he has {action})" for action in done]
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


def _run_ad_hoc(site: GuideSite, line: str) -> Played:
    """Run a command of ``ansible``. None of them changes more than files."""
    site.prepare()
    argv = [sys.executable, str(ROOT / "simulator" / "site_adhoc.py"), *shlex.split(line)[1:]]
    done = subprocess.run(
        argv, cwd=site.top, env=site.environment(), input="", capture_output=True, text=True, check=False
    )
    return Played(done.returncode, done.stdout + done.stderr, [])


def _find_repeated_sentences(played: Played) -> list[str]:
    summary = "\n".join(played.summary_lines)
    sentences = []
    for instruction in read_instructions(summary):
        for passage in instruction.passages:
            sentences += [sentence.strip(" .:") for sentence in split_sentences(passage.words)]
    for label in ("Result", "Clients", "Data loss", "Backups", "Error", "Warning"):
        for entry in played.entries(label):
            statements = _ABOUT_THAT_BACKUP.sub(r"; \1", entry.partition("Fix: ")[0])
            sentences += [sentence.strip(" .:") for sentence in split_sentences(statements)]
    counts = Counter([*list_commands(summary), *(one for one in sentences if len(one) >= _SHORTEST_SENTENCE)])
    return [sentence for sentence, count in counts.items() if count > 1]
