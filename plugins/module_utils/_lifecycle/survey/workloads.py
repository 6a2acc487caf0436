# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Identifies DSM's Kubernetes objects even if they do not have the expected names. No side effects.

Pod variables, arguments, labels and annotations can contain passwords, so only allowlisted fields are kept.
"""

from __future__ import annotations

import json
import re
import typing as t

from ..._base.output.tables import group_by_key
from ..._base.settings.appliance import Appliance
from ..._cluster.cluster_model import BACKEND, DATABASE, DATACENTER_LABEL, GENERATION_LABEL, GUEST_LABEL, Pod
from ..._cluster.parsers import kubectl, pod_roles

Item = t.Mapping[str, t.Any]

_CONDITIONS = {"type": None, "status": None}
#: The allowlisted fields, each mapped to its allowlisted subfields. None keeps a scalar value.
_KEPT: dict[str, t.Any] = {
    "kind": None,
    "metadata": dict.fromkeys(("name", "namespace", "creationTimestamp", "deletionTimestamp")),
    "spec": {
        "nodeName": None,
        "schedule": None,
        "containers": {"name": None, "image": None, "ports": {"containerPort": None, "hostPort": None}},
        "volumes": {"name": None, "hostPath": {"path": None}, "persistentVolumeClaim": {"claimName": None}},
    },
    "status": {
        "phase": None,
        "podIP": None,
        "addresses": {"type": None, "address": None},
        "conditions": _CONDITIONS,
        "nodeInfo": {"kubeletVersion": None, "containerRuntimeVersion": None},
    },
}
#: Labels that identify an application
_NAMING = ("app", "app.kubernetes.io/name", "app.kubernetes.io/component", "component", "k8s-app")
#: Labels whose values are kept
_KNOWN_LABELS = (*_NAMING, DATACENTER_LABEL, GENERATION_LABEL, GUEST_LABEL, "kubernetes.io/hostname")
_CQL_PORT = 9042
_BACKEND_PORT = 4444
#: Back-end ports that do not serve the API: internal traffic, health checks and KMIP
_OTHER_PORTS = (_BACKEND_PORT, 4445, 5696)


def without_secrets(text: str, backend_label: str = "") -> str:
    """Reduce ``kubectl get -o json`` output to the allowlisted fields. Return an empty string if it is not a list."""
    labels = (*_KNOWN_LABELS, backend_label.partition("=")[0])
    try:
        listed = json.loads(text)
        return json.dumps(
            {"kind": listed["kind"], "items": [_item(item, labels) for item in listed["items"]]}, indent=1
        )
    except (ValueError, KeyError, TypeError, AttributeError):
        return ""


def _item(item: Item, known_labels: t.Container[str]) -> Item:
    """Return an object's allowlisted fields. Unknown labels keep their names, but their values are blanked."""
    kept: dict[str, t.Any] = _kept(item, _KEPT)
    if labels := (item.get("metadata") or {}).get("labels"):
        kept["metadata"]["labels"] = {name: value if name in known_labels else "" for name, value in labels.items()}
    return kept


def _kept(value: t.Any, fields: t.Mapping[str, t.Any] | None) -> t.Any:
    if fields is None:
        return None if isinstance(value, (dict, list)) else value
    if isinstance(value, list):
        return [_kept(item, fields) for item in value]
    if isinstance(value, dict):
        return {name: _kept(value[name], below) for name, below in fields.items() if name in value}
    return None


