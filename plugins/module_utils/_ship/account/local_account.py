# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads and creates a local account, including its directories and password."""

from __future__ import annotations

import ctypes
import ctypes.util
import os
import pwd
import stat
from pathlib import PurePosixPath

from ..._base.process.runner import Runner
from .account_rules import Account, Destination, HomeState, is_system_account


def read_account(runner: Runner, user: str) -> Account | None:
    def ask(*argv: str) -> str:
        return runner.run([*argv, user], check=False, reading=True).stdout.strip()

    entry = ask("getent", "passwd")
    if not entry:
        return None
    _name, _password, uid, _gid, comment, home, _shell = entry.split(":")
    account = Account(
        uid=int(uid),
        home=home,
        groups=ask("id", "-Gn").split(),
        password_hash=None,
        comment=comment,
        is_system_account=is_system_account(int(uid), comment, _read_login_defs()),
    )
    shadow = ask("getent", "-s", "files", "shadow")
    if not shadow:
        return account
    _name, password_hash, last_change, _min_days, max_days, _warning, _inactive, expiry, _unused = shadow.split(":")
    return account._replace(
        password_hash=password_hash,
        max_password_days=_parse_days(max_days),
        needs_new_password=_parse_days(last_change) == 0,
        expiry_day=_parse_days(expiry),
    )


def _parse_days(field: str) -> int | None:
    return int(field) if field.isdecimal() else None


def _read_login_defs() -> str:
    try:
        with open("/etc/login.defs", encoding="utf-8", errors="replace") as file:
            return file.read()
    except FileNotFoundError:
        return ""


def read_home(wanted: Destination, account: Account | None) -> HomeState:
    above_link = [str(path) for path in reversed(PurePosixPath(wanted.link).parents) if os.path.lexists(path)]
    obstacles = [path for path in above_link if not os.path.isdir(path)]
    if os.path.lexists(wanted.link) and os.path.realpath(wanted.link) != os.path.realpath(wanted.home):
        obstacles.append(wanted.link)
    if os.path.lexists(wanted.directory) and not _is_free_for(account, wanted.directory):
        obstacles.append(wanted.directory)
    return HomeState(
        entries=os.listdir(wanted.home) if os.path.isdir(wanted.home) else (),
        open_directories=[path for path in above_link if path not in obstacles and not is_only_for_root(path)],
        obstacles=obstacles,
    )


def is_only_for_root(directory: str) -> bool:
    found = os.stat(directory)
    return found.st_uid == 0 and not found.st_mode & (stat.S_IWGRP | stat.S_IWOTH)


def is_owned_by(account: Account | None, path: str) -> bool:
    return account is not None and os.path.exists(path) and os.stat(path).st_uid == account.uid


def _is_free_for(account: Account | None, directory: str) -> bool:
    """Whether a directory belongs to the account, or is empty (except for lost+found) and has no ordinary owner."""
    if os.path.islink(directory) or not os.path.isdir(directory):
        return False
    if is_owned_by(account, directory):
        return True
    return set(os.listdir(directory)) <= {"lost+found"} and not _has_ordinary_owner(directory)


def _has_ordinary_owner(path: str) -> bool:
    """Whether a path belongs to an existing account other than root."""
    try:
        return pwd.getpwuid(os.stat(path).st_uid).pw_uid != 0
    except KeyError:
        return False


def has_directories(wanted: Destination, account: Account | None) -> bool:
    return os.path.islink(wanted.link) and is_owned_by(account, wanted.directory)


def has_password(account: Account | None, password: str) -> bool:
    """Check the password with the system's libcrypt, which supports every hash type that the system writes.

    The ``crypt`` module was removed in Python 3.13.
    """
    if not account or not account.password_hash:
        return False
    crypt = ctypes.CDLL(ctypes.util.find_library("crypt")).crypt
    crypt.restype = ctypes.c_char_p
    hashed = account.password_hash.encode()
    return bool(crypt(password.encode(), hashed) == hashed)


def create_account(runner: Runner, wanted: Destination, comment: str) -> None:
    """Create the account without a password. Ageing is disabled because an expired password would go unnoticed."""
    home = ["--no-create-home", "--home-dir", wanted.home]
    limits = ["--shell", "/usr/sbin/nologin", "--key", "PASS_MAX_DAYS=-1"]
    runner.run(["useradd", *home, *limits, "--comment", comment, wanted.user])


def set_comment(runner: Runner, user: str, comment: str) -> None:
    runner.run(["usermod", "--comment", comment, user])


def remove_password_ageing(runner: Runner, user: str) -> None:
    """Remove the maximum password age. A lock and the account expiry date are not affected."""
    runner.run(["chage", "--maxdays", "-1", user])


def create_directories(wanted: Destination, account: Account) -> None:
    umask = os.umask(0o022)
    try:
        os.makedirs(os.path.dirname(wanted.link), exist_ok=True)
    finally:
        os.umask(umask)
    if not os.path.islink(wanted.link):
        os.symlink(os.path.relpath(wanted.home, os.path.dirname(wanted.link)), wanted.link)
    if not is_owned_by(account, wanted.directory):
        os.makedirs(wanted.directory, exist_ok=True)
        os.chmod(wanted.directory, 0o700)
        os.chown(wanted.directory, account.uid, -1)


def set_password(runner: Runner, user: str, password: str) -> None:
    runner.run(["chpasswd"], stdin=f"{user}:{password}\n", secrets=[password])
