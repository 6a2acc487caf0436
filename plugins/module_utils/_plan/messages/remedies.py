# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""How people go on after a refusal: with one of our playbooks, or with something that only they can do. Pure."""

from __future__ import annotations

import enum
import shlex
import typing as t

from ..._base.output.playbook_commands import ACCEPTED, ATTESTED, YOUR_NAME
from ..._base.output.rerun_offers import Offer, build_offer
from ..._base.reasons import Reason
from ..._base.settings import variables
from ..site import Site


class _RerunWords:
    """Words that offer to repeat the run. The options for these variables follow them."""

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
_AGAIN = _RerunWords("run this again")
_GIVE_UP = _offer_start_over("Only to wipe the recovery and begin again, add")
_START = "start {hosts}: nodes that are only down rejoin on reboot"
#: People paste the first command. So this stands between what they do by hand, and a way that gives something up.
_THEN_AGAIN = (". Then ", _AGAIN, ". ")
_KUBECONFIG = variables.find_variable_default("dsm_kubeconfig")
_PODS = f"find out why DSM does not start: ssh {{hosts}} sudo kubectl --kubeconfig {_KUBECONFIG} get pods"
_LEAD_AWAY = (
    "take clients off the cluster on {hosts} first: point the service name to another address, or take its nodes out "
    "of the load balancer"
)


