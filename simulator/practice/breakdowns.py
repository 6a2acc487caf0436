# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Injects and repairs failures on a practice site."""

from __future__ import annotations

import copy
import dataclasses
import tempfile
from pathlib import Path

import failures
from failures import FAILURES, Failure
from guide_site import GuideSite
from playbook_site import NODES

from .practice_site import PracticeSite
from .workspace import Refusal

_MAJORITY = list(NODES)[1:]


def _switch_off_majority(site: GuideSite) -> None:
    for name in _MAJORITY:
        failures.switch_off(name, site)


def _switch_on_majority(site: GuideSite) -> None:
    for name in _MAJORITY:
        failures.switch_on(name, site)


DISASTERS = (
    Failure("production", "off", GuideSite.lose_production, GuideSite.bring_production_back),
    Failure("quorum", "off", _switch_off_majority, _switch_on_majority),
)
BY_NAME = {failure.name: failure for failure in (*DISASTERS, *FAILURES)}


def list_failures() -> list[str]:
    """Return a line for each part, with what can happen to it."""
    events: dict[str, list[str]] = {}
    for failure in BY_NAME.values():
        events.setdefault(failure.part, []).append(failure.event)
    return [f"  {part:15}{', '.join(names)}" for part, names in events.items()]


def let_happen(site: PracticeSite, name: str) -> None:
    if name not in BY_NAME:
        raise Refusal("\n".join([f"There is no failure '{name}'. Specify a part and an event:", *list_failures()]))
    try:
        BY_NAME[name].happen(site)
    except (FileNotFoundError, ValueError):
        raise Refusal(f"Cannot simulate '{name}' now: the site does not have that part.") from None
    if name not in site.story.failures:
        site.story.failures.append(name)


def forget_mended(site: PracticeSite) -> None:
    """Remove failures from the list if they have been repaired in another way."""
    site.story.failures = [name for name in site.story.failures if not _is_mended(site, BY_NAME[name])]


def _is_mended(site: PracticeSite, failure: Failure) -> bool:
    """Whether the repair would change nothing. It is tried on a copy, whose files go to an empty directory."""
    if failure.repair is None:
        return False
    trial = copy.deepcopy(site)
    with tempfile.TemporaryDirectory() as directory:
        trial.top = Path(directory)
        failure.repair(trial)
        has_written = any(trial.top.iterdir())
    return not has_written and _describe_repairable(trial) == _describe_repairable(site)


def _describe_repairable(site: PracticeSite) -> object:
    return dataclasses.replace(site.world, clusters={}), site.variables, site.vault


def repair(site: PracticeSite, wanted: str) -> list[str]:
    """Repair one failure, a part's failures, or all failures if none is specified. Return each outcome."""
    names = [name for name in site.story.failures if wanted in ("", name, BY_NAME[name].part)]
    if not names:
        broken = ", ".join(site.story.failures) or "nothing"
        raise Refusal(
            f"There is nothing to repair{f' for {wanted}' if wanted else ''}. Currently broken: {broken}. "
            "`site on HOST` starts a host."
        )
    told = []
    for name in reversed(names):
        mend = BY_NAME[name].repair
        if mend is not None:
            mend(site)
        site.story.failures.remove(name)
        told.append(
            f"Repaired: {name}." if mend else (f"'{name}' cannot be undone. Run check_setup to find out what to do.")
        )
    for name in site.story.destroyed:
        failures.switch_off(name, site)
    return told
