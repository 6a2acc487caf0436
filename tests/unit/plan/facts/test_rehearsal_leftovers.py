# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which hosts a rehearsal must clean up or report."""

from __future__ import annotations

from plan_sites import cases, production, rehearsal, site, unknown, with_host

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.rehearsal_progress import RunningRehearsal
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.rehearsal_leftovers import (
    list_leftover_hosts,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import Cluster, Site

RUNNING = RunningRehearsal("drill-1", "restore", "", ["n1"])


def with_isolated_host(*clusters: Cluster) -> Site:
    return site(production(), *clusters, empty="d1" if clusters else "d1 n1", isolated="n1")


@cases(
    "seen hosts",
    {
        "a rehearsal's cluster": (with_isolated_host(rehearsal("n1")), ["n1"]),
        "only the isolation": (with_isolated_host(), ["n1"]),
        "half a join": (with_isolated_host(unknown("n1")._replace(name="unknown, on n1")), ["n1"]),
        "another cluster": (with_isolated_host(unknown("n1")), []),
        "a cancelled recovery": (with_isolated_host(rehearsal("n1", is_called_off=True)), []),
        "a failover has chosen a backup": (with_host(with_isolated_host(), "n1", requested_backup="backup-1"), []),
        "a newer run": (with_isolated_host(rehearsal("n1", is_of_another_run=True)), []),
        "a running rehearsal": (with_host(with_isolated_host(rehearsal("n1")), "n1", recorded_rehearsal=RUNNING), []),
        "the DR node's killed rehearsal is not overdue yet": (
            with_host(site(production(), rehearsal("d1 n1")), "d1", recorded_rehearsal=RUNNING),
            ["n1"],
        ),
    },
)
def test_leftovers(seen: Site, hosts: list[str]) -> None:
    assert list_leftover_hosts("d1", seen) == hosts
