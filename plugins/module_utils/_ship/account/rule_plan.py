# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Plans the sshd rule that a recovery account needs: its content, its location and any reasons not to add it."""

from __future__ import annotations

import contextlib
import os
import typing as t

from ..._base.errors import Refused
from ..._base.problems import Problem
from ..._base.process.runner import Runner
from . import sshd_config, sshd_rule
from .account_rules import Account, Destination
from .login_routes import Routes
from .sshd_access import Login
from .sshd_config import Addition
from .sshd_layout import Layout


class RulePlan(t.NamedTuple):
    """The account's logins before and after the missing rule is added."""

    addition: Addition | None
    before: t.Sequence[Login]
    after: t.Sequence[Login]
    reasons: t.Sequence[Problem]
    warnings: t.Sequence[str] = ()


def plan_rule(runner: Runner, wanted: Destination, account: Account | None, routes: Routes) -> RulePlan:
    before = _read_logins(runner, sshd_config.CONFIG, wanted, routes)
    layout = sshd_config.read_layout()
    drop_in = sshd_config.format_drop_in_path(wanted.user)
    has_drop_in = os.path.lexists(drop_in)

    # Once an account has a rule, an administrator decides who may log in. A further rule may only restrict it.
    is_partly_confined = any(sshd_rule.is_confined(wanted, login.settings) for login in before)
    has_rule = has_drop_in or (account is not None and (is_partly_confined or layout.has_rule_for(wanted.user)))
    rule = sshd_rule.format_missing_rule(wanted, before, may_allow_password=not has_rule)
    groups = account.groups if account else [wanted.user]
    warnings = _list_warnings(wanted.user, layout, routes)
    if not rule:
        return RulePlan(None, before, before, sshd_rule.check_logins(wanted, groups, before, before), warnings)

    def try_addition(addition: Addition) -> RulePlan:
        with sshd_config.write_candidate(addition) as candidate:
            after = _read_logins(runner, candidate, wanted, routes)
            reasons = _check_other_accounts(runner, candidate, wanted, routes.server)
        reasons += sshd_rule.check_logins(wanted, groups, before, after)
        return RulePlan(addition, before, after, reasons, warnings)

    if not has_drop_in and layout.allows_drop_in(drop_in, wanted.user, sshd_rule.KEYWORDS):
        # Some versions of sshd ignore or reject a Match in an included file. The rule is then appended.
        with contextlib.suppress(Refused):
            planned = try_addition(Addition(drop_in, rule))
            if not planned.reasons:
                return planned
    return try_addition(Addition(sshd_config.CONFIG, f"\n{rule}{sshd_rule.END_OF_RULE}"))


def _read_logins(runner: Runner, path: str, wanted: Destination, routes: Routes) -> list[Login]:
    clients = routes.clients or [routes.server]
    return [sshd_config.read_login(runner, path, wanted.user, client, routes.server) for client in clients]


def _check_other_accounts(runner: Runner, candidate: str, wanted: Destination, server: str) -> list[Problem]:
    """Check that the rule does not affect root, this run's user or an arbitrary unrelated account."""
    reasons = []
    for user in sorted({"root", os.environ.get("SUDO_USER", "root"), "nobody"} - {wanted.user}):
        before = sshd_config.read_login(runner, sshd_config.CONFIG, user, server, server)
        after = sshd_config.read_login(runner, candidate, user, server, server)
        reasons += sshd_rule.check_other_account(user, before.settings, after.settings)
    return reasons


def _list_warnings(user: str, layout: Layout, routes: Routes) -> list[str]:
    warnings = []
    for keyword, block, rule in layout.list_overridden_restrictions(user):
        warnings.append(
            f"{keyword} in the Match block at {block.place} does not affect {user}, because sshd first reads the "
            f"account's rule at {rule.place}. To restrict the account too, move its rule below that block."
        )
    if routes.unresolved:
        warnings.append(
            f"The store cannot resolve {', '.join(routes.unresolved)}, so sshd's address restrictions were not checked "
            "for logins from there. Set dsm_address for each of these nodes."
        )
    return warnings
