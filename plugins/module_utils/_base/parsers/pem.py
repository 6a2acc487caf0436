# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Parses PEM certificates and keys (RFC 7468), even if a mail client, web form or word processor has altered them.

Blocks are rewritten in the strict form that OpenSSL and similar programs require. Errors identify the damaged line. No
side effects.
"""

from __future__ import annotations

import base64
import binascii
import re
from typing import Iterator, NamedTuple

from ..filesystem import text_encoding
from . import certificate

_DASHES = "[-\u2010-\u2015\u2212]{2,}"
_BEGIN = re.compile(rf"{_DASHES} ?BEGIN ([A-Z0-9 ]*[A-Z0-9]) ?{_DASHES}")
_END = re.compile(rf"{_DASHES} ?END ([A-Z0-9 ]*[A-Z0-9]) ?{_DASHES}")
#: Headers of a key in OpenSSL's older encrypted format
_ENCRYPTED = re.compile(r"\s*Proc-Type:\s*4,\s*ENCRYPTED\s+DEK-Info:\s*([A-Z0-9-]+,[0-9A-Fa-f]+)\s")
_CERTIFICATES = ("CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE")


class DamagedPemError(ValueError):
    """A certificate or key is missing or damaged. The message is a clause giving the reason and line number."""


class PemBlock(NamedTuple):
    """A PEM block that starts at ``line``. ``cipher`` is set only for keys in OpenSSL's older encrypted format."""

    label: str
    cipher: str
    content: bytes
    line: int

    @property
    def text(self) -> str:
        """The block in strict PEM form, which every program can read."""
        body = base64.b64encode(self.content).decode("ascii")
        rows = [body[start : start + 64] for start in range(0, len(body), 64)]
        head = ["Proc-Type: 4,ENCRYPTED", f"DEK-Info: {self.cipher}", ""] if self.cipher else []
        return "\n".join([f"-----BEGIN {self.label}-----", *head, *rows, f"-----END {self.label}-----", ""])


def parse_pem_blocks(text: str, kind: str) -> Iterator[PemBlock]:
    """Yield all blocks whose label ends with ``kind``. Raises :class:`DamagedPemError` if damaged or absent."""
    # Web forms and environment variables may contain a backslash and a letter instead of each line end.
    text = "\n".join(text_encoding.split_lines(text.replace("\\r", "").replace("\\n", "\n")))
    begun = list(_BEGIN.finditer(text))
    if not any(begin[1].endswith(kind) for begin in begun):
        raise DamagedPemError(_describe_missing_block(text, kind, [begin[1] for begin in begun]))
    for begin, limit in zip(begun, [*(later.start() for later in begun[1:]), len(text)]):
        if begin[1].endswith(kind):
            line = text.count("\n", 0, begin.start()) + 1
            end = _END.search(text, begin.end(), limit)
            if end is None:
                raise DamagedPemError(f"it is truncated: the {kind.lower()} that starts at line {line} has no END line")
            body = text[begin.end() : end.start()]
            head = _ENCRYPTED.match(body)
            start = head.end() if head else 0
            content = _decode_body(body[start:], line + body.count("\n", 0, start))
            yield PemBlock(begin[1], head[1] if head else "", content, line)


def normalise_certificates(data: bytes | str) -> str:
    """Return all certificates in a file, PEM or DER, as plain PEM. Raises :class:`DamagedPemError`."""
    if isinstance(data, bytes) and data.startswith(b"\x30"):
        try:
            certificate.parse_certificate_fields(data)
            return PemBlock("CERTIFICATE", "", certificate.parse_der_element(data).whole, 1).text
        except ValueError:
            pass
    found = []
    for block in parse_pem_blocks(text_encoding.decode_text(data) if isinstance(data, bytes) else data, "CERTIFICATE"):
        if block.label not in _CERTIFICATES:
            continue
        try:
            certificate.parse_certificate_fields(block.content)
        except ValueError as error:
            raise DamagedPemError(
                f"lines are missing or altered in the block that starts at line {block.line}: {error}"
            ) from None
        # In a TRUSTED CERTIFICATE, OpenSSL's own data follows the certificate.
        found.append(
            block._replace(label="CERTIFICATE", content=certificate.parse_der_element(block.content).whole).text
        )
    if not found:
        raise DamagedPemError("it contains no certificate")
    return "".join(found)


def _describe_missing_block(text: str, kind: str, labels: list[str]) -> str:
    if not text.strip():
        return "it is empty"
    end = next((found for found in _END.finditer(text) if found[1].endswith(kind)), None)
    if end is not None:
        line = text.count("\n", 0, end.start()) + 1
        return f"its beginning is missing: the {kind.lower()} that ends at line {line} has no BEGIN line"
    if labels:
        return f"it contains no {kind.lower()} (found: {', '.join(dict.fromkeys(labels)).lower()})"
    return f"it contains no {kind.lower()} (no -----BEGIN line)"


def _strip_invisible(row: str) -> str:
    """Remove invisible characters from a line."""
    return (
        row if row.isascii() else "".join(character for character in row if not text_encoding.is_invisible(character))
    )


def _decode_body(body: str, line: int) -> bytes:
    """Decode the text between BEGIN and END. ``line`` is the number of its first line."""
    rows = ["".join(row.split()) for row in body.split("\n")]
    rows = list(map(_strip_invisible, rows))
    for number, row in enumerate(rows, line):
        odd = re.search(r"[^A-Za-z0-9+/=]", row)
        if odd:
            raise DamagedPemError(f"line {number} contains the invalid character {odd[0]!r}")
    try:
        content = base64.b64decode("".join(rows), validate=True)
    except binascii.Error:
        content = b""
    if not content:
        raise DamagedPemError(f"a part is missing between line {line} and line {line + len(rows) - 1}")
    return content
