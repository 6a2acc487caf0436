# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Records the tests of delivering and pulling a restored cluster's backups. No side effects.

``rehearse`` and ``check_setup`` both run these tests. A rehearsal saves the results in its own record. ``check_setup``
has no record of its own, so it adds a result to the record of the last finished rehearsal, but only if that result
differs from the one already recorded.
"""

from __future__ import annotations

import typing as t

from .._base.output.playbook_commands import build_command
from .._base.problems import Way, capitalise, list_ways

Result = t.Mapping[str, t.Any]

DELIVERY, PULL = "delivery", "pull"
#: The results of a test
WORKED, FAILED, UNTRIED = "worked", "failed", "untried"
#: The playbooks that try
REHEARSE, CHECK_SETUP = "rehearse", "check_setup"
#: The doubt that readiness reports as SCP_PROTOCOL. Records contain these words, so they must not change.
SCP_DOUBT = "the account may refuse the nodes' scp"
SCP_SECTION = 'docs/reference/backups.md, "An older scp"'
_CODES = {DELIVERY: "DELIVERY_FAILED", PULL: "SOURCE_UNREADABLE"}
VARIABLES = {DELIVERY: "dsm_recovery_backup", PULL: "dsm_recovery_sources"}
_WAYS = {DELIVERY: "backup delivery from a restored cluster", PULL: "pulling a restored cluster's backups"}


class DeliveryTry(t.NamedTuple):
    """A delivery or pull test (``way``) at a location (``place``) such as ``user@host:directory``."""

    way: str
    place: str
    result: str
    why: str = ""
    remedy: str = ""
    at: str = ""
    by: str = ""
    #: a few words on why the result is untried although the run found nothing wrong. Earlier results no longer count.
    doubt: str = ""

    @property
    def code(self) -> str:
        return _CODES[self.way]

    @property
    def may_refuse_scp(self) -> bool:
        """Whether deliveries would fail, or might, if DSM used the nodes' own ``scp``."""
        return SCP_DOUBT in self.doubt

    @property
    def message(self) -> str:
        """The outcome of the test. The part before the colon can serve as a headline."""
        way = _WAYS[self.way]
        if self.result == WORKED:
            return f"{way} works: {'; '.join(filter(None, (self.place, self.why)))}"
        outcome = "would fail" if self.result == FAILED else "was not tested"
        named = ", ".join(filter(None, (VARIABLES[self.way], self.place)))
        return f"{way} {outcome}: {self.why} ({named})"

    @property
    def sentence(self) -> str:
        return f"{capitalise(self.message)}."

    @property
    def ways(self) -> tuple[Way, ...]:
        """The fix, followed by the command that repeats the test."""
        return list_ways([self.remedy, Way("then repeat the test", build_command(CHECK_SETUP))])


def list_recorded_tries(drills: t.Iterable[Result]) -> list[DeliveryTry]:
    """Return the tests in these records, oldest first. Records from earlier releases have none."""
    entries = (entry for drill in drills for entry in drill.get("tries") or ())
    tries = [DeliveryTry(*(str(entry.get(name) or "") for name in DeliveryTry._fields)) for entry in entries]
    return [one for one in tries if one.way in _WAYS]


def add_tries(drill: Result, tries: t.Iterable[DeliveryTry]) -> dict[str, t.Any]:
    """Return the record with more tests added. The overall result covers only the keys, so it is unchanged."""
    entries = [{**one._asdict(), "message": one.message} for one in tries]
    return {**drill, "tries": [*(drill.get("tries") or ()), *entries]}


def select_changed_tries(tries: t.Iterable[DeliveryTry], earlier: t.Sequence[DeliveryTry]) -> list[DeliveryTry]:
    """Return the tests whose outcome differs from the result currently in effect."""

    def is_news(new: DeliveryTry) -> bool:
        old = find_decisive_try(earlier, new.way, new.place)
        now = find_decisive_try([*earlier, new], new.way, new.place)
        return not old or not now or (old.place, old.result, old.why) != (now.place, now.result, now.why)

    return list(filter(is_news, tries))


def find_decisive_try(tries: t.Sequence[DeliveryTry], way: str, place: str) -> DeliveryTry | None:
    """Return the test whose result is in effect for a location. A skipped test does not override an earlier result.

    A restored cluster has only one destination, so a failure applies until the new destination has been tested.
    """
    of_way = [one for one in tries if one.way == way]
    here = [one for one in of_way if one.place == place]
    last = of_way[-1] if of_way else None
    if way == DELIVERY and last and last.result == FAILED:
        return last
    with_result = [one for one in here if one.result != UNTRIED or one.doubt]
    return next(reversed(with_result or here), None)
