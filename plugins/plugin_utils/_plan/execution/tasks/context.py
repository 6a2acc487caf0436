# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""What the builders of all kinds of steps share. No side effects."""

from __future__ import annotations

import dataclasses
import math
import typing as t
from dataclasses import dataclass

from .....module_utils._base.parsers.durations import parse_duration
from .....module_utils._base.settings.appliance import read_api_port
from ...plan_types import Step
from ...site import Node
from ..run_facts import ObservedRun
from ..step_settings import StepSettings
from ..step_target import find_step_target
from .events import StepEvent

Data = dict[str, t.Any]
#: The seconds between two attempts of a task that waits for the service
RETRY_SECONDS = 5


@dataclass(frozen=True, kw_only=True)
class TaskValues:
    """The values that one task file reads. No field has a default, and none may hold a secret."""


@dataclass(frozen=True, kw_only=True)
class ApiEndpoint:
    """The ``endpoint`` option of the ``canary`` module."""

    address: str
    host: str  # the name that the certificate must have
    port: int


def as_plain(value: object) -> t.Any:
    """Return typed values as Ansible passes them to tasks. A missing part becomes an empty dictionary."""
    if dataclasses.is_dataclass(value):
        return {field.name: as_plain(getattr(value, field.name)) for field in dataclasses.fields(value)}
    if isinstance(value, (list, tuple)):
        return [as_plain(item) for item in value]
    return {} if value is None else value


class RunContext:
    """The observed site and the settings."""

    def __init__(self, run: ObservedRun, settings: StepSettings) -> None:
        self.run = run
        self.settings = settings
        self.role = settings.role
        self.read = settings.source.read

    def build_node_endpoint(self, address: str) -> ApiEndpoint:
        """Return the API of the cluster on one node."""
        port = read_api_port(self.read("dsm_appliance"))
        return ApiEndpoint(address=address, host=self.role.service_name or address, port=port)

    def build_service_endpoint(self) -> ApiEndpoint:
        """Return the API as clients reach it."""
        role = self.role
        port = role.port if role.port != 443 else self.read_service_port()
        return ApiEndpoint(address=role.service_address or role.service_name, host=role.service_name, port=port)

    def read_service_port(self) -> int:
        return read_api_port(self.read("dsm_appliance"), of_service=True)

    def read_serial(self, host: str) -> str:
        return str(self.read("dsm_serial", host) or "")

    def count_retries(self, seconds_each: int = RETRY_SECONDS) -> int:
        """Return how often a task is repeated while it waits for the service."""
        return math.ceil(parse_duration(self.role.timeout) or 0) // seconds_each


class StepContext(RunContext):
    """One step of a plan.

    :param waived: the codes that the operator has overridden for this step
    """

    def __init__(self, run: ObservedRun, settings: StepSettings, step: Step, waived: t.Sequence[str] = ()) -> None:
        super().__init__(run, settings)
        self.step = step
        self.target = find_step_target(run, step)
        self.node = run.site.nodes.get(self.target.host) or Node(step.node, machine="")
        # An override applies to one host and day, which only the planner can check. Modules accept bare codes.
        self.accept = [*self.role.accept, *waived]

    def build_event(self, kind: str, data: t.Mapping[str, object], subject: str = "") -> StepEvent:
        """Return an event, by default about the step's node."""
        return StepEvent(kind, subject or self.target.node, {**data, "login": self.role.operator})
