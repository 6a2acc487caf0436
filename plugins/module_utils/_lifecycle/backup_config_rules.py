# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Builds and validates the ``backup:`` and ``auditBackup:`` blocks in ``config.yaml``. No side effects."""

from __future__ import annotations

import posixpath
import re
from typing import Any, Iterable, Iterator, Mapping, Sequence

from .._base import names
from .._base.parsers import cron
from .._base.problems import UNCHECKED, Problem, Problems
from .._cluster.config.config_yaml import SECRET
from .._cluster.parsers import versions

#: Option -> key in config.yaml, from the article "Backup for Audit Log".
BLOCKS = {"backup": "backup", "audit_backup": "auditBackup"}
MIXED = "AUDIT_AMONG_BACKUPS"
SEPARATE = (
    "Give dsm_audit_backup its own directory outside the backup directory, or list its files in dsm_backup_exclude."
)
HIDDEN = "(hidden)"
HIDDEN_NEW = "(hidden, new)"

_PLAIN = ("cron_schedule", "backup_mode", "exclude_auditlog")
_SCP = ("server_ip", "authmode", "username", "password", "path")
#: The keys and subkeys whose values may be shown. Any other vendor key could hold a secret, whatever its name.
_SHOWN: Mapping[str, Any] = {**dict.fromkeys(_PLAIN), "scp": dict.fromkeys(key for key in _SCP if key != "password")}
#: Matches the parts of a value that may be secret: credentials in an address, URL queries and parameters
_SECRET_PARTS = re.compile(r"(?<=://).*(?=@)|^[^/\s:]*:(?!//).*(?=@)|(?<=[?;#])[^=]*=.*|(?<=[^\s]\?)\S+")
#: Shorter values are not redacted from command output, because they would also match ordinary words.
_SHORTEST_SEARCHED = 6
#: First release with Kubernetes 1.29, which rejects schedules with a time zone.
_NO_ZONES = (4, 31)
#: Setting -> first release that supports it, from the same article.
_SINCE = {"exclude_auditlog": (3, 27), "auditBackup": (3, 27), "authmode": (4, 6)}


def build_desired_block(current: Mapping[str, Any] | None, option: Mapping[str, Any] | None) -> dict[str, Any] | None:
    """Apply a module option to the current block and return the result. None means that the block is absent."""
    # Keep keys that the option does not specify, because not all keys are documented.
    if option is None:
        return None if current is None else dict(current)
    if option["state"] == "absent":
        return None
    block = dict(current or {})
    for key in option.get("remove") or ():
        block.pop(key, None)
    for key in _PLAIN:
        if option.get(key) is not None:
            block[key] = option[key]
    scp = option.get("scp")
    if scp is not None:
        known = {key: scp[key] for key in _SCP if scp.get(key) is not None}
        block["scp"] = {**_coerce_mapping(block.get("scp")), **known}
    for extra in (option.get("settings"), option.get("secret_settings")):
        block = _merge_settings(block, extra or {})
    return block


def check_other_settings(path: str, others: Sequence[str]) -> list[Problem]:
    """Return a reason if the file has no top-level keys (``others``) apart from the two backup blocks."""
    if others:
        return []
    return Problems.of(
        "CONFIG_EMPTIED",
        f"{path} contains no cluster settings: it is empty or has only backup sections. Applying it could erase the "
        "cluster's configuration",
        "Restore the complete file from another cluster member or from the encrypted copy in the backup store "
        "(docs/reference/backups.md explains how to decrypt it). Check that the disk is not full, then rerun.",
    )


