# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Searches for stories that end badly.

The search begins with stories from the documentation. Then it returns to one of the known moments, lets up to three
events happen, and runs one command. It prefers commands that changed something, and moments that were tried
rarely, are close to a documented story, or have several living clusters. The same seed makes the same choices.
"""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Callable, Sequence

from explore.steps import COMMANDS, EVENTS, Step
from explore.story import GO_ON, Moment, Teller, Told, codes

#: Stories that every search begins with. Add the story of a fixed finding here, so that each search repeats it.
MANUAL = (
    "prepare dr1; prepare dr2; write; production lost; open dr1; write; backup of dr1; ship; production back",
    "prepare dr1; prepare dr2; write; production lost; fail_over dr1; expand; production back; abort dr1",
    "prepare dr1; dc2-n1 dies; replace dc2-n1 spare1",
    # An operator who only pastes
    f"prepare dr1; write; backup of dc1-n1; production lost; {GO_ON}",
    f"prepare dr1; write; fail_over dr1; backup of dc1-n1; production lost; {GO_ON}",
    f"prepare dr1; write; fail_over dr1; production lost; store1 dies; {GO_ON}",
    f"prepare dr1; production lost; spare1 dies; {GO_ON}",
    # Other ways of delivery
    f"delivery to the store; prepare dr1; write; backup of dc1-n1; production lost; {GO_ON}",
    f"landing survives; prepare dr1; write; backup of dc1-n1; production lost; {GO_ON}",
    f"clock of landing behind; prepare dr1; write; backup of dc1-n1; ship; production lost; {GO_ON}",
    "shared directory; prepare dr1; production lost; open dr1; write; backup of dr1; production back; backup of dc1-n1",
    # Regression tests for lost data
    "prepare dr1; controller cut off; open dr1",
    "prepare dr1; prepare dr2; production lost; open dr1; write; open dr2",
    "write; prepare dr1; production lost; open dr1; write; backup of dr1; production back; ship; ship now; prune",
)
#: Probabilities that a run is interrupted, and that the reasons of a refusal are accepted if possible.
CUT, ACCEPT = 0.2, 0.5
EVENTS_AT_ONCE = 3
#: Modules that change something. A run is interrupted before one of them.
CHANGING = (
    "backup_config", "backup_run", "backup_ship", "canary", "cluster_create", "cluster_join", "cluster_remove",
    "cluster_reset", "isolate", "lead", "ledger", "restore", "unisolate",
)  # fmt: skip

Report = Callable[[Told, str], None]


class Search:
    """Searches at one site. ``report`` is called for each step, with its story."""

    def __init__(self, teller: Teller, seed: int, report: Report) -> None:
        self._teller, self._random, self._report = teller, random.Random(seed), report
        self._moments: dict[tuple[object, ...], Moment] = {}
        #: number of steps between a moment and the nearest story from the documentation
        self._away: dict[tuple[object, ...], int] = {}
        self._tried: Counter[tuple[object, ...]] = Counter()
        self._done: set[tuple[tuple[object, ...], str]] = set()
        #: how often a command ran, and how often it changed something
        self._typed: Counter[str] = Counter()
        self._changed: Counter[str] = Counter()
        #: command -> modules that it ran, with their hosts
        self._ran: dict[str, set[str]] = {}

    @property
    def known(self) -> int:
        """The number of different known moments."""
        return len(self._moments)

    def run(self, going: Callable[[], bool], stories: Sequence[str]) -> None:
        """Play the stories, and then search while ``going`` returns True."""
        told: dict[str, Moment] = {}
        for story in stories:
            moment = self._teller.beginning
            self._know(moment, 0)
            for text in story.split("; "):
                line = f"{moment.line}; {text}"
                if line not in told and going():
                    told[line] = self._tell(moment, text, -1) or moment
                moment = told.get(line, moment)
        while going():
            self._explore()

    def _explore(self) -> None:
        shapes = list(self._moments)
        weights = [_stakes(self._moments[one]) * 0.6 ** self._away[one] / (1 + self._tried[one]) for one in shapes]
        shape = self._random.choices(shapes, weights)[0]
        self._tried[shape] += 1
        moment, away = self._moments[shape], self._away[shape]
        for _number in range(self._random.randrange(EVENTS_AT_ONCE + 1)):
            moment = self._tell(moment, self._random.choice(list(EVENTS)), away) or moment
        choices = [text for text in self._choices(moment) if (moment.view.shape(), text) not in self._done]
        if choices:
            text = self._random.choices(choices, [self._interest(text) for text in choices])[0]
            self._done.add((moment.view.shape(), text))
            self._tell(moment, self._cut(text), away)

    def _choices(self, moment: Moment) -> list[str]:
        """Return the commands that a person might run now."""
        found = [name for name, command in COMMANDS.items() if command.sensible(moment.view)]
        last = moment.last
        if not moment.view.served.works or (last is not None and last.code):
            found.append(GO_ON)
        return found

    def _interest(self, text: str) -> float:
        return (1 + self._changed[text]) / (2 + self._typed[text]) + 1 / (1 + self._typed[text])

    def _cut(self, text: str) -> str:
        places = sorted(self._ran.get(text, ()))
        if places and self._random.random() < CUT:
            return f"{text} cut at {self._random.choice(places)}"
        return text

    def _know(self, moment: Moment, away: int) -> None:
        """Remember a moment, with the shortest story that leads to it."""
        shape = moment.view.shape()
        if shape not in self._moments or len(moment.steps) < len(self._moments[shape].steps):
            self._moments[shape] = moment
        self._away[shape] = min(away, self._away.get(shape, away))

    def _tell(self, moment: Moment, text: str, away: int) -> Moment | None:
        """Play a step, record its result, and return the moment after it. ``away``: distance of the moment before."""
        told = self._teller.tell(moment, text)
        self._report(told, "; ".join((*moment.steps, text)))
        if told.moment is None or text == GO_ON:
            return told.moment
        self._know(told.moment, away + 1)
        if told.played is not None:
            name = Step.read(text).name
            self._typed[name] += 1
            self._changed[name] += told.moment.view.shape() != moment.view.shape()
            ran = {
                f"{call.module}@{call.host}" for call in told.played.calls if call.module in CHANGING and not call.check
            }
            self._ran.setdefault(name, set()).update(ran)
            soft = codes(told.played, soft=True)
            if soft and text == name and self._random.random() < ACCEPT:
                self._tell(moment, f"{text} accepting {','.join(soft)}", away)
        return told.moment


def _stakes(moment: Moment) -> int:
    """Rate how confusing a moment is: living clusters, and an inventory that names other nodes than clients use."""
    view = moment.view
    living = sum(bool(one.living) for one in view.clusters.values())
    return 1 + living + (set(view.served.nodes) != set(view.groups["dsm_nodes"]))
