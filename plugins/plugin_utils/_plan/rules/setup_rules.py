# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules about a step's prerequisites: variables, files, the canary and ``dsm_appliance``. No side effects.

No earlier step can change these prerequisites. A plan therefore reports them even for steps that follow a hard refusal,
so that the operator can fix everything at once.
"""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ....module_utils._base.output.playbook_commands import build_rerun
from ....module_utils._base.parsers.json_documents import format_utc_time
from ....module_utils._base.problems import DELAY, OLDER_DATA, UNCHECKED, Fix, Risk, Way
from ..._common.unreadable_variables import OPEN_THE_VAULT
from ..facts import recovery_config
from ..plan_types import Goal, Refusal, Step
from ..site import CANARY, CONFIG, NEVER, RECOVERY, Cluster, Site
from . import remedies
from .shared_refusals import build_module_refusals

_BACKUP = "dsm_recovery_backup"
#: The other variables that a restored cluster needs in order to take backups
BACKUP_VARIABLES = ("dsm_recovery_sources", "dsm_apply_config_argv")

# -- variables and files -----------------------------------------------------------------------------------------------


def list_missing_settings(step: Step, unset: frozenset[str]) -> list[str]:
    """Return the variables and files that a step needs, but that are missing globally or on its host."""
    return [name for name in step.kind.needs if name in unset or f"{name} on {step.subject}" in unset]


def is_set_up(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Everything that the step ``needs`` must be present. Every step has this rule, so that no run stops part-way."""
    host = step.subject
    yield from check_command_hosts(step.kind.needs, site)
    for name in list_missing_settings(step, site.unset):
        if closed := _check_closed_vault(name, site):
            yield closed
        elif name == "dsm_unisolate_argv" and goal.kind != "rehearse":
            why = (
                f"{name} is not set, so {host} will stay isolated from clients until an operator removes the isolation"
            )
            yield Refusal("ISOLATION_STAYS", host, why, remedies.set_variable(name), DELAY)
        elif name == CONFIG:
            path = site.nodes[host].inventory.config_path
            why = f"{path} is required on {host}, but is missing or unreadable"
            yield Refusal("TEMPLATE_MISSING", name, why, remedies.put_config(host, path))
        elif name == "dsm_replication_steps":
            why = f"the keyspaces need {step.copies} replicas in data centre {step.datacenter}, but {name} is not set"
            yield Refusal("TEMPLATE_MISSING", name, why, remedies.CHANGE_COPIES)
        else:
            why = f"{name} is required but missing"
            yield Refusal("TEMPLATE_MISSING", name, why, _advise_on_missing_variable(name, site))


def check_command_hosts(needs: t.Iterable[str], site: Site) -> t.Iterator[Refusal]:
    """Yield a refusal for each unreachable host that must run the commands in ``needs``, or send canary requests."""
    for runner in site.silent_runners:
        if set(runner.runs).isdisjoint(needs):
            continue
        work = "send requests to DSM" if runner.variable == "dsm_api_host" else "run your site's commands"
        access = site.inaccessible.get(runner.host)
        absence = "could not be queried" if access else "is not responding"
        why = f"{runner.host} {absence}, but is configured to {work} ({runner.variable})"
        repair = access.ways if access else [Way(f"start {runner.host}")]
        other = Way(
            "or use another host that has the same commands and is allowed through the isolation to port 443 on the "
            "nodes",
            build_rerun(**{runner.variable: runner.substitute or "OTHER-HOST"}),
        )
        yield Refusal("HOST_UNREACHABLE", runner.variable, why, [*repair, other])


def _check_closed_vault(name: str, site: Site) -> Refusal | None:
    """Return a hard refusal if a variable is unreadable only because its vault password is missing."""
    reason = dict(site.unreadable).get(name)
    if not reason or OPEN_THE_VAULT not in reason.ways:
        return None
    return Refusal(reason.code, name, reason.message, reason.ways)


def _advise_on_missing_variable(name: str, site: Site) -> Fix:
    """Return the fix for a missing variable. The variable may be set, but refer to an undefined variable."""
    reason = dict(site.unreadable).get(name)
    return [reason.message, *reason.ways] if reason else remedies.set_variable(name)


