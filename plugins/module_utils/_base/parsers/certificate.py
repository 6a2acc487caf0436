# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Parses X.509 certificates (RFC 5280), and explains why a server's certificate is not trusted. No side effects."""

from __future__ import annotations

import ipaddress
from datetime import datetime, timezone
from typing import Iterator, NamedTuple

from ..problems import Problem, Problems

_SEQUENCE = 0x30
_BMP_STRING = 0x1E
_UTC_TIME = 0x17
_EXPLICIT_VERSION = 0xA0
_EXPLICIT_EXTENSIONS = 0xA3
_DNS_NAME = 0x82
_IP_ADDRESS = 0x87
_COMMON_NAME = bytes.fromhex("550403")
_SUBJECT_ALT_NAME = bytes.fromhex("551d11")
#: OpenSSL's verification error codes (x509_vfy.h)
_NOT_YET_VALID = 9
_EXPIRED = 10
_NO_AUTHORITY = (2, 7, 18, 19, 20, 21)
_OTHER_NAME = (62, 64)


class DerElement(NamedTuple):
    """One DER element. ``end`` is its end offset in the data; ``whole`` is its bytes, including tag and length."""

    tag: int
    value: bytes
    end: int
    whole: bytes


class Certificate(NamedTuple):
    """A certificate. ``names`` lists the hosts that it is valid for; ``issuer`` is the CA's common name."""

    issuer: str
    names: tuple[str, ...]
    not_before: datetime
    not_after: datetime


def parse_der_element(data: bytes, start: int = 0) -> DerElement:
    """Return the DER element at ``start``. Raises :class:`ValueError` if it is truncated."""
    if start + 2 > len(data):
        raise ValueError("the certificate is truncated")
    tag = data[start]
    length = data[start + 1]
    body = start + 2
    if length & 0x80:
        size = length & 0x7F
        if not 1 <= size <= 4 or body + size > len(data):
            raise ValueError("the certificate is truncated")
        length = int.from_bytes(data[body : body + size], "big")
        body += size
    end = body + length
    if end > len(data):
        raise ValueError("the certificate is truncated")
    return DerElement(tag, data[body:end], end, data[start:end])


def parse_certificate_fields(der: bytes) -> list[DerElement]:
    """Return the signed fields of a certificate: serial number, algorithm, issuer, validity, subject, public key, and
    optional ones. Raises :class:`ValueError` if the data is not a certificate."""
    signed = parse_der_element(parse_der_element(der).value)
    found = list(_parse_elements(signed.value))
    if found and found[0].tag == _EXPLICIT_VERSION:
        del found[0]
    if signed.tag != _SEQUENCE or len(found) < 6 or found[5].tag != _SEQUENCE:
        raise ValueError("this is not an X.509 certificate")
    return found


def parse_certificate(der: bytes) -> Certificate:
    """Return a DER certificate's issuer, names and validity dates. Raises :class:`ValueError`."""
    _serial, _algorithm, issuer, validity, subject, _key, *rest = parse_certificate_fields(der)
    not_before, not_after = (_parse_time(moment) for moment in _parse_elements(validity.value))
    names = [name for field in rest if field.tag == _EXPLICIT_EXTENSIONS for name in _parse_alternative_names(field)]
    return Certificate(_parse_common_name(issuer), tuple(names or [_parse_common_name(subject)]), not_before, not_after)


