# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of the contents of a recovery kit: secrets, inventories, pages, packages."""

from __future__ import annotations

import base64
import html.parser
import json
import os
import platform
import re
import subprocess
import sys
import tarfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible.utils.collection_loader._collection_finder import _AnsibleCollectionFinder
from browser import Browser
from tarballs import unpack_tarball

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._recovery_kit import site_data

ROOT = Path(__file__).resolve().parents[3]
FILES = ROOT / "roles" / "recovery_kit" / "files"
sys.path.insert(0, str(FILES))

import build_kit
import kit_host_keys
import kit_inventory
import kit_pages
import kit_secrets
import kit_site
import kit_wheels
from kit_contents import Kit
from kit_files import Refusal, SiteFile
from kit_passwords import Key, Passwords


@pytest.fixture(autouse=True)
def own_imports() -> Iterator[None]:
    """Remove the import hook for collections that Ansible installs when it reads an inventory."""
    yield
    _AnsibleCollectionFinder._remove()
    kit_inventory.load_plugins.cache_clear()


@pytest.mark.parametrize(
    ("text", "names"),
    [
        ("password: hunter2", ["password"]),
        ("ansible_password=#hunter2", ["ansible_password"]),
        ("password: |\n  hunter2", ["password"]),
        ('{"dsm_api_key": "YXBw"}', ["dsm_api_key"]),
        ('scp: {token: "{{ from_vault }}", password: " x"}', ["password"]),
        ("secretKey: /looks/like/a/path+", ["secretKey"]),
        ("secrets:\n  - hunter2", ["secrets"]),
        ("argv: [fw, --token, hunter2]", ["a secret in a command's arguments"]),
        ("url: https://ada:hunter2@example.test/", ["a password in a URL"]),
        ("-----BEGIN OPENSSH PRIVATE KEY-----\nAAAA", ["a private key"]),
        ("-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA", ["a private key"]),
        ("password: UNKNOWN4ever", ["password"]),
        ("# dsm_api_key: UNKNOWN, ask with password: hunter2", ["password"]),
        ("# old password: hunter2", ["password"]),
        ("private_key: /Qk9B7mWfNqT3xVbY1cZ0aLsDgHjKpEuRiOtMwXvC4=", ["private_key"]),
    ],
)
def test_a_secret_in_plain_text_is_named_and_its_value_is_not(text: str, names: list[str]) -> None:
    assert kit_secrets.in_plain_text(f"---\n{text}".encode()) == [f"{name} (line 2)" for name in names]


@pytest.mark.parametrize(
    "text",
    [
        'password: "{{ vault_password }}"',
        "password: !vault |\n  $ANSIBLE_VAULT;1.1;AES256\n  3132",
        "$ANSIBLE_VAULT;1.1;AES256\n3132",
        'password: ""\nother: 1',
        "dsm_api_key:\nother: 1",
        "token: null",
        "# dsm_api_key: UNKNOWN, the API key of the app",
        "# dsm_api_key: set already\r\nother: 1",
        "credentials:\n  user: ada",
        "ansible_ssh_private_key_file: ~/.ssh/id_ed25519",
        "scp: {authmode: password, username: ada}",
        "my_private_key: /etc/site/id_ed25519",
        "argv: [fw, --token, '{{ vault_token }}']",
        "-----BEGIN CERTIFICATE-----\nAAAA",
        "-----BEGIN CMS-----\nAAAA",
    ],
)
def test_what_is_no_secret_or_encrypted_passes(text: str) -> None:
    assert kit_secrets.in_plain_text(text.encode()) == []


def test_the_example_inventory_has_no_secret() -> None:
    for path in (ROOT / "examples" / "inventory").rglob("*.yml"):
        assert kit_secrets.in_plain_text(path.read_bytes()) == [], path


def test_an_encrypted_file_is_the_same_each_time_and_opens_with_its_password() -> None:
    from ansible.parsing.vault import VaultLib, VaultSecret

    first, again = (Key("recovery_kit", b"one").encrypted(b"password: hunter2") for _time in range(2))
    assert first == again != Key("recovery_kit", b"one").encrypted(b"password: hunter3")
    ((label, text),) = kit_secrets.labels(first).items()
    assert label == "recovery_kit"
    assert VaultLib([(label, VaultSecret(b"one"))]).decrypt(text) == b"password: hunter2"


