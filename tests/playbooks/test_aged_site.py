# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A generated day is a day of the real playbooks. So a job that begins to write more fails here."""

from __future__ import annotations

import json
import re
from collections import Counter

import pytest
from aged_site import DRIFT, age_site
from aged_store import DAY
from guide_site import LANDING, PULL_DELAY, GuideSite
from playbook_site import STORE, STORE_HOST

#: Each run replaces these two, so they are not generated.
NOTES_OF_PRUNING = ("expiry.json", "retention.json")


def count_events_and_files(site: GuideSite) -> Counter[tuple[str, ...]]:
    """Count events by their kind and the keys of their data, and files by their paths without numbers."""
    store = site.file(STORE_HOST, STORE)
    (log,) = store.glob("*/ledger.jsonl")
    events = [(event["kind"], *event["data"]) for event in map(json.loads, log.read_text().splitlines())]
    paths = [path for top in (store, site.file(LANDING, "/home")) for path in top.rglob("*") if path.is_file()]
    paths = [path for path in paths if path.name not in NOTES_OF_PRUNING]
    files = [(re.sub(r"\d[\dTZ-]*", "N", str(path.relative_to(site.top))),) for path in paths]
    return Counter(events + files)


@pytest.mark.slow(reason="checks the simulator, not the collection")
@pytest.mark.parametrize("backups", [1, 24])
def test_a_generated_day_equals_a_day_of_the_playbooks(
    just_prepared: GuideSite, tmp_path_factory: pytest.TempPathFactory, backups: int
) -> None:
    real = just_prepared
    age_site(real, 33, backups_a_day=backups)
    # The history keeps the first backup of a week and of a month. The day that counts has to delete one.
    while True:
        generated = real.copy(tmp_path_factory.mktemp("generated"))
        age_site(generated, 1, backups_a_day=backups)
        if len(generated.events("pruned")) > len(real.events("pruned")):
            break
        real = generated

    def run_job(playbook: str, **variables: str) -> None:
        """Each job meets a long transfer. Only those that add or delete backups wait for it."""
        real.world.store_locked_for = 11 * 60
        played = real.play(playbook, **variables)
        assert played.code == 0, played.output
        has_waited = not real.world.store_locked_for
        assert has_waited == (playbook in ("ship_backups", "prune_backups")), playbook

    began = real.world.now()
    for number in range(1, backups + 1):
        real.wait(began + number * DAY / backups * DRIFT - PULL_DELAY - real.world.now())
        assert real.write(f"key {number}") and real.back_up("dc1-n1", f"backup_{number}0")
        run_job("ship_backups")
        run_job("report_readiness", dsm_fail_when="not_ready")
    for job in ("verify_backups", "prune_backups", "clean_sources"):
        run_job(job)

    assert count_events_and_files(real) == count_events_and_files(generated)
