# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A site's task file that ends the play never makes a run succeed."""

from __future__ import annotations

import pytest
from guide_site import GuideSite
from own_plays import list_recorded_results

OPEN = {"dsm_confirm": "dr1", "dsm_open_service": True, "dsm_accepted_by": "Ada"}
SLOW = pytest.mark.slow(reason="CI plays one variant")


def write_ending(site: GuideSite, ending: str = "end_host", is_hidden: bool = False) -> list[dict[str, str]]:
    """Return a step whose file includes an ending. Only Ansible knows the name of a hidden file."""
    (site.top / "end.yml").write_text(f"- ansible.builtin.meta: {ending}\n  when: sample is not defined\n")
    name = f"{{{{ '{site.top}/end.yml' }}}}" if is_hidden else "end.yml"
    (site.top / "step.yml").write_text(f'- ansible.builtin.include_tasks: "{name}"\n')
    return [{"tasks": "step.yml"}]


@pytest.mark.parametrize("variable", ["dsm_rehearsal_checks", pytest.param("dsm_open_service_steps", marks=SLOW)])
def test_a_rehearsal_refuses_such_a_file_before_any_change(prepared: GuideSite, variable: str) -> None:
    prepared.variables[variable] = write_ending(prepared)
    played = prepared.play("rehearse", dsm_rehearsal_host="dr1")
    assert played.data.codes("error") == ["STEPS_END_RUN"] and not played.ran("isolate", "cluster_create")


def test_a_failover_refuses_such_a_file_and_offers_manual_redirection(recovered: GuideSite) -> None:
    recovered.variables["dsm_open_service_steps"] = write_ending(recovered, "end_play")
    refused = recovered.play("fail_over", **OPEN)
    assert refused.data.codes("error") == ["STEPS_END_RUN"] and recovered.world.hosts["dr1"].isolated, refused.output
    waiting = recovered.paste(refused.command_with("by_hand"))
    assert "REDIRECT_BY_HAND" in waiting.summary and not recovered.world.hosts["dr1"].isolated, waiting.output


@SLOW
def test_an_expansion_refuses_such_a_file_before_a_node_joins(replaced: GuideSite) -> None:
    replaced.variables["dsm_open_service_steps"] = write_ending(replaced)
    refused = replaced.play("expand_cluster")
    assert "STEPS_END_RUN" in refused.data.codes("error") and not refused.ran("cluster_join"), refused.output
    assert replaced.paste(refused.command_with("by_hand")).code == 0


def test_a_hidden_ending_fails_a_failover(recovered: GuideSite) -> None:
    recovered.variables["dsm_open_service_steps"] = write_ending(recovered, is_hidden=True)
    played = recovered.play("fail_over", **OPEN)
    assert played.code != 0 and played.data.codes("error") == ["GOAL_NOT_REACHED"], played.output


@SLOW
@pytest.mark.parametrize(
    ("variable", "ending"),
    [
        ("dsm_rehearsal_checks", "end_host"),
        ("dsm_rehearsal_checks", "end_play"),
        ("dsm_rehearsal_checks", "end_role"),
        ("dsm_open_service_steps", "end_host"),
    ],
)
def test_a_hidden_ending_fails_a_rehearsal(prepared: GuideSite, variable: str, ending: str) -> None:
    prepared.variables[variable] = write_ending(prepared, ending, is_hidden=True)
    played = prepared.play("rehearse", dsm_rehearsal_host="dr1")
    assert played.code != 0 and "GOAL_NOT_REACHED" in played.data.codes("error"), played.output
    assert variable == "dsm_open_service_steps" or "passed" not in list_recorded_results(prepared)

    (prepared.top / "end.yml").write_text("- ansible.builtin.debug:\n")
    assert prepared.paste(played.data.commands("next")[0]).code == 0
    assert not prepared.cluster_on("dr1")
