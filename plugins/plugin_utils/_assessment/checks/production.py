# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks production itself, and the settings, secrets and recovery kit that must survive its loss. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.output.formatting import format_count
from ....module_utils._base.output.playbook_commands import build_command
from ....module_utils._base.parsers.entered_times import check_rotation_time, parse_zoned_time
from ....module_utils._base.parsers.json_documents import format_utc_time, parse_utc_time
from ....module_utils._base.problems import Way
from ....module_utils._base.severity import Severity
from ....module_utils._cluster.database.replication import REMEDIES
from ....module_utils._cluster.quorum import ENOUGH
from ..._plan.next_steps.work import MEMBERSHIP_CHANGES, NODES_DOWN, Kind
from ..findings import BAD, UNKNOWN, Assurance, Evidence, Fact, Facts, Finding, adopt_problem
from ..readiness_input import ReadinessInput, Result

#: The maximum age of a recovery kit in days, unless another one is set
KIT_DAYS = 31


def is_alive(member: Result) -> bool:
    return bool(member.get("ready")) and str(member.get("ring") or "U")[0] == "U"


def check_members(known: ReadinessInput) -> Facts:
    down = [str(member.get("name")) for member in known.production.get("nodes") or () if not is_alive(member)]
    if known.production and not down:
        message = f"production is responding and runs DSM {known.production.get('version') or '(unknown)'}"
        yield Assurance("PRODUCTION", message, Evidence(since=format_utc_time(known.now)))
        return
    message = f"production is running without {', '.join(down)}"
    evidence = Evidence()
    if not known.production:
        why = known.silence or "no member was queried"
        message = f"production could not be checked from here: {why}. This report relies on the event log"
        evidence = Evidence(UNKNOWN, known.event_log.observed_at)
    yield Finding(
        "PRODUCTION",
        Severity.NO_MARGIN,
        message,
        Way("check production's status", build_command("cluster_status")),
        evidence=evidence,
        same_as=known.find_site_problem(Kind.MEMBER_DOWN) if down else None,
        resolved_by=known.find_site_problem(*NODES_DOWN, *MEMBERSHIP_CHANGES),
    )


def count_settled_members(known: ReadinessInput) -> int:
    """Return the number of permanent members that are neither joining nor leaving the database ring."""
    in_ring = [member for member in known.production.get("nodes") or () if member.get("ring") in ("UN", "DN")]
    return sum(not member.get("guest") for member in in_ring)


def check_copies(known: ReadinessInput) -> Facts:
    """Report a production cluster whose data survives fewer failures than its size suggests."""
    copies, size = known.production.get("copies"), count_settled_members(known)
    if copies is None or copies >= min(size, ENOUGH):
        return
    message = (
        f"production's {size} nodes hold only {format_count(copies, 'copy', 'copies')} of the data: if one node "
        "fails, keys may become unavailable and recent writes may be lost"
    )
    unfinished = known.find_site_problem(*MEMBERSHIP_CHANGES)
    yield Finding("TOO_FEW_COPIES", Severity.TOO_FEW_NODES, message, REMEDIES["NOT_ALL_DATA"], resolved_by=unfinished)


def check_settings(known: ReadinessInput) -> Facts:
    """Report missing and invalid settings, and decisions that were left in the inventory."""
    for name, article in known.missing.items():
        message = f"{name} is not set, but a recovery requires it"
        fix = f"take the command for {name} from {article}"
        yield Finding("TEMPLATE_MISSING", Severity.NO_DR_NODE, message, fix, subject=name, state=BAD)
    # An unreadable setting is only a risk, because a failover's command can supply it.
    for name, problem in known.inventory.unreadable.items():
        yield adopt_problem(problem, Severity.NO_MARGIN, name)
    for choice in known.inventory.choices:
        yield adopt_problem(choice.as_reason(), Severity.NO_MARGIN, choice.name)
    for problem in check_rotation_time(known.rotated_at):
        yield adopt_problem(problem, Severity.NO_MARGIN, source=UNKNOWN)


