# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A store that was never set up is told from one that has disappeared. Modules refuse both."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Refused
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store import store
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common import host_access


@pytest.mark.parametrize(
    ("trace", "kind"),
    [("none", "new store"), ("settings", "lost store"), ("dangling link", "lost store"), ("file", "lost store")],
)
def test_a_store_is_only_new_if_its_host_has_no_trace_of_it(
    trace: str, kind: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    root, settings = tmp_path / "store", tmp_path / "settings"
    monkeypatch.setattr(store, "SETTINGS_DIRECTORY", str(settings))
    if trace == "settings":
        settings.mkdir()
    elif trace == "dangling link":
        root.symlink_to(tmp_path / "unmounted" / "store")
    elif trace == "file":
        root.touch()

    with pytest.raises(Refused) as refused:
        store.read_store_identities(str(root))

    problem = host_access.diagnose_missing_store(refused.value.as_result())
    assert problem is not None
    assert problem.kind == kind
