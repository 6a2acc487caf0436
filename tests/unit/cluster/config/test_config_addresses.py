# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""An address is replaced in a ``config.yaml`` as people save it, and nothing else changes."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.config.config_addresses import (
    list_distinct_addresses,
    replace_address_in_text,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.survey import config_outline

OLD = "192.0.2.6"
NEW = "203.0.113.60"


@pytest.mark.parametrize(
    "template",
    [
        "vip: @",
        "vip: \"@\"\r\nother: '@'\r\n",
        "\ufeff# was 192.0.2.6\nvip: @  # not 192.0.2.6\n",
        "# 192.0.2.6\rvip: @\r",
        "vip: @/24\n",
        "ips: [192.0.2.60, @,192.0.2.61, 1192.0.2.6, 192.0.2.6.7]\n",
        "url: https://@:443/24\nname: 192.0.2.6.example.com\n",
        'note: "room #1, @"\nowner: J\u00fcrgen\n',
        "mapped: ::ffff:@\n",
    ],
)
def test_only_the_address_changes(template: str) -> None:
    text = template.replace("@", OLD)
    assert OLD in list_distinct_addresses(text)
    assert replace_address_in_text(text, OLD, NEW) == template.replace("@", NEW)


def test_a_new_prefix_length_only_replaces_an_old_one() -> None:
    text = f"a: {OLD}/24\nb: {OLD}\nc: https://{OLD}/24\n"
    assert replace_address_in_text(text, OLD, f"{NEW}/26") == f"a: {NEW}/26\nb: {NEW}\nc: https://{NEW}/24\n"


def test_ipv6_is_found_however_it_is_spelled() -> None:
    text = 'a: 2001:DB8:0:0::6/64\nb: "[2001:db8::0006]:443"\nc: 2001:db8::60\nd: 2001:db8::6:1\ntime: 12:30:00\n'
    wanted = text.replace("2001:DB8:0:0::6", "2001:db8:1::6").replace("2001:db8::0006", "2001:db8:1::6")
    assert replace_address_in_text(text, "2001:db8::6", "2001:db8:1::6") == wanted


def test_without_an_old_address_the_text_stays() -> None:
    assert replace_address_in_text(f"vip: {OLD}\n", "", NEW) == f"vip: {OLD}\n"


@pytest.mark.parametrize("new", [NEW, f"{NEW}/26"])
def test_a_plan_foresees_the_outline_of_the_derived_file(new: str) -> None:
    text = f"\ufeffglobal:\r\n  vip: {OLD}/24\r\n  url: https://{OLD}/1\r\n  ntp: 192.0.2.60\r\n"
    foreseen = config_outline.replace_address(config_outline.build_outline(text), OLD, new)
    assert (
        foreseen
        == config_outline.build_outline(replace_address_in_text(text, OLD, new))
        != config_outline.build_outline(text)
    )


def test_an_outline_tells_nothing_about_a_password() -> None:
    assert (
        config_outline.build_outline("hsm:\n  pin: 1234\n") == config_outline.build_outline("hsm:\n  pin: 4321\n") != ()
    )
