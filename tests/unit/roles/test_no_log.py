# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``no_log = True`` in ansible.cfg hides what other programs print, but not what a run says to people."""

from __future__ import annotations

import pytest
import yaml
from ansible import constants
from playbook_files import CHILDREN
from playbook_site import ROOT

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import CommandFailed
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.module import ModuleContext
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.process.runner import OperationResult
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.process.site_commands import SiteCommand
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.vendor_command import build_command_error
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output import failed_commands
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._redirect import dns_records, haproxy

#: The jobs that show messages or refuse. Their modules still follow the setting.
SHOWING_JOBS = (
    "account_announcement",
    "awx_import_check",
    "awx_role_check",
    "awx_settings_check",
    "awx_workflow_check",
    "backup_outlook",
    "clean_up_failure",
    "cleaning_proof",
    "command_check",
    "config_comparison",
    "delivery_check",
    "delivery_listing",
    "dr_node_choice",
    "environment_failure",
    "expansion_check",
    "first_answer",
    "heartbeat_check",
    "host_selection",
    "inventory_check",
    "job_host_keys",
    "join_plan",
    "kit_plan",
    "known_hosts_plan",
    "login_verdict",
    "option_check",
    "preflight_check",
    "production_check",
    "quorum_simulation",
    "readiness_input",
    "readiness_result",
    "record_check",
    "redirect_findings",
    "redirection_trial",
    "rehearsal_plan",
    "rejoin_result",
    "replication_plan",
    "replication_result",
    "retention_check",
    "role_selection",
    "role_settings",
    "role_summary",
    "round_plan",
    "setup_report",
    "shipment_plan",
    "shipment_result",
    "site_outlook",
    "site_status",
    "status_report",
    "step_failure",
    "store_plan",
    "tag_check",
    "transfer_failure",
    "transfer_report",
    "vacancy_check",
    "watcher_plan",
)
#: They run on the controller, and write nothing to the system log of a host.
FOR_PEOPLE = {
    "ansible.builtin.fail",
    *(f"kmsops.fortanix_dsm.{name}" for name in ("goal_check", "job_schedule", "plan", "refuse", "role_check", "show")),
    *(f"kmsops.fortanix_dsm.{name}" for name in SHOWING_JOBS),
}
FACTS_OF_THE_SUMMARY = {"__dsm_outlook"}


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


@pytest.mark.parametrize("no_log", [False, True])
def test_no_message_quotes_foreign_output_under_no_log(monkeypatch, no_log):
    monkeypatch.setattr(constants, "DEFAULT_NO_LOG", no_log)
    failed = {"failed": True, "rc": 1, "start": "now", "msg": "planted", "stderr": "planted"}
    step = {"service_name": "dsm.example.com", "trial": False, "settings": {"server": "ns", "backend": "dsm"}}
    context = ModuleContext({}, no_log=no_log)
    with pytest.raises(CommandFailed) as raised:
        context.runner.run(SiteCommand(["sh", "-c", "printf %s plan ted; false"]))
    ended = OperationResult(1, "planted", "now", attached=False, seconds=0.0, running=False)
    messages = [
        raised.value.message,
        build_command_error(context, "reset", ended, "and left data", "RESET_INCOMPLETE", "Repeat it.").message,
        failed_commands.describe_failed_commands(failed, [{"name": "isolate", "argv": ["firewall"]}]),
        str(failed_commands.read_step_failure(failed, {"name": "Copy", "no_log": no_log})),
        str(failed_commands.read_step_failure({"results": [failed]}, {"name": "Copy", "no_log": no_log})),
        str(dns_records.describe_nsupdate_failure([failed], step)),
        str(dns_records.describe_route53_failure([failed], step)),
        haproxy.plan_server_switch([{**failed, "__carry_out_balancer": "lb1"}], step)["problem"],
    ]
    assert [message for message in messages if ("planted" in message) == no_log] == []
