# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run puts on the DR node for a restore does not stay there."""

from __future__ import annotations

import re
import subprocess

import pytest
from guide_site import GuideSite

SECRETS = "kind: Secret\ndata:\n  store: c2VjcmV0LW9mLXByb2R1Y3Rpb24=\n"
STEPS = [{"name": "restore", "argv": ["restore", "{archive}", "{secrets}"]}]
OWN_KEY = 'restrict,command="internal-sftp" ssh-ed25519 BBBB of a person'


def authorized(site: GuideSite) -> list[str]:
    (file,) = site.file("dr1", "/home").glob("*/.ssh/authorized_keys")
    return file.read_text().splitlines()


@pytest.mark.parametrize("following", ["abort_recovery", "prepare_dr_node"])
def test_the_key_of_the_store_expires_and_the_next_run_removes_it(prepared: GuideSite, following: str) -> None:
    prepared.file("dr1", "/home/0/.ssh").mkdir(parents=True, exist_ok=True)
    prepared.file("dr1", "/home/0/.ssh/authorized_keys").write_text(f"{OWN_KEY}\n")
    saved = prepared.save()
    calls = prepared.play("rehearse", dsm_rehearsal_host="dr1").calls
    assert authorized(prepared) == [OWN_KEY]
    prepared.go_back(saved)

    shipments = [call.args.get("state") for call in calls if call.module == "backup_ship"]
    for _listing in range(shipments.index("staged")):
        prepared.fail("backup_ship", "store1", "SOURCE_UNREADABLE")
    prepared.kill_before("backup_ship", "store1")
    assert prepared.play("rehearse", dsm_rehearsal_host="dr1").code != 0
    command = r"\S+ -I /home/0/.ssh/kmsops-sftp.py write /var/lib/kmsops-staging"
    assert re.fullmatch(rf'restrict,expiry-time="\d{{12}}",command="{command}" ssh-\S+ \S+', authorized(prepared)[1])

    played = prepared.play(following, dsm_confirm="dr1", dsm_attested_by="Ada")
    assert played.code == 0, played.output
    assert authorized(prepared) == [OWN_KEY]


def test_readiness_names_secrets_that_lie_on_the_node_until_a_vault_lends_them(prepared: GuideSite) -> None:
    prepared.variables["dsm_restore_steps"] = STEPS
    lying = prepared.file("dr1", "/etc/dsm/secrets.yaml")
    lying.write_text(SECRETS)
    lying.chmod(0o600)
    told = prepared.play("report_readiness", dsm_fail_when="never").summary
    assert "unprotected on dr1" in told, told
    assert "ssh dr1 sudo rm /etc/dsm/secrets.yaml" in told

    lying.unlink()
    prepared.vault["vault_dsm_secrets"] = SECRETS
    prepared.variables["dsm_secrets_content"] = "{{ vault_dsm_secrets }}"
    played = prepared.play("rehearse", dsm_rehearsal_host="dr1")
    assert played.field("Result").startswith("Passed on dr1"), played.output
    files = [path for path in prepared.file("dr1", "/").rglob("*") if path.is_file()]
    assert [path for path in files if b"c2VjcmV0" in path.read_bytes() or "runs" in path.parts] == []


@pytest.mark.parametrize("name", ["März;touch ran", "`touch ran`", "a touch ran"])
def test_a_backup_of_any_name_is_restored_and_its_name_is_no_command(prepared: GuideSite, name: str) -> None:
    prepared.deliver_scheduled(name)
    assert prepared.play("ship_backups").code == 0
    played = prepared.play("rehearse", dsm_rehearsal_host="dr1")
    assert played.field("Result").startswith("Passed on dr1"), played.output
    (path,) = [call.args["candidates"][0]["path"] for call in played.calls if call.module == "restore"]
    assert "scheduled" in path
    subprocess.run(["sh", "-c", f"BACKUP={path} true"], cwd=prepared.top, check=True)
    assert not (prepared.top / "ran").exists()
