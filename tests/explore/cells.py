# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cells of the table of ordinary failures: each failure on each occasion on which it makes sense."""

from __future__ import annotations

import re
from pathlib import Path
from typing import NamedTuple

from explore.on_call import NO_RECOVERY, OnCall, Stuck
from failures import DR_NODE, FAILURES, MEMBER, MODULE_ERRORS, SPARE_NODE, Failure
from guide_site import LANDING, LANDING_ADDRESS, GuideSite
from playbook_site import NODES

DAY, DISASTER, PREPARATION, WAY_HOME = "day", "disaster", "preparation", "way-home"
HOUR = 3600
LAST_KEY = "the last key"


def _command(playbook: str) -> str:
    return f"ansible-playbook -i inventory kmsops.fortanix_dsm.{playbook}"


SHIP, READINESS = _command("ship_backups"), _command("report_readiness")
#: The crontab of the first day, as far as it notices failures
JOBS = (SHIP, _command("verify_backups"), READINESS)
REHEARSE, EXPAND = _command("rehearse"), _command("expand_cluster")
PREPARE = _command(f"prepare_dr_node -e dsm_confirm={DR_NODE}")
SERVE = _command(f"fail_over -e dsm_confirm={DR_NODE} -e dsm_open_service=true -e \"dsm_accepted_by='YOUR-NAME'\"")
#: What the first day sets at its end, and the command that its first page asks the vendor for
SETTINGS = {
    "dsm_rehearsal_host": DR_NODE,
    "dsm_version_argv": ["dsm-release"],
}
#: How a summary names each part
_NAMES = {
    "member": f"{MEMBER}|5\\.6\\.2919|upgraded",
    "dr-node": DR_NODE,
    "spare-node": SPARE_NODE,
    "delivery-host": f"{LANDING}|{LANDING_ADDRESS}|delivery host",
    "backup-job": "backup job",
    "store": "[Ss]tore|event log",
    "newest-backup": "00000002",
    "api-key": "API key|dsm_api_key",
    "certificate": "certificate",
    "master-key": "master key",
    "redirection": "switch DNS|service name",
}
_NODES = ("member", "dr-node", "spare-node")
#: Failures that only show in later backups
_IN_BACKUPS = ("member upgraded", "backup-job damaged", "api-key changed", "master-key changed")
#: Failures that come with the years, and not in the middle of a change
_OF_AGE = (*MODULE_ERRORS, "login-denied", "certificates-expired")
#: Cells in which nothing is left to restore on any node
_HOPELESS = ("disaster: dr-node new-hardware", "disaster: store reinstalled")


class Cell(NamedTuple):
    """A failure, and when it happens."""

    occasion: str
    failure: Failure

    @property
    def name(self) -> str:
        return f"{self.occasion}: {self.failure.name}"

    @property
    def broken_part(self) -> str:
        """On the way home, DR nodes and spare nodes are members, and so are upgraded with their whole cluster."""
        upgrades_cluster = self.occasion == WAY_HOME and self.failure.event == "upgraded"
        return "member" if upgrades_cluster else self.failure.part


def _makes_sense(occasion: str, failure: Failure) -> bool:
    if occasion == DAY:
        # Only a failover runs a command that redirects clients. Readiness names it as untried.
        return failure.part != "redirection"
    if occasion == DISASTER:
        # What happens to a single member does not matter once all are lost.
        return failure.part != "member" or failure.event in ("off", "upgraded")
    if failure.event in _OF_AGE:
        return False
    if occasion == PREPARATION:
        return failure.part in ("member", "dr-node", "delivery-host") or failure.name in ("backup-job off", "store off")
    return failure.part in _NODES and failure.event not in ("changed", "full")


CELLS = tuple(
    Cell(occasion, failure)
    for occasion in (DAY, DISASTER, PREPARATION, WAY_HOME)
    for failure in FAILURES
    if _makes_sense(occasion, failure)
)


# -- the site before the failure --------------------------------------------------------------------------------------


def _succeed(site: GuideSite, *lines: str) -> None:
    for line in lines:
        played = site.paste(line.replace("YOUR-NAME", "Ada"))
        assert played.code == 0, played.output


def make_ready(prepared: GuideSite) -> None:
    """Ship a scheduled backup, and rehearse it."""
    prepared.variables.update(SETTINGS)
    prepared.deliver_scheduled(LAST_KEY)
    _succeed(prepared, SHIP, REHEARSE)


