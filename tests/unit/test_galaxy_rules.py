# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules of Galaxy's importer, which itself only runs in ``make release``."""

import json
import os
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def test_no_plugin_has_two_underscores_in_its_name():
    assert [path for path in ROOT.glob("plugins/**/*__*.py") if path.name != "__init__.py"] == []


def test_ansible_doc_lists_exactly_the_filters_with_a_page():
    listed = subprocess.check_output(
        [sys.executable, "-m", "ansible", "doc", "--type=filter", "--list", "--json", "kmsops.fortanix_dsm"],
        stdin=subprocess.DEVNULL,
        env={**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(ROOT / "build/collections")},
    )
    assert set(json.loads(listed)) == {f"kmsops.fortanix_dsm.{page.stem}" for page in ROOT.glob("plugins/filter/*.yml")}
