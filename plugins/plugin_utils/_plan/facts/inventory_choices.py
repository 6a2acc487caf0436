# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Describes the inventory lines that have no effect because they are decisions for a single run. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.problems import Problem

CODE = "CHOICE_IN_INVENTORY"
BACKUP = "dsm_backup_id"
APPROVER = "dsm_accepted_by"


class InventoryChoice(t.NamedTuple):
    """An inventory line that makes a decision meant for a single run, such as which backup to restore."""

    name: str
    value: str  # empty if it is unreadable

    @property
    def remedy(self) -> str:
        return f"Remove {self.name} from the inventory, and pass it as an extra variable when you need it"

    def as_reason(self) -> Problem:
        if self.name == BACKUP:
            message = f"the inventory sets {self.name}, so a failover stops until its command chooses a backup"
        elif self.name == APPROVER:
            message = f"the inventory sets {self.name}, so a failover admits no clients until its command gives a name"
        else:
            message = f"the inventory sets {self.name}, which has no effect there"
        return Problem(CODE, message, self.remedy)


def warn_of_inventory_choices(choices: t.Iterable[InventoryChoice], refusals: t.Iterable[Problem]) -> list[str]:
    """Return the warnings for a failover. A line that has caused one of its refusals is not described as ignored."""
    stopping = {refusal.subject for refusal in refusals if refusal.code == CODE}
    warnings = [
        f"{one.remedy}."
        if one.name in stopping
        else f"The inventory sets {one.name}, which this run ignores. {one.remedy}."
        for one in choices
    ]
    return list(dict.fromkeys(warnings))


def find_choice(choices: t.Iterable[InventoryChoice], name: str) -> InventoryChoice | None:
    """Return the inventory's line for a variable, if there is one."""
    return next((choice for choice in choices if choice.name == name), None)
