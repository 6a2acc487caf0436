# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A site without SGX types the commands of the pages: from the first day to served clients, or to the removal."""

from __future__ import annotations

import re
import shlex
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

import pytest
import yaml
from guide_site import BACKUP, LANDING, PASSWORD_FILE, GuideSite
from playbook_site import ROOT, STORE, Played, opened
from site_accounts import COMMENT_FILE
from tarballs import unpack_tarball

SECRET = "c2VjcmV0LW9mLXRoZS1zaXRl"
SECRETS = f"apiVersion: v1\nkind: Secret\ndata:\n  store: {SECRET}"
#: The words of the pages that people replace, and paths that must stay inside of the simulated site
REPLACED = {
    "oor-dsm1": "dr1",
    "oor-store": "store1",
    "YOUR-NAME": "Ada",
    "CERTIFICATE": "second.pem",
    "KEY": "second.key",
    "/opt/site/": "",
    "/run/secrets.yaml": "on-the-member.yaml",
}
#: The programs of the pages, as functions of the shell
PROGRAMS = f"""
kubectl() {{ echo {shlex.quote(SECRETS)}; }}
ansible-vault() {{ {shlex.join([sys.executable, "-m", "ansible.cli.vault"])} "$@"; }}
ansible() {{ {shlex.join([sys.executable, str(ROOT / "simulator/site_adhoc.py")])} "$@"; }}
"""
RECOVER = "env -i PATH=/usr/bin:/bin recovery-kit/recover.sh"
OPEN_VAULT = f"--vault-password-file {PASSWORD_FILE}"
ON_THE_SIMULATED_SITE = f"""
import sys

if "ansible.cli.playbook" in sys.orig_argv:
    sys.path.append({str(ROOT / "simulator")!r})
    import site_playbook

    site_playbook.simulate()
"""


class FirstDay(NamedTuple):
    """The site at the end of that day, and the files that its hosts had before."""

    site: GuideSite
    files_before: dict[str, bytes]


def read_blocks(page: str, heading: str) -> list[str]:
    """Return the fenced blocks below the heading that begins so, with the names of the simulated site."""
    section = (ROOT / "docs" / page).read_text("utf-8").split(f"# {heading}")[1].split("\n##")[0]
    section = re.sub("|".join(REPLACED), lambda word: REPLACED[word[0]], section)
    return re.findall(r"(?s)```\w+\n(.*?)```", section.replace("\\\n", ""))


def type_playbooks(site: GuideSite, *blocks: str) -> Played:
    """Run each line, and return the last run."""
    for line in "".join(blocks).splitlines():
        played = site.paste(line)
        assert played.code == 0 and SECRET not in played.output, f"{line}\n{played.output}"
    return played


