# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Recognises encrypted bundles on the store and on DSM nodes. No side effects."""

from __future__ import annotations

#: Size limit in bytes.
LARGEST = 64 << 20
#: DER of the object identifiers of CMS enveloped and authenticated-enveloped data (RFC 5652, RFC 5083).
_ENVELOPED = (bytes.fromhex("06092a864886f70d010703"), bytes.fromhex("060b2a864886f70d0109100117"))
_PEM = b"-----BEGIN CMS-----"


def is_encrypted(head: bytes) -> bool:
    """Return whether a file starts like CMS enveloped data in PEM or DER format. Other files are refused."""
    return head.lstrip().startswith(_PEM) or (head[:1] == b"\x30" and any(mark in head[:32] for mark in _ENVELOPED))
