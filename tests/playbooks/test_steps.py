# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stdout callback ``steps``, how it comes into use, and other callbacks beside it."""

from __future__ import annotations

import json
import re
import subprocess
import sys
from pathlib import Path

import pytest
from guide_site import SIMULATION
from playbook_site import ROOT, Site

LINE = "stdout_callback = kmsops.fortanix_dsm.steps"
OPEN = {"dsm_confirm": "dr1", "dsm_open_service": True, "dsm_accepted_by": "Ada"}
RED = re.compile(r"\x1b\[[01];31m")
SECRET = "pl4nted-token"
JSON = """
from ansible.plugins.callback import CallbackBase
class CallbackModule(CallbackBase):
    CALLBACK_VERSION, CALLBACK_TYPE, CALLBACK_NAME = 2.0, "stdout", "document"
    def v2_playbook_on_stats(self, stats):
        self._display.display('{"ended": true}')
"""
TASK_FILE = """
- ansible.builtin.debug: {msg: "Call the network team."}
- ansible.builtin.debug: {var: dsm_step.settings.pool}
- ansible.builtin.debug: {msg: "Pool {{ item }} is next."}
  loop: [east, west]
- ansible.builtin.debug: {msg: "{{ dsm_step.settings.token }}"}
  no_log: true
- kmsops.fortanix_dsm.show: {note: "{{ dsm_step.settings.token }}"}
  no_log: true
- name: Switch the second balancer
  ansible.builtin.fail: {msg: It is busy.}
  ignore_errors: true
- block:
    - name: Log in
      ansible.builtin.fail: {msg: "{{ dsm_step.settings.token }}"}
      no_log: true
  rescue:
    - name: Ask the balancer
      ansible.builtin.assert: {that: dsm_step.settings.pool == 'other', fail_msg: It has no such pool.}
"""


def add_callback(site: Site, name: str, source: str) -> None:
    (site.top / "callbacks").mkdir()
    (site.top / "callbacks" / f"{name}.py").write_text(source)


