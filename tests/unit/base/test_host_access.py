# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Only a silent host is started, and no banner changes the diagnosis."""

from __future__ import annotations

import json

import pytest
import recordings

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common import host_access

FAILED = "Task failed: Failed to connect to the host via ssh: "
BANNERS = ["", "Idle logins are timed out.\nElse: connection refused, permission denied (by law).\n"]
BEHIND_PROXY = (
    "\r\nkex_exchange_identification: Connection closed by remote host\r\nConnection closed by UNKNOWN port 65535"
)


@pytest.mark.parametrize("banner", BANNERS)
@pytest.mark.parametrize(
    ("said", "kind", "why"),
    [
        ("ssh: connect to host dsm1 port 22: Connection refused", "silent", "SSH connection refused"),
        ("ssh: connect to host dsm1 port 22: Connection timed out", "silent", "SSH timed out"),
        ("ssh: Could not resolve hostname dsm1: Name or service not known", "silent", "unknown host name"),
        ("Timeout, server dsm1 not responding.", "silent", "connection was lost"),
        ("something new\nand more", "silent", "something new and more"),
        ("ada@dsm1: Permission denied (publickey).\r\n", "login", "SSH login denied"),
        (
            "Received disconnect from a port 22:2: Too many authentication failures\nDisconnected from a",
            "login",
            "denied",
        ),
        (
            "Your account has expired; please contact us.\nConnection closed by a port 22",
            "module",
            "account has expired",
        ),
        ("REMOTE HOST IDENTIFICATION HAS CHANGED!\nHost key verification failed.", "host key", "has changed"),
        ("Failed to create temporary directory. In some cases", "module", "temporary directory"),
        (f"ada@jump: Permission denied (publickey).{BEHIND_PROXY}", "jump host", "ada@jump"),
        (f"Your account has expired; please contact us.{BEHIND_PROXY}", "module", "account has expired"),
        (
            f"channel 0: open failed: connect failed: No route to host\nstdio forwarding failed{BEHIND_PROXY}",
            "silent",
            "no route",
        ),
    ],
)
def test_an_error_of_the_connection(banner, said, kind, why):
    problem = host_access.diagnose_connection(FAILED + banner + said)
    assert problem.kind == kind and why in problem.message
    assert ("start" in problem.remedy) == (kind == "silent")


def list_recorded_errors(situation: str, sharing: str) -> list[str]:
    """Return what the real ssh has printed in a situation, with ProxyJump and with ProxyCommand."""
    recorded = [json.loads(recordings.text("ssh", name)) for name in recordings.names("ssh", "jump_host")]
    return [errors[situation][f"{proxy}, {sharing}"] for errors in recorded for proxy in ("ProxyJump", "ProxyCommand")]


JUMP_HOST_FAULTS = ["jump host denies the login", "jump host does not forward", "jump host has no sshd"]
NODE_FAULTS = ["node has no sshd", "node has no route"]
TIMEOUTS = ["jump host is down", "node is down"]


@pytest.mark.parametrize("situation", [*JUMP_HOST_FAULTS, *NODE_FAULTS, *TIMEOUTS])
def test_with_control_persist_the_host_is_silent_and_the_jump_host_is_a_possible_cause(situation):
    for said in list_recorded_errors(situation, "ControlPersist"):
        problem = host_access.diagnose_connection(FAILED + said)
        assert problem.is_silence
        assert "jump host may be" in problem.message


@pytest.mark.parametrize("situation", JUMP_HOST_FAULTS)
def test_without_control_persist_a_failing_jump_host_is_identified(situation):
    for said in list_recorded_errors(situation, "no ControlPersist"):
        assert host_access.diagnose_connection(FAILED + said).kind == "jump host"


@pytest.mark.parametrize(
    ("situation", "sharing", "kind"),
    [
        ("node has no sshd", "no ControlPersist", "silent"),
        ("node has no route", "no ControlPersist", "silent"),
        ("node denies the login", "no ControlPersist", "login"),
        ("node denies the login", "ControlPersist", "login"),
    ],
)
def test_a_jump_host_that_is_known_to_work_is_not_blamed(situation, sharing, kind):
    for said in list_recorded_errors(situation, sharing):
        problem = host_access.diagnose_connection(FAILED + said)
        assert problem.kind == kind
        assert "jump host" not in problem.message


@pytest.mark.parametrize("has_terminal", [False, True])
@pytest.mark.parametrize(
    ("said", "remedy"),
    [
        ("WARNING: Your password has expired.\nPassword change required but no TTY available", "(passwd, chage)"),
        ("sudo: sorry, you must have a tty to run sudo", "ansible_pipelining: false"),
        ("Traceback (most recent call last):\nOSError: [Errno 28] No space left on device", "disk space on the host"),
        ("/bin/sh: 1: /usr/bin/python3.8: not found", "Python"),
    ],
)
def test_a_module_that_does_not_start_quotes_the_host(said, remedy, has_terminal):
    result = {"msg": "MODULE FAILURE", "module_stderr": BANNERS[1] + said}
    if has_terminal:
        result.update(module_stdout=said, module_stderr=f"{BANNERS[1]}Shared connection to dr1 closed.\r\n")
    problem = host_access.diagnose_result(result)
    assert problem.host_is_up and problem.message.endswith(said.splitlines()[-1]) and remedy in problem.remedy


def test_a_missing_sudo_password_names_its_option():
    assert "add -K" in host_access.diagnose_result({"msg": "Task failed: Missing sudo password"}).remedy


def test_a_module_that_has_answered_speaks_for_itself():
    assert host_access.diagnose_result({"failed": True, "msg": "No space left on device"}) is None


def test_the_words_of_a_host_stay_text_and_have_no_result():
    said = '\x1b[2J ansible-playbook -i inventory x\n{"invocation": {"api_key": "canary-secret'
    why = host_access.diagnose_result({"module_stderr": "", "module_stdout": said}).message
    assert why.isprintable() and "canary-secret" not in why


def test_a_problem_keeps_its_kind_and_its_command_in_plain_data():
    problem = host_access.diagnose_missing_store({"error_code": "STORE_MISSING", "details": {"is_new": True}})
    read = host_access.diagnose_result({"access": problem.as_dict()})
    assert read == problem
    assert (read.kind, read.code, read.ways[-1].command.playbook) == ("new store", "STORE_MISSING", "prepare_dr_node")
