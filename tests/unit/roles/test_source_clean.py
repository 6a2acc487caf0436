# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Playbook clean_sources, run by Ansible against a store and a landing directory of this machine."""

from __future__ import annotations

import os
import re
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
import yaml
from job_tasks import PlainTask
from many_backups import Filler

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings import variables
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._jobs.shipping.verification_plan import (
    VerificationOptions,
    plan_verification,
)

ROLES = Path(__file__).resolve().parents[3] / "roles"
OLD = 1_700_000_000
Clean = Callable[..., str]


@pytest.fixture
def drop(tmp_path: Path) -> Path:
    path = tmp_path / "landing" / "drop"
    path.mkdir(parents=True)
    return path


@pytest.fixture
def clean(tmp_path: Path, drop: Path, play_store: Callable[..., str]) -> Clean:
    """Run the playbook with more arguments and inventory variables, and return its output."""

    def play(*more: str, **variables: Any) -> str:
        wanted = {
            "dsm_store_path": str(tmp_path / "store"),
            "dsm_backup_source": {"path": f"{drop}/*"},
            "dsm_source_clean_older_than": "1h",
            "dsm_source_clean_keep": 1,
        }
        return play_store("clean_sources", "-e", "dsm_backup_sources_group=dsm_store", *more, **{**wanted, **variables})

    return play


def deliver(tmp_path: Path, drop: Path, *times: int) -> Filler:
    """Create deliveries with these mtimes, and a verified backup of each in the store."""
    filler = Filler(tmp_path / "store", 3)
    for number, mtime in enumerate(times, 1):
        path = drop / f"backup_{number}"
        path.write_bytes(b"rows" * number)
        os.utime(path, (mtime, mtime))
        source = {
            "host": "", "path": str(path), "layout": "single", "key": f"k{number}", "hash": "none", "clock_skew": 0,
        }  # fmt: skip
        filler.publish(sealed=(), when=mtime, source=source, files=((path.name, path.read_bytes()),))
    return filler.close()


@pytest.mark.slow(reason="Ansible packs and starts real modules")
def test_the_playbook_shows_its_plan_removes_and_is_quiet_then(tmp_path: Path, drop: Path, clean: Clean) -> None:
    deliver(tmp_path, drop, OLD, OLD + 1, OLD + 2)
    planned = clean("--check")
    assert "changed=1" in planned and "failed=0" in planned and "delivery hosts: 00000001-" in planned, planned
    assert len(os.listdir(drop)) == 3
    done = clean()
    assert "changed=1" in done and "failed=0" in done, done
    assert os.listdir(drop) == ["backup_3"]
    again = clean()
    assert "changed=0" in again and "failed=0" in again and "nothing to delete" in again, again


@pytest.mark.parametrize(
    ("more", "code"),
    [
        ((), "CORRUPT"),
        pytest.param(
            ("-e", "backup_verify_report_only=true"),
            "NOT_PROVED",
            marks=pytest.mark.slow(reason="Ansible packs and starts real modules"),
        ),
    ],
)
def test_nothing_goes_at_the_source_of_a_copy_that_has_just_failed(
    tmp_path: Path, drop: Path, clean: Clean, more: tuple[str, ...], code: str
) -> None:
    """Options for the nightly verification do not change this, nor does an extra variable on the command line."""
    filler = deliver(tmp_path, drop, OLD, OLD + 1, OLD + 2)
    # The copy was damaged after its last verification.
    (filler.backups / filler.ids[0] / "data" / "backup_1").write_bytes(b"swor")
    nightly = {"backup_verify_report_only": True, "backup_verify_newest": True, "dsm_accept": ["CORRUPT"]}
    told = clean(*more, **nightly)
    assert f"{code}: " in told and "failed=1" in told, told
    assert len(os.listdir(drop)) == 3


def test_the_nightly_run_decides_nothing_about_what_goes() -> None:
    """The role replaces every setting of the verification, except those that do not affect the verdict."""
    specs = yaml.safe_load((ROLES / "backup_verify" / "meta" / "argument_specs.yml").read_text(encoding="utf-8"))
    options = set(specs["argument_specs"]["main"]["options"])
    (role,) = yaml.safe_load((ROLES / "source_clean" / "tasks" / "main.yml").read_text(encoding="utf-8"))
    (verification,) = [
        task
        for block in role["block"]
        for task in block.get("block", [])
        if "backup_verify_ids" in task.get("vars", {})
    ]
    assert options - set(verification["vars"]) == set()
    purpose = verification["vars"]["__backup_verify_purpose"]
    task = PlainTask("backup_verify", dict.fromkeys(set(variables.BY_NAME) - {"dsm_cluster_id"}, "1"))
    checks = plan_verification(task, VerificationOptions(cluster_id="", purpose=purpose)).values
    assert checks == {"min_ratio": 0, "require": [], "accept": []}
    read_directly = re.findall(r"'(dsm_\w+)'", (ROLES / "backup_verify" / "tasks" / "main.yml").read_text("utf-8"))
    assert set(read_directly) == {"dsm_store_path", "dsm_run_id", "dsm_backup_grace", "dsm_store_metrics"}


def test_only_what_was_read_again_at_the_store_goes(tmp_path: Path, drop: Path, clean: Clean) -> None:
    """Deliveries that become old enough while the verification runs, which may take hours, were not verified by it."""
    now = int(time.time())
    filler = deliver(tmp_path, drop, OLD, *range(now - 3598, now - 3570), now)
    told = clean()
    planned = re.findall(r"delete from the delivery hosts: (.*)", told)[0]
    left = set(os.listdir(drop))
    gone = {name for number, name in enumerate(filler.ids, 1) if f"backup_{number}" not in left}
    assert gone == set(planned.split(", ")), told
    assert "Changed on store1: Delete the verified backups" in told
