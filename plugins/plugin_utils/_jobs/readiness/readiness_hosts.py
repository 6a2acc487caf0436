# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""The hosts of one call of the ``readiness`` role, and what they have reported in this run."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

import jinja2

from ..._action import call_registry
from ..._action.module_call import build_silence_result
from ..._action.observation_cache import WHOLE_RUN, ObservationCache
from ..._common import member_responses
from ..._common.host_access import AccessProblem
from ..._inventory.site_records import SiteStatus
from ..._plan.observe.host_reports import Result
from ..._settings import run_state, setting_lookup
from ..._settings.setting_lookup import Settings


@dataclass(frozen=True)
class ReadinessHosts:
    members: t.Sequence[str]
    dr_nodes: t.Sequence[str]
    spare_nodes: t.Sequence[str]
    former_nodes: t.Sequence[str]
    store: str
    #: The second store that reports if the first one does not, or ""
    fallback_store: str
    second_store_group: t.Sequence[str]
    watchers: t.Sequence[str]
    #: Whether the role is a part of the status, which needs only the verdict
    is_status: bool

    @classmethod
    def from_options(cls, read_variable: t.Callable[[str], t.Any], settings: Settings) -> ReadinessHosts:
        def read_hosts(option: str) -> list[str]:
            given = read_variable(option) or []
            return [str(host) for host in ([given] if isinstance(given, str) else given)]

        store = str(read_variable("readiness_store"))
        dr_nodes = read_hosts("readiness_dr_nodes")
        is_status = bool(read_variable("__dsm_is_status"))
        return cls(
            members=_choose_status_members(dr_nodes) if is_status else read_hosts("readiness_members"),
            dr_nodes=dr_nodes,
            spare_nodes=read_hosts("readiness_spare_nodes"),
            former_nodes=[] if is_status else read_hosts("readiness_former_nodes"),
            store=store,
            fallback_store="" if is_status else str(read_variable("readiness_second_store") or ""),
            second_store_group=settings.list_hosts("dsm_second_store_group"),
            watchers=settings.list_hosts("dsm_watch_group") or [store],
            is_status=is_status,
        )

    @property
    def standby(self) -> list[str]:
        """The nodes that need a plan. Production's members are not standby nodes."""
        others = [host for host in (*self.spare_nodes, *self.former_nodes) if host not in self.members]
        return list(dict.fromkeys([*self.dr_nodes, *others]))

    def list_second_stores(self, has_quorum: bool) -> list[str]:
        """Return the second stores to query. An outage waits only for the one that may have to report."""
        stores = dict.fromkeys([self.fallback_store, *(self.second_store_group if has_quorum else ())])
        return [host for host in stores if host not in ("", self.store)]

    def summarise_members(self) -> Result:
        """Return the first healthy member, its address and its cluster, and the problems of the other members."""
        reports = ObservationCache().collect_reports(WHOLE_RUN)
        responses: dict[str, Result] = {host: reports["cluster_info"].get(host, {}) for host in self.members}
        for host in responses.keys() & reports["silent"].keys():
            responses[host] = build_silence_result(host, AccessProblem.from_dict(reports["silent"][host]))
        results = [{**response, member_responses.HOST: host} for host, response in responses.items()]
        return member_responses.summarise_member_responses(results)


def _choose_status_members(dr_nodes: t.Sequence[str]) -> t.Sequence[str]:
    """Without a DR node the verdict is clear, so the status does not wait for members that are down."""
    status = run_state.read_record(SiteStatus)
    return status.hosts if dr_nodes or status.is_operational else []


@setting_lookup.reads_undefined
@jinja2.pass_context
def list_readiness_queries(context: t.Any, caller: str) -> list[str]:
    """Return the hosts to query for a host's role call. Members come first, unless they have just been observed."""
    hosts = ReadinessHosts.from_options(context.get, setting_lookup.build_template_settings(context))
    cache, max_age = ObservationCache(), call_registry.read_call(caller).reuse_seconds

    def is_observed(host: str) -> bool:
        return bool(max_age and (cache.recall("cluster_info", host, None, max_age) or cache.silence(host, max_age)))

    members = [host for host in hosts.members if not is_observed(host)]
    return list(dict.fromkeys([*members, hosts.store, *hosts.watchers, *hosts.list_second_stores(has_quorum=True)]))
