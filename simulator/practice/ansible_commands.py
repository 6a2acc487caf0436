# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the real ``ansible-playbook``, ``ansible`` and ``ansible-inventory``, confined to the simulated site."""

from __future__ import annotations

import importlib
import os
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import site_playbook
from summary_data import SUMMARY_VARIABLE

from .confinement import Confinement
from .workspace import Workspace

COMMAND_LINES = {"ansible": "adhoc", "ansible-inventory": "inventory", "ansible-playbook": "playbook"}
NOTICE = "This run was SIMULATED: no DSM and no real host took part."


class Run:
    """One command of Ansible on the site."""

    def __init__(self, workspace: Workspace, program: str) -> None:
        self._workspace, self._program = workspace, program
        self._has_played = False

    def start(self) -> None:
        """Run the command line of this process, and exit."""
        self._confine_process()
        command_line = importlib.import_module(f"ansible.cli.{COMMAND_LINES[self._program]}")
        self._add_vault_identity()
        self._check_inventories()
        self._confine_tasks()
        process = os.getpid()
        try:
            command_line.main()
        finally:
            if self._has_played and os.getpid() == process:
                self._lock_inventories()
                print(NOTICE, file=sys.stderr)

    def _confine_process(self) -> None:
        confinement = Confinement(self._workspace.top)
        confinement.track_directories()
        site_playbook.simulate(shortcuts=True, guard=confinement.watch)
        from site_shortcuts import cache

        confinement.admit_cache(cache.DIRECTORY.resolve())

    def _add_vault_identity(self) -> None:
        """Add the password of the inventory's lock file to the vault identities that the user has configured."""
        from ansible import constants

        lock = f"practice@{self._workspace.lock_password}"
        constants.DEFAULT_VAULT_IDENTITY_LIST = [*constants.DEFAULT_VAULT_IDENTITY_LIST, lock]

    def _check_inventories(self) -> None:
        """Refuse foreign inventories before Ansible reads them, and unknown hosts after it has read them."""
        from ansible.inventory.manager import InventoryManager

        parse = InventoryManager.parse_sources

        def parse_own(inventory: Any, *given: Any, **options: Any) -> None:
            self._refuse_other_sources(inventory._sources)
            parse(inventory, *given, **options)
            # Only now can the collection be imported.
            from . import tasks

            for name, host in inventory.hosts.items():
                tasks.admit_host(name, str(host.vars.get("ansible_host", name)))

        InventoryManager.parse_sources = parse_own

    def _refuse_other_sources(self, sources: Sequence[str]) -> None:
        from ansible.errors import AnsibleError

        top = self._workspace.top
        for source in sources:
            is_list_of_hosts = "," in source and not os.path.exists(source)
            if not is_list_of_hosts and not Path(source).resolve().is_relative_to(top):
                raise AnsibleError(
                    f"The inventory {source} does not belong to the simulated site. Nothing was run. Fix: use -i "
                    f"{top / 'inventory'}, or type exit to leave this shell and work on real hosts."
                )

    def _confine_tasks(self) -> None:
        from ansible.executor.task_queue_manager import TaskQueueManager

        run = TaskQueueManager.run

        def run_confined(manager: Any, play: Any) -> Any:
            if not self._has_played:
                self._has_played = True
                self._begin_first_play()
            return run(manager, play)

        TaskQueueManager.run = run_confined

    def _begin_first_play(self) -> None:
        import site_modules

        from . import tasks

        if self._program == "ansible-playbook":
            self._workspace.last_run.unlink(missing_ok=True)
            os.environ[SUMMARY_VARIABLE] = str(self._workspace.last_run)
        else:
            site_modules.take_over()
        tasks.confine()

    def _lock_inventories(self) -> None:
        """Lock what ``discover`` may have written."""
        top = self._workspace.top
        for hosts in {*top.glob("*/hosts.yml"), *Path.cwd().glob("*/hosts.yml")}:
            if hosts.resolve().is_relative_to(top):
                self._workspace.lock_inventory(hosts.parent)


def main() -> None:
    Run(Workspace.of_shell(), sys.argv[0]).start()
