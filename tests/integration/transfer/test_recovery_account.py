# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``create_recovery_account`` against a real sshd, with the real ``useradd``, ``chpasswd`` and ``scp``.

The store has namespaces of its own for mounts, processes and the network. It has a copy of ``/etc`` and empty
directories for all else that is written, so neither the accounts nor the sshd of this machine are touched.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store import store_identity
from ansible_collections.kmsops.fortanix_dsm.tests.integration.transfer.helpers import (
    SSHD,
    await_that,
    keygen,
    parse_result,
)

ROOT = Path(__file__).resolve().parents[3]
ADDRESS, NODE = "203.0.113.50", "203.0.113.11"
PASSWORD = "canary-7f3a: pass'wörd"
#: Not below /home, which may have this checkout
HOME = "/var/spool/dsmbackup"
SCP = {"server_ip": ADDRESS, "username": "dsmbackup", "password": f"{PASSWORD}\n", "path": f"{HOME}/recovery"}
#: Its last line has no end.
CONFIG = """\
# f\xfcr alle
Include /etc/ssh/sshd_config.d/*.conf
HostKey /etc/ssh/ssh_host_ed25519_key
AuthorizedKeysFile /etc/ssh/client.pub
PasswordAuthentication no
Subsystem sftp internal-sftp
Match User root
    SetEnv PATH=/etc/ssh/bin:/usr/sbin:/usr/bin""".encode("latin-1")
BOOT = f"""
mount --bind "$1" /etc
for directory in /run /var/log /var/spool; do mount -t tmpfs -o mode=755 tmpfs $directory; done
mkdir /run/sshd
ip link add eth0 type bridge
ip address add {ADDRESS}/24 dev eth0
ip address add {NODE}/24 dev eth0
ip link set eth0 up
ip link set lo up
{SSHD} -E /etc/ssh/log
sleep infinity
"""
SYSTEMCTL = """#!/bin/sh
case "$*" in
  *reload*) . /etc/ssh/at-reload; kill -HUP "$(cat /run/sshd.pid)" ;;
  *) printf 'LoadState=loaded\\nActiveState=active\\n' ;;
esac
"""
_REFERENCE = (ROOT / "docs/reference/backups.md").read_text("utf-8").partition("### Create the account by hand")[2]
RULE, COMMANDS, OLD_SCP = re.findall(r"(?s)```text\n(.*?)```", _REFERENCE.replace("/home/dsmbackup", HOME))[:3]
#: The commands of the reference, for a home that is one level deeper
BY_HAND = (
    COMMANDS.replace(f"{HOME}/home", f"{HOME}/var/spool")
    .replace(" .. ", " ../.. ")
    .replace("passwd dsmbackup", f'echo "dsmbackup:{PASSWORD}" | chpasswd')
)


