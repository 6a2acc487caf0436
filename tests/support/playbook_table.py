# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the table of playbooks, and generates docs/reference/playbooks.md."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import yaml

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings.variables import SUBJECTS

ROOT = Path(__file__).resolve().parents[2]
TABLE = ROOT / "tests/support/tables/playbooks.yml"
PAGE = ROOT / "docs/reference/playbooks.md"

#: The heading of docs/reference/variables.md under which each variable stands
HEADING_OF = {variable.name: heading for heading, rows in SUBJECTS.items() for variable in rows}

_HEAD = """\
<!--
SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
{licence}: GPL-3.0-or-later
Written by `make pages` from tests/support/tables/playbooks.yml.
-->
# Playbooks

Run a playbook by its full name. Add `--check --diff` to preview its changes.
Check mode may update the canary, a test value in DSM, but does not change anything else.

```console
ansible-playbook -i inventory kmsops.fortanix_dsm.prepare_dr_node -e dsm_confirm=oor-dsm1 --check --diff
```
"""
_COMMON = """
## What playbooks have in common

In addition to the changes listed below, any playbook that makes changes may append to the backup store's event log,
keep records in `/var/lib/kmsops` on the nodes, and update the canary.
Playbooks that change production's membership also update the quorum watcher.
A node is wiped only if [the safety rules](safety.md) allow it.
The *control host* is `dsm_control_host`, which defaults to the controller.

The following variables describe the site, and are not repeated for each playbook: {variables}.
"""


def read_table() -> dict[str, Any]:
    """Return the contents of tests/support/tables/playbooks.yml."""
    return dict(yaml.safe_load(TABLE.read_text("utf-8")))


def expand_headings(names: list[str]) -> set[str]:
    """Return the listed variables, replacing each heading from variables.md with the variables under it."""
    under_headings = {variable.name for name in names for variable in SUBJECTS.get(name, ())}
    return under_headings | set(names) - set(SUBJECTS)


def write_page() -> str:
    """Return the text of docs/reference/playbooks.md."""
    table = read_table()
    lines = [_HEAD.format(licence="SPDX-License-Identifier"), "| Subject | Playbooks |", "|---|---|"]
    for heading, entries in table["sections"].items():
        if heading not in table["not_in_index"]:
            links = ", ".join(f"[`{name}`](#{name})" for name in entries)
            lines.append(f"| {heading} | {links} |")
    lines.append(_COMMON.format(variables=_link_variables(table["common_variables"])).rstrip())
    for heading, entries in table["sections"].items():
        lines += ["", f"## {heading}"]
        for name, entry in entries.items():
            lines += ["", f"### `{name}`", "", *_describe_playbook(entry)]
    return "\n".join(lines) + "\n"


def _describe_playbook(entry: dict[str, Any]) -> list[str]:
    lines = [entry["does"], ""]
    if entry["changes"]:
        lines += ["| Where | Changes |", "|---|---|"]
        lines += [f"| {hosts} | {change} |" for hosts, change in entry["changes"].items()]
    else:
        lines.append("It does not make any changes.")
    if entry["variables"]:
        lines += ["", f"Variables: {_link_variables(entry['variables'])}."]
    return lines


def _link_variables(names: list[str]) -> str:
    links = []
    for name in names:
        anchor = re.sub(r"[^\w -]", "", HEADING_OF.get(name, name).lower()).replace(" ", "-")
        link = f"(variables.md#{anchor})"
        links.append(f"all under [{name}]{link}" if name in SUBJECTS else f"[`{name}`]{link}")
    return ", ".join(links)
