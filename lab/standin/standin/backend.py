# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What stands behind the API of a member: the database, the master key and the vault."""

from __future__ import annotations

import contextlib
import logging
import queue
import re
import threading
import time
from collections.abc import Callable
from typing import Any

from standin import sealing
from standin.administration import Administration
from standin.db import StoreUnavailable
from standin.key_life import KeyLife
from standin.vault import Caller

API_VERSION = "v1"
BANNER = "DSM-stand-in"
_RETRY_CONNECT_S = 0.5
_RETRY_SEALED_S = 3.0
_CHECK = ("meta", "cmk", "check")
_PLAIN_HEALTH = {None: "local_quorum", "quorum": "quorum", "all": "all"}

log = logging.getLogger("standin.api")


class NotServing(Exception):
    """The master key is not open on this node."""


def begin_generation(store: Any, cipher: sealing.RowCipher) -> None:
    """Write the check row with the new master key, which completes a rotation."""
    store.put(*_CHECK, cipher.close_row(*_CHECK, b"open"))


def open_master_key(store: Any, platform_secret: bytes, version: str) -> sealing.RowCipher | None:
    """Try all sealed copies in the database. Return the cipher that also opens the rows, or None.

    The first member that opens a new database writes the check row. A copy of an older key generation may open, but its
    cipher cannot open the check row, so it does not count.
    """
    for copy in store.sealed_copies():
        opened = sealing.unseal(copy.blob, platform_secret, version)
        if opened is None:
            continue
        cipher = sealing.RowCipher(*opened)
        if store.get(*_CHECK) is None:
            store.put_new(*_CHECK, cipher.close_row(*_CHECK, b"open"))
        with contextlib.suppress(sealing.CannotOpen):
            cipher.open_row(*_CHECK, store.get(*_CHECK) or b"")
            return cipher
    return None


class Vault(Administration, KeyLife):
    """All operations of the API, without HTTP."""


class Backend:
    """The state of the process: the connection to the database, and the vault once the master key is open."""

    def __init__(self, version: str, faults: Callable[[str], dict[str, Any] | None]) -> None:
        self.version = version
        self.faults = faults
        self.state = "starting"
        self._store: Any = None
        self._vault: Vault | None = None
        self._audit: queue.Queue[tuple[Caller | None, str]] = queue.Queue(maxsize=10_000)
        self._health_cache: dict[str | None, tuple[int, str]] = {}

    def open_forever(self, connect: Callable[[], Any], platform_secret: bytes) -> None:
        """Connect to the database and open the master key, with retries until it works. Runs in its own thread."""
        while True:
            try:
                if self._store is None:
                    self._store = connect()
                cipher = open_master_key(self._store, platform_secret, self.version)
            except StoreUnavailable as error:
                if self.state != "starting":
                    log.warning("the database does not answer: %s", error)
                self.state = "starting"
                time.sleep(_RETRY_CONNECT_S)
                continue
            if cipher is not None:
                self.serve(self._store, cipher)
                return
            if self.state != "sealed":
                log.warning("SEALED: no copy of the cluster master key in the database opens on this node")
            self.state = "sealed"
            time.sleep(_RETRY_SEALED_S)

    def serve(self, store: Any, cipher: sealing.RowCipher) -> None:
        """Begin to serve requests."""
        self._store, self._vault = store, Vault(store, cipher)
        self.state = "serving"
        threading.Thread(target=self._write_audit, name="audit", daemon=True).start()
        log.warning("serving: the cluster master key is open")

    def vault(self) -> Vault:
        """Return the vault. Raises NotServing if the master key is not open."""
        if self._vault is None:
            raise NotServing(f"{BANNER}: {self.state}: the cluster master key is not open on this node")
        return self._vault

    def knob(self, name: str, what: str) -> dict[str, Any] | None:
        """Return the parameters of a knob that is set for this request. Its ``for`` is searched in ``METHOD /path``."""
        found = self.faults(name)
        if found is None or not re.search(str(found.get("for", "")), what):
            return None
        return found if not found.get("read-only") or self.health("quorum")[0] != 204 else None

    def writing(self, what: str) -> contextlib.AbstractContextManager[None]:
        """Return the context to run a request in. With knob ``write-anyway``, it can write without quorum."""
        if self._store is None or self.knob("write-anyway", what) is None:
            return contextlib.nullcontext()
        context: contextlib.AbstractContextManager[None] = self._store.writing_here()
        return context

    def remember(self, caller: Caller | None, action: str) -> None:
        """Queue an audit record, so that crypto operations work even if the database accepts no writes."""
        with contextlib.suppress(queue.Full):
            self._audit.put_nowait((caller, action))

    def _write_audit(self) -> None:
        while True:
            caller, action = self._audit.get()
            with contextlib.suppress(StoreUnavailable):
                self.vault().audit(caller, action)

    def health(self, consistency: str | None) -> tuple[int, str]:
        """Return status and text of a health check, which queries the database each time."""
        if consistency not in _PLAIN_HEALTH:
            return 400, f"unknown consistency {consistency}"
        fault = self.faults("api-health") or {}
        answer = str(fault.get("answer", ""))
        if answer == "cached" and consistency in self._health_cache:
            return self._health_cache[consistency]
        if answer == "flapping":
            answer = "500" if int(time.monotonic()) % 2 else "204"
        if answer.isdigit():
            return int(answer), "" if answer == "204" else f"{BANNER}: fault"
        result = self._probe(_PLAIN_HEALTH[consistency])
        self._health_cache[consistency] = result
        return result

    def _probe(self, level: str) -> tuple[int, str]:
        if self._vault is None:
            return 500, f"{BANNER}: {self.state}"
        try:
            self._store.probe(level)
        except StoreUnavailable as error:
            return 500, f"{BANNER}: {error}"
        return 204, ""

    def version_view(self) -> dict[str, Any]:
        """Return the VersionResponse."""
        return {"version": self.version, "api_version": API_VERSION, "server_mode": "Sgx"}
