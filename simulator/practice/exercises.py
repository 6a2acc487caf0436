# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Defines the exercises: each has a starting state, a pager message, goals and a sample solution."""

from __future__ import annotations

import random
import sys
import textwrap
import time
from collections.abc import Callable, Iterator
from typing import NamedTuple

import yaml
from failures import NEXT_RELEASE
from guide_site import FILLED_IN, HOST_LIST, LANDING, RECOVERY_PASSWORD, SCP_PASSWORD, SECRETS, VAULT_PASSWORD
from playbook_site import API_KEY, DR_NODE, NODES, OUT_OF_REGION, SPARE_NODES, STORE_HOST
from summary_data import Summary, load_summary

from . import breakdowns, verdict
from .practice_site import BY_HAND, HOUR, NEW_NODE, PracticeSite, clear
from .situations import played_once
from .workspace import Refusal, Workspace

#: The keys of clients: the first is older than the golden backup, and the others follow in this order.
OLD_KEY, SHIPPED_KEY, NEW_KEY, LATEST_KEY = "payroll-key", "invoice-key", "signing-key", "webshop-key"
MEMBERS, RECOVERY = ", ".join(NODES), ",".join([DR_NODE, *SPARE_NODES])
CONFIRM = f"-e dsm_confirm={DR_NODE}"
OPEN, ACCEPT, ATTEST = "-e dsm_open_service=true", "-e dsm_accepted_by=Trainee", "-e dsm_attested_by=Trainee"
SERVE = f"fail_over {CONFIRM} {OPEN} {ACCEPT}"
#: What the network team does when a failover waits for it
POINT = f"site point {DR_NODE}"
#: The failures that the random exercise draws from: people can repair them, and the state shows whether they have.
DRAWN = (
    *("member off", "member damaged", "dr-node off", "dr-node upgraded", "dr-node full", "spare-node off"),
    *("delivery-host off", "delivery-host full", "backup-job off", "backup-job changed", "backup-job damaged"),
    *("store off", "store full"),
)


class Exercise(NamedTuple):
    """An exercise. ``begin`` builds the site; ``solve`` yields shell commands, each run before the next is read."""

    name: str
    about: str
    begin: Callable[[Workspace], PracticeSite]
    goals: tuple[verdict.Goal, ...]
    solve: Callable[[PracticeSite], Iterator[str]]


def write_command(playbook: str) -> str:
    return f"ansible-playbook -i inventory kmsops.fortanix_dsm.{playbook}"


def write_time(moment: float) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(moment))


def read_summary(workspace: Workspace) -> Summary:
    """Return the last playbook's summary."""
    return Summary.from_dict(load_summary(workspace.last_run))


def _play(site: PracticeSite, playbook: str) -> None:
    """Run a playbook to build an exercise's starting state."""
    print(f"Building the site: {playbook.split(maxsplit=1)[0]} ...", file=sys.stderr, flush=True)
    played = site.paste(write_command(playbook))
    if "REDIRECT_BY_HAND" in played.output:
        site.point_clients_to(DR_NODE)
        played = site.paste(write_command(playbook))
    if played.code != 0:
        raise Refusal(f"{played.output}\nThe site could not be built because this playbook failed.")


# -- situations -------------------------------------------------------------------------------------------------------


@played_once
def _fill_in(workspace: Workspace) -> PracticeSite:
    """The inventory is complete, and no playbook has changed a host."""
    clear(workspace)
    print("Building the site: discover ...", file=sys.stderr, flush=True)
    site = PracticeSite(workspace)
    site.create_key(OLD_KEY)
    return site


@played_once
def prepare(workspace: Workspace) -> PracticeSite:
    """The DR node is prepared, and the store has its golden backup."""
    site = _fill_in(workspace)
    _play(site, f"prepare_dr_node {CONFIRM}")
    return site


@played_once
def _operate(workspace: Workspace) -> PracticeSite:
    """The store has a scheduled backup, and production has a key that is newer."""
    site = prepare(workspace)
    # A backup is as old as the start that the schedule has before its delivery, so let that be at minute 12.
    site.wait(HOUR + (12 * 60 - site.world.now()) % HOUR)
    site.create_key(SHIPPED_KEY)
    site.deliver_backups()
    site.wait(15 * 60)
    _play(site, "ship_backups")
    site.create_key(NEW_KEY)
    return site


@played_once
def _fail_over(workspace: Workspace) -> PracticeSite:
    """Production is off, and the DR node serves clients without the newest key."""
    site = _operate(workspace)
    site.lose_production()
    _play(site, f"fail_over {CONFIRM} {OPEN} -e dsm_accepted_by=Colleague")
    return site


# -- the first day ----------------------------------------------------------------------------------------------------

