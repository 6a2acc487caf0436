# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Caches the node state that a step reads back, so that the next observation can skip its module call.

The observation task always runs, and calls its module as usual unless the cached state matches its arguments.
"""

from __future__ import annotations

import json
import typing as t

from ...module_utils._base.errors import Refused
from .._settings.setting_lookup import Settings
from .module_table import OWN_API
from .observation_cache import ObservationCache

Data = dict[str, t.Any]
#: How long a state that a step has read back can replace the next observation, in seconds
READ_BACK_SECONDS = 20.0
#: The placeholders that Ansible substitutes for secrets in a module's result
_MASKS = ("********", "VALUE_SPECIFIED_IN_NO_LOG_PARAMETER")
#: What an observation passes to ``cluster_info``
OBSERVATION_TIMEOUT = 10
OBSERVATION_OPTIONS = {
    "config_path": "dsm_config_path",
    "secrets_path": "dsm_secrets_path",
    "version_argv": "dsm_version_argv",
}


def build_read_back_options(settings: Settings, host: str) -> Data:
    """Return the options for observing a node. They may contain secrets, so they are never passed between tasks."""
    names = {**OWN_API, **OBSERVATION_OPTIONS}
    try:
        values = {option: settings.read_for_module(host, variable) for option, variable in names.items()}
    except Refused:
        # The step does not need them. The observation after it names the setting.
        return {}
    return {"timeout": OBSERVATION_TIMEOUT, **{option: value for option, value in values.items() if value}}


def keep_node_state(cache: ObservationCache, host: str, state: Data, question: str) -> None:
    """Cache the state that a step read back, unless Ansible masked part of it as a secret."""
    text = json.dumps(state, default=str)
    if not any(mask in text for mask in _MASKS):
        cache.put("read_back", host, {"state": state}, question)


def take_node_state(cache: ObservationCache, host: str, question: str) -> Data:
    """Remove and return the state that a step has just read back.

    The result is empty if a cluster has changed since.
    """
    kept = cache.recall("read_back", host, question, READ_BACK_SECONDS) or {}
    forget_node_state(cache, host)
    return dict(kept.get("state", {}))


def forget_node_state(cache: ObservationCache, host: str) -> None:
    if cache.last("read_back", host):
        cache.put("read_back", host, {})
