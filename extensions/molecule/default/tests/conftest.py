# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures for the checks of a rehearsal. Hosts are reached through Ansible, with the settings of the inventory."""

from __future__ import annotations

import base64
import json
import os
import re
import typing as t
from pathlib import Path

import pytest
import testinfra

Result = t.Dict[str, t.Any]


def run_module(host: testinfra.host.Host, module: str, **options: t.Any) -> Result:
    """Return the result of a module in check mode. If it fails, so does the check, with Ansible's message alone."""
    try:
        result: Result = host.ansible(module, json.dumps(options))
        return result
    except host.ansible.AnsibleException as error:
        why = error.result.get("msg", "no message")
    except (AssertionError, RuntimeError):
        why = "Ansible could not log in, or could not read the inventory or a vault"
    raise pytest.fail.Exception(f"{module} failed on {host.backend.host}: {why}", pytrace=False)


def find(host: testinfra.host.Host, directory: str, **options: t.Any) -> list[str]:
    """Return the paths in a directory, and none if it does not exist. One that cannot be read fails the check."""
    found = run_module(host, "ansible.builtin.find", paths=[directory], **options)
    why_skipped = found["skipped_paths"].get(directory, "")
    if why_skipped and "is not a directory" not in why_skipped:
        pytest.fail(f"{directory} cannot be read on {host.backend.host}: {why_skipped}", pytrace=False)
    return [file["path"] for file in found["files"]]


@pytest.fixture(scope="session", name="run")
def fixture_run() -> Result:
    """Where the last `molecule converge` has rehearsed, and when it began."""
    note = Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"], "rehearsal.json")
    if not note.exists():
        pytest.fail("No rehearsal has been started. Fix: Run molecule test.", pytrace=False)
    run: Result = json.loads(note.read_text(encoding="utf-8"))
    os.environ["ANSIBLE_INVENTORY"] = ",".join(run["inventory"])
    return run


@pytest.fixture(scope="session", name="dr_node")
def fixture_dr_node(run: Result) -> testinfra.host.Host:
    """The DR node, as a host of testinfra."""
    return testinfra.get_host(f"ansible://{run['node']}", force_ansible=True)


@pytest.fixture(scope="session", name="store")
def fixture_store(run: Result) -> testinfra.host.Host:
    """The store, as a host of testinfra."""
    return testinfra.get_host(f"ansible://{run['store']}", force_ansible=True)


@pytest.fixture(scope="session", name="record_of_this_run")
def fixture_record_of_this_run(run: Result, store: testinfra.host.Host) -> Result | None:
    """The newest record of a rehearsal on the DR node since the run began, or None."""
    paths = find(store, run["store_path"], patterns=["drill-*.json"], recurse=True, depth=3)
    by_time = {}
    for path in paths:
        name = re.search(r"/drills/drill-(\d{8}T\d{6}Z)\.json$", path)
        if name and name[1] >= run["began"]:
            by_time[name[1]] = path
    for began in sorted(by_time, reverse=True):
        content = run_module(store, "ansible.builtin.slurp", src=by_time[began])["content"]
        record: Result = json.loads(base64.b64decode(content))
        if record["node"].lower() in (run["node"].lower(), run["node_name"].lower()):
            return record
    return None


@pytest.fixture(name="record")
def fixture_record(record_of_this_run: Result | None) -> Result:
    """The record of this run. Without one, the check is skipped, and test_the_result_is_from_this_run fails."""
    if record_of_this_run is None:
        pytest.skip("this run has left no record")
    return record_of_this_run


@pytest.fixture(scope="session", name="node_state")
def fixture_node_state(dr_node: testinfra.host.Host) -> Result:
    """What module cluster_info reads on the DR node now."""
    return run_module(
        dr_node,
        "kmsops.fortanix_dsm.cluster_info",
        kubeconfig="{{ dsm_kubeconfig | default(omit, true) }}",
        api_address="{{ dsm_address | default(omit, true) }}",
        api_host="{{ dsm_service_name | default(omit, true) }}",
        ca_path="{{ dsm_node_api_ca | default(omit, true) }}",
        appliance="{{ dsm_appliance | default(omit, true) }}",
    )


@pytest.fixture(scope="session", name="copied_backups")
def fixture_copied_backups(run: Result, dr_node: testinfra.host.Host) -> list[str]:
    """The backups in the staging directory of the DR node, complete or not."""
    backup_id = r"^\.?\d{8}-\d{8}T\d{6}Z.*$"
    return find(dr_node, run["staging"], patterns=[backup_id], use_regex=True, file_type="any", hidden=True)
