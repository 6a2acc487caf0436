# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines the labelled fields that tasks and plans supply to the summary of a run. No side effects."""

from __future__ import annotations

import typing as t

#: Severities of a result. The severity selects its colour in a terminal.
GOOD = "good"
CAUTION = "caution"
BAD = "bad"


class SummaryFields(t.NamedTuple):
    """The content of a summary, in print order. Entries have no labels or numbers, but may contain commands."""

    #: The first entry states the outcome. Further entries continue it.
    result: t.Sequence[str] = ()
    #: Which cluster serves clients
    clients: t.Sequence[str] = ()
    data_loss: t.Sequence[str] = ()
    backups: t.Sequence[str] = ()
    #: Each error and each warning is printed with its own label.
    error: t.Sequence[str] = ()
    warning: t.Sequence[str] = ()
    #: Rows that are printed unchanged
    table: t.Sequence[str] = ()
    #: The steps that a preview would carry out
    plan: t.Sequence[str] = ()
    #: Other facts. They are omitted if the run fails.
    note: t.Sequence[str] = ()
    #: Paths of reports
    report: t.Sequence[str] = ()
    #: The operator's next steps, in order
    next: t.Sequence[str] = ()
    #: The severity of the result. If it is empty, the exit status decides.
    severity: str = ""

    def as_result(self) -> dict[str, t.Any]:
        """Return the fields that are not empty, as a module or a filter can return them."""
        result: dict[str, t.Any] = {}
        for name, value in self._asdict().items():
            if value:
                result[name] = value if isinstance(value, str) else list(value)
        return result
