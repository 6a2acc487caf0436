# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Decides which backups have expired and why (safety rule "keep the last good copy"). No side effects.

Only verified copies count. Ages are measured relative to the newest verified backup, so backups do not age during an
outage. If the store and source clocks differ, the lowest possible age is used. The planner decides which backups a
recovery needs, and passes them in as :attr:`RetentionItem.needed`.

The daily, weekly and monthly history is applied last, and can only remove backups from the deletion list.
"""

from __future__ import annotations

import math
from typing import Collection, Container, Iterable, Iterator, Mapping, NamedTuple, Sequence

from ..._base.parsers.json_documents import format_utc_time
from ..._base.problems import Problem
from . import retention_history
from .free_space import DiskSpace, sum_disk_space


class RetentionItem(NamedTuple):
    """The properties of one backup that matter for retention."""

    id: str
    verdict: str  # of its data
    size: DiskSpace
    times: tuple[float, float]  # the latest time it could have been taken (s), by the store and source clocks
    holds: Sequence[Problem] = ()  # why it does not expire, such as a pin
    content: str = ""  # equal for identical backups that have not failed
    copy_of: str = ""  # the identical backup that counts instead
    complete: bool = True  # it has all required parts
    needed: Sequence[Problem] = ()  # why it is kept although it has expired
    suspect: bool = False
    part_of: str = ""  # a backup that has all its files, and more
    cluster: str = ""  # the cluster that made it
    not_checked: bool = False  # its format does not allow a completeness check. It still counts.

    @property
    def is_sound(self) -> bool:
        """Whether this is a distinct, whole backup that has not failed and is not suspect."""
        return self.verdict != "failed" and not (self.copy_of or self.part_of or self.suspect)

    @property
    def is_dispensable(self) -> bool:
        """Whether it may be deleted to make room without an operator's consent."""
        return self.verdict == "failed" or self.suspect or bool(self.copy_of)

    @property
    def counts(self) -> bool:
        return self.verdict == "ok" and self.complete and self.is_sound


class RetentionPolicy(NamedTuple):
    """The ``backup_prune`` module's options. ``need_files`` is the number of inodes needed for the next backup."""

    keep: int
    max_copies: int | None = None
    max_age: float | None = None
    keep_within: float = 0.0
    failed_grace: float = 604800.0
    fresh_within: float = 259200.0
    need: int | None = 0
    need_files: int = 0
    headroom: float = 0.1
    incoming_grace: float = 604800.0
    require: Sequence[str] = ()
    rotated_at: str = ""
    keep_history: retention_history.Counts = {}

    def problems(self) -> Iterator[Problem]:
        """Yield every reason why the policy is dangerous or contradictory."""
        if self.keep < 1:
            yield Problem("KEEP_NOTHING", f"keep is {self.keep}: at least 1 verified copy must be kept")
        if self.max_copies is not None and self.max_copies < self.keep:
            yield Problem("BAD_POLICY", f"max_copies ({self.max_copies}) is less than keep ({self.keep})")
        if self.max_age is not None and not 0 < self.max_age < math.inf:
            yield Problem("BAD_POLICY", f"max_age is {self.max_age:g} s: specify a positive duration or omit it")
        for name in ("keep_within", "failed_grace", "fresh_within", "need", "need_files", "headroom", "incoming_grace"):
            if not 0 <= (getattr(self, name) or 0) < math.inf:
                yield Problem("BAD_POLICY", f"{name} is {getattr(self, name):g}: it cannot be negative")
        for problem in retention_history.check_history_counts("keep_history", self.keep_history):
            yield Problem("BAD_POLICY", problem)


