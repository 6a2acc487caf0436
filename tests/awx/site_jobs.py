# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a job of AWX on the simulated site."""

from __future__ import annotations

import shutil
import sys
from collections.abc import Mapping
from typing import Any
from unittest import mock

import walker
from guide_site import RECOVERY_PASSWORD, SCP_PASSWORD, VAULT_PASSWORD
from playbook_site import API_KEY, Played, Site

SECRETS = (API_KEY, SCP_PASSWORD, RECOVERY_PASSWORD, VAULT_PASSWORD)


def play_job(site: Site, job: walker.Job) -> tuple[Played, Mapping[str, Any]]:
    """Return the run and its artefacts. No secret may be in its output or its events."""
    directory = site.top / "runner"
    shutil.rmtree(directory, ignore_errors=True)
    program = site.top / "bin" / "ansible-playbook"
    program.parent.mkdir(exist_ok=True)
    # Pass the arguments on to the simulated site, which must run in its own directory.
    simulator = str(walker.ROOT / "simulator/site_playbook.py")
    program.write_text(
        f"#!{sys.executable}\nimport os, sys\n"
        f"arguments = [*sys.argv[1:-1], os.path.abspath(sys.argv[-1])]\nos.chdir({str(site.top)!r})\n"
        f"os.execv(sys.executable, [sys.executable, {simulator!r}, *arguments])\n"
    )
    program.chmod(0o755)
    artefacts: dict[str, Any] = {}

    def start(_arguments: list[str]) -> tuple[int, str]:
        environment = site.environment()
        environment["PATH"] = f"{program.parent}:{environment['PATH']}"
        result = walker.run_job(job, directory, str(site.top / site.inventory), environment)
        artefacts.update(result.artefacts)
        return result.code, result.output

    with mock.patch.object(site, "run_ansible", start):
        played = site.play(job.playbook)
    for path in filter(lambda path: path.is_file(), (directory / "artifacts").rglob("*")):
        text = path.read_text("utf-8", errors="replace")
        assert not [secret for secret in SECRETS if secret in text], path
    return played, artefacts
