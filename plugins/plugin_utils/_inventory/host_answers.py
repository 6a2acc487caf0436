# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""The record of what a host has told ``discover``. No side effects."""

from __future__ import annotations

from dataclasses import dataclass, field

from .._plan.observe.host_reports import Result


@dataclass(frozen=True)
class HostAnswers:
    """The results of the modules that queried a host. A result is empty if its query was not needed."""

    cluster: Result = field(default_factory=dict)
    #: The search for ``sdkms-cluster``
    dsm: Result = field(default_factory=dict)
    #: The API's certificates
    tls: Result = field(default_factory=dict)
    config: Result = field(default_factory=dict)
    #: The controller's attempt to reach the API
    route: Result = field(default_factory=dict)
    #: The search for the Python that runs modules, and ``id -u`` with pipelining
    python: Result = field(default_factory=dict)
    pipelined: Result = field(default_factory=dict)

    @property
    def interpreter(self) -> str:
        return str(self.python["stdout"]).strip() if self.python.get("rc") == 0 else ""
