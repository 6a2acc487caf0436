# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs one playbook on a simulated site, and returns its processor time and memory."""

from __future__ import annotations

import contextlib
import ctypes
import json
import os
import signal
import subprocess
import sys
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any, NamedTuple
from unittest import mock

HERE = Path(__file__).resolve().parent
#: Option of prctl(2) with which this process inherits the workers that Ansible does not wait for
PR_SET_CHILD_SUBREAPER = 36
#: Files in the site's directory
SOCKET, COSTS = "hosts.socket", "hosts.costs"


class Usage(NamedTuple):
    """The total processor time of some processes, and the peak memory of the largest one."""

    seconds: float = 0.0
    megabytes: float = 0.0

    def add_process(self, seconds: float, kibibytes: int) -> Usage:
        return Usage(self.seconds + seconds, max(self.megabytes, kibibytes * 1024 / 1e6))


class Measurement(NamedTuple):
    """The cost of one run. The memory of the hosts includes the simulator."""

    controller: Usage
    hosts: Usage

    @property
    def total_seconds(self) -> float:
        return self.controller.seconds + self.hosts.seconds


def measure_playbook(
    site: Any, playbook: str, variables: Mapping[str, object], *, controller_only: bool = False
) -> Measurement:
    """Run a playbook, and exit if it fails. This process must have no other child that is still running.

    :param controller_only: saves time, but leaves the figures of the hosts incomplete
    """
    measurements = []

    def run_ansible(arguments: list[str]) -> tuple[int, str]:
        code, output, measurement = _run_ansible(site, arguments, controller_only)
        measurements.append(measurement)
        return code, output

    with mock.patch.object(site, "run_ansible", run_ansible):
        played = site.play(playbook, **variables)
    if played.code:
        sys.exit(f"{playbook} has failed:\n{played.output}")
    return measurements[0]


def _run_ansible(site: Any, arguments: list[str], controller_only: bool) -> tuple[int, str, Measurement]:
    # Use the simulator that built the site, which may belong to an earlier commit.
    simulator = Path(sys.modules["playbook_site"].__file__ or "").parent
    environment = {**site.environment(), "PYTHONPATH": str(simulator)}
    command = [sys.executable, str(HERE / "controller.py"), str(site.top / SOCKET), *arguments]
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    with _serve_hosts(site.top, environment, controller_only) as server:
        controller = subprocess.Popen(
            command,
            cwd=site.top,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )
        assert controller.stdout
        with controller.stdout:
            output = controller.stdout.read()
        _pid, status, used = os.wait4(controller.pid, 0)
        controller.returncode = os.waitstatus_to_exitcode(status)
    usage = Usage().add_process(used.ru_utime + used.ru_stime, used.ru_maxrss)
    return controller.returncode, output, _add_calls(_add_orphaned_workers(usage, server), site.top / COSTS)


@contextlib.contextmanager
def _serve_hosts(top: Path, environment: Mapping[str, str], controller_only: bool) -> Iterator[int]:
    """Start the simulated hosts, and yield their process group."""
    command = [sys.executable, str(HERE / "hosts.py"), str(top / SOCKET), str(top / COSTS)]
    if controller_only:
        command.append("--controller-only")
    with subprocess.Popen(command, cwd=top, env=environment, stdout=subprocess.PIPE, start_new_session=True) as server:
        try:
            assert server.stdout
            if not server.stdout.readline():
                sys.exit("The simulated hosts did not start.")
            yield server.pid
        finally:
            os.killpg(server.pid, signal.SIGKILL)
            (top / SOCKET).unlink(missing_ok=True)


def _add_orphaned_workers(usage: Usage, hosts_group: int) -> Usage:
    """Add the workers that Ansible did not wait for. The processes of the hosts have recorded their own cost."""
    with contextlib.suppress(ChildProcessError):
        while True:
            os.waitpid(-hosts_group, 0)
    with contextlib.suppress(ChildProcessError):
        while True:
            _pid, _status, used = os.wait4(-1, 0)
            usage = usage.add_process(used.ru_utime + used.ru_stime, used.ru_maxrss)
    return usage


def _add_calls(controller: Usage, costs: Path) -> Measurement:
    """Add the time of each call to the controller or to the hosts, whichever would run it on a real site."""
    hosts = Usage()
    for line in costs.read_text("utf-8").splitlines():
        is_on_controller, seconds, kibibytes = json.loads(line)
        if is_on_controller:
            # The memory of that process is mostly the simulator's.
            controller = controller.add_process(seconds, 0)
        else:
            hosts = hosts.add_process(seconds, kibibytes)
    costs.unlink()
    return Measurement(controller, hosts)
