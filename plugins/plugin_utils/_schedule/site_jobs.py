# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads a site's scheduled jobs and their failure mail recipients from the inventory."""

from __future__ import annotations

import enum
import re
import typing as t

from ...module_utils._base import names
from ...module_utils._base.errors import refuse_unless_accepted
from ...module_utils._base.output.playbook_commands import build_rerun
from ...module_utils._base.parsers import cron, durations
from ...module_utils._base.problems import Fix, Problem, Way
from ...module_utils._base.settings.variables import TARGET_WITHOUT_SCHEDULE, VARIABLES
from .._common.pasteable_commands import RunInvocation, is_decision_variable
from .._inventory.safe_settings import HOURLY
from .._settings.rpo_target import read_default_target
from .._settings.setting_lookup import Settings
from .._settings.value_checks import check_variable_value
from .second_store_jobs import TIMERS, SecondStore

_REHEARSAL = ("dsm_rehearsal_allowed", "dsm_rehearsal_host")
_HEARTBEAT_URL = "dsm_heartbeat_url"
_SECOND_STORE_TIMERS = "dsm_second_store_timers"
#: An address or local account that sendmail cannot mistake for an option, a file or a program
_RECIPIENT = re.compile(r"\w[\w.+%='&-]*(@[\w.-]+)?")


class Heartbeat(enum.Enum):
    """Whether the scheduled ``report_readiness`` has a URL to request. Each value is a sentence for the summary."""

    CONFIGURED = "A heartbeat is configured."
    NOT_SET = "No heartbeat is configured: dsm_heartbeat_url is not set for {store}."
    UNUSABLE = "No heartbeat will be sent: dsm_heartbeat_url is unreadable, or is not an HTTP or HTTPS URL."
    TYPED = (
        "Jobs send a heartbeat only if the inventory sets dsm_heartbeat_url for {store}; -e does not count. If it "
        "does, check that your monitor receives the requests."
    )


class SiteJobs(t.NamedTuple):
    """The inventory's scheduling settings for one site."""

    #: the cluster's name, for messages and file names
    name: str
    #: its stores and members
    hosts: list[str]
    backups: cron.CronSchedule
    recipients: list[str]
    #: the playbooks that may not be scheduled, each with the variables that would allow it
    forbidden: dict[str, str]
    #: distinguishes it from another cluster with the same name in the same inventory
    distinction: tuple[str, ...] = ()
    #: in seconds
    target_data_loss: float = TARGET_WITHOUT_SCHEDULE
    heartbeat: Heartbeat = Heartbeat.NOT_SET
    second_store: SecondStore = SecondStore()

    @property
    def unwanted(self) -> set[str]:
        """The jobs that the inventory does not allow, or does not need."""
        return {*self.forbidden, *(job for job in TIMERS if job not in self.second_store.jobs)}


def read_site_jobs(settings: Settings, store: str, run: RunInvocation) -> SiteJobs:
    """Return the jobs for this store's site. Raises :class:`Refused` if a setting is unusable."""
    needed = [variable.name for variable in VARIABLES if variable.if_unreadable.stops_scheduling]
    reasons = list(settings.check_values(store, needed).values())
    refuse_unless_accepted(reasons, (), "A setting cannot be read.")
    members = settings.list_hosts("dsm_nodes_group")
    hosts = [*settings.list_hosts("dsm_store_group"), *members]

    def find_value(name: str) -> t.Any:
        return next(filter(None, (settings.value_for(host, name) for host in (store, *members))), "")

    mail_to = find_value("dsm_mail_to")
    if "dsm_mail_to" in run.extra_vars and str(mail_to).endswith(","):
        cut_off = f"dsm_mail_to is cut off after {mail_to} because Ansible splits -e at spaces"
        reasons.append(Problem("VARIABLE_INVALID", cut_off, "separate the addresses with commas, without spaces"))
    try:
        backups = cron.parse_cron_schedule(str(find_value("dsm_backup_schedule") or HOURLY))
    except cron.CronError as error:
        reasons.append(Problem("CRON_INVALID", f"the backup schedule is invalid: {error}", "correct dsm_backup"))
    refuse_unless_accepted(reasons, (), "A setting cannot be read.")
    return SiteJobs(
        name=re.sub(r"[^A-Za-z0-9.-]+", "_", str(find_value("dsm_service_name") or store)),
        hosts=hosts,
        backups=backups,
        recipients=list(names.parse_name_list(mail_to)),
        forbidden=_find_forbidden_jobs(settings, store, run),
        distinction=(str(settings.value_of_play("dsm_store_group")), str(settings.value_of_play("dsm_nodes_group"))),
        target_data_loss=durations.parse_duration(settings.value_for(store, "dsm_target_data_loss"))
        or read_default_target(settings, store),
        heartbeat=_read_heartbeat(settings, store, run),
        second_store=_read_second_store(settings, store, run),
    )


