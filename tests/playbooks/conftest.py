# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures with simulated sites in common situations. Each situation is played once and copied for every test."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
import site_shortcuts
from guide_site import GuideSite, UndiscoveredSite
from playbook_site import Played
from run_judge import list_untruths
from run_recording import record_if_requested
from run_records import Record, record_runs


@pytest.fixture(scope="session", autouse=True)
def run_records() -> Iterator[list[Record]]:
    """The runs that are not judged yet. That of a shared situation counts for the first test that needs it."""
    with record_runs() as records:
        yield records


@pytest.fixture(scope="session", autouse=True)
def recording() -> Iterator[None]:
    with record_if_requested():
        yield


@pytest.fixture(autouse=True)
def _judged_by_the_truth(run_records: list[Record]) -> Iterator[None]:
    """Fail after a test if one of its runs has said something that is not true of the simulated site."""
    yield
    lines = []
    while run_records:
        record = run_records.pop(0)
        if untruths := list_untruths(record):
            lines += [f"{record['test']}: {' '.join(record['arguments'])}", *record["summary"]]
            lines += [f"UNTRUE: {untruth}" for untruth in untruths]
    if lines:
        pytest.fail("\n".join(lines), pytrace=False)


@pytest.fixture(autouse=True)
def _plain_if_marked(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    """Switch the shortcuts off for a test with the mark ``plain``. The situations that tests share keep them."""
    if request.node.get_closest_marker("plain"):
        monkeypatch.setenv(site_shortcuts.SWITCH, "1")


@pytest.fixture
def tmp_path(tmp_path: Path, request: pytest.FixtureRequest) -> Iterator[Path]:
    """Move the test's own directory to a fixed path while the test runs, so that tests share an Ansible server.

    The directory is moved back whatever the outcome, and pytest keeps it as usual.
    """
    if request.node.get_closest_marker("plain") or not site_shortcuts.are_allowed():
        # A plain run needs no server, and its workers can outlive a killed controller.
        yield tmp_path
        return
    shared = tmp_path.rename(tmp_path.with_name("workdir"))
    request.node.add_report_section("setup", "files", f"After the test, {shared} is moved to {tmp_path}")
    yield shared
    shared.rename(tmp_path)


@pytest.fixture
def undiscovered(tmp_path: Path) -> UndiscoveredSite:
    """The hosts of a site that has no inventory yet."""
    return UndiscoveredSite(tmp_path)


@pytest.fixture
def site(tmp_path: Path) -> GuideSite:
    """The site of the first-day guide, without a prepared DR node."""
    return GuideSite(tmp_path)


@pytest.fixture(scope="session")
def preparation(tmp_path_factory: pytest.TempPathFactory) -> tuple[GuideSite, Played]:
    """The first run of ``prepare_dr_node``."""
    site = GuideSite(tmp_path_factory.mktemp("prepared"))
    # dr2 can open the master key of production, too, but the store has no record of it.
    site.world.clusters[site.production].sealed_for.append("dr2")
    return site, site.play("prepare_dr_node", dsm_confirm="dr1")


@pytest.fixture
def prepared(preparation: tuple[GuideSite, Played], tmp_path: Path) -> GuideSite:
    """dr1 is prepared, and the store has its golden backup."""
    site, played = preparation
    assert played.code == 0, played.output
    return site.copy(tmp_path)


@pytest.fixture
def just_prepared(prepared: GuideSite) -> GuideSite:
    """For tests that depend on the age of the golden backup. In ``prepared``, it is as old as the test session."""
    prepared.rewind_clock()
    return prepared


@pytest.fixture(scope="session")
def recovery(
    preparation: tuple[GuideSite, Played], tmp_path_factory: pytest.TempPathFactory
) -> tuple[GuideSite, Played]:
    """The first run of ``fail_over`` after production was lost."""
    site = preparation[0].copy(tmp_path_factory.mktemp("recovered"))
    site.lose_production()
    return site, site.play("fail_over", dsm_confirm="dr1")


@pytest.fixture
def recovered(recovery: tuple[GuideSite, Played], tmp_path: Path) -> GuideSite:
    """Production is lost and restored on dr1. Clients are not redirected yet."""
    return recovery[0].copy(tmp_path)


@pytest.fixture(scope="session")
def expansion(recovery: tuple[GuideSite, Played], tmp_path_factory: pytest.TempPathFactory) -> tuple[GuideSite, Played]:
    """The first run of ``expand_cluster`` after the recovery."""
    site = recovery[0].copy(tmp_path_factory.mktemp("expanded"))
    return site, site.play("expand_cluster")


@pytest.fixture
def expanded(expansion: tuple[GuideSite, Played], tmp_path: Path) -> GuideSite:
    """The restored cluster has three nodes: dr1, spare1 and spare2."""
    return expansion[0].copy(tmp_path)


@pytest.fixture(scope="session")
def drill(preparation: tuple[GuideSite, Played], tmp_path_factory: pytest.TempPathFactory) -> GuideSite:
    """A rehearsal whose controller died."""
    site = preparation[0].copy(tmp_path_factory.mktemp("drill"))
    site.kill_before("cluster_reset", "dr1")
    site.play("rehearse", dsm_rehearsal_host="dr1")
    return site


@pytest.fixture
def cut_off(drill: GuideSite, tmp_path: Path) -> GuideSite:
    """The restored cluster of an interrupted drill is still on dr1, in isolation, while production works."""
    return drill.copy(tmp_path)


@pytest.fixture(scope="session")
def replacement(
    recovery: tuple[GuideSite, Played], tmp_path_factory: pytest.TempPathFactory
) -> tuple[GuideSite, Played]:
    """Clients were redirected to dr1, and Ada accepted the recovery. The inventory still has the old production."""
    site = recovery[0].copy(tmp_path_factory.mktemp("replaced"))
    return site, site.play("fail_over", dsm_confirm="dr1", dsm_open_service=True, dsm_accepted_by="Ada")


@pytest.fixture
def replaced(replacement: tuple[GuideSite, Played], tmp_path: Path) -> GuideSite:
    """dr1 is production, and the nodes of the old production are down."""
    return replacement[0].copy(tmp_path)
