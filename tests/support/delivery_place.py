# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A store with one source, for tests that ship deliveries with the real modules."""

from __future__ import annotations

import gzip
import os
import random
import time
from pathlib import Path
from typing import Any

import module_run
from bucket_mock import NAME, Bucket, Stored

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore

HOUR, DAY = 3600, 86400


def noise(seed: object, size: int = 70_000) -> bytes:
    return random.Random(str(seed)).randbytes(size)


def archive(seed: object, size: int = 70_000) -> bytes:
    return gzip.compress(noise(seed, size), 0, mtime=0)


class Place:
    """A store and its source: a bucket, or else a directory."""

    def __init__(self, top: Path, bucket: Bucket | None) -> None:
        self.store, self.drop, self.bucket = top / "store", top / "drop", bucket
        self.store.mkdir()
        self.now = int(time.time())

    def put(self, name: str, data: bytes, age: int = 2 * HOUR) -> None:
        if self.bucket:
            self.bucket.objects[f"drop/{name}"] = Stored(data, self.now - age, "STANDARD")
            return
        path = self.drop / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(data)
        os.utime(path, (self.now - age,) * 2)

    def delete(self, name: str) -> None:
        if self.bucket:
            del self.bucket.objects[f"drop/{name}"]
        else:
            (self.drop / name).unlink()

    def run(self, module: str, **options: Any) -> Any:
        return module_run.run(module, {"store": str(self.store), **options}).result

    def ship(self, **options: Any) -> Any:
        source: dict[str, Any] = {"path": f"{self.drop}/*"}
        if self.bucket:
            source = {"path": "/drop/*", "bucket": self.bucket.settings}
            options["bucket_credentials"] = {NAME: self.bucket.credentials}
        return self.run("backup_ship", cluster={"fingerprint": "ab" * 32}, sources=[source], quiet=0, **options)

    def open_store(self) -> ClusterStore:
        return ClusterStore.require(str(self.store))

    def stored(self) -> list[str]:
        """Return the names that the backups had at the source, in the order of their arrival."""
        return [Path(one["source"]["path"]).name for one in self.run("backup_info")["backups"]]

    def keep_one(self) -> list[str]:
        self.run("backup_verify", report_only=True)
        assert not self.run("backup_prune", keep=1, max_copies=1).get("failed")
        return self.stored()
