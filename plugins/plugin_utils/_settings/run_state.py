# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Keeps typed records on the controller, for the later tasks and plays of a run.

Each task runs in a process of its own, so the records are files in the private temporary directory that Ansible creates
for the run. Unlike facts, they are never evaluated as templates, and a playbook cannot set them.
A killed run leaves the directory behind, so a record must never hold a secret.
"""

from __future__ import annotations

import hashlib
import json
import os
import tempfile
import typing as t

from ansible import constants

if t.TYPE_CHECKING:
    from _typeshed import DataclassInstance

Record = t.TypeVar("Record", bound="DataclassInstance")


def write_record(record: DataclassInstance, host: str = "") -> None:
    """Replace the record of this class for a host, or for the whole run. Its fields must be plain data."""
    path = _build_path(type(record), host)
    os.makedirs(os.path.dirname(path), mode=0o700, exist_ok=True)
    with tempfile.NamedTemporaryFile("w", encoding="utf-8", dir=os.path.dirname(path), delete=False) as file:
        # Ansible adds objects of its own to the results of failed modules.
        file.write(json.dumps(vars(record), default=str))
    os.replace(file.name, path)


def read_record(kind: type[Record], host: str = "") -> Record:
    """Return the latest record of this class. If there is none, all fields have their defaults."""
    try:
        with open(_build_path(kind, host), encoding="utf-8") as file:
            return kind(**json.load(file))
    except FileNotFoundError:
        return kind()


def _build_path(kind: type, host: str) -> str:
    name = f"{kind.__name__}-{hashlib.sha256(host.encode()).hexdigest()}.json"
    return os.path.join(constants.DEFAULT_LOCAL_TMP, "kmsops_records", name)
