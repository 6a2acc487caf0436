# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parsing of the lists and errors that kubectl prints."""

from __future__ import annotations

import json

import pytest
import recordings

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Unreadable
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.parsers import kubectl


@pytest.mark.parametrize("name", recordings.names("kubectl", "nodes"))
def test_recorded_nodes(name):
    nodes = {node.name: node for node in kubectl.parse_nodes(recordings.text("kubectl", name))}
    assert {"dc1-n1", "dc2-n1", "dc3-n1"} <= set(nodes)
    assert nodes["dc2-n1"].addresses == ("10.66.2.11",)
    assert nodes["dc2-n1"].datacenter == "dc2"
    assert nodes["dc2-n1"].ready is True
    assert nodes["dc3-n1"].ready is (None if "unknown" in name else True)
    assert nodes["dc1-n1"].created.endswith("Z")


@pytest.mark.parametrize("name", recordings.names("kubectl", "pods"))
def test_recorded_pods(name):
    pods = kubectl.parse_pods(recordings.text("kubectl", name))
    apps = {(pod.app, pod.node) for pod in pods if pod.ready}
    assert {("cassandra", "dc1-n1"), ("sdkms", "dc1-n1")} <= apps


RUNNING_JOBS = [
    {"kind": "CronJob", "metadata": {"name": "nightly"}, "status": {"active": [{"kind": "Job", "name": "nightly-1"}]}},
    {"kind": "CronJob", "metadata": {"name": "idle"}, "status": {"lastScheduleTime": "2026-11-22T00:10:00Z"}},
    {"kind": "CronJob", "metadata": {"name": "never"}},
    {"kind": "Job", "metadata": {"name": "nightly-1"}, "status": {"active": 1}},
    {"kind": "Job", "metadata": {"name": "nightly-0"}, "status": {"succeeded": 1}},
]


def test_running_jobs():
    assert kubectl.parse_running_jobs(json.dumps({"kind": "List", "items": RUNNING_JOBS})) == ["nightly", "nightly-1"]
    assert kubectl.parse_running_jobs(json.dumps({"kind": "List", "items": []})) == []


@pytest.mark.parametrize(
    "text",
    [
        "",
        "{}",
        '{"kind": "List"}',
        '{"kind": "PodList", "items": []}',
        '{"kind": "List", "items": [{"kind": "Pod", "metadata": {"name": "x"}}]}',
        '{"kind": "List", "items": [{"kind": "Job", "metadata": {}}]}',
        '{"kind": "List", "items": [1]}',
    ],
)
def test_running_jobs_that_cannot_be_read_are_not_none(text):
    with pytest.raises(Unreadable):
        kubectl.parse_running_jobs(text)


def together(*names):
    """Merge recordings into one list, as ``kubectl get`` prints it for several kinds."""
    found = [json.loads(recordings.text("kubectl", recordings.names("kubectl", name)[0])) for name in names]
    return json.dumps({"kind": "List", "items": [item for one in found for item in one.get("items", [one])]})


def test_recorded_nodes_pods_and_namespaces_in_one_list():
    nodes, pods, uid = kubectl.parse_cluster_objects(together("nodes", "pods", "namespace"))
    assert {"dc1-n1", "dc2-n1", "dc3-n1"} <= {node.name for node in nodes} <= {pod.node for pod in pods}
    assert len(uid) == 36


@pytest.mark.parametrize("kinds", [("nodes", "pods"), ("pods", "namespace")])
def test_a_list_without_nodes_or_namespaces_is_not_a_cluster(kinds):
    with pytest.raises(Unreadable):
        kubectl.parse_cluster_objects(together(*kinds))


@pytest.mark.parametrize(
    ("name", "kind"),
    [
        ("refused", kubectl.REFUSED),
        ("unauthorized", kubectl.UNAUTHORIZED),
        ("not_verified", kubectl.NOT_VERIFIED),
        ("timeout", kubectl.NO_ANSWER),
        ("not_found", kubectl.NOT_FOUND),
        ("no_quorum_json", kubectl.NO_QUORUM),
        ("no_quorum_text", kubectl.NO_QUORUM),
        ("asks_for_a_name", kubectl.OTHER),
        ("unauthorized_since_1_24", kubectl.UNAUTHORIZED),
        ("unauthorized_with_log", kubectl.UNAUTHORIZED),
        ("unavailable", kubectl.UNAVAILABLE),
        ("overloaded", kubectl.OVERLOADED),
    ],
)
def test_recorded_failures(name, kind):
    failure = recordings.failures("kubectl")[name]
    assert failure["rc"] == 1
    assert kubectl.classify_kubectl_failure(failure["stderr"]) == kind


