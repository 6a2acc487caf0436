# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kubernetes on a member: the real etcd, kube-apiserver and kubeadm, but no kubelet.

The stand-in creates the Node and Pod objects in place of the kubelet. The units start ``python3 -m standin.kube run
ROLE``, which determines the options and runs ``labkube``.
"""

from __future__ import annotations

import base64
import contextlib
import datetime as dt
import hashlib
import http.client
import json
import os
import secrets
import ssl
import string
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlsplit

from standin import appliance, node

LABKUBE = "/opt/kube/labkube"
KUBEADM = "/opt/kube/kubeadm"
KUBERNETES_VERSION = "v1.32.13"
PKI = node.KUBERNETES_DIR / "pki"
ETCD_ENDPOINTS = node.STATE_DIR / "etcd-endpoints.json"
MEMBER_CERT = PKI / "standin-member.crt"
MEMBER_KEY = PKI / "standin-member.key"
CONFIG_SECRET = "sdkms-config"
TOKEN_TTL = dt.timedelta(hours=24)

SHARED_PKI = (
    "ca.crt",
    "ca.key",
    "sa.pub",
    "sa.key",
    "front-proxy-ca.crt",
    "front-proxy-ca.key",
    "etcd/ca.crt",
    "etcd/ca.key",
)
"""What a control plane hands to a joining one, as ``kubeadm join --control-plane`` does."""


class ApiError(Exception):
    """The response of an HTTP service has an error status."""

    def __init__(self, status: int, reason: str, message: str) -> None:
        super().__init__(f"{status} {reason}: {message}")
        self.status = status
        self.reason = reason
        self.message = message


class Http:
    """A client for JSON over TLS. Each request uses a new connection."""

    def __init__(
        self,
        address: str,
        port: int,
        *,
        ca: str | Path | None,
        cert: str | Path | None = None,
        key: str | Path | None = None,
        token: str | None = None,
        timeout: float = 15.0,
        ca_data: str | None = None,
    ) -> None:
        self.address, self.port, self.timeout, self._token = address, port, timeout, token
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        if ca is None and ca_data is None:
            context.check_hostname = False
            context.verify_mode = ssl.CERT_NONE
        else:
            context.load_verify_locations(cafile=str(ca) if ca else None, cadata=ca_data)
        if cert:
            context.load_cert_chain(str(cert), str(key))
        self._context = context

    def open(
        self, method: str, path: str, body: Any = None, content_type: str = "application/json"
    ) -> http.client.HTTPResponse:
        """Send a request, and return the response with its unread body. Raises OSError, or ApiError from status 400."""
        connection = http.client.HTTPSConnection(self.address, self.port, timeout=self.timeout, context=self._context)
        headers = {"Accept": "application/json"}
        data = None
        if body is not None:
            data = json.dumps(body).encode()
            headers["Content-Type"] = content_type
        if self._token:
            headers["Authorization"] = f"Bearer {self._token}"
        try:
            connection.request(method, path, body=data, headers=headers)
            answer = connection.getresponse()
        except http.client.HTTPException as error:
            connection.close()
            raise OSError(f"{self.address}:{self.port} spoke no HTTP: {error!r}") from error
        if answer.status >= 400:
            raw = answer.read()
            connection.close()
            try:
                document = json.loads(raw)
            except ValueError:
                document = {}
            message = document.get("message") or document.get("error") or raw.decode("utf-8", "replace")[:300]
            raise ApiError(answer.status, str(document.get("reason", answer.reason)), str(message))
        return answer

    def request(self, method: str, path: str, body: Any = None, content_type: str = "application/json") -> Any:
        """Send a request, and return the parsed response, or None if it is empty."""
        answer = self.open(method, path, body, content_type)
        raw = answer.read()
        answer.close()
        return json.loads(raw) if raw.strip() else None


class Cluster:
    """Operations on Kubernetes objects."""

    def __init__(self, http_client: Http) -> None:
        self.http = http_client

    # -- generic ------------------------------------------------------------------------------------------------------
    def get(self, path: str) -> dict[str, Any] | None:
        """Return an object, or None if it does not exist."""
        try:
            document: dict[str, Any] = self.http.request("GET", path)
        except ApiError as error:
            if error.status == 404:
                return None
            raise
        return document

    def create(self, path: str, body: dict[str, Any]) -> bool:
        """Create an object. Return False if one with this name exists."""
        try:
            self.http.request("POST", path, body)
        except ApiError as error:
            if error.status == 409:
                return False
            raise
        return True

    def merge(self, path: str, body: dict[str, Any]) -> None:
        """Change some fields of an object."""
        self.http.request("PATCH", path, body, "application/merge-patch+json")

    def delete(self, path: str) -> None:
        """Delete an object immediately, if it exists."""
        try:
            self.http.request("DELETE", path, {"apiVersion": "v1", "kind": "DeleteOptions", "gracePeriodSeconds": 0})
        except ApiError as error:
            if error.status != 404:
                raise

    # -- queries ------------------------------------------------------------------------------------------------------
    def uid(self) -> str:
        """Return the UID of the namespace kube-system, which identifies the cluster."""
        namespace = self.get("/api/v1/namespaces/kube-system")
        if namespace is None:
            raise node.StandinError("stand-in: this cluster has no namespace kube-system yet")
        return str(namespace["metadata"]["uid"])

    def nodes(self) -> list[dict[str, Any]]:
        """Return all Node objects."""
        return list(self.http.request("GET", "/api/v1/nodes")["items"])

    def pods(self, selector: str = "") -> list[dict[str, Any]]:
        """Return the Pod objects of the namespace of DSM, e.g. of ``app=cassandra``."""
        query = f"?labelSelector={quote(selector, safe='')}" if selector else ""
        return list(self.http.request("GET", f"{POD_PATH}{query}")["items"])

    def datacenters(self) -> dict[str, str | None]:
        """Return the label ``datacenter`` of all nodes by name, with None for unlabelled ones."""
        objects = [item["metadata"] for item in self.nodes()]
        return {metadata["name"]: (metadata.get("labels") or {}).get("datacenter") for metadata in objects}

    # -- config.yaml of the cluster -----------------------------------------------------------------------------------
    def read_config(self) -> str | None:
        """Return the text of the cluster's ``config.yaml``."""
        found = self.get(f"/api/v1/namespaces/kube-system/secrets/{CONFIG_SECRET}")
        if found is None:
            return None
        return base64.b64decode(found["data"]["config.yaml"]).decode("utf-8")

    def publish_config(self, text: str) -> None:
        """Replace the cluster's ``config.yaml``. The agents of all members apply it within seconds."""
        data = {"config.yaml": base64.b64encode(text.encode("utf-8")).decode("ascii")}
        body = {
            "apiVersion": "v1",
            "kind": "Secret",
            "metadata": {"name": CONFIG_SECRET, "namespace": "kube-system"},
            "data": data,
        }
        if not self.create("/api/v1/namespaces/kube-system/secrets", body):
            self.merge(f"/api/v1/namespaces/kube-system/secrets/{CONFIG_SECRET}", {"data": data})

    # -- locks --------------------------------------------------------------------------------------------------------
    @contextlib.contextmanager
    def lock(self, name: str, holder: str, ttl_s: int = 45, timeout: float = 600.0) -> Iterator[None]:
        """Hold a cluster-wide lock, which is a Lease object that is renewed meanwhile.

        The lock can be taken over if its holder has not renewed it for ``ttl_s`` seconds, or was a process of this host
        that has ended.
        """
        identity = f"{holder}/{os.getpid()}"
        path = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"
        own = f"{path}/standin-lock-{name}"
        spec = {"holderIdentity": identity, "leaseDurationSeconds": ttl_s}
        deadline = time.monotonic() + timeout
        while True:
            body = {
                "apiVersion": "coordination.k8s.io/v1",
                "kind": "Lease",
                "metadata": {"name": f"standin-lock-{name}", "namespace": "kube-system"},
                "spec": {**spec, "renewTime": micro_now()},
            }
            if self.create(path, body):
                break
            found = self.get(own)
            if found is not None and (lease_expired(found) or holder_gone(found, holder)):
                body["metadata"] = {**body["metadata"], "resourceVersion": found["metadata"]["resourceVersion"]}  # type: ignore[dict-item]
                try:
                    self.http.request("PUT", own, body)
                    break
                except ApiError as error:
                    if error.status not in (404, 409):
                        raise
            if time.monotonic() >= deadline:
                raise node.StandinError(f"stand-in: another operation holds the lock {name} of this cluster")
            time.sleep(0.2)
        released = threading.Event()

        def renew() -> None:
            while not released.wait(ttl_s / 4):
                with contextlib.suppress(ApiError, OSError):
                    self.merge(own, {"spec": {"renewTime": micro_now()}})

        renewer = threading.Thread(target=renew, name=f"lock {name}", daemon=True)
        renewer.start()
        try:
            yield
        finally:
            released.set()
            renewer.join(timeout=20)
            with contextlib.suppress(ApiError, OSError):
                self.delete(own)


