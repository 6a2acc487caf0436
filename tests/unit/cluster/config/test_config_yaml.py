# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Edits of the backup blocks in ``config.yaml`` keep every other byte, and ambiguous text is refused."""

from __future__ import annotations

from typing import Any

import pytest
import yaml
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.config.config_yaml import (
    ConfigTextError,
    parse_top_level_blocks,
    read_block,
    write_block,
)

FILE = """\
# deployment of ACME
cluster:
  name: acme   # do not touch
  list:
  - one
  - two
script: |
  #!/bin/sh
  backup:
  \tno: yaml here
backup:                       # hourly
  cron_schedule: "10 * * * *" # UTC
  backup_mode: snapshot
  # where to
  scp:
    server_ip: 192.0.2.50
    authmode: password
    username: 'admin''s'
    password: "pa\\"ss # word"
    path: /home/dsmbackup/backup

# the rest
sgx: {attestation: onlineWithTrustedNodeIdentity}
tail:
- a
"""
BACKUP = {
    "cron_schedule": "10 * * * *",
    "backup_mode": "snapshot",
    "scp": {
        "server_ip": "192.0.2.50",
        "authmode": "password",
        "username": "admin's",
        "password": 'pa"ss # word',
        "path": "/home/dsmbackup/backup",
    },
}


def test_reads_what_a_yaml_library_reads() -> None:
    assert read_block(FILE, "backup") == BACKUP
    assert read_block(FILE, "auditBackup") is None
    assert [block.key for block in parse_top_level_blocks(FILE)] == ["cluster", "script", "backup", "sgx", "tail"]


def test_the_same_content_is_the_same_bytes() -> None:
    assert write_block(FILE, "backup", read_block(FILE, "backup")) is FILE
    assert write_block(FILE, "auditBackup", None) is FILE


def test_a_change_touches_its_line_only() -> None:
    wanted = {**BACKUP, "cron_schedule": "0 3 * * *", "scp": {**BACKUP["scp"], "password": "new: one"}}
    changed = write_block(FILE, "backup", wanted)
    different = [(old, new) for old, new in zip(FILE.splitlines(), changed.splitlines(), strict=True) if old != new]
    assert different == [
        ('  cron_schedule: "10 * * * *" # UTC', '  cron_schedule: "0 3 * * *"  # UTC'),
        ('    password: "pa\\"ss # word"', '    password: "new: one"'),
    ]
    assert read_block(changed, "backup") == wanted


def test_new_blocks_go_to_the_end_and_old_ones_can_go() -> None:
    added = write_block(FILE, "auditBackup", {"cron_schedule": "0 * * * *", "scp": {"port": 22, "on": True}})
    assert added.startswith(FILE)
    assert yaml.safe_load(added)["auditBackup"] == {"cron_schedule": "0 * * * *", "scp": {"port": 22, "on": True}}
    assert write_block(added, "auditBackup", None) == FILE
    without = write_block(FILE, "backup", None)
    assert read_block(without, "backup") is None
    assert "\n# the rest\nsgx:" in without


def test_a_file_without_newline_at_its_end_and_one_of_windows() -> None:
    assert write_block("a: 1", "backup", {"x": 1}) == "a: 1\nbackup:\n  x: 1\n"
    windows = FILE.replace("\n", "\r\n")
    assert read_block(windows, "backup") == BACKUP
    changed = write_block(windows, "backup", {**BACKUP, "new": [1, "two"]})
    assert changed.count("\n") == changed.count("\r\n")
    assert read_block(changed, "backup") == {**BACKUP, "new": [1, "two"]}


def test_what_nobody_sees_may_stand_where_it_does_not_count() -> None:
    text = "# a\u00a0b\nname: Soci\u00e9t\u00e9\u00a0X\nbackup:  # c\u200bd\n  password: 'e\u00a0f'\n"
    assert read_block(text, "backup") == {"password": "e\u00a0f"}


@pytest.mark.parametrize("nothing", ["", " {}", " { }", " null", " ~"])
@pytest.mark.parametrize("comment", ["", "  # none yet"])
def test_an_empty_block_can_be_filled(nothing: str, comment: str) -> None:
    text = f"backup:{nothing}{comment}\nother: 1\n"
    assert read_block(text, "backup") == {}
    assert write_block(text, "backup", {"x": "new"}) == f"backup:{comment}\n  x: new\nother: 1\n"


@pytest.mark.parametrize(
    "first",
    [
        "---",
        "---  ",
        "--- # DSM cluster, site Paris",
        "---\t# x",
        "\ufeff--- # x",
        "# x\n\n---\n# y",
        "%YAML 1.1\n--- # x",
    ],
)
@pytest.mark.parametrize("ending", ["\n", "\r\n"])
def test_the_first_line_may_begin_the_document(first: str, ending: str) -> None:
    text = f"{first}\ncluster name: paris\nbackup:\n  x: old\n".replace("\n", ending)
    assert read_block(text, "backup") == {"x": "old"}
    assert write_block(text, "backup", {"x": "new"}) == text.replace("x: old", "x: new")


