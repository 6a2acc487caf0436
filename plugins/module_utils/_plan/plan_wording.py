# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""How steps, refusals and remedies are told to people. Pure."""

from __future__ import annotations

from .._base import variables
from .._base.playbooks import ACCEPTED, ATTESTED, YOUR_NAME, option
from .._base.reasons import Reason
from .._lifecycle.wording import sentences
from .site import Site
from .steps import BY_NAME, Plan, Refusal, Step, Way

_STEPS = {
    "isolate": "isolate {on}",
    "connect": "lift the isolation of {on}",
    "create": "create a cluster on {on} for a {what}",
    "inspect": "look at {on}",
    "await": "wait until DSM has started on {on}",
    "restore": "restore backup {what} on {on}",
    "prove": "check that production's keys decrypt on {on}",
    "configure": "copy config.yaml from {what} to {on}",
    "visit": "join {on} to production, only to prepare it",
    "join": "join {on} to the cluster",
    "adopt": "keep {on} as a member of the cluster",
    "remove": "remove {on} from the cluster",
    "replicate": "raise the copies in data centre {what} to {copies}, and let {on} fetch its data",
    "lower": "lower the copies in data centre {what} to {copies}",
    "repair": "complete all copies with a full repair of the database",
    "probe": "write a canary value on {on}, and read it as clients do",
    "salvage": "take and pin a last backup of the former production",
    "reset": "wipe {on}",
    "back_up": "start a backup of production",
    "enrol": "record production and its members in the store",
    "ship": "copy new backups to the store",
    "verify": "verify backup {what}",
    "prune": "delete backup {what}",
    "accept": "record the cluster on {on} as production",
    "redirect": "redirect clients to {what}",
    "deliver": "enable the backups of the cluster on {on}",
    "wait": "wait until the cluster has a majority",
}
_RUN = "ansible-playbook -i inventory kmsops.fortanix_dsm."
_START_OVER = "-e dsm_start_over=true " + ATTESTED
_PODS = "find out why DSM does not start: ssh {on} sudo kubectl --kubeconfig /etc/kubernetes/admin.conf get pods"
_GIVE_UP = ". Only to wipe the recovery and begin again, add " + _START_OVER
_WAYS = {
    "prepare": _RUN + "prepare_dr_node -e dsm_confirm={on}",
    "fail_over": _RUN + "fail_over -e dsm_confirm={on}",
    "open": _RUN + "fail_over -e dsm_confirm={on} -e dsm_open_service=true " + ACCEPTED,
    "abort": _RUN + "abort_recovery -e dsm_confirm={on} " + ATTESTED,
    "abort_on_spare": _RUN + "abort_recovery -e dsm_dr_host={on} -e dsm_confirm={on} " + ATTESTED,
    "ask_again": "run this again when nodetool responds in each database pod. Cassandra before 4.0 never tells",
    "attest": "if you know that no client wrote there, add " + ATTESTED,
    "config": "put the config.yaml of production at {what} on {on}. prepare_dr_node does that while production runs. "
    "The store has an encrypted copy below config/ if escrow_parts has run (docs/backups.md)",
    "configure": _RUN + "configure_backup",
    "declare": "take {on} and the other nodes of its cluster out of the service name. Only if clients are to stay "
    "there, put those nodes into dsm_nodes, and correct the record: " + (_RUN + "declare_production " + ATTESTED),
    "declare_to_store": "use the store that knows it. Or repeat the command that redirected clients, which records "
    "that. If dsm_nodes has the new production already: " + (_RUN + "declare_production " + ATTESTED),
    "earlier": "choose another DR node, or an earlier backup with -e dsm_backup_id=before:{what}",
    "expand": _RUN + "expand_cluster",
    "ship": _RUN + "ship_backups",
    "ship_and_start_over": "copy it to the store: " + _RUN + "ship_backups. Then, to wipe the recovery and restore "
    "that backup, add " + _START_OVER,
    "back_up": _RUN + "ship_backups -e dsm_backup_now=true",
    "copies": 'let each keyspace have a copy on each node, as the vendor\'s FAQ "How to perform Cassandra replication" '
    "says. A move does that with dsm_replication_steps",
    "finish": "let that run finish, or run the same playbook for {on}",
    "free": "repair the disk of {on}, or free space there",
    "go_on_or_lead_away": "to go on with that cluster, leave dsm_start_over out. Starting over loses all that clients "
    "have written there. For that, take clients off the cluster on {on} first: point the service name to another "
    "address, or take its nodes out of the load balancer",
    "install": "install DSM {what} on {on}",
    "lead": "lead the service name to another member than {on}",
    "lead_away": "take clients off the cluster on {on} first: point the service name to another address, or take its "
    "nodes out of the load balancer",
    "look": "find out which cluster clients use",
    "look_behind": "find out which nodes are behind the service name. Switch off those of the old production",
    "other_host": "choose another host than {on}",
    "other_store": "start the store or mount its disk, or use the second store with -e dsm_store_group={what}",
    "pods": _PODS,
    "pods_or_give_up": _PODS + ". When it has started, run this again" + _GIVE_UP,
    "restore_another": "start the replaced production. Or, to restore another backup instead: "
    + (_RUN + "fail_over -e dsm_confirm={on} " + _START_OVER),
    "retire": "to wipe {on} and make it a DR node again: " + _RUN + "prepare_dr_node -e dsm_confirm={on} " + ATTESTED,
    "salvage": _RUN + "save_former_production",
    "say": "{what}",
    "replace": _RUN + "replace_node -e dsm_broken_node={on} -e dsm_new_node=HOST",
    "set": "set {what} in the inventory",
    "start": "start {on}: nodes that are only down rejoin on reboot",
    "start_former": "start {on} where no client reaches the old site, then run this again",
    "start_over": "to wipe it and restore that backup, add " + _START_OVER,
    "start_or_give_up": "start {on}: nodes that are only down rejoin on reboot" + _GIVE_UP,
    "start_or_open": "start {on}. Or go on with the other nodes of the recovery: "
    + (_RUN + "fail_over -e dsm_dr_host={what} -e dsm_confirm={what} -e dsm_open_service=true " + ACCEPTED),
    "start_or_lose": "start {on}: it rejoins on reboot. If it never comes back, add -e dsm_also_dead={on}",
    "store": "start the store, or mount its disk",
    "switch_off_behind": "find the nodes behind the service name, and switch them off",
    "try_again": "choose another DR node. If the cause is on {on}, such as an HSM that it does not reach, repair that "
    "and run this again",
    "trust": "set dsm_api_ca to a file on the controller that has the CA of the API, or dsm_node_api_ca to one on the "
    "nodes, and dsm_service_name to a name in the certificate",
    "vouch": "{what}. A backup only knows the API key of its time. If that is gone, log in at {on} and check a few "
    "keys before you accept this",
    "wait": "wait until more hosts respond, then run this again",
}


