# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller of a simulated site: its name server, its waits, the record of its plans, and its death."""

from __future__ import annotations

import json
import multiprocessing
import os
import pickle
import re
import time
from collections.abc import Callable
from functools import partialmethod
from pathlib import Path
from signal import SIGKILL
from types import SimpleNamespace
from typing import Any
from unittest import mock

import site_journal
from site_files import TOP
from site_network import Network
from site_world import opened

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action.observation_cache import ObservationCache
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan import plan_options
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import run_state


def resolve(name: str, *_unused: Any, **_more: Any) -> list[Any]:
    """Replaces ``socket.getaddrinfo`` on the controller."""
    with opened(TOP) as world:
        return Network(world, world.hosts["localhost"]).resolve(name)


def between_retries(seconds: float) -> None:
    """Replaces the pause between two attempts of a task."""
    with opened(TOP) as world:
        world.let_pass(seconds)


def slow_down_listings(seconds: int) -> None:
    """Let each listing of deliveries advance the clock by which the controller measures the age of observations."""

    def clock() -> float:
        listings = re.findall(r'(?m)^\["backup_ship", .*, true, \w+\]$', (TOP / "calls").read_text("utf-8"))
        return time.monotonic() + seconds * len(listings)

    mock.patch.object(ObservationCache, "__init__", partialmethod(ObservationCache.__init__, clock=clock)).start()


def copy_observations() -> None:
    """Append all that the controller ever keeps to a file. A kill at the right moment would leave any of it behind."""
    write = ObservationCache._write

    def write_and_copy(cache: ObservationCache, kind: str, host: str, **more: Any) -> None:
        write(cache, kind, host, **more)
        with open(TOP / "observations", "a", encoding="utf-8") as file:
            print(kind, host, json.dumps(more, default=str), file=file)

    def publish_and_copy(source: str, path: str) -> None:
        with open(TOP / "observations", "a", encoding="utf-8") as file:
            print(Path(source).read_text("utf-8"), file=file)
        os.replace(source, path)

    mock.patch.object(ObservationCache, "_write", write_and_copy).start()
    mock.patch.object(run_state, "os", SimpleNamespace(**{**vars(os), "replace": publish_and_copy})).start()


def kill_controller() -> None:
    """Kill the main process of Ansible. The task runs in a worker, or in that process itself."""
    controller = multiprocessing.parent_process() or multiprocessing.current_process()
    os.kill(controller.pid, SIGKILL)


def _keep_planner_input() -> None:
    """Write the input of a run's first plan to the file ``planner_input``, if a test has created it."""
    build_goal = plan_options.build_goal

    def keep_and_build(params: Any, seen: Any, site: Any) -> Any:
        path = TOP / "planner_input"
        if path.exists() and not path.stat().st_size:
            path.write_bytes(pickle.dumps((json.loads(json.dumps(params)), seen)))
        return build_goal(params, seen, site)

    mock.patch.object(plan_options, "build_goal", keep_and_build).start()


def remembered(plan: Callable[..., Any]) -> Callable[..., Any]:
    """Let module ``plan`` also write what it planned, and on which observation, to a file for :meth:`Site.plan`."""
    _keep_planner_input()

    def planned(goal: Any, site: Any) -> Any:
        if goal.done:
            _die_after_a_new_step(goal, site)
        found = plan(goal, site)
        steps = [step.kind.name for step in found.steps]
        refusals = [refusal.code for refusal in found.refusals]
        if (TOP / "plans").exists():
            with open(TOP / "plans", "ab") as file:
                pickle.dump((goal.kind, site, (steps, refusals)), file)
        seen = {"clusters": site.clusters, "silent": site.silent}
        site_journal.note_entry(TOP, "plans", {"goal": goal, "steps": steps, "refusals": refusals, **seen})
        return found

    return planned


def _die_after_a_new_step(goal: Any, site: Any) -> None:
    """Kill the controller if the test wants that after the last step. A move repeats steps with other members."""
    members = f" with {len(site.production().members)} members" if goal.kind == "move" else ""
    step = f"{goal.done[-1].summary(site)}{members}"
    with opened(TOP) as world:
        if world.killed_after is None or step in world.killed_after:
            return
        world.killed_after.append(step)
    kill_controller()
