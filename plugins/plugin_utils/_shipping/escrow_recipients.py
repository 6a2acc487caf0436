# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Selects the certificates in ``dsm_escrow_recipients`` for which ``config.yaml`` is encrypted. No side effects.

A certificate often comes with its chain. The issuers in that chain must not be able to decrypt the file.
"""

from __future__ import annotations

import typing as t
from ssl import PEM_cert_to_DER_cert

from ...module_utils._base.parsers import pem
from ...module_utils._base.parsers.certificate import parse_certificate_fields

_SPLIT = "give each recipient a file of their own, with their certificate first"


class Recipients(t.TypedDict):
    """The result of reading the recipient files."""

    certificates: list[str]
    #: Each file that cannot be used, with the reason
    unusable: list[str]
    #: The files from which issuers were omitted
    chains: list[str]


class _Certificate(t.NamedTuple):
    """A certificate in PEM form, with its names in DER form. A self-signed certificate has no issuer."""

    text: str
    subject: bytes
    issuer: bytes | None


def read_recipient_certificates(files: t.Mapping[str, str]) -> Recipients:
    """Return the distinct recipients in the files, which are keyed by path."""
    found = Recipients(certificates=[], unusable=[], chains=[])
    for path, text in files.items():
        try:
            listed = _list_certificates(text)
            owners = _select_owners(listed)
        except ValueError as error:
            found["unusable"].append(f"{path} ({error if text else 'it does not exist or is empty'})")
            continue
        found["certificates"] += [owner.text for owner in owners if owner.text not in found["certificates"]]
        if owners != listed:
            found["chains"].append(path)
    return found


def _list_certificates(text: str) -> list[_Certificate]:
    """Return a file's distinct certificates. Raises :class:`ValueError`."""
    certificates = dict.fromkeys(pem.list_certificates(text))
    if "PRIVATE KEY" in text:
        raise ValueError("it also contains a private key")
    return list(map(_parse_names, certificates))


def _parse_names(text: str) -> _Certificate:
    _serial, _algorithm, issuer, _validity, subject, *_rest = parse_certificate_fields(PEM_cert_to_DER_cert(text))
    return _Certificate(text, subject.value, None if issuer.value == subject.value else issuer.value)


def _select_owners(listed: t.Sequence[_Certificate]) -> list[_Certificate]:
    """Return the certificates that have not issued another one in their file.

    Raises :class:`ValueError` if a recipient might be omitted, or an issuer might be included.
    """
    issuers = {certificate.issuer for certificate in listed}
    owners = [certificate for certificate in listed if certificate.subject not in issuers]
    if listed[0] not in owners:
        raise ValueError(f"its first certificate has issued another one in the file; {_SPLIT}")
    # In a chain with a gap, a CA looks like another recipient.
    have_one_issuer = len({owner.issuer for owner in owners}) == 1
    if not have_one_issuer:
        raise ValueError(f"it is unclear which of its certificates are recipients and which are CAs; {_SPLIT}")
    return owners
