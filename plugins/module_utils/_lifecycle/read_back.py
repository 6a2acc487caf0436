# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lets a module return the node's state after changing it, which avoids a separate ``cluster_info`` call."""

from __future__ import annotations

import contextlib
import typing as t

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from .._base import module
from .._base.module import ModuleContext, ModuleOutcome

Data = t.Dict[str, t.Any]


def run_and_read_back(argument_spec: Data, body: t.Callable[[ModuleContext], ModuleOutcome], **rules: t.Any) -> None:
    """Call :func:`run_module`, adding the option from the ``node.read_back`` documentation fragment."""

    def act_and_read(context: ModuleContext) -> ModuleOutcome:
        outcome = body(context)
        if context.params["read_back"]:
            # A failure to read the state must not fail the change. cluster_info will then run and report the problem.
            with contextlib.suppress(Exception):
                outcome.returns["node_state"] = read_back_node_state(context)
        return outcome

    module.run_module({**argument_spec, "read_back": {"type": "dict"}}, act_and_read, **rules)


def read_back_node_state(context: ModuleContext) -> Data | None:
    # Imported here so that calls without this option do not have to compile the survey code.
    from .survey import node_state

    checked = ArgumentSpecValidator(node_state.build_node_state_spec()).validate(context.params["read_back"])
    if checked.error_messages:
        return None
    reading = ModuleContext(checked.validated_parameters, warn=context.warn)
    return module.build_module_result(node_state.read_node_state(reading), reading)
