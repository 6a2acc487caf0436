# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""DSM's key can only deliver backups to the store. The store ships, verifies and prunes on timers."""

from __future__ import annotations

import re

import pytest

STORE = "/srv/dsm-store"
SSH = "-o BatchMode=yes -i /etc/dsm/delivery_ed25519"
PLACE = "kmsops-drop@10.66.9.50"


def sftp(host, *lines):
    """Run an sftp batch, and return its exit code and output. Lines that begin with a dash may fail."""
    batch = "\\n".join(lines)
    with host.sudo():
        done = host.run(f"printf '{batch}\\n' | sftp -q {SSH} -b - {PLACE}")
    return done.rc, done.stdout + done.stderr


def test_the_key_of_dsm_lists_and_writes_in_one_directory(host, of):
    of("dc1-n1")
    rc, told = sftp(host, "pwd", "put /etc/hostname probe", "ls", "rm probe")
    assert rc == 0 and "/incoming" in told and "probe" in told


@pytest.mark.parametrize(
    "line",
    [
        "get /etc/passwd /tmp/stolen",
        "get /../../etc/passwd /tmp/stolen",
        "get /srv/dsm-store/store.json /tmp/stolen",
        "put /etc/hostname /probe",
        "mkdir /probe",
        "rename /incoming /elsewhere",
        "chmod 777 /",
    ],
)
def test_the_key_of_dsm_reaches_nothing_else(host, of, line):
    of("dc1-n1")
    rc, told = sftp(host, line)
    assert rc != 0 and ("denied" in told or "No such file" in told or "not found" in told), told


@pytest.mark.parametrize("command", ["id", "-N -W 127.0.0.1:22", "-tt"])
def test_the_key_of_dsm_opens_no_shell_and_forwards_nothing(host, of, command):
    of("dc1-n1")
    options, words = (command, "") if command.startswith("-") else ("", command)
    with host.sudo():
        # Print the exit code of ssh instead of returning it: testinfra takes 255 for a failed connection of its own.
        done = host.run(f"ssh {SSH} {options} {PLACE} {words} </dev/null; echo rc=$?")
    assert done.stdout.splitlines()[-1] in ("rc=1", "rc=255"), done.stdout
    assert "uid=" not in done.stdout and "SSH-2.0" not in done.stdout


def test_a_link_that_dsm_leaves_leads_nowhere(host, of):
    """DSM may create a symbolic link, but it is resolved inside the drop directory."""
    of("dc1-n1")
    rc, told = sftp(host, "symlink /etc/passwd probe", "-get probe /tmp/stolen", "rm probe")
    assert rc == 0 and ("No such file" in told or "not found" in told), told


def test_the_store_has_what_dsm_delivered_and_proved_it(host, events):
    with host.sudo():
        waiting = host.run("ls /srv/dsm-drop/incoming").stdout.split()
        metrics = host.file(f"{STORE}/dsm.prom").content_string
    shipped = [event for event in events if event["kind"] == "shipped"]
    assert len(shipped) == len(waiting) == 3, "pulling removes nothing"
    good = [event for event in events if event["kind"] == "verified" and event["data"]["verdict"] == "ok"]
    assert {event["subject"] for event in shipped} == {event["subject"] for event in good} - {"backups"}
    assert sum(event["data"].get("count", 1) for event in good) >= 5, "each when it came, two once more"
    assert "verified_copies{" in metrics and "last_success_timestamp_seconds" in metrics


def test_what_runs_by_itself_can_write_nowhere_else(host, of):
    of("store")
    with host.sudo():
        for job, network in (("ship", "no"), ("verify", "yes"), ("prune", "yes")):
            names = ("ProtectSystem", "PrivateNetwork", "NoNewPrivileges", "Result")
            asked = " ".join(f"-p {name}" for name in names)
            told = host.run(f"systemctl show {asked} kmsops-store-{job}.service").stdout.split()
            wanted = {"ProtectSystem=strict", f"PrivateNetwork={network}", "NoNewPrivileges=yes", "Result=success"}
            assert set(told) == wanted
            # The same unit with another command
            probes = [
                f"{place}/probe-{job}" for place in (STORE, "/srv/dsm-drop/incoming", "/var/lib", "/etc", "/root")
            ]
            host.run(
                f"sed 's#^ExecStart=.*#ExecStart=/usr/bin/touch {' '.join(probes)}#' "
                f"/etc/systemd/system/kmsops-store-{job}.service >/run/systemd/system/probe-{job}.service"
            )
            host.run(f"systemctl start probe-{job}.service")
            assert host.run(f"ls {' '.join(probes)}").stdout.split() == probes[:1]
            host.run(f"rm {probes[0]}")
        assert host.run("systemctl is-enabled kmsops-store-ship.timer").stdout.strip() == "enabled"


def test_the_watcher_of_the_quorum_sends_one_test_and_then_reports(host, of):
    of("store")
    with host.sudo():
        reports = host.file("/home/administrator/reports").content_string
    assert re.findall(r'"kind": "(\w+)"', reports) == ["test", "changed"]


def test_the_store_came_by_its_software_without_a_network(host, of):
    of("store")
    with host.sudo():
        done = host.run("/opt/kmsops/store-venv/bin/ansible-playbook --version")
    assert done.rc == 0 and "core " in done.stdout
