# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of the vendor's disaster recovery plan, with the playbooks of the collection."""

from __future__ import annotations

import calendar
import json
import pathlib
import time
import typing as t
from dataclasses import dataclass

from labctl import balancer, controller

from rehearsal import secrets
from rehearsal.commands import CHECKOUT, CommandFailed, Commands, results
from rehearsal.desk import AWAIT_BACKUP, PROVE, WHEELHOUSE, WRITE, Desk

NEW_CIPHERTEXTS = 4
DR_NODE = "dr1"
PERSON = "the rehearsal"
HEALTHY_NODES = 3
PURPOSE = "make rehearsal"
LAB_ALREADY_RUNNING = 3  # exit code of lab/lab up
#: Prints the status of a health check through the service name. It fails without a certificate of the lab for the name.
ASK_THE_SERVICE = (
    "sudo curl --silent --show-error --max-time 60 --cacert /etc/standin/tls/ca.crt "
    "--output /dev/null --write-out '%{http_code}' https://dsm.lab.test/sys/v1/health"
)


class NotProven(Exception):
    """A step ended without an error, but its evidence is missing or wrong."""


@dataclass(frozen=True)
class Step:
    """One step. ``action`` returns its evidence."""

    name: str
    title: str
    action: t.Callable[[], t.Any]


