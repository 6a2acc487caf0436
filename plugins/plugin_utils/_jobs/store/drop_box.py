# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Describes the account to which DSM can deliver on the store itself, and inspects it."""

from __future__ import annotations

from dataclasses import dataclass, replace

from ..._action.job_task import JobTask
from ..._setup.store_setup import StoreState
from .store_files import StoreFiles
from .store_settings import StoreSettings


@dataclass(frozen=True)
class DropBox:
    """What the tasks write. The default stands for a store without a drop box."""

    user: str = ""
    path: str = ""
    incoming: str = ""
    rule: str = ""
    public_keys: str = ""
    rule_file: str = "/etc/ssh/sshd_config.d/10-kmsops-drop-box.conf"
    keys_file: str = "/etc/ssh/kmsops-drop-box.keys"


def describe_drop_box(task: JobTask, store: StoreSettings) -> DropBox:
    if not store.drop_user:
        return DropBox()
    path = str(task.setting("dsm_drop_path"))
    box = DropBox(store.drop_user, path, f"{path}/incoming", public_keys="\n".join(map(str, store.drop_keys)) + "\n")
    return replace(box, rule=StoreFiles(task).render("drop_box.conf.j2", box=box))


def inspect_drop_box(task: JobTask, box: DropBox, state: StoreState) -> StoreState:
    """Return the state with the results about the drop box."""
    if not box.user:
        return state
    return replace(
        state,
        drop_account=task.run_program("getent", "passwd", box.user),
        drop_files=[task.read_file(path) for path in (box.rule_file, box.keys_file, "/etc/ssh/sshd_config")],
        sshd=task.run_program("/usr/sbin/sshd", "-t"),
        drop_directories=[task.examine_file(path) for path in (box.path, box.incoming)],
    )