class Store:
    """A host with an sshd, which is also its own controller."""

    def __init__(self, top: Path) -> None:
        self._top = top
        self.etc = top / "etc"
        self.ssh = self.etc / "ssh"
        for name in ("bin", "sshd_config.d"):
            (self.ssh / name).mkdir(parents=True)
        subprocess.run(["cp", "-a", *_list_needed_settings(), self.etc], check=True)
        (self.etc / "passwd").write_text("root:x:0:0::/run:/bin/sh\nsshd:x:100:100::/run/sshd:/bin/false\n")
        (self.etc / "shadow").write_text("root:*:1::::::\n")
        (self.etc / "group").write_text("root:x:0:\nsudo:x:27:\nusers:x:100:\n")
        host_key = keygen(self.ssh / "ssh_host_ed25519_key").with_suffix(".pub").read_text()
        (self.ssh / "ssh_known_hosts").write_text(f"{ADDRESS} {host_key}")
        keygen(self.ssh / "client")
        self.config = self.ssh / "sshd_config"
        self.config.write_bytes(CONFIG)
        self.drop_in = self.ssh / "sshd_config.d/50-kmsops-recovery-dsmbackup.conf"
        for name, text in {"systemctl": SYSTEMCTL, "askpass": f'#!/bin/sh\necho "{PASSWORD}"\n'}.items():
            (self.ssh / "bin" / name).write_text(text)
            (self.ssh / "bin" / name).chmod(0o755)
        (self.ssh / "at-reload").touch()
        (self.ssh / "log").touch()
        namespaces = ["unshare", "--mount", "--net", "--pid", "--kill-child", "--mount-proc"]
        self.process = subprocess.Popen([*namespaces, "sh", "-ec", BOOT, "sh", self.etc])

    def run(self, *argv: str, stdin: str = "") -> subprocess.CompletedProcess[str]:
        own = f"/proc/{self.process.pid}/ns"
        enter = ["nsenter", f"--mount={own}/mnt", f"--net={own}/net", f"--pid={own}/pid_for_children"]
        collections = str(ROOT / "build/collections")
        environment = {"HOME": "/run", "ANSIBLE_COLLECTIONS_PATH": collections, "PYTHONPATH": collections}
        environment.update(SSH_ASKPASS="/etc/ssh/bin/askpass", SSH_ASKPASS_REQUIRE="force")
        return subprocess.run(
            [*enter, *argv], input=stdin, env={**os.environ, **environment}, capture_output=True, text=True, check=False
        )

    def prepare(self, script: str) -> None:
        done = self.run("sh", "-ec", script)
        assert done.returncode == 0, done.stderr

    def call(
        self, state: str, production: tuple[Any, ...] = (), more: dict[str, Any] | None = None, **changes: str
    ) -> dict[str, Any]:
        options = {"state": state, "scp": {**SCP, **changes}, "clients": [NODE], "production": production}
        return self._run_module("recovery_account", {**options, "store_path": "/etc/store", **(more or {})})

    def set_up(self, more: dict[str, Any] | None = None, **changes: str) -> dict[str, Any]:
        """Do what the playbook does, and return the first refusal or the last result."""
        result = self.call("restricted", more=more, **changes)
        if result.get("failed"):
            return result
        self.reload()
        return self.call("present", more=more, **changes)

    def try_delivery(self, ssh_version: str = "OpenSSH_9.6p1") -> dict[str, Any]:
        options = {"store": "/etc/store", "scp": SCP, "key_file": "/run/key", "known_hosts": "/run/known_hosts"}
        return self._run_module("delivery_trial", {**options, "clients": [NODE], "ssh_versions": {"dr1": ssh_version}})

    def _run_module(self, name: str, options: dict[str, Any]) -> dict[str, Any]:
        module = f"ansible_collections.kmsops.fortanix_dsm.plugins.modules.{name}"
        done = self.run(sys.executable, "-m", module, stdin=json.dumps({"ANSIBLE_MODULE_ARGS": options}))
        assert done.stdout, done.stderr
        result = parse_result(done.stdout)
        assert "canary-7f3a" not in result.output
        return result.value

    def reload(self) -> None:
        def count_starts() -> int:
            return (self.ssh / "log").read_text().count("Server listening on 0.0.0.0")

        before = count_starts()
        self.prepare("kill -HUP $(cat /run/sshd.pid)")
        await_that(lambda: count_starts() > before, "sshd has not restarted")

    def delivers(self, *options: str, password: str = PASSWORD, user: str = "dsmbackup", home: str = HOME) -> bool:
        """Whether ``scp`` from the node's address works."""
        (self.ssh / "bin/askpass").write_text(f'#!/bin/sh\necho "{password}"\n')
        login = ["-o", f"BindAddress={NODE}", "-o", "NumberOfPasswordPrompts=1", *options]
        return self.run("scp", *login, "/etc/group", f"{user}@{ADDRESS}:{home}/recovery/").returncode == 0

    def add_cluster(self, *fingerprints: str) -> None:
        """Register a cluster in the backup store. Each further fingerprint stands for a failover."""
        identity = store_identity.StoreIdentity(fingerprints[0][:16], ())
        for fingerprint in fingerprints:
            facts = {"uid": "uid", "run_id": "run", "added_at": "2030-01-01T00:00:00Z", "because": "first"}
            identity = identity.with_generation(fingerprint, members=("node",), **facts)
        directory = self.etc / "store" / identity.cluster_id
        directory.mkdir(parents=True, exist_ok=True)
        (directory / "store.json").write_bytes(store_identity.dump_identity(identity))

    def play(self, *options: str, **more: Any) -> subprocess.CompletedProcess[str]:
        variables = {
            "ansible_host": ADDRESS,
            "ansible_ssh_private_key_file": "/etc/ssh/client",
            "ansible_pipelining": True,
            "ansible_python_interpreter": sys.executable,
            "backup_store_system_python": sys.executable,
            "dsm_store_venv": sys.prefix,
            "dsm_store_path": "/run/store",
            "dsm_recovery_backup": {"cron_schedule": "10 * * * *", "scp": SCP},
            **more,
        }
        inventory = self._top / "hosts.json"
        inventory.write_text(json.dumps({"dsm_store": {"hosts": {"store1": variables}}}))
        # The store uses the packages of the tests, and must not install any.
        self.prepare(f"mount --bind -o ro {sys.prefix} {sys.prefix}")
        playbook = "kmsops.fortanix_dsm.create_recovery_account"
        done = self.run(
            sys.executable, "-m", "ansible", "playbook", "-i", str(inventory), "-vvv", "--diff", playbook, *options
        )
        assert "canary-7f3a" not in done.stdout + done.stderr
        return done

    def read_files(self) -> list[bytes]:
        drop_ins = sorted(self.drop_in.parent.glob("*kmsops*"))
        return [path.read_bytes() for path in (self.config, self.etc / "passwd", self.etc / "shadow", *drop_ins)]


