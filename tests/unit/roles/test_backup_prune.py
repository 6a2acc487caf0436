# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Playbook prune_backups, run by Ansible against a store in a directory of this machine."""

from __future__ import annotations

import os
from collections.abc import Callable
from pathlib import Path

import pytest
import yaml
from many_backups import Filler

from ansible_collections.kmsops.fortanix_dsm.plugins.filter.dsm import check_timer_settings
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings import variables


@pytest.mark.slow(reason="Ansible packs and starts real modules")
def test_the_playbook_shows_its_plan_removes_and_is_quiet_then(tmp_path: Path, play_store: Callable[..., str]) -> None:
    filler = Filler(tmp_path / "store", 6)
    for _index in range(5):
        filler.publish(sealed=())
    filler.close()
    metrics = tmp_path / "dsm.prom"
    wanted = {
        "dsm_store_path": str(tmp_path / "store"),
        "dsm_keep": 2,
        "dsm_max_copies": 3,
        "dsm_max_age": "30d",
        "dsm_store_metrics": str(metrics),
    }
    planned = play_store("prune_backups", "--check", **wanted)
    assert "changed=1" in planned and "failed=0" in planned, planned
    assert "delete" in planned and "enough newer ones" in planned and "among the newest" in planned
    assert sorted(os.listdir(filler.backups)) == filler.ids and not metrics.exists()
    done = play_store("prune_backups", **wanted)
    assert "changed=1" in done and "failed=0" in done, done
    assert sorted(os.listdir(filler.backups)) == filler.ids[2:]
    assert "kmsops_dsm_store_verified_copies" in metrics.read_text()
    again = play_store("prune_backups", **wanted)
    assert "changed=0" in again and "failed=0" in again, again
    refused = play_store("prune_backups", **{**wanted, "dsm_keep": 0})
    assert "KEEP_NOTHING" in refused and "failed=1" in refused, refused
    assert sorted(os.listdir(filler.backups)) == filler.ids[2:]


def test_timers_get_every_variable_of_retention_and_none_that_they_would_refuse() -> None:
    path = Path(__file__).resolve().parents[3] / "roles/backup_store/vars/main.yml"
    passed = yaml.safe_load(path.read_text("utf-8"))["__backup_store_timer_names"]
    retention = {one.name for one in variables.SUBJECTS["Retention"] if one.name.startswith(("dsm_keep", "dsm_max"))}
    assert retention <= set(passed)
    given = {"dsm_max_age": "1M", "dsm_backup_grace": "2M", "dsm_keep_history": {"yearly": 1}}
    wish = {"timers": [{"job": "prune"}], "timer_spread": "5M", "timer_variables": given}
    named = [reason["message"].split()[0] for reason in check_timer_settings(wish)]
    assert named == ["dsm_backup_grace", "backup_store_timer_spread"]
    assert check_timer_settings({**wish, "timers": []}) == []