def lease_expired(lease: dict[str, Any], now: dt.datetime | None = None) -> bool:
    """Whether a Lease has expired."""
    renewed = dt.datetime.strptime(lease["spec"]["renewTime"], "%Y-%m-%dT%H:%M:%S.%fZ").replace(tzinfo=dt.timezone.utc)
    age = ((now or dt.datetime.now(dt.timezone.utc)) - renewed).total_seconds()
    return age > float(lease["spec"]["leaseDurationSeconds"])


def holder_gone(lease: dict[str, Any], host: str, proc: Path = Path("/proc")) -> bool:
    """Whether the holder of a lock was a process of ``host`` (this one) that has ended."""
    holder, _, process = str(lease["spec"].get("holderIdentity", "")).partition("/")
    return holder == host and not (proc / process).is_dir()


def micro_now() -> str:
    """Return the current time in the format of ``renewTime`` in a Lease."""
    return dt.datetime.now(dt.timezone.utc).strftime("%Y-%m-%dT%H:%M:%S.%fZ")


def local(cfg: node.NodeConfig, timeout: float = 15.0) -> Cluster:
    """Return a client for this member's own apiserver."""
    return at(cfg.address, timeout)


def at(address: str, timeout: float = 15.0) -> Cluster:
    """Return a client for the apiserver of any member, which uses the certificate of this member."""
    return Cluster(Http(address, 6443, ca=PKI / "ca.crt", cert=MEMBER_CERT, key=MEMBER_KEY, timeout=timeout))