class RetentionPlan(NamedTuple):
    """Which of a store's backups will be deleted or kept, and why."""

    items: Sequence[RetentionItem]  # oldest first
    going: dict[str, RetentionItem]  # items to delete, in order: failed items first, then oldest first
    reasons: dict[str, list[Problem]]  # why each item is deleted or kept
    ages: dict[str, float]  # empty if nothing is verified
    frozen: str  # why deletion by age is suspended, "" if it is not
    missing: DiskSpace  # space that the next backup will still lack after pruning
    next_expiry: float | None  # when the next backup expires by age if new ones keep arriving
    standing_in: Collection[str] = ()  # items that represent a period in place of a deleted backup
    in_the_way: Sequence[RetentionItem] = ()  # good, unexpired items whose space the next backup needs
    always_kept: Collection[str] = ()  # items that are kept regardless of age


def plan_retention(
    items: Sequence[RetentionItem], policy: RetentionPolicy, now: float, free: DiskSpace, may_make_room: bool = False
) -> RetentionPlan:
    """Return which items to delete and which to keep, with the reasons.

    Expired items are deleted. If the next backup still would not fit, so are spare items, which have not expired but
    are not protected. Nothing is deleted for space unless that frees enough.

    :param may_make_room: an operator allows the deletion of good spare items. Otherwise, only failed, suspect and
        duplicate items are deleted for space.
    :param items: oldest first; among identical backups, the copy that counts comes last
    """
    newest_first = items[::-1]
    floor = _select_minimum_to_keep(newest_first, policy.keep)
    ages, frozen = _compute_ages(newest_first, policy, now)

    reasons: dict[str, list[Problem]] = {}
    going: dict[str, RetentionItem] = {}
    spare: list[RetentionItem] = []
    newer_verified = 0
    for item in newest_first:
        age = ages.get(item.id, -math.inf)
        if protections := _list_protections(item, floor.get(item.id, ())):
            reasons[item.id] = protections
        elif expired := list(_list_expiry_reasons(item, policy, newer_verified, age, frozen)):
            reasons[item.id] = expired
            going[item.id] = item
        else:
            reasons[item.id] = _list_reasons_to_stay(item, policy, newer_verified, frozen)
            spare.append(item)
        if item.counts:
            newer_verified += 1

    periods = retention_history.choose_history_backups(_list_history_candidates(items), policy.keep_history, now)
    history = _build_history_reasons(periods)
    rescued = [going.pop(name) for name in history if name in going]
    reasons.update({item.id: history[item.id] for item in rescued})

    lacking_now = DiskSpace((policy.need or 0) - free.bytes, policy.need_files - free.files)
    missing = compute_missing_space(lacking_now, going.values())
    for_space = _choose_to_free_space(_sort_least_valuable_first([*spare[::-1], *rescued], history), missing)
    in_the_way = [item for item in for_space if not item.is_dispensable]
    if for_space and (may_make_room or not in_the_way):
        reason = Problem("SPACE", f"the next backup needs {missing} more than expiry would free")
        going.update({item.id: item for item in for_space})
        reasons.update({item.id: [reason] for item in for_space})
        missing = DiskSpace()

    # Newer backups will push these out of the protected minimum, so they can expire later, like spare backups.
    in_floor_for_now = [item for item in items if item.id in floor and not item.holds]
    will_expire = [item for item in (*spare, *in_floor_for_now) if item.id not in going and item.id not in history]
    next_expiry = None if frozen else _find_next_expiry(will_expire, ages, policy, now)
    standing_in = {first for first, *others in periods.values() if not going.keys().isdisjoint(others)} - going.keys()
    in_order = _sort_for_deletion(items, going)
    return RetentionPlan(
        items=items,
        going=in_order,
        reasons=reasons,
        ages=ages,
        frozen=frozen,
        missing=missing,
        next_expiry=next_expiry,
        standing_in=standing_in,
        in_the_way=in_the_way,
        always_kept={item.id for item in items if item.holds or item.needed or item.id in floor},
    )


def _list_history_candidates(items: Iterable[RetentionItem]) -> Iterator[retention_history.HistoryCandidate]:
    """Yield the items that may represent a period, starting with those that count, in order of arrival.

    An incomplete or unverified backup is used if the period has nothing better.
    """
    sound = [item for item in items if item.is_sound]
    for item in sorted(sound, key=lambda item: (not item.counts, item.verdict != "ok", item.id)):
        yield retention_history.HistoryCandidate(item.id, item.times[0], item.cluster)


