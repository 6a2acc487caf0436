# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of a cluster from ``health_info``, with real HTTPS servers and simulated Kubernetes output."""

from __future__ import annotations

import itertools
import json
import socket
import ssl
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest
import recordings
from dsm_api import HOST, make_certificates
from fake_node import nodes_json, nodetool_status, pods_json
from module_run import FakeRunner, run

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api.client import ApiClient, ApiError
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._status.cluster_status import build_cluster_status

NODES = {f"n{number}": f"192.0.2.{number}" for number in range(1, 10)}
FAILED = (1, "", "Error from server: etcdserver: request timed out")


class Nodes:
    """Nodes on loopback. ``statuses``: HTTP status of the health check for each consistency level."""

    def __init__(self, directory: Path) -> None:
        make_certificates(directory)
        self.ca_path = str(directory / "ca.crt")
        self.statuses = {"": 204, "quorum": 503, "all": 503}
        self.headers: dict[str, str] = {}
        #: Number of back ends that respond in turn, of which the last one is broken. 0: one that works.
        self.rotation = 0
        self.turn = itertools.count(1)
        self._context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self._context.load_cert_chain(directory / "api.crt", directory / "api.key")
        self._servers: list[ThreadingHTTPServer] = []
        self._mute: list[socket.socket] = []

    def mute(self) -> int:
        """Start a node that accepts connections but never responds, and return its port."""
        self._mute.append(socket.create_server(("127.0.0.1", 0), backlog=64))
        return int(self._mute[-1].getsockname()[1])

    def serving(self) -> int:
        """Start a node that responds, and return its port."""
        nodes, context = self, self._context

        class Handler(BaseHTTPRequestHandler):
            def setup(self) -> None:
                self.request = context.wrap_socket(self.request, server_side=True)
                super().setup()

            def do_GET(self) -> None:
                self._respond(nodes.statuses[self.path.partition("consistency=")[2]])

            def do_POST(self) -> None:
                self._respond(200, b'{"access_token": "t"}')

            def _respond(self, status: int, body: bytes = b"") -> None:
                if nodes.rotation and next(nodes.turn) % nodes.rotation == 0:
                    status = 502
                self.send_response(status)
                for name, value in {**nodes.headers, "Content-Length": str(len(body))}.items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_unused: Any) -> None:
                """Do not print requests."""

        class Server(ThreadingHTTPServer):
            request_queue_size = 128  # each node gets several requests at once

        server = Server(("127.0.0.1", 0), Handler)
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        self._servers.append(server)
        return int(server.server_address[1])

    def close(self) -> None:
        for server in self._servers:
            server.shutdown()
            server.server_close()
        for one in self._mute:
            one.close()


@pytest.fixture
def nodes(tmp_path: Path) -> Iterator[Nodes]:
    found = Nodes(tmp_path)
    yield found
    found.close()


def ask(nodes: Nodes, ports: dict[str, int], runner: FakeRunner | None = None, **options: Any) -> dict[str, Any]:
    endpoints = [{"name": name, "address": "127.0.0.1", "host": HOST, "port": port} for name, port in ports.items()]
    return run(
        "health_info", {"endpoints": endpoints, "ca_path": nodes.ca_path, "timeout": 30, **options}, runner=runner
    ).result


def decide(**results: dict[str, Any]) -> dict[str, Any]:
    hostvars = {name: {"dsm_address": address, "dsm_datacenter": "paris"} for name, address in NODES.items()}
    found: dict[str, Any] = build_cluster_status(hostvars, hostvars, results)
    return found


def test_five_of_nine_nodes_take_connections_and_stay_mute(nodes: Nodes) -> None:
    ports = {name: nodes.mute() if number < 5 else nodes.serving() for number, name in enumerate(NODES)}
    here = ask(nodes, ports, api_key="YXBwOnNlY3JldA==", timeout=5)
    first = decide(localhost=here)
    assert (first["state"], first["ask_again"]) == ("read_only", list(NODES)[:5])
    assert "connected, but no response to the controller" in first["nodes"][0]["why"]

    there = ask(nodes, {name: ports[name] for name in first["ask_again"]}, timeout=1)
    works = [node["works"] for node in decide(localhost=here, store=there)["nodes"]]
    assert works == ["down"] * 5 + ["read_only"] * 4


@pytest.mark.parametrize("headers", [{"Age": "3"}, {"Via": "1.1 proxy"}, {"X-Cache": "HIT"}])
def test_an_answer_that_something_between_gave_is_never_full(nodes: Nodes, headers: dict[str, str]) -> None:
    nodes.statuses = dict.fromkeys(nodes.statuses, 204)
    ports = dict.fromkeys(NODES, nodes.serving())
    assert decide(localhost=ask(nodes, ports))["state"] == "full"
    nodes.headers = headers
    found = decide(localhost=ask(nodes, ports))
    assert (found["state"], found["writable"]) == ("unknown", False)


@pytest.mark.parametrize("rotation", [2, 3, 4, 5])
def test_one_of_the_nodes_behind_an_address_does_not_work(nodes: Nodes, rotation: int) -> None:
    """The cluster's load balancer forwards each connection to another node."""
    nodes.statuses = dict.fromkeys(nodes.statuses, 204)
    nodes.rotation = rotation
    for _again in range(rotation):
        (endpoint,) = ask(nodes, {"n1": nodes.serving()})["endpoints"]
        assert endpoint["state"] == "degraded", endpoint


