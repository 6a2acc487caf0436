# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The wrappers in ``awx/project`` cover all playbooks that AWX needs, and run as in AWX."""

from __future__ import annotations

import json
import re
import shutil
import sys
from pathlib import Path
from typing import Any

import ansible_runner
import pytest
from guide_site import RECOVERY_PASSWORD, SCP_PASSWORD, VAULT_PASSWORD
from playbook_site import API_KEY, NODES, Played, Site
from walker import KIT, objects

ROOT = Path(__file__).resolve().parents[2]
WRAPPERS = sorted((ROOT / "awx" / "project").glob("*.yml"))
PLAYBOOKS = {path.stem for path in (ROOT / "playbooks").glob("*.yml")}
#: Playbooks that AWX does not need: parts of others, jobs of a store, its own setup, and the probe, whose phases
#: share a file on the controller.
WITHOUT = {
    "ask_members",
    "awx_setup",
    "check_inventory",
    "follow_store",
    "observe",
    "pull_backups",
    "read_only_probe",
}
CONFIRMED = {
    "dsm_attested_by": "Ada",
    "dsm_broken_node": "dc3-n1",
    "dsm_confirm": "dr1",
    "dsm_new_node": "spare1",
    "dsm_rehearsal_host": "dr1",
    "dsm_rejoin_timeout": 2,
}
#: Secrets of a site, which must not be in the files of a job.
SECRETS = (API_KEY, SCP_PASSWORD, RECOVERY_PASSWORD, VAULT_PASSWORD)
#: Wrappers to test on every push. The others are similar but slow, so they are only tested at night.
ALWAYS = {"report_readiness"}


def test_each_playbook_that_awx_needs_has_a_wrapper_and_a_template() -> None:
    names = {path.stem for path in WRAPPERS}
    assert names == {one.get("playbook", key) for key, one in KIT["job_templates"].items()}
    assert names == PLAYBOOKS - WITHOUT
    for path in WRAPPERS:
        lines = path.read_text("utf-8").splitlines()
        assert len(lines) == 3 and lines[2] == f"  ansible.builtin.import_playbook: kmsops.fortanix_dsm.{path.stem}"


def run(site: Site, wrapper: Path, **variables: Any) -> tuple[Played, Path]:
    """Run a wrapper as an AWX job, and return its result and the directory of ansible-runner.

    The project contains only the wrapper. The collection is installed as in an execution environment.
    """
    job = site.top / "runner"
    shutil.rmtree(job, ignore_errors=True)
    (job / "project").mkdir(parents=True)
    shutil.copy(wrapper, job / "project")
    program = site.top / "bin" / "ansible-playbook"
    program.parent.mkdir(exist_ok=True)
    # Pass the arguments on to the simulated site, which must run in its own directory.
    program.write_text(
        f"#!{sys.executable}\nimport os, sys\n"
        f"arguments = [*sys.argv[1:-1], os.path.abspath(sys.argv[-1])]\nos.chdir({str(site.top)!r})\n"
        f"os.execv(sys.executable, [sys.executable, {str(ROOT / 'simulator/site_playbook.py')!r}, *arguments])\n"
    )
    program.chmod(0o755)

    def start(arguments: list[str]) -> tuple[int, str]:
        environment = site.environment()
        environment["PATH"] = f"{program.parent}:{environment['PATH']}"
        done = ansible_runner.run(
            private_data_dir=str(job),
            playbook=wrapper.name,
            inventory=str(site.top / site.inventory),
            extravars=variables,
            envvars=environment,
            settings={"idle_timeout": 300, "suppress_env_files": True},
            quiet=True,
            ident="job",
        )
        return done.rc, (job / "artifacts" / "job" / "stdout").read_text("utf-8")

    site.run_ansible = start  # type: ignore[method-assign]
    return site.play(wrapper.stem), job


@pytest.mark.parametrize(
    "wrapper",
    [
        pytest.param(
            path, marks=() if path.stem in ALWAYS else pytest.mark.slow(reason="starts ansible-runner"), id=path.stem
        )
        for path in WRAPPERS
    ],
)
def test_a_wrapper_runs_in_an_execution_environment(prepared: Site, wrapper: Path) -> None:
    if wrapper.stem == "quorum_watch":
        pytest.skip("it needs systemd, which the simulated site does not have")
    prepared.share_wheels()
    prepared.hostvars = {name: {"dsm_datacenter": name[:3]} for name in NODES}
    prepared.world.controllers = ["localhost", "store1"]
    variables = {**objects("dr1", "store1")["job_templates"][0]["extra_vars"], **CONFIRMED}
    played, job = run(prepared, wrapper, **variables, vault_dsm=VAULT_PASSWORD, awx_job_id=4711, awx_user_name="ada")
    events = [json.loads(path.read_text("utf-8")) for path in (job / "artifacts/job/job_events").glob("*.json")]
    names = {event["event"] for event in events}
    assert {"playbook_on_start", "playbook_on_stats"} <= names, played.output
    assert "playbook_on_vars_prompt" not in names
    # A successful job must have done something.
    done = re.search(r"\S+ +: ok=[1-9]", played.output) if played.code == 0 else "What to do: " in played.output
    assert "SUMMARY" in played.output and done, played.output
    leaked = [
        f"{secret} in {path.relative_to(job)}"
        for path in (job / "artifacts").rglob("*")
        if path.is_file()
        for secret in SECRETS
        if secret in path.read_text("utf-8", errors="replace")
    ]
    assert leaked == []
