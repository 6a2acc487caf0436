#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_config
short_description: Configure DSM backups
version_added: 0.1.0
description:
  - Edits the C(backup) and C(auditBackup) blocks in C(config.yaml). The rest of the file, including comments, is left
    unchanged.
  - Keys that have no corresponding option are preserved, because not all keys are publicly documented.
  - Fortanix does not publish the command that applies a configuration change, so you must specify it in O(apply_argv).
    The command runs as a detached operation. If it is missing, the module fails before writing anything.
  - On a node that was added by M(kmsops.fortanix_dsm.cluster_join), the file is applied once even if it is unchanged,
    because the cluster was configured from a different file.
  - If the file contains no sections other than these two, the module refuses with V(CONFIG_EMPTIED), because a full
    disk may have emptied the file. In that case, it does not write or apply anything.
  - The file is replaced atomically with mode C(0600). The previous version is kept next to it with the suffix
    C(.previous).
options:
  path:
    description: The C(config.yaml) that the cluster was created with.
    type: path
    required: true
  backup:
    description: The C(backup) block. If omitted, the block is left unchanged.
    type: dict
    suboptions: &block
      state:
        description: Whether the block should exist.
        type: str
        choices: [present, absent]
        default: present
      cron_schedule:
        description:
          - The backup schedule, in B(UTC).
          - Use the five cron fields, or any other format that Kubernetes cron jobs support, such as V(@daily).
          - V(CRON_TZ=) is refused with V(CRON_TIME_ZONE), because DSM 4.31 and later do not support it.
        type: str
      backup_mode:
        description: The backup mode, for instance V(snapshot).
        type: str
      exclude_auditlog:
        description: >-
          Whether to exclude the audit log (DSM 3.27 and later). If it is excluded, only O(audit_backup) backs it up.
        type: bool
      scp:
        description: An SCP destination.
        type: dict
        suboptions:
          server_ip:
            description: Host that receives the backups.
            type: str
          authmode:
            description: V(password), or the vendor's value for SSH key authentication (DSM 4.6 and later).
            type: str
          username:
            description: User name on the destination host.
            type: str
          password:
            description: The user's password. DSM stores it in the file in plain text, so SSH keys are preferable.
            type: str
          path:
            description: Directory on the destination host.
            type: str
      settings:
        description: >-
          Additional keys to merge into the block, for destination types that this module has no options for. See the
          vendor's articles.
        type: dict
      secret_settings:
        description: Like O(backup.settings), for secret values.
        type: dict
      remove:
        description: Keys to remove from the block before others are added.
        type: list
        elements: str
        default: []
  audit_backup:
    description: >-
      The C(auditBackup) block (DSM 3.27 and later), with the same options as O(backup). If omitted, the block is left
      unchanged.
    type: dict
    suboptions: *block
  dsm_version:
    description: The cluster's DSM version. If set, the module refuses settings that this version does not support.
    type: str
  apply:
    description: Whether to apply changes to the cluster. Use V(false) if the cluster has not been created yet.
    type: bool
    default: true
  apply_argv:
    description: Command that applies the file, as a list of arguments. C({config}) is replaced with O(path).
    type: list
    elements: str
  article:
    description: The vendor's article to refer to in the error message if O(apply_argv) is missing.
    type: str
    default: Fortanix DSM Backup and Restore Using SCP (Password-Based or Passwordless), section on configuring backups
  timeout:
    description: >-
      Time to wait for the command, in seconds. After a timeout, the command keeps running and a second run attaches to
      it.
    type: float
    default: 600
  state_dir:
    description: Directory in which this collection keeps its records on the node.
    type: path
    default: /var/lib/kmsops
extends_documentation_fragment:
  - kmsops.fortanix_dsm.appliance
  - kmsops.fortanix_dsm.accept
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.node_group
attributes:
  diff_mode:
    details: Passwords, and the values of keys that have no corresponding option, are replaced by a placeholder that
      shows whether they have changed.
seealso:
  - name: Backup for Audit Log
    description: The vendor's article that shows both blocks.
    link: https://support.fortanix.com/docs/fortanix-dsm-backup-for-audit-log
