# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads cluster data and markers from a node's disk, and tests the node's network connections."""

from __future__ import annotations

import base64
import binascii
import datetime
import itertools
import json
import os
import re
import shutil
import socket
import stat
import typing as t

from .._base import names
from .._base.errors import Unreadable
from .._base.filesystem import text_encoding
from .._base.filesystem.atomic_write import delete_file, write_json
from .._base.parsers import certificate
from .._base.settings import appliance
from .own_membership import ConnectionAttempt
from .parsers import ca_fingerprint
from .parsers.kubeconfig import parse_current_context

#: Says that this collection created the cluster on this host, for a rehearsal or a recovery.
CREATION_MARKER = "/var/lib/kmsops/trial.json"
#: Written before clients are redirected to a restored cluster. From then on, it is production.
OPENED_MARKER = "/var/lib/kmsops/opened.json"
#: Exists while a playbook has isolated this host. Playbooks cannot read a site firewall's rules, so they rely on this.
ISOLATED_MARKER = "/var/lib/kmsops/isolated"
#: Journal of the module ``restore`` on this node.
RESTORE_JOURNAL = "/var/lib/kmsops/restore.json"
#: A playbook's notes about that restore, which let a recovery continue without the backup store.
RESTORE_NOTE = "/var/lib/kmsops/restore-note.json"
#: The backup requested for a failover. Kept from the first step until network isolation is removed.
REQUEST_NOTE = "/var/lib/kmsops/requested"
#: The times and the RPO target given to the commands of a failover
LIMITS_NOTE = "/var/lib/kmsops/limits.json"
#: The backup that the store has copied here last
STAGED_NOTE = "/var/lib/kmsops/staged.json"
#: A cluster's fingerprint, and the change that operators were asked to make to redirect clients to it
REDIRECT_NOTE = "/var/lib/kmsops/asked-to-redirect"
#: The ``config.yaml`` that each run has made for its cluster
RUNS = "/var/lib/kmsops/runs"
#: Production's Kubernetes secrets, while the steps of a restore need them. This directory does not survive a reboot.
LENT_SECRETS = "/run/kmsops/secrets.yaml"
STATE_PATHS = appliance.ASSUMED.cluster_paths
#: Name of a directory -> its files that prove a cluster. Packages install others, and ``kubeadm reset`` leaves some.
_PROOFS = {
    "kubernetes": re.compile(
        r"(admin|super-admin|kubelet|bootstrap-kubelet|controller-manager|scheduler)\.conf|pki/ca\.crt|manifests/[^.].*"
    ),
    "etcd": re.compile(r"member/.+"),
}
#: How another directory is laid out is unknown, so every file counts but hidden ones, which keep directories in place.
_ANY_DATA = re.compile(r"(?!lost\+found/)(.*/)?[^./][^/]*", re.DOTALL)
#: Number of files of one directory that messages name
_NAMED = 3
_KUBERNETES_CA = "/etc/kubernetes/pki/ca.crt"


def build_state_paths_spec() -> dict[str, t.Any]:
    """Return the argument spec for the ``state_paths`` option."""
    return {"state_paths": {"type": "list", "elements": "path", "default": STATE_PATHS}}


def select_paths_with_files(paths: t.Iterable[str]) -> list[str]:
    """Return the paths that are files or contain a file at any depth. Empty directories do not count."""
    return [path for path in paths if _holds_file(path)]


def find_cluster_files(paths: t.Iterable[str]) -> dict[str, list[str]]:
    """Return the paths that contain cluster state, each with the first few files found as evidence."""
    found = {path: list(itertools.islice(_find_state_files(path), _NAMED)) for path in select_paths_with_files(paths)}
    return {path: files for path, files in found.items() if files}


def flatten_cluster_files(state: t.Mapping[str, t.Sequence[str]]) -> list[str]:
    """Return all files in a result of :func:`find_cluster_files`."""
    return [file for files in state.values() for file in files]


