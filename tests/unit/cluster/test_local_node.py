# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Cluster state, certificates and markers on the disk of a node, and connections from it."""

from __future__ import annotations

import base64
import datetime
import json
import socket
import stat

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Unreadable
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster import local_node
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.parsers import ca_fingerprint


@pytest.fixture(scope="module")
def pem():
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "kubernetes")])
    start = datetime.datetime(2026, 1, 1, tzinfo=datetime.UTC)
    builder = x509.CertificateBuilder().subject_name(name).issuer_name(name).public_key(key.public_key())
    builder = builder.serial_number(1).not_valid_before(start).not_valid_after(start + datetime.timedelta(days=1))
    return builder.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM).decode()


def test_empty_directories_are_no_state(tmp_path):
    (tmp_path / "a" / "b" / "c").mkdir(parents=True)
    (tmp_path / "file").write_text("")
    (tmp_path / "link").symlink_to("/nonexistent")
    paths = [str(tmp_path / name) for name in ("a", "file", "link", "missing")]
    assert local_node.select_paths_with_files(paths) == [str(tmp_path / "file"), str(tmp_path / "link")]
    (tmp_path / "a" / "b" / "c" / "deep").write_text("x")
    assert str(tmp_path / "a") in local_node.select_paths_with_files(paths)


def test_a_directory_behind_a_link_is_looked_into(tmp_path):
    (tmp_path / "data").mkdir()
    (tmp_path / "cassandra").symlink_to(tmp_path / "data")
    assert local_node.select_paths_with_files([str(tmp_path / "cassandra")]) == []
    (tmp_path / "data" / "x").write_text("x")
    assert local_node.select_paths_with_files([str(tmp_path / "cassandra")]) == [str(tmp_path / "cassandra")]


def test_what_may_not_be_looked_at_never_passes_for_clean(monkeypatch, tmp_path):
    (tmp_path / "etcd").mkdir()

    def denied(path, onerror):
        onerror(PermissionError(13, "denied", path))
        return iter(())

    monkeypatch.setattr(local_node.os, "walk", denied)
    with pytest.raises(PermissionError):
        local_node.select_paths_with_files([str(tmp_path / "etcd")])


@pytest.mark.parametrize("quote", ["", '"'])
def test_the_fingerprint_is_that_of_the_kubeconfig_s_authority(tmp_path, pem, quote):
    data = base64.b64encode(pem.encode()).decode()
    (tmp_path / "conf").write_text(f"    {quote}certificate-authority-data{quote}: {quote}{data}{quote}\n")
    assert local_node.read_cluster_fingerprint(
        str(tmp_path / "conf"), "/nonexistent"
    ) == ca_fingerprint.compute_ca_fingerprint(pem)


def test_the_authority_may_be_a_file_or_the_usual_one(tmp_path, pem):
    (tmp_path / "ca.crt").write_text(pem)
    (tmp_path / "conf").write_text(f"    certificate-authority: {tmp_path}/ca.crt\n")
    assert local_node.read_cluster_fingerprint(
        str(tmp_path / "conf"), "/nonexistent"
    ) == ca_fingerprint.compute_ca_fingerprint(pem)
    assert local_node.read_cluster_fingerprint(
        "/nonexistent", str(tmp_path / "ca.crt")
    ) == ca_fingerprint.compute_ca_fingerprint(pem)
    assert local_node.read_cluster_fingerprint("/nonexistent", "/nonexistent") is None


def test_the_fingerprint_is_that_of_the_cluster_that_kubectl_takes(tmp_path, pem):
    """A relative path of the CA file starts at the directory of the kubeconfig, as for kubectl."""
    (tmp_path / "prod.pem").write_text(pem)
    clusters = [("lab", {"certificate-authority-data": "AAAA"}), ("prod", {"certificate-authority": "prod.pem"})]
    config = {
        "clusters": [{"name": name, "cluster": cluster} for name, cluster in clusters],
        "contexts": [{"name": name, "context": {"cluster": name}} for name, _cluster in clusters],
        "current-context": "prod",
    }
    (tmp_path / "conf").write_text(json.dumps(config))
    assert local_node.read_cluster_fingerprint(
        str(tmp_path / "conf"), "/nonexistent"
    ) == ca_fingerprint.compute_ca_fingerprint(pem)


def test_until_when_kubectl_can_log_in(tmp_path, pem):
    conf, data = tmp_path / "conf", base64.b64encode(pem.encode()).decode()
    conf.write_text(f"users:\n- name: admin\n  user:\n    client-certificate-data: {data}\n")
    assert local_node.read_kubeconfig_expiry(str(conf)) == datetime.datetime(2026, 1, 2, tzinfo=datetime.UTC)
    for strange in ("AAAA", "=", base64.b64encode(b"no certificate").decode()):
        conf.write_text(f"client-certificate-data: {strange}\n")
        assert local_node.read_kubeconfig_expiry(str(conf)) is None
    assert local_node.read_kubeconfig_expiry("/nonexistent") is None


