# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``rehearse`` with the spare nodes and with the team's own checks."""

from __future__ import annotations

import json
from typing import Any

import pytest
from playbook_site import ROOT, STORE, Site

HOSTS = ("dr1", "spare1", "spare2")
WIDE = {"dsm_rehearsal_host": list(HOSTS), "dsm_rehearsal_expand": True}
SECRET = "planted-application-key"
CHECK_FILE = """
- name: Decrypt a known value
  ansible.builtin.copy:
    content: "{{ dsm_step.nodes[0].address }} {{ dsm_step.settings.phrase }}"
    dest: "{{ dsm_step.settings.log }}"
    mode: '0600'
- name: Compare the plaintext
  ansible.builtin.fail:
    msg: "got {{ dsm_step.settings.phrase }}"
  when: dsm_step.settings.fails
"""


def add_check_file(site: Site, fails: bool) -> dict[str, Any]:
    path = site.top / "check.yml"
    path.write_text(CHECK_FILE, "utf-8")
    settings = {"phrase": SECRET, "log": str(site.top / "checked"), "fails": fails}
    return {"name": "payments", "tasks": str(path), "settings": settings}


def read_record(site: Site) -> dict[str, Any]:
    record: dict[str, Any] = json.loads(max(site.file("store1", STORE).glob("*/drills/*.json")).read_text("utf-8"))
    return record


def list_unclean_hosts(site: Site) -> list[str]:
    return [host for host in HOSTS if site.cluster_on(host) or site.world.hosts[host].isolated or site.kept(host)]


def test_the_spares_join_in_isolation_and_all_nodes_are_wiped(prepared: Site) -> None:
    reports = prepared.top / "reports"
    prepared.variables.update(WIDE, dsm_rehearsal_checks=[add_check_file(prepared, fails=False)])

    played = prepared.play("rehearse", "-v", dsm_report_directory=str(reports))

    assert played.code == 0, played.output
    changes = list(dict.fromkeys(played.ran("isolate", "cluster_join", "cluster_reset")))
    assert changes == [
        ("isolate", "dr1"),
        *(("isolate", "spare1"), ("cluster_join", "spare1")),
        *(("isolate", "spare2"), ("cluster_join", "spare2")),
        *(("cluster_reset", host) for host in ("spare1", "spare2", "dr1")),
    ]
    addresses = {host: prepared.world.hosts[host].address for host in HOSTS}
    for call in (call for call in played.calls if call.module == "isolate"):
        assert call.args["peers"] == sorted(set(addresses.values()) - {addresses[call.host]})
    assert list_unclean_hosts(prepared) == []
    assert prepared.events("expanded") == []
    assert (prepared.top / "checked").read_text("utf-8") == f"{addresses['dr1']} {SECRET}"
    record = read_record(prepared)
    assert record["expansion"] == {"nodes": ["spare1", "spare2"], "result": "passed"}
    assert record["checks"] == {"names": ["payments"], "result": "passed"}
    assert record["not_proved"] == ["that clients reach the recovery"]
    page = (reports / f"{record['id']}.html").read_text("utf-8")
    assert "check: payments" in page and "spare1, spare2" in page
    assert all(f"clean up: {host}" in page for host in HOSTS)
    assert SECRET not in played.output + page + json.dumps(record)


@pytest.mark.parametrize("kind", ["command", "task file"])
def test_a_failed_check_fails_the_rehearsal_and_the_node_is_wiped(
    prepared: Site, kind: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    command = {"name": "payments", "argv": ["no-such-program", "{address}", SECRET]}
    check = command if kind == "command" else add_check_file(prepared, fails=True)
    prepared.variables.update(WIDE, dsm_rehearsal_checks=[check])
    if kind == "task file":
        # Since ansible-core 2.19, Ansible's default output shows a task's error message despite no_log.
        usual = Site.environment
        config = {"ANSIBLE_CONFIG": str(ROOT / "roles/discover/files/ansible.cfg")}
        monkeypatch.setattr(Site, "environment", lambda site: {**usual(site), **config})

    played = prepared.play("rehearse", *(["-v"] if kind == "command" else []))

    assert played.code != 0 and "COMMAND_FAILED" in played.codes, played.output
    assert list_unclean_hosts(prepared) == []
    record = read_record(prepared)
    assert [record["result"], record["checks"]["result"], record["expansion"]["result"]] == [
        "failed",
        "failed",
        "not run",
    ]
    assert [line for line in played.output.splitlines() if SECRET in line] == []
    assert SECRET not in json.dumps(record)


@pytest.mark.slow(reason="the model covers the clean-up")
def test_all_nodes_are_wiped_after_a_failed_join(prepared: Site) -> None:
    prepared.variables.update(WIDE)
    prepared.fail("cluster_join", "spare2", "OUT_OF_ORDER")

    played = prepared.play("rehearse")

    assert played.code != 0 and "OUT_OF_ORDER" in played.codes, played.output
    assert list_unclean_hosts(prepared) == []
    assert read_record(prepared)["expansion"]["result"] == "failed"


@pytest.mark.slow(reason="five playbook runs; the model covers every interruption")
def test_readiness_and_a_failover_during_the_rehearsal(prepared: Site) -> None:
    prepared.variables.update(WIDE)
    before = prepared.play("report_readiness")
    prepared.kill_before("cluster_reset", "spare1")
    prepared.play("rehearse")
    assert prepared.cluster_on("spare2") == prepared.cluster_on("dr1") != ""

    during = prepared.play("report_readiness")
    assert during.summary.partition(".")[0] == before.summary.partition(".")[0], during.output
    assert "spare" not in during.summary.replace("spare nodes", ""), during.output

    prepared.lose_production()
    for playbook in ("fail_over", "expand_cluster"):
        played = prepared.play(playbook, dsm_confirm="dr1")
        assert played.code == 0, played.output
    assert prepared.cluster_on("spare1") == prepared.cluster_on("spare2") == prepared.cluster_on("dr1") != ""
