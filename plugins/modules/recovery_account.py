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
  - Runs on the store. Confines an account to SFTP in one directory, with a rule at the end of C(sshd_config).
  - It refuses an account or a directory that has another use, and overrides no C(Match) of the site.
  - It does not reload sshd. The playbook does that between the states.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.store_group
options:
  state:
    description:
      - V(restricted) validates and adds the rule.
      - V(present) keeps that rule, creates the account and its directories, and then sets the password.
      - V(withdrawn) removes a rule that V(present) has not kept.
    type: str
    choices: [restricted, present, withdrawn]
    required: true
  scp:
    description: The section C(scp) of C(dsm_recovery_backup).
    type: dict
    default: {}
    suboptions:
      server_ip:
        description: It has to be this host.
        type: str
      authmode:
        description: Only V(password) is supported.
        type: str
      username:
        description: The account.
        type: str
      password:
        description: Its password.
        type: str
      path:
        description: The directory. Its parent becomes the home and the chroot.
        type: str
  store_path:
    description: The directory of the store, which the account must not see.
    type: path
    default: /srv/dsm-store
  host_names:
    description: What the inventory calls this host.
    type: list
    elements: str
    default: []
  clients:
    description: The addresses of the nodes that would deliver.
    type: list
    elements: str
    default: []
  production:
    description: Where production delivers, each with C(server_ip) and C(username).
    type: list
    elements: dict
    default: []
"""

EXAMPLES = r"""
- name: Confine the account before it exists
  kmsops.fortanix_dsm.recovery_account:
    state: restricted
    scp:
      server_ip: 203.0.113.50
      username: dsmbackup
      password: "{{ vault_dsm_recovery_scp_password }}"
      path: /home/dsmbackup/recovery
"""

RETURN = r"""
steps:
  description: What was left to do before this call.
  returned: with O(state=restricted)
  type: list
  elements: str
exists:
  description: Whether the account exists.
  returned: with O(state=restricted)
  type: bool
is_sftp_only:
  description: Whether the rule refuses the protocol of C(scp) before OpenSSH 9.
  returned: with O(state=restricted)
  type: bool
"""

import typing as t

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Refused
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.module import (
    ModuleContext,
    ModuleOutcome,
    run_module,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship.account import local_account, sshd_config
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship.account.account_plan import (
    AccountPlan,
    plan_account,
)


def restrict_account(context: ModuleContext) -> ModuleOutcome:
    plan = plan_account(context)
    if plan.missing_rule and not context.check_mode:
        sshd_config.append_rule(plan.missing_rule)
    return ModuleOutcome(
        bool(plan.missing_rule),
        before="",
        after=plan.missing_rule,
        steps=plan.list_steps(),
        exists=plan.account is not None,
        is_sftp_only=plan.is_sftp_only,
    )


def plan_restricted_account(context: ModuleContext) -> AccountPlan:
    plan = plan_account(context)
    if plan.missing_rule:
        message = f"sshd does not confine {plan.wanted.user}, so it gets no password."
        raise Refused(message, "SSHD_REFUSES", f"Find out what else writes {sshd_config.CONFIG}, and run this again.")
    return plan


def complete_account(context: ModuleContext) -> ModuleOutcome:
    plan = plan_restricted_account(context)
    outcome = ModuleOutcome(bool(plan.list_steps()))
    if context.check_mode:
        return outcome
    sshd_config.confirm_rule()
    if not plan.account:
        local_account.create_account(context.runner, plan.wanted)
        # Rules for its group only show now.
        plan = plan_restricted_account(context)
    if plan.account and not plan.has_directories:
        local_account.create_directories(plan.wanted, plan.account)
    if not plan.has_password:
        local_account.set_password(context.runner, plan.wanted.user, context.params["scp"]["password"])
    return outcome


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
    spec: dict[str, t.Any] = {
        "state": {"type": "str", "choices": list(STATES), "required": True},
        "scp": {"type": "dict", "default": {}, "options": scp},
        "store_path": {"type": "path", "default": "/srv/dsm-store"},
        "host_names": {"type": "list", "elements": "str", "default": []},
        "clients": {"type": "list", "elements": "str", "default": []},
        "production": {"type": "list", "elements": "dict", "default": []},
    }
    run_module(spec, apply_account_state)


if __name__ == "__main__":
    main()