def test_the_vaults_inside_of_a_file_are_found_with_their_labels() -> None:
    """Both in YAML and in the JSON of ``ansible-inventory``."""
    from ansible.parsing.vault import VaultLib, VaultSecret

    vault = bytes(VaultLib().encrypt("x", VaultSecret(b"one"), "prod"))
    indented = b"a: !vault |\n  " + vault.replace(b"\n", b"\n  ") + b"\nb: 1"
    for text in (indented, json.dumps({"a": {"__ansible_vault": vault.decode()}}).encode()):
        found = kit_secrets.labels(text)
        assert list(found) == ["prod"]
        assert VaultLib([("prod", VaultSecret(b"one"))]).decrypt(found["prod"]) == b"x"


def test_an_inventory_is_copied_whole_without_what_editors_leave_behind(tmp_path: Path) -> None:
    wanted = ["group_vars/all/dsm.yml", "host_vars/a.yml", "hosts.yml", "keys/ca.pem"]
    for name in (*wanted, "hosts.yml~", "hosts.yml.bak", "#hosts.yml#", ".hosts.yml.swp", ".git/config"):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text("all: {}\n")
    (tmp_path / "keys" / "loop").symlink_to(tmp_path)
    whole = kit_inventory.collected([str(tmp_path)])
    assert whole.sources == ["inventory/1"]
    assert sorted(file.path for file in whole.files) == [f"inventory/1/{name}" for name in wanted]
    alone = kit_inventory.collected([str(tmp_path / "hosts.yml")])
    assert alone.sources == ["inventory/1/hosts.yml"]
    assert sorted(file.path for file in alone.files) == [f"inventory/1/{name}" for name in wanted[:3]]


def test_variables_beside_a_playbook_of_the_site_are_kept(tmp_path: Path) -> None:
    """An AWX project has such variables as well."""
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars" / "all.yml").write_text("dsm_keep: 7\n")
    (tmp_path / "hosts").write_text("dr1\n")
    inventory = kit_inventory.collected(["dr1,"], str(tmp_path))
    assert inventory.sources == ["inventory/1/hosts.yml", "inventory/playbook"]
    hosts, variables = inventory.files
    assert b"dr1" in hosts.data
    assert (variables.path, variables.data) == ("inventory/playbook/group_vars/all.yml", b"dsm_keep: 7\n")


def test_a_script_is_kept_as_it_answers_now_and_its_vaults_stay_closed(tmp_path: Path) -> None:
    """AWX passes its inventory as such a script."""
    from ansible.parsing.vault import VaultLib, VaultSecret

    vault = VaultLib().encrypt("hunter2", VaultSecret(b"one")).decode()
    answer = {
        "_meta": {"hostvars": {"dr1": {"ansible_host": "192.0.2.1", "dsm_api_key": {"__ansible_vault": vault}}}},
        "dsm_dr_nodes": {"hosts": ["dr1"], "vars": {"ansible_user": "ada"}},
        "site": {"children": ["dsm_dr_nodes"]},
    }
    script = tmp_path / "hosts"
    script.write_text(f"#!{sys.executable}\nprint({json.dumps(answer)!r})\n")
    script.chmod(0o700)
    (copied,) = kit_inventory.collected([str(tmp_path)]).files
    assert list(kit_secrets.labels(copied.data)) == ["default"]
    (tmp_path / "copy.yml").write_bytes(copied.data)
    (tmp_path / "password").write_text("one")
    command = [str(Path(sys.executable).parent / "ansible-inventory"), "-i", str(tmp_path / "copy.yml"), "--list"]
    command += ["--vault-password-file", str(tmp_path / "password")]
    told = json.loads(subprocess.run(command, capture_output=True, text=True, check=True).stdout)
    assert told["_meta"]["hostvars"]["dr1"]["ansible_user"] == "ada"
    assert told["site"]["children"] == ["dsm_dr_nodes"]
    assert "hunter2" not in copied.data.decode()


