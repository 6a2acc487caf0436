# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of ``dsm_rehearsal_checks`` are validated in advance, and their secrets stay out of messages."""

from __future__ import annotations

import typing as t

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._redirect import rehearsal_checks


@pytest.mark.parametrize(
    "steps",
    [
        "decrypt s3cret",
        ["decrypt s3cret"],
        [{"argv": "decrypt s3cret"}],
        [{"argv": ["decrypt", "s3cret"], "becom": True}],
        [{"tasks": "nsupdate", "settings": {"server": "ns", "key_name": "k", "key_secret": "s3cret"}}],
        [{"tasks": "by_hand"}],
        [{"tasks": "/no/such/file.yml"}],
    ],
)
def test_a_step_that_cannot_be_a_check_is_refused(steps: t.Any) -> None:
    refusals = rehearsal_checks.validate_rehearsal_checks(steps, [])
    assert len(refusals) == 1 and "s3cret" not in str(refusals)


def test_a_command_receives_the_address() -> None:
    step = {"argv": ["decrypt", "https://{address}/", '{"json": 1}', 443]}
    assert rehearsal_checks.validate_rehearsal_checks([step], []) == []
    assert rehearsal_checks.build_check_command(step, "192.0.2.1") == [
        "decrypt",
        "https://192.0.2.1/",
        '{"json": 1}',
        "443",
    ]


def test_neither_the_name_nor_the_failure_of_a_command_has_its_arguments_or_its_output() -> None:
    step = {"argv": ["decrypt", "s3cret"]}
    result = {"start": "now", "rc": 3, "stdout": "s3cret", "stderr": "s3cret", "msg": "s3cret", "cmd": step["argv"]}
    assert rehearsal_checks.name_rehearsal_checks([step]) == ["check 1"]
    assert rehearsal_checks.describe_check_failure(result, {}, step) == "its command ended with exit code 3"
