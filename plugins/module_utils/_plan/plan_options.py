# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Turns the options of module ``plan`` into a goal. Pure."""

from __future__ import annotations

import functools
import typing as t

from . import planner
from .requests import wish_of
from .site import Site
from .steps import Goal, Step


def goal_of(params: t.Mapping[str, t.Any], site: Site, check: bool) -> Goal:
    """Return the goal that the options ask for, with the steps that the run has carried out."""
    seen, after, move = params["seen"], params["after"], params["move"]
    catalogue = seen["told"]["backup_info"].get(seen["store"], {}).get("backups") or ()
    wish = wish_of(params["backup"], catalogue, site)
    goal = Goal(
        params["goal"],
        params["host"] or (_speaker(params["hosts"], site) if params["goal"] == "declare" else ""),
        params["peer"] or "",
        # Production is declared by any host of it that responds.
        tuple(one for one in params["hosts"] if params["goal"] != "declare" and one not in params["also_dead"]),
        frozenset(params["accept"]),
        before=wish.before,
        until=wish.until,
        only=wish.only,
        proved=params["ended"],
        keep=params["keep"],
        tries=params["tries"],
        replaced=params["replaced"],
        broken=params["broken"] or "",
        since=after["since"] if after else newest_number(site) if params["again"] else 0,
        over=params["again"],
        named=bool(seen["people"]["accepted"].strip()),
        size=params["size"],
        minimum_size=params["minimum_size"],
        lost=frozenset(params["also_dead"]),
        opens=move.get("opens", True),
        # Check mode shows which hosts have to be confirmed.
        leaving=frozenset(move["leaving"]) if "leaving" in move and (move["leaving"] or not check) else None,
    )
    return functools.reduce(planner.after, (Step(*one) for one in after.get("done") or ()), goal)


def newest_number(site: Site) -> int:
    """Return the number of the newest backup, or 0."""
    return max((one.number for one in site.backups), default=0)


def _speaker(hosts: t.Sequence[str], site: Site) -> str:
    """Return the first host of a cluster that works, else the first one."""
    working = (name for name in hosts if name in site.nodes and (here := site.on(name)) and here.works)
    return next(working, next(iter(hosts), ""))
