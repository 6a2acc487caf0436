# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses a small event log at once, without a file, a summary or a checkpoint."""

from __future__ import annotations

from io import BytesIO
from typing import NamedTuple

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import (
    InvalidDocumentError,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.events import Event, parse_event_lines


class EventChain(NamedTuple):
    """The events up to the first damaged line, and the bytes of an unfinished last line."""

    events: tuple[Event, ...]
    problems: tuple[Problem, ...]
    torn: int

    @property
    def head(self) -> Event | None:
        return self.events[-1] if self.events else None


def parse_event_log(data: bytes) -> EventChain:
    events = []
    torn = len(data) - data.rfind(b"\n") - 1
    try:
        for event in parse_event_lines(BytesIO(data)):
            events.append(event)
    except InvalidDocumentError as error:
        return EventChain(tuple(events), tuple(error.problems), torn)
    return EventChain(tuple(events), (), torn)
