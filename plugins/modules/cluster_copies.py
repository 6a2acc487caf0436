#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_copies
short_description: Find and repair copies of DSM's data
version_added: 0.2.0
description:
  - Runs on a member. For DSM's keyspaces and C(system_auth), reads the configured number of copies
    (C(nodetool describecluster)) and determines which nodes hold data (C(nodetool tablestats) in each database pod).
  - The module ignores the percentage in C(nodetool status), because it can be 100 for a node that holds no data.
  - A node that holds data may still be missing rows. Only O(repair) ensures that its copy is complete.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.appliance
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.node_group
  - kmsops.fortanix_dsm.kubeconfig
attributes:
  diff_mode:
    support: none
    details:
      - The database does not report which rows a repair has copied.
  idempotent:
    support: partial
    details:
      - With O(steps) or O(repair), every run reports a change.
options:
  steps:
    description:
      - Commands that configure the keyspaces for O(copies) copies in O(datacenter) and make O(node) fetch its data. See
        the vendor's FAQ "How to perform Cassandra replication".
      - The commands run first, on this host, and keep running if the connection is lost. They must be safe to repeat.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the step in messages.
        type: str
        required: true
      argv:
        description: >-
          The command, as a list of arguments. The placeholders C({node}), C({datacenter}) and C({copies}) are expanded.
        type: list
        elements: str
        required: true
  node:
    description: Name of a node in Kubernetes, for O(steps).
    type: str
  datacenter:
    description: Name of a data centre in the database, for O(steps).
    type: str
  copies:
    description: Number of copies, for O(steps). V(0) stops replication to the data centre.
    type: int
  repair:
    description:
      - Run C(nodetool repair -full -pr) for each keyspace in each database pod, one at a time. This covers every
        token range once. All nodes must be up.
      - A repair succeeds only if C(nodetool) reports that it is complete. The exit code alone is not sufficient.
      - A repair keeps running if the connection is lost. If a later run finds it still running, that run resumes from
        there.
    type: bool
    default: false
  timeout:
    description:
      - Time to wait for one step, or for the repair of one keyspace in one pod, in seconds.
    default: 14400
"""

EXAMPLES = r"""
- name: Complete all copies before a node leaves
  kmsops.fortanix_dsm.cluster_copies:
    repair: true
"""

RETURN = r"""
copies:
  description: The location of the data. Values that cannot be read are null.
  returned: success
  type: dict
  contains:
    cluster:
      description: SHA-256 of the Kubernetes CA's public key.
      type: str
    datacenters:
      description: The data centre of each database node, keyed by Kubernetes node name.
      type: dict
    keyspaces:
      description:
        - C(replication) contains the configured number of copies for each data centre, or under V(*) for
          C(SimpleStrategy). Cassandra versions before 4.0 do not report it.
        - C(holders) lists the running nodes that hold data for the keyspace, on disk or in memory. If the keyspace is
          empty on every running node, all of them are listed. The value is null if any of them does not respond.
      type: dict
      sample: {"public": {"replication": {"oor": 1, "dc1": 1}, "holders": ["oor-dsm1"]}}
problem:
  description: The reason why the module could not determine which nodes hold each keyspace. Otherwise empty.
  returned: success
  type: str
repaired:
  description: Whether this run has repaired all keyspaces.
  returned: success
  type: bool
"""

import functools
import shlex
import typing as t
from concurrent.futures import ThreadPoolExecutor

from ..module_utils._base import errors, module
from ..module_utils._base.process import runner
from ..module_utils._cluster.cluster_model import DATABASE, ClusterReading, Pod
from ..module_utils._cluster.cluster_reader import ClusterReader, build_cluster_reader
from ..module_utils._cluster.database import keyspace_holders
from ..module_utils._cluster.local_node import read_cluster_fingerprint
from ..module_utils._cluster.parsers import nodetool, pod_roles

#: The only keyspace of Cassandra itself that DSM may depend on: it has the logins to the database.
LOGINS = "system_auth"
#: A busy node may miss a question, which would stop a move half-way. So each gets more time, and more than one chance.
SECONDS = 120.0
ATTEMPTS = 3
ARTICLE = "How to perform Cassandra replication"


def list_database_pods(cluster: ClusterReading) -> dict[str, list[Pod]]:
    """Return the database pods of each node that is up in the ring."""
    up = [member for member in cluster.members if member.ring and member.ring.up]
    return {member.name: member.pods_of(DATABASE) for member in up}


def read_keyspaces(reader: ClusterReader, cluster: ClusterReading) -> tuple[dict[str, t.Any] | None, list[str]]:
    """Return each keyspace's replication and replica holders (None if no keyspaces are listed), and any errors."""
    pods = list_database_pods(cluster)
    anywhere = [pod for own in pods.values() for pod in own]
    ask = functools.partial(reader.ask_database, seconds=SECONDS)
    named, problem = ask(anywhere, ["describecluster"], lambda text: nodetool.parse_replication(text, LOGINS))

    def filled(node: str) -> tuple[dict[str, bool] | None, str | None]:
        # Query all keyspaces, because nothing in the describecluster output shows that its list is complete.
        return ask(pods[node], ["tablestats"], lambda text: nodetool.parse_keyspaces_with_data(text, LOGINS))

    with ThreadPoolExecutor() as pool:
        answers = dict(zip(pods, pool.map(filled, pods)))
    problems = [cluster.ring_problem or problem, *(why for _found, why in answers.values())]
    keyspaces = keyspace_holders.find_keyspace_holders(
        named or {}, {node: found for node, (found, _why) in answers.items()}
    )
    return keyspaces or None, [why for why in problems if why]


