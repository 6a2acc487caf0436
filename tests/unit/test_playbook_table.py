# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""tests/support/tables/playbooks.yml describes every playbook, and knows the variables that it and its role read."""

from __future__ import annotations

import re

from playbook_table import HEADING_OF, ROOT, expand_headings, read_table, write_page

TABLE = read_table()
ENTRIES = [entry for section in TABLE["sections"].values() for entry in section.items()]
#: playbook -> its own variables and the common ones
LISTED = {name: expand_headings(entry["variables"] + TABLE["common_variables"]) for name, entry in ENTRIES}


def find_settings(path: str) -> set[str]:
    """Return the documented variables that a file reads with the filter ``_setting``."""
    text = (ROOT / path).read_text("utf-8")
    return set(re.findall(r"'(dsm_\w+)'\s+\| kmsops\.fortanix_dsm\._setting", text)) & set(HEADING_OF)


def test_every_playbook_has_one_entry() -> None:
    assert sorted(name for name, _entry in ENTRIES) == sorted(path.stem for path in ROOT.glob("playbooks/*.yml"))


def test_every_variable_belongs_to_a_playbook_and_no_other_is_listed() -> None:
    assert set().union(*LISTED.values()) == set(HEADING_OF)


def test_an_entry_lists_the_variables_that_its_playbook_reads() -> None:
    read = {(name, variable) for name in LISTED for variable in find_settings(f"playbooks/{name}.yml")}
    assert read
    assert sorted((name, variable) for name, variable in read if variable not in LISTED[name]) == []


def test_an_entry_lists_the_variables_that_are_defaults_of_its_role() -> None:
    """docs/options/own-playbooks.md names the playbooks of each role."""
    page = (ROOT / "docs/options/own-playbooks.md").read_text("utf-8")
    rows = re.findall(r"(?m)^\| \[`(\w+)`\]\(\.\./\.\./roles/.*\| (`.+`) \|$", page)
    assert rows
    for role, playbooks in rows:
        listed = set().union(*(LISTED[name] for name in re.findall(r"\w+", playbooks)))
        assert sorted(find_settings(f"roles/{role}/defaults/main.yml") - listed) == [], playbooks


def test_the_index_omits_the_playbooks_that_operators_do_not_start() -> None:
    indexed = set(re.findall(r"\(#(\w+)\)", write_page().partition("\n## ")[0]))
    omitted = {"check_inventory", "check_templates", "follow_store", "observe", "pull_backups", "report_failover"}
    assert set(LISTED) - indexed == omitted
