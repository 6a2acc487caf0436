# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Mistyped keys in dictionaries and lists, and arguments that YAML has changed."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.checks import command_checks
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import value_checks


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("dsm_backup_source: {prefix: /a/*, bucket: {name: b}}", "dsm_backup_source has an unknown key: prefix"),
        ("dsm_backup_source: {prefix: /a/*, bucket: {name: b}}", "dsm_backup_source is missing path"),
        ("dsm_backup_source: {path: /a/*, layout: per-node}", "dsm_backup_source.layout has an unsupported value"),
        ("dsm_backup_source: {path: backup/*}", "the path in dsm_backup_source is not absolute"),
        (
            "dsm_recovery_sources: [{path: /a/*}, {path: /b/*, adress: x}]",
            "entry 2 of dsm_recovery_sources has an unknown key: adress",
        ),
        ("dsm_recovery_sources: [/a/*]", "entry 1 of dsm_recovery_sources must be a dictionary"),
        ("dsm_former_sources: [{path: /a/*, address: x}]", "entry 1 of dsm_former_sources has an address but no user"),
        ("dsm_other_store: {path: /a, host: x}", "dsm_other_store has an unknown key: host"),
        ("dsm_store_timers: [{job: ship, on_calendar: daily}]", "entry 1 of dsm_store_timers is missing calendar"),
        (
            "dsm_restore_steps: [{name: a, argv: [b], keyerror: c}]",
            "entry 1 of dsm_restore_steps has an unknown key: keyerror",
        ),
        (
            "dsm_open_service_steps: [{name: a, argv: [b], sudo: true}]",
            "entry 1 of dsm_open_service_steps has an unknown key: sudo",
        ),
        ("dsm_attested: [{code: A, subject: b, by: c, on_day: d}]", "entry 1 of dsm_attested is missing at"),
        ("dsm_fence_attested: {by: a, why: b}", "dsm_fence_attested has an unknown key: why"),
        ("dsm_bucket_credentials: {b: {secret_key: x}}", "dsm_bucket_credentials.b has an unknown key: secret_key"),
    ],
)
def test_a_wrong_key_is_named(text: str, said: str) -> None:
    ((name, value),) = yaml.safe_load(text).items()
    assert said in [reason.message for reason in value_checks.check_variable_value(name, value) if reason.is_hard]


def test_a_source_has_the_keys_that_the_roles_take() -> None:
    specs = yaml.safe_load((Path(__file__).parents[3] / "roles/backup_store/meta/argument_specs.yml").read_text())
    keys = specs["argument_specs"]["main"]["options"]["backup_store_sources"]["options"]
    assert value_checks.check_variable_value("dsm_backup_source", {**dict.fromkeys(keys), "path": "/a/*"}) == []


@pytest.mark.parametrize(
    ("text", "is_hard"),
    [
        ("dsm_appliance: {environment: {UMASK: 0022}}", [True]),
        ("dsm_appliance: {join_args: [--mode, 0600]}", [True]),
        ("dsm_appliance: {create_args: [--rack, 010]}", [False]),
        ("dsm_restore_steps: [{name: a, argv: [chmod, 0600, f]}]", [True]),
        ("dsm_join_extra_args: [--release, 4.30]", [False]),
        ("dsm_isolate_argv: [fw, --drop, yes]", [False]),
        ("dsm_appliance: {environment: {UMASK: '0022', THREADS: 4}, join_args: [--mode, '0600']}", []),
    ],
)
def test_an_argument_without_quotes_is_doubted_and_a_file_mode_refused(text: str, is_hard: list[bool]) -> None:
    ((name, value),) = yaml.safe_load(text).items()
    assert [reason.is_hard for reason in value_checks.check_variable_value(name, value)] == is_hard


def test_a_token_that_ends_with_a_line_break_is_not_printed() -> None:
    found = command_checks.check_site_commands({"dsm_isolate_argv": ["fw", "--token", "sesame\n"]}, [])
    assert "dsm_isolate_argv: argument 2 ends with a line break." in [reason.message for reason in found]
    assert "sesame" not in repr(found)
