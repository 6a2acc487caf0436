# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Formats the status of the DR nodes and spare nodes, including any restored cluster. No side effects."""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.tables import group_by_key
from .status import Result

#: The kinds of hosts that are available for a failover. For any other host, its current use is the obstacle.
_WAITING = ("standby", "empty")


def format_standby_report(plans: t.Mapping[str, Result], dr_nodes: t.Collection[str], verbosity: int) -> Result:
    """Return ``notes`` on each host's current use, any ``warnings``, and the DR nodes' ``details`` for ``-v``.

    :param plans: the ``plan`` module's result for each host. A failed result has no state.
    """
    states = {host: planned["state"] for host, planned in plans.items() if planned.get("state")}
    by_use = group_by_key((_describe_use(state, host in dr_nodes), state["node"]) for host, state in states.items())
    # The summary lists unreachable hosts itself.
    notes = [" ".join(f"{', '.join(nodes)}: {use}." for use, nodes in by_use.items() if use)]
    warnings = []
    details = []
    for host, state in states.items():
        if host in dr_nodes:
            warnings += [*state["warnings"], *_describe_obstacles(state)]
            details += [f"On {host}:", *state["lines"][1:], *state["lost"]["lines"]]
    return {"notes": list(filter(None, notes)), "warnings": warnings, "details": details if verbosity else []}


def _describe_use(state: Result, is_dr_node: bool) -> str:
    """Return what a host is used for, or "" if it is unreachable. Spare nodes need not decrypt backups."""
    if state["kind"] == "unknown" and "access" not in state:
        return ""
    return "empty" if state["kind"] == "empty" and not is_dr_node else str(state["why"])


def _describe_obstacles(state: Result) -> list[str]:
    """Return the reasons why a failover to a host would be refused.

    Fixes are omitted, so that they do not distract from the next step.
    """
    if state["kind"] not in _WAITING or not state["lost"]["reasons"]:
        return []
    reasons = dict.fromkeys(reason["message"].rstrip(".") for reason in state["lost"]["reasons"])
    return [f"A failover to {state['node']} would be refused: {'; '.join(reasons)}."]
