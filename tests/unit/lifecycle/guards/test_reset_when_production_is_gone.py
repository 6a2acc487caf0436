# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes that may be wiped while production is lost, after it was replaced, or when it is back."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster import peer_results
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.guards import (
    reset_guards,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger import ledger_state

PRODUCTION, RECOVERY = "a" * 64, "e" * 64
NODES = [{"name": f"p{i}", "addresses": [f"192.0.2.1{i}"], "host_id": ""} for i in (1, 2, 3)]
DR = peer_results.NodeIdentity("dr1", ("203.0.113.11", "172.17.0.1"))
SAW = ("observed_members", "c1", {"members": NODES, "fingerprint": PRODUCTION})
RESTORED = ("restored", "dr1", {"fingerprint": RECOVERY, "backup": "b1", "drill": False})
CALLED_OFF = ("trial_reset", "dr1", {"fingerprint": RECOVERY, "called_off": True})


def folded(*events):
    chain = []
    for kind, subject, data in events:
        head = chain[-1] if chain else None
        made = ledger_state.build_event(
            head, time="2026-12-17T00:00:00Z", run_id="r", kind=kind, subject=subject, data=data
        )
        chain.append(made)
    return ledger_state.replay_events(chain).as_dict()


def member(name, address, *more):
    return {
        "host": {"name": name, "addresses": [address, *more]},
        "membership": "member",
        "marker": None,
        "cluster": {"fingerprint": PRODUCTION, "nodes": [dict(node, up=True) for node in NODES]},
    }


def alive(*numbers):
    return {f"p{i}": member(f"p{i}", f"192.0.2.1{i}", "172.17.0.1") for i in numbers}


def silent(*places):
    endpoints = [{"address": node["addresses"][0], "state": "unreachable"} for node in NODES]
    return {place: {"endpoints": endpoints} for place in places}


def reset(because, events, peers=None, health=None, **more):
    observations = peer_results.read_peer_results(
        {"peers": peers or {}, "health": health or {}, "ledger": {"folded": folded(*events)}}
    )
    given = {
        "subject": DR,
        "host_role": "dr",
        "membership": "leftover",
        "membership_why": "why",
        "fingerprint": PRODUCTION,
        "marker": None,
        "opened": False,
        "own_listed": (),
        "declared_hosts": ("dr1",),
        "approval": None,
        "observations": observations,
        **more,
    }
    reasons = reset_guards.check_reset(because, reset_guards.ResetCase(**given))
    return {reason.code: reason.is_hard for reason in reasons}


REMOVED = ("removed", "dr1", {})


def test_a_removal_that_was_recorded_stands_when_production_is_gone():
    assert reset("removed", [SAW, ("joined", "dr1", {}), REMOVED]) == {"TOO_FEW_WITNESSES": False}
    assert reset("removed", [SAW, ("joined", "dr1", {})]) == {"TOO_FEW_WITNESSES": True}
    assert reset("removed", [SAW, REMOVED, ("joined", "dr1", {})]) == {"TOO_FEW_WITNESSES": True}


def test_one_member_is_no_majority_although_every_node_has_the_same_bridge_address():
    joined = [("joined", f"p{i}", {"addresses": [f"192.0.2.1{i}", "172.17.0.1"]}) for i in (1, 2, 3)]
    saw = ("observed_members", "c1", {"members": [NODES[0]], "fingerprint": PRODUCTION})
    assert reset("removed", [saw, *joined], alive(1)) == {"TOO_FEW_WITNESSES": True}
    assert reset("removed", [saw, *joined], alive(1, 2)) == {}


def test_a_node_that_was_left_behind_is_wiped_only_where_production_is_silent_from_two_places():
    here = {"membership": "member"}
    assert reset("removed", [SAW], health=silent("localhost", "store1"), **here) == {"STRANDED_MEMBER": False}
    assert reset("removed", [SAW], health=silent("store1"), **here) == {"STILL_MEMBER": True, "TOO_FEW_WITNESSES": True}
    alone = (
        "observed_members",
        "c1",
        {"members": [{"name": "dr1", "addresses": ["192.0.2.11"]}], "fingerprint": PRODUCTION},
    )
    assert reset("removed", [alone], health=silent("localhost", "store1"), **here) == {"STRANDED_MEMBER": False}
    both = reset("removed", [SAW], alive(1), silent("localhost", "store1"), **here)
    assert both == {"STILL_MEMBER": True, "TOO_FEW_WITNESSES": True}


MARKER = {"run_id": "recovery-1", "host": "dr1", "fingerprint": RECOVERY, "production_fingerprint": PRODUCTION}
LIVES = {"membership": "member", "fingerprint": RECOVERY, "marker": MARKER}
ADA = {"approval": {"by": "Ada", "reason": "false alarm"}}


def test_a_recovery_with_data_in_it_is_wiped_only_on_the_word_of_a_person():
    assert reset("own_trial", [SAW, RESTORED], alive(1, 2, 3), **LIVES) == {"IS_RECOVERY": True}
    assert reset("own_trial", [SAW, RESTORED], alive(1, 2, 3), **LIVES, **ADA) == {}
    assert reset("own_trial", [SAW, RESTORED, CALLED_OFF], **LIVES) == {}
    assert reset("own_trial", [SAW, RESTORED, ("accepted", "c1", {"fingerprint": RECOVERY})], **LIVES, **ADA) == {
        "IS_PRODUCTION": True
    }


@pytest.mark.parametrize("purpose", [None, "recovery"])
def test_the_journal_of_the_node_speaks_where_the_restore_was_never_recorded(purpose):
    here = {**LIVES, "marker": dict(MARKER, purpose=purpose)}
    assert reset("own_trial", [SAW], **here, restored=True) == {"IS_RECOVERY": True}
    assert reset("own_trial", [SAW], **here) == {}
    assert reset("own_trial", [SAW], **{**LIVES, "marker": dict(MARKER, purpose="drill")}, restored=True) == {}


def test_production_stays_production_until_the_recovery_is_accepted():
    found = folded(SAW, RESTORED, SAW)
    assert (found["accepted_fingerprint"], found["production_fingerprint"]) == (PRODUCTION, RECOVERY)
    assert [node["name"] for node in found["accepted_members"]] == ["p1", "p2", "p3"]
    accepted = folded(SAW, RESTORED, ("accepted", "c1", {"fingerprint": RECOVERY}))
    assert accepted["accepted_fingerprint"] == RECOVERY
    assert [node["name"] for node in accepted["accepted_members"]] == ["dr1"]


def test_a_recovery_that_was_called_off_gives_way_to_production():
    found = folded(SAW, RESTORED, CALLED_OFF, SAW)
    assert found["production_fingerprint"] == found["accepted_fingerprint"] == PRODUCTION
    assert [node["name"] for node in found["members"]] == ["p1", "p2", "p3"]
    assert reset("removed", [SAW, RESTORED, CALLED_OFF], alive(1, 2)) == {}
