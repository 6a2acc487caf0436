# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs commands with a time limit, and reports their output if they fail."""

from __future__ import annotations

import os
import shlex
import subprocess
import threading
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from labctl.errors import LabError, MissingPrerequisite


def patience(seconds: float) -> float:
    """Extend a time limit, which is meant for an idle machine, by the current load."""
    return seconds * max(1.0, os.getloadavg()[0] / (os.cpu_count() or 1))


def run(
    argv: Sequence[str],
    *,
    timeout: float = 60.0,
    check: bool = True,
    stdin: str | None = None,
    cwd: str | None = None,
    environ: Mapping[str, str] | None = None,
    secrets: Sequence[str] = (),
    remedy: str = "",
) -> subprocess.CompletedProcess[str]:
    """Run a command. Raises LabError with the end of its output if it fails or exceeds the limit (:func:`patience`).

    ``secrets`` are removed from messages, and ``remedy`` says what to do if the command fails.
    """

    def shown(text: str) -> str:
        for secret in secrets:
            text = text.replace(secret, "********")
        return text

    try:
        done = subprocess.run(
            list(argv),
            input=stdin,
            stdin=subprocess.DEVNULL if stdin is None else None,
            capture_output=True,
            text=True,
            errors="replace",
            timeout=patience(timeout),
            cwd=cwd,
            env=dict(environ) if environ is not None else None,
            check=False,
        )
    except FileNotFoundError as error:
        raise MissingPrerequisite(f"command {argv[0]} is not there", "lab/lab prerequisites") from error
    except subprocess.TimeoutExpired as error:
        raise LabError(f"`{shown(shlex.join(argv))}` did not end within {timeout:g} s", remedy) from error
    if check and done.returncode != 0:
        words = (done.stderr.strip() or done.stdout.strip())[-2000:]
        raise LabError(f"`{shown(shlex.join(argv))}` failed with exit code {done.returncode}: {shown(words)}", remedy)
    return done


def each[Item, Result](items: Iterable[Item], action: Callable[[Item], Result], *, workers: int = 8) -> list[Result]:
    """Run ``action`` for all items in parallel. Return the results in order, or raise the first error."""
    todo = list(items)
    if not todo:
        return []
    with ThreadPoolExecutor(max_workers=min(workers, len(todo))) as pool:
        return list(pool.map(action, todo))


def await_condition(what: str, condition: Callable[[], Any], *, timeout: float, interval: float = 0.1) -> Any:
    """Wait until ``condition()`` is true and return its value. Raises LabError after the limit (:func:`patience`).

    A LabError in the condition counts as false. The last one is reported if the time is up.
    """
    pause = threading.Event()
    began = time.monotonic()
    last = ""
    while True:
        try:
            value = condition()
            if value:
                return value
        except LabError as error:
            last = f"; last answer: {error.message}"
        if time.monotonic() - began >= patience(timeout):
            raise LabError(f"{what}: not within {timeout:g} s{last}")
        pause.wait(interval)
