# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Distinguishes rehearsal records from records of real recoveries. No side effects."""

from __future__ import annotations

from .._base.output.formatting import Record, coerce_record, coerce_records, coerce_text


def is_rehearsal(drill: Record) -> bool:
    """Return whether a drill is a rehearsal rather than a real recovery.

    The kind is taken from the ID if it was generated, and from the scenario otherwise.
    """
    name = coerce_text(drill.get("id"))
    if name.startswith(("drill", "recovery-")):
        return name.startswith("drill")
    return drill.get("scenario") == "rehearsal"


def is_restored_unchecked(drill: Record) -> bool:
    """Return whether a real recovery restored successfully, but an operator vouched for the keys without proof."""
    last = (coerce_records(drill.get("steps")) or [{}])[-1]
    # An overridden key check is recorded as a successful step, but proves nothing.
    has_ended_well = last.get("name") in ("restore", "prove") and last.get("result") == "ok"
    is_only_unproved = has_ended_well and drill.get("result") == "failed" and not drill.get("differences")
    return is_only_unproved and not is_rehearsal(drill)


def describe_completeness(document: Record) -> str:
    """Describe the completeness of the backup that a recovery would use, if verification could not confirm it."""
    recovery = coerce_record(document.get("recovery"))
    why = coerce_text(recovery.get("not_checked"))
    if not why:
        return ""
    passed = [drill for drill in coerce_records(document.get("drills")) if drill.get("result") == "passed"]
    if any(
        is_rehearsal(drill) and coerce_record(drill.get("backup")).get("id") == recovery.get("backup")
        for drill in passed
    ):
        return "That backup was restored in a rehearsal."
    return f"That backup was not checked for completeness: {why}."
