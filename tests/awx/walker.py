# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows the workflow that ``awx_setup`` creates, as AWX does, and runs the playbook of each step.

As a program it runs them on a real site, for example in the lab::

    PYTHONPATH=build/collections python tests/awx/walker.py --inventory HOSTS --dr-node dr1 --store store1 \\
        --environment ANSIBLE_COLLECTIONS_PATH=$PWD/build/collections --variable dsm_accepted_by=Ada \\
        --answer approved --answer denied
"""

from __future__ import annotations

import argparse
import json
import os
import subprocess
import sys
from collections.abc import Callable, Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

import yaml

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._setup import awx

ROOT = Path(__file__).resolve().parents[2]
APPROVED, DENIED, TIMED_OUT = "approved", "denied", "timed out"


#: Variables that playbooks pass on to all later steps with set_stats, with a possible value
PASSED_ON = {
    "report_readiness": {"kmsops_readiness": "at_risk"},
    "fail_over": {"__dsm_time_to_serve": "Clients were served after 2 min."},
}


class Kit(yaml.SafeLoader):
    """Reads ``awx_kit.yml``, which has ``!unsafe`` strings."""


Kit.add_constructor("!unsafe", lambda _loader, node: node.value)
KIT = yaml.load((ROOT / "playbooks/vars/awx_kit.yml").read_text("utf-8"), Kit)


class Job(NamedTuple):
    """The playbook, mode and variables of an AWX job."""

    playbook: str
    check: bool
    variables: dict[str, Any]


class Step(NamedTuple):
    """A step that ran, and its status in AWX. Denied and expired approvals are ``failed`` as well."""

    name: str
    status: str
    job: Job | None


def objects(dr_node: str, store: str, **wish: Any) -> dict[str, Any]:
    """Return the objects that ``awx_setup`` creates in an empty AWX."""
    site = awx.InventoryValues([dr_node], store)
    return awx.plan_awx_objects(KIT, wish, site, {endpoint: [] for endpoint in [*awx.ENDPOINTS, "notified"]})


def walk(
    wanted: Mapping[str, Any],
    run: Callable[[Job], bool],
    answers: Iterable[str],
    answered: Mapping[str, Any],
    name: str = "DSM fail over",
) -> tuple[str, list[Step]]:
    """Follow the workflow, and return its status and steps.

    :param run: runs a job, and returns whether it succeeded
    :param answers: the answer to each approval, in order
    :param answered: variables from the survey. Every job gets them, and they override variables of the step.
    """
    (workflow,) = (one for one in wanted["workflows"] if one["name"] == name)
    nodes = {one["identifier"]: one for one in workflow["nodes"]}
    templates = {one["name"]: one for one in wanted["job_templates"]}
    followers = {to["identifier"] for one in nodes.values() for ends in one["related"].values() for to in ends}
    unknown = set(answered) - {one["variable"] for one in workflow["survey"]["spec"]}
    assert not unknown, f"AWX ignores {unknown}, because the survey does not ask for it"
    remaining, steps, unhandled = iter(answers), [], False
    passed_on: dict[str, Any] = {}
    (following,) = nodes.keys() - followers
    while following:
        node, job = nodes[following], None
        if node["unified_job_template"]["type"] == "workflow_approval":
            succeeded = next(remaining) == APPROVED
        else:
            template = templates[node["unified_job_template"]["name"]]
            variables = {**template["extra_vars"], **node["extra_data"], **passed_on, **answered}
            job = Job(Path(template["playbook"]).stem, node.get("job_type") == "check", variables)
            succeeded = run(job)
            passed_on.update(PASSED_ON.get(job.playbook, {}))
        steps.append(Step(following, "successful" if succeeded else "failed", job))
        links = node["related"]
        ends = [*links.get("success_nodes" if succeeded else "failure_nodes", []), *links.get("always_nodes", [])]
        # AWX ignores a failure that is followed by another step.
        unhandled = not succeeded and not ends
        assert len(ends) < 2, f"{ends} would run at the same time"
        following = ends[0]["identifier"] if ends else ""
    return "failed" if unhandled else "successful", steps


def play(inventory: str, environment: Mapping[str, str], job: Job) -> bool:
    """Run a wrapper with ``ansible-playbook`` on a real site."""
    argv = ["ansible-playbook", "--inventory", inventory, "--extra-vars", json.dumps(job.variables)]
    argv += ["--check"] if job.check else []
    argv.append(str(ROOT / "awx" / "project" / f"{job.playbook}.yml"))
    return (
        subprocess.run(argv, check=False, stdin=subprocess.DEVNULL, env={**os.environ, **environment}).returncode == 0
    )


def pairs(given: Sequence[str]) -> dict[str, str]:
    """Parse NAME=VALUE options."""
    return {name: value for name, _equals, value in (one.partition("=") for one in given)}


def main() -> None:
    """Follow the workflow on a real site. The exit code is 1 if it fails."""
    parser = argparse.ArgumentParser(description="Follows the workflow that fails over, on a real site.")
    parser.add_argument("--inventory", required=True)
    parser.add_argument("--dr-node", required=True)
    parser.add_argument("--store", required=True)
    parser.add_argument("--environment", action="append", default=[], metavar="NAME=VALUE")
    parser.add_argument("--variable", action="append", default=[], metavar="NAME=VALUE", help="answer of the survey")
    parser.add_argument("--answer", action="append", default=[], choices=[APPROVED, DENIED, TIMED_OUT])
    options = parser.parse_args()
    environment = pairs(options.environment)
    wanted = objects(options.dr_node, options.store)
    answers = [*options.answer, DENIED, DENIED]
    status, steps = walk(
        wanted, lambda job: play(options.inventory, environment, job), answers, pairs(options.variable)
    )
    for step in steps:
        print(f"{step.status:12}{step.name}")
    sys.exit(f"The workflow is {status}." if status == "failed" else 0)


if __name__ == "__main__":
    main()
