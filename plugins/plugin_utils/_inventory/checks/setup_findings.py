# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""What ``check_setup`` has found on the hosts. The defaults describe a host that was not surveyed. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ..._plan.observe.host_reports import Result


class FileState(t.TypedDict):
    exists: bool
    #: Whether all users can read or write it
    is_open: bool


@dataclass(frozen=True)
class HostFindings:
    """The survey of one host."""

    #: The user that runs modules. If they do not run, this is None, and ``failure`` is the result that says why.
    user_id: int | None = None
    failure: Result = field(default_factory=dict)
    interpreter: str = ""
    #: Whether each program that the site's commands run here was found
    programs: t.Mapping[str, bool] = field(default_factory=dict)
    #: By path: the files that could be examined
    files: t.Mapping[str, FileState] = field(default_factory=dict)
    #: The paths of ``config.yaml``, of the API's CA, and of the directories that a restored cluster delivers to
    config_path: str = ""
    authority_path: str = ""
    recovery_directories: t.Sequence[str] = ()
    free_bytes: int | None = None
    host_keys: str = ""
    openssh: str = ""
    #: The DSM version of a node that has no cluster
    version: str = ""
    #: The results of ``cluster_info``, and of ``backup_config`` with the current backup sections
    cluster: Result = field(default_factory=dict)
    sections: Result = field(default_factory=dict)

    def is_missing(self, path: str) -> bool:
        return path in self.files and not self.files[path]["exists"]


@dataclass(frozen=True)
class StoreFindings:
    """The results of the modules that have run on a store."""

    delivery: Result = field(default_factory=dict)
    account: Result = field(default_factory=dict)
    listings: t.Sequence[Result] = ()
    backups: Result = field(default_factory=dict)
    events: Result = field(default_factory=dict)
    #: By DR node: the results of ``ssh-keyscan``
    routes: t.Mapping[str, t.Sequence[Result]] = field(default_factory=dict)


@dataclass(frozen=True)
class ControllerFindings:
    """Whether each program that isolates nodes or redirects clients was found."""

    programs: t.Mapping[str, bool] = field(default_factory=dict)


@dataclass(frozen=True)
class ApiFindings:
    """What ``dsm_api_host`` has found: the addresses of the service name, and the result of ``canary``."""

    service: t.Sequence[Result] = ()
    canary: Result = field(default_factory=dict)


@dataclass(frozen=True)
class NextPlaybookFindings:
    """What the checks of the first day's other playbooks have found on one host."""

    #: The checks that have not finished
    pending: t.Sequence[str] = ()
    #: By playbook: the reasons why it would stop
    refusals: t.Mapping[str, t.Sequence[Result]] = field(default_factory=dict)
