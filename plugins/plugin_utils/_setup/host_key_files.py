# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads the variables and controller files that :mod:`team_host_keys` needs."""

from __future__ import annotations

import base64
import os
import typing as t
from dataclasses import dataclass

from ...module_utils._base import names, reasons
from ...module_utils._base.filesystem.text_encoding import decode_text
from ...module_utils._base.parsers import host_keys
from .._common.summary_fields import Entry, serialise_entries
from .._settings import host_variables
from . import team_host_keys

Variables = t.Mapping[str, t.Any]
Hostvars = t.Mapping[str, Variables]
_ADDRESS = ("ansible_host", "ansible_port", "ansible_ssh_host", "ansible_ssh_port")
_CONNECTION = (*_ADDRESS, *team_host_keys.SSH_ARGUMENTS, *team_host_keys.CHECKING)
_CONTROLLER = ("localhost", "127.0.0.1")


class _SshRoute(t.NamedTuple):
    """The SSH connection details for a host."""

    address: str
    port: str
    variables: Variables

    @property
    def pattern(self) -> str:
        """The host's name in ``known_hosts``."""
        port = int(self.port) if self.port.isdecimal() else 22
        return names.format_known_hosts_name(self.address.lower(), port)


def _read_ssh_route(host: str, hostvars: Hostvars, usual_port: t.Any = "") -> _SshRoute:
    """Return a host's SSH connection details.

    :param usual_port: the port from the command line, which also applies to hosts outside the inventory
    """
    given = host_variables.read_variables(hostvars[host], _CONNECTION) if host in hostvars else {}
    address = given.get("ansible_ssh_host") or given.get("ansible_host") or host
    port = given.get("ansible_ssh_port") or given.get("ansible_port") or usual_port or ""
    return _SshRoute(str(address), str(port).strip(), given)


@dataclass(frozen=True)
class HostKeys:
    """The contents of a host's public SSH host key files, as this run has last read them."""

    text: str = ""


def build_known_hosts_file(
    hostvars: Hostvars,
    hosts: t.Iterable[str],
    answers: t.Mapping[str, HostKeys],
    existing: Variables,
    path: str,
    accept: t.Any,
) -> dict[str, t.Any]:
    """Return the host key file's ``text``, whether it ``differs``, and the warnings (``told``).

    :param hosts: the play's hosts
    :param answers: the keys of these and of other hosts
    :param existing: the ``slurp`` result for the existing file
    """
    ports = {host: (hostvars[host].get("__discover_connection") or {}).get("ansible_port") for host in hosts}
    usual_ports = {str(port or "") for port in ports.values()}
    usual_port = usual_ports.pop() if len(usual_ports) == 1 else ""
    shown = []
    for host, answer in answers.items():
        port = ports.get(host) if host in hostvars else usual_port
        keys = host_keys.parse_public_keys(answer.text)
        shown.append(host_keys.ReportedHostKeys(host, _read_ssh_route(host, hostvars, port).pattern, keys))
    data = base64.b64decode(existing.get("content") or "")
    found = team_host_keys.update_known_hosts(decode_text(data), shown, reasons.parse_accepted_codes(accept), path)
    # A byte-order mark counts as a difference, because it hides the first line from ssh.
    differs = found.text != data.decode("utf-8", "replace")
    result = {"text": found.text, "told": serialise_entries(found.warnings), "differs": differs}
    return dict(host_variables.protect_from_templating(result))


def read_inventory_host_keys(hostvars: Hostvars, hosts: t.Iterable[str], directory: str) -> dict[str, t.Any]:
    """Return the host key fields of :class:`awx.InventoryValues`, using the key file in an inventory's directory."""
    lines = _read_lines(os.path.join(directory, team_host_keys.FILE)) if directory else []
    reached = {host: _read_ssh_route(host, hostvars) for host in hosts if host not in _CONTROLLER}
    return {
        "hosts": list(reached),
        "with_key": [host for host, way in reached.items() if host_keys.is_known_host(lines, way.pattern)],
        "with_ssh_args": [host for host, way in reached.items() if way.variables.get("ansible_ssh_args")],
    }


def plan_job_host_keys(
    hostvars: Hostvars, hosts: t.Sequence[str], path: str, checking: t.Any, accept: t.Any
) -> dict[str, t.Any]:
    """Return an AWX job's ``reasons`` to refuse, its warnings (``told``), and the commands that ``learn`` new keys.

    :param path: the path of the host key file, if ``awx_setup`` configured one for the job
    :param checking: Ansible's setting for host key checking, which variables override
    """
    accepted = reasons.parse_accepted_codes(accept)
    routes = [_read_ssh_route(host, hostvars) for host in hosts if host not in _CONTROLLER]
    is_checked = all(team_host_keys.are_host_keys_checked(way.variables, checking) for way in routes)
    if not is_checked and not team_host_keys.NOT_CHECKED.is_accepted(accepted):
        return {"reasons": [team_host_keys.NOT_CHECKED.as_dict()], "told": [], "learn": []}
    if not path:
        return {"reasons": [], "told": [], "learn": []}
    told: list[Entry] = [] if os.path.isfile(path) else [team_host_keys.describe_missing_key_file(path)]
    learn = []
    for host in team_host_keys.select_accepted_hosts(accepted, hosts):
        way = _read_ssh_route(host, hostvars)
        route = [str(way.variables.get(name) or "") for name in team_host_keys.SSH_ARGUMENTS]
        learn.append(
            team_host_keys.build_key_fetch_argv(
                way.address, way.port, route, os.path.abspath(team_host_keys.ACCEPTED_FILE)
            )
        )
        told.append(
            f"This job trusts the first SSH host key that {host} presents. To keep the key, "
            f"{team_host_keys.HOW_TO_GET_KEYS}."
        )
    return {"reasons": [], "told": serialise_entries(told), "learn": learn}


def _read_lines(path: str) -> list[str]:
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read().splitlines()
    except FileNotFoundError:
        return []
