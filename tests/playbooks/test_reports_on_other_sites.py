# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbooks that only read also report on sites that differ from the guide's, and with ``--limit``."""

from __future__ import annotations

import shutil
from collections.abc import Callable

import pytest
from playbook_site import STORE, Site

SLOW = pytest.mark.slow(reason="CI plays a jump host and a limit; the other rows serve recordings and make nightly")
AWX = "-e awx_job_id=7 -e awx_user_name=ada -e ansible_host_key_checking=true"


def lose_a_member(site: Site) -> None:
    site.world.hosts["dc3-n1"].alive = False


def add_jump_host(site: Site) -> None:
    site.world.has_jump_host = True
    site.variables["dsm_api_host"] = "store1"
    lose_a_member(site)


def lose_api_host(site: Site) -> None:
    site.variables["dsm_api_host"] = "landing"
    site.world.hosts["landing"].alive = False


def lose_store_disk(site: Site) -> None:
    shutil.rmtree(site.file("store1", STORE))


def keep_only_second_store(site: Site) -> None:
    site.groups["dsm_second_store"] = ["dr2"]
    site.world.hosts["dr2"].has_dsm = False
    for path in (STORE, "/etc/kmsops"):
        site.file("dr2", path).mkdir(parents=True, mode=0o700)
    assert site.play("replicate_backups").code == 0
    site.world.hosts["store1"].alive = False


@pytest.mark.parametrize(
    ("event", "command", "fails", "said"),
    [
        pytest.param(add_jump_host, "cluster_status", False, "DEGRADED"),
        pytest.param(lose_a_member, "cluster_status --limit dc1-n1,store1", False, "DEGRADED"),
        pytest.param(lose_a_member, "cluster_status --limit dr1", False, "dc3-n1", marks=SLOW),
        pytest.param(lose_a_member, "report_readiness --limit store1", True, "dc3-n1", marks=SLOW),
        pytest.param(lose_a_member, f"cluster_status {AWX}", False, "DEGRADED", marks=SLOW),
        pytest.param(add_jump_host, "check_setup", True, "the jump host may be the cause", marks=SLOW),
        pytest.param(lose_api_host, "cluster_status", False, "OPERATIONAL", marks=SLOW),
        pytest.param(lose_store_disk, "cluster_status", False, "NOT READY", marks=SLOW),
        pytest.param(lose_store_disk, "report_readiness", True, "NOT READY", marks=SLOW),
        pytest.param(keep_only_second_store, "report_readiness", True, "would restore", marks=SLOW),
    ],
)
def test_the_summary_describes_the_site(
    just_prepared: Site, event: Callable[[Site], None], command: str, fails: bool, said: str
) -> None:
    event(just_prepared)
    played = just_prepared.play(*command.split())
    assert bool(played.code) == fails and said in played.summary, played.output
