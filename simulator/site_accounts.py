# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The recovery account on a simulated host, and an sshd that understands ``Include`` and ``Match User``."""

from __future__ import annotations

import glob
import os
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest import mock

from site_world import Host

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp import password_delivery
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship.account import local_account, sshd_config

#: Has the comment of the host's recovery account, in place of a field in ``/etc/passwd``
COMMENT_FILE = "/etc/account-comment"


def read_sshd_settings(path: str, user: str) -> dict[str, str]:
    """Return the settings of the ``Match`` blocks for one user. The first value counts."""
    settings: dict[str, str] = {}
    applies = False
    for line in Path(path).read_text("utf-8").splitlines():
        name, _blank, value = line.strip().partition(" ")
        if name == "Match":
            applies = value == f"User {user}"
        elif name == "Include":
            for included in sorted(glob.glob(value.strip('"'))):
                settings = {**read_sshd_settings(included, user), **settings}
        elif applies and name.isalpha():
            settings.setdefault(name.lower(), value)
    return settings


def print_sshd_settings(argv: list[str]) -> str:
    """Answer ``sshd -T -f FILE -C user=NAME,...``."""
    user = argv[-1].removeprefix("user=").partition(",")[0]
    return "".join(f"{name} {value}\n" for name, value in read_sshd_settings(argv[3], user).items())


def build_account_answers(here: Host, stdin: str) -> dict[tuple[str, ...], Any]:
    """Return the answers of the programs that read and change accounts."""

    def print_account(argv: list[str]) -> str:
        if argv[-1] not in here.homes:
            return ""
        comment = Path(COMMENT_FILE).read_text("utf-8") if os.path.exists(COMMENT_FILE) else ""
        return f"{argv[-1]}:x:1001:1001:{comment}:{here.homes[argv[-1]]}:/bin/sh"

    def print_shadow_entry(argv: list[str]) -> str:
        return f"{argv[-1]}:{'$simulated' if here.scp_password else '!'}:20000::::::"

    def set_comment(argv: list[str]) -> str:
        Path(COMMENT_FILE).write_text(argv[argv.index("--comment") + 1], "utf-8")
        return ""

    def add_account(argv: list[str]) -> str:
        here.homes[argv[-1]] = argv[argv.index("--home-dir") + 1]
        return set_comment(argv)

    def set_password(_argv: list[str]) -> str:
        here.scp_password = stdin.removesuffix("\n").partition(":")[2]
        return ""

    return {
        ("sshd", "-T", "-f"): print_sshd_settings,
        ("getent", "passwd"): print_account,
        ("getent", "-s", "files", "shadow"): print_shadow_entry,
        ("id", "-Gn"): lambda argv: argv[-1],
        ("useradd",): add_account,
        ("usermod",): set_comment,
        ("chpasswd",): set_password,
    }


def _accepts_old_scp(target: Any, _password: str, _directory: str) -> bool:
    """Only a rule on the store refuses that protocol."""
    has_config = os.path.exists(sshd_config.CONFIG)
    settings = read_sshd_settings(sshd_config.CONFIG, target.user) if has_config else {}
    return settings.get("forcecommand") != "internal-sftp"


def patch_accounts(here: Host) -> Iterator[Any]:
    """Yield patches for what the site does not have: owners of files, hashes of passwords, scp, and a chroot.

    The link in that leads to its own parent, so whatever copies or searches the site would go round in circles.
    """
    yield mock.patch.object(password_delivery, "accepts_old_scp", _accepts_old_scp)
    yield mock.patch.object(os, "symlink", lambda _target, _link: None)
    yield mock.patch.object(local_account, "has_directories", lambda wanted, _account: os.path.isdir(wanted.directory))
    yield mock.patch.object(local_account, "is_only_for_root", lambda _directory: True)
    yield mock.patch.object(local_account, "is_owned_by", lambda account, path: bool(account) and os.path.exists(path))
    yield mock.patch.object(local_account, "has_password", lambda account, word: account and word == here.scp_password)