def removed_meanwhile(cfg: node.NodeConfig, members: list[dict[str, str]]) -> bool:
    """Whether this host was removed, according to another member. If no other member responds, it was not."""
    for member in members:
        if member["address"] == cfg.address:
            continue
        try:
            return at(member["address"], timeout=4.0).get(f"/api/v1/nodes/{cfg.name}") is None
        except (ApiError, OSError):
            continue
    return False


# -- certificates -----------------------------------------------------------------------------------------------------
def kubeadm_config(cfg: node.NodeConfig) -> str:
    """Return kubeadm's configuration for this member."""
    documents = [
        {
            "apiVersion": "kubeadm.k8s.io/v1beta4",
            "kind": "InitConfiguration",
            "localAPIEndpoint": {"advertiseAddress": cfg.address, "bindPort": 6443},
            "nodeRegistration": {"name": cfg.name, "criSocket": "unix:///run/stand-in-has-none.sock"},
        },
        {
            "apiVersion": "kubeadm.k8s.io/v1beta4",
            "kind": "ClusterConfiguration",
            "kubernetesVersion": KUBERNETES_VERSION,
            "clusterName": "dsm-standin",
            "certificatesDir": str(PKI),
            "encryptionAlgorithm": "ECDSA-P256",
            "networking": {"serviceSubnet": "10.96.0.0/12"},
            "apiServer": {"certSANs": [cfg.address, cfg.name, "127.0.0.1", "localhost"]},
            "etcd": {"local": {"dataDir": str(node.ETCD_DIR)}},
        },
    ]
    return "---\n".join(json.dumps(document, indent=1) + "\n" for document in documents)


def make_certificates(cfg: node.NodeConfig) -> None:
    """Create the certificates and kubeconfigs of this member with the real kubeadm. Existing CAs are kept."""
    config = node.STATE_DIR / "kubeadm.yaml"
    node.write_file(config, kubeadm_config(cfg).encode())
    for phase in (["certs", "all"], ["kubeconfig", "admin"], ["kubeconfig", "super-admin"]):
        _kubeadm("init", "phase", *phase, "--config", str(config))
    make_member_certificate(cfg)


def _kubeadm(*arguments: str) -> str:
    done = subprocess.run(
        [KUBEADM, *arguments], stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False, timeout=120
    )
    if done.returncode:
        raise node.StandinError(f"stand-in: kubeadm {' '.join(arguments[:4])} failed: {done.stderr.strip()[-500:]}")
    return done.stdout


