# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of comparing addresses, names of nodes and serial numbers that are written differently."""

from __future__ import annotations

import ipaddress

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base import names


@pytest.mark.parametrize(
    "text",
    [
        "2001:db8::11", "2001:DB8::11", "2001:db8:0:0:0:0:0:11", "2001:0db8:0000:0000:0000:0000:0000:0011",
        " 2001:db8::11\n", "2001:db8::11/64", "[2001:db8::11]", "[2001:db8::11]:7000", "[2001:db8::11]/64",
        "2001:db8::11%eth0", "2001:db8:0:0:0:0:0:11%2/64", "[2001:db8::11%eth0]:443", "2001:db8::0.0.0.17",
    ],
)  # fmt: skip
def test_one_spelling_of_ipv6(text: str) -> None:
    assert names.parse_address(text) == "2001:db8::11"


@pytest.mark.parametrize(
    "text",
    [
        "192.0.2.60", "192.0.2.60/26", "192.0.2.60/255.255.255.192", " 192.0.2.60 ", "192.0.2.60:7000", "[192.0.2.60]",
        "::ffff:192.0.2.60", "::FFFF:c000:23c", "0:0:0:0:0:ffff:c000:23c", "[::ffff:192.0.2.60]:7000",
    ],
)  # fmt: skip
def test_one_spelling_of_ipv4(text: str) -> None:
    assert names.parse_address(text) == "192.0.2.60"


@pytest.mark.parametrize(
    "text",
    [
        "", " ", "dsm1", "dsm1:443", "192.0.2", "192.0.2.256", "192.0.2.60/33", "192.0.2.60/", "2001:db8::11::", "[]",
        "::1/129", "2001:db8::11 2001:db8::12", "dead.beef", "1f0e6a52-0d0c-4a43-9b1d-5a1c6f3e0001",
    ],
)  # fmt: skip
def test_what_is_no_address(text: str) -> None:
    assert names.parse_address(text) is None


@given(st.ip_addresses(v=6))
def test_every_way_to_write_ipv6_is_one(address: ipaddress.IPv6Address) -> None:
    assert names.parse_address(address.exploded.upper()) == names.parse_address(str(address))


@pytest.mark.parametrize(
    ("name", "known", "meant"),
    [
        ("OOR-DSM1", ["oor-dsm1", "oor-dsm10"], ["oor-dsm1"]),
        (" oor-dsm1.example.com. ", ["oor-dsm1", "oor-dsm2"], ["oor-dsm1"]),
        ("oor-dsm1", ["oor-dsm1.example.com", "oor-dsm10.example.com"], ["oor-dsm1.example.com"]),
        ("oor-dsm1.example", ["oor-dsm1.example.com"], ["oor-dsm1.example.com"]),
        ("dsm1", ["dsm1.paris.example", "dsm1.lyon.example"], ["dsm1.paris.example", "dsm1.lyon.example"]),
        ("dsm1", ["dsm1.paris.example.com", "DSM1"], ["DSM1"]),
        ("dsm1.lyon.example.com", ["dsm1.paris.example.com"], []),
        ("dsm1", ["dsm10", "my-dsm1", "dsm1-old"], []),
        ("2001:db8:0:0:0:0:0:11", ["2001:db8::1", "2001:db8::11"], ["2001:db8::11"]),
        ("192", ["192.0.2.60"], []),
        ("192.0.2.6", ["192.0.2.60"], []),
        ("dsm1", [], []),
    ],
)  # fmt: skip
def test_a_name_means_a_node_only_where_it_can_mean_no_other(name: str, known: list[str], meant: list[str]) -> None:
    assert names.find_matching_names(name, known) == meant


def test_sets_of_spellings_can_be_compared() -> None:
    assert names.normalise_names(["OOR-DSM1", "192.0.2.60/26", "1F0E6A52-0D0C"]) == {
        "oor-dsm1",
        "192.0.2.60",
        "1f0e6a52-0d0c",
    }


@pytest.mark.parametrize(
    "text",
    [
        "", " ", "0", "00000000", "0000-0000", "FFFFFFFF", "XXXXXXXXXX", "..........", "-", "123456789", "0123456789",
        "1234567890", "Sys-1234567890", "Not Specified", "NOT AVAILABLE", "Not Applicable", "Not Settable", "None",
        "N/A", "NA", "null", "Unknown", "Unspecified", "Undefined", "INVALID", "Empty", "Default string", "OEM",
        "$(DEFAULT_STRING)", "To Be Filled By O.E.M.", "To be filled by O.E.M. by More String", "O.E.M.", "SerNum0",
        "System Serial Number", "SerialNumber", "Chassis Serial Number", "<BAD INDEX>", "No Serial",
        "03000200-0400-0500-0006-000700080009", "00000000-0000-0000-0000-000000000000",
    ],
)  # fmt: skip
def test_what_firmware_says_that_has_no_serial_number(text: str) -> None:
    assert names.parse_serial(text) is None


@pytest.mark.parametrize(
    "text",
    [
        "S-1", "SN-1", "0001", "CZ3404YWBK", "JXBNCZX", "NONE123", "2M292101K3", "5CG1234XYZ", "1234ABC", "A123456789",
        "VMware-56 4d 12 6b 9a 0d 5b 39-2c 0e 5d 8e 3f 1a 77 20", "4c4c4544-0042-3510-8054-b4c04f4d5332", "OEM4711",
        "NA4711", "NO1234", "E11111",
    ],
)  # fmt: skip
def test_serial_numbers_are_left_as_they_are(text: str) -> None:
    assert names.parse_serial(f" {text}\n") == text
