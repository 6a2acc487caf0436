# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refusals: each has a code, all reasons and a remedy, and published backups stay unchanged."""

from __future__ import annotations

import errno
import json
import os
import posixpath
import re
import socket
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from many_backups import failing

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import format_utc_time
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp.sftp import SftpSession
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore
from ansible_collections.kmsops.fortanix_dsm.tests.integration.transfer.helpers import (
    CANARY,
    FINGERPRINT,
    MEMBERS,
    OTHER,
    PATIENCE,
    Result,
    Site,
    Sshd,
    await_that,
    before_listing,
    free_port,
    keygen,
    tree,
)


def refused(result: Result, code: str) -> str:
    """Check that the run was refused only for this reason, with a remedy. Returns the message."""
    assert result.failed and code in result.codes, result.output
    assert set(result.codes) <= {code, "SHIP_INCOMPLETE"}, result.output
    assert result.remedy, result.output
    assert "Traceback" not in result.output
    return str(result.msg)


# -- the other host ------------------------------------------------------------------------------------------------


def fingerprint_of(key: Path) -> str:
    return subprocess.check_output(["ssh-keygen", "-lf", f"{key}.pub"], text=True).split()[1]


@pytest.mark.parametrize("kind", ["ed25519", "ecdsa"])
def test_f16_a_changed_host_key_is_refused_with_both_fingerprints(site: Site, tmp_path: Path, kind: str) -> None:
    site.deliver()
    pinned, hosts = keygen(tmp_path / "other", kind), tmp_path / "known_hosts"
    hosts.write_text(f"[127.0.0.1]:{site.sshd.port} {Path(f'{pinned}.pub').read_text()}")
    source = site.sshd.login(path=f"{site.source}/*", known_hosts=str(hosts))
    message = refused(site.ship(sources=[source]), "HOST_KEY_CHANGED")
    assert fingerprint_of(pinned) in message and fingerprint_of(site.sshd.host_key) in message and not site.published()


def test_wrong_use_f16_an_unknown_host_is_told_its_fingerprint(site: Site, tmp_path: Path) -> None:
    site.deliver()
    empty = tmp_path / "known_hosts"
    empty.write_text("")
    source = site.sshd.login(path=f"{site.source}/*", known_hosts=str(empty))
    assert fingerprint_of(site.sshd.host_key) in refused(site.ship(sources=[source]), "UNKNOWN_HOST")
    source["known_hosts"] = None
    refused(site.ship(sources=[source]), "UNKNOWN_HOST")
    source["known_hosts"] = str(tmp_path / "absent")
    refused(site.ship(sources=[source]), "HOST_KEY_UNREADABLE")
    (tmp_path / "absent").write_text("# saved by PowerShell\n", "utf-16")
    assert "UTF-16" in refused(site.ship(sources=[source]), "HOST_KEY_UNREADABLE")
    source["host_key"] = "ssh-ed25519 nonsense!"
    refused(site.ship(sources=[source]), "HOST_KEY_UNREADABLE")


def test_a_key_that_is_pinned_without_the_port_is_enough_if_it_is_this_one(site: Site, tmp_path: Path) -> None:
    """``ssh`` accepts such a key, too. A different key without a port does not count as a changed host key."""
    site.deliver()
    hosts = tmp_path / "known_hosts"
    source = site.sshd.login(path=f"{site.source}/*", known_hosts=str(hosts))
    keygen(tmp_path / "other")
    hosts.write_text(f"127.0.0.1 {(tmp_path / 'other.pub').read_text()}")
    assert "under the host name without the port" in refused(site.ship(sources=[source]), "UNKNOWN_HOST")
    hosts.write_text(f"127.0.0.1 {Path(f'{site.sshd.host_key}.pub').read_text()}")
    assert site.ship(sources=[source]).changed


def test_a_revoked_key_is_refused_although_it_is_pinned(site: Site, tmp_path: Path) -> None:
    site.deliver()
    hosts = tmp_path / "known_hosts"
    public = " ".join(Path(f"{site.sshd.host_key}.pub").read_text().split()[:2])
    hosts.write_text(site.sshd.known_hosts.read_text() + f"@revoked * {public}\n")
    source = site.sshd.login(path=f"{site.source}/*", known_hosts=str(hosts))
    refused(site.ship(sources=[source]), "HOST_KEY_REVOKED")


def test_a_literal_host_key_is_enough_if_it_is_this_one(site: Site) -> None:
    site.deliver()
    right, wrong = (Path(f"{key}.pub").read_text().strip() for key in (site.sshd.host_key, site.sshd.client_key))
    refused(site.ship(sources=[site.sshd.login(path=f"{site.source}/*", host_key=wrong)]), "HOST_KEY_CHANGED")
    assert site.ship(sources=[site.sshd.login(path=f"{site.source}/*", host_key=right, known_hosts=None)]).changed


