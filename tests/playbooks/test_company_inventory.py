# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The collection in the inventory and the ``site.yml`` of a company, which has a second cluster."""

from __future__ import annotations

import re
import shlex
from pathlib import Path

import yaml
from aged_site import age_site
from company_site import STAGING_DOMAIN, CompanySite
from guide_site import LANDING_ADDRESS, SCP_PASSWORD
from playbook_site import Played
from site_constants import API_KEY, DOMAIN, ROOT, STORE

RUN = "ansible-playbook -i inventory kmsops.fortanix_dsm."
SITE_YML = """
- {import_playbook: kmsops.fortanix_dsm.configure_backup, tags: [kms]}
- {import_playbook: kmsops.fortanix_dsm.cluster_status}
- {hosts: web, gather_facts: false, tags: [web], tasks: [{debug: {msg: "become is {{ ansible_become | default(0) }}"}}]}
"""


def read_runbook() -> list[str]:
    """Return the commands of the runbook as this company types them."""
    blocks = re.findall(r"(?s)```console\n(.*?)```", (ROOT / "docs/disaster-runbook.md").read_text("utf-8"))
    text = "".join(blocks).replace("\\\n", "").replace("oor-dsm1", f"dr1{DOMAIN}").replace("YOUR-NAME", "Ada")
    return [f"{line} --limit prod" for line in text.splitlines() if line.startswith(RUN)]


def paste(site: CompanySite, line: str, code: int = 0) -> Played:
    """Run a command that must neither work on a host of staging, nor pass its address to a module."""
    played = site.paste(line)
    assert played.code == code, played.output
    assert SCP_PASSWORD not in played.output and API_KEY not in played.output
    staging = [STAGING_DOMAIN, *(host.address for name, host in site.world.hosts.items() if STAGING_DOMAIN in name)]
    assert [call for call in played.calls if any(word in f"{call.host} {call.args}" for word in staging)] == []
    return played


def test_the_runbook_recovers_one_cluster_and_leaves_the_other_alone(tmp_path: Path) -> None:
    """The delivery host is lost, too, with a backup that the store has not pulled. The site is a year old by then."""
    site = CompanySite(tmp_path)
    preparing = f"{RUN}prepare_dr_node -e dsm_confirm=dr1{DOMAIN} --limit prod"
    refused = paste(site, preparing, code=2)
    assert refused.codes == {"CONFIRM_MISMATCH"} and not site.cluster_on("dr1")
    (line,) = re.findall('dsm_node_name: ".*"', "\n".join(refused.summary_lines))
    site.variables.update(yaml.safe_load(line))
    paste(site, preparing)

    age_site(site, 365, backups_a_day=1)
    assert any(site.file("store1", STORE).glob("*/ledger.checkpoint"))
    site.wait(3600)
    site.deliver_scheduled("pulled")
    unclear = paste(site, f"{RUN}ship_backups", code=2)
    assert unclear.codes == {"SELECTION_AMBIGUOUS"} and unclear.calls == []
    paste(site, unclear.command_with("prod_nodes"))

    site.deliver_scheduled("not pulled")
    site.lose_production()
    status, shipping, *following = read_runbook()
    played = paste(site, status)
    assert LANDING_ADDRESS in paste(site, shipping, code=2).summary
    for documented in following:
        printed = played.command_with(documented.split()[3])
        assert sorted(shlex.split(printed)) == sorted(shlex.split(documented))
        played = paste(site, printed)
        # Also with --check
        assert re.search(rf"(?m){DOMAIN} +: .* changed=[1-9]", played.output), played.output

    recovery = site.world.clusters[site.served_by()]
    assert list(recovery.nodes) == ["dr1", "spare1", "spare2"]
    assert {"pulled", "not pulled"} & recovery.keys.keys() == {"pulled"}
    assert [kind for kind, _subject in site.events("restored", "accepted")] == ["restored", "accepted"]
    assert list(tmp_path.glob("dsm-reports/*/*.html"))


def test_other_plays_run_without_our_login_if_tags_leave_ours_out(tmp_path: Path) -> None:
    site = CompanySite(tmp_path)
    site.other_hosts = 1
    (tmp_path / "site.yml").write_text(SITE_YML)
    played = site.play("site.yml", "--tags", "web")
    assert (played.code, played.calls) == (0, []) and "become is 0" in played.output, played.output


def test_a_role_selects_the_cluster_of_its_host(tmp_path: Path) -> None:
    site = CompanySite(tmp_path)
    site.create_store_directories()
    site.variables["dsm_node_name"] = "{{ inventory_hostname_short }}"
    role = "{role: kmsops.fortanix_dsm.dr_node, vars: {dsm_confirm: dr1}}"
    (site.top / "own.yml").write_text(f"- {{hosts: dr1{DOMAIN}, gather_facts: false, roles: [{role}]}}")
    planned = paste(site, "ansible-playbook -i inventory own.yml --check")
    assert f"join dr1{DOMAIN}" in planned.output, planned.output
