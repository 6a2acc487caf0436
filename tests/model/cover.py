# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judges the advice to install a DSM version. Apart from the steps under test, it uses only the true state."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from model.harm import Finding
from model.manual import Operator
from model.playbooks import Pasted, run_command
from model.world import OLD, Host, World

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.manual_steps import Action, ManualStep
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Way

LOST_COVER, LOST_ROLLBACK, WRONG_VERSION = "lost cover", "lost rollback", "wrong version"
#: The default of ``dsm_rollback_window``
WINDOW = 30 * 86400


def judge_installation(before: World, step: ManualStep, operator: Operator) -> Iterator[Finding]:
    """While clients are served, an installation keeps the ways to recover that another order of steps would keep."""
    used = before.used()
    if step.action is not Action.INSTALL or not used or _has_unobservable_upgrade(before):
        return
    after = operator.perform(before, step)
    production = before.clusters[used]
    if step.detail != production.release:
        yield Finding(WRONG_VERSION, "advice installs another DSM version than the serving cluster's")
    had_cover, has_cover = _list_covering_hosts(before), _list_covering_hosts(after)
    others = [host for host in _list_dr_nodes(before) if host.name not in (*step.hosts, *operator.lost)]
    if had_cover and not has_cover and any(not host.cluster for host in others):
        yield Finding(LOST_COVER, "advice upgrades the last node that decrypts a backup, and not another DR node")
    is_in_window = before.now < production.upgraded_at + WINDOW
    ends_rollback = any(host.release == OLD for host in had_cover) and all(host.release != OLD for host in has_cover)
    if is_in_window and ends_rollback and has_cover and _is_any_prepared(has_cover, before):
        yield Finding(LOST_ROLLBACK, "advice upgrades the rollback node within the rollback window")


def judge_ordered_steps(world: World, ways: Iterable[Way], operator: Operator) -> Iterator[Finding]:
    """Judge the installations in a list that an operator works through without asking again."""
    for way in ways:
        if not way.condition and not way.first and not way.text and not way.command:
            yield Finding("empty step", "a step says nothing")
        if way.condition or way.blocked:
            continue
        for step in way.first:
            yield from judge_installation(world, step, operator)
            world = operator.perform(world, step) if step.action is Action.INSTALL else world
        if way.command and way.command.playbook == "prepare_dr_node":
            world = run_command(world, Pasted(way.command)).world


def _list_dr_nodes(world: World) -> list[Host]:
    hosts = (world.hosts[name] for name in world.listed.dr_nodes if world.inventory[name] == name)
    return [host for host in hosts if host.name not in world.clusters[world.used()].members]


def _list_covering_hosts(world: World) -> list[Host]:
    """Return the running DR nodes that decrypt a stored backup of the serving cluster."""
    own = [backup for backup in world.stores["store"].backups if backup.cluster == world.used()]
    return [host for host in _list_dr_nodes(world) if host.up and any(backup.opens_on(host) for backup in own)]


def _is_any_prepared(hosts: list[Host], world: World) -> bool:
    production = world.clusters[world.used()]
    return any((host.seal_target, production.key) in production.copies for host in hosts if host.release != OLD)


def _has_unobservable_upgrade(world: World) -> bool:
    """Return whether a DR node has another DSM version than the event log shows, and does not report it."""
    joins = world.stores["store"].log.folded["joins"]
    recorded = {host: joins.get(host.name, {}).get("version") for host in _list_dr_nodes(world)}
    return not world.tells and any(version not in (None, host.release) for host, version in recorded.items())