def _find_state_files(path: str) -> t.Iterator[str]:
    if not os.path.isdir(path):
        yield path
        return
    proof = _PROOFS.get(os.path.basename(path.rstrip("/")), _ANY_DATA)
    for root, directories, files in os.walk(path, onerror=_raise_unless_missing):
        directories.sort()
        for file in sorted(os.path.join(root, name) for name in files):
            if proof.fullmatch(os.path.relpath(file, path)):
                yield file


def _holds_file(path: str) -> bool:
    """Return whether a path is a file or contains one.

    Permission errors are raised, since the node may not be clean.
    """
    try:
        mode = os.stat(path).st_mode
    except (FileNotFoundError, NotADirectoryError):
        return os.path.islink(path)
    return not stat.S_ISDIR(mode) or any(
        files for _root, _directories, files in os.walk(path, onerror=_raise_unless_missing)
    )


def _raise_unless_missing(error: OSError) -> None:
    if not isinstance(error, FileNotFoundError):  # deleted during the search, for example by a reset
        raise error


def read_cluster_fingerprint(kubeconfig: str, ca_path: str = _KUBERNETES_CA) -> str | None:
    """Return the fingerprint of the cluster that kubectl uses on this host, or None if there is none.

    :raises Unreadable: it is not clear which cluster that is, or its CA cannot be decoded
    """
    pem = _read_certificate(kubeconfig, "cluster", "certificate-authority") or _read_text(ca_path)
    if pem is None:
        return None
    try:
        return ca_fingerprint.compute_ca_fingerprint(pem)
    except ValueError as error:
        raise Unreadable(
            f"The Kubernetes CA on this host cannot be decoded: {error}.", remedy=f"Check {kubeconfig} and {ca_path}."
        ) from None


def read_kubeconfig_expiry(kubeconfig: str) -> datetime.datetime | None:
    """Return the expiry time of kubectl's client certificate, or None if it cannot be read."""
    try:
        return certificate.parse_certificate(
            ca_fingerprint.convert_pem_to_der(_read_certificate(kubeconfig, "user", "client-certificate") or "")
        ).not_after
    except (Unreadable, ValueError):
        return None


def _read_certificate(kubeconfig: str, of: str, name: str) -> str | None:
    """Return a PEM certificate that is embedded in a kubeconfig or referenced by it."""
    text = _read_text(kubeconfig)
    if text is None:
        return None
    try:
        text_encoding.require_text(text)
    except ValueError as error:
        raise Unreadable(f"{kubeconfig} cannot be read: {error}.", remedy="Save it as UTF-8, or restore it.") from None
    entry = getattr(parse_current_context(text), of)
    if not entry.get(f"{name}-data"):
        path = entry.get(name)
        return _read_text(os.path.join(os.path.dirname(kubeconfig), str(path))) if path else None
    try:
        return text_encoding.decode_text(base64.b64decode("".join(str(entry[f"{name}-data"]).split()), validate=True))
    except binascii.Error:
        raise Unreadable(f"The {name} in {kubeconfig} is not valid base64.", remedy="Restore that file.") from None


def read_creation_marker(path: str = CREATION_MARKER) -> dict[str, t.Any] | None:
    """Return the cluster creation marker, or None if there is none.

    ``opened`` shows whether clients have been redirected to the cluster. ``redirecting`` is present until all
    redirection commands have succeeded.

    :raises Unreadable: the file is not a marker written by this collection
    """
    text = _read_text(path)
    if text is None:
        return None
    try:
        value = json.loads(text)
    except ValueError:
        value = None
    if not isinstance(value, dict) or value.get("schema") != 1 or not value.get("run_id") or not value.get("host"):
        raise Unreadable(
            f"{path} is not a valid rehearsal or recovery marker.",
            remedy="Check it manually, and delete it if it is obsolete.",
        )
    # Earlier releases recorded the hostname with its capitals.
    value["host"] = names.normalise_name(str(value["host"]))
    # A node that joins gets a copy of the marker, and would never learn that the redirection has ended.
    value.pop("redirecting", None)
    if _read_object(OPENED_MARKER).get("redirecting"):
        value["redirecting"] = True
    return dict(value, opened=bool(value.get("opened")) or bool(select_paths_with_files([OPENED_MARKER])))


