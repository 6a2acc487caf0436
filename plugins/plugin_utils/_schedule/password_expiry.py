# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Warns if the jobs' account or its password will expire, after which cron will not start jobs or send mail."""

from __future__ import annotations

import re
import shlex
from datetime import date, datetime

from . import account

_EXPIRY = re.compile(r"(?m)^(Password|Account) expires\s*:\s*(.*?)\s*$")
#: chage prints this instead of a date if the password must be changed at the next login.
_CHANGE_FORCED = "password must be changed"
#: A date this many days ahead means "never". Since shadow 4.19, chage prints a date even for the usual 99,999 days.
_NEVER_DAYS = 10_000


def list_expiry_warnings(user: str, today: date) -> list[str]:
    """Return a warning for each expiry date, or a warning that the dates are unknown, as for an LDAP account."""
    chage = account.find_program("chage")
    if not chage:
        return []
    answer = account.run_program([chage, "-l", user])
    if answer.code:
        unknown = f"Cannot determine whether the password of {user} expires ({answer.complaint})."
        return [f"{unknown} Ask your administrator: once it expires, cron will stop all jobs without sending mail."]
    warnings = []
    for kind, when in _EXPIRY.findall(answer.stdout):
        days_left = _count_days_left(when, today)
        if when == "never" or days_left >= _NEVER_DAYS:
            continue
        if kind == "Password":
            subject = f"The password of {user}"
            fix = f"Renew it with passwd, or have root disable its expiry: chage -M -1 {shlex.quote(user)}"
        else:
            subject = f"The account {user}"
            fix = f"Have root disable its expiry: chage -E -1 {shlex.quote(user)}"
        if days_left < 0 or when == _CHANGE_FORCED:
            warnings.append(f"{subject} has expired, so cron will NOT start any job, and will send no mail. {fix}")
        else:
            warnings.append(f"{subject} expires on {when}. Cron will then stop all jobs without sending mail. {fix}")
    return warnings


def _count_days_left(when: str, today: date) -> int:
    """Return the number of days until a date that chage has printed, or 0 if the text is not a date."""
    try:
        return (datetime.strptime(when, "%b %d, %Y").date() - today).days  # noqa: DTZ007
    except ValueError:
        return 0
