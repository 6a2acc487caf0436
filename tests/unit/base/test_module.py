# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of the code around all modules: checks of the host, and results after errors."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path
from unittest import mock

import module_run
import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base import errors, module
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Problem, Refused
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.module import LocalHostIdentity, ModuleOutcome
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import UNCHECKED

HOST = LocalHostIdentity("dr1", ["10.0.9.1", "fd00::1"], "S-1", "3.8.10", ("10.0.100.1",))
IP = (
    "1: lo    inet 127.0.0.1/8 scope host lo\\       valid_lft forever preferred_lft forever\n"
    "1: lo    inet 10.0.100.1/32 scope global lo\\       valid_lft forever\n"
    "1: lo    inet6 ::1/128 scope host \\       valid_lft forever preferred_lft forever\n"
    "2: eth0    inet 10.0.9.1/24 brd 10.0.9.255 scope global eth0\\       valid_lft forever\n"
    "2: eth0    inet6 fd00::1/64 scope global \\       valid_lft forever preferred_lft forever\n"
    "2: eth0    inet6 fe80::5054:ff:fe12:3456/64 scope link \\       valid_lft forever preferred_lft forever\n"
)


def codes(reasons):
    return [reason.code for reason in reasons]


@pytest.mark.parametrize(
    ("confirm", "addresses", "serial", "expected"),
    [
        ("dr1", [], None, []),
        ("dr1", ["10.0.9.1"], "S-1", []),
        ("dr1", ["10.0.9.1/24", "fd00:0::1"], None, []),
        ("dr1", ["::ffff:10.0.9.1", "[FD00::1]", " fd00::1%eth0 "], None, []),
        ("DR1", [], None, ["CONFIRM_MISMATCH"]),
        ("dr1.example.com", [], None, ["CONFIRM_MISMATCH"]),
        ("", [], None, ["CONFIRM_MISMATCH"]),
        (None, [], None, ["CONFIRM_MISMATCH"]),
        ("dr1", ["10.0.9.2"], None, ["ADDRESS_MISMATCH"]),
        ("dr1", ["10.0.9.1", "10.0.9.2"], None, ["ADDRESS_MISMATCH"]),
        ("dr1", ["10.0.100.1"], None, ["ADDRESS_MISMATCH"]),
        ("dr1", [], "S-2", ["SERIAL_MISMATCH"]),
        ("x", ["y"], "z", ["CONFIRM_MISMATCH", "ADDRESS_MISMATCH", "SERIAL_MISMATCH"]),
    ],
)
def test_who_this_is_not(confirm, addresses, serial, expected):
    assert codes(module.check_host_identity(HOST, confirm, addresses, serial)) == expected


def test_a_serial_that_cannot_be_read_is_not_the_expected_one():
    nameless = LocalHostIdentity("dr1", [], None, "3.8.10")
    assert codes(module.check_host_identity(nameless, "dr1", [], "S-1")) == ["SERIAL_UNREADABLE"]
    assert module.check_host_identity(nameless, "dr1", [], None) == []


class Runner:
    """Simulates ``ip`` and ``dmidecode``. If ``serial`` is None, dmidecode is missing."""

    def __init__(self, serial):
        self.actions = []
        self.serial = serial

    def run(self, argv, **options):
        assert options["reading"]
        if argv[0] == "ip":
            return mock.Mock(rc=0, stdout=IP)
        if self.serial is None:
            raise errors.CommandFailed("missing", "TOOL_MISSING")
        return mock.Mock(rc=0, stdout=self.serial)


@pytest.mark.parametrize(
    ("printed", "serial"),
    [
        ("S-1\n", "S-1"),
        ("# SMBIOS implementations newer than 3.2\nS-1\n", "S-1"),
        ("S-1\nNot Specified\n", "S-1"),
        ("Default string\n", None),
        ("\n", None),
        (None, None),
    ],
)
def test_host_identity(printed, serial):
    host = module.ModuleContext({}, runner=Runner(printed)).read_host_identity()
    assert (host.addresses, host.on_loopback, host.serial) == (["10.0.9.1", "fd00::1"], ("10.0.100.1",), serial)
    assert host.every_address == ["10.0.9.1", "fd00::1", "10.0.100.1"]


def test_hardware_without_a_serial_number_is_known_by_its_uuid():
    """``Not Specified`` does not identify a machine, because many have it."""
    runner = Runner("Not Specified\n")
    answers = {"system-serial-number": "Not Specified\n", "system-uuid": "4c4c4544-0042-3510-8054-b4c04f4d5332\n"}
    runner.run = lambda argv, **_options: mock.Mock(rc=0, stdout=IP if argv[0] == "ip" else answers[argv[-1]])
    host = module.ModuleContext({}, runner=runner).read_host_identity()
    assert host.serial == "4c4c4544-0042-3510-8054-b4c04f4d5332"
    assert module.check_host_identity(host, host.name, [], "Not Specified") == []
    assert codes(module.check_host_identity(host, host.name, [], "S-1")) == ["SERIAL_MISMATCH"]


