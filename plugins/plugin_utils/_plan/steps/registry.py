# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Maps each step name to the kind of step declared in this package. No side effects."""

from __future__ import annotations

from ..plan_types import StepKind
from . import host_steps, member_steps, recovery_steps, service_steps, store_steps

STEP_KINDS: dict[str, StepKind] = {
    declared.name: declared
    for module in (host_steps, member_steps, recovery_steps, service_steps, store_steps)
    for declared in vars(module).values()
    if isinstance(declared, StepKind)
}
