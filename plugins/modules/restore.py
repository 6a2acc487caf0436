#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: restore
short_description: Restore a DSM backup
version_added: 0.1.0
description:
  - Selects the first candidate that is not refused, and runs your restore commands for it in order. Each command runs
    as a detached operation.
  - Fortanix does not publish the restore commands, so O(steps) has no default. This module runs the checks before and
    after them.
  - Before the restore, the module checks that the host is the confirmed host, is declared for recovery and is isolated.
    Its cluster must be a single node created by M(kmsops.fortanix_dsm.cluster_create), and must not be production. The
    copied backup must be identical to the backup that the store verified, and the free space must be at least
    O(free_factor) times the backup size.
  - After the restore, the service's health check must return C(204) within O(health_timeout). If the service's
    certificate is not trusted, the module fails with C(API_CERTIFICATE). Fix the certificate problem and rerun the
    module to continue.
  - If one of the candidates has already been restored to the cluster, the cluster is left unchanged (C(changed=false)).
  - Each step is recorded in a journal on the node. An interrupted run is resumed if the result of every step is known.
    Otherwise the restore is incomplete, and you must reset the node and create its cluster again.
  - If another Ansible run created the cluster, keys may have been added since then. The module therefore first copies
    the database to C(kept_path) in O(appliance), where the copy is kept until you delete it. If the copy cannot be
    made, the restore is refused with V(NO_SPACE) or V(NOT_KEPT). To override the refusal, pass the value shown in the
    message to O(accept).
options:
  candidates:
    description:
      - Backups that were copied to this host, best first.
      - If the list is empty, the module fails with C(NO_CANDIDATE), and also reports any problems with O(secrets_path).
    type: list
    elements: dict
    required: true
    suboptions:
      id:
        description: ID of the backup in the store.
        type: str
        required: true
      path:
        description: Path of the copied file or directory on this host.
        type: path
        required: true
      sha256:
        description: SHA-256 that the store verified, of the file or of the directory tree.
        type: str
        required: true
      version:
        description: DSM version that created the backup. Defaults to O(expected_version).
        type: str
      snapshot_started:
        description: Time at which the snapshot started (UTC).
        type: str
      sealed_for:
        description: Nodes that the master key in the backup is sealed for, as in the manifest.
        type: list
        elements: dict
        default: []
      verified:
        description: Whether the store has verified the backup.
        type: bool
        default: false
      cluster_id:
        description: ID of the cluster that the backup belongs to.
        type: str
  steps:
    description:
      - Restore commands, in order. Arguments can contain C({archive}) (path of the copied backup), C({directory}) (the
        copied directory, or the directory of the copied file), C({backup_id}), C({config}), C({secrets}),
        C({kubeconfig}) and C({run_id}). Other placeholders are refused. At least one step must use the backup.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the step.
        type: str
        required: true
      argv:
        description: Command as a list of arguments. It does not run in a shell.
        type: list
        elements: str
        required: true
      key_error:
        description:
          - Regular expression that matches this command's output when it fails because the backup's master key cannot
            be decrypted on this node. On a match, the module fails with C(key_opens=false) in its C(details), which
            means that another backup may still be usable.
        type: str
        version_added: 0.2.0
  expected_version:
    description: DSM version that this host must run, for candidates that do not specify a version.
    type: str
  config:
    description: Path of C(config.yaml) on this host, for steps that need it.
    type: path
    default: /etc/dsm/config.yaml
  secrets_path:
    description:
      - Path of production's decrypted Kubernetes secrets on this host, for steps that restore them. Sites without SGX
        require these secrets.
      - If a step uses C({secrets}), the file must exist and have mode C(0600). Its contents are not returned or logged.
      - A file that is still encrypted (V(SECRETS_ENCRYPTED)) or clearly contains no secrets (V(SECRETS_INVALID)) is
        refused, unless you override the refusal.
    type: path
    default: /etc/dsm/secrets.yaml
    version_added: 0.2.0
  secrets_content:
    description:
      - The content of the decrypted Kubernetes secrets, as an alternative to O(secrets_path). C({secrets}) then refers
        to a file below C(/run), which is removed when the steps have finished.
    type: str
    version_added: 0.3.0
  data_path:
    description: A path on the database's file system, used to check the free space.
    type: path
    default: /var
  free_factor:
    description: Required free space on this file system, as a multiple of the size of the backup. The vendor does not
      document how much a restore needs.
    type: float
    default: 3
  keep_copy:
    description: Whether to copy the database before overwriting it, if another run created the cluster.
    type: bool
    default: true
    version_added: 0.4.0
  health_timeout:
    description:
      - Time to wait for the service after the last step, in seconds.
      - If the service is not up in time, the module fails with C(NOT_SERVING), and a second run continues to wait. A
        timeout does not show whether the master key can be decrypted. Only a step with O(steps[].key_error) can detect
        a decryption failure.
    type: float
    default: 600
  timeout:
    description: >-
      Time to wait for each step, in seconds. After a timeout, the step keeps running and a second run attaches to it.
    default: 7200
  state_dir:
    description: Directory in which this collection keeps its records on the node.
    type: path
    default: /var/lib/kmsops
  notes:
    description: Private. Notes to write first, as with M(kmsops.fortanix_dsm.node_notes), to save a separate call.
    type: dict
    default: {}
    version_added: 0.5.0
