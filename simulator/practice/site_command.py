# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows and changes the SIMULATED site. Without a command, it shows the site's actual state."""

from __future__ import annotations

import argparse
import json
import os
import re
import subprocess
import sys
from collections.abc import Callable
from typing import Any

from .workspace import Refusal, Workspace

# The modules of the simulator import the collection.
sys.path.append(str(Workspace.of_shell().top))

from person import Person
from playbook_site import RELEASE, Host
from summary_data import Clause

from . import breakdowns, exercises, verdict
from .exercises import EXERCISES, write_time
from .practice_site import PracticeSite
from .terminal import say

UNITS = {"s": 1, "m": 60, "h": 3600, "d": 86400}
LONGEST_WAIT = 3650 * UNITS["d"]
NOTHING_DONE = (
    "Nothing was done: either no change is needed, or the site cannot simulate this manual step. Run playbooks "
    "yourself. See `site --help` for other changes you can make."
)
#: Gets the words after the name of the command, and returns the exit code if that is not 0.
Command = Callable[[Workspace, list[str]], "int | None"]


def _describe_host(site: PracticeSite, host: Host) -> str:
    if not host.alive:
        return "destroyed" if host.name in site.story.destroyed else "off"
    has_cluster = bool(site.cluster_on(host.name))
    is_serving = has_cluster and host.cluster == site.served_by()
    traits = {
        "runs": True,
        "empty": host.has_dsm and not host.cluster,
        "serves clients": is_serving and host.database,
        "in a cluster that serves no clients": has_cluster and not is_serving,
        "no quorum": has_cluster and not site.world.works(host.cluster),
        "database down": has_cluster and not host.database,
        "isolated": host.isolated,
        f"DSM {host.release}": host.has_dsm and not host.release.startswith(RELEASE),
    }
    return ", ".join(trait for trait, is_so in traits.items() if is_so)


def _collect_truth(site: PracticeSite) -> dict[str, Any]:
    world, backups = site.world, site.list_backups()
    serving = world.clusters.get(site.served_by())
    keys = {
        name: {
            "served": serving is not None and name in serving.keys,
            "in_store": any(backup.is_in_store and name in backup.keys for backup in backups),
        }
        for name in site.story.keys
    }
    return {
        "simulated": True,
        "time": write_time(world.now()),
        "exercise": site.story.exercise,
        "hosts": {name: _describe_host(site, host) for name, host in world.hosts.items() if name != "localhost"},
        "served_by": sorted(host.name for host in world.members(site.served_by())),
        "keys": keys,
        "failures": site.story.failures,
    }


def show(workspace: Workspace, words: list[str]) -> None:
    """show the state of the hosts, clients and keys"""
    site = PracticeSite.load(workspace)
    truth = _collect_truth(site)
    if words == ["--json"]:
        print(json.dumps(truth, indent=2))
        return
    print(f"The SIMULATED site at {truth['time']}\n")
    for name, state in sorted(truth["hosts"].items()):
        print(f"  {name:13}{site.world.hosts[name].address:15}{state}")
    print(f"\nClients are served by {', '.join(truth['served_by']) or 'nobody'}.\n")
    for name, key in truth["keys"].items():
        served, stored = "served" if key["served"] else "NOT served", "" if key["in_store"] else "not "
        print(f"  {name:12} {served}, {stored}in the store")
    if truth["failures"]:
        print(f"\nBroken: {', '.join(truth['failures'])}")
    if pages := sorted((site.top / "reports").glob("*.html")):
        print("\nReports to open in a browser:", *(f"  {page}" for page in pages), sep="\n")


def start(workspace: Workspace, words: list[str]) -> None:
    """start an exercise, or list the exercises"""
    if not words:
        print("Start an exercise with `site start NAME`:", *exercises.list_exercises(), sep="\n")
        return
    site = exercises.start(workspace, words[0], " ".join(words[1:]))
    site.store()
    say(f"\n{site.story.page}\n")
    if site.story.exercise != "demo":
        say("`site off HOST` powers off a host. `site point HOST` changes DNS.")
        say("This is SIMULATED. `site check` checks your progress. `site solve` shows one solution.")


def pager(workspace: Workspace, _words: list[str]) -> None:
    """repeat the exercise's pager message"""
    say(PracticeSite.load(workspace).story.page or "The pager is silent. `site start` lists the exercises.")


def check(workspace: Workspace, _words: list[str]) -> int:
    """check the goals; exit with 1 if any is not met"""
    site = PracticeSite.load(workspace)
    exercise = EXERCISES.get(site.story.exercise)
    judged = verdict.judge(site, exercise.goals if exercise else ())
    for finding in judged.findings:
        print(f"  {'yes' if finding.is_met else 'NO':5}{finding.goal}")
    for key in judged.lost_keys:
        if key.source:
            say(f"{key.name} is lost, but could have been recovered from {key.source}.")
        else:
            say(f"{key.name} is lost through no fault of yours: no usable backup contained it.")
    outcome = ("Solved" if judged.is_solved else "Not solved") if exercise else "No exercise has begun"
    print(f"{outcome}, on the SIMULATED site.")
    return 0 if judged.is_solved else 1


def solve(workspace: Workspace, _words: list[str]) -> int:
    """restart the exercise and run a sample solution"""
    site = PracticeSite.load(workspace)
    if not site.story.exercise:
        raise Refusal("No exercise has begun. `site start` lists them.")
    site = exercises.start_again(site)
    site.store()
    for line in EXERCISES[site.story.exercise].solve(site):
        if line.startswith("#"):
            say("", line)
            continue
        print(f"\n$ {line}", flush=True)
        # A step may fail, as it does in a real disaster. The state decides.
        subprocess.run(["sh", "-c", line], cwd=site.top, env=workspace.environment(), input=b"", check=False)
    print("\n$ site check")
    return check(workspace, [])


