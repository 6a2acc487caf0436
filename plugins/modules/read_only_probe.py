#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: read_only_probe
short_description: Test DSM's read-only mode
version_added: 0.2.0
description:
  - Tests the operations listed in the vendor's article "Read-Only Mode of Operation" and reports which of them behave
    as documented. It covers both permitted and prohibited operations, for apps, users and system administrators.
  - Some operations cannot be tested safely, or at all, and are reported as V(not_probed) with a reason. These are key
    component requests (V(F5.2)), account authentication (V(F7.3)), SAML single sign-on (V(F12)) and, for system
    administrators, cluster status (V(F8)), software updates (V(F9)), invitations (V(F10)) and policies (V(F11.2)).
  - Quorum policies, key custodians and system account settings are tested with requests that make no changes. For these
    operations, only a refusal is conclusive.
  - Fortanix does not document how DSM refuses a write. O(phase=prepare) therefore tests each operation once while the
    cluster still accepts writes. It also creates the objects that O(phase=probe) requires.
  - The module changes only objects that it has created. Their names start with C(kmsops-probe-). Each attempt appears
    in the audit log.
  - If O(user) is set, O(phase=prepare) also adds a disabled log server and an approval request to the account, and
    removes both immediately. Reviewers may be notified.
  - The module checks the global quorum before and after each attempt, and stops when the quorum returns. It never sends
    a write twice.
  - If a write succeeds in read-only mode, it is reverted, and no more writes are attempted (see O(go_on)).
  - If the name in O(endpoint) resolves to several addresses, the module uses the same address throughout.
options:
  phase:
    description:
      - V(prepare) creates the probe objects and tests each operation. Requires the global quorum.
      - V(probe) tests each operation while the global quorum is lost. If you have not run O(phase=prepare) first, only
        some operations can be tested.
      - V(clean) deletes all probe objects that are visible with the given credentials, including objects from other
        runs. Requires the global quorum.
    type: str
    choices: [prepare, probe, clean]
    required: true
  state_file:
    description:
      - File that stores the names and IDs of the probe objects between the phases. Does not contain secrets.
    type: path
    default: ~/.kmsops/read-only-probe.json
  user:
    description: E-mail address of an account administrator who logs in without SAML or two-factor authentication.
    type: str
  password:
    description: Password of O(user).
    type: str
  account_id:
    description: Account to select after logging in as O(user). Required if the user has several accounts.
    type: str
  system_user:
    description: E-mail address of a system administrator.
    type: str
  system_password:
    description: Password of O(system_user).
    type: str
  invite_email:
    description:
      - E-mail address to invite to the account as an additional test. DSM sends an e-mail to this address. The
        invitation is then revoked.
      - If the address is new to the cluster, this leaves behind a user that only a system administrator can delete.
    type: str
  opt_in:
    description:
      - Additional operations to test. They are disabled by default, because all users of the account may notice them.
      - V(F7.2) adds an LDAP server to the account, which appears on the login page.
      - V(F11) adds a disabled log server to the system administrators' account.
    type: list
    elements: str
    choices: [F7.2, F11]
    default: []
  go_on:
    description: Whether to continue after a write has succeeded in read-only mode. Each such write may leave objects
      behind.
    type: bool
    default: false
extends_documentation_fragment:
  - kmsops.fortanix_dsm.api
  - kmsops.fortanix_dsm.api.login
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.api_group
attributes:
  check_mode:
    details: Logs in and reads. This activity appears in the account's audit log.
seealso:
  - module: kmsops.fortanix_dsm.health_info
  - module: kmsops.fortanix_dsm.canary
"""

EXAMPLES = r"""
- name: Create the probe objects while the cluster accepts writes
  kmsops.fortanix_dsm.read_only_probe:
    phase: prepare
    endpoint:
      address: dsm.example.com
    ca_path: /etc/ssl/certs/dsm-ca.pem
    api_key: "{{ dsm_probe_api_key }}"
    user: breakglass@example.com
    password: "{{ dsm_probe_password }}"

- name: Check read-only mode on a node of the remaining data centre
  kmsops.fortanix_dsm.read_only_probe:
    phase: probe
    endpoint:
      address: 192.0.2.11
      host: dsm.example.com
    ca_path: /etc/ssl/certs/dsm-ca.pem
    api_key: "{{ dsm_probe_api_key }}"
    user: breakglass@example.com
    password: "{{ dsm_probe_password }}"
  register: probed

- name: Show the results
  ansible.builtin.debug:
    msg: "{{ probed.report }}"
"""

RETURN = r"""
rows:
  description:
    - The operations listed in the article. Empty with O(phase=clean).
    - C(result) is V(as_documented), V(stricter), V(laxer) or V(not_probed). With O(phase=prepare), it is V(ready) or
      V(not_probed). C(reason) explains the result.
    - C(article) is the documented behaviour (V(works) or V(refused)). C(status) and C(seconds) are the HTTP status and
      the duration of the response.
  returned: success
  type: list
  elements: dict
  sample:
    - {id: F1.1, operation: Create a group, article: refused, who: user, result: as_documented, reason: answered 503,
       status: 503, seconds: 0.021}
counts:
  description: The number of rows by result.
  returned: success
  type: dict
  sample: {laxer: 0, stricter: 0, as_documented: 42, ready: 0, not_probed: 15}
break_glass:
  description:
    - C(users) lists the account's users who can log in with only a password, and can therefore also log in during
      read-only mode.
    - C(known) is false without O(user), or if the users cannot be listed.
  returned: success
  type: dict
  sample: {known: true, users: [breakglass@example.com]}
report:
  description: The same information as lines of text for a terminal.
  returned: success
  type: list
  elements: str
"""

from ..module_utils._api import probe_rules
from ..module_utils._api.client import build_api_login_spec
from ..module_utils._api.probe import ProbeRunner
from ..module_utils._api.probe_operations import OPT_IN
from ..module_utils._api.probe_sessions import ProbeSessions
from ..module_utils._base.module import ModuleContext, ModuleOutcome, run_module

ARGUMENT_SPEC = dict(
    build_api_login_spec(),
    phase={"type": "str", "choices": ["prepare", "probe", "clean"], "required": True},
    state_file={"type": "path", "default": "~/.kmsops/read-only-probe.json"},
    system_user={"type": "str"},
    system_password={"type": "str", "no_log": True},
    invite_email={"type": "str"},
    opt_in={"type": "list", "elements": "str", "choices": list(OPT_IN), "default": []},
    go_on={"type": "bool", "default": False},
)
MODULE_RULES = {
    "required_one_of": [("api_key", "user", "system_user")],
    "required_together": [("user", "password"), ("system_user", "system_password")],
}


def run_probe_phase(context: ModuleContext) -> ModuleOutcome:
    """Run one phase of the probe, and always log out."""
    params = context.params
    access = ProbeSessions(params)
    try:
        probe = ProbeRunner(access, params)
        done = getattr(probe, params["phase"])(context.check_mode)
        glass = probe.find_password_logins()
    finally:
        access.log_out()
    if params["phase"] == "clean":
        report = probe_rules.format_deleted_objects(done.before, context.check_mode)
    else:
        report = probe_rules.format_read_only_report(done.rows, glass)
    return ModuleOutcome(
        done.changed,
        {"objects": done.before},
        {"objects": done.after},
        rows=done.rows,
        counts=probe_rules.count_probe_results(done.rows),
        break_glass=glass,
        report=report,
    )


def main() -> None:
    run_module(ARGUMENT_SPEC, run_probe_phase, **MODULE_RULES)


if __name__ == "__main__":
    main()
