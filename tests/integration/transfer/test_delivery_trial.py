# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The try of a recovery's destination, against a real sshd with a password.

That sshd has a mount namespace of its own, in which the account exists and has its home below ``/mnt``.
"""

from __future__ import annotations

import json
import os
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import module_run
import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp import password_delivery
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp.endpoint import LocalSession
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp.password_delivery import TRIAL_FILE
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp.ssh import SshTarget
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship import delivery_trial
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship.glob import Glob
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.archives.sidecar_files import EXCLUDE
from ansible_collections.kmsops.fortanix_dsm.tests.integration.transfer import helpers
from ansible_collections.kmsops.fortanix_dsm.tests.integration.transfer.helpers import Sshd, free_port, keygen

PASSWORD, UID = "canary-7f3a pass'word", 54321
SFTP_ONLY = ("ChrootDirectory /mnt", "ForceCommand internal-sftp")
SCP_ONLY = ("Subsystem none",)
#: scp also runs in place of rm. In place of SFTP, it would keep the test waiting for a time-out.
SCP_ALONE = ('ForceCommand test "$SSH_ORIGINAL_COMMAND" != internal-sftp && scp -t /mnt/recovery',)
WITH_PAM = "-o UsePAM=yes -o KbdInteractiveAuthentication=yes"
PAM_KINDS = ("auth", "account", "password", "session")
STARTER = """#!/bin/sh
exec unshare --mount sh -ec '
  for name in passwd shadow pam.d; do mount --bind {top}/$name /etc/$name; done
  mount --bind {top}/home /mnt
  {mount}
  exec "$@"' sh {sshd} {options} "$@"
