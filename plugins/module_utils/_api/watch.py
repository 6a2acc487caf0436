# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks a cluster once and reports any change of state. The quorum_watch role runs this from a timer.

Usage: ``python3 -m PACKAGE._api.watch CONFIG.json``. It needs only the standard library and never modifies a cluster.
"""

from __future__ import annotations

import json
import os
import socket
import subprocess
import sys
import time
import typing as t
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, replace

from .._base.errors import DsmError
from .._base.filesystem.atomic_write import write_atomic
from .._base.problems import format_problem
from .._base.process.site_commands import SiteCommand, redact_secrets
from . import health, watch_rules
from .client import ApiClient, ApiEndpoint

Config = t.Mapping[str, t.Any]
#: Maximum number of undelivered events that are kept. The oldest ones are dropped.
MOST_UNDELIVERED = 20
COMMAND_SECONDS = 60.0


def observe_cluster(config: Config) -> watch_rules.WatchObservation:
    """Return the cluster's state, querying its nodes, any former production and the reference hosts in parallel."""
    with ThreadPoolExecutor(max_workers=32) as pool:
        elsewhere = pool.map(lambda reference: _can_reach(reference, config["timeout"]), config["references"])
        states = list(
            pool.map(
                lambda endpoint: _read_endpoint_state(endpoint, config), [*config["endpoints"], *config["replaced"]]
            )
        )
        reached = list(elsewhere)
    nodes = {endpoint["name"]: state for endpoint, state in zip(config["endpoints"], states)}
    again = watch_rules.find_revived_hosts(config["replaced"], states[len(config["endpoints"]) :])
    summary = health.summarise_endpoints([{"state": state} for state in states[: len(config["endpoints"])]])
    return watch_rules.build_observation(summary, nodes, reached, again)


def _read_endpoint_state(endpoint: Config, config: Config) -> str:
    address = ApiEndpoint(endpoint["address"], endpoint.get("port", 443), config["host"] or None)
    return ApiClient(address, config["ca_path"] or None, config["timeout"]).state()[0].state


def _can_reach(reference: str, timeout: float) -> bool:
    """Whether a reference host accepts or refuses a connection: both show that the network works."""
    place = watch_rules.parse_reference_host(reference)
    if place is None:  # run() has reported it
        return False
    try:
        with socket.create_connection(place, timeout):
            return True
    except ConnectionRefusedError:
        return True
    except OSError:
        return False


def run_notify_command(event: t.Mapping[str, t.Any], argv: t.Sequence[str]) -> str:
    """Run the operator's command with the event as JSON on standard input. Return an error message, if any."""
    try:
        # pylint: disable-next=ansible-bad-function  # a timer runs this file, without Ansible
        done = subprocess.run(
            watch_rules.fill_notify_command(argv, event),
            input=json.dumps(event).encode(),
            capture_output=True,
            timeout=COMMAND_SECONDS,
            check=False,
        )
    except subprocess.TimeoutExpired:
        return f"did not finish within {COMMAND_SECONDS:g} s"
    except OSError as error:
        return f"could not be started: {error.strerror}"
    printed = " ".join((done.stderr.strip() or done.stdout).decode("utf-8", "replace").split())
    said = redact_secrets(printed, SiteCommand(argv).possible_secrets)[-500:]
    return f"exited with code {done.returncode}{said and ': '}{said.rstrip('.')}" if done.returncode else ""


def _read_memory(path: str) -> watch_rules.WatchMemory:
    """Return the state saved by the last run, or an empty state if the file is missing or unreadable."""
    try:
        with open(path, encoding="utf-8") as stream:
            found = json.load(stream)
        return watch_rules.WatchMemory(**{**found, "undelivered": tuple(found["undelivered"])})
    except (OSError, ValueError, TypeError, KeyError):
        return watch_rules.WatchMemory()


def watch_once(config: Config) -> int:
    """Make one observation. Return 1 if an event could not be delivered; the next run will retry it."""
    for reason in watch_rules.check_reference_hosts(config["references"]):
        sys.stderr.write(f"{format_problem(reason)}\n")
    memory = _read_memory(config["memory"])
    seen = observe_cluster(config)
    now = time.time()
    memory, tests = watch_rules.plan_test_report(memory, config["notify_argv"], config.get("notify_on"), now)
    memory, events = watch_rules.plan_reports(memory, seen, now, config["heartbeat"])
    events = [*tests, *events]
    problem = ""
    reports = [*memory.undelivered, *(event.as_dict() for event in events)]
    waiting = [event for event in reports if watch_rules.is_event_wanted(event, config.get("notify_on"))]
    for event in events:
        sys.stdout.write(f"{event.message}. {event.next_step}\n")
    while config["notify_argv"] and waiting and not problem:
        problem = run_notify_command(waiting[0], config["notify_argv"])
        if not problem:
            del waiting[0]
    memory = replace(memory, undelivered=tuple(waiting[-MOST_UNDELIVERED:]) if config["notify_argv"] else ())
    write_atomic(config["memory"], json.dumps(asdict(memory)).encode())
    if config["metrics"]:
        write_atomic(
            config["metrics"], watch_rules.format_watch_metrics(memory, seen, now, health.STATES).encode(), 0o644
        )
    if problem:
        command = f"dsm_watch_notify_argv: {config['notify_argv'][0]}"
        sys.stderr.write(f"{command} {problem}. Reports queued for the next run: {len(waiting)}.\n")
    return 1 if problem else 0


def main(arguments: t.Sequence[str]) -> int:
    """Read the configuration, run once, and return the exit code."""
    if len(arguments) != 1:
        sys.stderr.write("usage: watch CONFIG.json\n")
        return 2
    try:
        with open(arguments[0], encoding="utf-8") as stream:
            config = json.load(stream)
    except (OSError, ValueError) as error:
        sys.stderr.write(f"watch: {os.path.basename(arguments[0])} cannot be used: {error}\n")
        return 2
    try:
        return watch_once(config)
    except OSError as error:
        place = os.path.dirname(str(error.filename or config["metrics"]))
        sys.stderr.write(f"watch: cannot write to {place}: {error.strerror}\n")
    except DsmError as error:
        sys.stderr.write(f"watch: {error.message} {error.remedy}\n")
    return 2


if __name__ == "__main__":
    raise SystemExit(main(sys.argv[1:]))
