# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Task files get into a recovery kit with what they need, or the kit says what it lacks."""

from __future__ import annotations

import base64
import json
import shutil
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible.errors import AnsibleError
from ansible.parsing.vault import VaultLib, VaultSecret

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._recovery_kit import kit_task_files, site_data
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._redirect import task_files

ROOT = Path(__file__).resolve().parents[3]
FILES = ROOT / "roles" / "recovery_kit" / "files"
sys.path[:0] = [str(FILES), str(FILES / "kit")]

import build_kit
import kit_pages
import kit_wheels
import opening
from kit_contents import ENCRYPTED, Kit
from kit_files import Refusal

CANARY, PASSWORD = "canary-3e9a", b"password of the kit"
STEPS = "dsm_open_service_steps"
NOTHING = "- ansible.builtin.debug:\n"
COLLECTIONS = {
    "example/balancer/MANIFEST.json": json.dumps({"collection_info": {"dependencies": {"example.base": "*"}}}),
    "example/balancer/meta/runtime.yml": "plugin_routing: {modules: {old: {redirect: example.other.new}}}",
    "example/balancer/plugins/modules/pool.py": "",
    "example/balancer/plugins/modules/cloud.py": 'DOCUMENTATION = r"""\nrequirements: [python >= 3.6, sdk]\n"""',
    "example/balancer/roles/drain/defaults/main.yml": f"token: {CANARY}",
    "example/balancer/roles/drain/tests/test.yml": "",
    "example/balancer/tests/unit/test_pool.py": "",
    "example/balancer/docs/guide.md": "",
    "example/balancer/.env": CANARY,
    "example/balancer/COPYING": "a licence",
    "example/balancer/LICENSES/MIT.txt": "another licence",
    "example/base/galaxy.yml": "dependencies: {example.balancer: '*', kmsops.fortanix_dsm: '*'}",
    "example/other/plugins/filter/words.py": "",
    "community/general/plugins/modules/haproxy.py": "",
}


class EncryptedString:
    """Has the name of Ansible's class for ``!vault``."""


class Closed(dict[str, Any]):
    """Variables of which those with the value ``Closed`` cannot be evaluated."""

    def __getitem__(self, name: str) -> Any:
        if super().__getitem__(name) is Closed:
            raise AnsibleError("cannot be evaluated")
        return super().__getitem__(name)


class Hosts(dict[str, Any]):
    """The ``hostvars`` of a DR node and a balancer. Variables are written as they are evaluated, unless told."""

    def __init__(self, evaluated: dict[str, Any], written: dict[str, Any]) -> None:
        super().__init__(dr1=Closed(ansible_host="192.0.2.1", **evaluated), lb1={"ansible_host": "192.0.2.9"})
        self.written = {"dr1": {**evaluated, **written}, "lb1": {}}

    def raw_get(self, host: str) -> dict[str, Any]:
        return self.written[host]


def write(top: Path, files: dict[str, str]) -> None:
    for name, text in files.items():
        (top / name).parent.mkdir(parents=True, exist_ok=True)
        (top / name).write_text(text)


