# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""What the summary of a run is made from: what its tasks have shown, planned, changed and failed at. Pure."""

from __future__ import annotations

import enum
import typing as t
from dataclasses import dataclass, field

from ..host_access import AccessProblem
from .line_wrapping import COLUMNS
from .pasteable_commands import RunInvocation
from .rerun_offers import Offer


class MessagePart(enum.Enum):
    """The options of module ``show``, in the order in which it prints them. They say where a summary has a message."""

    STANDING = "standing"  # first
    WARNING = "warning"  # however the run ends
    OUTCOME = "outcome"  # an answer that also stays in the short summary of a disaster or a move
    ANSWER = "answer"
    PLAN = "plan"  # unless the run has reached its goal, and has an answer
    NOTE = "msg"  # unless the run has failed
    DETAILS = "details"  # nowhere


class MessageKey(t.NamedTuple):
    """A part of what a task shows. Tasks in different files may have the same name, so this has its place."""

    part: MessagePart
    place: str


class PlanDigest(t.NamedTuple):
    """What a plan gives to the summary, as the result ``summary`` of module ``plan``."""

    #: The state that the run leaves: who serves clients in a disaster or a move, and who is a guest in a preparation
    standing: t.Sequence[str] = ()
    #: The same while the first step is under way, if that step changes it
    standing_meanwhile: t.Sequence[str] = ()
    #: What to do at once if the run ends during that step
    alarm: str = ""
    #: About the site as it is now
    warning: str = ""
    #: About choices for this failover that come from the inventory
    choice_warnings: t.Sequence[str] = ()
    #: About what the steps give up. It still holds when they are done.
    loss: str = ""
    steps: t.Sequence[str] = ()
    notes: t.Sequence[str] = ()
    #: Which backup is restored, and after that what it lacks
    restore_notes: t.Sequence[str] = ()
    #: The result of a disaster or a move that has reached its goal
    ending: t.Sequence[str] = ()
    is_reached: bool = False
    #: What people do after this run
    following: t.Sequence[str] = ()
    #: What they can do although it has failed
    after_failure: t.Sequence[str] = ()
    #: Whether a step comes next
    goes_on: bool = False
    #: For those who approve a failover in AWX: which backup clients get, and how old it is
    data_loss: str = ""
    #: How old the restored data is, unless a person has named its ID or the time of the disaster, or was asked
    data_age: str = ""
    #: What this run has accepted, and the next command does not need
    unneeded: t.Sequence[str] = ()
    #: What the gate would ask, if a run that only restores has accepted it
    accepted_loss: str = ""
    #: The note about hosts that do not respond. The summary names them in its own words, with the reason.
    silence: t.Sequence[str] = ()
    #: Hosts of a lost production. A run that ends well need not say again that they are silent.
    lost_hosts: t.Sequence[str] = ()


class SiteOutlook(t.NamedTuple):
    """What a run has seen when it looked at the whole site after its work. Role ``carry_out`` sets it as a fact."""

    standing: t.Sequence[str] = ()
    next_step: t.Sequence[str] = ()


