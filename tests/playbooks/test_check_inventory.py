# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``check_inventory``, the first play of every playbook."""

from __future__ import annotations

import pytest
from playbook_site import Site


@pytest.mark.parametrize(
    ("playbook", "group"), [("prepare_dr_node", "dsm_dr_nodes"), ("expand_cluster", "dsm_spare_nodes")]
)
def test_a_host_of_production_is_neither_dr_node_nor_spare(site: Site, playbook: str, group: str) -> None:
    site.groups[group].append("dc3-n1")
    played = site.play(playbook, dsm_dr_host="dc3-n1", dsm_confirm="dc3-n1")
    assert played.code != 0 and played.calls == [], played.output
    assert "HOST_IN_BOTH_GROUPS" in played.codes and "dc3-n1" in played.output


def test_a_host_that_the_inventory_does_not_have_is_named(site: Site) -> None:
    played = site.play("replace_node", dsm_broken_node="dc9-n9", dsm_new_node="dc9-n9")
    assert played.code != 0 and "HOST_UNKNOWN: the inventory has no host dc9-n9" in played.output, played.output


def test_the_controller_may_be_in_the_inventory_by_its_address(site: Site) -> None:
    site.prepare()
    (site.top / "own.yml").write_text(
        "- import_playbook: kmsops.fortanix_dsm.check_inventory\n  vars: {dsm_if_outdated: follow}\n"
    )
    code, output = site.run_ansible(["--inventory=127.0.0.1,", "own.yml"])
    assert code == 0 and "compare it with the inventory" in output, output
