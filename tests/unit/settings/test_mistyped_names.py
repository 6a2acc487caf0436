# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run refuses options that were meant for the collection, and leaves all other variables alone."""

from __future__ import annotations

import datetime
import re
from pathlib import Path

import pytest
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.vars import manager
from ansible.vars.hostvars import HostVars

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import build_rerun
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem, read_ways
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.reasons import build_override_command
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import extra_variables, mistyped_names

ID = "00000007-20261122T005300Z"
TIME = "2026-11-22T12:00:00Z"
BEFORE = f"before:{TIME}"
PLAYBOOKS = Path(__file__).parents[3] / "playbooks"


@pytest.fixture
def check(monkeypatch):
    def check_run(typed, inventory=(), **options):
        monkeypatch.setattr(manager, "load_extra_vars", lambda loader: dict(typed))
        loader = DataLoader()
        hosts = InventoryManager(loader, parse=False)
        hosts.add_host("dr1", group="all")
        hosts.get_host("dr1").vars.update(inventory)
        merged = manager.VariableManager(loader=loader, inventory=hosts)
        hostvars = HostVars(inventory=hosts, variable_manager=merged, loader=loader)
        return extra_variables.check_extra_variables(hostvars, ["dr1"], **options)

    return check_run


@pytest.mark.parametrize(
    ("name", "value", "fix"),
    [
        ("dsm_open_servce", True, "-e dsm_open_service=true"),
        ("dsm_service_open", "true", "-e dsm_open_service=true"),
        ("dms_open_service", "true", "-e dsm_open_service=true"),
        ("dsm_accpet", "STALE", "-e dsm_accept=STALE"),
        ("dsm_kep", "30", "rename dsm_kep to dsm_keep."),
        ("dsm_backupid", BEFORE, f"-e dsm_backup_id={BEFORE}"),
        ("DSM_backup-id", ID, f"-e dsm_backup_id={ID}"),
        ("dsm_backup", ID, f"-e dsm_backup_id={ID}"),
        ("dsm_recovery_backup", BEFORE, f"-e dsm_backup_id={BEFORE}"),
        ("dr_restore_bakup", BEFORE, f"-e dsm_backup_id={BEFORE}"),
        ("dr_restore_backup", ID, f"-e dsm_backup_id={ID}"),
        ("back_out", "true", "-e dsm_back_out=true"),
        ("rehearsal_expand", False, "-e dsm_rehearsal_expand=false"),
        ("dsm_backup_no", ID, f"-e dsm_backup_id={ID}"),
        ("backup_id", ID, f"-e dsm_backup_id={ID}"),
        ("bakup_id", BEFORE, f"-e dsm_backup_id={BEFORE}"),
        ("before", datetime.datetime.fromisoformat("2026-11-22T13:00:00+01:00"), f"-e dsm_backup_id={BEFORE}"),
        ("before", "2026-11-22", "-e dsm_backup_id=before:YYYY-MM-DDTHH:MM:SSZ"),
        ("before", "14:30", "-e dsm_backup_id=before:YYYY-MM-DDTHH:MM:SSZ"),
        ("dsm_restore_point", TIME, f"-e dsm_backup_id={BEFORE}"),
        ("dsm_backup_before", TIME, f"-e dsm_backup_id={BEFORE}"),
        ("dsm_good_until", TIME, f"-e dsm_backup_id={BEFORE}"),
        ("dsm_disaster_time", TIME, f"-e dsm_disaster_at={TIME}"),
        ("dsm_disater_at", TIME, f"-e dsm_disaster_at={TIME}"),
        ("disaster_at", TIME, f"-e dsm_disaster_at={TIME}"),
    ],
)
def test_a_mistyped_option_is_refused_with_its_correction(check, name, value, fix):
    (reason,) = check({name: value})
    assert reason["code"] == "VARIABLE_UNKNOWN" and name in reason["message"]
    assert fix in reason["remedy"]


@pytest.mark.parametrize(
    "typed",
    [
        {"dsm_ticket": "CHG1", "dsm_version": "5.2", "dsm_app_key": "x", "dsm_db_host": "x", "dsm_api_port": 443},
        {"dsm_backup_dir": "/srv", "dsm_installed_at": TIME, "dsm_cert_valid_until": TIME, "dsm_disaster_site": "oor"},
        {"serial": 1, "confirm": "yes", "keep": 3, "max_age": "1d", "run_id": 7, "backup": True, "api_key": "x"},
        {"backup_id": 42, "before": "deploy", "backup_time": "02:00", "db_backup_id": ID, "not_before": TIME},
        {"last_good_backup": ID, "hsm_api_key": "x", "sdm_api_key": "x", "vault_dsm_api_key": "", 7: "x"},
        {"awx_job_id": 7, "tower_user_name": "ada", "kmsops_verdict": "x", "__dsm_after_restore": True},
        {"backup_id": ID, "dsm_backup_id": ID},
        {"DSM_API_KEY": "x", "dsm_api_key": "x"},
        {"dsm_backup": {"cron_schedule": "0 * * * *"}, "dr_restore_push_user": "ada"},
        {"_raw_params": "Lovelace"},
    ],
)
def test_other_variables_do_not_stop_a_run(check, typed):
    assert check(typed) == []


