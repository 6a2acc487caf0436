#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: report_readiness
short_description: Report whether DSM could be recovered
version_added: 0.2.0
description:
  - Compares the stored backups, the event log and the recorded rehearsals with the observed state of production and the
    DR nodes. Reports which backup and node a recovery would use, how much data would be lost, how long the recovery
    would take, and what is missing.
  - Without O(production) and O(standby), the report relies on the event log alone, and the best possible verdict is at
    risk.
  - If O(production) is running a different DSM version from the version in the event log, the module records the
    upgrade so that pruning can take it into account.
  - The store returns its records and writes the files. The controller assesses the records, so a task cannot use
    C(async).
  - The C(report_readiness) playbook collects the input for this module.
options:
  cluster_id:
    description: ID of the cluster. By default, all clusters in the store are reported.
  name:
    description: Display name of the cluster, for example its service name.
    type: str
    default: ''
  production:
    description: RV(kmsops.fortanix_dsm.cluster_info#module:cluster) from a healthy member. Empty if no member responds.
    type: dict
    default: {}
  silence:
    description: The reason why no production node is responding.
    type: str
    default: ''
  standby:
    description: The standby hosts.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the node in Kubernetes.
        type: str
        required: true
      role:
        description: V(dr) for DR nodes. V(former) for hosts of a former production cluster.
        type: str
        choices: [dr, spare, former]
        required: true
      datacenter:
        description: Data centre of the host.
        type: str
        default: ''
      state:
        description: Result of the P(kmsops.fortanix_dsm.node_state#role) role. Empty if the host is unreachable.
        type: dict
        default: {}
      silence:
        description: The reason why the host is not responding.
        type: str
        default: ''
      remedy:
        description: Private. The fix if the host is reachable but could not be queried.
        type: str
        default: ''
  missing:
    description: Unset variables that a recovery requires, each with the article that describes its value.
    type: dict
    default: {}
  attested:
    description:
      - Operators' answers to questions in the report. An answer is valid for 90 days, except that an answer to
        C(SCP_PROTOCOL) is valid for the DSM version that is its subject.
    type: list
    elements: dict
    default: []
    suboptions:
      code:
        description: Code of the fact that the question is about.
        type: str
        required: true
      subject:
        description: Subject of this fact.
        type: str
        required: true
      by:
        description: Name of the operator who answered.
        type: str
        required: true
      at:
        description: Time of the answer (UTC).
        type: str
        required: true
  rotated_at:
    description: Time at which production's master key was last rotated (UTC).
    type: str
    default: ''
  cron_schedule:
    description: Backup schedule as in C(config.yaml), in UTC.
    type: str
    default: ''
  grace:
    description: Time allowed for a backup to reach the store after its scheduled time, in seconds.
    type: float
    default: 3600
  target_data_loss:
    description: RPO target, in seconds. If omitted, 26 hours are allowed.
    type: int
  target_recovery_time:
    description: Recovery time objective (RTO), in seconds.
    type: int
  recovery_kit_days:
    description:
      - Maximum age of the newest recovery kit, in days. An older or missing kit puts the cluster at risk. V(0) disables
        the check.
      - If omitted, the limit is 31 days, and the check is skipped for a cluster that has never had a kit.
    type: int
  controller_time:
    description:
      - The controller's time, in seconds since the epoch. If the store's clock is behind, the report says so and
        calculates ages from this time.
    type: float
  fail_when:
    description: The verdict at which RV(fails) becomes true. Worse verdicts also set it.
    type: str
    choices: [not_ready, at_risk, never]
    default: at_risk
  output:
    description: JSON file to write RV(report) to. M(kmsops.fortanix_dsm.report_page) renders it as HTML.
    type: path
  brief:
    description: Private. Whether to omit the rehearsals from the results, because Ansible handles large results slowly.
    type: bool
    default: false
    version_added: 0.6.0
  watchers:
    description: Private. The state of each quorum watcher.
    type: dict
    default: {}
  second_stores:
    description: Private. What the second stores have reported.
    type: dict
    default: {}
  python_failure:
    description: Private. Why the store's Python environment does not work.
    type: str
    default: ''
  directories:
    description: Private. The directories that the controller asks the store to look for.
    type: list
    elements: str
    default: []
  texts:
    description: Private. The contents that the controller asks the store to write to O(metrics) and O(output).
    type: dict
    default: {}
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.store_group
  - kmsops.fortanix_dsm.store
  - kmsops.fortanix_dsm.store.cluster
  - kmsops.fortanix_dsm.store.parts
  - kmsops.fortanix_dsm.store.metrics
attributes:
  check_mode:
    details: The files for O(metrics) and O(output) are not written, and no upgrade is recorded.
  diff_mode:
    support: none
    details: This module does not return a diff.
seealso:
  - module: kmsops.fortanix_dsm.backup_info
"""

EXAMPLES = r"""
- name: Report whether the cluster could be recovered now, from the event log alone
  kmsops.fortanix_dsm.report_readiness:
    store: /srv/dsm-store
    target_data_loss: 7200
    target_recovery_time: 14400
    metrics: /var/lib/node_exporter/dsm-readiness.prom
  register: readiness
"""

RETURN = r"""
report:
  description: The report for the cluster with the worst verdict.
  returned: success
  type: dict
  contains:
    verdict:
      description: V(ready), V(at_risk) or V(not_ready).
      type: str
    sentence:
      description: Verdict and main reason.
      type: str
    recovery:
      description: The C(backup) and the C(node) that a recovery would use, and when the backup was taken.
      type: dict
    data_loss:
      description: The data loss in C(seconds), and whether the C(target) is C(met).
      type: dict
    recovery_time:
      description: >-
        The estimated recovery time, from C(low) to C(high) seconds, and the basis for the estimate (C(based_on)).
      type: dict
    problems:
      description:
        - The problems that the summary prints, most harmful first, each with a C(code) and a C(message). In the
          playbook's report, they include outstanding work that does not affect the verdict.
      type: list
      elements: dict
      version_added: 0.8.0
    steps:
      description: The next steps that the summary prints, in order. Their format is private.
      type: list
      elements: dict
      version_added: 0.8.0
    facts:
      description:
        - All facts, worst first. C(source) is V(observed), V(proved) by a restore, V(attested) by an operator, or
          V(unknown). C(remedy) has the steps and commands that fix the problem.
      type: list
      elements: dict
    protection:
      description: The follow-up tasks after a failover or a move. Each outstanding task has a C(remedy).
      type: list
      elements: dict
    needs:
      description:
        - Each credential, host and operation that a failover requires (C(what)), with C(worked_at) and a C(note).
        - C(result) is V(worked), V(failed), V(untried), or V(untriable) if no run can test it.
        - C(node) is the DR node or spare node that it concerns, or empty.
      type: list
      elements: dict
      version_added: 0.4.0
    next:
      description: The checks that will fail next, and when.
      type: list
      elements: dict
    nodes:
      description: The production and standby nodes.
      type: list
      elements: dict
    backups:
      description: The newest backups, and which DR node can decrypt them.
      type: list
      elements: dict
    drills:
      description: >-
        The recorded rehearsals and recoveries, without their steps. Damaged records are omitted, and so are passed
        rehearsals that the event log does not confirm.
      type: list
      elements: dict
reports:
  description: The reports for all clusters, worst first.
  returned: success
  type: list
  elements: dict
lines:
  description: A short version of the reports, for a terminal.
  returned: success
  type: list
  elements: str
protection:
  description: After a failover or a move, the completed and outstanding steps to protect production again.
  returned: success
  type: list
  elements: str
line:
  description: Verdict and main reason of the worst cluster.
  returned: success
  type: str
fails:
  description: Whether any verdict is O(fail_when) or worse.
  returned: success
  type: bool
"""

import json
import typing as t

from ..module_utils._base.errors import Refused
from ..module_utils._base.filesystem import disk
from ..module_utils._base.module import ModuleContext, ModuleOutcome, run_module
from ..module_utils._base.output.playbook_commands import build_prepare_command
from ..module_utils._base.parsers import cron
from ..module_utils._base.problems import Way
from ..module_utils._drills.store_records import RecordRequest, read_store_records
from ..module_utils._store.ledger.upgrades import record_upgrade
from ..module_utils._store.metrics import require_metrics_path
from ..module_utils._store.options import ONE_NAME, build_store_spec, read_cluster_options
from ..module_utils._store.retention.free_space import DiskSpace
from ..module_utils._store.retention.prune import plan_pruning
from ..module_utils._store.retention.reasons_to_keep import list_reasons_to_keep
from ..module_utils._store.retention.retention_policy import RetentionPolicy
from ..module_utils._store.store_info import open_stores


def _build_required_text_options(*names: str, **more: t.Any) -> dict[str, t.Any]:
    return {**{name: {"type": "str", "required": True} for name in names}, **more}


def argument_spec() -> dict[str, t.Any]:
    """Return the options of the module."""
    text = {"type": "str", "default": ""}
    facts = {"type": "dict", "default": {}}
    host = _build_required_text_options("name", datacenter=text, state=facts, silence=text, remedy=text)
    host["role"] = {"type": "str", "choices": ["dr", "spare", "former"], "required": True}
    answer = _build_required_text_options("code", "subject", "by", "at")
    return {
        **build_store_spec("cluster", "parts", "metrics"),
        "name": text,
        "production": facts,
        "silence": text,
        "standby": {"type": "list", "elements": "dict", "default": [], "options": host},
        "missing": facts,
        "attested": {"type": "list", "elements": "dict", "default": [], "options": answer},
        "rotated_at": text,
        "cron_schedule": text,
        "grace": {"type": "float", "default": 3600},
        "target_data_loss": {"type": "int"},
        "target_recovery_time": {"type": "int"},
        "recovery_kit_days": {"type": "int"},
        "controller_time": {"type": "float"},
        "fail_when": {"type": "str", "choices": ["not_ready", "at_risk", "never"], "default": "at_risk"},
        "output": {"type": "path"},
        "brief": {"type": "bool", "default": False},
        "watchers": facts,
        "second_stores": facts,
        "python_failure": text,
        "directories": {"type": "list", "elements": "str", "default": []},
        "texts": facts,
    }


def report_readiness(context: ModuleContext) -> ModuleOutcome:
    """Return the records of each cluster or, when the action plugin calls again, write the files."""
    params = context.params
    require_metrics_path(params["metrics"])
    if params["texts"]:
        for option in ("metrics", "output"):
            if params[option] and not context.check_mode:
                disk.write_to_store(params[option], params["texts"][option].encode(), mode=0o644)
        return ModuleOutcome(False)

    schedule = _parse_schedule(params["cron_schedule"])
    controller_time = params["controller_time"] or 0.0
    request = RecordRequest(params["require"], params["directories"], schedule, params["grace"], controller_time)
    keep_all = RetentionPolicy(keep=1, rotated_at=params["rotated_at"])
    records = []
    for store in open_stores(params["store"], **read_cluster_options(params)):
        if not context.check_mode:
            record_upgrade(store, params["production"])
        entries = store.entries()
        stored = plan_pruning(store, entries, keep_all, list_reasons_to_keep, DiskSpace())
        records.append(read_store_records(store, entries, stored, request))
    if not records:
        ship = Way("otherwise, ship the first backup by preparing a DR node", build_prepare_command())
        raise Refused(
            f"The store {params['store']} is empty.", "STORE_EMPTY", ["If it held backups, mount its disk.", ship]
        )
    # Ansible copies and inspects every value of a result, so one string is much faster.
    return ModuleOutcome(False, records=json.dumps(records, separators=(",", ":")))


def _parse_schedule(text: str) -> cron.CronSchedule | None:
    try:
        return cron.parse_cron_schedule(text) if text else None
    except cron.CronError as error:
        raise Refused(
            f"The schedule {text!r} is invalid: {error}.", "BAD_SCHEDULE", "Correct dsm_backup_schedule."
        ) from None


def main() -> None:
    """Entry point."""
    run_module(argument_spec(), report_readiness, mutually_exclusive=ONE_NAME)


if __name__ == "__main__":
    main()
