# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which transfers get dsm_bandwidth_limit."""

from __future__ import annotations

from guide_site import GuideSite
from playbook_site import Played


def limits(played: Played) -> set[tuple[str, int | None]]:
    """Return the state and the limit of each transfer of a run."""
    transfers = [call.args for call in played.calls if call.module == "backup_ship" and not call.check]
    return {(args.get("state", "published"), args.get("rate_limit") and int(args["rate_limit"])) for args in transfers}


def test_the_store_pulls_within_its_limit_unless_a_run_has_another(prepared: GuideSite) -> None:
    prepared.hostvars["store1"] = {"dsm_bandwidth_limit": "80Mbit/s"}
    assert limits(prepared.play("ship_backups")) == {("published", 10_000_000)}
    assert limits(prepared.play("ship_backups", "-e", "dsm_bandwidth_limit=0")) == {("published", None)}


def test_the_copy_to_the_dr_node_is_not_limited(prepared: GuideSite) -> None:
    prepared.variables["dsm_bandwidth_limit"] = "80Mbit/s"
    prepared.lose_production()
    assert limits(prepared.play("fail_over", dsm_confirm="dr1")) == {("staged", None)}


def test_an_unclear_limit_is_refused_by_name_but_stops_no_restore(prepared: GuideSite) -> None:
    prepared.variables["dsm_bandwidth_limit"] = "80M"
    refused = prepared.play("ship_backups")
    assert refused.codes == {"VARIABLE_TYPE"} and "dsm_bandwidth_limit" in refused.summary, refused.output
    assert limits(refused) == set()
    prepared.lose_production()
    assert prepared.play("fail_over", "--check", dsm_confirm="dr1").code == 0