def _build_history_reasons(
    periods: Mapping[retention_history.Period, Sequence[str]],
) -> dict[str, list[Problem]]:
    """Return the reasons for keeping each backup that represents a period, keyed by backup ID.

    The least valuable backups come first: daily, then weekly, then monthly, each oldest first.
    """
    found: dict[str, list[Problem]] = {}
    for period, (first, *_others) in periods.items():
        found[first] = [*found.pop(first, ()), Problem("HISTORY", f"{period.kind} history")]
    return found


def _list_protections(item: RetentionItem, floor_reasons: Sequence[Problem]) -> list[Problem]:
    """Return the reasons to keep an item regardless of age. The planner's NEWEST is omitted if redundant."""
    own_reasons = [*item.holds, *floor_reasons]
    if not own_reasons:
        return list(item.needed)
    return own_reasons + [reason for reason in item.needed if reason.code != "NEWEST"]


def _find_next_expiry(
    items: Sequence[RetentionItem], ages: Mapping[str, float], policy: RetentionPolicy, now: float
) -> float | None:
    """Return when the oldest item will reach ``max_age``, or None if there is no limit or there are no items."""
    if not policy.max_age or not items:
        return None
    highest_age = max(ages[item.id] for item in items)
    return now + max(0.0, policy.max_age - highest_age)


def _sort_for_deletion(oldest_first: Sequence[RetentionItem], going: Container[str]) -> dict[str, RetentionItem]:
    """Return the items to delete, keyed by ID. Failed items come first, and each group is sorted oldest first."""
    deleted = [item for item in oldest_first if item.id in going]
    deleted.sort(key=lambda item: item.verdict != "failed")
    return {item.id: item for item in deleted}


def _select_minimum_to_keep(newest_first: Sequence[RetentionItem], keep: int) -> dict[str, list[Problem]]:
    """Return the items that never expire, with the reason: the ``keep`` newest in each of five classes.

    The classes are verified copies, incomplete copies (a missing part can be recreated), unverified copies (they may be
    the best available), failed copies (a faulty verification must not empty the store) and fragments. Fragments count
    only in the last class, so that a delivery cannot displace a good backup by containing it.
    """
    distinct = [item for item in newest_first if not item.copy_of and not item.suspect]
    own = [item for item in distinct if not item.part_of]
    found: dict[str, list[Problem]] = {}
    if newest_first and newest_first[0].suspect:
        found[newest_first[0].id] = [Problem("SUSPECT", "the newest backup, although it is suspect")]
    for code, words, members in (
        ("FLOOR", "verified copies", [item for item in own if item.counts]),
        ("FLOOR", "with verified data, although a part is missing", [item for item in own if item.verdict == "ok"]),
        ("UNVERIFIED", "copies, not yet verified", [item for item in own if item.verdict != "failed"]),
        ("NEWEST", "copies, although it failed verification", own),
        ("NEWEST", "with verified data, although it is a fragment", [one for one in distinct if one.verdict == "ok"]),
    ):
        contents = set()
        for item in members:
            contents.add(item.content or item.id)
            if len(contents) > keep:
                break
            found.setdefault(item.id, [Problem(code, f"one of the {keep} newest {words}")])
    return found


def _compute_ages(
    newest_first: Sequence[RetentionItem], policy: RetentionPolicy, now: float
) -> tuple[dict[str, float], str]:
    """Return each item's age relative to the newest verified item, and any reason to suspend deletion by age.

    An item starts to age when a newer backup supersedes it. That time is the second earliest among the item and all
    newer items, so a single backup with a slow clock has no effect. The item's own time is used if it is later.
    """
    reference = next((min(now, *item.times) for item in newest_first if item.counts), None)
    if reference is None:
        return {}, "the store has no verified backups"
    ages = {}
    before = ""
    smallest: list[float] = []
    for item in newest_first:
        if item.suspect:
            # This item has not superseded any backup, so it does not affect the other ages.
            ages[item.id] = reference - max(item.times)
            continue
        if not item.content or item.content != before:
            smallest = sorted([*smallest, max(item.times)])[:2]
        ages[item.id] = reference - max(smallest[-1], *item.times)
        before = item.content
    stale = (
        f"no new backup has been verified since {format_utc_time(reference)} (according to the slowest clock involved)"
    )
    return ages, stale if now - reference > policy.fresh_within else ""


