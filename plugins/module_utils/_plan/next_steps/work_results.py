# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Converts work items to and from plain data, so that they can be passed in module results and facts.

No side effects.
"""

from __future__ import annotations

import enum
import typing as t

from ..._base.harm import Harm
from ..._base.problems import Way
from .work import Kind, Work

Data = t.Mapping[str, t.Any]


def serialise_work(items: t.Iterable[Work]) -> list[t.Any]:
    return [_serialise(work) for work in items]


def _serialise(value: t.Any) -> t.Any:
    if isinstance(value, enum.Enum):
        return value.name
    if isinstance(value, Way):
        return value.as_dict()
    if hasattr(value, "_asdict"):
        return {name: _serialise(field) for name, field in value._asdict().items()}
    if isinstance(value, tuple):
        return [_serialise(item) for item in value]
    return value


def parse_work(items: t.Iterable[Data]) -> list[Work]:
    """Rebuild work items from the output of :func:`serialise_work`."""
    return [
        Work(
            Kind[item["kind"]],
            Harm[item["harm"]],
            tuple(item["hosts"]),
            tuple(item["findings"]),
            tuple(map(Way.from_dict, item["ways"])),
            tuple(item["cautions"]),
            item["forbids_start"],
        )
        for item in items
    ]
