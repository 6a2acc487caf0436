# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A plan reads only the settings of its next step, and keeps the secret ones to itself."""

from __future__ import annotations

from dataclasses import replace

import pytest
from model.step_settings import SETTINGS, Defaults
from model.steps import Tasks
from model.story import forget, tell
from model.world import beginning

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Refused
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution import next_observation
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.next_round import stop_round
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.round_values import build_round_values
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.tasks.context import as_plain
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.planner import build_plan

SECRET = "pl4nted"
SECRETS = {
    "dsm_isolate_argv": ["isolate", SECRET],
    "dsm_unisolate_argv": ["unisolate", SECRET],
    "dsm_restore_steps": [{"argv": ["restore", SECRET]}],
    "dsm_open_service_steps": [{"argv": ["switch", SECRET]}, {"tasks": "by_hand", "settings": {"token": SECRET}}],
    "dsm_recovery_backup": {"scp": {"password": SECRET}},
    "dsm_api_key": SECRET,
}


class Source(Defaults):
    def __init__(self, unreadable=""):
        self.unreadable = unreadable

    def read(self, name, host=None):
        if name == self.unreadable:
            raise Refused("A setting cannot be read.", reasons=[Problem("VARIABLE_UNREADABLE", name)])
        return SECRETS.get(name) or super().read(name, host)


@pytest.fixture(scope="module")
def runs():
    """What a preparation and a failover have observed before each kind of step."""
    found, carry_out = {}, Tasks.carry_out

    def note(tasks, goal, step, run):
        found[step.kind.name] = run
        carry_out(tasks, goal, step, run)

    forget()
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Tasks, "carry_out", note)
        world = beginning()
        for text in ("prepare d1", "power lost at A", "open d1 accepting IS_IT_OFF:c1"):
            world, _outcome = tell(world, text)
    return found


def build_values(run, source):
    planned = build_plan(run.goal, run.site)
    assert not next_observation.list_due_probes(run, planned)
    next_round = {**stop_round([], []), "files": [f"steps/{planned.steps[0].kind.name}", "plan"]}
    return as_plain(build_round_values(run, planned, next_round, replace(SETTINGS, source=source)))


@pytest.mark.parametrize("step", ["isolate", "restore", "lift_isolation", "redirect", "enable_backups"])
def test_no_command_and_no_setting_of_a_site_s_step_enters_a_plan(runs, step):
    values = build_values(runs[step], Source())
    assert values["step"] and SECRET not in str(values)


def test_an_unreadable_setting_stops_only_the_step_that_needs_it(runs):
    source = Source(unreadable="dsm_prefix")
    assert build_values(runs["isolate"], source)["round"]["files"] == ["steps/isolate", "plan"]
    stopped = build_values(runs["create"], source)
    assert (stopped["step"], stopped["round"]["files"]) == ({}, ["refuse"])
    assert [reason["message"] for reason in stopped["round"]["refusals"]] == ["dsm_prefix"]
