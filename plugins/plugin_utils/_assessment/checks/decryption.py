# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks which backups each DR node can decrypt, including future backups. No side effects."""

from __future__ import annotations

import typing as t
from datetime import datetime, timezone

from ....module_utils._base.output.formatting import format_time
from ....module_utils._base.output.playbook_commands import build_rehearse_command, is_name_placeholder
from ....module_utils._base.parsers.cron import CronError, parse_cron_schedule
from ....module_utils._base.parsers.entered_times import parse_zoned_time
from ....module_utils._base.parsers.json_documents import format_utc_time, parse_utc_time
from ....module_utils._base.problems import Way
from ....module_utils._base.severity import Severity
from ..._plan.next_steps.work import Kind
from ..._plan.site import Backup
from ..findings import AT_RISK, ATTESTED, BAD, PROVED, UNKNOWN, Assurance, Evidence, Fact, Facts, Finding
from ..readiness_input import ReadinessInput
from ..standby_hosts import DrNodeCandidate, StandbyHost
from .backups import UNPREPARED

#: Seconds for which the result of a drill or the statement of an operator counts
PROOF_LASTS = 90 * 86400
#: The code, the key in a host's state, how to state the value, how to state that it is unchanged, and the fix
_IDENTITIES = (
    (
        "NODE_RELEASE",
        "version",
        "runs DSM",
        "runs the same DSM version",
        "set dsm_version_argv to a command that prints the DSM version",
    ),
    (
        "NODE_MACHINE",
        "platform_id",
        "has the hardware ID",
        "is the same machine",
        "install dmidecode on the DR node, so that its serial number can be read",
    ),
)


def check_decryption(known: ReadinessInput) -> Facts:
    for dr_node in known.active_dr_nodes:
        if dr_node.backup is None or dr_node.unfit:
            yield build_stale_finding(known, dr_node)
        elif dr_node.relies_on_golden_backup:
            # Future backups are of no use to it, and its recent join has shown its hardware and DSM version.
            name = dr_node.host.name
            message = f"{name} can decrypt only golden backups, and its newest one meets the RPO target"
            yield Assurance("MASTER_KEY", message, Evidence(since=_read_join_time(known, name)), name)
        elif dr_node.host.state.get("unprepared"):
            yield _build_unprepared_finding(known, dr_node)
        else:
            yield _check_master_key(known, dr_node, dr_node.backup)
            yield from _check_identity(known, dr_node.host)


def rate_unusable_node(known: ReadinessInput) -> str:
    """Rate a problem that rules out one DR node. It is only a risk while a reachable node can take over."""
    # The nodes of a cluster outside this inventory were not queried, so they are not known to be unreachable.
    reachable = [dr_node for dr_node in known.active_dr_nodes if dr_node.host.state or not known.is_queried]
    return AT_RISK if any(dr_node.can_recover_newest for dr_node in reachable) else BAD


def build_stale_finding(known: ReadinessInput, dr_node: DrNodeCandidate) -> Finding:
    name = dr_node.host.name
    message = f"{name} has nothing to restore, because the store has no intact backup"
    state = rate_unusable_node(known)
    since = None
    if dr_node.unfit:
        first = dr_node.unfit[-1]
        since = first.backup.taken_text or None
        why = "it can decrypt only golden backups" if dr_node.is_golden_only and first.is_untried else first.why
        message = f"{name} cannot decrypt backups taken since {format_time(since)}: {why}"
        # A node that decrypts only golden backups can still be used, but has to be prepared again and again.
        if dr_node.backup and first.code == "KEY_DID_NOT_OPEN":
            state = AT_RISK
    return Finding(
        "STALE",
        Severity.NO_MARGIN,
        message,
        dr_node.preparation,
        subject=name,
        state=state,
        evidence=Evidence(since=since),
        resolved_by=known.find_site_problem(*UNPREPARED),
    )


def _build_unprepared_finding(known: ReadinessInput, dr_node: DrNodeCandidate) -> Finding:
    name = dr_node.host.name
    then = f"{name} might not be able to decrypt the next scheduled backup"
    return Finding(
        "STALE_SOON",
        Severity.NO_MARGIN,
        f"{name} must be prepared again: {dr_node.host.state['unprepared']}",
        dr_node.preparation,
        subject=name,
        evidence=Evidence(until=_find_next_backup_time(known), then=then),
        same_as=known.find_site_problem(Kind.NO_DR_NODE),
        resolved_by=known.find_site_problem(*UNPREPARED),
    )