def make_member_certificate(cfg: node.NodeConfig) -> None:
    """Create the server and client certificate for the stand-in's own services, signed by the cluster's CA."""
    import ipaddress

    from cryptography import x509
    from cryptography.hazmat.primitives import hashes, serialization
    from cryptography.hazmat.primitives.asymmetric import ec
    from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

    authority = x509.load_pem_x509_certificate((PKI / "ca.crt").read_bytes())
    authority_key = serialization.load_pem_private_key((PKI / "ca.key").read_bytes(), None)
    key = ec.generate_private_key(ec.SECP256R1())
    names = [(NameOID.ORGANIZATION_NAME, "system:masters"), (NameOID.ORGANIZATION_NAME, "standin:members")]
    subject = x509.Name([x509.NameAttribute(oid, value) for oid, value in [*names, (NameOID.COMMON_NAME, cfg.name)]])
    sans = x509.SubjectAlternativeName(
        [
            x509.DNSName(cfg.name),
            x509.DNSName("localhost"),
            x509.IPAddress(ipaddress.ip_address(cfg.address)),
            x509.IPAddress(ipaddress.ip_address("127.0.0.1")),
        ]
    )
    now = dt.datetime.now(dt.timezone.utc).replace(tzinfo=None)
    certificate = (
        x509.CertificateBuilder()
        .subject_name(subject)
        .issuer_name(authority.subject)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - dt.timedelta(days=2))
        .not_valid_after(now + dt.timedelta(days=365))
        .add_extension(sans, critical=False)
        .add_extension(
            x509.ExtendedKeyUsage([ExtendedKeyUsageOID.SERVER_AUTH, ExtendedKeyUsageOID.CLIENT_AUTH]), critical=False
        )
        .sign(authority_key, hashes.SHA256())  # type: ignore[arg-type]
    )
    pem = key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    node.write_file(MEMBER_KEY, pem)
    node.write_file(MEMBER_CERT, certificate.public_bytes(serialization.Encoding.PEM), 0o644)


def certificate_der(pem: str) -> bytes:
    """Return the first certificate of a PEM text as DER."""
    return ssl.PEM_cert_to_DER_cert(pem[pem.index("-----BEGIN CERTIFICATE-----") :].strip())


def cluster_name() -> str:
    """Return the name of this cluster's database. It depends on the CA, so that data of another cluster is refused."""
    der = certificate_der((PKI / "ca.crt").read_text(encoding="ascii"))
    return f"dsm-{hashlib.sha256(der).hexdigest()[:12]}"


def shared_pki() -> dict[str, str]:
    """Return the files that a joining control plane needs, by their path below the PKI directory."""
    return {name: (PKI / name).read_text(encoding="ascii") for name in SHARED_PKI}


def install_shared_pki(files: dict[str, str]) -> None:
    """Install the files from ``shared_pki`` of another member."""
    for name in SHARED_PKI:
        node.write_file(PKI / name, files[name].encode("ascii"), 0o600 if name.endswith(".key") else 0o644)


# -- systemd units ----------------------------------------------------------------------------------------------------
def etcd_arguments(cfg: node.NodeConfig, state: dict[str, Any]) -> list[str]:
    """Return the options of etcd. Those with ``initial`` only take effect with an empty data directory."""
    pki = PKI / "etcd"
    client, peer = f"https://{cfg.address}:2379", f"https://{cfg.address}:2380"
    return [
        f"--name={cfg.name}",
        f"--data-dir={node.ETCD_DIR}",
        f"--listen-client-urls=https://127.0.0.1:2379,{client}",
        f"--advertise-client-urls={client}",
        f"--listen-peer-urls={peer}",
        f"--initial-advertise-peer-urls={peer}",
        f"--initial-cluster={state.get('etcd_initial_cluster', f'{cfg.name}={peer}')}",
        f"--initial-cluster-state={state.get('etcd_initial_state', 'new')}",
        f"--initial-cluster-token={state.get('fingerprint', 'stand-in')}",
        "--client-cert-auth=true",
        f"--cert-file={pki}/server.crt",
        f"--key-file={pki}/server.key",
        f"--trusted-ca-file={pki}/ca.crt",
        "--peer-client-cert-auth=true",
        f"--peer-cert-file={pki}/peer.crt",
        f"--peer-key-file={pki}/peer.key",
        f"--peer-trusted-ca-file={pki}/ca.crt",
        # Otherwise, parallel joins fail, because all members must have been connected for 5 s.
        "--strict-reconfig-check=false",
        "--log-level=warn",
        "--unsafe-no-fsync",
    ]


