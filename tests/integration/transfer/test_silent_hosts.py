# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts that stop responding or end the session. Paramiko is the server, because sshd cannot be made to do this."""

from __future__ import annotations

import base64
import contextlib
import socket
import struct
import threading
from collections.abc import Callable, Iterator
from typing import Any

import paramiko
import pytest

from ansible_collections.kmsops.fortanix_dsm.tests.integration.transfer.helpers import PATIENCE, Site


class Host(paramiko.ServerInterface):
    """Responds normally, except to one kind of request, which it delays beyond every timeout."""

    def __init__(self, silent_at: str, over: threading.Event) -> None:
        self.silent_at, self.over = silent_at, over

    def _pass(self, here: str) -> None:
        if self.silent_at == here:
            self.over.wait(2 * PATIENCE)

    def check_auth_publickey(self, username: str, key: Any) -> int:
        self._pass("login")
        return paramiko.AUTH_SUCCESSFUL

    def get_allowed_auths(self, username: str) -> str:
        return "publickey"

    def check_channel_request(self, kind: str, number: int) -> int:
        self._pass("channel")
        return paramiko.OPEN_SUCCEEDED

    def check_channel_subsystem_request(self, channel: Any, name: str) -> bool:
        self._pass("subsystem")
        return super().check_channel_subsystem_request(channel, name)


class Expired(paramiko.SFTPServer):
    def start_subsystem(self, name: str, transport: paramiko.Transport, channel: paramiko.Channel) -> None:
        channel.sendall_stderr(b"Your password has expired.\n")
        channel.close()


@pytest.fixture
def silent(site: Site) -> Iterator[Callable[[str], dict[str, Any]]]:
    """Start a host with one of these defects. Returns a login for it."""
    listeners: list[socket.socket] = []
    over = threading.Event()
    key = paramiko.PKey.from_path(str(site.sshd.host_key))

    def serve(listener: socket.socket, where: str) -> None:
        with contextlib.suppress(OSError):
            while True:
                client, _address = listener.accept()
                transport = paramiko.Transport(client)
                transport.add_server_key(key)
                transport.set_subsystem_handler("sftp", Expired if where == "password" else paramiko.SFTPServer)
                transport.start_server(event=threading.Event(), server=Host(where, over))

    def make(where: str) -> dict[str, Any]:
        listener = socket.create_server(("127.0.0.1", 0))
        listeners.append(listener)
        threading.Thread(target=serve, args=(listener, where), daemon=True).start()
        port = listener.getsockname()[1]
        pinned = site.store.parent / f"pinned-{where}"
        pinned.write_text(site.sshd.pinned(port))
        return site.sshd.login(path=f"{site.source}/*", port=port, known_hosts=str(pinned))

    yield make
    over.set()
    for listener in listeners:
        listener.close()


@pytest.mark.parametrize("where", ["login", "channel", "subsystem"])
def test_f11_a_host_that_falls_silent_is_given_up_and_may_be_tried_again(
    site: Site, silent: Callable[[str], dict[str, Any]], where: str
) -> None:
    """A timeout is a transient error, after which the transferred data is kept."""
    site.deliver()
    result = site.ship(sources=[silent(where)], connect_timeout=1, stall_timeout=1)
    assert result.failed and result.codes == ["STALLED"] and result.remedy, result.output


def test_an_expired_password_is_no_missing_subsystem(site: Site, silent: Callable[[str], dict[str, Any]]) -> None:
    result = site.ship(sources=[silent("password")])
    assert result.codes == ["SESSION_ENDED"] and "password has expired" in result.msg


# -- the agent -----------------------------------------------------------------------------------------------------


@pytest.fixture
def agent(site: Site) -> Iterator[Callable[[str], str]]:
    """Start an SSH agent with one defect. Returns the path of its socket."""
    listeners: list[socket.socket] = []
    kind, blob = (site.sshd.directory / "client.pub").read_text().split()[:2]
    key = base64.b64decode(blob)
    offer = struct.pack(">BI", 12, 1) + b"".join(struct.pack(">I", len(part)) + part for part in (key, kind.encode()))

    def answer(defect: str, asked: int) -> bytes | None:
        if asked == 11 and defect.startswith("sign"):
            return offer
        return {"nonsense": b"\x0c\0\0\0\1\0\0\0\1\xff\0\0\0\1\xff", "sign: refused": b"\x05"}.get(defect)

    def talk(client: socket.socket, defect: str) -> None:
        with contextlib.suppress(OSError):
            while defect != "hangs up" and (asked := client.recv(1 << 16)):
                said = answer(defect, asked[4])
                if said is not None:
                    client.sendall(struct.pack(">I", len(said)) + said)
                elif defect == "sign: hangs up":
                    break
        client.close()

    def serve(listener: socket.socket, defect: str) -> None:
        with contextlib.suppress(OSError):
            while True:
                client, _address = listener.accept()
                threading.Thread(target=talk, args=(client, defect), daemon=True).start()

    def make(defect: str) -> str:
        listeners.append(socket.socket(socket.AF_UNIX))
        path = str(site.store.parent / "agent")
        listeners[-1].bind(path)
        listeners[-1].listen()
        threading.Thread(target=serve, args=(listeners[-1], defect), daemon=True).start()
        return path

    yield make
    for listener in listeners:
        listener.close()


@pytest.mark.parametrize(
    "defect", ["hangs up", "silent", "nonsense", "sign: hangs up", "sign: silent", "sign: refused"]
)
def test_an_agent_that_does_not_do_its_work_is_told_and_stops_no_other_source(
    site: Site, agent: Callable[[str], str], defect: str
) -> None:
    site.deliver()
    login = {**site.sshd.login(path=f"{site.source}/*"), "key_file": None}
    path = agent(defect)
    result = site.ship(
        sources=[login, {"path": f"{site.source}/*"}],
        connect_timeout=2,
        request={"environ": {"SSH_AUTH_SOCK": path}},
    )
    assert result.failed and result.codes == ["AUTH_REFUSED"] and result.remedy, result.output
    (reason,) = result.reasons
    assert path in reason["message"] and "ssh-add" in reason["remedy"], reason
    assert len(site.published()) == 1
