# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Times ``verify_backups`` on large backups, against one ``sha256sum`` process."""

from __future__ import annotations

import json
import subprocess
import sys
import time
from pathlib import Path

from playbook_site import STORE, STORE_HOST

from playbench.measurement import measure_playbook
from playbench.results import Verification
from playbench.sites import open_site

MODULE = "ansible_collections.kmsops.fortanix_dsm.plugins.modules.backup_verify"


def time_verification(directory: Path) -> Verification:
    """Verify all backups of a built site in three ways. The site is changed."""
    site = open_site(directory)
    store = site.file(STORE_HOST, STORE)
    peer_seconds = _time_command(["sha256sum", *map(str, store.glob("*/backups/*/data/*"))], site.top)
    played, cost = measure_playbook(site, "verify_backups")
    if played.code:
        sys.exit(f"verify_backups has failed:\n{played.output}")
    # The site's clock is ahead of this machine's.
    options = json.dumps({"ANSIBLE_MODULE_ARGS": {"store": str(store), "accept": ["CLOCK_SKEW"]}})
    module_seconds = _time_command([sys.executable, "-m", MODULE], site.top, options)
    times = Verification(peer_seconds, cost.elapsed_seconds, module_seconds)
    print("verify:", ", ".join(f"{name} {seconds:.1f} s" for name, seconds in times._asdict().items()), file=sys.stderr)
    return times


def _time_command(argv: list[str], directory: Path, text: str = "") -> float:
    began = time.monotonic()
    done = subprocess.run(argv, cwd=directory, input=text, capture_output=True, text=True, check=False)
    if done.returncode:
        sys.exit(done.stdout + done.stderr)
    return time.monotonic() - began