"""

EXAMPLES = r"""
- name: Back up every hour, and the audit log once a day
  kmsops.fortanix_dsm.backup_config:
    path: /etc/dsm/config.yaml
    backup:
      cron_schedule: "10 * * * *"
      backup_mode: snapshot
      exclude_auditlog: true
      scp:
        server_ip: 192.0.2.50
        authmode: password
        username: dsmbackup
        password: "{{ vault_dsm_scp_password }}"
        path: /home/dsmbackup/backup
    audit_backup:
      cron_schedule: "30 2 * * *"
      backup_mode: snapshot
      scp:
        server_ip: 192.0.2.50
        authmode: password
        username: dsmbackup
        password: "{{ vault_dsm_scp_password }}"
        path: /home/dsmbackup/audit
    apply_argv: "{{ dsm_apply_config_argv }}"
  delegate_to: fra-dsm1
"""

RETURN = r"""
config:
  description: Path of the file.
  returned: success
  type: str
  sample: /etc/dsm/config.yaml
previous:
  description: Path of the previous version of the file. V(null) if there is none.
  returned: success
  type: str
  sample: /etc/dsm/config.yaml.previous
applied:
  description: Whether this run applied the file to the cluster (or would, in check mode).
  returned: success
  type: bool
inherited:
  description: Whether the node joined its cluster after the file was last applied on the node.
  returned: success
  type: bool
accepted:
  description: Refusals that were overridden with O(accept).
  returned: success
  type: list
  elements: dict
settings:
  description: >-
    SHA-256 of each of the file's other sections, excluding comments and secrets. Use it to compare the files on two
    nodes.
  returned: success
  type: dict
before:
  description: >-
    Both blocks, the file mode, and whether the file had been applied. Passwords, and the values of keys that have no
    corresponding option, are hidden.
  returned: success
  type: dict
after:
  description: Like RV(before), after the run (predicted in check mode).
  returned: success
  type: dict