def check_setup_refusals(known: ReadinessInput, found: t.Iterable[Fact]) -> Facts:
    """Report the inventory's mistakes. Those that another check has ``found`` are left to it."""
    reported = {fact.code for fact in found if isinstance(fact, Finding)}
    if not known.dr_nodes:
        # After a failover, the finding about the missing DR node has better steps than "add a host".
        reported.add("GROUP_EMPTY")
    for problem in known.setup_refusals:
        if problem.code not in reported:
            message = f"the inventory has a mistake: {problem.message}"
            yield Finding(problem.code, Severity.NO_MARGIN, message, problem.ways, subject=problem.subject)


def check_secrets(known: ReadinessInput) -> Facts:
    """Report Kubernetes secrets that a restore needs, and that are in neither the vault nor the store.

    A file on the DR node does not count, because operators are told to delete it after a rehearsal.
    """
    # The restore steps show the need even while production does not report its mode.
    are_needed = known.production.get("server_mode") == "Software" or known.restores_secrets
    if not known.is_queried or not are_needed or known.has_secrets_in_vault:
        return
    stored_at = _find_storage_time(known)
    rotated_at = parse_zoned_time(known.rotated_at)
    if not stored_at:
        problem = "production's Kubernetes secrets are in neither the vault nor the store"
    elif rotated_at and parse_utc_time(stored_at) < rotated_at.timestamp() <= known.now:
        problem = "the stored Kubernetes secrets are older than the last master key rotation"
    else:
        return
    ways = [
        Way("export and encrypt the secrets, and set dsm_secrets_bundle (docs/options/without-sgx.md)"),
        Way("store the missing parts", build_command("escrow_parts")),
    ]
    message = f"{problem}: if production is lost, no backup can be decrypted"
    yield Finding("SECRETS_NOT_KEPT", Severity.NO_DR_NODE, message, ways, state=BAD)


def _find_storage_time(known: ReadinessInput) -> str:
    """Return when production's secrets were stored, or an empty string.

    A restored cluster has the secrets of the production cluster that it replaced.
    """
    log = known.event_log
    productions = [record for record in log.generations if log.is_accepted(record.get("fingerprint"))]
    for record in reversed(productions):
        if stored_at := known.stored_secrets.get(record["fingerprint"]):
            return stored_at
        was_restored = bool(record.get("backup"))
        if not was_restored:
            break
    return ""


def check_recovery_kit(known: ReadinessInput) -> Facts:
    """Check the newest recovery kit. A missing kit counts only if one existed before or a maximum age is set."""
    built = known.recovery_kit
    days = known.recovery_kit_days
    if days == 0 or (days is None and built is None):
        return
    build = Way("build a recovery kit", build_command("build_recovery_kit"))
    if not built:
        message = "there is no recovery kit, so a recovery depends on AWX or this controller"
        yield Finding("NO_RECOVERY_KIT", Severity.CHORE, message, build)
        return
    if known.damaged_kit:
        message = f"the newest recovery kit is damaged: {known.damaged_kit} on the store does not match its checksum"
        yield Finding("CHECKSUM", Severity.CHORE, message, [Way("delete the damaged kit"), build])
        return

    days = days or KIT_DAYS
    since, until = format_utc_time(built), built + days * 86400
    too_old = f"the recovery kit is older than {days} days"
    if known.changed_at and parse_utc_time(known.changed_at) > built:
        too_old = "the recovery kit is older than the last change to production"
    elif known.now <= until:
        evidence = Evidence(since=since, until=format_utc_time(until), then=too_old)
        yield Assurance("RECOVERY_KIT", f"the recovery kit was built on {since[:10]}", evidence)
        return
    message = f"{too_old}: it was built on {since[:10]}"
    yield Finding("RECOVERY_KIT_OLD", Severity.CHORE, message, build, evidence=Evidence(since=since))


def check_watcher_reports(known: ReadinessInput) -> Facts:
    """Report each quorum watcher whose notification command is failing, for example because a token has expired."""
    for host, watcher in known.watchers.items():
        if watcher.undelivered:
            count = format_count(watcher.undelivered, "report")
            message = f"the quorum watcher on {host} cannot send notifications: it has failed to deliver {count}"
            log = Way(
                f"read the error on {host}, then repair dsm_watch_notify_argv or renew its token",
                shell=("journalctl -u kmsops-quorum-watch -n 20",),
            )
            yield Finding("WATCHER_FAILED", Severity.NO_MARGIN, message, log)


CHECKS = (check_secrets, check_settings, check_members, check_copies, check_recovery_kit, check_watcher_reports)
