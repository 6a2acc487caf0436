# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lists each credential, host and switch that a failover needs, and when it last worked. No side effects.

The list follows the plan, up to the first new backup and the expansion to three nodes. It does not affect the verdict.
"""

from __future__ import annotations

import textwrap
import typing as t

from ...module_utils._base.output.formatting import format_time
from ...module_utils._base.parsers.json_documents import format_utc_time
from ...module_utils._cluster.parsers import versions
from ...module_utils._drills import delivery_tries
from ...module_utils._drills.delivery_tries import FAILED, UNTRIED, WORKED
from ...module_utils._drills.rehearsal_scope import EXPAND
from ...module_utils._store.drill_kinds import is_rehearsal
from .checks.production import count_settled_members
from .checks.redirection import check_redirection
from .checks.transfers import list_delivery_places
from .findings import UNKNOWN, Finding
from .readiness_input import ReadinessInput, Result
from .standby_hosts import StandbyHost

#: No run can try it without the disaster.
UNTRIABLE = "untriable"
#: What a rehearsal tries on an isolated DR node, by the step of its record that has succeeded if that works
_REHEARSED = {
    "copy": "The store's SSH login to {node}",
    "create": "Creating a cluster on {node} with the recovery config.yaml",
    "restore": "The restore command on {node}",
    "prove": "The API key and certificate of the cluster restored on {node}",
    "clean up": "Wiping {node} and removing its network isolation",
}
_NOT_REHEARSED = "No rehearsal on this node has reached this step."


class FailoverNeed(t.NamedTuple):
    """A failover requirement."""

    what: str
    result: str
    note: str = ""
    worked_at: str | None = None
    #: its name in the summary of a run, if people should read there that it is untried
    headline: str = ""
    #: The standby host that it concerns
    node: str = ""


def list_failover_needs(known: ReadinessInput) -> list[FailoverNeed]:
    """Return the failover requirements."""
    dr_nodes = [host for host in known.standby if host.role == "dr"]
    spares = [host for host in known.standby if host.role == "spare"]
    return [
        _assess_store(known),
        *(need._replace(node=host.name) for host in dr_nodes for need in _assess_dr_node(known, host)),
        FailoverNeed("Powering off production", UNTRIABLE, "An operator does this and confirms it."),
        _assess_redirection(known),
        *_assess_backup_commands(known),
        *_assess_backup_transfers(known),
        *(need._replace(node=host.name) for host in spares for need in _assess_spare_node(known, host)),
        _assess_join(known, dr_nodes),
        *_assess_copies(known),
    ]


def _assess_copies(known: ReadinessInput) -> t.Iterator[FailoverNeed]:
    """Yield an entry if production does not report its copies. A known number is judged by ``check_copies``."""
    if count_settled_members(known) > 1 and known.production.get("copies") is None:
        note = "The database does not report it. nodetool status KEYSPACE must show 100 % for each node."
        yield FailoverNeed("The number of copies of production's data", UNTRIED, note, None, "production's replication")


def _assess_store(known: ReadinessInput) -> FailoverNeed:
    what = "SSH and sudo on the store, and its disk"
    for reason in (reason for host in known.standby for reason in host.refusals):
        if reason.code == "STORE_UNREADABLE":
            # This report comes from the second store.
            return FailoverNeed(what, FAILED, reason.message)
    if known.unwritable:
        return FailoverNeed(what, FAILED, f"It cannot be written, because {known.unwritable}.")
    return FailoverNeed(what, WORKED, "This run used them.", format_utc_time(known.now))


def _assess_login(known: ReadinessInput, host: StandbyHost) -> FailoverNeed:
    what = f"SSH and sudo on {host.name}"
    if host.state:
        return FailoverNeed(what, WORKED, "This run used them.", format_utc_time(known.now))
    last_success = _find_last_success(known, host, "copy")
    if not known.is_queried:
        return FailoverNeed(what, UNTRIED, "This inventory does not list it as a DR node.", last_success)
    return FailoverNeed(what, FAILED, f"No response: {host.silence or 'cause unknown'}", last_success)


def _assess_dr_node(known: ReadinessInput, host: StandbyHost) -> t.Iterator[FailoverNeed]:
    yield _assess_login(known, host)
    # No cluster is created before the isolation holds, so even a creation that fails shows that.
    isolated_at = max((str(attempt["began"]) for attempt in _list_attempts(known, host, "create")), default=None)
    note = "In a rehearsal." if isolated_at else _NOT_REHEARSED
    yield FailoverNeed(f"Isolating {host.name}", WORKED if isolated_at else UNTRIED, note, isolated_at)
    needs_secrets = known.production.get("server_mode") == "Software"
    for step, what in _REHEARSED.items():
        if step == "prove" and needs_secrets:
            yield _assess_step(known, host, step, f"The Kubernetes secrets on {host.name}")
        yield _assess_step(known, host, step, what.format(node=host.name))


def _assess_step(known: ReadinessInput, host: StandbyHost, step: str, what: str) -> FailoverNeed:
    attempts = _list_attempts(known, host, step)
    if not attempts:
        return FailoverNeed(what, UNTRIED, _NOT_REHEARSED)
    worked_at = _find_last_success(known, host, step)
    if attempts[-1]["result"] == "ok":
        return FailoverNeed(what, WORKED, "In a rehearsal.", worked_at)
    why = textwrap.shorten(str(attempts[-1].get("message") or "no reason was given"), 200)
    return FailoverNeed(what, FAILED, f"In rehearsal step '{step}': {why}", worked_at)


def _list_attempts(known: ReadinessInput, host: StandbyHost, step: str) -> list[Result]:
    """Return every rehearsal attempt at a step on a node, oldest first."""
    rehearsals = (drill for drill in known.drills if drill.get("node") == host.name and is_rehearsal(drill))
    steps = (entry for drill in rehearsals for entry in drill.get("steps") or ())
    return [entry for entry in steps if entry.get("name") == step and entry.get("result")]


def _find_last_success(known: ReadinessInput, host: StandbyHost, step: str) -> str | None:
    return max((str(one["began"]) for one in _list_attempts(known, host, step) if one["result"] == "ok"), default=None)


def _assess_redirection(known: ReadinessInput) -> FailoverNeed:
    what = "Client redirection"
    facts = [fact for fact in check_redirection(known) if fact.evidence.source != UNKNOWN]
    if not facts:
        note = (
            "No rehearsal has tested the current steps. Rehearsals test steps that are Ansible task files (such as "
            "tasks: nsupdate), but not commands or manual steps."
        )
        return FailoverNeed(what, UNTRIED, note, None, "client redirection")
    tries = (drill.get("redirection") or {} for drill in known.drills)
    worked_at = max((str(one["tried_at"]) for one in tries if one and not one["problem"]), default=None)
    if wrong := [fact for fact in facts if isinstance(fact, Finding)]:
        return FailoverNeed(what, FAILED, wrong[0].message, worked_at)
    return FailoverNeed(what, WORKED, "The task files were tested without redirecting clients.", worked_at)


def _assess_backup_commands(known: ReadinessInput) -> t.Iterator[FailoverNeed]:
    note = "A rehearsal must not take backups. configure_backup runs the same command in production."
    yield FailoverNeed("Applying config.yaml in a restored cluster", UNTRIABLE, note)
    what = "The command that starts a backup"
    if last := known.last_started_backup:
        yield FailoverNeed(what, WORKED, "It ran in production, and the backup arrived.", last)
    else:
        yield FailoverNeed(what, UNTRIED, "The store has no backup that was started by a playbook.")


def _assess_backup_transfers(known: ReadinessInput) -> t.Iterator[FailoverNeed]:
    tries = delivery_tries.list_recorded_tries(known.drills)
    places = list_delivery_places(known)
    for way, place in places:
        yield _assess_tried_transfer(tries, way, place)
    note = "The rehearsal node is isolated, so the login is tested from the store."
    yield FailoverNeed("The network from a restored cluster to that destination", UNTRIABLE, note)
    directories = known.inventory.recovery_directories if known.site and known.site.store else ()
    for path in directories:
        what = f"The store's directory {path}"
        if path in known.missing_directories:
            yield FailoverNeed(what, FAILED, "It is missing.")
        else:
            yield FailoverNeed(what, WORKED, "This run found it.", format_utc_time(known.now))
    if not directories and all(way != delivery_tries.PULL for way, _place in places):
        note = "No test has been recorded. check_setup lists a bucket, and ship_backups reads every delivery host."
        yield FailoverNeed("The store's pull from dsm_recovery_sources", UNTRIED, note)


def _assess_tried_transfer(tries: t.Sequence[delivery_tries.DeliveryTry], way: str, place: str) -> FailoverNeed:
    if way == delivery_tries.DELIVERY:
        what = f"Delivery to {place or 'dsm_recovery_backup'}"
        headline = "delivery to dsm_recovery_backup"
    else:
        what, headline = f"The store's pull from {place}", "pulling from dsm_recovery_sources"
    decisive = delivery_tries.find_decisive_try(tries, way, place)
    if not decisive:
        return FailoverNeed(what, UNTRIED, "No rehearsal has recorded a test.", None, headline)
    worked = [one.at for one in tries if (one.way, one.place, one.result) == (way, place, WORKED)]
    if decisive.may_refuse_scp:
        # The verdict covers this doubt, so the summary does not repeat it.
        return FailoverNeed(what, UNTRIED, decisive.why)
    if decisive.doubt:
        return FailoverNeed(what, UNTRIED, decisive.why, None, f"{headline} ({decisive.doubt})")
    note = decisive.why or f"Tested by {decisive.by}."
    return FailoverNeed(what, decisive.result, note, max(worked, default=None), headline)


def _assess_spare_node(known: ReadinessInput, host: StandbyHost) -> t.Iterator[FailoverNeed]:
    yield _assess_login(known, host)
    if host.state:
        yield _assess_serial_number(known, host)
        yield _assess_release(known, host)


def _assess_serial_number(known: ReadinessInput, host: StandbyHost) -> FailoverNeed:
    what = f"The serial number of {host.name}"
    for reason in host.refusals:
        if reason.code in ("SERIAL_MISMATCH", "SERIAL_UNREADABLE"):
            return FailoverNeed(what, FAILED, reason.message)
    serial = host.state.get("platform_id")
    if not serial:
        return FailoverNeed(what, UNTRIED, "The host does not report one. Install dmidecode on it.")
    return FailoverNeed(what, WORKED, f"It is {serial}.", format_utc_time(known.now))


def _assess_release(known: ReadinessInput, host: StandbyHost) -> FailoverNeed:
    what = f"The DSM version of {host.name}"
    release = host.release
    if not release:
        note = "Unknown: dsm_version_argv is not set or prints no version. A node needs the cluster's version to join."
        return FailoverNeed(what, UNTRIED, note, None, "the standby nodes' DSM version (dsm_version_argv)")
    wanted = known.release
    if not wanted:
        return FailoverNeed(what, UNTRIED, f"It is {release}, but production's version is unknown.")
    if versions.releases_differ(release, wanted):
        return FailoverNeed(what, FAILED, f"It is {release}, but production runs {wanted}.")
    return FailoverNeed(what, WORKED, f"It is {release}, as in production.", format_utc_time(known.now))


def _assess_join(known: ReadinessInput, dr_nodes: t.Sequence[StandbyHost]) -> FailoverNeed:
    what = "Joining the other nodes to a restored cluster"
    rehearsed = [host for host in dr_nodes if _list_attempts(known, host, EXPAND)]
    if rehearsed:
        latest = max(rehearsed, key=lambda host: str(_list_attempts(known, host, EXPAND)[-1]["began"]))
        return _assess_step(known, latest, EXPAND, what)
    joins = (str(known.event_log.find_last_join(host.name).get("joined_at") or "") for host in dr_nodes)
    last = max(joins, default="")
    note = "A rehearsal tests this only with dsm_rehearsal_expand." + (
        f" A DR node last joined production on {format_time(last, clock=False)}." if last else ""
    )
    return FailoverNeed(what, UNTRIED, note)
