# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether all database nodes have the same schema version, and whether it changed during a backup."""

from __future__ import annotations

import json

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.database import db_schema
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.database.db_schema import SchemaVersions

OLD, NEW = "2207c2a9-f598-3971-986b-2926e09e239d", "65e78f0e-e81e-30d8-a631-a65dff93bf82"


def seen(old=(), new=(), unreachable=()):
    versions = {version: tuple(who) for version, who in ((OLD, old), (NEW, new)) if who}
    return SchemaVersions(versions, tuple(unreachable))


@pytest.mark.parametrize(
    ("versions", "agreed"),
    [
        (seen("abc"), True),
        (seen("a"), True),
        (seen("ab", unreachable="c"), True),
        (seen("ab", "c"), False),
        (seen("a", "b", unreachable="c"), False),
    ],
)
def test_agreement(versions, agreed):
    assert versions.agreed is agreed


@pytest.mark.parametrize(
    ("before", "after", "changed", "kept"),
    [
        (None, None, None, None),
        (seen("abc"), None, None, None),
        (None, seen("abc"), None, None),
        (seen("abc"), seen("abc"), False, OLD),
        (seen("abc"), seen("cba"), False, OLD),
        (seen("abc"), seen(new="abc"), True, None),
        (seen("abc"), seen("ab", "c"), True, None),
        # A node that goes down, returns, joins or leaves is no change if its version is the same.
        (seen("abc"), seen("ab", unreachable="c"), False, OLD),
        (seen("ab", unreachable="c"), seen("abc"), False, OLD),
        (seen("ab", unreachable="c"), seen("ab", "c"), True, None),
        (seen("ab"), seen("abc"), False, OLD),
        (seen("ab"), seen("ab", "c"), True, None),
        (seen("abc"), seen("ab"), False, OLD),
        # an accepted disagreement
        (seen("ab", "c"), seen("ab", "c"), False, None),
        (seen("ab", "c"), seen("abc"), True, None),
        (seen("ab", "c"), seen(new="abc"), True, None),
        (seen("ab", "c"), seen("ab", "cd"), False, None),
    ],
)
def test_change(before, after, changed, kept):
    assert db_schema.has_schema_changed(before, after) is changed
    assert db_schema.find_stable_schema_version(before, after) == kept


def test_reasons_are_soft_and_name_versions_and_addresses():
    split = db_schema.build_schema_split_reason(seen(["10.0.0.1", "10.0.0.2"], ["10.0.0.3"], ["10.0.0.4"]))
    assert f"{OLD} on 10.0.0.1, 10.0.0.2; {NEW} on 10.0.0.3; no response from 10.0.0.4." in split.message
    changed = db_schema.build_schema_change_reason(seen(["10.0.0.1"]), seen(new=["10.0.0.1"]), "2026-11-22T00:10:00Z")
    assert f"Before: {OLD} on 10.0.0.1. After: {NEW} on 10.0.0.1." in changed.message
    assert "2026-11-22T00:10:00Z" in changed.message and "start another" in changed.remedy
    assert [(one.code, one.is_hard) for one in (split, changed)] == [("SCHEMA_SPLIT", False), ("SCHEMA_CHANGED", False)]


@pytest.mark.parametrize("versions", [seen("abc"), seen("ab", "c"), seen("a", unreachable="bc")])
def test_a_note_keeps_all(versions):
    assert db_schema.read_schema_note(json.loads(json.dumps(versions.as_note()))) == versions


@pytest.mark.parametrize("note", [None, {}, {"versions": {}}, {"other": 1}])
def test_a_note_that_holds_none_is_none(note):
    assert db_schema.read_schema_note(note) is None
