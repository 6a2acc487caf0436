# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The stdout callback that shows a playbook's steps instead of its individual tasks."""

from __future__ import annotations

DOCUMENTATION = r"""
name: steps
type: stdout
short_description: Show the steps and the summary of a playbook
version_added: 0.4.0
author:
  - The kmsops.fortanix_dsm contributors (@kmsops)
description:
  - For this collection's playbooks, prints one line per step with its time. It also prints warnings,
    M(ansible.builtin.debug) messages, differences (with C(--diff)), full failure details and the summary.
  - With C(--check), it prints the plan instead of the steps.
  - During a long step, it prints a status line every minute. For a transfer, the line includes the progress.
  - With C(-v), and for all other playbooks, the output is the same as with P(ansible.builtin.default#callback). The
    options apply only to that output.
notes:
  - This callback does not print a play recap. For scripts that parse the recap, set C(ANSIBLE_STDOUT_CALLBACK=default).
requirements:
  - C(stdout_callback = kmsops.fortanix_dsm.steps) under C([defaults]) in C(ansible.cfg), or
    C(ANSIBLE_STDOUT_CALLBACK=kmsops.fortanix_dsm.steps)
extends_documentation_fragment:
  - ansible.builtin.default_callback
  - ansible.builtin.result_format_callback
"""

import typing as t

from ansible.plugins.callback.default import CallbackModule as UsualOutput

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.terminal import format_terminal_diff
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output import stdout_owner
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output.step_view import StepView
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output.task_results import (
    SHOWING,
    is_job,
    read_result_attribute,
    read_task_messages,
)


class CallbackModule(UsualOutput):
    """Passes each event either to the view of the steps or to Ansible's usual output."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "kmsops.fortanix_dsm.steps"

    _view: StepView | None = None

    def v2_playbook_on_start(self, playbook: t.Any) -> None:
        """Choose the output for this playbook."""
        self._view = StepView() if stdout_owner.shows_only_steps(playbook) else None
        self._pass_on("v2_playbook_on_start", playbook)

    def v2_runner_on_ok(self, result: t.Any) -> None:
        """Print the messages of jobs and of ``show``, which leave that to this callback even with the usual output."""
        action = read_result_attribute(result, "task").action
        is_left_to_callback = stdout_owner.is_steps_callback_active() and (action in SHOWING or is_job(action))
        if is_left_to_callback and not self._view:
            for text in filter(None, (message.text for message in read_task_messages(result))):
                self._display.display(text)
        self._pass_on("v2_runner_on_ok", result)

    def v2_on_file_diff(self, result: t.Any) -> None:
        """Print a diff in the usual format. Its heading includes the host, because no result line follows."""
        if not self._view:
            super().v2_on_file_diff(result)
            return
        found = read_result_attribute(result, "result")
        changed = [one for one in found.get("results") or [found] if one.get("diff") and one.get("changed")]
        if differences := "".join(self._get_diff(one["diff"]) for one in changed):
            self._view.print_differences(result, differences)

    def _get_diff(self, difflist: t.Any) -> str:
        """Escape control characters in files from hosts, before Ansible adds its colours."""
        differences = difflist if isinstance(difflist, list) else [difflist]
        return str(super()._get_diff([format_terminal_diff(one) for one in differences]))

    def _pass_on(self, event: str, *arguments: t.Any, **options: t.Any) -> None:
        if not self._view:
            getattr(super(), event)(*arguments, **options)
            return
        if event.startswith(("v2_runner_on_", "v2_runner_item_on_")) and event != "v2_runner_on_start":
            self._print_warnings(self._view, read_result_attribute(arguments[0], "result"))
        if hasattr(self._view, event):
            getattr(self._view, event)(*arguments, **options)

    def _print_warnings(self, view: StepView, found: dict[str, t.Any]) -> None:
        if found.get("warnings") or found.get("deprecations"):
            view.make_room()
            self._handle_warnings(found)


def _build_event_handler(event: str) -> t.Callable[..., None]:
    def handle(self: CallbackModule, *arguments: t.Any, **options: t.Any) -> None:
        self._pass_on(event, *arguments, **options)

    return handle


# Which events the usual output prints depends on the release of ansible-core.
for _event in vars(UsualOutput):
    if _event.startswith("v2_") and _event not in vars(CallbackModule):
        setattr(CallbackModule, _event, _build_event_handler(_event))
