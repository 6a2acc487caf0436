# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What callbacks read from the result of a task."""

from __future__ import annotations

from ansible_collections.kmsops.fortanix_dsm.plugins.action.show import build_message_result
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output.task_results import format_failure_details


def test_a_message_that_fails_its_task_is_not_repeated_as_data() -> None:
    shown = {**build_message_result({"result": "AT RISK."}), "failed": True, "failed_when_result": True}
    assert format_failure_details(shown) == []
    assert format_failure_details({**shown, "rc": 1}) == ["rc: 1"]
