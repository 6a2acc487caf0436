# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""After each ordinary failure, the first command of each summary leads to READY or to served clients."""

from __future__ import annotations

import re
from pathlib import Path

import failures
import pytest
from explore import cells
from explore.on_call import OnCall
from guide_site import LANDING, LANDING_ADDRESS, SPARE_NODES, GuideSite
from playbook_site import NODES, STORE, Played

#: These can block a recovery or leave it without a good backup. The other cells are slow.
IN_CI = (
    "disaster: dr-node off",
    "disaster: store damaged",
    "day: newest-backup damaged",
    "day: backup-job off",
    "disaster: master-key changed",
    "disaster: redirection off",
)
SLOW = pytest.mark.slow(reason="the whole table takes an hour of processor time")
BEGINNINGS = {cells.DAY: "ready", cells.DISASTER: "ready", cells.PREPARATION: "joined", cells.WAY_HOME: "half_home"}


@pytest.fixture(scope="module")
def ready(preparation: tuple[GuideSite, Played], tmp_path_factory: pytest.TempPathFactory) -> GuideSite:
    site = preparation[0].copy(tmp_path_factory.mktemp("ready"))
    cells.make_ready(site)
    return site


@pytest.fixture(scope="module")
def joined(tmp_path_factory: pytest.TempPathFactory) -> GuideSite:
    site = GuideSite(tmp_path_factory.mktemp("joined"))
    cells.begin_preparation(site)
    return site


@pytest.fixture(scope="module")
def half_home(ready: GuideSite, tmp_path_factory: pytest.TempPathFactory) -> GuideSite:
    site = ready.copy(tmp_path_factory.mktemp("half_home"))
    site.rewind_clock()
    cells.begin_way_home(site)
    return site


@pytest.mark.parametrize(
    "cell", [pytest.param(cell, id=cell.name, marks=() if cell.name in IN_CI else SLOW) for cell in cells.CELLS]
)
def test_the_advice_helps(cell: cells.Cell, request: pytest.FixtureRequest, tmp_path: Path) -> None:
    operator = cells.play(cell, request.getfixturevalue(BEGINNINGS[cell.occasion]), tmp_path)
    assert not operator.faults, operator.shift.transcript


def test_a_production_that_cannot_be_asked_is_not_failed_over(ready: GuideSite, tmp_path: Path) -> None:
    site = ready.copy(tmp_path)
    failures.expire_kubeadm_certificates(site)
    told = site.play("rehearse").summary
    assert "check-expiration" in told and "fail_over" not in told, told
    for member in NODES:
        failures.refuse_login(member, site)
    told = site.play("rehearse").summary
    assert "login denied" in told and "fail_over" not in told, told


def test_a_failover_mends_the_python_of_the_store_or_names_the_wheelhouse(ready: GuideSite, tmp_path: Path) -> None:
    site = ready.copy(tmp_path)
    site.rewind_clock()
    failures.upgrade_store_python(site)
    assert "Python environment is broken" in site.play("report_readiness").summary
    site.lose_production()
    site.world.hosts[failures.STORE_HOST].reaches_index = False
    told = site.play("fail_over", dsm_confirm="dr1").summary
    assert "No matching distribution" in told and "dsm_store_wheelhouse" in told, told
    site.world.hosts[failures.STORE_HOST].reaches_index = True
    played = site.play("fail_over", dsm_confirm="dr1")
    assert played.code == 0 and site.world.hosts[failures.STORE_HOST].has_packages, played.output


def test_the_cells_of_ci_exist() -> None:
    assert set(IN_CI) <= {cell.name for cell in cells.CELLS}


def test_the_status_leads_from_a_lost_region_to_ready_at_home(ready: GuideSite, tmp_path: Path) -> None:
    """The operator knows only ``cluster_status``. Every other command and each manual step comes from a summary."""
    site = ready.copy(tmp_path)
    site.rewind_clock()
    site.variables["dsm_open_service_steps"] = [{"tasks": "by_hand"}]
    assert site.write("only at home")
    operator = OnCall(site, most_runs=45)
    try:
        cells.replace_lost_region(operator)
        assert site.write("out of region")
        operator.follow_status(lambda: "(status: READY)" in operator.shift.runs[-1].played.summary)
    finally:
        print(operator.shift.transcript)
    assert not operator.faults
    assert "Next: Nothing to do" in operator.shift.runs[-1].played.summary
    # discover has restored the inventory, so the operator has not had to edit it.
    assert "(he has entered the home destination)" not in operator.shift.transcript
    assert (site.groups["dsm_spare_nodes"], site.groups["dsm_backup_sources"]) == (list(SPARE_NODES), [LANDING])
    addresses = [site.world.hosts[name].address for name in SPARE_NODES]
    assert any(
        re.search(rf"Add {'.*'.join(addresses)}.* to DNS", played.summary) for _line, played in operator.shift.runs
    )

    production = site.world.clusters[site.served_by()]
    assert set(production.nodes) == set(NODES)
    assert {cells.LAST_KEY, "out of region"} <= production.keys.keys()
    assert production.backup["scp"]["server_ip"] == LANDING_ADDRESS
    stored = site.file(failures.STORE_HOST, STORE).glob("*/backups/*/data/*")
    assert any("only at home" in path.read_text() for path in stored)
