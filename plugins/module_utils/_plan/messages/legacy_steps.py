# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Converts steps to the released result format, with the keys ``do``, ``on`` and ``what``. No side effects."""

from __future__ import annotations

import typing as t

from ..plan_types import Step, join_names

#: The value of ``do`` for steps that have a different name in the code
_DO = {
    "await_quorum": "wait",
    "await_start": "await",
    "check_keys": "prove",
    "check_service": "probe",
    "copy_config": "configure",
    "enable_backups": "deliver",
    "join_as_guest": "visit",
    "keep_member": "adopt",
    "lift_isolation": "connect",
    "lower_copies": "lower",
    "raise_copies": "replicate",
    "record_members": "enrol",
}


def name_legacy_step(step: Step) -> str:
    return _DO.get(step.kind.name, step.kind.name)


def build_legacy_step(step: Step) -> dict[str, t.Any]:
    """Return a step's ``name`` together with the released keys ``do``, ``on`` and ``what``."""
    on = step.subject or join_names(step.nodes)
    what: str | int = step.cluster or step.datacenter or step.purpose or step.source or join_names(step.nodes)
    if step.kind.name in ("restore", "verify", "prune", "accept"):
        what = step.backup or step.generation
    return {"name": step.kind.name, "do": name_legacy_step(step), "on": on, "what": what}
