# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures for all tests of shipping."""

from __future__ import annotations

import functools
import syslog
from collections.abc import Iterator
from pathlib import Path
from unittest import mock

import pytest
from delivery_place import Place


@pytest.fixture(scope="session", autouse=True)
def _read_the_s3_api_once() -> Iterator[None]:
    """Each session of botocore would parse megabytes of JSON again."""
    from botocore import session

    with mock.patch.object(session, "create_loader", functools.cache(session.create_loader)):
        yield


@pytest.fixture
def local(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Place:
    """A store whose source is a directory on the same host."""
    monkeypatch.setattr(syslog, "syslog", lambda _level, _line: None)
    return Place(tmp_path, None)
