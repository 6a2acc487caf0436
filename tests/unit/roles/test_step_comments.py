# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A role with a goal begins with a table of its steps, which agrees with the planner and with the task files."""

from __future__ import annotations

import re
from pathlib import Path
from typing import NamedTuple

import pytest
from model.story import COMMANDS, tell
from model.world import beginning
from playbook_site import ROOT
from step_files import list_included_files

ROLES = ROOT / "roles"
RESTORED = ("prepare d1", "power lost at A", "fail_over d1")
#: For each role, a story of the model that ends with a command for its goal
STORIES = {
    "abort_recovery": (*RESTORED, "power back at A", "abort d1"),
    "backup_ship": ("backup of a1", "ship"),
    "dr_node": ("prepare d1",),
    "dr_restore": RESTORED,
    "expand_cluster": ("this DSM leaves replication as it is", *RESTORED, "expand s1 with d1"),
    "open_service": (*RESTORED, "open d1 accepting IS_IT_OFF:c1"),
    "rehearsal": ("prepare d1", "rehearse d1"),
    "replace_node": ("prepare d1", "a3 dies", "replace a3 by s1"),
}


class Row(NamedTuple):
    #: in brackets if no plan has it
    step: str
    does: str
    #: a dash if the site has its own commands or tasks for it
    module: str
    file: str


def read_main(role: str) -> str:
    return (ROLES / role / "tasks" / "main.yml").read_text("utf-8")


def read_table(role: str) -> list[Row]:
    comment = read_main(role).partition("\n- name:")[0]
    _heading, *rows = (Row(*re.split("  +", line)) for line in re.findall(r"(?m)^#   (\S.*)", comment))
    return rows


def read_with_includes(path: Path, tasks: Path, seen: tuple[Path, ...] = ()) -> str:
    """Return the text of a file in the folder ``tasks`` of a role, and of the files that it imports or includes."""
    text, seen = path.read_text("utf-8"), (*seen, path)
    named = re.findall(r"(import|include)_tasks:\s+(?:file: )?([\w./]+\.yml)", text)
    files = {((path.parent if how == "import" else tasks) / name).resolve() for how, name in named}
    return text + "".join(read_with_includes(file, tasks, seen) for file in files - set(seen))


def test_each_role_with_a_goal_has_a_story() -> None:
    with_goal = {role.name for role in ROLES.iterdir() if "carry_out_entry: " in read_main(role.name)}
    assert with_goal - set(STORIES) == {"node_state"}


@pytest.mark.parametrize("role", STORIES)
def test_the_table_has_the_steps_of_a_real_plan(role: str) -> None:
    world = beginning()
    for text in STORIES[role]:
        world, outcome = tell(world, text)
    goal = COMMANDS[STORIES[role][-1].partition(" accepting ")[0]].kind
    assert role == "backup_ship" or re.search(rf"\bgoal: (.*')?{goal}\b", read_main(role))
    assert outcome.result == "done"
    planned = [row.step for row in read_table(role) if not row.step.startswith("(")]
    assert planned == [step.kind.name for step in outcome.steps]


@pytest.mark.parametrize("role", STORIES)
def test_each_step_calls_its_module_from_its_file(role: str) -> None:
    runner = "carry_out" if "carry_out_entry: " in read_main(role) else role
    tasks = ROLES / runner / "tasks"
    for row in read_table(role):
        file, _, other_role = row.file.partition(", then role ")
        if runner == "carry_out" and not row.step.startswith("("):
            assert file == f"steps/{row.step}.yml"
        files = list_included_files(tasks / file) if runner == "carry_out" else [tasks / file]
        text = "".join(read_with_includes(path, tasks) for path in files)
        if other_role:
            assert f"name: kmsops.fortanix_dsm.{other_role}\n" in text, row
            text = read_with_includes(ROLES / other_role / "tasks" / "main.yml", ROLES / other_role / "tasks")
        assert row.module == "-" or f"  kmsops.fortanix_dsm.{row.module}:" in text, row
