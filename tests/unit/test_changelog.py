# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""CHANGELOG.md converts to the format of antsibull-changelog."""

from __future__ import annotations

import changelog
import yaml

RELEASE = """\
## 1.1.0 (2027-01-01)

Safer defaults.

### Before you upgrade

1. Install the release.

#### Scripts

- Pass `dsm_disaster_at`.
  The run stops otherwise.

#### AWX

This applies only to AWX.

- Rerun [the setup](docs/options/awx.md).

### Removed names

| Role option | Variable |
|---|---|
| `backup_store_path` | `dsm_store_path` |
"""


def test_bullets_under_subheadings_and_table_rows_become_entries() -> None:
    assert yaml.safe_load(changelog.as_yaml(RELEASE))["releases"]["1.1.0"]["changes"] == {
        "release_summary": "Safer defaults.",
        "breaking_changes": ["Pass ``dsm_disaster_at``. The run stops otherwise.", "Rerun the setup."],
        "removed_features": ["``backup_store_path`` - ``dsm_store_path``"],
    }
