# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""What people want, the steps that lead there, and the reasons against them. Pure."""

from __future__ import annotations

import typing as t

from .site import NONE, Backup

#: Higher than any number of a backup.
ANY = 1 << 30
#: Characters of the fingerprint of a cluster that people have to type
SHORT = 32
#: What people can lose who accept a reason: data, the newest data for a while, or time. Other reasons always refuse.
LOST, OLDER, TIME = "lost", "older", "time"

#: What people accept with their name, by variable
BY_NAME = {
    "dsm_accepted_by": ("IS_IT_OFF",),
    "dsm_fence_attested": ("IS_IT_OFF",),
    "dsm_attested_by": ("NOT_ATTESTED", "RETIRED_MEMBER", "CLIENTS_ELSEWHERE"),
}


class Wish(t.NamedTuple):
    """Which backups may be restored. By default, any."""

    before: int = ANY  # backups from this number on have corrupted data
    until: str = ""  # the time in UTC that people gave for that
    only: str = ""  # the content of the backup that people named, or its ID if the store lacks it
    tried: frozenset[int] = frozenset()  # backups that this run has begun to restore

    @property
    def is_given(self) -> bool:
        """Whether people asked for anything but the newest backup."""
        return self.before < ANY or bool(self.until or self.only)

    def allows(self, backup: Backup) -> bool:
        """Whether a backup is what people asked for."""
        return backup.content == self.only if self.only else backup.number < self.before


NEWEST = Wish()


class Goal(t.NamedTuple):
    """A state that a person wants. :data:`goals.GOALS` has one function for each."""

    do: str
    host: str = ""
    peer: str = ""  # a host of the cluster that the host shall join
    hosts: tuple[str, ...] = ()  # the wanted members of production
    accept: frozenset[str] = NONE  # codes of refusals, or their tokens
    before: int = ANY  # this and the next two: see :class:`Wish`
    until: str = ""
    only: str = ""
    proved: bool = False  # this run has proved a backup, so that a rehearsal is over
    keep: bool = False  # a rehearsal does not wipe its cluster, and an opening restores none
    tries: int = 0  # backups that this run may try to restore, 0 if all
    replaced: bool = False  # people say that production is a recovery already, which their inventory lacks
    broken: str = ""  # the member that the host replaces
    since: int = 0  # up to this number, backups do not count as a preparation
    over: bool = False  # a recovery on the host is given up and started over
    named: bool = True  # a person stands for the decision with a name
    size: int = 3  # members that a cluster needs to survive the loss of one
    minimum_size: int = 0  # members that production must have besides a node that is being prepared
    lost: frozenset[str] = NONE  # nodes that never come back, so that no step waits for them
    opens: bool = True  # clients follow a production that moves
    leaving: frozenset[str] | None = None  # hosts that a person allows to leave production, None if all may
    done: tuple[Step, ...] = ()  # by this run; some steps leave no trace that a run could observe

    @property
    def wish(self) -> Wish:
        """The backups that this run may restore."""
        tried = frozenset(int(one.what) for one in self.done if one.do == "restore")
        return Wish(self.before, self.until, self.only, tried)

    @property
    def first(self) -> str:
        """The host that the goal is about, or the first of them."""
        return self.hosts[0] if self.hosts else self.host

    def accepts(self, code: str) -> bool:
        """Whether people accept a reason with this code, whatever it is about."""
        return any(one.partition(":")[0] == code for one in self.accept)

    def did(self, do: str, *since: str) -> bool:
        """Whether this run has carried out a kind of step, and none of the other kinds after it."""
        return next((one.do == do for one in reversed(self.done) if one.do in (do, *since)), False)

    def last(self, do: str) -> Step:
        """Return the last step of a kind, which this run has carried out."""
        return next(one for one in reversed(self.done) if one.do == do)


class Step(t.NamedTuple):
    """One change.

    Somebody else may have been faster. So a host is only reset if it still has the cluster ``what``, and only isolated
    while it has none.
    """

    do: str
    on: str = ""  # a host, the node that leaves a cluster, or the members that are repaired
    what: str | int = ""  # a cluster, the number of a backup or of a generation, nodes, or a data centre
    copies: int = 0  # that the keyspaces shall name in that data centre


class Way(t.NamedTuple):
    """How people go on after a refusal: with one of our goals, or with something that only they can do."""

    do: str
    on: str = ""
    what: str = ""


class Refusal(t.NamedTuple):
    """A reason against a step."""

    code: str
    about: str  # a host, a cluster or a variable; the reason is accepted for this one only
    why: str
    way: Way
    harm: str = ""  # what people risk who accept it, "" if nobody can
    step: Step | None = None

    @property
    def token(self) -> str:
        """What people type to accept this reason for the one that it is about, with the beginning of long names."""
        return f"{self.code}:{self.about[:SHORT]}"

    def is_accepted(self, accept: frozenset[str]) -> bool:
        """Whether people accepted this reason, or all with its code."""
        return bool(self.harm) and not accept.isdisjoint((self.token, f"{self.code}:{self.about}", self.code))


class Plan(t.NamedTuple):
    """All steps to a goal. It may be carried out if there are no refusals."""

    steps: tuple[Step, ...]
    refusals: tuple[Refusal, ...] = ()
    notes: tuple[str, ...] = ()  # what people should know
    warning: str = ""  # what they should know first
    accepted: tuple[Refusal, ...] = ()  # by a person; the event log keeps them
    later: tuple[Step, ...] = ()  # the rest of a move, which people have not allowed yet
