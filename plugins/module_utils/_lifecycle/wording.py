# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""How playbooks report reasons: one line each, with the code, the message and the remedy. Pure."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from .._base.reasons import Reason, accepting


def sentences(reasons: t.Iterable[t.Mapping[str, t.Any]], accepted: str | t.Iterable[str] | None = ()) -> list[str]:
    """Return a line for each reason, and how to accept those that are soft.

    :param accepted: codes that this run already accepts; the suggested option repeats them
    """
    reasons = list(reasons)
    found = [
        Reason(str(given["code"]), str(given["message"]), str(given["remedy"]), given.get("hard") is not False)
        for given in reasons
    ]
    # The message of a module may already end with a full stop.
    lines = [f"{reason.code}: {reason.message.rstrip('.')}. {_remedy(reason.remedy)}" for reason in found]
    # The planner adds whom a reason is about, and the day.
    tokens = [replace(reason, code=str(given.get("token") or reason.code)) for reason, given in zip(found, reasons)]
    soft = list(dict.fromkeys(reason.code for reason in found if not reason.hard))
    if len(soft) == 1:
        last = max(number for number, reason in enumerate(found) if not reason.hard)
        lines[last] += f" To accept it: {accepting(tokens, accepted)}."
    elif soft:
        lines.append(f"To accept {', '.join(soft[:-1])} and {soft[-1]}: {accepting(tokens, accepted)}.")
    return lines


def _remedy(text: str) -> str:
    """Return a remedy as a sentence. A question such as "Did you mean dsm_keep?" needs no introduction."""
    return text if text.startswith("Did you mean ") else f"What to do: {text.rstrip('.')}."


def shortfall(hosts: t.Iterable[str], hostvars: t.Mapping[str, t.Mapping[str, t.Any]], target: int = 3) -> list[str]:
    """Return lines that say why the restored cluster has too few nodes; none if it has enough or no host refused.

    :param hostvars: variables of each host. ``expand_cluster_plan`` and ``__dsm_expansion_problem`` (why the host did
        not join) are used if they are set.
    """
    known = [hostvars[host] for host in hosts]
    problems = [
        line for variables in known for line in str(variables.get("__dsm_expansion_problem") or "").splitlines()
    ]
    size = max(
        (len(variables["expand_cluster_plan"]["nodes"]) for variables in known if variables.get("expand_cluster_plan")),
        default=0,
    )
    if size >= target or not problems:
        return []
    heading = [f"The restored cluster has {size} of {target} nodes."] if size else []
    meanwhile = ["Clients can be redirected with fewer nodes, and the others added afterwards."] if size else []
    return [*heading, *dict.fromkeys(problems), *meanwhile]
