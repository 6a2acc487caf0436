# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""The record with which tasks tell the summary that something has not been signed."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ...module_utils._base.problems import Problem


@dataclass
class SigningFailures:
    #: Backup store -> the problems of the latest attempt to sign there, as plain data
    by_store: dict[str, list[dict[str, t.Any]]] = field(default_factory=dict)

    def list_problems(self, store: str) -> list[Problem]:
        return [Problem.from_dict(problem) for problem in self.by_store[store]]
