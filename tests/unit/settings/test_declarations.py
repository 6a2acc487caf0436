# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares each variable's declaration with the code that reads it. See "Add a variable" in recipes.md."""

from __future__ import annotations

import functools
import re

import pytest
import yaml
from playbook_table import ROOT, expand_headings, read_table

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings import variables
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings.declaration import (
    Check,
    UsedBy,
    Variable,
)

DELETING = {UsedBy.PRUNING, UsedBy.SOURCE_CLEANING}
FAILOVER_ROLES = ("backup_ship", "backup_verify", "carry_out", "dr_restore", "join_node", "open_service")
JOBS = "plugins/plugin_utils/_jobs"
SHIPPING_JOBS = tuple(
    f"{JOBS}/shipping/{name}.py"
    for name in ("delivery_listing", "shipment_plan", "shipment_report", "transfer_plan", "verification_plan")
)
#: The files or folders in which each operation reads its variables.
SOURCES = {
    UsedBy.PRUNING: ("roles/backup_prune",),
    UsedBy.TIMERS: (
        "roles/backup_ship",
        "roles/backup_verify",
        "roles/backup_replicate",
        f"{JOBS}/upkeep/replication.py",
        *SHIPPING_JOBS,
    ),
    UsedBy.SOURCE_CLEANING: ("roles/source_clean", f"{JOBS}/deletion/source_cleaning.py"),
    UsedBy.FAILOVER: (
        *(f"roles/{role}" for role in FAILOVER_ROLES),
        *SHIPPING_JOBS,
        "playbooks/fail_over.yml",
        *(f"{JOBS}/steps/{name}.py" for name in ("join_plan", "opening_tasks", "role_settings", "round_plan")),
        *(f"{JOBS}/steps/{name}.py" for name in ("run_record", "setting_source")),
        "plugins/plugin_utils/_plan/execution/tasks",
        "plugins/plugin_utils/_action/planner_observations.py",
        "plugins/plugin_utils/_plan/facts/node_regions.py",
        "plugins/plugin_utils/_plan/rules/setup_rules.py",
    ),
    UsedBy.READINESS: (
        "roles/readiness",
        "plugins/plugin_utils/_jobs/readiness",
        "plugins/plugin_utils/_plan/facts/readiness_facts.py",
    ),
    UsedBy.SCHEDULING: ("plugins/plugin_utils/_schedule",),
}
#: These identify the store or the run. They do not affect which backups are kept, and timers have their own values.
STORE_AND_RUN = {"dsm_accept", "dsm_run_id", "dsm_store_metrics", "dsm_store_path", "dsm_store_python"}
#: Access to DSM. Timers do not contact DSM, and readiness checks these as variables of a failover.
DSM_ACCESS = {
    "dsm_api_ca",
    "dsm_api_host",
    "dsm_api_key",
    "dsm_appliance",
    "dsm_canary_name",
    "dsm_kubeconfig",
    "dsm_service_name",
}
#: Variables that appear in an operation's sources, but deliberately do not list it in ``used_by``.
READ_WITHOUT_DECLARATION = {
    UsedBy.PRUNING: {*STORE_AND_RUN, "dsm_cluster_id"},
    UsedBy.SOURCE_CLEANING: {*STORE_AND_RUN, "dsm_cluster_id"},
    UsedBy.TIMERS: {
        *STORE_AND_RUN,
        *DSM_ACCESS,
        # Role backup_store passes its own values to the timers.
        *("dsm_store_key_file", "dsm_store_known_hosts"),
        # These need the members or the delivery hosts, which are not in the timers' inventory.
        *("dsm_backup_now", "dsm_backup_now_argv", "dsm_backup_scheduled", "dsm_source_hashes"),
        # This only appears in a printed command, which an operator runs with the controller's inventory.
        "dsm_second_store_group",
        # This is meant for a single run.
        "dsm_replicate_state",
    },
    # Only a move changes the replication, and only hosts of the watcher's group have a watcher to update.
    # Only a rehearsal runs the team's checks.
    UsedBy.FAILOVER: {"dsm_replication_steps", "dsm_watch_group", "dsm_rehearsal_checks"},
    UsedBy.READINESS: {
        *STORE_AND_RUN,
        *DSM_ACCESS,
        *("dsm_cluster_id", "dsm_second_store_group"),
        # Without the answers, their questions remain open.
        "dsm_attested",
        # These specify where the verdict is written.
        *("dsm_readiness_metrics", "dsm_readiness_output", "dsm_heartbeat_url"),
        # These specify how a member is queried. Readiness checks them as variables of a failover.
        *("dsm_address", "dsm_config_path", "dsm_version_argv"),
    },
}
#: Variables that an operation reads outside its sources: in the roles readiness and backup_store, in the modules'
#: action plugin, or as another variable's default.
READ_INDIRECTLY = {
    UsedBy.FAILOVER: {
        *("dsm_store_venv", "dsm_store_wheelhouse", "dsm_recovery_kit_days"),
        *("dsm_kubeconfig", "dsm_node_api_ca"),
    },
    UsedBy.SCHEDULING: {"dsm_backup"},
}
#: The playbooks whose entries in tests/support/tables/playbooks.yml must list an operation's variables.
PLAYBOOKS = {
    UsedBy.PRUNING: ("prune_backups", "list_backups"),
    UsedBy.SOURCE_CLEANING: ("clean_sources",),
    UsedBy.READINESS: ("report_readiness",),
}


