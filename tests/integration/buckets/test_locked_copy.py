# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands of docs/options/locked-copy.md, against a real S3 server with object lock."""

from __future__ import annotations

import datetime
import json
import os
import random
import re
import shlex
import shutil
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import botocore.config
import botocore.session
import module_run
import pytest
from botocore.exceptions import ClientError
from bucket_servers import OWNER, READER, S3, WRITER

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store import store as store_module
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.ledger_file import LedgerFile
from ansible_collections.kmsops.fortanix_dsm.tests.integration.transfer.helpers import await_that

PAGE = Path(__file__).resolve().parents[3] / "docs/options/locked-copy.md"
CREATE, CONFIG, COPY, LIST, RECOVER, _PLAYBOOKS = re.findall(r"(?ms)^```\w+\n(.*?)^```", PAGE.read_text("utf-8"))
BUCKET, FINGERPRINT = "dsm-copy", "ab" * 32


@pytest.fixture(scope="module")
def owner(s3: S3) -> Any:
    """Create the bucket as the page says, and return a client of its owner."""
    client = botocore.session.Session().create_client(
        "s3",
        "us-east-1",
        endpoint_url=s3.endpoint,
        aws_access_key_id=OWNER["access_key_id"],
        aws_secret_access_key=OWNER["secret_access_key"],
        config=botocore.config.Config(proxies={}),
    )
    for line in CREATE.splitlines():
        command, *options = line.removeprefix("aws s3api ").split(" --")
        getattr(client, command.replace("-", "_"))(**dict(map(_parameter, options)))
    return client


def _parameter(option: str) -> tuple[str, Any]:
    """Return an option of ``aws`` as that program passes it to the SDK."""
    name, *values = shlex.split(option)
    value = json.loads(values[0]) if values and values[0].startswith("{") else next(iter(values), True)
    return name.title().replace("-", ""), value


