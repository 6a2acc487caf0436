# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The task files of ``carry_out`` read only what their types have, and pass it to the modules as it is."""

from __future__ import annotations

import dataclasses
import re
import sys

import pytest
from module_docs import COLLECTION
from module_tasks import tasks_of
from step_files import TASKS, list_included_files

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._jobs.steps.join_plan import JoinArguments
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._jobs.steps.opening_tasks import OpeningTasks
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.step_settings import RoleSettings
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.tasks import record_tasks
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.tasks.context import TaskValues
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.tasks.isolation_tasks import (
    FirewallTasks,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.tasks.probe_tasks import PROBE_TASKS
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.tasks.recovery_tasks import (
    CopyBackupTasks,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.tasks.registry import STEP_TASKS

#: A variable or one of its fields, which may be omitted if it is empty, or the lookup of a setting that may be secret
REFERENCE = re.compile(r"\{\{ [\w.]+( \| default\(omit, true\))? \}\}")
LOOKUP = re.compile(r"\{\{ '(\w+)' \| kmsops\.fortanix_dsm\._setting(\(\w+\))?( \| string)? \}\}")
MAY_BE_SECRET = {"dsm_join_extra_args", "dsm_restore_steps", "dsm_secrets_content"}


def type_of(builder):
    return getattr(sys.modules[builder.__module__], builder.__annotations__["return"])


def fields_of(kind):
    return {field.name for field in dataclasses.fields(kind)}


def read_fields(variable, files):
    return {name for file in files for name in re.findall(rf"{re.escape(variable)}\.(\w+)", file.read_text("utf-8"))}


@pytest.mark.parametrize("step", STEP_TASKS)
def test_a_step_names_its_type_and_reads_only_the_fields_of_that_type(step):
    kind, path = type_of(STEP_TASKS[step]), TASKS / "steps" / f"{step}.yml"
    assert re.search(rf"(?m)^# __carry_out_step is an? {kind.__name__}\.$", path.read_text("utf-8"))
    read = read_fields("__carry_out_step", list_included_files(path))
    assert read and read - fields_of(kind) == set()


VARIABLES = {
    "__carry_out_settings": RoleSettings,
    "__carry_out_firewall": FirewallTasks,
    "__join_node_plan": JoinArguments,
    "carry_out_plan.opening": OpeningTasks,
    "carry_out_plan.backup_copy": CopyBackupTasks,
    "carry_out_plan.record": record_tasks.RunRecord,
    "carry_out_plan.record.start": record_tasks.RecordStart,
    **{f"carry_out_plan.probes.{name}": type_of(builder) for name, builder in PROBE_TASKS.items()},
}


@pytest.mark.parametrize("variable", VARIABLES)
def test_tasks_read_only_the_fields_that_a_typed_variable_has(variable):
    read = read_fields(variable, TASKS.parents[1].glob("*/tasks/**/*.yml"))
    assert read and read - fields_of(VARIABLES[variable]) == set()


def test_no_value_of_a_step_has_a_default_or_the_name_of_a_dictionary_method():
    kinds = [TaskValues]
    for kind in kinds:
        kinds += kind.__subclasses__()
    assert len(kinds) > len(PROBE_TASKS)
    for field in (field for kind in kinds for field in dataclasses.fields(kind)):
        assert field.default is field.default_factory is dataclasses.MISSING, field.name
        # In a template, step.copy would be the method.
        assert not hasattr(dict, field.name), field.name


def list_templates(value):
    if isinstance(value, dict):
        value = list(value.values())
    if isinstance(value, list):
        return [template for item in value for template in list_templates(item)]
    return [value] if "{{" in str(value) else []


@pytest.mark.parametrize("module", ["cluster_create", "cluster_join", "cluster_remove", "cluster_reset", "restore"])
def test_the_cluster_commands_get_plain_references(module):
    templates = [template for task in tasks_of(module) for template in list_templates(task[f"{COLLECTION}.{module}"])]
    assert templates
    for template in templates:
        looked_up = LOOKUP.fullmatch(template)
        assert looked_up[1] in MAY_BE_SECRET if looked_up else REFERENCE.fullmatch(template), template
