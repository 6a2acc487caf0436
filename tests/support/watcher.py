# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the program of role ``quorum_watch`` as the role installs it, with one endpoint."""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

from dsm_api import HOST, Site

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._jobs.upkeep.watcher_plan import FILES

ROOT = Path(__file__).resolve().parents[2]


class Watcher:
    """Each call runs the program once, as the timer does every minute. ``config`` overrides its configuration."""

    def __init__(self, api: Site, directory: Path, **config: Any) -> None:
        self.directory = directory
        for name in FILES:
            target = directory / "program" / "kmsops_watch" / name
            target.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / "plugins" / "module_utils" / name, target)
        self.config: dict[str, Any] = {
            **dict.fromkeys(("replaced", "notify_argv", "notify_on", "metrics"), ""),
            "endpoints": [{"name": "n1", "address": "127.0.0.1", "port": api.port}],
            "host": HOST,
            "ca_path": api.ca_path,
            "references": [],
            "heartbeat": 0,
            "timeout": 10,
            "memory": str(directory / "memory.json"),
            **config,
        }

    def __call__(self, **changes: Any) -> subprocess.CompletedProcess[str]:
        path = self.directory / "config.json"
        path.write_text(json.dumps({**self.config, **changes}))
        return subprocess.run(
            [sys.executable, "-S", "-m", "kmsops_watch._api.watch", str(path)],
            env={"PYTHONPATH": str(self.directory / "program"), "PATH": "/usr/bin:/bin"},
            capture_output=True,
            text=True,
            check=False,
        )
