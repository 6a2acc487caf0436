# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a node can open a backup: proved, golden, presumed or impossible."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.manifest_entries import SealedKeyCopy
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.node_compatibility import (
    SealingFacts,
    classify_pair,
)

JOINED, BEFORE, AFTER = "2026-11-21T10:00:00Z", "2026-11-21T09:59:59Z", "2026-11-21T10:00:01Z"
JOINED_SECONDS = 1795255200


def sealed(**changes: object) -> SealedKeyCopy:
    facts: dict[str, object] = {
        "node": "dr1",
        "platform_id": "S1",
        "version": "5.4",
        "joined_at": JOINED,
        "member": True,
        **changes,
    }
    return SealedKeyCopy(**facts)  # type: ignore[arg-type]


def copy(started: str | None = AFTER, mtime: int | None = JOINED_SECONDS + 60, *records: SealedKeyCopy) -> SealingFacts:
    return SealingFacts("b1", started, mtime, records or (sealed(),))


@pytest.mark.parametrize(
    ("backup", "options", "kind", "codes"),
    [
        (copy(JOINED), {}, "golden", []),
        (copy(BEFORE), {}, "impossible", ["OLDER_THAN_JOIN"]),
        (copy(None, JOINED_SECONDS - 1), {}, "impossible", ["OLDER_THAN_JOIN"]),
        (copy(None, JOINED_SECONDS), {}, "presumed", ["SNAPSHOT_UNKNOWN"]),
        (copy(None, None), {}, "presumed", ["SNAPSHOT_UNKNOWN"]),
        (copy(AFTER, 1, sealed(member=False)), {}, "presumed", ["NOT_MEMBER"]),
        (copy(AFTER, 1, sealed(joined_at=None)), {}, "presumed", ["JOIN_UNKNOWN"]),
        (copy(AFTER, 1, sealed(platform_id="")), {"platform_id": "S2"}, "presumed", ["PLATFORM_UNKNOWN"]),
        (copy(AFTER, 1, sealed(version="")), {"version": "5.6"}, "presumed", ["VERSION_UNKNOWN"]),
        (copy(), {"platform_id": "S2"}, "impossible", ["PLATFORM"]),
        (copy(), {"version": "5.6"}, "impossible", ["VERSION"]),
        (
            copy(BEFORE),
            {"platform_id": "S2", "version": "5.6"},
            "impossible",
            ["PLATFORM", "VERSION", "OLDER_THAN_JOIN"],
        ),
        (copy(AFTER, 1, sealed(node="dr2")), {}, "impossible", ["NOT_SEALED"]),
        (copy(AFTER, 1, sealed(version="5.2"), sealed()), {"version": "5.4"}, "golden", []),
    ],
)
def test_classes_and_reasons(backup: SealingFacts, options: dict[str, str], kind: str, codes: list[str]) -> None:
    pair = classify_pair(backup, "dr1", **options)
    assert (pair.kind, [reason.code for reason in pair.reasons]) == (kind, codes)


def test_a_proof_outweighs_doubts_but_no_contradiction() -> None:
    proved = frozenset({("b1", "dr1")})
    doubtful = copy(None, None, sealed(member=False, joined_at=None))
    assert classify_pair(doubtful, "dr1", proved=proved).kind == "proved"
    assert classify_pair(doubtful, "dr1", proved=frozenset({("b2", "dr1")})).kind == "presumed"
    assert classify_pair(copy(), "dr1", platform_id="S2", proved=proved).kind == "impossible"
