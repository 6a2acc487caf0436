# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The types of the planner: a goal, the steps that lead there, the refusals against them, and the plan. Pure."""

from __future__ import annotations

import enum
import typing as t
from dataclasses import dataclass

from .._base.reasons import TYPED_LENGTH
from .facts.backup_requests import NEWEST, BackupChoice
from .goal_traits import GOAL_TRAITS, GoalKind, GoalTraits
from .messages.remedies import Remedy
from .site import NONE, UNKNOWN_CLUSTER, Cluster, Purpose, Site

#: What people risk who accept a reason
Risk = t.Literal["lost", "older", "time"]
DATA_LOSS: t.Final = "lost"
OLDER_DATA: t.Final = "older"  # clients do not have the newest data for a while
DELAY: t.Final = "time"

#: Reasons that only their printed token accepts, with its date. No old command and no job template has that.
ACCEPTED_BY_TOKEN = frozenset({"WAS_OPENED"})

#: The reasons that people accept with their name, by the variable that has the name
ACCEPTED_BY_NAME = {
    "dsm_accepted_by": ("IS_IT_OFF",),
    "dsm_fence_attested": ("IS_IT_OFF",),
    "dsm_attested_by": ("NOT_ATTESTED", "RETIRED_MEMBER", "CLIENTS_ELSEWHERE"),
}


class Goal(t.NamedTuple):
    """A state that a person wants, and what this run has done for it. ``goals/`` has a function for each kind."""

    kind: GoalKind
    host: str = ""
    peer: str = ""  # a host of the cluster that the host shall join
    hosts: tuple[str, ...] = ()  # the wanted members of production
    accept: frozenset[str] = NONE  # codes of refusals, or their tokens
    choice: BackupChoice = NEWEST
    rehearsal_ended: bool = False  # the keys were checked, or the run has failed, so that a rehearsal only cleans up
    keep_cluster: bool = False  # a rehearsal does not wipe the cluster on the host
    may_restore: bool = True  # otherwise an opening only redirects clients to a recovery that is there
    max_tries: int = 0  # backups that this run may try to restore, 0 if all
    inventory_is_outdated: bool = False  # a recovery has replaced the production that it lists
    broken_node: str = ""  # the member that the host replaces
    prepared_after: int = 0  # up to this number, backups do not count as a preparation
    start_over: bool = False  # a recovery on the host is given up, and another one begins
    accepted_by_person: bool = True  # dsm_accepted_by has a name
    wanted_size: int = 3  # members that a cluster needs to survive the loss of one
    only_if_served: bool = False  # no person has asked for this run, so a recovery without clients stays as it is
    asks_gate: bool = False  # check the gate now, so that nobody approves a redirection that it would refuse
    minimum_size: int = 0  # members that production must have besides a node that is being prepared
    dead_nodes: frozenset[str] = NONE  # they never come back, so that no step waits for them
    move_to: str = ""  # the value of dsm_move_to, empty on the way home
    redirect_clients: bool = True  # clients follow a production that moves
    may_leave: frozenset[str] | None = None  # hosts that a person allows to leave production, None if all may
    only_checks: bool = False  # the run carries out no step
    done: tuple[Step, ...] = ()  # by this run; some steps leave no trace that a run could observe
    last_backups: tuple[Step, ...] = ()  # those of them that have tried to take the last backup of a cluster
    wiped: frozenset[str] = NONE  # the clusters of which they have wiped a host

    @property
    def traits(self) -> GoalTraits:
        return GOAL_TRAITS[self.kind]

    @property
    def first_host(self) -> str:
        """The host that the goal is about, or the first of them."""
        return self.hosts[0] if self.hosts else self.host

    def accepts(self, code: str) -> bool:
        """Return whether people accept a reason with this code, whatever it is about.

        A goal may choose a step by that. Only :meth:`Refusal.is_accepted` lets a step pass.
        """
        return any(token.partition(":")[0] == code for token in self.accept)

    def accepts_for(self, code: str, cluster: str) -> bool:
        """Return whether people have named a cluster with this code. The bare code does not count."""
        return f"{code}:{cluster[:TYPED_LENGTH]}" in self.accept

    def last(self, kind: StepKind, since: tuple[StepKind, ...] = ()) -> Step | None:
        """Return the last step of a kind that this run has carried out, unless one of ``since`` came after it."""
        for step in reversed(self.done):
            if step.kind is kind:
                return step
            if step.kind in since:
                return None
        return None

    def did(self, kind: StepKind, since: tuple[StepKind, ...] = ()) -> bool:
        """Return whether this run has carried out a step of a kind, and none of ``since`` after it."""
        return self.last(kind, since) is not None


class ObservationScope(enum.Enum):
    """What a run asks again right before a step. The step only begins if the new plan agrees."""

    NOTHING = enum.auto()
    NODES = enum.auto()  # the hosts of its cluster and of production
    NODES_AND_CLIENTS = enum.auto()  # also their APIs, and where the service name leads


