# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""No keyword of the calling playbook makes a role do harm. The tests judge the site's state, not the tasks."""

from __future__ import annotations

import os
from collections.abc import Callable
from typing import Any, NamedTuple

import pytest
from guide_site import DELIVERED, LANDING, GuideSite
from own_plays import import_, include, list_recorded_results, patch_ansible, play_own
from playbook_site import NODES, STORE, STORE_HOST, Played

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.role_needs import ROLE_NEEDS, can_do_harm

DAY = 86400
#: Makes the blocks of the roles inherit the caller's keywords, which leaves only the permission of each role call.
WITHOUT_FIRST_SAFEGUARD = """
    from ansible.playbook.block import Block

    load = Block.load

    def load_without_keywords(data, *arguments, **options):
        if isinstance(data, dict) and "block" in data and data.get("ignore_errors") is False:
            data = {key: value for key, value in data.items() if not key.startswith("ignore_")}
        return load(data, *arguments, **options)

    Block.load = staticmethod(load_without_keywords)
"""


def read_state(site: GuideSite) -> dict[str, Any]:
    """Return everything that a role can harm."""
    store = site.file(STORE_HOST, STORE)
    return {
        "hosts": {name: (host.cluster, host.isolated) for name, host in site.world.hosts.items()},
        "clusters": {name: (list(one.nodes), one.labels, one.backup) for name, one in site.world.clusters.items()},
        "clients": site.served_by(),
        "configs": [site.file(node, "/etc/dsm/config.yaml").read_text() for node in NODES],
        "backups": sorted(path.name for path in store.glob("*/backups/*")),
        "deliveries": sorted(os.listdir(site.file(LANDING, DELIVERED))),
        "proofs": list_recorded_results(site).count("passed"),
    }


def change_schedule(site: GuideSite) -> None:
    site.variables["dsm_backup"] = {**site.setting("dsm_backup"), "cron_schedule": "40 * * * *"}


def store_old_backups(site: GuideSite) -> None:
    for day in range(3):
        site.deliver_scheduled(f"day {day}")
        site.wait(DAY)
    assert site.play("ship_backups").code == 0


def label_nodes(site: GuideSite) -> None:
    site.hostvars.update({node: {"dsm_datacenter": "dc1"} for node in NODES})


def break_a_node(site: GuideSite) -> None:
    site.create_store_directories()
    site.world.hosts["dc2-n1"].alive = False
    site.groups["dsm_nodes"].append("spare2")
    site.groups["dsm_spare_nodes"].remove("spare2")
    site.variables["dsm_version_argv"] = ["dsm-release"]


class Call(NamedTuple):
    """A call with which a role changes the site."""

    fixture: str
    host: str
    variables: dict[str, Any] = {}
    arrange: Callable[[GuideSite], None] = lambda site: None
    #: A variable that the role refuses as mistyped
    typo: str = "dsm_backupid"


CONFIRMED = {"dsm_confirm": "dr1"}
CALLS = {
    "abort_recovery": Call("recovered", "dr1", CONFIRMED | {"dsm_attested_by": "Ada"}, GuideSite.bring_production_back),
    "backup_config": Call("site", "dc2-n1", arrange=change_schedule),
    "backup_prune": Call(
        "prepared", STORE_HOST, {"dsm_keep": 1, "dsm_max_copies": 2}, store_old_backups, typo="dsm_keep_witin"
    ),
    "dr_node": Call("site", "dr1", CONFIRMED, GuideSite.create_store_directories),
    "dr_restore": Call("prepared", "dr1", CONFIRMED, GuideSite.lose_production),
    "expand_cluster": Call("recovered", "spare1"),
    "join_node": Call("site", "dr1", CONFIRMED),
    "label_datacenters": Call("site", "dc2-n1", arrange=label_nodes),
    "open_service": Call("recovered", "dr1", CONFIRMED | {"dsm_accepted_by": "Ada"}),
    "rehearsal": Call("prepared", "dr1", {"dsm_rehearsal_host": "dr1"}),
    "replace_node": Call("site", "spare2", {"dsm_broken_node": "dc2-n1"}, break_a_node),
    "source_clean": Call(
        "prepared", STORE_HOST, {"dsm_source_clean_older_than": "1d"}, store_old_backups, typo="dsm_source_keep"
    ),
}
Trial = Callable[[GuideSite, str, Call], Played]


def mistype(site: GuideSite, role: str, call: Call, **keywords: Any) -> Played:
    play = {"hosts": call.host, "tasks": [include(role)], **keywords}
    return play_own(site, play, **call.variables, **{call.typo: "3"})


def refuse_under(**keywords: Any) -> Trial:
    def trial(site: GuideSite, role: str, call: Call) -> Played:
        played = mistype(site, role, call, **keywords)
        assert played.code != 0, played.output
        return played

    return trial


