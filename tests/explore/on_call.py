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

import person
from explore.paster import NAME, READING
from guide_site import GuideSite
from playbook_site import ROOT, Played

MOST_RUNS = 20
NO_RECOVERY = "No recovery is possible"
_COMMAND = ("    ansible-playbook ", "    ansible -i ")
#: Shorter sentences, such as "What to do:", may be repeated.
_SHORTEST_SENTENCE = 25
_OPPOSITES = {"started": "switched off", "switched off": "started"}


class Stuck(Exception):
    """The advice does not help."""


@dataclass
class OnCall:
    """``lost``: the hosts that nobody can start or repair. ``faults``: what was wrong with summaries that helped."""

    site: GuideSite
    lost: frozenset[str] = frozenset()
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
            words, command = _find_first_command(played)
            asks_for_something = played.code or command or "Next: " in words
            done = self._do_by_hand(words) if asks_for_something else []
            if not command and not played.code:
                return
            if not command and not done:
                raise Stuck("the summary has no command, and asks for nothing that helps")
            # The runbook says: "If a command fails, do what its summary says and run it again."
            line = command or line
            self._note_advice(line)
            played = self.run(line)

    def run(self, line: str) -> Played:
        if len(self.summaries) == MOST_RUNS:
            raise Stuck(f"he is not done after {MOST_RUNS} runs")
        is_ad_hoc = line.startswith("ansible ")
        played = _run_ad_hoc(self.site, line) if is_ad_hoc else self.site.paste(line.replace("YOUR-NAME", NAME))
        self.site.wait(READING)
        self._last_success = "" if played.code else line
        if played.code and not self.first_failure:
            self.first_failure = played.summary
        self.summaries.append(played.summary)
        self.transcript += ["", f"$ {line}  # {played.code}", *(played.summary_lines or [played.output[-2000:]])]
        self.faults += [f"a summary says twice: {sentence}" for sentence in _find_repeated_sentences(played)]
        return played

    def _do_by_hand(self, words: str) -> list[str]:
        done = person.do_as_asked(self.site, words, self.lost)
        for action in done:
            verb, _blank, host = action.rpartition(" ")
            if f"{_OPPOSITES.get(verb)} {host}" in self._by_hand[-1:]:
                self.faults.append(f"the advice undoes the one before: {action}")
        self._by_hand += done
        self.transcript += [f"(he has {action})" for action in done]
        return done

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


def _find_first_command(played: Played) -> tuple[str, str]:
    """Return the words before the first command of a summary, and that command. Without one, return all words."""
    lines = played.summary_lines
    first = next((number for number, line in enumerate(lines) if line.startswith(_COMMAND)), None)
    if first is None:
        return " ".join(lines), ""
    words = " ".join(lines[:first])
    # An alarm has its command before the cause.
    reads_on = re.search("Repair what has failed|Do what is needed", " ".join(words.split()))
    return " ".join(lines) if reads_on else words, lines[first].strip()


def _find_repeated_sentences(played: Played) -> list[str]:
    commands = [line.strip() for line in played.summary_lines if line.startswith(_COMMAND)]
    words = " ".join("." if line.startswith(_COMMAND) else line.strip() for line in played.summary_lines)
    sentences = [part.strip(" .:-") for part in re.split(r"\.(?: |$)|What to do: ", words)]
    counts = Counter([*commands, *(part for part in sentences if len(part) >= _SHORTEST_SENTENCE)])
    return [sentence for sentence, count in counts.items() if count > 1]
