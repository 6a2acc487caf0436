# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a story, which are separated by semicolons: documented commands, and ordinary events.

A command is one of :data:`COMMANDS`. ``X accepting CODE,CODE`` accepts soft reasons, and in ``X cut at MODULE@HOST``
the controller dies before this module runs there.
"""

from __future__ import annotations

import copy
from collections.abc import Callable
from typing import Any, NamedTuple

from explore.view import View, key_of, look
from guide_site import LANDING, GuideSite
from playbook_site import Played

DR_NODES, SPARES = ("dr1", "dr2"), ("spare1", "spare2")
STANDBY = (*DR_NODES, *SPARES)
#: The production node that fails.
BROKEN = "dc2-n1"
ADA = {"dsm_attested_by": "Ada"}
OPENING = {"dsm_open_service": True, "dsm_accepted_by": "Ada"}
HOUR = 3600.0


class Command(NamedTuple):
    """A playbook with its variables. ``purpose`` is what a person wants to achieve, and ``host`` where."""

    purpose: str
    playbook: str
    host: str = ""
    variables: dict[str, Any] = {}

    def sensible(self, view: View) -> bool:
        """Whether a person would run this command now, and can truthfully confirm what it asks for."""
        machine = view.machines.get(self.host)
        if not view.machines["store1"].alive and self.purpose in ("ship", "ship now", "prune"):
            return False
        if machine is not None and not machine.alive:
            return False
        there = view.clusters.get(machine.disk) if machine else None
        if self.purpose in ("abort", "start over"):
            # The person confirms that no client has written there.
            return there is not None and not there.own
        if self.purpose == "replace":
            return view.machines[BROKEN].node_of == ""
        if self.purpose == "expand":
            return any(view.machines[name].disk for name in STANDBY)
        return self.purpose != "prune" or len(view.stored) > 1


def _commands() -> dict[str, Command]:
    found = {
        "expand": Command("expand", "expand_cluster"),
        "ship": Command("ship", "ship_backups"),
        "ship now": Command("ship now", "ship_backups", variables={"dsm_backup_now": True}),
        "prune": Command("prune", "prune_backups", variables={"dsm_keep": 1, "dsm_max_copies": 1}),
        f"replace {BROKEN}": Command("replace", "replace_node", BROKEN, {"dsm_broken_node": BROKEN}),
    }
    for name in DR_NODES:
        confirmed = {"dsm_confirm": name}
        found |= {
            f"prepare {name}": Command("prepare", "prepare_dr_node", name, confirmed),
            f"rehearse {name}": Command("rehearse", "rehearse", name, confirmed),
            f"fail_over {name}": Command("recover", "fail_over", name, confirmed),
            f"open {name}": Command("open", "fail_over", name, confirmed | OPENING),
            f"start_over {name}": Command("start over", "fail_over", name, confirmed | ADA | {"dsm_start_over": True}),
            f"abort {name}": Command("abort", "abort_recovery", name, confirmed | ADA),
        }
    for name in ("spare1", "dr1"):
        variables = {"dsm_broken_node": BROKEN, "dsm_new_node": name}
        found[f"replace {BROKEN} {name}"] = Command("replace", "replace_node", name, variables)
    return found


COMMANDS = _commands()


class Step(NamedTuple):
    """A command as a story writes it."""

    name: str
    accepting: tuple[str, ...] = ()
    cut: str = ""

    @classmethod
    def read(cls, text: str) -> Step:
        """Parse a command of a story. Raises ValueError if it does not exist."""
        text, _, cut = text.partition(" cut at ")
        name, _, codes = text.partition(" accepting ")
        if name not in COMMANDS:
            raise ValueError(f"{name!r} is neither a command nor an event")
        return cls(name, tuple(filter(None, codes.split(","))), cut)

    @property
    def command(self) -> Command:
        return COMMANDS[self.name]

    def __str__(self) -> str:
        accepting = f" accepting {','.join(self.accepting)}" if self.accepting else ""
        return self.name + accepting + (f" cut at {self.cut}" if self.cut else "")


def play(site: GuideSite, step: Step) -> Played:
    """Run a command. A new node is in ``dsm_nodes`` for this run only."""
    command, groups = step.command, copy.deepcopy(site.groups)
    new = command.variables.get("dsm_new_node")
    if new:
        for hosts in site.groups.values():
            if new in hosts:
                hosts.remove(new)
        site.groups["dsm_nodes"].append(new)
    if step.cut:
        module, _, host = step.cut.partition("@")
        site.kill_before(module, host)
    accepting = {"dsm_accept": list(step.accepting)} if step.accepting else {}
    try:
        return site.play(command.playbook, "-v", **command.variables, **accepting)
    finally:
        site.groups = groups


# -- events -----------------------------------------------------------------------------------------------------------


def _power(alive: bool, *names: str) -> Callable[[GuideSite], bool]:
    def change(site: GuideSite) -> bool:
        hosts = [site.world.hosts[name] for name in names]
        happens = any(host.alive != alive for host in hosts)
        for host in hosts:
            host.alive = alive
        return happens

    return change


def _region(alive: bool) -> Callable[[GuideSite], bool]:
    """Switch the nodes of production, and the delivery host if it is in their region."""
    return lambda site: _power(alive, *(name for name, host in site.world.hosts.items() if host.production))(site)


def _trait(give: Callable[[GuideSite], None]) -> Callable[[GuideSite], bool]:
    """Give the site a trait. That is only possible before the first backup."""

    def change(site: GuideSite) -> bool:
        before = look(site)
        if before.stored or site.deliveries() or not all(host.alive for host in site.world.hosts.values()):
            return False
        give(site)
        return look(site) != before

    return change


def _write(site: GuideSite) -> bool:
    written = [int(key.split()[1]) for one in site.world.clusters.values() for key in one.keys if key[:6] == "write "]
    return site.write(key_of(max(written, default=0) + 1, site.world.service))


def _scheduled(name: str) -> Callable[[GuideSite], bool]:
    return lambda site: site.back_up(name, f"scheduled_{int(site.world.now())}")


def _exchange(name: str) -> Callable[[GuideSite], bool]:
    def change(site: GuideSite) -> bool:
        # People replace broken or unused machines only.
        if site.cluster_on(name) or site.world.hosts[name].exchanged:
            return False
        site.exchange(name)
        site.enter_serial(name)
        return True

    return change


def _redirect(name: str) -> Callable[[GuideSite], bool]:
    def change(site: GuideSite) -> bool:
        there = site.cluster_on(name)
        happens = there != site.world.service and site.world.works(there) and not site.world.hosts[name].isolated
        site.world.service = there if happens else site.world.service
        return happens

    return change


def _cut_controller_off(hidden: bool) -> Callable[[GuideSite], bool]:
    def change(site: GuideSite) -> bool:
        happens = site.world.cut_off != hidden
        site.world.cut_off = hidden
        return happens

    return change


def _update_inventory(site: GuideSite) -> bool:
    """Write the nodes that clients use into ``dsm_nodes``, and remove them from the other groups.

    While some production nodes remain, DR nodes keep their group: they may be members for their preparation only.
    """
    before = copy.deepcopy(site.groups)
    nodes = list(site.world.clusters[site.world.service].nodes)
    if {*nodes} & {*before["dsm_nodes"]}:
        nodes = [name for name in nodes if name not in before["dsm_dr_nodes"]]
    for group in ("dsm_dr_nodes", "dsm_spare_nodes"):
        site.groups[group] = [name for name in site.groups[group] if name not in nodes]
    site.groups["dsm_nodes"] = nodes
    return site.groups != before


#: Events that no playbook causes. Each function returns False if its event cannot happen now, or changes nothing.
EVENTS: dict[str, Callable[[GuideSite], bool]] = {
    "write": _write,
    "backup of dc1-n1": _scheduled("dc1-n1"),
    "backup of dr1": _scheduled("dr1"),
    "production lost": _region(False),
    "production back": _region(True),
    **{f"{name} dies": _power(False, name) for name in (BROKEN, "dr1", "spare1", "store1", LANDING)},
    **{f"{name} returns": _power(True, name) for name in (BROKEN, "dr1", "spare1", "store1", LANDING)},
    "clients to dr1": _redirect("dr1"),
    "clients to dc1-n1": _redirect("dc1-n1"),
    "new machine for dr1": _exchange("dr1"),
    f"new machine for {BROKEN}": _exchange(BROKEN),
    "controller cut off": _cut_controller_off(True),
    "controller back": _cut_controller_off(False),
    "inventory updated": _update_inventory,
    "delivery to the store": _trait(GuideSite.deliver_to_store),
    "shared directory": _trait(GuideSite.share_directory),
    "landing survives": _trait(GuideSite.let_delivery_host_survive),
    "clock of landing ahead": _trait(lambda site: site.shift_delivery_clock(5 * HOUR)),
    "clock of landing behind": _trait(lambda site: site.shift_delivery_clock(-5 * HOUR)),
}


def happen(site: GuideSite, event: str) -> bool:
    """Let an event happen one hour later."""
    site.wait(HOUR)
    return EVENTS[event](site)
