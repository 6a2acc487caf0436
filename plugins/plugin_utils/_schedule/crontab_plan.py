# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Plans the new crontab for one cluster, and describes how it differs from the current one."""

from __future__ import annotations

import typing as t
from pathlib import Path

from . import crontab_text
from .crontab_text import COLLECTION, CronJob
from .job_block import JobBlock, ScriptCall, list_script_calls
from .job_command import JobCommand
from .line_checks import find_defect, warn_if_rare
from .site_identity import SiteIdentity
from .site_jobs import SiteJobs


class CrontabPlan:
    """The planned changes to one cluster's crontab block.

    :param times: the five time fields for each job
    :raises Refused: the markers of the cluster's block are damaged
    """

    def __init__(self, crontab: str, site: SiteJobs, command: JobCommand, times: t.Mapping[str, str]) -> None:
        self._site = site
        self._times = times
        self._identity = SiteIdentity(site, command)
        self._blocks = crontab_text.read_blocks(crontab)
        own_blocks = self._identity.find_blocks(crontab)
        self._own_keys = list(own_blocks)
        current_lines, *duplicates = list(own_blocks.values()) or [[]]

        self.script = Path(command.environment["HOME"], ".kmsops", "jobs", self._choose_folder(current_lines), "run")
        self._wanted = {name: self._format_line(name, fields, command) for name, fields in times.items()}
        inherited = [line for lines in duplicates for line in self._read_block(lines).list_user_lines()]
        self._block = self._read_block([*current_lines, *inherited])
        self._disabled = self._block.list_disabled_jobs()
        self._user_jobs_inside = self._list_user_jobs(self._block.list_user_lines())
        self._user_jobs_outside = self._list_user_jobs([crontab_text.remove_blocks(crontab)])
        self._replacements = self._find_replacements()

        left_out = {*site.unwanted, *self._disabled, *(job.name for job in self._replacements)}
        #: the times of the jobs to schedule, by job
        self.jobs = {name: fields for name, fields in times.items() if name not in left_out}
        lines = self._block.update_lines({name: self._wanted[name] for name in self.jobs}, self._wanted)
        block = crontab_text.format_block(self._identity.key, lines)
        self.old_crontab = crontab
        self.new_crontab = crontab_text.replace_blocks(crontab, self._identity.key, block, self._own_keys)

        # The user's lines may contain secrets, so a diff shows only the managed jobs.
        self.old_managed_lines = "".join(map(self._select_managed_lines, own_blocks.values()))
        self.new_managed_lines = self._select_managed_lines(lines)

    def describe_changes(self, is_check: bool) -> t.Iterator[str]:
        """Yield a line for each managed job that is removed or overwritten, and for each block that is replaced."""
        was = "would be" if is_check else "was"
        for old, new in self._pair_managed_calls():
            if old.name in self._site.forbidden:
                yield f"The job {old.name} ({old.times}) {was} removed, because the inventory no longer allows it."
            elif old.name in self._site.unwanted:
                yield f"The job {old.name} ({old.times}) {was} removed, because the inventory no longer needs it."
            elif old.name not in self.jobs:
                yield f"The job {old.name} ({old.times}) {was} removed, because your own line replaces it."
            elif old.times != new.times:
                yield f"The job {old.name} {was} moved from {old.times} to {new.times}."
        updated = [
            old.name for old, new in self._pair_managed_calls() if old.name in self.jobs and old.command != new.command
        ]
        if updated:
            yield f"The command of these jobs {was} overwritten with this run's options: {', '.join(updated)}."
        for key in self._own_keys:
            if key != self._identity.key:
                yield f"The block {key}, which used another path to this inventory, {was} replaced."

    def describe_user_lines(self) -> t.Iterator[str]:
        """Yield notes on how the user's own lines and other blocks affect the schedule."""
        user_jobs = self._user_jobs_inside + self._user_jobs_outside
        own = [job for job in user_jobs if self._identity.owns_job(job)]
        working = [job for job in own if not find_defect(job, self.script)]
        additional = [job for job in working if job not in self._replacements]
        foreign = [job for job in user_jobs if job not in own]

        yield from self._describe_disabled_jobs()
        yield from self._describe_replacements(working)
        yield from self._describe_defects(own)
        if additional:
            yield f"Your own lines add these runs, and do not replace a managed job: {_name_jobs(additional)}."
        if foreign:
            yield (
                f"These jobs use another inventory or other options: {_name_jobs(foreign)}. "
                "If they are for this cluster, delete their lines with crontab -e."
            )
        yield from self._describe_blocks_with_same_name()

    def _describe_disabled_jobs(self) -> t.Iterator[str]:
        for name in self._wanted:
            is_expected_to_run = name not in self._site.unwanted and not self._is_replaced(name)
            if is_expected_to_run and name in self._disabled:
                yield f"The job {name} is DISABLED. To enable it, uncomment its line with crontab -e."

    def _describe_replacements(self, working: t.Sequence[CronJob]) -> t.Iterator[str]:
        """Yield a note on the replaced managed jobs, and a warning if the user's ``working`` jobs run too
        infrequently.
        """
        if not self._replacements:
            return
        yield (
            f"Your own lines replace the managed jobs and have not been tested: {_name_jobs(self._replacements)}. "
            "To restore the managed jobs, delete your lines with crontab -e and rerun this playbook."
        )
        for name, times in self._times.items():
            if self._is_replaced(name):
                runs = [job for job in working if job.name == name]
                yield from warn_if_rare(name, times, runs, self._site)

    def _describe_defects(self, jobs: t.Iterable[CronJob]) -> t.Iterator[str]:
        for job in jobs:
            if defect := find_defect(job, self.script):
                yield (
                    f"Your line for {_name_jobs([job])} does not replace the managed job, because {defect}. "
                    "Correct or delete the line with crontab -e."
                )

    def _describe_blocks_with_same_name(self) -> t.Iterator[str]:
        for key in self._blocks:
            if key not in self._own_keys and self._identity.has_same_name(key):
                yield (
                    f"The crontab block {key} contains jobs for a cluster with the same name as this one. "
                    "If it is outdated, delete it with crontab -e."
                )

    def _read_block(self, lines: t.Sequence[str]) -> JobBlock:
        return JobBlock(lines, self._wanted, self._site.second_store)

    def _is_replaced(self, name: str) -> bool:
        return any(job.name == name for job in self._replacements)

    def _choose_folder(self, lines: t.Sequence[str]) -> str:
        """Keep an existing script where it is, because lines that the user has copied refer to it."""
        calls = list_script_calls(lines, self._site.second_store)
        folders = [call.folder for call in calls if self._identity.has_same_name(call.folder)]
        return max(folders, key=folders.count, default=self._identity.key)

    def _format_line(self, name: str, times: str, command: JobCommand) -> str:
        playbook, options = self._site.second_store.build_arguments(name, command.options)
        argv = ["/bin/sh", str(self.script), f"{COLLECTION}.{playbook}", *options]
        return crontab_text.format_cron_line(times, argv)

    def _list_user_jobs(self, lines: t.Sequence[str]) -> list[CronJob]:
        return [job for job in self._identity.list_jobs(lines) if job.name in self._wanted]

    def _find_replacements(self) -> list[CronJob]:
        """Return the user's jobs that replace a managed job.

        A line inside the block counts as an additional run if the managed line is still active, because the user must
        have seen that line.
        """
        active = {name for name, call in self._block.managed.items() if not call.comment}
        candidates = [job for job in self._user_jobs_inside if job.name not in active] + self._user_jobs_outside
        regular = [job for job in candidates if self._identity.owns_job(job) and not job.is_extra]
        return [job for job in regular if not find_defect(job, self.script)]

    def _pair_managed_calls(self) -> t.Iterator[tuple[ScriptCall, ScriptCall]]:
        """Yield each active managed line of the current block, with the line that this run would write for it."""
        for new in list_script_calls(self._wanted.values(), self._site.second_store):
            old = self._block.managed.get(new.name)
            if old and not old.comment:
                yield old, new

    def _select_managed_lines(self, lines: t.Sequence[str]) -> str:
        positions = sorted(call.position for call in self._read_block(lines).managed.values())
        return "".join(f"{lines[position]}\n" for position in positions)


def _name_jobs(jobs: t.Iterable[CronJob]) -> str:
    return ", ".join(f"{job.name} ({job.times})" for job in jobs)