def begin_preparation(unprepared: GuideSite) -> None:
    """Prepare the DR node until it is a member."""
    unprepared.variables.update(SETTINGS)
    unprepared.kill_before("backup_run", next(iter(NODES)))
    unprepared.play("prepare_dr_node", dsm_confirm=DR_NODE)
    assert unprepared.cluster_on(DR_NODE) == unprepared.production and not unprepared.world.scripted


def replace_lost_region(operator: OnCall) -> None:
    """Lose the home region, and follow the status until three other nodes serve clients and the region is repaired."""
    site = operator.site
    site.lose_production()
    operator.lost = frozenset([*NODES, LANDING])
    operator.follow_status(lambda: len(site.world.members(site.served_by())) == len(NODES) and bool(site.served_by()))
    operator.lost = frozenset()
    operator.wants_failback = True


def begin_way_home(ready: GuideSite) -> None:
    """Follow the status through a failover and the first stage of the failback."""
    operator = OnCall(ready)
    replace_lost_region(operator)
    operator.follow_status(lambda: ready.served_by() in map(ready.cluster_on, NODES))


# -- from the failure on ----------------------------------------------------------------------------------------------


def _deliver_hours_later(site: GuideSite, name: str) -> None:
    """Let more time pass than the target for data loss allows, with a scheduled backup at its end if DSM can."""
    site.wait(5 * HOUR)
    site.write(name)
    site.back_up(site.world.members(site.world.service)[0].name, name)


def _spend_day(operator: OnCall, failure: Failure) -> None:
    _deliver_hours_later(operator.site, "scheduled later")
    operator.keep_jobs_green(JOBS)
    has_rehearsed = any("Passed on" in played.summary for _line, played in operator.shift.runs)
    # Only a restore shows these.
    if failure.part in ("dr-node", "master-key") and not has_rehearsed:
        operator.keep_jobs_green([REHEARSE])
    if failure.part == "master-key":
        operator.keep_jobs_green([READINESS])


def _meet_disaster(operator: OnCall, failure: Failure) -> None:
    site = operator.site
    if failure.name in _IN_BACKUPS or failure.part in ("backup-job", "delivery-host"):
        _deliver_hours_later(site, "scheduled later")
    if failure.name in _IN_BACKUPS:
        site.paste(SHIP)
    site.lose_production()
    operator.lost = frozenset([*NODES, LANDING])

    def is_served() -> bool:
        serving = site.world.clusters.get(site.served_by())
        return serving is not None and site.served_by() != site.production

    # He decides that production is lost, and carries on if shipping fails, as the runbook says.
    operator.run(SHIP)
    operator.first_failure = ""
    while not is_served():
        operator.follow(SERVE, operator.run(SERVE), is_served)
    if failure.part == "spare-node":
        operator.follow(EXPAND, operator.run(EXPAND), lambda: len(site.world.members(site.served_by())) == len(NODES))
    if failure.part != "newest-backup" and LAST_KEY not in site.world.clusters[site.served_by()].keys:
        raise Stuck("clients lack a key that the store has")


def _finish_preparation(operator: OnCall, _failure: Failure) -> None:
    operator.keep_jobs_green([PREPARE, READINESS])
    if operator.site.cluster_on(DR_NODE):
        raise Stuck("the DR node is still a member")


def go_home(operator: OnCall, _failure: Failure | None = None) -> None:
    """Follow the status until production is back at the home site."""
    site = operator.site

    def is_home() -> bool:
        return set(site.world.clusters[site.world.service].nodes) == set(NODES)

    operator.follow_status(is_home)
    if not site.served_by():
        raise Stuck("clients are not served")


_SHIFTS = {DAY: _spend_day, DISASTER: _meet_disaster, PREPARATION: _finish_preparation, WAY_HOME: go_home}


def play(cell: Cell, beginning: GuideSite, top: Path) -> OnCall:
    """Play a cell on a copy of the site of its occasion. The ``faults`` of the result are empty if it has passed."""
    site = beginning.copy(top)
    site.rewind_clock()
    operator = OnCall(site)
    cell.failure.happen(site)
    try:
        _SHIFTS[cell.occasion](operator, cell.failure)
    except Stuck as stuck:
        if not (cell.name in _HOPELESS and str(stuck) == NO_RECOVERY):
            operator.faults.append(str(stuck))
    if operator.first_failure and not re.search(_NAMES[cell.broken_part], operator.first_failure):
        operator.faults.append("the first run that fails does not name the broken part")
    return operator
