# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The examples of roles and of the modules of the vendor's plan are played as printed."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Callable
from typing import NamedTuple

import pytest
import yaml
from guide_site import SCP_PASSWORD, GuideSite
from playbook_site import NODES, ROOT, STORE, Played, Site

#: What the examples name -> what the simulated site has
NAMES = {
    "fra-dsm1": "dc1-n1",
    "ams-dsm1": "dc2-n1",
    "par-dsm1": "dc3-n1",
    "ams-dsm2": "spare2",
    "oor-dsm1": "dr1",
    "oor-dsm2": "spare1",
    "oor-dsm3": "spare2",
    "fra-landing": "landing",
    "oor-store": "store1",
    "dsm.example.com": "dsm.example.test",
    "/opt/site/move-vip": "lead",
    "/opt/site/": "",
}
RELABEL = {"name": "move the database", "argv": ["move-database", "{node}", "{datacenter}"]}
#: Private, and in need of systemd. The stories on the lab install the watcher.
NOT_PLAYED = {"carry_out", "preflight", "quorum_watch", "setup_check", "site_check", "peer_query"}


def play(site: Site, example: str, *options: str) -> Played:
    """Play an example. Tasks without a play run on dr1."""
    content = yaml.safe_load(re.sub("|".join(map(re.escape, NAMES)), lambda name: NAMES[name[0]], example))
    plays = content if "hosts" in content[0] else [{"hosts": "dr1", "gather_facts": False, "tasks": content}]
    (site.top / "example.yml").write_text(yaml.safe_dump(plays, sort_keys=False))
    return site.play("example.yml", *options)


def of_module(name: str) -> str:
    return re.findall(r'(?s)EXAMPLES = r"""(.*?)"""', (ROOT / f"plugins/modules/{name}.py").read_text("utf-8"))[0]


def of_role(name: str) -> str:
    return re.findall(r"(?s)```yaml\n(.*?)```", (ROOT / "roles" / name / "README.md").read_text("utf-8"))[0]


def test_a_node_joins_leaves_is_wiped_and_gets_the_keys_back(prepared: GuideSite) -> None:
    prepared.vault["vault_dsm_scp_password"] = SCP_PASSWORD
    prepared.rename_groups(declared=False)
    as_member = ("join_token", "cluster_join", "backup_config", "backup_ship")
    joined = play(prepared, "".join(map(of_module, as_member)), "-vvv")
    assert joined.code == 0 and prepared.cluster_on("dr1") == prepared.production, joined.output
    (token,) = {call.args["token"] for call in joined.calls if call.module == "cluster_join"}
    assert token not in joined.output

    wiped = play(prepared, of_module("cluster_remove") + of_module("cluster_reset"))
    assert wiped.code == 0 and prepared.world.hosts["dr1"].cluster == "", wiped.output
    assert list(prepared.world.clusters[prepared.production].nodes) == [*NODES]

    prepared.world.hosts["dr1"].isolated = True
    restored = play(prepared, of_module("cluster_create") + of_module("restore"))
    assert restored.code == 0 and prepared.cluster_on("dr1") not in ("", prepared.production), restored.output
    clusters = prepared.world.clusters
    assert clusters[prepared.cluster_on("dr1")].keys == clusters[prepared.production].keys != {}


@pytest.mark.core
def test_the_vendors_nine_steps_end_with_three_nodes_that_have_the_keys(site: GuideSite) -> None:
    example = (ROOT / "examples/vendor_plan.yml").read_text("utf-8")
    assert re.findall(r"# (\d)\. ", example) == list("123456789") and "accept:" not in example
    site.isolate_by_commands()
    site.deliver_scheduled("from before the join")
    site.file("dr1", "/etc/dsm/config.yaml").unlink()
    site.variables["dsm_appliance"] = appliance = {"umask": "0022"}
    assert site.play("ship_backups").code == 0
    played = play(site, example)
    assert played.code == 0, played.output

    production, restored = (site.world.clusters[name] for name in (site.production, site.cluster_on("dr1")))
    assert list(production.nodes) == [*NODES] and list(restored.nodes) == ["dr1", "spare1", "spare2"]
    assert restored.keys == production.keys
    assert not production.tokens.tokens and not restored.tokens.tokens
    assert "internal-sftp" not in site.file("dr1", "/home/administrator/.ssh/authorized_keys").read_text()
    on_nodes = [call for call in played.calls if call.module.startswith("cluster_") or call.module == "join_token"]
    assert all(call.args["appliance"] == appliance for call in on_nodes)

    aborted = site.play("abort_recovery", dsm_confirm="dr1", dsm_attested_by="Ada")
    aborted = site.paste(aborted.command_with("WAS_OPENED"))
    assert aborted.code == 0 and not any(map(site.cluster_on, restored.nodes)), aborted.output


def test_the_vendors_plan_explains_at_once_that_it_has_no_check_mode(site: GuideSite) -> None:
    played = play(site, (ROOT / "examples/vendor_plan.yml").read_text("utf-8"), "--check")
    assert played.code != 0 and "cannot run with --check" in played.output and not played.calls, played.output


def test_a_join_that_is_refused_tells_why_without_the_token(site: Site) -> None:
    site.world.hosts["dr1"].isolated = True
    refused = play(site, of_module("cluster_join"), "-vvv")
    (token,) = {call.args["token"] for call in refused.calls if call.module == "cluster_join"}
    assert refused.code != 0 and "PEER_UNREACHABLE" in refused.output and token not in refused.output, refused.output


