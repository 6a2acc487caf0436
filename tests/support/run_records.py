# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes a record of each run on a simulated site: what it has said, and what was true before and after it.

A record is plain data, and draws no conclusion. Those are left to :mod:`run_judge`.
"""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest import mock

from playbook_site import Call, Played, Site, opened
from site_constants import DOMAIN
from site_journal import keep_journal, make_plain
from summary_data import SUMMARY_FILE, load_summary

Record = dict[str, Any]

#: The environment variable with a directory in which the records are saved
DIRECTORY = "RUN_RECORDS"
#: So much of a file is read. No backup of a simulated cluster is larger.
MOST_BYTES = 2**18


@contextlib.contextmanager
def record_runs() -> Iterator[list[Record]]:
    """Yield a list that gets the record of each run of any site."""
    records: list[Record] = []
    run_ansible = Site.run_ansible

    def run_and_record(site: Site, arguments: list[str]) -> tuple[int, str]:
        before = read_truth(site.top)
        with keep_journal(site.top) as journal:
            code, output = run_ansible(site, arguments)
        calls = [Call(*json.loads(line)) for line in (site.top / "calls").read_text().splitlines()]
        record = {
            "test": os.environ.get("PYTEST_CURRENT_TEST", "").rpartition(" ")[0],
            "arguments": list(map(str, arguments)),
            "groups": make_plain(site.groups),
            "code": code,
            "summary": Played(code, output, calls).summary_lines,
            "data": load_summary(site.top / SUMMARY_FILE),
            "asked": sorted(set(journal["asked"])),
            "probed": sorted(set(_list_probed_addresses(calls))),
            "asked_release": any("dsm-release" in str(call.args) for call in calls),
            "calls": [[call.module, call.host, call.check] for call in calls],
            "plans": journal["plans"],
            "before": before,
            "after": read_truth(site.top),
        }
        # The judge knows each host by one name.
        record = json.loads(json.dumps(record).replace(DOMAIN, ""))
        records.append(record)
        _save_record(record)
        return code, output

    with mock.patch.object(Site, "run_ansible", run_and_record):
        yield records


def read_truth(top: Path) -> Record:
    """Return the fields of the world, its time, the cluster that serves clients, and the files of all hosts."""
    with opened(top) as world:
        serving = world.node_for_clients()
    truth = {
        **vars(world),
        "hosts": {name: {**vars(host), "machine": host.machine} for name, host in world.hosts.items()},
        "clusters": {name: vars(cluster) for name, cluster in world.clusters.items()},
        "now": world.now(),
        "served_by": serving.cluster if serving else "",
    }
    return {**make_plain(truth), "files": dict(_read_files(top / "hosts"))}


def _read_files(hosts: Path) -> Iterator[tuple[str, Record]]:
    for path in hosts.rglob("*"):
        with contextlib.suppress(PermissionError):
            if path.is_file():
                yield str(path.relative_to(hosts)), _read_file(path)


def _read_file(path: Path) -> Record:
    with path.open("rb") as file:
        content = file.read(MOST_BYTES)
    status = path.stat()
    found: Record = {"content": f"{status.st_size} {hashlib.sha256(content).hexdigest()[:16]}", "time": status.st_mtime}
    if content.startswith(b"[{"):
        with contextlib.suppress(ValueError, TypeError, KeyError):
            _keys, sealed_for, made = json.loads(content)
            found["backup"] = {"sealed_for": sealed_for, "by": made["by"], "under": made["under"], "of": made["of"]}
    return found


def _list_probed_addresses(calls: list[Call]) -> Iterator[str]:
    for call in calls:
        endpoints = call.args.get("endpoints") if call.module == "health_info" else ()
        yield from (str(endpoint.get("address")) for endpoint in endpoints or () if isinstance(endpoint, dict))


def _save_record(record: Record) -> None:
    if directory := os.environ.get(DIRECTORY):
        Path(directory).mkdir(parents=True, exist_ok=True)
        Path(directory, f"{time.time_ns()}-{os.getpid()}.json").write_text(json.dumps(record))