@pytest.fixture
def top(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """The working directory of a controller, with an inventory and some collections."""
    top = tmp_path / "controller"
    write(top, {"inventory/hosts.yml": "all: {}"})
    write(top / "ansible_collections", COLLECTIONS)
    monkeypatch.chdir(top)
    monkeypatch.setattr(sys.modules["ansible_collections"], "__path__", [str(top / "ansible_collections")])
    monkeypatch.setattr(sys, "meta_path", [one for one in sys.meta_path if "Ansible" not in type(one).__name__])
    yield top
    for name in list(sys.modules):
        if name.startswith(("ansible_collections.example", "ansible_collections.community")):
            del sys.modules[name]


def site_of(top: Path, evaluated: dict[str, Any], **written: Any) -> dict[str, Any]:
    encoded = site_data.encode_site_data(Hosts(evaluated, written), {"dr_node": ["dr1"]}, [str(top / "inventory")])
    return dict(json.loads(base64.b64decode(encoded)))


def site_with(top: Path, tasks: str) -> dict[str, Any]:
    write(top, {"redirect.yml": tasks})
    return site_of(top, {STEPS: [{"tasks": "redirect.yml"}]})


def kit_of(top: Path, site: dict[str, Any]) -> Kit:
    wish = {"sources": [str(top / "inventory")], "playbooks": "", "holders": [], "vault_passwords": []}
    return build_kit.of_site(wish, site, PASSWORD, set())[0]


def opened_elsewhere(top: Path, site: dict[str, Any], monkeypatch: pytest.MonkeyPatch) -> Path:
    """Build the kit, lose the controller, and return the directory with the decrypted files."""
    kit, private = kit_of(top, site), top.parent / "deep" / "opened"
    vault = VaultLib([("default", VaultSecret(PASSWORD))])
    for path, data in kit.files.items():
        assert CANARY.encode() not in data, path
        (private / path).parent.mkdir(parents=True, exist_ok=True)
        (private / path).write_bytes(vault.decrypt(data) if kit.states.get(path) == ENCRYPTED else data)
    opening.unpack_collections(private)
    monkeypatch.chdir(top.parent)
    monkeypatch.setenv("DSM_KIT_OPENED", str(private))
    shutil.rmtree(top)
    return private


@pytest.mark.parametrize(
    ("file", "name"),
    [
        ("our tasks/go.yml", "TOP/our tasks/go.yml"),
        ("tasks/go.yml", "tasks/go.yml"),
        ("inventory/tasks/go.yml", "tasks/go.yml"),
        ("inventory/tasks/go.yml", "INVENTORY/tasks/go.yml"),
        ("tasks/go.yml", "INVENTORY/../tasks/go.yml"),
    ],
)
def test_a_run_from_the_kit_finds_the_file_and_what_it_includes(
    top: Path, monkeypatch: pytest.MonkeyPatch, file: str, name: str
) -> None:
    includes = f"- import_tasks: ../near.yml\n- include_tasks: {{file: '{top}/far.yml'}}\n- include_vars: pool.yml\n"
    write(top, {file: includes, "far.yml": f"- ping: {{data: {CANARY}}}"})
    write((top / file).parent, {"../near.yml": NOTHING, "vars/pool.yml": "pool: dsm"})
    name = name.replace("TOP", str(top))
    here = name.replace("INVENTORY", f"{top}/inventory")
    site = site_of(top, {"dsm_isolation": here, STEPS: [{"tasks": here}], "dsm_control_host": "store"})
    assert site["gaps"] == []

    private = opened_elsewhere(top, site, monkeypatch)
    there = name.replace("INVENTORY", f"{private}/inventory/1")
    path = task_files.find_task_file(there)
    assert path == task_files.find_isolation_file(there) == f"{private}/files{top}/{file}"
    assert task_files.scan_task_file(path).modules[-2:] == ["ansible.builtin.debug", "ping"]
    assert Path(path).with_name("vars").joinpath("pool.yml").read_text() == "pool: dsm"
    assert task_files.find_task_file("/elsewhere/go.yml") == "/elsewhere/go.yml"


@pytest.mark.parametrize(
    "written",
    [
        "{{ vault_steps }}",
        [{"tasks": "go.yml", "settings": {"token": "{{ vault_token }}"}}],
        [{"tasks": "go.yml", "settings": {"token": EncryptedString()}}],
        None,
    ],
    ids=["another variable", "a reference", "an inline vault", "in an encrypted file"],
)
def test_the_settings_stay_in_their_vault(top: Path, written: Any) -> None:
    write(top, {"go.yml": NOTHING})
    steps = [{"tasks": str(top / "go.yml"), "settings": {"token": CANARY}}]
    site = site_of(top, {STEPS: steps}, **{STEPS: written or steps})
    assert list(site["task_files"]["files"]) == [str(top / "go.yml")]
    assert (site["gaps"], site["hosts"][0]["variables"]) == ([], {})
    assert CANARY not in json.dumps(site)


def test_a_file_with_a_fixed_name_is_packed_although_a_setting_is_undefined(top: Path) -> None:
    write(top, {"go.yml": NOTHING})
    site = site_of(top, {STEPS: Closed}, **{STEPS: [{"tasks": "go.yml", "settings": {"pool": "{{ later }}"}}]})
    assert (site["task_files"]["names"], site["gaps"]) == ({"go.yml": str(top / "go.yml")}, [])


@pytest.mark.parametrize("written", ["{{ undefined }}", EncryptedString()])
def test_a_variable_that_cannot_be_read_is_a_warning(top: Path, written: Any) -> None:
    (gap,) = site_of(top, {"dsm_isolation": Closed}, dsm_isolation=written)["gaps"]
    assert "cannot determine which task files dsm_isolation" in gap


def test_a_path_that_only_this_controller_gives_is_a_warning(top: Path) -> None:
    write(top, {"go.yml": NOTHING})
    (gap,) = site_of(top, {"dsm_isolation": f"{top}/go.yml"}, dsm_isolation="{{ lookup('env', 'PWD') }}/go.yml")["gaps"]
    assert "a different path on another host" in gap


@pytest.mark.parametrize(
    ("task", "collections"),
    [
        ("example.balancer.pool: {name: '{{ dsm_step.settings.pool }}'}", "example.balancer example.base"),
        ("include_role: {name: example.balancer.drain}", "example.balancer example.base"),
        ("example.balancer.old:", "example.balancer example.base example.other"),
        ("debug: {msg: '{{ 1 | example.other.words }}'}", "example.other"),
        ("""debug: {msg: "{{ lookup('example.other.words') }}"}""", "example.other"),
        ("{debug: , with_example.other.words: []}", "example.other"),
        ("{debug: , when: 1 is example.other.odd}", "example.other"),
        ("haproxy: {state: enabled}", "community.general"),
        ("debug: {msg: '{{ a | json_query(b) }}'}", "community.general"),
        ("kmsops.fortanix_dsm.show: {result: '{{ dsm.example.com | default(1) | list | join }}'}", ""),
    ],
)
def test_the_collections_that_a_file_names_are_found_with_theirs(top: Path, task: str, collections: str) -> None:
    site = site_with(top, f"- block:\n  - {task}\n")
    assert sorted(site["task_files"]["collections"]) == collections.split()
    assert site["gaps"] == []


def test_a_collection_is_encrypted_and_has_only_what_runs_and_its_licences(
    top: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    site = site_with(top, "- example.balancer.pool:")
    assert kit_of(top, site).files == kit_of(top, site).files
    private = opened_elsewhere(top, site, monkeypatch)
    root = private / opening.COLLECTIONS / "ansible_collections/example/balancer"
    assert sorted(str(file.relative_to(root)) for file in root.rglob("*") if file.is_file()) == [
        "COPYING",
        "LICENSES/MIT.txt",
        "MANIFEST.json",
        "meta/runtime.yml",
        "plugins/modules/cloud.py",
        "plugins/modules/pool.py",
        "roles/drain/defaults/main.yml",
    ]
    assert (private / "licenses/example.balancer/COPYING").read_text() == "a licence"


def test_no_kit_has_a_collection_with_its_password(top: Path) -> None:
    write(top, {"ansible_collections/example/base/roles/a/vars/main.yml": f"a: {PASSWORD.decode()}"})
    with pytest.raises(Refusal, match=r"PLAIN_SECRETS.*roles/a/vars/main\.yml"):
        kit_of(top, site_with(top, "- example.balancer.pool:"))


@pytest.mark.parametrize(
    ("task", "said"),
    [
        ("example.balancer.cloud:", "plugins used by redirect.yml: sdk;"),
        ("example.absent.pool:", "ansible-galaxy collection install example.absent"),
        ("our_module:", "the module our_module used by redirect.yml"),
        ("include_tasks: '{{ vendor }}.yml'", "{{ vendor }}.yml, which redirect.yml includes"),
        ("include_tasks: absent.yml", "absent.yml does not exist"),
        ("include_vars: {dir: pools}", "pools, which redirect.yml reads"),
        ("import_role: {name: balancer}", "the role balancer used by redirect.yml"),
        ("ansible.builtin.template: {src: pool.j2, dest: /etc/pool}", "pool.j2, which redirect.yml reads"),
        ("copy: src=pool.cfg dest=/etc/pool", "pool.cfg, which redirect.yml reads"),
        (f"script: switch.sh {CANARY}", "switch.sh, which redirect.yml reads"),
        ("""debug: {msg: "{{ lookup('template', 'pool.j2') }}"}""", "'pool.j2', which redirect.yml reads"),
        ("{ping: , delegate_to: lb7}", "of lb7, which redirect.yml uses; add it to the inventory"),
        ("{ping: , delegate_to: '{{ balancer }}'}", "of {{ balancer }}, which redirect.yml uses"),
    ],
)
def test_what_the_kit_cannot_pack_is_a_warning_that_names_it(top: Path, task: str, said: str) -> None:
    site = site_with(top, f"- {task}\n")
    (gap,) = site["gaps"]
    assert said in gap
    assert gap in kit_pages.site_commands(site)
    assert CANARY not in gap


@pytest.mark.parametrize(
    "task",
    [
        "copy: {content: a, dest: /etc/pool}",
        "copy: {src: /etc/a, dest: /etc/pool, remote_src: true}",
        "{ping: , delegate_to: localhost}",
        "{ping: , delegate_to: '{{ dsm_step.nodes[0].host }}'}",
    ],
)
def test_a_task_that_needs_nothing_is_no_warning(top: Path, task: str) -> None:
    site = site_with(top, f"- {task}\n")
    assert (site["gaps"], [host["name"] for host in site["hosts"]]) == ([], ["dr1"])


def test_a_file_in_the_settings_is_a_warning_unless_it_moves_with_the_inventory(top: Path) -> None:
    write(top, {"go.yml": NOTHING, "ca.pem": "", "inventory/ca.pem": ""})
    steps = [{"tasks": "go.yml", "settings": {"a": f"{top}/ca.pem", "b": f"{top}/inventory/ca.pem"}}]
    (gap,) = site_of(top, {STEPS: steps}, **{STEPS: "{{ steps }}"})["gaps"]
    assert f"{top}/ca.pem, which the settings of go.yml refer to" in gap


@pytest.mark.parametrize("step", [{"tasks": "go.yml"}, {"tasks": "haproxy", "settings": {"hosts": "lb1"}}])
def test_the_hosts_that_tasks_run_on_are_hosts_of_the_kit(top: Path, step: dict[str, Any]) -> None:
    write(top, {"go.yml": "- {block: [{haproxy: }], delegate_to: lb1}"})
    site = site_of(top, {STEPS: [step]})
    balancer = site["hosts"][-1]
    assert (balancer["name"], balancer["address"], balancer["used_as"]) == ("lb1", "192.0.2.9", ["host_of_task_file"])
    assert (list(site["task_files"]["collections"]), site["gaps"]) == (["community.general"], [])
    assert kit_task_files.list_delegate_hosts(Hosts({STEPS: [step]}, {}), {"dr": ["dr1"]}, ["dr"], []) == ["lb1"]


def test_the_firewall_and_people_need_nothing_and_the_page_says_so(top: Path) -> None:
    site = site_of(top, {"dsm_isolation": "firewall", STEPS: [{"tasks": "by_hand"}], "dsm_control_host": "store"})
    assert not any(site["task_files"].values())
    assert (site["programs"], site["gaps"]) == ([], [])
    page = kit_pages.site_commands(site)
    assert page.count("requires nothing") == 2
    assert "program" not in page


def test_a_command_among_task_files_runs_from_the_kit_as_well(top: Path) -> None:
    write(top, {"go.yml": NOTHING, "notify": ""})
    site = site_of(top, {STEPS: [{"tasks": f"{top}/go.yml"}, {"argv": [f"{top}/notify"]}]})
    assert site["files"] == [f"{top}/notify"]
    assert kit_pages.site_commands(site).count("from the kit") == 2


@pytest.mark.parametrize(
    ("step", "wheels"),
    [
        ("haproxy", ""),
        ("nsupdate", "dnspython"),
        ("route53", "boto3 botocore jmespath python-dateutil s3transfer tzdata urllib3"),
    ],
)
def test_a_ready_file_gets_its_libraries_pinned_and_no_others(top: Path, step: str, wheels: str) -> None:
    packages = site_of(top, {STEPS: [{"tasks": step}]})["task_files"]["packages"]
    lists = [str(FILES / "dnspython.txt"), str(ROOT / "roles/backup_store/files/buckets.txt")]
    available = kit_wheels.requirements(lists, "3.15")
    pinned = kit_wheels.of_packages(packages, available, [])
    assert [pin.package for pin in pinned] == wheels.split()
    assert all(pin.hashes for pin in pinned)
    assert kit_wheels.of_packages(packages, available, pinned) == []
