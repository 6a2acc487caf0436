# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explains why Ansible could not read a variable, without repeating its message, which may quote secrets.

No side effects.
"""

from __future__ import annotations

import re

from ...module_utils._base.output.playbook_commands import build_rerun
from ...module_utils._base.problems import Problem, Way

CODE = "VARIABLE_UNREADABLE"
#: The option that prompts for the vault password
OPTION = "--ask-vault-pass"
#: If a failure has this way, the summary adds the option to every command that it suggests.
OPEN_THE_VAULT = Way(f"rerun with {OPTION} (in AWX, with the vault credential)", build_rerun())
#: The only secret that is essential for a recovery. The backup store holds a copy.
SECRETS = "dsm_secrets_content"
_FROM_THE_STORE = Way(
    "if the password is lost, put the secrets on the DR node (docs/options/without-sgx.md, 'In a disaster'), and "
    "leave the variable empty",
    build_rerun(**{SECRETS: ""}),
)
#: ansible-core's errors for a value that it cannot decrypt, both before and since 2.19
_CLOSED = re.compile(
    r"no vault secrets|undecryptable|decryption failed|vault password must be specified", re.IGNORECASE
)
_UNDEFINED = re.compile(r"'(\w+)' is undefined")


def is_closed_vault(error: str) -> bool:
    """Return whether an Ansible error indicates a missing or incorrect vault password."""
    return bool(_CLOSED.search(error))


def has_vault_remedy(text: str) -> bool:
    """Return whether Ansible quotes our fix for a locked vault. A filter can report an error only as text."""
    return OPEN_THE_VAULT.text in text


def build_unreadable_reason(name: str, error: str) -> Problem:
    """Build the reason why a variable cannot be read. ``error`` is Ansible's message."""
    if is_closed_vault(error):
        message = f"{name} is in a vault, but this run does not have the vault password"
        return Problem(CODE, message, [OPEN_THE_VAULT, _FROM_THE_STORE] if name == SECRETS else OPEN_THE_VAULT)
    undefined = _UNDEFINED.search(error)
    if undefined:
        return Problem(CODE, f"{name} refers to {undefined[1]}, which is not defined", f"define {undefined[1]}")
    return Problem(
        CODE, f"{name} contains a template that cannot be evaluated", "define the variables that it refers to"
    )
