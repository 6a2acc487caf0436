# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run says to people is no secret, so ``no_log = True`` in ansible.cfg does not hide it."""

from __future__ import annotations

import yaml
from playbook_files import CHILDREN
from playbook_site import ROOT

#: They run on the controller, and write nothing to the system log of a host.
FOR_PEOPLE = {"ansible.builtin.fail", *(f"kmsops.fortanix_dsm.{name}" for name in ("plan", "refuse", "show"))}
FACTS_OF_THE_SUMMARY = {"__dsm_outlook", "__dsm_selection"}


def flatten(entries):
    for entry in entries:
        yield entry
        for key in CHILDREN:
            yield from flatten(entry.get(key, []))


def is_for_people(task):
    return bool(FOR_PEOPLE & set(task) or FACTS_OF_THE_SUMMARY & set(task.get("ansible.builtin.set_fact", {})))


def test_tasks_for_people_switch_no_log_off_and_no_others():
    paths = [*ROOT.glob("roles/*/tasks/**/*.yml"), *ROOT.glob("playbooks/**/*.yml")]
    files = [yaml.load(path.read_text("utf-8"), yaml.CSafeLoader) for path in paths if path.parent.name != "vars"]
    tasks = [task for entries in files for task in flatten(entries)]
    assert sum(map(is_for_people, tasks)) > 100
    assert [task["name"] for task in tasks if is_for_people(task) != (task.get("no_log") is False)] == []
