# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A digest changes with what a rehearsal tests, and with nothing else."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.rehearsed_settings import (
    digest_rehearsed_settings,
)


def restore(*argv, name="restore", **more):
    return {"dsm_restore_steps": [{"name": name, "argv": list(argv)}], **more}


def list_changes(before, after):
    old, new = digest_rehearsed_settings(before), digest_rehearsed_settings(after)
    return [name for name in old if old[name] != new[name]]


@pytest.mark.parametrize(
    ("before", "after"),
    [
        (restore("/opt/restore", "{archive}"), restore("/opt/restore2", "{archive}")),
        (restore("/opt/restore", "--mode", "full"), restore("/opt/restore", "--mode", "quick")),
        (restore("sh", "-c", "stop; load"), restore("sh", "-c", "load")),
        (restore("{{ words }}", words=["a"]), restore("{{ words }}", words=["b"])),
    ],
)
def test_a_changed_command_is_noticed(before, after):
    assert list_changes(before, after) == ["dsm_restore_steps"]


def test_a_changed_isolation_is_noticed():
    assert list_changes({"dsm_isolation": "firewall"}, {"dsm_isolation": "tasks/isolate.yml"}) == ["dsm_isolation"]


@pytest.mark.parametrize(
    "write",
    [
        lambda word: restore("load", "{{ vault_login }}", vault_login=word),
        lambda word: restore("{{ inventory_dir }}/load", inventory_dir=word),
        lambda word: restore("load", "--password", word),
        lambda word: restore("load", f"--api-key={word}"),
        lambda word: restore("load", f"https://ada:{word}@example.com/backup"),
        lambda word: restore("load", object()),
        lambda word: restore("load", name=word, dsm_run_id=word),
        lambda word: restore("{{ loop }}", loop=["{{ loop }}"], dsm_isolation_allow=[] if word == "one" else None),
    ],
)
def test_secrets_paths_and_names_have_no_effect(write):
    assert list_changes(write("one"), write("other")) == []