def config_fits(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The host's config.yaml must be usable.

    A cluster that takes the service address could receive clients too early.
    """
    yield from build_module_refusals(step.host, site.nodes[step.host].config_problems)


def address_can_be_replaced(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The source config.yaml must have exactly one virtual address, and the new address must be free.

    In a failover, the operator may override this rule and use the file unchanged.
    """
    reason = recovery_config.check_config_derivation(step.host, step.source, site)
    if reason and goal.traits.is_failover:
        message = f"{reason.message}. If you override this refusal, the cluster will be created from the unchanged file"
        reason = replace(reason, message=message, risk=UNCHECKED)
    yield from build_module_refusals(step.host, [reason] if reason else [])


def members_agree_on_the_config(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """All members that have a config.yaml must have the same one, or an outdated file could replace a current one."""
    if step.source != step.host and (reason := recovery_config.check_members_agree(site)):
        why = f"{reason.message}. The run can use the file from {step.source}"
        yield Refusal(reason.code, step.host, why, reason.ways, DELAY)


# -- the backups of a restored cluster ---------------------------------------------------------------------------------


def backups_can_be_enabled(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The restored cluster's backup settings must be complete, or the run would fail after redirecting clients."""
    yield from check_recovery_backups(site)
    yield from build_module_refusals(
        _BACKUP, [reason for reason in site.recovery_backup_problems if not reason.is_hard]
    )


def check_recovery_backups(site: Site) -> list[Refusal]:
    """Return the reasons why a restored cluster could not take backups.

    Clients need not wait for backups, so the operator can override any of these reasons except a locked vault.
    """
    result = "so the restored cluster would not take any backups"
    found = [
        _check_closed_vault(name, site)
        or Refusal(
            "TEMPLATE_MISSING",
            name,
            f"{name} is missing, {result}",
            _advise_on_missing_variable(name, site),
            DELAY,
        )
        for name in BACKUP_VARIABLES
        if name in site.unset
    ]
    for reason in site.recovery_backup_problems:
        if OPEN_THE_VAULT in reason.ways:
            found.append(Refusal(reason.code, _BACKUP, reason.message, reason.ways))
        elif reason.is_hard:
            found.append(Refusal(reason.code, _BACKUP, f"{reason.message}, {result}", reason.ways, DELAY))
    return found


def list_ways_to_enable_backups(host: str, site: Site) -> list[Way]:
    """Return the ways that enable a restored cluster's backups later, or nothing if its settings are complete."""
    ways = dict.fromkeys(way for refusal in check_recovery_backups(site) for way in refusal.ways)
    return [*ways, remedies.open_service(host, "then finish the failover")] if ways else []


def goes_without_backups(goal: Goal, site: Site) -> bool:
    """Return whether the restored cluster's backups cannot be enabled, and the operator has overridden that refusal."""
    refusals = check_recovery_backups(site)
    return bool(refusals) and all(refusal.is_accepted(goal.accept) for refusal in refusals)


# -- the canary --------------------------------------------------------------------------------------------------------


def canary_can_be_written(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Production must accept a canary write, because a backup without the canary proves nothing.

    A recovery does not wait for the canary.
    """
    if goal.kind != "test_node" and (closed := _check_closed_vault(CANARY, site)):
        yield closed
    if step.purpose != RECOVERY:
        failures = (replace(one, message=f"it cannot be used: {one.message}") for one in site.canary_problems)
        yield from build_module_refusals("the canary", failures)


def backup_has_canary(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A rehearsal's backup must be newer than the canary keys, or the rehearsal would fail after a full restore."""
    backup = site.find_numbered_backup(step.backup)
    if goal.kind != "rehearse" or not backup or not backup.taken:
        return
    if format_utc_time(backup.taken.latest) >= site.canary_since:
        return
    made = "were never written" if site.canary_since == NEVER else f"were created at {site.canary_since}"
    why = f"the backup was taken at {backup.taken.text}, but the canary keys {made}"
    yield Refusal("CANARY_NOT_IN_BACKUP", step.host, why, remedies.BACK_UP, DELAY)


def canary_can_be_checked(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The canary must be usable.

    It is the only way to prove that keys decrypt and to tell which cluster clients reach.
    """
    yield from check_command_hosts([CANARY], site)
    if closed := _check_closed_vault(CANARY, site):
        yield closed
    elif CANARY in site.unset or _has_failed_key_check(goal, site):
        yield refuse_unproved_keys(goal, step.host, site)


def _has_failed_key_check(goal: Goal, site: Site) -> bool:
    """Return whether the canary check has failed on the restored cluster.

    Between a restore and its key check, any recorded failure belongs to a previous cluster.
    """
    steps = [step.kind.name for step in goal.done if step.kind.name in ("restore", "check_keys")]
    is_unchecked = steps[-1:] == ["restore"]
    return goal.traits.is_failover and bool(site.canary_problems) and not is_unchecked


def refuse_unproved_keys(goal: Goal, host: str, site: Site) -> Refusal:
    """Return the refusal for keys that cannot be checked, or whose check has failed, in the cluster on a host."""
    if CANARY in site.unset:
        why = f"without {CANARY}, the run cannot check that keys decrypt or which cluster clients are reaching"
        # A rehearsal without a key check proves nothing, so it cannot override this refusal.
        risk: Risk | None = None if goal.kind == "rehearse" else OLDER_DATA
        remedy = _advise_on_missing_variable(CANARY, site)
        return Refusal("CANARY_NOT_PROVED", CANARY, why, remedy, risk, seen=("unset",))
    failures = [f"{reason.code}: {reason.message}" for reason in site.canary_problems]
    why = f"the canary check could not confirm that keys decrypt on {host}. {'; '.join(failures)}"
    advice = next((reason.ways for reason in site.canary_problems), ())
    remedy = [*advice, remedies.vouch_for_keys(host)]
    return Refusal("CANARY_NOT_PROVED", CANARY, why, remedy, OLDER_DATA, seen=(site.nodes[host].cluster,))


# -- the appliance -----------------------------------------------------------------------------------------------------


def cluster_is_understood(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The cluster's pods and ring must be readable, or a join could never be confirmed as complete.

    The operator may take that risk if the node is needed urgently.
    """
    yield from _refuse_mismatches(site.clusters.get(step.cluster), DELAY)


def guest_could_be_removed(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Production's pods and ring must be readable, or the DR node could not be removed again after joining."""
    yield from _refuse_mismatches(site.clusters.get(step.cluster), None)


def own_cluster_will_be_understood(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Production's pods and ring must be readable, or ``test_dr_node`` would never detect its own cluster."""
    if goal.kind == "test_node":
        yield from _refuse_mismatches(site.production_cluster(), DELAY)


def _refuse_mismatches(cluster: Cluster | None, risk: Risk | None) -> t.Iterator[Refusal]:
    if cluster:
        for reason in cluster.misfits:
            yield Refusal(reason.code, cluster.name, reason.message, reason.ways, risk)


SETUP_RULES = frozenset(
    {
        is_set_up,
        config_fits,
        address_can_be_replaced,
        members_agree_on_the_config,
        backups_can_be_enabled,
        canary_can_be_written,
        backup_has_canary,
        canary_can_be_checked,
        cluster_is_understood,
        guest_could_be_removed,
        own_cluster_will_be_understood,
    }
)
