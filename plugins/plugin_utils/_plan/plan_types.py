# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The planner's types: goals, steps, refusals and plans. No side effects."""

from __future__ import annotations

import enum
import typing as t
from dataclasses import KW_ONLY, dataclass, replace

from ...module_utils._base.problems import Fix, Problem, Risk
from ...module_utils._base.reasons import TYPED_LENGTH
from .._common.summary_fields import Entry
from .frozen_record import FrozenRecord
from .goal_traits import GOAL_TRAITS, GoalKind, GoalTraits
from .site import NONE, UNKNOWN_CLUSTER, Backup, Cluster, Purpose, Site

#: Refusals that can be overridden only with the full dated token, which old commands and job templates cannot contain
ACCEPTED_BY_TOKEN = frozenset({"WAS_OPENED"})

#: Refusals that are questions. Their fix offers each answer, so the code is not offered as an override.
QUESTIONS = frozenset({"HALF_DONE"})

#: Refusals that an operator overrides by giving a name, keyed by the variable that holds the name
ACCEPTED_BY_NAME = {
    "dsm_accepted_by": ("IS_IT_OFF",),
    "dsm_fence_attested": ("IS_IT_OFF",),
    "dsm_attested_by": ("NOT_ATTESTED", "RETIRED_MEMBER", "CLIENTS_ELSEWHERE"),
}


class BackupChoice(t.NamedTuple):
    """The backups that a run may restore. By default, all backups are allowed."""

    too_late: frozenset[int] = frozenset()  # backups that may contain corrupt data
    before_time: str = ""  # the last good time that the operator specified, in UTC
    content: str = ""  # the checksum of the backup chosen by ID, or that ID if it is not in the store
    tried: frozenset[int] = frozenset()  # backups that this run has tried, or knows to have failed

    @property
    def is_given(self) -> bool:
        """Whether the operator requested anything other than the newest backup."""
        return bool(self.too_late or self.before_time or self.content)

    def allows(self, backup: Backup) -> bool:
        """Return whether a backup matches the operator's request."""
        if self.content:
            return backup.content == self.content
        # A final backup that the plan has yet to take has no ID, and will be later than the requested time.
        is_only_planned = backup.is_last and not backup.name
        if self.before_time and is_only_planned:
            return False
        return backup.number not in self.too_late


NEWEST = BackupChoice()


