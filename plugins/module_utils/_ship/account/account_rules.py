# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks whether a user name and directory are suitable for a restored cluster's delivery account. No side effects."""

from __future__ import annotations

import datetime
import posixpath
import re
import typing as t

from ..._base.problems import Problem, Problems
from ..._lifecycle.backup_config_rules import uses_password
from ..recovery_places import BACKUP, SOURCES, Known

BY_HAND = 'docs/reference/backups.md, "Create the account by hand"'
_NAME = re.compile(r"[a-z_][a-z0-9_-]{0,31}")
#: At least three levels deep, so that the parent is not a system directory
_DIRECTORY = re.compile(r"(/[A-Za-z0-9_][A-Za-z0-9_.-]*){3,}")
#: The comment of every account that the playbook creates. Release 0.6.0 recorded no owner after it.
CREATED_COMMENT = "kmsops recovery"
#: The IDs that ``useradd`` gives to ordinary accounts unless ``login.defs`` sets others
_DEFAULT_IDS = range(1000, 60001)
#: What ``useradd`` writes in place of a password hash
_NO_PASSWORD = ("", "!", "!!")
#: ``chage`` treats a maximum password age of this many days or more as no limit.
_NO_AGEING_DAYS = 10000
_DAY = 24 * 3600
_EXAMPLE = "/home/dsmrecovery/recovery"
_OTHER_PATH = f"give {BACKUP} and {SOURCES} a path with a new parent directory, such as {_EXAMPLE}"
OTHER_ACCOUNT = f"use another username in {BACKUP} (such as dsmrecovery), and {_OTHER_PATH}"


class Destination(t.NamedTuple):
    """An account, and the directory for its deliveries."""

    user: str
    directory: str

    @property
    def home(self) -> str:
        """The account's home directory, which is also its chroot."""
        return posixpath.dirname(self.directory)

    @property
    def link(self) -> str:
        """The link back to the chroot that gives the delivery directory the same path inside and outside it."""
        return self.home + self.home

    @property
    def top_of_link(self) -> str:
        return self.home.split("/")[1]


class Account(t.NamedTuple):
    """An existing account."""

    uid: int
    home: str
    #: its own group comes first
    groups: t.Sequence[str]
    #: None unless the account is defined in this host's local files
    password_hash: str | None
    comment: str = ""
    is_system_account: bool = False
    max_password_days: int | None = None
    #: whether an administrator has expired the password, as ``passwd --expire`` does
    needs_new_password: bool = False
    #: the account expiry date, in days since 1970
    expiry_day: int | None = None

    @property
    def has_any_password(self) -> bool:
        return (self.password_hash or "") not in _NO_PASSWORD

    @property
    def is_locked(self) -> bool:
        return self.has_any_password and (self.password_hash or "").startswith(("!", "*"))

    @property
    def has_ageing(self) -> bool:
        return self.max_password_days is not None and self.max_password_days < _NO_AGEING_DAYS


class HomeState(t.NamedTuple):
    """The existing contents and permissions of a destination's home directory."""

    entries: t.Sequence[str] = ()
    #: the home directory and any of its parents that users other than root can modify
    open_directories: t.Sequence[str] = ()
    #: paths that would have to be replaced, or taken from their owner
    obstacles: t.Sequence[str] = ()


def check_scp_section(scp: Known, store_path: str) -> list[Problem]:
    """Return the reasons why an account cannot be created from the ``scp`` section."""
    if not uses_password(scp):
        remedy = (
            "set its authmode to password. For key authentication, create an account with dsm_drop_user "
            "(docs/reference/backups.md)"
        )
        return Problems.of("SCP_INCOMPLETE", f"{BACKUP} does not use password authentication", remedy)
    found = Problems()
    if lacking := [key for key in ("server_ip", "username", "password", "path") if not scp[key]]:
        found.add(
            "SCP_INCOMPLETE",
            f"the scp section of {BACKUP} is missing {', '.join(lacking)}",
            "add the missing settings to the inventory",
        )
    if scp["password"] and not scp["password"].isprintable():
        message = f"the password in {BACKUP} contains a line break or control character"
        found.add("SCP_INCOMPLETE", message, "store the password in the vault again, on a single line")
    if re.fullmatch(r"vault_\w+", scp["password"] or ""):
        message = f"the password in {BACKUP} is the name of a vault variable, which anyone could guess"
        found.add("SCP_INCOMPLETE", message, "enclose the name in double curly braces and quotes, as in the manual")
    if scp["username"] and not _NAME.fullmatch(scp["username"]):
        remedy = f"use only lower-case letters, digits, - and _ for username in {BACKUP}"
        found.add("DROP_USER_BAD", f"{scp['username']!r} is not a valid account name", remedy)
    if scp["path"] and (why := _explain_unfit_path(scp["path"].rstrip("/"), posixpath.normpath(store_path))):
        found.add("DROP_PATH_BAD", f"the account cannot be confined to {scp['path']!r}: {why}", _OTHER_PATH)
    return found