def _list_needed_settings() -> list[Path]:
    names = ("alternatives", "ld.so.cache", "login.defs", "nsswitch.conf", "pam.d", "security")
    return [path for path in (Path("/etc", name) for name in names) if path.exists()]


@pytest.fixture
def store(tmp_path: Path) -> Iterator[Store]:
    if os.geteuid() != 0 or subprocess.run(["unshare", "--mount", "--net", "true"], check=False).returncode:
        pytest.skip("needs root to give sshd a host of its own")
    host = Store(tmp_path)
    try:
        await_that(lambda: "Server listening" in (host.ssh / "log").read_text(), "sshd has not started")
        yield host
    finally:
        host.process.kill()
        host.process.wait()


def test_the_account_takes_a_delivery_and_nothing_else(store: Store) -> None:
    played = store.play()
    assert played.returncode == 0, played.stdout[-3000:]
    assert "works: dsmbackup@" in played.stdout, played.stdout[-3000:]
    assert store.config.read_bytes() == CONFIG
    assert RULE in store.drop_in.read_text()
    login = f"dsmbackup@{ADDRESS}"
    store.prepare(f"scp /etc/group {login}:{HOME}/recovery/ && test $(ls -A {HOME}/recovery) = group")
    assert "No such file" in store.run("scp", f"{login}:/etc/group", "/run").stderr
    assert "Permission denied" in store.run("scp", "/etc/group", f"{login}:/").stderr
    assert "sftp connections only" in store.run("ssh", login, "id").stdout
    assert store.call("restricted")["steps"] == []
    assert store.call("restricted", password="another")["steps"] == ["reload sshd and log in again", "set its password"]