"""

import os
import stat
import typing as t

from ..module_utils._base import errors, module
from ..module_utils._base.problems import Problem
from ..module_utils._base.process import runner
from ..module_utils._cluster.config import config_yaml
from ..module_utils._cluster.config.config_file import ConfigFile
from ..module_utils._lifecycle import backup_config_rules

BLOCK = {
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "cron_schedule": {"type": "str"},
    "backup_mode": {"type": "str"},
    "exclude_auditlog": {"type": "bool"},
    "scp": {
        "type": "dict",
        "options": {
            "server_ip": {"type": "str"},
            "authmode": {"type": "str"},
            "username": {"type": "str"},
            "password": {"type": "str", "no_log": True},
            "path": {"type": "str"},
        },
    },
    "settings": {"type": "dict"},
    "secret_settings": {"type": "dict", "no_log": True},
    "remove": {"type": "list", "elements": "str", "default": []},
}
ARTICLE = "Fortanix DSM Backup and Restore Using SCP (Password-Based or Passwordless), section on configuring backups"
ARGUMENT_SPEC = dict(
    module.build_accept_spec(),
    **module.build_appliance_spec(),
    path={"type": "path", "required": True},
    backup={"type": "dict", "options": BLOCK},
    audit_backup={"type": "dict", "options": BLOCK},
    dsm_version={"type": "str"},
    apply={"type": "bool", "default": True},
    apply_argv={"type": "list", "elements": "str"},
    article={"type": "str", "default": ARTICLE},
    timeout={"type": "float", "default": 600},
    state_dir={"type": "path", "default": "/var/lib/kmsops"},
)
OPERATION = "apply-config"
#: The backup blocks by their key in the file. None stands for a block that is not there.
Blocks = t.Dict[str, t.Optional[t.Dict[str, t.Any]]]


def configure_backups(context: module.ModuleContext) -> module.ModuleOutcome:
    """Edit the file and apply it. The pending change is recorded first, so that the next run can resume."""
    params = context.params
    config = ConfigFile(params["path"], params["state_dir"])
    old = config.read()
    now, wanted, new, emptied = _plan_config_edit(old, params)
    text_changes = new != old
    has_secrets = any(map(backup_config_rules.list_secret_values, now.values()))
    others_have_access = bool(config.mode & (stat.S_IRWXG | stat.S_IRWXO))
    exposed = has_secrets and others_have_access
    pending = bool(config.pending_since())
    inherited = config.is_inherited()
    rewrite = text_changes or exposed
    apply = params["apply"] and backup_config_rules.has_to_be_applied(text_changes, pending, inherited)

    argv, spoiled = _build_apply_command(params) if apply else ([], [])
    reasons = emptied + backup_config_rules.check_backup_blocks(wanted, params["dsm_version"], exposed) + spoiled
    sets_a_block = bool(params["backup"] or params["audit_backup"])
    if sets_a_block:
        reasons += backup_config_rules.check_audit_directory(wanted)
    accepted = errors.refuse_unless_accepted(reasons, params["accept"], f"{params['path']} was not changed.")

    ends_applied = params["apply"] or not pending
    before = _build_redacted_state(now, None, config.mode, not pending)
    after = _build_redacted_state(wanted, now, 0o600 if rewrite else config.mode, ends_applied)
    if not context.check_mode:
        if apply:
            config.note_pending(again=text_changes)
        if rewrite:
            config.replace(old, new)
        if apply:
            _apply_config(context, argv, _list_secrets(now) + _list_secrets(wanted), config.pending_since())
            config.note_applied()
    has_previous = text_changes or os.path.exists(config.previous)
    return module.ModuleOutcome(
        bool(rewrite or apply),
        before,
        after,
        config=params["path"],
        previous=config.previous if has_previous else None,
        applied=bool(apply),
        inherited=inherited,
        accepted=[reason.as_dict() for reason in accepted],
        settings=config_yaml.hash_other_blocks(old, now, config_yaml.SECRET),
    )


def _build_apply_command(params: dict[str, t.Any]) -> tuple[list[str], list[Problem]]:
    """Return the command that applies the file, and any errors in its template."""
    try:
        values = {"config": params["path"]}
        return runner.fill_argv_template(
            params["apply_argv"], values, name="the option 'apply_argv'", article=params["article"]
        ), []
    except errors.DsmError as error:
        return [], errors.list_error_reasons(error)


def _apply_config(context: module.ModuleContext, argv: list[str], hidden: list[str], since: str) -> None:
    """Run the command. An operation that started before the file was written is awaited first and does not count."""
    timeout = context.params["timeout"]
    earlier = context.operations.status(OPERATION)
    if earlier is not None and earlier.started_at < since:
        if earlier.running:
            context.operations.start_or_attach(OPERATION, argv, timeout=timeout, secrets=hidden)
        context.operations.forget(OPERATION)
    done = context.operations.start_or_attach(OPERATION, argv, timeout=timeout, secrets=hidden)
    if done.rc != 0:
        raise errors.CommandFailed(
            f"The file was written, but the command that applies it failed with exit code {done.rc}.",
            "APPLY_FAILED",
            "Fix the problem shown in the output, then rerun the task to apply the file again.",
            rc=done.rc,
            output_tail=done.output_tail,
        )


def _plan_config_edit(text: str, params: dict[str, t.Any]) -> tuple[Blocks, Blocks, str, list[Problem]]:
    """Return the current blocks, the desired blocks, the new text, and a reason if all other settings are missing."""
    try:
        now = {key: config_yaml.read_block(text, key) for key in backup_config_rules.BLOCKS.values()}
        wanted = {}
        new = text
        for option, key in backup_config_rules.BLOCKS.items():
            wanted[key] = backup_config_rules.build_desired_block(now[key], params[option])
            new = config_yaml.write_block(new, key, wanted[key])
        emptied = backup_config_rules.check_other_settings(params["path"], config_yaml.list_other_keys(text, now))
    except config_yaml.ConfigTextError as error:
        raise errors.Refused(
            f"{params['path']} cannot be edited safely: {error}",
            "CONFIG_UNSAFE",
            "Correct that line manually, then rerun. No changes were made.",
            line=error.line,
        ) from error
    return now, wanted, new, emptied


def _list_secrets(blocks: Blocks) -> list[str]:
    """Return the values in all blocks that may be secrets."""
    return [secret for block in blocks.values() for secret in backup_config_rules.list_values_to_hide(block)]


def _build_redacted_state(blocks: Blocks, other: Blocks | None, mode: int, applied: bool) -> dict[str, t.Any]:
    """Return the state of the file for ``before`` and ``after``, without secrets."""
    found = {}
    for key, block in blocks.items():
        found[key] = backup_config_rules.redact_block(block, None if other is None else other[key] or {})
    return dict(found, mode=f"{mode:04o}", applied=applied)


def main() -> None:
    module.run_module(ARGUMENT_SPEC, configure_backups)


if __name__ == "__main__":
    main()
