# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The event log of a store in the model. Its events are made, checked and folded by the code of the real store."""

from __future__ import annotations

import pickle
from collections.abc import Mapping
from functools import cached_property
from typing import Any

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger import events, ledger_state


class Log:
    """Events that never change. Two logs are equal if the hashes of their last events are."""

    def __init__(self, chain: tuple[events.Event, ...] = (), before: Log | None = None) -> None:
        self.chain, self._before = chain, before
        self.head = chain[-1] if chain else None
        self._digest = self.head.hash if self.head else ""

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Log) and self._digest == other._digest

    def __hash__(self) -> int:
        return hash(self._digest)

    def appended(self, time: str, kind: str, subject: str, data: Mapping[str, Any]) -> Log:
        """Return the log with one more event, unless that only repeats what it has."""
        if events.find_repeated_event(self.chain, "", kind, subject, data):
            return self
        event = events.build_event(self.head, time=time, run_id="", kind=kind, subject=subject, data=data)
        return Log((*self.chain, event), self)

    @cached_property
    def state(self) -> ledger_state.EventLogState:
        """The state after all events. To go on from a copy of the state before is faster than to begin again."""
        if self._before is None:
            return ledger_state.replay_events(self.chain)
        before: ledger_state.EventLogState = pickle.loads(pickle.dumps(self._before.state))
        return before.apply(self.chain[-1:])

    @cached_property
    def folded(self) -> dict[str, Any]:
        """The state as module ``ledger`` returns it."""
        return self.state.as_dict()
