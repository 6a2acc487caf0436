# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Computes a cluster's fingerprint. No side effects.

The fingerprint is the SHA-256 of the Kubernetes CA's public key (DER SubjectPublicKeyInfo). Every new cluster creates
its own CA, which all of its nodes share (inferred).
"""

from __future__ import annotations

import hashlib
from ssl import PEM_cert_to_DER_cert

from ..._base.parsers.certificate import parse_certificate_fields
from ..._base.parsers.pem import list_certificates


def compute_ca_fingerprint(pem: str) -> str:
    """Return the fingerprint of the first PEM certificate as 64 hexadecimal digits.

    :raises ValueError: there is no certificate, or it cannot be decoded
    """
    public_key_info = parse_certificate_fields(convert_pem_to_der(pem))[5]  # RFC 5280, section 4.1
    return hashlib.sha256(public_key_info.whole).hexdigest()


def convert_pem_to_der(pem: str) -> bytes:
    """Convert the first PEM certificate to DER.

    :raises ValueError: there is no certificate, or it cannot be decoded
    """
    return PEM_cert_to_DER_cert(list_certificates(pem)[0])
