# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Derives a new cluster's ``config.yaml`` from production's, omitting its backup destinations. No side effects.

A new cluster runs its cron jobs like any other cluster. If it used production's ``config.yaml`` unchanged, those jobs
would overwrite production's backups [inferred].
"""

from __future__ import annotations

import posixpath
import re
import typing as t
from dataclasses import dataclass

from .._base.problems import UNCHECKED, Problem, Problems
from .._cluster.config.config_yaml import parse_top_level_blocks, read_block, write_block

BACKUP_BLOCKS = ("backup", "auditBackup")
#: Documented keys of a backup block. If there is any other key, the destination of the backups is unknown.
_KNOWN = frozenset(("cron_schedule", "backup_mode", "exclude_auditlog", "scp"))
_QUOTED_OR_COMMENT = re.compile(r"""(?P<quoted>(?<!\w)(?:"[^"\n]*"|'[^'\n]*'))|(?<!\S)#.*""")


@dataclass(frozen=True)
class DerivedConfig:
    """The derived file's ``text``, and the blocks that were removed or redirected."""

    text: str
    removed: tuple[str, ...]
    redirected: tuple[str, ...]


def derive_config(text: str, drop_directory: str | None) -> DerivedConfig:
    """Return the file with its backup blocks either removed or redirected to this run's drop directory.

    A block with an unknown destination type is always removed. All other text is preserved byte for byte.

    :raises ConfigTextError: the text is ambiguous, for example because of tabs or duplicate keys
    """
    removed = []
    redirected = []
    for key in BACKUP_BLOCKS:
        block = read_block(text, key)
        if block is None:
            continue
        scp = block.get("scp")
        if drop_directory and isinstance(scp, dict) and _KNOWN.issuperset(block):
            text = write_block(text, key, dict(block, scp=dict(scp, path=posixpath.join(drop_directory, key))))
            redirected.append(key)
        else:
            text = write_block(text, key, None)
            removed.append(key)
    return DerivedConfig(text, tuple(removed), tuple(redirected))


def check_derived_config(
    derived: DerivedConfig, drop_directory: str | None, forbidden: t.Iterable[str]
) -> list[Problem]:
    """Return any reasons not to create a cluster from this file, such as a reference to a production path."""
    paths = [path.rstrip("/") or "/" for path in forbidden if path]
    reasons = Problems(_check_forbidden_paths(derived, paths) or _check_drop_directory(drop_directory, paths))
    keys = [block.key for block in parse_top_level_blocks(derived.text)]
    unknown = [key for key in keys if "backup" in key.lower() and key not in BACKUP_BLOCKS]
    if unknown:
        reasons.add(
            "BACKUP_KEY_UNKNOWN",
            f"the file contains unknown keys that may configure backup delivery: {', '.join(unknown)}.",
            "Remove these keys. If they do not send anything to production's backup destinations, you can override "
            "this check instead.",
            risk=UNCHECKED,
        )
    return reasons


def _check_forbidden_paths(derived: DerivedConfig, forbidden: t.Sequence[str]) -> list[Problem]:
    """Return a reason if the file refers to a forbidden path outside its comments."""
    content = _QUOTED_OR_COMMENT.sub(lambda found: found["quoted"] or "", derived.text)
    named = ", ".join(sorted({path for path in forbidden if path != "/" and path in content}))
    if not named:
        return []
    if derived.redirected:
        return Problems.of(
            "FORBIDDEN_PATH", f"the derived configuration refers to {named}.", "Use a different drop_directory."
        )
    return Problems.of(
        "FORBIDDEN_PATH",
        f"the derived configuration still refers to {named}.",
        "These are production's backup destinations. Remove them from the file.",
    )


def _check_drop_directory(drop_directory: str | None, forbidden: t.Sequence[str]) -> list[Problem]:
    """Return a reason if the drop directory is inside a forbidden path."""
    if not drop_directory:
        return []
    directory = drop_directory.rstrip("/") + "/"
    parents = [path for path in forbidden if directory.startswith(path + "/")]
    if not parents:
        return []
    message = f"drop_directory is inside {', '.join(parents)}."
    return Problems.of("FORBIDDEN_PATH", message, "Use a directory dedicated to this run.")
