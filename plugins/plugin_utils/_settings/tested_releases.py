# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lists the ansible-core releases that the collection was tested with, and explains what to do about others."""

from __future__ import annotations

import typing as t

from ansible.release import __version__

from ...module_utils._base.problems import Fix, Problem, Way

#: A test compares these with tests/compat/releases and the lock file.
OLDEST = (2, 16)
NEWEST = (2, 22)
_TESTED = f"ansible-core {OLDEST[0]}.{OLDEST[1]} to {NEWEST[0]}.{NEWEST[1]}"
_REQUIREMENT = f"'ansible-core>={OLDEST[0]}.{OLDEST[1]},<{NEWEST[0]}.{NEWEST[1] + 1}'"


def read_series(version: str = __version__) -> tuple[int, int]:
    major, minor = version.split(".")[:2]
    return int(major), int(minor)


def list_untested_ansible_notes(version: str = __version__) -> list[str]:
    """Return a warning if this ansible-core is newer than all tested releases."""
    if read_series(version) <= NEWEST:
        return []
    note = (
        f"This collection has been tested with {_TESTED}, but not with {version}. Run a rehearsal, or install a "
        f"tested release: pipx install --force {_REQUIREMENT}"
    )
    return [note]


def explain_mismatch(consequences: t.Sequence[str]) -> Problem:
    """Return the reason to stop a run that depends on private parts of Ansible which have changed."""
    message = (
        f"ansible-core {__version__} differs from the tested releases ({_TESTED}), so this run cannot "
        f"{' or '.join(consequences)}"
    )
    ways: Fix = [
        Way("install a tested release", shell=(f"pipx install --force {_REQUIREMENT}",)),
        "in a disaster, you can instead use the recovery kit, which contains a tested release",
    ]
    return Problem("ANSIBLE_UNSUPPORTED", message, ways)
