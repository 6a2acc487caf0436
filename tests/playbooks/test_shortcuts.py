# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run with the shortcuts of :mod:`site_shortcuts` shows and does the same as a plain one."""

from __future__ import annotations

import json
import re
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest
import site_shortcuts
from guide_site import GuideSite
from playbook_site import ROOT, Site
from site_shortcuts.cache import Cache

#: What differs between any two runs: times, durations and random names
VARYING = re.compile(
    r"\d{4}-?\d\d-?\d\dT[\d:.]+Z?|\d+ [A-Z][a-z]{2} \d{4},\s+\d\d:\d\d"
    r"|less than a minute|\d+ minutes?|\d+ min( \d+ s)?|(less than )?[\d.]+ s\b"
    r"|\b[0-9a-f]{8,}\b|ansible-tmp-[\d.-]+"
)
#: An action that reports the state of its process and of its task, and then changes all of it
MEDDLER = """
import multiprocessing, os
from ansible.plugins.action import ActionBase

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        state = [os.getcwd(), os.umask(0o007), os.environ.get("LEFT"), task_vars.get("left"), dict(self._task.args)]
        self._display.display(f"STATE {state}")
        self._display.display(f"FORKED {multiprocessing.parent_process() is not None}")
        os.write(1, b"STRAY")
        os.chdir("hosts")
        os.environ["LEFT"] = task_vars["left"] = self._task.args["left"] = "behind"
        return {}
"""
FILTER = """
import jinja2

class FilterModule:
    def filters(self):
        return {"own": %s}
"""


def play_own(site: Site, tasks: list[dict], **plugins: str) -> str:
    """Play tasks on the three members, with a plugin ``own`` of each of these kinds."""
    for kind, source in plugins.items():
        (site.top / f"{kind}_plugins").mkdir(exist_ok=True)
        (site.top / f"{kind}_plugins" / "own.py").write_text(source)
    (site.top / "own.yml").write_text(json.dumps([{"hosts": "dsm_nodes", "gather_facts": False, "tasks": tasks}]))
    played = site.play("own.yml")
    assert played.code == 0, played.output
    return played.output


def play_disaster(site: GuideSite) -> dict[str, object]:
    """Play a refused failover and one that serves clients. Return all that they have shown, done and left."""

    def level(text: str) -> str:
        return VARYING.sub("*", text.replace(str(site.top), "TOP"))

    site.rewind_clock()
    runs = [site.play("fail_over", "--forks=1")]
    site.lose_production()
    runs.append(site.play("fail_over", "--forks=1", dsm_confirm="dr1", dsm_open_service=True, dsm_accepted_by="Ada"))
    assert [run.code for run in runs] == [2, 0], runs[-1].output
    (log,) = site.file("store1", "/srv").rglob("ledger.jsonl")
    serving = site.world.clusters[site.served_by()]
    return {
        "output": [level(line) for run in runs for line in run.output.partition("\nSUMMARY ")[0].splitlines()],
        # Where their lines are wrapped depends on the times in them.
        "summaries": [level(run.summary) for run in runs],
        "calls": [(call.module, call.host, sorted(call.args), call.check) for run in runs for call in run.calls],
        "files": sorted(level(f"{path} {path.stat().st_mode:o}") for path in (site.top / "hosts").rglob("*")),
        "events": level(log.read_text()).splitlines(),
        # Endpoints are probed by several threads, so the firewall counts them in any order.
        "hosts": [level(repr(replace(host, blocked=sorted(host.blocked)))) for host in site.world.hosts.values()],
        "cluster": (list(serving.nodes), list(serving.keys), serving.sealed_for, serving.backup),
    }


@pytest.mark.slow(reason="checks the simulator by running a failover twice")
def test_both_ways_give_the_same_output_and_the_same_site(prepared: GuideSite, tmp_path_factory, monkeypatch) -> None:
    results = []
    for switch in "01":
        monkeypatch.setenv(site_shortcuts.SWITCH, switch)
        results.append(play_disaster(prepared.copy(tmp_path_factory.mktemp("way"))))
    short, plain = results
    for aspect, expected in plain.items():
        assert short[aspect] == expected, aspect