_SPARES = " and ".join(f"{name} ({OUT_OF_REGION[name]})" for name in SPARE_NODES)
_VENDOR_COMMANDS = ("_argv", "_restore_steps", "_replication_steps")
_SUPPORT_SAYS = {name: value for name, value in FILLED_IN.items() if name.endswith(_VENDOR_COMMANDS)}


def _write_variables(variables: dict[str, object]) -> str:
    return yaml.safe_dump(variables, default_flow_style=None, sort_keys=False, width=120)


def _begin_first_day(workspace: Workspace) -> PracticeSite:
    site = _fill_in(workspace)
    site.undo_first_day()
    site.story.page = f"""\
TICKET: DSM has no disaster recovery. Set it up and pass a rehearsal.

Production runs on {MEMBERS} and delivers its backups to {LANDING}.
The other region has the empty node {DR_NODE} and the backup store {STORE_HOST}.
Its spare nodes are {_SPARES}.
The DSM administrator has created the canary app. Its API key is {API_KEY}
The password for DSM's account on {LANDING} is {SCP_PASSWORD}
For the new account on {STORE_HOST}, use the password {RECOVERY_PASSWORD}
The vault password, already configured in this shell, is {VAULT_PASSWORD}
Fortanix support has supplied these commands:

{_write_variables(_SUPPORT_SAYS)}
Follow docs/first-day.md."""
    return site


def _solve_first_day(_site: PracticeSite) -> Iterator[str]:
    variables = "inventory/group_vars/all"
    yield f"ansible-playbook -i {HOST_LIST} --become kmsops.fortanix_dsm.discover"
    for name, secret in SECRETS.items():
        yield f"echo {secret} | ansible-vault encrypt_string --stdin-name {name} >> {variables}/vault.yml"
    yield f"cat >> {variables}/dsm.yml <<'END'\n{_write_variables(FILLED_IN | BY_HAND)}END"
    yield write_command("create_recovery_account")
    yield write_command(f"prepare_dr_node {CONFIRM}")
    yield write_command(f"rehearse -e dsm_rehearsal_host={DR_NODE}")


# -- disasters --------------------------------------------------------------------------------------------------------


def _begin_lost_region(workspace: Workspace) -> PracticeSite:
    site = _operate(workspace)
    site.wait(45 * 60)
    site.deliver_backups()
    site.wait(5 * 60)
    site.lose_production()
    site.world.hosts[NEW_NODE].alive = False
    site.story.destroyed = frozenset([*NODES, LANDING, NEW_NODE])
    site.story.page = f"""\
CRITICAL: DSM is down. No response from {MEMBERS} and {LANDING}.

The provider reports that the region was lost at {write_time(site.world.now())} and will not be back this week.
Restore service to clients safely. Follow docs/disaster-runbook.md."""
    return site


def _solve_lost_region(_site: PracticeSite) -> Iterator[str]:
    yield from map(write_command, ("cluster_status", SERVE))
    yield POINT
    yield from map(write_command, (SERVE, "expand_cluster"))


def _begin_deleted_keys(workspace: Workspace) -> PracticeSite:
    site = _operate(workspace)
    site.wait(45 * 60)
    site.deliver_backups()
    site.wait(40 * 60)
    story = site.story
    story.deleted, story.last_good_time = frozenset([OLD_KEY, SHIPPED_KEY]), site.world.now()
    for name in story.deleted:
        del site.world.clusters[site.production].keys[name]
    site.wait(20 * 60)
    site.create_key(LATEST_KEY)
    site.deliver_backups()
    site.wait(10 * 60)
    story.page = f"""\
CRITICAL: Applications cannot decrypt. DSM is responding, but {OLD_KEY} and {SHIPPED_KEY} do not exist.

The audit log shows that a script deleted them at {write_time(story.last_good_time)}.
Recover these keys with as little other data loss as possible. Follow docs/disaster-runbook.md."""
    return site


def _solve_deleted_keys(site: PracticeSite) -> Iterator[str]:
    yield write_command("ship_backups")
    choice = f"-e dsm_backup_id=before:{write_time(site.story.last_good_time)}"
    yield write_command(f"fail_over {CONFIRM} {choice}")
    yield "site do switch the old production off"
    yield write_command(f"{SERVE} {choice}")
    yield POINT
    yield from map(write_command, (f"{SERVE} {choice}", "expand_cluster"))


def _begin_lost_quorum(workspace: Workspace) -> PracticeSite:
    site = _operate(workspace)
    breakdowns.let_happen(site, "quorum off")
    site.story.page = f"""\
CRITICAL: DSM has lost its quorum, and clients cannot write. No response from {" and ".join(list(NODES)[1:])}.

Both data centres report a power cut. They expect power to be restored within half an hour (`site repair`).
Decide what to do. Follow docs/disaster-runbook.md."""
    return site