#: Yields the reasons against a step. The first sentence of its docstring says what must be true.
Rule = t.Callable[["Goal", "Step", Site], t.Iterator["Refusal"]]


@dataclass(frozen=True, eq=False, repr=False)
class StepKind:
    """All that the planner knows about a kind of step. No field has a default, so that none can be forgotten."""

    #: Its tasks are in ``roles/carry_out/tasks/steps/NAME.yml``.
    name: str
    #: What people read in a plan, with fields of :class:`Step` in braces
    summary: str
    #: What must be true before it
    rules: tuple[Rule, ...]
    #: Variables that must be set, and files that its host must have
    needs: tuple[str, ...]
    observe_before: ObservationScope
    #: Returns the site as it should be after the step, so that a plan can look ahead.
    effect: t.Callable[[Step, Site], Site]
    #: Whether the store has other backups afterwards, or another view of them, so that it is read again
    changes_backups: bool
    #: Returns what people are told if the step has ended, and the next plan begins with it again.
    no_progress: t.Callable[[Step, Site], Refusal]

    def __repr__(self) -> str:
        return self.name


class Step(t.NamedTuple):
    """One change. Each kind uses some of the fields."""

    kind: StepKind
    host: str = ""  # as the inventory calls it
    node: str = ""  # a member as Kubernetes calls it, which may be no host of the inventory
    cluster: str = ""  # as the plan saw it; a host is not wiped if it has another one by then
    backup: int | None = None  # its number
    nodes: frozenset[str] = NONE  # members that clients are led to, or that are repaired
    generation: int = 0
    purpose: Purpose | None = None
    source: str = ""  # the host from which a file is copied, or whose recovery is saved
    datacenter: str = ""
    copies: int = 0  # that the keyspaces shall name in that data centre
    after_backup: int = 0  # the last number in the store when the step begins

    @property
    def subject(self) -> str:
        """The host or the member that the step is about."""
        return self.host or self.node

    def summary(self, site: Site) -> str:
        """Return the step in a few words."""
        backup = site.find_numbered_backup(self.backup)
        readable = {
            "backup": (backup and backup.name) or self.backup or 0,
            "nodes": ", ".join(sorted(self.nodes)),
            "former": f"the restored cluster on {self.source}" if self.source else "the former production cluster",
        }
        return self.kind.summary.format(**{**self._asdict(), **readable})


class Refusal(t.NamedTuple):
    """A reason against a step."""

    code: str
    about: str  # a host, a cluster or a variable; the reason is accepted for this one only
    why: str
    remedy: Remedy
    risk: Risk | None = None  # None if nobody can accept the reason
    step: Step | None = None  # None if it speaks against the whole goal
    wipes: str = ""  # the cluster that this step would wipe
    seen: tuple[str, ...] = ()  # what else the question is about, such as the backup that clients would get
    lets_restore: bool = False  # it only keeps clients out, so that a run finishes the restore before it stops

    @property
    def is_hard(self) -> bool:
        """Whether it refuses whatever people accept."""
        return self.risk is None

    @property
    def token(self) -> str:
        """What people type to accept this reason. It names what they have seen, and covers nothing later."""
        return ":".join(self._list_token_parts())

    def _list_token_parts(self) -> list[str]:
        names = [self.about, *self.seen]
        if self.wipes not in ("", self.about):
            names.append("unknown" if self.wipes.startswith(UNKNOWN_CLUSTER) else self.wipes)
        return [self.code, *(name[:TYPED_LENGTH] for name in names)]

    def is_accepted(self, accept: frozenset[str]) -> bool:
        """Return whether people accepted this reason. If they leave out the end of its token, they accept more."""
        spellings = {self.token}
        if self.code not in ACCEPTED_BY_TOKEN:
            parts = self._list_token_parts()
            spellings |= {":".join(parts[:length]) for length in range(1, len(parts))}
            spellings.add(f"{self.code}:{self.about}")
        return not self.is_hard and not accept.isdisjoint(spellings)


class Plan(t.NamedTuple):
    """All steps to a goal. It may be carried out if there are no refusals."""

    steps: tuple[Step, ...]
    refusals: tuple[Refusal, ...] = ()
    notes: tuple[str, ...] = ()  # what people should know
    warning: str = ""  # what they should know first
    accepted: tuple[Refusal, ...] = ()  # by a person; the event log keeps them
    later: tuple[Step, ...] = ()  # the rest of a move, which people have not allowed yet
    restore_notes: tuple[str, ...] = ()  # those of the notes that say which backup is restored, and what is lost


def name_origin(recovery: Cluster, site: Site) -> str:
    """Return the data of a recovery as a token names it: by the number of its backup, or else by its cluster."""
    return site.find_origin_backup(recovery).name.partition("-")[0] or recovery.name


def join_names(names: t.Iterable[str]) -> str:
    """Return names as an option takes them: sorted, with commas."""
    return ",".join(sorted(names))