def ignore_every_failure(site: GuideSite, role: str, call: Call) -> Played:
    patch_ansible(site, WITHOUT_FIRST_SAFEGUARD)
    played = mistype(site, role, call, ignore_errors=True)
    assert played.code == 0 and "VARIABLE_UNKNOWN" in played.codes, played.output
    return played


def ignore_the_validation(site: GuideSite, role: str, call: Call) -> Played:
    roles = [{"role": f"kmsops.fortanix_dsm.{role}", f"{role}_hots": ["dr2"], "ignore_errors": True}]
    played = play_own(site, {"hosts": call.host, "roles": roles}, **call.variables)
    assert played.code != 0 and "BAD_ARGUMENT" in played.codes, played.output
    return played


def preview_by_keyword(site: GuideSite, role: str, call: Call) -> Played:
    play = {"hosts": call.host, "tasks": [import_(role)]}
    by_option = play_own(site, play, "--check", **call.variables)
    played = play_own(site, play | {"check_mode": True}, **call.variables)
    assert played.code == by_option.code, played.output
    assert [one[:2] for one in played.calls] == [one[:2] for one in by_option.calls]
    return played


def override_the_preview(site: GuideSite, role: str, call: Call) -> Played:
    play = {"hosts": call.host, "tasks": [import_(role, check_mode=False)]}
    played = play_own(site, play, "--check", **call.variables)
    assert played.code != 0 and "BAD_ARGUMENT" in played.codes, played.output
    return played


#: None of these may change the site.
TRIALS: dict[str, Trial] = {
    "ignore_errors": refuse_under(ignore_errors=True, ignore_unreachable=True),
    "ignore_errors_alone": ignore_every_failure,
    "ignored_validation": ignore_the_validation,
    "check_mode": preview_by_keyword,
    "check_mode_false": override_the_preview,
    "run_once": refuse_under(ignore_errors=True, run_once=True),
    "free_strategy": refuse_under(ignore_errors=True, strategy="free"),
    "other_keywords": refuse_under(
        ignore_errors=True, any_errors_fatal=True, max_fail_percentage=100, force_handlers=True, no_log=True, throttle=1
    ),
}
IN_CI = {
    ("backup_config", "when"),
    ("backup_config", "ignore_errors_alone"),
    ("dr_restore", "check_mode"),
    ("dr_restore", "ignored_validation"),
    ("dr_restore", "check_mode_false"),
    ("abort_recovery", "ignore_errors"),
    ("abort_recovery", "when"),
    ("open_service", "ignore_errors_alone"),
}
SLOW = pytest.mark.slow(reason="CI runs a few rows of the table")


def select(role: str, keyword: str) -> Any:
    return pytest.param(role, keyword, marks=[] if (role, keyword) in IN_CI else [SLOW])


def arrange(request: pytest.FixtureRequest, role: str) -> GuideSite:
    site = request.getfixturevalue(CALLS[role].fixture)
    CALLS[role].arrange(site)
    site.file(LANDING, DELIVERED).mkdir(parents=True, exist_ok=True)
    return site


def test_the_table_has_every_role_that_can_do_harm() -> None:
    assert set(CALLS) == set(filter(can_do_harm, ROLE_NEEDS))


@pytest.mark.parametrize(("role", "keyword"), [select(role, keyword) for role in CALLS for keyword in TRIALS])
def test_no_keyword_makes_a_role_change_the_site(request: pytest.FixtureRequest, role: str, keyword: str) -> None:
    site = arrange(request, role)
    before = read_state(site)
    played = TRIALS[keyword](site, role, CALLS[role])
    assert read_state(site) == before, played.output


@pytest.mark.parametrize(("role", "keyword"), [select(role, "when") for role in CALLS])
def test_a_role_works_if_a_condition_skips_other_hosts(request: pytest.FixtureRequest, role: str, keyword: str) -> None:
    """This also shows that each call in the table changes the site if nothing stops it."""
    site, call = arrange(request, role), CALLS[role]
    before = read_state(site)
    task = import_(role, when=f"inventory_hostname == '{call.host}'")
    played = play_own(site, {"hosts": f"dc3-n1:{call.host}:dr2", "tasks": [task]}, **call.variables)
    assert played.code == 0 and read_state(site) != before, played.output
    if role == "backup_config":
        assert site.world.clusters[site.production].backup["cron_schedule"] == "40 * * * *"


def test_no_role_fails_on_a_host_that_its_condition_excludes(site: GuideSite) -> None:
    played = play_own(site, {"hosts": "dr1", "tasks": [import_(role, when=False) for role in ROLE_NEEDS]})
    assert played.code == 0 and not played.calls, played.output


@SLOW
@pytest.mark.parametrize("role", ["cluster_status", "recover_nodes", "discover"])
def test_a_report_is_made_if_a_condition_skips_the_first_host(site: GuideSite, role: str) -> None:
    result = {"cluster_status": "cluster_status_found", "recover_nodes": "recover_nodes_missing"}.get(role)
    is_node = "'dsm_nodes' in group_names"
    expected = {"ansible.builtin.assert": {"that": f"{result or '__discover_written'} is defined"}, "when": is_node}
    played = play_own(site, {"hosts": "dr2:dsm_nodes", "tasks": [import_(role, when=is_node), expected]}, "--check")
    assert played.code == 0, played.output