@pytest.mark.parametrize("blocks", [False, True])
def test_a_host_that_is_no_ssh_server_or_blocks_this_one(site: Site, blocks: bool) -> None:
    """OpenSSH 9.8 and newer block clients after failed logins by default (PerSourcePenalties)."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = listener.getsockname()[1]

        def answer() -> None:
            connection, _address = listener.accept()
            connection.sendall(b"Not allowed at this time\r\n" if blocks else b"HTTP/1.1 400 Bad Request\r\n\r\n" * 300)
            connection.close()

        threading.Thread(target=answer, daemon=True).start()
        told = refused(site.ship(sources=[site.sshd.login(path=f"{site.source}/*", port=port)]), "SSH_REFUSED")
    assert not blocks or "Not allowed at this time" in told


def test_a_host_that_says_nothing_does_not_hang(site: Site) -> None:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = listener.getsockname()[1]
        source = site.sshd.login(path=f"{site.source}/*", port=port)
        refused(site.ship(sources=[source], connect_timeout=1), "SSH_REFUSED")


def test_wrong_use_a_subsystem_that_only_talks(site: Site, own_server: Callable[..., Sshd]) -> None:
    site.deliver()
    site.sshd = own_server("Subsystem sftp /bin/echo This account is not available.")
    shipped = site.ship()
    assert "This account is not available" in refused(shipped, "SFTP_MISSING")
    assert "sshd log" in shipped.remedy
    assert "ChrootDirectory" in shipped.remedy


def test_a_user_who_may_only_use_sftp_is_enough(site: Site, own_server: Callable[..., Sshd]) -> None:
    site.deliver()
    site.sshd = own_server("ForceCommand internal-sftp -R")
    result = site.ship()
    assert result.changed and result.backups[0]["source"]["clock_skew"] is None, result.output


# -- keys ----------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("content", [None, "", "nonsense\n", "-----BEGIN OPENSSH PRIVATE KEY-----\nAAAA\n"])
def test_wrong_use_a_key_that_is_none(site: Site, tmp_path: Path, content: str | None) -> None:
    key = tmp_path / "key"
    if content is not None:
        key.write_text(content)
        key.chmod(0o600)
    refused(site.ship(sources=[site.sshd.login(path="/x/*", key_file=str(key))]), "KEY_UNREADABLE")


@pytest.mark.parametrize("kind", ["ed25519", "rsa"])
def test_wrong_use_a_passphrase_missing_or_wrong(site: Site, tmp_path: Path, kind: str) -> None:
    site.deliver()
    key = keygen(tmp_path / "key", kind, CANARY)
    authorized = site.sshd.directory / "authorized"
    before = authorized.read_text()
    authorized.write_text(before + Path(f"{key}.pub").read_text())
    try:
        outputs = []
        source = site.sshd.login(path=f"{site.source}/*", key_file=str(key))
        missing = site.ship(sources=[source])
        assert "no passphrase was given" in refused(missing, "PASSPHRASE")
        wrong = site.ship(sources=[{**source, "passphrase": CANARY + "-wrong"}])
        refused(wrong, "PASSPHRASE")
        right = site.ship(sources=[{**source, "passphrase": CANARY}])
        assert right.changed, right.output
        outputs += [missing.output, wrong.output, right.output, *(read_all(site.store))]
        assert not [text for text in outputs if CANARY in text], "the passphrase leaked"
    finally:
        authorized.write_text(before)


def read_all(root: Path) -> list[str]:
    """Return the text of every document in a store, without the backups."""
    return [path.read_text() for path in root.rglob("*") if path.is_file() and path.parent.name != "data"]


def test_f53_a_secret_among_all_options_reaches_no_output(site: Site, tmp_path: Path) -> None:
    """Even refusals about the source with the passphrase do not contain it."""
    site.deliver()
    key = keygen(tmp_path / "key", "ed25519", CANARY)
    for changes in (
        {"path": "/absent/*"},
        {"path": f"{site.source}/*", "port": free_port()},
        {"path": f"{site.source}/*", "host": "no-such-host.invalid"},
        {"path": f"{site.source}/*", "host_key": "x"},
        {"path": "relative"},
    ):
        source = site.sshd.login(key_file=str(key), passphrase=CANARY, **changes)
        result = site.ship(sources=[source])
        assert result.failed and CANARY not in result.output


def test_an_agent_holds_the_key(site: Site, tmp_path: Path) -> None:
    site.deliver()
    agent = tmp_path / "agent"
    process = subprocess.Popen(["ssh-agent", "-D", "-a", str(agent)], stdout=subprocess.DEVNULL)
    try:
        await_that(agent.exists, "the agent does not start")
        environ = {"SSH_AUTH_SOCK": str(agent)}
        source = site.sshd.login(path=f"{site.source}/*", key_file=None)
        refused(site.ship(sources=[source], request={"environ": environ}), "AUTH_REFUSED")
        subprocess.run(
            ["ssh-add", "-q", str(site.sshd.client_key)], env={**os.environ, **environ}, check=True, capture_output=True
        )
        result = site.ship(sources=[source], request={"environ": environ})
        assert result.changed, result.output
    finally:
        process.terminate()
        process.wait(PATIENCE)


def test_no_key_and_no_agent(site: Site) -> None:
    refused(site.ship(sources=[site.sshd.login(path="/x/*", key_file=None)]), "AUTH_REFUSED")


# -- this host -----------------------------------------------------------------------------------------------------


def test_no_store(site: Site) -> None:
    refused(site.ship(store=str(site.store / "absent")), "STORE_MISSING")


@pytest.mark.parametrize(
    "changes",
    [
        {"quiet": -1},
        {"headroom": -0.5},
        {"sources": []},
        {"sources": [{"path": "/x/*", "host": "h"}]},
        {"sources": [{"path": "/x/*", "hashes": {"/x/a": "md5"}}]},
        {"sources": [{"path": "/x/*", "host": "h", "user": "u", "port": 0}]},
        {"snapshot_started": "yesterday"},
        {"sealed_for": [{"node": "dr1", "joined_at": "2026-11-22"}]},
        {"cluster": {"fingerprint": FINGERPRINT, "members": [{"addresses": []}]}},
        {"stall_timeout": 0},
    ],
)
def test_wrong_use_options_that_cannot_be_meant(site: Site, changes: dict[str, Any]) -> None:
    refused(site.ship(**changes), "BAD_OPTION")


# -- the store -----------------------------------------------------------------------------------------------------


def test_f16_the_store_of_another_cluster_is_refused_before_the_first_byte(site: Site) -> None:
    site.deliver()
    site.ship()
    before = tree(site.store)
    other = {"fingerprint": OTHER, "version": "5.4.2031", "members": MEMBERS}
    message = refused(site.ship(cluster=other), "ANOTHER_CLUSTER")
    assert FINGERPRINT[:16] in message and OTHER[:16] in message
    assert tree(site.store) == before
    refused(site.ship(cluster=other, new_cluster=True), "FOREIGN")


def test_a_recovered_cluster_ships_into_its_old_store(site: Site) -> None:
    site.deliver()
    first = site.ship()
    event = {"cluster_id": first.cluster_id, "state": "appended", "kind": "restored", "subject": "dr1"}
    data = {"backup": first.backups[0]["id"], "fingerprint": OTHER}
    recovered = {"fingerprint": OTHER, "version": "5.4.2031", "members": MEMBERS[:1]}
    site.do("ledger", **event, data={**data, "drill": True})
    refused(site.ship(cluster=recovered), "ANOTHER_CLUSTER")
    assert site.do("ledger", **event, data={**data, "drill": False}).changed
    site.deliver("after.tar.gz", age=0)
    assert site.ship(cluster=recovered, check=True).changed
    result = site.ship(cluster=recovered)
    assert [item["generation"] for item in result.backups] == [1, 2], result.output
    assert result.cluster_id == first.cluster_id
    assert site.do("backup_verify").verdicts[1]["verdict"] == "ok"


def test_a_newer_store_is_refused(site: Site) -> None:
    site.deliver()
    site.ship()
    path = site.cluster / "store.json"
    value = json.loads(path.read_text())
    value["schema"] = 2
    path.write_text(json.dumps(value))
    before = tree(site.store)
    for result in (site.ship(), site.do("backup_info")):
        assert "STORE_NEWER_SCHEMA" in result.codes and result.failed
    assert tree(site.store) == before


def test_wrong_use_the_source_is_the_store(site: Site) -> None:
    refused(site.ship(sources=[{"path": str(site.store)}]), "SOURCE_IS_STORE")
    refused(site.ship(sources=[{"path": f"{site.store}/*/backups"}]), "SOURCE_IS_STORE")
    refused(site.ship(sources=[{"path": "relative/*"}]), "BAD_SOURCE")
    site.deliver()
    site.ship()
    before = tree(site.store)
    parent = site.store.parent
    for path in (parent, f"{parent}/*", f"{parent}/st*re", f"{parent}/*/*/backups/*", f"{parent}/*/*"):
        refused(site.ship(sources=[{"path": str(path)}]), "SOURCE_IS_STORE")
    assert tree(site.store) == before
    # A link to the store in a drop box is refused like any bad delivery, and the others are shipped.
    (site.source / "store").symlink_to(site.store)
    site.deliver("new.tar.gz", age=300)
    result = site.ship(sources=[{"path": f"{site.source}/*"}])
    refused(result, "SYMLINK_OUTSIDE")
    assert [item["published"] for item in result.details["backups"]] == [True, True]


# -- the source ----------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    "path", ["relative/*", "", "/x/../etc/*", "/x\n/*", "/x/./*"], ids=["relative", "empty", "climbs", "newline", "dot"]
)
def test_wrong_use_paths_that_cannot_be_used(site: Site, path: str) -> None:
    refused(site.ship(sources=[site.sshd.login(path=path)]), "BAD_SOURCE")


def test_wrong_use_a_source_without_backups(site: Site) -> None:
    refused(site.ship(), "SOURCE_EMPTY")
    assert not list(site.store.iterdir()), "a refusal made a part of the store"
    refused(site.ship(sources=[site.sshd.login(path=f"{site.source}/absent/*")]), "SOURCE_UNREADABLE")


def test_wrong_use_odd_things_in_a_backup_are_all_told(site: Site) -> None:
    top = site.source / "20261122"
    top.mkdir()
    (top / "good").write_bytes(b"x")
    (top / "empty").touch()
    (top / "hollow").mkdir()
    (top / "link").symlink_to("/etc/passwd")
    (top / "inner").symlink_to("good")
    os.mkfifo(top / "pipe")
    (top / "new\nline").write_bytes(b"x")
    (top / os.fsdecode(b"bad\xff")).write_bytes(b"x")
    result = site.ship()
    expected = ["BAD_NAME", "EMPTY_PART", "NOT_A_FILE", "SHIP_INCOMPLETE", "SYMLINK_OUTSIDE", "ZERO_LENGTH_PART"]
    assert result.codes == expected and len(result.reasons) == 6, result.output
    for name in ("link", "pipe", "new\nline", os.fsdecode(b"bad\xff")):
        (top / name).unlink()
    refused(site.ship(accept=["EMPTY_PART"]), "ZERO_LENGTH_PART")
    for path in top.rglob("*"):
        os.utime(path, (1_790_000_000, 1_790_000_000), follow_symlinks=False)
    accepted = site.ship(accept=["EMPTY_PART", "ZERO_LENGTH_PART"])
    assert accepted.changed, accepted.output
    assert [item["path"] for item in accepted.backups[0]["files"]] == ["empty", "good", "inner"]
    assert accepted.backups[0]["accepted"] == ["EMPTY_PART", "ZERO_LENGTH_PART"]
    assert not site.ship().changed


def test_wrong_use_names_with_spaces_and_dashes_do_no_harm(site: Site) -> None:
    site.deliver("-rf a b;c $(x) 'q'.tar.gz")
    assert site.ship().changed and Path(site.stage().staged["path"]).is_file()


def test_a_link_in_the_middle_of_a_path_publishes_nothing_and_stops_nothing_else(site: Site, tmp_path: Path) -> None:
    (site.source / "n1").mkdir()
    good = site.deliver("ok.tar.gz").rename(site.source / "n1" / "ok.tar.gz")
    (tmp_path / "foreign").mkdir()
    site.deliver("foreign.tar.gz").rename(tmp_path / "foreign" / "foreign.tar.gz")
    (site.source / "evil").symlink_to(tmp_path / "foreign")
    assert "evil" in refused(site.ship(sources=[site.sshd.login(path=f"{site.source}/*/*")]), "SYMLINK_OUTSIDE")
    assert [item.source["path"] for item in site.published().values()] == [str(good)]
    # The link may point to the parent of the store, and its name may look like a pattern.
    (site.source / "evil").unlink()
    (site.source / "*").symlink_to(site.store.parent)
    for pattern in ("*/*", "*/*/*", "*"):
        result = site.ship(sources=[{"path": f"{site.source}/{pattern}"}])
        assert "SYMLINK_OUTSIDE" in result.codes and "SOURCE_IS_STORE" not in result.codes, result.output


@pytest.mark.parametrize("closed", ["n2", "n2/inner"])
def test_with_a_backup_that_cannot_be_looked_at_nobody_believes_that_the_newest_came(
    site: Site, monkeypatch: pytest.MonkeyPatch, closed: str
) -> None:
    """The age of a backup is unknown if any part of it cannot be listed."""
    for number, age in enumerate((1200, 900, 600)):
        site.blob(f"n{number}/x", 1000, age)
        site.blob(f"n{number}/inner/y", 1000, age)
    sources = [{"path": f"{site.source}/*"}]
    with monkeypatch.context() as patched:
        failing(patched, os, "listdir", str(site.source / closed), errno.EACCES)
        assert closed in refused(site.ship(sources=sources, select="newest"), "SOURCE_UNREADABLE")
        assert [item.source["path"] for item in site.published().values()] == [str(site.source / "n1")]
        refused(site.ship(sources=sources, select="newest", run_id="run-2"), "SOURCE_UNREADABLE")
    result = site.ship(sources=sources, select="newest", run_id="run-3")
    assert result.changed and [item["source"]["path"] for item in result.backups] == [str(site.source / "n2")]


@pytest.mark.parametrize(
    ("make", "code"),
    [
        (Path.mkdir, "EMPTY_DIRECTORY"),
        (os.mkfifo, "NOT_A_FILE"),
        (lambda path: path.symlink_to("/etc/passwd"), "SYMLINK_OUTSIDE"),
        (lambda path: path.with_name("odd\n").touch(), "BAD_NAME"),
    ],
)
def test_f17_a_delivery_that_has_no_age_may_be_the_newest(site: Site, make: Callable[[Path], Any], code: str) -> None:
    site.deliver()
    make(site.source / "odd")
    assert "odd" in refused(site.ship(select="newest"), code)
    assert len(site.published()) == 1


def test_f04_a_file_beside_the_nodes_is_no_node(site: Site) -> None:
    """Two of three members delivered, and there is a note beside their directories."""
    for path in ("dc1-n1/data", "dc2-n1/data", "notes"):
        site.blob(f"t/{path}", 1)
    source = site.sshd.login(path=f"{site.source}/*/*", layout="per_node")
    result = site.ship(sources=[source])
    assert result.codes == ["PARTS_MISSING", "SHIP_INCOMPLETE", "STRAY_FILE"], result.output
    refused(site.ship(sources=[source], accept=["PARTS_MISSING"]), "STRAY_FILE")
    refused(site.ship(sources=[source], accept=["STRAY_FILE"]), "PARTS_MISSING")
    assert site.ship(sources=[source], accept=["PARTS_MISSING", "STRAY_FILE"]).changed
    (one,) = site.published().values()
    assert [file.path for file in one.files] == ["dc1-n1/data", "dc2-n1/data", "notes"]


def test_f03_a_run_that_overwrites_its_last_good_file_with_a_broken_one(site: Site) -> None:
    """The published backup of that name is kept, wherever the new file is cut."""
    path = site.deliver("backup.tar.gz", age=900)
    sources = [{"path": f"{site.source}/*"}]
    assert site.run(sources=sources).changed
    good, kept = path.read_bytes(), tree(site.cluster / "backups")
    for sixteenth in range(0, 16, 3):
        path.write_bytes(good[: len(good) * sixteenth // 16])
        site.at(path, 600)
        assert site.refused(sources=sources) == ["TRUNCATED" if sixteenth else "ZERO_LENGTH"]
        assert tree(site.cluster / "backups") == kept and not site.incoming


def test_a_backup_that_a_look_found_complete_is_not_observed_again(site: Site) -> None:
    path = site.deliver("new.tar.gz", age=0)
    look = site.ship(check=True, quiet=0.2)
    complete = [one["source"]["key"] for one in look.backups]
    again = {"quiet": 600, "patience": 1, "complete": complete}
    os.utime(path, (time.time(), path.stat().st_mtime + 2))
    refused(site.ship(**again), "GROWING")
    os.utime(path, (time.time(), path.stat().st_mtime - 2))
    assert site.ship(**again).changed


def told(site: Site) -> dict[str, tuple[str | None, str]]:
    """Return the recorded start of each published snapshot and the origin of that time, by file name."""
    return {
        posixpath.basename(one.source["path"]): (one.snapshot_started, one.snapshot_source)
        for one in site.published().values()
    }


def test_f17_what_lay_there_before_a_backup_was_asked_for_is_not_that_backup(site: Site) -> None:
    """The old backup is not the requested one, even if its file time is newer than the request."""
    site.deliver("old.tar.gz", age=0)
    look = site.ship(check=True, quiet=0, patience=0)
    assert not look.failed and len(look.at_sources[0]["backups"]) == 1, look.output
    started = format_utc_time(time.time() - 60)
    seen = {"there_before": look.at_sources}
    assert "NO_NEW_BACKUP" in site.refused(snapshot_started=started, patience=1, **seen)
    site.deliver("new.tar.gz", age=0)
    result = site.run(snapshot_started=started, patience=PATIENCE, **seen)
    assert told(site) == {"old.tar.gz": (None, "unknown"), "new.tar.gz": (started, "observed")}
    assert result.at_sources == []


def look_before(site: Site, **changes: Any) -> Any:
    """List the deliveries at the sources, as role backup_ship does before it requests a backup."""
    look = site.ship(check=True, quiet=0, patience=0, **changes)
    return look.details["at_sources"] if look.failed else look.at_sources


def half_written(site: Site, name: str = "old.tar.gz") -> tuple[Path, bytes]:
    """Deliver the beginning of an archive. Returns its path and the complete content."""
    path = site.deliver(name, age=0)
    whole = path.read_bytes()
    path.write_bytes(whole[:1000])
    return path, whole


def test_f17_a_name_of_two_sources_is_not_vouched_for_by_the_other_one(site: Site) -> None:
    """Two sources take different files from the directory of one node. Only the file of the first one was published."""
    run = site.blob("run/a.key", 1000, 100).parent
    keys, data = (site.sshd.login(path=f"{run}/*.{kind}", layout="per_node") for kind in ("key", "tar.gz"))
    site.run(sources=[keys], accept=["PARTS_MISSING"])
    path, whole = half_written(site)
    path = path.rename(run / "old.tar.gz")
    before = look_before(site, sources=[keys, data], accept=["PARTS_MISSING"])
    path.write_bytes(whole)
    started = format_utc_time(time.time() - 1)
    site.run(sources=[keys, data], snapshot_started=started, patience=1, there_before=before, accept=["PARTS_MISSING"])
    assert len(site.published()) == 2 and set(told(site).values()) == {(None, "unknown")}


def test_f17_what_is_in_a_directory_that_nobody_could_look_into_before_is_not_new(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    run = site.source / "run-1"
    run.mkdir()
    sources = [site.sshd.login(path=f"{site.source}/*/*.tar.gz")]
    path, whole = half_written(site)
    path = path.rename(run / "old.tar.gz")
    with monkeypatch.context() as patch:
        failing(patch, SftpSession, "listdir", str(run), errno.EACCES)
        before = look_before(site, sources=sources)
    assert list(before[0]["backups"]) == [str(run)]
    path.write_bytes(whole)
    result = site.run(
        sources=sources, snapshot_started=format_utc_time(time.time() - 1), patience=2, there_before=before
    )
    assert any("existed before the backup was requested" in note for note in result.notes), result.notes
    assert told(site) == {"old.tar.gz": (None, "unknown")}


def test_f17_what_a_timer_ships_meanwhile_is_not_what_is_waited_for(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    path, whole = half_written(site)
    before = look_before(site)
    started = format_utc_time(time.time() - 1)
    path.write_bytes(whole)
    site.run()
    assert "NO_NEW_BACKUP" in site.refused(snapshot_started=started, patience=1, there_before=before)
    before_listing(monkeypatch, site.source, lambda count: count == 2 and site.deliver("new.tar.gz", age=0))
    site.run(snapshot_started=started, patience=PATIENCE, there_before=before)
    assert told(site) == {"old.tar.gz": (None, "unknown"), "new.tar.gz": (started, "observed")}


def test_f17_a_host_that_starts_again_is_waited_for(site: Site, own_server: Callable[..., Sshd]) -> None:
    sshd = site.sshd = own_server()
    started = format_utc_time(time.time() - 5)
    site.deliver("old.tar.gz", age=100)
    seen = threading.Event()

    def restart() -> None:
        assert seen.wait(PATIENCE)
        sshd.stop()
        time.sleep(4)  # longer than a failed listing is repeated
        sshd.start()
        site.deliver("new.tar.gz", age=0)

    again = threading.Thread(target=restart)
    again.start()
    threading.Timer(2, seen.set).start()
    try:
        site.run(snapshot_started=started, patience=PATIENCE)
    finally:
        again.join()
    assert told(site) == {"old.tar.gz": (None, "unknown"), "new.tar.gz": (started, "attested")}


@pytest.mark.parametrize("keep", [2, 1], ids=["stored", "pruned"])
def test_f17_a_name_that_is_used_again_is_a_new_backup_if_the_one_before_was_shipped(site: Site, keep: int) -> None:
    site.deliver("backup.tar.gz", age=6000)
    site.deliver("other.tar.gz", age=300)
    site.run()
    assert site.verdicts() == ["ok", "ok"]
    site.do("backup_prune", keep=keep, max_copies=keep)
    assert site.names() == ["backup.tar.gz", "other.tar.gz"][-keep:]
    before = look_before(site)
    site.deliver("backup.tar.gz", age=-2)
    started = format_utc_time(time.time())
    site.run(snapshot_started=started, patience=PATIENCE, there_before=before)
    assert told(site)["backup.tar.gz"] == (started, "observed")


@pytest.mark.parametrize("identity", [["x"], {"a": 1}, 5, None, "x"])
def test_wrong_use_what_lay_there_before_has_no_identity(site: Site, identity: Any) -> None:
    path = site.deliver(age=0)
    before = look_before(site)
    before[0]["backups"][str(path)] = identity
    message = refused(site.ship(snapshot_started=format_utc_time(time.time() - 60), there_before=before), "BAD_OPTION")
    assert str(path) in message and not site.published()


def test_a_look_tells_what_ansible_can_read_whatever_the_names(site: Site) -> None:
    (site.source / os.fsdecode(b"bad\xff")).write_bytes(b"x")
    site.deliver(age=0)
    look = site.ship(check=True, quiet=0, patience=0)
    json.dumps(look.value, ensure_ascii=False).encode("utf-8")
    assert f"{site.source}/bad\\udcff" in look.details["at_sources"][0]["backups"]


def test_f17_of_several_new_backups_the_youngest_is_not_older_than_what_was_announced(site: Site) -> None:
    started = format_utc_time(time.time() - 60)
    site.deliver("first.tar.gz", age=40)
    site.deliver("second.tar.gz", age=20)
    site.run(snapshot_started=started)
    assert told(site) == {"first.tar.gz": (None, "unknown"), "second.tar.gz": (started, "attested")}


def test_f17_where_nobody_could_look_before_nobody_has_observed_when_a_snapshot_started(site: Site) -> None:
    site.deliver("old.tar.gz", age=0)
    away = site.source.parent / "away"
    site.source.rename(away)
    before = look_before(site)
    assert before == []
    away.rename(site.source)
    started = format_utc_time(time.time() - 60)
    result = site.run(snapshot_started=started, patience=2, there_before=before)
    assert told(site) == {"old.tar.gz": (None, "unknown")}
    assert any("could not be listed before" in note for note in result.notes), result.notes


def test_f17_a_source_that_could_not_be_looked_at_is_not_waited_for_by_the_one_that_could(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Both sources deliver a new backup. The one that could not be listed before comes first."""
    other = site.source.parent / "other"
    other.mkdir()
    sources = [site.sshd.login(path=f"{path}/*") for path in (other, site.source)]
    before = look_before(site, sources=sources[1:])
    started = format_utc_time(time.time() - 60)
    site.deliver("unseen.tar.gz", age=0).rename(other / "unseen.tar.gz")
    before_listing(monkeypatch, site.source, lambda count: count == 2 and site.deliver("new.tar.gz", age=0))
    site.run(sources=sources, snapshot_started=started, patience=PATIENCE, there_before=before)
    assert told(site) == {"unseen.tar.gz": (None, "unknown"), "new.tar.gz": (started, "observed")}


