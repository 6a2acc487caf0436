# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""LEGACY: use ``Work.as_dict`` and ``Work.from_dict``."""

from __future__ import annotations

import typing as t

from .work import Work


def serialise_work(items: t.Iterable[Work]) -> list[t.Any]:
    return [work.as_dict() for work in items]


def parse_work(items: t.Iterable[t.Mapping[str, t.Any]]) -> list[Work]:
    return [Work.from_dict(item) for item in items]