def test_the_wrong_host_is_told_everything_at_once(monkeypatch):
    monkeypatch.setattr(module.socket, "gethostname", lambda: "dr1")
    wanted = {"confirm": "dr1", "expected_addresses": ["10.0.9.1"], "expected_serial": "S-1"}
    shell = module.ModuleContext(wanted, runner=Runner("S-1"))
    assert shell.require_confirmed_host().name == "dr1"
    wanted.update(confirm="dr2", expected_addresses=["10.0.9.9"], expected_serial="S-2")
    with pytest.raises(Refused) as caught:
        shell.require_confirmed_host()
    assert caught.value.code == "WRONG_HOST"
    assert len(caught.value.as_result()["reasons"]) == 3


def played(body, spec=None, **params):
    """Run ``body`` as a module does. Returns the result, and everything that was printed."""
    answer = module_run.call(lambda: module.run_module(spec or {}, body), params)
    return answer.result, answer.text


def test_an_unexpected_error_shows_neither_traceback_nor_values():
    def body(shell):
        raise ValueError("the password is " + shell.params["secret"])

    result, text = played(body, {"secret": {"type": "str", "no_log": True}}, secret="hunter22")
    assert (result["error_code"], result["details"]["exception"]) == ("INTERNAL", "ValueError")
    assert result["details"]["where"].startswith("test_module.py:")
    assert "hunter22" not in text and "Traceback" not in text and "password is" not in text


def test_a_missing_permission_says_become():
    def body(shell):
        raise PermissionError(13, "denied", "/var/lib/etcd")

    result, _text = played(body)
    assert (result["error_code"], "become" in result["remedy"], "/var/lib/etcd" in result["msg"]) == (
        "NOT_PERMITTED",
        True,
        True,
    )


def test_a_refusal_carries_code_reasons_and_remedy():
    def body(shell):
        raise Refused(
            "No.", "X", reasons=[Problem("A", "one", "do a"), Problem("B", "two", "do b", risk=UNCHECKED)], seen=1
        )

    result, _text = played(body)
    assert result["failed"] and result["error_code"] == "X"
    assert [reason["code"] for reason in result["reasons"]] == ["A", "B"]
    assert result["remedy"] == "do a. Do b"
    assert result["details"] == {"seen": 1}
    assert "A: one" in result["msg"] and "B: two (can be overridden)" in result["msg"]


def test_difference_and_states_are_the_same_objects():
    result, _text = played(lambda shell: ModuleOutcome(True, {"a": 1}, {"a": 2}, extra="x"))
    assert (
        result["diff"]
        == {"before": result["before"], "after": result["after"]}
        == {"before": {"a": 1}, "after": {"a": 2}}
    )
    assert (result["changed"], result["extra"], result["actions"]) == (True, "x", [])


def test_what_only_reads_has_no_difference():
    result, _text = played(lambda shell: ModuleOutcome(False))
    assert "diff" not in result and result["before"] is None


# -- hard and soft reasons ---------------------------------------------------------------------------------------------

HARD, SOFT, OTHER = Problem("H", "h"), Problem("S", "s", risk=UNCHECKED), Problem("O", "o", risk=UNCHECKED)


@pytest.mark.parametrize(
    ("reasons", "accept", "code", "standing"),
    [
        ([HARD], [], "H", ["H"]),
        ([HARD], ["H"], "H", ["H"]),
        ([SOFT], [], "S", ["S"]),
        ([SOFT, HARD], ["S"], "H", ["H"]),
        ([SOFT, HARD], [], "H", ["S", "H"]),
        ([SOFT, OTHER], ["S"], "O", ["O"]),
        ([SOFT], ["*"], "S", ["S"]),
    ],
)
def test_what_stands(reasons, accept, code, standing):
    with pytest.raises(Refused) as caught:
        errors.refuse_unless_accepted(reasons, accept, "No.")
    assert caught.value.code == code
    assert [reason.code for reason in caught.value.reasons] == standing


@pytest.mark.parametrize(("reasons", "accept"), [([], []), ([], ["H"]), ([SOFT], ["S"]), ([SOFT, OTHER], ["O", "S"])])
def test_what_yields(reasons, accept):
    assert errors.refuse_unless_accepted(reasons, accept, "No.") == reasons


def test_modules_import_nothing_that_a_node_lacks():
    """A DSM node only has the standard library and the files that Ansible copies there."""
    tests = Path(__file__).resolve().parents[2]
    probe = (
        f"import sys; sys.path.insert(0, {str(tests)!r}); import conftest; "
        "from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle import create, join; "
        "print(sorted({name.split('.')[0] for name in sys.modules} & {'yaml', 'paramiko', 'cryptography', 'requests'}))"
    )
    done = subprocess.run([sys.executable, "-c", probe], capture_output=True, text=True, check=True)
    assert done.stdout.strip() == "[]"


@pytest.mark.parametrize("fails", [False, True])
def test_a_result_has_no_secret_even_if_ansible_leaves_it_there(monkeypatch, fails):
    monkeypatch.setattr("ansible.module_utils.basic.remove_values", lambda value, _secrets: value, raising=False)

    def body(shell):
        said = f"the server rejects {shell.params['secret']}"
        if fails:
            raise Refused(said, "BAD_ARGUMENTS", answers=[said])
        return ModuleOutcome(False, answers=[{"said": (said,)}])

    result, _text = played(body, {"secret": {"type": "str", "no_log": True}}, secret="hunter22\n")
    result.pop("invocation", None)
    assert "rejects ********" in str(result) and "hunter22" not in str(result)
