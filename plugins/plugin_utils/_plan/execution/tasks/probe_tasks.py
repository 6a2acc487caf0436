# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The values for the files in ``roles/carry_out/tasks/probe/``. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ...plan_types import Plan, Step
from ...steps.host_steps import RESET
from ...steps.member_steps import JOIN
from ...steps.recovery_steps import RESTORE
from .. import next_observation, node_lists
from ..production_endpoints import list_endpoints_outside, list_probed_endpoints
from ..run_facts import ObservedRun
from ..step_target import find_step_target
from .context import ApiEndpoint, Data, RunContext, StepContext, TaskValues
from .isolation_tasks import FirewallTasks, build_firewall
from .member_tasks import JoinTasks, MemberTasks, build_join

#: The timeout of the hosts that have just failed to connect to the service name, in seconds
_SHORT_TIMEOUT = 3


@dataclass(frozen=True, kw_only=True)
class FirewallProbe(TaskValues):
    firewalls: list[FirewallTasks]


@dataclass(frozen=True, kw_only=True)
class CanaryProbe(TaskValues):
    endpoint: ApiEndpoint


@dataclass(frozen=True, kw_only=True)
class ServiceProbe(CanaryProbe):
    service: ApiEndpoint
    timeout: int  # 0 for the module's default


@dataclass(frozen=True, kw_only=True)
class SecretsProbe(TaskValues):
    node: str
    secrets_path: str
    serial: str


@dataclass(frozen=True, kw_only=True)
class IsolationProbe(TaskValues):
    hosts: list[str]
    production: list[Data]


def build_firewall_probe(context: RunContext, planned: Plan) -> FirewallProbe:
    renewed = node_lists.list_firewalls_to_renew(context.run, planned)
    return FirewallProbe(firewalls=[build_firewall(context, rules, kept_from=[], notes={}) for rules in renewed])


def build_join_probe(context: RunContext, planned: Plan) -> JoinTasks:
    join = next_observation.find_unchecked_join(context.run, planned)
    if join is None:
        raise LookupError("the plan has no join to check")
    return build_join(StepContext(context.run, context.settings, join))


def build_copies_probe(context: RunContext, _planned: Plan) -> MemberTasks:
    return MemberTasks(member=next_observation.choose_copies_member(context.run))


def build_canary_probe(context: RunContext, _planned: Plan) -> CanaryProbe:
    return CanaryProbe(endpoint=context.build_node_endpoint(context.run.production()["address"]))


def build_secrets_probe(context: RunContext, planned: Plan) -> SecretsProbe:
    target = find_step_target(context.run, next(step for step in planned.steps if step.kind is RESTORE))
    secrets_path = str(context.read("dsm_secrets_path") or "")
    return SecretsProbe(node=target.node, secrets_path=secrets_path, serial=context.read_serial(target.host))


def build_service_probe(context: RunContext, planned: Plan) -> ServiceProbe:
    return ServiceProbe(
        endpoint=context.build_node_endpoint(next_observation.choose_canary_address(context.run, planned)),
        service=context.build_service_endpoint(),
        timeout=_SHORT_TIMEOUT if next_observation.service_was_silent(context.run, planned) else 0,
    )


def build_isolation_probe(context: RunContext, planned: Plan) -> IsolationProbe:
    step = planned.steps[0]
    target = find_step_target(context.run, step)
    production = _list_unreachable_endpoints(context.run, step)
    return IsolationProbe(hosts=[target.host, *target.others] if production else [], production=production)


def _list_unreachable_endpoints(run: ObservedRun, step: Step) -> list[Data]:
    """Return the endpoints that the hosts of a step must be unable to reach."""
    if step.kind is JOIN and run.goal.kind == "rehearse":
        return list_probed_endpoints(run)
    cluster = run.site.cluster_on(step.host) if step.kind is RESET else None
    return list_endpoints_outside(run, cluster) if cluster and cluster.purpose else []


PROBE_TASKS: dict[next_observation.ProbeName, t.Callable[[RunContext, Plan], TaskValues]] = {
    "firewall": build_firewall_probe,
    "join": build_join_probe,
    "copies": build_copies_probe,
    "canary": build_canary_probe,
    "secrets": build_secrets_probe,
    "service": build_service_probe,
    "isolation": build_isolation_probe,
}
