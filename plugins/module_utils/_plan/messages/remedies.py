# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines the fixes that refusals offer: a playbook to run, or a manual action. No side effects."""

from __future__ import annotations

import enum
import shlex
import typing as t

from ..._base.output.playbook_commands import ACCEPTED, ATTESTED, YOUR_NAME
from ..._base.output.rerun_offers import Offer, build_offer
from ..._base.problems import Problem, Way
from ..._base.settings import variables
from ..site import Site


class _RerunWords:
    """The text of an offer to rerun the playbook. The options for the added variables are appended to it."""

    def __init__(self, words: str, **added: str) -> None:
        self._words = words
        self._added = added

    def offer(self, fields: t.Mapping[str, str]) -> Offer:
        added = {name: value.format(**fields) for name, value in self._added.items()}
        return build_offer(self._words.format(**fields), **added)


def _offer_start_over(words: str, **added: str) -> _RerunWords:
    return _RerunWords(words, **added, dsm_start_over="true", dsm_attested_by=YOUR_NAME)


_RUN = "ansible-playbook -i inventory kmsops.fortanix_dsm."
_DECLARE = f"{_RUN}declare_production {ATTESTED}"
_ABORT = _RUN + "abort_recovery -e dsm_confirm={hosts} " + ATTESTED
_AGAIN = _RerunWords("rerun the playbook")
_GIVE_UP = _offer_start_over("Only if you want to wipe the restored cluster and start over, add")
_KEEP = "if the restore was completed manually, keep the cluster and make it production: " + (
    _RUN + "fail_over -e dsm_confirm={hosts} -e dsm_open_service=true -e dsm_accept=HALF_DONE:{detail} " + ACCEPTED
)
_START = "start {hosts} or repair the network connection"
#: Operators paste the first command that they see, so the plain rerun precedes any option that gives up data.
_THEN_AGAIN = (". Then ", _AGAIN, ". ")
_KUBECONFIG = variables.find_variable_default("dsm_kubeconfig")
_PODS = f"find out why DSM is not starting: ssh {{hosts}} sudo kubectl --kubeconfig {_KUBECONFIG} get pods"
_LEAD_AWAY = (
    "first move clients off the cluster on {hosts}: point the service name to another address, or remove the "
    "cluster's nodes from the load balancer"
)


