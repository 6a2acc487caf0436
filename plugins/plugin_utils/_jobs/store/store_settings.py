# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Reads the options of the ``backup_store`` role and the store's settings."""

from __future__ import annotations

import json
import os
import typing as t
from functools import cached_property

from ....module_utils._base.names import parse_item_list
from ..._action.job_task import JobTask
from ..._plan.observe.host_reports import Result
from ..._settings.host_variables import evaluate_value

#: The minimum versions that the modules support
_OLDEST_SSH_LIBRARY = {"paramiko": [3, 5]}
_OLDEST_BUCKET_LIBRARIES = {"boto3": [1, 42], "azure-storage-blob": [12, 30]}
_KEYS_OF_OTHER_STORE = "/etc/kmsops/other_known_hosts"


class StoreSettings:
    """Each value is read when it is first needed, so that an unreadable one stops only the work that depends on it.

    :param is_partial: leave the drop box and the timers as they are
    :param host: the store, if it is not the play's host
    """

    def __init__(self, task: JobTask, is_partial: bool, host: str = "") -> None:
        self._task = task
        self._is_partial = is_partial
        self._host = host or None

    @cached_property
    def path(self) -> str:
        return str(self._task.setting("dsm_store_path"))

    @cached_property
    def etc(self) -> str:
        return str(self._task.read_variable("backup_store_etc"))

    @cached_property
    def venv(self) -> str:
        return str(self._task.setting("dsm_store_venv", self._host))

    @property
    def python(self) -> str:
        return f"{self.venv}/bin/python3"

    @cached_property
    def wheelhouse(self) -> str:
        return self._task.find_controller_file(self._task.setting("dsm_store_wheelhouse", self._host))

    @cached_property
    def key_file(self) -> str:
        return str(self._task.setting("dsm_store_key_file"))

    @cached_property
    def known_hosts(self) -> str:
        return _KEYS_OF_OTHER_STORE if self._replicates else str(self._task.setting("dsm_store_known_hosts"))

    @property
    def role_path(self) -> str:
        return str(self._task.variables["role_path"])

    @cached_property
    def is_second(self) -> bool:
        return bool(self._task.option("backup_store_second"))

    @cached_property
    def authorizes(self) -> bool:
        return bool(self._task.option("backup_store_authorize"))

    @cached_property
    def sources(self) -> list[Result]:
        return list(evaluate_value(self._task.read_variable("backup_store_sources")))

    @cached_property
    def reads_buckets(self) -> bool:
        """The sources after a failover count too, so that nothing has to be installed during a disaster."""
        sources = list(self.sources)
        if not self.is_second:
            sources += self._task.derived_setting("dsm_recovery_sources")
            sources += self._task.derived_setting("dsm_former_sources")
        return any(isinstance(source, t.Mapping) and source.get("bucket") for source in sources)

    @cached_property
    def drop_user(self) -> str:
        return "" if self._is_partial or self._replicates else str(self._task.setting("dsm_drop_user"))

    @cached_property
    def drop_keys(self) -> list[str]:
        return parse_item_list(self._task.setting("dsm_drop_keys"), "\n")

    @cached_property
    def timers(self) -> list[Result]:
        """The configured timers, including a pruning timer whose settings are unsafe."""
        if self._is_partial or self._only_repairs:
            return []
        return list(self._task.setting("dsm_second_store_timers" if self._replicates else "dsm_store_timers"))

    @cached_property
    def leaves_timers(self) -> bool:
        return bool(self._task.option("backup_store_leave_timers")) or self._only_repairs

    def list_requirements(self, look: Result) -> list[str]:
        """Return the requirements files. Timers that this run leaves alone, such as another cluster's, need Ansible."""
        keeps_own_timers = self.leaves_timers and bool(look.get("units"))
        lists = [str(self._task.read_variable("backup_store_requirements"))]
        if self.timers or keeps_own_timers or look.get("has_other_units"):
            lists.append(str(self._task.read_variable("backup_store_timer_requirements")))
        if self.reads_buckets:
            lists.append("buckets.txt")
        return lists

    def build_probe(self) -> str:
        """Return a program that tests the packages. Importing the buckets' SDKs would add a second to every run."""
        oldest = {**_OLDEST_SSH_LIBRARY, **(_OLDEST_BUCKET_LIBRARIES if self.reads_buckets else {})}
        return (
            f"import sys, paramiko{', ansible.cli.playbook' if self.timers else ''}; "
            "from importlib.metadata import version; "
            'sys.exit(any(list(map(int, version(name).split(".")[:2])) < oldest '
            f"for name, oldest in {json.dumps(oldest)}.items()))"
        )

    def locate_role_file(self, name: str) -> str:
        return os.path.join(self.role_path, "files", name)

    @cached_property
    def _replicates(self) -> bool:
        return self.is_second and self._task.host in self._task.site.second_stores

    @cached_property
    def _only_repairs(self) -> bool:
        return self._replicates and self._task.setting("dsm_replicate_state") == "repaired"
