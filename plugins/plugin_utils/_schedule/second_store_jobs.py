# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Describes the jobs that keep a second store current. No side effects.

Each job is named after its playbook, except that ``verify_backups`` runs once for each store. The second store is never
pruned by a managed job, because it may be an archive.
"""

from __future__ import annotations

import shlex
import typing as t

REPLICATION, VERIFICATION = "replicate_backups", "verify_second_store"
#: The jobs of ``dsm_second_store_timers`` that make these jobs unnecessary
TIMERS = {REPLICATION: "replicate", VERIFICATION: "verify"}
_VERIFY_BACKUPS = "verify_backups"


class SecondStore(t.NamedTuple):
    """A site's second store."""

    #: the name of its group; empty if that group is being used as the first store
    group: str = ""
    #: the jobs that the controller has to run for it
    jobs: tuple[str, ...] = ()
    #: the jobs that its own timers run
    timed_jobs: tuple[str, ...] = ()

    @property
    def choice(self) -> str:
        """The variable that points a playbook at the second store."""
        return f"dsm_store_group={self.group}"

    def build_arguments(self, job: str, options: t.Sequence[str]) -> tuple[str, list[str]]:
        """Return a job's playbook and options."""
        if job == VERIFICATION:
            return _VERIFY_BACKUPS, [*options, "-e", self.choice]
        return job, list(options)

    def identify_job(self, playbook: str, options: str) -> tuple[str, str]:
        """Return the job that a crontab line runs, and its options without the one that the job adds."""
        before, added, after = f"{options} ".partition(f" -e {shlex.quote(self.choice)} ")
        if playbook == _VERIFY_BACKUPS and added:
            return VERIFICATION, f"{before} {after}".rstrip()
        return playbook, options

    def is_verified_by(self, playbook: str, choices: t.Container[str]) -> bool:
        """Return whether a command with this playbook and these choices of hosts verifies the second store."""
        return playbook == _VERIFY_BACKUPS and self.choice in choices