def check_backup_blocks(
    blocks: Mapping[str, Mapping[str, Any] | None], version: str | None = None, exposed: bool = False
) -> list[Problem]:
    """Validate the two backup blocks together and return all problems.

    :param blocks: the proposed ``backup`` and ``auditBackup`` blocks
    :param version: the cluster's DSM version, if known
    :param exposed: whether the file currently contains a password and is readable by other users
    """
    reasons = Problems(
        [reason for key, block in blocks.items() if block is not None for reason in _check_block(key, block, version)]
    )
    backup = blocks.get("backup")
    if backup is not None and backup.get("exclude_auditlog") is True and blocks.get("auditBackup") is None:
        reasons.add(
            "AUDIT_LOG_LOST",
            "exclude_auditlog excludes the audit log from the backup, and no auditBackup is configured for it",
            "Configure audit_backup, or override this check if a restored cluster does not need its audit history.",
            risk=UNCHECKED,
        )
    if exposed:
        reasons.add(
            "PASSWORD_EXPOSED",
            "the file contains a password and is readable by other users",
            "Change the password at the backup destination, then override this check. The file mode will be set to "
            "0600.",
            risk=UNCHECKED,
        )
    return reasons


def uses_password(scp: Mapping[str, Any]) -> bool:
    """Return whether an ``scp`` section logs in with a password. A ``config.yaml`` may use any letter case."""
    return str(scp.get("authmode") or "password").strip().lower() == "password"


def list_missing_scp_keys(block: Mapping[str, Any] | None) -> list[str]:
    """Return the required keys that are missing from a block's ``scp`` section, if it has one."""
    if block is None or block.get("scp") is None:
        return []
    scp = _coerce_mapping(block["scp"])
    required = ["server_ip", "username", "path"]
    if uses_password(scp):
        required.append("password")
    return [name for name in required if not scp.get(name)]


def find_shared_directory(blocks: Mapping[str, Mapping[str, Any] | None]) -> str:
    """Return the backup directory if audit log backups are also delivered into it, otherwise an empty string."""
    backup, audit = (_coerce_mapping(_coerce_mapping(blocks.get(key)).get("scp")) for key in BLOCKS.values())
    if not backup.get("path") or not audit.get("path"):
        return ""
    outer, inner = (posixpath.normpath(str(scp["path"])).rstrip("/") + "/" for scp in (backup, audit))
    is_same_server = names.normalise_name(str(backup.get("server_ip"))) == names.normalise_name(
        str(audit.get("server_ip"))
    )
    # A relative path is resolved from the user's home directory.
    is_same_start = outer.startswith("/") or backup.get("username") == audit.get("username")
    return (
        _hide_secret_parts(str(backup["path"])) if is_same_server and is_same_start and inner.startswith(outer) else ""
    )


def check_audit_directory(blocks: Mapping[str, Mapping[str, Any] | None]) -> list[Problem]:
    """Return a reason if audit log backups would be mistaken for database backups."""
    directory = find_shared_directory(blocks)
    message = f"auditBackup also delivers to {directory}, where its files would be mistaken for database backups"
    return [Problem(MIXED, message, SEPARATE, risk=UNCHECKED)] if directory else []