def test_without_a_new_login_the_former_configuration_comes_back(store: Store) -> None:
    (store.ssh / "at-reload").write_text(
        "if grep -qs dsmbackup /etc/ssh/sshd_config.d/*; then echo DenyUsers root; fi >/etc/ssh/sshd_config.d/lock.conf"
    )
    before = store.read_files()
    played = store.play()
    assert played.returncode != 0, played.stdout[-3000:]
    assert "HOST_UNREACHABLE: new logins" in played.stdout, played.stdout[-3000:]
    assert store.read_files() == before
    store.prepare(f"ssh -i /etc/ssh/client {ADDRESS} true")


@pytest.mark.parametrize("rule", [RULE, RULE.partition("    Chroot")[0] + OLD_SCP], ids=["sftp", "old scp"])
def test_an_account_that_was_made_by_hand_is_left_as_it_is(store: Store, rule: str) -> None:
    store.prepare(BY_HAND)
    store.config.write_bytes(CONFIG + f"\n{rule}".encode())
    result = store.call("restricted")
    assert (result["changed"], result["steps"], result["is_sftp_only"]) == (False, [], rule == RULE)


def test_after_an_interruption_sshd_is_still_reloaded(store: Store) -> None:
    store.prepare(BY_HAND)
    assert store.call("restricted")["changed"]
    assert store.call("restricted")["steps"] == ["reload sshd and log in again"]


def test_no_password_is_set_unless_sshd_confines_the_account(store: Store) -> None:
    assert store.call("present")["error_code"] == "SSHD_REFUSES"
    (store.ssh / "sshd_config.d/site.conf").write_text("Match Group dsmbackup\nForceCommand /bin/sh\n")
    assert store.call("restricted")["changed"]
    assert "ForceCommand /bin/sh" in store.call("present")["msg"]
    assert "dsmbackup:!:" in (store.etc / "shadow").read_text()


def add_setting(text: str) -> str:
    return f"echo '{text}' >/etc/ssh/sshd_config.d/site.conf"


@pytest.mark.parametrize(
    ("script", "changes", "code", "words"),
    [
        ("", {"server_ip": "192.0.2.50"}, "DROP_PATH_BAD", "not the store"),
        ("", {"production": [{"server_ip": ADDRESS, "username": "dsmbackup"}]}, "DROP_USER_TAKEN", "production"),
        ("", {"username": "root"}, "DROP_USER_TAKEN", "system account"),
        (f"useradd -m -d {HOME} dsmbackup", {}, "DROP_USER_TAKEN", "other than root"),
        (f"{BY_HAND}usermod -aG sudo -L dsmbackup", {}, "DROP_USER_TAKEN", "locked; it is a member of sudo"),
        ("", {"path": "/etc/ssh/recovery"}, "DROP_PATH_BAD", "other files"),
        (f"mkdir {HOME}; ln -s /run/sshd {HOME}/recovery", {}, "DROP_PATH_BAD", "in the way"),
        (add_setting("Nonsense yes"), {}, "SSHD_BROKEN", "Nonsense"),
        (add_setting("AllowUsers root ada"), {}, "SSHD_REFUSES", "AllowUsers root ada"),
        (add_setting("ForceCommand /bin/false"), {}, "SSHD_REFUSES", "/bin/false"),
        (add_setting(f"Match Address {NODE}\nPasswordAuthentication no"), {}, "SSHD_REFUSES", "Authentication no"),
    ],
)
def test_a_refusal_changes_nothing(store: Store, script: str, changes: Any, code: str, words: str) -> None:
    store.prepare(script)
    before = store.read_files()
    result = store.call("restricted", **changes)
    assert result["error_code"] == code and words in result["msg"], result["msg"]
    assert store.read_files() == before


FIRST, RESTORED, STAGING = "a" * 64, "b" * 64, "c" * 64
ADMIN_BLOCK = b"\nMatch Address 192.0.2.0/24\n    PasswordAuthentication no\n"


def of_cluster(fingerprint: str, **more: Any) -> dict[str, Any]:
    """Return the options of a cluster. All inventories are copies of each other."""
    return {"cluster": {"fingerprint": fingerprint, "service_name": "dsm.example.test", "id": FIRST[:16]}, **more}