class Plan:
    """The steps, and the results that they share."""

    #: the profile of the lab
    profile = "balanced"

    def __init__(self, commands: Commands, owner: pathlib.Path) -> None:
        self.commands = commands
        self.desk = Desk(commands.logs.parent / "controller", commands.secrets.parent)
        self.inventory = self.desk.inventory
        self.findings: dict[str, t.Any] = {}
        self.disaster_at = 0.0
        self.disaster_clock = 0.0
        self.production: dict[str, t.Any] = {}
        #: the last canary of production, when the backup with it was due, and its ID in the store
        self.newest: dict[str, t.Any] = {}
        self.backup_due = 0.0
        self.scheduled_backup = ""
        self._configuring = 0.0
        self._owner = owner
        self._searched: list[str] = []

    def steps(self) -> list[Step]:
        """The steps in the order of docs/first-day.md and docs/disaster-runbook.md."""
        return [
            Step("site", "Start the site: three data centres, one out-of-region site", self.bring_up),
            Step("load", "Create accounts, keys and ciphertexts in production", self.load),
            Step("controller", "Install the tarball for an account without sudo", self.set_up_controller),
            Step("inventory", "Let discover write the inventory, and fill in what is unknown", self.write_inventory),
            Step("check_setup", "Check the setup", self.check_setup),
            Step("configure_backup", "Configure the backups of production", self.configure_backup),
            Step("prepare_dr_node", "Prepare the DR node: join, golden backup, removal, reset", self.prepare),
            Step("scheduled_backup", "Write new values and wait for the next scheduled backup", self.await_schedule),
            Step("ship_backups", "Ship the scheduled backup to the store", self.ship),
            Step("verify_backups", "Verify the stored backups", self.verify),
            Step("disaster", "Cut the power of all production hosts", self.kill_production),
            Step("no_service", "Check that the load balancer answers 503", self.no_service),
            Step("decide", "Read the status, try to ship, and show the plan of the failover", self.decide),
            Step("fail_over", "Restore the scheduled backup on the DR node and serve clients", self.fail_over),
            Step(
                "service",
                "Decrypt the ciphertexts of production through both ports of the load balancer",
                self.use_service,
            ),
            Step("expand_cluster", "Join two spare nodes, and add them to the load balancer", self.expand),
            Step("prove", "Decrypt the ciphertexts of production through every node", self.prove),
            Step("secrets", "Search logs, reports and hosts for leaked secrets", self.look_for_secrets),
        ]

    # The steps

    def bring_up(self) -> t.Any:
        """Start a new lab. A lab of an earlier rehearsal is replaced, but any other lab is an error."""
        if self.lab_is_ours:
            self.commands.lab("down", log="lab-down-leftover")
        self._owner.parent.mkdir(parents=True, exist_ok=True)
        self._owner.write_text("This lab was started by the rehearsal, which also stops it.\n", encoding="utf-8")
        try:
            self.commands.lab("up", "--profile", self.profile, "--purpose", PURPOSE, log="lab-up")
        except CommandFailed as failure:
            if failure.rc == LAB_ALREADY_RUNNING:
                self.forget_lab()
            raise
        return {"profile": self.profile}

    def load(self) -> t.Any:
        """Create accounts, groups, apps, keys, and ciphertexts with a known plaintext."""
        return {"loaded": self.commands.lab("load", log="lab-load").strip().splitlines()[-1:]}

    def set_up_controller(self, checkout: pathlib.Path = CHECKOUT) -> t.Any:
        """Start a customer's controller. All playbooks run there."""
        self.desk.set_up(checkout)
        self.desk.install_recorders()
        return {"account": controller.USER, "directory": str(self.desk.place)}

    def write_inventory(self) -> t.Any:
        """Make the inventory of docs/first-day.md, with its secrets in a vault. All later playbooks use it."""
        hosts = self.inventory.format_host_list()
        self.commands.playbook(self.desk, ["-i", hosts, "kmsops.fortanix_dsm.discover", "--become"], log="discover")
        discovered = self.inventory.variables()
        self.inventory.fill_in(str(WHEELHOUSE))
        self.inventory.set(dsm_report_directory=str(controller.WORKING_DIRECTORY))
        self.inventory.fill_in_for_a_failover()
        filled_in = [name for name, value in self.inventory.variables().items() if value != discovered.get(name)]
        return {"inventory": str(self.inventory.directory), "discovered": list(discovered), "filled_in": filled_in}

    def check_setup(self) -> t.Any:
        """Check that nothing blocks the setup."""
        self.play("check_setup")
        return {"checked": True}

    def configure_backup(self) -> t.Any:
        """Write the section `backup` in config.yaml and apply it."""
        begin = time.monotonic()
        evidence = self.play("configure_backup")
        self._configuring = time.monotonic() - begin
        return {"changed": [one["changed"] for one in results(evidence, "backup_config")]}

    def prepare(self) -> t.Any:
        """Prepare the DR node: join it, take the golden backup, remove it and wipe it."""
        evidence = self.play("prepare_dr_node", dsm_confirm=DR_NODE)
        joined = last(results(evidence, "cluster_join"), "joined_at")
        shipped = last(results(evidence, "backup_ship"), "backups")
        reset = last(results(evidence, "cluster_reset"), "state")
        self.production = {"fingerprint": joined["fingerprint"], "version": joined["version"]}
        self.findings["production_before"] = self.production
        return {
            "joined_at": joined["joined_at"],
            "golden_backups": [one["id"] for one in shipped["backups"]],
            "after_reset": reset["state"],
            "production": self.production,
        }

    def await_schedule(self) -> t.Any:
        """Write new values, and wait for a backup that DSM starts on its own schedule."""
        more = self.commands.lab("load", "--more", str(NEW_CIPHERTEXTS), log="load-more").strip()
        self.newest = last([self._write_canary(self._hosts("dsm_nodes")[0])], "sequence")
        # The first full minute after configure_backup. A daily schedule does not fire again during the run.
        self.backup_due = ((time.time() + 1.5 * self._configuring + 10) // 60 + 1) * 60
        due = time.gmtime(self.backup_due)
        schedule = f"{due.tm_min} {due.tm_hour} * * *"
        self.inventory.schedule_backups(schedule)
        self.play("configure_backup")
        self._run(str(AWAIT_BACKUP), "await-backup", lab_backup_due=self.backup_due)
        written = {"canary": self.newest["sequence"], "written_at": self.newest["written_at"], "ciphertexts": more}
        return {**written, "cron_schedule": schedule}

    def ship(self) -> t.Any:
        """Ship the scheduled backup."""
        shipped = last(results(self.play("ship_backups"), "backup_ship"), "backups")
        new = [one for one in shipped["backups"] if one["published"] and not one["already"]]
        if len(new) != 1 or min(file["mtime"] for file in new[0]["files"]) < self.backup_due:
            raise NotProven(f"instead of the scheduled backup alone, {[one['id'] for one in new]} were shipped")
        self.scheduled_backup = new[0]["id"]
        return {"backup": self.scheduled_backup, "bytes": shipped.get("bytes")}

    def verify(self) -> t.Any:
        """Verify the stored backups."""
        verdicts = last(results(self.play("verify_backups"), "backup_verify"), "verdicts")["verdicts"]
        return {"verdicts": verdicts}

    def kill_production(self) -> t.Any:
        """Cut the power of all members and of the delivery host."""
        self._look_for_secrets_at_production()
        hosts = [*self._hosts("dsm_nodes"), *self._hosts("dsm_backup_sources")]
        self.disaster_at, self.disaster_clock = time.time(), time.monotonic()
        for host in hosts:
            self.commands.lab("power", "cut", host, log=f"power-cut-{host}")
        return {"power_cut": hosts, "at": self.disaster_at}

    def no_service(self) -> t.Any:
        """Check that the service name still accepts connections, although no node is left behind it."""
        status = self.commands.lab("ssh", DR_NODE, ASK_THE_SERVICE, log="ask-the-service").split()[-1:]
        if status != ["503"]:
            raise NotProven(f"without production, the load balancer answers {''.join(status) or 'nothing'}, not 503")
        return {"asked_from": DR_NODE, "status": 503}

    def decide(self) -> t.Any:
        """Run what the runbook has before the failover. It says to carry on if shipping fails."""
        self.play("cluster_status")
        has_shipped = True
        try:
            self.play("ship_backups")
        except CommandFailed:
            has_shipped = False
        self.play("fail_over", "--check", dsm_confirm=DR_NODE)
        return {"shipping_succeeded": has_shipped}

    def serve_clients(self) -> list[dict[str, t.Any]]:
        """Run the one command that restores and redirects, and note what it took until clients were served."""
        began = time.time()
        evidence = self.play("fail_over", dsm_confirm=DR_NODE, dsm_open_service=True, dsm_accepted_by=PERSON)
        for entry in evidence:
            record = entry.get("result", {}).get("drill") or {}
            if served := record.get("served"):
                self.findings["served"] = {**served, "ssh_runs": self.desk.count_ssh_runs(began, entry["at"])}
                return evidence
        raise NotProven("fail_over has not recorded that clients were served")

    def fail_over(self) -> t.Any:
        """Restore the scheduled backup, and check that it has the last values before the disaster."""
        evidence = self.serve_clients()
        restored = last(results(evidence, "restore"), "restored_id")["restored_id"]
        # The first proof is that of the restore. Later ones read what the recovery has written.
        canary = last(results(evidence, "canary")[::-1], "proofs")
        point = self.disaster_at - _moment(canary["written_at"])
        self.findings.update(restored_backup=restored, recovery_point_seconds=round(point, 1))
        if restored != self.scheduled_backup:
            raise NotProven(
                f"{restored} was restored instead of {self.scheduled_backup}, the newer backup that DSM made by itself"
            )
        if canary["sequence"] < self.newest["sequence"]:
            raise NotProven(
                f"the restored canary is number {canary['sequence']} of {canary['written_at']}, but production wrote "
                f"number {self.newest['sequence']} at {self.newest['written_at']}, before the backup"
            )
        return {"restored": restored, "canary": _canary(DR_NODE, canary)}

    def use_service(self) -> t.Any:
        """Check that the DR node alone serves clients, before the cluster grows."""
        return {"balancer": _check_balancer([DR_NODE]), "known_ciphertexts": self.decrypt("service", "kmip")}

    def expand(self) -> t.Any:
        """Join two spare nodes. A cluster of three nodes survives the loss of one."""
        evidence = self.play("expand_cluster")
        joined = [one["joined_at"] for one in results(evidence, "cluster_join") if one.get("state") == "member"]
        return {"joined_at": joined, "balancer": _check_balancer([DR_NODE, *self._hosts("dsm_spare_nodes")])}

    def prove(self) -> t.Any:
        """Check canaries and known ciphertexts through all nodes, and record the members."""
        evidence = self._run(str(PROVE), "prove")
        cluster = last(results(evidence, "cluster_info"), "cluster")["cluster"]
        health = {one["name"]: one["state"] for node in results(evidence, "health_info") for one in node["endpoints"]}
        canaries = [
            {**_canary(entry["host"], entry["result"]), "proved": all(entry["result"]["proofs"].values())}
            for entry in evidence
            if entry.get("action") == "kmsops.fortanix_dsm.canary" and entry["kind"] == "ok"
        ]
        nodes = [
            {
                "name": node["name"],
                "ready": node["ready"],
                "datacenter": node["datacenter"],
                "health": health.get(node["name"]),
            }
            for node in cluster["nodes"]
        ]
        known = self.decrypt(*health)
        self.findings["cluster_after"] = {"fingerprint": cluster["fingerprint"], "nodes": nodes}
        self.findings["canaries"] = canaries
        self.findings["recovery_time_seconds"] = round(time.monotonic() - self.disaster_clock, 1)
        healthy = [node for node in nodes if node["ready"] and node["health"] == "full"]
        if len(healthy) < HEALTHY_NODES:
            raise NotProven(f"{len(healthy)} healthy node(s) after the recovery instead of {HEALTHY_NODES}: {nodes}")
        if len(canaries) < HEALTHY_NODES or not all(canary["proved"] for canary in canaries):
            raise NotProven(f"the canary check failed on at least one node: {canaries}")
        return {"nodes": nodes, "canaries": canaries, "known_ciphertexts": known}

    def look_for_secrets(self) -> t.Any:
        """Search the inventory, reports, logs, records and process lists for passwords, API keys and tokens."""
        texts = secrets.planted(self.commands.secrets)
        if not texts:
            raise NotProven("the lab created no test secrets, so the search would find nothing")
        files, found = secrets.in_files(self.commands.logs.parent, texts)
        hosts = [*self._hosts("dsm_dr_nodes"), *self._hosts("dsm_spare_nodes"), *self._hosts("dsm_store")]
        found += secrets.on_hosts(hosts, texts)
        if found:
            raise NotProven(f"secrets stand in {', '.join(found)}")
        return {"secrets": len(texts), "files": files, "hosts": [*self._searched, *hosts], "found": found}

    def _look_for_secrets_at_production(self) -> None:
        """Search the hosts whose power is about to be cut."""
        self._searched = [*self._hosts("dsm_nodes"), *self._hosts("dsm_backup_sources")]
        found = secrets.on_hosts(self._searched, secrets.planted(self.commands.secrets))
        if found:
            raise NotProven(f"secrets stand in {', '.join(found)}")

    # Helpers

    def decrypt(self, *nodes: str) -> t.Any:
        """Check that each of these nodes decrypts all known ciphertexts."""
        known = json.loads(self.commands.lab("load", "--prove", *nodes, log="decrypt"))
        self.findings["known_ciphertexts"] = {"known": known["known"], "decrypted": known["decrypted"]}
        if not known["known"] or known["decrypted"] != known["known"]:
            raise NotProven(f"{known['decrypted']} of {known['known']} known ciphertexts could be decrypted")
        return known

    @property
    def lab_is_ours(self) -> bool:
        """Whether the lab was started by this rehearsal or by an earlier one of this checkout."""
        if not self._owner.exists():
            return False
        state = self._lab_state()
        return state is None or _is_of_a_rehearsal(state)

    def _lab_state(self) -> dict[str, t.Any] | None:
        """The state file of the lab, or None if it is missing or invalid."""
        try:
            state = json.loads((self.commands.secrets.parent / "state.json").read_text(encoding="utf-8"))
        except OSError, ValueError:
            return None
        return state if isinstance(state, dict) else None

    def forget_lab(self) -> None:
        """Remove the note that the lab belongs to the rehearsal."""
        self._owner.unlink(missing_ok=True)

    def _write_canary(self, through: str) -> dict[str, t.Any]:
        """Try to write a canary through a node, and return the result."""
        return results(self._run(str(WRITE), "write", through=through), "canary")[-1]

    def play(self, name: str, *options: str, **variables: t.Any) -> list[dict[str, t.Any]]:
        """Run a playbook of the collection, and return its evidence."""
        return self._run(f"kmsops.fortanix_dsm.{name}", name, *options, **variables)

    def _run(self, playbook: str, log: str, *options: str, **variables: t.Any) -> list[dict[str, t.Any]]:
        # With --diff, the search for secrets covers the diffs, too.
        words = ["-i", "inventory", playbook, "--diff", *options, "-e", json.dumps(variables)]
        return self.commands.playbook(self.desk, words, log=log)

    def _hosts(self, group: str) -> list[str]:
        return sorted(self.inventory.hosts(group))


def _check_balancer(expected: list[str]) -> list[str]:
    """Return the nodes that the load balancer uses. Raises NotProven unless they are the expected ones."""
    for backend in balancer.BACKENDS:
        used = sorted(balancer.nodes(backend))
        if used != sorted(expected):
            raise NotProven(f"the load balancer uses {used} instead of {expected} in the backend {backend}")
    return sorted(expected)


def _is_of_a_rehearsal(state: dict[str, t.Any]) -> bool:
    return bool(state.get("purpose") == PURPOSE and state.get("checkout") == str(CHECKOUT))


def last(found: list[dict[str, t.Any]], key: str) -> dict[str, t.Any]:
    """The last result in which ``key`` is not empty. Raises NotProven if there is none."""
    filled = [one for one in found if one.get(key)]
    if not filled:
        raise NotProven(f"no task of this step returned {key}")
    return filled[-1]


def _canary(where: str, result: dict[str, t.Any]) -> dict[str, t.Any]:
    return {
        "through": where,
        "sequence": result["sequence"],
        "written_at": result["written_at"],
        "proofs": result["proofs"],
    }


def _moment(text: str) -> float:
    """Convert an ISO time in UTC to seconds since the epoch."""
    return calendar.timegm(time.strptime(text[:19], "%Y-%m-%dT%H:%M:%S"))
