# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the keys that module ``store_access`` adds can do at a real sshd."""

from __future__ import annotations

import contextlib
import getpass
import os
import pwd
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import module_run
import paramiko
import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.process.runner import Runner
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.survey import leftover_secrets
from ansible_collections.kmsops.fortanix_dsm.plugins.modules import store_access
from ansible_collections.kmsops.fortanix_dsm.tests.integration.transfer.helpers import Site, Sshd, spoil, tree


class Host:
    """An sshd whose authorized keys are those in a home directory of this test."""

    def __init__(self, sshd: Sshd, home: Path) -> None:
        self.sshd = sshd
        self.home = home
        self.keys = home / ".ssh" / "authorized_keys"
        self.public_key = (sshd.directory / "client.pub").read_text().strip()
        self.keys.parent.mkdir(parents=True)
        (sshd.directory / "authorized").unlink()
        (sshd.directory / "authorized").symlink_to(self.keys)

    def grant(self, state: str = "present", **directory: Path) -> bool:
        options = {"state": state, "user": getpass.getuser(), "public_key": self.public_key}
        options.update({name: str(path) for name, path in directory.items()})
        result = module_run.run("store_access", options, runner=Runner()).result
        assert not result.get("failed"), result
        return bool(result["changed"])

    @contextlib.contextmanager
    def log_in(self) -> Iterator[paramiko.SFTPClient]:
        with paramiko.Transport(("127.0.0.1", self.sshd.port)) as transport:
            key = paramiko.Ed25519Key.from_private_key_file(str(self.sshd.client_key))
            transport.connect(username=getpass.getuser(), pkey=key)
            client = transport.open_sftp_client()
            assert client
            yield client

    def run(self, program: str, *words: str, stdin: str = "") -> subprocess.CompletedProcess[str]:
        """Run a client of OpenSSH."""
        options = [f"Port={self.sshd.port}", f"UserKnownHostsFile={self.sshd.known_hosts}", "BatchMode=yes"]
        argv = [program, "-F", "none", "-i", str(self.sshd.client_key), *(f"-o{one}" for one in options), *words]
        return subprocess.run(argv, input=stdin, capture_output=True, text=True, timeout=120, check=False)


