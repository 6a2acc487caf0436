# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests which files Ansible sends to a host with each module.

Importing one constant adds its whole file to the payload, with everything that the file imports. If a test here fails,
move the name that the module needs to a file without such imports.
"""

from __future__ import annotations

import runpy
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
MODULE_UTILS = ROOT / "plugins" / "module_utils"
TOOL = runpy.run_path(str(ROOT / "tests" / "payload"))
NODE_MODULES = TOOL["MODULES"].split()
#: The action plugin of ``plan`` calls it on the controller, so it has no payload.
SENT_MODULES = sorted({path.stem for path in (ROOT / "plugins" / "modules").glob("*.py")} - {"plan"})
#: These modules run on the backup store, and must rate its backups exactly as a failover would.
RATE_BACKUPS = ("backup_prune", "backup_table", "backup_verify", "report_readiness")
#: They need the observed site and facts about it, but no goals, steps, rules or messages.
SITE_DESCRIPTION = ("_plan/site.py", "_plan/host_kinds.py", "_plan/observe/", "_plan/facts/")
#: Code for the backup store and the controller
NOT_FOR_NODES = ("_drills/", "_report/", "_sftp/", "_ship/", "_store/")
#: The exceptions: what a restore checks on the node, and the SFTP server that receives a backup there
ALSO_FOR_NODES = {
    "_sftp/confined_server.py",
    "_store/backups/decryptability.py",
    "_store/backups/manifest_entries.py",
    "_store/backups/node_compatibility.py",
    "_store/bundle_rules.py",
}


def list_sent_files(module: str) -> set[str]:
    """Return the files of ``module_utils`` in a module's payload."""
    files = TOOL["payload"](ROOT / "plugins" / "modules" / f"{module}.py")
    return {str(path.relative_to(MODULE_UTILS)) for path in files if path.is_relative_to(MODULE_UTILS)}


@pytest.mark.parametrize("module", SENT_MODULES)
def test_the_planner_stays_on_the_controller(module: str) -> None:
    planner_files = {name for name in list_sent_files(module) if name.startswith("_plan/")}
    allowed = SITE_DESCRIPTION if module in RATE_BACKUPS else ()

    assert sorted(name for name in planner_files if not name.startswith(allowed)) == []


def test_dsm_nodes_receive_only_the_store_code_that_they_use() -> None:
    sent = set().union(*map(list_sent_files, NODE_MODULES))

    assert {name for name in sent if name.startswith(NOT_FOR_NODES)} == ALSO_FOR_NODES
