# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wanted differences between the planner and the playbooks, each with its reason."""

from __future__ import annotations

OUTDATED = "the planner asks each host what it is, so that an inventory with the old groups does no harm"
NO_HOST = "the model names no host, and the playbook one that has become production"
NEIGHBOUR = (
    "the model trusts the command that isolates. On the simulated site it only cuts a node off from other regions, so "
    "that cluster_create finds the member of production beside it, and refuses"
)
#: Command, codes or result of the planner, codes or result of the playbook -> reason
WANTED: dict[tuple[str, str, str], str] = {
    ("prepare", "done", "INVENTORY_OUTDATED"): OUTDATED,
    ("rehearse", "done", "INVENTORY_OUTDATED"): OUTDATED,
    ("replace", "done", "INVENTORY_OUTDATED"): OUTDATED,
    **{(command, "done", "NOT_ISOLATED"): NEIGHBOUR for command in ("fail_over", "open", "rehearse")},
}


def explained(command: str, planned: str, played: str) -> str:
    """Return why a difference is wanted, or an empty text."""
    if (command, planned) == ("abort", "done") and "NOT_A_RECOVERY" in played.split():
        return NO_HOST  # A refusal lists all reasons against wiping that host.
    return WANTED.get((command, planned, played), "")