@pytest.fixture
def host(own_server: Callable[..., Sshd], tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Host:
    home = tmp_path / "home"
    user = pwd.struct_passwd(("", "", os.getuid(), os.getgid(), "", str(home), ""))
    monkeypatch.setattr(store_access, "find_user", lambda _name: user)
    monkeypatch.setattr(leftover_secrets, "STORE_KEY_NOTE", str(tmp_path / "state" / "store-key-files"))
    return Host(own_server(f"SetEnv HOME={home}"), home)


def ways_out(directory: Path, file: Path) -> list[str]:
    """Put links into a directory, and return paths that lead from it to a file outside."""
    relative = os.path.relpath(file, directory)
    (directory / "inner").mkdir()
    (directory / "to-file").symlink_to(file)
    (directory / "inner" / "to-directory").symlink_to(file.parent)
    inside = [relative, f"inner/../{relative}", "to-file", f"inner/to-directory/{file.name}"]
    return [str(file), f"/..{file}", *inside, *(f"{directory}/{path}" for path in inside)]


def succeeds(act: Callable[..., Any], *given: Any) -> bool:
    try:
        act(*given)
    except OSError:
        return False
    return True


def test_a_store_is_replicated_and_repaired_with_confined_keys(site: Site, host: Host, tmp_path: Path) -> None:
    second = Site(site.sshd, site.source, tmp_path / "the 'second' \"store\" $HOME_OF_IT")
    second.store.mkdir()
    site.deliver()
    site.ship()
    host.keys.write_text(f'restrict,command="internal-sftp -R" {host.public_key}\n' * 2)
    assert host.grant(readable=site.store) and not host.grant(readable=site.store)
    assert "internal-sftp" not in host.keys.read_text()
    assert second.do("backup_replicate", other=host.sshd.login(path=f"{site.store}/")).bytes > 300_000

    spoil(next(site.cluster.glob("backups/*/data/*")))
    assert site.verdicts() == ["failed"]
    other = host.sshd.login(path=str(second.store))
    assert site.do("backup_replicate", other=other, state="repaired").error_code == "OTHER_UNREADABLE"
    host.grant(readable=second.store)
    assert site.do("backup_replicate", other=other, state="repaired").changed
    assert site.verdicts() == ["ok"]


@pytest.mark.parametrize(("address", "is_let_in"), [("127.0.0.0/8", True), ("192.0.2.7,192.0.2.8", False)])
def test_a_limit_that_people_have_put_on_a_key_stays(host: Host, tmp_path: Path, address: str, is_let_in: bool) -> None:
    host.keys.write_text(f'restrict,from="{address}",command="internal-sftp -R" {host.public_key}\n')
    assert host.grant(readable=tmp_path) and not host.grant(readable=tmp_path)
    assert "internal-sftp" not in host.keys.read_text()
    with contextlib.nullcontext() if is_let_in else pytest.raises(paramiko.AuthenticationException), host.log_in():
        pass


def test_the_key_of_another_store_reads_nothing_else_and_writes_nothing(host: Host, tmp_path: Path) -> None:
    store, secret = tmp_path / "store", tmp_path / "store-keys" / "secret"
    for file in (secret, store / "backup", store / ".ssh" / "key"):
        file.parent.mkdir(exist_ok=True)
        file.write_text(file.name)
    os.mkfifo(store / "pipe")
    paths = [*ways_out(store, secret), ".ssh/key", "inner/../.ssh/key", "pipe"]
    host.grant(readable=store)
    with host.log_in() as sftp:
        assert sftp.open(f"{store}/inner/../backup").read() == b"backup"
        assert sorted(sftp.listdir(str(store))) == ["backup", "inner", "pipe", "to-file"]
        assert [path for path in paths if succeeds(sftp.open, path)] == []
        assert [path for path in ("/", "..", ".ssh", "inner/to-directory") if succeeds(sftp.listdir, path)] == []
        assert not succeeds(sftp.stat, str(secret))
        changes: list[tuple[Any, ...]] = [
            *((sftp.open, "backup", mode) for mode in ("w", "a", "r+")),
            (sftp.remove, "backup"),
            (sftp.rename, "backup", "other"),
            (sftp.mkdir, "new"),
            (sftp.truncate, "backup", 0),
        ]
        assert [change for change in changes if succeeds(*change)] == []
    assert host.run("sftp", "-b-", "127.0.0.1", stdin=f"ls -l\nget backup {tmp_path}/got").returncode == 0
    assert (tmp_path / "got").read_text() == "backup"
    assert host.run("ssh", "127.0.0.1", f"cat {secret}").stdout == ""


def test_a_backup_is_staged_although_the_shell_prints_a_banner(site: Site, host: Host) -> None:
    (host.home / ".bashrc").write_text("echo Authorised use only")
    site.blob()
    site.ship()
    host.grant(staging=site.node)
    if pwd.getpwuid(os.getuid()).pw_shell.endswith("bash"):
        assert "Authorised" in host.run("ssh", "127.0.0.1", "true").stdout
    push = host.sshd.login(path=str(site.node))
    staged = site.stage(push=push).staged
    assert Path(staged["path"]).read_bytes() == (site.source / "backup.bin").read_bytes()
    assert not site.stage(push=push).changed
    spoil(Path(staged["path"]))
    assert site.stage(push=push).changed


def test_a_full_node_is_named_as_that(site: Site, host: Host, tiny: Callable[[Path, int], None]) -> None:
    site.blob()
    site.ship()
    tiny(site.node, 1024)
    host.grant(staging=site.node)
    assert site.stage(push=host.sshd.login(path=str(site.node))).error_code == "NODE_FULL"


@pytest.mark.parametrize("name", ["staging", "home"])
def test_the_temporary_key_cannot_prolong_itself(host: Host, tmp_path: Path, name: str) -> None:
    staging = tmp_path / name
    host.grant(staging=staging)
    paths = [*ways_out(staging, host.keys), str(host.home / ".bashrc")]
    before = tree(host.keys.parent)
    with host.log_in() as sftp:
        sftp.open("mine", "w").close()
        assert [path for path in paths if succeeds(sftp.open, path, "a")] == []
        through = [path for path in paths if not path.endswith("to-file")]
        assert [path for path in through if succeeds(sftp.rename, "mine", path)] == []
        assert [path for path in through if succeeds(sftp.rename, path, "taken") or succeeds(sftp.remove, path)] == []
        assert not succeeds(sftp.symlink, str(host.keys), "link") and not succeeds(sftp.chmod, "mine", 0o4755)
        assert host.run("sftp", "-b-", "127.0.0.1", stdin=f"ln {host.keys} link").returncode != 0
        host.run("ssh", "127.0.0.1", f"echo >>{host.keys}")
        assert tree(host.keys.parent) == before

        host.grant("absent")
        with pytest.raises((EOFError, OSError, paramiko.SSHException)):
            sftp.open("later", "w")
    assert not (staging / "later").exists()
