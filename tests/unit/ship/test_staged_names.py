# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""No name of a staged file can be code, and ordinary names stay."""

import subprocess
from types import SimpleNamespace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship import staged_names


def of_archive(name):
    return staged_names.build_safe_file_names(SimpleNamespace(archive=SimpleNamespace(path=name)))[name]


@pytest.mark.parametrize(
    "name",
    ["backup_2026-12-29T10:00:00+01:00.tar.gz", "Sicherung-März.tgz", "Ma\u0308rz", "バックアップ.tar", "a@b,c=d%20e"],
)
def test_an_ordinary_name_stays(name):
    assert of_archive(name) == name


@pytest.mark.parametrize(
    "script", ["printf %s {}", 'printf %s "{}"', "printf %s '{}'", "X={} sh -c 'printf %s \"$X\"'"]
)
@pytest.mark.parametrize(
    "name", ["$(id)", "`id`", "a;id", "a' id '", 'a" id "', "a id", "a|id", "a>b", "*", "~", "a\\"]
)
def test_a_shell_takes_the_name_of_an_archive_as_it_is(name, script, tmp_path):
    staged = of_archive(name)
    done = subprocess.run(["sh", "-c", script.format(staged)], cwd=tmp_path, capture_output=True, text=True, check=True)
    assert done.stdout == staged


def test_files_of_a_directory_keep_their_blanks_but_cannot_be_options():
    assert staged_names.build_safe_tree_names(["node 1/a b.db", "--exec=x", "a --exec=x", "$(x)/y"]) == {
        "node 1/a b.db": "node 1/a b.db",
        "--exec=x": "_-exec=x",
        "a --exec=x": "a _-exec=x",
        "$(x)/y": "__x_/y",
    }


def test_a_changed_name_does_not_take_the_place_of_an_ordinary_one():
    assert staged_names.build_safe_tree_names(["a$", "a_/b", "a;/b"]) == {"a$": "a__", "a_/b": "a_/b", "a;/b": "a___/b"}


@given(st.sets(st.lists(st.text("a_$; -", min_size=1, max_size=2), min_size=2, max_size=2).map("/".join)))
def test_no_two_files_get_the_same_name(paths):
    assert len(set(staged_names.build_safe_tree_names(paths).values())) == len(paths)
