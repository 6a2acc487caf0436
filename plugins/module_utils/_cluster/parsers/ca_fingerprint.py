# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The fingerprint of a cluster: SHA-256 of the public key (DER SubjectPublicKeyInfo) of its Kubernetes CA. Pure.

Every new cluster creates its own CA, and all nodes of a cluster share it (inferred).
"""

from __future__ import annotations

import hashlib

from ..._base.parsers import pem as pem_text
from ..._base.parsers.certificate import parse_certificate_fields


def compute_ca_fingerprint(pem: str) -> str:
    """Return the fingerprint of the first certificate in a PEM text as 64 hexadecimal digits.

    :raises ValueError: there is no certificate, or it cannot be decoded
    """
    public_key_info = parse_certificate_fields(convert_pem_to_der(pem))[5]  # RFC 5280, section 4.1
    return hashlib.sha256(public_key_info.whole).hexdigest()


def convert_pem_to_der(pem: str) -> bytes:
    """Return the first certificate in a PEM text as DER.

    :raises ValueError: there is none, or it cannot be decoded
    """
    return next(pem_text.parse_pem_blocks(pem, "CERTIFICATE")).content
