# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs one playbook on a simulated site, and returns its processor time and memory."""

from __future__ import annotations

import contextlib
import ctypes
import json
import os
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any, NamedTuple
from unittest import mock

HERE = Path(__file__).resolve().parent
#: Option of prctl(2) with which this process inherits the workers that Ansible does not wait for
PR_SET_CHILD_SUBREAPER = 36
#: Files in the site's directory
SOCKET, COSTS = "hosts.socket", "hosts.costs"
#: The measured costs of payloads, in the site's directory and in the directory that sites share
PAYLOAD_COSTS = "payload-costs"


class Usage(NamedTuple):
    """The total processor time of some processes, and the peak memory of the largest one."""

    seconds: float = 0.0
    megabytes: float = 0.0

    def add_process(self, seconds: float, kibibytes: float) -> Usage:
        return Usage(self.seconds + seconds, max(self.megabytes, kibibytes * 1024 / 1e6))


class Measurement(NamedTuple):
    """The cost of one run."""

    #: ``ansible-playbook``, its workers, and the modules that run on ``localhost``
    controller: Usage
    #: The modules on all other hosts
    hosts: Usage
    #: The calls of each module, wherever they ran
    modules: dict[str, Usage]
    elapsed_seconds: float

    @property
    def seconds(self) -> float:
        return self.controller.seconds + self.hosts.seconds

    @property
    def megabytes(self) -> float:
        return max(self.controller.megabytes, self.hosts.megabytes)


def measure_playbook(site: Any, playbook: str, *options: str, **variables: object) -> tuple[Any, Measurement]:
    """Run a playbook, and return the simulator's ``Played`` and the cost.

    This process must have no other child that is still running. It must also be smaller than Ansible, because the
    kernel counts its memory towards the peak of a program that it starts.
    """
    measurements = []

    def run_ansible(arguments: list[str]) -> tuple[int, str]:
        code, output, measurement = _run_ansible(site, arguments)
        measurements.append(measurement)
        # The simulator would load the options of every module call into this process.
        (site.top / "calls").write_text("")
        return code, output

    with mock.patch.object(site, "run_ansible", run_ansible):
        played = site.play(playbook, *options, **variables)
    return played, measurements[0]


@contextlib.contextmanager
def share_payload_costs(site: Any) -> Iterator[None]:
    """Let this site use the same measured payloads as all other sites of its checkout, which must be a scratch copy."""
    shared, own = _find_simulator().parent / PAYLOAD_COSTS, site.top / PAYLOAD_COSTS
    shared.mkdir(exist_ok=True)
    shutil.copytree(shared, own)
    yield
    shutil.copytree(own, shared, dirs_exist_ok=True)


def _find_simulator() -> Path:
    """Return the directory of the simulator that built the site, which may belong to an earlier commit."""
    return Path(sys.modules["playbook_site"].__file__ or "").parent


def _run_ansible(site: Any, arguments: list[str]) -> tuple[int, str, Measurement]:
    environment = {**site.environment(), "PYTHONPATH": str(_find_simulator())}
    # The simulator of an earlier commit may not hide this warning of ansible-core.
    environment.setdefault("PYTHONWARNINGS", "ignore:DSA is deprecated")
    command = [sys.executable, str(HERE / "controller.py"), str(site.top / SOCKET), *arguments]
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    with _serve_hosts(site.top, environment) as server:
        began = time.monotonic()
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
        elapsed_seconds = time.monotonic() - began
    usage = _add_orphaned_workers(Usage().add_process(used.ru_utime + used.ru_stime, used.ru_maxrss), server)
    return controller.returncode, output, _add_calls(usage, site.top / COSTS, elapsed_seconds)


@contextlib.contextmanager
def _serve_hosts(top: Path, environment: Mapping[str, str]) -> Iterator[int]:
    """Start the simulated hosts, and yield their process group."""
    command = [sys.executable, str(HERE / "hosts.py"), str(top / SOCKET), str(top / COSTS), PAYLOAD_COSTS]
    (top / PAYLOAD_COSTS).mkdir(exist_ok=True)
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


def _add_calls(controller: Usage, costs: Path, elapsed_seconds: float) -> Measurement:
    """Add the time of each call to the controller or to the hosts, whichever would run it on a real site."""
    hosts = Usage()
    modules: dict[str, Usage] = {}
    for line in costs.read_text("utf-8").splitlines():
        is_on_controller, module, seconds, kibibytes = json.loads(line)
        modules[module] = modules.get(module, Usage()).add_process(seconds, kibibytes)
        if is_on_controller:
            controller = controller.add_process(seconds, kibibytes)
        else:
            hosts = hosts.add_process(seconds, kibibytes)
    costs.unlink()
    return Measurement(controller, hosts, modules, elapsed_seconds)