def check_untrusted_certificate(
    found: Certificate | None, of: str, wanted: str, code: int, detail: str, now: datetime
) -> list[Problem]:
    """Return all problems with a server's certificate.

    :param found: the certificate, or None if it could not be read
    :param of: the server's name, for messages
    :param wanted: the host name that was requested
    :param code: OpenSSL's verification error code; ``detail`` is its text
    :param now: the time according to this host's clock
    """
    its = f"the certificate of {of}"
    clock = f"this host's clock shows {_format_time(now)}"
    if found is None:
        remedy = (
            "If the CA has changed, set dsm_api_ca to the new CA. To inspect the certificate, use openssl "
            "s_client -connect."
        )
        return Problems.of("API_CERTIFICATE", f"{its} cannot be verified ({detail})", remedy)
    reasons = Problems()
    if now > found.not_after:
        reasons.add(
            "API_CERTIFICATE",
            f"{its} expired on {_format_time(found.not_after)}; {clock}",
            "Install a new certificate for the DSM API. If the clock is wrong, correct that instead.",
        )
    if now < found.not_before:
        reasons.add(
            "API_CERTIFICATE",
            f"{its} is not valid before {_format_time(found.not_before)}; {clock}",
            "Correct this host's clock (NTP). If the clock is right, install a certificate that is currently valid.",
        )
    if code in _OTHER_NAME:
        reasons.add(
            "API_CERTIFICATE",
            f"{its} was issued for {_format_names(found.names)}, not for {wanted}",
            "Check that this is the right host. If it is, set host or api_host to a name that the certificate lists.",
        )
    if code in _NO_AUTHORITY:
        reasons.add(
            "API_CERTIFICATE",
            f"{its} (for {_format_names(found.names)}) is signed by {found.issuer}, which is not trusted here",
            "Check that this is the right host. If it is, set dsm_api_ca to a file containing that CA's certificate "
            "(in a module, set ca_path or ca_pem).",
        )
    if not reasons and code in (_EXPIRED, _NOT_YET_VALID):
        state = "has expired" if code == _EXPIRED else "is not valid yet"
        reasons.add(
            "API_CERTIFICATE",
            f"{its} is valid, but the certificate of its CA, {found.issuer}, {state}; {clock}",
            "Renew the CA certificate, and set dsm_api_ca to the new certificate (in a module, set ca_path or ca_pem).",
        )
    return reasons or check_untrusted_certificate(None, of, wanted, code, detail, now)


def _parse_elements(data: bytes) -> Iterator[DerElement]:
    start = 0
    while start < len(data):
        found = parse_der_element(data, start)
        yield found
        start = found.end


def _parse_common_name(name: DerElement) -> str:
    for attribute in _parse_elements(name.value):
        kind, text = list(_parse_elements(parse_der_element(attribute.value).value))[:2]
        if kind.value == _COMMON_NAME:
            return _decode_printable(text.value, "utf-16-be" if text.tag == _BMP_STRING else "utf-8")
    return "(no name)"


def _parse_alternative_names(extensions: DerElement) -> Iterator[str]:
    for extension in _parse_elements(parse_der_element(extensions.value).value):
        kind, *_critical, value = _parse_elements(extension.value)
        if kind.value != _SUBJECT_ALT_NAME:
            continue
        for name in _parse_elements(parse_der_element(value.value).value):
            if name.tag == _DNS_NAME:
                yield _decode_printable(name.value)
            elif name.tag == _IP_ADDRESS:
                yield str(ipaddress.ip_address(name.value))


def _parse_time(time: DerElement) -> datetime:
    text = time.value.decode("ascii")
    if time.tag == _UTC_TIME:  # two digits for the year: 1950 to 2049
        text = ("19" if text >= "50" else "20") + text
    return datetime.strptime(text, "%Y%m%d%H%M%SZ").replace(tzinfo=timezone.utc)


def _decode_printable(data: bytes, encoding: str = "utf-8") -> str:
    """Decode text for a terminal. Control characters are replaced, because the server is not trusted."""
    return "".join(character if character.isprintable() else "?" for character in data.decode(encoding, "replace"))[
        :253
    ]


def _format_names(names: tuple[str, ...], most: int = 5) -> str:
    more = [f"{len(names) - most} more"] if len(names) > most else []
    return ", ".join([*names[:most], *more])


def _format_time(moment: datetime) -> str:
    return moment.strftime("%Y-%m-%d %H:%M UTC")
