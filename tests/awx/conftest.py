# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the helpers of this directory and the sites of ``tests/playbooks`` importable."""

from __future__ import annotations

import importlib.util
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE))
_spec = importlib.util.spec_from_file_location("playbook_fixtures", HERE.parent / "playbooks" / "conftest.py")
assert _spec and _spec.loader
_fixtures = importlib.util.module_from_spec(_spec)
_spec.loader.exec_module(_fixtures)
preparation, prepared = _fixtures.preparation, _fixtures.prepared
recovery, recovered = _fixtures.recovery, _fixtures.recovered
recording = _fixtures.recording
