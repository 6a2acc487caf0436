# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records each playbook's output on a healthy site, in a total outage and with a wrong value, and two failovers.

The files in ``outputs/`` show reviewers how a change affects the output. ``make outputs`` writes them again. They leave
out the list of tasks and other usual lines.
"""

from __future__ import annotations

import getpass
import os
import re
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from guide_site import PULL_DELAY
from playbook_site import Site

OUTPUTS = Path(__file__).with_name("outputs")
CONFIRMED = {"dsm_confirm": "dr1"}
#: Playbooks with their variables. quorum_watch is not tested here, because it needs systemd.
PLAYBOOKS: dict[str, dict[str, Any]] = {
    "abort_recovery": {**CONFIRMED, "dsm_attested_by": "Ada"},
    "build_recovery_kit": {},
    "awx_setup": {},
    "check_appliance": {},
    "check_setup": {},
    "check_templates": {},
    "clean_sources": {},
    "cluster_status": {},
    "configure_backup": {},
    "declare_production": {"dsm_attested_by": "Ada"},
    "discover": {},
    "escrow_parts": {},
    "expand_cluster": {},
    "fail_back": {},
    "fail_over": CONFIRMED,
    "label_datacenters": {},
    "list_backups": {},
    "move_production": {"dsm_move_to": "dsm_dr_nodes:dsm_spare_nodes"},
    "prepare_dr_node": CONFIRMED,
    "prune_backups": {},
    "read_only_probe": {},
    "recover_nodes": {"dsm_rejoin_timeout": 2},
    "rehearse": {"dsm_rehearsal_host": "dr1"},
    "replace_node": {"dsm_broken_node": "dc3-n1", "dsm_new_node": "spare1"},
    "replicate_backups": {},
    "report_failover": {},
    "report_readiness": {},
    "save_former_production": {},
    "ship_backups": {},
    "simulate_quorum": {},
    "test_dr_node": CONFIRMED,
    "verify_backups": {},
}
ONLY_READING = (
    "check_appliance",
    "check_setup",
    "check_templates",
    "list_backups",
    "report_failover",
    "simulate_quorum",
)
SLOW = pytest.mark.slow(reason="a wrong value does no harm to a playbook that only reads")
FIRST_IN_A_DISASTER = ("cluster_status", "fail_over", "report_readiness", "ship_backups")
ONLY_WORDING = pytest.mark.slow(reason="it guards no data: only the wording is compared")
#: Patterns of text that differs in each run, with a fixed replacement.
VARYING = (
    (rf"started by {re.escape(getpass.getuser())}\b", "started by root"),
    (r"recovery-kit-[\d-]{11}[0-9a-f]{8}", "recovery-kit-2030-01-01-01234567"),
    (r"\(\d+ MiB\)", "(14 MiB)"),
    (r"\d{8}T\d{6}Z", "20300101T000000Z"),
    (r"(?<=:)\d{4}-\d\d-\d\d\b(?!T)", "2030-01-01"),
    (r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ", "2030-01-01T00:00:00Z"),
    (r"\d{4}-\d\d-\d\d \d\d:\d\d(?=  )", "2030-01-01 00:00"),
    (r"\b[0-9a-f]{16,64}\b", "0123456789abcdef"),
    (r"\b(less\s+than\s+a\s+minute|\d+\s+minutes?)\b", "1 s"),
    (r"\d+\s+[A-Z][a-z]{2}\s+\d{4},\s+\d\d:\d\d\s+UTC", "1 Jan 2030, 00:00 UTC"),
    (r"(?<=to)\s+\d+\s+[A-Z][a-z]{2}\s+\d{4}", " 1 Jan 2030"),
    (r"\b((\d+\s+h\s+)?\d+\s+min(\s+\d+\s+s)?|(less\s+than\s+)?[\d.]+\s+s)\b", "1 s"),
    (r"line \d+|\.yml:\d+:\d+", "line 1"),
)
#: Lines to leave out: names of plays and tasks, results without a message, known warnings, and the recap.
USUAL = re.compile(
    r"(PLAY|TASK|RUNNING HANDLER) \[|(ok|changed|skipping|included): \S+[^{]*$"
    r'|fatal: \[\S+\]: UNREACHABLE! => .*"All items completed"'
    r"|<unknown>:1: SyntaxWarning|\[WARNING\]: Skipped '/etc/systemd|\.\.\.ignoring|PLAY RECAP|\S+ +: ok="
)


def shown(site: Site, output: str) -> str:
    """Remove usual lines from an output, and replace text that differs in each run."""
    output = re.sub(r"(?m)^Origin: .*\n(\n( *\d+ .*\n| *\d+\n)+ +\^ column \d+\n)?", "", output)
    lines = [line for line in output.replace(str(site.top), "/tmp/site-00000000").split("\n") if line.strip()]
    text = "\n".join(line for line in lines if not USUAL.match(line)) + "\n"
    for pattern, same in VARYING:
        text = re.sub(pattern, same, text)
    return text


def unwrapped(text: str) -> str:
    """Join continuation lines, because where a line is wrapped depends on the times in it. Commands stay apart."""
    return re.sub(r"\n(?: {2}| {11,})(?=\S)", " ", text)


@pytest.fixture(scope="session")
def short_directory() -> Iterator[Path]:
    """A directory whose path has the same length in each run, since lines are wrapped.

    All tests use this path, so that they share an Ansible server.
    """
    with tempfile.TemporaryDirectory(prefix="site-", dir="/tmp") as top:
        yield Path(top)


@pytest.fixture
def printing(just_prepared: Site, short_directory: Path, tmp_path: Path) -> Iterator[Site]:
    """A prepared site in the short directory. After the test, its files are kept in the test's own directory.

    Its inventory has another name than in the guides, which shows whether commands name the inventory of the run.
    """
    shutil.rmtree(short_directory)
    short_directory.mkdir(mode=0o700)
    site = just_prepared.copy(short_directory)
    site.inventory = "our-inventory"
    (site.top / site.inventory).symlink_to("inventory")
    yield site
    site.copy(tmp_path / "printing")


def compare(site: Site, name: str, playbook: str, **variables: Any) -> None:
    """Run a playbook, check the form of its summary, and compare its output with the recording in folder ``name``."""
    played = site.play(playbook, "--forks=1", **{**PLAYBOOKS[playbook], **variables})
    text = f"exit code {played.code}\n{shown(site, played.output)}"
    summary = text.partition("\nSUMMARY ")[2].split("\n")[1:-1]
    assert summary and summary[0].startswith("Result:    "), text
    assert not any(line.endswith("...") for line in summary), text
    for line in summary:
        if "ansible-playbook -i" in line:
            assert re.fullmatch(
                r"    ansible-playbook -i \S+ \S+( -e \S+=\S*[^\s.,;]| -e '\{[^']*\}'| --check)*", line
            ), text
            assert "-i inventory " not in line and not re.search(r"(rehearse|prepare_dr_node|fail_over)$", line), text
    assert "Traceback" not in text and "Unknown error" not in text
    assert not re.search(r"(?m)^(ok|changed): .* => \{", text), f"a result is printed as JSON: {text}"
    unreachable = re.findall(r"\bSSH timed out: ([\w-]+(?:, [\w-]+)*)", played.summary)
    hosts = ", ".join(unreachable).split(", ")
    assert len(hosts) == len(set(hosts)), f"the summary reports an unreachable host twice: {text}"
    file = OUTPUTS / name / f"{playbook}.txt"
    if os.environ.get("WRITE_OUTPUTS"):
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text, encoding="utf-8")
    assert unwrapped(text) == unwrapped(file.read_text("utf-8")), (
        "look at the difference; make outputs writes the file again"
    )


@pytest.mark.parametrize(
    "playbook", [pytest.param(name, marks=() if name in FIRST_IN_A_DISASTER else ONLY_WORDING) for name in PLAYBOOKS]
)
def test_where_nothing_responds(printing: Site, playbook: str) -> None:
    for name, host in printing.world.hosts.items():
        host.alive = name == "localhost"
    compare(printing, "nothing_responds", playbook)


@pytest.mark.parametrize(
    "playbook", [pytest.param(name, marks=() if name in FIRST_IN_A_DISASTER else ONLY_WORDING) for name in PLAYBOOKS]
)
def test_on_a_healthy_site(printing: Site, playbook: str) -> None:
    printing.share_wheels()
    for golden in printing.deliveries():
        golden.unlink()
    printing.deliver_scheduled("first")
    # If time passed, the minute of the hour would decide whether backups are late.
    printing.wait(-PULL_DELAY)
    compare(printing, "healthy", playbook)


@pytest.mark.parametrize(
    ("name", "steps"),
    [
        ("failover_complete", {}),
        ("waiting_for_dns", {"dsm_open_service_steps": [{"tasks": "by_hand"}]}),
    ],
)
def test_a_failover(printing: Site, name: str, steps: dict[str, Any]) -> None:
    printing.variables.update(steps)
    printing.lose_production()
    compare(printing, name, "fail_over", dsm_open_service=True, dsm_accepted_by="Ada")


@pytest.mark.parametrize(
    "playbook", [pytest.param(name, marks=SLOW if name in ONLY_READING else ()) for name in PLAYBOOKS]
)
def test_with_a_wrong_value(printing: Site, playbook: str) -> None:
    compare(printing, "wrong_value", playbook, dsm_confirm="dr-1", dsm_datacenter=True)