class RemedyAction(enum.Enum):
    """What people do, with its words. ``{hosts}`` and ``{detail}`` are the fields of :class:`Remedy`.

    The words of an action that repeats the run are several parts, and that offer is one of them.
    """

    # -- run a playbook
    ABORT = _ABORT
    ABORT_AS_TOO_LATE = (
        "the recovery on {hosts} is not needed. To wipe it: "
        + _ABORT
        + ". Only if the cluster on {detail} has the wrong "
        "data, switch that off, and repeat this run"
    )
    ABORT_ON_SPARE = _RUN + "abort_recovery -e dsm_dr_host={hosts} -e dsm_confirm={hosts} " + ATTESTED
    BACK_UP = _RUN + "ship_backups -e dsm_backup_now=true"
    CONFIGURE_BACKUP = _RUN + "configure_backup"
    DECLARE = (
        "take {hosts} and the other nodes of its cluster out of the service name. Only if clients are to stay there, "
        "put those nodes into dsm_nodes, and correct the record: " + _DECLARE
    )
    DECLARE_TO_STORE = (
        "use the store that knows it. Or repeat the command that redirected clients, which records that. If dsm_nodes "
        "has the new production already: " + _DECLARE
    )
    EXPAND = _RUN + "expand_cluster"
    FAIL_OVER = _RUN + "fail_over -e dsm_confirm={hosts}"
    FAIL_OVER_ELSEWHERE = (
        "restore {detail} on {hosts}, where it should decrypt: " + _RUN + "fail_over -e dsm_confirm={hosts}"
    )
    FAIL_OVER_OR_CONNECT = (
        "if only this controller cannot reach production, repair its connection, and ",
        _AGAIN,
        ". If production is lost, go on with the recovery: " + _RUN + "fail_over -e dsm_confirm={hosts}",
    )
    KEEP_RESTORED_BY_HAND = "if somebody has finished the restore by hand, keep it, and make it production: " + (
        _RUN + "fail_over -e dsm_confirm={hosts} -e dsm_open_service=true -e dsm_accept=HALF_DONE:{detail} " + ACCEPTED
    )
    LEAVE_IT = (
        "leave it. To move it to the old site: " + _RUN + "fail_back --check. Only if it has the wrong data, see "
        "docs/failover.md"
    )
    OPEN = _RUN + "fail_over -e dsm_confirm={hosts} -e dsm_open_service=true " + ACCEPTED
    PREPARE = _RUN + "prepare_dr_node -e dsm_confirm={hosts}"
    REJOIN = "{hosts} is empty, so starting it does not help. Remove it, and let it join again: " + (
        _RUN + "replace_node -e dsm_broken_node={hosts}"
    )
    REPLACE = _RUN + "replace_node -e dsm_broken_node={hosts} -e dsm_new_node=HOST"
    RESTORE_ANOTHER = "start the replaced production. Or, to restore another backup instead: " + (
        _RUN + "fail_over -e dsm_confirm={hosts} -e dsm_start_over=true " + ATTESTED
    )
    RETIRE = "to wipe {hosts} and make it a DR node again: " + (
        _RUN + "prepare_dr_node -e dsm_confirm={hosts} " + ATTESTED
    )
    SAVE_FORMER = _RUN + "save_former_production"
    SAVE_FORMER_APART = (
        "start {hosts} where no client reaches the old site, and save it. Switch them off again before you repeat this "
        "run: " + SAVE_FORMER
    )
    SHIP = _RUN + "ship_backups"
    SHIP_FIRST = (f"copy it to the store: {_RUN}ship_backups. Then ", _AGAIN)
    SHIP_AND_KEEP = (
        "copy it to the store: " + _RUN + "ship_backups. Only a prepared DR node can restore it. Do not start over on "
        "{hosts}, where no backup should decrypt"
    )
    SHIP_AND_START_OVER = (
        f"copy it to the store: {_RUN}ship_backups. ",
        _offer_start_over("Then, to wipe the recovery and restore that backup, add"),
    )

    # -- run the same playbook in another way
    ASK_DATABASE_AGAIN = (
        _RerunWords("run this again when nodetool responds in each database pod"),
        ". Cassandra before 4.0 never tells",
    )
    ATTEST = (_RerunWords("if you know that no client wrote there, add", dsm_attested_by=YOUR_NAME),)
    EARLIER_BACKUP = (
        "choose another DR node, ",
        _RerunWords("or an earlier backup with", dsm_backup_id="before:{detail}"),
    )
    FINISH_OTHER_RUN = "let that run finish, or run the same playbook for {hosts}"
    OTHER_HOST = "choose another host than {hosts}"
    OTHER_HOST_OR_REPAIR = (
        "choose another DR node. If the cause is on {hosts}, such as an HSM that it does not reach, repair that and ",
        _AGAIN,
    )
    OTHER_HOST_OR_SWITCH_OFF = "choose a DR node that was no member, or switch these off: {power_off}"
    OTHER_STORE = (
        "start the store or mount its disk",
        *_THEN_AGAIN,
        _RerunWords("Or use the second store with", dsm_store_group="{detail}"),
    )
    START_OVER = (_offer_start_over("to wipe it and restore that backup, add"),)
    START_OVER_WITH = (_offer_start_over("to wipe {hosts} and restore that backup, add", dsm_backup_id="{detail}"),)
    VOUCH_FOR_KEYS = (
        "{detail}. A backup only knows the API key of its time. If that is gone, log in at {hosts} and check a few "
        "keys before you accept this"
    )
    WAIT = ("wait until more hosts respond, then ", _AGAIN)

    # -- start hosts
    START = _START
    START_APART = _START + ". If clients use another cluster, first make sure that they cannot reach {hosts}"
    START_FORMER = ("start {hosts} where no client reaches the old site, then ", _AGAIN)
    START_OR_FAIL_OVER = (
        "start {hosts}",
        *_THEN_AGAIN,
        "Or use another DR node: " + _RUN + "fail_over -e dsm_confirm={detail} --check",
    )
    START_OR_GO_BACK = (
        "repair {hosts}",
        *_THEN_AGAIN,
        "If it is lost for good, only the former production is left, without what clients wrote since. "
        "Start its nodes, point the service name there, and correct the record: " + _DECLARE,
    )
    START_STANDBY = ("start or repair {hosts}", ", then ", _AGAIN)
    START_OR_GIVE_UP = (_START, *_THEN_AGAIN, _GIVE_UP)
    START_OR_LOSE = (
        "start {hosts}: it rejoins on reboot",
        *_THEN_AGAIN,
        _RerunWords("If it never comes back, add", dsm_also_dead="{listed}"),
    )
    START_OR_OPEN = (
        "start {hosts}",
        *_THEN_AGAIN,
        "Or go on with the other nodes of the recovery: "
        + (_RUN + "fail_over -e dsm_dr_host={detail} -e dsm_confirm={detail} -e dsm_open_service=true " + ACCEPTED),
    )

    # -- clients
    FIND_CLIENTS = "find out which cluster clients use"
    FIND_CLIENTS_OR_START = "find out which cluster clients use. Only if it is no other one, " + _START
    FIND_NODES_BEHIND = "find out which nodes are behind the service name. Switch off those of the old production"
    FIND_WRITES = "find out whether clients use the cluster on {hosts}, or have written there. If they have, keep it"
    GO_ON_OR_LEAD_AWAY = (
        "to go on with that cluster, leave dsm_start_over out. Starting over loses all that clients have written "
        "there. For that, " + _LEAD_AWAY
    )
    LEAD_AWAY = _LEAD_AWAY
    LEAD_TO_MEMBERS = "point the service name to {hosts}. It points to {detail}, where no cluster runs"
    LEAD_TO_ANOTHER = "point the service name to another member than {hosts}"
    SWITCH_OFF = ("{power_off}. Then ", _AGAIN)
    SWITCH_OFF_BEHIND = "find the nodes behind the service name, and switch them off"

    # -- repair or set something
    CHANGE_COPIES = (
        'let each keyspace have a copy on each node, as the vendor\'s FAQ "How to perform Cassandra replication" says. '
        "A move does that with dsm_replication_steps"
    )
    CHECK_PODS = _PODS
    CHECK_PODS_OR_GIVE_UP = (_PODS, ". When it has started, ", _AGAIN, ". ", _GIVE_UP)
    FREE_SPACE = "repair the disk of {hosts}, or free space there"
    INSTALL = "install DSM {detail} on {hosts}"
    PUT_CONFIG = (
        "put the config.yaml of production at {detail} on {hosts}, or save the one that is there as UTF-8. "
        "prepare_dr_node copies it while production runs. The store has an encrypted copy below config/ if "
        "escrow_parts has run (docs/reference/backups.md)"
    )
    REPAIR_OR_LOSE = (
        "on {hosts}, see why its database is down (kubectl get pods)",
        *_THEN_AGAIN,
        _RerunWords("If it never comes back, add", dsm_also_dead="{listed}"),
    )
    REPAIR_EVENT_LOG = (
        f"repair its event log with the command that this prints: {_RUN}verify_backups. Then ",
        _AGAIN,
    )
    REPAIR_STORE = "start the store, or mount its disk"
    SET = "set {detail} in the inventory"
    TRUST_CERTIFICATE = (
        "set dsm_api_ca to a file on the controller that has the CA of the API, or dsm_node_api_ca to one on the "
        "nodes, and dsm_service_name to a name in the certificate"
    )

    # -- nothing that responds helps
    NO_MACHINE_LEFT = (
        "call Fortanix support. No recovery is possible on the hosts that respond: only a machine that has been a "
        "member can decrypt the backups. Repair such a machine, or more than half of production"
    )
    NO_STORE_LEFT = (
        "mount the disk of the store, or use the second store. No recovery is possible without a backup: if there is "
        "none, repair the delivery host, or more than half of production"
    )

    #: Something that has its words in one place only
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
#: The first part of their words is for a host that is down.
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
    """An action, and what it is about."""

    action: RemedyAction
    hosts: str = ""  # separated by commas
    detail: str = ""
    #: Words before those of the action, with a way that people should consider first
    first: str = ""
    #: The offers in ``detail``
    offered: tuple[Offer, ...] = ()
    #: Words in place of the first part of the action
    repair: str = ""

    def adapt_to_access(self, site: Site) -> Remedy:
        """Return it with what helps hosts that run, in place of starting them. All other ways on stay."""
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
        """How to go on, as a command if there is one."""
        text = self.first + "".join(part.text if isinstance(part, Offer) else part for part in self._parts())
        if self.action is RemedyAction.SET and self.detail in variables.BY_NAME:
            return f"{text}: {variables.describe_variable(self.detail)}"
        return text

    @property
    def offers(self) -> tuple[Offer, ...]:
        """The parts of the text that repeat the run."""
        return (*(part for part in self._parts() if isinstance(part, Offer)), *self.offered)

    def _parts(self) -> list[str | Offer]:
        fields = {
            "hosts": self.hosts.replace(",", ", ") or "HOST",
            "listed": self.hosts,
            "detail": self.detail,
            "power_off": "; ".join(f"ssh {shlex.quote(host)} sudo poweroff" for host in self.hosts.split(",")),
        }
        words = self.action.value
        parts = words if isinstance(words, tuple) else (words,)
        filled = [part.offer(fields) if isinstance(part, _RerunWords) else part.format(**fields) for part in parts]
        return [self.repair or filled[0], *filled[1:]]


def build_remedy(*parts: str | Offer) -> Remedy:
    """Return a remedy that only one refusal has."""
    text = "".join(part.text if isinstance(part, Offer) else part for part in parts)
    return Remedy(RemedyAction.OTHER, detail=text, offered=tuple(part for part in parts if isinstance(part, Offer)))


def build_module_remedy(reason: Reason) -> Remedy:
    return Remedy(RemedyAction.OTHER, detail=reason.remedy, offered=reason.offers)
