# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Determines whether sshd allows an account to log in with a password from a given address. No side effects.

``sshd -T`` prints ``AllowUsers`` and the related lists without applying them, so their patterns are matched here.
"""

from __future__ import annotations

import ipaddress
import re
import typing as t

#: The settings that sshd applies to one login, keyed by lower-case name
Settings = t.Mapping[str, str]


class Login(t.NamedTuple):
    """A login from one address, and the settings that sshd applies to it."""

    address: str
    #: the name that sshd matches patterns against, which is the address unless ``UseDNS`` is on
    host: str
    settings: Settings

    def quote(self, name: str) -> str:
        """Return a setting as an administrator would write it."""
        return f"{name} {self.settings.get(name.lower(), 'none')}"


def list_exclusions(user: str, groups: t.Sequence[str], login: Login) -> list[str]:
    """Return the settings that prevent an account from logging in."""

    def lists_user(patterns: str) -> bool:
        return any(_matches_user(user, login, pattern) for pattern in patterns.split())

    def lists_group(patterns: str) -> bool:
        return any(matches_wildcard(group, pattern) for group in groups for pattern in patterns.split())

    settings = login.settings
    methods = settings.get("authenticationmethods", "any").split()
    excludes = {
        "AllowUsers": not lists_user(settings.get("allowusers", "*")),
        "AllowGroups": not lists_group(settings.get("allowgroups", "*")),
        "DenyUsers": lists_user(settings.get("denyusers", "")),
        "DenyGroups": lists_group(settings.get("denygroups", "")),
        "AuthenticationMethods": "any" not in methods and "password" not in methods,
        "PasswordAuthentication": settings.get("passwordauthentication") == "no",
    }
    return [login.quote(name) for name, is_excluded in excludes.items() if is_excluded]


def list_delivery_exclusions(user: str, groups: t.Sequence[str], login: Login) -> list[str]:
    """Like :func:`list_exclusions`, but also accept a login in which PAM asks for the password."""
    settings = dict(login.settings)
    methods = settings.get("authenticationmethods", "any").split()
    allows_prompt = any(method == "any" or re.fullmatch(r"keyboard-interactive(:\w+)?", method) for method in methods)
    if allows_prompt and settings.get("kbdinteractiveauthentication") == settings.get("usepam") == "yes":
        settings.update(passwordauthentication="yes", authenticationmethods="any")
    return list_exclusions(user, groups, login._replace(settings=settings))


def matches_wildcard(text: str, pattern: str) -> bool:
    """Match as sshd does: only ``*`` and ``?`` are special."""
    expression = re.escape(pattern).replace(r"\*", ".*").replace(r"\?", ".")
    return re.fullmatch(expression, text) is not None


def _matches_user(user: str, login: Login, pattern: str) -> bool:
    """Match ``USER`` or ``USER@HOSTS``. A negated entry in the host list overrides all other entries."""
    user_pattern, at_sign, hosts = pattern.partition("@")
    if not matches_wildcard(user, user_pattern):
        return False
    if not at_sign:
        return True
    matching = [entry for entry in hosts.split(",") if _matches_host(login, entry.lstrip("!"))]
    return bool(matching) and not any(entry.startswith("!") for entry in matching)


def _matches_host(login: Login, pattern: str) -> bool:
    try:
        return ipaddress.ip_address(login.address) in ipaddress.ip_network(pattern)
    except ValueError:
        return any(matches_wildcard(name.lower(), pattern.lower()) for name in (login.address, login.host))
