# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A recovery kit contains all that a recovery needs, no secret in plain text, and runs from any directory."""

from __future__ import annotations

import base64
import hashlib
import os
import re
import shutil
import subprocess
from pathlib import Path
from typing import NamedTuple

import pytest
from guide_site import BACKUP, RECOVERY_PASSWORD, VAULT_PASSWORD
from playbook_site import API_KEY, NODES, STORE, Played, Site, opened
from tarballs import unpack_tarball

SIMULATOR = Path(__file__).resolve().parents[2] / "simulator"
PASSWORD = "correct horse battery staple"
CANARY = "canary-0f7a2b"
KEY = f"-----BEGIN OPENSSH PRIVATE KEY-----\n{CANARY}\n-----END OPENSSH PRIVATE KEY-----\n"
#: Compares instead of printing, because ansible-core 2.22 masks the values of an encrypted file.
CHECK_CONTROL_HOST = """
- hosts: dr1
  gather_facts: false
  tasks:
    - ansible.builtin.assert:
        that: ('dsm_isolate_host' | kmsops.fortanix_dsm._setting) == expected
"""


class Kit(NamedTuple):
    """A site, what its build printed, and where its kit was unpacked."""

    site: Site
    built: Played
    path: Path


def archives(site: Site) -> list[Path]:
    """Return the recovery kits in the store."""
    return sorted(site.file("store1", STORE).glob("*/recovery-kits/*.tar.gz"))


@pytest.fixture(scope="module")
def kit(preparation: tuple[Site, Played], tmp_path_factory: pytest.TempPathFactory) -> Kit:
    """The kit of a site whose inventory has secrets, and whose variables name a key, a CA and a program."""
    site = preparation[0].copy(tmp_path_factory.mktemp("site"))
    site.share_wheels()
    (site.top / "password").write_text(PASSWORD + "\n")
    (site.top / "keys").mkdir()
    (site.top / "keys" / "login").write_text(KEY)
    (site.top / "firewall").write_text(f"#!/bin/sh\nexit 0  # {CANARY}\n")
    (site.top / "firewall").chmod(0o755)
    (site.top / "our tools").mkdir()
    shutil.copy(site.top / "firewall", site.top / "our tools" / "isolate")
    site.variables.update(
        ansible_remote_tmp=str(site.top / "tmp"),
        ansible_ssh_private_key_file="keys/login",
        dsm_check_firewall_token=CANARY,
        dsm_isolate_argv=[
            "{{ inventory_dir }}/../our tools/isolate",
            "{{ inventory_hostname }}",
            f"{site.top}/firewall",
        ],
    )
    built = site.play(
        "build_recovery_kit",
        "-vvv",
        dsm_recovery_kit_password_file="password",
        dsm_recovery_kit_holders="Ada Example, in the safe of Madrid",
        dsm_recovery_kit_directory=str(site.top / "fetched"),
    )
    assert built.code == 0, built.output
    place = site.top / "fresh host"
    place.mkdir()
    unpack_tarball(*archives(site), place)
    return Kit(site, built, place / "recovery-kit")


def test_it_is_kept_beside_the_backups_and_where_a_variable_says(kit: Kit) -> None:
    (archive,) = archives(kit.site)
    digest = hashlib.sha256(archive.read_bytes()).hexdigest()
    for path in (archive, kit.site.top / "fetched" / archive.name):
        assert path.with_name(f"{path.name}.sha256").read_text() == f"{digest}  {path.name}\n"
        assert subprocess.run(["sha256sum", "-c", f"{path.name}.sha256"], cwd=path.parent, check=False).returncode == 0


def test_it_asks_all_hosts_at_once(kit: Kit) -> None:
    hosts = {host for group in kit.site.groups.values() for host in group}
    assert int((kit.path / "ansible.cfg").read_text().partition("\nforks = ")[2]) >= len(hosts) > 5


def plain(kit: Path) -> dict[str, bytes]:
    """Return the content of every file in an unpacked kit."""
    return {str(path.relative_to(kit)): path.read_bytes() for path in kit.rglob("*") if path.is_file()}


def test_no_secret_is_in_it_in_plain_text(kit: Kit) -> None:
    found = plain(kit.path)
    secrets = [CANARY, PASSWORD, VAULT_PASSWORD, API_KEY, RECOVERY_PASSWORD]
    own = {name: data for name, data in found.items() if not name.startswith("collections/")}
    assert [(name, secret) for name, data in own.items() for secret in secrets if secret.encode() in data] == []
    encoded = [base64.b64encode(password.encode()).decode() for password in (PASSWORD, VAULT_PASSWORD)]
    assert [secret for secret in (*secrets, *encoded) if secret in kit.built.output] == []
    listed = "encrypted  inventory/1/hosts.yml"
    assert listed in kit.built.output
    assert listed in found["START-HERE.html"].decode()
    assert found["inventory/1/group_vars/all/dsm.yml"].startswith(b"$ANSIBLE_VAULT;")


