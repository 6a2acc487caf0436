# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""On sites with the traits of customers, an operator who only pastes printed commands gets clients served."""

from __future__ import annotations

import json
import shlex
import time
from collections.abc import Callable
from pathlib import Path

import pytest
from explore.on_call import Paster, Shift
from explore.view import look
from guide_site import GuideSite
from playbook_site import API_KEY, OWN_GROUPS, ROTATED_API_KEY, Played, Site

LAST_WRITE = "the last write"
#: What a customer keeps in a file for ``-e``: the names of groups, and a decision that must not reach other commands
OWN_FILE = {**{f"{name}_group": own for name, own in OWN_GROUPS.items()}, "dsm_confirm": "dr1"}


def switch(**values: object) -> Callable[[Site], None]:
    """Return a function that sets attributes of the world."""
    return lambda site: vars(site.world).update(values)


TRAITS: dict[str, Callable[[Site], None]] = {
    "load balancer": switch(balancer=True),
    "load balancer that was pointed to the DR node": lambda site: site.point_balancer_to("dr1"),
    "self-signed certificate": switch(self_signed=True),
    "slow start": switch(start_seconds=240),
    "store that cannot reach the API": switch(store_reaches_api=False),
    "read-only store": switch(store_read_only=True),
    "rotated API key": lambda site: site.rotate_api_key(),
    "own group names": lambda site: site.rename_groups(declared=False),
}
#: Traits of the way that backups take. A site has them before its last backup.
DELIVERY: dict[str, Callable[[GuideSite], None]] = {
    "delivery to the store itself": GuideSite.deliver_to_store,
    "delivery host that survives": GuideSite.let_delivery_host_survive,
    "directory that both clusters share": GuideSite.share_directory,
    "delivery host whose clock is ahead": lambda site: site.shift_delivery_clock(5 * 3600),
    "delivery host whose clock is behind": lambda site: site.shift_delivery_clock(-5 * 3600),
}


@pytest.fixture(scope="module")
def shipment(preparation: tuple[Site, Played], tmp_path_factory: pytest.TempPathFactory) -> Site:
    site = preparation[0].copy(tmp_path_factory.mktemp("shipped"))
    ship(site, LAST_WRITE)
    return site


@pytest.fixture
def shipped(shipment: Site, tmp_path: Path) -> Site:
    """dr1 is prepared, and the store has a scheduled backup with the last write."""
    return shipment.copy(tmp_path)


def ship(site: Site, value: str) -> None:
    """Write a value an hour later, and ship a scheduled backup that has it."""
    site.wait(3600)
    site.deliver_scheduled(value)
    played = site.play("ship_backups")
    assert played.code == 0, played.output


def fail_over(site: Site, *traits: str, options: str = "") -> Shift:
    """Let the operator fail over on a site with these traits. With a slow start, dr1 restarts before the opening."""
    for trait in traits:
        TRAITS[trait](site)
    (site.top / "our site.json").write_text(json.dumps(OWN_FILE))
    confirmed = "-e '@our site.json'" if "own group names" in traits else "-e dsm_confirm=dr1"
    restarts = ["dr1"] if "slow start" in traits else []

    def meanwhile(line: str) -> None:
        if restarts and "dsm_open_service=true" in line:
            site.restart(restarts.pop())

    shift = Paster(site, "dr1", meanwhile=meanwhile).work(f"{confirmed} {options}".strip())
    assert not shift.stuck and not shift.wiped, shift.transcript
    assert LAST_WRITE in site.world.clusters[site.served_by()].keys, shift.transcript
    creations = [run for _line, played in shift.runs for run in played.ran("cluster_create")]
    assert len(creations) == 1, shift.transcript
    assert not any(key in played.output for key in (API_KEY, ROTATED_API_KEY) for _line, played in shift.runs)
    return shift


def test_all_traits_that_go_together(shipped: Site) -> None:
    shipped.lose_production()
    fail_over(shipped, *(trait for trait in TRAITS if trait != "load balancer that was pointed to the DR node"))


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_load_balancer_that_leads_to_a_recovery_which_cannot_be_identified(shipped: Site) -> None:
    """Nobody is told to switch off the nodes behind the service name, which are those of the recovery."""
    shipped.lose_production()
    shift = fail_over(shipped, "load balancer that was pointed to the DR node", "rotated API key")
    assert "power off the nodes behind the service name" not in " ".join(shift.transcript.lower().split())


@pytest.mark.parametrize("trait", TRAITS)
@pytest.mark.slow(reason="a failover for each trait; CI plays those that go together")
def test_each_trait_alone(shipped: Site, trait: str) -> None:
    shipped.lose_production()
    fail_over(shipped, trait)


@pytest.mark.parametrize("trait", DELIVERY)
@pytest.mark.slow(reason="a shipment and a failover for each way")
def test_each_way_of_delivery(prepared: GuideSite, trait: str) -> None:
    """The first backup of the recovery reaches the store, too."""
    DELIVERY[trait](prepared)
    ship(prepared, LAST_WRITE)
    prepared.lose_production()
    shift = fail_over(prepared)
    assert prepared.served_by() in {one.of for one in look(prepared).stored.values()}, shift.transcript


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_corrupted_data_is_not_served_again(shipped: Site) -> None:
    """Production serves until the operator is told to switch it off."""
    good = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(shipped.world.now()))
    ship(shipped, "corruption")
    shift = fail_over(shipped, options=f"-e dsm_backup_id=before:{good}")
    assert "corruption" not in shipped.world.clusters[shipped.served_by()].keys, shift.transcript
    assert not shipped.world.members(shipped.production), shift.transcript


def test_a_refusal_repeats_the_command_line_without_its_secrets(site: Site) -> None:
    """The operator has a playbook of his own, a file with a secret, and an apostrophe in his name."""
    (site.top / "our.yml").write_text("- import_playbook: kmsops.fortanix_dsm.read_only_probe\n")
    (site.top / "site.yml").write_text("dsm_probe_password: canary-1\ndsm_probe_port: 1\n")
    name = shlex.quote(json.dumps({"dsm_attested_by": "Ada O'Neil"}))
    typed = f"-e 'dsm_probe_port=2 dsm_api_key=canary-2' -e @site.yml -e {name} -u ada --limit localhost,dr1"
    played = site.paste(f"ansible-playbook -i {site.inventory} our.yml {typed}")
    again = (
        f'    ansible-playbook -i {site.inventory} our.yml -e @site.yml -e "dsm_attested_by=\\"Ada O\'Neil\\"" '
        "-e dsm_probe_phase=prepare --limit localhost,dr1 -u ada"
    )
    assert again in played.summary_lines, played.output
    assert "canary" not in played.summary and played.summary.endswith("may be secret: dsm_api_key.")


@pytest.mark.parametrize("playbook", ["cluster_status", "report_readiness", "ship_backups"])
def test_nodes_stay_known_while_a_slow_store_is_waited_for(shipped: Site, playbook: str) -> None:
    shipped.world.listing_seconds = 150
    shipped.deliver_scheduled("later")
    played = shipped.play(playbook, dsm_fail_when="not_ready")
    assert played.code == 0 and "does not respond" not in played.output, played.output


def test_a_failover_works_with_a_slow_store(shipped: Site) -> None:
    shipped.world.listing_seconds = 150
    shipped.lose_production()
    played = shipped.play("fail_over", dsm_confirm="dr1")
    assert played.code == 0 and shipped.events("restored") == [("restored", "dr1")], played.output
