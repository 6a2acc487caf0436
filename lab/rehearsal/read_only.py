# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read-only mode as in the vendor's article "Read-Only Mode of Operation": two of three data centres fail."""

from __future__ import annotations

import time
import typing as t

from rehearsal.plan import NotProven, Plan, Step

LEFT, LOST = "dc1-n1", ("dc2-n1", "dc3-n1")


class ReadOnlyPlan(Plan):
    """Checks that reads work and writes are refused, and that returning nodes rejoin by themselves."""

    profile = "small"

    def steps(self) -> list[Step]:
        """The steps in the order of the vendor's article."""
        return [
            Step("site", "Start the site: three data centres with one node each", self.bring_up),
            Step("load", "Create accounts, keys and ciphertexts in production", self.load),
            Step("controller", "Install the tarball for an account without sudo", self.set_up_controller),
            Step("inventory", "Let discover write the inventory, and fill in what is unknown", self.write_inventory),
            Step("before", "Check that the cluster reads and writes", self.full),
            Step("loss", "Cut the power of two data centres", self.lose),
            Step("reads", "Decrypt through the remaining data centre", self.reads),
            Step("writes", "Check that writes are refused", self.refused),
            Step("status", "Check that cluster_status reports read-only mode", self.read_only),
            Step("return", "Switch the power on and wait until the nodes have rejoined", self.bring_back),
            Step("after", "Check that the cluster writes again", self.written),
        ]

    def full(self) -> t.Any:
        """Check that the cluster is healthy, and write a canary."""
        return {"state": self._state("full"), **self.written()}

    def lose(self) -> t.Any:
        """Cut the power of two of three nodes, so that the global quorum is lost."""
        for host in LOST:
            self.commands.lab("power", "cut", host, log=f"power-cut-{host}")
        return {"power_cut": LOST}

    def reads(self) -> t.Any:
        """Decrypt all known ciphertexts through the remaining node."""
        return self.decrypt(LEFT)

    def refused(self) -> t.Any:
        """Check that a write fails."""
        answer = self._write_canary(LEFT)
        if "error_code" not in answer:
            raise NotProven("a write succeeded without quorum")
        self.findings["writes_without_quorum"] = "refused"
        return {"error_code": answer["error_code"], "msg": answer.get("msg")}

    def read_only(self) -> t.Any:
        """Check that `cluster_status` reports read-only mode."""
        return {"state": self._state("read_only")}

    def bring_back(self) -> t.Any:
        """Turn the power on, and wait until the nodes have rejoined by themselves."""
        begin = time.monotonic()
        for host in LOST:
            self.commands.lab("power", "on", host, log=f"power-on-{host}")
        self.play("recover_nodes")
        self.findings["recovery_time_seconds"] = round(time.monotonic() - begin, 1)
        return {"power_on": LOST}

    def written(self) -> t.Any:
        """Check that a write succeeds."""
        answer = self._write_canary(LEFT)
        if "error_code" in answer or not answer.get("sequence"):
            raise NotProven(f"a write failed: {answer.get('msg')}")
        return {"canary": answer["sequence"]}

    def _state(self, expected: str) -> str:
        evidence = self.play("cluster_status")
        found = [
            entry["result"]["ansible_facts"]["cluster_status_found"]["state"]
            for entry in evidence
            if "cluster_status_found" in entry.get("result", {}).get("ansible_facts", {})
        ]
        if found[-1:] != [expected]:
            raise NotProven(f"cluster_status reports {found[-1:]} instead of {expected}")
        return expected
