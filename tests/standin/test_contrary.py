# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The contrary appliance: its command line, its pods, and what the collection reads from them."""

from __future__ import annotations

import dataclasses
import json
import os
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from standin import api, appliance, cluster_cli, kube, node

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings.appliance import ASSUMED
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.survey import vendor_help
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.survey.workloads import (
    Workloads,
    without_secrets,
)

NODE = node.NodeConfig("dc1-n1", "10.66.1.11", 24, "dc1", "5.6.2919-standin", "SN")
NODETOOL = Path(__file__).resolve().parents[2] / "lab/standin/rootfs/opt/fortanix/standin/bin/nodetool"


@pytest.fixture
def contrary(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(appliance, "THIS", appliance.CONTRARY)


@pytest.fixture
def umask() -> Iterator[None]:
    before = os.umask(0o077)
    yield
    os.umask(before)


def lacking(command: str, capsys: pytest.CaptureFixture[str]) -> list[str]:
    """What the collection reads from the help of a command."""
    with pytest.raises(SystemExit):
        cluster_cli.main([command, "--help"])
    text = capsys.readouterr().out
    assert vendor_help.parse_usage(command, text)
    return [option.word for option in vendor_help.list_missing_options(command, text, ())]


def test_the_usual_help_asks_for_nothing_else(capsys: pytest.CaptureFixture[str]) -> None:
    assert [lacking(command, capsys) for command in vendor_help.ALWAYS] == [[], [], [], []]


def test_the_contrary_help_tells_what_each_command_needs(contrary: None, capsys: pytest.CaptureFixture[str]) -> None:
    assert {command: lacking(command, capsys) for command in vendor_help.ALWAYS} == {
        "create": ["--accept-eula"],
        "join": ["--self={address}/{prefix}"],
        "remove": ["--yes"],
        "reset": ["--reset-iptables"],
    }


def test_clients_have_another_port_than_the_nodes(contrary: None) -> None:
    cfg = dataclasses.replace(NODE, service_addresses=("10.66.100.1",))
    assert api.places(cfg) == [("10.66.1.11", 8443), ("10.66.100.1", 443)]


def test_commands_need_a_variable_a_directory_and_a_umask(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, umask: None
) -> None:
    monkeypatch.setattr(appliance, "VENDOR_DIRECTORY", str(tmp_path))
    monkeypatch.delenv("KUBECONFIG", raising=False)
    assert "localhost:8080" in appliance.complaint_about_surroundings()
    monkeypatch.setenv("KUBECONFIG", "/etc/kubernetes/admin.conf")
    assert "no such file" in appliance.complaint_about_surroundings()
    monkeypatch.chdir(tmp_path)
    assert "permission denied" in appliance.complaint_about_surroundings()
    os.umask(0o022)
    assert appliance.complaint_about_surroundings() == ""


def test_the_collection_recognises_the_pods_and_keeps_no_password(contrary: None) -> None:
    pods = [
        kube.pod_object(NODE, kube.database_pod(0), "cassandra", kube.CASSANDRA_IMAGE),
        kube.pod_object(NODE, kube.database_pod(0), "cassandra", kube.CASSANDRA_IMAGE),
        kube.pod_object(NODE, "sdkms-dc1-n1", "sdkms", kube.sdkms_image(NODE)),
    ]
    pods[0]["metadata"]["namespace"] = "monitoring"
    listed = json.dumps({"kind": "List", "items": [{**pod, "status": {"phase": "Running"}} for pod in pods]})
    assert kube.JMX_PASSWORD in listed
    assert kube.JMX_PASSWORD not in without_secrets(listed)
    assert Workloads(without_secrets(listed)).recognised(ASSUMED).changes() == {
        "namespace": "dsm",
        "database_pods": "db-[0-9]+",
        "backend_label": "app.kubernetes.io/name=backend",
    }


@pytest.mark.parametrize("login", [[], ["-u", "nobody", "-pwf"]])
def test_nodetool_refuses_without_the_login(tmp_path: Path, login: list[str]) -> None:
    (tmp_path / "logins").write_text("admin password\n")
    done = subprocess.run(
        [NODETOOL, *login, tmp_path / "logins", "status"], capture_output=True, text=True, check=False
    )
    assert done.returncode == 1
    assert "Authentication failed" in done.stderr