@dataclass
class RunNotes(RunInvocation):
    """The results of a playbook run so far."""

    #: the width of the terminal
    columns: int = COLUMNS
    #: whether it is a step of a workflow in AWX
    is_in_workflow: bool = False
    #: whether any task has changed something, also one that ``changes`` omits
    touched: bool = False
    #: whether it has written a canary value, which even check mode does to see which cluster clients reach
    wrote_canary: bool = False
    #: whether the last plan has a step, and nothing has refused it
    is_in_a_step: bool = False
    #: its plans in their order, each with its host
    plans: list[tuple[str, PlanDigest]] = field(default_factory=list)
    #: what it has seen since its last plan
    outlook: SiteOutlook = field(default_factory=SiteOutlook)
    #: host that does not respond -> reason
    silent: dict[str, str] = field(default_factory=dict)
    #: host that could not be asked for another reason -> that reason
    inaccessible: dict[str, AccessProblem] = field(default_factory=dict)
    #: hosts that have responded at least once
    heard: set[str] = field(default_factory=set)
    #: host -> the last failure there
    failures: dict[str, str] = field(default_factory=dict)
    #: message of a failure -> its offers. A later task may fail with the same message, and without them.
    offers: dict[str, t.Sequence[Offer]] = field(default_factory=dict)
    #: host -> names of the tasks that changed something
    changes: dict[str, list[str]] = field(default_factory=dict)
    #: message -> host -> the lines that it had last
    shown: dict[MessageKey, dict[str, list[str]]] = field(default_factory=dict)
    #: where the HTML pages of this run are
    pages: list[str] = field(default_factory=list)
    #: until when copies of wiped databases are kept -> their hosts and paths
    kept: dict[str, set[tuple[str, str]]] = field(default_factory=dict)
    #: a line for each copy that was deleted, or not made
    copies: list[str] = field(default_factory=list)
    #: the lines that callback ``steps`` has printed before the first step
    announced: set[str] = field(default_factory=set)

    @property
    def last_plan(self) -> PlanDigest:
        return self.plans[-1][1] if self.plans else PlanDigest()

    def messages(self, *parts: MessagePart) -> list[list[str]]:
        """Return what tasks have shown as one of these parts on each host."""
        return [texts for message, on in self.shown.items() if message.part in parts for texts in on.values()]

    def answers(self, *parts: MessagePart) -> list[list[str]]:
        """Return the messages of these parts, the last task first. That one has the answer of the whole run."""
        messages = [message for message in reversed(self.shown) if message.part in parts]
        return [texts for message in messages for texts in self.shown[message].values()]

    def list_failure_offers(self, failure: str) -> list[Offer]:
        """Return the offers of all messages that a failure repeats."""
        repeated = [text for text in self.offers if all(line in failure for line in text.split("\n"))]
        return [offer for text in repeated for offer in self.offers[text]]

    def note_plan(self, host: str, planned: PlanDigest) -> None:
        # A check leaves nothing half done.
        self.plans.append((host, planned._replace(alarm="") if self.check else planned))
        self.unneeded = planned.unneeded
        self.outlook = SiteOutlook()
        self.is_in_a_step = planned.goes_on and not self.check

    def note_copies(self, host: str, result: t.Mapping[str, t.Any]) -> None:
        """Note which copies of databases a reset or a restore has kept and deleted."""
        for path in result.get("expired") or ():
            self.note_deleted_copy(host, path)
        if kept := result.get("kept"):
            until = kept["until"][:10] or "you delete it, as it may have keys that exist nowhere else,"
            self.kept.setdefault(until, set()).add((host, kept["path"]))
            self.copies += [f"The copy on {host}: {note}" for note in kept["notes"]]
        elif any(reason["code"] in ("NO_SPACE", "NOT_KEPT") for reason in result.get("accepted") or ()):
            self.copies.append(f"No copy of the database of {host} is kept, as you have accepted.")

    def describe_copies(self) -> list[str]:
        """Return what became of the wiped databases. Those that are kept equally long share a line."""
        verb = "Would keep" if self.check else "Kept"
        lines = []
        for until, copies in self.kept.items():
            hosts, paths = zip(*sorted(copies))
            places = paths if len(paths) == 1 else sorted({path.rpartition("/")[0] for path in paths})
            lines.append(
                f"{verb} the database of {', '.join(dict.fromkeys(hosts))} until {until} in {', '.join(places)}"
            )
        return [*lines, *dict.fromkeys(self.copies)]

    def note_deleted_copy(self, host: str, path: str) -> None:
        """Note that the copy of a database has expired."""
        verb = "Would delete" if self.check else "Deleted"
        self.copies.append(f"{verb} the expired copy of a database on {host}: {path}")

    def note_selection(self, selection: t.Mapping[str, t.Any]) -> None:
        """Note what has chosen the cluster, and the names that variables such as ``dsm_nodes_group`` give groups."""
        self.cluster_limit = str(selection.get("cluster_limit") or "")
        for usual in ("dsm_nodes", "dsm_dr_nodes", "dsm_spare_nodes", "dsm_home_nodes", "dsm_backup_sources"):
            if own := selection.get(f"{usual}_group"):
                self.group_names[usual] = str(own)

    def note_response(self, host: str) -> None:
        """Note that a host has responded."""
        self.heard.add(host)
        self.silent.pop(host, None)
        self.inaccessible.pop(host, None)

    def note_unasked(self, host: str, problem: AccessProblem) -> None:
        if problem.is_silence:
            self.silent[host] = problem.why
        else:
            self.inaccessible[host] = problem