def check_recipients(recipients: t.Sequence[str]) -> list[Problem]:
    """Return a reason if the mail recipients are missing or invalid."""
    fix: Fix = [
        "set dsm_mail_to in the inventory",
        Way("alternatively, put your own address in this command", build_rerun(dsm_mail_to="oncall@example.com")),
    ]
    if not recipients:
        problem = "dsm_mail_to is not set, so failed jobs would go unreported"
        return [Problem("VARIABLE_MISSING", problem, fix)]
    if wrong := [recipient for recipient in recipients if not _RECIPIENT.fullmatch(recipient)]:
        problem = f"dsm_mail_to contains {', '.join(wrong)}, which is not a plain mail address"
        return [Problem("VARIABLE_INVALID", problem, fix)]
    return []


def _read_heartbeat(settings: Settings, store: str, run: RunInvocation) -> Heartbeat:
    """Check the heartbeat URL in the store's variables, in the same way as ``report_readiness``."""
    if _HEARTBEAT_URL in run.extra_vars:
        return Heartbeat.TYPED
    url = settings.read_for_host(store, [_HEARTBEAT_URL]).get(_HEARTBEAT_URL)
    if settings.check_values(store, [_HEARTBEAT_URL]) or check_variable_value(_HEARTBEAT_URL, url):
        return Heartbeat.UNUSABLE
    return Heartbeat.CONFIGURED if url else Heartbeat.NOT_SET


def _read_second_store(settings: Settings, store: str, run: RunInvocation) -> SecondStore:
    """Return the second store's jobs. A job is left to timers only if the inventory sets them on all its hosts."""
    hosts = settings.list_hosts("dsm_second_store_group")
    if store in hosts:
        return SecondStore()
    group = str(settings.value_of_play("dsm_second_store_group"))
    if not hosts:
        return SecondStore(group)

    def has_timer(host: str, job: str) -> bool:
        timers = settings.read_for_host(host, [_SECOND_STORE_TIMERS]).get(_SECOND_STORE_TIMERS)
        if _SECOND_STORE_TIMERS in run.extra_vars or not isinstance(timers, list):
            return False
        return any(isinstance(timer, t.Mapping) and timer.get("job") == TIMERS[job] for timer in timers)

    timed = tuple(job for job in TIMERS if all(has_timer(host, job) for host in hosts))
    return SecondStore(group, tuple(job for job in TIMERS if job not in timed), timed)


def _find_forbidden_jobs(settings: Settings, store: str, run: RunInvocation) -> dict[str, str]:
    """Return the playbooks that may not be scheduled, each with the variables that would allow it.

    A permission given for a single run does not count, because a job would keep using it for years.
    """
    for_this_run = {*run.extra_vars, *filter(is_decision_variable, run.from_files)}

    def read_lasting(host: str, name: str) -> t.Any:
        return None if name in for_this_run else settings.read_for_host(host, [name]).get(name)

    forbidden = {}
    if not (durations.parse_duration(read_lasting(store, "dsm_max_age")) or read_lasting(store, "dsm_max_copies")):
        forbidden["prune_backups"] = "dsm_max_age or dsm_max_copies"
    if not durations.parse_duration(read_lasting(store, "dsm_source_clean_older_than")):
        forbidden["clean_sources"] = "dsm_source_clean_older_than"
    dr_nodes = settings.list_hosts("dsm_dr_nodes_group")
    if not any(all(read_lasting(node, name) for name in _REHEARSAL) for node in dr_nodes):
        forbidden["rehearse"] = " and ".join(_REHEARSAL)
    return forbidden
