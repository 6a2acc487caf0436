# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Reads what the readiness check needs to know about the store's host, in one module call."""

from __future__ import annotations

from ..._action.job_task import JobTask
from ..._action.module_call import CallOptions
from ..._action.module_table import OWN_API
from ..._action.observation_cache import ObservationCache
from ..._action.read_back import OBSERVATION_TIMEOUT, build_read_back_options
from ..._common.host_access import AccessProblem
from ..._plan.observe.host_reports import Result

WATCHER_CONFIG = "/opt/kmsops/quorum-watch/config.json"
_SURVEY = "host_survey"
_REUSE_SECONDS = 60


def survey_store_host(task: JobTask) -> Result:
    """Return the test of the store's Python and its watcher's state. The result is empty if the store is silent.

    The store's addresses go to the plans, because they show whether a restored cluster would deliver there.
    """
    store, cache = task.target, ObservationCache()
    if known := cache.recall(_SURVEY, store, None, _REUSE_SECONDS):
        return known
    survey: Result = {}
    if not cache.silence(store, _REUSE_SECONDS):
        of_node = {
            name: value for name, value in build_read_back_options(task.settings, store).items() if name in OWN_API
        }
        arguments = {"store_python": task.setting("dsm_store_python", store), "watcher_config": WATCHER_CONFIG}
        survey = task.query(_SURVEY, arguments, CallOptions(read_back={"timeout": OBSERVATION_TIMEOUT, **of_node}))
    if survey.get("no_response"):
        cache.note_silence(store, AccessProblem.from_dict(survey["access"]))
    options = CallOptions(node_options={}, skips_if_silent=True, reuse_seconds=_REUSE_SECONDS, takes_read_back=True)
    task.query("cluster_info", {"timeout": OBSERVATION_TIMEOUT}, options)
    if "watched" not in survey:
        return {}
    cache.put(_SURVEY, store, dict(survey))
    return survey
