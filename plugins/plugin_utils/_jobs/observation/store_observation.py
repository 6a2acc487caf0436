# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Reads a store's event log, its backups and the deliveries that it has not shipped, for the plans."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ....module_utils._base.names import parse_item_list
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, as_value, omit_unset
from ..._action.module_call import CallOptions
from ..._action.observation_cache import read_reported_fingerprint
from ..._plan.observe.host_reports import Result
from ..._shipping.ship_plan import find_rival_cluster, select_cluster_sources

#: How long a result that has come with another one is reused, in seconds
_JUST_READ = 60


@dataclass(frozen=True)
class StoreOptions:
    sources: t.Sequence[Result] | None = None
    reuse_seconds: float = 0
    follows_restore: bool = False
    lists_deliveries: bool = True
    admits_clients: bool = False


@dataclass(frozen=True)
class OtherStoreOptions:
    cluster_id: str = ""


def observe_store(task: JobTask, options: StoreOptions) -> JobResult:
    path = task.setting("dsm_store_path", task.target)
    log = _read_event_log(task, path, options)
    catalogue = _list_backups(task, path, log, options.reuse_seconds) if log.get("known") else {}
    cluster = _find_delivering_cluster(task, log, catalogue, options.admits_clients)
    delivered = _list_deliveries(task, path, cluster, options.sources) if cluster and options.lists_deliveries else {}
    results = {"ledger": log, "catalogue": catalogue, "delivered": delivered}
    return JobResult({name: as_value(result) if result else {} for name, result in results.items()})


def observe_other_store(task: JobTask, options: OtherStoreOptions) -> JobResult:
    """List the backups in the store that the run does not use. The plan reports a store that cannot be read."""

    def build_arguments() -> Result:
        path = task.setting("dsm_store_path", task.target)
        return {"store": path, "brief": True, **omit_unset(cluster_id=options.cluster_id)}

    task.try_query("backup_info", build_arguments, CallOptions(lists_for_plans=True))
    return JobResult()


def _read_event_log(task: JobTask, path: str, options: StoreOptions) -> Result:
    cluster = omit_unset(cluster_id=str(task.setting("dsm_cluster_id", task.target)))
    # Results from before a restore are never reused, so a cached result comes from recording the end of the restore.
    max_age = _JUST_READ if options.follows_restore else options.reuse_seconds
    arguments = {"store": path, **cluster, "events": False, "brief": True, "catalogue": True}
    return task.query("ledger", arguments, CallOptions(skips_if_silent=True, reuse_seconds=max_age))


def _list_backups(task: JobTask, path: str, log: Result, reuse_seconds: float) -> Result:
    """Return the list of backups. No module runs if it was returned with the event log."""
    max_age = _JUST_READ if log.get("has_listed") else reuse_seconds
    arguments = {"store": path, "cluster_id": log["cluster_id"], "brief": True}
    return task.query("backup_info", arguments, CallOptions(lists_for_plans=True, reuse_seconds=max_age))


def _find_delivering_cluster(task: JobTask, log: Result, catalogue: Result, admits_clients: bool) -> str:
    """Return the cluster to which waiting deliveries are attributed if two share a directory."""
    on_the_host = read_reported_fingerprint(task.host) if admits_clients else ""
    if rival := find_rival_cluster(log.get("folded") or {}, on_the_host):
        return rival
    # A damaged event log may not identify one.
    stored = [one["fingerprint"] for cluster in catalogue.get("clusters", ()) for one in cluster["generations"]]
    return str(stored[-1]) if stored else ""


def _list_deliveries(task: JobTask, path: str, cluster: str, sources: t.Sequence[Result] | None) -> Result:
    store = task.target
    if sources is None:
        sources = task.evaluate_lazily("'known_sources' | kmsops.fortanix_dsm._site")
    login = {
        "key_file": task.setting("dsm_store_key_file", store),
        "known_hosts": task.setting("dsm_store_known_hosts", store),
    }
    places = select_cluster_sources(sources, task.groups["all"], login)["options"]
    if not places:
        return {}
    arguments = {
        "store": path,
        "cluster": {"fingerprint": cluster},
        "sources": places,
        "quiet": 0,
        "patience": 0,
        "connect_timeout": 5,
        "brief": True,
        "if_locked": "look",
        "extend_exclude": parse_item_list(task.setting("dsm_backup_exclude")),
    }
    return task.query(
        "backup_ship", arguments, CallOptions(is_preview=True, python=task.setting("dsm_store_python", store))
    )
