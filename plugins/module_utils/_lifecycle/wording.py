# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""How playbooks report reasons: one line each, with the code, the message and the remedy. Pure."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from .._base.reasons import Reason, accepting


def sentences(reasons: t.Iterable[t.Mapping[str, t.Any]], accepted: str | t.Iterable[str] | None = ()) -> list[str]:
    """One line for each reason, and how to accept those that are soft.

    :param accepted: codes that this run already accepts; the suggested option repeats them
    """
    reasons = list(reasons)
    found = [
        Reason(str(one["code"]), str(one["message"]), str(one["remedy"]), one.get("hard") is not False)
        for one in reasons
    ]
    # The message of a module may already end with a full stop.
    told = [f"{one.code}: {one.message.rstrip('.')}. {_remedy(one.remedy)}" for one in found]
    # The planner adds whom a reason is about, and the day.
    tokens = [replace(one, code=str(given.get("token") or one.code)) for one, given in zip(found, reasons)]
    soft = list(dict.fromkeys(one.code for one in found if not one.hard))
    if len(soft) == 1:
        last = max(number for number, one in enumerate(found) if not one.hard)
        told[last] += f" To accept it: {accepting(tokens, accepted)}."
    elif soft:
        told.append(f"To accept {', '.join(soft[:-1])} and {soft[-1]}: {accepting(tokens, accepted)}.")
    return told


def _remedy(text: str) -> str:
    """A question such as "Did you mean dsm_keep?" needs no introduction."""
    return text if text.startswith("Did you mean ") else f"What to do: {text.rstrip('.')}."


def shortfall(hosts: t.Iterable[str], hostvars: t.Mapping[str, t.Mapping[str, t.Any]], target: int = 3) -> list[str]:
    """Lines that say why the restored cluster has too few nodes; empty if it has enough or if no host refused.

    :param hostvars: variables of each host. ``expand_cluster_plan`` and ``__dsm_expansion_problem`` (why the host did
        not join) are used if they are set.
    """
    known = [hostvars[host] for host in hosts]
    problems = [line for one in known for line in str(one.get("__dsm_expansion_problem") or "").splitlines()]
    size = max((len(one["expand_cluster_plan"]["nodes"]) for one in known if one.get("expand_cluster_plan")), default=0)
    if size >= target or not problems:
        return []
    told = [f"The restored cluster has {size} of {target} nodes."] if size else []
    meanwhile = ["Clients can be redirected with fewer nodes, and the others added afterwards."] if size else []
    return [*told, *dict.fromkeys(problems), *meanwhile]
