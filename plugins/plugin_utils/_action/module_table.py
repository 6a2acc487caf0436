# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Defines what the controller does before and after running each module."""

from __future__ import annotations

import enum
import typing as t

from .._settings.duration_settings import PRUNING_AGES

#: Options of modules, and the variables of the node that they get in the collection's own tasks
APPLIANCE = {"appliance": "dsm_appliance"}
KUBECONFIG = {"kubeconfig": "dsm_kubeconfig"}
CLUSTER = {**APPLIANCE, **KUBECONFIG}
OWN_API = {**CLUSTER, "api_address": "dsm_address", "api_host": "dsm_service_name", "ca_path": "dsm_node_api_ca"}


class ModuleKind(enum.Enum):
    """How running a module affects this run's cached observations."""

    #: Reports a state, which is kept. For such a module, a host that does not respond is a result, too.
    REPORTS = enum.auto()
    #: Like REPORTS, but the controller can ask the same endpoints at the same time.
    PROBES = enum.auto()
    #: Changes a cluster, or waits until it has changed, so that earlier observations are outdated.
    #: What it finds in check mode is kept.
    CHANGES_CLUSTER = enum.auto()
    #: May change the store that it runs on, so that earlier observations of that host are outdated.
    CHANGES_STORE = enum.auto()
    #: Like CHANGES_STORE, but what it finds in check mode is kept.
    SHIPS = enum.auto()
    #: Like CHANGES_STORE, but the controller first signs the events that this run has left unsigned.
    SIGNS = enum.auto()
    #: Like CHANGES_STORE, but the controller then signs the record of a passed rehearsal.
    WRITES_RECORD = enum.auto()
    #: Like UNRELATED, but the controller finds its own address without a call.
    USES_FIREWALL = enum.auto()
    #: Lists the backups of a store. The list is kept.
    LISTS_BACKUPS = enum.auto()
    #: Writes or reads the canary. The result is kept by endpoint, with all values that this run wrote there.
    USES_CANARY = enum.auto()
    #: Reads or changes which nodes have copies of the data. The last result is kept.
    COUNTS_COPIES = enum.auto()
    #: Nothing is kept, and nothing becomes outdated.
    UNRELATED = enum.auto()


class ModuleHandling(t.NamedTuple):
    """The controller's handling of one module."""

    kind: ModuleKind
    node_options: t.Mapping[str, str] = {}
    #: It can destroy data, so it gets this run's reports in its option ``observations``.
    gets_observations: bool = False
    #: The result key that holds the seconds spent waiting for DSM during a recovery
    vendor_seconds: str = ""
    #: The options that decide which backups are deleted, and therefore need a unit
    retention_ages: tuple[str, ...] = ()
    #: Invalid durations are omitted, and the reasons are passed in the module's ``unclear`` option.
    reports_unclear_durations: bool = False
    #: The option that records a failed task's message in a file. The message may still contain secrets.
    recorded_failure: str = ""

    @property
    def gets_api_ca(self) -> bool:
        """Whether the module queries its node's API.

        If so, it receives the contents of ``dsm_api_ca`` unless the task specifies a CA.
        """
        return "ca_path" in self.node_options


MODULES = {
    "appliance_info": ModuleHandling(ModuleKind.UNRELATED, OWN_API),
    "backup_config": ModuleHandling(ModuleKind.UNRELATED, APPLIANCE),
    "backup_info": ModuleHandling(ModuleKind.LISTS_BACKUPS),
    "backup_part": ModuleHandling(ModuleKind.CHANGES_STORE),
    "backup_pin": ModuleHandling(ModuleKind.CHANGES_STORE),
    "backup_prune": ModuleHandling(ModuleKind.CHANGES_STORE, retention_ages=PRUNING_AGES),
    "backup_replicate": ModuleHandling(ModuleKind.CHANGES_STORE),
    "backup_run": ModuleHandling(ModuleKind.UNRELATED, CLUSTER),
    "backup_ship": ModuleHandling(ModuleKind.SHIPS),
    "backup_table": ModuleHandling(ModuleKind.REPORTS, retention_ages=PRUNING_AGES, reports_unclear_durations=True),
    "backup_verify": ModuleHandling(ModuleKind.CHANGES_STORE),
    "canary": ModuleHandling(ModuleKind.USES_CANARY),
    "cluster_copies": ModuleHandling(ModuleKind.COUNTS_COPIES, CLUSTER),
    "cluster_create": ModuleHandling(
        ModuleKind.CHANGES_CLUSTER, CLUSTER, gets_observations=True, vendor_seconds="command_seconds"
    ),
    "cluster_info": ModuleHandling(ModuleKind.REPORTS, OWN_API),
    "cluster_join": ModuleHandling(ModuleKind.CHANGES_CLUSTER, CLUSTER),
    "cluster_remove": ModuleHandling(ModuleKind.CHANGES_CLUSTER, CLUSTER, gets_observations=True),
    "cluster_reset": ModuleHandling(ModuleKind.CHANGES_CLUSTER, OWN_API, gets_observations=True),
    "cluster_wait_for": ModuleHandling(ModuleKind.CHANGES_CLUSTER, OWN_API, vendor_seconds="elapsed"),
    "datacenter_label": ModuleHandling(ModuleKind.CHANGES_CLUSTER, CLUSTER),
    "delivery_trial": ModuleHandling(ModuleKind.CHANGES_STORE),
    "drill": ModuleHandling(ModuleKind.WRITES_RECORD, recorded_failure="problem"),
    "evidence": ModuleHandling(ModuleKind.SIGNS),
    "generation_label": ModuleHandling(ModuleKind.UNRELATED, KUBECONFIG),
    "health_info": ModuleHandling(ModuleKind.PROBES, APPLIANCE),
    "host_survey": ModuleHandling(ModuleKind.UNRELATED),
    "join_token": ModuleHandling(ModuleKind.UNRELATED, KUBECONFIG),
    "ledger": ModuleHandling(ModuleKind.REPORTS),
    "node_firewall": ModuleHandling(ModuleKind.USES_FIREWALL, APPLIANCE),
    "node_notes": ModuleHandling(ModuleKind.UNRELATED),
    "read_only_probe": ModuleHandling(ModuleKind.UNRELATED),
    "recovery_account": ModuleHandling(ModuleKind.UNRELATED),
    "report_page": ModuleHandling(ModuleKind.UNRELATED),
    "report_readiness": ModuleHandling(ModuleKind.REPORTS),
    "restore": ModuleHandling(ModuleKind.CHANGES_CLUSTER, OWN_API, gets_observations=True, vendor_seconds="seconds"),
    "source_clean": ModuleHandling(ModuleKind.CHANGES_STORE, retention_ages=("older_than",)),
    "source_hash": ModuleHandling(ModuleKind.UNRELATED),
    "store_access": ModuleHandling(ModuleKind.UNRELATED),
}
