# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A delivery login that does not work never replaces one that does."""

from __future__ import annotations

import json

import pytest
from guide_site import BACKUP, LANDING, GuideSite
from site_constants import NODES

CONFIG = "/etc/dsm/config.yaml"
MISTYPED = "pl4nted-mistyped"


def use_login(site: GuideSite, **changes: str) -> None:
    site.variables["dsm_backup"] = {**BACKUP, "scp": {**BACKUP["scp"], **changes}}


def is_in_a_file(site: GuideSite, text: str) -> bool:
    return any(text in site.file(name, CONFIG).read_text() for name in NODES)


def test_a_new_password_is_applied_only_if_it_works(prepared: GuideSite) -> None:
    use_login(prepared, password=MISTYPED)
    refused = prepared.play("configure_backup")
    assert refused.code != 0 and "DELIVERY_FAILED" in refused.codes, refused.output
    assert not is_in_a_file(prepared, MISTYPED) and MISTYPED not in refused.output

    prepared.world.hosts[LANDING].scp_password = MISTYPED
    played = prepared.play("configure_backup")
    assert played.code == 0 and not played.field("Warning"), played.output
    assert prepared.back_up("dc1-n1", "after the change")


@pytest.mark.slow(reason="the same test, called in other ways")
def test_the_role_changes_no_file_and_an_untested_login_is_reported(prepared: GuideSite) -> None:
    use_login(prepared, password=MISTYPED)
    play = {"hosts": "dsm_nodes", "gather_facts": False, "roles": ["kmsops.fortanix_dsm.backup_config"]}
    (prepared.top / "own.yml").write_text(json.dumps([play]))
    refused = prepared.play("own.yml")
    assert refused.code != 0 and "DELIVERY_FAILED" in refused.output, refused.output
    assert not is_in_a_file(prepared, MISTYPED)

    overridden = prepared.play("configure_backup", dsm_accept="DELIVERY_FAILED")
    assert overridden.code == 0 and "not tested" in overridden.field("Warning"), overridden.output

    use_login(prepared, password="another one")
    prepared.world.hosts["store1"].alive = False
    untested = prepared.play("configure_backup")
    assert untested.code == 0 and "not tested" in untested.field("Warning"), untested.output
