# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the codes and the lines with which the planner can refuse, and traces the lines that a refusal comes from."""

from __future__ import annotations

import ast
import contextlib
import functools
import re
import sys
import traceback
from collections import defaultdict
from collections.abc import Iterator
from typing import Any
from unittest import mock

import code_table

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Refusal

PLANNER = code_table.ROOT / "plugins" / "plugin_utils" / "_plan"


def list_codes() -> set[str]:
    """Return the codes in the functions that refuse, and those of plans that the planner has anywhere else."""
    of_plans = set(code_table.sections()["Plans"])
    codes: set[str] = set()
    for file, function in _list_functions():
        own = set(code_table.find_in_python(function))
        refuses = file.startswith("rules/") or file.endswith("_rules.py") or _returns_refusals(function)
        codes |= own if refuses else own & of_plans
    return codes


def list_places() -> set[str]:
    """Return each line that makes a refusal, or passes on that of another function, as ``file:line``."""
    refusing = {function.name for _file, function in _list_functions() if _returns_refusals(function)}
    places = set()
    for file, function in _list_functions():
        makers = {"Refusal", *refusing} if _returns_refusals(function) else {"Refusal"}
        for node in ast.walk(function):
            if isinstance(node, ast.Call) and ast.unparse(node.func).rpartition(".")[2] in makers:
                places.add(f"{file}:{node.lineno}")
    return places


@contextlib.contextmanager
def trace_refusals() -> Iterator[dict[tuple[str, str], set[str]]]:
    """Collect the lines of the planner that are on the stack when a refusal is made, by its code and its reason."""
    places: dict[tuple[str, str], set[str]] = defaultdict(set)
    make = Refusal.__init__

    def make_traced(refusal: Refusal, *values: Any, **named: Any) -> None:
        make(refusal, *values, **named)
        for frame, line in traceback.walk_stack(sys._getframe()):
            if file := frame.f_code.co_filename.partition("_utils/_plan/")[2]:
                places[refusal.code, refusal.message].add(f"{file}:{line}")

    with mock.patch.object(Refusal, "__init__", make_traced):
        yield places


@functools.cache
def _list_functions() -> list[tuple[str, ast.FunctionDef]]:
    return [
        (str(path.relative_to(PLANNER)), node)
        for path in PLANNER.rglob("*.py")
        for node in ast.walk(ast.parse(path.read_text("utf-8")))
        if isinstance(node, ast.FunctionDef)
    ]


def _returns_refusals(function: ast.FunctionDef) -> bool:
    types = re.findall(r"\w+", ast.unparse(function.returns)) if function.returns else []
    return "Refusal" in types and "Callable" not in types
