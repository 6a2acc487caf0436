# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lists what is unfinished on a site, with what people owe. Every summary takes its next step from that list. Pure.

Advice never switches off what the service name leads to, or may lead to, and never goes on with an abandoned recovery.
Switching off a cluster that works is never the only advice, and never the first.
"""

from __future__ import annotations

import shlex
import typing as t

from ...module_utils._base.output.command_lines import AnsibleCommand, split_at_commands
from ...module_utils._base.output.playbook_commands import (
    CHECK_BACKUP_JOB,
    HOST,
    YOUR_NAME,
    format_command,
    format_prepare_command,
)
from ...module_utils._plan.facts.replica_count import ENOUGH
from ...module_utils._plan.facts.site_overview import (
    ABANDONED,
    BEGUN,
    CALLED_OFF,
    RECOVERED,
    REPLACED,
    ClusterOverview,
    SiteOverview,
)
from ...module_utils._plan.messages.remedies import Remedy, RemedyAction
from ...module_utils._plan.observe.host_reports import Result
from ...module_utils._plan.site import RECOVERY
from .production_hosts import DISCOVER
from .second_cluster import warn_of_replaced_production

_DECLARE = format_command("declare_production", dsm_attested_by=YOUR_NAME)
_WHAT_IS_LEFT = f"See what is left until production is protected again: {format_command('report_readiness')}"
_SEE_ABOVE = "Deal with the other cluster first, as described above."
_CANNOT_TELL = (
    "This run cannot tell which cluster clients use, because the service name points to a load balancer or to no known "
    "node. Look that up before you switch anything off."
)
_CARRY_ON = (
    "If production is lost, carry on with the runbook, also if this run has failed. This shows which backup a failover "
    f"restores: {format_command('fail_over', '--check', dsm_confirm=HOST)}"
)
_MAY_BE_REPLACED = (
    "Neither the store nor a node tells whether this is still production: after a failover, start none of its nodes."
)


class RecordedProduction(t.TypedDict):
    """What :mod:`production_hosts` has found before any node was asked."""

    hosts: list[str]
    compared: list[str]  # what people are told about an outdated inventory
    compared_briefly: list[str]  # the same, without who has decided on production and when


class SiteAdvice(t.NamedTuple):
    """What people are told."""

    told: t.Sequence[str] = ()  # before the report
    urgent: str = ""  # the next step
    alone: bool = False  # it stands in place of starting the nodes of the report


class StandbyHosts(t.NamedTuple):
    """The hosts that the inventory keeps for a disaster."""

    dr_nodes: t.Sequence[str]
    spare_nodes: t.Sequence[str]


def build_status_advice(
    recorded: RecordedProduction, state: Result, dr_nodes: t.Sequence[str], spare_nodes: t.Sequence[str] = ()
) -> dict[str, t.Any]:
    """Return the fields of :class:`SiteAdvice`, the ``members``, the ``hosts`` to report on, and ``notes``.

    ``lasting`` is the next step if that still holds when all members are back.

    :param state: a :class:`SiteOverview` as module ``plan`` returns it; empty if no host was asked
    """
    overview = SiteOverview.from_result(state) if state else None
    if not overview or overview.is_doubtful:
        by_the_records = SiteAdvice(recorded["compared"])._asdict()
        return {**by_the_records, "members": recorded["hosts"], "hosts": recorded["hosts"], "notes": [], "lasting": ""}
    members = list(overview.production.hosts or recorded["hosts"])
    advice = _choose_advice(overview, StandbyHosts(dr_nodes, spare_nodes), recorded)
    lasting = advice.urgent if overview.production.works else ""
    notes = [*_describe_listed_strangers(overview), *overview.kept]
    if overview.move_lacks_member and advice.urgent.endswith(overview.move):
        # The report says how that member comes back, and the notes follow it.
        notes.insert(0, f"The move comes after the nodes that are down. {overview.move}")
        advice = advice._replace(urgent="")
    return {
        # The API of a new recovery would pass for that of production.
        "hosts": [] if overview.restarted else members,
        "members": members,
        "lasting": lasting,
        "notes": notes,
        **advice._asdict(),
    }


def find_next_step(
    recorded: RecordedProduction | None, state: Result, dr_nodes: t.Sequence[str], spare_nodes: t.Sequence[str] = ()
) -> list[str]:
    """Return the advice as lines, for a run that prints no report on the nodes. It is empty if all is well.

    :param recorded: empty if the run has not compared the inventory with the event log since it changed something
    """
    overview = SiteOverview.from_result(state) if state else None
    if not overview or overview.is_doubtful:
        return list(recorded["compared"]) if recorded else []
    standby = StandbyHosts(dr_nodes, spare_nodes)
    if recorded:
        advice = _choose_advice(overview, standby, recorded)
    else:
        # The run may just have written the inventory.
        advice = _Adviser(overview._replace(lists_production=False), standby).advice()
    step = advice.urgent or (_CARRY_ON if overview.is_silent else "")
    # People paste the first command, and a dispute between two clusters has its own.
    lines = advice.told if _SEE_ABOVE in step else [*step.splitlines(), *advice.told]
    return list(filter(None, lines))


def add_next_step(summary: Result, state: Result, standby: StandbyHosts, goal: str) -> Result:
    """Return the summary of a plan with the first unfinished work, and with what need not wait if the run fails."""
    adviser = _Adviser(SiteOverview.from_result(state), standby)
    other_work = adviser.failover() if goal == "expand" else adviser.growth()
    summary = {**summary, "after_failure": [f"Meanwhile: {other_work.urgent}"] if other_work else []}
    if not summary["is_reached"]:
        return summary
    warned = set(_list_playbooks(summary["warning"]))
    unsaid = (work for work in adviser.list_unfinished() if warned.isdisjoint(_list_playbooks(work.urgent)))
    first = next(unsaid, SiteAdvice(urgent=_WHAT_IS_LEFT))
    return {**summary, "following": list(first.told) or f"Next: {first.urgent}".splitlines()}


def _list_playbooks(text: str) -> list[str]:
    return [piece.playbook for piece in split_at_commands(text) if isinstance(piece, AnsibleCommand)]


def format_site_standing(planned: Result, dr_nodes: t.Sequence[str]) -> list[str]:
    """Return who serves clients, and whether a failover has begun. ``planned``: the result of module ``plan``."""
    if not planned.get("state"):
        return []
    clients, *others = planned["standing"]
    no_failover = _describe_absent_failover(SiteOverview.from_result(planned["state"]), dr_nodes)
    return [f"{clients} {no_failover}".strip(), *others]


def _describe_absent_failover(overview: SiteOverview, dr_nodes: t.Sequence[str]) -> str:
    """Return a sentence if nothing points to a failover. Each sign of one has its own words."""
    may_be_under_way = bool(overview.others or overview.isolated or overview.restarted)
    may_be_over = overview.production.kind == RECOVERED or overview.is_outdated or overview.is_doubtful
    if may_be_under_way or may_be_over or not dr_nodes:
        return ""
    if unseen := [host for host in dr_nodes if host not in overview.heard]:
        return f"A failover to {', '.join(unseen)} would not be seen."
    return "No failover is seen to have begun."


def _choose_advice(overview: SiteOverview, standby: StandbyHosts, recorded: RecordedProduction) -> SiteAdvice:
    advice = _Adviser(overview, standby).advice()
    if overview.restarted:
        wiped = f"Production does not run: it was wiped on {', '.join(overview.restarted)} for a new recovery."
        return SiteAdvice([wiped, advice.urgent], advice.urgent, alone=True)
    # The inventory is not to follow a production before it is clear that this one stays, or while it moves.
    clients_are_elsewhere = advice.alone and any(other.led for other in overview.others)
    is_disputed = clients_are_elsewhere or (_SEE_ABOVE in advice.urgent and not overview.production.led)
    if is_disputed or overview.move:
        return advice
    about_the_inventory = _describe_outdated_inventory(overview, recorded)
    if advice.urgent or not overview.production.works:
        about_the_inventory = [line for line in about_the_inventory if line != DISCOVER]
    return advice._replace(told=[*advice.told, *about_the_inventory])


def _describe_outdated_inventory(overview: SiteOverview, recorded: RecordedProduction) -> list[str]:
    """Return what people are told if the inventory lists a former production."""
    if former := ", ".join(overview.former):
        return [
            f"Production is {overview.production.names}, as its own nodes say. The store does not confirm that.",
            f"The inventory is outdated: {former} is the former production. Do not start its nodes.",
        ]
    # The first lines of a summary say who has decided on a recovered production that responds.
    return recorded["compared_briefly"] if overview.production.kind == RECOVERED else recorded["compared"]


def _describe_listed_strangers(overview: SiteOverview) -> list[str]:
    """Return a line for each host that the inventory has in production, and the cluster has not."""
    if overview.replacement:
        return []
    return [
        *(f"{host} is in dsm_nodes, but is empty and no member." for host in overview.unjoined),
        *(f"{host} is in dsm_nodes, but is no member. Take it out of that group." for host in overview.gone),
    ]


class _Adviser:
    def __init__(self, overview: SiteOverview, standby: StandbyHosts) -> None:
        self._overview = overview
        self._production = overview.production
        self._standby = standby
        self._outdated = overview.is_outdated
        others = [other for other in overview.others if not self._is_wiped_by_the_move(other)]
        # What clients use comes first, then what could take their writes.
        self._others = sorted(others, key=lambda other: (not other.led, not other.works))
        self._recoveries = [other for other in self._others if other.kind in (RECOVERY, BEGUN)]
        self._is_unclear = overview.assumed and not any(other.led for other in others)

    def _is_wiped_by_the_move(self, other: ClusterOverview) -> bool:
        """Return whether a move goes on with the hosts of a former production, and needs them to run for that."""
        is_in_the_way = not other.hosts.keys().isdisjoint(self._overview.moving_to)
        return bool(self._overview.move) and other.kind == REPLACED and is_in_the_way and not other.led

    def advice(self) -> SiteAdvice:
        """Return the most urgent step as the next one. Those that can wait stand before the report."""
        found = self._list_pressing() or self._list_chores()[:1]
        urgent, *later = list(dict.fromkeys(part.urgent for part in found if part.urgent)) or [""]
        if not self._overview.store and not self._production.name:
            urgent = f"{urgent} {_MAY_BE_REPLACED}".strip()
        told = [line for part in found for line in part.told]
        told += [step for step in later if step != _SEE_ABOVE]
        return SiteAdvice(told, urgent, alone=any(part.alone for part in found))

    def list_unfinished(self) -> list[SiteAdvice]:
        """Return all work in the order in which people do it."""
        return [*self._list_pressing(), *self._list_chores()]

    def _list_pressing(self) -> list[SiteAdvice]:
        """Return what is half done, and other clusters. That work waits until it is clear which cluster stays."""
        found = [self._about(other) for other in self._others]
        disputes = [part for part in found if part.told]
        undisputed = [part for part in found if not part.told]
        clients_reach_another = any(other.led for other in self._others)
        clients_may_reach_another = self._is_unclear and bool(disputes)
        if not clients_reach_another and not clients_may_reach_another:
            found = [*disputes, self._unfinished(), *undisputed]
        return [work for work in found if work.urgent]

    def _list_chores(self) -> list[SiteAdvice]:
        kubectl = SiteAdvice(urgent=self._overview.kubectl)
        chores = (kubectl, self.growth(), self._deliveries(), self._rehearsal(), self._isolation(), self._inventory())
        return [work for work in chores if work and work.urgent]

    # -- clusters beside production -----------------------------------------------------------------------------------
    def _about(self, other: ClusterOverview) -> SiteAdvice:
        if other in self._recoveries[1:] and not self._production.works:
            first = self._recoveries[0]
            return SiteAdvice(
                urgent=f"{other.names} has a second recovery. Leave it until {first.names} serves clients."
            )
        by_kind = {
            REPLACED: self._replaced,
            BEGUN: self._begun,
            RECOVERY: self._recovery,
            ABANDONED: self._abandoned,
            CALLED_OFF: self._called_off,
        }
        return by_kind[other.kind](other)

    def _replaced(self, other: ClusterOverview) -> SiteAdvice:
        production = self._production
        if other.led and production.led:
            lines = [
                f"The service name points to both. Let it point to {production.names} only, then look again: "
                + format_command("cluster_status")
            ]
        elif other.led:
            lines = [
                f"{production.names} was recorded as production, but the service name points to {other.named}.",
                *self._both_ways(other),
            ]
        elif self._is_unclear:
            lines = [
                _CANNOT_TELL,
                f"If they use {other.names}, there are two ways.",
                *self._both_ways(other),
                f"If they use {production.names}, switch off {other.named}, and do not wipe them yet.",
            ]
        else:
            can_fail_back = production.kind == RECOVERED and production.works
            failback = (
                ["To fail back now, leave them on, where no client reaches them. Otherwise:"] if can_fail_back else []
            )
            lines = [*self._before_switching_off(other), *failback, *_format_switch_off(other)]
        return SiteAdvice(
            (warn_of_replaced_production(other.works, production.works), *lines), _SEE_ABOVE, alone=other.led
        )

    def _before_switching_off(self, replaced: ClusterOverview) -> list[str]:
        """Return what comes first for a replaced production to which the service name does not lead."""
        if not replaced.works:
            unsaved = f"{replaced.names} may have the newest keys. With a majority, save_former_production keeps them."
            return [] if replaced.is_saved else [unsaved]
        if self._production.works:
            false_alarm = (
                f"If the failover was a false alarm, point the service name back to {replaced.names}, and run "
                "cluster_status again. Otherwise:"
            )
            save = (
                f"Keep clients away from {replaced.names}, and save its keys: "
                f"{format_command('save_former_production')}"
            )
            if replaced.is_saved:
                save = (
                    f"Keep clients away from {replaced.names}. The store has its last backup: run "
                    "save_former_production again only if they can have written there since."
                )
            return [false_alarm, save] if self._outdated and self._production.kind == RECOVERED else [save]
        return [
            f"To go back to {replaced.names} for good, point the service name there and correct the record: {_DECLARE}",
            "Otherwise repair production.",
        ]

    def _both_ways(self, other: ClusterOverview) -> list[str]:
        """Return both ways, each with what it gives up, while clients use a replaced production."""
        production = self._production
        if production.kind == RECOVERED and self._outdated:
            call_off = (
                f"To stay with {other.names}, call the recovery off. That wipes {production.names}, with all that "
                f"clients may have written there: {self._abort(production)}"
            )
            finish = (
                f"Or finish the redirection to {production.names}, which lacks what clients wrote to {other.names} "
                f"since its backup: {self._open(production)}"
            )
            return [call_off, finish]
        keep = f"Point the service name to {production.names}, which lacks what clients wrote to {other.names} since."
        give_up = (
            f"Only to give up all that clients wrote to {production.names}, stay with {other.names}: put these hosts "
            f"into dsm_nodes, and correct the record: {_DECLARE}"
        )
        return [keep if production.works else "Repair production.", give_up]

    def _begun(self, other: ClusterOverview) -> SiteAdvice:
        """A recovery that has no data yet."""
        begun = f"A failover to {other.names} has begun, and has restored nothing yet."
        if not self._production.works:
            go_on = f"If production stays down, and nobody else is on it, go on: {self._open(other)}"
            return SiteAdvice(urgent=f"{begun} {go_on}", alone=True)
        call_off = f"Production works. Unless a run is still on it, call it off: {self._abort(other)}"
        if not other.requested:
            return SiteAdvice(urgent=f"{begun} {call_off}")
        # People who ask for an earlier backup may know that the data of production is damaged.
        return SiteAdvice(urgent=f"{begun} To go back to {other.requested}, go on: {self._restore(other)}. {call_off}")

    def _recovery(self, other: ClusterOverview) -> SiteAdvice:
        """A restored recovery that nobody has accepted."""
        production = self._production
        # While production works, somebody has gone back on purpose.
        repeats_choice = bool(other.choice) and production.works
        go_on = self._open(other, dsm_backup_id=other.choice) if repeats_choice else self._open(other)
        accept = (
            f"The service name points to the recovery on {other.names}, which makes no backups. "
            f"Accept it, and let clients in: {go_on}"
        )
        # Without production, the command would pass with the choice, so it leaves that out, and the run asks.
        choice = f"{_describe_choice(other)} To keep that, repeat it in dsm_backup_id. " if other.choice else ""
        if other.led and not production.works:
            return SiteAdvice(urgent=f"Do not start these nodes. {choice}{accept}", alone=True)
        if not production.works:
            careful = f"If clients use {other.names}, start no other node. " if self._is_unclear else ""
            serve = (
                f"If production stays down, make sure that it is off, then redirect clients to {other.names}: {go_on}"
            )
            return SiteAdvice(urgent=f"{choice}{careful}{serve}", alone=True)
        wipe = f"If no client has used the recovery, wipe it: {self._abort(other)}"
        if not other.works:
            return SiteAdvice(urgent=f"{other.names} has a recovery that does not work. {wipe}")
        if other.is_isolated and not other.led:
            return SiteAdvice(urgent=self._beside_production(other, wipe))
        two = f"TWO CLUSTERS RUN: production is back, and {other.named} has a recovery that was not accepted."
        if repeats_choice:
            two = f"{two} {_describe_choice(other)} Decide that first."
        if other.led and not production.led:
            back = f"To stay with {production.names}, point the service name back there. {wipe}"
            stay = f"To stay with the recovery instead, {production.names} must not run."
            return SiteAdvice((two, back, stay, *_format_switch_off(production), accept), _SEE_ABOVE, alone=True)
        used = "The service name points to both." if other.led else _describe_service_target(production)
        instead = f"Or go on with the recovery, which lacks what clients wrote to production since its backup: {go_on}"
        return SiteAdvice((two, _CANNOT_TELL if self._is_unclear else used, wipe, instead), _SEE_ABOVE)

    def _beside_production(self, recovery: ClusterOverview, wipe: str) -> str:
        """Return both ways for a recovery that no client can reach. People who chose its backup are going to use it."""
        waits = f"Production works, and {recovery.names} has a recovery that is isolated."
        go_on = "switch the old production off, then redirect clients"
        if recovery.choice:
            command = self._open(recovery, dsm_backup_id=recovery.choice)
            return (
                f"{waits} {_describe_choice(recovery)} Decide that first. To go back to it, {go_on}: {command}. {wipe}"
            )
        only_if = "Only if clients cannot use production, or its data is corrupt"
        return f"{waits} {wipe}. {only_if}, {go_on}: {self._open(recovery)}"

    def _abandoned(self, other: ClusterOverview) -> SiteAdvice:
        production = self._production
        needless = f"The recovery on {other.names} is not needed: {production.names} has become production since."
        first = ""
        if other.led:
            first = f" The service name points there. Point it to {production.names}, and save what clients wrote."
        return SiteAdvice(urgent=f"{needless}{first} To wipe it: {self._abort(other)}")

    def _called_off(self, other: ClusterOverview) -> SiteAdvice:
        return SiteAdvice(
            urgent=f"A recovery was called off, and {other.names} still has it. Wipe it: {self._abort(other)}"
        )

    # -- production, and hosts without a cluster ----------------------------------------------------------------------
    def _unfinished(self) -> SiteAdvice:
        correction = SiteAdvice(urgent=f"Clients do not use this cluster. What to do: {self._overview.correction}.")
        if self._overview.is_misdirected:
            return correction
        if replacement := self._overview.replacement:
            finish = _format_replacement(replacement["broken"], replacement["new"], replacement.get("dead") or ())
            return SiteAdvice(
                urgent=f"Unless a run is still on it, finish the replacement of {replacement['broken']}: {finish}"
            )
        if emptied := self._overview.emptied:
            return SiteAdvice(urgent=Remedy(RemedyAction.REJOIN, emptied[0]).text, alone=True)
        if self._overview.move:
            return SiteAdvice(urgent=f"{self._owed}{self._overview.move}")
        if failover := self.failover():
            return failover
        has_failover_begun = bool(self._overview.isolated) and not self._production.works
        if self._overview.correction and not has_failover_begun:
            return correction
        removed_guests = [host for host in self._overview.removed if host in self._standby.dr_nodes]
        if guests := [*self._overview.guests, *removed_guests]:
            guest = guests[0]
            return SiteAdvice(
                urgent=f"Unless a run is still on it, finish the preparation of {guest}: "
                f"{format_prepare_command(guest)}"
            )
        if removed := self._overview.removed:
            # A replacement that has its new member only has the wipe left.
            wipe = _format_replacement(removed[0], next(iter(self._production.hosts)))
            return SiteAdvice(
                urgent=f"{removed[0]} was removed from production, and runs with its database. Wipe it: {wipe}"
            )
        return SiteAdvice()

    @property
    def _owed(self) -> str:
        request = self._overview.redirect_request
        return f"Unless that is done, {request} " if request else ""

    def failover(self) -> SiteAdvice | None:
        undone = self._overview.undone
        if not undone:
            return None
        only_connects = not self._outdated and set(undone.values()) == {"lift_isolation"}
        finish = _DECLARE if only_connects else self._open(self._production)
        risk = "NO BACKUPS ARE MADE. " if "enable_backups" in undone.values() and self._production.led else ""
        return SiteAdvice(urgent=f"{risk}{self._owed}Finish the failover ({'; '.join(undone)}): {finish}")

    def growth(self) -> SiteAdvice | None:
        standby = {*self._standby.dr_nodes, *self._standby.spare_nodes}
        too_small = "Production has fewer than three nodes, so losing one stops it."
        if not standby.isdisjoint(self._overview.can_join):
            return SiteAdvice(urgent=f"{too_small} Add nodes: {format_command('expand_cluster')}")
        if self._overview.unjoined and len(self._production.hosts) < ENOUGH:
            host = self._overview.unjoined[0]
            return SiteAdvice(urgent=f"{too_small} Let {host} join: {_format_replacement(host, host)}")
        if silent := ", ".join(sorted(standby.intersection(self._overview.may_join))):
            return SiteAdvice(
                urgent=f"{too_small} Start {silent}, or put another empty node into dsm_spare_nodes. "
                f"Then add it: {format_command('expand_cluster')}"
            )
        return None

    def _inventory(self) -> SiteAdvice | None:
        """The end of a failover or a move. Nothing shows the nodes of a load balancer, so both are one step."""
        overview = self._overview
        is_complete = self._production.works and len(self._production.hosts) >= ENOUGH
        if not self._outdated or not overview.lists_production or overview.former or not is_complete:
            return None
        if not overview.without_clients:
            return SiteAdvice(urgent=DISCOVER)
        nodes = ClusterOverview(hosts=overview.without_clients).named
        add = f"Add {nodes} to DNS or the load balancer, unless that is done."
        return SiteAdvice(urgent=f"{add} Then update the inventory: {format_command('discover')}")

    def _deliveries(self) -> SiteAdvice | None:
        if not self._overview.last_delivery:
            return None
        return SiteAdvice(
            urgent=f"DSM has delivered no backup since {self._overview.last_delivery}.\n{CHECK_BACKUP_JOB}"
        )

    def _rehearsal(self) -> SiteAdvice | None:
        if not self._production.works:
            return None
        running = self._overview.running_rehearsals
        if left := [host for host in self._overview.rehearsing if host not in running]:
            clean_up = self._abort(ClusterOverview(hosts={left[0]: ""}))
            found = f"{left[0]} has a rehearsal or a test."
            return SiteAdvice(urgent=f"{found} Unless a run is still on it, clean up: {clean_up}")
        waits = [
            f"Let the rehearsal on {host} finish. Without progress, it counts as interrupted from {due}."
            for host, due in running.items()
        ]
        return SiteAdvice(urgent=" ".join(waits)) if waits else None

    def _isolation(self) -> SiteAdvice:
        """An isolated, empty host is all that the first step of a failover leaves, or the last wipe of its end."""
        isolated = self._overview.isolated
        dr_nodes = [host for host in isolated if host.names in self._standby.dr_nodes]
        if dr_nodes and (dr_nodes[0].requested or not self._production.works):
            return self._begun(dr_nodes[0])
        if not isolated or not self._production.works:
            return SiteAdvice()
        host = (dr_nodes or isolated)[0]
        left = f"A run has left {host.names} empty and isolated."
        return SiteAdvice(urgent=f"{left} Unless it is still on it, clean up: {self._abort(host)}")

    # -- commands -----------------------------------------------------------------------------------------------------
    def _restore(self, cluster: ClusterOverview, **more: str) -> str:
        # After the restore, repeating the choice of somebody else would give up all that was written since.
        chosen = {"dsm_backup_id": cluster.requested} if cluster.requested and cluster.kind == BEGUN else {}
        return format_command("fail_over", **self._confirmed(cluster), **chosen, **more)

    def _open(self, cluster: ClusterOverview, **more: str) -> str:
        return self._restore(cluster, **more, dsm_open_service="true", dsm_accepted_by=YOUR_NAME)

    def _abort(self, cluster: ClusterOverview) -> str:
        return format_command("abort_recovery", **self._confirmed(cluster), dsm_attested_by=YOUR_NAME)

    def _confirmed(self, cluster: ClusterOverview) -> dict[str, str]:
        """Return the variables that name a host of a cluster. Playbooks only find a DR node by themselves."""
        if dr_node := next((name for name in self._standby.dr_nodes if name in cluster.hosts), ""):
            return {"dsm_confirm": dr_node}
        host = next(iter(cluster.hosts))
        return {"dsm_dr_host": host, "dsm_confirm": host}


def _format_replacement(broken: str, new: str, dead: t.Sequence[str] = ()) -> str:
    options = {"dsm_broken_node": broken, "dsm_new_node": "" if new == broken else new, "dsm_also_dead": ",".join(dead)}
    return format_command("replace_node", **{name: value for name, value in options.items() if value})


def _describe_choice(recovery: ClusterOverview) -> str:
    person = recovery.chosen_by or "A person"
    return f"{person} chose the backup on {recovery.names} ({recovery.choice}), which gives up all keys made since."


def _describe_service_target(production: ClusterOverview) -> str:
    return f"The service name points to {'production' if production.led else 'neither'}."


def _format_switch_off(cluster: ClusterOverview) -> list[str]:
    first = f"Switch off {cluster.named}. Do not wipe them yet: they may hold data that exists nowhere else."
    reached_as = {name: shlex.quote(address or name) for name, address in cluster.hosts.items()}
    return [first, *(f"ssh {address} sudo poweroff  # {name}" for name, address in reached_as.items())]
