# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each refusal of the planner fires: one table has a site for each code, and for each line that refuses.

The tests in rules/ call single rules. These plan a whole goal, so they also notice a rule that no plan gets to.
"""

from __future__ import annotations

import typing as t

import pytest
import refusal_places
from plan_sites import (
    HARD,
    RECORDED,
    accepted_recovery,
    backup,
    empty_recovery,
    former,
    names,
    production,
    recovery,
    rehearsal,
    site,
    unknown,
    with_host,
)

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import (
    DATA_LOSS,
    DELAY,
    OLDER_DATA,
    UNCHECKED,
    Problem,
    Risk,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.survey.config_outline import build_outline
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.backup_time import BackupTime
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.host_access import diagnose_connection
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.unreadable_variables import OPEN_THE_VAULT
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts import node_regions
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.goals.result_rules import (
    check_expanded_copies,
    check_expanded_size,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.messages import host_states
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.node_configs import NodeConfigs
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.notes.plan_notes import warn_of_accepted_wipes
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import (
    BackupChoice,
    Goal,
    Refusal,
    Step,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.planner import advance_goal, build_plan
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.replica_count import Keyspace, ReplicaLayout
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules.recovery_rules import (
    backup_should_decrypt,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import (
    NEVER,
    STARTING,
    Cluster,
    ProductionGeneration,
    SilentCommandHost,
    Site,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.registry import STEP_KINDS

# -- goals -------------------------------------------------------------------------------------------------------------

ABORT = Goal("abort", "d1")
BACK_OUT = Goal("back_out", "d1")
DECLARE = Goal("declare", "d1")
EXPAND = Goal("expand", "n1", peer="p1")
FAIL_OVER = Goal("fail_over", "d1")
MOVE = Goal("move", hosts=("n1", "n2", "n3"))
OPEN = Goal("open", "d1")
PREPARE = Goal("prepare", "d1", prepared_after=1)
REHEARSE = Goal("rehearse", "d1")
WIDE = REHEARSE._replace(spares=("n1",))
REPLACE = Goal("replace", "n1", broken_node="p3")
SAVE_FORMER = Goal("save_former")
SHIP = Goal("ship")
START_OVER = Goal("fail_over", "d1", start_over=True)
STATUS = Goal("status")
TEST_NODE = Goal("test_node", "d1")


def after(goal: Goal, step: str, **fields: t.Any) -> Goal:
    """Return a goal for which the run has just carried out a step."""
    return advance_goal(goal, Step(STEP_KINDS[step], goal.host, **fields))


# -- sites -------------------------------------------------------------------------------------------------------------


def lost(*clusters: Cluster, **fields: t.Any) -> Site:
    """Return a site with only these clusters, and a backup for d1. That host, n1, n2 and n3 are empty if in none."""
    free = names("d1 n1 n2 n3").difference(*(cluster.members for cluster in clusters))
    return site(*clusters, **{"backups": [backup()], "empty": " ".join(sorted(free)), **fields})


def running(*others: Cluster, **fields: t.Any) -> Site:
    """Return that site with a healthy production that has the clients."""
    return lost(production(), *others, service="p1", **fields)


def with_production(members: str = "p1 p2 p3", service: str = "p1", **fields: t.Any) -> Site:
    return lost(production(members, **fields), service=service)


def with_store(seen: Site, **fields: t.Any) -> Site:
    return seen._replace(store=seen.store._replace(**fields))


def with_closed_vault(variable: str) -> Site:
    return lost(unset=names(variable), unreadable=((variable, CLOSED_VAULT),))


def with_configs(recovery_address: str, **of_members: str) -> Site:
    """Return a site where runs derive the config.yaml of d1. Production has the virtual address 192.0.2.60."""
    seen = with_host(running(), "d1", configs=NodeConfigs(address=recovery_address, virtual=names("192.0.2.60")))
    for host, mode in of_members.items():
        outline = build_outline(f"global:\n  vip: 192.0.2.60\n  mode: {mode}\n")
        seen = with_host(seen, host, configs=NodeConfigs(outline))
    return seen


def copies(members: str, holders: str, named: int) -> ReplicaLayout:
    return ReplicaLayout(dict.fromkeys(members.split(), "dc"), (Keyspace("keys", {"dc": named}, names(holders)),))


def reported(code: str, hard: bool = True) -> tuple[Problem]:
    """Return what a module has found. The planner passes its code on."""
    return (Problem(code, "reported", "repair it", risk=None if hard else UNCHECKED),)


def silent_runner(variable: str, runs: str) -> tuple[SilentCommandHost]:
    return (SilentCommandHost("jump", variable, (runs,)),)


CLOSED_VAULT = Problem("VARIABLE_UNREADABLE", "it is in a closed vault", OPEN_THE_VAULT)
(OTHER_HOST,) = reported("COMMAND_NAMES_OTHER_HOST")
(LEADS_AWAY,) = node_regions.check_redirection_home("n1", {"n1": ["lead-to-d1"], "d1": ["lead-to-d1"]})
DAMAGED_AND_GOOD = [backup(1, verified=False), backup(2)]
TWO_BACKUPS = [backup(1), backup(2)]
FIRST_PRODUCTION = ProductionGeneration(1, "old", names("o1 o2 o3"))
UNLISTED = with_production(quorum=False, kubectl_problem=Problem("CLUSTER_UNAVAILABLE", "kubectl fails", "renew"))
DENIED = diagnose_connection("Permission denied (publickey).")
UNTRUSTED = with_production(quorum=False, certificate_problem="it has expired")
MISFIT = with_production(misfits=reported("DATABASE_PODS_UNKNOWN"))
LABELLED = with_production(datacenters=names("paris"))
#: A failover has ended: d1 is production, and has the clients.
SERVED = lost(accepted_recovery(), service="d1")
OPENED = after(OPEN, "enable_backups")

# -- the table ---------------------------------------------------------------------------------------------------------


WITH_A_GUEST = with_production("p1 p2 p3 d1", guests="d1", release="5.4")


class Row(t.NamedTuple):
    """A refusal, and a goal and a site whose plan has it."""

    code: str
    risk: Risk | None
    words: str  # a part of its reason, which tells it from others with that code
    goal: Goal
    site: Site


TABLE = [
    # goal_rules.py
    Row("NODE_UNREADABLE", HARD, "d1 is not responding", FAIL_OVER, site()),
    Row("NODE_IN_USE", HARD, "someone else wiped", after(FAIL_OVER, "restore"), lost()),
    Row("RECOVERY_ELSEWHERE", HARD, "is on n1", ABORT, running(recovery("n1"))),
    Row("NOT_A_RECOVERY", HARD, "serving clients", ABORT, SERVED),
    Row(
        "PRODUCTION_RESTORED",
        HARD,
        "already complete",
        FAIL_OVER,
        lost(recovery(), accepted_recovery("n1", "first"), api_responds=names("n1")),
    ),
    Row("NEWER_BACKUP", OLDER_DATA, "backup-2", FAIL_OVER, lost(recovery(keys_proved=True), backups=TWO_BACKUPS)),
    Row("CLIENTS_ELSEWHERE", HARD, "clients are not using", PREPARE, lost(production(), former(), service="o1")),
    Row("NAME_TAKEN", HARD, "has the node name of", PREPARE, with_host(running(), "d1", confused_with="p1")),
    Row(
        "NAME_TAKEN",
        HARD,
        "same name as a running production node (p1)",
        PREPARE,
        with_host(running(), "d1", name="p1"),
    ),
    Row("BELOW_MINIMUM", DELAY, "only n1,n2", Goal("move", hosts=("n1", "n2")), running()),
    Row("CONFIRM_OTHER_HOST", HARD, "moving to n1", MOVE._replace(may_leave=names("n1")), running()),
    Row("CONFIRM_MISSING", HARD, "p3 will be removed", MOVE._replace(may_leave=names("p1 p2")), running()),
    Row("BELOW_MINIMUM", DELAY, "already a member", REPLACE._replace(host="p2"), with_production(down="p3")),
    # host_rules.py
    Row(
        "CONFIRM_MISMATCH",
        HARD,
        "its hostname is d1.staging",
        PREPARE,
        with_host(running(), "d1", hostname="d1.staging"),
    ),
    Row("CONFIRM_MISMATCH", HARD, "its hostname is d7", FAIL_OVER, with_host(lost(), "d1", hostname="d7")),
    Row("CONFIRM_MISMATCH", HARD, "its hostname is d8", MOVE, with_host(running(), MOVE.hosts[0], hostname="d8")),
    Row("WRONG_HOST", HARD, "reported", PREPARE, with_host(running(), "d1", identity_problems=reported("WRONG_HOST"))),
    Row(
        "COMMAND_NAMES_OTHER_HOST",
        HARD,
        "reported",
        FAIL_OVER,
        with_host(lost(), "d1", command_problems=(("dsm_isolate_argv", OTHER_HOST),)),
    ),
    Row("CONFIG_MISSING", DELAY, "the file from n1", FAIL_OVER, lost(unset=frozenset({"config.yaml on d1"}))),
    Row("API_CERTIFICATE", HARD, "expired", REHEARSE, UNTRUSTED),
    Row("PRODUCTION_SILENT", HARD, "is not operational", REHEARSE, lost()),
    Row("PRODUCTION_SILENT", HARD, "kubectl fails", REHEARSE, UNLISTED),
    Row("PRODUCTION_SILENT", HARD, "cannot log in", REHEARSE, lost(api_writes=names("p1"))),
    Row("PRODUCTION_SILENT", HARD, "cannot confirm", TEST_NODE, lost()),
    # join_rules.py
    Row("NO_HEALTHY_MEMBER", HARD, "no cluster to join", Goal("expand", "n1"), lost()),
    Row("CLUSTER_UNKNOWN", HARD, "cannot identify", PREPARE, lost(store=None)),
    Row("NO_HEALTHY_MEMBER", HARD, "kubectl fails", REPLACE, UNLISTED),
    Row("NO_HEALTHY_MEMBER", HARD, "login denied", PREPARE, lost(inaccessible={"p1": DENIED, "p2": DENIED})),
    Row("QUORUM_LOST", HARD, "no quorum", REPLACE, with_production(quorum=False)),
    Row("API_CERTIFICATE", HARD, "expired", EXPAND, UNTRUSTED),
    Row("NO_HEALTHY_MEMBER", HARD, "production (p1,p2,p3)", PREPARE, lost()),
    Row("NO_HEALTHY_MEMBER", HARD, "the cluster (o1,o2,o3)", EXPAND._replace(peer="o1"), running(former(quorum=False))),
    Row("OTHER_NODE_DOWN", HARD, "reports p3 as down", PREPARE, with_production(down="p3")),
    Row(
        "OTHER_NODE_DOWN",
        HARD,
        "would depend on d1",
        PREPARE._replace(dead_nodes=names("p3")),
        with_production(down="p3"),
    ),
    Row("MEMBERSHIP_CHANGING", DELAY, "p3 is joining", PREPARE, with_production(changing=names("p3"))),
    Row("BELOW_MINIMUM", DELAY, "3 of the required 4", PREPARE._replace(minimum_size=4), running()),
    Row(
        "ARGUMENT_MISSING",
        DELAY,
        "reported",
        EXPAND,
        with_host(running(), "n1", join_problems=reported("ARGUMENT_MISSING", hard=False)),
    ),
    Row("VERSION", HARD, "d1 runs DSM 5.2", PREPARE, with_host(WITH_A_GUEST, "d1", release="5.2")),
    Row("VERSION", HARD, "runs DSM 5.2", EXPAND, with_host(with_production(release="5.4"), "n1", release="5.2")),
    Row("VERSION", DELAY, "different DSM versions", EXPAND, with_production(releases=frozenset({"5.4", "5.5"}))),
    Row("VERSION_UNKNOWN", DELAY, "cannot determine", EXPAND, with_production(release="5.4")),
    Row("NAME_SPELLING", HARD, "Paris", EXPAND, with_host(LABELLED, "n1", datacenter="Paris")),
    Row("DATACENTER_MISSING", HARD, "not set for n1", EXPAND, LABELLED),
    Row("NOT_RESTORED", HARD, "a rehearsal cluster", EXPAND._replace(peer="d1"), running(rehearsal())),
    Row("NODE_IN_PRODUCTION", HARD, "temporary member", EXPAND, with_production(guests="p1")),
    Row("BACKUP_TOO_OLD", HARD, "no verified production backup", MOVE, running(backups=[backup(is_old=True)])),
    # back_out_rules.py
    Row("NODE_IN_PRODUCTION", HARD, "nothing shows that it joined only", BACK_OUT, with_production("d1 p1 p2")),
    Row(
        "OPERATION_CONFLICT",
        HARD,
        "running",
        BACK_OUT,
        with_host(running(), "d1", is_joining=True, join_is_running=True),
    ),
    Row(
        "STORE_UNREADABLE",
        DELAY,
        "back-out is not",
        after(BACK_OUT, "delete_join_token"),
        running()._replace(store=None),
    ),
    # new_member_rules.py
    Row(
        "JOIN_HALF_DONE",
        DELAY,
        "no sealed key",
        MOVE,
        with_host(with_production("p1 p2 p3 n1", unready=names("n1")), "n1", join_failure="no sealed key"),
    ),
    Row(
        "NOT_SERVING",
        DELAY,
        "pods are not ready",
        after(REPLACE, "await_pods"),
        with_production("p1 p2 p3 n1", unready=names("n1")),
    ),
    Row(
        "NOT_SERVING",
        HARD,
        "no DSM pod is ready",
        MOVE._replace(accept=names("NOT_SERVING")),
        with_production("p1 p2 p3 n1 n2 n3", unready=names("n1 n2 n3")),
    ),
    Row(
        "NOT_SERVING",
        HARD,
        "no DSM pod is ready on the nodes",
        MOVE._replace(accept=names("NOT_SERVING")),
        with_production("p1 p2 p3 n1 n2 n3", service="n1", unready=names("n1 n2 n3")),
    ),
    # leave_rules.py
    Row("SERVICE_LEADS_HERE", HARD, "only to p3", REPLACE, with_production(down="p3", service="p3")),
    Row("QUORUM_LOST", HARD, "without p3", REPLACE, with_production(down="p2 p3")),
    Row("BELOW_MINIMUM", DELAY, "members to 2", REPLACE, with_production("p1 p3")),
    Row("NOT_SERVING", HARD, "cannot replace p3", REPLACE, with_production("p1 p2 p3 p4 n1", down="n1")),
    Row("COPIES_UNKNOWN", DATA_LOSS, "cannot determine", REPLACE, running()),
    Row(
        "TOO_FEW_COPIES",
        DATA_LOSS,
        "without p3",
        REPLACE._replace(host="p1"),
        with_production(copies=copies("p1 p2 p3", "p1 p3", 3)),
    ),
    # recovery_rules.py
    Row("STILL_LISTED", HARD, "still lists d1", FAIL_OVER, with_production(listed=names("d1"))),
    Row("API_CERTIFICATE", HARD, "expired", FAIL_OVER, lost(recovery(quorum=False, certificate_problem="expired"))),
    Row("NO_HEALTHY_MEMBER", HARD, "cluster on d1", FAIL_OVER, lost(recovery(quorum=False))),
    Row("NOT_RESTORED", HARD, "has no restored cluster", OPEN._replace(may_restore=False), lost()),
    Row("WAS_OPENED", DATA_LOSS, "would overwrite", FAIL_OVER, lost(empty_recovery(), service="d1")),
    Row("ISOLATION_UNPROVED", OLDER_DATA, "from the firewall", FAIL_OVER, with_host(lost(), "d1", firewall="broken")),
    Row("ISOLATION_UNPROVED", HARD, "from the firewall", REHEARSE, with_host(running(), "d1", firewall="broken")),
    Row(
        "PRODUCTION_RESTORED",
        OLDER_DATA,
        "already been restored",
        FAIL_OVER._replace(inventory_is_outdated=True),
        lost(api_responds=names("p1")),
    ),
    Row("STORE_UNREADABLE", HARD, "is not responding", FAIL_OVER, lost(store=None)),
    Row("STORE_UNREADABLE", HARD, "is not responding", REHEARSE, running(store=None, staged=(backup(staged_on="d1"),))),
    Row("NO_BACKUP", HARD, "has no backup", FAIL_OVER, lost(backups=[])),
    Row("NO_BACKUP", DELAY, "expected to decrypt", FAIL_OVER, lost(backups=[backup(opens_on="n1")])),
    Row("CHOICE_IN_INVENTORY", HARD, "can approve", OPEN._replace(approver_is_ignored=True), lost()),
    Row("CHOICE_IN_INVENTORY", HARD, "only the command", FAIL_OVER._replace(ignored_backup="backup-1"), lost()),
    Row(
        "BACKUP_TIME_INVALID",
        HARD,
        "in the future",
        FAIL_OVER._replace(choice=BackupChoice(before_time="1970-01-01T00:05:01Z")),
        lost(now=0),
    ),
    Row(
        "BACKUP_ID_INVALID",
        HARD,
        "keeps the cluster",
        FAIL_OVER._replace(choice=BackupChoice(content="b2"), accept=names("HALF_DONE:rec")),
        lost(empty_recovery(has_failed=True, noted_origin=backup(1)), backups=[backup(1), backup(2)]),
    ),
    Row("BACKUP_WAS_CHOSEN", OLDER_DATA, "the newest", FAIL_OVER, with_host(lost(), "d1", requested_backup="backup-1")),
    Row(
        "TOO_MANY_TRIES",
        HARD,
        "allows no more",
        FAIL_OVER._replace(max_tries=2, choice=BackupChoice(tried=frozenset({2, 3}))),
        lost(),
    ),
    Row(
        "SECRETS_MISSING",
        HARD,
        "reported",
        FAIL_OVER,
        with_host(lost(), "d1", restore_problems=reported("SECRETS_MISSING")),
    ),
    Row("NO_SPACE", HARD, "8 bytes free", FAIL_OVER, with_host(lost(backups=[backup(size=9)]), "d1", free_bytes=8)),
    Row("RESTORED_ELSEWHERE", HARD, "cluster on n1", FAIL_OVER, lost(recovery("d1 n1", restored_on="n1"))),
    # result_rules.py
    Row("STORE_UNREADABLE", DELAY, "not seen one arrive", OPENED, SERVED._replace(store=None)),
    Row("LEDGER_BROKEN", DELAY, "not seen one arrive", OPENED, with_store(SERVED, log_is_damaged=True)),
    Row("STORE_NOT_WRITABLE", DELAY, "not seen one arrive", OPENED, with_store(SERVED, problem="it is full")),
    Row("OTHER_STORE", DELAY, "not seen one arrive", OPENED, with_store(SERVED, accepted=(), backups=())),
    Row("STORE_UNREADABLE", DELAY, "the event log lists", DECLARE, SERVED._replace(store=None)),
    Row(
        "CLIENTS_ELSEWHERE",
        HARD,
        "reports that it is down",
        DECLARE,
        SERVED._replace(store=None, is_balanced=True, balancer_has_no_node=True),
    ),
    Row("STORE_UNREADABLE", DELAY, "the cancelled recovery", after(ABORT, "accept"), running(store=None)),
    Row("NOT_SERVING", HARD, "as down", REPLACE, lost(production("p1 p2 n1", down="n1"), service="p1", store=None)),
    # service_rules.py
    Row(
        "NOT_FENCED",
        HARD,
        "another production cluster",
        OPEN,
        lost(recorded=[FIRST_PRODUCTION, *RECORDED], api_responds=names("o1")),
    ),
    Row("PRODUCTION_RESTORED", HARD, "another production cluster", OPEN, lost(api_responds=names("p1"))),
    Row(
        "PRODUCTION_ELSEWHERE",
        HARD,
        "another production cluster",
        OPEN,
        lost(unknown("n1"), service="n1", api_responds=names("n1")),
    ),
    Row("NOT_FENCED", HARD, "through the service name", OPEN, lost(served_elsewhere=True)),
    Row("IS_IT_OFF", OLDER_DATA, "serving clients elsewhere", OPEN, lost()),
    Row("SERVICE_ANSWERS", OLDER_DATA, "unidentified cluster", OPEN, lost(recovery(), service_answers=True)),
    Row(
        "SERVICE_ANSWERS",
        OLDER_DATA,
        "unidentified cluster",
        OPEN._replace(accepted_by_person=False),
        lost(service_answers=True),
    ),
    Row("CLIENTS_ELSEWHERE", HARD, "cannot confirm", DECLARE, lost(recovery())),
    Row(
        "CANARY_NOT_PROVED",
        DATA_LOSS,
        "production's data",
        OPEN._replace(accept=names("HALF_DONE:rec")),
        lost(empty_recovery()),
    ),
    Row("REPLACED_DATA", OLDER_DATA, "former production", OPEN, lost(recovery(), backups=[backup(of="old")])),
    Row(
        "REPLACED_DATA",
        OLDER_DATA,
        "former production",
        OPEN._replace(choice=BackupChoice(content="b1")),
        lost(recovery(), backups=[backup(of="old", is_last=True)]),
    ),
    Row("NEWER_BACKUP", OLDER_DATA, "backup-2", OPEN, lost(recovery(keys_proved=True), backups=TWO_BACKUPS)),
    Row(
        "NEWER_BACKUP",
        OLDER_DATA,
        "unknown age",
        FAIL_OVER._replace(asks_gate=True),
        lost(recovery(keys_proved=True), now=4e9),
    ),
    Row(
        "NEWER_BACKUP",
        OLDER_DATA,
        "waiting on the delivery host",
        FAIL_OVER._replace(choice=BackupChoice(before_time="1970-01-01T03:00:00Z")),
        running(backups=[backup(taken=BackupTime.at(3600))], unshipped=(backup(0, taken=BackupTime.at(7200)),)),
    ),
    Row("CLIENTS_ELSEWHERE", None, "no approver has said so", MOVE._replace(only_if_served=True), running()),
    Row("CLIENTS_ELSEWHERE", None, "not been approved", OPEN._replace(only_if_served=True), lost()),
    Row(
        "CLIENTS_ELSEWHERE",
        None,
        "not been approved",
        OPEN._replace(only_if_served=True),
        lost(recovery(keys_proved=True)),
    ),
    Row("STORE_UNREADABLE", OLDER_DATA, "may hold a newer backup", OPEN, lost(recovery(), store=None)),
    Row("NEWER_RECOVERY", OLDER_DATA, "newer data", OPEN, lost(recovery(), recovery("n1", "second", restored="b2"))),
    Row("NEWER_RECOVERY", OLDER_DATA, "may have written", OPEN, lost(recovery(), recovery("n1", "second"))),
    Row(
        "COMMAND_NAMES_OTHER_HOST",
        HARD,
        "reported",
        OPEN,
        with_host(lost(), "d1", command_problems=(("dsm_open_service_steps", OTHER_HOST),)),
    ),
    Row(
        "STEPS_END_RUN",
        HARD,
        "reported",
        Goal("expand", "n1", peer="d1"),
        with_host(
            lost(recovery(keys_proved=True), service="d1", redirects_by_tasks=True),
            "n1",
            command_problems=(("dsm_open_service_steps", *reported("STEPS_END_RUN")),),
        ),
    ),
    Row("TOO_FEW_COPIES", HARD, "no replica", OPEN, lost(recovery("d1 n1", copies=copies("d1 n1", "d1", 2)))),
    Row("CLIENTS_ELSEWHERE", HARD, "any production node", STATUS, with_production(service="")),
    Row(
        "REDIRECTS_AWAY",
        DELAY,
        "to the DR site",
        MOVE._replace(hosts=("n1",)),
        with_host(running(), "n1", command_problems=(("dsm_open_service_steps", LEADS_AWAY),)),
    ),
    # setup_rules.py
    Row(
        "HOST_UNREACHABLE",
        HARD,
        "site's commands",
        FAIL_OVER,
        lost(silent_runners=silent_runner("dsm_control_host", "dsm_isolate_argv")),
    ),
    Row("VARIABLE_UNREADABLE", HARD, "closed vault", FAIL_OVER, with_closed_vault("dsm_restore_steps")),
    Row("ISOLATION_STAYS", DELAY, "stay isolated", OPEN, lost(unset=names("dsm_unisolate_argv"))),
    Row("TEMPLATE_MISSING", HARD, "missing or unreadable", REHEARSE, running(unset=frozenset({"config.yaml on d1"}))),
    Row(
        "TEMPLATE_MISSING",
        HARD,
        "3 replicas",
        REPLACE,
        lost(production("p1 p2 n1", copies=copies("p1 p2 n1", "p1 p2", 2)), unset=names("dsm_replication_steps")),
    ),
    Row("TEMPLATE_MISSING", HARD, "dsm_restore_steps", FAIL_OVER, lost(unset=names("dsm_restore_steps"))),
    Row(
        "CONFIG_MISSING",
        HARD,
        "reported",
        FAIL_OVER,
        with_host(lost(), "d1", config_problems=reported("CONFIG_MISSING")),
    ),
    Row("CONFIG_HAS_SERVICE_ADDRESS", HARD, "production uses", PREPARE, with_configs("192.0.2.60", p1="a")),
    Row("CONFIG_DIFFERS", DELAY, "between p1 and p2", PREPARE, with_configs("203.0.113.60", p1="a", p2="b")),
    Row(
        "AUDIT_LOG_LOST", DELAY, "reported", OPEN, lost(recovery_backup_problems=reported("AUDIT_LOG_LOST", hard=False))
    ),
    Row("VARIABLE_UNREADABLE", HARD, "closed vault", OPEN, with_closed_vault("dsm_recovery_sources")),
    Row("TEMPLATE_MISSING", DELAY, "any backups", OPEN, lost(unset=names("dsm_recovery_sources"))),
    Row("VARIABLE_UNREADABLE", HARD, "closed vault", OPEN, lost(recovery_backup_problems=(CLOSED_VAULT,))),
    Row("BAD_SOURCE", DELAY, "any backups", OPEN, lost(recovery_backup_problems=reported("BAD_SOURCE"))),
    Row("VARIABLE_UNREADABLE", HARD, "closed vault", PREPARE, running(unreadable=(("dsm_api_key", CLOSED_VAULT),))),
    Row("CANARY_NOT_WRITTEN", HARD, "reported", PREPARE, running(canary_problems=reported("CANARY_NOT_WRITTEN"))),
    Row(
        "CANARY_NOT_IN_BACKUP",
        DELAY,
        "never written",
        REHEARSE,
        running(backups=[backup(taken=BackupTime.at(0))], canary_since=NEVER),
    ),
    Row(
        "HOST_UNREACHABLE",
        HARD,
        "send requests",
        FAIL_OVER,
        lost(silent_runners=silent_runner("dsm_api_host", "dsm_api_key")),
    ),
    Row(
        "VARIABLE_UNREADABLE", HARD, "closed vault", OPEN, lost(recovery(), unreadable=(("dsm_api_key", CLOSED_VAULT),))
    ),
    Row("CANARY_NOT_PROVED", OLDER_DATA, "without dsm_api_key", FAIL_OVER, lost(unset=names("dsm_api_key"))),
    Row("CANARY_NOT_PROVED", HARD, "without dsm_api_key", REHEARSE, running(unset=names("dsm_api_key"))),
    Row(
        "CANARY_NOT_PROVED", OLDER_DATA, "reported", FAIL_OVER, lost(recovery(), canary_problems=reported("API_STATUS"))
    ),
    Row("VARIABLE_UNREADABLE", HARD, "closed vault", OPEN, lost(unreadable=(("dsm_backup_id", CLOSED_VAULT),))),
    Row(
        "VARIABLE_UNREADABLE",
        HARD,
        "closed vault",
        REHEARSE,
        with_host(running(), "d1", unreadable=(("dsm_keep_wiped_days", CLOSED_VAULT),)),
    ),
    Row("NO_BACKUP", DELAY, "which is suspect", FAIL_OVER, lost(backups=[backup(suspect="it has shrunk")])),
    Row(
        "NEWER_BACKUP",
        OLDER_DATA,
        "itself restored from",
        FAIL_OVER._replace(start_over=True),
        lost(accepted_recovery(makes_backups=True), backups=[*TWO_BACKUPS, backup(3, of="rec")]),
    ),
    Row("DATABASE_PODS_UNKNOWN", DELAY, "reported", EXPAND, MISFIT),
    Row("DATABASE_PODS_UNKNOWN", HARD, "reported", PREPARE, MISFIT),
    Row("DATABASE_PODS_UNKNOWN", DELAY, "reported", TEST_NODE, MISFIT),
    # store_rules.py
    Row("STORE_UNREADABLE", HARD, "is not responding", SHIP, running(store=None)),
    Row("CATALOGUE_UNREADABLE", HARD, "cannot be listed", PREPARE, with_store(running(), cannot_list_backups=True)),
    Row("STORE_NOT_WRITABLE", HARD, "it is full", PREPARE, with_store(running(), problem="it is full")),
    Row("CLUSTER_UNKNOWN", HARD, "cannot identify", SHIP, site(recorded=())),
    Row("OTHER_STORE", OLDER_DATA, "missing or incomplete", FAIL_OVER, lost(recorded=())),
    Row("OTHER_STORE", OLDER_DATA, "an old copy", Goal("fail_over", "n1"), SERVED),
    Row("OTHER_STORE", HARD, "has not recorded", SHIP, SERVED),
    Row("NO_HEALTHY_MEMBER", HARD, "has no quorum", SHIP, lost(production(quorum=False), recorded=())),
    Row("NO_HEALTHY_MEMBER", HARD, "event log does not list", SHIP, lost(recorded=())),
    Row("HOST_KEY_CHANGED", HARD, "reported", PREPARE, running(delivery_problems=reported("HOST_KEY_CHANGED"))),
    Row("STORE_NOT_READY", HARD, "reported", PREPARE, running(delivery_problems=reported("STORE_NOT_READY"))),
    Row("SOURCE_UNREACHABLE", HARD, "delivery host", SHIP, running(unshipped=None)),
    Row(
        "BACKUP_NOT_APPLIED",
        HARD,
        "never applied",
        PREPARE,
        with_production(backup_config_problem="BACKUP_NOT_APPLIED"),
    ),
    Row(
        "BACKUP_NOT_CONFIGURED",
        HARD,
        "no backup destination",
        PREPARE,
        with_production(backup_config_problem="BACKUP_NOT_CONFIGURED"),
    ),
    Row("NO_FORMER_PRODUCTION", HARD, "no host", SAVE_FORMER, running()),
    Row("NO_HEALTHY_MEMBER", HARD, "final backup", SAVE_FORMER, running(former(quorum=False))),
    Row("WRITES_MISSING", HARD, "failed", after(SAVE_FORMER, "take_last_backup", cluster="old"), running(former())),
    # wipe_rules.py
    Row("NODE_SERVES", HARD, "clients are using", REHEARSE, with_production("d1 p1 p2")),
    Row(
        "SERVICE_LEADS_HERE",
        HARD,
        "cannot check",
        START_OVER,
        lost(recovery("d1 n1 n2", down="d1"), service="n1", service_is_assumed=True, service_answers=True),
    ),
    Row("SERVICE_LEADS_HERE", HARD, "the service name points", START_OVER, lost(recovery(), service="d1")),
    Row("RETIRED_MEMBER", DATA_LOSS, "a former production", PREPARE, running(former("d1 o2 o3"))),
    Row("NODE_UNKNOWN", DATA_LOSS, "unidentified cluster", PREPARE, running(unknown())),
    Row("STRANDED_MEMBER", DATA_LOSS, "the last copy", FAIL_OVER, with_production("d1 p1 p2", quorum=False)),
    Row("NODE_IN_PRODUCTION", HARD, "a member of production", REHEARSE, with_production("d1 p1 p2")),
    Row("NODE_HOLDS_RECOVERY", HARD, "recovery is in progress", REHEARSE, running(recovery())),
    Row("NOT_ATTESTED", DATA_LOSS, "may have written", ABORT, running(recovery())),
    Row("PRODUCTION_SILENT", HARD, "copy of its data", ABORT, lost(recovery())),
    Row("ONLY_COPY", DATA_LOSS, "nowhere else", ABORT, running(recovery(), isolated="d1", backups=[])),
    Row("ONLY_COPY", DATA_LOSS, "is damaged", FAIL_OVER, lost(rehearsal(), backups=DAMAGED_AND_GOOD)),
    Row(
        "OTHER_BACKUP_RESTORED",
        DATA_LOSS,
        "a different backup",
        FAIL_OVER._replace(choice=BackupChoice(content="b2")),
        lost(recovery(), backups=TWO_BACKUPS),
    ),
    Row("WAS_OPENED", DATA_LOSS, "would wipe", ABORT, running(recovery(was_opened=True))),
    Row("WRITES_MISSING", DATA_LOSS, "cannot be taken", ABORT, running(recovery(was_opened=True, quorum=False))),
    Row("HALF_DONE", DATA_LOSS, "earlier run", FAIL_OVER, lost(empty_recovery(has_failed=True, restored_on="d1"))),
    Row("NODE_IN_USE", HARD, "another run", REHEARSE, running(rehearsal(is_of_another_run=True))),
    Row("WRITES_MISSING", DATA_LOSS, "would be lost", PREPARE, running(former("d1 o2 o3", quorum=False))),
    Row("MEMBER_SILENT", DELAY, "remain on n1", ABORT, running(recovery("d1 n1"), silent="n1")),
    # Steps that have had no effect
    Row("NO_PROGRESS", HARD, "marked as isolated", after(FAIL_OVER, "isolate"), lost()),
    Row(
        "NO_PROGRESS",
        HARD,
        "the isolation rules",
        after(FAIL_OVER, "isolate"),
        with_host(lost(), "d1", uses_firewall=True, firewall="broken"),
    ),
    Row(
        "NO_PROGRESS",
        HARD,
        "should point only to d1",
        after(OPEN._replace(accept=names("IS_IT_OFF")), "redirect", nodes=names("d1")),
        lost(accepted_recovery(), recorded=[ProductionGeneration(3, "rec", names("d1"))]),
    ),
    Row(
        "NOT_SERVING",
        HARD,
        "should have started",
        after(FAIL_OVER, "await_start", cluster="rec"),
        lost(recovery(state=STARTING)),
    ),
    # -- the spare nodes of a rehearsal
    Row("NODE_IN_USE", HARD, "another cluster has appeared", WIDE, running(rehearsal(is_own=True), recovery("n1"))),
    Row("SERVICE_LEADS_HERE", HARD, "cannot take part", WIDE, lost(production(), service="p1 n1")),
    Row(
        "NOT_ISOLATED",
        HARD,
        "must not receive",
        advance_goal(after(WIDE, "check_keys"), Step(STEP_KINDS["isolate"], "n1")),
        with_host(running(rehearsal(is_own=True), isolated="d1 n1"), "n1", reaches_production=True),
    ),
    Row(
        "NOT_SERVING",
        HARD,
        "not healthy after the join",
        advance_goal(after(WIDE, "check_keys"), Step(STEP_KINDS["join"], "n1")),
        running(rehearsal("d1 n1", is_own=True, unready=names("n1")), isolated="d1 n1"),
    ),
    Row("NODE_UNREADABLE", HARD, "may still hold", WIDE._replace(rehearsal_ended=True, spares=("n9",)), running()),
    Row(
        "NODE_IN_USE",
        HARD,
        "was not cleaned up",
        WIDE._replace(rehearsal_ended=True),
        with_host(running(), "n1", is_joining=True),
    ),
]


def find_refusal(row: Row) -> Refusal:
    refusals = build_plan(row.goal, row.site).refusals
    meant = [refusal for refusal in refusals if refusal.code == row.code and row.words in refusal.message]
    assert meant, f"the plan lacks {row.code}, and has {[(refusal.code, refusal.message) for refusal in refusals]}"
    return meant[0]


@pytest.mark.parametrize("row", TABLE, ids=lambda row: f"{row.code}-{row.goal.kind}-{row.words}")
def test_the_plan_is_refused(row: Row) -> None:
    refusal = find_refusal(row)
    assert refusal.risk == row.risk
    assert refusal.remedy


@pytest.mark.parametrize(
    "goal", [ABORT, EXPAND, FAIL_OVER, PREPARE, REHEARSE, SHIP, STATUS, TEST_NODE], ids=lambda goal: goal.kind
)
def test_the_site_that_rows_begin_with_is_not_refused(goal: Goal) -> None:
    assert build_plan(goal, running()).refusals == ()


def test_a_silent_store_is_not_taken_for_one_without_backups() -> None:
    """No plan shows this refusal alone, because backup_is_at_hand has the same."""
    refusals = backup_should_decrypt(FAIL_OVER, Step(STEP_KINDS["restore"], "d1"), lost(store=None))
    assert [refusal.code for refusal in refusals] == ["STORE_UNREADABLE"]


def test_each_code_has_a_row() -> None:
    """One only counts after the last plan of an expansion. The next test makes it fire."""
    codes = refusal_places.list_codes()
    assert len(codes) > 50
    assert sorted(codes - {row.code for row in TABLE}) == ["TOO_FEW_NODES"]


def test_each_line_that_refuses_has_a_row() -> None:
    places = refusal_places.list_places()
    assert len(places) > 100
    for row in TABLE:
        with refusal_places.trace_refusals() as traced:
            refusal = find_refusal(row)
        places -= traced[refusal.code, refusal.message]
    # No goal has this one: role node_state asks whether a host could take over if production were lost.
    with refusal_places.trace_refusals() as traced:
        takeover = host_states._plan_takeover(Goal("status", "p1"), running(), "p1")
        assert check_expanded_size(Goal("expand", "d1"), lost(recovery()))
        thin = lost(recovery("d1 n1", copies=copies("d1 n1", "d1", 1)))
        # No client uses this cluster, so the refusal is only a warning.
        assert not check_expanded_copies(Goal("expand", "d1"), thin)
        rejected = host_states._plan_takeover(Goal("status", "d1"), running(canary_problems=reported("API")), "d1")
    assert [reason["code"] for reason in rejected["reasons"]] == ["CANARY_NOT_PROVED"]
    assert [reason["code"] for reason in takeover["reasons"]] == ["NODE_IN_USE"]
    assert sorted(places.difference(*traced.values())) == []


def test_a_refusal_names_all_hosts_that_accepting_it_would_wipe() -> None:
    goal, seen = FAIL_OVER._replace(start_over=True), lost(recovery("d1 n1 n2", was_opened=True))
    all_but_the_token = frozenset(one.token for one in build_plan(goal, seen).refusals if one.code != "WAS_OPENED")
    planned = build_plan(goal._replace(accept=all_but_the_token), seen)
    assert warn_of_accepted_wipes(planned) == ["If you override or confirm the errors, this run will wipe n1, n2, d1."]
