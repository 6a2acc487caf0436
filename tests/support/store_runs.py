# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the modules of the store on a :class:`Filler`, and lets tests act between the steps of a deletion."""

from __future__ import annotations

import json
import os
import re
import shutil
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from many_backups import Filler
from module_run import run


class Killed(BaseException):
    """Simulates kill -9: no ``except Exception`` catches it."""


class Result(dict[str, Any]):
    """An object in the result of a module. Its keys are also attributes, as in Jinja."""

    def __getattr__(self, name: str) -> Any:
        if name not in self:
            raise AttributeError(f"no {name} in {self}")
        return self[name]


def module(name: str, filler: Filler, check: bool = False, fails: bool = False, **options: Any) -> Result:
    """Run a module, which must succeed, or refuse if ``fails``."""
    given = {key: value for key, value in options.items() if value is not None}
    answer = run(name, {"store": str(filler.path.parent), **given}, check=check)
    assert answer.failed == fails and answer.result.get("error_code") != "INTERNAL", answer.text
    return json.loads(json.dumps(answer.result), object_hook=Result)


def verify(filler: Filler, **options: Any) -> Result:
    return module("backup_verify", filler, report_only=not options.get("fails"), **options)


def pin(filler: Filler, name: str, state: str = "pinned", **options: Any) -> Result:
    return module("backup_pin", filler, id=name, state=state, who="j.doe", why="audit", **options)


def prune(filler: Filler, checkpoint: Callable[[str], object] = len, **options: Any) -> Result:
    """Prune, by default not for space. Each deletion has the checkpoints "chosen", "unpublished" (twice: before and
    after the flush), "data removed", "recorded" and "directory removed"."""

    def around(real: Callable[..., None], steps: dict[str, tuple[str, str]]) -> Callable[..., None]:
        def call(path: Any, *more: Any) -> None:
            found = [names for pattern, names in steps.items() if re.search(f"/backups/{pattern}$", str(path))]
            for before, _after in found:
                checkpoint(before)
            real(path, *more)
            for _before, after in found:
                checkpoint(after)

        return call

    removals = {"[^/]+/data": ("unpublished", "data removed"), "[^/]+": ("recorded", "directory removed")}
    with pytest.MonkeyPatch.context() as patched:
        patched.setattr(os, "rename", around(os.rename, {".*/manifest.json": ("chosen", "unpublished")}))
        patched.setattr(shutil, "rmtree", around(shutil.rmtree, removals))
        return module("backup_prune", filler, **{"need": 0, **options})


def unpublish(filler: Filler, name: str) -> None:
    """Leave a backup as a run does that is killed after the first step of its deletion."""
    (filler.backups / name / "manifest.json").rename(filler.backups / name / "removed.json")


def gauges(path: Path) -> dict[str, float]:
    """The values in a metrics file, without their common prefix."""
    found = re.findall(r"(?m)^kmsops_dsm_store_(\w+){.*} (\S+)$", path.read_text())
    return {name: float(value) for name, value in found}


def metrics(filler: Filler) -> dict[str, float]:
    """Let a verification that reads no backup write the metrics."""
    verify(filler, ids=["none"], metrics=str(filler.path.parent / "dsm.prom"))
    return gauges(filler.path.parent / "dsm.prom")