@pytest.mark.parametrize(
    ("error", "kind"),
    [
        ('Error from server (NotFound): nodes "nobody" not found', kubectl.NOT_FOUND),
        ("error: You must be logged in to the server (Unauthorized)", kubectl.UNAUTHORIZED),
        ("Error from server: etcdserver: request timed out", kubectl.NO_QUORUM),
        ("Error from server: etcdserver: leader changed", kubectl.OVERLOADED),
        ("Error from server: etcdserver: mvcc: database space exceeded", kubectl.FULL),
        ("error: something new", kubectl.OTHER),
    ],
)
def test_the_log_of_another_api_is_not_the_error(error, kind):
    """While metrics-server is down, kubectl logs that before every response."""
    log = (
        "E0504 17:44:42.748706 2168494 memcache.go:287] couldn't get resource list for custom.metrics.k8s.io/v1beta1: "
        "the server is currently unable to handle the request\n"
    )
    assert kubectl.classify_kubectl_failure(f"{log}{log}{error}\n") == kind
    assert kubectl.classify_kubectl_failure(log) == kubectl.UNAVAILABLE


def test_forbidden_is_not_a_sign_of_being_out():
    """An API server that was restarted without etcd quorum answers 403 to every client."""
    stderr = 'Error from server (Forbidden): nodes is forbidden: User "kubernetes-admin" cannot list resource "nodes"'
    assert kubectl.classify_kubectl_failure(stderr) == kubectl.OTHER


def test_an_expired_certificate_is_not_a_sign_of_being_out():
    stderr = "Unable to connect to the server: x509: certificate has expired or is not yet valid"
    assert kubectl.classify_kubectl_failure(stderr) == kubectl.NOT_VERIFIED


def test_the_empty_list_of_a_control_plane_without_quorum_is_no_list():
    failure = recordings.failures("kubectl")["no_quorum_json"]
    assert json.loads(failure["stdout"])["items"] == []
    for parse in (kubectl.parse_nodes, kubectl.parse_pods):
        with pytest.raises(Unreadable) as caught:
            parse(failure["stdout"], failure["rc"])
        assert "exit code 1" in str(caught.value)


def test_a_cluster_without_nodes_does_not_exist():
    with pytest.raises(Unreadable):
        kubectl.parse_nodes('{"kind": "List", "items": []}')
    assert kubectl.parse_pods('{"kind": "PodList", "items": []}') == []


def node(**changes):
    value = {
        "kind": "Node",
        "metadata": {"name": "n1", "creationTimestamp": "2026-11-22T01:00:00Z"},
        "status": {"addresses": [{"type": "InternalIP", "address": "10.0.0.1"}, {"type": "Hostname", "address": "n1"}]},
    }
    value.update(changes)
    return value


def listed(*items, kind="List"):
    return json.dumps({"kind": kind, "items": list(items)})


def test_a_node_that_has_not_reported_is_neither_ready_nor_unready():
    (found,) = kubectl.parse_nodes(listed(node()))
    assert (found.ready, found.addresses, found.datacenter) == (None, ("10.0.0.1",), None)


@pytest.mark.parametrize(
    ("status", "ready"), [("True", True), ("False", False), ("Unknown", None), ("vielleicht", None)]
)
def test_readiness(status, ready):
    conditions = [{"type": "MemoryPressure", "status": "False"}, {"type": "Ready", "status": status}]
    (found,) = kubectl.parse_nodes(listed(node(status={"addresses": [], "conditions": conditions})))
    assert found.ready is ready


def test_a_pod_that_is_being_deleted_is_not_ready():
    pod = {
        "metadata": {"name": "cassandra-0", "namespace": "default", "deletionTimestamp": "2026-11-22T01:00:00Z"},
        "status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]},
    }
    (found,) = kubectl.parse_pods(listed(pod))
    assert found.ready is False


@pytest.mark.parametrize(
    "text",
    [
        "",
        "No resources found\n",
        "null",
        "[]",
        '"x"',
        listed(node())[:-2],
        listed(node(), kind="Status"),
        '{"kind": "List"}',
        '{"kind": "List", "items": {}}',
        listed("n1"),
        listed({"kind": "Pod", "metadata": {"name": "p"}, "status": {"phase": "Running"}}),
        listed(node(metadata={"creationTimestamp": "x"})),
        listed(node(metadata={"name": "n1"})),
        listed(node(status={"addresses": "10.0.0.1"})),
        listed(node(status={"conditions": "Ready"})),
    ],
)
def test_broken_nodes_are_unreadable(text):
    with pytest.raises(Unreadable):
        kubectl.parse_nodes(text)


@pytest.mark.parametrize("cut", range(1, 400, 7))
def test_a_list_that_is_cut_off_is_unreadable(cut):
    text = listed(node(), node()).strip()
    with pytest.raises(Unreadable):
        kubectl.parse_nodes(text[: -min(cut, len(text) - 1)])


@pytest.mark.parametrize("metadata", [{}, [], {"name": "kube-system"}, {"name": "default", "uid": "u-1"}])
def test_a_cluster_without_the_uid_of_kube_system_is_unreadable(metadata):
    items = [node(), {"kind": "Namespace", "metadata": metadata}]
    with pytest.raises(Unreadable, match="kube-system"):
        kubectl.parse_cluster_objects(json.dumps({"kind": "List", "items": items}))