@pytest.mark.parametrize(("python", "ansible"), [("3.11", "2.19."), ("3.13", "2.19."), ("3.14", "2.22.")])
def test_each_python_gets_one_pinned_release_of_each_package(python: str, ansible: str) -> None:
    lists = [FILES / "pip.txt", *(ROOT / "roles/backup_store/files").glob("*.txt")]
    pins = kit_wheels.requirements([str(path) for path in lists], python)
    versions = {pin.package: pin.version for pin in pins}
    assert len(versions) == len(pins) and {"pip", "paramiko", "cffi", "boto3", "azure-storage-blob"} <= set(versions)
    assert kit_wheels.ansible_versions({python: pins})[python].startswith(ansible)
    assert not versions["urllib3"].startswith("1.") and "six" not in versions
    assert all(re.fullmatch(r"[\w-]+==[\w.]+( --hash=sha256:[0-9a-f]{64})+", str(pin)) for pin in pins)


@pytest.mark.parametrize(
    ("wish", "code"),
    [
        ({"pythons": ["3.1"]}, "PYTHON_VERSION"),
        ({"pythons": []}, "PYTHON_VERSION"),
        ({"password_file": "/nonexistent"}, "PASSWORD_FILE"),
    ],
)
def test_a_wrong_value_is_refused_with_what_to_do(wish: dict[str, Any], code: str) -> None:
    usual = {"site": "eyJub2RlIjogIiIsICJub3RlcyI6IFtdfQ==", "pythons": ["3.11"], "machines": [], "password_file": ""}
    done = subprocess.run(
        [sys.executable, str(FILES / "build_kit.py")],
        input=json.dumps({**usual, **wish}),
        capture_output=True,
        text=True,
        check=True,
    )
    (reason,) = json.loads(done.stdout)["reasons"]
    assert reason["code"] == code and reason["message"] and "dsm_recovery_kit" in reason["message"] + reason["remedy"]


class Checker(html.parser.HTMLParser):
    """Collects the tags of a page that are not closed, and its links."""

    def __init__(self) -> None:
        super().__init__()
        self.open: list[str] = []
        self.links: list[str] = []

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        if tag != "meta":
            self.open.append(tag)
        self.links += [value for name, value in attrs if name == "href" and value]

    def handle_endtag(self, tag: str) -> None:
        assert self.open.pop() == tag


@pytest.fixture(scope="module")
def files_of_kit() -> dict[str, bytes]:
    kit = Kit(Passwords(b"one", [], []))
    build_kit.add_collection(kit, ROOT, "dr1")
    return kit.files


@pytest.mark.parametrize("path", sorted((ROOT / "docs").rglob("*.md")), ids=lambda path: path.stem)
def test_a_page_of_the_documentation_becomes_a_page_of_the_kit(path: Path, files_of_kit: dict[str, bytes]) -> None:
    in_kit = "runbook" / path.relative_to(ROOT / "docs").with_suffix(".html")
    page = files_of_kit[str(in_kit)].decode()
    checker = Checker()
    checker.feed(page)
    checker.close()
    assert checker.open == []
    assert "**" not in re.sub(r"(?s)<pre>.*?</pre>", "", page) and "\0" not in page
    assert "oor-dsm1" not in page and "ansible-playbook -i inventory" not in page and "```" not in page
    for link in checker.links:
        name = link.partition("#")[0]
        if name and ":" not in name:
            target = os.path.normpath(in_kit.parent / name)
            assert target in files_of_kit or (ROOT / Path(target).relative_to(build_kit.COLLECTION)).exists(), link


def test_the_runbook_has_the_commands_of_the_kit() -> None:
    page = kit_pages.documentation((ROOT / "docs/disaster-runbook.md").read_text("utf-8"), "dr1", "..")
    assert ">./recover.sh fail_over -e dsm_confirm=dr1 --check<" in page
    assert "<td><strong>Wait.</strong> " in page
    assert "Replace <code>dr1" not in page
    assert "Replace <code>YOUR-NAME</code>" in page


def test_a_collection_without_its_documentation_gives_the_kit_the_runbook(tmp_path: Path) -> None:
    own_copy = ROOT / "roles/recovery_kit/files/disaster-runbook.md"
    assert own_copy.read_bytes() == (ROOT / "docs/disaster-runbook.md").read_bytes(), "run make pages"
    kit = Kit(Passwords(b"one", [], []))
    build_kit.add_collection(kit, tmp_path, "dr1")
    page = kit.files["runbook/disaster-runbook.html"].decode()
    assert "./recover.sh fail_over -e dsm_confirm=dr1 --check" in page and "<a " not in page


