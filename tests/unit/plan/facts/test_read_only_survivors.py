# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which production nodes should keep running while a failover restores its backup."""

from __future__ import annotations

from plan_sites import cases, names, production, site

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.site_facts import list_read_only_survivors
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import Site


@cases(
    "seen survivors",
    {
        "one node is left": (site(production("p1", quorum=False), silent="p2 p3"), "p1"),
        "only its API responds": (site(silent="p1 p2 p3", api_responds=names("p2")), "p2"),
        "its DSM is down": (site(production("p1", quorum=False, serves_reads=False), silent="p2 p3"), ""),
        "it was wiped": (site(empty="p1", silent="p2 p3", api_responds=names("p1")), ""),
        "all are lost": (site(silent="p1 p2 p3"), ""),
        "production can write": (site(production(), api_responds=names("p1 p2 p3")), ""),
    },
)
def test_survivors(seen: Site, survivors: str) -> None:
    assert list_read_only_survivors(seen) == names(survivors)
