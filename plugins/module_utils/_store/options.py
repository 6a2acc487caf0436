# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines the options for the ``store`` and ``transfer`` doc fragments, and opens the cluster that they select."""

from __future__ import annotations

import syslog
import typing as t

from . import progress
from .bundles import PARTS
from .lock_queue import IfLocked
from .store import ClusterStore

ONE_NAME = [("cluster_id", "fingerprint")]


def build_store_spec(*groups: str) -> dict[str, t.Any]:
    """Return the options of the ``store`` doc fragment and its variants, such as ``cluster`` and ``new``."""
    options: dict[str, dict[str, t.Any]] = {
        "cluster": {"cluster_id": {"type": "str"}, "fingerprint": {"type": "str"}},
        "new": {"new_cluster": {"type": "bool", "default": False}},
        "run": {"run_id": {"type": "str", "default": ""}},
        "parts": {"require": {"type": "list", "elements": "str", "choices": list(PARTS), "default": []}},
        "lock": {"if_locked": {"type": "str", "choices": list(t.get_args(IfLocked)), "default": "refuse"}},
        "metrics": {"metrics": {"type": "path"}},
    }
    spec: dict[str, t.Any] = {"store": {"type": "path", "required": True}}
    for group in groups:
        spec.update(options[group])
    return spec


def build_transfer_spec() -> dict[str, t.Any]:
    """Return the options of the ``transfer`` doc fragment."""
    return {
        "headroom": {"type": "float", "default": 0.1},
        "workers": {"type": "int", "default": 8},
        "rate_limit": {"type": "int"},
        "connect_timeout": {"type": "float", "default": 30},
        "stall_timeout": {"type": "float", "default": 60},
    }


def build_login_spec() -> dict[str, t.Any]:
    """Return the SSH login options."""
    return {
        "port": {"type": "int", "default": 22},
        "key_file": {"type": "path", "no_log": False},
        "passphrase": {"type": "str", "no_log": True},
        "host_key": {"type": "str", "no_log": False},
        "known_hosts": {"type": "path"},
    }


def build_bucket_spec() -> dict[str, t.Any]:
    """Return the bucket options."""
    return {
        "type": {"type": "str", "choices": ["s3", "azure"], "required": True},
        "name": {"type": "str", "required": True},
        "endpoint": {"type": "str"},
        "region": {"type": "str"},
        "ca_file": {"type": "path"},
        "proxy": {"type": "str"},
        "credentials_file": {"type": "path"},
        "use_instance_role": {"type": "bool", "default": False},
    }


def read_cluster_options(params: t.Mapping[str, t.Any]) -> dict[str, str]:
    """Return the :class:`ClusterStore` arguments for the cluster selected by the options."""
    return {name: params.get(name) or "" for name in ONE_NAME[0]}


def open_chosen_store(params: t.Mapping[str, t.Any]) -> ClusterStore:
    """Open the cluster directory selected by the options. Raises ``Refused`` (STORE_MISSING, UNKNOWN_CLUSTER)."""
    return ClusterStore.require(params["store"], **read_cluster_options(params))


def build_progress_logger(module: str) -> t.Callable[[str], None]:
    """Log transfer progress to the journal (``journalctl -t kmsops-...``), since results arrive only at the end."""

    def say(line: str) -> None:
        syslog.openlog(f"kmsops-{module.replace('_', '-')}", syslog.LOG_PID, syslog.LOG_DAEMON)
        syslog.syslog(syslog.LOG_INFO, line)
        progress.write_progress_line(line)

    return say
