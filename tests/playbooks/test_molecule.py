# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The molecule scenario that the collection ships, with the real molecule and testinfra on a simulated site."""

from __future__ import annotations

import json
import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

import pytest
from guide_site import RECOVERY_PASSWORD, SCP_PASSWORD, VAULT_PASSWORD, GuideSite
from playbook_site import API_KEY, ROOT, Played, Site, opened

pytest.importorskip("molecule", reason="tests/compat/run installs ansible-core alone")

BIN = Path(sys.executable).parent
SCENARIO = ROOT / "extensions" / "molecule" / "default"
OF_THE_WIDER_REHEARSAL = ("test_your_own_checks_passed", "test_the_spare_nodes_joined_and_were_wiped")
RUN = ("sh", "molecule/default/run.sh")
SECRETS = (API_KEY, SCP_PASSWORD, RECOVERY_PASSWORD, VAULT_PASSWORD)
UNFINISHED = {"test_the_rehearsal_passed": "failure"}


class Run(NamedTuple):
    """What a command of molecule has left. ``checks``: name -> passed, skipped, failure or error."""

    code: int
    output: str
    checks: dict[str, str]

    @property
    def failed(self) -> set[str]:
        return {name for name, outcome in self.checks.items() if outcome in ("failure", "error")}


def set_up_project(site: GuideSite) -> None:
    """Copy the scenario, name the password of the vault, and let Ansible's commands run on the simulated site."""
    shutil.copytree(SCENARIO, site.top / "molecule" / "default", dirs_exist_ok=True)
    (site.top / "bin").mkdir(exist_ok=True)
    for command, program in (("ansible-playbook", "site_playbook.py"), ("ansible", "site_adhoc.py")):
        script = site.top / "bin" / command
        real = f'[ "$1" != --version ] || exec {BIN}/{command} --version'
        script.write_text(f'#!/bin/sh\n{real}\ncd {site.top}\nexec {sys.executable} {ROOT}/simulator/{program} "$@"\n')
        script.chmod(0o755)
    (site.top / "ansible.cfg").write_text("[defaults]\nvault_password_file = vault-password\n")
    site.vault_is_open = False


def molecule(site: Site, *arguments: str) -> Run:
    """Run molecule in the directory of the site, and check that it has shown no secret."""
    site.prepare()
    if site.inventory != "inventory":
        (site.top / "inventory").rename(site.top / site.inventory)
    environment = {**site.environment(), "NO_COLOR": "1", "MOLECULE_EPHEMERAL_DIRECTORY": str(site.top / "ephemeral")}
    environment["PATH"] = f"{site.top}/bin:{BIN}:{environment['PATH']}"
    done = subprocess.run(
        [*RUN, *arguments], cwd=site.top, env=environment, capture_output=True, text=True, check=False
    )
    with opened(site.top) as world:
        site.world = world
    output = done.stdout + done.stderr
    junit = (site.top / "rehearsal-junit.xml").read_text()
    assert [secret for secret in SECRETS if secret in output + junit] == []
    cases = ElementTree.fromstring(junit).iter("testcase")
    return Run(done.returncode, output, {case.get("name"): case[0].tag if len(case) else "passed" for case in cases})


@pytest.fixture(scope="module")
def rehearsal(preparation: tuple[Site, Played], tmp_path_factory: pytest.TempPathFactory) -> tuple[Site, Run]:
    """``molecule test`` of a team with its own group names."""
    site = preparation[0].copy(tmp_path_factory.mktemp("molecule"))
    site.rename_groups()
    site.variables.update(dsm_rehearsal_host="dr1", dsm_target_recovery_time=3600)
    set_up_project(site)
    return site, molecule(site, "test")


@pytest.fixture
def rehearsed(rehearsal: tuple[Site, Run], tmp_path: Path) -> Site:
    """A copy of the site after that rehearsal."""
    site = rehearsal[0].copy(tmp_path)
    set_up_project(site)
    note = site.top / "ephemeral" / "rehearsal.json"
    note.write_text(note.read_text().replace(str(rehearsal[0].top), str(site.top)))
    return site


@pytest.mark.core
def test_a_rehearsal_passes_all_checks_of_the_page(rehearsal: tuple[Site, Run]) -> None:
    site, run = rehearsal
    assert run.code == 0 and re.search(r"(?m)^Result: +Passed on dr1", run.output), run.output
    assert site.events("proved") == [("proved", "dr1")]
    not_passed = {name: outcome for name, outcome in run.checks.items() if outcome != "passed"}
    assert not_passed == dict.fromkeys(OF_THE_WIDER_REHEARSAL, "skipped")
    documented = re.findall(r"^\| `(test_\w+)`", (ROOT / "docs/options/molecule.md").read_text("utf-8"), re.MULTILINE)
    assert {name.partition("[")[0] for name in run.checks} == set(documented)


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_the_result_of_an_older_run_does_not_count(rehearsed: Site) -> None:
    assert molecule(rehearsed, "converge", "--", "--check").checks == UNFINISHED
    run = molecule(rehearsed, "verify")
    assert run.code != 0 and run.failed == {"test_the_result_is_from_this_run"}, run.output


