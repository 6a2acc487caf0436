# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The isolation by the node's own firewall, in whole playbooks. ``tests/integration/firewall`` tries the rules."""

from __future__ import annotations

import pytest
from guide_site import LANDING_ADDRESS
from playbook_site import Site

OPEN = {"dsm_confirm": "dr1", "dsm_open_service": True, "dsm_accepted_by": "Operator"}


def leftovers(site: Site, host: str) -> list[str]:
    paths = ("/var/lib/kmsops/firewall", "/var/lib/kmsops/isolated", "/etc/systemd/system/kmsops-isolation.service")
    return [path for path in paths if site.file(host, path).exists()] + site.world.hosts[host].rules


def test_a_test_says_what_was_blocked_but_not_its_own_probes_and_leaves_nothing(site: Site) -> None:
    site.world.hosts["dr1"].blocked.append(("192.0.2.99", 8081))
    played = site.play("test_dr_node", dsm_confirm="dr1", dsm_isolation_allow=[f"{LANDING_ADDRESS}:53"])
    assert played.code == 0, played.output
    assert "blocked connections from dr1 to 192.0.2.99:8081/tcp. If DSM needs" in played.field("Warning")
    assert leftovers(site, "dr1") == []


@pytest.mark.slow(reason="it guards no data: it checks what a run reports")
def test_a_failed_test_says_what_was_blocked(site: Site) -> None:
    site.world.hosts["dr1"].blocked.append(("192.0.2.99", 8081))
    site.fail("cluster_create", "dr1", "CREATE_INCOMPLETE")
    played = site.play("test_dr_node", dsm_confirm="dr1")
    assert played.code != 0
    assert "192.0.2.99:8081/tcp" in played.summary, played.output
    assert leftovers(site, "dr1") == []


def test_another_host_for_requests_is_let_through_and_the_store_is_not(recovered: Site) -> None:
    hosts = recovered.world.hosts
    admitted = "\n".join(hosts["dr1"].rules)
    assert hosts["spare1"].address in admitted and hosts["store1"].address not in admitted

    # Without a store in the rules, no value could be written before the redirection.
    played = recovered.play("fail_over", dsm_api_host="store1", **OPEN)
    assert played.code == 0, played.output
    assert recovered.world.service == recovered.cluster_on("dr1")
    assert leftovers(recovered, "dr1") == []


def test_rules_that_people_have_removed_are_not_put_back_and_the_service_is_removed(recovered: Site) -> None:
    recovered.world.hosts["dr1"].isolated = False
    played = recovered.play("fail_over", **OPEN)
    assert played.code == 0, played.output
    assert played.ran("node_firewall", "isolate", "unisolate") == [("unisolate", "dr1")]
    assert leftovers(recovered, "dr1") == []


def test_a_wrong_entry_is_refused_before_anything_begins(site: Site) -> None:
    played = site.play("test_dr_node", dsm_confirm="dr1", dsm_isolation_allow=["hsm example", "0.0.0.0/0"])
    assert played.codes == {"VARIABLE_TYPE"}, played.output
    assert "entry 1 of dsm_isolation_allow" in played.field("Error")
    assert played.code != 0 and not played.ran("isolate", "cluster_create")


def test_a_rehearsal_is_refused_if_the_delivery_host_is_allowed(prepared: Site) -> None:
    played = prepared.play("rehearse", dsm_confirm="dr1", dsm_isolation_allow=[f"{LANDING_ADDRESS}:22"])
    assert "NOT_ISOLATED" in played.codes and not played.ran("cluster_create"), played.output
    assert f"production's delivery host ({LANDING_ADDRESS})" in played.field("Error")
    assert leftovers(prepared, "dr1") == []