@pytest.mark.system
def test_the_runbook_prints_on_one_sheet_of_a4_or_letter(tmp_path: Path) -> None:
    page = tmp_path / "runbook.html"
    page.write_text(
        kit_pages.page(
            "", kit_pages.rendered((ROOT / "docs/disaster-runbook.md").read_text("utf-8").partition("-->")[2])
        )
    )
    with Browser(tmp_path / "browser") as browser:
        browser.open(page, medium="print")
        printed = base64.b64decode(browser.call("Page.printToPDF", paperWidth=8.27, paperHeight=11)["data"])
    assert len(re.findall(rb"/Type /Page\b", printed)) == 1


def test_an_archive_says_nothing_of_when_and_by_whom_it_was_built(tmp_path: Path) -> None:
    archives = []
    for _time in range(2):
        kit = Kit(Passwords(b"one", [], []))
        kit.add(SiteFile("b", "b", b"2", is_program=True))
        kit.add(SiteFile("a/c", "a/c", b"1"))
        archives.append(build_kit.packed(kit))
    assert archives[0] == archives[1]
    (tmp_path / "kit.tar.gz").write_bytes(archives[0])
    unpack_tarball(tmp_path / "kit.tar.gz", tmp_path)
    with tarfile.open(tmp_path / "kit.tar.gz") as tar:
        assert {(entry.uid, entry.uname) for entry in tar} == {(0, "")}
    done = subprocess.run(["sha256sum", "--check", "SHA256SUMS"], cwd=tmp_path / "recovery-kit", check=False)
    assert done.returncode == 0


def test_the_variables_of_a_host_lead_to_the_copies() -> None:
    places = {"/etc/site/fw": "KIT/files/etc/site/fw", "/srv/inventory/ca.pem": "KIT/inventory/1/ca.pem"}
    written = {"/etc/site/fw": "/etc/site/fw", "ca.pem": "/srv/inventory/ca.pem"}
    value = {"argv": ["/etc/site/fw", "--ca=ca.pem", "/etc/site/fw2", "{{ x }}"], "name": "my-ca.pem", "rest": 3}
    assert kit_site.moved(value, written, places) == {
        "argv": ["KIT/files/etc/site/fw", "--ca=KIT/inventory/1/ca.pem", "/etc/site/fw2", "{{ x }}"],
        "name": "my-ca.pem",
        "rest": 3,
    }


def test_a_value_that_only_the_kit_knows_is_valid_yaml() -> None:
    assert yaml.safe_load(json.dumps({"a": kit_site.KIT}))["a"] == kit_site.KIT


# -- files and variables of a site -------------------------------------------------------------------------------------


def found(hostvars: dict[str, dict[str, Any]], inventories: tuple[str, ...] = (), **used_as: Any) -> dict[str, Any]:
    """The decoded result of the filter."""
    return dict(
        json.loads(base64.b64decode(site_data.encode_site_data(hostvars, used_as, inventories, "dsm.example.com")))
    )


def test_the_files_of_a_site_are_found_and_its_templates_stay(tmp_path: Path) -> None:
    program, key = tmp_path / "firewall", tmp_path / "inventory" / "keys" / "login"
    key.parent.mkdir(parents=True)
    key.touch()
    program.touch()
    known = {
        "ansible_host": "192.0.2.1",
        "ansible_ssh_private_key_file": "keys/login",
        "dsm_isolate_argv": [str(program), "{{ vault_token }}", "/usr/bin/true", "/nonexistent"],
        "dsm_unisolate_argv": ["/usr/bin/ssh", "firewall"],
        "dsm_store_path": str(program),
    }
    site = found({"dr1": known}, (str(tmp_path / "inventory"),), dr_node="dr1")
    assert site["files"] == sorted([str(program), str(key)])
    assert site["written"] == {str(program): str(program), "keys/login": str(key)}
    variables = site["hosts"][0]["variables"]
    assert variables == {name: known[name] for name in ("ansible_ssh_private_key_file", "dsm_isolate_argv")}
    assert site["notes"] == [] and site["node"] == "dr1"


