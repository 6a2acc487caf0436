# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The output of `make rehearsal`: the steps, their progress and the result."""

from __future__ import annotations

import argparse
import contextlib
import fcntl
import os
import pathlib
import shutil
import signal
import sys
import time
import typing as t

from labctl.errors import LabError

from rehearsal import report as reports
from rehearsal.commands import CHECKOUT, PARTS, CommandFailed, Commands, elapsed, end_orphans, slowest
from rehearsal.plan import NotProven, Plan, Step
from rehearsal.read_only import ReadOnlyPlan
from rehearsal.way_home import WayHomePlan
from rehearsal.wheelhouse import NoWheels

PASSED, FAILED, ABORTED = 0, 1, 2
LAB_FILES = CHECKOUT / "build" / "lab"
PLANS: dict[str, type[Plan]] = {"disaster": Plan, "read-only": ReadOnlyPlan, "way-home": WayHomePlan}
SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


class Aborted(BaseException):
    """Raised by a signal. Derived from BaseException, so that steps do not catch it by accident."""


class Terminal:
    """Prints progress lines with the time since the start."""

    def __init__(self, started: float) -> None:
        self.started = started

    def line(self, text: str) -> None:
        seconds = elapsed(self.started)
        print(f"[{int(seconds // 60):2d}:{int(seconds % 60):02d}] {text}", flush=True)

    def detail(self, text: str) -> None:
        self.line(f"        {text}")


def main(arguments: list[str]) -> int:
    """Run the whole rehearsal. Return 0 only if every step passed with evidence."""
    parser = argparse.ArgumentParser(
        prog="make rehearsal",
        description="Runs the vendor's disaster recovery plan in the lab. SCENARIO=read-only tests read-only mode, "
        "SCENARIO=way-home the failback. V=1 shows the output of Ansible, KEEP=1 keeps the lab running.",
    )
    parser.parse_args(arguments)
    scenario = os.environ.get("SCENARIO") or "disaster"
    if scenario not in PLANS:
        sys.stderr.write(f"rehearse: unknown scenario {scenario!r}. Use one of {', '.join(PLANS)}.\n")
        return FAILED
    if os.geteuid() != 0:
        sys.stderr.write("rehearse: the lab needs root to create network namespaces. Run: sudo make rehearsal\n")
        return FAILED
    with contextlib.ExitStack() as until_the_end:
        try:
            until_the_end.enter_context(_only_one())
        except BlockingIOError:
            sys.stderr.write("rehearse: another rehearsal of this checkout is running. Wait for it, or stop it.\n")
            return FAILED
        return _rehearse(scenario)


def _rehearse(scenario: str) -> int:
    started = time.monotonic()
    terminal = Terminal(started)
    directory = CHECKOUT / "build" / "rehearsal"
    shutil.rmtree(directory, ignore_errors=True)
    verbose = os.environ.get("V", "") == "1"
    commands = Commands(directory / "logs", terminal.detail, verbose)
    orphans = end_orphans()
    if orphans:
        terminal.line(f"Stopped {orphans} leftover processes of an earlier rehearsal")
    plan = PLANS[scenario](commands, LAB_FILES / "of-rehearsal")
    report = reports.Report(directory, time.time(), scenario)
    report.write()

    def stop(number: int, frame: t.Any) -> None:
        for one in SIGNALS:
            signal.signal(one, signal.SIG_IGN)
        raise Aborted(f"stopped by {signal.Signals(number).name}")

    for number in SIGNALS:
        signal.signal(number, stop)
    verdict, reason = reports.ABORTED, ""
    try:
        for step in plan.steps():
            _play(step, plan, report, terminal)
        verdict, reason = reports.PASSED, "all steps were completed and verified"
    except Aborted as request:
        reason = str(request)
    except (CommandFailed, LabError, NotProven, NoWheels) as failure:
        verdict, reason = reports.FAILED, str(failure)
    except Exception as defect:
        reason = f"crashed with {type(defect).__name__}: {defect}"
    finally:
        commands.stop()
        report.data.update(plan.findings)
        report.conclude(verdict, reason, elapsed(started))
    terminal.line(f"{verdict}: {reason}")
    _leave(plan, commands, terminal)
    _table(report, directory)
    return {reports.PASSED: PASSED, reports.FAILED: FAILED}.get(verdict, ABORTED)


@contextlib.contextmanager
def _only_one() -> t.Iterator[None]:
    """The lock of a running rehearsal. The kernel releases it when the process ends.

    :raises BlockingIOError: another rehearsal is running
    """
    LAB_FILES.mkdir(parents=True, exist_ok=True)
    with open(LAB_FILES / "rehearsal-lock", "w", encoding="ascii") as stream:
        fcntl.flock(stream, fcntl.LOCK_EX | fcntl.LOCK_NB)
        yield


def _play(step: Step, plan: Plan, report: reports.Report, terminal: Terminal) -> None:
    terminal.line(step.title)
    started = time.monotonic()
    entry = report.begin(step.name, step.title, time.time())
    outcome, evidence = reports.FAILED, None
    before = dict(plan.commands.spent)
    plan.commands.evidence.clear()
    try:
        evidence = step.action()
        outcome = reports.PASSED
    except Aborted:
        outcome = reports.ABORTED
        raise
    finally:
        report.data.update(plan.findings)
        entry.update({part: round(spent - before[part], 1) for part, spent in plan.commands.spent.items()})
        if plan.commands.evidence:
            entry["in_other_work"] = round(elapsed(started) - sum(entry[part] for part in PARTS), 1)
        entry["slowest"] = slowest(plan.commands.evidence)
        report.finish(entry, outcome, elapsed(started), evidence)
    if entry["outcome"] != reports.PASSED:
        raise NotProven(f"step {step.name} returned no evidence")


def _leave(plan: Plan, commands: Commands, terminal: Terminal) -> None:
    """Stop the lab of this rehearsal, unless KEEP=1 is set."""
    if not plan.lab_is_ours:
        return
    if os.environ.get("KEEP", "") == "1":
        terminal.line("The lab keeps running (KEEP=1). Inspect it with lab/lab status, stop it with make lab-down.")
        return
    terminal.line("Stop the lab")
    try:
        commands.lab("down", log="lab-down")
        plan.forget_lab()
    except CommandFailed as failure:
        terminal.line(str(failure))


def _table(report: reports.Report, directory: pathlib.Path) -> None:
    data = report.data
    measures = reports.measures(data)
    width = max(len(text) for text in [*(step["title"] for step in data["steps"]), *(what for what, _ in measures)])
    print()
    for step in data["steps"]:
        took = reports.human(step["seconds"]) if step["seconds"] is not None else "-"
        print(f"  {step['title']:<{width}}  {took:>12}  {step['outcome'] or 'not finished'}")
    print(f"  {'-' * width}")
    for what, measured in measures:
        print(f"  {what:<{width}}  {measured:>12}")
    print(f"  {'result':<{width}}  {data['verdict'].upper():>12}")
    print(f"\n  {data['reason']}")
    print(f"  {data['stand_in']}")
    print(f"  {directory / 'report.md'}  {directory / 'report.json'}")
    for page in sorted(directory.glob("controller/*.html")):
        print(f"  {page}")
