# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a wipe takes for the last copy of some keys."""

from __future__ import annotations

import re

from plan_sites import backup, cases, empty_recovery, former, production, recovery, rehearsal, site, unknown

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts import last_copies
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.notes.plan_notes import warn_of_secrets
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal, Plan, Step
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.host_steps import RESET
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.store_steps import TAKE_LAST_BACKUP

EARLIER, LAST, UNFINISHED = "00000001-20260101T000000Z", "00000002-20260102T000000Z", ".00000003-20260103T000000Z.x"
STORED = [backup(2)._replace(name=LAST)]


@cases(
    "stored found",
    {
        "of this run": (backup(2, "old", is_last=True), "backup-2"),
        "of an earlier run": (backup(1, "old", is_last=True), ""),
        "not pinned": (backup(2, "old"), ""),
        "unread": (backup(2, "old", is_last=True, verified=None), ""),
        "of another cluster": (backup(2, is_last=True), ""),
    },
)
def test_only_the_last_backup_of_this_run_has_all_keys(stored, found):
    goal = Goal("prepare", "o1", last_backups=(Step(TAKE_LAST_BACKUP, cluster="old", after_backup=1),))
    assert last_copies.find_last_backup(goal, former(), site(former(), backups=[stored])) == found


@cases(
    "cluster isolated nothing_new",
    {
        "a rehearsal": (rehearsal(restored="pruned"), "d1", True),
        "a rehearsal without isolation": (rehearsal(), "", False),
        "a recovery": (recovery(), "d1", True),
        "an empty one": (empty_recovery(), "d1", True),
        "one whose backup is lost": (recovery(restored="b2"), "d1", False),
        "a former production": (former("d1"), "d1", False),
        "an unknown cluster": (unknown(), "d1", False),
    },
)
def test_only_an_isolated_trial_has_nothing_new(cluster, isolated, nothing_new):
    seen = site(production(), cluster, service="p1", isolated=isolated, backups=[backup(1)])
    assert last_copies.has_nothing_new(cluster, seen) is nothing_new


@cases(
    "maker seen going",
    {
        "its production works": ("prod", site(production()), [EARLIER, LAST]),
        "another one works": ("old", site(production()), []),
        "and the store has it": ("old", site(production(), backups=STORED), [EARLIER, LAST]),
        "only the store has it": ("prod", site(backups=STORED), [LAST]),
        "it is damaged there": ("prod", site(backups=[STORED[0]._replace(verified=False)]), []),
        "both are lost": ("prod", site(store=None), []),
        "its production is wiped": ("prod", site(production("d1")), []),
        "no note": ("", site(production()), [EARLIER, LAST]),
        "no note in a disaster": ("", site(backups=STORED), []),
    },
)
def test_a_staged_backup_only_goes_if_its_keys_are_elsewhere(maker, seen, going):
    staged = {"cluster": maker, "copy": {"id": LAST}} if maker else {}
    pattern = "|".join(last_copies.match_spare_backups(staged, seen.cluster_on("d1"), seen))
    assert [name for name in (EARLIER, LAST, UNFINISHED) if re.match(pattern, name)] == [*going, UNFINISHED]


@cases(
    "kind hosts warned",
    {
        "a former production": ("prepare", "o1", True),
        "a rehearsal": ("rehearse", "d1", False),
        "one node of production": ("prepare", "p1", False),
        "a production that moves": ("move", "p1 p2 p3", False),
        "one that is given up": ("abort", "p1 p2 p3", True),
    },
)
def test_a_site_without_sgx_is_told_what_the_copy_lacks(kind, hosts, warned):
    seen = site(production(), former(), rehearsal(), service="p1", isolated="d1")
    planned = Plan(tuple(Step(RESET, host) for host in hosts.split()), ())
    assert bool(warn_of_secrets(Goal(kind), planned, seen)) is warned