def apiserver_arguments(cfg: node.NodeConfig, etcd_endpoints: list[str]) -> list[str]:
    """Return the options of kube-apiserver."""
    return [
        f"--advertise-address={cfg.address}",
        "--bind-address=0.0.0.0",
        "--secure-port=6443",
        f"--etcd-servers={','.join(etcd_endpoints)}",
        f"--etcd-cafile={PKI}/etcd/ca.crt",
        f"--etcd-certfile={PKI}/apiserver-etcd-client.crt",
        f"--etcd-keyfile={PKI}/apiserver-etcd-client.key",
        f"--tls-cert-file={PKI}/apiserver.crt",
        f"--tls-private-key-file={PKI}/apiserver.key",
        f"--client-ca-file={PKI}/ca.crt",
        f"--kubelet-client-certificate={PKI}/apiserver-kubelet-client.crt",
        f"--kubelet-client-key={PKI}/apiserver-kubelet-client.key",
        f"--kubelet-certificate-authority={PKI}/ca.crt",
        "--kubelet-preferred-address-types=InternalIP",
        "--service-account-issuer=https://kubernetes.default.svc.cluster.local",
        f"--service-account-key-file={PKI}/sa.pub",
        f"--service-account-signing-key-file={PKI}/sa.key",
        "--service-cluster-ip-range=10.96.0.0/12",
        "--authorization-mode=Node,RBAC",
        "--enable-bootstrap-token-auth=true",
        "--endpoint-reconciler-type=none",
        "--disable-admission-plugins=ServiceAccount",
        "--profiling=false",
        "--v=0",
    ]


def run(role: str) -> None:
    """Replace this process with ``labkube`` in one of its roles."""
    cfg = node.load()
    os.environ["GOGC"] = "30"
    if role == "etcd":
        arguments = ["etcd", *etcd_arguments(cfg, node.read_state())]
    elif role == "apiserver":
        arguments = ["kube-apiserver", *apiserver_arguments(cfg, known_etcd_endpoints(cfg))]
    elif role == "controllers":
        arguments = ["controllers", str(node.KUBERNETES_DIR / "super-admin.conf")]
    elif role == "execd":
        arguments = ["execd", ":10250", f"{PKI}/apiserver.crt", f"{PKI}/apiserver.key", f"{PKI}/ca.crt"]
    else:
        raise node.StandinError(f"stand-in: no such role {role}")
    os.execv(LABKUBE, ["labkube", *arguments])


def apiserver_ready(address: str) -> bool:
    """Whether the apiserver at an address is ready."""
    try:
        answer = Http(address, 6443, ca=None, timeout=3.0).open("GET", "/readyz")
        answer.close()
    except (ApiError, OSError):
        return False
    return True


# -- etcd membership --------------------------------------------------------------------------------------------------
class Etcd:
    """A client for the membership of etcd, through its JSON gateway."""

    def __init__(self, endpoints: list[str], timeout: float = 8.0) -> None:
        self._endpoints = endpoints
        self._timeout = timeout

    def _call(self, path: str, body: dict[str, Any]) -> dict[str, Any]:
        last: Exception | None = None
        for endpoint in self._endpoints:
            parts = urlsplit(endpoint)
            http_client = Http(
                str(parts.hostname),
                int(parts.port or 2379),
                ca=PKI / "etcd/ca.crt",
                cert=PKI / "apiserver-etcd-client.crt",
                key=PKI / "apiserver-etcd-client.key",
                timeout=self._timeout,
            )
            try:
                answer: dict[str, Any] = http_client.request("POST", path, body)
            except OSError as error:
                last = error
                continue
            return answer
        raise last or OSError("no etcd endpoint is known")

    def members(self) -> list[dict[str, Any]]:
        """Return etcd's own list of members."""
        return list(self._call("/v3/cluster/member/list", {})["members"])

    def add_learner(self, peer_url: str) -> list[dict[str, Any]]:
        """Add a member that will start later, and return all members."""
        return list(self._call("/v3/cluster/member/add", {"peerURLs": [peer_url], "isLearner": True})["members"])

    def promote(self, member_id: str) -> bool:
        """Promote a learner to a voting member. Return False if it is not in sync yet."""
        try:
            self._call("/v3/cluster/member/promote", {"ID": member_id})
        except ApiError as error:
            if "in sync" in error.message or "not ready" in error.message or error.status in (503, 504):
                return False
            if "can only promote a learner" in error.message:
                return True
            raise
        return True

    def remove(self, member_id: str) -> None:
        """Remove a member, if it exists."""
        try:
            self._call("/v3/cluster/member/remove", {"ID": member_id})
        except ApiError as error:
            if error.status != 404 and "not found" not in error.message:
                raise


