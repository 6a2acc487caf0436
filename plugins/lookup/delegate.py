# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
name: delegate
short_description: (Private) Return the task's delegate host
version_added: 0.4.0
author:
  - The kmsops.fortanix_dsm contributors (@kmsops)
description:
  - Templates cannot read the delegate host directly, because before ansible-core 2.19 doing so would evaluate all of
    the host's variables.
"""

EXAMPLES = r"""
- name: Show where the task runs
  ansible.builtin.debug:
    msg: "{{ lookup('kmsops.fortanix_dsm.delegate') }}"
  delegate_to: oor-store
"""

RETURN = r"""
_raw:
  description: The name of the host, or V(localhost) if Ansible has not delegated the task.
  type: list
  elements: str
"""

import typing as t

from ansible.plugins.lookup import LookupBase


class LookupModule(LookupBase):
    def run(self, terms: t.Any, variables: t.Any = None, **kwargs: t.Any) -> list[str]:  # noqa: ARG002
        delegates = variables.get("ansible_delegated_vars") or ["localhost"]
        return [next(iter(delegates))]
