# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ``config.yaml`` of a recovery is made from production's, with the address of the DR site."""

from __future__ import annotations

import stat

import pytest
from playbook_site import NODES, SERVICE_ADDRESS, Site
from site_appliance import SECRET

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings.appliance import DERIVED_CONFIG

CONFIG = "/etc/dsm/config.yaml"
ADDRESS = "203.0.113.60"


def with_virtual_address(site: Site, *hosts: str, interface: str = "eth0") -> bytes:
    """Give hosts a config.yaml as an editor on Windows saves it. Return what the DR node should get."""
    rest = "cluster:" + site.file("dc1-n1", CONFIG).read_text().partition("cluster:")[2]
    balancer = f'keepalived:\n  ip: "@/24"  # {SERVICE_ADDRESS}\n  on: {interface}\n  auth_pass: {SECRET}{{{{ x }}}}\n'
    text = f"\ufeff{balancer}{rest}".replace("\n", "\r\n")
    for host in hosts:
        site.file(host, CONFIG).write_bytes(text.replace('"@/', f'"{SERVICE_ADDRESS}/').encode())
    site.world.hosts["dc1-n1"].holds = SERVICE_ADDRESS
    site.variables["dsm_appliance"] = {"recovery_address": ADDRESS}
    return text.replace('"@/', f'"{ADDRESS}/').encode()


def test_a_preparation_makes_the_file_and_readiness_notices_when_it_is_outdated(prepared: Site) -> None:
    site = prepared
    wanted = with_virtual_address(site, *NODES)
    derived = site.file("dr1", DERIVED_CONFIG)
    checked = site.play("prepare_dr_node", "--check", dsm_confirm="dr1")
    assert "config.yaml on dr1" in checked.field("Plan"), checked.output
    assert not derived.exists()

    played = site.play("prepare_dr_node", "--diff", "-vv", dsm_confirm="dr1")
    assert played.code == 0, played.output
    assert derived.read_bytes() == wanted
    assert stat.S_IMODE(derived.stat().st_mode) == 0o600
    assert SECRET not in played.output and "hunter2" not in played.output
    again = site.play("prepare_dr_node", dsm_confirm="dr1")
    assert again.code == 0 and not again.ran("slurp"), again.output

    with_virtual_address(site, *NODES, interface="bond0")
    assert "current file in keepalived" in site.play("report_readiness").summary
    site.lose_production()
    played = site.play("fail_over", dsm_confirm="dr1")
    assert played.code == 0, played.output
    assert site.file("dr1", CONFIG).read_bytes() == wanted


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_rehearsal_makes_the_file_with_the_address_of_its_host(prepared: Site) -> None:
    site = prepared
    wanted = with_virtual_address(site, *NODES)
    site.variables["dsm_appliance"] = {"recovery_address": "{{ address_for_dsm | default('') }}"}
    site.hostvars.setdefault("dr1", {})["address_for_dsm"] = ADDRESS
    played = site.play("rehearse", dsm_rehearsal_host="dr1")
    assert played.code == 0, played.output
    assert site.file("dr1", DERIVED_CONFIG).read_bytes() == wanted


def test_a_failover_makes_a_missing_file_without_production(prepared: Site) -> None:
    site = prepared
    wanted = with_virtual_address(site, *NODES, "dr1")
    site.lose_production()
    played = site.play("fail_over", dsm_confirm="dr1")
    assert played.code == 0, played.output
    assert site.file("dr1", CONFIG).read_bytes() == wanted


def test_the_address_of_the_delivery_host_is_refused_before_anything_changes(site: Site) -> None:
    with_virtual_address(site, *NODES)
    site.variables["dsm_appliance"] = {"recovery_address": site.world.hosts["landing"].address}
    for played in (site.play("check_setup"), site.play("prepare_dr_node", dsm_confirm="dr1")):
        assert played.code != 0, played.output
        assert f"{site.world.hosts['landing'].address}, which belongs to landing" in played.field("Error")
    assert not site.world.hosts["dr1"].operations


@pytest.mark.parametrize("jumps", [False, pytest.param(True, marks=pytest.mark.slow(reason="the same run once more"))])
def test_check_setup_finds_the_virtual_address_by_the_service_name(site: Site, jumps: bool) -> None:
    site.world.has_jump_host = jumps
    site.variables["dsm_api_host"] = "store1" if jumps else None
    with_virtual_address(site, *NODES)
    site.world.virtual_address = True
    site.world.hosts["dc1-n1"].holds = ""
    played = site.play("check_setup")
    assert played.code == 0, played.output
