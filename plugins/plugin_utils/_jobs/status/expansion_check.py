# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Judges the restored cluster once every standby node has had its turn to join."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ....module_utils._base.output.tables import format_hosts
from ....module_utils._base.problems import Problem, Way
from ....module_utils._cluster.quorum import ENOUGH
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._common.failures import Failure, merge_failures, read_failure
from ..._common.reason_wording import build_failure_result

Given = t.Mapping[str, t.Any]


@dataclass(frozen=True)
class ExpansionOptions:
    is_playbook: bool = False


def check_expansion(task: JobTask, options: ExpansionOptions) -> JobResult:
    """Refuse a cluster that is too small or has too few copies. The playbook reports only the first cause."""
    hosts, hostvars = task.play_hosts, task.hostvars
    if options.is_playbook:
        shortfall = build_expansion_failure(hosts, hostvars, task.option("expand_cluster_target"))
        if shortfall["reasons"]:
            return JobResult(after=[shortfall])
    too_small = list_idle_expansion_refusals(hosts, hostvars)
    has_first_cause = options.is_playbook and bool(too_small)
    too_few_copies = [] if has_first_cause else list_missing_copy_refusals(hosts, hostvars)
    reasons = [Problem.from_dict(reason) for reason in (*too_small, *too_few_copies)]
    return JobResult(refusals=reasons, accepted=task.accepted)


def build_expansion_failure(
    hosts: t.Collection[str], hostvars: t.Mapping[str, t.Mapping[str, t.Any]], target: int = 3
) -> dict[str, t.Any]:
    """Explain why the restored cluster has too few nodes or, if it has enough, why a member is still unfinished.

    The result has no reasons if no host reported a problem.

    :param hostvars: each host's variables; ``expand_cluster_plan`` and ``__dsm_expansion_problem`` (the failure that
        kept the host from joining) are used if set
    """
    known = [hostvars[host] for host in hosts]
    size = max(
        (len(variables["expand_cluster_plan"]["nodes"]) for variables in known if variables.get("expand_cluster_plan")),
        default=0,
    )
    failed = [host for host in hosts if hostvars[host].get("__dsm_expansion_problem")]
    if size >= target:
        failed = [host for host in failed if _is_unfinished_member(hostvars[host])]
    failures = [read_failure(hostvars[host]["__dsm_expansion_problem"]) for host in failed]
    if failed and 0 < size < target:
        failures.append(_describe_shortfall(size, target, failed))
    return build_failure_result(merge_failures(failures).as_dict())


def _describe_shortfall(size: int, target: int, failed: t.Sequence[str]) -> Failure:
    fragile = "Clients can use the restored cluster in the meantime, but it will stop if any node fails."
    return Failure(
        introduction=f"The restored cluster has {size} of {target} nodes. The run failed for {format_hosts(failed)}.",
        notes=(fragile,) if size < ENOUGH else (),
        ways=(Way("to use another empty node instead, add it to dsm_spare_nodes and rerun the playbook"),),
    )


def list_idle_expansion_refusals(
    hosts: t.Iterable[str], hostvars: t.Mapping[str, t.Mapping[str, t.Any]]
) -> list[Given]:
    """Return the last plan's objections to the cluster size, if no host has joined in this run."""
    finished = [hostvars[host] for host in hosts if hostvars[host].get("expand_cluster_plan")]
    if not finished or any(variables["expand_cluster_plan"]["join"] for variables in finished):
        return []
    return list(finished[-1]["carry_out_plan"]["around"]["too_small"])


def list_missing_copy_refusals(hosts: t.Iterable[str], hostvars: t.Mapping[str, t.Mapping[str, t.Any]]) -> list[Given]:
    """Return the last finished plan's objections to the number of replicas in the expanded cluster."""
    finished = [hostvars[host] for host in hosts if hostvars[host].get("expand_cluster_plan")]
    return list(finished[-1]["carry_out_plan"]["around"]["too_few_copies"]) if finished else []


def _is_unfinished_member(variables: t.Mapping[str, t.Any]) -> bool:
    """Return whether a host's run stopped after its join, with its isolation or the replication unfinished."""
    steps = (variables.get("carry_out_plan") or {}).get("steps") or ()
    return bool(steps) and all(step["name"] in ("lift_isolation", "raise_copies", "repair") for step in steps)
