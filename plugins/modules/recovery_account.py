#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: recovery_account
short_description: (Private) Create the recovery account
version_added: 0.6.0
description:
  - Runs on the backup store. Restricts an account to SFTP in one directory, using a rule in a drop-in file or at the
    end of C(sshd_config).
  - The module refuses an account that belongs to another cluster, and an account or directory that is used for another
    purpose.
  - It does not override an existing C(Match) block, and never changes an account's lock or expiry date.
  - It does not reload sshd. The playbook reloads sshd between calls to this module.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.accept
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.store_group
options:
  state:
    description:
      - V(restricted) validates and adds the rule.
      - V(present) keeps that rule, creates or adopts the account, creates its directories, and then sets the password.
      - V(withdrawn) removes a rule that V(present) has not kept.
    type: str
    choices: [restricted, present, withdrawn]
    required: true
  scp:
    description: The C(scp) section of C(dsm_recovery_backup).
    type: dict
    default: {}
    suboptions:
      server_ip:
        description: The destination host, which must be this host.
        type: str
      authmode:
        description: Only V(password) is supported.
        type: str
      username:
        description: The account.
        type: str
      password:
        description: The account's password.
        type: str
      path:
        description: The destination directory. Its parent becomes the account's home and chroot directory.
        type: str
  cluster:
    description: The cluster that owns the account.
    type: dict
    default: {}
    suboptions:
      fingerprint:
        description: The fingerprint that production has reported in this run.
        type: str
      service_name:
        description: C(dsm_service_name).
        type: str
      id:
        description: C(dsm_cluster_id).
        type: str
  store_path:
    description: The store directory, which the account must not be able to access.
    type: path
    default: /srv/dsm-store
  host_names:
    description: This host's names in the inventory.
    type: list
    elements: str
    default: []
  clients:
    description: Addresses of the nodes that would deliver backups.
    type: list
    elements: str
    default: []
  production:
    description: Production's backup destinations, each with C(server_ip) and C(username).
    type: list
    elements: dict
    default: []
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

import typing as t

from ..module_utils._base.errors import Refused
from ..module_utils._base.module import ModuleContext, ModuleOutcome, build_accept_spec, run_module
from ..module_utils._ship.account import local_account, sshd_config
from ..module_utils._ship.account.account_plan import AccountPlan, plan_account


def restrict_account(context: ModuleContext) -> ModuleOutcome:
    plan = plan_account(context)
    rule = plan.missing_rule
    if rule and not context.check_mode:
        sshd_config.add_rule(rule)
    return ModuleOutcome(
        rule is not None,
        before="",
        after=rule.text if rule else "",
        rule_file=rule.path if rule else "",
        steps=plan.list_steps(),
        exists=plan.account is not None,
        has_ageing=plan.has_ageing,
        is_sftp_only=plan.is_sftp_only,
        replacements=plan.list_replacements(is_done=False),
        risks=list(plan.warnings),
    )


def plan_restricted_account(context: ModuleContext) -> AccountPlan:
    plan = plan_account(context)
    if plan.missing_rule:
        message = f"sshd does not confine {plan.wanted.user}, so no password was set for the account."
        raise Refused(message, "SSHD_REFUSES", f"Find out what else writes {plan.missing_rule.path}, then rerun.")
    return plan


def complete_account(context: ModuleContext) -> ModuleOutcome:
    plan = plan_restricted_account(context)
    is_changed = bool(plan.list_steps())
    replacements = plan.list_replacements(is_done=not context.check_mode)
    if context.check_mode:
        return ModuleOutcome(is_changed, replacements=replacements, risks=list(plan.warnings))
    runner, user = context.runner, plan.wanted.user
    sshd_config.confirm_rule()
    if not plan.account:
        local_account.create_account(runner, plan.wanted, plan.comment)
        # Rules that match the account's group only become visible now.
        plan = plan_restricted_account(context)
    if plan.lacks_owner:
        local_account.set_comment(runner, user, plan.comment)
    if plan.account and not plan.has_directories:
        local_account.create_directories(plan.wanted, plan.account)
    if not plan.has_password:
        local_account.set_password(runner, user, context.params["scp"]["password"])
    # After the password, so that an expired password that is being replaced never works again.
    if plan.has_ageing:
        local_account.remove_password_ageing(runner, user)
    return ModuleOutcome(is_changed, replacements=replacements, risks=list(plan.warnings))


def withdraw_rule(context: ModuleContext) -> ModuleOutcome:
    is_there = sshd_config.has_unconfirmed_rule()
    if is_there and not context.check_mode:
        sshd_config.withdraw_rule()
    return ModuleOutcome(is_there)


STATES = {"restricted": restrict_account, "present": complete_account, "withdrawn": withdraw_rule}


def apply_account_state(context: ModuleContext) -> ModuleOutcome:
    return STATES[context.params["state"]](context)


def main() -> None:
    scp: dict[str, t.Any] = {name: {"type": "str"} for name in ("server_ip", "authmode", "username", "path")}
    scp["password"] = {"type": "str", "no_log": True}
    cluster = {name: {"type": "str"} for name in ("fingerprint", "service_name", "id")}
    spec: dict[str, t.Any] = {
        **build_accept_spec(),
        "state": {"type": "str", "choices": list(STATES), "required": True},
        "scp": {"type": "dict", "default": {}, "options": scp},
        "cluster": {"type": "dict", "default": {}, "options": cluster},
        "store_path": {"type": "path", "default": "/srv/dsm-store"},
        "host_names": {"type": "list", "elements": "str", "default": []},
        "clients": {"type": "list", "elements": "str", "default": []},
        "production": {"type": "list", "elements": "dict", "default": []},
    }
    run_module(spec, apply_account_state)


if __name__ == "__main__":
    main()
