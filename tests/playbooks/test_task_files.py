# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Task files that isolate a node and redirect clients. ``tests/integration/redirection`` tries the ready ones."""

from __future__ import annotations

import json
from typing import Any

import pytest
from playbook_site import SERVICE, Site

OPEN = {"dsm_confirm": "dr1", "dsm_open_service": True, "dsm_accepted_by": "Operator"}
SECRET = "pl4nted-token-of-the-balancer"
#: ``sh`` does nothing on the simulated site, which notes its arguments.
REDIRECT = """
- name: Tell the test what the file has got
  ansible.builtin.command: {argv: [sh, "got {{ dsm_step | combine({'settings': dsm_step.settings.pool}) | to_json }}"]}
- name: Log in at the balancer
  ansible.builtin.fail: {msg: "{{ dsm_step.settings.token }} has expired"}
  when: dsm_step.settings.expired | default(false)
- ansible.builtin.import_tasks: nested.yml
"""
LEAD = """
- name: Lead clients there
  ansible.builtin.command: {argv: [lead, "{{ dsm_step.nodes[0].address }}"]}
"""
ISOLATE = """
- name: Change the firewall
  ansible.builtin.command:
    argv: ["{{ {'present': 'isolate', 'absent': 'unisolate'}[dsm_step.state] }}", "{{ dsm_step.nodes[0].host }}"]
"""


def redirect_by_tasks(site: Site, **settings: Any) -> None:
    (site.top / "redirect.yml").write_text(REDIRECT)
    (site.top / "nested.yml").write_text("- ansible.builtin.include_tasks: lead.yml\n")
    (site.top / "lead.yml").write_text(LEAD)
    step = {"tasks": "redirect.yml", "settings": {"pool": "dsm", "token": SECRET, **settings}}
    site.variables["dsm_open_service_steps"] = [step]


def got(played: Any) -> list[dict[str, Any]]:
    words = [call.args["argv"][-1] for call in played.calls if call.module == "sh"]
    return [json.loads(word.removeprefix("got ")) for word in words if word.startswith("got ")]


def names(nodes: list[dict[str, str]]) -> list[str]:
    return [node["name"] for node in nodes]


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_file_gets_the_nodes_runs_on_the_controller_and_adds_later_members(recovered: Site) -> None:
    redirect_by_tasks(recovered)
    played = recovered.play("fail_over", dsm_open_service_host="dc1-n1", **OPEN)
    assert played.code == 0, played.output
    assert played.ran("lead") == [("lead", "localhost")]
    (step,) = got(played)
    hosts = recovered.world.hosts
    assert (step["service_name"], step["settings"], step["trial"]) == (SERVICE, "dsm", False)
    assert step["nodes"] == [{"name": "dr1", "host": "dr1", "address": hosts["dr1"].address}]
    assert step["leaving"] == [
        {"name": name, "host": name, "address": hosts[name].address} for name in ("dc1-n1", "dc2-n1", "dc3-n1")
    ]

    grown = recovered.play("expand_cluster")
    assert grown.code == 0, grown.output
    assert [names(step["nodes"]) for step in got(grown)] == [["dr1", "spare1"], ["dr1", "spare1", "spare2"]]
    assert SECRET not in played.output + grown.output


def test_a_rehearsal_tries_the_file_and_readiness_says_when_it_worked(prepared: Site) -> None:
    (prepared.top / "isolate.yml").write_text(ISOLATE)
    prepared.variables["dsm_isolation"] = "isolate.yml"
    redirect_by_tasks(prepared)
    played = prepared.play("rehearse", dsm_rehearsal_host="dr1")
    assert played.code == 0, played.output
    assert played.ran("isolate", "unisolate", "node_firewall") == [("isolate", "localhost"), ("unisolate", "localhost")]
    assert prepared.world.service == prepared.production
    assert [call.check for call in played.calls if call.module == "lead"] == [True]
    assert "redirection was tested successfully" in played.field("Note")
    assert "Not tested: that redirect.yml can make its changes" in played.field("Note")

    redirect_by_tasks(prepared, expired=True)
    failed = prepared.play("rehearse", dsm_rehearsal_host="dr1")
    assert failed.code != 0 and not prepared.world.hosts["dr1"].isolated
    assert "REDIRECT_FAILED" in failed.summary
    assert "'Log in at the balancer' reported: ******** has expired" in failed.field("Error")

    readiness = " ".join(prepared.play("report_readiness").output.split())
    assert "redirection failed a test on" in readiness
    assert "It last worked on" in readiness
    assert "has expired" not in readiness

    prepared.variables["dsm_open_service_steps"] = [
        {"tasks": "haproxy", "settings": {"hosts": ["lb"], "backend": "dsm"}}
    ]
    assert "Not tested: client redirection" in prepared.play("report_readiness").summary


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_people_are_told_what_to_change_and_the_repeated_run_goes_on(recovered: Site) -> None:
    recovered.variables["dsm_open_service_steps"] = [{"tasks": "by_hand", "settings": {"note": "Quote DR-1"}}]
    asked = recovered.play("fail_over", **OPEN)
    assert asked.code != 0, asked.output
    assert "REDIRECT_BY_HAND" in asked.field("Result")
    steps, hosts = asked.field("Next"), recovered.world.hosts
    assert SERVICE in steps
    assert f"Add: {hosts['dr1'].address} (dr1) Remove: {hosts['dc1-n1'].address} (dc1-n1)" in steps
    assert "Quote DR-1." in steps
    assert not recovered.world.hosts["dr1"].isolated

    too_early = recovered.play("fail_over", **OPEN).summary
    assert "REDIRECT_BY_HAND" in too_early and "Quote DR-1." in too_early

    recovered.world.service = recovered.cluster_on("dr1")
    # Clients have come, so a request in other words holds nothing up.
    recovered.variables["dsm_open_service_steps"] = [{"tasks": "by_hand"}]
    repeated = recovered.play("fail_over", **OPEN)
    assert repeated.code == 0, repeated.output
    assert repeated.ran("backup_config")
    assert not recovered.file("dr1", "/var/lib/kmsops/asked-to-redirect").exists()


