# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Of what tools print, the answers keep what the parsers need, and no secret."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.parsers import kubectl, nodetool, pod_roles
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.survey import (
    output_redaction,
    vendor_help,
    workloads,
)

RECORDED = Path(__file__).resolve().parents[2] / "fixtures/recorded/nodetool"
CANARY = "Canary-3f8a"
NOTICES = (
    f"Picked up JAVA_TOOL_OPTIONS: -Djavax.net.ssl.keyStorePassword={CANARY}",
    f"+ exec nodetool -u admin -pw {CANARY} status",
    f"WARN  12:00:01 jmx://admin:{CANARY}@localhost",
    f"DB password: {CANARY}",
    f"Password: {CANARY}",
    CANARY,
)


def parsed(command: str, text: str) -> object:
    if command == "describecluster":
        return nodetool.parse_schema_versions(text), nodetool.parse_replication(text)
    return nodetool.parse_keyspaces_with_data(text) if command == "tablestats" else nodetool.parse_ring_status(text)


@pytest.mark.parametrize("path", sorted(RECORDED.iterdir()), ids=lambda path: path.stem)
def test_nodetool_is_understood_as_before_without_its_notices(path: Path) -> None:
    command = next((name for name in ("describecluster", "tablestats") if name in path.name), "status")
    text = path.read_text()
    kept = output_redaction.redact_nodetool_output(command, "\n".join([*NOTICES, text]))
    assert CANARY not in kept
    assert parsed(command, kept) == parsed(command, text)


def test_a_line_that_is_not_known_keeps_its_label() -> None:
    assert (
        output_redaction.redact_nodetool_output("tablestats", f"\tLive size: {CANARY}\n") == "\tLive size: (left out)\n"
    )


@pytest.mark.parametrize(
    "error",
    [
        "nodetool: Failed to connect to '127.0.0.1:7199' - SecurityException: 'Authentication failed!'",
        "Error from server (BadRequest): container db is not valid for pod cassandra-0",
        "sh: 1: nodetool: not found",
        "something else",
    ],
)
def test_an_error_keeps_its_cause_alone(error: str) -> None:
    kept = output_redaction.redact_error("\n".join([*NOTICES, f"{error} {CANARY}"]))
    assert CANARY not in kept
    assert pod_roles.find_keys_causing_error(kept) == pod_roles.find_keys_causing_error(error)


def test_a_help_keeps_its_usage_and_its_options() -> None:
    usage = f"usage: sdkms-cluster remove [-h] --node NAME\n    --reason=<text> [--token={CANARY}]"
    text = "\n".join([*NOTICES, usage, "", f"  --force  even so (default: {CANARY})", "  -y, --yes"])
    kept = output_redaction.redact_help(text)
    assert CANARY not in kept
    assert vendor_help.mentions_option(kept, "--force")
    assert (
        vendor_help.list_missing_options("remove", kept, [])
        == vendor_help.list_missing_options("remove", text, [])
        != []
    )


def test_a_pod_keeps_the_labels_that_tell_what_it_is() -> None:
    labels = {"app": "sdkms", "tier": "back", "licence": CANARY}
    container = {"name": "a", "args": [CANARY], "env": [{"name": "A", "value": CANARY}]}
    pod = {
        "kind": "Pod",
        "metadata": {"name": "a", "labels": labels, "annotations": {"a": CANARY}},
        "spec": {"containers": [container]},
        "status": {"phase": "Running", "message": CANARY},
    }
    kept = workloads.without_secrets(json.dumps({"kind": "List", "items": [pod]}), "tier=back")
    assert CANARY not in kept
    assert kubectl.parse_pods(kept)[0].labels == ("app=sdkms", "tier=back", "licence=")
