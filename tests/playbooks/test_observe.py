# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``observe`` and module ``plan`` on sites in the states that a disaster goes through."""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

import pytest
from playbook_site import NODES, Planned, Site

PRODUCTION = frozenset(NODES)
GOALS = ("prepare", "fail_over", "open")
#: Steps of a failover whose clients are redirected
RESTORE, REDIRECT = "isolate create restore check_keys", "lift_isolation redirect"


class State(NamedTuple):
    """What is known in a state: a fixture, what happens after it, the members of production and the plans for dr1."""

    fixture: str
    happens: Callable[[Site], object]
    production: frozenset[str]
    isolated: frozenset[str]
    plans: tuple[str, str, str]


def nothing(site: Site) -> None:
    """The fixture is the state."""


def cut_off(site: Site) -> None:
    site.kill_before("cluster_remove", "dc1-n1")
    assert site.play("prepare_dr_node", dsm_confirm="dr1").code != 0


DR1 = frozenset({"dr1"})
NONE = frozenset[str]()
STATES = {
    "fresh": State(
        "site",
        Site.create_store_directories,
        PRODUCTION,
        NONE,
        ("record_members join_as_guest back_up ship verify remove reset", *["restore! NO_BACKUP"] * 2),
    ),
    "prepared": State(
        "prepared", nothing, PRODUCTION, NONE, ("", RESTORE, f"{RESTORE} lift_isolation! IS_IT_OFF NOT_FENCED")
    ),
    "preparation cut off": State(
        "site", cut_off, PRODUCTION, NONE, ("remove reset", *["reset! NODE_IN_PRODUCTION NODE_SERVES"] * 2)
    ),
    "production lost": State(
        "prepared", Site.lose_production, PRODUCTION, NONE, ("", RESTORE, f"{RESTORE} {REDIRECT}! IS_IT_OFF")
    ),
    "recovered": State(
        "recovered", nothing, PRODUCTION, DR1, ("reset! NODE_HOLDS_RECOVERY", "", f"{REDIRECT}! IS_IT_OFF")
    ),
    "accepted": State("replaced", nothing, DR1, NONE, ("reset! NODE_IN_PRODUCTION NODE_SERVES", "", "")),
    "old production back": State(
        "replaced", Site.bring_production_back, DR1, NONE, ("reset! NODE_IN_PRODUCTION NODE_SERVES", "", "")
    ),
    "false alarm": State(
        "recovered",
        Site.bring_production_back,
        PRODUCTION,
        DR1,
        ("reset! NODE_HOLDS_RECOVERY", "", "lift_isolation! IS_IT_OFF NOT_FENCED"),
    ),
}


def told(names: list[str], refused: list[str]) -> str:
    """Return the steps of a plan, and after an exclamation mark the codes of its refusals."""
    steps, codes = " ".join(names), " ".join(sorted(refused))
    return f"{steps}! {codes}" if codes else steps


@pytest.mark.parametrize("name", STATES)
def test_every_state_is_observed_and_leads_to_its_plans(name: str, request: pytest.FixtureRequest) -> None:
    state = STATES[name]
    site: Site = request.getfixturevalue(state.fixture)
    state.happens(site)
    planned: Planned = site.plan(*({"goal": goal, "host": "dr1"} for goal in GOALS))
    seen = planned.observed
    down = {name for name in NODES if not site.world.hosts[name].alive}
    assert seen.production().members == state.production
    assert {one.name for one in seen.nodes.values() if one.isolated} == state.isolated
    assert seen.silent == down and seen.unshipped == () and seen.store is not None
    assert seen.service == ({"dr1"} if state.production == DR1 else PRODUCTION if down else {"dc1-n1"})
    assert {host: one.cluster for host, one in seen.nodes.items()} == {
        host: site.world.hosts[host].cluster for host in seen.nodes
    }
    assert tuple(told(*planned.plans[goal]) for goal in GOALS) == state.plans
    asked = [(call.module, call.host) for call in planned.played.calls]
    assert len(asked) == len(set(asked)) <= 14


AS_UNDER_2_23 = """
from ansible.plugins.callback import CallbackBase
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action import module_call

module_call.SHOWN_AS_SKIPPED.clear()

class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
"""


def test_silent_hosts_are_reported_without_the_key_skipped(site: Site) -> None:
    site.lose_production()
    site.world.hosts["store1"].alive = False
    (site.top / "status.yml").write_text("- import_playbook: kmsops.fortanix_dsm.cluster_status")
    usual = site.play("status.yml")
    (site.top / "callback_plugins").mkdir()
    (site.top / "callback_plugins/as_under_2_23.py").write_text(AS_UNDER_2_23)
    played = site.play("status.yml")
    assert played.output.count("ok: [") > usual.output.count("ok: [")
    assert played.summary == usual.summary
    assert "SSH timed out: dc1-n1, dc2-n1, dc3-n1, store1" in played.entries("Error")
