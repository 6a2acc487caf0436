# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Surveys a backup store for ``check_setup``, after the other hosts have been surveyed."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ansible import constants

from ....module_utils._base.names import parse_item_list
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, omit_unset
from ..._action.module_call import CallOptions
from ..._inventory.checks.setup_findings import HostFindings, StoreFindings
from ..._inventory.inventory_filters import list_backup_sources
from ..._plan.observe.host_reports import Result
from ..._settings import host_variables, run_state
from ..._setup import recovery_account
from ..._shipping import ship_plan, store_routes
from .setup_variables import SetupVariables

#: The variable in which a DR node registers how it has accepted Ansible's connection
_SESSION = "__setup_check_session"
#: The server's banner, which ssh-keyscan prints as a comment, may have any encoding.
_SCAN = (
    'keys=$(ssh-keyscan -t ed25519,ecdsa,rsa -p "$1" -- "$2" 2>/dev/null); rc=$?; echo "$keys" | grep -v "^#"; exit $rc'
)
_OF_ROUTE = ("dsm_address", "dr_restore_push_address", "dr_restore_push_port")


@dataclass(frozen=True)
class StoreSurveyOptions:
    delivery: Result = field(default_factory=dict)


def survey_store(task: JobTask, options: StoreSurveyOptions) -> JobResult:
    known = SetupVariables(task, task.host)
    store = known.setting("dsm_store_path")
    dr_nodes = task.site.dr_nodes if task.host == task.site.store else []
    # The plans of the later checks reuse the event log, and the list of backups that comes with it.
    log_options = {"store": store, "events": False, "brief": True, "catalogue": True}
    found = StoreFindings(
        delivery={key: value for key, value in options.delivery.items() if key != "invocation"},
        routes={host: _test_routes(task, host) for host in dr_nodes},
        account=_read_account(task, store),
        listings=[_list_bucket(task, known, bucket) for bucket in _list_buckets(task, known)],
        backups=task.query("backup_info", {"store": store, "brief": True, "require": ["secrets"]}),
        events=task.query("ledger", {**log_options, **omit_unset(cluster_id=known.given.get("dsm_cluster_id"))}),
    )
    run_state.write_record(found, task.host)
    return JobResult()


def _test_routes(task: JobTask, node: str) -> list[Result]:
    """Connect to a node's SSH server by each of the routes that ``copy_backup.yml`` chooses from."""
    variables = task.hostvars[node]
    has_responded = run_state.read_record(HostFindings, node).user_id is not None
    if not has_responded:
        return []
    given = host_variables.evaluate_variables(variables, _OF_ROUTE)
    routes = store_routes.list_store_routes(
        variables,
        variables.get(_SESSION) or {},
        given.get("dsm_address") or "",
        constants.DEFAULT_REMOTE_PORT,
        given.get("dr_restore_push_address") or "",
        given.get("dr_restore_push_port") or 0,
    )
    return [_scan_route(task, route) for route in routes]


def _scan_route(task: JobTask, route: store_routes.Route) -> Result:
    scan = task.run_program("sh", "-c", _SCAN, "sh", route["port"], route["address"])
    return {store_routes.ROUTE: route, **{key: scan[key] for key in ("rc", "stdout") if key in scan}}


def _read_account(task: JobTask, store: str) -> Result:
    """Return the recovery account's sshd rule, and the changes that it needs."""
    site = task.site
    account = recovery_account.read_account_options(task.hostvars, task.host, site.dr_nodes)
    reports = [run_state.read_record(HostFindings, host).cluster for host in site.nodes]
    arguments = {
        "state": "restricted",
        "scp": account["scp"],
        "store_path": store,
        "host_names": account["host_names"],
        "clients": recovery_account.list_addresses(task.hostvars, [*site.dr_nodes, *site.spare_nodes]),
        "cluster": {**account["cluster"], "fingerprint": recovery_account.find_production_fingerprint(reports)},
    }
    return task.query("recovery_account", arguments, CallOptions(is_preview=True))


def _list_buckets(task: JobTask, known: SetupVariables) -> t.Sequence[Result]:
    of_recovery = known.given.get("dsm_recovery_sources")
    sources = list_backup_sources(task.site.delivery_hosts, task.hostvars)
    sources += [source for source in of_recovery if isinstance(source, dict)] if isinstance(of_recovery, list) else []
    buckets = [source for source in sources if "bucket" in source and "path" in source]
    return list(ship_plan.select_cluster_sources(buckets, [])["options"])


def _list_bucket(task: JobTask, known: SetupVariables, bucket: Result) -> Result:
    arguments = {
        "state": "listed",
        "store": known.setting("dsm_store_path"),
        "sources": [bucket],
        "connect_timeout": 10,
        "extend_exclude": parse_item_list(known.setting("dsm_backup_exclude")),
        **omit_unset(bucket_credentials=known.given.get("dsm_bucket_credentials")),
    }
    return task.query("backup_ship", arguments, CallOptions(python=task.setting("dsm_store_python")))
