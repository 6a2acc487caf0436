# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Decides which encrypted files are stored with the backups, and whether one has to be made. No side effects."""

from __future__ import annotations

import hashlib
import typing as t
from dataclasses import dataclass, field
from functools import cached_property

from ...module_utils._base.problems import Problem, Problems
from .escrow_recipients import Recipients, read_recipient_certificates

_ENCRYPT = "openssl cms -encrypt -binary -aes256 -outform PEM -in SECRETS -out FILE RECIPIENT.pem"


@dataclass(frozen=True, kw_only=True)
class Escrow:
    """What the controller and a member have."""

    #: The text of each file with recipients, by path. Without any, ``config.yaml`` is not stored.
    recipient_files: t.Mapping[str, str] = field(default_factory=dict)
    bundle_path: str = ""
    #: By mistake, it may contain unencrypted secrets.
    bundle: str = field(default="", repr=False)
    members: t.Sequence[str] = ()
    #: The healthy member, and the directory of its encrypted file
    member: str = ""
    directory: str = ""
    config_path: str = ""
    has_config: bool = False
    #: It stays on the member, because it would help to guess a password if the rest of the file is known.
    config_checksum: str = field(default="nothing", repr=False)
    #: The :attr:`ingredients` of the member's encrypted file, if it has one
    made_of: str = field(default="", repr=False)

    @cached_property
    def recipients(self) -> Recipients:
        return read_recipient_certificates(self.recipient_files)

    @property
    def certificates(self) -> dict[str, str]:
        """The certificates, by their paths on the member."""
        return {f"{self.directory}/{_hash(text)[:16]}.pem": text for text in self.recipients["certificates"]}

    @property
    def ingredients(self) -> str:
        """The checksums of ``config.yaml`` and its recipients. If they change, the file is encrypted again."""
        return f"config {self.config_checksum} to {' '.join(sorted(map(_hash, self.recipients['certificates'])))}"

    @property
    def is_current(self) -> bool:
        return self.made_of.strip() == self.ingredients.strip()

    @property
    def has_encrypted_bundle(self) -> bool:
        return "-----BEGIN CMS-----" in self.bundle


def _hash(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


def describe_parts(escrow: Escrow) -> str:
    """Return the files that are stored, as the object of a sentence."""
    parts = []
    if escrow.recipient_files:
        origin = "the existing encrypted config.yaml on" if escrow.is_current else "a newly encrypted config.yaml from"
        chains = ", ".join(escrow.recipients["chains"])
        parts.append(f"{origin} {escrow.member}" + (f" (the issuers in {chains} cannot decrypt it)" if chains else ""))
    if escrow.bundle_path:
        parts.append("the encrypted secrets")
    return " and ".join(parts)


def check_escrow(escrow: Escrow) -> list[Problem]:
    """Return the reasons why nothing is stored."""
    found = Problems()
    wants_config = bool(escrow.recipient_files)
    if not wants_config and not escrow.bundle_path:
        found.add(
            "NOTHING_TO_ESCROW",
            "there is nothing to store, because config.yaml has no encryption recipients and no secrets bundle is "
            "configured",
            "set dsm_escrow_recipients to the certificates of everyone who may decrypt config.yaml, or set "
            "dsm_secrets_bundle to an encrypted bundle",
        )
    if wants_config and not escrow.member:
        nobody = f"none of {', '.join(escrow.members)}" if escrow.members else "no host"
        found.add(
            "NO_HEALTHY_MEMBER",
            f"{nobody} is responding as a healthy member, so the current config.yaml cannot be read",
            "start a cluster member, or check it with cluster_info; previously stored files are kept",
        )
    if wants_config and escrow.member and not escrow.has_config:
        found.add(
            "CONFIG_MISSING",
            f"{escrow.config_path} does not exist on {escrow.member}",
            "set dsm_config_path to the config.yaml that the cluster was created with",
        )
    if unusable := escrow.recipients["unusable"]:
        found.add(
            "RECIPIENT_INVALID",
            f"these files cannot be used as recipient certificates: {', '.join(unusable)}",
            "use files on the controller that contain only certificates in PEM format (openssl x509 -in FILE -out "
            "CERTIFICATE.pem extracts the first certificate from a file)",
        )
    if escrow.bundle_path and not escrow.bundle:
        found.add(
            "BUNDLE_MISSING",
            f"{escrow.bundle_path} does not exist or is empty",
            f"create the bundle: {_ENCRYPT} (one certificate file per recipient)",
        )
    if escrow.bundle and not escrow.has_encrypted_bundle:
        found.add(
            "NOT_ENCRYPTED",
            f"{escrow.bundle_path} is not an encrypted bundle in PEM format, so it was not copied from the controller",
            f"encrypt the bundle: {_ENCRYPT} (one certificate file per recipient)",
        )
    return found
