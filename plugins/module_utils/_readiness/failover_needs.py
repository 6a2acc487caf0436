# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lists each credential, host and switch that a failover needs, and when it last worked. Pure.

The list is in the order of the plan, up to the first new backup and three nodes. It does not change the verdict.
"""

from __future__ import annotations

import typing as t

from .._base.documents import utc_text
from .._cluster import versions
from . import delivery_tries, redirection
from .situation import FAILED, GOOD, UNKNOWN, UNTRIED, WORKED, Result, Situation, StandBy

#: No run can try it without the disaster.
UNTRIABLE = "untriable"
#: What a rehearsal tries on a DR node, and the step of its record that has succeeded if that works
_REHEARSED = (
    ("The store's SSH login to {node}", "copy"),
    ("Isolating {node}", "create"),
    ("config.yaml of a recovery, and creating a cluster on {node}", "create"),
    ("The restore command on {node}", "restore"),
    ("The Kubernetes secrets on {node}", "prove"),
    ("The API key and the certificate in the cluster restored on {node}", "prove"),
    ("Lifting the isolation of {node}", "clean up"),
)


class Need(t.NamedTuple):
    """One thing that a failover needs."""

    what: str
    result: str
    note: str = ""
    worked_at: str | None = None
    #: its name in the summary of a run, if people should read there that it is untried
    headline: str = ""


def list_needs(known: Situation) -> list[Need]:
    """Return what a failover needs."""
    dr_nodes = [host for host in known.standby if host.role == "dr"]
    return [
        _store(known),
        *(need for host in dr_nodes for need in (_login(known, host), *_rehearsed(known, host))),
        Need("Switching production off", UNTRIABLE, "A person does that, and says so."),
        _redirection(known),
        *_backup_commands(known),
        *_ways_of_backups(known),
        *(need for host in known.standby if host.role == "spare" for need in _spare(known, host)),
        _join(known, dr_nodes),
    ]


def _store(known: Situation) -> Need:
    what = "SSH and sudo on the store, and its disk"
    if known.unwritable:
        return Need(what, FAILED, f"It cannot be written, because {known.unwritable}.")
    return Need(what, WORKED, "This run has used them.", utc_text(known.now))


def _login(known: Situation, host: StandBy) -> Need:
    what = f"SSH and sudo on {host.name}"
    if host.state:
        return Need(what, WORKED, "This run has used them.", utc_text(known.now))
    # Without the inventory, nobody has asked.
    result = FAILED if known.inventory else UNTRIED
    return Need(what, result, f"No response: {host.silence or 'unknown why'}", _last_success(known, host, "copy"))


def _rehearsed(known: Situation, host: StandBy) -> t.Iterator[Need]:
    needs_secrets = known.production.get("server_mode") == "Software"
    for what, step in _REHEARSED:
        if "secrets" in what and not needs_secrets:
            continue
        named = what.format(node=host.name)
        attempts = _attempts(known, host, step)
        worked_at = _last_success(known, host, step)
        if not attempts:
            yield Need(named, UNTRIED, "No rehearsal there has come this far.")
        elif attempts[-1]["result"] == "ok":
            yield Need(named, WORKED, "In a rehearsal or a recovery.", worked_at)
        else:
            yield Need(named, FAILED, f"The step '{step}' did not succeed when it last ran.", worked_at)


def _attempts(known: Situation, host: StandBy, step: str) -> list[Result]:
    """Return each time that a step has run on a node, oldest first."""
    steps = (entry for drill in known.drills if drill.get("node") == host.name for entry in drill.get("steps") or ())
    return [entry for entry in steps if entry.get("name") == step and entry.get("result")]


def _last_success(known: Situation, host: StandBy, step: str) -> str | None:
    return max((str(one["began"]) for one in _attempts(known, host, step) if one["result"] == "ok"), default=None)


def _redirection(known: Situation) -> Need:
    what = "The redirection of clients"
    facts = [fact for fact in redirection.facts(known.drills) if fact.source != UNKNOWN]
    if not facts:
        return Need(what, UNTRIED, "A rehearsal tries task files. No run can try a command, or what people do.")
    tries = (drill.get("redirection") or {} for drill in known.drills)
    worked_at = max((str(one["tried_at"]) for one in tries if one and not one["problem"]), default=None)
    if wrong := [fact for fact in facts if fact.state != GOOD]:
        return Need(what, FAILED, wrong[0].message, worked_at)
    return Need(what, WORKED, "Its task files, without moving a client.", worked_at)


def _backup_commands(known: Situation) -> t.Iterator[Need]:
    note = "A rehearsal must make no backups. configure_backup runs the same command in production."
    yield Need("Applying config.yaml in a restored cluster", UNTRIABLE, note)
    what = "The command that starts a backup"
    started = (backup for backup in known.event_log.list_backups() if backup.get("snapshot_source") == "observed")
    if last := max((str(backup.get("snapshot_started") or "") for backup in started), default=""):
        yield Need(what, WORKED, "In production, and the backup has arrived.", last)
    else:
        yield Need(what, UNTRIED, "The store has no backup that a run has started.")


def _ways_of_backups(known: Situation) -> t.Iterator[Need]:
    tries = delivery_tries.recorded(known.drills)
    places = delivery_tries.list_places(known)
    for way, place in places:
        yield _tried_way(tries, way, place)
    note = "The node of a rehearsal is isolated, so the login is tried from the store."
    yield Need("The network from a restored cluster to that destination", UNTRIABLE, note)
    directories = known.surroundings.get("recovery_directories") or ()
    for path in directories:
        what = f"The store's directory {path}"
        if path in known.missing_directories:
            yield Need(what, FAILED, "It is missing.")
        else:
            yield Need(what, WORKED, "This run has found it.", utc_text(known.now))
    if not directories and all(way != delivery_tries.PULL for way, _place in places):
        note = "No run has recorded a try. check_setup lists a bucket, and ship_backups reads every source."
        yield Need("The store's pull from dsm_recovery_sources", UNTRIED, note)


def _tried_way(tries: t.Sequence[delivery_tries.Try], way: str, place: str) -> Need:
    if way == delivery_tries.DELIVERY:
        what = f"The delivery to {place or 'dsm_recovery_backup'}"
        headline = "the delivery to dsm_recovery_backup"
    else:
        what, headline = f"The store's pull from {place}", "the pull from dsm_recovery_sources"
    decisive = delivery_tries.find_decisive(tries, way, place)
    if not decisive:
        return Need(what, UNTRIED, "No rehearsal has recorded a try.", None, headline)
    worked = [one.at for one in tries if (one.way, one.place, one.result) == (way, place, WORKED)]
    note = decisive.why or f"In {decisive.by}."
    return Need(what, decisive.result, note, max(worked, default=None), headline)


def _spare(known: Situation, host: StandBy) -> t.Iterator[Need]:
    yield _login(known, host)
    if host.state:
        yield _serial(known, host)
        yield _release(known, host)


def _serial(known: Situation, host: StandBy) -> Need:
    what = f"The serial number of {host.name}"
    refusals = (host.state.get("reasons") or {}).values()
    for reason in (reason for reasons in refusals for reason in reasons):
        if reason["code"] in ("SERIAL_MISMATCH", "SERIAL_UNREADABLE"):
            return Need(what, FAILED, str(reason["message"]))
    serial = host.state.get("platform_id")
    if not serial:
        return Need(what, UNTRIED, "It reports none. Install dmidecode there.")
    return Need(what, WORKED, f"It is {serial}.", utc_text(known.now))


def _release(known: Situation, host: StandBy) -> Need:
    what = f"The DSM release of {host.name}"
    release = str(host.state.get("version") or "")
    if not release:
        note = "It is unknown, because dsm_version_argv is not set or prints none. Another release cannot join."
        return Need(what, UNTRIED, note, None, "the release of spare nodes (dsm_version_argv)")
    if other := describe_other_release(known, host):
        return Need(what, FAILED, other)
    if not _release_of_production(known):
        return Need(what, UNTRIED, f"It is {release}, and that of production is unknown.")
    return Need(what, WORKED, f"It is {release}, as in production.", utc_text(known.now))


def describe_other_release(known: Situation, host: StandBy) -> str:
    """Return that a node has another release than production, or an empty text."""
    release, wanted = str(host.state.get("version") or ""), _release_of_production(known)
    return f"{host.name} runs DSM {release}, and production {wanted}" if versions.differ(release, wanted) else ""


def _release_of_production(known: Situation) -> str:
    return str(known.production.get("version") or known.event_log.version)


def _join(known: Situation, dr_nodes: t.Iterable[StandBy]) -> Need:
    joins = (str(known.event_log.joined(host.name).get("joined_at") or "") for host in dr_nodes)
    last = max(joins, default="")
    note = "A rehearsal has one node." + (f" A DR node last joined production on {last[:10]}." if last else "")
    return Need("Joining the other nodes to a restored cluster", UNTRIABLE, note)
