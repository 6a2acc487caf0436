# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The knob ``replication`` and the command ``set-copies``."""

from __future__ import annotations

from unittest import mock

import pytest
from standin import cassandra, db, faults, membership, node, replication, restore


@pytest.fixture
def ring(monkeypatch):
    """A database with one copy in each of two data centres. That at home has two nodes."""
    store = mock.Mock()
    store.replication.return_value = {"oor": 1, "home": 1}
    store.ring.return_value = [db.RingMember(name, name, name[:-1]) for name in ("oor1", "home1", "home2")]
    monkeypatch.setattr(db, "connect", lambda *_: store)
    monkeypatch.setattr(cassandra, "known_members", lambda: [{"name": "new", "address": "home2"}])
    monkeypatch.setattr(membership, "client", store.client)
    return store


def test_a_removal_fails_only_below_the_number_of_copies(ring):
    replication.refuse_too_few(mock.Mock(), "home2")
    with pytest.raises(node.StandinError, match="copies in oor"):
        replication.refuse_too_few(mock.Mock(), "oor1")


def test_a_node_fetches_data_only_if_copies_are_not_lowered(ring):
    replication.set_copies(mock.Mock(), "oor", 0, "gone")
    ring.set_replication.assert_called_with({"home": 1})
    replication.set_copies(mock.Mock(), "home", 2, "new")
    ring.set_replication.assert_called_with({"oor": 1, "home": 2})
    assert [call.args for call in ring.client.call_args_list] == [("home2",)]


def test_a_restore_keeps_the_copies_of_the_backup_only_with_the_knob(tmp_path, monkeypatch):
    monkeypatch.setattr(faults, "FAULTS_DIR", tmp_path)
    schema = "CREATE KEYSPACE dsm WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': '2', 'dc2': '1'};"
    assert restore.copies_for(schema) == 1
    (tmp_path / "replication.json").write_text('{"restore": "leaves", "join": "fails"}')
    assert restore.copies_for(schema) == 3
    with pytest.raises(node.StandinError, match="no setting join=fails"):
        replication.knob("join")
