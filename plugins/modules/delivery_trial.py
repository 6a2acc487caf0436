#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: delivery_trial
short_description: (Private) Test a backup destination
version_added: 0.4.0
description:
  - Runs on the backup store. Logs in once with the password, and writes and removes the file C(.kmsops-trial.tmp). It
    then uses the store's SSH key to list the sources on other hosts.
  - The password is sent only to the store itself, or to a host whose key is in O(known_hosts).
  - A failed test is reported in the result, and does not fail the task.
requirements:
  - paramiko 3.5 or newer
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.store_group
  - kmsops.fortanix_dsm.store
  - kmsops.fortanix_dsm.store.cluster
attributes:
  check_mode:
    details: No tests are run.
  diff_mode:
    support: none
    details: Writing a record is not reported as a change.
options:
  scp:
    description: The C(scp) section of C(dsm_recovery_backup) or, with O(production), of C(dsm_backup).
    type: dict
    default: {}
    suboptions:
      server_ip:
        description: The destination host.
        type: str
      authmode:
        description: Only V(password) can be tested.
        type: str
      username:
        description: The account.
        type: str
      password:
        description: The account's password.
        type: str
      path:
        description: The destination directory.
        type: str
  sources:
    description: C(dsm_recovery_sources).
    type: list
    elements: raw
    default: []
  clients:
    description:
      - Addresses of the nodes that would deliver backups. If the destination is the store, its sshd must allow them to
        log in.
    type: list
    elements: str
    default: []
  ssh_versions:
    description:
      - The output of C(ssh -V) on each of these nodes. If a version is unknown or older than OpenSSH 9, a second login
        tests whether the account accepts the legacy C(scp) protocol.
    type: dict
    default: {}
  key_file:
    description: The store's SSH key.
    type: path
    required: true
  known_hosts:
    description: The store's known hosts file.
    type: path
    required: true
  production:
    description: Test a new login for production. Only the delivery is tested, and the result is not recorded.
    type: bool
    default: false
  drill:
    description:
      - The rehearsal in whose record the test results are saved. If omitted, results that have changed are saved in the
        record of the last finished rehearsal.
    type: str
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

import time
import typing as t

from ..module_utils._base.errors import DsmError
from ..module_utils._base.module import ModuleContext, ModuleOutcome, run_module
from ..module_utils._base.parsers.json_documents import format_utc_time
from ..module_utils._base.problems import Problem
from ..module_utils._drills import delivery_tries, drill_files
from ..module_utils._drills.delivery_tries import FAILED, UNTRIED, WORKED, DeliveryTry
from ..module_utils._sftp.ssh import SshTarget
from ..module_utils._ship import delivery_trial
from ..module_utils._store.options import ONE_NAME, build_store_spec, open_chosen_store
from ..module_utils._store.store import ClusterStore

Params = t.Mapping[str, t.Any]


def find_store(params: Params) -> ClusterStore | None:
    """Return this cluster's part of the store, which does not exist yet during initial setup."""
    try:
        return open_chosen_store(params)
    except DsmError:
        if params["drill"]:
            raise
        return None


def record_tries(store: ClusterStore, drill_id: str | None, tries: t.Sequence[DeliveryTry]) -> dict[str, t.Any]:
    """Add the test results to a record, and return the record."""
    records = drill_files.read_drills(store)
    if drill_id:
        candidates = [drill for drill in records if drill["id"] == drill_id]
    else:
        candidates = [drill for drill in records if drill.get("ended")]
        tries = delivery_tries.select_changed_tries(tries, delivery_tries.list_recorded_tries(records))
    if not candidates or not tries:
        return {}
    drill = delivery_tries.add_tries(candidates[-1], tries)
    drill_files.write_drill(store, drill)
    return drill


def build_store_login(params: Params) -> SshTarget:
    return SshTarget("", "", key_file=params["key_file"], known_hosts=params["known_hosts"], connect_timeout=15)


def run_production_trial(context: ModuleContext) -> ModuleOutcome:
    params = context.params
    tries = [] if context.check_mode else [delivery_trial.try_delivery(params["scp"], build_store_login(params), 0)]
    return ModuleOutcome(
        False,
        reasons=[delivery_trial.explain_production_failure(one).as_dict() for one in tries if one.result == FAILED],
        untried=[delivery_trial.explain_production_obstacle(one) for one in tries if one.result == UNTRIED],
        doubts=[],
        scp_doubt="",
        worked=[f"A test delivery to {one.place} worked." for one in tries if one.result == WORKED],
        drill={},
    )


def run_delivery_tries(context: ModuleContext, store: ClusterStore | None) -> list[DeliveryTry]:
    params = context.params
    sizes = [(drill.get("backup") or {}).get("bytes") for drill in drill_files.read_drills(store)] if store else []
    needed = next(filter(None, reversed(sizes)), 0)
    login = build_store_login(params)
    senders = delivery_trial.inspect_senders(context)
    tries = delivery_trial.try_delivery_and_pulls(params["scp"], params["sources"], login, needed, senders)
    playbook = delivery_tries.REHEARSE if params["drill"] else delivery_tries.CHECK_SETUP
    return [one._replace(at=format_utc_time(time.time()), by=playbook) for one in tries]


def run_delivery_trial(context: ModuleContext) -> ModuleOutcome:
    if context.params["production"]:
        return run_production_trial(context)
    store = find_store(context.params)
    tries = [] if context.check_mode else run_delivery_tries(context, store)
    failed = [Problem(one.code, one.message, one.ways) for one in tries if one.result == FAILED]
    drill: dict[str, t.Any] = {}
    try:
        drill = record_tries(store, context.params["drill"], tries) if store else {}
    except (OSError, DsmError) as error:
        context.warn(
            f"Could not record the dsm_recovery_backup test, so the readiness report will not include it: {error}"
        )
    return ModuleOutcome(
        False,
        reasons=[reason.as_dict() for reason in failed],
        untried=[one.sentence for one in tries if one.result == UNTRIED],
        doubts=[one.sentence for one in tries if one.doubt],
        scp_doubt=next((one.why for one in tries if one.may_refuse_scp), ""),
        worked=[one.sentence for one in tries if one.result == WORKED],
        drill=drill,
    )


def main() -> None:
    scp: dict[str, t.Any] = {name: {"type": "str"} for name in ("server_ip", "authmode", "username", "path")}
    scp["password"] = {"type": "str", "no_log": True}
    spec = {
        **build_store_spec("cluster"),
        "scp": {"type": "dict", "default": {}, "options": scp},
        "sources": {"type": "list", "elements": "raw", "default": []},
        "clients": {"type": "list", "elements": "str", "default": []},
        "ssh_versions": {"type": "dict", "default": {}},
        "key_file": {"type": "path", "required": True, "no_log": False},
        "known_hosts": {"type": "path", "required": True},
        "production": {"type": "bool", "default": False},
        "drill": {"type": "str"},
    }
    run_module(spec, run_delivery_trial, mutually_exclusive=ONE_NAME)


if __name__ == "__main__":
    main()
