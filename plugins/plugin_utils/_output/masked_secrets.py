# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Handles the secret masking of ansible-core 2.22 and later, which applies only to output and to callbacks.

Every value in a fully encrypted file counts as a secret, even "restore" or 1, and is also masked in keys.
"""

from __future__ import annotations

import typing as t

try:
    from ansible.module_utils.secrets import mask_secrets as _mask_registered
except ImportError:
    _mask_registered = None


def is_masking_available() -> bool:
    return _mask_registered is not None


def mask_secrets(text: str) -> str:
    """Return the text with secrets masked, as Ansible would print it."""
    return _mask_registered(text) if _mask_registered else text


def mask_values(value: t.Any) -> t.Any:
    """Return plain data with the secrets in its strings masked. Its keys are unchanged."""
    if isinstance(value, dict):
        return {key: mask_values(entry) for key, entry in value.items()}
    if isinstance(value, (list, tuple)):
        return [mask_values(entry) for entry in value]
    return mask_secrets(value) if isinstance(value, str) else value


def allow_plain_keys(value: t.Any) -> t.Any:
    """Wrap a result, or part of one, so that masked keys can be looked up by their plain names. Nothing is unmasked."""
    if not _mask_registered:
        return value
    if isinstance(value, list):
        return [allow_plain_keys(entry) for entry in value]
    return _MaskedMapping(value) if isinstance(value, dict) else value


class _MaskedMapping(dict[str, t.Any]):
    def __contains__(self, key: t.Any) -> bool:
        return super().__contains__(self._spell(key))

    def __getitem__(self, key: str) -> t.Any:
        return allow_plain_keys(super().__getitem__(self._spell(key)))

    def get(self, key: str, default: t.Any = None) -> t.Any:
        return allow_plain_keys(super().get(self._spell(key), default))

    def _spell(self, key: str) -> str:
        return key if super().__contains__(key) else mask_secrets(key)
