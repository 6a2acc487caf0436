# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""People redirect clients by hand, and the shift changes at each wait. The next one begins with the status."""

from __future__ import annotations

import re

import pytest
from guide_site import DR_NODE, SPARE_NODES, GuideSite
from playbook_site import Played


def go_on(site: GuideSite, played: Played, *fields: str) -> Played:
    """Paste the first command of a summary, or of these fields."""
    return site.paste(played.data.commands(*fields)[0].replace("YOUR-NAME", "Ada"))


def ends_briefly(played: Played) -> Played:
    assert played.code == 0, played.output
    assert not re.search(r" \d{4}-\d\d-\d\dT", played.summary)
    return played


def test_a_failover_goes_on_if_dns_was_changed_first(prepared: GuideSite) -> None:
    site = prepared
    site.variables["dsm_open_service_steps"] = [{"tasks": "by_hand"}]
    site.lose_production()
    site.world.balancer_target = DR_NODE
    asked = site.play("fail_over", dsm_confirm=DR_NODE, dsm_open_service=True, dsm_accepted_by="Bob")
    assert "SERVICE_LEADS_HERE" in asked.codes and not site.cluster_on(DR_NODE), asked.output
    assert ends_briefly(go_on(site, asked, "override")).field("Backups").startswith("Enabled")


@pytest.mark.slow(reason="four runs; CI changes DNS before the first one")
def test_an_interrupted_failover_goes_on_if_dns_was_changed_meanwhile(prepared: GuideSite) -> None:
    site = prepared
    site.variables["dsm_open_service_steps"] = [{"tasks": "by_hand"}]
    site.lose_production()
    site.kill_before("restore", DR_NODE)
    site.play("fail_over", dsm_confirm=DR_NODE, dsm_open_service=True, dsm_accepted_by="Bob")
    site.world.lead_to(site.world.hosts[DR_NODE])
    may_be_used = go_on(site, site.play("cluster_status"))
    asked = go_on(site, may_be_used, "override")
    assert "SERVICE_LEADS_HERE" in asked.codes and "UNVERIFIED" not in asked.summary, asked.output
    assert go_on(site, asked, "override").field("Backups").startswith("Enabled")


@pytest.mark.slow(reason="six runs")
def test_a_forgotten_last_step_is_made_up_with_the_new_inventory(recovered: GuideSite) -> None:
    site = recovered
    site.variables["dsm_open_service_steps"] = [{"tasks": "by_hand"}]
    site.lose_production()
    site.play("fail_over", dsm_confirm=DR_NODE, dsm_open_service=True, dsm_accepted_by="Bob")
    site.world.lead_to(site.world.hosts[DR_NODE])
    for spare in SPARE_NODES:
        site.world.hosts[spare].alive = False
    refused = site.play("expand_cluster")
    assert "NO BACKUPS ARE MADE" in refused.summary
    for spare in SPARE_NODES:
        site.world.hosts[spare].alive = True
    site.play("expand_cluster")
    discovered = site.play("discover")
    assert "NO BACKUPS ARE MADE" in discovered.summary
    assert ends_briefly(go_on(site, discovered)).field("Backups").startswith("Enabled")
    assert "NO BACKUPS ARE MADE" not in site.play("cluster_status").summary