def list_codes_to_accept(exclude: Any, sources: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return the override for :func:`check_audit_directory` if the store is configured to ignore some files.

    :param exclude: ``dsm_backup_exclude``
    :param sources: the backup sources, each with a ``path``
    """
    patterns = [posixpath.basename(str(source.get("path") or "*")) for source in sources]
    is_narrow = bool(patterns) and "*" not in patterns
    return [MIXED] if exclude or is_narrow else []


def list_secret_values(block: Mapping[str, Any] | None) -> list[str]:
    """Return the secret values in the block."""
    found: list[str] = []
    for key, value in (block or {}).items():
        if isinstance(value, Mapping):
            found.extend(list_secret_values(value))
        elif SECRET.search(key) and value not in (None, ""):
            found.append(str(value))
    return found


def list_values_to_hide(block: Mapping[str, Any] | None) -> list[str]:
    """Return the values to redact from the output of any command that reads the block."""
    doubtful = [text for text in _list_hidden_texts(block, _SHOWN) if len(text) >= _SHORTEST_SEARCHED]
    return list(dict.fromkeys([*list_secret_values(block), *doubtful]))


def _list_hidden_texts(value: Any, known: Mapping[str, Any]) -> Iterator[str]:
    if isinstance(value, Mapping):
        for key, inner in value.items():
            if _is_shown(key, inner, known):
                yield from _SECRET_PARTS.findall(str(inner))
            else:
                yield from _list_hidden_texts(inner, _coerce_mapping(known.get(key)))
    elif isinstance(value, (list, tuple)):
        yield from map(str, value)
    elif value is not None:
        yield str(value)


def redact_block(block: Mapping[str, Any] | None, other: Mapping[str, Any] | None = None) -> dict[str, Any] | None:
    """Return the block with potentially sensitive values hidden, marking any that differ from ``other``."""
    return None if block is None else _redact_mapping(block, other, _SHOWN)


def _redact_mapping(
    block: Mapping[str, Any], other: Mapping[str, Any] | None, known: Mapping[str, Any]
) -> dict[str, Any]:
    out: dict[str, Any] = {}
    for key, value in block.items():
        before = (other or {}).get(key)
        mark = HIDDEN_NEW if other is not None and value != before else HIDDEN
        if isinstance(value, Mapping):
            out[key] = _redact_mapping(
                value, None if other is None else _coerce_mapping(before), _coerce_mapping(known.get(key))
            )
        elif not _is_shown(key, value, known):
            out[key] = None if value is None else mark
        else:
            out[key] = _hide_secret_parts(value, mark) if isinstance(value, str) else value
    return out


def _is_shown(key: str, value: Any, known: Mapping[str, Any]) -> bool:
    """Return whether a value is a scalar and its key is known to be harmless."""
    return key in known and known[key] is None and not isinstance(value, (Mapping, list, tuple))


def _hide_secret_parts(text: str, mark: str = HIDDEN) -> str:
    return _SECRET_PARTS.sub(mark, text)


def _check_block(key: str, block: Mapping[str, Any], version: str | None) -> list[Problem]:
    reasons = Problems()
    schedule = block.get("cron_schedule")
    try:
        cron.parse_cron_schedule("" if schedule is None else str(schedule))
    except cron.CronError as error:
        reasons.add(
            "CRON_INVALID", f"{key}.cron_schedule: {error}", "Use a cron expression in UTC, such as 10 * * * *."
        )
    if cron.has_time_zone(str(schedule)) and not versions.is_before_release(version, _NO_ZONES):
        reasons.add(
            "CRON_TIME_ZONE",
            f"{key}.cron_schedule specifies a time zone, which Kubernetes 1.29 (DSM 4.31 and newer) rejects",
            "Write the schedule in UTC, without TZ= or CRON_TZ=.",
            risk=None if bool(version) else UNCHECKED,
        )
    if not isinstance(block.get("exclude_auditlog", False), bool):
        reasons.add("EXCLUDE_INVALID", f"{key}.exclude_auditlog is neither true nor false", "Set it to true or false.")
    scp = block.get("scp")
    if missing := list_missing_scp_keys(block):
        reasons.add("SCP_INCOMPLETE", f"{key}.scp lacks {', '.join(missing)}", "Add the missing settings.")
    used = [key, *block, *_coerce_mapping(scp)]
    for name, since in _SINCE.items():
        if name in used and versions.is_before_release(version, since):
            reasons.add(
                "VERSION_TOO_OLD",
                f"{name} requires DSM {since[0]}.{since[1]}, but this cluster runs {version}",
                "Remove the setting, or upgrade DSM first.",
            )
    return reasons


def _coerce_mapping(value: Any) -> Mapping[str, Any]:
    return value if isinstance(value, Mapping) else {}


def _merge_settings(block: Mapping[str, Any], extra: Mapping[str, Any]) -> dict[str, Any]:
    out = dict(block)
    for key, value in extra.items():
        out[key] = _merge_settings(_coerce_mapping(out.get(key)), value) if isinstance(value, Mapping) else value
    return out


def has_to_be_applied(changed: bool, pending: bool, inherited: bool) -> bool:
    """Return whether ``config.yaml`` must be applied because the cluster may be running with different settings.

    :param pending: an earlier run changed the file but did not apply it
    :param inherited: the node has joined its cluster since the file was last applied
    """
    return changed or pending or inherited
