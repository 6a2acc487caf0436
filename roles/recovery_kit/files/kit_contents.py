# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides how each site file is added to a recovery kit.

Only files that are known to be harmless are copied unchanged. All other files are encrypted. Files that contain the kit
password or a vault password are never included.
"""

from __future__ import annotations

import hashlib
import os
from typing import Container

import kit_secrets
from kit_files import Refusal, SiteFile
from kit_passwords import Passwords

ENCRYPTED, AS_IT_IS, LEFT_OUT = "encrypted", "as it is", "left out"


class Kit:
    """The files of a kit in memory, by their path in the kit.

    :param published: the SHA-256 of files that everybody can download
    """

    def __init__(self, passwords: Passwords, published: Container[str] = ()) -> None:
        self.files: dict[str, bytes] = {}
        self.programs: set[str] = set()
        #: one encrypted text for each password that a recovery needs, by its label
        self.vaults: dict[str, bytes] = {}
        #: what became of each file of the site
        self.states: dict[str, str] = {}
        #: where those files are on the controller
        self.origins: set[str] = set()
        self.passwords = passwords
        self._published = published
        #: where the files come from that must not go: those with a password, and those with no key to encrypt them
        self._with_password: list[str] = []
        self._unprotected: list[str] = []
        self._named_secrets: dict[str, list[str]] = {}

    def add(self, file: SiteFile) -> None:
        """Add a site file, or record why it cannot be included."""
        self.origins.add(os.path.realpath(file.origin))
        if self.passwords.are_in(file.data):
            self._leave_out(file)
            return
        if self._is_harmless(file.data):
            self.files[file.path], self.states[file.path] = file.data, AS_IT_IS
        else:
            self._encrypt(file)
        if file.is_program:
            self.programs.add(file.path)
        for label, text in kit_secrets.labels(file.data).items():
            self.vaults.setdefault(label, text)

    def with_state(self, state: str) -> list[str]:
        """Return the paths of the files of the site that have this state."""
        return sorted(path for path, its in self.states.items() if its == state)

    def _is_harmless(self, data: bytes) -> bool:
        return kit_secrets.is_harmless(data) or hashlib.sha256(data).hexdigest() in self._published

    def _leave_out(self, file: SiteFile) -> None:
        self.states[file.path] = LEFT_OUT
        if file.is_needed and not self.passwords.is_one(file.data):
            self._with_password.append(file.origin)

    def _encrypt(self, file: SiteFile) -> None:
        if file.data.startswith(kit_secrets.VAULT):
            message = f"{file.origin} starts with a vault header but also contains other text"
            raise Refusal(
                "FILE_UNUSABLE", message, "remove the extra text, which also prevents Ansible from reading the file"
            )
        key = self.passwords.key
        has_own_key = key is not None and key.is_own
        # Those who know the password of the inventory's vault must not get an SSH key, say, without a decision.
        if not has_own_key and (names := kit_secrets.in_plain_text(file.data)):
            self._named_secrets[file.origin] = names
        elif key is None:
            self._unprotected.append(file.origin)
        else:
            self.files[file.path], self.states[file.path] = key.encrypted(file.data), ENCRYPTED
            if key.label not in self.vaults:
                self.vaults[key.label] = key.encrypted(b"recovery kit")

    def refuse_leaks(self) -> None:
        """Raise :class:`Refusal` if the kit requires a file that cannot be included safely."""
        set_password = "set dsm_recovery_kit_password_file to a password file so that the kit can encrypt them"
        if self._with_password:
            raise Refusal(
                "PLAIN_SECRETS",
                f"the kit password or a vault password appears in {', '.join(self._with_password)}, which the kit "
                "requires",
                "remove the password from these files. If the password is an ordinary word, choose a different one",
            )
        if self._named_secrets:
            listed = "; ".join(f"{origin}: {', '.join(names)}" for origin, names in sorted(self._named_secrets.items()))
            message = f"these files contain secrets in plain text, which a kit must not include: {listed}"
            raise Refusal("PLAIN_SECRETS", message, f"{set_password}, or encrypt them yourself with ansible-vault")
        if self._unprotected:
            message = f"the kit has no password, and these files may contain secrets: {', '.join(self._unprotected)}"
            raise Refusal("PLAIN_SECRETS", message, set_password)
