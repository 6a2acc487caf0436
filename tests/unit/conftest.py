# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the helpers beside the unit tests importable, whatever directory pytest was started in."""

from __future__ import annotations

import gc
import os
import sys
from pathlib import Path

from hypothesis import settings

sys.path.insert(0, str(Path(__file__).resolve().parent))

# There is no deadline, because the machine may be busy. Only `make nightly` looks for new examples, so that the other
# runs give the same result for the same commit.
settings.register_profile("collection", deadline=None, database=None, derandomize="NEW_EXAMPLES" not in os.environ)
settings.load_profile("collection")


def pytest_collection_finish() -> None:
    """Keep the garbage collector from searching thousands of tests again and again."""
    gc.freeze()
