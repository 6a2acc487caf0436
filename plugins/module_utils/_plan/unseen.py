# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Says what was expected and what was seen when a step has ended, and the next plan begins with it again. Pure.

The run stops there, because it would go in a circle. Repeating it does not help until a person has changed something.
"""

from __future__ import annotations

from . import plan_wording
from .goals import joined
from .site import Site
from .steps import Refusal, Step, Way

_DISK = "check that /var/lib/kmsops on {on} can be written"
_MEMBERS = "compare kubectl get nodes with nodetool status on a member"
_LEFT = "check which files are left in dsm_appliance.state_paths and dsm_appliance.database_path there"
_STORE = "check the disk and the event log of the store"
_DELIVERY = "check that DSM delivers its backups to the place from which the store pulls them"
_COPIES = "check that dsm_replication_steps change every keyspace"
#: step -> what should be true after it, what is true instead, and what a person can do about that
_OUTCOMES = {
    "isolate": ("{on} should have a note that it is isolated", "it has none", _DISK),
    "connect": ("{on} should no longer have a note that it is isolated", "it has one", _DISK),
    "configure": ("{on} should have a config.yaml", "it has none", "check dsm_config_path for {on}"),
    "create": ("{on} should have a cluster that can be filled", "it shows none", "check dsm_kubeconfig for {on}"),
    "inspect": ("{on} should have been looked at", "the run has no note of that", "run test_dr_node again"),
    "restore": ("the journal on {on} should show the restore as complete", "it does not", _DISK),
    "prove": ("{on} should have a note that the canary was checked", "it has none", _DISK),
    "reset": ("{on} should be empty", "it still has a cluster", _LEFT),
    "visit": ("{on} should be a member", "the cluster does not list it", _MEMBERS),
    "join": ("{on} should be a member", "the cluster does not list it", _MEMBERS),
    "remove": ("{on} should have left the cluster", "the cluster still lists it", _MEMBERS),
    "adopt": ("{on} should be recorded as a member that stays", "it is not", _STORE),
    "replicate": ("{on} should have a copy of the data", "the database lists none there", _COPIES),
    "lower": ("the keyspaces should name fewer copies", "they name as many as before", _COPIES),
    "back_up": ("a new backup should have been delivered", "none was", _DELIVERY),
    "salvage": ("the store should have a last backup of the former production", "it has none", _DELIVERY),
    "deliver": ("the store should have a backup of the cluster on {on}", "it has none", _DELIVERY),
    "ship": ("the store should have all deliveries", "one still waits", "run ship_backups, which says why"),
    "verify": ("the backup should have a verdict", "it has none", _STORE),
    "prune": ("the backup should be deleted", "the store still lists it", _STORE),
    "enrol": (
        "the store should know the members of production",
        "its event log has others",
        f"{_STORE}. If it has missed a failover, repeat the redirection of clients with this store, which records it",
    ),
    "accept": (
        "the cluster on {on} should count as production",
        "neither its nodes nor the store have noted that",
        "check that kubectl can label nodes on {on}, or repair the store",
    ),
}


def refusal(step: Step, site: Site) -> Refusal:
    """Return the reason against carrying out a step once more."""
    if step.do == "await":
        why = f"DSM on {step.on} should have started within dsm_start_timeout, but {site.clusters[str(step.what)].why}"
        return Refusal("NOT_SERVING", step.on, f"{why}. Nothing was wiped", Way("pods_or_give_up", step.on), step=step)
    expected, seen, remedy = _redirection(step, site) if step.do == "redirect" else _OUTCOMES[step.do]
    why = f"after the step '{plan_wording.step(step, site)}', {expected.format(on=step.on)}, but {seen}"
    return Refusal("NO_PROGRESS", step.on, why, Way("say", what=remedy.format(on=step.on)), step=step)


def _redirection(step: Step, site: Site) -> tuple[str, str, str]:
    expected = f"the service name should lead to {step.what} only"
    seen = f"it leads to {joined(site.service)}" if site.service else "it leads to none of them"
    return expected, seen, "check the commands that redirect clients, and wait until cached DNS answers have expired"