@pytest.mark.core
def test_a_task_needs_no_fork_and_leaves_nothing_to_the_next(site: Site, monkeypatch) -> None:
    monkeypatch.delenv(site_shortcuts.SWITCH, raising=False)
    output = play_own(site, [{"own": {}}] * 2, action=MEDDLER)
    assert output.count("FORKED False") == 6, output
    assert len(set(re.findall("STATE .*", output))) == 1 and "STRAY" not in output, output


def test_a_block_is_evaluated_for_each_host(site: Site) -> None:
    """Its name is undefined for all hosts but the first."""
    name = "{{ {'dc1-n1': 'known'}[inventory_hostname] }}"
    output = play_own(site, [{"name": name, "block": [{"debug": {}}], "ignore_errors": True}])
    assert sorted(re.findall(r"fatal: \[(.+?)\]", output)) == ["dc2-n1", "dc3-n1"], output


@pytest.mark.plain
def test_a_plain_test_has_a_worker_for_each_task(site: Site) -> None:
    assert play_own(site, [{"own": {}}], action=MEDDLER).count("FORKED True") == 3


def test_a_pause_gets_its_answer(site: Site) -> None:
    assert "Pausing for 1 seconds" in play_own(site, [{"pause": {"seconds": 1}}])


def test_a_template_follows_a_change_of_its_filter(site: Site) -> None:
    tasks = [{"debug": {"msg": "{{ inventory_hostname | own }}"}}]
    assert "DC1-N1" in play_own(site, tasks, filter=FILTER % "lambda text: text.upper()")
    assert "Dc1-N1" in play_own(site, tasks, filter=FILTER % "jinja2.pass_context(lambda _, text: text.title())")


@pytest.mark.core
def test_they_are_for_the_locked_release_alone(monkeypatch) -> None:
    for lock in ("dev.txt", "demo.txt"):
        locked = re.findall(r"(?m)^ansible-core==(\S+)", (ROOT / "requirements" / lock).read_text())
        assert locked == [site_shortcuts.RELEASE], "check the shortcuts against this release, then name it there"
    monkeypatch.delenv(site_shortcuts.SWITCH, raising=False)
    monkeypatch.setattr(site_shortcuts, "__version__", "2.19.99")
    assert not site_shortcuts.are_allowed()


def test_a_value_is_made_once_and_again_if_its_file_is_cut_off(tmp_path: Path) -> None:
    assert [Cache(tmp_path).fetch("key", value.upper) for value in ("first", "second")] == ["FIRST", "FIRST"]
    (file,) = tmp_path.iterdir()
    file.write_bytes(file.read_bytes()[:-1])
    assert Cache(tmp_path).fetch("key", "third".upper) == "THIRD"


def test_a_run_needs_no_place_for_the_cache(tmp_path: Path) -> None:
    (tmp_path / "file").touch()
    assert Cache(tmp_path / "file" / "cache").fetch("key", "value".upper) == "VALUE"


def test_ctrl_c_lets_the_task_end_and_then_stops_the_run(site) -> None:
    """Half a task would leave a node with the record of a restore, and without its data."""
    if not site_shortcuts.are_allowed():
        pytest.skip("tasks run in workers")
    (site.top / "own.yml").write_text("""
- hosts: localhost
  gather_facts: false
  tasks:
    - debug: {msg: "{{ lookup('pipe', 'kill -INT $PPID') }}{{ lookup('pipe', 'touch ended') }}"}
""")
    words = ["env", "--default-signal=INT", sys.executable, ROOT / "simulator/site_playbook.py", "own.yml"]
    site.prepare()
    environment = site.environment()
    done = subprocess.run(words, cwd=site.top, env=environment, input="", capture_output=True, text=True, check=False)
    assert (site.top / "ended").exists() and "User interrupted" in done.stderr, done