def step(one: Step, site: Site) -> str:
    """Return a step in a few words."""
    names = {backup.number: backup.name for backup in site.backups if backup.name}
    what = names.get(int(one.what), one.what) if isinstance(one.what, int) else one.what
    return _STEPS[one.do].format(on=one.on, copies=one.copies, what=str(what).replace(",", ", "))


def remedy(way: Way) -> str:
    """Return how to go on, as a command if there is one."""
    if way.do == "other_host_or_switch_off":
        return f"choose a DR node that was no member, or switch these off: {remedy(Way('switch_off', way.on))}"
    if way.do == "switch_off":
        return "; ".join(f"ssh {host} sudo poweroff" for host in way.on.split(","))
    meaning = f": {variables.wanted(way.what)}" if way.do == "set" and way.what in variables.BY_NAME else ""
    return _WAYS[way.do].format(on=way.on.replace(",", ", ") or "HOST", what=way.what) + meaning


def reason(one: Refusal) -> Reason:
    """Return a refusal in the form that modules and playbooks report."""
    named = [variable for variable, codes in BY_NAME.items() if one.code in codes and one.harm]
    if named and YOUR_NAME not in remedy(one.way):
        told = f"{remedy(one.way)}. If you take that upon yourself, add {option(named[0], YOUR_NAME)}"
        return Reason(one.code, one.why, told)
    return Reason(one.code, one.why, remedy(one.way), hard=not one.harm or bool(named))


def outcome(playbook: str, planned: Plan) -> str:
    """Say what a playbook would do now."""
    if planned.refusals:
        return f"{playbook} refuses: {'; '.join(sentences([reason(one).as_dict() for one in planned.refusals]))}"
    return f"{playbook} {'can begin' if planned.steps else 'has nothing to do'}"


def lines(planned: Plan, site: Site) -> list[str]:
    """Return a plan as lines: the steps, then what speaks against them."""
    told = [planned.warning] if planned.warning else []
    told += [f"{number}. {step(one, site)}" for number, one in enumerate(planned.steps, 1)]
    later = enumerate(planned.later, len(planned.steps) + 1)
    told += [f"{number}. later: {step(one, site)}" for number, one in later]
    refused = sentences([reason(one).as_dict() for one in planned.refusals])
    return [*(told or refused or ["Nothing to do."]), *(refused if told else []), *planned.notes]
