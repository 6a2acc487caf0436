# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The status waits once for each silent endpoint, and reuses no answer to another question."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action.observation_cache import ObservationCache
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action.status_probes import probe_unknown_endpoints

UP, SILENT = ({"name": name, "address": name, "port": 443} for name in ("up", "silent"))


@pytest.fixture
def cache(tmp_path: Path) -> ObservationCache:
    cache = ObservationCache(str(tmp_path))
    cache.put("health_info", "store", {"endpoints": [{**UP, "state": "full"}, {**SILENT, "state": "unreachable"}]})
    return cache


def list_asked(cache: ObservationCache, host: str = "store", max_age: float = 60, **more: Any) -> list[str]:
    asked: list[str] = []

    def probe(endpoints: list[dict[str, Any]]) -> dict[str, Any]:
        asked.extend(endpoint["name"] for endpoint in endpoints)
        return {"endpoints": [{**one, "state": "full"} for one in endpoints], "cluster_seen": None, "summary": {}}

    arguments = {"endpoints": [UP, SILENT], "timeout": 3, **more}
    result = probe_unknown_endpoints(cache, host, arguments, max_age, probe)
    assert len(result["endpoints"]) == len(arguments["endpoints"])
    return asked


def test_only_what_has_answered_is_asked_again(cache: ObservationCache) -> None:
    assert list_asked(cache) == ["up"]


@pytest.mark.parametrize(
    "change", [{"host": "other"}, {"max_age": 0}, {"timeout": 10}, {"endpoints": [UP, {**SILENT, "port": 4443}]}]
)
def test_silence_is_no_answer_to_another_question(cache: ObservationCache, change: dict[str, Any]) -> None:
    assert list_asked(cache, **change) == ["up", "silent"]


def test_a_member_answers_each_question_once_and_no_plan_gets_that(cache: ObservationCache) -> None:
    assert list_asked(cache, "member", max_age=0, kubeconfig="admin.conf") == ["up", "silent"]
    assert list_asked(cache, "member", kubeconfig="admin.conf") == []
    assert list_asked(cache, "member", kubeconfig="admin.conf", endpoints=[SILENT]) == ["silent"]
    assert cache.last("health_info", "member") == {}
