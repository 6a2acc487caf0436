# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The operators who only paste, on a site whose playbooks print what the test says."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest
from explore.on_call import MOST_PASTES, OnCall, Paster, Stuck
from playbook_site import Played, Site
from summary_data import Clause, Entry, Summary, Way

BEGIN = "ansible-playbook -i inventory.json kmsops.fortanix_dsm."
FIRST = "fail_over -e dsm_confirm=dr1"


class ScriptedSite(Site):
    """``answer`` gets each command without its beginning, and returns the entries of the summary."""

    answer: Callable[[str], list[Entry]]

    def paste(self, line: str) -> Played:
        entries = self.answer(line.removeprefix(BEGIN))
        return Played(0 if self.cluster_on("dr1") else 2, "", [], Summary(tuple(entries)))

    def restore(self) -> None:
        """Put a new recovery on dr1."""
        self.world.join(self.world.hosts["dr1"], self.world.found(), self.file("dr1", "/"))


def printed(command: str, text: str = "Run:", field: str = "next") -> Entry:
    return Entry(field, text, ways=(Way((Clause(text, BEGIN + command),)),))


def test_he_takes_the_first_command_that_is_new_and_stops_in_a_circle(tmp_path: Path) -> None:
    site = ScriptedSite(tmp_path)
    site.answer = lambda _command: [printed(FIRST), printed("a -e \"dsm_accepted_by='YOUR-NAME'\""), printed("b")]
    shift = Paster(site, "dr1").work()
    ran = [line.removeprefix(BEGIN) for line, _played in shift.runs]
    assert ran == [FIRST, "a -e \"dsm_accepted_by='Ada Example'\"", "b"] and "no command" in shift.stuck


def test_after_a_success_without_a_command_he_goes_on_with_the_summary_before(tmp_path: Path) -> None:
    site = ScriptedSite(tmp_path)
    site.restore()
    site.answer = lambda command: [printed("ship"), printed("restore")] if command == FIRST else []
    assert [line.removeprefix(BEGIN) for line, _played in Paster(site, "dr1").work().runs] == [FIRST, "ship", "restore"]


def test_he_gives_up_after_eight_runs(tmp_path: Path) -> None:
    site = ScriptedSite(tmp_path)
    site.answer = lambda command: [printed(f"{command}x")]
    shift = Paster(site, "dr1").work()
    assert len(shift.runs) == MOST_PASTES and shift.stuck


def test_he_switches_production_off_when_he_is_told_and_not_before(tmp_path: Path) -> None:
    site, alive = ScriptedSite(tmp_path), {}

    def answer(command: str) -> list[Entry]:
        alive[command] = bool(site.world.members(site.production))
        if command == "open":
            site.restore()
            site.world.service = site.cluster_on("dr1")
        return [printed("expand"), printed("open", "Then power off dc1-n1, dc2-n1 and dc3-n1:")]

    site.answer = answer
    assert not Paster(site, "dr1").work().stuck
    assert alive == {FIRST: True, "expand": True, "open": False}


def test_an_action_that_does_not_help_is_no_way_on(tmp_path: Path) -> None:
    site = ScriptedSite(tmp_path)
    site.lose_production()
    site.world.hosts["store1"].alive = False
    site.answer = lambda _command: [Entry("next", "ssh dc1-n1 sudo poweroff; start dc2-n1, store1.")]
    shift = Paster(site, "dr1").work()
    assert shift.stuck and len(shift.runs) == 2
    assert site.world.hosts["store1"].alive and not site.world.members(site.production)


def test_he_notices_a_recovery_that_is_replaced_unasked(tmp_path: Path) -> None:
    site = ScriptedSite(tmp_path)

    def answer(command: str) -> list[Entry]:
        site.restore()
        return {FIRST: [printed("fail_over -e dsm_start_over=true")], "fail_over -e open": []}.get(
            command, [printed("fail_over -e open")]
        )

    site.answer = answer
    (wiped,) = Paster(site, "dr1").work().wiped
    assert wiped.endswith("fail_over -e open")


def test_on_call_takes_the_override_if_the_fix_only_repeats_the_run(tmp_path: Path) -> None:
    site = ScriptedSite(tmp_path)
    site.answer = lambda command: [printed(FIRST), printed("override", field="override")] if command == FIRST else []
    operator = OnCall(site)
    with pytest.raises(Stuck, match="no command"):
        operator.follow(BEGIN + FIRST, operator.run(BEGIN + FIRST))
    assert [line.removeprefix(BEGIN) for line, _played in operator.shift.runs] == [FIRST, "override"]


@pytest.mark.parametrize("repeated", [f"    {BEGIN}{FIRST}", "           The store has no newer backup than this one."])
def test_on_call_objects_to_what_is_printed_twice(tmp_path: Path, repeated: str) -> None:
    site = Site(tmp_path)
    output = "\n".join(["", "SUMMARY ***", "Next:      Read this.", repeated, repeated])
    site.paste = lambda _line: Played(0, output, [])
    operator = OnCall(site)
    operator.run(BEGIN + FIRST)
    assert len(operator.faults) == 1
