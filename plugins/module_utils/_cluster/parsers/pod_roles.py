# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Identifies DSM's database and back-end pods, and builds the arguments to run ``nodetool``. No side effects."""

from __future__ import annotations

import re
import typing as t
from dataclasses import replace

from ..._base.settings.appliance import ASSUMED, Appliance
from ..cluster_model import BACKEND, DATABASE, Pod

#: What ``kubectl exec`` or ``nodetool`` says -> the keys of ``dsm_appliance`` that can be the cause
_CAUSES = (
    (r"(?i)authentication failed|credentials required|SecurityException|password file", ("nodetool_login",)),
    (r"(?i)container \S+ (is not valid|not found)", ("database_container",)),
    (r"(?i)executable file not found|no such file or directory|: not found", ("database_container", "nodetool")),
)


def select_dsm_pods(pods: t.Iterable[Pod], settings: Appliance = ASSUMED) -> list[Pod]:
    """Return the back-end and database pods, with ``app`` set to each pod's role."""
    roles = ((pod, _classify_pod(pod, settings)) for pod in pods if settings.namespace in ("", pod.namespace))
    return [replace(pod, app=role) for pod, role in roles if role]


def _classify_pod(pod: Pod, settings: Appliance) -> str:
    has_usual_label = pod.app == DATABASE and settings.database_pods == ASSUMED.database_pods
    if has_usual_label or re.fullmatch(settings.database_pods, pod.name):
        return DATABASE
    return BACKEND if settings.backend_label in (f"app={pod.app}", *pod.labels) else ""


def build_exec_arguments(pod: Pod, container: str) -> list[str]:
    """Return the kubectl arguments that precede a command to run in a pod."""
    return ["exec", "-n", pod.namespace, pod.name, *(["-c", container] if container else []), "--"]


def build_nodetool_arguments(pod: Pod, settings: Appliance) -> list[str]:
    """Return the kubectl arguments that precede a nodetool subcommand."""
    return [*build_exec_arguments(pod, settings.database_container), *settings.nodetool, *settings.nodetool_login]


def find_keys_causing_error(error: str) -> tuple[str, ...]:
    """Return the ``dsm_appliance`` keys that could explain a nodetool error, or an empty tuple."""
    return next((keys for pattern, keys in _CAUSES if re.search(pattern, error)), ())
