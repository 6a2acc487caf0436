# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Collects the data of a site for its recovery kit: hosts, connection variables, and files on the controller."""

from __future__ import annotations

import base64
import json
import os
import re
import typing as t

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base import names, variables
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster import node

from . import _controller_files, _variables

Hostvars = t.Mapping[str, t.Mapping[str, t.Any]]

#: Variables that name a file or a directory on the controller.
FILES = (
    "ansible_ssh_private_key_file",
    "dsm_api_ca",
    "dsm_escrow_recipients",
    "dsm_evidence_key",
    "dsm_secrets_bundle",
    "dsm_store_wheelhouse",
)
#: Variables that may contain paths: options of ssh, and commands that run on the controller by default
COMMANDS = (
    "ansible_ssh_common_args",
    "ansible_ssh_extra_args",
    *(one.name for one in variables.VARIABLES if one.runs_on == "controller"),
)
#: Variables with the host that a command runs on, if that is not ``dsm_isolate_host``
_ELSEWHERE = {"dsm_open_service_steps": "dsm_open_service_host"}
#: System directories, whose files every host has
_SYSTEM = re.compile(r"/(usr/(?!local/)|bin/|sbin/|lib|dev/|proc/|sys/)")
_PATH = re.compile(r"(?<![\w./~-])~?/[\w.@+/-]+")
_PASSWORDS = ("ansible_password", "ansible_ssh_pass", "ansible_ssh_password")
_CONNECTION = (
    *(name for name in (*FILES, *COMMANDS) if name.startswith("ansible_")),
    *_PASSWORDS,
    "ansible_host",
    "ansible_connection",
)


def site(hostvars: Hostvars, used_as: t.Mapping[str, t.Any], inventories: t.Sequence[str] = (), name: str = "") -> str:
    """Return the site as JSON in Base64, so that Ansible does not evaluate templates that are for the recovery.

    :param used_as: the hosts by purpose
    """
    used = {what: names.items(given) for what, given in used_as.items()}
    hosts = dict.fromkeys(host for several in used.values() for host in several)
    files: dict[str, None] = {}
    written: dict[str, str] = {}
    found = []
    for host in hosts:
        known = hostvars[host]
        given, _broken = _variables.ours(known)
        given.update(_variables.read(known, _CONNECTION))
        reached = known.get("__recovery_kit_connection") or {}
        copied: list[str] = []
        own = {key: value for key, value in reached.items() if value and not _variables.read(known, (key,)).get(key)}
        given = {**own, **given}
        for variable in FILES:
            paths = _there(given.get(variable), inventories)
            files.update(dict.fromkeys(paths.values()))
            written.update(paths)
            if paths:
                own[variable] = given[variable]
        for variable in COMMANDS:
            where = given.get(_ELSEWHERE.get(variable, "dsm_isolate_host")) or given.get("dsm_control_host")
            if variable.startswith("dsm_") and where not in (None, "", "localhost"):
                continue
            files.update(dict.fromkeys(_named(given.get(variable)).values()))
            as_written = _as_written(hostvars, host, variable)
            paths = _named(as_written)
            written.update(paths)
            files.update(dict.fromkeys(paths.values()))
            if paths:
                own[variable] = as_written
                copied.append(variable)
        asked = str(given.get("ansible_host") or host)
        local = given.get("ansible_connection") == "local"
        address = names.address(asked) or (asked if local else _resolved(asked))
        if address and address != asked:
            own["ansible_host"] = address
        found.append(
            {
                "name": host,
                "address": address,
                "asked": asked,
                "port": str(known.get("ansible_port") or reached.get("ansible_port") or ""),
                "user": str(known.get("ansible_user") or reached.get("ansible_user") or ""),
                "used_as": [what for what, several in used.items() if host in several],
                "keys": (known.get("__recovery_kit_host_keys") or {}).get("stdout_lines") or [],
                "variables": own,
                "copied": copied,
                "logs_in": bool(own.get(FILES[0]) or any(given.get(one) for one in _PASSWORDS)),
            }
        )
    told = {
        "name": name or "this site",
        # After a recovery, a host in the group of DR nodes may be production.
        "node": next((str(one["name"]) for one in found if one["used_as"][0] == "dr_node"), ""),
        "hosts": found,
        "files": sorted(files),
        "written": written,
        **_login(found),
    }
    return base64.b64encode(json.dumps(told, default=str).encode()).decode()


def _login(hosts: t.Sequence[t.Mapping[str, t.Any]]) -> dict[str, t.Any]:
    """Return how the kit logs in to the hosts, and notes for the person who builds it."""
    without = [str(one["name"]) for one in hosts if not one["logs_in"]]
    unresolved = [str(one["asked"]) for one in hosts if not one["address"]]
    told = []
    if unresolved:
        told.append(f"no address is known of {', '.join(unresolved)}; set ansible_host to it, as the kit has no DNS")
    if not without:
        return {"login": "The kit has the SSH keys or passwords of all hosts.", "told": told}
    who = "any host" if len(without) == len(hosts) else ", ".join(without)
    told.append(f"the kit has no SSH key for {who}; set ansible_ssh_private_key_file, or bring a key to the recovery")
    return {
        "login": f"The kit has **no SSH key for {who}**. Bring one that is accepted there: load it with `ssh-add`, or "
        "add `--private-key FILE` to each command.",
        "told": told,
    }


def _there(given: t.Any, inventories: t.Sequence[str]) -> dict[str, str]:
    """Return the absolute paths of existing files in a variable, by the paths as written there."""
    texts = given if isinstance(given, (list, tuple)) else [given] if given else []
    paths = {str(one): _controller_files.path(one, inventories) for one in texts}
    return {text: os.path.abspath(path) for text, path in paths.items() if os.path.exists(path)}


def _leaves(value: t.Any) -> list[t.Any]:
    """Return the single values in nested dictionaries and lists."""
    inner = list(value.values()) if isinstance(value, t.Mapping) else value
    return [leaf for one in inner for leaf in _leaves(one)] if isinstance(inner, (list, tuple)) else [value]


def _named(value: t.Any) -> dict[str, str]:
    """Return the existing files that a value names, by their paths as written there."""
    texts = [text for leaf in _leaves(value) if isinstance(leaf, str) for text in _PATH.findall(leaf)]
    paths = {text: os.path.expanduser(text) for text in texts if not _SYSTEM.match(text)}
    return {text: path for text, path in paths.items() if os.path.isfile(path)}


def _as_written(hostvars: t.Any, host: str, variable: str) -> t.Any:
    """Return a variable without evaluating its templates, which may contain secrets. None if it has a vault itself."""
    raw = getattr(hostvars, "raw_get", hostvars.__getitem__)(host).get(variable)
    kinds = {type(leaf).__name__ for leaf in _leaves(raw)}
    return None if kinds & {"AnsibleVaultEncryptedUnicode", "EncryptedString"} else _plain(raw)


def _plain(value: t.Any) -> t.Any:
    if isinstance(value, t.Mapping):
        return {str(key): _plain(one) for key, one in value.items()}
    if isinstance(value, (list, tuple)):
        return [_plain(one) for one in value]
    return str(value) if isinstance(value, str) else value


def _resolved(name: str) -> str:
    return (node.resolve(name) or [""])[0]
