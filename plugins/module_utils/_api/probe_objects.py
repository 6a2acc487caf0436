# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Creates, finds and deletes a probe's objects in an account, and records them in a file.

An object is changed or deleted only if its name and marker show that it belongs to a probe.
"""

from __future__ import annotations

import base64
import os
import secrets
from typing import Any, Mapping, NamedTuple

from .._base.errors import Unreadable
from .._base.filesystem import atomic_write
from .._base.problems import Problem
from . import probe_rules
from .client import ApiError
from .probe_operations import ACCOUNTS, APP, KINDS, OBJECTS, PREFIX, USER, ProbeRequest
from .probe_sessions import ProbeSessions

SCHEMA = 1


class LeftoverObject(NamedTuple):
    """A probe object that is still in the account."""

    who: str
    kind: str
    id: str
    name: str


class ProbeStateFile:
    """The file that holds a probe's state between phases: names, IDs and results, but no secrets."""

    def __init__(self, path: str) -> None:
        self.path = os.path.abspath(os.path.expanduser(path))
        self.data = atomic_write.read_json(self.path) or {}
        kinds = {"run": str, "objects": dict, "ready": dict}
        if self.data and (
            self.data.get("schema") != SCHEMA or not all(isinstance(self.data.get(key), kinds[key]) for key in kinds)
        ):
            raise Unreadable(
                f"{self.path} is not a probe record that this release supports.",
                "RECORD_UNREADABLE",
                "Use another state_file, or delete this file: the clean phase can find probe objects without it.",
            )

    @property
    def run(self) -> str | None:
        """The run ID, which is included in the names of the run's objects."""
        return self.data.get("run")

    @property
    def objects(self) -> dict[str, dict[str, str]]:
        """The probe objects, keyed by purpose."""
        return dict(self.data.get("objects") or {})

    @property
    def ready(self) -> dict[str, str]:
        """The result of each operation on the writable cluster: an empty string, or the reason why it failed."""
        return dict(self.data.get("ready") or {})

    def write(self, **changes: Any) -> None:
        """Update and save the record."""
        self.data = {"schema": SCHEMA, "objects": {}, "ready": {}, **self.data, **changes}
        atomic_write.write_json(self.path, self.data)

    def forget(self) -> None:
        """Delete the file."""
        atomic_write.delete_file(self.path)
        self.data = {}


class ProbeObjects:
    """One run's probe objects.

    If ``run`` is None, a new run ID is generated. ``made`` maps purposes to IDs and names.
    """

    def __init__(self, access: ProbeSessions, run: str | None, made: dict[str, dict[str, str]]) -> None:
        self._access = access
        self.run = run or secrets.token_hex(4)
        self.made = made
        #: Why objects could not be created, by purpose.
        self.refused: dict[str, str] = {}

    def facts(self) -> dict[str, str]:
        """Return all placeholder values for a request, with a fresh name, description and random bytes."""
        found = {**self._access.facts, **probe_rules.build_unique_names(self.run, secrets.token_hex(4))}
        for purpose, made in self.made.items():
            found.update({purpose: made["id"], f"{purpose}_name": made["name"]})
        return {**found, "random": base64.b64encode(secrets.token_bytes(32)).decode()}

    def make(self, purpose: str) -> None:
        """Create an object if its credential is available. On failure, record the reason for dependent operations."""
        wanted = OBJECTS[purpose]
        if wanted.who not in self._access.sessions:
            return
        kind = KINDS[wanted.kind]
        facts = self.facts()
        request = ProbeRequest("PUT" if "value" in wanted.body else "POST", kind.all, wanted.body)
        try:
            response = self._access.send(wanted.who, request, facts)
        except ApiError as error:
            self.refused[purpose] = error.message
            return
        except probe_rules.MissingFactError as missing:
            self.refused[purpose] = self.refused.get(str(missing.args[0]), f"it needs {missing.args[0]}")
            return
        answer = response.fields()
        self.refused[purpose] = f"creating it failed with status {response.status}"
        if answer.get(kind.id):
            self.made[purpose] = {"id": str(answer[kind.id]), "name": facts["new"], "kind": wanted.kind}

    def forget_missing(self) -> list[str]:
        """Forget objects that are missing or do not belong to a probe, and return their purposes."""
        gone = [purpose for purpose, made in self.made.items() if not self._is_there(OBJECTS[purpose].who, made)]
        for purpose in gone:
            del self.made[purpose]
            self.refused[purpose] = f"the probe object {purpose.replace('_', ' ')} was not found in the account"
        return gone

    def _is_there(self, who: str, made: Mapping[str, str]) -> bool:
        if who not in self._access.sessions:
            return False
        request = ProbeRequest("GET", KINDS[made["kind"]].by_id)
        if made["kind"] == "key":
            request = ProbeRequest("POST", "/crypto/v1/keys/info", {"kid": "{id}"})
        try:
            found = self._access.send(who, request, {"id": made["id"]}).fields()
        except ApiError:
            return False
        return found.get("name") == made["name"] and probe_rules.is_probe_object(found, self.run)


