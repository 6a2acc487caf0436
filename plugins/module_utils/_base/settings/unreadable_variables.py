# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Says why Ansible could not read a variable, without repeating its message, which may quote secrets. Pure."""

from __future__ import annotations

import re

from ..reasons import Reason

CODE = "VARIABLE_UNREADABLE"
#: The option that opens a vault
OPTION = "--ask-vault-pass"
#: The summary adds the option to the commands of a run that has failed with these words.
OPEN_THE_VAULT = f"rerun with {OPTION}"
#: The only secret that a recovery cannot do without. The store has a copy.
SECRETS = "dsm_secrets_content"
_FROM_THE_STORE = (
    f"put the secrets on the DR node (docs/options/without-sgx.md, 'In a disaster'), and add -e {SECRETS}="
)
#: What ansible-core says about a value that it cannot decrypt, before and since 2.19
_CLOSED = re.compile(
    r"no vault secrets|undecryptable|decryption failed|vault password must be specified", re.IGNORECASE
)
_UNDEFINED = re.compile(r"'(\w+)' is undefined")


def is_closed_vault(error: str) -> bool:
    """Whether a message of Ansible is about a vault without the right password."""
    return bool(_CLOSED.search(error))


def has_vault_remedy(text: str) -> bool:
    """Whether a text has the remedy for a closed vault."""
    return OPEN_THE_VAULT in text


def build_unreadable_reason(name: str, error: str) -> Reason:
    """Return why a variable cannot be read. ``error``: the message of Ansible."""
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
