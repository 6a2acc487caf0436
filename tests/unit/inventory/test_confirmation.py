# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A confirmation names its host as the inventory or Kubernetes spells it."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import build_rerun
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.checks import preflight


@pytest.mark.parametrize(
    ("confirm", "codes"),
    [
        ("DR1.Example.com", []),
        ("dr1.example.com", []),
        ("dr1", []),
        ("dr1.example.org", ["CONFIRM_OTHER_HOST"]),
    ],
)
def test_a_confirmation_may_be_in_lower_case(confirm, codes):
    given = {"host_name": "DR1", "confirm": confirm, "confirm_required": True, "allowed_hosts": []}
    assert [reason.code for reason in preflight._check_target_host(given, "DR1.Example.com")] == codes


@pytest.mark.parametrize(
    ("confirm", "commands"),
    [
        ("", [build_rerun(dsm_confirm="dr1")]),
        ("dr2", [None, build_rerun(dsm_confirm="dr1"), build_rerun(dsm_dr_host="dr2")]),
    ],
)
def test_a_refusal_offers_the_confirmation_as_a_command(confirm, commands):
    given = {"host_name": "dr1", "confirm": confirm, "confirm_required": True, "allowed_hosts": []}
    (reason,) = preflight._check_target_host(given, "dr1")
    assert [way.command for way in reason.ways] == commands


@pytest.mark.parametrize(
    ("refusal", "codes"),
    [
        ({"subject": "dr1"}, []),
        ({"subject": "dr2"}, ["HOST_UNREACHABLE"]),
        ({"subject": "dr1", "hard": False}, ["HOST_UNREACHABLE"]),
    ],
)
def test_a_sudo_error_is_reported_unless_the_caller_refuses_for_that_host(refusal, codes):
    versions = {"ansible_version": "2.19", "ansible_minimum": "2.16", "python_minimum": "3.8"}
    given = {**versions, "host_name": "dr1", "reasons": [{"code": "X", "message": "m", **refusal}]}
    python = {"rc": 1, "stderr": "sudo: a password is required"}
    assert [reason.code for reason in preflight._check_software(given, "dr1", python)] == codes