def _check_master_key(known: ReadinessInput, dr_node: DrNodeCandidate, backup: Backup) -> Fact:
    """Return whether the node can decrypt backups taken after it left. Only a drill can prove this."""
    name = dr_node.host.name
    joined = _read_join_time(known, name)
    proofs = _list_proof_times(known, name, but=known.event_log.find_golden_backups(name))
    if confirmed := find_confirmation(known, "MASTER_KEY", name, f"{name} can decrypt scheduled backups", proofs):
        return confirmed
    if dr_node.node.seal_target.is_in(backup.sealed_for):
        message = f"{backup.name} was taken while {name} was a member"
        return Assurance("MASTER_KEY", message, Evidence(since=joined), name)
    last = f"since {format_time(max(proofs), clock=False)}" if proofs else "yet"
    why = f"no rehearsal has restored a scheduled backup on it {last}"
    message = f"{name} might not be able to decrypt new backups: {why}"
    rehearse = Way("run a rehearsal", build_rehearse_command(name))
    return Finding("MASTER_KEY", Severity.CHORE, message, rehearse, subject=name, evidence=Evidence(UNKNOWN, joined))


def _check_identity(known: ReadinessInput, host: StandbyHost) -> Facts:
    """Check the node's hardware ID and DSM version, if it does not report them itself."""
    name = host.name
    for code, key, what, same, fix in _IDENTITIES:
        if not host.state or host.state.get(key):
            continue
        sealed = known.event_log.find_last_join(name).get(key)
        unchanged = f"still {what} {sealed}, as it did when it joined" if sealed else f"{same} as when it joined"
        claim = f"{name} {what} {sealed}" if sealed else f"{name} {unchanged}"
        confirmed = find_confirmation(known, code, name, claim, _list_proof_times(known, name))
        doubt = f"cannot confirm that {name} {unchanged}"
        evidence = Evidence(UNKNOWN, _read_join_time(known, name))
        yield confirmed or Finding(code, Severity.CHORE, doubt, fix, subject=name, evidence=evidence)


def _read_join_time(known: ReadinessInput, name: str) -> str | None:
    return known.event_log.find_last_join(name).get("joined_at") or None


def _list_proof_times(known: ReadinessInput, name: str, but: t.Container[str] = ()) -> list[str]:
    """Return the times at which the node decrypted a backup since it last joined, excluding the backups in ``but``."""
    opened = known.event_log.find_backups_opened_since_join(name)
    return [
        str(proof["recorded_at"])
        for proof in known.event_log.proofs
        if proof.get("node") == name and proof.get("backup") in opened and proof.get("backup") not in but
    ]


def find_confirmation(
    known: ReadinessInput, code: str, name: str, claim: str, proofs: t.Sequence[str] = ()
) -> Assurance | None:
    """Return the last drill or attestation that confirms a claim about a node since it joined, if that is recent."""
    moments = [(parse_utc_time(proved_at), PROVED, "proved by a restore") for proved_at in proofs]
    moments += [(at, ATTESTED, f"attested by {operator}") for at, operator in list_attestations(known, code, name)]
    joined = _read_join_time(known, name)
    begun = parse_utc_time(joined) if joined else 0.0
    counting = [moment for moment in moments if begun <= moment[0] <= known.now < moment[0] + PROOF_LASTS]
    if not counting:
        return None
    at, source, who = max(counting)
    since, until = format_utc_time(at), format_utc_time(at + PROOF_LASTS)
    evidence = Evidence(source, since, until, then=f"the proof that {claim} expires")
    return Assurance(code, f"{claim} ({who}, {since[:10]})", evidence, name)


def list_attestations(known: ReadinessInput, code: str, name: str) -> t.Iterator[tuple[float, str]]:
    """Yield the time and the operator of each signed attestation with this code and subject."""
    for statement in known.attested:
        stated_at = parse_zoned_time(str(statement.get("at") or ""))
        is_signed = not is_name_placeholder(str(statement.get("by")))
        if (statement.get("code"), statement.get("subject")) == (code, name) and stated_at is not None and is_signed:
            yield stated_at.timestamp(), str(statement.get("by"))


def _find_next_backup_time(known: ReadinessInput) -> str | None:
    """Return the time of the next scheduled backup, or None if the schedule is unknown."""
    now = datetime.fromtimestamp(int(known.now), timezone.utc)
    try:
        return format_utc_time(parse_cron_schedule(known.schedule).find_next_firing(now).timestamp())
    except CronError:
        return None


CHECKS = (check_decryption,)