def etcd_url(address: str) -> str:
    """Return the client URL of etcd at an address."""
    return f"https://{address}:2379"


def known_etcd_endpoints(cfg: node.NodeConfig) -> list[str]:
    """Return the last known client URLs of all members, starting with that of this host."""
    own = etcd_url(cfg.address)
    try:
        known = json.loads(ETCD_ENDPOINTS.read_text(encoding="utf-8"))
    except (FileNotFoundError, ValueError):
        known = []
    return [own, *sorted(str(url) for url in known if url != own)]


def remember_etcd_endpoints(members: list[dict[str, Any]]) -> None:
    """Save the client URLs of the voting members for the next start of the apiserver."""
    urls = sorted(url for member in members if not member.get("isLearner") for url in member.get("clientURLs", ()))
    data = json.dumps(urls).encode()
    if not ETCD_ENDPOINTS.exists() or ETCD_ENDPOINTS.read_bytes() != data:
        node.write_file(ETCD_ENDPOINTS, data)


def etcd_member_of(members: list[dict[str, Any]], address: str) -> dict[str, Any] | None:
    """Return the etcd member at an address, even if it has not started yet."""
    wanted = f"https://{address}:2380"
    return next((member for member in members if wanted in member.get("peerURLs", ())), None)


def initial_cluster(members: list[dict[str, Any]], own_name: str, own_address: str) -> str:
    """Return the option ``--initial-cluster`` for a member that joins an existing cluster.

    Members that have not started yet have no name. They get any name here, because etcd only compares addresses.
    """
    own_url = f"https://{own_address}:2380"
    parts = []
    for member in members:
        for url in member["peerURLs"]:
            name = own_name if url == own_url else member.get("name") or f"starting-{member['ID']}"
            parts.append(f"{name}={url}")
    return ",".join(parts)


# -- tokens -----------------------------------------------------------------------------------------------------------
def new_token() -> str:
    """Return a new bootstrap token."""
    letters = string.ascii_lowercase + string.digits
    return f"{_random(letters, 6)}.{_random(letters, 16)}"


def _random(letters: str, count: int) -> str:
    return "".join(secrets.choice(letters) for _ in range(count))


def token_secret(token: str, now: dt.datetime, ttl: dt.timedelta = TOKEN_TTL) -> dict[str, Any]:
    """Return the Secret of a token, as ``kubeadm init`` creates it."""
    token_id, token_secret_part = token.split(".")
    return {
        "apiVersion": "v1",
        "kind": "Secret",
        "type": "bootstrap.kubernetes.io/token",
        "metadata": {"name": f"bootstrap-token-{token_id}", "namespace": "kube-system"},
        "stringData": {
            "token-id": token_id,
            "token-secret": token_secret_part,
            "expiration": (now + ttl).strftime("%Y-%m-%dT%H:%M:%SZ"),
            "usage-bootstrap-authentication": "true",
            "usage-bootstrap-signing": "true",
            "auth-extra-groups": "system:bootstrappers:kubeadm:default-node-token",
            "description": "The default bootstrap token generated by stand-in 'sdkms-cluster create'.",
        },
    }


def admin_binding() -> dict[str, Any]:
    """Return the role binding that gives ``admin.conf`` its permissions."""
    return {
        "apiVersion": "rbac.authorization.k8s.io/v1",
        "kind": "ClusterRoleBinding",
        "metadata": {"name": "kubeadm:cluster-admins"},
        "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "cluster-admin"},
        "subjects": [
            {"apiGroup": "rbac.authorization.k8s.io", "kind": "Group", "name": "kubeadm:cluster-admins"},
        ],
    }


# -- objects ----------------------------------------------------------------------------------------------------------
def condition(kind: str, true: bool, reason: str, message: str, now: str, since: str) -> dict[str, str]:
    """Return a condition of a Node or Pod."""
    return {
        "type": kind,
        "status": "True" if true else "False",
        "reason": reason,
        "message": message,
        "lastHeartbeatTime": now,
        "lastTransitionTime": since,
    }


