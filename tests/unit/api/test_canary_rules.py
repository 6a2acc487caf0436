# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The marker of a canary: an incomplete one is refused, and its age is computed from its own time."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api.canary_rules import (
    CanaryError,
    CanaryMarker,
    compute_recovery_point,
    list_failed_proofs,
    read_canary_marker,
)

MARKER = CanaryMarker(7, "2026-11-22T00:00:00Z", "Yw==", "aXY=", "dA==", "bQ==", "cw==")


def test_a_marker_survives_the_way_through_metadata() -> None:
    metadata = MARKER.as_metadata()
    assert all(isinstance(value, str) for value in metadata.values())
    assert read_canary_marker({**metadata, "owner": "somebody else's"}) == MARKER


@pytest.mark.parametrize("metadata", [None, {}, {"owner": "x"}])
def test_no_marker_is_no_error(metadata: dict[str, str] | None) -> None:
    assert read_canary_marker(metadata) is None


@pytest.mark.parametrize("field", [key for key in MARKER.as_metadata() if not key.endswith("schema")])
def test_half_a_marker_is_an_error(field: str) -> None:
    metadata = {key: value for key, value in MARKER.as_metadata().items() if key != field}
    with pytest.raises(CanaryError, match="is missing"):
        read_canary_marker(metadata)


@pytest.mark.parametrize(
    ("field", "value", "word"),
    [("schema", "2", "schema"), ("sequence", "seven", "sequence"), ("written_at", "2026-11-22T00:00:00", "zone")],
)
def test_a_marker_of_somebody_else_is_an_error(field: str, value: Any, word: str) -> None:
    with pytest.raises(CanaryError, match=word):
        read_canary_marker({**MARKER.as_metadata(), "kmsops-canary-" + field: value})


@pytest.mark.parametrize(
    ("written", "reference", "seconds"),
    [
        ("2026-11-22T00:00:00Z", "2026-11-22T00:05:00Z", 300.0),
        ("2026-11-22T00:00:00Z", "2026-11-22T01:05:00+01:00", 300.0),
        ("2026-11-22T00:00:10Z", "2026-11-22T00:00:00Z", -10.0),
        ("2026-11-22T00:00:00Z", "2026-11-22T00:00:00.500Z", 0.5),
    ],
)
def test_the_age_is_by_content(written: str, reference: str, seconds: float) -> None:
    assert compute_recovery_point(written, reference) == seconds


def test_a_proof_that_did_not_hold_is_named() -> None:
    assert list_failed_proofs({"decrypt": True, "mac": False, "signature": False}) == ["mac", "signature"]
