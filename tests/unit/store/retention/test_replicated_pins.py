# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pin of a last backup follows it into the other store."""

from __future__ import annotations

import shutil

import pytest
from many_backups import Filler, fill
from module_run import run

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.pins import LAST_BACKUP


class Store:
    def __init__(self, path, oldest):
        self.path, self.oldest = path, oldest
        path.mkdir(exist_ok=True)

    def call(self, module, check=False, **options):
        answer = run(module, {"store": str(self.path), **options}, check=check)
        assert not answer.failed, answer.text
        return answer.result

    def pin(self, state="pinned", why=LAST_BACKUP, who="Ada"):
        self.call("backup_pin", id=self.oldest, state=state, who=who, why=why)

    def pull(self, other, **options):
        return self.call("backup_replicate", other={"path": str(other.path)}, **options)["changed"]

    def keeps_it(self):
        self.call("backup_prune", keep=1, max_copies=1)
        return bool(list(self.path.glob(f"*/backups/{self.oldest}/data/*")))


@pytest.fixture
def first(tmp_path):
    return Store(tmp_path / "first", fill(Filler(tmp_path / "first", 2), "ok", "ok")[0])


@pytest.fixture
def second(tmp_path, first):
    return Store(tmp_path / "second", first.oldest)


@pytest.mark.parametrize("before", ["nothing", "replicated", "pruned", "pinned by another"])
def test_the_second_store_keeps_a_last_backup(first, second, before):
    if before != "nothing":
        second.pull(first)
    if before == "pruned":
        assert not second.keeps_it()
    if before == "pinned by another":
        first.pin(why="audit", who="Bob")
    first.pin()
    assert [second.pull(first, check=check) for check in (True, False, False)] == [True, True, False]
    assert second.keeps_it()


@pytest.mark.parametrize(("lost", "state"), [("*", "replicated"), ("*/backups/00000001-*", "repaired")])
def test_a_store_gets_it_back_with_its_pin(first, second, lost, state):
    first.pin()
    second.pull(first)
    shutil.rmtree(next(first.path.glob(lost)))
    first.pull(second, state=state)
    assert first.keeps_it()


@pytest.mark.parametrize("state", ["unpinned", "released"])
def test_a_person_ends_the_pin_in_one_store_for_good(first, second, state):
    first.pin()
    second.pull(first)
    first.pin(state, why="its keys were fetched")
    for _round in range(2):
        first.pull(second)
        assert not first.keeps_it()
    second.pull(first)
    assert second.keeps_it()


def test_other_pins_stay_in_their_store(first, second):
    first.pin(why="audit")
    second.pull(first)
    assert not second.keeps_it()


def test_a_pin_that_cannot_be_read_is_a_warning(first, second):
    first.pin()
    next(first.path.glob("*/backups/*/notes.json")).write_text("{")
    (note,) = second.call("backup_replicate", other={"path": str(first.path)})["notes"]
    assert first.oldest in note
