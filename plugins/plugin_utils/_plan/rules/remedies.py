# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines the fixes that several refusals offer. No side effects.

Operators paste the first command that they see, so a plain rerun precedes any way that gives up data.
A ``hosts`` argument lists names separated by commas, like a refusal's subject.
"""

from __future__ import annotations

import shlex
import typing as t

from ....module_utils._base.manual_steps import Action, Condition, ManualStep, When
from ....module_utils._base.output.playbook_commands import (
    HOST,
    YOUR_NAME,
    build_command,
    build_prepare_command,
    build_rerun,
)
from ....module_utils._base.problems import Way
from ....module_utils._base.reasons import TYPED_LENGTH
from ....module_utils._base.settings import variables
from ..site import Cluster, Site

OTHERWISE = Condition(When.OTHERWISE)
DECLARE_COMMAND = build_command("declare_production", dsm_attested_by=YOUR_NAME)

RERUN = Way("then rerun the playbook", build_rerun())
WAIT = (Way("wait until more hosts respond"), RERUN)
BACK_UP = Way("take a backup and ship it", build_command("ship_backups", dsm_backup_now="true"))
SHIP = Way("ship the waiting backups to the store", build_command("ship_backups"))
EXPAND = Way("add nodes to the cluster", build_command("expand_cluster"))
SAVE_FORMER = Way("take a final backup of the former production cluster", build_command("save_former_production"))
FIND_CLIENTS = Way("find out which cluster clients are using")
REPAIR_EVENT_LOG = (
    Way("repair the store's event log with the command that this playbook prints", build_command("verify_backups")),
    RERUN,
)
#: The command reads every backup, because the inventory's slice might skip the damaged ones.
VERIFY_AGAIN = Way(
    "verify the backups again. This reports any damage, and makes repaired backups usable again",
    build_command("verify_backups", dsm_verify_slice="1/1"),
)
CHANGE_COPIES = Way(
    "replicate every keyspace to every node, as described in the vendor's FAQ \"How to perform Cassandra "
    'replication". When production moves to another site, dsm_replication_steps does this'
)
TRUST_CERTIFICATE = Way(
    "set dsm_api_ca to the API's CA file on the controller, or dsm_node_api_ca to the CA file on the nodes. "
    "Also set dsm_service_name to a name in the certificate"
)
NO_STORE_LEFT = Way(
    "mount the store's disk, or use the second store. No recovery is possible without a backup. If neither store "
    "has one, repair the delivery host or more than half of the production nodes"
)

# -- run a playbook ----------------------------------------------------------------------------------------------------


def check_status(text: str) -> Way:
    return Way(text, build_command("cluster_status"))


def prepare(host: str) -> Way:
    return Way(f"prepare {host} as a DR node", build_prepare_command(host))


def fail_over(host: str, text: str = "") -> Way:
    return Way(text or f"restore a backup on {host}", build_command("fail_over", dsm_confirm=host))


def open_service(host: str, text: str = "", **more: str) -> Way:
    command = build_command("fail_over", dsm_confirm=host, dsm_open_service="true", **more, dsm_accepted_by=YOUR_NAME)
    return Way(text or f"to serve clients from the cluster on {host}", command)


def abort(host: str = HOST, text: str = "abort the recovery", **more: str) -> Way:
    return Way(text, build_command("abort_recovery", **more, dsm_confirm=host, dsm_attested_by=YOUR_NAME))


def start_over(text: str, **more: str) -> Way:
    return Way(text, build_rerun(**more, dsm_start_over="true", dsm_attested_by=YOUR_NAME))


START_OVER = start_over("to wipe the restored cluster and restore that backup")
GIVE_UP = start_over("only if you want to wipe the restored cluster and start over")


def keep_manual_restore(host: str, cluster: Cluster) -> Way:
    text = "if the restore was completed manually, keep the cluster and make it production"
    return open_service(host, text, dsm_accept=f"HALF_DONE:{cluster.name[:TYPED_LENGTH]}")


def declare(host: str) -> tuple[Way, ...]:
    keep = "only if clients should stay on that cluster, list its nodes in dsm_nodes and record it as production"
    return Way(f"remove {host} and the other nodes of its cluster from the service name"), Way(keep, DECLARE_COMMAND)


def override_by_name(text: str, variable: str) -> Way:
    return Way(text, build_rerun(**{variable: YOUR_NAME}), is_override=True)


# -- manual actions ----------------------------------------------------------------------------------------------------


def start(hosts: str, site: Site) -> Way:
    """Return the way that starts hosts, or that repairs the access to them if they are running but inaccessible."""
    names = _split(hosts)
    if names and all(name in site.inaccessible for name in names):
        repair = "; ".join(dict.fromkeys(site.inaccessible[name].remedy for name in names))
        return Way(first=(ManualStep(Action.REPAIR, names, repair),))
    return Way(first=(ManualStep(Action.START, names),))


def start_apart(hosts: str) -> Way:
    return Way(first=(ManualStep(Action.START_APART, _split(hosts)),))


def start_store(site: Site) -> tuple[Way, ...]:
    access = site.store_access if site.store is None else None
    return access.ways if access else (Way("start the store, or mount its disk"),)


def give_up_hosts(hosts: str) -> Way:
    verb = "are" if "," in hosts else "is"
    return Way(f"only if {', '.join(_split(hosts))} {verb} permanently lost", build_rerun(dsm_also_dead=hosts))


def power_off(hosts: str, condition: Condition | None) -> Way:
    names = _split(hosts)
    return Way(condition=condition, first=(ManualStep(Action.POWER_OFF, names, addresses=names),))


def install(host: str, release: str) -> Way:
    return Way(first=(ManualStep(Action.INSTALL, (host,), release),))


def lead_away(host: str) -> Way:
    return Way(
        f"move clients off the cluster on {host}: point the service name to another address, or remove the "
        "cluster's nodes from the load balancer"
    )


def lead_to_another(host: str) -> Way:
    return Way(f"point the service name to a member other than {host}")


def choose_other_host(host: str) -> Way:
    return Way(f"choose a host other than {host}")


def check_pods(host: str) -> Way:
    kubeconfig = variables.find_variable_default("dsm_kubeconfig")
    command = f"ssh {shlex.quote(host or HOST)} sudo kubectl --kubeconfig {kubeconfig} get pods"
    return Way("find out why DSM is not starting", shell=(command,))


def free_space(host: str) -> Way:
    return Way(f"repair the disk of {host}, or free space there")


def put_config(host: str, path: str) -> Way:
    return Way(
        f"copy production's config.yaml to {path} on {host}, or save the existing file as UTF-8. "
        "prepare_dr_node copies the file while production is running. If you have run escrow_parts, the store has an "
        "encrypted copy under config/ (docs/reference/backups.md)"
    )


def set_variable(name: str) -> Way:
    text = f"set {name} in the inventory"
    return Way(f"{text}: {variables.describe_variable(name)}" if name in variables.BY_NAME else text)


def vouch_for_keys(host: str) -> Way:
    return Way(
        "a restored cluster accepts only the API key that was valid when the backup was taken. If you no longer have "
        f"that key, log in to DSM on {host} and test a few keys before you override this"
    )


def list_steps(ways: t.Iterable[Way], *actions: Action) -> list[ManualStep]:
    """Return the manual steps of a fix that have one of these actions."""
    return [step for way in ways for step in way.first if step.action in actions]


def _split(hosts: str) -> tuple[str, ...]:
    return tuple(filter(None, hosts.split(",")))
