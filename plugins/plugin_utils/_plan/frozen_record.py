# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The base of the planner's large records, whose fields are too many to pass by position. No side effects."""

from __future__ import annotations

import typing as t

Record = t.TypeVar("Record", bound="FrozenRecord")


class FrozenRecord:
    """Gives a frozen dataclass the ``_replace`` method of the planner's named tuples."""

    def _replace(self: Record, **changes: t.Any) -> Record:
        """Return a changed copy. ``dataclasses.replace`` would set every field again, which slows the search down."""
        copy = object.__new__(type(self))
        fields = copy.__dict__
        fields.update(self.__dict__)
        fields.update(changes)
        if len(fields) != len(self.__dict__):
            raise TypeError(f"{type(self).__name__} has no field {', '.join(changes.keys() - self.__dict__.keys())}")
        return copy
