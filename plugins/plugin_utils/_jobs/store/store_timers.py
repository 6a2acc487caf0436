# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Describes the store's timers and the files that their jobs need, and inspects them."""

from __future__ import annotations

import json
import posixpath
import subprocess
import sys
import typing as t
from dataclasses import dataclass, field, replace

from ....module_utils._base.problems import Problem
from ....module_utils._base.settings import variables
from ....module_utils._base.settings.declaration import UsedBy
from ..._action.job_task import JobTask, omit_unset
from ..._plan.observe.host_reports import Result
from ..._settings import bandwidth, duration_settings, value_checks
from ..._settings.host_variables import evaluate_value
from ..._setup import pruning_timer
from ..._setup.store_setup import StoreState, build_unit_name, list_timer_units
from .store_files import StoreFiles
from .store_settings import StoreSettings

#: The settings that the timers' jobs receive. The overrides are not among them, because they are for a single run.
SETTINGS = variables.list_used_by(UsedBy.TIMERS, UsedBy.PRUNING)
#: A job waits up to two hours for other jobs, unless a bandwidth limit lets a transfer take any length of time.
_LIMITED_WAIT = "--timeout 7200 --conflict-exit-code 75 "
_CHECKSUM_LENGTH = 16


@dataclass(frozen=True)
class TimerChoice:
    """The timers that may run. A pruning timer is left out if its settings are unsafe."""

    timers: t.Sequence[Result] = ()
    stops_pruning: bool = False
    #: In the format of the ``show`` module
    warnings: t.Sequence[object] = ()
    #: The variables that the site gives to the jobs
    given: Result = field(default_factory=dict)


@dataclass(frozen=True)
class TimerFiles:
    """What the tasks install. The default stands for a store without timers."""

    units: t.Sequence[str] = ()
    #: Each has a ``path`` and a ``text``.
    files: t.Sequence[t.Mapping[str, str]] = ()
    #: The checksum of this collection, its directory on the store, and a pattern for the directories of all versions
    checksum: str = ""
    collection: str = ""
    collection_pattern: str = ""


def choose_timers(task: JobTask, store: StoreSettings) -> TimerChoice:
    if not store.timers:
        return TimerChoice()
    given = {name: value for name, value in task.read_plain_variables(SETTINGS).items() if value != ""}
    given.update(evaluate_value(task.read_variable("backup_store_timer_variables")))
    unreadable = task.settings.check_values(task.host, SETTINGS)
    reasons = [{**reason.as_dict(), "variable": name} for name, reason in unreadable.items()]
    checked = pruning_timer.check_pruning_timer(store.timers, given, task.variable_names, reasons)
    return TimerChoice(checked["timers"], checked["is_stopped"], checked["warnings"], given)


def check_timer_durations(choice: TimerChoice, spread: object) -> list[Problem]:
    """Return the invalid durations that would make unattended timers fail. Pruning has its own check."""
    if not choice.timers:
        return []
    reasons = []
    for name in variables.DURATIONS:
        if name not in pruning_timer.VARIABLES:
            reasons += value_checks.check_variable_value(name, choice.given.get(name))
    return reasons + duration_settings.check_durations({"backup_store_timer_spread": spread})


def describe_timer_files(task: JobTask, store: StoreSettings, choice: TimerChoice, suffix: str) -> TimerFiles:
    """Return the systemd units, and the inventory and Ansible settings of their jobs.

    :param suffix: distinguishes the units and files of several clusters on one host
    """
    if not store.timers:
        return TimerFiles()
    checksum = _compute_collection_checksum(store)
    collection = f"{posixpath.dirname(store.venv)}/collections-{checksum[:_CHECKSUM_LENGTH]}{suffix}"
    inventory_file = f"{store.etc}/timers{suffix}.yml"
    config_file = f"{store.etc}/timers{suffix}.cfg"
    of_jobs = {**_describe_store_to_jobs(task, store), **choice.given}
    inventory = json.dumps({"dsm_store": {"hosts": {"this-store": of_jobs}}}, indent=4, sort_keys=True)
    has_limit = bandwidth.parse_bandwidth_limit(of_jobs.get(bandwidth.VARIABLE) or "")
    templates = StoreFiles(task)
    texts = {
        inventory_file: templates.render("timer_inventory.yml.j2", inventory=inventory),
        config_file: templates.render("timer_ansible.cfg.j2", collection=collection, inventory_file=inventory_file),
    }
    for unit in list_timer_units(choice.timers, suffix):
        texts[unit["path"]] = templates.render(
            unit["template"],
            unit=unit,
            store=store,
            suffix=suffix,
            config_file=config_file,
            lock_options="" if has_limit else _LIMITED_WAIT,
            metrics_directory=posixpath.dirname(task.setting("dsm_store_metrics")),
            on_failure=task.setting("dsm_timer_on_failure"),
            spread=task.seconds("backup_store_timer_spread"),
        )
    return TimerFiles(
        units=[f"{build_unit_name(timer['job'], suffix)}.timer" for timer in choice.timers],
        files=[{"path": path, "text": text} for path, text in texts.items()],
        checksum=checksum,
        collection=collection,
        collection_pattern=f"collections-{'?' * _CHECKSUM_LENGTH}{suffix}",
    )


def inspect_timers(task: JobTask, choice: TimerChoice, wanted: TimerFiles, state: StoreState) -> StoreState:
    """Return the state with the results about the timers."""
    if not wanted.files:
        return state
    show = ("systemctl", "show", "--property=ActiveState", "--property=UnitFileState")
    calendars = [f"{timer['calendar']} UTC" for timer in choice.timers]
    return replace(
        state,
        calendars=[task.run_program("systemd-analyze", "calendar", calendar) for calendar in calendars],
        running=[task.run_program(*show, unit) for unit in wanted.units],
        collection=task.examine_file(f"{wanted.collection}/complete"),
        timer_files=[task.read_file(file["path"]) for file in wanted.files],
        timer_texts=[file["text"] for file in wanted.files],
    )


def _compute_collection_checksum(store: StoreSettings) -> str:
    """Return what ``pack.py`` prints when the role packs this collection."""
    argv = [sys.executable, store.locate_role_file("pack.py"), f"{store.role_path}/../.."]
    return subprocess.run(argv, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=True).stdout.strip()


def _describe_store_to_jobs(task: JobTask, store: StoreSettings) -> Result:
    schedule = task.evaluate_lazily("('dsm_backup' | kmsops.fortanix_dsm._setting).cron_schedule | default('', true)")
    return dict(
        ansible_connection="local",
        ansible_python_interpreter=store.python,
        dsm_store_path=store.path,
        dsm_store_python=store.python,
        dsm_store_key_file=store.key_file,
        dsm_store_known_hosts=store.known_hosts,
        dsm_store_metrics=task.setting("dsm_store_metrics"),
        dsm_pull_sources=_list_pulled_sources(task, store),
        **omit_unset(dsm_backup_schedule=schedule),
    )


def _list_pulled_sources(task: JobTask, store: StoreSettings) -> list[Result]:
    """Unless the caller has chosen the sources, timers also pull from those that only a restored cluster will use."""
    if store.is_second:
        return store.sources
    has_usual_sources = store.sources == task.evaluate_lazily("'sources_in_use' | kmsops.fortanix_dsm._site")
    if not has_usual_sources:
        return store.sources
    return list(evaluate_value(task.evaluate_lazily("'known_sources' | kmsops.fortanix_dsm._site")))
