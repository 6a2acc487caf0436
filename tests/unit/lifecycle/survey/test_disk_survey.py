# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""No file on a host holds up the survey, and no user's file counts as DSM's."""

from __future__ import annotations

import os
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Unreadable
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.filesystem import small_files
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.config.config_file import ConfigFile
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.survey import disk_survey

CONFIG = "backup:\n  scp:\n    server_ip: 192.0.2.50\n    path: /backups\n"


@pytest.fixture
def config(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The path of a ``config.yaml`` that the survey finds, in directories of administrators."""
    monkeypatch.setattr(disk_survey, "CONFIG_ROOTS", (str(tmp_path),))
    monkeypatch.setattr(disk_survey, "LOGIN_SCRIPTS", (str(tmp_path),))
    monkeypatch.setattr(disk_survey, "_list_parent_directories", lambda _path: [str(tmp_path)])
    return tmp_path / "config.yaml"


def huge(path: Path) -> None:
    path.write_text(CONFIG)
    os.truncate(path, small_files.LARGEST + 1)


def link_to_pipe(path: Path) -> None:
    os.mkfifo(path.with_name("pipe"))
    path.symlink_to("pipe")


@pytest.mark.parametrize("make", [os.mkfifo, link_to_pipe, huge, Path.mkdir, lambda path: path.symlink_to(os.devnull)])
def test_only_small_regular_files_are_read(config: Path, make: Callable[[Path], None]) -> None:
    make(config)
    assert disk_survey.find_config_files([])["configs"] == disk_survey.find_config_files([str(config)])["configs"] == []
    assert disk_survey.read_login_variables() == {}
    with pytest.raises(Unreadable):
        ConfigFile(str(config), "").read()


def test_a_file_that_becomes_a_pipe_after_the_check_is_not_read(config: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    config.write_text(CONFIG)
    usual = os.open

    def swapping(*arguments: Any) -> int:
        config.unlink()
        os.mkfifo(config)
        return usual(*arguments)

    with monkeypatch.context() as patch, pytest.raises(OSError, match="not a regular file"):
        patch.setattr(os, "open", swapping)
        small_files.read_file_beginning(str(config))


def test_a_block_that_is_nested_deeply_leaves_the_others_readable(config: Path) -> None:
    config.write_text(CONFIG + "".join(f"{' ' * level}a:\n" for level in range(600)))
    (facts,) = disk_survey.find_config_files([])["configs"]
    assert facts["backups"]["backup"]["scp"]["path"] == "/backups"


def test_values_and_keys_that_may_be_secrets_stay_on_the_host(config: Path) -> None:
    config.write_text(CONFIG.replace("/backups", "/b?sig=canary-7e1") + "users:\n  canary-7e1f0: ada\n")
    assert "canary" not in str(disk_survey.find_config_files([]))


def test_a_file_that_others_can_write_counts_only_if_it_is_named(config: Path) -> None:
    config.write_text(CONFIG)
    config.parent.chmod(0o777)
    assert disk_survey.find_config_files([]) == {"configs": [], "configs_of_users": [str(config)]}
    assert [facts["path"] for facts in disk_survey.find_config_files([str(config)])["configs"]] == [str(config)]


@pytest.mark.parametrize(
    ("user", "owner", "is_trusted"),
    [("administrator", 0, True), ("ada", 0, True), ("eve", 0, False), ("ada", 54321, False)],
)
def test_only_homes_of_administrators_count(
    monkeypatch: pytest.MonkeyPatch, user: str, owner: int, is_trusted: bool
) -> None:
    status = os.stat_result((0o755, 0, 0, 1, owner, 0, 0, 0, 0, 0))
    monkeypatch.setenv("SUDO_USER", "ada")
    with monkeypatch.context() as patch:
        patch.setattr(os, "stat", lambda _path: status)
        patch.setattr(os, "lstat", lambda _path: status)
        found = disk_survey._is_trusted_place(f"/home/{user}/config.yaml")
    assert found is is_trusted
