# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A task file is refused if it would end the run."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._redirect.task_files import check_task_files


@pytest.mark.parametrize(
    ("tasks", "is_refused"),
    [
        ("- meta: end_host", True),
        ("- {block: [{debug: {}}], always: [{ansible.builtin.meta: end_play, when: x}]}", True),
        ("- action: meta end_batch", True),
        ("- import_tasks: end.yml", True),
        ("- meta: flush_handlers", False),
        ("- debug: {msg: end_host}", False),
    ],
)
def test_every_spelling_of_an_ending_is_found(tmp_path, tasks, is_refused):
    (tmp_path / "end.yml").write_text("- meta: end_role")
    (tmp_path / "own.yml").write_text(tasks)
    reasons = check_task_files("dsm_isolation", str(tmp_path / "own.yml"), [])
    assert ("STEPS_END_RUN" in [reason.code for reason in reasons]) is is_refused
