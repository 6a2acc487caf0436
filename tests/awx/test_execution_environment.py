# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``ansible-builder`` accepts the execution environment, which contains this release of the collection."""

from __future__ import annotations

import re
import shutil
import subprocess
import sys
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]


def test_the_execution_environment_can_be_built(tmp_path: Path) -> None:
    shutil.copy(ROOT / "awx" / "execution-environment.yml", tmp_path)
    release = yaml.safe_load((ROOT / "galaxy.yml").read_text("utf-8"))["version"]
    archive = f"kmsops-fortanix_dsm-{release}.tar.gz"
    (tmp_path / archive).write_bytes(b"the collection")
    builder = Path(sys.executable).parent / "ansible-builder"
    done = subprocess.run(
        [str(builder), "create"], cwd=tmp_path, capture_output=True, text=True, check=False, stdin=subprocess.DEVNULL
    )
    assert done.returncode == 0, done.stdout + done.stderr
    built = tmp_path / "context" / "_build"
    (collection,) = yaml.safe_load((built / "requirements.yml").read_text("utf-8"))["collections"]
    # The directory _build becomes /build in the image.
    assert (built / collection["name"].removeprefix("/build/")).read_bytes() == b"the collection"
    assert "paramiko" in (built / "exclude-requirements.txt").read_text("utf-8")


def test_it_has_the_releases_that_the_tests_run_with() -> None:
    wanted = yaml.safe_load((ROOT / "awx" / "execution-environment.yml").read_text("utf-8"))["dependencies"]
    locked = (ROOT / "requirements" / "dev.txt").read_text("utf-8").split()
    assert wanted["ansible_runner"]["package_pip"] in locked
    assert wanted["ansible_core"]["package_pip"] in (ROOT / "roles/backup_store/files/timers.txt").read_text().split()


def test_its_comments_add_what_the_ready_task_files_need() -> None:
    text = (ROOT / "awx" / "execution-environment.yml").read_text("utf-8")
    wanted = yaml.safe_load(re.sub(r"# (.+  # (nsupdate|haproxy|route53))", r"\1", text))["dependencies"]
    assert [one["name"] for one in wanted["galaxy"]["collections"][1:]] == ["community.general", "amazon.aws"]
    assert wanted["python"] == ["dnspython"]
