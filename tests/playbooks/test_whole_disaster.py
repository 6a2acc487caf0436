# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The main job from beginning to end.

``make test`` plays it with shortcuts. ``make compat-ends`` plays it without them, under other releases of ansible-core.
"""

from __future__ import annotations

import pytest
from guide_site import DELIVERED, RECOVERED, SIMULATION
from playbook_site import API_KEY, SERVICE, Site

NIGHTLY = pytest.mark.slow(reason="CI plays it with shortcuts, and without them in make compat-ends")


@pytest.mark.parametrize(
    (), [pytest.param(id="usual", marks=pytest.mark.core), pytest.param(id="plain", marks=[pytest.mark.plain, NIGHTLY])]
)
def test_a_site_with_its_own_names_is_prepared_restored_expanded_and_opened(site: Site) -> None:
    """The service name was pasted with a blank."""
    site.rename_groups()
    site.variables["dsm_service_name"] = f"{SERVICE} "
    assert site.write("before the disaster")
    played = [site.play("prepare_dr_node", dsm_confirm="dr1")]
    site.lose_production()
    played.append(site.play("fail_over", dsm_confirm="dr1"))
    played.append(site.play("expand_cluster"))
    name = "--extra-vars=dsm_accepted_by='Ada Example'"
    played.append(site.play("fail_over", name, dsm_confirm="dr1", dsm_open_service=True))
    for one in played:
        assert one.code == 0, one.output
        assert "DEPRECATION" not in one.output and API_KEY not in one.output and "hunter2" not in one.output
    assert "fail_over -e dsm_confirm=dr1 " in played[2].summary

    recovery = site.world.clusters[site.world.service]
    assert list(recovery.nodes) == ["dr1", "spare1", "spare2"] and "before the disaster" in recovery.keys
    (accepted,) = [call.args for call in played[3].calls if call.args.get("kind") == "accepted"]
    assert accepted["data"]["by"] == "Ada Example"
    assert played[3].ran("backup_run") == [("backup_run", "dr1")]
    assert len(list(site.file("store1", RECOVERED).iterdir())) == 1 and len(site.events("shipped")) == 2


@pytest.mark.core
@pytest.mark.plain
def test_a_template_in_a_file_of_a_node_is_not_evaluated_on_the_controller(undiscovered: Site) -> None:
    """It stands here because this file also runs under the oldest ansible-core, which would evaluate it."""
    config = undiscovered.file("dc1-n1", "/etc/dsm/config.yaml")
    config.write_text(config.read_text().replace(DELIVERED, '"/srv/{{ 31337 * 3 }}"'))
    played = undiscovered.play("check_appliance", **SIMULATION)
    listed = [path for call in played.calls for path in call.args.get("deliveries") or ()]
    assert "/srv/{{ 31337 * 3 }}" in listed and "94011" not in f"{listed} {played.output}", played.output
