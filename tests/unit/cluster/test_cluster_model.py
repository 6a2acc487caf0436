# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Release versions, fingerprints of certificates, and the cluster model."""

from __future__ import annotations

import base64
import datetime
import hashlib
import ssl

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
from cryptography.x509.oid import NameOID
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster import cluster_model
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.parsers import ca_fingerprint, versions


@pytest.mark.parametrize(
    ("text", "parsed"),
    [
        ("5.6.2919", (5, 6, 2919)),
        ("5.4.2031-standin", (5, 4, 2031)),
        ("3.15", (3, 15, 0)),
        (" 4.11.1 ", (4, 11, 1)),
        ("5", None),
        ("v5.6.1", None),
        ("5.6.x", None),
        ("", None),
        ("5.6.2919 or so", None),
    ],
)
def test_versions(text, parsed):
    assert versions.parse_version(text) == parsed


@pytest.mark.parametrize(
    ("text", "old"),
    [("3.14.9999", True), ("2.99.1", True), ("3.15.0", False), ("3.16.1", False), ("10.0.1", False), ("?", False)],
)
def test_too_old(text, old):
    assert versions.is_unsupported_release(text) is old


@pytest.mark.parametrize(
    ("text", "older"),
    [("4.30.9", True), ("4.9", True), ("4.6.1 (patched)", True), ("4.31.0", False), ("10.0", False), (None, False)],
)
def test_releases_are_compared_by_their_numbers(text, older):
    assert versions.is_before_release(text, (4, 31)) is older


@pytest.mark.parametrize(
    ("one", "other", "same"),
    [
        ("5.4.1", "5.4.1", True),
        ("5.4.1", "5.4.2", False),
        ("5.4.1", "5.4.1-fips", False),
        (None, "5.4.1", None),
        ("5.4.1", "", None),
    ],
)
def test_same_release(one, other, same):
    assert versions.is_same_release(one, other) is same


def certificate(key, algorithm, version_one=False):
    name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "kubernetes")])
    start = datetime.datetime(2026, 1, 1, tzinfo=datetime.UTC)
    return (
        x509.CertificateBuilder()
        .subject_name(name)
        .issuer_name(name)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(start)
        .not_valid_after(start + datetime.timedelta(days=3650))
        .add_extension(x509.BasicConstraints(ca=True, path_length=None), critical=True)
        .sign(key, algorithm)
    )


@pytest.mark.parametrize(
    ("make", "algorithm"),
    [
        (lambda: rsa.generate_private_key(65537, 2048), hashes.SHA256()),
        (lambda: rsa.generate_private_key(65537, 4096), hashes.SHA256()),
        (lambda: ec.generate_private_key(ec.SECP256R1()), hashes.SHA256()),
        (ed25519.Ed25519PrivateKey.generate, None),
    ],
)
def test_fingerprint_is_that_of_the_public_key(make, algorithm):
    key = make()
    cert = certificate(key, algorithm)
    expected = hashlib.sha256(
        key.public_key().public_bytes(serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)
    ).hexdigest()
    pem = cert.public_bytes(serialization.Encoding.PEM).decode()
    assert ca_fingerprint.compute_ca_fingerprint(pem) == expected
    assert ca_fingerprint.compute_ca_fingerprint("text before\n" + pem.replace("\n", "\r\n") + pem) == expected


def test_a_certificate_cut_anywhere_is_no_certificate():
    der = certificate(ec.generate_private_key(ec.SECP256R1()), hashes.SHA256()).public_bytes(serialization.Encoding.DER)
    for length in range(len(der)):
        with pytest.raises(ValueError):
            ca_fingerprint.compute_ca_fingerprint(ssl.DER_cert_to_PEM_cert(der[:length]))


@given(st.binary(max_size=300))
def test_any_bytes_are_an_error_and_no_crash(data):
    with pytest.raises(ValueError):
        ca_fingerprint.compute_ca_fingerprint(
            "-----BEGIN CERTIFICATE-----\n" + base64.b64encode(data).decode() + "\n-----END CERTIFICATE-----"
        )


@pytest.mark.parametrize("text", ["", "x", "-----BEGIN CERTIFICATE-----\n!!!\n-----END CERTIFICATE-----"])
def test_what_is_no_pem_is_an_error(text):
    with pytest.raises(ValueError):
        ca_fingerprint.compute_ca_fingerprint(text)


def ring(address, code="UN", datacenter="dc1"):
    return cluster_model.RingNode(datacenter, code, address, f"id-{address}", "rack1")


def node(name, address, ready=True, datacenter="dc1"):
    return cluster_model.Member(name, (address,), ready, datacenter, "2026-11-22T01:00:00Z", kubelet="v1.32.0")


def test_ring_addresses_may_be_those_of_pods():
    pods = [cluster_model.Pod("cassandra-0", "cassandra", "n1", "Running", True, "192.168.0.5")]
    (member,) = cluster_model.build_members([node("n1", "10.0.0.1")], pods, [ring("192.168.0.5")])
    assert member.ring is not None and member.up(True)
    assert member.answers_to(["192.168.0.5"])


def test_a_node_that_only_the_ring_knows_is_a_member_still():
    members = cluster_model.build_members(
        [node("n1", "10.0.0.1")], [], [ring("10.0.0.1"), ring("10.0.0.9", "DN", "oor")]
    )
    assert [(member.name, member.in_kubernetes, member.up(True)) for member in members] == [
        ("n1", True, True),
        ("10.0.0.9", False, False),
    ]


def test_a_node_is_one_however_its_address_is_written():
    """A node counts once, although Cassandra writes IPv6 addresses without ``::`` and Kubernetes with it."""
    numbers = range(1, 4)
    nodes = [node(f"n{number}", f"2001:db8::1{number}") for number in numbers]
    members = cluster_model.build_members(nodes, [], [ring(f"2001:db8:0:0:0:0:0:1{number}") for number in numbers])
    assert [(member.name, member.up(True)) for member in members] == [("n1", True), ("n2", True), ("n3", True)]


def test_a_person_names_a_node_in_many_ways():
    nodes = [node("dsm1", "2001:db8::11"), node("dsm2.paris.example", "192.0.2.12"), node("dsm2.lyon.example", "x")]
    seen = cluster_model.ClusterReading(cluster_model.build_members(nodes, [], None), False)
    for name in ("dsm1", "DSM1", "dsm1.example.com", "[2001:DB8:0::11]", "2001:db8::11/64"):
        assert seen.member(name) is seen.members[0], name
    assert seen.member("DSM2.paris.example") is seen.members[1]
    assert seen.member("dsm2") is None and seen.find_matching_members("dsm2") == list(seen.members[1:])
    assert seen.find_matching_members("dsm3") == []


@pytest.mark.parametrize(
    ("ready", "code", "ring_known", "up"),
    [
        (True, "UN", True, True),
        (True, "DN", True, False),
        (True, "UJ", True, False),
        (True, None, True, False),
        (True, None, False, True),
        (False, "UN", True, False),
        (None, "UN", True, False),
        (None, None, False, False),
    ],
)
def test_up_needs_everyone_to_say_so(ready, code, ring_known, up):
    (member,) = cluster_model.build_members(
        [node("n1", "10.0.0.1", ready)], [], [ring("10.0.0.1", code)] if code else None
    )
    assert member.up(ring_known) is up
