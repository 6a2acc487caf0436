# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Inspects the store to plan the changes that a recovery account needs, or to explain why it cannot be set up."""

from __future__ import annotations

import time
import typing as t

from ..._base import names
from ..._base.errors import DsmError, refuse_unless_accepted
from ..._base.module import ModuleContext
from ..._base.problems import Problem, Problems
from ..._store.store import ClusterStore, list_clusters
from ..recovery_places import BACKUP
from . import account_owner, account_rules, local_account, login_routes, sshd_config, sshd_rule
from .account_owner import Claim, Owner
from .account_rules import BY_HAND, Account, Destination
from .rule_plan import plan_rule
from .sshd_config import Addition

_REFUSAL = "The recovery account was not set up."
#: The length of a cluster ID, which is the start of a fingerprint
_ID_LENGTH = 16


class AccountPlan(t.NamedTuple):
    """The account's current state and the changes that it needs."""

    wanted: Destination
    account: Account | None
    #: the comment that the account should have, with its owner
    comment: str
    missing_rule: Addition | None
    is_rule_unconfirmed: bool
    has_directories: bool
    has_password: bool
    #: whether the rule, once it is complete, refuses an old ``scp``
    is_sftp_only: bool
    #: risks that only an administrator can remove
    warnings: t.Sequence[str]

    @property
    def lacks_owner(self) -> bool:
        return self.account is not None and self.account.comment != self.comment

    @property
    def has_ageing(self) -> bool:
        return self.account is not None and self.account.has_ageing

    def list_steps(self) -> list[str]:
        """Return the remaining steps. sshd is reloaded before any change, in case its loaded configuration is stale."""
        user = self.wanted.user
        is_needed = {
            f"create the account {user}": self.account is None,
            f"record this cluster as the owner of {user}": self.lacks_owner,
            f"give it the directory {self.wanted.directory}": not self.has_directories,
            "set its password": not self.has_password,
            "remove its password ageing": self.has_ageing,
        }
        first = [f"confine {user} in {self.missing_rule.path}"] if self.missing_rule else []
        last = [step for step in is_needed if is_needed[step]]
        return [*first, "reload sshd and log in again", *last] if first or last or self.is_rule_unconfirmed else []

    def list_replacements(self, is_done: bool) -> list[str]:
        """Return a sentence for each property of an existing account that the plan replaces or removes."""
        if self.account is None:
            return []
        user, verb = self.wanted.user, "was" if is_done else "would be"
        sentences = []
        if self.lacks_owner and account_owner.parse_owner(self.account.comment) is None:
            sentences.append(f"The existing account {user} {verb} adopted, with this cluster recorded as its owner.")
        if not self.has_password and self.account.has_any_password:
            sentences.append(f"The password of {user} {verb} replaced with the password in {BACKUP}.")
        if self.has_ageing:
            sentences.append(
                f"Password ageing (a maximum of {self.account.max_password_days} days) {verb} removed from {user}, "
                "because an expired password stops deliveries."
            )
        return sentences


def plan_account(context: ModuleContext) -> AccountPlan:
    """Build the plan from the ``recovery_account`` module's options, or refuse with all applicable reasons."""
    params, scp = context.params, context.params["scp"]
    addresses = context.read_host_identity().addresses
    own = names.normalise_names([*params["host_names"], *addresses])
    wrong = account_rules.check_scp_section(scp, params["store_path"]) + _check_server(scp["server_ip"], own)
    refuse_unless_accepted(wrong, (), _REFUSAL)

    wanted = Destination(scp["username"], scp["path"].rstrip("/"))
    account = local_account.read_account(context.runner, wanted.user)
    routes = login_routes.find_routes(scp["server_ip"], addresses, params["clients"])
    rule = plan_rule(context.runner, wanted, account, routes)
    has_password = local_account.has_password(account, scp["password"])
    claim = _read_claim(params)._replace(has_password=has_password)

    producing = [one["username"] for one in params["production"] if login_routes.is_this_host(one["server_ip"], own)]
    login_groups = rule.before[0].settings.get("allowgroups", "").split()
    is_confined = all(sshd_rule.is_confined(wanted, login.settings) for login in rule.before)
    reasons = account_rules.check_other_uses(wanted, account, producing, login_groups)
    reasons += account_rules.check_home(wanted, local_account.read_home(wanted, account), bool(account), is_confined)
    of_owner: list[Problem] = []
    warnings = list(rule.warnings)
    if account:
        of_owner = account_owner.check_owner(wanted.user, account_owner.parse_owner(account.comment), claim)
        if reasons:
            # An override would not help.
            of_owner = [reason for reason in of_owner if reason.is_hard]
        reasons += account_rules.check_expiry(wanted.user, account, has_password, time.time())
        warnings += account_rules.list_expiry_warnings(wanted.user, account)
    other_owner = [reason.as_dict() for reason in of_owner if reason.is_hard]
    refuse_unless_accepted([*of_owner, *reasons, *rule.reasons], params["accept"], _REFUSAL, other_owner=other_owner)
    return AccountPlan(
        wanted=wanted,
        account=account,
        comment=_choose_comment(account, claim.cluster),
        missing_rule=rule.addition,
        is_rule_unconfirmed=sshd_config.has_unconfirmed_rule(),
        has_directories=local_account.has_directories(wanted, account),
        has_password=has_password,
        is_sftp_only=any(sshd_rule.allows_only_sftp(login.settings) for login in rule.after),
        warnings=warnings,
    )


def _read_claim(params: t.Mapping[str, t.Any]) -> Claim:
    """Identify this run's cluster. The store links the fingerprints from before and after each failover."""
    given = params["cluster"]
    fingerprint = given["fingerprint"] or ""
    cluster = Owner(fingerprint[:_ID_LENGTH], names.normalise_name(given["service_name"] or ""), given["id"] or "")
    if not fingerprint:
        return Claim(cluster)
    try:
        store = ClusterStore.find(params["store_path"], fingerprint=fingerprint)
        stored_clusters = len(list_clusters(params["store_path"]))
    except DsmError as error:
        if error.code != "STORE_MISSING":
            raise
        store = None
    if store is None:
        return Claim(cluster, {cluster.fingerprint})
    earlier = {generation.fingerprint[:_ID_LENGTH] for generation in store.identity.generations}
    first = cluster._replace(fingerprint=store.identity.cluster_id)
    return Claim(first, {cluster.fingerprint, *earlier}, is_alone_in_store=stored_clusters == 1)


def _choose_comment(account: Account | None, cluster: Owner) -> str:
    if account is None:
        return account_owner.format_comment(account_rules.CREATED_COMMENT, cluster)
    recorded = account_owner.parse_owner(account.comment)
    owner = account_owner.update_owner(recorded, cluster)
    if owner is None or owner == recorded:
        return account.comment
    return account_owner.format_comment(account.comment, owner)


def _check_server(server: str | None, own: t.AbstractSet[str]) -> list[Problem]:
    if not server or login_routes.is_this_host(server, own):
        return []
    return Problems.of(
        "DROP_PATH_BAD",
        f"{BACKUP} delivers to {server}, which is not the store ({', '.join(sorted(own))})",
        f"set its server_ip to one of the store's addresses, or create the account on that host manually ({BY_HAND})",
    )
