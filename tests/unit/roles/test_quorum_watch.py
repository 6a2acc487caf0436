# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of the checks of the quorum watcher's settings, of its unit, and of its first run."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
import yaml
from job_tasks import PlainTask
from local_playbook import ANSIBLE_PLAYBOOK

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._jobs.upkeep.watcher_plan import (
    WatcherOptions,
    plan_watcher,
)

ROOT = Path(__file__).resolve().parents[3]
DURATIONS = {"quorum_watch_heartbeat": "1d", "quorum_watch_interval": "1m", "quorum_watch_timeout": 10}
LAUNCH = ["python3", "/usr/local/lib/awx-launch", "DSM fail over", "-e", "dsm_accepted_by=on-call"]


def test_settings_as_people_type_them(own_records: None) -> None:
    given = [
        (["192.0.2.1:22", "[2001:db8::1]:443"], "/var/lib/node_exporter/dsm.prom", ["lost", "heartbeat"]),
        ("192.0.2.1:22", "", []),
        (None, None, []),
        ([], "", []),
        (["192.0.2.1", "192.0.2.2:22"], "/var/lib/node_exporter/dsm.txt", ["loss"]),
    ]
    cases = [
        {
            "dsm_watch_references": references,
            "dsm_watch_metrics": path,
            "dsm_watch_notify_on": kinds,
            "dsm_api_ca": "",
            **DURATIONS,
        }
        for references, path, kinds in given
    ]
    cases[-1]["quorum_watch_interval"] = "1M"
    found = [plan_watcher(PlainTask("quorum_watch", case), WatcherOptions([{"name": "n1"}])) for case in cases]
    assert [len(one.values["config"]["references"]) for one in found[:-1]] == [2, 1, 0, 0]
    codes = [[reason.code for reason in one.refusals] for one in found]
    assert codes == [[], [], [], [], ["BAD_REFERENCE", "BAD_METRICS", "BAD_NOTIFY_ON", "VARIABLE_TYPE"]]


@pytest.mark.parametrize(
    ("argv", "kinds", "is_refused"),
    [
        (LAUNCH, ["lost"], False),
        (LAUNCH, ["lost", "heartbeat"], True),
        (LAUNCH, ["test"], True),
        (LAUNCH, [], True),
        ([*LAUNCH, "--watcher"], [], False),
        ([*LAUNCH[:2], "DSM cluster status"], [], False),
        (["mail", "oncall"], [], False),
    ],
)
def test_no_routine_report_may_launch_a_failover(
    own_records: None, argv: list[str], kinds: list[str], is_refused: bool
) -> None:
    given = {"dsm_watch_notify_argv": argv, "dsm_watch_notify_on": kinds, "dsm_api_ca": "", **DURATIONS}
    found = plan_watcher(PlainTask("quorum_watch", given), WatcherOptions([{"name": "n1"}]))
    assert [reason.code for reason in found.refusals] == ["BAD_NOTIFY_ON"] * is_refused


def test_a_mail_program_can_send_from_the_unit(decide: Callable[..., dict[str, Any]]) -> None:
    """It is setuid or setgid, writes to its queue and to home directories, and delivers in the background."""
    template = ROOT / "roles/quorum_watch/templates/quorum-watch.service.j2"
    inputs = {
        "text": f"{{{{ lookup('ansible.builtin.template', '{template}') }}}}",
        "quorum_watch_directory": "/opt/kmsops/quorum-watch",
        "__quorum_watch_planned": {"config": {"metrics": "/usr/local/node_exporter/dsm.prom"}},
    }
    lines = decide("quorum_watch", inputs, "text")["text"].splitlines()
    confining = re.compile(r"(Protect|Private|Restrict|ReadWrite|NoNew|Capab|System|Kill)\w+=")
    wanted = {"ProtectSystem=full", "ReadWritePaths=-/usr/local/node_exporter", "KillMode=process"}
    assert {line for line in lines if confining.match(line)} == wanted


@pytest.mark.parametrize(
    ("works", "log", "told"),
    [
        (True, "", ""),
        (False, "curl exited with code 22: error 401.", "failed (curl exited with code 22: error 401.)"),
        (False, "", "failed (Unable to start service"),
    ],
)
def test_the_first_run_tells_whether_it_works(tmp_path: Path, works: bool, log: str, told: str) -> None:
    state = "printf 'LoadState=loaded\\nActiveState=inactive\\n'"
    programs = {
        "systemctl": f"case $1 in show) {state};; start) exit {int(not works)};; esac",
        "journalctl": f"echo '{log}'",
    }
    for name, text in programs.items():
        path = tmp_path / "bin" / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(f"#!/bin/sh\n{text}\n")
        path.chmod(0o755)
    tasks = [{"ansible.builtin.include_tasks": str(ROOT / "roles/quorum_watch/tasks/run_once.yml")}]
    (tmp_path / "play.yml").write_text(yaml.safe_dump([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
    done = subprocess.run(
        [
            *ANSIBLE_PLAYBOOK,
            "-i",
            "store1,",
            "-c",
            "local",
            "-e",
            f"ansible_python_interpreter={sys.executable}",
            str(tmp_path / "play.yml"),
        ],
        env={**os.environ, "PATH": f"{tmp_path / 'bin'}:{os.environ['PATH']}", "ANSIBLE_HOME": str(tmp_path)},
        capture_output=True,
        text=True,
        check=False,
    )
    assert (done.returncode == 0) is works, done.stdout + done.stderr
    assert "changed=0" in done.stdout and told in " ".join(done.stdout.split())