@dataclass(frozen=True)
class Goal(FrozenRecord):
    """The state that an operator wants, and this run's progress towards it. ``goals/`` has one function per kind."""

    kind: GoalKind
    host: str = ""
    _keyword_only: KW_ONLY
    peer: str = ""  # a host in the cluster that ``host`` should join
    hosts: tuple[str, ...] = ()  # the target members of production
    accept: frozenset[str] = NONE  # overridden refusal codes or tokens
    choice: BackupChoice = NEWEST
    ignored_backup: str | None = None  # the inventory's dsm_backup_id, if a failover's command does not choose a backup
    spares: tuple[str, ...] = ()  # the hosts that join a rehearsal's cluster, in order
    may_clean: tuple[str, ...] = ()  # hosts that do not join, but from which earlier rehearsals may be removed
    rehearsal_ended: bool = False  # everything was tried or the run failed, so a rehearsal only cleans up
    keep_cluster: bool = False  # a rehearsal leaves its cluster on the host
    may_restore: bool = True  # if false, ``open`` only redirects clients to an existing restored cluster
    max_tries: int = 0  # the number of backups that this run may try to restore; 0 means no limit
    inventory_is_outdated: bool = False  # a restored cluster has replaced the inventory's production cluster
    broken_node: str = ""  # the member that the host replaces
    prepared_after: int = 0  # backups up to this number do not count as a preparation
    start_over: bool = False  # abandon the recovery on the host and start a new one
    accepted_by_person: bool = True  # dsm_accepted_by is set
    approver_is_ignored: bool = False  # only the inventory sets dsm_accepted_by
    wanted_size: int = 3  # the number of members that a cluster needs to survive the loss of one
    only_if_served: bool = False  # the run is automatic, so it changes nothing unless clients have arrived
    asks_gate: bool = False  # check the gate now, so that no operator approves a redirection that it would refuse
    minimum_size: int = 0  # the number of members that production must have, excluding a node being prepared
    dead_nodes: frozenset[str] = NONE  # nodes that will never return, so steps do not wait for them
    move_to: str = ""  # the value of dsm_move_to; empty for a failback
    redirect_clients: bool = True  # clients are redirected when production moves
    may_leave: frozenset[str] | None = None  # hosts that are allowed to leave production; None means all
    only_checks: bool = False  # the run does not execute any steps
    done: tuple[Step, ...] = ()  # steps completed by this run; some leave no observable trace
    last_backups: tuple[Step, ...] = ()  # completed steps that attempted a cluster's last backup
    wiped: frozenset[str] = NONE  # clusters in which this run has wiped a host
    recovery: str = ""  # the recovery that was on the host when this run planned its last step

    @property
    def traits(self) -> GoalTraits:
        return GOAL_TRAITS[self.kind]

    @property
    def first_host(self) -> str:
        """The goal's host, or the first of its hosts."""
        return self.hosts[0] if self.hosts else self.host

    @property
    def has_restored(self) -> bool:
        """Whether this run has carried out a restore, successful or not, since its last wipe."""
        kinds = [step.kind.name for step in self.done if step.kind.name in ("restore", "reset")]
        return kinds[-1:] == ["restore"]

    def accepts(self, code: str) -> bool:
        """Return whether the operator overrides a refusal with this code, for any subject.

        A goal may use this to choose a step, but only :meth:`Refusal.is_accepted` allows the step to run.
        """
        return any(token.partition(":")[0] == code for token in self.accept)

    def accepts_for(self, code: str, cluster: str) -> bool:
        """Return whether the operator overrides this code for a specific cluster. The bare code does not count."""
        return f"{code}:{cluster[:TYPED_LENGTH]}" in self.accept

    def last(self, kind: StepKind, since: tuple[StepKind, ...] = ()) -> Step | None:
        """Return this run's last completed step of type ``kind``, or None if a step listed in ``since`` came
        after it.
        """
        for step in reversed(self.done):
            if step.kind is kind:
                return step
            if step.kind in since:
                return None
        return None

    def did(self, kind: StepKind, since: tuple[StepKind, ...] = ()) -> bool:
        """Return whether this run has completed a step of type ``kind`` that was not followed by a step listed in
        ``since``.
        """
        return self.last(kind, since) is not None


class ObservationScope(enum.Enum):
    """What a run queries again just before a step. The step starts only if the new plan still calls for it."""

    NOTHING = enum.auto()
    NODES = enum.auto()  # the hosts of the step's cluster and of production
    NODES_AND_CLIENTS = enum.auto()  # also their APIs and the addresses behind the service name


#: Yields the refusals for a step. The first sentence of its docstring states what must be true.
Rule = t.Callable[["Goal", "Step", Site], t.Iterator["Refusal"]]


@dataclass(frozen=True, eq=False, repr=False)
class StepKind:
    """The planner's description of a kind of step. The fields have no defaults, so that every kind must set them."""

    #: The step's tasks are in ``roles/carry_out/tasks/steps/NAME.yml``.
    name: str
    #: The title that operators see in a plan, with :class:`Step` fields in braces
    summary: str
    #: The preconditions for the step
    rules: tuple[Rule, ...]
    #: Variables that must be set, and files that must exist on the step's host
    needs: tuple[str, ...]
    observe_before: ObservationScope
    #: Returns the expected state of the site after the step, so that a plan can look ahead.
    effect: t.Callable[[Step, Site], Site]
    #: Whether the step changes the stored backups or their status, so that the store must be read again
    changes_backups: bool
    #: Returns the refusal to report if the step has finished but the next plan starts with it again.
    no_progress: t.Callable[[Step, Site], Refusal]

    def __repr__(self) -> str:
        return self.name