def read_last_restore(path: str = RESTORE_JOURNAL) -> dict[str, t.Any] | None:
    """Return the last restore on this node, or None. ``key_opens`` is False if master key decryption failed."""
    journal = _read_object(path)
    note = _read_object(RESTORE_NOTE)
    if not journal:
        return None
    found = {name: journal.get(name) for name in ("candidate", "state", "fingerprint", "key_opens")}
    if note and note.get("fingerprint") == found["fingerprint"]:
        found.update({name: note.get(name) for name in ("chosen", "before", "newest_known", "proved", "replaces")})
    return found


def read_requested_backup() -> str | None:
    """Return the backup requested for an unfinished failover on this node, or None."""
    return (_read_text(REQUEST_NOTE) or "").strip() or None


def read_requester() -> dict[str, t.Any] | None:
    """Return who last chose a backup on this node (``by``) and when (``at``), or None."""
    return _read_object(f"{REQUEST_NOTE}.json") or None


def read_redirect_request(fingerprint: str | None) -> str | None:
    """Return the manual change that was requested to redirect clients to this cluster, or None."""
    cluster, _blank, request = (_read_text(REDIRECT_NOTE) or "").strip().partition(" ")
    return request if cluster == fingerprint else None


def read_noted_limits() -> dict[str, t.Any] | None:
    """Return the data loss limits given to a failover, each with the time it was given, or None."""
    return _read_object(LIMITS_NOTE) or None


def read_staged_backup() -> dict[str, t.Any] | None:
    """Return the note about the backup staged on this node, or None if the staged copy no longer exists."""
    note = _read_object(STAGED_NOTE)
    path = (note.get("copy") or {}).get("path")
    return note if path and os.path.exists(path) else None


def _read_object(path: str) -> dict[str, t.Any]:
    """Return the object in a JSON file, or an empty dictionary if the file is missing or contains anything else."""
    try:
        value = json.loads(_read_text(path) or "null")
    except ValueError:
        return {}
    return value if isinstance(value, dict) else {}


def write_creation_marker(marker: t.Mapping[str, t.Any], path: str = CREATION_MARKER) -> None:
    """Write the marker recording that this collection created the cluster on this host."""
    write_json(path, dict(marker, schema=1))


def remove_markers() -> None:
    """Remove the markers, and any settings and secrets that runs left behind for the wiped cluster."""
    delete_file(CREATION_MARKER)
    delete_file(OPENED_MARKER)
    delete_file(RESTORE_NOTE)
    delete_file(LENT_SECRETS)
    shutil.rmtree(RUNS, ignore_errors=True)


def try_connection(address: str, port: int, timeout: float = 3.0) -> ConnectionAttempt:
    """Try a TCP connection and return the outcome: ``open``, ``refused``, ``silent`` or ``unresolved``."""
    try:
        with socket.create_connection((names.normalise_host(address), port), timeout=timeout):
            return ConnectionAttempt(address, port, "open")
    except ConnectionRefusedError:
        return ConnectionAttempt(address, port, "refused")
    except (socket.gaierror, UnicodeError):
        return ConnectionAttempt(address, port, "unresolved")
    except OSError:
        return ConnectionAttempt(address, port, "silent")


def resolve_host_name(name: str) -> list[str]:
    """Resolve a name on this host and return its addresses, or an empty list."""
    try:
        found = socket.getaddrinfo(name.strip(), None, proto=socket.IPPROTO_TCP)
    except OSError:
        return []
    return sorted({str(entry[4][0]) for entry in found})


def _read_text(path: str) -> str | None:
    try:
        with open(path, "rb") as handle:
            return text_encoding.decode_text(handle.read())
    except (FileNotFoundError, NotADirectoryError, IsADirectoryError):
        return None


def build_local_api_spec() -> dict[str, t.Any]:
    """Return the options for the address and CA of this host's DSM API."""
    return {
        "api_address": {"type": "str"},
        "api_port": {"type": "int", "default": 443},
        "api_host": {"type": "str"},
        "ca_path": {"type": "path"},
        "ca_pem": {"type": "str"},
    }
