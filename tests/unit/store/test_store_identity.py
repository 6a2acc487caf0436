# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Identity and backup ids of a store."""

from __future__ import annotations

import functools
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st
from module_run import run

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import (
    InvalidDocumentError,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store import store_identity as c
from ansible_collections.kmsops.fortanix_dsm.tests.unit.store.helpers import changed

FIRST, SECOND = "aa" * 32, "bb" * 32
FACTS: dict[str, Any] = {
    "uid": "u",
    "members": ("dc1-n1",),
    "run_id": "r",
    "added_at": "2026-11-22T00:00:00Z",
    "because": "first",
}
STORE = c.StoreIdentity("aa" * 8, ()).with_generation(FIRST, **FACTS)


resealed = functools.partial(changed, c.dump_identity(STORE))


@pytest.mark.parametrize(
    ("data", "code"),
    [
        (b"", "EMPTY"),
        (b"{}", "FOREIGN"),
        (c.dump_identity(STORE)[:-9], "UNREADABLE"),
        (c.dump_identity(STORE).replace(b'"u"', b'"v"'), "CHECKSUM"),
        (resealed(lambda value: value.update(schema=2)), "NEWER_SCHEMA"),
        (resealed(lambda value: value.update(schema=None)), "UNKNOWN_SCHEMA"),
        (resealed(lambda value: value.update(cluster_id="cc" * 8)), "FOREIGN"),
        (resealed(lambda value: value.update(generations=[])), "EMPTY"),
        (resealed(lambda value: value.update(generations=[1])), "WRONG_TYPE"),
        (resealed(lambda value: value["generations"][0].update(generation=2)), "INCONSISTENT"),
        (resealed(lambda value: value["generations"][0].update(fingerprint=SECOND)), "INCONSISTENT"),
        (resealed(lambda value: value["generations"][0].update(fingerprint="x")), "WRONG_VALUE"),
        (
            resealed(lambda value: value["generations"].append({**value["generations"][0], "generation": 2})),
            "INCONSISTENT",
        ),
    ],
)
def test_a_store_that_is_not_understood_is_refused(data: bytes, code: str) -> None:
    with pytest.raises(InvalidDocumentError) as caught:
        c.parse_identity(data, "aa" * 8)
    assert code in [problem.code for problem in caught.value.problems]


@pytest.mark.parametrize("fingerprint", ["aa" * 31, "AA" * 32, "zz" * 32, "aa" * 32 + "\n"])
def test_what_is_no_fingerprint_names_no_cluster(fingerprint: str, tmp_path: Any) -> None:
    options = {"store": str(tmp_path), "state": "appended", "kind": "joined", "subject": "dr1"}
    assert run("ledger", {**options, "fingerprint": fingerprint}).result["error_code"] == "BAD_FINGERPRINT"


ids = st.builds(c.build_next_id, st.just(()), st.integers(0, 1 << 34))


@given(st.lists(ids | st.text(max_size=30)), st.integers(-(1 << 40), 1 << 40))
def test_a_new_id_is_higher_than_every_id_ever_seen_whatever_the_clock_says(seen: list[str], mtime: int) -> None:
    new = c.build_next_id(seen, mtime)
    assert c.BACKUP_ID.match(new)
    assert all(new > old for old in seen if c.BACKUP_ID.match(old))


def test_a_malformed_event_is_refused(tmp_path: Any) -> None:
    options = {"store": str(tmp_path), "fingerprint": FIRST, "state": "appended", "kind": "proved", "subject": "dr1"}
    assert run("ledger", options).result["error_code"] == "BAD_EVENT"
