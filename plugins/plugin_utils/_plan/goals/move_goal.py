# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The goal of ``move_production`` and ``fail_back``: move production to another site while it is running.

No side effects.
"""

from __future__ import annotations

from ..facts.goal_facts import find_move_sides, may_leave
from ..plan_types import Goal, Step
from ..site import NONE, Backup, Cluster, Site
from ..steps.host_steps import RESET
from ..steps.member_steps import AWAIT_QUORUM, JOIN, LOWER_COPIES, REMOVE
from ..steps.service_steps import CHECK_SERVICE, REDIRECT
from ..steps.store_steps import BACK_UP, RECORD_MEMBERS, RECORD_MOVE, SHIP, VERIFY
from .common import must_finish_redirection, plan_config_copy, plan_member_record
from .member_goals import (
    plan_cluster_growth,
    plan_database_repair,
    plan_lowering_before_removal,
    plan_lowering_copies,
    plan_removed_host_wipe,
)


def move_production(goal: Goal, site: Site) -> Step | None:
    """Goal: the target hosts are production's only members and serve clients, and the old hosts are prepared DR nodes.

    The operator approves the move in three stages. At one point, both sites have the same number of members, and losing
    either site stops writes. Stage 2 therefore enters and leaves that state without waiting for a backup.
    """
    production = site.production_with_quorum()
    if not production:
        return Step(AWAIT_QUORUM, cluster=site.production().cluster)
    stages = _MoveStages(goal, production, site)

    # Stage 1: new nodes join for as long as the old site keeps its majority. Then a backup is taken.
    step = stages.tidy_up() or stages.join_a_minority() or stages.keep_a_backup()
    if step or not goal.redirect_clients:
        return step

    # Stage 2: the remaining new nodes join and clients are redirected. The stage ends when the new site has the
    # majority, so it removes old nodes as in stage 3 until then. If the sites are equal, one node is removed and wiped.
    if step := stages.join_the_others() or stages.redirect_clients():
        return step
    if stages.members.new_site_has_majority and not goal.accepted_by_person:
        return stages.check_after_removal()

    # Stage 3: the old nodes are removed one at a time. ``tidy_up`` wipes each before the next one leaves.
    if stages.members.leaving:
        return stages.remove_next_node()
    return stages.finish()


class _MoveStages:
    """The stages of a move. Each method returns its next step, or None if it has nothing to do."""

    def __init__(self, goal: Goal, production: Cluster, site: Site) -> None:
        self._goal = goal
        self._production = production
        self._site = site
        self.members = find_move_sides(goal, site)

    # -- stage 1 ------------------------------------------------------------------------------------------------------
    def tidy_up(self) -> Step | None:
        """Remove dead members, record production and the move, and wipe hosts that have left or are about to join."""
        production = self._production
        if dead := (production.members - production.up) & self._goal.dead_nodes:
            return Step(REMOVE, node=min(dead), cluster=production.name)
        store = self._site.store
        if self.members.leaving and not self.members.are_equal and store and not store.knows(production.name):
            return Step(RECORD_MEMBERS, cluster=production.name)
        return (
            self._record_the_beginning()
            or plan_removed_host_wipe(self._old_hosts(), production, self._site)
            or self._wipe_other_clusters()
        )

    def _record_the_beginning(self) -> Step | None:
        """Record the move, so that later runs of any playbook know that it is unfinished."""
        hosts = frozenset(self._goal.hosts)
        is_recorded = self._site.move is not None and frozenset(self._site.move.hosts) == hosts
        if is_recorded or not self.members.leaving:
            return None
        return self._record_move(hosts)

    def _record_move(self, hosts: frozenset[str]) -> Step | None:
        """Return the step that records the move to these hosts (or its end), if the store can record it."""
        store = self._site.store
        name = self._production.name
        is_current = store is not None and store.knows(name) and not store.has_missed(name)
        step = Step(RECORD_MOVE, nodes=hosts, cluster=name)
        return step if is_current and self._site.can_record and step not in self._goal.done else None

    def _wipe_other_clusters(self) -> Step | None:
        """Wipe new hosts that belong to another cluster, because its nodes would contact the joining hosts."""
        for host in self._goal.hosts:
            cluster = self._site.cluster_on(host)
            if cluster and cluster != self._production:
                return Step(RESET, host, cluster=cluster.name)
        return None

    def join_a_minority(self) -> Step | None:
        """Join new nodes, stopping one short of the old site's node count.

        If there is only one old node, join them all.
        """
        hosts = self._new_hosts()
        old = len(self.members.leaving)
        if old > 1 and old > len(self.members.staying):
            hosts = hosts[: old - 1]
        return plan_cluster_growth(self._goal, hosts, self._production, self._site)

    def keep_a_backup(self) -> Step | None:
        """Ensure that the store has a backup, unless the sites are equal or stage 3 is next and will take one."""
        stage_3_is_next = self._clients_have_moved() and self.members.new_site_has_majority
        if self.members.are_equal or stage_3_is_next:
            return None
        return self._secure(needs_new_backup=self._goal.did(JOIN))

    # -- stage 2 ------------------------------------------------------------------------------------------------------
    def join_the_others(self) -> Step | None:
        return plan_cluster_growth(self._goal, self._new_hosts(), self._production, self._site)

    def redirect_clients(self) -> Step | None:
        if self._clients_have_moved():
            return None
        return self._repair_and_check() or Step(REDIRECT, self._goal.first_host, nodes=self.members.staying)

    # -- stage 3 ------------------------------------------------------------------------------------------------------
    def remove_next_node(self) -> Step:
        """Return the next step towards removing an old node.

        The removal is preceded by a new backup, a database repair and a service check.
        """
        if self.members.new_site_has_majority and (step := self._secure(needs_new_backup=True)):
            return step
        last_name_first = sorted(self.members.leaving, reverse=True)
        node = min(last_name_first, key=self._worth_as_dr_node)
        return (
            plan_lowering_copies(self._goal, self._production)
            or plan_lowering_before_removal(node, self._goal, self._production)
            or self._repair_and_check()
            or Step(REMOVE, node=node, cluster=self._production.name)
        )

    def _worth_as_dr_node(self, name: str) -> tuple[int, int]:
        """Rank a node by how many backups it has decrypted and may be able to decrypt, so that spare nodes
        leave first.
        """
        opened = 0
        may_open = 0
        for target in [node.seal_target for node in self._site.nodes.values() if node.name == name]:
            opened += sum(target.is_in(backup.opened_on) for backup in self._site.backups)
            may_open += sum(target.is_in(backup.may_open_on) for backup in self._site.backups)
        return opened, may_open

    def finish(self) -> Step | None:
        """Adjust the replica counts, check the service, copy config.yaml to the old hosts and record the move's end."""
        if step := plan_lowering_copies(self._goal, self._production) or self.check_after_removal():
            return step
        for host in self._old_hosts():
            if step := plan_config_copy(host, self._site):
                return step
        if step := plan_member_record(self._production, self._site):
            return step
        return self._record_move(NONE) if self._site.move else None

    def check_after_removal(self) -> Step | None:
        return self._check_service() if self._goal.did(REMOVE) else None

    # -- parts shared by several stages --------------------------------------------------------------------------------
    def _new_hosts(self) -> list[str]:
        """Return the target members in join order, starting with the hosts that are already members."""
        return sorted(self._goal.hosts, key=lambda host: self._site.nodes[host].name not in self.members.staying)

    def _old_hosts(self) -> list[str]:
        """Return the other hosts that the operator has allowed to leave."""
        others = [host for host in self._site.nodes if host not in self._goal.hosts]
        return [host for host in others if may_leave(self._goal, self._site.nodes[host].name, self._site)]

    def _clients_have_moved(self) -> bool:
        """Return whether clients have stopped using the leaving nodes.

        Behind a load balancer, the only evidence is that this run has redirected them.
        """
        if not self.members.leaving:
            return True
        if self._site.is_balanced:
            return self._goal.did(REDIRECT)
        is_recorded = self._site.move is None or self._site.move.redirected
        is_unfinished = not is_recorded and must_finish_redirection(self._goal, self._site)
        return self._site.service <= self.members.staying and not is_unfinished

    def _repair_and_check(self) -> Step | None:
        return plan_database_repair(self._goal, self._production) or self._check_service()

    def _check_service(self) -> Step | None:
        """Write a canary value and read it as a client, unless this has been done since the last change."""
        if self._goal.did(CHECK_SERVICE, since=(JOIN, REMOVE, LOWER_COPIES, BACK_UP)):
            return None
        return Step(CHECK_SERVICE, self._goal.first_host)

    def _secure(self, needs_new_backup: bool) -> Step | None:
        """Ensure that the store has a verified backup that every leaving node can decrypt later, as a DR node.

        :param needs_new_backup: require a backup that this run took after its most recent join or redirection
        """
        was_taken = self._goal.did(BACK_UP, since=(JOIN, REDIRECT))
        if was_taken and any(self._fits(delivery, was_taken) for delivery in self._site.unshipped or ()):
            return Step(SHIP)
        with_present_key = [
            backup for backup in self._site.backups if backup.key_rotations >= self._production.key_rotations
        ]
        newest = next((backup for backup in reversed(with_present_key) if self._fits(backup, was_taken)), None)
        if not newest or (needs_new_backup and not was_taken):
            return plan_database_repair(self._goal, self._production) or Step(BACK_UP, cluster=self._production.name)
        return None if newest.verified else Step(VERIFY, backup=newest.number)

    def _fits(self, backup: Backup, was_just_taken: bool) -> bool:
        """Return whether this is a good, recent production backup that is golden for every leaving node with DSM."""
        if backup.cluster != self._production.name or backup.is_damaged or backup.suspect:
            return False
        if backup.is_old and not was_just_taken:
            return False
        leaving = self.members.leaving & self._production.working
        nodes = [node for node in self._site.nodes.values() if node.name in leaving]
        return all(node.seal_target.is_in(backup.sealed_for) for node in nodes)
