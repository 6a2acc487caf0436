# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A reset keeps a copy of the database, with two exceptions."""

from __future__ import annotations

from dataclasses import replace

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.peer_results import (
    HostReport,
    NodeIdentity,
    PeerResults,
    PlannedStep,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.copies.copy_rules import (
    may_copy_expire,
    needs_a_copy,
    needs_copy_before_reset,
    needs_copy_before_restore,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.guards.common import ResetCase

ANY = {"created_by_this_run": False, "isolated": False, "opened": False, "listed": True, "members": 0, "confirming": 0}
OWN = {**ANY, "created_by_this_run": True, "isolated": True}
REMOVED = {**ANY, "listed": False, "members": 3, "confirming": 2}


@pytest.mark.parametrize(
    "facts", [OWN, REMOVED, {**REMOVED, "opened": True}, {**REMOVED, "members": 1, "confirming": 1}]
)
def test_the_exceptions(facts):
    assert not needs_a_copy(**facts)


@pytest.mark.parametrize(
    "facts",
    [
        ANY,
        {**OWN, "created_by_this_run": False},
        {**OWN, "isolated": False},
        {**OWN, "opened": True},
        {**REMOVED, "listed": True},
        {**REMOVED, "confirming": 1},
        {**REMOVED, "members": 4},
        {**REMOVED, "members": 0, "confirming": 0},
    ],
)
def test_everything_else_is_kept(facts):
    assert needs_a_copy(**facts)


DR, N1, N2, N3 = (NodeIdentity(name, ()) for name in ("dr1", "n1", "n2", "n3"))
MARKER = {"process": "this", "host": "dr1", "fingerprint": "ours"}
CASE = ResetCase(DR, "dr", "leftover", "", "ours", None, False, (), (), None, PeerResults(process="this"))


def report(party, **changes):
    return replace(HostReport(party.name, party, "member", "ours", (N1, N2, N3), (), None, ring_known=True), **changes)


@pytest.mark.parametrize(
    ("marker", "kept"),
    [
        (MARKER, False),
        ({**MARKER, "fingerprint": None}, False),
        ({**MARKER, "fingerprint": "another"}, True),
        ({**MARKER, "process": "earlier"}, True),
        ({**MARKER, "host": "dr2"}, True),
        ({**MARKER, "created_on": "dr2"}, True),
        ({**MARKER, "created_on": "dr2", "purpose": "drill"}, False),
        ({**MARKER, "created_on": "dr2", "purpose": "drill", "process": "earlier"}, True),
        ({**MARKER, "created_on": "dr2", "purpose": "drill", "fingerprint": None}, True),
        ({**MARKER, "created_on": "dr2", "purpose": "drill", "host": "dr3"}, True),
        ({"run_id": "this", "host": "dr1", "fingerprint": "ours"}, True),
        (None, True),
    ],
)
def test_only_the_marker_of_this_process_spares_the_copy(marker, kept):
    assert needs_copy_before_reset(replace(CASE, marker=marker), isolated=True) is kept


def test_the_own_cluster_is_kept_if_anything_is_in_doubt():
    own = replace(CASE, marker=MARKER)
    assert needs_copy_before_reset(own, isolated=False)
    assert needs_copy_before_reset(replace(own, opened=True), isolated=True)
    assert needs_copy_before_reset(
        replace(own, marker={**MARKER, "process": ""}, observations=PeerResults()), isolated=True
    )


@pytest.mark.parametrize(
    ("reports", "kept"),
    [
        ([report(N1), report(N2)], False),
        ([report(N1), report(N2), report(N3, listed=(N3, DR), outdated=True)], False),
        ([report(N1), report(N2), report(N3, listed=(N3, DR), fingerprint="another")], False),
        ([report(N1), report(N2), report(N3, listed=(N3, DR))], True),
        ([report(N1)], True),
        ([report(N1), report(N1, host="an alias")], True),
        ([report(N1), report(N2, outdated=True)], True),
        ([report(N1), report(N2, ring_known=False)], True),
        ([report(N1), report(N2, fingerprint="another")], True),
        ([report(N1), report(N2, membership="leftover")], True),
        ([], True),
    ],
)
def test_only_a_majority_of_its_own_cluster_confirms_a_removal(reports, kept):
    assert needs_copy_before_reset(replace(CASE, observations=PeerResults(tuple(reports))), isolated=False) is kept


@pytest.mark.parametrize("doubt", [{"membership": "member"}, {"fingerprint": None}])
def test_the_node_itself_has_to_agree(doubt):
    assert needs_copy_before_reset(
        replace(CASE, observations=PeerResults((report(N1), report(N2))), **doubt), isolated=False
    )


@pytest.mark.parametrize(
    ("log", "kept"),
    [
        ({"production_fingerprint": "ours", "members": [{"name": "n1"}, {"name": "n2"}]}, True),
        (
            {
                "production_fingerprint": "ours",
                "accepted_fingerprint": "old",
                "accepted_members": [],
                "members": [{"name": "n2"}],
            },
            True,
        ),
        ({"production_fingerprint": "new", "accepted_fingerprint": "ours", "accepted_members": [{"name": "n2"}]}, True),
        ({"production_fingerprint": "ours", "members": [{"name": "n1"}, {"name": "dr1"}]}, False),
        ({"production_fingerprint": "another", "members": [{"name": "n1"}, {"name": "n2"}]}, False),
    ],
)
def test_a_remnant_of_the_recorded_cluster_is_no_majority(log, kept):
    observations = PeerResults((report(N1, listed=(N1,)),), log)
    assert needs_copy_before_reset(replace(CASE, observations=observations), isolated=False) is kept


@pytest.mark.parametrize(
    ("because", "marker", "planned", "opened", "expires"),
    [
        ("own_trial", {"purpose": "drill"}, {}, False, True),
        ("own_trial", {"purpose": "recovery"}, {"last_backup": "b"}, False, False),
        ("own_trial", None, {}, False, False),
        ("retired", {"purpose": "drill"}, {}, False, False),
        ("planned", {"purpose": "drill"}, {}, False, False),
        ("planned", None, {"has_nothing_new": True}, False, True),
        ("planned", None, {"has_nothing_new": True}, True, False),
        ("planned", None, {"last_backup": "b"}, True, True),
    ],
)
def test_a_copy_only_expires_if_its_keys_are_elsewhere(because, marker, planned, opened, expires):
    case = replace(CASE, marker=marker, opened=opened, observations=PeerResults(planned=PlannedStep(**planned)))
    assert may_copy_expire(case, because) is expires


def test_a_restore_only_overwrites_the_unused_cluster_of_its_own_run_without_a_copy():
    assert not needs_copy_before_restore(MARKER, "this")
    assert needs_copy_before_restore(MARKER, "later")
    assert needs_copy_before_restore({**MARKER, "opened": True}, "this")
    assert needs_copy_before_restore({"process": ""}, "")
