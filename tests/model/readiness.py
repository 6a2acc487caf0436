# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Assesses a modelled site as ``cluster_status`` and ``report_readiness`` do."""

from __future__ import annotations

import json
from typing import Any

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from model.answers import Tried, observation
from model.world import ADMITTED, World

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import parse_utc_time
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Way
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.stored_backups import TimeSettings
from ansible_collections.kmsops.fortanix_dsm.plugins.modules import plan
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.assessment import (
    assess_site,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.readiness_input import ReadinessInput
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.readiness_run import add_observed_site
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.report import build_report
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.standby_hosts import StandbyHost
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.run_facts import RunSettings
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.readiness_facts import InventoryFacts
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.observe.observed_cluster import NO_RUN
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_result import build_plan_result
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.planner_input import PlannerInput


def observe(world: World) -> PlannerInput:
    hosts, reports, _site = observation(world, "store", Tried())
    return PlannerInput(**dict.fromkeys(PlannerInput._fields, ()))._replace(
        hosts=hosts,
        reports=reports,
        given=RunSettings(store="store", store_sends_requests=ADMITTED in world.traits),
        inventory=InventoryFacts(**world.listed._asdict(), stores={"store": world.store_site}),
        times=TimeSettings(world.rotated_at, world.time, target_data_loss=world.target_data_loss),
        this_run=NO_RUN,
        runners={},
        second_store="",
    )


def plan_status(seen: PlannerInput, host: str | None = None) -> dict[str, Any]:
    options = ArgumentSpecValidator(plan.ARGUMENT_SPEC).validate({"goal": "status", "host": host})
    return build_plan_result(options.validated_parameters, seen)


def report_readiness(world: World, seen: PlannerInput, members: list[str]) -> dict[str, Any]:
    """Do what the ``readiness`` role does."""
    roles = {**dict.fromkeys(seen.inventory.spare_nodes, "spare"), **dict.fromkeys(seen.inventory.dr_nodes, "dr")}
    states = {host: plan_status(seen, host)["state"] for host in roles if host not in members}
    ledger, reports = seen.reports["ledger"]["store"], seen.reports["cluster_info"]
    known = ReadinessInput(
        now=parse_utc_time(world.time),
        production=next(filter(None, (reports.get(host, {}).get("cluster") for host in members)), {}),
        folded=ledger["folded"],
        log={"head": ledger["head"] and ledger["head"]["hash"]},
        backups=seen.reports["backup_info"].get("store", {}).get("backups", ()),
        standby=[StandbyHost(host, roles[host], "", {} if "silence" in one else one) for host, one in states.items()],
    )
    return dict(json.loads(json.dumps(build_report(assess_site(add_observed_site(known, seen))))))


def list_readiness_steps(world: World) -> list[Way]:
    """Return the steps that ``report_readiness`` prints, or none if it cannot read the store."""
    if not world.stores["store"].up or not world.stores["store"].log.chain:
        return []
    seen = observe(world)
    members = [host for host in plan_status(seen)["state"]["members"] if host in world.inventory]
    return list(map(Way.from_dict, report_readiness(world, seen, members)["steps"]))