class Host:
    """A host with a store, and with one key to the bucket."""

    def __init__(self, s3: S3, top: Path, name: str, key: dict[str, str]) -> None:
        self.home, self.store, self.delivered = top / name, top / name / "store", top / "delivered"
        self.prefix = top.name
        self.home.mkdir()
        config = CONFIG.replace("provider = AWS", f"provider = Other\nendpoint = {s3.endpoint}")
        config = config.replace("KEY_ID", key["access_key_id"]).replace("SECRET", key["secret_access_key"])
        (self.home / "rclone.conf").write_text(config)
        self.environment = {
            "PATH": os.environ["PATH"],
            "HOME": str(self.home),
            "TMPDIR": str(self.home),
            "RCLONE_CONFIG": str(self.home / "rclone.conf"),
            "AWS_EC2_METADATA_DISABLED": "true",
        }

    def start(self, commands: str) -> subprocess.Popen[str]:
        here = commands.replace("/srv/dsm-store", str(self.store)).replace("oor-store", self.prefix)
        argv = ["sh", "-e", "-c", here]
        return subprocess.Popen(argv, cwd=self.home, env=self.environment, stdout=subprocess.PIPE, text=True)

    def type(self, commands: str) -> str:
        with self.start(commands) as shell:
            output = shell.communicate()[0]
        if shell.returncode:
            raise subprocess.CalledProcessError(shell.returncode, commands, output)
        return output

    def copy(self) -> str:
        """Run the script, and return the time to recover that copy with. Later versions are after that time."""
        self.type(COPY)
        return self.choose_last_copy()

    def choose_last_copy(self) -> str:
        last = max(re.findall(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d", self.type(LIST)))
        at = datetime.datetime.fromisoformat(f"{last}+00:00") + datetime.timedelta(seconds=1)
        await_that(lambda: time.time() > at.timestamp() + 1, "the clock stands still")
        return f"{at:%Y-%m-%dT%H:%M:%SZ}"

    def recover(self, at: str) -> None:
        shutil.rmtree(self.store, ignore_errors=True)
        self.type(LIST + re.sub(r"(?m)^at=.*", f"at={at}", RECOVER))

    def run(self, module: str, **options: Any) -> dict[str, Any]:
        result = module_run.run(module, {"store": str(self.store), **options}).result
        assert not result.get("failed"), result
        return result

    def ship(self, number: int) -> None:
        """Deliver and ship a backup, whose files have names that a filter could mistake."""
        for name in ("ü [1]*.db", "data/manifest.json", "incoming/ledger.jsonl"):
            path = self.delivered / f"backup_{number}" / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(b"DSM backup" + random.Random(f"{number}{name}").randbytes(20_000))
            os.utime(path, (1_700_000_000 + 3600 * number,) * 2)
        self.store.mkdir(exist_ok=True)
        sources = [{"path": f"{self.delivered}/*"}]
        self.run("backup_ship", cluster={"fingerprint": FINGERPRINT}, sources=sources, quiet=0)

    def verify(self) -> tuple[list[str], list[str]]:
        """Return the verdict of each backup, and the codes of what is wrong with the store."""
        result = self.run("backup_verify", report_only=True, accept=["STALE"])
        return [one["verdict"] for one in result["verdicts"]], [reason["code"] for reason in result["reasons"]]

    def files(self) -> dict[Path, bytes]:
        return {path.relative_to(self.store): path.read_bytes() for path in self.store.rglob("*") if path.is_file()}


@pytest.fixture
def old(s3: S3, owner: Any, tmp_path: Path) -> Host:
    host = Host(s3, tmp_path, "old", WRITER)
    host.ship(1)
    return host


@pytest.fixture
def new(s3: S3, tmp_path: Path) -> Host:
    return Host(s3, tmp_path, "new", READER)


def test_a_store_is_recovered_after_root_has_destroyed_it_and_its_copy(old: Host, new: Host, owner: Any) -> None:
    # As in a large store, listings have several pages, and files are uploaded in parts.
    for host in (old, new):
        host.environment.update(RCLONE_S3_LIST_CHUNK="4", RCLONE_S3_UPLOAD_CUTOFF="10k")
    old.ship(2)
    old.ship(3)
    (old.home / "config.cms").write_text("-----BEGIN CMS-----\nMIIB\n-----END CMS-----\n")
    old.run("backup_part", part="config", src=str(old.home / "config.cms"))
    old.verify()
    old.type(COPY)
    assert old.run("backup_prune", keep=2, keep_within=0, max_copies=2)["changed"]
    at = old.copy()
    files, listed = old.files(), old.run("backup_info")["backups"]

    for path in files:
        (old.store / path).write_bytes(b"encrypted")
    (old.store / FINGERPRINT[:16] / "backups" / listed[-1]["id"] / "data" / "ransom note").write_text("pay")
    old.type(COPY)
    old.type(f"rclone delete locked:{BUCKET}/oor-store/")
    assert old.type(f"rclone ls locked:{BUCKET}/oor-store/") == ""
    shutil.rmtree(old.store)
    for version in owner.list_object_versions(Bucket=BUCKET, Prefix=old.prefix)["Versions"]:
        with pytest.raises(ClientError, match="AccessDenied"):
            owner.delete_object(
                Bucket=BUCKET, Key=version["Key"], VersionId=version["VersionId"], BypassGovernanceRetention=True
            )

    assert len(new.type(LIST).splitlines()) == 3, "the two copies, and that of the intruder"
    new.recover(at)
    assert new.files() == files
    assert [(one["id"], one["digest"]) for one in new.run("backup_info")["backups"]] == [
        (one["id"], one["digest"]) for one in listed
    ]
    assert new.run("backup_verify", accept=["STALE"], require=["config"])["reasons"] == []
    new.ship(4)
    assert new.verify() == (["ok"] * 3, [])


def after(monkeypatch: pytest.MonkeyPatch, holder: Any, name: str, act: Callable[[], Any]) -> None:
    original = getattr(holder, name)

    def both(*arguments: Any) -> Any:
        result = original(*arguments)
        act()
        return result

    monkeypatch.setattr(holder, name, both)


@pytest.mark.parametrize(
    ("step", "verdicts", "codes"),
    [("sync_tree", 1, []), ("sync_directory", 1, []), ("write_to_store", 2, ["UNRECORDED"])],
    ids=["the data has landed", "the data is in place", "the manifest is written"],
)
def test_a_copy_in_the_middle_of_a_shipment_is_a_store(
    old: Host, new: Host, step: str, verdicts: int, codes: list[str]
) -> None:
    with pytest.MonkeyPatch.context() as patch:
        after(patch, store_module, step, lambda: old.type(COPY))
        old.ship(2)
    new.recover(new.choose_last_copy())
    assert new.verify() == (["ok"] * verdicts, codes)
    new.ship(3)
    assert new.verify() == (["ok"] * 3, [])


@pytest.mark.parametrize("step", ["# 2.", "# 3."])
def test_a_shipment_in_the_middle_of_a_copy_is_left_to_the_next(old: Host, new: Host, step: str) -> None:
    reached, go_on = old.home / "reached", old.home / "go-on"
    os.mkfifo(go_on)
    with old.start(COPY.replace(step, f"touch {reached}; cat {go_on}\n{step}")) as script:
        await_that(reached.exists, "the script does not get there")
        try:
            old.ship(2)
        finally:
            go_on.write_text("")
    assert script.returncode == 0
    new.recover(new.choose_last_copy())
    assert new.verify() == (["ok"], [])


def test_the_records_are_not_packed_while_an_event_is_written(old: Host) -> None:
    log = old.store / FINGERPRINT[:16] / "ledger.jsonl"
    waiting = re.compile(rf"-> FLOCK .* READ .*:{log.stat().st_ino} ")
    with LedgerFile(str(log)).locked():
        script = old.start(COPY)
        await_that(lambda: script.poll() is not None or waiting.search(Path("/proc/locks").read_text()), "it hangs")
        assert script.poll() is None
    script.communicate()
    assert script.returncode == 0


def test_a_store_that_is_not_mounted_deletes_nothing(old: Host) -> None:
    old.type(COPY)
    before = old.type(f"rclone ls locked:{BUCKET}/oor-store/")
    shutil.rmtree(old.store / FINGERPRINT[:16])
    with pytest.raises(subprocess.CalledProcessError):
        old.type(COPY)
    assert old.type(f"rclone ls locked:{BUCKET}/oor-store/") == before


@pytest.mark.parametrize(("moment", "mode"), [(0, 0o644), (4_000_000_000, 0o777)])
def test_a_store_needs_no_times_modes_or_empty_directories(old: Host, new: Host, moment: int, mode: int) -> None:
    old.ship(2)
    old.verify()
    assert any(path.is_dir() and not any(path.iterdir()) for path in old.store.rglob("*"))
    for name, content in old.files().items():
        path = new.store / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
        path.chmod(mode)
        os.utime(path, (moment, moment))
    assert new.verify() == (["ok"] * 2, [])
    assert not new.run("backup_prune", keep=1)["changed"]
    new.ship(3)
    assert new.verify() == (["ok"] * 3, [])