class Step(t.NamedTuple):
    """A single change. Each kind of step uses only some of the fields."""

    kind: StepKind
    host: str = ""  # the inventory name
    node: str = ""  # a member's Kubernetes name; the member may not be in the inventory
    cluster: str = ""  # the cluster at planning time; a host is not wiped if its cluster has changed since
    backup: int | None = None  # the backup number
    nodes: frozenset[str] = NONE  # the members that clients are redirected to, or that are repaired
    generation: int = 0
    purpose: Purpose | None = None
    source: str = ""  # the host from which a file is copied, or whose restored cluster is backed up
    datacenter: str = ""
    copies: int = 0  # the replica count to set for that data centre
    after_backup: int = 0  # the highest backup number in the store when the step starts

    @property
    def subject(self) -> str:
        """The host or member that the step applies to."""
        return self.host or self.node

    def summary(self, site: Site) -> str:
        """Return the step's title."""
        backup = site.find_numbered_backup(self.backup)
        readable = {
            "backup": (backup and backup.name) or self.backup or 0,
            "nodes": ", ".join(sorted(self.nodes)),
            "former": f"the restored cluster on {self.source}" if self.source else "the former production cluster",
        }
        return self.kind.summary.format(**{**self._asdict(), **readable})


@dataclass(frozen=True, init=False)
class Refusal(Problem):
    """A reason why a step must not run. An override applies only to its subject: a host, cluster or variable."""

    step: Step | None = None  # None if the refusal applies to the whole goal
    wipes: str = ""  # the cluster that this step would wipe
    seen: tuple[str, ...] = ()  # other facts that the override covers, such as the backup that clients would get
    lets_restore: bool = False  # the refusal only keeps clients out, so the run finishes the restore before stopping

    def __init__(self, code: str, subject: str, message: str, ways: Fix, risk: Risk | None = None, **fields: t.Any):
        super().__init__(code, message, ways, subject=subject, risk=risk)
        vars(self).update(fields)

    def as_dict(self) -> dict[str, t.Any]:
        """Return the refusal as plain data, in which ``harm`` is the risk of any kind of override.

        If its ways ask for a name or an answer, it is marked as hard so that its code is not offered as well.
        """
        asks_for_name = any(self.code in codes for codes in ACCEPTED_BY_NAME.values())
        shown = replace(self, risk=None) if asks_for_name or self.code in QUESTIONS else self
        return {**Problem.as_dict(shown), "harm": self.risk or ""}

    @property
    def token(self) -> str:
        """The text that an operator types to override this refusal. It covers only the situation that was reported."""
        return ":".join(self._list_token_parts())

    def _list_token_parts(self) -> list[str]:
        names = [self.subject, *self.seen]
        if self.wipes not in ("", self.subject):
            names.append("unknown" if self.wipes.startswith(UNKNOWN_CLUSTER) else self.wipes)
        return [self.code, *(name[:TYPED_LENGTH] for name in names)]

    def is_accepted(self, accepted: t.Container[str]) -> bool:
        """Return whether the operator has overridden this refusal. A shortened token overrides more situations."""
        spellings = {self.token}
        if self.code not in ACCEPTED_BY_TOKEN | QUESTIONS:
            parts = self._list_token_parts()
            spellings |= {":".join(parts[:length]) for length in range(1, len(parts))}
            spellings.add(f"{self.code}:{self.subject}")
        return not self.is_hard and any(spelling in accepted for spelling in spellings)


class Plan(t.NamedTuple):
    """The steps towards a goal. The plan may be executed only if it has no refusals."""

    steps: tuple[Step, ...]
    refusals: tuple[Refusal, ...] = ()
    notes: tuple[Entry, ...] = ()  # information for the operator
    warning: tuple[Entry, ...] = ()  # the most important information, shown first
    accepted: tuple[Refusal, ...] = ()  # refusals that the operator has overridden; they are recorded in the event log
    later: tuple[Step, ...] = ()  # the remaining steps of a move, which have not been approved yet
    restore_notes: tuple[Entry, ...] = ()  # the notes that say which backup is restored and what data is lost


def name_origin(recovery: Cluster, site: Site) -> str:
    """Return the name that identifies a restored cluster's data in a token: the backup number or the cluster name."""
    return site.find_origin_backup(recovery).name.partition("-")[0] or recovery.name


def join_names(names: t.Iterable[str]) -> str:
    """Return names in the format that options use: sorted and comma-separated."""
    return ",".join(sorted(names))