def test_a_changed_production_and_a_missed_target_fail_their_checks(rehearsed: Site) -> None:
    (path,) = rehearsed.file("store1", "/srv").rglob("drill-*.json")
    record = json.loads(path.read_text())
    record.update(differences=["config.yaml changed"], recovery_time={"seconds": 61, "target": 60, "met": False})
    record.update(checks={"names": ["payments"], "result": "failed"}, expansion={"nodes": ["s1"], "result": "passed"})
    path.write_text(json.dumps(record))
    run = molecule(rehearsed, "verify")
    failed = {"test_production_is_unchanged", "test_the_target_is_met[recovery_time]", "test_your_own_checks_passed"}
    assert run.failed == failed and run.checks[OF_THE_WIDER_REHEARSAL[1]] == "passed", run.output
    assert "recovery_time is 61 s, and the target is 60 s" in run.output


def test_a_node_that_does_not_respond_is_not_called_clean(rehearsed: Site) -> None:
    rehearsed.world.hosts["dr1"].alive = False
    run = molecule(rehearsed, "verify")
    of_the_node = set(re.findall(r"def (test_\w+)", (SCENARIO / "tests" / "test_dr_node.py").read_text("utf-8")))
    assert run.failed == of_the_node and "failed on dr1" in run.output, run.output


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_an_interrupted_rehearsal_fails_and_leaves_a_node_that_is_not_clean(prepared: Site) -> None:
    set_up_project(prepared)
    prepared.kill_before("restore", "dr1")
    run = molecule(prepared, "test", "--", "-e", "dsm_confirm=dr1")
    assert run.code != 0 and run.checks == UNFINISHED, run.output
    run = molecule(prepared, "verify")
    passed = {name for name, outcome in run.checks.items() if outcome == "passed"}
    assert run.code != 0 and passed == {"test_the_result_is_from_this_run"}, run.output


def without_confirmation(site: Site) -> None:
    del site.variables["dsm_rehearsal_host"]


def with_a_production_node(site: Site) -> None:
    site.variables["dsm_rehearsal_host"] = "dc1-n1"


def with_an_unknown_node(site: Site) -> None:
    site.variables["dsm_rehearsal_host"] = "dr9"


def without_inventory(site: Site) -> None:
    site.inventory = "elsewhere"


def without_a_store(site: Site) -> None:
    del site.groups["my_store"]


def without_vault_password(site: Site) -> None:
    (site.top / "ansible.cfg").unlink()


@pytest.mark.parametrize(
    ("arrange", "message"),
    [
        (without_confirmation, "molecule test -- -e dsm_confirm=dr1"),
        (with_a_production_node, "CONFIRM_OTHER_HOST"),
        (with_an_unknown_node, "HOST_UNKNOWN: dsm_rehearsal_host is dr9"),
        (without_inventory, "correct --inventory in molecule.yml"),
        (without_a_store, "GROUP_EMPTY"),
        (without_vault_password, "VARIABLE_UNREADABLE"),
    ],
)
@pytest.mark.slow(reason="a whole run of molecule for each input")
def test_wrong_input_is_explained_and_no_earlier_success_is_left(rehearsed: Site, arrange, message: str) -> None:
    arrange(rehearsed)
    run = molecule(rehearsed, "test")
    assert run.code != 0 and message in " ".join(run.output.split()), run.output
    assert run.checks == UNFINISHED
    assert rehearsed.events("trial_created") == [("trial_created", "dr1")]


@pytest.mark.core
@pytest.mark.parametrize(
    ("program", "message"),
    [
        ("exit 127", "needs molecule 25.9 or newer, and molecule is not on the PATH, or does not start"),
        ("echo molecule 25.7.0 using python 3.11", "needs molecule 25.9 or newer, and this is 25.7.0"),
        ("echo molecule 6.0.3 using python 3.9", "needs molecule 25.9 or newer, and this is 6.0.3"),
        ('echo molecule 25.9.0 using python 3.11; echo "cannot $1" >&2; exit 1', "cannot test"),
        ('echo molecule 25.12.0 using python 3.11; echo "cannot $1" >&2; exit 1', "cannot test"),
    ],
)
def test_a_molecule_that_cannot_start_leaves_no_earlier_success(program: str, message: str, tmp_path: Path) -> None:
    shutil.copytree(SCENARIO, tmp_path / "molecule" / "default")
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin" / "molecule").write_text(f"#!/bin/sh\n{program}\n")
    (tmp_path / "bin" / "molecule").chmod(0o755)
    junit = tmp_path / "rehearsal-junit.xml"
    junit.write_text('<testsuite><testcase name="test_the_rehearsal_passed" /></testsuite>')
    environment = {"PATH": f"{tmp_path}/bin:/usr/bin:/bin"}
    done = subprocess.run(RUN, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)
    assert done.returncode == 1
    assert message in done.stderr
    assert [len(case.findall("failure")) for case in ElementTree.parse(junit).iter("testcase")] == [1]


@pytest.mark.core
def test_the_side_effects_that_stories_name_exist() -> None:
    """The syntax check of molecule only reads converge.yml."""
    named = [
        settings.parent / name
        for settings in ROOT.glob("molecule/*/molecule.yml")
        for name in re.findall(r"- side_effect (\S+)", settings.read_text())
    ]
    assert named and [path for path in named if not path.is_file()] == []


def test_in_a_checkout_molecule_names_the_command_that_works(tmp_path: Path) -> None:
    environment = {"PATH": f"{BIN}:/usr/bin:/bin", "HOME": str(tmp_path), "LC_ALL": "C.UTF-8"}
    environment["ANSIBLE_HOME"] = str(tmp_path)
    done = subprocess.run(
        [BIN / "molecule", "test"], cwd=ROOT, env=environment, capture_output=True, text=True, check=False
    )
    assert done.returncode != 0 and "What to do: sudo make story-default" in done.stdout + done.stderr, done
