# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nothing of the rehearsal is left on the DR node."""

from __future__ import annotations

import typing as t

CLEAN_UP = "Fix: Rerun molecule test, which cleans up first"


def test_the_node_has_no_cluster(node_state: dict[str, t.Any]) -> None:
    assert node_state["membership"] == "none", f"{node_state['membership_why']}. {CLEAN_UP}"
    assert not node_state["state_files"], f"files of a cluster are left. {CLEAN_UP}"


def test_the_node_has_no_copy_of_a_backup(copied_backups: list[str]) -> None:
    assert not copied_backups, f"{', '.join(copied_backups)} is left. {CLEAN_UP}"


def test_the_isolation_is_lifted(node_state: dict[str, t.Any]) -> None:
    assert not node_state["isolated"], f"the node is still isolated. {CLEAN_UP}"