def test_two_clusters_share_a_store_but_no_account(store: Store) -> None:
    assert store.set_up(of_cluster(FIRST))["replacements"] == []
    before = store.read_files()
    for password in ("of-staging", PASSWORD):
        refused = store.set_up(of_cluster(STAGING, accept=["DROP_USER_TAKEN:dsmbackup"]), password=password)
        assert refused["error_code"] == "DROP_USER_TAKEN"
        assert "belongs to another cluster" in refused["msg"]
    # The directory is still empty.
    assert store.set_up(of_cluster(STAGING), username="staging")["error_code"] == "DROP_PATH_BAD"
    assert store.read_files() == before

    own = {"username": "staging", "password": "of-staging", "path": f"{HOME}2/recovery"}
    assert not store.set_up(of_cluster(STAGING), **own).get("failed")
    assert store.config.read_bytes() == CONFIG
    assert store.delivers()
    assert store.delivers(user="staging", password="of-staging", home=f"{HOME}2")
    assert not store.delivers(user="staging", password="of-staging")

    store.add_cluster(FIRST, RESTORED)
    store.add_cluster(STAGING)
    for fingerprint, password in ((RESTORED, "after-failover"), (FIRST, "after-failback"), ("", "during-outage")):
        (reported,) = store.set_up(of_cluster(fingerprint), password=password)["replacements"]
        assert "password of dsmbackup was replaced" in reported
        assert store.delivers(password=password)


def test_an_account_without_an_owner_needs_evidence_or_an_override(store: Store) -> None:
    store.prepare(f"{BY_HAND}usermod --comment 'Ticket 12' dsmbackup")
    store.config.write_bytes(CONFIG + f"\n{RULE}Match all\n".encode())
    config = store.config.read_bytes()

    def is_adopted(fingerprint: str, **changes: str) -> bool:
        return not store.call("restricted", more=of_cluster(fingerprint), **changes).get("failed")

    assert is_adopted(FIRST)
    assert not is_adopted(FIRST, password="rotated")
    store.add_cluster(FIRST, RESTORED)
    assert is_adopted(RESTORED, password="rotated")
    assert not is_adopted(STAGING, password="rotated")
    assert not is_adopted("", password="rotated")
    store.add_cluster(STAGING)
    assert not is_adopted(RESTORED, password="rotated")

    adopted = store.set_up(of_cluster(RESTORED, accept=["DROP_USER_TAKEN:dsmbackup"]), password="rotated")
    assert len(adopted["replacements"]) == 2
    assert f":Ticket 12 kmsops-owner(cluster={FIRST[:16]} " in (store.etc / "passwd").read_text()
    assert store.config.read_bytes() == config
    assert not store.drop_in.exists()


def test_the_playbook_reports_what_it_replaces_but_keeps_an_expiry_date(store: Store) -> None:
    store.prepare(f"{BY_HAND}echo dsmbackup:earlier | chpasswd; chage --maxdays 90 --expiredate 2099-01-01 dsmbackup")
    store.config.write_bytes(CONFIG + ADMIN_BLOCK)
    before = store.read_files()
    override = ("-e", "dsm_accept=DROP_USER_TAKEN:dsmbackup")
    assert "would be replaced" in store.play("--check", *override).stdout
    assert store.read_files() == before

    played = store.play(*override, dsm_service_name="dsm.example.test")
    assert played.returncode == 0, played.stdout[-3000:]
    summary = " ".join(played.stdout.rpartition("SUMMARY")[2].split())
    for words in ("was adopted", "was replaced", "90 days) was removed", "expires on 1 Jan 2099", "was appended"):
        assert words in summary
    assert store.config.read_bytes().startswith(CONFIG + ADMIN_BLOCK)
    assert (store.etc / "shadow").read_text().endswith(":0::7::47117:\n")