def _explain_unfit_path(directory: str, store: str) -> str:
    if not _DIRECTORY.fullmatch(directory):
        return "the path must be absolute, at least three levels deep and free of special characters"
    place = Destination("", directory)
    if posixpath.commonpath([place.home, posixpath.join("/", store)]) in (place.home, store):
        return f"its parent directory overlaps the store ({store})"
    if posixpath.basename(directory) == place.top_of_link:
        return "its first and last components have the same name"
    return ""


def check_other_uses(
    wanted: Destination, account: Account | None, producing: t.Container[str], login_groups: t.Container[str]
) -> list[Problem]:
    """Return a reason if confining the account or changing its password could disrupt another use.

    :param producing: the accounts that production uses to deliver to this host
    :param login_groups: the groups that sshd requires for login
    """
    uses = ["production uses it to deliver backups"] if wanted.user in producing else []
    if account:
        groups = [group for group in account.groups[1:] if group not in login_groups]
        signs = {
            "it is a system account": account.is_system_account and account.password_hash is not None,
            "it comes from a directory service": account.password_hash is None,
            "its password is locked": account.is_locked,
            f"its home directory is {account.home}, not {wanted.home}": posixpath.normpath(account.home) != wanted.home,
            f"it is a member of {', '.join(groups)}": bool(groups),
        }
        uses += [sign for sign, is_seen in signs.items() if is_seen]
    if not uses:
        return []
    remedy = OTHER_ACCOUNT
    if account and account.is_locked and len(uses) == 1:
        remedy = f"ask the store's administrator to unlock the account (usermod --unlock {wanted.user}), or {remedy}"
    return Problems.of(
        "DROP_USER_TAKEN", f"{wanted.user} appears to be used for another purpose: {'; '.join(uses)}", remedy
    )


def is_system_account(uid: int, comment: str, login_defs: str) -> bool:
    """Whether an account's ID is outside the ordinary user range and the playbook did not create it."""
    limits = dict(re.findall(r'(?m)^[ \t]*(UID_MIN|UID_MAX)[ \t]+"?(\d+)', login_defs))
    lowest = int(limits.get("UID_MIN", _DEFAULT_IDS[0]))
    highest = int(limits.get("UID_MAX", _DEFAULT_IDS[-1]))
    # The account may predate the current UID limits.
    has_ordinary_id = lowest <= uid <= highest or uid in _DEFAULT_IDS
    return uid == 0 or not (has_ordinary_id or comment.startswith(CREATED_COMMENT))


def check_expiry(user: str, account: Account, has_password: bool, now: float) -> list[Problem]:
    """Return a reason if an administrator has expired the account or the password given in the inventory."""
    found = Problems()
    if account.expiry_day is not None and account.expiry_day * _DAY <= now:
        message = f"the account {user} expired on {_format_day(account.expiry_day)}, so sshd refuses its logins"
        found.add("SSHD_REFUSES", message, f"ask the store's administrator to run: chage --expiredate -1 {user}")
    if account.needs_new_password and has_password:
        message = f"an administrator has expired the password of {user}, so sshd refuses its deliveries"
        found.add("SSHD_REFUSES", message, f"set a new password in {BACKUP}, then rerun")
    return found


def list_expiry_warnings(user: str, account: Account) -> list[str]:
    if account.expiry_day is None:
        return []
    warning = (
        f"The account {user} expires on {_format_day(account.expiry_day)}. From then on, a restored cluster cannot "
        f"deliver its backups. The store's administrator can remove the date: chage --expiredate -1 {user}"
    )
    return [warning]


def _format_day(day: int) -> str:
    ordinal = datetime.date(1970, 1, 1).toordinal() + day
    return datetime.date.fromordinal(min(ordinal, datetime.date.max.toordinal())).isoformat()


def check_home(wanted: Destination, home: HomeState, has_account: bool, is_confined: bool) -> list[Problem]:
    """Return a reason if the home directory has another use or sshd would reject it as a chroot.

    An account that is already confined there may have extra directories, for example from an earlier recovery.
    """
    expected = {posixpath.basename(wanted.directory), wanted.top_of_link, "lost+found"}
    foreign = [] if has_account and is_confined else sorted(set(home.entries) - expected)
    signs = {
        f"it contains other files, such as {', '.join(foreign[:3])}": foreign,
        f"users other than root can modify {', '.join(home.open_directories)}": home.open_directories,
        f"existing files or directories are in the way at {', '.join(home.obstacles)}": home.obstacles,
    }
    why = "; ".join(sign for sign, paths in signs.items() if paths)
    if not why:
        return []
    message = f"{wanted.user} cannot be confined to {wanted.home}: {why}"
    if has_account:
        return Problems.of("DROP_USER_TAKEN", message, OTHER_ACCOUNT)
    return Problems.of("DROP_PATH_BAD", message, _OTHER_PATH)