def node_status(cfg: node.NodeConfig, ready: bool, since: str) -> dict[str, Any]:
    """Return the status of this host's Node object."""
    now = node.utc_now()
    machine = hashlib.sha256(cfg.serial.encode()).hexdigest()
    fine = [
        condition(kind, False, reason, message, now, since)
        for kind, reason, message in (
            ("MemoryPressure", "KubeletHasSufficientMemory", "kubelet has sufficient memory available"),
            ("DiskPressure", "KubeletHasNoDiskPressure", "kubelet has no disk pressure"),
            ("PIDPressure", "KubeletHasSufficientPID", "kubelet has sufficient PID available"),
        )
    ]
    reason, message = ("KubeletReady", "kubelet is posting ready status (stand-in)")
    if not ready:
        reason, message = ("KubeletNotReady", "stand-in is starting")
    return {
        "addresses": [{"type": "InternalIP", "address": cfg.address}, {"type": "Hostname", "address": cfg.name}],
        "capacity": {"cpu": "4", "memory": "8Gi", "pods": "110"},
        "allocatable": {"cpu": "4", "memory": "7Gi", "pods": "110"},
        "daemonEndpoints": {"kubeletEndpoint": {"Port": 10250}},
        "nodeInfo": {
            "machineID": machine[:32],
            "systemUUID": machine[32:],
            "bootID": boot_id(),
            "kernelVersion": os.uname().release,
            "osImage": "Debian GNU/Linux 12 (bookworm)",
            "containerRuntimeVersion": "stand-in://1",
            "kubeletVersion": KUBERNETES_VERSION,
            "kubeProxyVersion": "",
            "operatingSystem": "linux",
            "architecture": "amd64",
        },
        "conditions": [*fine, condition("Ready", ready, reason, message, now, since)],
    }


def boot_id() -> str:
    """Return an ID that changes with each boot of this host. That of the kernel is shared by all containers."""
    started = int(os.stat("/proc/1").st_ctime)
    return hashlib.sha256(f"{os.uname().nodename}{started}".encode()).hexdigest()[:32]


def node_object(cfg: node.NodeConfig, datacenter: str | None) -> dict[str, Any]:
    """Return the initial Node object of this host, which is not ready yet. It has a label if ``datacenter`` is set."""
    labels = {
        "kubernetes.io/hostname": cfg.name,
        "kubernetes.io/os": "linux",
        "kubernetes.io/arch": "amd64",
        "node-role.kubernetes.io/control-plane": "",
    }
    if datacenter:
        labels["datacenter"] = datacenter
    return {
        "apiVersion": "v1",
        "kind": "Node",
        "metadata": {"name": cfg.name, "labels": labels},
        "status": node_status(cfg, False, node.utc_now()),
    }


def pod_object(cfg: node.NodeConfig, name: str, app: str, image: str) -> dict[str, Any]:
    """Return a Pod object bound to this host. ``app`` is ``cassandra`` or ``sdkms``."""
    kind = appliance.THIS
    key, _, value = (kind.database_label if app == "cassandra" else kind.backend_label).partition("=")
    spec: dict[str, Any] = {
        "nodeName": cfg.name,
        "hostNetwork": True,
        "terminationGracePeriodSeconds": 0,
        "containers": [{"name": app, "image": image}],
        "tolerations": [{"operator": "Exists"}],
    }
    if kind.contrary and app == "cassandra":
        database = {"name": "database", "image": image, "env": [{"name": "JMX_PASSWORD", "value": JMX_PASSWORD}]}
        spec["containers"] = [{"name": "exporter", "image": "stand-in/exporter"}, database]
        spec["volumes"] = [{"name": "data", "hostPath": {"path": str(kind.database_directory)}}]
    metadata = {"name": name, "namespace": kind.namespace, "labels": {key: value}}
    return {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec}


def make_namespaces(cluster: Cluster, cfg: node.NodeConfig) -> None:
    """Create the namespace of a contrary appliance, and that of a monitoring whose pod looks like the database."""
    if not appliance.THIS.contrary:
        return
    for name in (appliance.THIS.namespace, "monitoring"):
        cluster.create("/api/v1/namespaces", {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}})
    other = pod_object(cfg, database_pod(0), "cassandra", CASSANDRA_IMAGE)
    other["metadata"]["namespace"] = "monitoring"
    retry(lambda: cluster.create("/api/v1/namespaces/monitoring/pods", other), 20, "the pod of the monitoring")


def database_pod(ordinal: int) -> str:
    """Return the name of a database pod."""
    return f"{appliance.THIS.database}-{ordinal}"


