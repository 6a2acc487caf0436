# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads what the disk of a host tells about the appliance: names of files, and a few facts from ``config.yaml``.

The contents of files are never returned. What cannot be read is left out.
"""

from __future__ import annotations

import collections
import contextlib
import os
import re
import stat
import typing as t

from .._base import texts
from .._base.errors import DsmError
from .._cluster import config_yaml
from .._cluster.config_file import ConfigFile
from . import backup_job_rules, virtual_address

#: Where ``config.yaml`` and the data of a cluster are searched
CONFIG_ROOTS = ("/etc", "/home", "/root", "/opt/fortanix", "/srv", "/data")
DATA_ROOTS = ("/data", "/var/lib", "/srv", "/mnt")
#: Files, and directories with files, that set variables for people who log in
LOGIN_SCRIPTS = ("/etc/environment", "/etc/profile.d", "/etc/bash.bashrc", "/root/.bashrc", "/root/.profile")
#: Directories that are large, and have nothing of what is searched
_SKIPPED = re.compile(r"\..*|docker|containerd|containers|kubelet|kmsops.*|apt|dpkg|snapd|lost\+found")
_DEPTH = 4
_MOST_SEARCHED = 20000
_MOST_LISTED = 200
_KUBECONFIG = re.compile(r"""^\s*(?:export\s+)?KUBECONFIG=["']?(/[\w./-]+)["']?\s*$""", re.MULTILINE)
_DESTINATION = ("server_ip", "username", "path")


def text_of(path: str) -> str:
    """Return the beginning of a text file, or an empty text."""
    try:
        with open(path, "rb") as handle:
            return texts.decode(handle.read(1 << 20))
    except OSError:
        return ""


def names_in(directory: str) -> list[str]:
    """Return the names in a directory."""
    try:
        return sorted(os.listdir(directory))
    except OSError:
        return []


def below(top: str, most: int = _MOST_LISTED) -> list[str]:
    """Return the paths below a directory, the shallow ones first. Links are not followed."""
    found: list[str] = []
    waiting = collections.deque([(top, 1)])
    while waiting and len(found) < most:
        directory, depth = waiting.popleft()
        for name in names_in(directory):
            path = os.path.join(directory, name)
            found.append(path)
            is_directory = os.path.isdir(path) and not os.path.islink(path)
            if is_directory and depth < _DEPTH and not _SKIPPED.fullmatch(name):
                waiting.append((path, depth + 1))
    return found[:most]


def data_directories(also: t.Iterable[str]) -> dict[str, list[str]]:
    """Return the directories that have the commit log of a ``database``, and those with a member of ``etcd``."""
    paths = sorted({path for top in (*also, *DATA_ROOTS) for path in below(top, _MOST_SEARCHED)})
    logs = [path for path in paths if path.endswith("/commitlog") and names_in(path)]
    members = [path for path in paths if path.endswith("/member") and {"snap", "wal"} & set(names_in(path))]
    return {"database": list(map(os.path.dirname, logs)), "etcd": list(map(os.path.dirname, members))}


def configs(named: t.Iterable[str]) -> list[dict[str, t.Any]]:
    """Return facts about the named files, and about all others that are called ``config.yaml``."""
    found = (path for top in CONFIG_ROOTS for path in below(top, _MOST_SEARCHED))
    paths = [*filter(None, named), *(path for path in found if re.search(r"/config\.ya?ml$", path))]
    return [facts for facts in map(_config, dict.fromkeys(paths)) if facts]


def _config(path: str) -> dict[str, t.Any]:
    try:
        text = ConfigFile(path, "").read()
    except DsmError:
        return {}
    facts: dict[str, t.Any] = {"path": path, "addresses": virtual_address.addresses_in(text), "keys": [], "backups": {}}
    try:
        sections = [block.key for block in config_yaml.blocks(text)]
    except config_yaml.ConfigTextError as error:
        return {**facts, "unreadable_line": error.line}
    for section in sections:
        facts["keys"].append(section)
        with contextlib.suppress(config_yaml.ConfigTextError):
            block = config_yaml.read_block(text, section) or {}
            facts["keys"] += _keys(section, block)
            if section in backup_job_rules.BLOCKS.values():
                scp = block.get("scp")
                known = {key: str(scp[key]) for key in _DESTINATION if key in scp} if isinstance(scp, dict) else {}
                facts["backups"][section] = {"scp": known}
    return facts


def _keys(above: str, block: t.Mapping[str, t.Any]) -> t.Iterator[str]:
    for key, value in block.items():
        yield f"{above}.{key}"
        if isinstance(value, dict) and not backup_job_rules.SECRET.search(key):
            yield from _keys(f"{above}.{key}", value)


def login_variables() -> dict[str, str]:
    """Return ``KUBECONFIG`` if people get it when they log in. Other variables may be secrets."""
    scripts = [path for named in LOGIN_SCRIPTS for path in (named, *below(named))]
    found = next(filter(None, (_KUBECONFIG.search(text_of(path)) for path in scripts)), None)
    return {"KUBECONFIG": found.group(1)} if found else {}


def deliveries(directory: str) -> list[dict[str, t.Any]] | None:
    """Return name, size and time of the newest entries of a directory, or None if the host does not have it."""
    if not os.path.isdir(directory):
        return None
    found: list[dict[str, t.Any]] = []
    for name in names_in(directory):
        with contextlib.suppress(OSError):
            status = os.lstat(os.path.join(directory, name))
            parts = names_in(os.path.join(directory, name))[:20] if stat.S_ISDIR(status.st_mode) else None
            found.append(
                {"name": ascii(name)[1:-1], "bytes": status.st_size, "time": int(status.st_mtime), "parts": parts}
            )
    return sorted(found, key=lambda entry: int(entry["time"]))[-_MOST_LISTED:]


def file_systems() -> dict[str, str]:
    """Return the type of each mounted file system, without those of the kernel and of containers."""
    mounts = (line.split() for line in text_of("/proc/mounts").splitlines())
    hidden = re.compile(r"/(proc|sys|dev|run|snap|var/lib/(kubelet|docker|containerd|containers))(/|$)")
    return {words[1]: words[2] for words in mounts if len(words) > 2 and not hidden.match(words[1])}