def test_a_missing_collection_refuses_the_run_before_the_isolation_is_lifted(recovered: Site) -> None:
    (recovered.top / "redirect.yml").write_text("- block:\n  - example.balancer.pool: {name: dsm}\n")
    played = recovered.play("fail_over", dsm_open_service_steps=[{"tasks": "redirect.yml"}], **OPEN)
    assert "ansible-galaxy collection install example.balancer" in played.summary
    assert played.code != 0 and recovered.world.hosts["dr1"].isolated and not recovered.events("accepted")


def test_a_failed_step_is_repeated_although_an_earlier_one_has_moved_the_service_name(recovered: Site) -> None:
    redirect_by_tasks(recovered, expired=True)
    command = {"name": "switch DNS", "argv": ["lead", "dr1"]}
    recovered.variables["dsm_open_service_steps"].insert(0, command)
    summary = recovered.play("fail_over", **OPEN).summary
    assert "REDIRECT_FAILED" in summary and "Log in at the balancer" in summary and SECRET not in summary
    assert recovered.world.service == recovered.cluster_on("dr1")

    redirect_by_tasks(recovered)
    recovered.variables["dsm_open_service_steps"].insert(0, command)
    repeated = recovered.play("fail_over", **OPEN)
    assert repeated.code == 0, repeated.output
    assert len(got(repeated)) == 1


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_handler_runs_before_the_checks_and_moves_no_client_in_a_rehearsal(prepared: Site) -> None:
    role = prepared.top / "balancer"
    files = {
        "tasks": "- {ansible.builtin.debug: {msg: written}, changed_when: true, notify: Lead clients there}\n",
        "handlers": LEAD,
    }
    for folder, text in files.items():
        (role / folder).mkdir(parents=True)
        (role / folder / "main.yml").write_text(text)
    (prepared.top / "redirect.yml").write_text(f"- ansible.builtin.include_role: {{name: {role}}}\n")
    prepared.variables["dsm_open_service_steps"] = [{"tasks": "redirect.yml"}]
    rehearsed = prepared.play("rehearse", dsm_rehearsal_host="dr1")
    assert rehearsed.code == 0, rehearsed.output
    assert [call.check for call in rehearsed.calls if call.module == "lead"] == [True]

    prepared.lose_production()
    played = prepared.play("fail_over", **OPEN)
    assert played.code == 0, played.output
    assert played.ran("lead") == [("lead", "localhost")]


def test_only_what_asks_for_it_uses_sudo_on_the_controller_and_a_lost_host_ends_nothing(recovered: Site) -> None:
    tasks = {
        "plain": {},
        "asked": {"become": True},
        "lost": {"delegate_to": "dc1-n1", "ignore_unreachable": True},
        "elsewhere": {"delegate_to": "spare1"},
    }
    own = [{"ansible.builtin.command": {"argv": ["sh", f"own {name}"]}, **more} for name, more in tasks.items()]
    (recovered.top / "own.yml").write_text(json.dumps(own))
    (recovered.top / "ansible.cfg").write_text("[defaults]\nany_errors_fatal = true\n")
    recovered.variables["dsm_open_service_steps"] = [
        {"tasks": "own.yml"},
        {"name": "lead", "argv": ["lead", "dr1"], "become": True},
    ]
    recovered.hostvars["spare1"] = {"ansible_connection": "ssh"}
    recovered.world.controller_has_sudo = True
    played = recovered.play("fail_over", "--become", **OPEN)
    assert played.code == 0, played.output
    as_root = [(call.host, call.args.get("argv")) for call in played.calls if call.become]
    assert [argv for host, argv in as_root if host == "localhost"] == [["sh", "own asked"], ["lead", "dr1"]]
    assert ("spare1", ["sh", "own elsewhere"]) in as_root