def test_a_node_whose_own_back_end_is_down_does_not_count_although_its_address_responds(nodes: Nodes) -> None:
    nodes.statuses = dict.fromkeys(nodes.statuses, 204)
    pods = json.loads(pods_json(NODES))
    broken = next(pod for pod in pods["items"] if pod["metadata"]["name"] == "sdkms-n3")
    broken["status"]["conditions"][0]["status"] = "False"
    runner = FakeRunner(
        {
            ("kubectl", "get", "--raw", "/api/v1/nodes?resourceVersion=0"): nodes_json(NODES, "paris"),
            ("kubectl", "get", "--raw", "/api/v1/pods?resourceVersion=0"): json.dumps(pods),
            ("kubectl",): nodetool_status(NODES, "paris"),
        }
    )
    here = ask(nodes, dict.fromkeys(NODES, nodes.serving()), runner, kubeconfig="/etc/kubernetes/admin.conf")
    found = decide(localhost=here)
    assert (found["state"], [node["name"] for node in found["nodes"] if node["works"] != "full"]) == (
        "degraded",
        ["n3"],
    )
    assert "pod is not ready" in found["nodes"][2]["why"]
    assert found["cause"].startswith("n3 is up, but DSM is not working")


def test_the_ring_may_have_the_addresses_of_pods(nodes: Nodes) -> None:
    three = dict(list(NODES.items())[:3])
    pods = json.loads(pods_json(three))
    for pod, address in zip(pods["items"][::2], ("172.17.0.4", "172.17.0.5", "172.17.0.6"), strict=False):
        pod["status"]["podIP"] = address
    text = recordings.text("nodetool", recordings.names("nodetool", "pod_addresses")[0])
    runner = FakeRunner(
        {
            ("kubectl", "get", "--raw", "/api/v1/nodes?resourceVersion=0"): nodes_json(three, "paris"),
            ("kubectl", "get", "--raw", "/api/v1/pods?resourceVersion=0"): json.dumps(pods),
            ("kubectl",): text.replace("UN  172.17.0.6", "DN  172.17.0.6"),
            ("own-nodetool", "status"): text.replace("UN  172.17.0.6", "DN  172.17.0.6"),
        }
    )
    for more in ({}, {"nodetool_argv": ["own-nodetool"]}):
        seen = ask(nodes, {}, runner, kubeconfig="/etc/kubernetes/admin.conf", **more)["cluster_seen"]
        assert {one["address"]: one["code"] for one in seen["ring"]} == dict(
            zip(three.values(), ("UN", "UN", "DN"), strict=False)
        )


def test_only_the_own_nodetool_responds_while_kubernetes_has_no_quorum(nodes: Nodes, tmp_path: Path) -> None:
    ring = nodetool_status(NODES).replace("UN  192.0.2.1 ", "DN  192.0.2.1 ")
    runner = FakeRunner({("kubectl",): FAILED, ("own-nodetool", "status"): ring})
    given = {"runner": runner, "kubeconfig": str(tmp_path / "admin.conf")}
    seen = ask(nodes, {}, **given)["cluster_seen"]
    assert (seen["nodes"], seen["ring"]) == (None, None) and "etcdserver: request timed out" in seen["problems"][0]

    by_itself = ask(nodes, {}, **given, nodetool_argv=["own-nodetool"])["cluster_seen"]
    assert [one["code"] for one in by_itself["ring"]] == ["DN"] + ["UN"] * 8 and by_itself["nodes"] is None


def test_certificates_that_are_not_trusted_are_told_once_with_the_remedy(nodes: Nodes) -> None:
    ports = dict.fromkeys(NODES, nodes.serving())
    nodes.ca_path = ""
    found = decide(localhost=ask(nodes, ports, ca_path=None))
    assert found["state"] == "unknown" and "not trusted" in found["cause"] and "ca_path" in found["next"]
    assert "paris        unknown  n1, n2, n3, n4, n5, n6, n7, n8, n9: its" in found["report"]
    assert len(found["report"]) < 20


@pytest.mark.parametrize(
    ("kind", "status", "reading", "works"),
    [
        ("timeout", None, "late", "unknown"),
        ("status", 503, "failed", "down"),
        ("status", 401, "refused", "unknown"),
    ],
)
def test_a_login_that_is_only_late_is_no_proof_that_a_node_is_down(
    nodes: Nodes, monkeypatch: pytest.MonkeyPatch, kind: str, status: int | None, reading: str, works: str
) -> None:
    def log_in(*_unused: Any, **_more: Any) -> None:
        raise ApiError("no login", kind, status)

    monkeypatch.setattr(ApiClient, "log_in", log_in)
    here = ask(nodes, dict.fromkeys(NODES, nodes.serving()), api_key="YXBwOnNlY3JldA==")
    assert {one["reading"] for one in here["endpoints"]} == {reading}
    assert {one["works"] for one in decide(localhost=here)["nodes"]} == {works}
