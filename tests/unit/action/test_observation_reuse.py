# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""When one member may answer for another between two steps."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action.observation_cache import ObservationCache
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action.observation_reuse import share_healthy_cluster
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.host_access import diagnose_connection


def member(fingerprint: str = "ab", status: int = 204) -> dict[str, Any]:
    return {"membership": "member", "fingerprint": fingerprint, "cluster": {"health": {"quorum": {"status": status}}}}


@pytest.fixture
def cache(tmp_path: Path) -> ObservationCache:
    """Both members were healthy before a step."""
    found = ObservationCache(str(tmp_path))
    found.put("cluster_info", "first", member())
    found.put("cluster_info", "second", member())
    found.note_change()
    return found


def test_a_member_that_is_still_healthy_answers_for_the_other(cache: ObservationCache) -> None:
    cache.put("cluster_info", "first", member())
    assert share_healthy_cluster(cache, "first", "second")


@pytest.mark.parametrize("report", [member(status=503), member("another"), {"membership": "none"}])
@pytest.mark.parametrize("host", ["first", "second"])
def test_not_without_a_quorum_or_across_clusters(cache: ObservationCache, host: str, report: dict[str, Any]) -> None:
    cache.put("cluster_info", host, report)
    assert not share_healthy_cluster(cache, "first", "second")


def test_not_once_it_is_silent(cache: ObservationCache) -> None:
    cache.note_silence("first", diagnose_connection("SSH timed out"))
    assert not share_healthy_cluster(cache, "first", "second")


def test_not_once_its_module_fails(cache: ObservationCache) -> None:
    cache.put("failed", "first", {"msg": "no Python"})
    assert not share_healthy_cluster(cache, "first", "second")
