# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explains why Ansible could not read a variable, without repeating its message, which may quote secrets.

No side effects.
"""

from __future__ import annotations

import re

from ..reasons import Reason

CODE = "VARIABLE_UNREADABLE"
#: The option that prompts for the vault password
OPTION = "--ask-vault-pass"
#: If a failure message contains this phrase, the summary adds the option to the commands that it suggests.
OPEN_THE_VAULT = f"rerun with {OPTION}"
#: The only secret that is essential for a recovery. The backup store holds a copy.
SECRETS = "dsm_secrets_content"
_FROM_THE_STORE = (
    f"put the secrets on the DR node (docs/options/without-sgx.md, 'In a disaster'), and add -e {SECRETS}="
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
    """Return whether a message contains the fix for a locked vault."""
    return OPEN_THE_VAULT in text


def build_unreadable_reason(name: str, error: str) -> Reason:
    """Build the reason why a variable cannot be read. ``error`` is Ansible's message."""
    if is_closed_vault(error):
        message = f"{name} is in a vault, but this run does not have the vault password"
        remedy = f"{OPEN_THE_VAULT} (in AWX, with the vault credential)"
        if name == SECRETS:
            remedy += f". If the password is lost, {_FROM_THE_STORE} instead"
        return Reason(CODE, message, remedy)
    undefined = _UNDEFINED.search(error)
    if undefined:
        return Reason(CODE, f"{name} refers to {undefined[1]}, which is not defined", f"define {undefined[1]}")
    return Reason(
        CODE, f"{name} contains a template that cannot be evaluated", "define the variables that it refers to"
    )
