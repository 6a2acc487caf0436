# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines the conditions that an operator judges and the steps that an operator performs. No side effects."""

from __future__ import annotations

import enum
import typing as t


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
    UNUSABLE = enum.auto()  # clients cannot use the cluster on the hosts, or its data is corrupt
    WANTS_EARLIER_DATA = enum.auto()  # the operator still wants the earlier backup that was chosen for the hosts
    WANTS_FAILBACK = enum.auto()  # the operator wants production to return to the hosts now
    NOT_TESTED = enum.auto()  # ``test_dr_node`` has not passed on the host
    RESTORED_MANUALLY = enum.auto()  # a failed restore on the hosts has been finished, and clients are using it


class Condition(t.NamedTuple):
    """A condition, and the hosts that it refers to."""

    when: When
    hosts: tuple[str, ...] = ()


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
