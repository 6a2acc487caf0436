# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lists the steps that protect production again after a failover or a move. No side effects."""

from __future__ import annotations

import typing as t

from .._base.output.playbook_commands import format_command, format_rehearse_command
from .._cluster.event_log import EventLog
from .._cluster.quorum import ENOUGH
from .fact_harm import rate_fact
from .readiness_types import AT_RISK, GOOD, OBSERVED, ReadinessFact, ReadinessInput
from .second_stores import list_second_stores

_DELIVER_AT_HOME = f"Restore the home site's backup destination in the inventory: {format_command('discover')}"
_LABEL = (
    "Set dsm_relabel_steps to the vendor's commands for moving a database to another data centre "
    f"(docs/options/read-only-mode.md has the format), then: {format_command('label_datacenters')}"
)


def find_production_change_time(log: EventLog) -> str:
    """Return when production was last replaced or moved (UTC), or an empty string."""
    record = log.generation(log.production)
    was_replaced = bool(record.get("backup") or record.get("since"))
    return max(str(record.get("moved_at") or ""), str(record.get("accepted_at") or "") if was_replaced else "")


def _capitalise(text: str) -> str:
    return text[:1].upper() + text[1:]


class ProtectionChecklist:
    """The follow-up tasks after production has changed. Each is either done or has a command that completes it."""

    def __init__(self, known: ReadinessInput) -> None:
        self._known = known
        self._around = known.surroundings
        self._log = known.event_log
        self._since = find_production_change_time(self._log)

    def facts(
        self, dr_node: str, about_dr_nodes: t.Sequence[ReadinessFact], about_kit: t.Sequence[ReadinessFact]
    ) -> list[ReadinessFact]:
        """Return the facts, sorted by the harm of leaving each one unresolved.

        :param dr_node: the node that a recovery would use, if any
        :param about_dr_nodes: the reasons why no DR node is available
        :param about_kit: the report's findings about the recovery kit
        """
        if not self._around.get("members"):
            return []
        if not self._since:
            return [fact for fact in (*self._store(), *self._next_destination()) if fact.state != GOOD]
        can_take_over = [self._done("DR_NODE", f"{dr_node} can take over")] if dr_node else []
        no_kit = self._done("RECOVERY_KIT", "there is no recovery kit to rebuild")
        facts = [
            *self._former_production(),
            *self._size(),
            self._inventory(),
            self._destination(),
            self._shipping(),
            *self._watchers(),
            *self._labels(),
            *(about_dr_nodes or can_take_over),
            *self._store(),
            *self._next_destination(),
            *(about_kit or [no_kit]),
            self._rehearsal(dr_node),
        ]
        return sorted(facts, key=lambda fact: rate_fact(fact.code, fact.state))

    def _former_production(self) -> t.Iterator[ReadinessFact]:
        if hosts := ", ".join(self._around["unsaved"]):
            message = f"the former production cluster has no final backup: its latest writes exist only on {hosts}"
            yield self._left("LAST_BACKUP", message, format_command("save_former_production"))

    def _size(self) -> t.Iterator[ReadinessFact]:
        if (size := len(self._around["members"])) < ENOUGH:
            message = f"production has {size} of {ENOUGH} nodes: one failure will stop it"
            yield self._left("TOO_FEW_NODES", message, format_command("expand_cluster"))

    def _inventory(self) -> ReadinessFact:
        members = ", ".join(self._around["members"])
        if set(self._around["listed"]) == set(self._around["members"]):
            return self._done("INVENTORY", "the inventory lists the production nodes")
        remedy = (
            f"Update the groups manually or, if 'discover' generated the inventory, run: {format_command('discover')}"
        )
        return self._left("INVENTORY", f"the inventory is outdated: dsm_nodes must list {members}", remedy)

    def _delivers_as_the_recovery(self) -> bool:
        """Return whether production has failed back while the inventory still has the failover's backup destination."""
        record = self._log.generation(self._log.production)
        is_shared = any(reason["code"] == "DIRECTORY_REUSED" for reason in self._around.get("destination_problems", ()))
        return bool(record.get("backup") and record.get("moved_at")) and is_shared

    def _destination(self) -> ReadinessFact:
        if self._delivers_as_the_recovery():
            message = "production has moved, but dsm_backup still points to the failover destination"
            return self._left("BACKUP_DESTINATION", message, _DELIVER_AT_HOME)
        if self._around["is_configured"]:
            return self._done("BACKUP_DESTINATION", "the backup destination is set for these nodes")
        if remedy := self._around.get("to_enable_backups"):
            return self._left("BACKUP_DESTINATION", "production is not making backups", _capitalise(remedy))
        message = "the backup destination was not set for these nodes: DSM still delivers to the previous one"
        remedy = f"Check dsm_backup, then: {format_command('configure_backup')}"
        return self._left("BACKUP_DESTINATION", message, remedy)

    def _shipping(self) -> ReadinessFact:
        shipped = (backup for backup in self._log.backups.values() if backup["verdict"] == "ok")
        own = (backup for backup in shipped if backup.get("fingerprint") == self._log.production)
        if any(backup["recorded_at"] >= self._since for backup in own):
            return self._done("SHIPPING", "production's backups are reaching the store")
        message = "no backup has reached the store since production changed"
        return self._left("SHIPPING", message, format_command("ship_backups", dsm_backup_now="true"))

    def _watchers(self) -> t.Iterator[ReadinessFact]:
        for host, nodes in self._around.get("watchers", {}).items():
            if set(nodes) == set(self._around["members"]):
                yield self._done("WATCHER", f"the watcher on {host} monitors the production nodes")
            else:
                message = f"the watcher on {host} monitors {', '.join(nodes)} instead of the current production nodes"
                yield self._left("WATCHER", message, format_command("quorum_watch"))

    def _labels(self) -> t.Iterator[ReadinessFact]:
        """Yield a fact about the nodes' data centre labels.

        Missing labels matter only if the inventory defines some.
        """
        labels = self._around["labels"]
        wanted = self._around["datacenters"]
        if all(labels.values()):
            yield self._done("LABELS", "the nodes have the data centre labels that read-only mode needs")
        elif all(wanted.values()):
            message = "the nodes lack data centre labels: read-only mode will not work if quorum is lost"
            yield self._left("LABELS", message, _LABEL)

    def _store(self) -> t.Iterator[ReadinessFact]:
        """Yield whether a store outside production's data centres holds the backups.

        A second store counts only while its newest backup meets the RPO target.
        """
        stores: t.Mapping[str, str] = self._around["stores"]
        if not stores:
            return
        first, *_others = stores
        current = {store.name for store in list_second_stores(self._known) if store.meets_target(self._known)}
        places = {*self._around["labels"].values(), *self._around["datacenters"].values()} - {""}
        elsewhere = [name for name, place in stores.items() if place not in places]
        protecting = [name for name in elsewhere if name == first or name in current]
        if not protecting:
            lost = f"the backups that {elsewhere[0]} lacks" if elsewhere else "all backups"
            message = f"the store is in the same data centre as production: if {stores[first]} is lost, so are {lost}"
            replicate = format_command("replicate_backups")
            remedy = replicate if elsewhere else f"Add a host at another site to dsm_second_store, then: {replicate}"
            yield ReadinessFact("SAME_DATACENTER", first, AT_RISK, OBSERVED, message, remedy)
        elif known := [name for name in protecting if stores[name] and places]:
            yield self._done(
                "SAME_DATACENTER", f"the store on {known[0]} is in a different data centre from production"
            )

    def _next_destination(self) -> t.Iterator[ReadinessFact]:
        """Yield any problems with the next restored cluster's backup destination."""
        # Until the inventory has followed production, its variables are about the recovery that has happened.
        if self._since and (self._inventory().state != GOOD or self._delivers_as_the_recovery()):
            return
        for reason in self._around.get("destination_problems", ()):
            remedy = f"{_capitalise(reason['remedy'])}."
            yield ReadinessFact(reason["code"], "dsm_recovery_backup", AT_RISK, OBSERVED, reason["message"], remedy)
        for path in self._known.missing_directories:
            message = f"the store has no delivery directory for a restored cluster: {path}"
            remedy = "Create it on the store for the account specified in dsm_recovery_backup."
            yield ReadinessFact("SOURCE_UNREADABLE", "dsm_recovery_sources", AT_RISK, OBSERVED, message, remedy)

    def _rehearsal(self, dr_node: str) -> ReadinessFact:
        # The record of a real recovery has another ID.
        rehearsals = (drill for drill in self._known.drills if str(drill["id"]).startswith("drill"))
        if any(drill.get("result") == "passed" and str(drill["began"]) >= self._since for drill in rehearsals):
            return self._done("REHEARSAL", "a rehearsal has passed since production changed")
        remedy = (
            format_rehearse_command(dr_node) if dr_node else f"Once a DR node is prepared: {format_command('rehearse')}"
        )
        return self._left("REHEARSAL", "no rehearsal has passed since production changed", remedy)

    def _done(self, code: str, message: str) -> ReadinessFact:
        return ReadinessFact(code, self._known.cluster_id, GOOD, OBSERVED, message)

    def _left(self, code: str, message: str, remedy: str) -> ReadinessFact:
        return ReadinessFact(code, self._known.cluster_id, AT_RISK, OBSERVED, message, remedy, self._since)