@functools.cache
def read_code(place: str) -> str:
    """Return the code in a file or folder, without comment lines, role documentation or the table of variables."""
    paths = [ROOT / place, *(ROOT / place).rglob("*")]
    texts = []
    for path in paths:
        is_documentation = path.parent.name in ("meta", "table")
        if path.suffix in (".yml", ".j2", ".py") and not is_documentation:
            texts.append(re.sub(r"(?m)^ *#.*", "", path.read_text("utf-8")))
    return "\n".join(texts)


def find_read_variables(*places: str) -> set[str]:
    """Return the variables whose names appear as whole strings, which is how tasks and Python code look them up."""
    quoted = re.findall(r"""['"](dsm_\w+)['"]""", "\n".join(map(read_code, places)))
    return set(quoted) & set(variables.BY_NAME)


def list_names(is_selected) -> list[str]:
    return [variable.name for variable in variables.VARIABLES if is_selected(variable)]


def test_each_variable_is_declared_once() -> None:
    assert [variable.name for variable in variables.VARIABLES] == list(variables.BY_NAME)


def test_each_variable_is_read() -> None:
    read = find_read_variables("playbooks", "roles", "plugins/plugin_utils", "plugins/module_utils", "plugins/filter")
    for template in re.findall(r"(?s)\{\{.*?\}\}", read_code("playbooks")):
        read.update(re.findall(r"\bdsm_\w+", template))
    unread = sorted(set(variables.BY_NAME) - read)

    assert unread == [], "read each variable with the _setting filter or with Settings, or remove its declaration"


def test_other_is_declared_exactly_if_no_listed_operation_is() -> None:
    assert list_names(lambda one: not one.used_by) == []
    assert list_names(lambda one: UsedBy.OTHER in one.used_by and len(one.used_by) > 1) == []


@pytest.mark.parametrize("user", SOURCES)
def test_an_operation_reads_only_variables_that_declare_it(user: UsedBy) -> None:
    declared = set(variables.list_used_by(user))
    undeclared = find_read_variables(*SOURCES[user]) - declared - READ_WITHOUT_DECLARATION.get(user, set())

    assert sorted(undeclared) == [], f"add {user} to used_by"


@pytest.mark.parametrize("user", SOURCES)
def test_an_operation_reads_every_variable_that_declares_it(user: UsedBy) -> None:
    unread = set(variables.list_used_by(user)) - find_read_variables(*SOURCES[user])
    unread -= READ_INDIRECTLY.get(user, set())

    assert sorted(unread) == [], f"remove {user} from used_by, or read the variable in {SOURCES[user]}"


def test_exactly_the_variables_of_a_deletion_stop_it() -> None:
    stopping = list_names(lambda one: one.if_unreadable.stops_deletion)

    assert sorted(stopping) == variables.list_used_by(*DELETING), "the default must not decide what is deleted"


def test_every_age_of_a_deletion_is_checked_for_months_and_days() -> None:
    ages = set(variables.list_used_by(*DELETING)) & set(variables.DURATIONS)
    checked = set(variables.list_with_check(Check.RETENTION_AGE))

    assert sorted(ages - checked) == [], "add Check.RETENTION_AGE to checks"
    assert sorted(checked - ages) == [], (
        "Check.RETENTION_AGE is only for a DURATION that PRUNING or SOURCE_CLEANING uses: "
        "remove the check, or correct the type or used_by"
    )


def test_a_mistyped_name_cannot_make_a_deletion_keep_less() -> None:
    # If one of these limits is missing, nothing is deleted because of it.
    limits = {"dsm_max_age", "dsm_max_copies", "dsm_source_clean_older_than"}
    # These describe the backups. Only check_setup reports a mistyped name.
    descriptions = {"dsm_master_key_rotated_at", "dsm_required_parts"}
    unguarded = set(variables.list_used_by(*DELETING)) - set(variables.list_with_check(Check.MISTYPED_NAME))

    assert unguarded == limits | descriptions, "add Check.MISTYPED_NAME to checks"