def type_in_shell(site: GuideSite, block: str) -> None:
    """Run commands in the directory of the site, which is also the home directory."""
    site.prepare()
    argv = ["bash", "-ec", PROGRAMS + block]
    done = subprocess.run(
        argv, cwd=site.top, env=site.environment(), input="", capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, f"{block}\n{done.stdout}{done.stderr}"
    with opened(site.top) as world:
        site.world = world


def read_files(site: GuideSite) -> dict[str, bytes]:
    return {name: file.content for name, file in site.save().files.items() if file.content}


@pytest.fixture(scope="module")
def first_day(tmp_path_factory: pytest.TempPathFactory) -> FirstDay:
    """Steps 1 and 2 are as at any site."""
    site = GuideSite(tmp_path_factory.mktemp("without-sgx"))
    site.world.clusters[site.production].server_mode = "Software"
    site.world.secrets = SECRETS
    site.share_wheels()
    authorized = site.file(LANDING, "/home/dsmbackup/.ssh/authorized_keys")
    authorized.parent.mkdir()
    authorized.write_text('restrict,command="internal-sftp -R" ssh-ed25519 BBBB of-another-team\n')
    files_before = read_files(site)
    for person in ("first", "second"):
        type_in_shell(
            site, f"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN={person} -keyout {person}.key -out {person}.pem"
        )

    on_a_member, settings, into_the_vault = read_blocks("options/without-sgx.md", "Keep the secrets")
    site.variables.update(yaml.safe_load(settings))
    site.variables["dsm_backup"] = {**site.setting("dsm_backup"), "cron_schedule": "40 * * * *"}
    type_in_shell(site, on_a_member + into_the_vault)
    checked = type_playbooks(site, *read_blocks("first-day.md", "3. "))
    assert checked.codes == {"SECRETS_NOT_KEPT"} and "after prepare_dr_node" in checked.summary
    too_early = site.play("escrow_parts")
    assert too_early.code != 0 and too_early.command_with("prepare_dr_node -e dsm_confirm=dr1")
    for step in ("4. ", "5. "):
        type_playbooks(site, *read_blocks("first-day.md", step))
    type_playbooks(site, *read_blocks("options/without-sgx.md", "Put them into the store"))
    played = type_playbooks(site, *read_blocks("first-day.md", "6. "))
    assert played.field("Result").startswith("Passed on dr1")
    type_playbooks(site, *read_blocks("options/recovery-kit.md", "Recover without AWX"))
    return FirstDay(site, files_before)


@pytest.fixture
def site(first_day: FirstDay, tmp_path: Path) -> GuideSite:
    return first_day.site.copy(tmp_path)


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_the_secrets_in_the_kit_lead_to_served_clients(site: GuideSite) -> None:
    (archive,) = site.file("store1", STORE).glob("*/recovery-kits/*.tar.gz")
    unpack_tarball(archive, site.top)
    # The first run installs Ansible. This playbook asks no host.
    type_in_shell(site, f"""{RECOVER} simulate_quorum -e '{{"dsm_layout": {{"a": 3}}}}' {OPEN_VAULT}""")
    (library,) = site.top.glob("recovery-kit/installed/python*")
    (library / "sitecustomize.py").write_text(ON_THE_SIMULATED_SITE)

    site.lose_production()
    (serve,) = read_blocks("disaster-runbook.md", "3. ")
    arguments = serve.partition("kmsops.fortanix_dsm.")[2].strip()
    type_in_shell(
        site, f"rm -r inventory secrets.cms; {RECOVER} {arguments} {OPEN_VAULT} -e ansible_remote_tmp=$PWD/tmp"
    )
    assert site.served_by() == site.cluster_on("dr1") != ""
    assert [name for name, content in read_files(site).items() if SECRET.encode() in content] == []


def test_no_backup_opens_without_the_secrets(site: GuideSite) -> None:
    site.lose_production()
    played = site.play("fail_over", dsm_confirm="dr1", dsm_restore_steps=site.setting("dsm_restore_steps")[1:])
    assert played.code != 0 and played.ran("restore"), played.output
    assert not site.world.works(site.cluster_on("dr1"))


def test_the_secrets_in_the_store_replace_a_vault_whose_password_is_lost(site: GuideSite) -> None:
    site.lose_production()
    site.vault_is_open = False
    (site.top / "secrets.cms").unlink()
    (serve,) = read_blocks("disaster-runbook.md", "3. ")
    (remedy,) = re.findall(r"(?m)^\| `VARIABLE_UNREADABLE`.*", (ROOT / "docs/reference/codes.md").read_text("utf-8"))
    at_any_site, without_sgx = re.findall(r"`(-e .*?)`", remedy)
    refused = site.paste(f"{serve} {at_any_site}")
    assert "dsm_secrets_content is in a vault" in refused.summary and without_sgx in refused.summary
    assert not refused.ran("cluster_create")

    # The simulated hosts have no shell for the first command, which lists the bundles.
    _listing, commands = "".join(read_blocks("options/without-sgx.md", "In a disaster")).split("\n", 1)
    (bundle,) = site.file("store1", STORE).glob("*/secrets/*")
    type_in_shell(site, commands.replace("CLUSTER", bundle.parents[1].name).replace("NEWEST", bundle.name))
    refused = site.paste(f"{serve} {at_any_site} {without_sgx}")
    type_playbooks(site, refused.command_with("dsm_accept="))
    assert site.served_by() == site.cluster_on("dr1") != ""


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_the_removal_leaves_only_what_the_page_keeps(first_day: FirstDay, site: GuideSite) -> None:
    escrowed = site.play("escrow_parts", dsm_escrow_recipients=[str(site.top / "first.pem")])
    assert escrowed.code == 0, escrowed.output
    status, schedules, labels, hosts, controller = read_blocks("reference/installation.md", "Remove it")
    type_playbooks(site, status, schedules)
    marks = site.world.clusters[site.production].marks
    assert {f"{label}-" for of_node in marks.values() for label in of_node} <= set(labels.split())
    assert " /" not in controller, "that would delete a file of this machine"
    type_in_shell(site, hosts + controller)

    changed = {name for name, _content in read_files(site).items() ^ first_day.files_before.items()}
    page = (ROOT / "docs/reference/installation.md").read_text("utf-8")
    kept = re.findall("`/?(.*?)`", page.partition("**Keep each")[2].partition("**")[0])
    # DSM has delivered backups, and the vendor's reset leaves files of kubeadm.
    kept += [BACKUP["scp"]["path"].strip("/"), "etc/kubernetes/tmp"]
    # The operator deletes the recovery account manually.
    kept.append(COMMENT_FILE.strip("/"))
    assert [name for name in sorted(changed) if not any(f"/{path}/" in f"{name}/" for path in kept)] == []
    on_disks = {path.name for path in site.top.glob("hosts/**/*kmsops*") if path.parent.name != "run"}
    assert on_disks <= {"kmsops-kept"}
    assert [*site.top.glob("*kmsops*"), *site.top.glob(".cache/*"), *site.top.glob("appliance*")] == []
