# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Runs the status health checks without making a host wait twice for the same unreachable endpoint.

The results are never passed to a plan, because they cover only some endpoints or come from inside the cluster.
"""

from __future__ import annotations

import json
import typing as t

from ...module_utils._api.health import summarise_endpoints
from .observation_cache import ObservationCache

Data = dict[str, t.Any]
_KIND = "status_probe"
#: How long the observation of a site waits for an endpoint
OBSERVED_SECONDS = 3


def probe_unknown_endpoints(
    cache: ObservationCache, host: str, arguments: Data, max_age: float, probe: t.Callable[[list[Data]], Data]
) -> Data:
    """Return a ``health_info`` result, reusing the host's results from the last ``max_age`` seconds.

    :param probe: runs the module with the given endpoints
    """
    if arguments.get("kubeconfig"):
        return _probe_from_member(cache, host, arguments, max_age, probe)
    wanted = arguments["endpoints"]
    is_more_patient = float(arguments["timeout"]) > OBSERVED_SECONDS
    silent = {} if is_more_patient else _recall_silent_endpoints(cache, host, max_age)
    known = [silent[_identify(endpoint)] for endpoint in wanted if _identify(endpoint) in silent]
    missing = [endpoint for endpoint in wanted if _identify(endpoint) not in silent]
    if not known:
        return probe(wanted)
    result: Data = probe(missing) if missing else {"changed": False, "endpoints": [], "cluster_seen": None}
    if "endpoints" not in result:
        return result
    checks = [*result["endpoints"], *known]
    return {**result, "endpoints": checks, "summary": summarise_endpoints(checks)}


def _probe_from_member(
    cache: ObservationCache, host: str, arguments: Data, max_age: float, probe: t.Callable[[list[Data]], Data]
) -> Data:
    """Probe from a member. Its result also describes its cluster, so it is reused only for identical arguments."""
    question = json.dumps({**arguments, "api_key": None}, sort_keys=True, default=str)
    if max_age and (known := cache.recall(_KIND, host, question, max_age)):
        return known
    result = probe(arguments["endpoints"])
    if "endpoints" in result:
        cache.put(_KIND, host, {key: result[key] for key in ("endpoints", "cluster_seen", "summary")}, question)
    return result


def _recall_silent_endpoints(cache: ObservationCache, host: str, max_age: float) -> dict[tuple[str, str, int], Data]:
    """Return the observed endpoints that were unreachable.

    An API key or a different CA would not change that result.
    """
    observed = cache.recall("health_info", host, None, max_age) if max_age else None
    checks = observed["endpoints"] if observed else ()
    return {_identify(check): check for check in checks if check["state"] == "unreachable"}


def _identify(endpoint: Data) -> tuple[str, str, int]:
    return endpoint["name"], endpoint["address"], int(endpoint["port"])
