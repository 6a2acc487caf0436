# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``report_readiness`` sends a heartbeat to a real HTTP server. The site's inventory sets ``become`` for all hosts."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator
from typing import Any

import pytest
from guide_site import GuideSite
from heartbeat_monitor import PATH, TOKEN, Monitor, find_leaks, run_monitor
from playbook_site import Played


@pytest.fixture
def monitor(prepared: GuideSite) -> Iterator[Monitor]:
    with run_monitor() as running:
        # ansible-vault keeps the line break after a pasted value.
        prepared.vault["vault_dsm_heartbeat_url"] = f"{running.url}\n"
        prepared.variables["dsm_heartbeat_url"] = "{{ vault_dsm_heartbeat_url }}"
        prepared.variables["dsm_report_directory"] = str(prepared.top / "reports")
        # The site has not been rehearsed, so it is at risk.
        prepared.variables["dsm_fail_when"] = "not_ready"
        yield running


def report(site: GuideSite, *options: str, **variables: Any) -> Played:
    """Run the playbook, and search everything that it has printed or written for the URL."""
    played = site.play("report_readiness", "-vvv", *options, **variables)
    assert TOKEN not in played.output
    # The simulator records the arguments of each module in the file "calls".
    assert find_leaks(site.top, "calls") == []
    return played


def set_environment(site: GuideSite, **variables: str) -> None:
    usual = site.environment()
    site.environment = lambda: {**usual, **variables}


def test_a_successful_run_sends_one_heartbeat(prepared: GuideSite, monitor: Monitor) -> None:
    set_environment(prepared, ANSIBLE_LOG_PATH=str(prepared.top / "ansible.log"))
    # The simulator lets requests reach only the monitor's port.
    set_environment(prepared, http_proxy=f"http://ada:{TOKEN}@proxy.example.test", no_proxy="a.test,127.0.0.1")
    monitor.status = 202
    played = report(prepared)
    assert played.code == 0, played.output
    assert monitor.requests == [PATH]
    assert played.ran("uri") == [("uri", "localhost")]
    assert "heartbeat" not in played.summary


@pytest.mark.parametrize("case", ["check mode", "kit", "fails at risk", "not ready"])
def test_no_heartbeat_hides_a_problem(prepared: GuideSite, monitor: Monitor, case: str) -> None:
    if case == "kit":
        set_environment(prepared, DSM_KIT=str(prepared.top))
    if case == "not ready":
        prepared.hostvars["dr1"] = {"dsm_serial": "SN-other"}
    options = ["--check"] if case == "check mode" else []
    prepared.variables["dsm_fail_when"] = None if case == "fails at risk" else "never"
    played = report(prepared, *options)
    assert (played.code != 0) == (case == "fails at risk"), played.output
    assert monitor.requests == []


def test_a_run_that_has_failed_on_another_host_sends_nothing(prepared: GuideSite, monitor: Monitor) -> None:
    (prepared.top / "site.yml").write_text(
        "- {hosts: all, gather_facts: false, tasks: [{fail: {}, when: inventory_hostname == 'landing'}]}\n"
        "- import_playbook: kmsops.fortanix_dsm.report_readiness\n"
    )
    played = prepared.play("site.yml")
    assert played.code != 0
    assert "AT RISK" in played.output
    assert monitor.requests == []


@pytest.mark.slow(reason="it guards no data, and CI has a heartbeat that is sent and those that are withheld")
@pytest.mark.parametrize(
    ("status", "body", "cause"), [(302, PATH, "HTTP status 302"), (200, "OK (not found)", "does not know this check")]
)
def test_a_rejection_fails_the_run(prepared: GuideSite, monitor: Monitor, status: int, body: str, cause: str) -> None:
    monitor.status, monitor.body = status, body
    # The monitor is its own proxy.
    set_environment(prepared, http_proxy=f"http://ada:{TOKEN}@127.0.0.1:{monitor.server_port}", no_proxy="")
    played = report(prepared, dsm_fail_when="never")
    assert played.code != 0 and "HEARTBEAT_FAILED" in played.codes, played.output
    assert cause in played.summary
    assert "AT RISK" in played.summary
    assert (monitor.requests, monitor.proxy_logins) == ([monitor.url], [f"ada:{TOKEN}"])


def test_an_untrusted_certificate_gets_no_request(prepared: GuideSite, monitor: Monitor) -> None:
    pem = prepared.top / "monitor.pem"
    request = "openssl req -x509 -newkey ed25519 -nodes -subj /CN=127.0.0.1 -keyout - -out -"
    pem.write_bytes(subprocess.run(request.split(), capture_output=True, check=True).stdout)
    with run_monitor(pem) as untrusted:
        prepared.vault["vault_dsm_heartbeat_url"] = untrusted.url
        played = report(prepared)
    assert played.code != 0, played.output
    assert "certificate verify failed" in played.summary
    assert untrusted.requests == []


@pytest.mark.slow(reason="it guards no data, and CI has a heartbeat that is sent and those that are withheld")
@pytest.mark.parametrize(
    ("value", "code"),
    [("monitor/{{ vault_dsm_heartbeat_url }}", "VARIABLE_TYPE"), ("{{ vault_mistyped }}", "VARIABLE_UNREADABLE")],
)
def test_an_unusable_url_fails_the_run(prepared: GuideSite, monitor: Monitor, value: str, code: str) -> None:
    prepared.variables["dsm_heartbeat_url"] = value
    played = report(prepared)
    assert played.code != 0, played.output
    assert f"{code}: dsm_heartbeat_url" in played.summary
    assert played.ran("uri") == []
