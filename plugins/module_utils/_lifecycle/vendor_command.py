# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds and runs the vendor's ``sdkms-cluster`` commands, and reports their failures.

The commands are documented in "Cluster Management Quick Reference" and "Introduction to Fortanix DSM Backup and
Restore".
"""

from __future__ import annotations

import typing as t

from .._base.errors import CommandFailed, DsmError
from .._base.module import ModuleContext, read_prefix_length
from .._base.problems import DELAY, Fix, Problem
from .._base.process.runner import OperationResult
from .._base.process.site_commands import SiteCommand
from .._base.settings import appliance
from .survey import vendor_help

#: Operations that must not run at the same time on one host.
EXCLUDES = {
    "create": ("join", "reset", "restore"),
    "join": ("create", "reset", "restore"),
    "remove": (),
    "reset": ("join", "create", "remove", "restore"),
}


def build_create_command(self_address: str, config: str, extra_args: t.Sequence[str] = ()) -> list[str]:
    """Return the command that creates a cluster on this host. ``self_address`` must include a prefix length."""
    return _append_arguments(["sdkms-cluster", "create", f"--self={self_address}", "--config", config], extra_args)


def build_join_command(peer: str, token: str, extra_args: t.Sequence[str]) -> list[str]:
    """Return the command that joins this host to the cluster that ``peer`` belongs to."""
    return _append_arguments(["sdkms-cluster", "join", f"--peer={peer}", f"--token={token}"], extra_args)


def build_remove_command(node: str, extra_args: t.Sequence[str]) -> list[str]:
    """Return the command that removes another node from this host's cluster."""
    return _append_arguments(["sdkms-cluster", "remove", "--node", node], extra_args)


def build_reset_command(extra_args: t.Sequence[str]) -> list[str]:
    """Return the command that wipes this host."""
    return _append_arguments(["sdkms-cluster", "reset", "--delete-data"], extra_args)


def _append_arguments(command: list[str], extra_args: t.Sequence[str]) -> list[str]:
    return SiteCommand([*command, *extra_args], own=command)


def fill_placeholders(context: ModuleContext, words: t.Sequence[str], address: str = "") -> list[str]:
    """Return arguments from ``dsm_appliance`` with their placeholders replaced by this host's values.

    :param address: the value for ``{address}``; defaults to the host's first address
    """
    if not any(map(appliance.PLACEHOLDER.search, words)):
        return list(words)
    host = context.read_host_identity()
    address = next(filter(None, (address, *context.params["expected_addresses"], *host.addresses)), "").partition("/")[
        0
    ]
    prefix = str(read_prefix_length(context.runner, address) or "")
    values = {"address": address, "prefix": prefix, "node": host.hostname}
    return [appliance.PLACEHOLDER.sub(lambda found: values[found.group(1)], word) for word in words]


def read_command_help(context: ModuleContext, *command: str) -> str:
    """Return a command's help text, or an empty string if it cannot be run.

    Call this only on a host without a cluster, because ``--help`` is not known to be free of side effects.
    """
    try:
        argv = ["sdkms-cluster", *command, "--help"]
        done = context.runner.run(argv, timeout=20, check=False, environ=context.appliance.environment, reading=True)
    except DsmError:
        return ""
    return done.stdout + done.stderr


def check_required_arguments(context: ModuleContext, given: t.Mapping[str, t.Sequence[str]]) -> list[Problem]:
    """Return a reason for each command that is missing a required argument. Use only on a host without a cluster.

    :param given: the extra arguments configured for each command
    """
    reasons = []
    for name, words in given.items():
        lacking = vendor_help.list_missing_options(name, read_command_help(context, name), words)
        if lacking:
            message = f"according to its help text, sdkms-cluster {name} needs {', '.join(map(str, lacking))}."
            to_add = " ".join(option.word or str(option) for option in lacking)
            remedy = f"Add {to_add} to {appliance.format_appliance_keys(f'{name}_args')}."
            reasons.append(Problem("ARGUMENT_MISSING", message, remedy, risk=DELAY))
    return reasons


def format_settings_hint(*keys: str) -> str:
    """Return advice on which ``dsm_appliance`` keys to check when a vendor command fails."""
    others = appliance.format_appliance_keys("environment", "umask", "directory")
    return (
        f"If the command needs another argument or prompts for input, set {appliance.format_appliance_keys(*keys)}. "
        f"If it works when you run it manually, set {others}."
    )


def run_vendor_command(context: ModuleContext, argv: t.Sequence[str], **options: t.Any) -> OperationResult:
    """Start a vendor command as a detached operation, or attach to it if it is already running.

    :param options: passed to ``start_or_attach``
    """
    options.setdefault("timeout", context.params["timeout"])
    return context.operations.start_or_attach(argv[1], argv, excludes=EXCLUDES[argv[1]], **options)


def check_conflicting_operations(context: ModuleContext, name: str) -> list[Problem]:
    """Return a reason for each running operation on this host that conflicts with ``name``."""
    return [
        Problem("OPERATION_CONFLICT", f"'{other}' is running on this host.", "Wait for it to finish.")
        for other in EXCLUDES[name]
        if context.operations.running(other)
    ]


def build_command_error(
    context: ModuleContext, name: str, ended: OperationResult, found: str, code: str, remedy: Fix, **details: t.Any
) -> CommandFailed:
    """Build the error for a command that did not produce the desired state. ``found`` describes the actual state."""
    output = context.quote_output(ended.output_tail.strip()[-300:]) or "no output"
    return CommandFailed(
        f"sdkms-cluster {name} ended with exit code {ended.rc}, {found}: {output}",
        code,
        remedy,
        rc=ended.rc,
        output_tail=ended.output_tail,
        **details,
    )


def warn_of_exit_code(context: ModuleContext, name: str, ended: OperationResult, found: str) -> None:
    """Warn if a command produced the desired state but returned a non-zero exit code."""
    if ended.rc != 0:
        context.warn(f"sdkms-cluster {name} ended with exit code {ended.rc}, but {found}.")
