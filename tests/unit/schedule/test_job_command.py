# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command of the scheduled jobs: its paths, and the settings that it lacks."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.pasteable_commands import RunInvocation
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._schedule import job_command


def test_every_typed_variable_that_jobs_lack_is_named_without_its_value() -> None:
    run = RunInvocation("schedule_jobs")
    run.note_variables({"dsm_accept": "LARGE_EXPIRY"}, "site.yml")
    received = {"dsm_store_group": "stores", "dsm_store_path": "/srv/$x", "dsm_mail_to": "a@example.com", "vault_a": ""}
    omitted = ["ansible_user", "dsm_accept", "dsm_fail_when", "dsm_heartbeat_url", "dsm_keep", "dsm_typo", "vault_b"]
    run.note_variables({**received, **dict.fromkeys([*omitted, "piece_of_a_password"], "hunter2")})
    found = job_command.list_omitted_settings(run, job_command.build_job_command(run, ["/inventory"]))
    assert [option for option in found if option.startswith("-e")] == ["-e ...", *(f"-e {name}" for name in omitted)]


@pytest.mark.parametrize(
    ("typed", "expected"), [("current", "current"), ("releases", "releases/1"), ("", "releases/1")]
)
def test_paths_follow_the_link_in_pwd_unless_it_is_stale(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, typed: str, expected: str
) -> None:
    release = tmp_path / "releases/1"
    release.mkdir(parents=True)
    (tmp_path / "current").symlink_to(release)
    monkeypatch.chdir(release)
    monkeypatch.setenv("PWD", typed and str(tmp_path / typed))
    monkeypatch.setattr(job_command.constants, "CONFIG_FILE", str(release / "ansible.cfg"))
    command = job_command.build_job_command(RunInvocation("schedule_jobs"), [f"{release}/inventory", f"{release}0"])
    assert command.directory == str(tmp_path / expected)
    assert command.options == ["-i", f"{command.directory}/inventory", "-i", f"{release}0"]
    assert command.environment["ANSIBLE_CONFIG"] == f"{command.directory}/ansible.cfg"


def test_proxy_settings_are_kept_apart_from_the_environment(monkeypatch: pytest.MonkeyPatch) -> None:
    proxies = {"HTTP_PROXY": "http://ada:hunter2@proxy.example.test", "https_proxy": "", "no_proxy": "a.test"}
    monkeypatch.setattr(job_command.os, "environ", {**proxies, "GOPROXY": "other"})
    command = job_command.build_job_command(RunInvocation("schedule_jobs"), ["/inventory"])
    assert command.proxies == proxies
    assert "hunter2" not in str(command.environment)