# -- roles ------------------------------------------------------------------------------------------------------------


def with_variables(**variables: object) -> Callable[[Site], None]:
    return lambda site: site.variables.update(variables)


def with_a_delivery(site: Site) -> None:
    site.deliver_scheduled("today")


def with_a_broken_node(site: Site) -> None:
    site.world.hosts["dc2-n1"].alive = False
    site.groups["dsm_nodes"].append("spare2")
    site.groups["dsm_spare_nodes"].remove("spare2")
    site.variables["dsm_version_argv"] = ["dsm-release"]


def with_no_inventory_written_yet(site: Site) -> None:
    site.variables["dsm_discover_directory"] = str(site.top / "new-inventory")


def with_datacenters(site: Site) -> None:
    site.hostvars.update({name: {"dsm_datacenter": name[:3]} for name in NODES})
    site.variables["my_relabel_steps"] = [RELABEL]


def with_officers(site: Site) -> None:
    (site.top / "keys").mkdir()
    for name in ("first", "second"):
        files = ["-keyout", f"{name}.key", "-out", f"keys/{name}-officer.pem"]
        request = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", f"/CN={name}", *files]
        subprocess.run(request, cwd=site.top, check=True, capture_output=True)


def with_a_second_store(site: Site) -> None:
    site.groups["dsm_second_store"] = ["dr2"]
    for path in (STORE, "/etc/kmsops"):
        site.file("dr2", path).mkdir(parents=True, mode=0o700)


def with_a_key(site: Site) -> None:
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", site.top / "dsm-evidence"], check=True)
    site.variables["dsm_evidence_key"] = str(site.top / "dsm-evidence")


def with_a_password_for_the_kit(site: Site) -> None:
    (site.top / "kit-password").write_text("correct horse battery staple\n")
    site.share_wheels()


def with_old_deliveries(site: Site) -> None:
    for day in ("monday", "tuesday", "wednesday"):
        site.deliver_scheduled(day)
    assert play(site, of_role("backup_ship")).code == 0
    site.wait(8 * 24 * 3600)


class Example(NamedTuple):
    """The fixture that an example begins with, the module that does its work, and what it needs besides."""

    site: str
    module: str
    arrange: Callable[[Site], None] = with_variables()


EXAMPLES = {
    "abort_recovery": Example("recovered", "cluster_reset", Site.bring_production_back),
    "backup_config": Example("site", "backup_config"),
    "backup_parts": Example("prepared", "backup_part", with_officers),
    "backup_prune": Example("prepared", "backup_prune"),
    "backup_replicate": Example("prepared", "backup_replicate", with_a_second_store),
    "backup_ship": Example("site", "backup_verify", with_a_delivery),
    "backup_store": Example("site", "lineinfile"),
    "backup_verify": Example("prepared", "backup_verify"),
    "cluster_status": Example("site", "health_info"),
    "discover": Example("site", "copy", with_no_inventory_written_yet),
    "dr_node": Example("site", "cluster_reset"),
    "dr_restore": Example("prepared", "restore", Site.lose_production),
    "evidence": Example("prepared", "evidence", with_a_key),
    "expand_cluster": Example("recovered", "cluster_join"),
    "join_node": Example("site", "cluster_join"),
    "label_datacenters": Example("site", "datacenter_label", with_datacenters),
    "node_state": Example("prepared", "ledger"),
    "open_service": Example("recovered", "backup_run"),
    "readiness": Example("prepared", "report_readiness"),
    "recover_nodes": Example("site", "cluster_wait_for"),
    "recovery_kit": Example("prepared", "copy", with_a_password_for_the_kit),
    "rehearsal": Example("prepared", "cluster_reset"),
    "replace_node": Example("site", "cluster_join", with_a_broken_node),
    "source_clean": Example("site", "source_clean", with_old_deliveries),
}
#: Roles whose examples begin before the first backup, and expect that role backup_store has run
NEED_A_STORE = ("backup_ship", "dr_node", "replace_node", "source_clean")


@pytest.mark.core
def test_every_role_has_its_example_played() -> None:
    assert {path.name for path in (ROOT / "roles").iterdir()} == {*EXAMPLES, *NOT_PLAYED}


@pytest.mark.parametrize("role", EXAMPLES)
def test_the_example_of_a_role_does_its_work_without_arguments(role: str, request: pytest.FixtureRequest) -> None:
    assert not re.search(rf"\b{role}_\w+:", of_role(role))
    example = EXAMPLES[role]
    site = request.getfixturevalue(example.site)
    if role in NEED_A_STORE:
        site.create_store_directories()
    example.arrange(site)
    played = play(site, of_role(role))
    assert played.code == 0 and "no hosts matched" not in played.output, played.output
    assert played.ran(example.module), played.output
    # With serial, the role runs once for each host.
    summaries = [(call, text) for call, text in played.role_summaries if call.startswith(f"{role} on ")]
    assert summaries and len(summaries) == len(dict(summaries))
    summary = summaries[-1][1]
    assert re.match("Result: (?!FAILED|REFUSED|OK)", summary), summary
    assert " Next: " in summary, summary
