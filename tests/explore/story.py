# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plays the steps of stories on a site, each from any saved moment."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import NamedTuple

from explore.judgement import RECOVERING, Finding, Outcome, again, judge
from explore.on_call import Paster, Shift
from explore.steps import DR_NODES, EVENTS, STANDBY, Step, happen, play
from explore.view import View, look
from guide_site import GuideSite
from playbook_site import Played, Saved

#: A step of a story after a failed command or a loss: can a person continue with documented or printed commands?
GO_ON = "(go on)"
TRIES = 5


def new_site(top: Path) -> GuideSite:
    """Return the site on which every story begins: that of the first day, with two DR nodes."""
    site = GuideSite(top)
    site.groups["dsm_dr_nodes"] = list(DR_NODES)
    site.variables["dsm_version_argv"] = ["dsm-release"]
    # It would keep backups that the guards of pruning have to keep.
    site.variables["dsm_keep_history"] = None
    return site


@dataclass(frozen=True)
class Moment:
    """A snapshot of a site, and the steps that led to it. ``last``: the result of the last step if it was a command."""

    saved: Saved
    view: View
    steps: tuple[str, ...] = ()
    guests: frozenset[str] = frozenset()
    last: Outcome | None = None
    #: the clusters that failovers have created
    recoveries: frozenset[str] = frozenset()

    @property
    def line(self) -> str:
        return "; ".join(self.steps)


class Told(NamedTuple):
    """The result of a step. ``moment`` is None if the step was impossible. ``shift``: what was pasted."""

    moment: Moment | None
    findings: Sequence[Finding] = ()
    played: Played | None = None
    shift: Shift | None = None


class Teller:
    """Plays steps on one site. ``plays`` counts the playbooks that ran."""

    def __init__(self, site: GuideSite) -> None:
        self._site, self.plays = site, 0
        self.beginning = Moment(site.save(), look(site))

    def tell(self, moment: Moment, text: str) -> Told:
        """Play a step after a moment."""
        self._site.go_back(moment.saved)
        if text == GO_ON:
            told = self._go_on(moment)
            return told._replace(moment=self._moment(moment, text, recovering=told.shift is not None))
        if text in EVENTS:
            return Told(self._moment(moment, text) if happen(self._site, text) else None)
        return self._play(moment, Step.read(text))

    def _moment(self, before: Moment, text: str, recovering: bool = False) -> Moment:
        view = look(self._site)
        recoveries = before.recoveries.union(view.clusters.keys() - before.view.clusters.keys() if recovering else ())
        return Moment(self._site.save(), view, (*before.steps, text), before.guests, recoveries=recoveries)

    def _play(self, moment: Moment, step: Step) -> Told:
        self.plays += 1
        self._site.wait(60)
        played = play(self._site, step)
        if step.cut and self._site.world.scripted:
            # The playbook did not reach that module.
            self._site.world.scripted.clear()
            step = step._replace(cut="")
        after = self._moment(moment, str(step), recovering=step.command.purpose in RECOVERING)
        outcome = Outcome(step, moment.view, after.view, played.code, moment.guests, moment.recoveries, played.summary)
        findings = judge(outcome) + (again(moment.last, outcome) if moment.last else [])
        return Told(replace(after, last=outcome, guests=_guests(outcome)), findings, played)

    # -- going on -----------------------------------------------------------------------------------------------------

    def _go_on(self, moment: Moment) -> Told:
        """Report if a person cannot continue with documented commands."""
        view = moment.view
        if view.controller_cut_off:
            return Told(None)
        if not view.served.works:
            return self._rescue(moment)
        return Told(None, self._finish(moment) if view.machines["store1"].alive else [])

    def _rescue(self, moment: Moment) -> Told:
        """Clients have no working cluster: an operator who only pastes fails over to the best DR node."""
        view = moment.view
        kept = [name for name in DR_NODES if view.filled_on(name) in moment.recoveries]
        restorable = [name for name in DR_NODES if view.machines["store1"].alive and view.openable(name)]
        able = [name for name in DR_NODES if view.machines[name].alive and name in (*kept, *restorable)]
        if not able:
            return Told(None)
        # Among equal backups, prefer a node where a recovery has already begun.
        host = min(able, key=lambda one: (-len(view.best(one)), not view.machines[one].disk))
        shift = Paster(self._site, host, moment.recoveries).work()
        self.plays += len(shift.runs)
        findings = [Finding("unasked", sentence) for sentence in shift.wiped]
        # What was chosen stays chosen, so a recovery that was there before may be older than the best backup.
        wanted = view.clusters[view.filled_on(host)].writes if host in kept else view.best(host)
        if shift.stuck:
            findings.append(Finding("stuck", f"{shift.stuck}: {shift.line}"))
        elif missing := wanted - look(self._site).clusters[self._site.served_by()].writes:
            findings.append(
                Finding("older", f"led clients to a cluster without writes {sorted(missing)}: {shift.line}")
            )
        return Told(None, findings, shift=shift)

    def _finish(self, moment: Moment) -> list[Finding]:
        """Production is healthy, but a command failed: repeating or cancelling it must succeed."""
        last = moment.last
        healthy = len(moment.view.served.living) == len(moment.view.served.nodes)
        healthy = healthy and all(moment.view.machines[name].alive for name in moment.view.groups["dsm_backup_sources"])
        if last is None or not last.code or not healthy:
            return []
        # A refusal that changed nothing can be right, but shipping backups must always work.
        if last.before.shape() == last.after.shape() and last.purpose not in ("ship", "ship now"):
            return []
        happen(self._site, "inventory updated")
        told: list[str] = []
        for step in (last.step._replace(cut=""), *_cancelling(last)):
            if self._insist(moment, step, told):
                return []
        return [Finding("stuck", f"production is well, and no documented command ends with 0: {'; '.join(told)}")]

    def _insist(self, moment: Moment, step: Step, told: list[str]) -> bool:
        """Run a command, repeat it with all reasons accepted that can be, and return whether it succeeded."""
        while len(told) < TRIES:
            self.plays += 1
            played = play(self._site, step)
            soft = tuple(sorted({*codes(played, soft=True)} - {*step.accepting}))
            told.append(f"{step} -> {'done' if not played.code else ' '.join(codes(played)) or played.code}")
            if not played.code or not soft:
                return not played.code
            step = step._replace(accepting=(*step.accepting, *soft))
        return False


def _cancelling(last: Outcome) -> list[Step]:
    """Return the commands that clean up after a failed one."""
    if last.purpose in RECOVERING:
        return [Step(f"abort {last.host}")]
    if last.purpose == "expand":
        return [Step(f"abort {name}") for name in DR_NODES if last.after.machines[name].disk]
    return [Step(f"prepare {last.host}")] if last.purpose == "rehearse" else []


def _guests(one: Outcome) -> frozenset[str]:
    """Standby nodes that are still members of production because their preparation was interrupted."""
    joined = {name for name in STANDBY if one.after.machines[name].node_of == one.after.service}
    new = {one.host} if one.purpose == "prepare" and not one.before.machines[one.host].node_of else set()
    return frozenset(joined & (one.guests | new) - ({one.host} if one.purpose == "replace" else set()))


def codes(played: Played, soft: bool = False) -> list[str]:
    """Codes of the reasons why a playbook failed. ``soft``: only those that can be accepted."""
    found = played.data.codes("result", "error") if played.code else []
    offers = " ".join(played.data.commands())
    return sorted(code for code in found if not soft or code in offers)