"""


class Destination:
    """A host with the account ``dsmbackup``, and a store that knows its key."""

    def __init__(self, top: Path, start: Callable[..., Sshd], monkeypatch: pytest.MonkeyPatch) -> None:
        self._top, self._start, self._monkeypatch = top, start, monkeypatch
        self.directory = top / "home" / "recovery"
        self.directory.mkdir(parents=True)
        self.directory.parent.chmod(0o755)
        os.chown(self.directory, UID, UID)
        (top / "pam.d").mkdir()
        (top / "pam.d/sshd").write_text("".join(f"{kind} required pam_unix.so\n" for kind in PAM_KINDS))
        monkeypatch.setattr(password_delivery, "OWN_HOST_KEYS", str(top / "no own keys"))

    def start(
        self,
        *config: str,
        options: str = "-o PasswordAuthentication=yes",
        shell: str = "/bin/sh",
        is_expired: bool = False,
        is_full: bool = False,
    ) -> None:
        argv = ["openssl", "passwd", "-6", "-stdin"]
        hashed = subprocess.run(argv, input=PASSWORD, capture_output=True, text=True, check=True).stdout.strip()
        (self._top / "passwd").write_text(f"{Path('/etc/passwd').read_text()}dsmbackup:x:{UID}:{UID}::/mnt:{shell}\n")
        (self._top / "shadow").write_text(f"root:*:1::::::\ndsmbackup:{hashed}:{0 if is_expired else 1}::::::\n")
        mount = "mount -t tmpfs -o size=4k tmpfs /mnt/recovery" if is_full else ""
        starter = self._top / "starter"
        starter.write_text(STARTER.format(top=self._top, mount=mount, sshd=helpers.SSHD, options=options))
        starter.chmod(0o700)
        self._monkeypatch.setattr(helpers, "SSHD", str(starter))
        self.sshd = self._start(*config)
        self._monkeypatch.setattr(delivery_trial, "SSH_PORT", self.sshd.port)

    def play(self, check: bool = False, sources: tuple[Any, ...] = (), **changes: str) -> dict[str, Any]:
        scp = {"server_ip": "127.0.0.1", "username": "dsmbackup", "password": PASSWORD, "path": "/mnt/recovery"}
        options = {"store": str(self._top / "store"), "scp": {**scp, **changes}, "sources": list(sources)}
        options.update(key_file=str(self.sshd.client_key), known_hosts=str(self.sshd.known_hosts))
        result: dict[str, Any] = module_run.run("delivery_trial", options, check=check).result
        assert not result.get("failed") and not result["changed"], result
        assert "canary-7f3a" not in json.dumps(result)
        return result

    def failure(self, **changes: Any) -> str:
        (reason,) = self.play(**changes)["reasons"]
        return str(reason["message"])

    @property
    def passwords_sent(self) -> int:
        log = (self.sshd.directory / "log").read_text()
        kinds = ("password for", "keyboard-interactive/pam for")
        return sum(log.count(f"{outcome} {kind}") for outcome in ("Accepted", "Failed") for kind in kinds)


@pytest.fixture
def there(tmp_path: Path, own_server: Callable[..., Sshd], monkeypatch: pytest.MonkeyPatch) -> Destination:
    if os.geteuid() != 0 or subprocess.run(["unshare", "--mount", "true"], check=False).returncode:
        pytest.skip("needs root to give sshd an account")
    return Destination(tmp_path, own_server, monkeypatch)


@pytest.mark.parametrize(
    ("config", "path"),
    [((), "/mnt/recovery/"), ((), "~/recovery"), (SFTP_ONLY, "/recovery"), (SCP_ONLY, "recovery")],
    ids=["usual", "tilde", "sftp only", "scp only"],
)
def test_one_login_writes_a_file_and_removes_it(there: Destination, config: tuple[str, ...], path: str) -> None:
    there.start(*config)
    os.utime(there.directory, (0, 0))
    result = there.play(path=path)
    assert len(result["worked"]) == 1 and TRIAL_FILE not in result["worked"][0], result
    assert there.directory.stat().st_mtime > 0 and list(there.directory.iterdir()) == []
    assert there.passwords_sent == 1


def test_a_file_that_cannot_be_removed_is_named_and_is_no_backup(there: Destination) -> None:
    there.start(*SCP_ALONE)
    for _run in range(2):
        assert f"cannot remove the test file {TRIAL_FILE}" in there.play()["worked"][0]
    assert [path.name for path in there.directory.iterdir()] == [TRIAL_FILE]
    for pattern, exclude in (("*", ()), ("*.tmp", EXCLUDE), (".*", EXCLUDE)):
        assert Glob(LocalSession(), f"{there.directory}/{pattern}", exclude).matches == []


@pytest.mark.parametrize("changes", [{"password": "canary-7f3a-wrong"}, {"username": "nobody-has-this"}])
def test_a_refused_login_is_not_repeated(there: Destination, changes: dict[str, str]) -> None:
    there.start()
    assert "check the password" in there.failure(**changes)
    assert there.passwords_sent == 1


def test_another_server_than_openssh_gets_one_request_on_each_checked_connection(
    there: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    check_host_key, checked = password_delivery._check_host_key, []

    def check_and_rename(connection: Any) -> None:
        check_host_key(connection)
        connection.transport.remote_version = "SSH-2.0-Go"
        checked.append(connection.transport)

    monkeypatch.setattr(password_delivery, "_check_host_key", check_and_rename)
    there.start()
    assert there.play()["worked"] and there.passwords_sent == 1
    assert [transport.auth_handler.auth_method for transport in checked] == ["none", "password"]


def test_a_password_can_be_asked_for_by_a_prompt(there: Destination) -> None:
    there.start(options=WITH_PAM)
    assert there.play()["worked"] and there.passwords_sent == 1


@pytest.mark.parametrize("options", ["-o PasswordAuthentication=yes", WITH_PAM])
def test_an_expired_password_is_named_and_not_changed(there: Destination, options: str) -> None:
    there.start(options=options, is_expired=True)
    failure = there.failure()
    assert "check the password" in failure and "expired" in failure, failure


@pytest.mark.parametrize(
    "how",
    [{"options": "-o KbdInteractiveAuthentication=no"}, {"shell": "/usr/sbin/nologin"}],
    ids=["no passwords", "no shell"],
)
def test_an_account_that_cannot_deliver_is_named(there: Destination, how: dict[str, Any]) -> None:
    there.start(*SCP_ONLY, **how)
    assert "check the account" in there.failure()


@pytest.mark.parametrize("config", [(), SCP_ONLY], ids=["sftp", "scp"])
def test_a_wrong_directory_is_named(there: Destination, config: tuple[str, ...]) -> None:
    there.start(*config)
    assert "check the directory" in there.failure(path="/mnt/recovery/mis sing; true")
    assert "check the directory" in there.failure(path="/mnt")
    assert list(there.directory.iterdir()) == []


@pytest.mark.parametrize("config", [(), SCP_ONLY], ids=["sftp", "scp"])
def test_a_full_disk_is_named(there: Destination, config: tuple[str, ...]) -> None:
    there.start(*config, is_full=True)
    assert "check the space" in there.failure()


def test_a_backup_has_to_fit(there: Destination) -> None:
    there.start()
    target = SshTarget("127.0.0.1", "dsmbackup", there.sshd.port, known_hosts=str(there.sshd.known_hosts))
    with pytest.raises(password_delivery.UndeliverableError, match="bytes free") as raised:
        password_delivery.deliver_trial_file(target, PASSWORD, "recovery", needed=1 << 62)
    assert raised.value.cause == "space"


def test_the_password_only_goes_to_a_known_host(
    there: Destination, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    there.start()
    other = keygen(tmp_path / "other").with_suffix(".pub").read_text()
    there.sshd.known_hosts.write_text(f"[127.0.0.1]:{there.sshd.port} {other}")
    assert "check the host, because The host key" in there.failure()
    there.sshd.known_hosts.unlink()
    assert "does not have that host's key" in there.play()["untried"][0]
    monkeypatch.setattr(password_delivery, "OWN_HOST_KEYS", str(tmp_path / "other.pub"))
    assert "does not have that host's key" in there.play()["untried"][0]
    assert there.passwords_sent == 0

    monkeypatch.setattr(password_delivery, "OWN_HOST_KEYS", f"{there.sshd.host_key}.pub")
    assert there.play()["worked"], "the store knows its own key"


def test_what_is_not_tried_sends_no_password(there: Destination, monkeypatch: pytest.MonkeyPatch) -> None:
    there.start()
    assert there.play(check=True)["worked"] == []
    assert "only DSM has the key" in there.play(authmode="private key")["untried"][0]
    assert "password is not set" in there.play(password="")["untried"][0]
    assert "bucket" in there.play(server_ip="")["untried"][0]
    assert "cannot be reached" in there.play(server_ip="no..name")["untried"][0]
    assert there.passwords_sent == 0
    monkeypatch.setattr(delivery_trial, "SSH_PORT", free_port())
    assert "check the host" in there.failure()


def test_the_pull_from_another_host_is_tried_with_the_key_of_the_store(there: Destination) -> None:
    there.start()
    source = {"address": "127.0.0.1", "port": there.sshd.port, "user": "root", "path": "/mnt/recovery/*"}
    sources = (source, {**source, "path": "/mnt/missing/*"}, {"path": "/on/the/store/*"}, "no source")
    result = there.play(sources=sources, password="")
    assert len(result["worked"]) == 1 and "root@127.0.0.1:/mnt/recovery/*" in result["worked"][0], result
    assert [reason["code"] for reason in result["reasons"]] == ["SOURCE_UNREADABLE"]
