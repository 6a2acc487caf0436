# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Surveys an appliance's disk, collecting file names and a few facts from ``config.yaml``.

File contents are never returned. Unreadable files and directories are skipped.
"""

from __future__ import annotations

import collections
import contextlib
import os
import pwd
import re
import stat
import typing as t

from ..._base.errors import DsmError
from ..._base.filesystem import small_files, text_encoding
from ..._cluster.config import config_addresses, config_file, config_yaml
from .. import backup_config_rules

#: The login account used in the vendor's articles
_VENDOR_ACCOUNT = "administrator"
_HOME = re.compile(r"/home/([^/]+)/")

#: Where to search for ``config.yaml`` and for cluster data
CONFIG_ROOTS = ("/etc", "/home", "/root", "/opt/fortanix", "/srv", "/data")
DATA_ROOTS = ("/data", "/var/lib", "/srv", "/mnt")
#: Files and directories that set environment variables at login
LOGIN_SCRIPTS = ("/etc/environment", "/etc/profile.d", "/etc/bash.bashrc", "/root/.bashrc", "/root/.profile")
#: Large directories that contain nothing relevant to the search
_SKIPPED = re.compile(r"\..*|docker|containerd|containers|kubelet|kmsops.*|apt|dpkg|snapd|lost\+found")
_DEPTH = 4
_MOST_SEARCHED = 20000
_MOST_LISTED = 200
_KUBECONFIG = re.compile(r"""^\s*(?:export\s+)?KUBECONFIG=["']?(/[\w./-]+)["']?\s*$""", re.MULTILINE)
_DESTINATION = ("server_ip", "username", "path")
_CONFIG = re.compile(r"/config\.ya?ml$")
_PLAIN_PATH = re.compile(r"[\w./-]+", re.ASCII)
#: Matches keys that look like setting names. Other keys may be data, such as tokens.
_SETTING = re.compile(r"[A-Za-z_][A-Za-z_.-]{0,40}[0-9]{0,3}[A-Za-z_]{0,30}")


def read_file_start(path: str) -> str:
    """Return the beginning of a text file, or an empty string if it cannot be read."""
    try:
        return text_encoding.decode_text(small_files.read_file_beginning(path).data)
    except OSError:
        return ""


def list_directory(directory: str) -> list[str]:
    """Return the sorted entries in a directory, or an empty list if it cannot be read."""
    try:
        return sorted(os.listdir(directory))
    except OSError:
        return []


def list_paths_below(top: str, most: int = _MOST_LISTED) -> list[str]:
    """Return the paths under a directory in breadth-first order, without following symbolic links."""
    found: list[str] = []
    waiting = collections.deque([(top, 1)])
    while waiting and len(found) < most:
        directory, depth = waiting.popleft()
        for name in list_directory(directory):
            path = os.path.join(directory, name)
            found.append(path)
            is_directory = os.path.isdir(path) and not os.path.islink(path)
            if is_directory and depth < _DEPTH and not _SKIPPED.fullmatch(name):
                waiting.append((path, depth + 1))
    return found[:most]


def find_data_directories(also: t.Iterable[str]) -> dict[str, list[str]]:
    """Return the directories that contain a database commit log (``database``) or etcd member data (``etcd``)."""
    paths = sorted({path for top in (*also, *DATA_ROOTS) for path in list_paths_below(top, _MOST_SEARCHED)})
    logs = [path for path in paths if path.endswith("/commitlog") and list_directory(path)]
    members = [path for path in paths if path.endswith("/member") and {"snap", "wal"} & set(list_directory(path))]
    return {"database": list(map(os.path.dirname, logs)), "etcd": list(map(os.path.dirname, members))}


def find_config_files(named: t.Sequence[str]) -> dict[str, list[t.Any]]:
    """Search the disk for ``config.yaml`` files, and return a dictionary with two lists.

    ``configs`` describes each file that was read: its path, IP addresses, setting names and backup destinations.
    ``configs_of_users`` lists the paths of files that were found but not read, because an ordinary user controls them.

    :param named: paths to read in addition to the files that are found, regardless of who owns them
    """
    paths = (path for top in CONFIG_ROOTS for path in list_paths_below(top, _MOST_SEARCHED))
    others = [path for path in paths if _CONFIG.search(path) and path not in named]
    trusted = [path for path in others if _is_trusted_place(path)]
    of_users = [path for path in others if path not in trusted and _PLAIN_PATH.fullmatch(path)]
    read = [_read_config_facts(path, is_named=True) for path in dict.fromkeys(named) if path]
    read += [_read_config_facts(path, is_named=False) for path in trusted[:_MOST_LISTED]]
    return {"configs": [facts for facts in read if facts], "configs_of_users": of_users[:_MOST_LISTED]}


def _read_config_facts(path: str, is_named: bool) -> dict[str, t.Any]:
    """Return facts about a file, or an empty dictionary if it is unreadable, untrusted or too large."""
    try:
        file = small_files.read_file_beginning(path)
        text = config_file.decode_config_text(path, file.data)
    except (OSError, DsmError):
        return {}
    is_trusted = is_named or _is_owned_by_administrator(file.status)
    return {"path": path, **_parse_config_facts(text)} if is_trusted and file.is_whole else {}


def _parse_config_facts(text: str) -> dict[str, t.Any]:
    addresses = config_addresses.list_distinct_addresses(text)
    try:
        sections = config_yaml.read_all_blocks(text)
    except config_yaml.ConfigTextError as error:
        return {"addresses": addresses, "keys": [], "backups": {}, "unreadable_line": error.line}
    of_backups = {key: sections.get(key) for key in backup_config_rules.BLOCKS.values()}
    backups = {key: {"scp": _read_scp_destination(block)} for key, block in of_backups.items() if block is not None}
    return {"addresses": addresses, "keys": list(_list_setting_names(sections)), "backups": backups}


def _read_scp_destination(block: t.Mapping[str, t.Any]) -> dict[str, str]:
    """Return a backup section's SCP destination."""
    scp = (backup_config_rules.redact_block(block) or {}).get("scp")
    if not isinstance(scp, dict):
        return {}
    return {key: str(scp[key]) for key in _DESTINATION if key in scp}


def _list_setting_names(block: t.Mapping[str, t.Any], above: str = "") -> t.Iterator[str]:
    """Yield the setting names in a block as dotted paths."""
    for key, value in block.items():
        if not _SETTING.fullmatch(key):
            continue
        yield above + key
        if isinstance(value, dict) and not config_yaml.SECRET.search(key):
            yield from _list_setting_names(value, f"{above}{key}.")


def read_login_variables() -> dict[str, str]:
    """Return ``KUBECONFIG`` if a login script sets it. Other variables are ignored because they may be secrets."""
    scripts = [path for named in LOGIN_SCRIPTS for path in (named, *list_paths_below(named))]
    found = next(filter(None, (_KUBECONFIG.search(read_file_start(path)) for path in scripts)), None)
    return {"KUBECONFIG": found.group(1)} if found else {}


def list_deliveries(directory: str) -> list[dict[str, t.Any]] | None:
    """Return the name, size and time of a directory's newest entries, or None if the directory does not exist."""
    if not os.path.isdir(directory):
        return None
    found: list[dict[str, t.Any]] = []
    for name in list_directory(directory):
        with contextlib.suppress(OSError):
            status = os.lstat(os.path.join(directory, name))
            parts = list_directory(os.path.join(directory, name))[:20] if stat.S_ISDIR(status.st_mode) else None
            found.append(
                {"name": ascii(name)[1:-1], "bytes": status.st_size, "time": int(status.st_mtime), "parts": parts}
            )
    return sorted(found, key=lambda entry: int(entry["time"]))[-_MOST_LISTED:]


def read_file_system_types() -> dict[str, str]:
    """Return the type of each mounted file system, excluding kernel and container mounts."""
    mounts = (line.split() for line in read_file_start("/proc/mounts").splitlines())
    hidden = re.compile(r"/(proc|sys|dev|run|snap|var/lib/(kubelet|docker|containerd|containers))(/|$)")
    return {words[1]: words[2] for words in mounts if len(words) > 2 and not hidden.match(words[1])}


def _is_trusted_place(path: str) -> bool:
    """Return whether a path and its parents are owned by administrators and outside ordinary users' home directories.

    This matters because values from a ``config.yaml`` are used as root and written to the inventory.
    """
    home = _HOME.match(path)
    if home and home[1] not in _list_administrators():
        return False
    try:
        entry = os.lstat(path)
        directories = [os.stat(directory) for directory in _list_parent_directories(path)]
    except OSError:
        return False
    return entry.st_uid in _list_administrator_uids() and all(map(_is_owned_by_administrator, directories))


def _is_owned_by_administrator(status: os.stat_result) -> bool:
    """Return whether a file or directory is owned by an administrator and is not world-writable."""
    return status.st_uid in _list_administrator_uids() and not status.st_mode & stat.S_IWOTH


def _list_parent_directories(path: str) -> list[str]:
    """Return a path's parent directories, excluding the root directory."""
    parts = path.split("/")
    return ["/".join(parts[:depth]) for depth in range(2, len(parts))]


def _list_administrators() -> set[str]:
    """Return the vendor's account and the account that this run logged in with."""
    return {_VENDOR_ACCOUNT, os.environ.get("SUDO_USER") or os.environ.get("USER") or "root"}


def _list_administrator_uids() -> set[int]:
    found = {0, os.geteuid()}
    for name in _list_administrators():
        with contextlib.suppress(KeyError):
            found.add(pwd.getpwnam(name).pw_uid)
    return found