def read_cluster_and_keyspaces(context: module.ModuleContext) -> tuple[ClusterReading, dict[str, t.Any] | None, str]:
    """Return the cluster, its keyspaces, and why any are unknown. Retry while a response is missing."""
    reader = build_cluster_reader(context)
    for _attempt in range(ATTEMPTS):
        try:
            cluster = reader.read()
        except errors.DsmError as error:
            cluster = ClusterReading((), False, ring_problem=error.message.rstrip("."))
        keyspaces, problems = read_keyspaces(reader, cluster)
        if keyspaces and all(keyspace["holders"] is not None for keyspace in keyspaces.values()):
            return cluster, keyspaces, ""
    return cluster, keyspaces, "; ".join(problems) or "the nodes do not list the same keyspaces"


def build_repair_commands(
    context: module.ModuleContext, cluster: ClusterReading, keyspaces: t.Collection[str]
) -> list[list[str]]:
    """Return the commands that repair all token ranges. Each node repairs its own ranges, so all nodes are required."""
    pods = list_database_pods(cluster)
    missing = [member.name for member in cluster.members if not pods.get(member.name)]
    if missing or not keyspaces:
        why = f"it is not up on {', '.join(missing)}" if missing else "it did not list its keyspaces"
        raise errors.Refused(
            f"The database was not repaired: {cluster.ring_problem or why}.",
            "REPAIR_FAILED",
            "Run the cluster_status playbook. When all nodes are healthy, rerun.",
        )
    kubectl = ["kubectl", f"--kubeconfig={context.params['kubeconfig']}"]
    return [
        [*kubectl, *pod_roles.build_nodetool_arguments(own[0], context.appliance), "repair", "-full", "-pr", keyspace]
        for keyspace in keyspaces
        for own in pods.values()
    ]


def run_commands_in_order(
    context: module.ModuleContext, operation: str, steps: t.Sequence[tuple[str, list[str]]], code: str
) -> None:
    """Run named commands in order, resuming at any that is still running.

    Commands that finished in an earlier run are repeated, because the replicas may have changed since.
    """
    commands = [runner.hash_command(argv) for _name, argv in steps]
    earlier = context.operations.status(operation)
    note = (earlier.note if earlier is not None and earlier.running else None) or {}
    for done in range(note["done"] if note.get("commands") == commands else 0, len(steps)):
        name, argv = steps[done]
        ended = context.operations.start_or_attach(
            operation,
            argv,
            timeout=context.params["timeout"],
            report_within=0.0,
            excludes=("repair", "replicate"),
            note={"commands": commands, "done": done},
        )
        # kubectl exec can exit with 0 when its connection closes, even though the command is still running.
        is_cut_off = ended.rc == 0 and operation == "repair" and not nodetool.is_repair_complete(ended.output_tail)
        if ended.rc != 0 or is_cut_off:
            how = "without reporting completion" if is_cut_off else f"with exit code {ended.rc}"
            said = " ".join(line for line in ended.output_tail.splitlines() if not line.startswith("\tat "))
            quoted = context.quote_output(said[-300:]) or "no output"
            to_succeed = (
                "that step succeeds" if operation == "replicate" else f"this command succeeds: {shlex.join(argv)}"
            )
            raise errors.CommandFailed(
                f"{name} ended {how}, so some replicas may be missing data: {quoted}",
                code,
                f"Do not remove any nodes. Rerun when {to_succeed}",
                rc=ended.rc,
                output_tail=ended.output_tail,
            )


def run_replication_steps(context: module.ModuleContext) -> None:
    """Run the operator's steps. All placeholders are checked before the first one starts."""
    params = context.params
    values = {key: str(params[key]) for key in ("node", "datacenter", "copies") if params[key] is not None}
    steps = [
        (
            f'The step "{step["name"]}"',
            runner.fill_argv_template(step["argv"], values, name=step["name"], article=ARTICLE),
        )
        for step in params["steps"]
    ]
    if steps and not context.check_mode:
        run_commands_in_order(context, "replicate", steps, "REPLICATION_FAILED")


def update_and_read_replicas(context: module.ModuleContext) -> module.ModuleOutcome:
    kubeconfig = context.params["kubeconfig"]
    wanted = context.params["repair"]
    run_replication_steps(context)
    cluster, keyspaces, problem = read_cluster_and_keyspaces(context)
    commands = build_repair_commands(context, cluster, keyspaces or ()) if wanted else []
    repairs = wanted and not context.check_mode
    if repairs:
        run_commands_in_order(
            context, "repair", [(f"The repair of keyspace {argv[-1]}", argv) for argv in commands], "REPAIR_FAILED"
        )
        cluster, keyspaces, problem = read_cluster_and_keyspaces(context)
    if problem:
        context.warn(f"Cannot determine which nodes hold replicas of the data: {problem}")
    datacenters = {member.name: member.ring.datacenter if member.ring else None for member in cluster.members}
    copies = {
        "cluster": read_cluster_fingerprint(kubeconfig),
        "datacenters": datacenters if cluster.ring_known else None,
        "keyspaces": keyspaces,
    }
    return module.ModuleOutcome(
        wanted or bool(context.params["steps"]), copies=copies, repaired=repairs, problem=problem
    )


def main() -> None:
    step = {"name": {"type": "str", "required": True}, "argv": {"type": "list", "elements": "str", "required": True}}
    spec = dict(
        module.build_kubeconfig_spec(14400.0),
        steps={"type": "list", "elements": "dict", "default": [], "options": step},
        node={"type": "str"},
        datacenter={"type": "str"},
        copies={"type": "int"},
        repair={"type": "bool", "default": False},
        **module.build_appliance_spec(),
    )
    module.run_module(spec, update_and_read_replicas)


if __name__ == "__main__":
    main()
