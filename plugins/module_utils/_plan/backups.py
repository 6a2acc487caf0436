# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Which backup is the newest, which ones a node opens, and which ones are worth keeping. Pure.

A node opens the master key only with its own sealed copy, which is in the backup. Records say where such copies should
be. They order the attempts, and in a disaster they forbid none.
"""

from __future__ import annotations

import typing as t

from .site import NO_SEATS, Backup, Cluster, Node, Seat, Site
from .steps import NEWEST, Wish

#: Most backups of an unknown release that are kept for one seat. The oldest are the most likely to open.
UNKNOWN_KEPT = 48


def newest_first(site: Site) -> list[Backup]:
    """Return the backups of all clusters that were production. Those of a later one count as newer."""
    generation = {one.cluster: one.generation for one in site.accepted()}
    known = [one for one in site.backups if one.cluster in generation]
    return sorted(known, key=lambda one: (generation[one.cluster], one.number), reverse=True)


def golden(backups: t.Iterable[Backup], node: Node, cluster: str) -> Backup | None:
    """Return the newest backup of a cluster that surely opens on a node, if none did not open there since."""
    backups = tuple(one for one in backups if not one.suspect)
    failed = max((one.number for one in backups if node.seat.among(one.failed)), default=0)
    sure = [one for one in backups if node.seat.among(one.sealed) and one.cluster == cluster and one.whole is not False]
    return next((one for one in reversed(sure) if not 0 < one.number <= failed), None)


def untried(backup: Backup, node: Node) -> bool:
    """Whether nothing speaks against an attempt to open a backup on a node."""
    same = not (backup.release and node.release) or backup.release == node.release
    return same and backup.whole is not False and not node.seat.among(backup.failed)


def surely(backup: Backup, node: Node) -> bool:
    """Whether a backup was taken while the node was a member, or opened there before."""
    return node.seat.among(backup.sealed) or node.seat.among(backup.opened)


def best(site: Site, node: Node, wish: Wish = NEWEST) -> Backup | None:
    """Return the newest backup that should open on a node.

    If one did not open although it should, this DSM may delete the copies of nodes that leave. Then no scheduled backup
    opens, so that those come first that surely do.
    """
    requested = _requested(site, wish)
    left = [one for one in requested if one.number not in wish.tried and untried(one, node)]
    # A person takes a suspect backup by its ID.
    found = [one for one in left if node.seat.among(one.copies) and (wish.only or not one.suspect)]
    if _failed_since_preparation(requested, node, wish):
        found.sort(key=lambda one: not surely(one, node))
    return next(iter(found), None)


def _requested(site: Site, wish: Wish) -> list[Backup]:
    """Return the backups that people allow, newest first. One that they name counts, whichever cluster made it."""
    return [one for one in (site.backups if wish.only else newest_first(site)) if wish.allows(one)]


def _failed_since_preparation(newest: t.Iterable[Backup], node: Node, wish: Wish) -> bool:
    """Whether a backup did not open on a node, and the node was not a member at any later one."""
    for one in newest:
        if node.seat.among(one.failed) or one.number in wish.tried:
            return True
        if node.seat.among(one.sealed):
            return False
    return False


def may_try(backup: Backup, node: Node, tried: int, limit: int) -> bool:
    """Whether a run that has tried this many backups may try another one. A sure one is tried second in any case.

    :param limit: what people allow, 0 if all
    """
    return not limit or tried < limit or (tried == 1 and surely(backup, node))


def doubtful(site: Site, node: Node, wish: Wish = NEWEST) -> Backup | None:
    """Return the newest backup that could open against all records. They can be wrong, so a person may try.

    Those that did not open in an earlier run come later: the cause may have been an HSM that was not reachable.
    Suspect ones come last.
    """
    left = [one for one in _requested(site, wish) if one.number not in wish.tried]
    possible = [one for one in left if untried(one._replace(failed=NO_SEATS), node)]
    return min(possible, key=lambda one: (bool(one.suspect), node.seat.among(one.failed)), default=None)


def kind(backup: Backup, node: Node) -> str:
    """Return how sure it is that a backup opens on a node: ``proved``, ``golden``, ``presumed`` or ``impossible``."""
    if against(backup, node)[0]:
        return "impossible"
    if node.seat.among(backup.opened):
        return "proved"
    return "golden" if node.seat.among(backup.sealed) else "presumed"


class PassedOver(t.NamedTuple):
    """A newer backup that is not restored, and why."""

    backup: Backup
    code: str
    why: str


def passed_over(site: Site, node: Node, chosen: int, wish: Wish = NEWEST) -> t.Iterator[PassedOver]:
    """Return the newer backups that are not restored, newest first: another release or another host may open them."""
    for one in newest_first(site):
        if one.number == chosen:
            return
        code, why = against(one, node) if wish.allows(one) else ("NOT_ASKED", "an older one was requested")
        if one.suspect and not code:
            code, why = "SUSPECT", f"it is suspect: {one.suspect}. To take it, add -e dsm_backup_id={one.name}"
        yield PassedOver(one, code or "KEY_DID_NOT_OPEN", why or "a newer one did not open, so a sure one comes first")


def against(backup: Backup, node: Node) -> tuple[str, str]:
    """Return the code and the reason why a backup should not open on a node. Both are empty if it should."""
    if backup.whole is False:
        return "DAMAGED", "it is damaged"
    if backup.release and node.release and backup.release != node.release:
        return "VERSION", f"it needs DSM {backup.release}, and {node.name} has {node.release}"
    if node.seat.among(backup.failed):
        return "KEY_DID_NOT_OPEN", f"its master key did not open on {node.name}"
    if node.seat.among(backup.copies):
        return "", ""
    seats = sorted(seat.release for seat in backup.copies if seat.machine == node.machine)
    if seats:
        return "VERSION", f"its master key is sealed for DSM {seats[-1]}, and {node.name} now runs {node.release}"
    if backup.era:
        return "KEY_ROTATED", f"the master key was rotated after {node.name} had left production"
    return "NOT_SEALED", f"it has no copy of the master key for {node.name}"


def opens_golden_only(site: Site, node: Node) -> Backup | None:
    """Return the backup that shows that a node opens only those that were taken while it was a member, if one does."""
    others = [one for one in site.backups if not node.seat.among(one.sealed)]
    if any(node.seat.among(one.opened) for one in others):
        return None
    # A backup without a copy of the master key for the node, as after a rotation, shows nothing.
    expected = [one for one in others if node.seat.among(one.copies)]
    return next((one for one in reversed(expected) if node.seat.among(one.failed)), None)


def newer_than(one: str, other: str, site: Site) -> bool:
    """Whether the backup with one content is newer than that with the other. What this store does not know may be."""
    order = [backup.content for backup in newest_first(site)]
    if site.store and other in site.store.pruned:
        return one != other
    return one != other and (one not in order or (other in order and order.index(one) < order.index(other)))


def is_unwanted(here: Cluster, wish: Wish, site: Site) -> bool:
    """Whether a cluster is known to have other data than people ask for."""
    if backup := site.backup(here.content):
        return not wish.allows(backup)
    if wish.only:
        return here.content != wish.only
    return wish.is_given and not here.content


def newer_in_store(backup: Backup, node: Node, wish: Wish, site: Site) -> Backup | None:
    """Return the backup that a new recovery on a node would get, if it is newer than this one."""
    newest = best(site, node, wish._replace(tried=wish.tried - {backup.number}))
    return newest if newest and newer_than(newest.content, backup.content, site) else None


def newer_delivery(backup: Backup, wish: Wish, site: Site) -> Backup | None:
    """Return the last delivery that the store lacks, if it came after a backup and people would want it."""
    if wish.only:
        return None
    later = [one for one in site.waiting or () if one.delivered > backup.delivered and not one.suspect]
    wanted = [one for one in later if not wish.until or one.delivered < wish.until]
    return max(wanted, key=lambda one: one.delivered, default=None)


def as_good(site: Site, node: Node, here: Cluster) -> bool:
    """Whether the store has a whole backup that is as new as a recovery, and surely opens on its node."""
    sure = (one for one in newest_first(site) if surely(one, node) and untried(one, node) and not one.suspect)
    return any(one.whole and not newer_than(here.restored, one.content, site) for one in sure)


def worth_keeping(site: Site) -> list[Backup]:
    """Return the backups that stay although they have expired."""
    return [backup for backup, _seat in needs(site)]


def needs(site: Site) -> t.Iterator[tuple[Backup, Seat | None]]:
    """Yield the newest backup, and for each seat the newest that may open and the newest that surely opens."""
    known = [one for one in newest_first(site) if not one.suspect]
    # The newest one records who has a copy of the master key, even if it is damaged.
    yield from ((one, None) for one in known[:1] + _dependable(known))
    for seat in sorted(NO_SEATS.union(*(one.copies for one in known), *(one.sealed for one in known))):
        node = Node(seat.machine, seat.machine, seat.release)
        may = [one for one in known if seat in one.copies and untried(one._replace(whole=None), node)]
        sure = (one for one in known if surely(one, node))
        yield from ((one, seat) for one in _dependable(may) + _dependable(sure) + _around_upgrade(may, seat))


def _around_upgrade(may: t.Sequence[Backup], seat: Seat) -> list[Backup]:
    """Return the last backup that is known to have the release of a seat, and those of an unknown release after it.

    Backups that are shipped after an upgrade may have been made before or after it. It is unknown which ones open.

    :param may: the backups that may open there, newest first
    """
    certain = _dependable(one for one in may if one.release)
    if not seat.release or not certain:
        return []
    unknown = may[: may.index(certain[0])]
    return certain + [one for one in unknown if one.whole is not False][-UNKNOWN_KEPT:]


def _dependable(candidates: t.Iterable[Backup]) -> list[Backup]:
    """Return the first verified backup, and the first unread one if it comes before that: it may turn out damaged.

    If all are damaged, return the first, because it may be repaired.
    """
    first: dict[bool | None, Backup] = {}
    for one in candidates:
        first.setdefault(one.whole, one)
        if one.whole:
            break
    return [one for one in first.values() if one.whole is not False] or list(first.values())


def numbered(
    stored: tuple[Backup, ...], new: tuple[Backup, ...], pruned: frozenset[str] = frozenset()
) -> tuple[Backup, ...]:
    """Return new backups as the store notes them. Those that it has, or had, are not new.

    A sealed copy stays in the database until the key is rotated, so later backups have it, too.
    """
    known = list(stored)
    for one in new:
        if one.content in pruned or (one.content and any(one.content == other.content for other in known)):
            continue
        copies = one.sealed.union(*(other.copies for other in known if other.era == one.era))
        known.append(one._replace(number=known[-1].number + 1 if known else 1, copies=copies))
    return tuple(known[len(stored) :])