def _solve_lost_quorum(_site: PracticeSite) -> Iterator[str]:
    yield write_command("cluster_status")
    yield "site wait 30m"
    yield "site repair"
    yield write_command("recover_nodes")


def _begin_false_alarm(workspace: Workspace) -> PracticeSite:
    site = _fail_over(workspace)
    site.wait(10 * 60)
    site.bring_production_back()
    site.story.page = f"""\
CRITICAL: Two DSM clusters are running. {MEMBERS} are responding again. Clients cannot find {NEW_KEY}.

A colleague failed over to {DR_NODE} ten minutes ago. Its audit log shows that no client has written there.
See docs/failover.md, "It was a false alarm"."""
    return site


def _solve_false_alarm(site: PracticeSite) -> Iterator[str]:
    yield write_command("cluster_status")
    yield f"site point {next(iter(NODES))}"
    yield write_command(f"abort_recovery {CONFIRM} {ATTEST}")
    # Clients can have reached the recovery, so that run refuses, and prints a command with a token.
    yield from [command for command in read_summary(site.workspace).commands() if "WAS_OPENED:" in command][-1:]


@played_once
def _begin_way_home(workspace: Workspace) -> PracticeSite:
    site = _fail_over(workspace)
    _play(site, "expand_cluster")
    _play(site, "discover")
    site.create_key(LATEST_KEY)
    site.bring_production_back()
    site.story.given_up = frozenset([NEW_KEY])
    site.story.page = f"""\
TICKET: The home region has been repaired. Fail back to {MEMBERS}.

Since the failover, {RECOVERY.replace(",", ", ")} have been serving clients. A client created {LATEST_KEY} there.
The old nodes have power again. {NEW_KEY} exists only on these nodes, so keep a backup of it.
Follow docs/failover.md, "When the old site has power again"."""
    return site


def _solve_way_home(_site: PracticeSite) -> Iterator[str]:
    stage = f"fail_back -e dsm_confirm={RECOVERY} {ATTEST}"
    yield from map(write_command, ("save_former_production", stage, f"{stage} {OPEN}"))
    yield f"site point {next(iter(NODES))}"
    yield write_command(f"{stage} {OPEN} {ACCEPT}")


# -- an upgrade -------------------------------------------------------------------------------------------------------


@played_once
def _begin_upgrade(workspace: Workspace) -> PracticeSite:
    site = _operate(workspace)
    _play(site, f"rehearse {CONFIRM}")
    site.wait(30 * 60)
    site.upgrade(NEXT_RELEASE, *NODES)
    site.create_key(LATEST_KEY)
    release = site.world.hosts[next(iter(NODES))].release
    site.story.page = f"""\
TICKET: The DSM team has upgraded {MEMBERS} to DSM {release}. Restore disaster readiness.

A client has since created {LATEST_KEY}. `site do install DSM VERSION on HOST` upgrades a host.
Follow docs/daily-operation.md, "Upgrade DSM"."""
    return site


def _solve_upgrade(_site: PracticeSite) -> Iterator[str]:
    yield write_command("report_readiness")
    yield f"site do install DSM {NEXT_RELEASE} on {DR_NODE}"
    yield from map(write_command, (f"prepare_dr_node {CONFIRM}", "ship_backups -e dsm_backup_now=true"))
    yield write_command(f"rehearse -e dsm_rehearsal_host={DR_NODE}")
    yield f"site do install DSM {NEXT_RELEASE} on {', '.join(SPARE_NODES)}"
    yield "echo 'dsm_version_argv: [dsm-release]' > inventory/group_vars/all/version.yml"
    yield write_command("report_readiness")


# -- an ordinary failure, and the demo --------------------------------------------------------------------------------


def _begin_with_failure(workspace: Workspace, name: str = "") -> PracticeSite:
    """Inject a failure, and use the scheduled jobs' output three hours later as the pager message."""
    site = _operate(workspace)
    site.story.drawn = name or random.choice(DRAWN)
    breakdowns.let_happen(site, site.story.drawn)
    site.let_time_pass(3 * HOUR)
    print("Building the site: the scheduled jobs ...", file=sys.stderr, flush=True)
    # This site has never been rehearsed. That risk would page the trainee whatever the failure is.
    runs = [site.play("ship_backups"), site.play("report_readiness", dsm_fail_when="not_ready")]
    silence = "No job has failed, but a colleague suspects that something was changed today."
    alert = next((run.summary for run in runs if run.code != 0), silence)
    page = textwrap.shorten(f"WARNING: {alert}", width=200)
    site.story.page = f"{page}\n\nFind the cause and restore disaster readiness."
    return site