@pytest.mark.parametrize("data", ["AAAA=A", base64.b64encode(b"not a certificate").decode()])
def test_an_authority_that_cannot_be_decoded_is_an_error_and_not_none(tmp_path, data):
    (tmp_path / "conf").write_text(f"certificate-authority-data: {data}\n")
    with pytest.raises(Unreadable):
        local_node.read_cluster_fingerprint(str(tmp_path / "conf"), "/nonexistent")


def test_a_marker_survives_and_is_private(tmp_path, monkeypatch):
    monkeypatch.setattr(local_node, "OPENED_MARKER", str(tmp_path / "opened.json"))
    path = tmp_path / "kmsops" / "trial.json"
    local_node.write_creation_marker({"run_id": "r1", "host": "dr1"}, str(path))
    assert local_node.read_creation_marker(str(path)) == {"run_id": "r1", "host": "dr1", "schema": 1, "opened": False}
    assert stat.S_IMODE(path.stat().st_mode) == 0o600
    assert stat.S_IMODE(path.parent.stat().st_mode) == 0o700
    assert [found.name for found in path.parent.iterdir()] == ["trial.json"]
    (tmp_path / "opened.json").touch()
    assert local_node.read_creation_marker(str(path))["opened"] is True
    monkeypatch.setattr(local_node, "CREATION_MARKER", str(path))
    monkeypatch.setattr(local_node, "RESTORE_NOTE", str(tmp_path / "restore-note.json"))
    local_node.remove_markers()
    local_node.remove_markers()
    assert local_node.read_creation_marker(str(path)) is None


@pytest.mark.parametrize(
    "text",
    [
        "",
        "{",
        "[]",
        "null",
        json.dumps({"schema": 2, "run_id": "r", "host": "h"}),
        json.dumps({"schema": 1, "host": "h"}),
    ],
)
def test_a_marker_that_is_not_ours_is_an_error_and_not_none(tmp_path, text):
    (tmp_path / "trial.json").write_text(text)
    with pytest.raises(Unreadable):
        local_node.read_creation_marker(str(tmp_path / "trial.json"))


def test_connections():
    with socket.create_server(("127.0.0.1", 0)) as server:
        port = server.getsockname()[1]
        assert local_node.try_connection("127.0.0.1", port, 2.0).outcome == "open"
    assert local_node.try_connection("127.0.0.1", port, 2.0).outcome == "refused"
    assert local_node.try_connection("127.0.0.1/8", port, 2.0).outcome == "refused"
    assert local_node.try_connection("name.invalid", 443, 2.0).outcome == "unresolved"
    assert local_node.try_connection("a" * 64, 443, 2.0).outcome == "unresolved"


def test_names_that_do_not_resolve_lead_nowhere():
    assert local_node.resolve_host_name("name.invalid") == []
    assert "127.0.0.1" in local_node.resolve_host_name("localhost")


@pytest.mark.parametrize("encoding", ["utf-8-sig", "cp1252"])
def test_a_kubeconfig_may_have_comments_with_accents(tmp_path, pem, encoding):
    data = base64.b64encode(f"Autorit\u00e9\n{pem}".encode("latin-1")).decode()
    clusters = (
        f"clusters:\n- name: lab\n  cluster: {{}}\n- name: prod\n  cluster: {{certificate-authority-data: {data}}}\n"
    )
    contexts = "contexts:\n- name: prod\n  context: {cluster: prod}\ncurrent-context: prod\n# Z\u00fcrich\n"
    (tmp_path / "conf").write_bytes((clusters + contexts).encode(encoding))
    assert local_node.read_cluster_fingerprint(
        str(tmp_path / "conf"), "/nonexistent"
    ) == ca_fingerprint.compute_ca_fingerprint(pem)


def test_a_kubeconfig_in_utf_16_does_not_pass_for_one_without_a_cluster(tmp_path):
    (tmp_path / "conf").write_text("clusters: []\n", "utf-16")
    with pytest.raises(Unreadable, match=r"/conf .*UTF-16"):
        local_node.read_cluster_fingerprint(str(tmp_path / "conf"), "/nonexistent")


@pytest.mark.parametrize(
    ("file", "proves"),
    [
        ("kubernetes/manifests/.kubelet-keep", False),
        ("kubernetes/tmp/kubeadm-backup-manifests/etcd.yaml", False),
        ("kubernetes/audit-policy.yaml", False),
        ("kubernetes/manifests/etcd.yaml", True),
        ("kubernetes/kubelet.conf", True),
        ("kubernetes/pki/ca.crt", True),
        ("etcd/README", False),
        ("etcd/member/wal/0.wal", True),
        ("cassandra/.keep", False),
        ("cassandra/lost+found/12", False),
        ("cassandra/anything/at-all", True),
    ],
)
def test_only_some_files_prove_a_cluster_and_they_are_named(tmp_path, file, proves):
    (tmp_path / file).parent.mkdir(parents=True)
    (tmp_path / file).touch()
    top = str(tmp_path / file.partition("/")[0])
    assert local_node.find_cluster_files([top]) == ({top: [str(tmp_path / file)]} if proves else {})
