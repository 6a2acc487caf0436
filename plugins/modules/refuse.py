#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: refuse
short_description: (Private) Fail with all reasons
version_added: 0.3.0
description:
  - Fails like M(ansible.builtin.fail), with one line per reason. If there are no reasons, the task succeeds.
  - It also returns the command-line options that the reasons suggest, which the run's summary turns into commands.
  - Always runs on the controller.
options:
  reasons:
    description: >-
      The reasons for the refusal. Each has a C(code), a C(message) and a C(remedy), and may have C(hard), C(token) and
      C(offers).
    type: list
    elements: dict
    required: true
  accepted:
    description: The codes that this run already overrides, as a list or a string.
    type: raw
  notes:
    description: Lines to print before the reasons.
    type: list
    elements: str
    default: []
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.store_group
attributes:
  diff_mode:
    support: N/A
    details: This module makes no changes.
"""

EXAMPLES = r"""
- name: Stop if the next step is refused
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ carry_out_plan.refusals }}"
"""

RETURN = r"""
msg:
  description: The notes and the reasons.
  returned: always
  type: str
refusal:
  description: The C(notes) and the C(reasons) as data, for the summary of the run.
  returned: always
  type: dict
  version_added: 0.7.0
"""

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.module import (
    ModuleContext,
    ModuleOutcome,
    run_module,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.reason_wording import build_refusal_result

ARGUMENT_SPEC = {
    "reasons": {"type": "list", "elements": "dict", "required": True},
    "accepted": {"type": "raw"},
    "notes": {"type": "list", "elements": "str", "default": []},
}


def build_refusal_outcome(context: ModuleContext) -> ModuleOutcome:
    """Return the refusal text. Only this module's action plugin fails the task with it."""
    options = context.params
    return ModuleOutcome(False, **build_refusal_result(options["reasons"], options["accepted"], options["notes"]))


def main() -> None:
    run_module(ARGUMENT_SPEC, build_refusal_outcome)


if __name__ == "__main__":
    main()
