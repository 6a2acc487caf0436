# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The values for the steps that approve a cluster and send clients to it. No side effects."""

from __future__ import annotations

from dataclasses import dataclass

from ...facts.client_facts import is_seen_to_serve
from ...facts.goal_facts import find_move_sides
from ...facts.node_regions import AWAY_STEPS, HOME_STEPS
from ...plan_types import Step
from ...steps.service_steps import ACCEPT
from .. import node_lists
from ..run_facts import ObservedRun
from .context import RETRY_SECONDS, ApiEndpoint, Data, StepContext, TaskValues
from .events import StepEvent
from .production_events import build_approval_event, build_fence_event, build_move_event
from .site_steps import SiteStep, describe_for_task_file, list_site_steps


@dataclass(frozen=True, kw_only=True)
class AcceptTasks(TaskValues):
    fence: StepEvent | None
    #: A restored cluster's config.yaml still contains the lost cluster's backup destination.
    removes_destination: bool
    event: StepEvent
    host: str
    #: The labels to set if the event log cannot be written
    generations: list[Data]


@dataclass(frozen=True, kw_only=True)
class NoteClientsTasks(TaskValues):
    host: str
    notes: Data


@dataclass(frozen=True, kw_only=True)
class CheckServiceTasks(TaskValues):
    endpoint: ApiEndpoint
    service: ApiEndpoint
    retries: int


@dataclass(frozen=True, kw_only=True)
class AnnounceTasks(TaskValues):
    node: str
    address: str
    site_steps: list[SiteStep]
    for_tasks: dict[str, object]


@dataclass(frozen=True, kw_only=True)
class RedirectTasks(TaskValues):
    fence: StepEvent | None
    first_notes: Data
    node: str
    cluster: str
    site_steps: list[SiteStep]
    for_tasks: dict[str, object]
    command_host: str
    # A manual redirection
    has_manual_step: bool
    has_clients: bool
    #: False if clients have arrived, or if an earlier stage of a move has redirected them behind a load balancer
    asks_operator: bool
    result_prefix: str
    dns: Data
    # The checks
    leaving: list[str]  # the addresses to which the service name must no longer point
    service_port: int
    service: ApiEndpoint
    retries: int
    client_host: str
    client_retries: int
    must_reach_service: bool
    # The records
    notes: Data
    #: A redirection behind a load balancer cannot be observed, so a move records it.
    event: StepEvent | None


def choose_steps_variable(run: ObservedRun) -> str:
    """Return the name of the variable with the site's steps that redirect clients."""
    return HOME_STEPS if run.given.at_home else AWAY_STEPS


def build_accept(context: StepContext) -> AcceptTasks:
    run, target = context.run, context.target
    declares = run.goal.traits.declares
    approver = run.given.accepted_by or run.given.attested_by
    return AcceptTasks(
        fence=_build_unrecorded_fence(context),
        removes_destination=not declares,
        event=build_approval_event(context, run.site.clusters[context.node.cluster], approver, declares),
        host=target.host,
        generations=[{"fingerprint": target.cluster, "generation": context.step.generation}],
    )


def build_note_clients(context: StepContext) -> NoteClientsTasks:
    return NoteClientsTasks(host=context.target.host, notes=_build_served_notes(context))


def build_check_service(context: StepContext) -> CheckServiceTasks:
    return CheckServiceTasks(
        endpoint=context.build_node_endpoint(context.target.address),
        service=context.build_service_endpoint(),
        retries=context.count_retries(),
    )


def build_announce(context: StepContext) -> AnnounceTasks:
    return AnnounceTasks(
        node=context.target.node,
        address=context.target.address,
        site_steps=[step for step in _list_redirect_steps(context) if step.method == "tasks"],
        for_tasks=_describe_redirection(context),
    )


def build_redirect(context: StepContext) -> RedirectTasks:
    run, role, target = context.run, context.role, context.target
    site = run.site
    is_move = run.goal.kind == "move"
    move = site.move if is_move else None
    site_steps = _list_redirect_steps(context)
    has_clients = _clients_have_arrived(run, context.step)
    leaving = find_move_sides(run.goal, site).leaving if role.service_name else ()
    usual_client = role.store_host if site.store is not None else role.api_host
    return RedirectTasks(
        fence=_build_unrecorded_fence(context),
        first_notes={"opened.json": {**_build_opened_note(context), "redirecting": not is_move}},
        node=target.node,
        cluster=target.cluster,
        site_steps=site_steps,
        for_tasks=_describe_redirection(context),
        command_host=str(context.read("dsm_open_service_host")),
        has_manual_step=any(step.method == "hand" for step in site_steps),
        has_clients=has_clients,
        asks_operator=not has_clients and not (move and move.redirected),
        result_prefix="Restored. " if run.goal.traits.is_failover else "",
        dns={
            "addresses": [list(entry) for entry in site.service_addresses],
            "known": [[run.address(host), host] for host in sorted({*site.nodes, *site.silent})],
        },
        leaving=[run.address(other) for other in target.others if site.nodes[other].name in leaving],
        service_port=context.read_service_port(),
        service=context.build_service_endpoint(),
        retries=context.count_retries(),
        client_host=str(context.read("dsm_client_host") or usual_client),
        client_retries=context.count_retries(2 * RETRY_SECONDS),
        must_reach_service="SERVICE_UNREACHABLE" not in role.accept,
        notes=_build_served_notes(context),
        event=build_move_event(context, move._replace(redirected=True)) if move and not move.redirected else None,
    )


def _list_redirect_steps(context: StepContext) -> list[SiteStep]:
    return list_site_steps(context.read(choose_steps_variable(context.run)), context.settings.source)


def _describe_redirection(context: StepContext) -> dict[str, object]:
    nodes = node_lists.build_redirection_nodes(context.run, context.step)
    return describe_for_task_file(nodes, context.role.service_name)


def _build_opened_note(context: StepContext) -> Data:
    return {"schema": 1, "service_name": context.role.service_name}


def _build_served_notes(context: StepContext) -> Data:
    return {"opened.json": _build_opened_note(context), "asked-to-redirect": None}


def _build_unrecorded_fence(context: StepContext) -> StepEvent | None:
    """Return the evidence that the former production is stopped, unless this run has just recorded it."""
    run = context.run
    if not run.goal.traits.records_fence:
        return None
    fence = build_fence_event(context, run.site.clusters[context.node.cluster])
    has_accepted = any(done.kind is ACCEPT for done in run.goal.done)
    if fence and has_accepted and run.log.generation(str(fence.data["fingerprint"])).get("fenced"):
        return None
    return fence


def _clients_have_arrived(run: ObservedRun, step: Step) -> bool:
    """Return whether clients already use the target of a redirection.

    During a move, this is always false if there is a load balancer.
    """
    if run.goal.kind == "move":
        return not run.site.is_balanced and bool(run.site.service) and run.site.service <= step.nodes
    return run.goal.kind == "open" and is_seen_to_serve(step.host, run.site)