def pod_status(cfg: node.NodeConfig, pod: dict[str, Any], ready: bool, restarts: int) -> dict[str, Any]:
    """Return the status of a Pod whose service is ready or still starting."""
    now = node.utc_now()
    container = pod["spec"]["containers"][0]
    before = pod.get("status") or {}
    old = next((c for c in before.get("conditions", ()) if c["type"] == "Ready"), None)
    word = "True" if ready else "False"
    since = old["lastTransitionTime"] if old and old["status"] == word else now
    started = before.get("startTime") or now
    reason = {} if ready else {"reason": "ContainersNotReady"}
    return {
        "phase": "Running",
        "hostIP": cfg.address,
        "podIP": cfg.address,
        "podIPs": [{"ip": cfg.address}],
        "startTime": started,
        "conditions": [
            {"type": "Initialized", "status": "True", "lastTransitionTime": started},
            {"type": "Ready", "status": word, "lastTransitionTime": since, **reason},
            {"type": "ContainersReady", "status": word, "lastTransitionTime": since, **reason},
            {"type": "PodScheduled", "status": "True", "lastTransitionTime": started},
        ],
        "containerStatuses": [
            {
                "name": container["name"],
                "image": container["image"],
                "imageID": f"stand-in://{container['image']}",
                "ready": ready,
                "restartCount": restarts,
                "started": ready,
                "state": {"running": {"startedAt": since}},
            }
        ],
    }


def stateful_set(replicas: int) -> dict[str, Any]:
    """Return the StatefulSet ``cassandra``. Operators set ``ignore_dc`` in its environment."""
    return {
        "apiVersion": "apps/v1",
        "kind": "StatefulSet",
        "metadata": {
            "name": appliance.THIS.database,
            "namespace": appliance.THIS.namespace,
            "labels": {"app": "cassandra"},
        },
        "spec": {
            "replicas": replicas,
            "serviceName": "cassandra",
            "selector": {"matchLabels": {"app": "cassandra"}},
            "template": {
                "metadata": {"labels": {"app": "cassandra"}},
                "spec": {
                    "containers": [
                        {
                            "name": "cassandra",
                            "image": CASSANDRA_IMAGE,
                            "env": [{"name": "CASSANDRA_CLUSTER_NAME", "value": "dsm-standin"}],
                        }
                    ]
                },
            },
        },
    }


CASSANDRA_IMAGE = "stand-in/cassandra:5.0.6"
STATEFUL_SET_PATH = f"/apis/apps/v1/namespaces/{appliance.THIS.namespace}/statefulsets/{appliance.THIS.database}"
POD_PATH = f"/api/v1/namespaces/{appliance.THIS.namespace}/pods"
#: In the pods of a contrary appliance, so that a story can search what the collection has written for it
JMX_PASSWORD = "stand-in-jmx-password"


def sdkms_image(cfg: node.NodeConfig) -> str:
    """Return the image name of the backend, whose tag is the DSM version."""
    return f"stand-in/sdkms:{cfg.version}"


def claim_ordinal(cluster: Cluster, cfg: node.NodeConfig) -> int:
    """Create the pod ``cassandra-<n>`` of this host with the smallest free number, and return the number.

    If several hosts join at the same time, the apiserver decides which one gets a number.
    """
    taken = {}
    for pod in cluster.pods(appliance.THIS.database_label):
        taken[pod["metadata"]["name"]] = pod["spec"].get("nodeName")
    for name, owner in taken.items():
        if owner == cfg.name:
            return int(name.rsplit("-", 1)[1])
    number = 0
    while True:
        name = database_pod(number)
        if name not in taken and cluster.create(POD_PATH, pod_object(cfg, name, "cassandra", CASSANDRA_IMAGE)):
            return number
        number += 1


def set_replicas(cluster: Cluster) -> None:
    """Set the replica count of the StatefulSet to the number of database pods."""
    cluster.merge(STATEFUL_SET_PATH, {"spec": {"replicas": len(cluster.pods(appliance.THIS.database_label))}})


def retry(action: Callable[[], Any], timeout: float, what: str, interval: float = 0.2) -> Any:
    """Repeat ``action`` until it succeeds. Raises StandinError with the last error after ``timeout`` seconds."""
    deadline = time.monotonic() + timeout
    while True:
        try:
            return action()
        except (ApiError, OSError) as error:
            if time.monotonic() >= deadline:
                raise node.StandinError(f"stand-in: {what} failed for {timeout:.0f} s: {error}") from error
            time.sleep(interval)


def main(arguments: list[str]) -> int:
    """``python3 -m standin.kube run ROLE``."""
    if len(arguments) != 2 or arguments[0] != "run":
        print("usage: standin.kube run etcd|apiserver|controllers|execd", file=sys.stderr)
        return 2
    run(arguments[1])
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main(sys.argv[1:]))
    except node.StandinError as failure:
        sys.exit(str(failure))