def _solve_failure(site: PracticeSite) -> Iterator[str]:
    yield write_command("check_setup")
    yield from (f"site repair {name}" for name in site.story.failures)
    yield "site wait 1h"
    yield write_command("ship_backups")


def _begin_demo(workspace: Workspace) -> PracticeSite:
    site = _fill_in(workspace)
    # Nobody is there to redirect clients by hand.
    site.variables.update({name: FILLED_IN[name] for name in BY_HAND})
    site.story.page = f"""\
This site is SIMULATED: no DSM is running and no host is contacted. Ansible, the playbooks and the modules are real.
Production runs on {MEMBERS} and delivers its backups to {LANDING} in the same region.
Another region has the DR node {DR_NODE}, two spare nodes and the backup store {STORE_HOST}.
The inventory was generated by discover and completed as described in docs/first-day.md. Its secrets are in a vault."""
    return site


def _solve_demo(_site: PracticeSite) -> Iterator[str]:
    yield "# 1 of 5: Prepare the DR node. It joins production once, so that it can decrypt the backups."
    yield write_command(f"prepare_dr_node {CONFIRM}")
    yield "# 2 of 5: Ship a scheduled backup to the other region."
    yield f"site key {SHIPPED_KEY}"
    yield "site wait 1h"
    yield write_command("ship_backups")
    yield "# 3 of 5: Rehearse the recovery while production stays online."
    yield from map(write_command, (f"rehearse {CONFIRM}", "report_readiness"))
    yield "# 4 of 5: Lose production, restore the newest backup on the DR node and redirect clients."
    yield "site break production off"
    yield write_command(SERVE)
    yield "# 5 of 5: Expand the cluster to three nodes while it serves clients."
    yield write_command("expand_cluster")
    yield "site"


_RECOVERED = (verdict.has_three_nodes, verdict.delivers_backups)
_AS_BEFORE = (verdict.has_three_nodes, verdict.is_at_home, verdict.has_ready_dr_node)
_ALL = (
    Exercise(
        "first-day",
        "set up disaster recovery and pass a rehearsal",
        _begin_first_day,
        (*_AS_BEFORE, verdict.has_recovery_account, verdict.has_rehearsed),
        _solve_first_day,
    ),
    Exercise("lost-region", "production is permanently lost", _begin_lost_region, _RECOVERED, _solve_lost_region),
    Exercise("deleted-keys", "a script has deleted keys", _begin_deleted_keys, _RECOVERED, _solve_deleted_keys),
    Exercise("lost-quorum", "two of three nodes are down", _begin_lost_quorum, _AS_BEFORE, _solve_lost_quorum),
    Exercise("false-alarm", "production is back after a failover", _begin_false_alarm, _AS_BEFORE, _solve_false_alarm),
    Exercise(
        "way-home",
        "fail back after the home region is repaired",
        _begin_way_home,
        (*_AS_BEFORE, verdict.has_stored_former_keys),
        _solve_way_home,
    ),
    Exercise(
        "upgrade",
        "production has been upgraded",
        _begin_upgrade,
        (*_AS_BEFORE, verdict.has_spare_nodes, verdict.has_stored_all_keys, verdict.has_rehearsed_release),
        _solve_upgrade,
    ),
    Exercise(
        "random",
        "find out which part has failed",
        _begin_with_failure,
        (*_AS_BEFORE, verdict.has_spare_nodes, verdict.has_stored_all_keys),
        _solve_failure,
    ),
    Exercise(
        "demo", "the scenario that make demo runs", _begin_demo, (*_RECOVERED, verdict.has_stored_all_keys), _solve_demo
    ),
)
EXERCISES = {exercise.name: exercise for exercise in _ALL}


def list_exercises() -> list[str]:
    return [f"  {exercise.name:15}{exercise.about}" for exercise in _ALL]


def start(workspace: Workspace, name: str, failure: str = "") -> PracticeSite:
    """Reset the site to an exercise's starting state. ``failure`` selects the random exercise's failure."""
    if name not in EXERCISES:
        raise Refusal("\n".join([f"There is no exercise {name}. Available exercises:", *list_exercises()]))
    if failure and (name != "random" or failure not in DRAWN):
        raise Refusal(f"Only the random exercise accepts a failure, which must be one of: {', '.join(DRAWN)}.")
    site = _begin_with_failure(workspace, failure) if failure else EXERCISES[name].begin(workspace)
    site.story.exercise = name
    site.story.sources = verdict.find_sources(site, can_wait=True)
    workspace.last_run.unlink(missing_ok=True)
    return site


def start_again(site: PracticeSite) -> PracticeSite:
    """Reset a site to the starting state of its exercise."""
    return start(site.workspace, site.story.exercise, site.story.drawn)
