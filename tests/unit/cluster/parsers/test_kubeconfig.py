# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster and the user that kubectl selects from a kubeconfig, in any YAML or JSON style."""

from __future__ import annotations

import json
from typing import Any

import pytest
import yaml

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Unreadable
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.parsers.kubeconfig import (
    parse_current_context,
)

TWO: dict[str, Any] = {
    "apiVersion": "v1",
    "kind": "Config",
    "preferences": {},
    "clusters": [
        {
            "name": "lab",
            "cluster": {
                "certificate-authority-data": "TEFC",
                "extensions": [{"extension": {"provider": "x.example"}, "name": "cluster_info"}],
                "server": "https://192.0.2.99:6443",
            },
        },
        {"name": "prod", "cluster": {"certificate-authority": "prod.pem", "server": "https://[2001:db8::11]:6443"}},
    ],
    "contexts": [
        {"name": "lab", "context": {"cluster": "lab", "user": "admin"}},
        {"name": "root@prod", "context": {"cluster": "prod", "user": "root", "namespace": "default"}},
    ],
    "current-context": "root@prod",
    "users": [
        {"name": "admin", "user": {"client-certificate-data": "QURNSU4=", "client-key-data": "S0VZ"}},
        {"name": "root", "user": {"client-certificate-data": "Uk9PVA==", "client-key-data": "S0VZ"}},
    ],
}
FLOW = """\
# written by hand
---
clusters:
- {name: lab, cluster: {certificate-authority-data: TEFC, server: "https://192.0.2.99:6443"}}  # the lab
- {name: 'prod', cluster: {certificate-authority: prod.pem, server: https://192.0.2.11:6443}}
contexts: [{name: lab, context: {cluster: lab, user: admin}},
  {name: root@prod, context: {cluster: prod, user: root}}]
current-context: "root@prod"  # not the lab
users:
  -
    name: root
    user:
      client-certificate-data: >-
        Uk9P
        VA==
  - name: admin
    user: {}
"""


@pytest.mark.parametrize(
    "text",
    [
        yaml.safe_dump(TWO),
        yaml.safe_dump(TWO, sort_keys=False),
        yaml.safe_dump(TWO, default_flow_style=True),
        yaml.safe_dump(TWO, default_style='"', indent=4),
        yaml.safe_dump(TWO, explicit_start=True).replace("\n", "\r\n"),
        json.dumps(TWO),
        json.dumps(TWO, indent=2),
        json.dumps(TWO, separators=(",", ":")),
        FLOW,
    ],
    ids=["kubectl", "by hand", "flow", "quoted", "windows", "json", "indented json", "compact json", "mixed"],
)
def test_the_current_context_decides(text: str) -> None:
    found = parse_current_context(text)
    assert found.cluster["certificate-authority"] == "prod.pem" and "certificate-authority-data" not in found.cluster
    assert "".join(found.user["client-certificate-data"].split()) == "Uk9PVA=="


@pytest.mark.parametrize("context", [None, "", "gone"])
def test_of_several_clusters_none_is_guessed(context: str | None) -> None:
    other = {"name": "other", "cluster": {"certificate-authority-data": "T1RIRVI="}}
    text = yaml.safe_dump({**TWO, "clusters": [TWO["clusters"][0], other], "current-context": context})
    with pytest.raises(Unreadable, match="several clusters"):
        parse_current_context(text)


@pytest.mark.parametrize(
    "text",
    [
        "clusters:\n- cluster:\n    certificate-authority-data: TEFC\n",
        "    certificate-authority-data: 'TEFC'\n",
        "clusters: &all\n- cluster:\n    certificate-authority-data: TEFC\ncontexts: *none\n: ? strange\n",
        yaml.safe_dump({**TWO, "clusters": TWO["clusters"][:1], "current-context": "gone"}),
    ],
)
def test_the_only_cluster_needs_no_context(text: str) -> None:
    assert parse_current_context(text).cluster["certificate-authority-data"] == "TEFC"


@pytest.mark.parametrize("text", ["", "\n", "null\n", "[]", "{", "- ", "clusters: null\n", "clusters: []\n", "\x00"])
def test_where_there_is_no_cluster_there_is_none(text: str) -> None:
    assert not parse_current_context(text).cluster and not parse_current_context(text).user


def test_a_byte_order_mark_changes_nothing() -> None:
    assert parse_current_context("\ufeff" + yaml.safe_dump(TWO)) == parse_current_context(yaml.safe_dump(TWO))
    assert parse_current_context("\ufeff" + json.dumps(TWO)) == parse_current_context(json.dumps(TWO))


def test_the_current_context_is_not_blamed_for_other_damage() -> None:
    text = yaml.safe_dump(TWO, sort_keys=False)
    for damaged, why in (
        (text.replace("  cluster:", "\u00a0 cluster:"), "invisible character: no-break space (U+00A0)"),
        (text.replace("  cluster:", "\tcluster:"), "invisible character: tab"),
        (
            text.replace("current-context: root@prod", "current-context: Root@prod"),
            "'Root@prod' is not one",
        ),
        (text[: text.index("contexts:") + 30], "is incomplete"),
        (json.dumps(TWO)[:-200], "is incomplete"),
        (text.replace("current-context: root@prod", ""), "which one to use"),
    ):
        with pytest.raises(Unreadable) as caught:
            parse_current_context(damaged)
        assert why in caught.value.message and caught.value.remedy
