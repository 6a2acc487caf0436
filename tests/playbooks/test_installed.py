# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The collection as users install it: from a checkout, a tarball and git, outside of a checkout."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
BIN = Path(sys.executable).parent
#: Files that only developers need.
DEVELOPMENT = {"lab", "bench", "molecule", "requirements", "build", ".venv", ".ci"}


@pytest.mark.core
def test_playbooks_reach_nothing_outside_of_their_four_folders() -> None:
    """Packages of distributions keep only meta, plugins, roles and playbooks."""
    files = [*ROOT.glob("playbooks/**/*.yml"), *ROOT.glob("roles/*/[tvd]*/**/*.yml")]
    outside = re.compile(r"\.\./(awx|docs|examples|extensions)/")
    assert [path for path in files if outside.search(path.read_text("utf-8"))] == []


def galaxy(home: Path, *arguments: str) -> str:
    environment = {
        **{name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "PYTHONPATH"))},
        "HOME": str(home),
        "ANSIBLE_HOME": str(home / "ansible"),
        "ANSIBLE_COLLECTIONS_PATH": str(home / "collections"),
    }
    done = subprocess.run(
        [str(BIN / arguments[0]), *arguments[1:]],
        cwd=home,
        env=environment,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


@pytest.fixture
def checkout(tmp_path: Path) -> Path:
    """A clone of the repository that includes uncommitted changes."""
    target = tmp_path / "checkout"
    subprocess.run(["git", "clone", "--quiet", str(ROOT), str(target)], check=True)
    listed = ["git", "ls-files", "--cached", "--others", "--exclude-standard", "-z"]
    files = subprocess.run(listed, cwd=ROOT, capture_output=True, check=True).stdout.decode().split("\0")
    for name in filter(None, files):
        if (ROOT / name).is_file():
            (target / name).parent.mkdir(parents=True, exist_ok=True)
            (target / name).write_bytes((ROOT / name).read_bytes())
    identity = ["-c", "user.name=test", "-c", "user.email=test@example.com"]
    subprocess.run(["git", "add", "--all"], cwd=target, check=True)
    subprocess.run(["git", *identity, "commit", "--quiet", "--allow-empty", "-m", "x"], cwd=target, check=True)
    return target


@pytest.mark.parametrize(
    "way", ["checkout", "tarball", pytest.param("git", marks=pytest.mark.slow(reason="clones the history"))]
)
def test_an_installed_collection_is_complete_and_has_nothing_of_development(
    checkout: Path, tmp_path: Path, way: str
) -> None:
    home = tmp_path / "home"
    home.mkdir()
    source = str(checkout) if way == "checkout" else f"git+file://{checkout}"
    if way == "tarball":
        galaxy(home, "ansible-galaxy", "collection", "build", str(checkout), "--output-path", str(home))
        (built,) = home.glob("kmsops-fortanix_dsm-*.tar.gz")
        source = str(built)
    galaxy(home, "ansible-galaxy", "collection", "install", source)
    installed = home / "collections" / "ansible_collections" / "kmsops" / "fortanix_dsm"
    assert {path.name for path in installed.iterdir()} & DEVELOPMENT == set()
    assert [path.name for path in (installed / "tests").iterdir()] == ["config.yml"]
    playbooks = sorted((installed / "playbooks").glob("*.yml"))
    assert len(playbooks) == len(list((ROOT / "playbooks").glob("*.yml")))
    inventory = str(ROOT / "examples" / "inventory")
    names = [f"kmsops.fortanix_dsm.{path.stem}" for path in playbooks]
    galaxy(home, "ansible-playbook", "--inventory", inventory, "--syntax-check", *names)
    simulate = ["kmsops.fortanix_dsm.simulate_quorum", "-e", '{"dsm_layout": {"a": 3}}']
    assert "3 nodes with data centre labels" in galaxy(home, "ansible-playbook", *simulate)
    assert "dr_restore_store" in galaxy(home, "ansible-doc", "--type", "role", "kmsops.fortanix_dsm.dr_restore")
