# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads the settings for isolation and client redirection with custom or built-in task files. No side effects."""

from __future__ import annotations

import hashlib
import json
import typing as t

from ...module_utils._base import names
from ...module_utils._base.problems import Fix, Problem

ISOLATION = "dsm_isolation"
ISOLATE_ARGV, UNISOLATE_ARGV = "dsm_isolate_argv", "dsm_unisolate_argv"
#: The value of :data:`ISOLATION` that selects the node's own firewall. Any other value is a task file.
FIREWALL = "firewall"
#: The built-in step for manual redirection. It changes nothing, so it cannot be tested or add a node.
BY_HAND = "by_hand"

Given = t.Mapping[str, t.Any]


class ReadyStep(t.NamedTuple):
    """A built-in step. All except :data:`BY_HAND` are in ``roles/carry_out/tasks/redirect/``."""

    #: keys in the step's ``settings``
    required: tuple[str, ...]
    optional: tuple[str, ...]
    #: the library that it imports on the controller, and the Python package that provides it
    library: str = ""
    package: str = ""


class RedirectFindings(t.TypedDict):
    """Warnings and untested claims from a successful step. They are recorded, so they must not contain secrets."""

    #: results of :func:`build_finding`
    warnings: list[t.Mapping[str, t.Any]]
    #: untested claims, each beginning with "that"
    untried: list[str]
    #: how long clients may cache the old address, in seconds
    ttl: int


_AWS_LOGIN = ("access_key", "secret_key", "session_token", "endpoint_url")
_SECRET = ("key_secret", *_AWS_LOGIN)
READY = {
    "nsupdate": ReadyStep(
        ("server", "key_name", "key_secret"),
        ("key_algorithm", "port", "zone", "record", "ttl", "addresses"),
        "dns",
        "dnspython",
    ),
    "haproxy": ReadyStep(("hosts", "backend"), ("socket", "wait")),
    "route53": ReadyStep(
        ("zone",),
        ("private_zone", "hosted_zone_id", "record", "ttl", "addresses", *_AWS_LOGIN),
        "boto3",
        "boto3",
    ),
    BY_HAND: ReadyStep((), ("addresses", "note")),
}


def uses_firewall(given: Given) -> bool:
    """Return whether a host's variables select its own firewall for isolation."""
    return str(given.get(ISOLATION) or "").strip() == FIREWALL


def read_isolation_file_name(given: Given) -> str:
    """Return the name of a host's isolation task file as the operator wrote it, or an empty string."""
    return "" if uses_firewall(given) else str(given.get(ISOLATION) or "").strip()


def is_replaced_by_isolation(command: str, given: Given) -> bool:
    """Return whether :data:`ISOLATION` makes a command variable unnecessary.

    Isolation that was applied by a command must also be removed by a command.
    """
    if not given.get(ISOLATION):
        return False
    return command == ISOLATE_ARGV or (command == UNISOLATE_ARGV and not given.get(ISOLATE_ARGV))


def classify_redirect_step(step: Given) -> t.Literal["command", "tasks", "hand"]:
    """Return the method that a step uses to redirect clients."""
    if not step.get("tasks"):
        return "command"
    return "hand" if step["tasks"] == BY_HAND else "tasks"


def select_task_file_steps(steps: t.Any) -> list[Given]:
    """Return the steps that specify a task file."""
    return [step for step in list_steps(steps) if step.get("tasks")]


def digest_steps(steps: t.Any) -> str:
    """Return a checksum that shows whether the steps have changed since they were tested.

    Records are shared, so the checksum excludes anything that may be secret: commands, keys, and the values passed to
    custom task files.
    """
    outline = []
    for step in list_steps(steps):
        name, settings = str(step.get("tasks") or ""), step.get("settings")
        given = settings if isinstance(settings, t.Mapping) else {}
        public = given.keys() - _SECRET if name in READY else ()
        outline.append([name, {str(key): str(value) if key in public else "" for key, value in given.items()}])
    return hashlib.sha256(json.dumps(outline, sort_keys=True).encode()).hexdigest()[:16]


def has_commands(steps: t.Any) -> bool:
    """Return whether any of the steps is a command."""
    return any(not step.get("tasks") for step in list_steps(steps))


def select_automatic_steps(steps: t.Any) -> list[Given]:
    """Return the task file steps that run automatically, excluding manual redirection."""
    return [step for step in select_task_file_steps(steps) if step["tasks"] != BY_HAND]


def may_redirect_partly(steps: t.Any) -> bool:
    """Return whether a failure could leave clients partly redirected. This is false for a single command."""
    return len(list_steps(steps)) > 1 or bool(select_task_file_steps(steps))


def can_redirect_anywhere(steps: t.Any) -> bool:
    """Return whether the steps redirect clients to whichever nodes a run specifies, and so also work for failback."""
    has_fixed_addresses = any(read_step_settings(step).get("addresses") for step in select_task_file_steps(steps))
    return bool(select_task_file_steps(steps)) and not has_commands(steps) and not has_fixed_addresses


def list_redirect_addresses(step: Given) -> list[str]:
    """Return the addresses that ``dsm_step`` redirects clients to. Empty if it uses the nodes' own addresses."""
    return names.parse_name_list(step["settings"].get("addresses") or step.get("virtual_address"))


def describe_manual_redirect(step: Given) -> str:
    """Return the instruction for an operator who redirects clients manually, based on ``dsm_step``."""
    settings, service_name, leaving = step["settings"], step["service_name"], step["leaving"]
    target = ", ".join(list_redirect_addresses(step)) or _format_nodes(step["nodes"])
    away = f", and remove {_format_nodes(leaving)} from DNS or the load balancer" if leaving else ""
    note = f" {str(settings['note']).strip().rstrip('.')}." if settings.get("note") else ""
    return f"redirect {service_name or 'clients'} to {target}{away}.{note}"


def _format_nodes(nodes: t.Iterable[Given]) -> str:
    return ", ".join(f"{node['address']} ({node['name']})" if node["address"] else node["name"] for node in nodes)


def build_finding(message: str, fix: Fix) -> Given:
    """Return a step's warning or error as plain data. It has no code, because the role reports it under its own."""
    return Problem("", message, fix).as_dict()


def merge_findings(by_step: t.Mapping[str, RedirectFindings]) -> RedirectFindings:
    """Combine the findings of several steps."""
    warnings = dict.fromkeys(Problem.from_dict(one) for found in by_step.values() for one in found["warnings"])
    return RedirectFindings(
        warnings=[warning.as_dict() for warning in warnings],
        untried=list(dict.fromkeys(claim for found in by_step.values() for claim in found["untried"])),
        ttl=max((found["ttl"] for found in by_step.values()), default=0),
    )


def read_task_error_line(result: Given) -> str:
    """Return the last line of a task's error output. After a traceback, this is the error message."""
    said = (str(result.get(key) or "").strip() for key in ("stderr", "module_stderr", "msg"))
    line = next(filter(None, said), "no reason was given").splitlines()[-1]
    return line.replace("Task failed: ", "").replace("Module failed: ", "").rstrip(".:")


def read_step_settings(step: Given) -> Given:
    settings = step.get("settings")
    return settings if isinstance(settings, t.Mapping) else {}


def list_steps(value: t.Any) -> list[Given]:
    """Return a variable's value as a list of steps."""
    return [step for step in value if isinstance(step, t.Mapping)] if isinstance(value, (list, tuple)) else []