def list_probe_objects(access: ProbeSessions, run: str | None, invited: str | None) -> list[LeftoverObject]:
    """Return the visible probe objects from all runs, in a valid order for deletion."""
    found: dict[str, LeftoverObject] = {}
    for kind, known in KINDS.items():
        for who in (USER, APP) if kind == "key" else (USER,):
            if who not in access.sessions or (kind == "member" and not invited):
                continue
            paths = [known.all] + ([f"{known.all}?role=admin"] if kind == "app" else [])
            for entry in (entry for path in paths for entry in access.list_objects(who, path)):
                if _is_invited(entry, invited) if kind == "member" else probe_rules.is_probe_object(entry, run):
                    name = str(entry.get("name") or entry.get("user_email") or entry.get("description"))
                    found.setdefault(str(entry[known.id]), LeftoverObject(who, kind, str(entry[known.id]), name))
    return list(found.values())


def _is_invited(user: Mapping[str, Any], invited: str | None) -> bool:
    """Whether a probe invited this user, and the user has not joined."""
    same = str(user.get("user_email", "")).lower() == str(invited).lower()
    return same and "PENDINGINVITE" in (user.get("account_role") or [])


def find_probe_settings(access: ProbeSessions) -> dict[str, dict[str, list[str]]]:
    """Find probe entries in the account settings. Return the request bodies that remove them, keyed by role."""
    found = {}
    for who, path in ACCOUNTS.items():
        if who in access.sessions:
            account = access.sessions[who].call("GET", probe_rules.fill_in_facts(path, access.facts))
            found[who] = probe_rules.build_settings_cleanup(account if isinstance(account, dict) else {})
    return {who: body for who, body in found.items() if body}


def delete_probe_objects(access: ProbeSessions, found: list[LeftoverObject]) -> list[Problem]:
    """Delete probe objects, and return the reasons for any failures."""
    reasons = []
    for leftover in found:
        try:
            path = KINDS[leftover.kind].by_id.replace("{id}", leftover.id)
            access.sessions[leftover.who].call("DELETE", path, allow=(404,))
        except ApiError as error:
            reasons.append(Problem("LEFT_BEHIND", f"{leftover.kind} {leftover.name}: {error.message}", error.ways))
    return reasons


def delete_probe_settings(access: ProbeSessions, found: Mapping[str, Mapping[str, list[str]]]) -> list[Problem]:
    """Remove the entries found by :func:`find_probe_settings`, and return the reasons for any failures."""
    reasons = []
    for who, body in found.items():
        account = access.facts["account" if who == USER else "system_account"]
        try:
            access.sessions[who].call("PATCH", f"/sys/v1/accounts/{account}", body)
        except ApiError as error:
            message = f"{PREFIX} in the settings of account {account}: {error.message}"
            reasons.append(Problem("LEFT_BEHIND", message, error.ways))
    return reasons