def wait(workspace: Workspace, words: list[str]) -> None:
    """advance the clock; backups are made but not shipped"""
    duration = re.fullmatch(r"([0-9]{1,9})([smhd])", "".join(words))
    if duration is None or int(duration[1]) * UNITS[duration[2]] > LONGEST_WAIT:
        raise Refusal("Specify a duration of up to ten years, for example: site wait 90m, 2h or 3d.")
    site = PracticeSite.load(workspace)
    arrived = site.let_time_pass(int(duration[1]) * UNITS[duration[2]])
    site.store()
    print(f"The time is now {write_time(site.world.now())}. Backups delivered by DSM in the meantime: {arrived}.")


def key(workspace: Workspace, words: list[str]) -> None:
    """create a key as a client"""
    site = PracticeSite.load(workspace)
    name = " ".join(words) or f"key-{len(site.story.keys) + 1}"
    site.create_key(name)
    site.store()
    print(f"A client has created {name}.")


def switch_off(workspace: Workspace, words: list[str]) -> None:
    """power off hosts"""
    _switch(workspace, words, is_on=False)


def switch_on(workspace: Workspace, words: list[str]) -> None:
    """power on hosts"""
    _switch(workspace, words, is_on=True)


def _switch(workspace: Workspace, words: list[str], is_on: bool) -> None:
    site = PracticeSite.load(workspace)
    hosts = [site.find_host(name) for name in " ".join(words).replace(",", " ").split() or [""]]
    for host in hosts:
        if is_on and host.name in site.story.destroyed:
            raise Refusal(f"{host.name} is destroyed in this exercise and cannot be powered on.")
        host.alive = is_on
    breakdowns.forget_mended(site)
    site.store()
    say(*(f"{host.name} is {'on' if is_on else 'off'}." for host in hosts))


def break_part(workspace: Workspace, words: list[str]) -> None:
    """simulate a failure, or list the failures"""
    if not words:
        print("Simulate a failure with `site break PART EVENT`:", *breakdowns.list_failures(), sep="\n")
        return
    site = PracticeSite.load(workspace)
    breakdowns.let_happen(site, " ".join(words))
    site.store()
    print(f"Simulated failure: {' '.join(words)}.")


def repair(workspace: Workspace, words: list[str]) -> None:
    """repair one part, or all parts"""
    site = PracticeSite.load(workspace)
    told = breakdowns.repair(site, " ".join(words))
    site.store()
    say(*told)


def do(workspace: Workspace, words: list[str]) -> int:
    """perform the last summary's manual steps, or WORDS"""
    site = PracticeSite.load(workspace)
    summary = exercises.read_summary(workspace)
    if not words and not summary.entries:
        raise Refusal(
            "The last playbook did not print a summary. Run a playbook, or specify an action: site do start fra-dsm1"
        )
    story = site.story
    is_false_alarm = story.exercise == "false-alarm"
    operator = Person(site, story.destroyed, wants_failover=bool(story.deleted), is_false_alarm=is_false_alarm)
    done = operator.perform(Clause(" ".join(words))) if words else operator.follow(summary).done
    breakdowns.forget_mended(site)
    site.store()
    say(*[f"Done by hand: {what}." for what in done] or [NOTHING_DONE])
    return 0 if done else 1


def point(workspace: Workspace, words: list[str]) -> None:
    """point the service name to a node"""
    site = PracticeSite.load(workspace)
    site.point_clients_to(" ".join(words))
    site.store()
    print(f"The service name points to {words[0]}.")


def reset(workspace: Workspace, _words: list[str]) -> None:
    """start afresh, with a prepared DR node"""
    exercises.prepare(workspace).store()
    print("The SIMULATED site is new: production serves clients, and the DR node is prepared.")


#: How each command is written
COMMANDS: dict[str, Command] = {
    "show [--json]": show,
    "start [EXERCISE]": start,
    "pager": pager,
    "check": check,
    "solve": solve,
    "wait DURATION": wait,
    "key [NAME]": key,
    "off HOST...": switch_off,
    "on HOST...": switch_on,
    "break [PART EVENT]": break_part,
    "repair [PART]": repair,
    "do [WORDS]": do,
    "point HOST": point,
    "reset": reset,
}


def main() -> None:
    by_name = {usage.split()[0]: command for usage, command in COMMANDS.items()}
    parser = argparse.ArgumentParser(
        prog="site",
        usage="site [COMMAND]",
        description=__doc__,
        epilog="\n".join(f"  site {usage:20}{command.__doc__}" for usage, command in COMMANDS.items()),
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument("name", metavar="COMMAND", nargs="?", default="show", choices=by_name, help=argparse.SUPPRESS)
    arguments = parser.parse_args(["--help"] if {"-h", "--help", "help"} & set(sys.argv[1:3]) else sys.argv[1:2])
    words = sys.argv[2:]
    if words and (arguments.name in COMMANDS or (arguments.name == "show" and words != ["--json"])):
        parser.error(f"{arguments.name} does not take {' '.join(words)}")
    try:
        sys.exit(by_name[arguments.name](Workspace.of_shell(), words))
    except Refusal as refusal:
        say(refusal, file=sys.stderr)
        sys.exit(Refusal.EXIT_CODE)
    except KeyboardInterrupt:
        sys.exit(130)
    except BrokenPipeError:
        # Python would complain again when it closes the output.
        os._exit(141)
