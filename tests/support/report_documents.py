# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documents for report pages: the examples, and crowded ones like those of a large site."""

from __future__ import annotations

import copy
import json
from pathlib import Path
from typing import Any

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import (
    format_utc_time,
    parse_utc_time,
)

EXAMPLES = Path(__file__).resolve().parents[1] / "unit" / "report"
LONG = "frankfurt-west-hsm-rack-17-dsm-node"


def example(kind: str) -> dict[str, Any]:
    """Return a new copy of the example ``readiness`` or ``drill``."""
    return dict(json.loads((EXAMPLES / f"{kind}.json").read_text("utf-8")))


def crowded_readiness(backups: int = 30, nodes: int = 12, drills: int = 9) -> dict[str, Any]:
    """Return a readiness document with long names, many backups, nodes and drills, and every state."""
    document = example("readiness")
    document["cluster"]["name"] = "key-management.production.central-europe.subsidiary.example.com"
    names = [f"{LONG}{number:02d}.example.com" for number in range(nodes)]
    kinds = ("proved", "golden", "presumed", "presumed", "impossible")
    document["backups"] = [
        {
            "id": f"{number:08d}-202611{number % 28 + 1:02d}T011300Z",
            "taken_at": f"2026-11-{number % 28 + 1:02d}T{number // 28 % 24:02d}:13:00Z",
            "bytes": 851443712 + number * 10**6,
            "verified": (True, True, None, False)[number % 4],
            "pairs": {name: kinds[(number + place) % 5] for place, name in enumerate(names)},
            "why": {name: f"{name} may not have been a member when the snapshot started" for name in names},
        }
        for number in range(backups)
    ]
    document["nodes"] = [
        {
            "name": name,
            "role": ("production", "dr", "spare", "former")[place % 4],
            "datacenter": f"europe-central-availability-zone-{place % 5}",
            "version": "5.4.2031",
            "alive": (True, False, None)[place % 3],
        }
        for place, name in enumerate(names)
    ]
    states = ("bad", "at_risk", "good")
    fact = document["facts"][0]
    document["facts"] += [dict(fact, subject=name, state=states[place % 3]) for place, name in enumerate(names)]
    drill = document["drills"][0]
    document["drills"] = [
        dict(
            drill,
            began=f"2026-{12 - number % 12:02d}-24T10:09:12Z",
            result=("passed", "passed", "failed", "aborted")[number % 4],
            node=names[number % nodes],
            scenario=("rehearsal", "region_lost", "corrupted", "unreachable", "failover")[number % 5],
        )
        for number in range(drills)
    ]
    return document


def crowded_drill(steps: int = 30, nodes: int = 12) -> dict[str, Any]:
    """Return the document of a passed drill with long names, many steps, and nodes that joined and left."""
    document = example("drill")
    names = [f"{LONG}{number:02d}.example.com" for number in range(nodes)]
    document.update(
        result="passed",
        sentence=f"Passed on {names[0]}: 00000398-20261215T091300Z was restored in 72 minutes, and the keys decrypt.",
        recovery_time={"seconds": 4300, "target": 3600, "met": False},
        proved=["the canary keys of 2026-12-15T09:12:07Z decrypt", "production did not change"],
        differences=[f"{names[0]} left the cluster", f"{names[-1]} joined the cluster"],
        node=names[0],
    )
    step = copy.deepcopy(document["steps"][1])
    kinds = ("own", "vendor", "waiting", "people")
    document["steps"] = [
        dict(
            step,
            name=f"wait until {names[number % nodes]} is healthy",
            began=format_utc_time(parse_utc_time(document["began"]) + 100 * number),
            seconds=100.0,
            spent_on=kinds[number % 4],
        )
        for number in range(steps)
    ]
    document["spent"] = dict.fromkeys(kinds, 25.0 * steps)
    placed = [
        {"name": name, "datacenter": f"zone-{place % 4}", "version": "5.4.2031"} for place, name in enumerate(names)
    ]
    document.update(nodes_before=placed[:-1], nodes_after=placed[1:])
    return document