def _list_expiry_reasons(
    item: RetentionItem, policy: RetentionPolicy, newer: int, age: float, frozen: str
) -> Iterator[Problem]:
    """Yield the reasons why an item has expired, given the number of ``newer`` verified copies."""
    if policy.max_copies and newer >= policy.max_copies and (not policy.keep_within or age >= policy.keep_within):
        yield Problem("COUNT", f"there are at least {policy.max_copies} newer verified copies")
    if frozen or newer < policy.keep:
        return
    if policy.max_age and age > policy.max_age:
        yield Problem("AGE", f"more than {policy.max_age:.0f} s older than the newest verified copy")
    if item.verdict == "failed" and age > policy.failed_grace:
        yield Problem("FAILED", f"it failed verification, and there are at least {policy.keep} newer verified copies")


def _list_reasons_to_stay(item: RetentionItem, policy: RetentionPolicy, newer: int, frozen: str) -> list[Problem]:
    """Return the reasons why an item has not expired."""
    if item.copy_of:
        return [Problem("COPY", f"identical to {item.copy_of}: they count as one")]
    if item.part_of and not item.suspect:
        return [Problem("COPY", f"a fragment of {item.part_of}: it does not count")]
    if item.suspect:
        return [Problem("SUSPECT", "it is suspect, so retention does not count it until it is cleared")]
    reasons = [Problem("FROZEN", f"age-based deletion is suspended: {frozen}")] if frozen else []
    if newer < policy.keep:
        reasons.append(
            Problem("FEW_VERIFIED", f"there are only {newer} newer verified copies; {policy.keep} are required")
        )
    return reasons or [Problem("WANTED", "no retention rule applies to it")]


def _sort_least_valuable_first(oldest_first: Sequence[RetentionItem], history: Iterable[str]) -> list[RetentionItem]:
    """Sort items for deletion: failed copies, duplicates, suspects, fragments, other backups, and then the history.

    :param history: the IDs of the items that represent a period, least valuable first
    """
    worth = {name: rank for rank, name in enumerate(history, 1)}
    return sorted(
        oldest_first,
        key=lambda one: (
            one.verdict != "failed",
            not one.copy_of,
            not one.suspect,
            not one.part_of,
            worth.get(one.id, 0),
        ),
    )


def _choose_to_free_space(candidates: Sequence[RetentionItem], wanted: DiskSpace) -> list[RetentionItem]:
    """Return the first candidates that together free the wanted space, or none if all of them would not be enough."""
    if any(compute_missing_space(wanted, candidates)):
        return []
    chosen = []
    for item in candidates:
        if (wanted.bytes > 0 and item.size.bytes) or (wanted.files > 0 and item.size.files):
            chosen.append(item)
            wanted = DiskSpace(wanted.bytes - item.size.bytes, wanted.files - item.size.files)
    for item in chosen[::-1]:
        # Keep a small backup if the larger backups chosen after it free enough space.
        without = DiskSpace(wanted.bytes + item.size.bytes, wanted.files + item.size.files)
        if item.verdict != "failed" and max(without) <= 0:
            chosen.remove(item)
            wanted = without
    return chosen


def compute_missing_space(wanted: DiskSpace, items: Iterable[RetentionItem]) -> DiskSpace:
    """Return the space that is still needed after ``items`` are deleted."""
    freed = sum_disk_space(item.size for item in items)
    return DiskSpace(max(0, wanted.bytes - freed.bytes), max(0, wanted.files - freed.files))
