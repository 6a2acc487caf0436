# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Passes this run's proxy settings on to the jobs.

A proxy's URL may contain a password. The settings therefore have their own private file, and are never part of the
crontab, the job script, a command line or the output.
"""

from __future__ import annotations

import os
import re
import shlex
import typing as t

#: The file's name in the job script's directory
PROXY_FILE = "proxy"
_PROXY_SETTING = re.compile(r"(?i)(https?|all|no)_proxy")
#: The password in a proxy's URL, whose scheme is optional
_PASSWORD = re.compile(r"(?s)(?:\w+://)?[^:]*:(?!//)(.+)@")
#: Loads the file in ``$0`` and starts the command. A missing file must not stop jobs that do not need a proxy.
_LOAD_AND_START = '[ ! -r "$0" ] || . "$0"; exec "$@"'


def read_proxies() -> dict[str, str]:
    """Return this run's proxy settings."""
    return {name: value for name, value in sorted(os.environ.items()) if _PROXY_SETTING.fullmatch(name)}


def format_proxy_file(proxies: t.Mapping[str, str]) -> str:
    """Return the shell commands that set these variables."""
    return "".join(f"export {name}={shlex.quote(value)}\n" for name, value in proxies.items())


def list_loader_words(path: str) -> list[str]:
    """Return the words that start a command with the settings in this file."""
    return ["/bin/sh", "-c", _LOAD_AND_START, path]


def hide_passwords(text: str, proxies: t.Mapping[str, str]) -> str:
    """Remove the proxies' passwords from another program's error message."""
    for found in filter(None, map(_PASSWORD.match, proxies.values())):
        text = text.replace(found[1], "(hidden)")
    return text
