# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Queries the DSM API from the controller's own process, which saves a module call.

``health_info`` runs in a thread while another host runs it as a module. A loop visits its hosts one at a time, so each
host would otherwise wait in turn for the same unreachable endpoints.
"""

from __future__ import annotations

import json
import sys
import typing as t
from concurrent.futures import Future, ThreadPoolExecutor

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ...module_utils._base.errors import DsmError
from ...module_utils._base.module import ModuleContext, build_module_result
from ...module_utils._base.parsers.secret_trimming import trim_secrets
from ...module_utils._base.process.site_commands import redact_texts
from ...modules import canary, health_info

Data = dict[str, t.Any]


def can_probe_in_thread(environment: t.Iterable[t.Any] | None) -> bool:
    """Return whether a thread would behave like the module.

    A thread cannot use a task's ``environment``. On macOS, a name lookup can crash a forked process.
    """
    return sys.platform == "linux" and not any(environment or ())


def start_probe(arguments: t.Mapping[str, t.Any]) -> Future[Data]:
    """Start :func:`probe_endpoints` in a thread.

    The arguments are converted to plain values, as they are for a module.
    """
    pool = ThreadPoolExecutor(max_workers=1)
    probe = pool.submit(probe_endpoints, json.loads(json.dumps(arguments, default=str)))
    pool.shutdown(wait=False)
    return probe


def probe_endpoints(arguments: Data) -> Data:
    """Run the probe and return the module's result.

    On any error, return an empty result so that the real module call reports the error.
    """
    checked = ArgumentSpecValidator(health_info.ARGUMENT_SPEC).validate(arguments)
    if checked.error_messages:
        return {}
    try:
        context = ModuleContext(checked.validated_parameters)
        return build_module_result(health_info.probe_endpoints(context), context)
    except Exception:
        return {}


def check_canary(arguments: t.Mapping[str, t.Any]) -> Data:
    """Return the result of ``canary`` in check mode.

    After an unexpected error, return an empty result so that the real module call reports the error.
    """
    plain = json.loads(json.dumps(arguments, default=str))
    checked = ArgumentSpecValidator(canary.ARGUMENT_SPEC, **canary.MODULE_RULES).validate(plain)
    if checked.error_messages:
        return {}
    params = checked.validated_parameters
    secrets = [*trim_secrets(params, canary.ARGUMENT_SPEC), params["api_key"]]
    try:
        context = ModuleContext(params, check_mode=True)
        result = build_module_result(canary.run_canary(context), context)
    except DsmError as error:
        result = {"failed": True, "changed": False, "actions": [], **error.as_result()}
    except Exception:
        return {}
    return dict(redact_texts(result, [secret for secret in secrets if secret]))
