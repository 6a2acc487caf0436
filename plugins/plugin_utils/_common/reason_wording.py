# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Formats reasons for playbooks, each on one line with its code, message and fix. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ...module_utils._base.output.tables import format_hosts, group_by_key
from ...module_utils._base.problems import Problem, Way, format_fix, format_problem
from ...module_utils._base.reasons import Codes, build_override_command, parse_accepted_codes
from ...module_utils._cluster.quorum import ENOUGH
from .failures import Failure, merge_failures, read_failure

Given = t.Mapping[str, t.Any]


def format_reasons(reasons: t.Iterable[Given], accepted: Codes = ()) -> list[str]:
    """Format reasons as plain text, followed by the option that overrides the soft ones.

    Reasons that differ only in their messages share a line.

    :param accepted: codes already overridden in this run, which are included in the suggested option
    """
    found = [Problem.from_dict(given) for given in reasons]
    alike = group_by_key((Problem(one.code, "", one.ways), one.message.rstrip(".")) for one in found)
    lines = [format_problem(replace(one, message="; ".join(dict.fromkeys(texts)))) for one, texts in alike.items()]
    if override := build_override_command(found, accepted):
        soft = dict.fromkeys(one.code for one in found if not one.is_hard)
        lines.append(f"To override {', '.join(soft)}: {override.line}.")
    return lines


def format_failure(failure: Failure) -> str:
    """Format a failure as plain text, for a task's message, the event log or a report."""
    reasons = format_reasons([problem.as_dict() for problem in failure.problems], failure.overridden)
    return "\n".join(filter(None, [failure.introduction, *failure.notes, *reasons, format_fix(failure.ways)]))


def build_failure_result(result: Given) -> dict[str, t.Any]:
    """Return a task's failure as data for ``refuse``, and as plain text in ``msg``."""
    failure = merge_failures([read_failure(result)])
    return {"msg": format_failure(failure), **failure.as_dict()}


def build_refusal_result(
    reasons: t.Sequence[Given],
    accepted: Codes = (),
    notes: t.Sequence[str] = (),
    after: t.Sequence[Given] = (),
    is_refusal: bool = True,
) -> dict[str, t.Any]:
    """Build the result of a task that fails for these reasons.

    :param after: the results of earlier failures, which a rescue passes on
    """
    own = Failure(
        tuple(map(Problem.from_dict, reasons)),
        notes=tuple(notes),
        overridden=tuple(parse_accepted_codes(accepted)),
        is_refusal=is_refusal,
    )
    return build_failure_result(merge_failures([*map(read_failure, after), own]).as_dict())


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