@pytest.mark.parametrize("where", ["dsm_control_host", "dsm_isolate_host"])
def test_a_program_on_another_host_is_left_there(tmp_path: Path, where: str) -> None:
    (tmp_path / "firewall").touch()
    known = {"ansible_host": "192.0.2.1", "dsm_isolate_argv": [str(tmp_path / "firewall")], where: "store"}
    assert found({"dr1": known}, dr_node=["dr1"])["files"] == []


def test_names_become_addresses_because_a_recovery_may_have_no_dns(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(site_data, "_resolve_name", {"dr1.example.com": "192.0.2.1"}.get)
    hostvars = {"dr1": {"ansible_host": "dr1.example.com"}, "store": {}}
    dr1, store = found(hostvars, dr_node=["dr1"], store=["store"])["hosts"]
    assert (dr1["address"], dr1["variables"]) == ("192.0.2.1", {"ansible_host": "192.0.2.1"})
    assert (store["address"], store["variables"]) == (None, {})
    notes = found(hostvars, dr_node=["dr1"], store=["store"])["notes"]
    assert "no address is known for store" in notes[0] and "no SSH key for any host" in notes[1]


def test_a_kit_has_the_wheels_for_buckets_only_if_a_source_is_one() -> None:
    bucket = {"bucket": {"type": "s3", "name": "backups"}, "path": "/*"}
    sites = [{"dsm_backup_source": {"path": "/*"}}, {"dsm_backup_source": bucket}, {"dsm_recovery_sources": [bucket]}]
    described = [found({"store1": {"ansible_host": "192.0.2.1", **site}}, store=["store1"]) for site in sites]
    assert [one["uses_buckets"] for one in described] == [False, True, True]


def test_the_commands_name_a_dr_node_that_is_not_production_now() -> None:
    hostvars = {name: {"ansible_host": "192.0.2.1"} for name in ("dr1", "dr2")}
    assert found(hostvars, production=["dr1"], dr_node=["dr1", "dr2"])["node"] == "dr2"


def test_the_kit_has_the_control_host_of_the_run_and_says_what_runs_there() -> None:
    known = {
        "ansible_host": "192.0.2.1",
        "dsm_control_host": "store",
        "dsm_open_service_host": "jump",
        "dsm_isolate_argv": ["/opt/site/firewall", "canary-5d"],
        "dsm_open_service_steps": [{"name": "dns", "argv": ["lead", "canary-5d"]}, {"argv": ["TOKEN=canary-5d"]}],
    }
    site = found(dict.fromkeys(("dr1", "store", "jump"), known), dr_node=["dr1"], store=["store"])
    assert site["for_all"] == {"dsm_control_host": "store", "dsm_open_service_host": "jump"}
    assert [host["name"] for host in site["hosts"]] == ["dr1", "store", "jump"]
    page = kit_pages.site_commands(site)
    assert "`/opt/site/firewall` on store" in page
    assert "**If jump is lost**, add `-e dsm_open_service_host=localhost`" in page
    assert "canary-5d" not in page
    missing = [program for program in site["programs"] if program["name"] == "lead"]
    assert "lead was not found on jump" in kit_site.program_notes(site["programs"], missing)[-1]


def test_a_host_that_does_not_respond_gets_the_key_that_the_team_keeps(tmp_path: Path) -> None:
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "", "-f", tmp_path / "key"], check=True)
    key = (tmp_path / "key.pub").read_text().strip()
    (tmp_path / "known_hosts").write_text(f"[203.0.113.11]:2222 {key}\n")
    silent = {"name": "dr1.invalid", "address": "203.0.113.11", "asked": "", "port": 2222, "keys": []}
    files = [str(tmp_path / "missing"), str(tmp_path / "known_hosts")]
    lines, unknown = kit_host_keys.known_hosts([silent, {**silent, "name": "dr2.invalid", "address": ""}], files)
    assert (lines.decode(), unknown) == (f"[dr1.invalid]:2222,[203.0.113.11]:2222 {key}\n", ["dr2.invalid"])


# -- what the kit says is what it does ---------------------------------------------------------------------------------


def program_at(path: Path) -> Path:
    """Write a program, and return its path."""
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text("#!/bin/sh\n")
    path.chmod(0o700)
    return path


