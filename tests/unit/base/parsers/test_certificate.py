# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of reading certificates, also malformed and malicious ones."""

from __future__ import annotations

import datetime
import ipaddress

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers import certificate

START = datetime.datetime(2026, 1, 2, 3, 4, 5, tzinfo=datetime.UTC)


def made(
    common_name: str = "dsm.example.com", names: tuple[str, ...] = (), end: datetime.datetime | None = None
) -> bytes:
    key = ec.generate_private_key(ec.SECP256R1())
    authority = [
        x509.NameAttribute(x509.NameOID.ORGANIZATION_NAME, "ACME"),
        x509.NameAttribute(x509.NameOID.COMMON_NAME, "ACME Root"),
    ]
    subject = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, common_name)])
    builder = (
        x509.CertificateBuilder(x509.Name(authority), subject, key.public_key(), 1)
        .not_valid_before(START)
        .not_valid_after(end or START + datetime.timedelta(days=365))
        .add_extension(x509.BasicConstraints(False, None), critical=True)
    )
    if names:
        general = [
            x509.IPAddress(ipaddress.ip_address(one)) if one[0].isdigit() else x509.DNSName(one) for one in names
        ]
        builder = builder.add_extension(x509.SubjectAlternativeName(general), critical=False)
    return builder.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.DER)


def test_names_issuer_and_dates() -> None:
    far = datetime.datetime(2051, 1, 1, tzinfo=datetime.UTC)  # from 2050 on, years have four digits
    names = ("dsm.example.com", "*.dsm.example.com", "192.0.2.11", "2001:db8::11")
    assert certificate.parse_certificate(made(names=names, end=far)) == certificate.Certificate(
        "ACME Root", names, START, far
    )


def test_without_other_names_the_common_name_is_the_name() -> None:
    assert certificate.parse_certificate(made("old.example.com")).names == ("old.example.com",)


def test_what_a_server_wrote_cannot_steer_a_terminal() -> None:
    assert certificate.parse_certificate(made("a\x1b[2Jb\nc")).names == ("a?[2Jb?c",)


def test_a_certificate_cut_anywhere_is_an_error() -> None:
    der = made(names=("dsm.example.com",))
    for length in range(len(der)):
        with pytest.raises(ValueError):
            certificate.parse_certificate(der[:length])


def test_of_many_names_the_first_ones_are_told() -> None:
    found = certificate.Certificate("ACME Root", tuple(f"n{number}.test" for number in range(8)), START, START)
    (reason,) = certificate.check_untrusted_certificate(found, "dsm", "dsm.test", 62, "", START)
    assert "n4.test, 3 more" in reason.message and "n5.test" not in reason.message


@pytest.mark.parametrize("found", [None, certificate.Certificate("ACME Root", ("dsm",), START, START)])
def test_a_problem_that_is_not_known_is_told_in_the_words_of_openssl(found: certificate.Certificate | None) -> None:
    (reason,) = certificate.check_untrusted_certificate(
        found, "dsm", "dsm", 26, "unsuitable certificate purpose", START
    )
    assert "unsuitable certificate purpose" in reason.message and reason.remedy