def test_the_values_of_unrelated_variables_are_not_evaluated():
    assert mistyped_names.find_mistyped_options(["dsm_ticket", "db_password"], pytest.fail) == []


def test_an_unanswered_survey_question_does_not_excuse_a_typo(check):
    assert check({"backup_id": ID, "dsm_backup_id": ""})
    assert check({"dsm_open_servce": True, "dsm_open_service": False})


def test_a_retention_variable_without_its_prefix_stops_deletion(check):
    (reason,) = check({"keep": 100}, deletes_backups=True)
    assert "rename keep to dsm_keep" in reason["remedy"]


def test_only_a_mistyped_decision_counts_in_a_playbook(check):
    def check_play(**given):
        return check({}, of_playbook=list(given), task_vars=given)

    assert check_play(dsm_backupid=BEFORE) and check_play(dsm_open_servce=True) and check_play(dsm_backup=ID)
    assert check_play(backup_id=ID, back_out=True, dsm_store_pth="/srv") == []
    # A task's context has already rendered dsm_backup_id: "{{ dsm_restore_point }}".
    assert check_play(dsm_restore_point=BEFORE, dsm_backup_id=BEFORE) == []


def test_only_a_mistyped_choice_counts_in_the_inventory(check):
    assert check({}, {"dsm_open_servce": True, "backup_id": ID}) == []
    assert check({}, {"dsm_restore_point": TIME})
    assert check({}, {"disaster_at": TIME})


@pytest.mark.parametrize("name", ["dsm_api_kkey", "dsm_recovery_kit_password", "dsm_probe_pasword"])
def test_a_value_that_may_be_secret_is_not_quoted(check, name):
    (reason,) = check({name: "pl4nted"})
    assert "pl4nted" not in str(reason)


def test_each_name_can_be_overridden_where_it_cannot_be_removed(check):
    typed = {"dsm_open_servce": True, "before": TIME}
    override = build_override_command(map(Problem.from_dict, check(typed)), "STALE").variables["dsm_accept"]
    assert override == "STALE,VARIABLE_UNKNOWN:dsm_open_servce,VARIABLE_UNKNOWN:before"
    assert check(typed, accepted=override) == []
    assert check(typed, accepted="VARIABLE_UNKNOWN,VARIABLE_UNKNOWN:dsm_open_servce")


def test_a_rerun_corrects_all_names_or_none(check):
    (reason,) = check({"dsm_open_servce": True, "before": TIME})
    assert [way.command for way in read_ways(reason)] == [build_rerun(dsm_open_service="true", dsm_backup_id=BEFORE)]
    (reason,) = check({"dsm_open_servce": True, "dsm_store_pth": "/srv"})
    assert not any(way.command for way in read_ways(reason))


@pytest.mark.parametrize(
    ("typed", "code"),
    [
        ({"_raw_params": f"dsm_backup_id:{BEFORE}"}, "BACKUP_ID_INVALID"),
        ({"_raw_params": f"dsm_backup_id: {ID}"}, "BACKUP_ID_INVALID"),
        ({"_raw_params": BEFORE}, "BACKUP_ID_INVALID"),
        ({f"dsm_backup_id:{ID}": None}, "BACKUP_ID_INVALID"),
        ({"_raw_params": "dsm_open_service"}, "VARIABLE_TYPE"),
        ({"_raw_params": "dsm_api_key:pl4nted"}, "VARIABLE_TYPE"),
    ],
)
def test_an_option_without_an_equals_sign_is_not_ignored(check, typed, code):
    (reason,) = check(typed)
    assert reason["code"] == code and "pl4nted" not in str(reason)


def list_first_imports(playbook: Path) -> list[str]:
    first = re.search(r"^- name: .*\n  ansible.builtin.import_playbook: (\S+)", playbook.read_text(), re.MULTILINE)
    return [first[1], *list_first_imports(playbook.parent / first[1])] if first else []


def test_every_playbook_checks_its_options():
    unchecked = [one for one in PLAYBOOKS.glob("*.yml") if "private/select_hosts.yml" not in list_first_imports(one)]
    assert unchecked == []