@pytest.fixture
def steps(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let all sites show their steps, in colour. It has to follow the fixture of the site."""
    usual = Site.environment
    more = {
        "ANSIBLE_CONFIG": str(ROOT / "roles/discover/files/ansible.cfg"),
        "ANSIBLE_FORCE_COLOR": "1",
        "ANSIBLE_NOCOLOR": "0",
    }
    monkeypatch.setattr(
        Site, "environment", lambda site: {**usual(site), **more, "ANSIBLE_CALLBACK_PLUGINS": f"{site.top}/callbacks"}
    )


def plain(output: str) -> str:
    return re.sub(r"\x1b\[[\d;]*m", "", output)


@pytest.mark.core
def test_a_good_failover_says_each_thing_once_in_40_lines_without_red(prepared: Site, steps: None) -> None:
    prepared.lose_production()
    played = prepared.play("fail_over", **OPEN, awx_user_name="Bob", dsm_report_directory=str(prepared.top / "reports"))
    output = plain(played.output)
    assert played.code == 0 and len(output.splitlines()) <= 40, output
    assert "\x1b[" in played.output and not RED.search(played.output)
    assert "\nStep 1 of 9: copy the backup to dr1 ... " in output
    assert re.findall(r"(?m)^Step (\d) of 9: .+ \.\.\. \d+ (?:s|min)", output) == list("123456789")
    for words in ("redirect clients to dr1", "All writes after backup", "cannot read the delivery host"):
        assert output.count(words) == 1, output
    assert output.index("cannot read the delivery host") < output.index("Step 1 ")
    # The path of the report is too long here to share a line with its label.
    assert len([line for line in played.summary_lines if line != "Report:"]) <= 11, played.summary
    labels = re.findall(r"(?m)^([A-Z][a-z ]+):", output.partition("SUMMARY")[2])
    assert labels == ["Result", "Clients", "Data loss", "Backups", "Warning", "Warning", "Report", "Next"]
    assert output.count("SUMMARY") == 1
    assert "Keep dc1-n1, dc2-n1, dc3-n1 powered off" in output.partition("SUMMARY")[2]
    status = prepared.play("cluster_status").summary
    assert "approved by Ada" in status
    assert "The failover to dr1 was started by Bob at " in status
    (page,) = (prepared.top / "reports").glob("recovery-*.html")
    assert re.search(r"(?s)Started by</dt><dd>\s*Bob, <time.*Approved by</dt><dd>\s*Ada, <time", page.read_text())


def test_a_shipment_has_10_lines_at_most(prepared: Site, steps: None) -> None:
    prepared.deliver_scheduled("new")
    played = prepared.play("ship_backups")
    assert played.code == 0 and len(played.output.splitlines()) <= 10, played.output
    assert "00000002-" in played.summary


def test_a_task_file_is_heard_and_its_failure_is_told_in_full(recovered: Site, steps: None) -> None:
    (recovered.top / "redirect.yml").write_text(TASK_FILE)
    step = {"tasks": "redirect.yml", "settings": {"pool": "dsm", "token": SECRET}}
    recovered.variables["dsm_open_service_steps"] = [step]
    played = recovered.play("fail_over", **OPEN)
    output = plain(played.output)
    assert played.code != 0 and RED.search(played.output), output
    said = "Call the network team.\ndsm_step.settings.pool: dsm\nPool east is next.\nPool west is next.\n"
    assert re.search(rf"dr1 \.\.\.\n{said}Step \d+ of \d+: .* stopped after ", output), output
    assert "Failed on localhost: Log in\n  no_log hides" in output
    assert "Failed on localhost: Ask the balancer\n  assertion: dsm_step.settings.pool == 'other'\n" in output
    assert "It has no such pool." in played.summary
    assert "'Switch the second balancer' failed, but its task file ignores the error: It is busy." in played.summary
    assert SECRET not in output and "None" not in output


@pytest.mark.slow(reason="it guards no data: it checks what a run reports")
def test_a_run_that_waits_for_people_names_no_failed_task(recovered: Site, steps: None) -> None:
    recovered.variables["dsm_open_service_steps"] = [{"tasks": "by_hand"}]
    for _run in ("asks", "checks"):
        played = recovered.play("fail_over", **OPEN)
        assert "REDIRECT_BY_HAND" in played.summary, played.output
        assert played.code == 2
        assert "Restored. Waiting for you to redirect clients" in played.summary
        assert "fail" not in plain(played.output).lower().replace("fail_over", "").replace("failover", "")
        assert re.search(r"\.\.\. waits for you\n", plain(played.output)) and not RED.search(played.output)


@pytest.mark.slow(reason="plays a rehearsal and its clean-up")
def test_a_failed_step_says_why_before_the_clean_up(prepared: Site, steps: None) -> None:
    prepared.fail("cluster_create", "dr1", "BUSY")
    output = plain(prepared.play("rehearse", dsm_rehearsal_host="dr1").output)
    assert re.search(r"(?s)create a cluster .* stopped after .*\nFailed on dr1: .*\nStep: .*\nSUMMARY", output), output


def test_differences_name_their_host(site: Site, steps: None) -> None:
    site.variables["dsm_backup"] = {**site.setting("dsm_backup"), "cron_schedule": "20 * * * *"}
    output = plain(site.play("configure_backup", "--check", "--diff").output)
    assert re.search(r'(?s)On dc2-n1: [^\n]+\n--- before.*\n\+ +"cron_schedule": "20 ', output), output
    assert "The backup settings would be applied." in output
    assert "Would change on dc1-n1" in output and "TASK [" not in output


def test_the_output_is_as_usual_with_v(site: Site, steps: None) -> None:
    output = plain(site.play("simulate_quorum", "-v").output)
    tasks, _banner, summary = output.partition("\nSUMMARY ")
    assert "TASK [" in tasks and "PLAY RECAP" in tasks and "SUMMARY" not in summary
    result = summary.splitlines()[1].removeprefix("Result:").strip()
    assert tasks.splitlines().count(result) == 1


def test_the_output_of_other_playbooks_is_as_usual_without_escape_sequences_of_files(site: Site, steps: None) -> None:
    tasks = [{"kmsops.fortanix_dsm.show": {"result": "Shown."}}, {"ansible.builtin.debug": {"msg": "Debugged."}}]
    (site.top / "motd").write_text("\x1b[2Jwelcome\n")
    copy = {"content": "hello", "dest": str(site.top / "motd")}
    tasks.append({"ansible.builtin.copy": copy, "diff": True, "vars": {"ansible_become": False}})
    (site.top / "own.yml").write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
    output = plain(site.play("own.yml").output)
    assert output.count("\nShown.\n") == 1 and '"msg": "Debugged."' in output and "PLAY RECAP" in output
    assert "\n-\\x1b[2Jwelcome\n" in output and "\x1b" not in output, output


def test_json_stays_json_and_people_read_standard_error(site: Site) -> None:
    add_callback(site, "document", JSON)
    (site.top / "ansible.cfg").write_text("[defaults]\ncallback_plugins = callbacks\nstdout_callback = document\n")
    site.prepare()
    program = Path(__file__).parents[2] / "simulator" / "site_playbook.py"
    argv = [sys.executable, str(program), "-i", site.inventory, "kmsops.fortanix_dsm.simulate_quorum"]
    done = subprocess.run(
        argv, cwd=site.top, env=site.environment(), input="", capture_output=True, text=True, check=False
    )
    assert json.loads(done.stdout) == {"ended": True}
    assert "\nSUMMARY " in done.stderr


def test_discover_sets_it_up_for_the_next_command(undiscovered: Site) -> None:
    undiscovered.inventory = "dc1-n1,"
    assert "Wrote ansible.cfg" in undiscovered.play("discover", **SIMULATION).summary
    assert "\nforks = 10\n" in (undiscovered.top / "ansible.cfg").read_text()
    undiscovered.inventory = "inventory"
    played = undiscovered.play("simulate_quorum", **SIMULATION)
    assert played.summary and "TASK [" not in played.output


@pytest.mark.slow(reason="it guards no data: it checks what a run reports")
@pytest.mark.parametrize("obstacle", ["another file", "everybody can write"])
def test_discover_prints_the_line_if_a_file_would_do_harm(undiscovered: Site, obstacle: str) -> None:
    if obstacle == "another file":
        (undiscovered.top / ".ansible.cfg").write_text("[defaults]\n")
    else:
        undiscovered.top.chmod(0o777)
    undiscovered.inventory = "dc1-n1,"
    played = undiscovered.play("discover", **SIMULATION)
    assert LINE in map(str.strip, played.summary_lines), played.output
    assert not (undiscovered.top / "ansible.cfg").exists()