#: Lets ``ansible-playbook`` use the simulated site in the working directory instead of real hosts, and notes where the
#: secrets of the kit are decrypted.
SIMULATED = f"""
import os
import sys

if "ansible.cli.playbook" in sys.orig_argv:
    with open("opened", "a") as file:
        file.write(os.environ["DSM_KIT_OPENED"] + "\\n")
    program = os.environ["DSM_KIT_OPENED"] + "/files" + os.getcwd() + "/firewall"
    if os.system(program) != 0:
        os._exit(99)
    sys.path.append({str(SIMULATOR)!r})
    import site_playbook

    site_playbook.simulate()
"""


def recover(kit: Kit, *words: str, passwords: tuple[str, ...] = (PASSWORD, VAULT_PASSWORD)) -> tuple[int, str]:
    """Run recover.sh as on a new host, without configuration, package index or terminal."""
    done = subprocess.run(
        [str(kit.path / "recover.sh"), *words],
        cwd=kit.site.top,
        env={"PATH": "/usr/bin:/bin", "PIP_NO_INDEX": "1"},
        input="".join(f"{password}\n" for password in passwords) * 3,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        start_new_session=True,
        text=True,
        check=False,
    )
    return done.returncode, done.stdout


def test_a_fresh_host_recovers_production_with_it(kit: Kit) -> None:
    code, output = recover(kit)
    assert code == 0 and "  ./recover.sh fail_over -e dsm_confirm=dr1 --check" in output, output
    assert not (kit.path / "installed").exists()
    code, output = recover(kit, "simulate_quorum", "-e", '{"dsm_layout": {"a": 3}}')
    assert code == 0 and "3 nodes with data centre labels" in output, output
    (library,) = (kit.path / "installed").glob("python*")
    (library / "sitecustomize.py").write_text(SIMULATED)
    with opened(kit.site.top) as world:
        for name in NODES:
            world.hosts[name].alive = False
    for words in (["cluster_status"], ["fail_over", "-e", "dsm_confirm=dr1"]):
        code, output = recover(kit, *words)
        assert code == 0, output
    assert "\nStep 1 of " in output and "TASK [" not in output
    assert kit.site.events("restored") == [("restored", "dr1")]
    opened_in = [Path(line) for line in (kit.site.top / "opened").read_text().splitlines()]
    assert len(opened_in) == 2 and not any(path.exists() for path in opened_in)
    for file in ("firewall", "our tools/isolate"):
        assert f"{opened_in[-1]}/files{kit.site.top}/{file}" in (kit.site.top / "calls").read_text()
    assert not any(CANARY.encode() in data for data in plain(kit.path).values())


def test_a_kit_that_was_changed_or_whose_password_is_wrong_runs_nothing(kit: Kit) -> None:
    code, output = recover(kit, "cluster_status", passwords=("wrong",))
    assert code == 1 and "Fix: contact one of the password holders" in output and "PLAY" not in output, output
    code, output = recover(kit, "no_such_playbook")
    assert code == 1 and "Fix: run ./recover.sh" in output
    with (kit.path / "known_hosts").open("a") as file:
        file.write("\n")
    code, output = recover(kit, "cluster_status")
    assert code == 1 and "known_hosts: FAILED" in output and "Fix: " in output, output


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_the_same_content_is_one_kit_and_the_last_three_are_kept(
    preparation: tuple[Site, Played], tmp_path: Path
) -> None:
    site = preparation[0].copy(tmp_path)
    site.share_wheels()
    built = site.play("build_recovery_kit")
    assert built.code == 0, built.summary
    (first,) = archives(site)
    again = site.play("build_recovery_kit", "--check")
    assert again.code == 0 and "would be built" in again.output
    assert site.play("build_recovery_kit").code == 0
    assert archives(site) == [first]
    for number in range(4):
        for end in ("", ".sha256"):
            old = first.with_name(f"recovery-kit-2026-01-0{number + 1}-aa.tar.gz{end}")
            old.touch()
            os.utime(old, (number + 1, number + 1))
    assert site.play("build_recovery_kit").code == 0
    names = [path.name for path in first.parent.iterdir() if path.name.startswith("recovery-kit-2026-01")]
    assert sorted(names) == sorted(
        f"recovery-kit-2026-01-0{day}-aa.tar.gz{end}" for day in (3, 4) for end in ("", ".sha256")
    )


