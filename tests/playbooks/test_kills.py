# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs are killed after every step, behind a load balancer. People only paste what ``cluster_status`` prints next.

Each pasted run is killed in turn, after its first step that no run was killed after. So one story has all of them.
"""

from __future__ import annotations

import re

import pytest
from explore.on_call import fill_in
from guide_site import GuideSite
from person import Person
from playbook_site import NODES

OUT = ["dr1", "spare1", "spare2"]
#: More than any story has steps
MOST_RUNS = 60
#: The playbooks that protect production again, once the interrupted work is finished
AFTERWARDS = re.compile(r"\.(configure_backup|prepare_dr_node|rehearse|report_readiness)\b")


def next_command(site: GuideSite, lost: frozenset[str] = frozenset()) -> str:
    """Return the command that the status recommends, after its manual steps, or "" if there is none."""
    status = site.play("cluster_status")
    assert status.code == 0, status.output
    print(*status.summary_lines, sep="\n")
    return fill_in(Person(site, lost).follow(status.data).command)


def killed_until_done(site: GuideSite, playbook: str, **variables: object) -> list[str]:
    """Begin with a playbook, and follow the status. Clients write whenever they can. Returns the steps of the kills."""
    written: set[str] = set()
    lost = frozenset(name for name, host in site.world.hosts.items() if not host.alive)
    site.world.killed_after = []
    played = site.play(playbook, **variables)
    for number in range(MOST_RUNS):
        assert played.code in (0, -9), played.output
        if site.write(f"after run {number}"):
            written.add(f"after run {number}")
        command = next_command(site, lost)
        print(f"killed after: {site.world.killed_after[-1]}\nnext: {command}")
        if not command or AFTERWARDS.search(command):
            break
        played = site.paste(command)
    else:
        pytest.fail(f"it never ends: {command}")
    assert written and written <= keys(site)
    return site.world.killed_after


def keys(site: GuideSite) -> set[str]:
    return set(site.world.clusters[site.served_by()].keys)


def members(site: GuideSite) -> list[str]:
    """Return the nodes of the cluster that clients use. No other host that runs has a cluster, and none is isolated."""
    running = [host for host in site.world.hosts.values() if host.alive]
    found = sorted(site.world.clusters[site.served_by()].nodes)
    assert sorted(host.name for host in running if host.cluster) == found
    assert [host.name for host in running if host.isolated] == []
    return found


def was_killed_after(steps: list[str], *expected: str) -> bool:
    return all(any(step.startswith(text) for step in steps) for text in expected)


def test_a_failover_serves_clients_and_grows(prepared: GuideSite) -> None:
    site = prepared
    site.world.balancer = True
    site.deliver_scheduled("before the disaster")
    assert site.play("ship_backups").code == 0
    site.lose_production()
    steps = killed_until_done(site, "fail_over", dsm_confirm="dr1", dsm_open_service=True, dsm_accepted_by="Ada")
    assert was_killed_after(steps, "isolate", "restore", "redirect", "enable backups", "join spare2"), steps
    assert members(site) == OUT and "before the disaster" in keys(site)
    assert site.back_up("dr1", "of the new production")


@pytest.mark.parametrize(
    ("beginning", "playbook", "variables"),
    [
        ("site", "prepare_dr_node", {}),
        ("prepared", "rehearse", {}),
        ("site", "test_dr_node", {}),
        ("expanded", "abort_recovery", {"dsm_attested_by": "Ada"}),
    ],
)
def test_the_next_shift_finishes_what_was_killed_before_a_wipe(
    request: pytest.FixtureRequest, beginning: str, playbook: str, variables: dict[str, str]
) -> None:
    site = request.getfixturevalue(beginning)
    if beginning == "expanded":
        site.bring_production_back()
    site.kill_before("cluster_reset", "dr1")
    assert site.play(playbook, dsm_confirm="dr1", **variables).code == -9
    if playbook == "rehearse":
        # Until its step is overdue, it cannot be told from one that runs.
        site.wait(40 * 60)
    played = site.paste(next_command(site))
    assert played.code == 0 and members(site) == sorted(NODES), played.output


def test_the_next_shift_goes_on_with_a_move(prepared: GuideSite) -> None:
    prepared.variables["dsm_version_argv"] = ["dsm-release"]
    prepared.world.killed_after = []
    assert prepared.play("move_production", dsm_move_to=":".join(OUT), dsm_confirm=",".join(NODES)).code == -9
    prepared.paste(next_command(prepared))
    assert prepared.cluster_on("dr1") == prepared.production, prepared.world.killed_after


@pytest.mark.slow(reason="a killed run and a status for each step on three nodes")
def test_a_grown_recovery_is_called_off(expanded: GuideSite) -> None:
    site = expanded
    site.world.balancer = True
    site.bring_production_back()
    before = keys(site)
    steps = killed_until_done(site, "abort_recovery", dsm_confirm="dr1", dsm_attested_by="Ada")
    assert was_killed_after(steps, *(f"wipe {host}" for host in OUT)), steps
    assert members(site) == sorted(NODES) and before <= keys(site)


@pytest.mark.slow(reason="a killed run and a status for each step of three stages")
def test_production_moves_home_in_three_stages(replaced: GuideSite) -> None:
    site = replaced
    site.world.balancer = True
    assert site.play("expand_cluster").code == 0
    site.groups.update(dsm_nodes=OUT, dsm_dr_nodes=[], dsm_spare_nodes=[], dsm_home_nodes=list(NODES))
    site.bring_production_back()
    site.world.clusters[site.production].keys["only at home"] = {"kid": "only at home"}
    before = keys(site)

    checked = site.play("fail_back", "--check")
    assert checked.code == 0 and "dsm_attested_by" in checked.command_with("fail_back"), checked.output

    steps = killed_until_done(site, "fail_back", dsm_confirm=",".join(OUT), dsm_attested_by="Ada")
    assert was_killed_after(steps, "redirect", *(f"wipe {host}" for host in (*NODES, *OUT))), steps
    assert members(site) == sorted(NODES) and before <= keys(site)
    stored = site.file("store1", "/srv/dsm-store").glob("*/backups/*/data/*")
    assert any("only at home" in path.read_text() for path in stored)
