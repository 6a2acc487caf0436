# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The load balancer's configuration, and the commands that switch it. `lab/lab selftest` tries the real one."""

from __future__ import annotations

import os
import shutil
import subprocess
from pathlib import Path

import pytest
from labctl import balancer, cli, paths, tls, topology
from labctl.errors import LabError

BALANCED = topology.load(paths.LAB / "topology", "balanced")
STATISTICS = """\
# pxname,svname,status,
service,FRONTEND,OPEN,
dsm,dc1-n1,UP,
dsm,dc2-n1,UP 1/3,
dsm,dc3-n1,DOWN,
dsm,dr1,MAINT,
dsm,BACKEND,UP,
kmip,dr1,UP,
"""


@pytest.fixture(autouse=True)
def no_real_lab(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(paths, "STATE", tmp_path)
    monkeypatch.setattr(paths, "namespace", lambda name: tmp_path / "netns" / name)


@pytest.fixture
def asked(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """A running lab of profile balanced. Returns the commands that its load balancer gets."""
    commands: list[str] = []

    def ask(line: str) -> str:
        commands.extend(line.split("; "))
        return ""

    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(cli, "_topology", lambda: BALANCED)
    monkeypatch.setattr(balancer, "_ask", ask)
    return commands


@pytest.mark.skipif(shutil.which("haproxy") is None, reason="lab/lab prerequisites installs HAProxy")
def test_haproxy_takes_the_configuration(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(paths, "STATE", Path())  # the path of a socket must be short
    authority = tls.Authority("a test")
    Path("tls").mkdir()
    authority.write(Path("tls/ca.crt"))
    balancer.prepare(authority)
    Path("haproxy.cfg").write_text(balancer.configuration(BALANCED), encoding="utf-8")
    done = subprocess.run(["haproxy", "-c", "-f", "haproxy.cfg"], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr


def test_it_begins_with_the_members() -> None:
    servers = [line.split() for line in balancer.configuration(BALANCED).splitlines() if line.startswith("    server ")]
    assert [words[1] for words in servers if words[-1] == "enabled"] == ["dc1-n1", "dc2-n1", "dc3-n1"] * 2
    assert [words[1] for words in servers if words[-1] == "disabled"] == ["dr1", "spare1", "spare2"] * 2


def test_the_old_nodes_go_before_the_new_ones_come(asked: list[str]) -> None:
    assert cli.main(["balancer", "dr1", "spare1"]) == 0
    assert asked == [
        *(f"disable server dsm/{name}" for name in ("dc1-n1", "dc2-n1", "dc3-n1", "spare2")),
        *(f"disable server kmip/{name}" for name in ("dc1-n1", "dc2-n1", "dc3-n1", "spare2")),
        *(f"enable server dsm/{name}" for name in ("dr1", "spare1")),
        *(f"enable server kmip/{name}" for name in ("dr1", "spare1")),
    ]


@pytest.mark.parametrize("argv", [["balancer", "dr1", "store"], ["balancer", "nobody"], ["service-address", "dr1"]])
def test_wrong_use_changes_nothing(asked: list[str], argv: list[str]) -> None:
    assert cli.main(argv) == 2
    assert asked == []


def test_a_profile_without_one_says_so(
    asked: list[str], monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(cli, "_topology", lambda: topology.load(paths.LAB / "topology", "small"))
    assert cli.main(["balancer", "dr1"]) == 2
    assert "profile small has no load balancer" in capsys.readouterr().err


def test_a_refused_switch_is_an_error(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(balancer, "_ask", lambda _line: "No such server.")
    with pytest.raises(LabError, match="No such server"):
        balancer.use(BALANCED, BALANCED.members)


def test_its_nodes_are_the_enabled_servers(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(balancer, "_ask", lambda _line: STATISTICS)
    assert balancer.nodes() == {"dc1-n1": True, "dc2-n1": True, "dc3-n1": False}
    assert balancer.nodes("kmip") == {"dr1": True}


def test_a_balancer_that_is_gone_is_an_error() -> None:
    with pytest.raises(LabError, match="the load balancer does not answer"):
        balancer.nodes()


def test_nothing_is_ended_without_its_namespace(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(os, "kill", lambda *_given: pytest.fail("a process was ended"))
    balancer.stop()
