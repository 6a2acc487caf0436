# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks the backup store and the second stores. No side effects."""

from __future__ import annotations

import shlex

from ....module_utils._base.filesystem.full_store import STORE_FULL, advise_freeing_space
from ....module_utils._base.output.formatting import format_count, format_seconds, format_size
from ....module_utils._base.output.playbook_commands import build_command
from ....module_utils._base.problems import Problem, Way
from ....module_utils._base.severity import Severity
from ....module_utils._store.ad_hoc_commands import build_store_command
from ....module_utils._store.retention.retention_notes import explain_hold
from ....module_utils._store.retention.space_forecast import FORECAST_DAYS
from ..._plan.facts.backup_choice import find_newest_good_time
from ..._plan.next_steps.work import Kind
from ..findings import AT_RISK, BAD, OBSERVED, UNKNOWN, Assurance, Evidence, Facts, Finding, adopt_problem
from ..readiness_input import ReadinessInput, SecondStore

_REPLICATE = Way("copy the backups to the second store", build_command("replicate_backups"))


def _find_unusable_store(known: ReadinessInput) -> Problem | None:
    """Return the site's problem with the store that these records come from, which may be the second store."""
    is_same_store = known.site_with_backups is known.site
    return known.find_site_problem(Kind.STORE_UNUSABLE) if is_same_store else None


def check_disk(known: ReadinessInput) -> Facts:
    if known.unwritable:
        path = known.store_path
        message = f"the store cannot be written, because {known.unwritable}: no new backups can arrive in {path}"
        look = shlex.join(["findmnt", "-o", "TARGET,SOURCE,OPTIONS,AVAIL", "-T", path])
        repair = Way("repair the store's disk first. On the store, check dmesg, the directory's owner and the mount")
        # No fix that ships or records can work until the disk is repaired, so it comes before what may follow from it.
        has_no_usable_backup = not known.chosen or known.rate_data_loss(known.data_loss or 0) == BAD
        same = _find_unusable_store(known)
        state = BAD if has_no_usable_backup else AT_RISK
        yield Finding(
            "STORE_UNWRITABLE",
            Severity.KEYS_AT_RISK,
            message,
            repair._replace(shell=(look,)),
            state=state,
            same_as=same,
        )


def check_python(known: ReadinessInput) -> Facts:
    """Report a store that can neither pull nor copy backups. A failover would have to repair it first."""
    if known.python_failure:
        message = f"the store's Python environment is broken: {known.python_failure}"
        rebuild = Way("ship backups to rebuild the store's Python environment", build_command("ship_backups"))
        yield Finding("NO_PARAMIKO", Severity.NO_BACKUPS, message, rebuild)


def check_event_log(known: ReadinessInput) -> Facts:
    for problem in known.log.get("problems") or ():
        message = f"the event log is damaged, so later events are ignored: {problem['message']}"
        repair = build_store_command(
            "ledger", state="repaired", store=known.store_path, cluster_id=known.cluster_id, events="false"
        )
        ways = [Way("repair the event log", repair), Way("verify the stored backups", build_command("verify_backups"))]
        same = None if known.unwritable else _find_unusable_store(known)
        yield Finding("LEDGER_BROKEN", Severity.NO_BACKUPS, message, ways, same_as=same)


def check_space(known: ReadinessInput) -> Facts:
    """Report a store that will be full within a week, despite the pruning that it has been getting."""
    days = known.days_of_space
    if days is None or days >= FORECAST_DAYS:
        return
    message = (
        f"the store will be full within {format_count(days + 1, 'day')}: {format_size(known.free_bytes)} free in "
        f"{known.store_path}, and new backups take more space than pruning frees"
    )
    prune = "set or lower dsm_max_age or dsm_max_copies, and check that prune_backups runs daily"
    ways = [Way(f"{prune}. Alternatively, enlarge the file system")] if days else [Way(prune), *advise_freeing_space()]
    yield Finding(STORE_FULL, Severity.NO_MARGIN, message, ways)


def check_history(known: ReadinessInput) -> Facts:
    """Report how far back the backups go, and any large expiry that is on hold in either store."""
    second = [store.hold for store in known.second_stores[:1]]
    # The second store makes the report itself while the first one is silent.
    holds = [] if [known.hold] == second else explain_hold(known.hold)
    holds += [problem for hold in second for problem in explain_hold(hold, known.second_store_group)]
    for problem in holds:
        yield adopt_problem(problem, Severity.NO_MARGIN)
    if known.history:
        yield Assurance("HISTORY_REACH", known.history)


def _meets_target(store: SecondStore, known: ReadinessInput) -> bool:
    return store.newest is not None and known.now - store.newest <= known.allowed_loss


def check_second_stores(known: ReadinessInput) -> Facts:
    """Report each second store that misses the RPO target."""
    for store in known.second_stores if known.is_queried else ():
        newest = find_newest_good_time(known.site_with_backups)
        # If the first store has nothing newer, replication cannot help, and the first store's finding gives the cause.
        is_behind = newest is not None and (store.newest is None or store.newest < newest)
        if _meets_target(store, known) or not is_behind:
            continue
        if store.failure:
            message = f"the second store on {store.name} cannot be read: {store.failure}"
        elif store.newest is None:
            message = f"the second store on {store.name} has no good backup of this cluster"
        else:
            age, target = format_seconds(known.now - store.newest), format_seconds(known.allowed_loss)
            message = f"the second store on {store.name} is behind: its newest backup is {age} old (target: {target})"
        evidence = Evidence(UNKNOWN if store.failure else OBSERVED)
        yield Finding("BEHIND", Severity.NO_MARGIN, message, _REPLICATE, subject=store.name, evidence=evidence)


def check_store_location(known: ReadinessInput) -> Facts:
    """Check that a store outside production's data centres holds the backups.

    A second store counts only while its newest backup meets the RPO target.
    """
    stores = known.inventory.stores
    if not stores or not known.members:
        return
    first, *_others = stores
    current = {store.name for store in known.second_stores if _meets_target(store, known)}
    elsewhere = [name for name, place in stores.items() if not known.is_in_production_datacenter(place)]
    if first in elsewhere or current.intersection(elsewhere):
        return
    lost = f"the backups that {elsewhere[0]} lacks" if elsewhere else "all backups"
    message = f"the store is in the same data centre as production: if {stores[first]} is lost, so are {lost}"
    ways = [_REPLICATE] if elsewhere else [Way("add a host at another site to dsm_second_store"), _REPLICATE]
    yield Finding("SAME_DATACENTER", Severity.NO_MARGIN, message, ways, subject=first)


CHECKS = (
    check_disk,
    check_python,
    check_event_log,
    check_store_location,
    check_second_stores,
    check_space,
    check_history,
)
