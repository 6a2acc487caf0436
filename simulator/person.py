# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The simulated operator, who follows a summary's instructions and does nothing else.

The operator knows only what a summary cannot know, such as which hosts are lost, and uses it to choose alternatives.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from guide_site import GuideSite
from manual_steps import ALL_SKILLS, START_HOSTS, Asked, Skills, list_hosts
from playbook_site import NODES
from summary_data import Clause, Summary, Way

#: The beginning of a last resort whose condition exists only as words
_LAST_RESORT = re.compile(r"(?:^|[.:] )[Oo]nly if ")
#: The operator does not know when the disaster happened, so a command that asks for a time is of no use.
_TIME_PLACEHOLDER = "YYYY-MM-DD"
_PROHIBITION = re.compile(r"(?i)(^|, )do not ")


@dataclass
class Response:
    """The manual steps that changed something, and the command to run next, which is empty if there is none."""

    done: list[str] = field(default_factory=list)
    command: str = ""


@dataclass
class Person:
    """An operator on a simulated site."""

    site: GuideSite
    #: Hosts that cannot be started or repaired
    lost: frozenset[str] = frozenset()
    #: Whether the operator has decided to fail over, even if production is running
    wants_failover: bool = False
    #: Whether the operator has decided to undo a failover
    is_false_alarm: bool = False
    wants_failback: bool = False
    skills: Skills = ALL_SKILLS

    def follow(self, summary: Summary, accepts: Callable[[str], bool] = lambda _command: True) -> Response:
        """Follow the next steps up to the first command that ``accepts`` agrees to.

        If there is none, go on with the overrides, and then with the fixes of the warnings.
        """
        response = Response()
        cause = " ".join(f"{error.subject} {error.text}" for error in summary.select("error"))
        steps = [way for step in summary.select("next") for way in step.ways or [Way((Clause(step.text),))]]
        self._follow_ways([*steps, *summary.ways("override")], cause, accepts, response)
        for warning in summary.select("warning"):
            if not response.command:
                self._follow_ways(warning.ways, f"{warning.subject} {warning.text}", accepts, response)
        return response

    def perform(self, clause: Clause, cause: str = "") -> list[str]:
        """Do a manual step, or else what the words of a clause ask for, and return the changes."""
        if action := self.skills.steps.get(clause.action):
            hosts = " ".join(clause.hosts or NODES)
            return list(action(self.site, Asked(hosts, lost=self.lost, detail=clause.detail)))
        words = " ".join([_drop_prohibitions(clause.text), *clause.shell])
        done: list[str] = []
        for request in self.skills.requests:
            # "Start the move" is not about the hosts in the cause.
            subject = "" if request is START_HOSTS else " ".join(clause.hosts) or cause
            for found in re.finditer(request.words, words, re.IGNORECASE):
                done += request.action(self.site, Asked(found[0], subject, self.lost))
        return done

    def may_return(self, hosts: Sequence[str]) -> bool:
        return not hosts or not self.lost.issuperset(hosts)

    def is_used(self, hosts: Sequence[str]) -> bool:
        return any(self.site.cluster_on(name) == self.site.world.service for name in hosts)

    def keeps(self, hosts: Sequence[str]) -> bool:
        """Return whether the operator prefers the cluster on these hosts to the other cluster."""
        if self.wants_failover:
            return set(hosts).isdisjoint(NODES)
        if self.is_false_alarm:
            return not set(hosts).isdisjoint(NODES)
        return self.is_used(hosts)

    def _follow_ways(self, ways: Sequence[Way], cause: str, accepts: Callable[[str], bool], response: Response) -> None:
        has_chosen = is_blocked = has_passed_a_command = False
        for way in ways:
            continues_blocked_way = is_blocked and way.clauses[0].text.startswith("Then ")
            is_declined = has_chosen if way.when == "OTHERWISE" else not self._agrees(way)
            if is_declined or continues_blocked_way:
                continue
            done_before = len(response.done)
            for whole in way.clauses:
                clause = whole if way.when or has_passed_a_command else _drop_last_resort(whole)
                if is_blocked := self._is_impossible(clause):
                    break
                response.done += self.perform(clause, cause)
                is_usable = clause.command and _TIME_PLACEHOLDER not in clause.command
                if is_usable and accepts(clause.command):
                    response.command = clause.command
                    return
            has_chosen = bool(way.when) and len(response.done) > done_before
            has_passed_a_command = has_passed_a_command or is_blocked or bool(clause.command)

    def _agrees(self, way: Way) -> bool:
        """Return whether a way's condition holds. A condition without hosts refers to those of the first step."""
        hosts = list_hosts(self.site, " ".join(way.hosts or way.clauses[0].hosts))
        return not way.when or CONDITIONS[way.when](self, hosts)

    def _is_impossible(self, clause: Clause) -> bool:
        """Return whether a clause asks to start hosts that are all lost."""
        if clause.action in ("START", "START_APART"):
            starts = list(clause.hosts or NODES)
        else:
            starts = [one[0] for one in re.finditer(START_HOSTS.words, _drop_prohibitions(clause.text), re.IGNORECASE)]
        return not self.may_return(list_hosts(self.site, " ".join(starts)))


def split_sentences(words: str) -> list[str]:
    return re.split(r"(?<=\.) +", words)


def _drop_prohibitions(words: str) -> str:
    return " ".join(sentence for sentence in split_sentences(words) if not _PROHIBITION.search(sentence))


def _drop_last_resort(clause: Clause) -> Clause:
    usual, *last_resort = _LAST_RESORT.split(clause.text)
    return Clause(usual) if last_resort and not clause.action else clause


#: How the operator judges each condition, given its hosts
CONDITIONS: dict[str, Callable[[Person, list[str]], bool]] = {
    "MAY_RETURN": Person.may_return,
    "NO_FAILOVER": lambda person, hosts: person.site.world.service == person.site.production or person.is_used(hosts),
    "FAILOVER_CANCELLED": lambda person, _hosts: not person.wants_failover and person.may_return(list(NODES)),
    "STAYS_DOWN": lambda person, hosts: person.wants_failover or not person.may_return(hosts or list(NODES)),
    "BEYOND_REPAIR": lambda person, hosts: not person.may_return(hosts),
    "NO_RUN_ACTIVE": lambda _person, _hosts: True,
    "CLIENTS_USE": Person.is_used,
    "KEEP_CLUSTER": Person.keeps,
    "USED_AND_KEPT": lambda person, hosts: person.is_used(hosts) and person.keeps(hosts),
    "UNUSED": lambda person, hosts: not person.keeps(hosts),
    "UNUSABLE": lambda person, _hosts: person.wants_failover,
    "WANTS_EARLIER_DATA": lambda person, _hosts: person.wants_failover,
    "WANTS_FAILBACK": lambda person, hosts: person.wants_failback and person.lost.isdisjoint(hosts),
    "NOT_TESTED": lambda _person, _hosts: False,
    "RESTORED_MANUALLY": lambda _person, _hosts: False,
    "RESTORED_AND_STAYS_DOWN": lambda _person, _hosts: False,
    "DATA_DAMAGED": lambda _person, _hosts: False,
}
