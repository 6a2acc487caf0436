# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The alert rules of ``examples/metrics``: promtool accepts them, and each fires for its cause and for no other."""

from __future__ import annotations

import re
import subprocess
from pathlib import Path
from typing import NamedTuple

import pytest
import yaml

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api import health, watch_rules
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store import metrics as store_metrics
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment import metrics

RULES = Path(__file__).resolve().parents[2] / "examples" / "metrics" / "alerts.yml"
HOUR = 3600
DAY = 24 * HOUR


class Ago(NamedTuple):
    """A timestamp that is always so many seconds old."""

    seconds: int


#: name without kmsops_dsm_ -> value; None if the metric is absent
HEALTHY: dict[str, int | Ago | None] = {
    "readiness_level": 0,
    "readiness_backup_taken_timestamp_seconds": Ago(HOUR),
    "readiness_data_loss_target_seconds": 2 * HOUR,
    "readiness_written_timestamp_seconds": Ago(3 * HOUR),
    "store_last_success_timestamp_seconds": Ago(2 * HOUR),
    "store_last_success_taken_timestamp_seconds": Ago(3 * HOUR),
    "store_verified_copies": 1,
    "store_failed_copies": 0,
    "store_suspect_copies": 0,
    "store_missing_bytes": 0,
    "store_missing_inodes": 0,
    "store_written_timestamp_seconds": Ago(2 * DAY),
    "quorum_observed_timestamp_seconds": Ago(600),
    "quorum_undelivered_events": 0,
    **{f'quorum_state{{state="{state}"}}': int(state == "full") for state in health.STATES},
}


class Case(NamedTuple):
    """One metric that differs from a healthy site, the alert for it, and after how many minutes that fires."""

    metric: str
    value: int | Ago | None
    alert: str
    minutes: int


CASES = [
    Case("readiness_level", 2, "DsmNotRecoverable", 0),
    Case("readiness_level", 1, "DsmRecoveryAtRisk", 24 * 60),
    Case("readiness_backup_taken_timestamp_seconds", Ago(2 * HOUR + 1), "DsmDataLossAboveTarget", 15),
    Case("readiness_written_timestamp_seconds", Ago(3 * HOUR + 1), "DsmReadinessUnknown", 15),
    Case("readiness_written_timestamp_seconds", None, "DsmReadinessUnknown", 15),
    Case("store_last_success_timestamp_seconds", Ago(2 * HOUR + 1), "DsmNoNewBackup", 15),
    Case("store_last_success_taken_timestamp_seconds", Ago(3 * HOUR + 1), "DsmNewestBackupOld", 15),
    Case("store_verified_copies", 0, "DsmNoVerifiedBackup", 15),
    Case("store_failed_copies", 1, "DsmBackupDamaged", 0),
    Case("store_suspect_copies", 1, "DsmBackupSuspect", 0),
    Case("store_missing_bytes", 1, "DsmStoreFull", 0),
    Case("store_missing_inodes", 1, "DsmStoreFull", 0),
    Case("store_written_timestamp_seconds", Ago(2 * DAY + 1), "DsmStoreUnknown", 15),
    Case("store_written_timestamp_seconds", None, "DsmStoreUnknown", 15),
    Case('quorum_state{state="read_only"}', 1, "DsmQuorumLost", 0),
    Case('quorum_state{state="down"}', 1, "DsmQuorumLost", 0),
    Case('quorum_state{state="split_brain"}', 1, "DsmTwoClusters", 0),
    Case('quorum_state{state="degraded"}', 1, "DsmNodeDown", 15),
    Case('quorum_state{state="unknown"}', 1, "DsmQuorumUnknown", 5),
    Case("quorum_observed_timestamp_seconds", Ago(601), "DsmWatcherSilent", 5),
    Case("quorum_observed_timestamp_seconds", None, "DsmWatcherSilent", 5),
    Case("quorum_undelivered_events", 1, "DsmReportsUndelivered", 15),
]


