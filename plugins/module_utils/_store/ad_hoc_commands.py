# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds commands that run a single module on the store. No side effects."""

from __future__ import annotations

import json
import shlex

from .._base.output.playbook_commands import AnsibleCommand


def build_store_command(module: str, **options: str) -> AnsibleCommand:
    """Return the command that runs one of this collection's modules with the given options."""
    arguments = " ".join(f"{name}={_quote_value(value)}" for name, value in options.items())
    return AnsibleCommand("", ad_hoc=f"dsm_store -b -m kmsops.fortanix_dsm.{module} -a {shlex.quote(arguments)}")


def _quote_value(value: str) -> str:
    """Quote a value for Ansible, which splits the arguments again after the shell."""
    return value if shlex.quote(value) == value else json.dumps(value, ensure_ascii=False)
