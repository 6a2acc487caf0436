# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines and words the conditions that an operator judges and the steps that an operator performs. No side effects."""

from __future__ import annotations

import enum
import shlex
import typing as t

from .output.playbook_commands import AnsibleCommand, build_command


class When(enum.Enum):
    """A condition that only the operator can evaluate."""

    OTHERWISE = enum.auto()  # the previous way does not apply
    MAY_RETURN = enum.auto()  # the hosts can be started or repaired
    NO_FAILOVER = enum.auto()  # the same, and they are serving clients or have never lost them to a restored cluster
    FAILOVER_CANCELLED = enum.auto()  # the hosts can be started, and the operator decides against the failover
    STAYS_DOWN = enum.auto()  # the hosts will not return in time
    BEYOND_REPAIR = enum.auto()  # the hosts will never return
    NO_RUN_ACTIVE = enum.auto()  # no other run is still working on the hosts
    CLIENTS_USE = enum.auto()  # clients are using the cluster on the hosts
    KEEP_CLUSTER = enum.auto()  # the operator chooses the cluster on the hosts over the other cluster
    USED_AND_KEPT = enum.auto()  # both of the above
    UNUSED = enum.auto()  # no client has written to the cluster on the hosts
    UNUSABLE = enum.auto()  # clients cannot use the cluster on the hosts
    WANTS_EARLIER_DATA = enum.auto()  # the operator still wants the earlier backup that was chosen for the hosts
    WANTS_FAILBACK = enum.auto()  # the operator wants production to return to the hosts now
    NOT_TESTED = enum.auto()  # ``test_dr_node`` has not passed on the host
    RESTORED_MANUALLY = enum.auto()  # a failed restore on the hosts has been finished, and clients are using it
    RESTORED_AND_STAYS_DOWN = enum.auto()  # a failed restore has been finished, and the hosts will not return in time
    DATA_DAMAGED = enum.auto()  # production's data was deleted or corrupted, so the newest backup has the damage too


_CONDITIONS = {
    When.OTHERWISE: "otherwise",
    When.MAY_RETURN: "if possible",
    When.NO_FAILOVER: "if no failover has moved clients to another cluster, or these hosts are serving them",
    When.FAILOVER_CANCELLED: "only if you decide against the failover",
    When.STAYS_DOWN: "if {hosts} will not return in time",
    When.BEYOND_REPAIR: "only if {hosts} cannot be repaired",
    When.NO_RUN_ACTIVE: "unless another run is still working on {hosts}",
    When.CLIENTS_USE: "if clients are using {hosts}",
    When.KEEP_CLUSTER: "if you are keeping the cluster on {hosts}",
    When.USED_AND_KEPT: "if clients are using {hosts} and you want to keep that cluster",
    When.UNUSED: "if no client has written to {hosts}",
    When.UNUSABLE: "only if clients cannot use {hosts}",
    When.WANTS_EARLIER_DATA: "if you still want the earlier backup on {hosts}",
    When.WANTS_FAILBACK: "if you want to fail back to {hosts} now",
    When.NOT_TESTED: "if test_dr_node has not passed on {hosts} yet",
    When.RESTORED_MANUALLY: "if the restore on {hosts} was completed manually and clients are using that cluster",
    When.RESTORED_AND_STAYS_DOWN: "if the restore was completed manually and {hosts} will not return in time",
    When.DATA_DAMAGED: "if data was deleted or corrupted",
}


class Condition(t.NamedTuple):
    """A condition, and the hosts that it refers to."""

    when: When
    hosts: tuple[str, ...] = ()

    @property
    def text(self) -> str:
        return _CONDITIONS[self.when].format(hosts=", ".join(self.hosts) or "production")


class Action(enum.Enum):
    """An action that the operator must perform manually."""

    START = enum.auto()
    START_APART = enum.auto()  # start the hosts where no client can reach them
    POWER_OFF = enum.auto()
    KEEP_OFF = enum.auto()  # stop the old cluster, as part of a failover that the operator has decided on
    POINT_DNS = enum.auto()  # point the service name to these hosts only; ``detail`` lists the changes
    ADD_TO_DNS = enum.auto()
    INSTALL = enum.auto()  # ``detail`` is the DSM version
    ADD_HOST = enum.auto()  # provide a new, empty machine; ``detail`` is its inventory group
    ADD_TO_GROUP = enum.auto()  # ``detail`` is the inventory group
    LIST_AS_PRODUCTION = enum.auto()  # make these hosts the only ones in ``dsm_nodes``
    UPDATE_INVENTORY = enum.auto()  # edit the groups, or run ``discover``
    WAIT = enum.auto()  # ``detail`` is the whole instruction
    REPAIR = enum.auto()  # ``detail`` is the whole instruction


_ACTIONS = {
    Action.START: "start {hosts} or repair the network connection",
    Action.START_APART: "start {hosts} where no client can connect",
    Action.POWER_OFF: "power off {hosts}, but do not wipe any data",
    Action.KEEP_OFF: "make sure that the old cluster ({hosts}) is powered off and stays off",
    Action.POINT_DNS: "point the service name or its load balancer to {hosts} only",
    Action.ADD_TO_DNS: "add {addresses} to DNS or the load balancer, unless you have already done so",
    Action.INSTALL: "install DSM {detail} on {hosts}",
    Action.ADD_HOST: "add an empty appliance ({hosts}) to {detail} in the inventory",
    Action.ADD_TO_GROUP: "add {hosts} to {detail} in the inventory",
    Action.LIST_AS_PRODUCTION: "list only {hosts} in dsm_nodes in the inventory",
    Action.UPDATE_INVENTORY: "update the inventory",
    Action.WAIT: "{detail}",
    Action.REPAIR: "{detail}",
}


class ManualStep(t.NamedTuple):
    """A manual action, and the hosts that it applies to."""

    action: Action
    hosts: tuple[str, ...] = ()
    detail: str = ""
    #: The hosts' addresses, in the same order, if the operator needs them
    addresses: tuple[str, ...] = ()

    @classmethod
    def from_dict(cls, data: t.Mapping[str, t.Any]) -> ManualStep:
        return cls(Action(data["action"]), tuple(data["hosts"]), data["detail"], tuple(data["addresses"]))

    def as_dict(self) -> dict[str, t.Any]:
        hosts = {"hosts": list(self.hosts), "addresses": list(self.addresses)}
        return {"action": self.action.value, "detail": self.detail, **hosts}

    @property
    def text(self) -> str:
        """The instruction, as an imperative clause."""
        if self.action is Action.POINT_DNS and self.detail:
            return self.detail
        text = _ACTIONS[self.action].format(
            hosts=", ".join(self.hosts) or "production's nodes",
            detail=self.detail,
            addresses=", ".join(f"{address} ({host})" for host, address in zip(self.hosts, self.addresses)),
        )
        if self.action is Action.START and self.detail:
            return f"{text}. {self.detail}"
        if self.action is Action.ADD_TO_GROUP and self.addresses:
            return f"{text}, at {', '.join(self.addresses)} (discover keeps earlier inventories as hosts.yml.*~)"
        return text

    @property
    def command(self) -> AnsibleCommand | None:
        """The playbook that can perform the step."""
        return build_command("discover") if self.action is Action.UPDATE_INVENTORY else None

    @property
    def shell(self) -> tuple[str, ...]:
        """The shell commands that can perform the step, one for each host."""
        if self.action is not Action.POWER_OFF:
            return ()
        targets = [address or host for host, address in zip(self.hosts, self.addresses)]
        return tuple(f"ssh {shlex.quote(target)} sudo poweroff" for target in targets)
