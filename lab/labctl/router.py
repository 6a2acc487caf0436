# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The API of the lab's router, with which an account without sudo leads the service address to a DSM host.

It listens in the router's network namespace, so only the lab reaches it.
"""

from __future__ import annotations

import subprocess
import sys
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler
from socketserver import TCPServer

from labctl import namespaces, network, paths, state, topology
from labctl.process import await_condition
from labctl.topology import CONTROLLER_NAMESPACE, WAN_NAMESPACE

#: The gateway of the controller's site
ADDRESS, PORT = "10.66.9.1", 8080


def build_request(host: str) -> list[str]:
    """Return the command that leads the service address to a host."""
    return ["curl", "--fail", "--silent", "--show-error", "--request", "PUT", f"http://{ADDRESS}:{PORT}/{host}"]


def start() -> None:
    """Start the API, unless it runs. It ends with the lab."""
    if _is_listening():
        return
    argv = namespaces.command(WAN_NAMESPACE, sys.executable, "-m", "labctl.router")
    with open(paths.STATE / "router.log", "ab") as log:
        subprocess.Popen(argv, cwd=paths.LAB, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)
    await_condition("the API of the router", _is_listening, timeout=30)


def stop() -> None:
    namespaces.end_processes(WAN_NAMESPACE)


def _is_listening() -> bool:
    return namespaces.answers(CONTROLLER_NAMESPACE, ADDRESS, PORT)


class _Handler(BaseHTTPRequestHandler):
    def do_PUT(self) -> None:
        site = topology.load(paths.LAB / "topology", state.running().profile)
        targets = {f"/{host.name}": host for host in site.dsm_hosts}
        if self.path not in targets:
            self.send_error(HTTPStatus.NOT_FOUND)
            return
        network.lead_service_to(site, targets[self.path])
        self.send_response(HTTPStatus.NO_CONTENT)
        self.end_headers()


if __name__ == "__main__":
    # HTTPServer would ask a name server for its own name.
    TCPServer((ADDRESS, PORT), _Handler).serve_forever()
