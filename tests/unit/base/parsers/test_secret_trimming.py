# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Secrets that end with a line break."""

from __future__ import annotations

from unittest import mock

import module_run

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base import module
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers import secret_trimming
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.process import runner

SECRET = {"no_log": True}
PEM = "-----BEGIN KEY-----\nabc\n-----END KEY-----\n"


def test_only_secrets_of_one_line_are_trimmed_and_they_are_masked() -> None:
    spec = {"token": SECRET, "name": {}, "more": SECRET, "sources": {"options": {"passphrase": SECRET}}}
    params = {
        "token": "a \r\n",
        "name": "b\n",
        "more": {"s3": {"key": "c\n", "pem": PEM}},
        "sources": [{"passphrase": "d\n"}],
    }
    assert secret_trimming.trim_secrets(params, spec) == ["a ", "c", PEM, "d"]
    assert params == {
        "token": "a ",
        "name": "b\n",
        "more": {"s3": {"key": "c", "pem": PEM}},
        "sources": [{"passphrase": "d"}],
    }


def test_an_argument_with_a_line_end_is_refused_without_showing_it() -> None:
    (reason,) = runner.check_argv_characters(["restore", "sesame\n"])
    assert reason.code == "ARGV_NOT_ASCII" and "sesame" not in repr(reason)


def test_a_secret_with_a_line_break_stays_out_of_the_system_log() -> None:
    def main() -> None:
        module.run_module(
            {"scp": {"type": "dict", "options": {"password": SECRET}}}, lambda _shell: module.ModuleOutcome(False)
        )

    with mock.patch("syslog.syslog") as logged:
        module_run.call(main, {"scp": {"password": "hunter22\n"}})
    assert "Invoked with" in str(logged.call_args_list)
    assert "hunter22" not in str(logged.call_args_list)
