#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: show
short_description: (Private) Print a plan or a result as text
version_added: 0.2.0
description:
  - Prints lines as they are, where M(ansible.builtin.debug) prints JSON. They also appear if Ansible is configured to
    hide tasks that change nothing.
  - Always runs on the controller.
options:
  msg:
    description: A text, or a list of lines.
    type: raw
    required: true
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.store_group
attributes:
  diff_mode:
    support: N/A
    details: Nothing changes.
"""

EXAMPLES = r"""
- name: Show the plan
  kmsops.fortanix_dsm.show:
    msg: [1. isolate dr1, 2. create a cluster on dr1]
"""

RETURN = r"""
msg:
  description: The printed text.
  returned: success
  type: str
"""

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.module import Outcome, Shell, run_module
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.terminal import as_text


def body(shell: Shell) -> Outcome:
    """Return the text. Only the action of this module can print it."""
    return Outcome(False, msg=as_text(shell.params["msg"]))


def main() -> None:
    run_module({"msg": {"type": "raw", "required": True}}, body)


if __name__ == "__main__":
    main()