def test_f17_a_backup_of_which_a_part_is_still_missing_is_waited_for(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    source = [site.sshd.login(path=f"{site.source}/run-1/*", layout="per_node")]
    run = site.source / "run-1"
    run.mkdir()
    started = format_utc_time(time.time() - 60)
    site.deliver("n1.tar.gz", age=0).rename(run / "n1.tar.gz")

    def rest() -> None:
        for name in ("n2.tar.gz", "n3.tar.gz"):
            site.deliver(name, age=0).rename(run / name)

    before_listing(monkeypatch, run, lambda count: count == 2 and rest())
    site.run(sources=source, snapshot_started=started, patience=PATIENCE)
    ((_id, one),) = site.published().items()
    assert (one.snapshot_started, len(one.files)) == (started, 3)


def test_a_source_without_news_costs_the_next_one_nothing(site: Site, own_server: Callable[..., Sshd]) -> None:
    """Both hosts hide their clocks, so backups are observed for a while. The first source must not use up that time."""
    sshd = own_server("ForceCommand internal-sftp -R")
    other = site.source.parent / "silent"
    other.mkdir()
    site.deliver("old.tar.gz", age=86400).rename(other / "old.tar.gz")
    silent = sshd.login(path=f"{other}/*", clock_skew=0)
    site.run(sources=[silent])
    site.deliver("new.tar.gz", age=300)
    started = format_utc_time(time.time() - 600)
    sources = [silent, sshd.login(path=f"{site.source}/*", clock_skew=0)]
    site.run(sources=sources, snapshot_started=started, quiet=3, patience=6)
    assert told(site)["new.tar.gz"] == (started, "attested")


def test_f17_deliveries_from_the_future_are_shipped_in_the_order_of_the_store(site: Site) -> None:
    site.deliver("future.tar.gz", age=-86_400)
    first = site.ship()
    assert first.changed, first.output
    site.deliver("past.tar.gz", age=86_400)
    second = site.ship()
    assert [item["sequence"] for item in second.backups] == [2, 1]
    assert "clock was set back" in second.notes[0]
    assert "clock" not in str(first.notes)
    assert site.do("backup_info").backups[-1]["source"]["path"].endswith("past.tar.gz")


@pytest.mark.skipif(os.geteuid() != 0, reason="needs root to be somebody else at the source")
def test_wrong_use_one_unreadable_file_among_many(site: Site, tmp_path: Path) -> None:
    """The login cannot read one file of another user. Its backup is not published, but the other one is."""
    with tempfile.TemporaryDirectory() as name:
        open_to_all = Path(name)
        open_to_all.chmod(0o755)
        sshd = Sshd(open_to_all / "sshd", options=["ForceCommand internal-sftp -R"]).start()
        try:
            source = open_to_all / "backup"
            (source / "t").mkdir(parents=True)
            for number in range(20):
                (source / "t" / f"part {number}").write_bytes(os.urandom(1000))
            (source / "t" / "part 7").chmod(0o600)
            (source / "whole").write_bytes(os.urandom(5000))
            for path in source.rglob("*"):
                site.at(path, 600)
            login = sshd.login(path=f"{source}/*", user="nobody")
            result = site.ship(sources=[login])
            assert "part 7" in refused(result, "SOURCE_UNREADABLE")
            assert [item.archive.path for item in site.published().values() if item.archive] == ["whole"]
            assert len(site.incoming) == 1, "what landed is of use when that is put right"
            (source / "t" / "part 7").chmod(0o644)
            assert len(site.ship(sources=[login]).backups) == 2 and not site.incoming
        finally:
            sshd.stop()


def test_wrong_use_quota_exceeded(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    """EDQUOT is simulated, because the file systems of the tests have no quota."""
    site.deliver("kept.tar.gz", age=900)
    assert site.ship().changed
    kept = site.published()
    site.deliver()
    write = os.pwrite

    def over_quota(descriptor: int, data: bytes, offset: int) -> int:
        if "/data/" in os.readlink(f"/proc/self/fd/{descriptor}"):
            raise OSError(errno.EDQUOT, os.strerror(errno.EDQUOT))
        return write(descriptor, data, offset)

    monkeypatch.setattr(os, "pwrite", over_quota)
    assert "quota" in refused(site.ship(), "STORE_FULL")
    assert site.published() == kept and not site.incoming


def test_a_server_that_changes_its_keys_during_a_transfer(site: Site, own_server: Callable[..., Sshd]) -> None:
    path = site.deliver(size=9_000_000)
    site.sshd = own_server("RekeyLimit 1M")
    result = site.ship()
    assert result.changed and result.bytes == path.stat().st_size, result.output


def test_wrong_use_a_key_with_a_cipher_that_nobody_knows_here(site: Site, tmp_path: Path) -> None:
    key = tmp_path / "k"
    argv = ["ssh-keygen", "-q", "-t", "ed25519", "-N", CANARY, "-Z", "chacha20-poly1305@openssh.com", "-f", str(key)]
    subprocess.run(argv, check=True)
    result = site.ship(sources=[site.sshd.login(path=f"{site.source}/*", key_file=str(key), passphrase=CANARY)])
    refused(result, "KEY_UNREADABLE")
    assert "ssh-keygen -p" in result.output and CANARY not in result.output


def test_f08_a_part_that_another_run_takes_away_at_this_moment(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    """The other run creates the cluster directory, finds no backup, and removes it before this run gets the lock."""
    site.deliver()
    look = ClusterStore.open

    def opened(*arguments: Any, **facts: Any) -> ClusterStore:
        found = look(*arguments, **facts)
        with found.locked():
            assert found.delete_if_empty()
        os.rmdir(found.path)
        return found

    monkeypatch.setattr(ClusterStore, "open", opened)
    refused(site.ship(), "LOCKED")
    monkeypatch.undo()
    assert site.ship().changed


@pytest.mark.parametrize("host", ["no-such-host.invalid", "127.0.0..1", "a" * 64 + ".example"])
def test_a_host_name_that_is_none_stops_no_other_source(site: Site, host: str) -> None:
    site.deliver()
    good, bad = site.sshd.login(path=f"{site.source}/*"), site.sshd.login(path="/x", host=host)
    for sources in ([good, bad], [bad, good]):
        refused(site.ship(sources=sources), "SSH_UNREACHABLE")
        assert len(site.published()) == 1


def test_hashes_of_a_drop_box_below_a_link_are_compared(site: Site, tmp_path: Path) -> None:
    archive = site.deliver()
    (tmp_path / "link").symlink_to(site.source)
    told = {f"{tmp_path}/link/{archive.name}": "0" * 64}
    refused(site.ship(sources=[{"path": f"{tmp_path}/link/*", "hashes": told}]), "SOURCE_HASH")
    assert not site.published()


@pytest.mark.parametrize(
    ("allowed", "chosen"),
    [
        (
            "chacha20-poly1305@openssh.com,aes256-ctr,aes128-ctr,aes256-gcm@openssh.com,aes128-gcm@openssh.com",
            "aes128-gcm@openssh.com",
        ),
        ("aes256-ctr,aes256-gcm@openssh.com", "aes256-gcm@openssh.com"),
        ("aes256-ctr", "aes256-ctr"),
    ],
)
def test_aes_gcm_is_preferred_whatever_the_server_lists_first(
    site: Site, own_server: Callable[..., Sshd], allowed: str, chosen: str
) -> None:
    sshd = own_server(f"Ciphers {allowed}", "LogLevel DEBUG1")
    site.deliver()
    assert site.ship(sources=[sshd.login(path=f"{site.source}/*")]).changed
    told = (sshd.directory / "log").read_text()
    assert re.findall(r"kex: (?:client->server|server->client) cipher: (\S+)", told) == [chosen, chosen], told


def test_identify_argv_tells_foreign_backups(site: Site) -> None:
    site.deliver()
    refused(site.ship(identify_argv=["echo", "{path}"]), "FOREIGN")
    assert not site.published()
    assert site.ship(identify_argv=["echo", "{nothing}"]).error_code == "TEMPLATE_PLACEHOLDER"
    result = site.ship(identify_argv=["echo", FINGERPRINT, "{path}"])
    assert result.backups[0]["provenance"] == "by_template", result.output