extends_documentation_fragment:
  - kmsops.fortanix_dsm.appliance
  - kmsops.fortanix_dsm.kubeconfig
  - kmsops.fortanix_dsm.confirmed
  - kmsops.fortanix_dsm.confirmed.role
  - kmsops.fortanix_dsm.accept
  - kmsops.fortanix_dsm.isolation
  - kmsops.fortanix_dsm.node.own_api
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.node_group
  - kmsops.fortanix_dsm.node.read_back
attributes:
  check_mode:
    details: Runs all checks and reads the copied backup, but does not run any step.
notes:
  - You can override V(UNVERIFIED), V(OLDER_THAN_JOIN), V(JOIN_UNKNOWN), V(VERSION), V(PLATFORM), V(FOREIGN_BACKUP) and
    V(LEDGER_MISSING) with O(accept), because trying a doubtful backup on an empty, isolated node does no harm.
  - Missing information, such as a scheduled backup's snapshot start time, does not cause a refusal.
seealso:
  - module: kmsops.fortanix_dsm.cluster_create
  - module: kmsops.fortanix_dsm.canary
  - name: Introduction to Fortanix DSM Backup and Restore
    description: The vendor's disaster recovery plan.
    link: https://support.fortanix.com/docs/introduction-to-fortanix-dsm-backup-and-restore
"""

EXAMPLES = r"""
# In a play on the DR node, following the cluster_create example.
- name: Read the event log, which the restore uses to identify production
  kmsops.fortanix_dsm.ledger:
    store: /srv/dsm-store
    state: read
  delegate_to: oor-store
  register: event_log

- name: Read the DR node's host key
  ansible.builtin.slurp:
    src: /etc/ssh/ssh_host_ed25519_key.pub
  register: host_key

# The account must accept the store's SSH key. See examples/vendor_plan.yml for suitable tasks.
- name: Copy the newest backup to the DR node
  kmsops.fortanix_dsm.backup_ship:
    state: staged
    store: /srv/dsm-store
    cluster_id: "{{ event_log.cluster_id }}"
    id: newest
    push:
      host: 203.0.113.11
      user: administrator
      path: /var/tmp/dsm-restore
      key_file: /etc/kmsops/pull_ed25519
      host_key: "{{ host_key.content | b64decode }}"
  delegate_to: oor-store
  vars:
    ansible_python_interpreter: /opt/kmsops/store-venv/bin/python3
  register: copied

- name: Verify that backup
  kmsops.fortanix_dsm.backup_verify:
    store: /srv/dsm-store
    ids: ["{{ copied.staged.id }}"]
  delegate_to: oor-store

- name: Restore the backup
  kmsops.fortanix_dsm.restore:
    confirm: oor-dsm1
    host_role: dr
    candidates:
      - id: "{{ copied.staged.id }}"
        path: "{{ copied.staged.path }}"
        sha256: "{{ copied.staged.sha256 }}"
        version: "{{ copied.staged.version }}"
        snapshot_started: "{{ copied.staged.snapshot_started }}"
        sealed_for: "{{ copied.staged.sealed_for }}"
        verified: true
    steps: "{{ dsm_restore_steps }}"
    isolation:
      service_name: dsm.example.com
      production_endpoints:
        - address: 192.0.2.11
        - address: 192.0.2.75
    api_address: 203.0.113.11
    api_host: dsm.example.com
"""

RETURN = r"""
restored_id:
  description: ID of the restored backup (in check mode, the backup that would be restored).
  returned: success
  type: str
  sample: 20261122T001000Z
state:
  description: V(restored), or V(planned) in check mode.
  returned: success
  type: str
  sample: restored
