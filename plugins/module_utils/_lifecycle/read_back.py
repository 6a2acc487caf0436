# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lets a module that has changed a node read its state in the same call, which saves one of ``cluster_info``."""

from __future__ import annotations

import contextlib
import typing as t

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from .._base import module
from .._base.module import ModuleContext, ModuleOutcome

Data = t.Dict[str, t.Any]


def run_and_read_back(argument_spec: Data, body: t.Callable[[ModuleContext], ModuleOutcome], **rules: t.Any) -> None:
    """Like :func:`run_module`, with the option of the doc fragment ``node.read_back``."""

    def act_and_read(context: ModuleContext) -> ModuleOutcome:
        outcome = body(context)
        if context.params["read_back"]:
            # The change counts without the state. Module cluster_info then runs, and says what is wrong.
            with contextlib.suppress(Exception):
                outcome.returns["node_state"] = _read_node_state(context)
        return outcome

    module.run_module({**argument_spec, "read_back": {"type": "dict"}}, act_and_read, **rules)


def _read_node_state(context: ModuleContext) -> Data | None:
    # A call without the option does not have to compile these files.
    from .survey import node_state

    checked = ArgumentSpecValidator(node_state.build_node_state_spec()).validate(context.params["read_back"])
    if checked.error_messages:
        return None
    reading = ModuleContext(checked.validated_parameters, warn=context.warn)
    return module.build_module_result(node_state.read_node_state(reading), reading)
