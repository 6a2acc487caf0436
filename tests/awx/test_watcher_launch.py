# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""With the manual's settings, the watcher tests its AWX token, and only a loss of quorum launches the workflow."""

from __future__ import annotations

import re
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import awx_api
import pytest
import yaml
from dsm_api import Site
from watcher import ROOT, Watcher

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api import watch
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.survey import host_facts

MANUAL = (ROOT / "docs/options/quorum.md").read_text("utf-8")
QUESTIONS = [{"variable": name, "required": True} for name in ("dsm_accepted_by", "dsm_disaster_at")]
#: Seconds after which a heartbeat is due, which is at every run
AT_ONCE = 1e-6


@pytest.fixture
def awx() -> Iterator[awx_api.Awx]:
    made = awx_api.Awx(set())
    made.save(
        "workflow_job_templates", {"name": "DSM fail over", "survey_enabled": True, "survey": {"spec": QUESTIONS}}
    )
    yield made
    made.close()


@pytest.fixture
def api(tmp_path: Path) -> Iterator[Site]:
    site = Site(tmp_path).open()
    yield site
    site.close()


@pytest.fixture
def argv(awx: awx_api.Awx, tmp_path: Path) -> list[str]:
    """The manual's command, with the addresses and files of this test."""
    (documented,) = re.findall(r"`(\[python3, .*awx-launch.*\])`", MANUAL)
    (tmp_path / "token").write_text(awx.token)
    own = {
        "python3": sys.executable,
        "/usr/local/lib/awx-launch": str(ROOT / "awx/launch"),
        "https://awx.example.com": awx.url,
        "/etc/kmsops/awx-token": str(tmp_path / "token"),
    }
    assert own.keys() <= set(yaml.safe_load(documented))
    return [own.get(word, word) for word in yaml.safe_load(documented)]


@pytest.fixture
def run(api: Site, argv: list[str], tmp_path: Path) -> Watcher:
    (kinds,) = re.findall(r"`dsm_watch_notify_on: (\[.*?\])`", MANUAL)
    return Watcher(api, tmp_path, notify_argv=argv, notify_on=yaml.safe_load(kinds), heartbeat=AT_ONCE)


def count_undelivered(run: Watcher) -> int:
    """Return the number that the readiness check receives."""
    return host_facts._count_undelivered_reports(str(run.directory / "config.json"))


def test_an_expired_token_is_noticed_while_the_cluster_has_its_quorum(
    awx: awx_api.Awx, api: Site, run: Watcher
) -> None:
    assert (run().returncode, run().returncode, count_undelivered(run)) == (0, 0, 0)
    awx.token = "a-new-token"
    failed = run()
    assert failed.returncode == 1 and "AWX refused the token (HTTP 401)" in failed.stderr
    assert count_undelivered(run) == 1

    (run.directory / "token").write_text(awx.token)
    assert (run().returncode, count_undelivered(run), awx.written) == (0, 0, [])
    api.store.quorum = api.store.all = False
    assert [run().returncode for _minute in range(3)] == [0, 0, 0]
    assert len(awx.objects["jobs"]) == 1


def test_an_old_copy_launches_nothing_and_fails_the_first_run(
    awx: awx_api.Awx, argv: list[str], run: Watcher, tmp_path: Path
) -> None:
    """Releases up to 0.8.0 lack the option, and launch for every kind of report."""
    text, count = re.subn(
        r'    parser.add_argument\(\s+"--watcher",.*?\n    \)\n', "", Path(argv[1]).read_text(), flags=re.S
    )
    assert count == 1
    (tmp_path / "old-launch").write_text(text.replace("options.watcher", "False"))
    failed = run(notify_argv=[argv[0], str(tmp_path / "old-launch"), *argv[2:]])
    assert failed.returncode == 1 and "unrecognized arguments: --watcher" in failed.stderr
    assert awx.written == []


@pytest.mark.parametrize(
    ("report", "error"),
    [({"kind": "changed", "change": ""}, ""), ({"kind": "changed", "change": "regained"}, ""), ({}, "has no report")],
)
def test_no_other_report_launches(awx: awx_api.Awx, argv: list[str], report: dict[str, str], error: str) -> None:
    said = watch.run_notify_command(report, argv)
    assert error in said and bool(said) is bool(error)
    assert awx.written == []


def test_a_user_who_may_only_read_the_workflow_fails_the_test(
    awx: awx_api.Awx, argv: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    shown = awx.shown

    def show_to_an_auditor(*arguments: Any) -> dict[str, Any]:
        return {**shown(*arguments), "summary_fields": {"user_capabilities": {"start": False}}}

    monkeypatch.setattr(awx, "shown", show_to_an_auditor)
    assert "may not launch" in watch.run_notify_command({"kind": "test", "change": ""}, argv)
