# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Decides whether a task can reuse an earlier observation from this run instead of running its module."""

from __future__ import annotations

import hashlib
import json
import typing as t

from ...module_utils._base.settings import variables
from ...module_utils._cluster.event_log import EventLog
from .._common import member_responses
from .observation_cache import WHOLE_RUN, ObservationCache

#: Options that only add information to a result
_ADDITIONS = ("timeout", "config_path", "secrets_path", "staging", "version_argv")


def build_cache_key(arguments: t.Mapping[str, t.Any]) -> str:
    """Return a digest of the arguments that affect a module's result.

    They are hashed because they may contain secrets.
    """
    essential = {name: value for name, value in arguments.items() if name not in _ADDITIONS and value not in (None, {})}
    return hashlib.sha256(json.dumps(essential, sort_keys=True, default=str).encode()).hexdigest()


def build_report_cache_key(module: str, arguments: t.Mapping[str, t.Any]) -> str:
    """Return the cache key for a module's report, or "" if later tasks must not reuse the report."""
    if module == "cluster_info":
        return build_cache_key({"kubeconfig": variables.find_variable_default("dsm_kubeconfig"), **arguments})
    if module == "ledger" and (appends_event(arguments) or arguments.get("events", True) is False):
        return build_cache_key({"store": arguments.get("store")})
    return ""


def build_backup_list_cache_key(arguments: t.Mapping[str, t.Any], log: t.Mapping[str, t.Any]) -> str:
    """Return the cache key for a backup list. The key changes with every new event in the log."""
    return build_cache_key({**arguments, "head": (log.get("head") or {}).get("hash")})


def appends_event(arguments: t.Mapping[str, t.Any]) -> bool:
    """Return whether a task appends an event to the log.

    Such a task must always run, and also returns the updated log.
    """
    return arguments.get("state") == "appended"


def is_log_of_cluster(log: t.Mapping[str, t.Any], arguments: t.Mapping[str, t.Any]) -> bool:
    """Return whether an event log that was read earlier belongs to the cluster that a task requests."""
    if not log.get("known") or arguments.get("cluster_id") not in (None, log["cluster_id"]):
        return False
    wanted = arguments.get("fingerprint")
    return not wanted or bool(EventLog(log["folded"]).generation(wanted))


def find_healthy_member(cache: ObservationCache, hosts: t.Iterable[str], max_age: float) -> str | None:
    """Return the first of these hosts that recently reported a healthy cluster, or None."""
    for host in hosts:
        if member_responses.is_healthy_member(cache.recall("cluster_info", host, None, max_age) or {}):
            return host
    return None


def share_healthy_cluster(cache: ObservationCache, speaker: str, host: str) -> bool:
    """Return whether two hosts were healthy members of the same cluster when they were last queried."""
    reports = cache.collect_reports(WHOLE_RUN)["cluster_info"]
    both = [reports.get(speaker, {}), reports.get(host, {})]
    return all(map(member_responses.is_healthy_member, both)) and both[0]["fingerprint"] == both[1]["fingerprint"]
