# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``ansible-playbook`` with :mod:`site_shortcuts`, for unit tests of roles. Nothing is simulated."""

from __future__ import annotations

import gc
import sys
from pathlib import Path

ANSIBLE_PLAYBOOK = (sys.executable, __file__)


def main() -> None:
    # A run is too short to need garbage collection.
    gc.disable()
    sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "simulator"))
    import site_shortcuts

    site_shortcuts.install()
    from ansible.cli.playbook import main as play

    play()


if __name__ == "__main__":
    main()