journal:
  description: The journal on the node.
  returned: success
  type: str
  sample: /var/lib/kmsops/restore.json
seconds:
  description: Time from the first step until the service responded, in seconds.
  returned: success
  type: float
  sample: 41.5
accepted:
  description: Refusals that were overridden with O(accept).
  returned: success
  type: list
  elements: dict
kept:
  description:
    - The copy of the database, as in RV(kmsops.fortanix_dsm.cluster_info#module:kept_copies). Null if none was made.
    - If the module fails after making the copy, this value is in C(details).
  returned: success
  type: dict
  version_added: 0.4.0
passed_over:
  description: Candidates that were skipped before the selected one, and why.
  returned: success
  type: list
  elements: dict
  sample: []
version:
  description: DSM version that the restored service reports. V(null) in check mode.
  returned: success
  type: str
  sample: 5.4.2031
before:
  description: The backup that was restored on this node before the run. Contains V(null) if there was none.
  returned: success
  type: dict
  sample: {restored: null}
after:
  description: Like RV(before), after the run (predicted in check mode).
  returned: success
  type: dict
  sample: {restored: 20261122T001000Z}
"""

import os
import time
import typing as t

from ..module_utils._api import client, health
from ..module_utils._base import errors, module
from ..module_utils._base.reasons import split_by_acceptance
from ..module_utils._cluster import cluster_reader, local_node, peer_results
from ..module_utils._lifecycle import node_notes, restore, restore_rules, restore_secrets, restore_states
from ..module_utils._lifecycle.copies import copy_rules
from ..module_utils._lifecycle.copies.pre_reset_copy import DatabaseKeeper
from ..module_utils._lifecycle.firewall import isolation_check
from ..module_utils._lifecycle.read_back import run_and_read_back

ARGUMENT_SPEC = {
    **module.build_kubeconfig_spec(7200.0),
    **module.build_confirm_role_spec(),
    **module.build_accept_spec(),
    **module.build_appliance_spec(),
    **isolation_check.build_isolation_spec(),
    **local_node.build_local_api_spec(),
    "candidates": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {
            "id": {"type": "str", "required": True},
            "path": {"type": "path", "required": True},
            "sha256": {"type": "str", "required": True},
            "version": {"type": "str"},
            "snapshot_started": {"type": "str"},
            "sealed_for": {"type": "list", "elements": "dict", "default": []},
            "verified": {"type": "bool", "default": False},
            "cluster_id": {"type": "str"},
        },
    },
    "steps": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "name": {"type": "str", "required": True},
            "argv": {"type": "list", "elements": "str", "required": True},
            "key_error": {"type": "str", "no_log": False},
        },
    },
    "expected_version": {"type": "str"},
    "config": {"type": "path", "default": "/etc/dsm/config.yaml"},
    "secrets_path": {"type": "path", "default": "/etc/dsm/secrets.yaml", "no_log": False},
    "secrets_content": {"type": "str", "no_log": True},
    "data_path": {"type": "path", "default": "/var"},
    "free_factor": {"type": "float", "default": 3.0},
    "keep_copy": {"type": "bool", "default": True},
    "health_timeout": {"type": "float", "default": 600.0},
    "state_dir": {"type": "path", "default": "/var/lib/kmsops"},
    "notes": {"type": "dict", "default": {}},
}


def restore_backup(context: module.ModuleContext) -> module.ModuleOutcome:
    """Restore a backup and wait for DSM. Do nothing if one of the candidates is already restored."""
    params = context.params
    restore.apply_appliance_settings(params, context.appliance)
    me = context.read_host_identity()
    reasons = context.check_confirmed_host(me)
    if not params["candidates"]:
        # This lets the dr_restore role detect problems with the secrets before it changes the node.
        reasons += [restore_rules.NO_CANDIDATE, *restore_secrets.check_restore_secrets(params, None, me.name)]
        errors.refuse_unless_accepted(
            reasons, params["accept"], f"Nothing was restored onto {me.name}.", "NO_CANDIDATE"
        )
    candidates = [restore_rules.read_candidate(option) for option in params["candidates"]]
    fingerprint = local_node.read_cluster_fingerprint(params["kubeconfig"])
    journal = restore.RestoreJournal(params["state_dir"])
    entry = journal.find_entry(fingerprint)
    ids = [candidate.id for candidate in candidates]
    conflicts = restore_rules.check_restore_journal(entry, ids, [step["name"] for step in params["steps"]])
    # The notes describe the restore in the journal, so a run that wants another restore must not replace them.
    if not conflicts:
        node_notes.update_notes(params["notes"], context.check_mode)
    if not reasons and entry is not None and entry["state"] == restore_states.RESTORED and entry["candidate"] in ids:
        return _build_outcome(
            journal, entry["candidate"], entry["candidate"], seconds=0.0, version=entry.get("version")
        )
    api = restore.build_restored_api_client(params, me.addresses)
    host = _read_restore_target(context, me, fingerprint, api)
    reasons += conflicts
    reasons += restore_rules.check_restore_target(host, peer_results.read_peer_results(params["observations"]))
    is_recovery = (host.marker or {}).get("purpose") == "recovery"
    reasons += isolation_check.probe_isolation(params["isolation"], me.every_address, is_recovery)
    reasons += restore.check_restore_commands(params, candidates)
    reasons += restore_secrets.check_restore_secrets(params, entry, me.name)
    # A refusal's command repeats these codes. It must not include the backup warnings that the roles waive.
    waived = [reason.token for reason in split_by_acceptance(reasons, params["accept"])[1]]
    accepted = errors.refuse_unless_accepted(reasons, waived, f"Nothing was restored onto {me.name}.")
    if entry is None:
        chosen, doubts, passed_over = restore.choose_staged_backup(candidates, host, params)
    else:
        chosen = candidates[ids.index(entry["candidate"])]
        doubts = []
        passed_over = []
    if chosen is None:
        raise restore.build_no_candidate_error(host, passed_over, api)
    steps = restore.build_restore_steps(params, chosen)
    keeper = DatabaseKeeper(context)
    may_have_keys = copy_rules.needs_copy_before_restore(
        host.marker or {}, peer_results.require_peer_results(params).process
    )
    if params["keep_copy"] and may_have_keys and restore.would_start_a_step(steps, entry, context.operations):
        accepted += keeper.copy_before_restore(me.name, fingerprint or "")
    extra: dict[str, t.Any] = {
        "kept": keeper.kept,
        "accepted": [reason.as_dict() for reason in [*accepted, *doubts]],
        "passed_over": passed_over,
    }
    if context.check_mode:
        return _build_outcome(journal, None, chosen.id, state="planned", **extra)
    context.require_confirmed_host()
    started = time.monotonic()
    if entry is None:
        journal.begin(chosen, fingerprint, params["run_id"] or "", [step.name for step in steps])
    with keeper.report_copies_on_error():
        with restore_secrets.provide_secrets(params, context.operations) as secrets:
            restore.run_restore_steps(steps, journal, context.operations, params["timeout"], secrets)
        restore.await_service(api, params["health_timeout"], fingerprint or "")
    version = cluster_reader.read_dsm_version(api)[0]
    journal.note(state=restore_states.RESTORED, version=version, key_opens=None)
    return _build_outcome(
        journal, None, chosen.id, seconds=round(time.monotonic() - started, 3), version=version, **extra
    )


def _read_restore_target(
    context: module.ModuleContext, me: module.LocalHostIdentity, fingerprint: str | None, api: client.ApiClient
) -> restore_rules.RestoreTarget:
    nodes: tuple[str, ...] = ()
    if fingerprint is not None:
        found = cluster_reader.build_cluster_reader(context).nodes()
        nodes = tuple(me.name if member.answers_to([me.name, *me.addresses]) else member.name for member in found)
    role = context.params["host_role"]
    marker = local_node.read_creation_marker(os.path.join(context.params["state_dir"], "trial.json"))
    version = cluster_reader.read_dsm_version(api)[0]
    distrusted = version is None and api.ask_health("plain").failure in health.NOT_VERIFIED
    return restore_rules.RestoreTarget(me.name, role, me.serial, version, fingerprint, nodes, marker, distrusted)


def _build_outcome(
    journal: restore.RestoreJournal, before: str | None, after: str, state: str = "restored", **returns: t.Any
) -> module.ModuleOutcome:
    defaults: dict[str, t.Any] = {"accepted": [], "kept": None, "passed_over": [], "seconds": 0.0, "version": None}
    return module.ModuleOutcome(
        before != after,
        {"restored": before},
        {"restored": after},
        restored_id=after,
        state=state,
        journal=journal.path,
        **{**defaults, **returns},
    )


def main() -> None:
    run_and_read_back(ARGUMENT_SPEC, restore_backup)


if __name__ == "__main__":
    main()
