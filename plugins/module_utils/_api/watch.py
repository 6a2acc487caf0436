# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Observes a cluster once, and reports when its state has changed. Role quorum_watch runs it with a timer.

Usage: ``python3 -m PACKAGE._api.watch CONFIG.json``. It only needs the standard library, and never changes a cluster.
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
from .._base.process.site_commands import SiteCommand, redact
from . import health, watch_rules
from .client import Api, Endpoint

Config = t.Mapping[str, t.Any]
#: Maximum number of undelivered events that are kept. The oldest ones are dropped.
MOST_UNDELIVERED = 20
COMMAND_SECONDS = 60.0


def observe(config: Config) -> watch_rules.Observation:
    """Return the state of the cluster. Its nodes, a replaced production and the reference hosts are asked at once."""
    with ThreadPoolExecutor(max_workers=32) as pool:
        elsewhere = pool.map(lambda reference: _reaches(reference, config["timeout"]), config["references"])
        states = list(pool.map(lambda endpoint: _state(endpoint, config), [*config["endpoints"], *config["replaced"]]))
        reached = list(elsewhere)
    nodes = {endpoint["name"]: state for endpoint, state in zip(config["endpoints"], states)}
    again = watch_rules.running_again(config["replaced"], states[len(config["endpoints"]) :])
    summary = health.summarise([{"state": state} for state in states[: len(config["endpoints"])]])
    return watch_rules.observe(summary, nodes, reached, again)


def _state(endpoint: Config, config: Config) -> str:
    address = Endpoint(endpoint["address"], endpoint.get("port", 443), config["host"] or None)
    return Api(address, config["ca_path"] or None, config["timeout"]).state()[0].state


def _reaches(reference: str, timeout: float) -> bool:
    """Whether a reference host accepts or refuses a connection: both show that the network works."""
    place = watch_rules.reference(reference)
    if place is None:  # run() has reported it
        return False
    try:
        with socket.create_connection(place, timeout):
            return True
    except ConnectionRefusedError:
        return True
    except OSError:
        return False


def report(event: t.Mapping[str, t.Any], argv: t.Sequence[str]) -> str:
    """Run the operator's command with the event as JSON on its standard input. Return why it failed, or ''."""
    try:
        done = subprocess.run(
            watch_rules.fill(argv, event),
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
    said = redact(printed, SiteCommand(argv).possible_secrets)[-500:]
    return f"ended with exit code {done.returncode}{said and ': '}{said.rstrip('.')}" if done.returncode else ""


def _remembered(path: str) -> watch_rules.Memory:
    """Return the memory of the last run, or an empty one if its file is missing or cannot be read."""
    try:
        with open(path, encoding="utf-8") as stream:
            found = json.load(stream)
        return watch_rules.Memory(**{**found, "undelivered": tuple(found["undelivered"])})
    except (OSError, ValueError, TypeError, KeyError):
        return watch_rules.Memory()


def run(config: Config) -> int:
    """One observation. Returns 1 when an event could not be delivered; the next run tries again."""
    for reason in watch_rules.reference_reasons(config["references"]):
        sys.stderr.write(f"{reason.message}. What to do: {reason.remedy}.\n")
    memory = _remembered(config["memory"])
    seen = observe(config)
    now = time.time()
    memory, tests = watch_rules.introduce(memory, config["notify_argv"], config.get("notify_on"), now)
    memory, events = watch_rules.decide(memory, seen, now, config["heartbeat"])
    events = [*tests, *events]
    problem = ""
    reports = [*memory.undelivered, *(event.as_dict() for event in events)]
    waiting = [event for event in reports if watch_rules.wanted(event, config.get("notify_on"))]
    for event in events:
        sys.stdout.write(f"{event.message}. {event.next_step}\n")
    while config["notify_argv"] and waiting and not problem:
        problem = report(waiting[0], config["notify_argv"])
        if not problem:
            del waiting[0]
    memory = replace(memory, undelivered=tuple(waiting[-MOST_UNDELIVERED:]) if config["notify_argv"] else ())
    write_atomic(config["memory"], json.dumps(asdict(memory)).encode())
    if config["metrics"]:
        write_atomic(config["metrics"], watch_rules.metrics(memory, seen, now, health.STATES).encode(), 0o644)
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
    # Earlier releases did not write it.
    config.setdefault("replaced", [])
    try:
        return run(config)
    except OSError as error:
        place = os.path.dirname(str(error.filename or config["metrics"]))
        sys.stderr.write(f"watch: nothing can be written in {place}: {error.strerror}\n")
    except DsmError as error:
        sys.stderr.write(f"watch: {error.message} {error.remedy}\n")
    return 2


if __name__ == "__main__":
    raise SystemExit(main(sys.argv[1:]))
