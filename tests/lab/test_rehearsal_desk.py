# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The person at the customer's controller answers the prompts of Ansible, and the SSH runs are counted."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from labctl import controller
from rehearsal.desk import Desk


@pytest.fixture
def desk(tmp_path: Path) -> Desk:
    (tmp_path / "secrets.yml").write_text(json.dumps({controller.SUDO_PASSWORD: "for-sudo"}))
    (tmp_path / "vault-password").write_text("for-the-vault\n")
    return Desk(tmp_path, tmp_path)


def test_without_a_vault_only_sudo_asks(desk: Desk) -> None:
    assert desk.add_passwords(["play"]) == (["play", "-K"], b"for-sudo\n")


def test_the_passwords_are_typed_in_the_order_of_the_prompts(desk: Desk) -> None:
    desk.inventory.vault_file.parent.mkdir(parents=True)
    desk.inventory.vault_file.touch()
    assert desk.add_passwords(["play"]) == (["play", "-K", "--ask-vault-pass"], b"for-sudo\nfor-the-vault\n")


def test_earlier_and_later_runs_are_not_counted(desk: Desk) -> None:
    (desk.place / "ssh-runs").write_text("9.9 ssh\n10.1 ssh\n15.0 sftp\n20.1 ssh\n")
    assert desk.count_ssh_runs(since=10, until=20) == 2
