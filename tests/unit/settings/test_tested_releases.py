# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The releases that messages call tested are those that the tests use."""

from __future__ import annotations

import re
from pathlib import Path

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import tested_releases

ROOT = Path(__file__).resolve().parents[3]


def test_only_a_release_newer_than_the_tested_ones_gets_a_warning():
    locked = re.search(r"(?m)^ansible-core==(\S+)", (ROOT / "requirements/dev.txt").read_text("utf-8"))[1]
    oldest = re.search(r"(?m)^[\d.]+", (ROOT / "tests/compat/releases").read_text("utf-8"))[0]
    assert tuple(map(tested_releases.read_series, (oldest, locked))) == (tested_releases.OLDEST, tested_releases.NEWEST)
    assert tested_releases.list_untested_ansible_notes(locked) == []
    (note,) = tested_releases.list_untested_ansible_notes("3.0.0b1")
    assert "3.0.0b1" in note