@pytest.mark.parametrize(
    "restriction",
    [
        "usermod --lock dsmbackup",
        "usermod --password '*' dsmbackup",
        "chage --expiredate 1 dsmbackup",
        "passwd --expire dsmbackup",
        "sed -i 's/Authentication yes/Authentication no/' $RULE",
        "sed -i /PasswordAuthentication/d $RULE",
        "sed -i 's/^Match .*/& Address 192.0.2.1/' $RULE",
        ": >$RULE",
        "sed 's/^/#/' $RULE >/etc/ssh/sshd_config.d/kept.conf; rm $RULE",
    ],
)
def test_a_later_run_keeps_what_an_administrator_has_restricted(store: Store, restriction: str) -> None:
    store.set_up()
    store.prepare(restriction.replace("$RULE", f"/etc/ssh/sshd_config.d/{store.drop_in.name}"))
    before = store.read_files()
    assert store.set_up()["error_code"] in ("SSHD_REFUSES", "DROP_USER_TAKEN")
    assert store.read_files() == before


def test_a_later_block_that_cannot_restrict_the_account_is_reported(store: Store) -> None:
    store.set_up()
    store.config.write_bytes(CONFIG + ADMIN_BLOCK)
    result = store.call("restricted")
    assert result["steps"] == []
    assert "/etc/ssh/sshd_config:9 does not affect dsmbackup" in result["risks"][0]


def test_a_run_that_was_killed_after_useradd_is_resumed_only_by_its_cluster(store: Store) -> None:
    with (store.etc / "login.defs").open("a") as policy:
        policy.write("UID_MIN 500\n")
    store.set_up(of_cluster(FIRST))
    assert "dsmbackup:x:500:" in (store.etc / "passwd").read_text()
    store.prepare(f"usermod --password '!' dsmbackup; rm -r {HOME}")
    assert store.set_up(of_cluster(STAGING))["error_code"] == "DROP_USER_TAKEN"
    assert store.set_up(of_cluster(FIRST))["replacements"] == []
    assert store.delivers()


@pytest.mark.parametrize(
    ("setting", "outcome"),
    [
        (f"AllowUsers *@{ADDRESS} *@10.9.0.0/16", "reasons"),
        (f"AllowUsers dsm*@203.0.113.0/24,!{NODE}", "reasons"),
        ("DenyUsers dsmbackup@203.0.113.1?", "reasons"),
        (f"Match Address {NODE}\nDenyUsers dsmbackup", "reasons"),
        ("AllowUsers dsmbackup@203.0.113.0/28", "doubts"),
        (f"DenyUsers *@*,!{NODE}", "doubts"),
        ("AllowUsers dsmbackup@192.0.2.1,203.0.113.*", "worked"),
    ],
)
def test_access_is_judged_as_sshd_judges_the_node(store: Store, setting: str, outcome: str) -> None:
    store.set_up()
    store.prepare(add_setting(setting))
    store.reload()
    is_admitted = store.delivers()
    assert is_admitted == (outcome != "reasons")
    assert bool(store.call("restricted").get("failed")) != is_admitted
    tried = store.try_delivery()
    assert [name for name in ("reasons", "doubts", "worked") if tried[name]] == [outcome]


@pytest.mark.parametrize("rule", [RULE, RULE.partition("    Chroot")[0] + OLD_SCP], ids=["sftp", "old scp"])
def test_a_delivery_is_proved_for_an_old_scp_only_if_the_rule_accepts_it(store: Store, rule: str) -> None:
    store.prepare(BY_HAND)
    store.drop_in.write_text(rule)
    store.reload()
    tried = store.try_delivery("OpenSSH_8.2p1")
    assert store.run("ls", "-A", f"{HOME}/recovery").stdout == ""
    assert bool(tried["worked"]) == store.delivers("-O") == (rule != RULE)
    assert bool(tried["doubts"]) == (rule == RULE)