@pytest.mark.parametrize("written", ["{}/site/inventory/../bin/fw", "{}/link/../bin/fw", "/{}/site/./bin//fw"])
@pytest.mark.parametrize("variable", ["dsm_isolate_argv", "dsm_api_ca"])
def test_a_file_is_packed_under_its_direct_path(tmp_path: Path, variable: str, written: str) -> None:
    program = program_at(tmp_path / "site/bin/fw")
    (tmp_path / "site/inventory").mkdir()
    (tmp_path / "link").symlink_to("site/inventory")
    site = found({"dr1": {"ansible_host": "192.0.2.1", variable: [written.format(tmp_path)]}}, dr_node="dr1")
    assert site["files"] == [str(program)]
    kit = Kit(Passwords(b"one", [], []))
    kit.add(*kit_site.with_named_files([], site["files"]))
    kit.files["inventory/1/a \\ Zürich [1] "] = b""
    subprocess.run(["tar", "xz"], input=build_kit.packed(kit), cwd=tmp_path, check=True)
    subprocess.run(["sha256sum", "--check", "--strict", "SHA256SUMS"], cwd=tmp_path / "recovery-kit", check=True)


@pytest.mark.parametrize("path", ["files/a/../b", "/b", "a\nb", "a\r", "Z\udcfcrich", "ü" * 128, "site"])
def test_no_kit_has_a_file_that_cannot_be_unpacked_and_checked(path: str) -> None:
    kit = Kit(Passwords(b"one", [], []))
    kit.files.update({"site/hosts.yml": b"", path: b""})
    with pytest.raises(Refusal) as raised:
        build_kit.packed(kit)
    code, message, _remedy = raised.value.args
    assert code == "FILE_UNUSABLE" and ascii(path) in message


class Hosts(dict[str, dict[str, Any]]):
    """The ``hostvars`` of a DR node whose variables are written in one way, and evaluated in another."""

    def __init__(self, written: dict[str, Any], evaluated: dict[str, Any]) -> None:
        super().__init__(dr1={"ansible_host": "192.0.2.1", **evaluated})
        self.written = written

    def raw_get(self, _host: str) -> dict[str, Any]:
        return self.written


class EncryptedString:
    """Has the name of Ansible's class for ``!vault``."""


def in_kit(site: dict[str, Any]) -> dict[str, Any]:
    """Return the variables that the DR node has in a kit whose copies are below ``KIT``."""
    (file,) = kit_site.variable_files(site, {path: f"KIT{path}" for path in site["files"]})
    return dict(json.loads(file.data))


@pytest.mark.parametrize("directory", ["bin", "DSM Skripte", "DSM (alt), 2"])
@pytest.mark.parametrize("word", ["PATH", "{{ bin }}/fw", "{{ [bin, 'fw'] | path_join }}", "{{ x | default('PATH') }}"])
def test_a_program_that_is_said_to_run_from_the_kit_does(tmp_path: Path, directory: str, word: str) -> None:
    program = program_at(tmp_path / directory / "fw")
    word = word.replace("PATH", str(program))
    written = {
        "dsm_open_service_steps": [{"argv": [word, f"--with={word}", "{{ token }}"]}],
        "dsm_home_service_steps": "{{ dsm_open_service_steps }}",
    }
    steps = [{"argv": [str(program), f"--with={program}", "canary-5d"]}]
    site = found(Hosts(written, {"token": "canary-5d", **dict.fromkeys(written, steps)}), dr_node="dr1")
    moved = [{"argv": [f"KIT{program}", f"--with=KIT{program}", "{{ token }}"]}]
    assert in_kit(site) == dict.fromkeys(written, moved)
    assert kit_pages.site_commands(site).count(f"`{program}` from the kit") == 2
    assert site["gaps"] == [] and "canary-5d" not in json.dumps(site)


def test_a_path_in_a_script_is_replaced_even_if_another_variable_is_undefined(tmp_path: Path) -> None:
    program = program_at(tmp_path / "DSM Skripte/fw")
    written = {"dsm_isolate_argv": ["sh", "-c", "'{{ bin }}/fw' {{ undefined }}"]}
    site = found(Hosts(written, {"bin": str(program.parent)}), dr_node="dr1")
    assert in_kit(site) == {"dsm_isolate_argv": ["sh", "-c", f"'KIT{program}' {{{{ undefined }}}}"]}


