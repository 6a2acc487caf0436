# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the sshd rule that confines an account, and checks it against ``sshd -T`` output. No side effects."""

from __future__ import annotations

import typing as t

from ..._base.problems import Problem, Problems
from .account_rules import BY_HAND, Destination
from .sshd_access import Login, Settings, list_exclusions

_RESTRICTIONS = {"DisableForwarding": "yes", "PermitTTY": "no", "PermitUserRC": "no"}
_CONFINEMENT = ("ChrootDirectory", "ForceCommand")
#: Every keyword that a rule can set
KEYWORDS = ("PasswordAuthentication", *_RESTRICTIONS, *_CONFINEMENT)
#: Ends a rule in ``sshd_config``, so that lines which are appended later apply to all accounts.
END_OF_RULE = "Match all\n"


def parse_settings(printed: str) -> dict[str, str]:
    """Parse the output of ``sshd -T``, merging repeated keywords into one value."""
    settings: dict[str, str] = {}
    for line in printed.splitlines():
        name, _blank, value = line.partition(" ")
        settings[name.lower()] = f"{settings.get(name.lower(), '')} {value}".strip()
    return settings


def allows_only_sftp(settings: Settings) -> bool:
    return settings.get("forcecommand", "").split()[:1] == ["internal-sftp"]


def is_confined(wanted: Destination, settings: Settings) -> bool:
    """Whether a login is limited to SFTP in its home directory, or to the documented forced command for old ``scp``."""
    root = settings.get("chrootdirectory", "").replace("%h", wanted.home).replace("%u", wanted.user).rstrip("/")
    takes_old_scp = f"exec scp -rt {wanted.directory};" in settings.get("forcecommand", "")
    return takes_old_scp or (root == wanted.home and allows_only_sftp(settings))


def format_missing_rule(wanted: Destination, logins: t.Sequence[Login], may_allow_password: bool) -> str:
    """Return the rule to add, or an empty string if these logins do not need one.

    :param may_allow_password: whether the rule may enable password login; if not, it only restricts the account
    """
    rule = dict(_RESTRICTIONS)
    if may_allow_password:
        rule = {"PasswordAuthentication": "yes", **rule}
    if not all(is_confined(wanted, login.settings) for login in logins):
        rule.update(ChrootDirectory=wanted.home, ForceCommand="internal-sftp")
    elif not any(_list_differences(rule, login) for login in logins):
        return ""
    lines = [
        "# From kmsops.fortanix_dsm.create_recovery_account: a restored cluster delivers with this account.",
        f"Match User {wanted.user}",
        *(f"    {name} {value}" for name, value in rule.items()),
    ]
    return "\n".join(lines) + "\n"


def check_logins(
    wanted: Destination, groups: t.Sequence[str], before: t.Sequence[Login], after: t.Sequence[Login]
) -> list[Problem]:
    """Return a reason listing any existing settings that conflict with the rule or block the login."""
    conflicts: list[str] = []
    addresses = []
    for old, new in zip(before, after):
        found = []
        is_kept = all(old.quote(name) in (f"{name} none", new.quote(name)) for name in _CONFINEMENT)
        if not is_kept or not is_confined(wanted, new.settings):
            found += [old.quote(name) for name in _CONFINEMENT]
        found += _list_differences(_RESTRICTIONS, new)
        found += list_exclusions(wanted.user, groups, new)
        if found:
            addresses.append(new.address)
        conflicts += found
    if not conflicts:
        return []
    return Problems.of(
        "SSHD_REFUSES",
        f"sshd would not confine {wanted.user}, or would refuse its password login, from {', '.join(addresses)}. "
        f"The playbook does not relax existing settings: {', '.join(dict.fromkeys(conflicts))}",
        f"change these settings in sshd's configuration, for {wanted.user} and these addresses ({BY_HAND})",
    )


def check_other_account(user: str, before: Settings, after: Settings) -> list[Problem]:
    """Return a reason if the rule changes anything for another account."""
    changed = sorted(name for name in {*before, *after} if before.get(name) != after.get(name))
    if not changed:
        return []
    message = f"the new sshd rule would also change {', '.join(changed)} for {user}"
    return Problems.of("SSHD_REFUSES", message, f"add the rule manually ({BY_HAND})")


def _list_differences(rule: Settings, login: Login) -> list[str]:
    return [login.quote(name) for name, value in rule.items() if login.settings.get(name.lower()) != value]
