# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The search reports an exception together with the story that caused it."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import count
from unittest import mock

import pytest
from model import search
from model.search import CRASH, Search
from model.steps import Tasks
from model.story import forget, tell
from model.world import beginning


@pytest.fixture
def broken_join() -> Iterator[None]:
    """Make every join raise an exception, and let the search's clock advance by one second per reading."""
    clock = mock.Mock(monotonic=count().__next__)
    with mock.patch.object(Tasks, "_do_join", side_effect=KeyError("d1")), mock.patch.object(search, "time", clock):
        forget()
        yield
    search._forget()


@pytest.mark.usefixtures("broken_join")
@pytest.mark.parametrize(
    "part", ["long_stories", "near_stories", "without_each_rule", "with_random_choice", "with_hidden_records"]
)
def test_a_crash_is_reported_with_a_story_that_reproduces_it(part: str) -> None:
    searching = Search(seed=1)
    getattr(searching, part)(40)
    (report,) = (text for text in searching.report(100) if text.startswith(CRASH))
    assert "KeyError: 'd1'" in report

    world = beginning()
    with pytest.raises(KeyError, match="d1"):
        for text in report.split('--replay "')[1].rstrip('"').split("; "):
            world = tell(world, text).world
        list(search.go_on(world))
