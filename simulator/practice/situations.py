# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Caches the exercises' starting states, because building them takes many seconds."""

from __future__ import annotations

import contextlib
import os
import pickle
import shutil
from collections.abc import Callable
from pathlib import Path

from .practice_site import PracticeSite, clear
from .workspace import Workspace

Build = Callable[[Workspace], PracticeSite]


def played_once(build: Build) -> Build:
    """Build a starting state once per code version. Later calls restore it from the cache, including its clock."""

    def restore(workspace: Workspace) -> PracticeSite:
        paths = [folder / build.__name__ for folder in workspace.list_situation_folders()]
        content = next((path.read_bytes() for path in paths if os.access(path, os.R_OK)), None)
        if content is None:
            built = build(workspace)
            content = pickle.dumps((built, built.save()))
            _keep(content, paths)
        site: PracticeSite
        site, snapshot = pickle.loads(content)
        site.workspace, site.top = workspace, workspace.top
        clear(workspace)
        (site.top / "hosts").mkdir()
        site.go_back(snapshot)
        site.hand_out_files()
        return site

    return restore


def _keep(content: bytes, paths: list[Path]) -> None:
    """Write to the first writable path, and delete the states cached there for other code versions."""
    for path in paths:
        with contextlib.suppress(OSError):
            path.parent.mkdir(parents=True, exist_ok=True)
            partial = path.with_suffix(f".{os.getpid()}")
            partial.write_bytes(content)
            partial.rename(path)
            for outdated in set(path.parents[1].iterdir()) - {path.parent}:
                shutil.rmtree(outdated, ignore_errors=True)
            return