def test_the_durations_of_a_failover_are_checked_before_its_first_step() -> None:
    # The planner reads the first two itself, and a failover verifies without the third.
    not_read_by_steps = {"dsm_backup_max_age", "dsm_target_data_loss", "dsm_max_lag"}
    durations = set(variables.list_used_by(UsedBy.FAILOVER)) & set(variables.DURATIONS)

    assert durations - not_read_by_steps == set(variables.list_with_check(Check.BEFORE_FIRST_STEP))


def test_only_commands_secrets_and_permissions_count_as_missing() -> None:
    def is_ordinary(variable: Variable) -> bool:
        return variable.repeated not in (variables.HIDDEN, variables.DECISION)

    # dsm_isolation stands for the isolation commands.
    assert list_names(lambda one: one.if_unreadable.counts_as_missing and is_ordinary(one)) == ["dsm_isolation"]


def test_every_group_variable_selects_hosts() -> None:
    groups = {name for name in variables.BY_NAME if name.endswith("_group")}

    assert groups <= set(variables.list_with_check(Check.SAME_ON_ALL_HOSTS))
    assert set(variables.list_with_check(Check.SAME_ON_ALL_HOSTS)) <= set(variables.list_used_by(UsedBy.HOST_SELECTION))


def test_the_recovery_kit_includes_the_controller_files_that_roles_look_up() -> None:
    pattern = r"'(dsm_\w+)' \| kmsops\.fortanix_dsm\._setting\S* \| kmsops\.fortanix_dsm\._find_controller_files"
    looked_up = set(re.findall(pattern, read_code("roles") + read_code("playbooks")))
    in_jobs = r'find_controller_file\(.*?setting\("(dsm_\w+)"'
    looked_up.update(re.findall(in_jobs, read_code(JOBS)))
    needed_to_build_the_kit = {name for name in looked_up if name.startswith("dsm_recovery_kit_")}

    assert looked_up
    assert looked_up - needed_to_build_the_kit <= set(variables.list_used_by(UsedBy.KIT_FILES))


@pytest.mark.parametrize("user", PLAYBOOKS)
def test_the_playbook_reference_lists_the_variables_of_an_operation(user: UsedBy) -> None:
    table = read_table()
    entries = {}
    for section in table["sections"].values():
        entries.update(section)
    for playbook in PLAYBOOKS[user]:
        listed = expand_headings(entries[playbook]["variables"] + table["common_variables"])
        assert sorted(set(variables.list_used_by(user)) - listed) == [], f"{playbook} in tables/playbooks.yml"


@pytest.mark.parametrize("role", sorted(path.name for path in (ROOT / "roles").iterdir()))
def test_a_role_documents_the_variables_behind_its_options(role: str) -> None:
    specification = (ROOT / "roles" / role / "meta/argument_specs.yml").read_text("utf-8")
    documented = set(re.findall(r"dsm_\w+", specification))
    undocumented = sorted(find_read_variables(f"roles/{role}/defaults") - documented)

    assert undocumented == [], (
        f"describe the option in roles/{role}/meta/argument_specs.yml, with 'Defaults to the variable C(dsm_NAME).'"
    )


@pytest.mark.parametrize("user", sorted(DELETING, key=str))
def test_each_variable_of_a_deletion_has_a_role_option(user: UsedBy) -> None:
    role = SOURCES[user][0]
    documented = set(re.findall(r"dsm_\w+", (ROOT / role / "meta/argument_specs.yml").read_text("utf-8")))

    assert sorted(set(variables.list_used_by(user)) - documented) == [], (
        f"read the variable in {role}, and run make pages"
    )


@pytest.mark.parametrize("tasks", ["main.yml", "list.yml"])
def test_pruning_and_its_preview_both_receive_every_pruning_variable(tasks: str) -> None:
    """Otherwise list_backups would show a different plan from the one that prune_backups carries out."""
    code = read_code(f"roles/backup_prune/tasks/{tasks}")
    for private, definition in yaml.safe_load(read_code("roles/backup_prune/vars/main.yml")).items():
        if re.search(rf"\b{private}\b", code):
            code += f"\n{definition}"
    missing = [name for name in variables.list_used_by(UsedBy.PRUNING) if f"'{name}'" not in code]

    assert missing == [], f"pass each variable to the module in roles/backup_prune/tasks/{tasks}"


def test_the_example_in_the_recipe_is_a_real_declaration() -> None:
    page = (ROOT / "docs/development/recipes.md").read_text("utf-8")
    (example,) = re.findall(r"(?s)```python\s+(Variable\(.*?)```", page)
    table = (ROOT / "plugins/module_utils/_base/settings/table/retention.py").read_text("utf-8")

    assert " ".join(example.split()) in " ".join(table.split()), "copy the declaration to recipes.md"