class RemedyAction(enum.Enum):
    """An action and its text. ``{hosts}`` and ``{detail}`` are replaced by the fields of :class:`Remedy`.

    If an action includes a rerun, its text is a tuple of parts, one of which is the offer to rerun.
    """

    # -- run a playbook
    ABORT = _ABORT
    ABORT_AS_TOO_LATE = (
        "the restored cluster on {hosts} is no longer needed. To wipe it: "
        + _ABORT
        + ". Only if the cluster on {detail} has the wrong data, power off that cluster and rerun instead"
    )
    ABORT_ON_SPARE = _RUN + "abort_recovery -e dsm_dr_host={hosts} -e dsm_confirm={hosts} " + ATTESTED
    BACK_UP = _RUN + "ship_backups -e dsm_backup_now=true"
    CONFIGURE_BACKUP = _RUN + "configure_backup"
    DECLARE = (
        "remove {hosts} and the other nodes of its cluster from the service name. Only if clients should stay on that "
        "cluster, list its nodes in dsm_nodes and record it as production instead: " + _DECLARE
    )
    DECLARE_TO_STORE = (
        "use the store that has a record of this cluster, or repeat the command that redirected clients, which will "
        "record it. If dsm_nodes already lists the new production nodes, run: " + _DECLARE
    )
    EXPAND = _RUN + "expand_cluster"
    FAIL_OVER = _RUN + "fail_over -e dsm_confirm={hosts}"
    FAIL_OVER_ELSEWHERE = (
        "restore {detail} on {hosts}, where it should decrypt: " + _RUN + "fail_over -e dsm_confirm={hosts}"
    )
    FAIL_OVER_OR_CONNECT = (
        "if production is unreachable only from this controller, repair the connection and ",
        _AGAIN,
        ". If production is lost, continue the failover: " + _RUN + "fail_over -e dsm_confirm={hosts}",
    )
    KEEP_OR_RESTORE_AGAIN = (_KEEP, ". ", _offer_start_over("Otherwise, to wipe the cluster and restore again, add"))
    KEEP_RESTORED_BY_HAND = _KEEP
    LEAVE_IT = (
        "leave the cluster as it is. To preview moving it to the home site: " + _RUN + "fail_back --check. If it has "
        "the wrong data, see docs/failover.md"
    )
    OPEN = _RUN + "fail_over -e dsm_confirm={hosts} -e dsm_open_service=true " + ACCEPTED
    PREPARE = _RUN + "prepare_dr_node -e dsm_confirm={hosts}"
    REJOIN = "{hosts} is empty, so starting it will not help. Remove it from the cluster and rejoin it: " + (
        _RUN + "replace_node -e dsm_broken_node={hosts}"
    )
    REPLACE = _RUN + "replace_node -e dsm_broken_node={hosts} -e dsm_new_node=HOST"
    RESTORE_ANOTHER = "start the former production cluster. To restore another backup instead: " + (
        _RUN + "fail_over -e dsm_confirm={hosts} -e dsm_start_over=true " + ATTESTED
    )
    RETIRE = "to wipe {hosts} and make it a DR node again: " + (
        _RUN + "prepare_dr_node -e dsm_confirm={hosts} " + ATTESTED
    )
    SAVE_FORMER = _RUN + "save_former_production"
    SAVE_FORMER_APART = (
        "make sure that clients cannot reach the old site, then start {hosts} and save their data. Power them off "
        "again before you rerun. To save their data: " + SAVE_FORMER
    )
    SHIP = _RUN + "ship_backups"
    SHIP_FIRST = (f"copy it to the store: {_RUN}ship_backups. Then ", _AGAIN)
    SHIP_AND_KEEP = (
        "copy it to the store: " + _RUN + "ship_backups. Only a prepared DR node can restore it. Do not start over on "
        "{hosts}, which is not expected to decrypt any backup"
    )
    SHIP_AND_START_OVER = (
        f"copy it to the store: {_RUN}ship_backups. ",
        _offer_start_over("Then, to wipe the restored cluster and restore that backup, add"),
    )

    # -- rerun the playbook with other options
    ASK_DATABASE_AGAIN = (
        _RerunWords("rerun the playbook when nodetool responds in every database pod"),
        ". Cassandra versions before 4.0 never report this information",
    )
    ATTEST = (_RerunWords("if you know that no client wrote to that cluster, add", dsm_attested_by=YOUR_NAME),)
    EARLIER_BACKUP = (
        "choose another DR node, ",
        _RerunWords("or an earlier backup with", dsm_backup_id="before:{detail}"),
    )
    FINISH_OTHER_RUN = "wait for that run to finish, or run the same playbook for {hosts}"
    OTHER_HOST = "choose a host other than {hosts}"
    OTHER_HOST_OR_REPAIR = (
        "choose another DR node. If the cause is on {hosts}, such as an unreachable HSM, fix it and ",
        _AGAIN,
    )
    OTHER_HOST_OR_SWITCH_OFF = "choose a DR node that was not a member, or power off these hosts: {power_off}"
    OTHER_STORE = (
        "start the store or mount its disk",
        *_THEN_AGAIN,
        _RerunWords("Alternatively, use the second store with", dsm_store_group="{detail}"),
    )
    START_OVER = (_offer_start_over("to wipe it and restore that backup, add"),)
    START_OVER_WITH = (_offer_start_over("to wipe {hosts} and restore that backup, add", dsm_backup_id="{detail}"),)
    VOUCH_FOR_KEYS = (
        "{detail}. A restored cluster accepts only the API key that was valid when the backup was taken. If you no "
        "longer have that key, log in to DSM on {hosts} and test a few keys before you override this"
    )
    WAIT = ("wait until more hosts respond, then ", _AGAIN)

    # -- start hosts
    START = _START
    START_APART = _START + ". If clients use another cluster, first make sure that they cannot reach {hosts}"
    START_FORMER = ("make sure that clients cannot reach the old site, start {hosts}, then ", _AGAIN)
    START_OR_FAIL_OVER = (
        "start {hosts}",
        *_THEN_AGAIN,
        "Alternatively, use another DR node: " + _RUN + "fail_over -e dsm_confirm={detail} --check",
    )
    START_OR_GO_BACK = (
        "repair {hosts}",
        *_THEN_AGAIN,
        "If it is permanently lost, only the former production cluster remains, without any client writes since the "
        "failover. Start that cluster's nodes, point the service name to them, and record it as production: "
        + _DECLARE,
    )
    START_STANDBY = ("start or repair {hosts}", ", then ", _AGAIN)
    START_OR_GIVE_UP = (_START, *_THEN_AGAIN, _GIVE_UP)
    START_OR_LOSE = (
        "start {hosts} (members will rejoin when they boot)",
        *_THEN_AGAIN,
        _RerunWords("If {hosts} {is} permanently lost, add", dsm_also_dead="{listed}"),
    )
    START_OR_OPEN = (
        "start {hosts}",
        *_THEN_AGAIN,
        "Alternatively, continue with the restored cluster's other nodes: "
        + (_RUN + "fail_over -e dsm_dr_host={detail} -e dsm_confirm={detail} -e dsm_open_service=true " + ACCEPTED),
    )

    # -- clients
    FIND_CLIENTS = "find out which cluster clients are using"
    FIND_CLIENTS_OR_START = (
        "find out which cluster clients are using. Only if they are not using another cluster, " + _START
    )
    FIND_NODES_BEHIND = "find out which nodes are behind the service name. Power off any old production nodes"
    FIND_WRITES = "find out whether clients are using the cluster on {hosts} or have written to it. If so, keep it"
    GO_ON_OR_LEAD_AWAY = (
        "to continue with that cluster, omit dsm_start_over. Starting over will lose everything that clients have "
        "written to it. If you still want to start over, " + _LEAD_AWAY
    )
    LEAD_AWAY = _LEAD_AWAY
    LEAD_TO_MEMBERS = "point the service name to {hosts}. It currently points to {detail}, where no cluster is running"
    LEAD_TO_ANOTHER = "point the service name to a member other than {hosts}"
    SWITCH_OFF = ("{power_off}. Then ", _AGAIN)
    SWITCH_OFF_BEHIND = "find the nodes behind the service name and power them off"

    # -- repair or set something
    CHANGE_COPIES = (
        "replicate every keyspace to every node, as described in the vendor's FAQ \"How to perform Cassandra "
        'replication". When production moves to another site, dsm_replication_steps does this'
    )
    CHECK_PODS = _PODS
    CHECK_PODS_OR_GIVE_UP = (_PODS, ". Once DSM has started, ", _AGAIN, ". ", _GIVE_UP)
    FREE_SPACE = "repair the disk of {hosts}, or free space there"
    INSTALL = "install DSM {detail} on {hosts}"
    PUT_CONFIG = (
        "copy production's config.yaml to {detail} on {hosts}, or save the existing file as UTF-8. "
        "prepare_dr_node copies the file while production is running. If you have run escrow_parts, the store has an "
        "encrypted copy under config/ (docs/reference/backups.md)"
    )
    REPAIR_OR_LOSE = (
        "on {hosts}, see why its database is down (kubectl get pods)",
        *_THEN_AGAIN,
        _RerunWords("If {hosts} {is} permanently lost, add", dsm_also_dead="{listed}"),
    )
    REPAIR_EVENT_LOG = (
        f"repair its event log with the command that this playbook prints: {_RUN}verify_backups. Then ",
        _AGAIN,
    )
    REPAIR_LAST_BACKUP = (
        "check that {hosts} can deliver to dsm_recovery_backup, and that the store can read dsm_recovery_sources",
        ". Then ",
        _AGAIN,
    )
    REPAIR_STORE = "start the store, or mount its disk"
    SET = "set {detail} in the inventory"
    TRUST_CERTIFICATE = (
        "set dsm_api_ca to the API's CA file on the controller, or dsm_node_api_ca to the CA file on the nodes. "
        "Also set dsm_service_name to a name in the certificate"
    )

    # -- no reachable host can help
    NO_MACHINE_LEFT = (
        "call Fortanix support. No recovery is possible on the reachable hosts, because only a machine that has been a "
        "member can decrypt the backups. Repair such a machine, or more than half of the production nodes"
    )
    NO_STORE_LEFT = (
        "mount the store's disk, or use the second store. No recovery is possible without a backup. If neither store "
        "has one, repair the delivery host or more than half of the production nodes"
    )

    #: A fix that only one refusal uses
    OTHER = "{detail}"


