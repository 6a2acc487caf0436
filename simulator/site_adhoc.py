# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``ansible`` for the simulated site in the current directory, as :mod:`site_playbook` is ``ansible-playbook``."""

from __future__ import annotations

from typing import Any

import site_playbook


def main() -> None:
    """Run the module from the command line."""
    site_playbook.simulate(shortcuts=True)
    from ansible.cli.adhoc import main as run_module
    from ansible.executor.task_queue_manager import TaskQueueManager

    begin = TaskQueueManager.run

    def run(manager: TaskQueueManager, play: Any) -> Any:
        import site_modules

        site_modules.take_over()
        return begin(manager, play)

    TaskQueueManager.run = run
    run_module()


if __name__ == "__main__":
    main()
