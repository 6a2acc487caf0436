# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The way home after a disaster: production moves from the DR node back to its three data centres."""

from __future__ import annotations

import json
import time
import typing as t

from rehearsal import isolation
from rehearsal.commands import results
from rehearsal.plan import DR_NODE, NEW_CIPHERTEXTS, PERSON, NotProven, Plan, Step, last


class WayHomePlan(Plan):
    """Starts with one recovered node, so that four members are the most. The stand-in adapts no replication."""

    profile = "small"
    began = 0.0

    def steps(self) -> list[Step]:
        """A failover in two commands, then the three commands of the way home."""
        same = {step.name: step for step in super().steps()}
        shared = ("site", "load", "controller", "inventory", "configure_backup", "prepare_dr_node", "disaster")
        return [
            *(same[name] for name in shared),
            Step("fail_over", "Restore the golden backup on the DR node", self.recover),
            Step("isolation", "Try its isolation, also after a flush of its firewall and a reboot", self.try_isolation),
            Step("open_service", "Redirect clients to the DR node", self.open_service),
            Step("write", "Write values that only the DR node has", self.write),
            Step("return", "Switch the old site on again", self.power_on),
            Step("join", "Wipe the old nodes, join them and copy all data to them", self.join),
            Step("follow", "Redirect clients to the nodes at home", self.follow),
            Step("leave", "Take a golden backup, remove the DR node and wipe it", self.leave),
            Step("prove", "Decrypt all ciphertexts through every node at home", self.prove_at_home),
            same["secrets"],
        ]

    def recover(self) -> t.Any:
        """Restore the backup. The node stays isolated."""
        evidence = self.play("fail_over", dsm_confirm=DR_NODE)
        return {"restored": last(results(evidence, "restore"), "restored_id")["restored_id"]}

    def try_isolation(self) -> t.Any:
        """Check who reaches the restored node, and whom it reaches."""
        node, production, store = (self._first_of(group) for group in ("dsm_dr_nodes", "dsm_nodes", "dsm_store"))
        trial = isolation.Trial(self.commands, node, production, store)
        events = {"the restore": lambda: None, "a flush": trial.flush, "a reboot": trial.reboot}
        for name, event in events.items():
            event()
            if mistakes := trial.mistakes():
                raise NotProven(f"after {name}, the isolation is wrong for {'; '.join(mistakes)}")
        return {"holds_after": list(events)}

    def open_service(self) -> t.Any:
        """Make the DR node production."""
        self.serve_clients()
        return self.findings["served"]

    def write(self) -> t.Any:
        """Create keys that the old production never had."""
        return self.commands.lab("load", "--more", str(NEW_CIPHERTEXTS), "--through", DR_NODE, log="load-more").strip()

    def power_on(self) -> t.Any:
        """Switch the old hosts on. The replaced production starts on them, so that it can take a last backup."""
        hosts = [*self._hosts("dsm_backup_sources"), *self._hosts("dsm_nodes")]
        for host in hosts:
            self.commands.lab("power", "on", host, log=f"power-on-{host}")
        for host in self._hosts("dsm_nodes"):
            self.commands.lab("ssh", host, isolation.UNTIL_HEALTHY, log=f"healthy-{host}")
        self.commands.lab("fault", "set", "replication", "join=leaves", "remove=leaves", log="knob")
        return {"power_on": hosts}

    def join(self) -> t.Any:
        """Join the nodes at home. Clients stay where they are."""
        self.inventory.set(dsm_home_service_steps=self.inventory.build_redirection("dsm_nodes"))
        self.began = time.monotonic()
        return last(results(self._fail_back(), "cluster_copies"), "copies")["copies"]

    def follow(self) -> t.Any:
        """Redirect clients, and read a canary through the service name."""
        return last(results(self._fail_back(dsm_open_service=True), "canary"), "proofs")["proofs"]

    def leave(self) -> t.Any:
        """Let the DR node leave and stand by again."""
        evidence = self._fail_back(dsm_open_service=True, dsm_accepted_by=PERSON)
        self.findings["way_home_seconds"] = round(time.monotonic() - self.began, 1)
        return {"after_reset": last(results(evidence, "cluster_reset"), "state")["state"]}

    def prove_at_home(self) -> t.Any:
        """Check that only the nodes at home are members, and that they have all keys and take writes."""
        home = self._hosts("dsm_nodes")
        kubectl = ("sudo", "kubectl", "--kubeconfig=/etc/kubernetes/admin.conf", "get", "nodes", "--output=json")
        nodes = json.loads(self.commands.lab("ssh", home[0], *kubectl, log="members"))["items"]
        members = sorted(node["metadata"]["name"] for node in nodes)
        self.findings["cluster_after"] = {"nodes": [{"name": name} for name in members]}
        if members != home:
            raise NotProven(f"production has the members {members} instead of {home}")
        self.commands.lab("load", "--more", "1", log="load-more")
        return self.decrypt(*home)

    def _first_of(self, group: str) -> isolation.Place:
        name = self._hosts(group)[0]
        return isolation.Place(name, self.inventory.hosts(group)[name]["lab_address"])

    def _fail_back(self, **variables: t.Any) -> list[dict[str, t.Any]]:
        return self.play("fail_back", dsm_confirm=DR_NODE, dsm_attested_by=PERSON, **variables)
