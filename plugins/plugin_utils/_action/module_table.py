# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""What the controller does around each module, besides running it. ``module_action.py`` carries it out."""

from __future__ import annotations

import enum
import typing as t


class Kind(enum.Enum):
    """What a run of a module means for the observations of this run."""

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
    #: Lists the backups of a store. The list is kept.
    LISTS_BACKUPS = enum.auto()
    #: Writes or reads the canary. The result is kept by endpoint, with all values that this run wrote there.
    USES_CANARY = enum.auto()
    #: Reads or changes which nodes have copies of the data. The last result is kept.
    COUNTS_COPIES = enum.auto()
    #: Nothing is kept, and nothing becomes outdated.
    UNRELATED = enum.auto()


class Handling(t.NamedTuple):
    """The row of one module."""

    kind: Kind
    #: It can destroy data, so it gets the observations of this run in its option ``testimony``.
    gets_observations: bool = False
    #: It queries the API of its own node, so it gets the contents of ``dsm_api_ca`` unless the task names a CA.
    gets_api_ca: bool = False
    #: Its result that has the seconds in which it has waited for DSM during a recovery
    vendor_seconds: str = ""
    #: It runs without the durations that are not understood, and gets the reasons in its option ``unclear``.
    reports_unclear_durations: bool = False


MODULES = {
    "appliance_info": Handling(Kind.UNRELATED, gets_api_ca=True),
    "backup_config": Handling(Kind.UNRELATED),
    "backup_info": Handling(Kind.LISTS_BACKUPS),
    "backup_part": Handling(Kind.CHANGES_STORE),
    "backup_pin": Handling(Kind.CHANGES_STORE),
    "backup_prune": Handling(Kind.CHANGES_STORE),
    "backup_replicate": Handling(Kind.CHANGES_STORE),
    "backup_run": Handling(Kind.UNRELATED),
    "backup_ship": Handling(Kind.SHIPS),
    "backup_table": Handling(Kind.CHANGES_STORE, reports_unclear_durations=True),
    "backup_verify": Handling(Kind.CHANGES_STORE),
    "canary": Handling(Kind.USES_CANARY),
    "cluster_copies": Handling(Kind.COUNTS_COPIES),
    "cluster_create": Handling(Kind.CHANGES_CLUSTER, gets_observations=True, vendor_seconds="command_seconds"),
    "cluster_info": Handling(Kind.REPORTS, gets_api_ca=True),
    "cluster_join": Handling(Kind.CHANGES_CLUSTER),
    "cluster_remove": Handling(Kind.CHANGES_CLUSTER, gets_observations=True),
    "cluster_reset": Handling(Kind.CHANGES_CLUSTER, gets_observations=True, gets_api_ca=True),
    "cluster_wait_for": Handling(Kind.CHANGES_CLUSTER, gets_api_ca=True, vendor_seconds="elapsed"),
    "datacenter_label": Handling(Kind.CHANGES_CLUSTER),
    "delivery_trial": Handling(Kind.CHANGES_STORE),
    "drill": Handling(Kind.CHANGES_STORE),
    "evidence": Handling(Kind.CHANGES_STORE),
    "generation_label": Handling(Kind.UNRELATED),
    "health_info": Handling(Kind.PROBES),
    "join_token": Handling(Kind.UNRELATED),
    "ledger": Handling(Kind.REPORTS),
    "node_firewall": Handling(Kind.UNRELATED),
    "node_notes": Handling(Kind.UNRELATED),
    "read_only_probe": Handling(Kind.UNRELATED),
    "report_page": Handling(Kind.UNRELATED),
    "report_readiness": Handling(Kind.REPORTS),
    "restore": Handling(Kind.CHANGES_CLUSTER, gets_observations=True, gets_api_ca=True, vendor_seconds="seconds"),
    "source_clean": Handling(Kind.CHANGES_STORE),
    "source_hash": Handling(Kind.UNRELATED),
    "store_access": Handling(Kind.UNRELATED),
}