@pytest.mark.parametrize("has_vault", [True, False])
def test_a_copy_that_the_kit_cannot_use_is_a_warning(tmp_path: Path, has_vault: bool) -> None:
    program = str(program_at(tmp_path / "fw"))
    written = [program, EncryptedString()] if has_vault else f"{{{{ ['{program}', token] }}}}"
    site = found(Hosts({"dsm_isolate_argv": written}, {"dsm_isolate_argv": [program, "canary-5d"]}), dr_node="dr1")
    (gap,) = site["gaps"]
    assert f"dsm_isolate_argv uses {program} instead of the kit" in gap
    page = kit_pages.site_commands(site)
    assert gap in page and "from the kit" not in page and "canary-5d" not in json.dumps(site)


@pytest.mark.parametrize("evaluated", [{}, {"dsm_isolate_argv": ["/opt/fw --token canary-5d"]}])
def test_a_program_that_the_kit_cannot_name_is_a_warning(evaluated: dict[str, Any]) -> None:
    site = found(Hosts({"dsm_isolate_argv": ["{{ command }}"]}, evaluated), dr_node="dr1")
    assert "cannot determine which program dsm_isolate_argv runs" in kit_pages.site_commands(site)
    assert "canary-5d" not in json.dumps(site)


def test_a_program_with_a_blank_on_another_host_is_named() -> None:
    known = {"ansible_host": "192.0.2.1", "dsm_control_host": "store", "dsm_isolate_argv": ["/opt/DSM Skripte/fw"]}
    assert "`/opt/DSM Skripte/fw` on store" in kit_pages.site_commands(found({"dr1": known}, dr_node="dr1"))


@pytest.mark.parametrize("text", ["{{ lookup('file', '/opt/fw') }}", "{{ root }}/opt/fw", "/opt/fw{{ number }}"])
def test_a_path_that_is_a_part_of_a_template_stays(text: str) -> None:
    assert kit_site.moved(text, {"/opt/fw": "/opt/fw"}, {"/opt/fw": "KIT/opt/fw"}) == text


@pytest.mark.parametrize(
    ("controller", "commands"),
    [("2.16.3", "python3.11 python3 python3.15"), ("2.22.0rc1", "python3.15 python3 python3.11")],
)
def test_a_kit_prefers_an_ansible_that_manages_the_same_hosts_as_the_controller(controller: str, commands: str) -> None:
    assert build_kit.rank_interpreters({"3.11": "2.19.15", "3.15": "2.22.1"}, controller) == commands.split()


def unpacked_in(directory: Path) -> Path:
    """Unpack a kit without Ansible and playbooks, and return the path of its ``recover.sh``."""
    kit = Kit(Passwords(b"one", [], []))
    facts: dict[str, Any] = {"name": "a site", "node": "dr1", "login": "", "machines": [platform.machine()]}
    facts["pythons"] = [f"{sys.version_info.major}.{sys.version_info.minor}"]
    empty = ("hosts", "steps", "programs", "gaps", "runs_on", "files", "vaults", "holders", "ansible")
    build_kit.add_instructions(kit, {**facts, **{key: {} for key in empty}})
    directory.mkdir()
    subprocess.run(["tar", "xz"], input=build_kit.packed(kit), cwd=directory, check=True)
    return directory / "recovery-kit/recover.sh"


@pytest.mark.parametrize(("name", "cause"), [("DR [2026]", "'['"), ("kit-12:30", "':'"), ("Ada's $HOME", "'$'")])
def test_a_directory_that_ansible_misreads_is_refused_with_a_way_out(tmp_path: Path, name: str, cause: str) -> None:
    home = tmp_path / "Zürich (neu), 2"
    home.mkdir()
    environment = {"PATH": f"{Path(sys.executable).parent}:/usr/bin:/bin", "HOME": str(home)}
    argv = [str(unpacked_in(tmp_path / name)), "fail_over"]
    refused = subprocess.run(argv, env=environment, capture_output=True, text=True, check=False)
    assert refused.returncode == 1 and f"the path contains {cause}" in refused.stderr
    pasted = f"{refused.stderr.splitlines()[-1]} && ./recover.sh"
    done = subprocess.run(["sh", "-c", pasted], env=environment, capture_output=True, text=True, check=True)
    assert f"see {home}/recovery-kit-" in done.stdout
