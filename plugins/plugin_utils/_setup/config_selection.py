# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Compares ``config.yaml`` across nodes and selects the file to apply to the cluster. No side effects.

Not every node needs the file. Applying it replaces the cluster's configuration, so it must be up to date.
"""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.playbook_commands import build_command
from ...module_utils._base.output.tables import group_by_key
from ...module_utils._base.problems import Problem, Problems, Way
from ...module_utils._base.reasons import read_failure_reasons
from .._inventory.checks.setup_check import explain_unreachable_host, merge_host_reasons

Result = t.Mapping[str, t.Any]

_LOGIN_KEYS = ("server_ip", "authmode", "username", "path")


def check_config_files(found: t.Sequence[Result], hosts: t.Sequence[str], path: str) -> list[dict[str, t.Any]]:
    """Return the reasons why the configuration files must not be changed.

    Missing files, empty files and unreachable hosts matter only if no other host has the file.

    :param found: each host's ``backup_config`` result from check mode
    """
    read = {}
    refused = {}
    silent = {}
    without = []
    for host, result in zip(hosts, found, strict=False):
        if "config" in result:
            read[host] = result
        elif "error_code" not in result:
            silent[host] = result
        elif result["error_code"] == "CONFIG_MISSING":
            without.append(host)
        else:
            refused[host] = result
    if read:
        refused = {host: result for host, result in refused.items() if result["error_code"] != "CONFIG_EMPTIED"}

    refusals = []
    alike = group_by_key(((result["error_code"], result.get("msg")), host) for host, result in refused.items())
    for same in alike.values():
        refusals += read_failure_reasons(
            refused[same[0]], "BACKUP_UNREADABLE", "check the file on that host", prefix=f"{', '.join(same)}: "
        )
    reasons = Problems(refusals + _check_configs_agree(read, path))
    some_host_has_it = bool(read or refused)
    if not some_host_has_it:
        if without:
            reasons.add(
                "CONFIG_MISSING",
                f"there is no {path} on {', '.join(without)}",
                "set dsm_config_path to the file that the cluster was created with, or copy that file to this path on "
                "one node",
            )
        reasons += merge_host_reasons(explain_unreachable_host(host, result) for host, result in silent.items())
    return [reason.as_dict() for reason in reasons]


def choose_config_host(found: t.Sequence[Result], hosts: t.Sequence[str]) -> str:
    """Return the host whose file should be applied, or an empty string if no host has one.

    The first choice is a file that an earlier run changed but did not apply. Next comes a file that this run changes,
    and then the file that the cluster was configured with.
    """
    read = {host: result for host, result in zip(hosts, found, strict=False) if "config" in result}

    def order(host: str) -> tuple[bool, bool, bool]:
        return (
            read[host]["before"]["applied"],
            not _changes_backup_sections(read[host]),
            bool(read[host].get("inherited")),
        )

    return min(read, key=order, default="")


def has_new_login(found: Result) -> bool:
    """Return whether applying a host's file may give the cluster another ``scp`` login for its backups.

    :param found: the host's ``backup_config`` result from check mode, which marks a changed password
    """
    if "config" not in found:
        return False
    before, after = (_read_scp_section(found[state]["backup"]) for state in ("before", "after"))
    is_in_effect = found["before"]["applied"] and not found.get("inherited")
    return bool(after) and (before != after or not is_in_effect)


def build_new_login(found: Result, backup: Result) -> dict[str, t.Any]:
    """Return the login that the file will contain. It lacks the password if only the file has it.

    :param backup: the value of ``dsm_backup``
    """
    in_file, given = _read_scp_section(found["after"]["backup"]), _read_scp_section(backup)
    return {**{key: given.get(key) or in_file.get(key) for key in _LOGIN_KEYS}, "password": given.get("password")}


def warn_of_untested_login(tried: Result) -> list[dict[str, t.Any]]:
    """Return a warning unless the ``delivery_trial`` module has tested the new login."""
    if tried.get("worked") or tried.get("reasons"):
        return []
    why = "; ".join(tried.get("untried") or ()) or "the test did not run on the backup store"
    check = Way("check that a backup arrives", build_command("ship_backups", dsm_backup_now="true"))
    return [Problem("", f"The new delivery login was not tested: {why}", check).as_dict()]


def _read_scp_section(backup: Result | None) -> Result:
    scp = (backup or {}).get("scp")
    return scp if isinstance(scp, t.Mapping) else {}


def _changes_backup_sections(result: Result) -> bool:
    return any(result["before"][key] != result["after"][key] for key in ("backup", "auditBackup"))


def _check_configs_agree(read: t.Mapping[str, Result], path: str) -> list[Problem]:
    """Check that the files differ only in their backup sections, which this run overwrites."""
    versions = group_by_key((repr(sorted(result["settings"].items())), host) for host, result in read.items())
    if len(versions) < 2:
        return []
    every = [set(result["settings"].items()) for result in read.values()]
    sections = sorted({key for key, _digest in set.union(*every) - set.intersection(*every)})
    places = "; another on ".join(", ".join(hosts) for hosts in versions.values())
    return Problems.of(
        "CONFIG_DIFFERS",
        f"{path} has different versions: one on {places} (differing sections: {', '.join(sections)}). "
        "Applying an outdated file would restore outdated settings",
        "replace the outdated files with the file that the cluster was last configured with, or delete them (only one "
        "node needs the file)",
    )