class Workloads:
    """The cluster's pods that have been scheduled on a node.

    :param text: output of ``kubectl get pods -o json``
    :raises Unreadable: the output cannot be parsed
    """

    def __init__(self, text: str) -> None:
        pairs = zip(kubectl.parse_pods(text), json.loads(text)["items"])
        self._specs = {(pod.namespace, pod.name): item.get("spec") or {} for pod, item in pairs}
        self._pods = [pod for pod in kubectl.parse_pods(text) if pod.node]

    def select_pods(self, role: str, settings: Appliance) -> list[Pod]:
        """Return the database pods or the back-end pods, depending on ``role``."""
        return [pod for pod in pod_roles.select_dsm_pods(self._pods, settings) if pod.app == role]

    def recognised(self, settings: Appliance) -> Appliance:
        """Return the settings, updated with the namespace, pod names and label that DSM appears to use."""
        anywhere = settings._replace(namespace="")
        pattern, namespace = self._database(anywhere)
        found = anywhere._replace(database_pods=pattern)
        is_ambiguous = len({pod.namespace for pod in self.select_pods(DATABASE, found)}) > 1
        found = found._replace(namespace=namespace if is_ambiguous or settings.namespace else "")
        return found if self.select_pods(BACKEND, found) else found._replace(backend_label=self._backend(found))

    def containers(self, pod: Pod) -> list[str]:
        """Return a pod's container names, starting with likely database containers."""
        ordered = sorted(self._containers(pod), key=lambda container: not _is_database(container))
        return [str(container.get("name")) for container in ordered]

    def host_paths(self, pod: Pod) -> list[str]:
        """Return the host directories that a pod mounts."""
        volumes = self._specs[pod.namespace, pod.name].get("volumes") or ()
        return [str(volume["hostPath"]["path"]) for volume in volumes if (volume.get("hostPath") or {}).get("path")]

    def api_ports(self, pod: Pod) -> list[int]:
        """Return the ports on a back-end pod that could be the API port."""
        return [port for port in self._ports_of(pod) if port not in _OTHER_PORTS]

    def _ports_of(self, pod: Pod) -> list[int]:
        return [port for container in self._containers(pod) for port in _ports(container)]

    def _containers(self, pod: Pod) -> list[Item]:
        return list(self._specs[pod.namespace, pod.name].get("containers") or ())

    def _database(self, settings: Appliance) -> tuple[str, str]:
        """Return the database's pod name pattern and namespace.

        The candidate that runs on the most nodes wins. Ties go to a namespace with DSM pods, then to the configured
        pattern.
        """
        nodes = group_by_key(
            ((settings.database_pods, pod.namespace), str(pod.node)) for pod in self.select_pods(DATABASE, settings)
        )
        alike = (pod for pod in self._pods if DATABASE in pod.name or any(map(_is_database, self._containers(pod))))
        numbered = ((pod, re.fullmatch(r"([a-z0-9-]+)-[0-9]+", pod.name)) for pod in alike)
        others = group_by_key(((f"{name[1]}-[0-9]+", pod.namespace), str(pod.node)) for pod, name in numbered if name)
        candidates = [*nodes.items(), *others.items()]
        with_backend = {pod.namespace for pod in self._pods if self._is_of_dsm(pod)}
        best = max(
            candidates, key=lambda candidate: (len(set(candidate[1])), candidate[0][1] in with_backend), default=None
        )
        return best[0] if best else (settings.database_pods, "")

    def _backend(self, settings: Appliance) -> str:
        """Return the label that most likely identifies the back-end pods."""
        database = {pod.name for pod in self.select_pods(DATABASE, settings)}
        pods = [pod for pod in self._pods if self._is_of_dsm(pod) and pod.name not in database]
        labels = {label for pod in pods for label in pod.labels if label.partition("=")[0] in _NAMING}

        def likeness(label: str) -> tuple[bool, int, bool, bool, int]:
            chosen = [pod for pod in pods if label in pod.labels]
            has_port = all(_BACKEND_PORT in self._ports_of(pod) for pod in chosen)
            nodes = len({pod.node for pod in chosen})
            return has_port, nodes, nodes == len(chosen), "backend" in label, -len(label)

        return max(sorted(labels), key=likeness, default=settings.backend_label)

    def _is_of_dsm(self, pod: Pod) -> bool:
        images = [str(container.get("image")) for container in self._containers(pod)]
        return pod.namespace != "kube-system" and bool(re.search(r"sdkms|\bdsm\b", " ".join([pod.name, *images])))


def _is_database(container: Item) -> bool:
    program = str(container.get("image")).rpartition("/")[2].partition(":")[0]
    return program.endswith(DATABASE) or container.get("name") == DATABASE or _CQL_PORT in _ports(container)


def _ports(container: Item) -> list[int]:
    found = (entry.get(kind) for entry in container.get("ports") or () for kind in ("hostPort", "containerPort"))
    return [port for port in found if isinstance(port, int)]