@pytest.mark.parametrize(
    ("text", "line", "word"),
    [
        ("backup:\n\tcron_schedule: x\n", 2, "tab"),
        ("backup:\n  a: 1\t2\n", 2, "tab"),
        ("other:\n\t- x\nbackup:\n  a: 1\n", 2, "tab"),
        ("backup:\n\u00a0\u00a0a: 1\n", 2, "no-break space"),
        ("backup:\n  a: 1\n \u00a0b: 1\n", 3, "no-break space"),
        ("backup:\n  a:\u00a01\n", 2, "no-break space"),
        ("backup:\n  a: 1\u00a0\n", 2, "no-break space"),
        ("backup:\n  a:\n  -\u00a01\n", 3, "no-break space"),
        ("a: 1\nbackup:\u00a0\n  a: 1\n", 2, "no-break space"),
        ("a: 1\nbackup\u200b:\n  a: 1\n", 2, "zero width space"),
        ("a: 1\n\ufeffbackup:\n  a: 1\n", 2, "zero width no-break space"),
        ("other:\n\u3000a: 1\nbackup:\n  a: 1\n", 2, "ideographic space"),
        ("a: 1\rbackup:\n  a: 1\n", 1, "(CR)"),
        ("# x\rbackup:\n  a: 1\n", 1, "(CR)"),
        ("backup:\n  a: 1\r  b: 1\n", 2, "(CR)"),
        ("backup:\n  a: 1\n  a: 2\n", 3, "twice"),
        ("backup:\n  a: 1\nother: 1\nbackup:\n  a: 2\n", 4, "twice"),
        ("other: 1\nother: 2\nbackup:\n  a: 1\n", 2, "twice"),
        ("backup: {a: 1}\n", 1, "indented block"),
        ("backup: &anchor\n  a: 1\n", 1, "indented block"),
        ("backup:\n  a: *other\n", 2, "anchors"),
        ("backup:\n  a: !!str 1\n", 2, "anchors"),
        ("backup:\n  a: [1, 2]\n", 2, "flow"),
        ("backup:\n  a: |\n    text\n", 3, "several lines"),
        ("backup:\n  a: text\n    goes on\n", 3, "several lines"),
        ("backup:\n  a: 'open\n", 2, "not closed"),
        ('backup:\n  a: "x" y\n', 2, "after the quoted value"),
        ("backup:\n  a: b: c\n", 2, "quoted"),
        ("backup:\n    a: 1\n  b: 2\n", 3, "less"),
        ("backup:\n  a: 1\n    b: 2\n", 3, "lines"),
        ("backup:\n  - a\n", 2, "key: value"),
        ("backup:\n- a\n", 2, "only indented keys"),
        ("backup:\n  a:\n    - b: 1\n", 3, "plain values"),
        ("a: 1\n---\nbackup:\n  a: 1\n", 2, "document"),
        ("---\n--- # x\nbackup:\n  a: 1\n", 2, "document"),
        ("backup:\n  a: 1\n... # end\n", 3, "document"),
        ("--- !!map\nbackup:\n  a: 1\n", 1, "after ---"),
        ("  a: 1\nbackup:\n  a: 1\n", 1, "key"),
        ("<<: x\n", 1, "key"),
    ],
)
def test_what_cannot_be_edited_without_guessing_is_refused_with_its_line(text: str, line: int, word: str) -> None:
    with pytest.raises(ConfigTextError) as caught:
        write_block(text, "backup", {"a": 2})
    assert caught.value.line == line
    assert word in str(caught.value)


KEYS = st.one_of(st.from_regex(r"[a-z_]{1,8}", fullmatch=True), st.sampled_from(["on", "no", "null", "12"]))
SCALARS = st.one_of(
    st.booleans(),
    st.integers(-(10**9), 10**9),
    st.text(st.characters(blacklist_categories=("Cs", "Cc"), blacklist_characters="\u2028\u2029\x85\ufeff")),
    st.sampled_from(["yes", "null", "~", "1.5", "0x10", "012", "- a", "a: b", "#", "a #b", " x", "x ", "'", '"', ""]),
    st.sampled_from([".0", ".5", ".inf", "y", "2026-01-01", "22:30", "1_000", "...", "---"]),
)
MAPPINGS = st.recursive(
    st.dictionaries(KEYS, st.one_of(SCALARS, st.lists(SCALARS, min_size=1, max_size=3)), min_size=1, max_size=4),
    lambda inner: st.dictionaries(KEYS, st.one_of(SCALARS, inner), min_size=1, max_size=3),
    max_leaves=6,
)


@given(MAPPINGS, MAPPINGS)
def test_whatever_is_written_is_read_back_here_and_by_a_library(one: dict[str, Any], other: dict[str, Any]) -> None:
    rest = "cluster:\n  a: 1\n"
    text = write_block(rest, "backup", one)
    assert read_block(text, "backup") == one
    assert yaml.safe_load(text)["backup"] == one
    again = write_block(text + "\n# tail\nz: 1\n", "backup", other)
    assert read_block(again, "backup") == other
    assert yaml.safe_load(again) == {"cluster": {"a": 1}, "backup": other, "z": 1}
    assert again.startswith(rest) and again.endswith("\n# tail\nz: 1\n")


@pytest.mark.parametrize("line", ["name:\u00a0acme", "name:\u00a0", "-\u2003acme", '- "name":\u200b acme'])
def test_an_invisible_character_that_breaks_another_block_is_named(line: str) -> None:
    with pytest.raises(ConfigTextError, match="line 2: found an invisible character"):
        read_block(f"cluster:\n  {line}\nbackup:\n  a: 1\n", "backup")


@pytest.mark.parametrize("line", ["name: Site\u00a0:\u00a0Paris", "note: |\n    name:\u00a0acme", "# name:\u00a0acme"])
def test_the_text_of_another_block_may_have_invisible_characters(line: str) -> None:
    assert read_block(f"cluster:\n  {line}\nbackup:\n  a: 1\n", "backup") == {"a": 1}
