# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Formats job information from the AWX API: workflow steps and failed inventory imports. No side effects."""

from __future__ import annotations

import re
import textwrap
import typing as t

from ...module_utils._base.output.playbook_commands import format_person

Data = t.Mapping[str, t.Any]

_COLOUR = re.compile(r"\x1b\[[\d;]*m")
#: How Ansible and AWX name a problem. The lines after it may quote the inventory, with its secrets.
_PROBLEM = re.compile(r"(?m)^(?:\[WARNING\]:|\[ERROR\]:|ERROR!| *\d+\.\d+ ERROR)[ *]+(.+)")
_MOST_PROBLEMS = 3
_LONGEST_PROBLEM = 200


def format_workflow_steps(found: t.Iterable[Data], approvals: t.Iterable[Data] = ()) -> list[str]:
    """Return the status of each workflow step that ran, in start order. AWX calls these steps nodes.

    AWX reports a denied or timed-out approval as a failed job.

    :param approvals: the ``uri`` results for the approval steps
    """
    read = [result["json"] for result in approvals if "id" in (result.get("json") or {})]
    users = {approval["id"]: approval["summary_fields"].get("approved_or_denied_by") for approval in read}
    ran = [(node["summary_fields"]["job"], node["identifier"]) for node in found if node["summary_fields"].get("job")]
    lines = []
    for job, name in sorted(ran, key=lambda pair: int(pair[0]["id"])):
        status = str(job["status"])
        if status == "running":
            continue  # the report itself
        if job.get("type") == "workflow_approval":
            refused = "not answered in time" if job.get("timed_out") else "denied"
            status = {"successful": "approved", "failed": refused}.get(status, status)
        if user := users.get(job["id"]):
            status += f" by the AWX user {format_person(user['username'])}"
        lines.append(f"{name}: {status}")
    return lines


def explain_unread_steps(nodes: Data) -> list[str]:
    """Return an explanation if AWX did not list the workflow's steps.

    :param nodes: the ``uri`` result. Its message is not shown, because it may contain the token.
    """
    if "results" in (nodes.get("json") or {}):
        return []
    if nodes.get("skipped"):
        why = "this job has no AWX credential"
    elif "certificate" in str(nodes.get("msg")).lower():
        why = "this job does not trust the AWX certificate"
    elif nodes.get("status", -1) > 0:
        why = f"AWX returned HTTP {nodes['status']} for this job's credential"
    else:
        why = "AWX is not responding at the address in this job's credential"
    return [f"Cannot determine who gave the approvals, because {why} (docs/options/awx.md)."]


def explain_failed_import(result: Data, output: t.Sequence[Data]) -> str:
    """Return the reason why AWX could not import the hosts.

    :param result: the result of the failed task. If the import had started, its message is a complete API record.
    :param output: the AWX response that contains the import's output, if any
    """
    if "id" not in result:
        return str(result["msg"])
    printed = _COLOUR.sub("", "".join(answer.get("content", "") for answer in output))
    explanation = (result.get("job_data") or {}).get("job_explanation")
    problems = list(dict.fromkeys(filter(None, [*_PROBLEM.findall(printed), explanation])))
    causes = [textwrap.shorten(problem, _LONGEST_PROBLEM).rstrip(".:") for problem in problems[-_MOST_PROBLEMS:]]
    return ". ".join([f"job {result['id']} has the status {result.get('status')}", *causes]) + "."