def test_a_role_that_wipes_its_host_is_not_delegated(recovered: GuideSite) -> None:
    task = import_("abort_recovery", delegate_to="dc1-n1")
    played = play_own(recovered, {"hosts": "dr1", "tasks": [task]}, **CALLS["abort_recovery"].variables)
    assert played.code != 0 and "delegate_to" in played.output and not played.calls, played.output


@pytest.mark.parametrize("patch", ["", WITHOUT_FIRST_SAFEGUARD], ids=["both", "second"])
def test_an_unconfirmed_node_is_not_wiped_and_the_next_role_admits_no_clients(recovered: GuideSite, patch: str) -> None:
    patch_ansible(recovered, patch)
    before = read_state(recovered)
    start_over = include("dr_restore", vars={"dsm_start_over": True, "dsm_attested_by": "Ada"})
    play = {"hosts": "dr1", "ignore_errors": True, "tasks": [start_over, include("open_service")]}
    played = play_own(recovered, play, dsm_accepted_by="Ada")
    assert "CONFIRM_MISSING" in played.codes and read_state(recovered) == before, played.output


@pytest.mark.parametrize("patch", ["", pytest.param(WITHOUT_FIRST_SAFEGUARD, marks=SLOW)], ids=["both", "second"])
def test_nothing_is_restored_on_a_node_that_could_not_be_isolated(prepared: GuideSite, patch: str) -> None:
    patch_ansible(prepared, patch)
    prepared.isolate_by_commands()
    prepared.variables["dsm_isolate_host"] = "dr2"
    prepared.world.lost_at["store_access"] = "dr2"
    prepared.lose_production()
    play = {"hosts": "dr1", "ignore_unreachable": True, "ignore_errors": True, "tasks": [include("dr_restore")]}
    played = play_own(prepared, play, **CONFIRMED)
    assert played.ran("store_access") and not prepared.cluster_on("dr1"), played.output


def test_a_failed_rehearsal_is_recorded_and_cleaned_up_and_a_second_call_starts_afresh(prepared: GuideSite) -> None:
    (prepared.top / "check.yml").write_text("- ansible.builtin.fail:\n  when: fails | default(false)\n")
    prepared.variables.update(dsm_rehearsal_host="dr1", dsm_rehearsal_checks=[{"tasks": "check.yml"}])
    first = import_("rehearsal", vars={"fails": True})
    play = {"hosts": "dr1", "ignore_errors": True, "tasks": [{"block": [first], "rescue": [include("rehearsal")]}]}
    played = play_own(prepared, play)
    assert played.code == 0 and list_recorded_results(prepared) == ["failed", "passed"], played.output
    assert read_state(prepared)["hosts"]["dr1"] == ("", False)


def test_a_refusal_withdraws_the_permission_of_one_call_only(recovered: GuideSite) -> None:
    recovered.bring_production_back()
    confirmed = include("abort_recovery", vars=CONFIRMED)
    tasks = [{"block": [include("abort_recovery")], "rescue": [confirmed]}]
    played = play_own(recovered, {"hosts": "dr1", "tasks": tasks}, dsm_attested_by="Ada")
    assert played.code == 0 and "CONFIRM_MISSING" in played.codes and not recovered.cluster_on("dr1"), played.output


@SLOW
def test_a_second_call_keeps_a_copy_of_the_first_calls_cluster_before_it_starts_over(prepared: GuideSite) -> None:
    """The playbook's own tasks may have written to the cluster in between."""
    prepared.lose_production()
    again = include("dr_restore", vars={"dsm_start_over": True, "dsm_attested_by": "Ada"})
    played = play_own(prepared, {"hosts": "dr1", "tasks": [include("dr_restore"), again]}, **CONFIRMED)
    assert played.code == 0 and len(played.ran("restore")) == 2 and prepared.kept("dr1"), played.output


def test_a_rehearsal_runs_no_handler_that_would_redirect_clients(prepared: GuideSite) -> None:
    tasks = "- notify: switch\n  block: [{ansible.builtin.debug: {}, changed_when: true}]\n"
    (prepared.top / "redirect.yml").write_text(tasks)
    prepared.variables.update(dsm_rehearsal_host="dr1", dsm_open_service_steps=[{"tasks": "redirect.yml"}])
    handler = {"name": "switch", "ansible.builtin.command": {"argv": ["sh", "switch"]}}
    played = play_own(prepared, {"hosts": "dr1", "tasks": [include("rehearsal")], "handlers": [handler]})
    assert played.code == 0 and "notifies a handler" in played.output, played.output
    assert ["sh", "switch"] not in [call.args.get("argv") for call in played.calls]