_STARTS_HOSTS = (
    RemedyAction.SAVE_FORMER_APART,
    RemedyAction.START,
    RemedyAction.START_APART,
    RemedyAction.START_FORMER,
    RemedyAction.START_OR_GIVE_UP,
    RemedyAction.START_OR_LOSE,
    RemedyAction.START_OR_OPEN,
)
#: The first part of their text assumes that the host is down.
_FOR_SILENT_HOSTS = (
    RemedyAction.START,
    RemedyAction.START_OR_FAIL_OVER,
    RemedyAction.START_OR_GIVE_UP,
    RemedyAction.START_OR_GO_BACK,
    RemedyAction.START_OR_LOSE,
    RemedyAction.START_OR_OPEN,
    RemedyAction.START_STANDBY,
)
_FOR_A_SILENT_STORE = (RemedyAction.OTHER_STORE, RemedyAction.REPAIR_STORE)


class Remedy(t.NamedTuple):
    """An action, with the hosts and details that it applies to."""

    action: RemedyAction
    hosts: str = ""  # separated by commas
    detail: str = ""
    #: Text that precedes the action, with an option that the operator should consider first
    first: str = ""
    #: The offers in ``detail``
    offered: tuple[Offer, ...] = ()
    #: Text that replaces the first part of the action
    repair: str = ""

    def adapt_to_access(self, site: Site) -> Remedy:
        """Replace the advice to start hosts with the fix for their access problem, if they are running but
        inaccessible.
        """
        if self.action in _FOR_A_SILENT_STORE and site.store is None and site.store_access:
            return self._replace(repair=site.store_access.remedy)
        hosts = self.hosts.split(",")
        if self.action in _FOR_SILENT_HOSTS and all(host in site.inaccessible for host in hosts):
            return self._replace(repair="; ".join(dict.fromkeys(site.inaccessible[host].remedy for host in hosts)))
        return self

    @property
    def starts_hosts(self) -> bool:
        return self.action in _STARTS_HOSTS

    @property
    def text(self) -> str:
        """The complete text of the fix, including any commands."""
        text = self.first + "".join(part.text if isinstance(part, Way) else part for part in self._parts())
        if self.action is RemedyAction.SET and self.detail in variables.BY_NAME:
            return f"{text}: {variables.describe_variable(self.detail)}"
        return text

    @property
    def offers(self) -> tuple[Offer, ...]:
        """The parts of the text that offer a rerun."""
        return (*(part for part in self._parts() if isinstance(part, Way)), *self.offered)

    def _parts(self) -> list[str | Offer]:
        fields = {
            "hosts": self.hosts.replace(",", ", ") or "HOST",
            "is": "are" if "," in self.hosts else "is",
            "listed": self.hosts,
            "detail": self.detail,
            "power_off": "; ".join(f"ssh {shlex.quote(host)} sudo poweroff" for host in self.hosts.split(",")),
        }
        words = self.action.value
        parts = words if isinstance(words, tuple) else (words,)
        filled = [part.offer(fields) if isinstance(part, _RerunWords) else part.format(**fields) for part in parts]
        return [self.repair or filled[0], *filled[1:]]


def build_remedy(*parts: str | Offer) -> Remedy:
    """Return a fix that is specific to one refusal."""
    text = "".join(part.text if isinstance(part, Way) else part for part in parts)
    return Remedy(RemedyAction.OTHER, detail=text, offered=tuple(part for part in parts if isinstance(part, Way)))


def build_module_remedy(reason: Problem) -> Remedy:
    return Remedy(RemedyAction.OTHER, detail=reason.remedy)  # LEGACY
