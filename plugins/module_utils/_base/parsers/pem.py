# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds the certificates in PEM text (RFC 7468). No side effects."""

from __future__ import annotations

import re
from ssl import PEM_FOOTER, PEM_HEADER, DER_cert_to_PEM_cert, PEM_cert_to_DER_cert

from ..filesystem import text_encoding
from .certificate import parse_certificate_fields

CERTIFICATE = re.compile(f"{PEM_HEADER}[^-]+{PEM_FOOTER}")
_BEGIN_OR_END = re.compile(r"(?:BEGIN|END) (?:\w+ )?CERTIFICATE(?! REQUEST)")


def list_certificates(text: str) -> list[str]:
    """Return each certificate in standard PEM form. Raises :class:`ValueError` if there is none, or one is unusable."""
    blocks = CERTIFICATE.findall(text_encoding.require_text(text))
    if len(_BEGIN_OR_END.findall(text)) != 2 * len(blocks):
        raise ValueError(f"a certificate is not enclosed in the lines {PEM_HEADER} and {PEM_FOOTER}")
    if not blocks:
        raise ValueError("it contains no certificate in PEM format")
    try:
        found = [PEM_cert_to_DER_cert(block) for block in blocks]
        for der in found:
            parse_certificate_fields(der)
    except ValueError:
        raise ValueError("lines of a certificate are missing or altered") from None
    return [DER_cert_to_PEM_cert(der) for der in found]


def normalise_certificates(data: bytes | str) -> str:
    """Return a file's certificates without the text around them, in which Python's ``ssl`` allows only ASCII."""
    return "".join(list_certificates(text_encoding.decode_text(data) if isinstance(data, bytes) else data))
