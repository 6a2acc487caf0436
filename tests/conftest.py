# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the collection, the simulator and the lab's packages importable from a flat checkout in any directory.

It also keeps tests away from the directory in which the collection notes the state of a node.
"""

from __future__ import annotations

import sys
from pathlib import Path
from types import ModuleType

ROOT = Path(__file__).resolve().parent.parent
NODE_STATE = "/var/lib/kmsops/"


def _protect_node_state(event: str, arguments: tuple[object, ...]) -> None:
    """Fail for root, too. Otherwise such a test changes this machine, and fails only for other users."""
    if event in ("open", "os.mkdir", "os.remove") and f"{arguments[0]}/".startswith(NODE_STATE):
        raise AssertionError(f"a test uses {arguments[0]} of this machine")


def _namespace(name: str, path: Path | None) -> None:
    module = ModuleType(name)
    module.__path__ = [str(path)] if path else []
    sys.modules.setdefault(name, module)
    parent, _, child = name.rpartition(".")
    if parent:
        setattr(sys.modules[parent], child, sys.modules[name])


_namespace("ansible_collections", None)
_namespace("ansible_collections.kmsops", None)
_namespace("ansible_collections.kmsops.fortanix_dsm", ROOT)
_namespace("explore", ROOT / "tests" / "explore")
_namespace("model", ROOT / "tests" / "model")
for directory in (ROOT / "lab", ROOT / "lab" / "standin", ROOT / "tests" / "support", ROOT / "simulator"):
    sys.path.insert(0, str(directory))
sys.addaudithook(_protect_node_state)
