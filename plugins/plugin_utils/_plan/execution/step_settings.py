# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The settings from which the arguments of a step's tasks are built. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..observe.host_reports import Result

#: Seconds, or a number with a unit. The action plugin converts it when it calls a module.
Duration = int | float | str


@dataclass(frozen=True, kw_only=True)
class RoleOptions:
    """The options that ``carry_out`` takes from the role that calls it, without the name of that role."""

    store: str = ""
    store_datacenter: str = ""
    report_host: str = ""
    production: t.Sequence[Result] = ()
    port: int = 443
    staging: str = "/var/lib/kmsops-staging"
    host_key_file: str = "/etc/ssh/ssh_host_ed25519_key.pub"
    push_address: str = ""
    push_port: int | str = 0
    push_user: str = ""
    forbidden_paths: t.Sequence[str] = ()
    isolate_become: bool = False
    minimum_size: int = 0
    backup_wait: Duration = 3600
    join_timeout: Duration = 3600
    prove_timeout: Duration = 300
    remove_timeout: Duration = 1800
    timeout: Duration = 120

    def list_durations(self) -> dict[str, Duration]:
        """Return the durations that steps use, possibly long after the first change."""
        names = ("backup_wait", "join_timeout", "prove_timeout", "remove_timeout", "timeout")
        return {f"carry_out_{name}": getattr(self, name) for name in names}


@dataclass(frozen=True, kw_only=True)
class RoleSettings(RoleOptions):
    """What a call of ``carry_out`` reads once, at its start. Tasks find it in ``__carry_out_settings``."""

    # The goal
    is_status: bool
    is_rehearsal: bool
    cleans_up: bool  # a rehearsal that wipes its cluster at the end
    is_failover: bool
    admits_clients: bool
    goes_on_unrecorded: bool
    # The run
    began: float
    operator: str
    awx_job: str
    accept: t.Sequence[str]
    run_id: str  # dsm_run_id
    new_run_id: str  # for a rehearsal or recovery that has no ID yet
    # Hosts
    nodes: t.Sequence[str]
    api_host: str
    probers: t.Sequence[str]  # the hosts from which the API is queried, the controller last
    senders: t.Sequence[str]  # the nodes that would deliver the backups of a restored cluster
    # The service
    api_ca: str
    service_name: str
    service_address: str
    config_path: str
    # The store
    store_host: str  # never empty, because Ansible refuses an empty delegate_to even in a task that it skips
    other_stores: t.Sequence[str]
    cluster_id: str
    store_path: str
    store_key: str
    store_python: str
    known_hosts: str
    sources: t.Sequence[Result]
    report_directory: str


class SettingSource(t.Protocol):
    """Reads a setting when a step needs it. An unreadable one raises ``Refused``, and so stops only that step."""

    def read(self, name: str, host: str | None = None) -> t.Any: ...

    def read_or_default(self, name: str) -> t.Any: ...

    def read_scenario(self) -> str: ...

    def read_rpo_target(self) -> Duration: ...

    def find_task_file(self, name: str) -> str: ...

    def find_isolation_file(self, host: str) -> str: ...

    def list_blocked_endpoints(self, production: t.Sequence[Result]) -> list[Result]: ...


@dataclass(frozen=True, kw_only=True)
class StepSettings:
    """The settings of one plan of ``carry_out``."""

    role: RoleSettings
    source: SettingSource
    #: Whether the run carries out the plan's first step, instead of only reporting it
    is_followed: bool
    #: The names of the entries in ``dsm_rehearsal_checks`` that the goal includes
    checks: t.Sequence[str]
    #: The ID with which the run marks the cluster that it creates, or ""
    run_id: str