def test_secrets_in_plain_text_are_refused_by_name(prepared: Site) -> None:
    prepared.variables.update(dsm_api_key=API_KEY, dsm_backup=BACKUP)
    played = prepared.play("build_recovery_kit")
    assert played.code == 2 and played.codes == {"PLAIN_SECRETS"}
    assert re.search(r"dsm.yml: dsm_api_key \(line \d+\), password \(line \d+\)", played.output)
    assert API_KEY not in played.output and archives(prepared) == []


def test_a_kit_has_the_control_host_of_its_job_and_another_one_wins(prepared: Site) -> None:
    """It has no password of its own, so that of the vault encrypts it."""
    site = prepared
    site.share_wheels()
    site.world.controllers = ["localhost", "store1"]
    built = site.play("build_recovery_kit", dsm_control_host="store1", dsm_unisolate_argv=["/opt/missing", CANARY])
    assert built.code == 0, built.output
    assert "/opt/missing was not found on store1" in built.summary
    unpack_tarball(*archives(site), site.top)
    path = site.top / "recovery-kit"
    assert "-e dsm_control_host=localhost" in (path / "START-HERE.html").read_text()
    assert not any(CANARY.encode() in data for data in plain(path).values())
    (site.top / "check.yml").write_text(CHECK_CONTROL_HOST)
    for given, host in (({}, "store1"), ({"dsm_control_host": "localhost"}, "localhost")):
        checked = site.play("check.yml", f"--inventory={path}/site", expected=host, **given)
        assert checked.code == 0 and "All assertions passed" in checked.output, checked.output


ISOLATE = """
- ansible.builtin.import_tasks: ../shared/firewall.yml
"""
FIREWALL = """
- name: Change the firewall
  ansible.builtin.include_role: {name: example.firewall.quarantine}
- name: Tell the firewall
  ansible.builtin.command: {argv: [sh, "told by the kit"]}
  delegate_to: dr2
"""
QUARANTINE = """
- name: Isolate the node
  ansible.builtin.command:
    argv: ["{{ dsm_step.state | example.words.verb }}", "{{ dsm_step.nodes[0].host }}"]
"""
VERB = f"""
# {CANARY}
class FilterModule:
    def filters(self):
        return {{"verb": lambda state: "isolate" if state == "present" else "unisolate"}}
"""
OWN_TASKS = {
    "site/tasks/isolate.yml": ISOLATE,
    "site/shared/firewall.yml": FIREWALL,
    "ansible_collections/example/firewall/galaxy.yml": "dependencies: {example.words: '*'}",
    "ansible_collections/example/firewall/roles/quarantine/tasks/main.yml": QUARANTINE,
    "ansible_collections/example/words/plugins/filter/words.py": VERB,
}


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_fresh_host_isolates_with_the_tasks_and_the_collections_of_the_site(prepared: Site) -> None:
    site = prepared
    site.share_wheels()
    for name, text in {**OWN_TASKS, "firewall": "#!/bin/sh\n", "password": PASSWORD}.items():
        (site.top / name).parent.mkdir(parents=True, exist_ok=True)
        (site.top / name).write_text(text)
    (site.top / "firewall").chmod(0o755)
    site.groups["firewalls"] = ["dr2"]
    site.variables.update(
        ansible_remote_tmp=str(site.top / "tmp"),
        dsm_isolation="{{ inventory_dir }}/../site/tasks/isolate.yml",
        dsm_open_service_steps=[{"argv": [str(site.top / "firewall")]}],
    )
    built = site.play("build_recovery_kit", "-vvv", dsm_recovery_kit_password_file="password")
    assert built.code == 0, built.output
    assert ("sh", "dr2") in built.ran("sh"), "its host keys are read"
    assert "the kit does not include" not in built.summary.lower()
    unpack_tarball(*archives(site), site.top / "fresh host")
    kit = Kit(site, built, site.top / "fresh host" / "recovery-kit")
    assert CANARY not in built.output
    assert not any(CANARY.encode() in data for data in plain(kit.path).values())
    for lost in ("site", "ansible_collections/example"):
        shutil.rmtree(site.top / lost)

    code, output = recover(kit, "simulate_quorum", "-e", '{"dsm_layout": {"a": 3}}')
    assert code == 0, output
    (library,) = (kit.path / "installed").glob("python*")
    (library / "sitecustomize.py").write_text(SIMULATED)
    with opened(site.top) as world:
        for name in NODES:
            world.hosts[name].alive = False
    code, output = recover(kit, "fail_over", "-e", "dsm_confirm=dr1")
    assert code == 0, output
    assert site.events("restored") == [("restored", "dr1")]
    calls = (site.top / "calls").read_text()
    assert '["isolate", "localhost"' in calls
    assert "told by the kit" in calls
