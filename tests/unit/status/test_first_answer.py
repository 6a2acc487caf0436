# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first lines of the status say what one host was answered, and no more."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._status.first_answer import format_first_answer


def check(address: str, state: str, status: int | None = None, failure: str = "", **more: Any) -> dict[str, Any]:
    answers = {"quorum": {"status": status, "failure": failure}}
    return {"address": address, "state": state, "service": False, "reading": None, "answers": answers, **more}


def tell(*checks: dict[str, Any], asked_from: str = "localhost") -> list[str]:
    return format_first_answer({"endpoints": checks}, ["a", "b", "c"], asked_from)


@pytest.mark.parametrize(
    ("answered", "words"),
    [
        (check("a", "degraded"), "reads and writes work"),
        (check("a", "read_only", confirmed_by="login"), "only reads work"),
        (check("a", "read_only", confirmed_by="version"), "writes are failing, and reads are unconfirmed"),
        (check("a", "unknown", 503, reading="refused"), "writes are failing, and reads are unconfirmed"),
        (check("a", "unknown", 503, reading="failed"), "writes are failing, and a read failed"),
        (check("a", "unknown", failure="timeout", reading="refused"), "the response is unclear"),
        (check("a", "unknown", failure="tls"), "the certificate is not trusted"),
        (check("a", "down", 503), "the API reports an error"),
    ],
)
def test_each_answer_has_its_words(answered: dict[str, Any], words: str) -> None:
    assert tell(answered) == [f"1 of 3 nodes: {words}."]


def test_working_nodes_do_not_speak_for_a_silent_service_name() -> None:
    assert tell(*(check(node, "full") for node in "abc"), check("lb", "unreachable", service=True)) == [
        "The service name: no response when queried from here; checking from the other hosts.",
        "All 3 nodes: reads and writes work.",
    ]


def test_one_address_does_not_speak_for_the_whole_service_name() -> None:
    assert tell(check("a", "unreachable", service=True), check("b", "full", service=True), asked_from="Jump") == [
        (
            "1 of 2 addresses of the service name: reads and writes work from Jump, "
            "but clients may see a different result."
        ),
        "1 of 2 addresses of the service name: no response when queried from Jump; checking from the other hosts.",
    ]


def test_a_shared_address_and_a_failed_probe_say_nothing() -> None:
    assert tell(check("lb", "full"), check("lb", "full")) == []
    assert format_first_answer({"failed": True}, ["a"], "localhost") == []


def test_a_service_name_that_works_without_any_node_may_lead_to_an_isolated_recovery() -> None:
    service = check("dr", "full", service=True)
    assert tell(service, check("a", "unreachable"))[0].endswith(
        "work from here, but clients may see a different result."
    )
    assert tell(service, check("a", "full")) == ["The service name and 1 of 3 nodes: reads and writes work."]