def promtool(*arguments: str | Path) -> None:
    done = subprocess.run(["promtool", *arguments], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def rule_test(name: str, metrics: dict[str, int | Ago | None], firing: dict[int, list[str]]) -> dict[str, object]:
    """Return a test for promtool. ``firing``: minute -> all alerts that fire then."""
    minutes = max(firing) + 1
    series = []
    for metric, value in metrics.items():
        if value is not None:
            values = f"{-value.seconds}+60x{minutes}" if isinstance(value, Ago) else f"{value}+0x{minutes}"
            series.append({"series": f"kmsops_dsm_{metric}", "values": values})
    # Where no alert is ever to fire, none may be pending either.
    state = "firing" if any(firing.values()) else "firing|pending"
    expression = f'count by (alertname) (ALERTS{{alertstate=~"{state}"}})'
    checks = []
    for minute, alerts in firing.items():
        samples = [{"labels": f'{{alertname="{alert}"}}', "value": 1} for alert in alerts]
        checks.append({"expr": expression, "eval_time": f"{minute}m", "exp_samples": samples})
    return {"name": name, "interval": "1m", "input_series": series, "promql_expr_test": checks}


@pytest.mark.system
def test_promtool_accepts_the_rules() -> None:
    promtool("check", "rules", "--lint-fatal", RULES)


@pytest.mark.system
def test_each_alert_fires_for_its_cause_alone_and_none_on_a_healthy_site(tmp_path: Path) -> None:
    tests = [rule_test("healthy", HEALTHY, {0: [], 20: []})]
    for case in CASES:
        firing = {case.minutes: [case.alert]}
        if case.minutes:
            firing[case.minutes - 1] = []
        tests.append(rule_test(str(case), {**HEALTHY, case.metric: case.value}, firing))
    (tmp_path / "tests.yml").write_text(yaml.safe_dump({"rule_files": [str(RULES)], "tests": tests}))
    promtool("test", "rules", tmp_path / "tests.yml")


@pytest.mark.parametrize("case", [case for case in CASES if case.value is None], ids=lambda case: case.alert)
@pytest.mark.parametrize("other", ["0+3600x200", "0+3600x2 stale"], ids=["the other goes on", "both are silent"])
@pytest.mark.system
def test_each_host_that_goes_silent_has_its_alert(case: Case, other: str, tmp_path: Path) -> None:
    reports = {"first": other, "second": "0+3600x2 stale"}
    series = [
        {"series": f'kmsops_dsm_{case.metric}{{cluster="same",instance="{host}"}}', "values": values}
        for host, values in reports.items()
    ]
    silent = [{"labels": f'{{instance="{host}"}}', "value": 1} for host in reports if "stale" in reports[host]]
    firing = f'count by (instance) (ALERTS{{alertname="{case.alert}",alertstate="firing"}})'
    checks = [
        {"expr": firing, "eval_time": time, "exp_samples": samples}
        for time, samples in (("2h", []), ("4h", silent), ("7d", silent))
    ]
    test = {"interval": "1h", "input_series": series, "promql_expr_test": checks}
    tests = {"rule_files": [str(RULES)], "evaluation_interval": "1h", "tests": [test]}
    (tmp_path / "tests.yml").write_text(yaml.safe_dump(tests))
    promtool("test", "rules", tmp_path / "tests.yml")


def test_every_alert_has_a_case() -> None:
    assert set(re.findall(r"- alert: (\w+)", RULES.read_text("utf-8"))) == {case.alert for case in CASES}


@pytest.mark.parametrize("file", ["alerts.yml", "dashboard.json"])
def test_every_metric_that_is_named_is_one_that_is_written(file: str) -> None:
    of_the_watcher = watch_rules.format_watch_metrics(
        watch_rules.WatchMemory(), watch_rules.WatchObservation("full", "", {}), 0, health.STATES
    )
    written = {
        *re.findall(r"# TYPE (\w+)", of_the_watcher),
        *(metrics.PREFIX + name for name in metrics.HELP),
        *(store_metrics.PREFIX + name for name in store_metrics._HELP),
    }
    named = set(re.findall(r"kmsops_\w+", RULES.with_name(file).read_text("utf-8")))
    assert len(named) > 3 and named <= written
