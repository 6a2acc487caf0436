# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Implements the filters from earlier releases on top of the planner, because users' playbooks may still call them.

``node_state`` includes its observations in its result, and the other filters plan from those observations.
"""

from __future__ import annotations

import typing as t

from ..module_utils._base.module import check_reported_identity
from ..module_utils._base.names import normalise_names, parse_name_list
from ..module_utils._base.output.playbook_commands import format_command
from ..module_utils._base.reasons import Reason, Reasons, read_failure_reasons, split_by_acceptance
from ..module_utils._cluster.log_records import FoldedLog
from ..module_utils._cluster.parsers import versions
from ..module_utils._lifecycle.guards import member_responses
from ..module_utils._lifecycle.reason_wording import format_reasons
from ..module_utils._plan import planner
from ..module_utils._plan.facts import host_states
from ..module_utils._plan.facts.backup_choice import choose_best_backup, is_worth_a_try, may_try_backup, should_decrypt
from ..module_utils._plan.facts.backup_requests import check_rotation_time, parse_backup_choice
from ..module_utils._plan.messages import plan_wording
from ..module_utils._plan.messages.legacy_steps import name_legacy_step
from ..module_utils._plan.observe.host_reports import NodeReport, Result
from ..module_utils._plan.observe.node_identities import read_reported_release
from ..module_utils._plan.observe.observed_backups import NO_TIMES, TimeSettings, read_delivery_problems
from ..module_utils._plan.observe.observed_site import build_observed_site
from ..module_utils._plan.plan_types import Goal, Plan
from ..module_utils._plan.site import InventoryHost, Node, Site
from ..module_utils._plan.steps.recovery_steps import RESTORE

Answer = t.Dict[str, t.Any]
#: steps of a preparation -> their names in ``dsm_preparation_steps``
_PREPARATION = {"visit": "join", "back_up": "golden_backup", "remove": "remove", "reset": "reset"}


def build_node_state(
    own: Result,
    name: str,
    *,
    host: str = "",
    address: str = "",
    members: t.Iterable[Result] = (),
    ledger: Result | None = None,
    backups: t.Iterable[Result] = (),
    health: t.Iterable[Result] = (),
    endpoints: t.Iterable[Result] = (),
    version: str = "",
    now: str = "",
    max_age: float = 0.0,
    **_more: t.Any,
) -> Answer:
    """Return what is running on a node, and what each playbook would do with it.

    :param endpoints: any production nodes that are not listed in ``members`` or ``ledger``
    :param version: the DSM version, as printed by a command on the node
    :param max_age: the maximum age of the last preparation, in seconds, for a node that can decrypt only golden backups
    """
    host = host or name
    infos = {member_responses.read_inventory_host(report): report for report in members}
    infos[host] = _add_release(own, version)
    seen: Answer = {
        "hosts": [(other, "", "") for other in infos if other != host] + [(host, name, address)],
        "reports": _build_reports(infos, ledger, backups, health),
        "production": list(endpoints),
        "now": now,
        "max_age": float(max_age or NO_TIMES.max_age),
    }
    return {**host_states.build_host_state(Goal("status", host), _build_site(seen), seen["reports"]), "seen": seen}


def format_node_report(state: Result, recovery: Result | None = None) -> list[str]:
    """Return the lines that describe a node.

    :param recovery: the result of :func:`plan_recovery` for the node
    """
    if not recovery or not recovery.get("reasons"):
        return list(state["lines"])
    refusal = f"fail_over refuses: {'; '.join(format_reasons(recovery['reasons']))}"
    return [refusal if line.startswith("fail_over ") else line for line in state["lines"]]


def plan_recovery(
    state: Result, ledger: Result | None = None, catalogue: Result | None = None, *places: str, **wish: t.Any
) -> Answer:
    """Return the ``steps`` of a recovery, the IDs of the ``candidates`` to restore, and the ``reasons`` to refuse.

    :param places: ``store``, ``store_path``, ``cluster_id`` and ``second_store``, if they are not passed as keyword
        arguments. The first three only record where ``ledger`` and ``catalogue`` were read.
    """
    host = _read_host_name(state)
    seen = state["seen"]
    second_store = wish.get("second_store") or "".join(places[3:4])
    if ledger:
        backups = list((catalogue or {}).get("backups") or ())
        seen = _add_results(
            seen, ledger={"": ledger if "known" in ledger else {}}, backup_info={"": {"backups": backups}}
        )
    if own := seen["reports"]["cluster_info"].get(host):
        seen = _add_results(seen, cluster_info={host: _add_release(own, str(wish.get("release") or ""))})
    site = _build_site(seen, str(wish.get("rotated_at") or ""))
    site = site._replace(second_store=second_store or site.second_store)
    wanted = parse_backup_choice(
        str(wish.get("backup") or "latest"), seen["reports"]["backup_info"][""]["backups"], site
    )
    goal = Goal(
        "rehearse" if wish.get("drill") else "fail_over",
        host,
        accept=_read_accepted_codes(wish.get("accept"), wish.get("attested_by")),
        choice=wanted,
        start_over=bool(wish.get("start_over")),
        keep_cluster=bool(wish.get("drill")),
        max_tries=int(wish.get("tries") or 0),
        inventory_is_outdated=bool(wish.get("outdated")),
    )
    found = planner.build_plan(goal, site)
    steps = [name_legacy_step(step) for step in found.steps]
    return {"steps": steps, "candidates": _list_candidate_backups(goal, site, found), "reasons": _list_reasons(found)}


def _list_candidate_backups(goal: Goal, site: Site, planned: Plan) -> list[str]:
    """Return the ID of the backup that a plan restores and, with ``tries``, the fallbacks if decryption fails."""
    first = next((step.backup for step in planned.steps if step.kind is RESTORE), None)
    tried = [backup for backup in site.backups if backup.number == first]
    while tried and goal.max_tries:
        node = site.nodes[goal.host]
        choice = goal.choice._replace(tried=frozenset(backup.number for backup in tried))
        following = choose_best_backup(site, node, choice, goal.max_tries)
        if not following or not may_try_backup(following, node, len(tried), goal.max_tries):
            break
        tried.append(following)
    return [backup.name for backup in tried]


def list_preparation_steps(
    state: Result, _cluster: Result, folded: FoldedLog, _name: str, rejoin: bool = False, rotated_at: str = ""
) -> list[str]:
    """Return the remaining steps to prepare a DR node. The cluster and the node name are taken from ``state``."""
    log = {"": {"known": True, "folded": folded}} if folded else {}
    site = _build_site(_add_results(state["seen"], ledger=log), rotated_at)
    since = max((backup.number for backup in site.backups), default=0) if rejoin else 0
    found = [
        name_legacy_step(step)
        for step in planner.build_plan(Goal("prepare", _read_host_name(state), prepared_after=since), site).steps
    ]
    cleans = found[:1] == ["reset"]
    named = [_PREPARATION[name] for name in found[int(cleans) :] if name in _PREPARATION]
    return [*(["clean_up"] if cleans else []), *named, *(["set_aside"] if found else [])]


def check_preparation(
    state: Result,
    plan: t.Sequence[str] = (),
    witnesses: Result | None = None,
    own: Result | None = None,
    expected: t.Mapping[str, str] | None = None,
    backups: Result | None = None,
    **wish: t.Any,
) -> list[Answer]:
    """Return the reasons why a node cannot be prepared.

    :param plan: the result of :func:`list_preparation_steps`
    :param expected: the ``name``, ``address`` and ``serial`` to expect in ``own``, the node's ``cluster_info`` result
    :param backups: results of ``backup_config`` (``configured``), ``backup_ship`` (``look``) and ``canary``
    """
    rotated_at = str(wish.get("rotated_at") or "")
    site = _build_site(_add_results(state["seen"], cluster_info=_select_new_reports(state, witnesses)), rotated_at)
    goal = Goal(
        "prepare",
        _read_host_name(state),
        accept=_read_accepted_codes(wish.get("accept"), wish.get("attested_by")),
        prepared_after=max((backup.number for backup in site.backups), default=0) if "join" in plan else 0,
        minimum_size=int(wish.get("minimum_size") or 0),
        dead_nodes=frozenset(parse_name_list(wish.get("also_dead"))),
    )
    others = check_rotation_time(rotated_at) + _check_backup_setup(backups or {})
    if plan and own and own.get("host"):
        others += check_reported_identity(own["host"], **(expected or {}))
    return _list_reasons(planner.build_plan(goal, site), others, goal.accept)


def _check_backup_setup(known: Result) -> list[Reason]:
    """Return the reasons why a golden backup could not be taken after a join, based on a playbook's
    collected results.
    """
    found = Reasons(Reason.from_dict(fields) for fields in known.get("config_problems") or ())
    sections = (known.get("configured") or {}).get("before") or {}
    if "backup" in sections and not sections["backup"]:
        found.add("BACKUP_NOT_CONFIGURED", "production has no backup destination", format_command("configure_backup"))
    elif not sections.get("applied", True):
        found.add(
            "BACKUP_NOT_APPLIED", "production's config.yaml was never applied", format_command("configure_backup")
        )
    if "sources" in known and not known["sources"]:
        found.add("SOURCE_MISSING", "production's backup destination is unknown", "set dsm_backup_source")
    if "store" in known and not known["store"]:
        found.add("STORE_MISSING", "no backup store is configured", "add a host in another region to dsm_store")
    if known.get("store_asked") and not (known["store_seen"].get("stat") or {}).get("writeable"):
        found.add("STORE_NOT_WRITABLE", "the store is not a writable directory", "check its disk and mount options")
    if (known.get("canary") or {}).get("failed"):
        found += read_failure_reasons(
            known["canary"], "the canary", "CANARY_NOT_WRITTEN", "check dsm_api_key and dsm_api_ca"
        )
    return [*found, *read_delivery_problems(known.get("look") or {})]


def plan_expansion(
    state: Result,
    recovery: Result,
    others: Result | None = None,
    target: int = 3,
    accept: t.Any = (),
    own: Result | None = None,
    joining: Result | None = None,
) -> Answer:
    """Return whether a node can ``join`` the restored cluster, and whether it needs a ``reset`` first.

    :param own: the node's ``cluster_info`` result
    :param joining: the result of ``cluster_join`` in check mode
    """
    host = _read_host_name(state)
    infos = {**_select_new_reports(state, others), **_select_new_reports(state, recovery)}
    if own and own.get("membership"):
        infos[host] = own
    site = _build_site(_add_results(state["seen"], cluster_info=infos, cluster_join={host: joining or {}}))
    found = planner.build_plan(Goal("expand", host, accept=_read_accepted_codes(accept), wanted_size=target), site)
    steps = [] if found.refusals else [name_legacy_step(step) for step in found.steps]
    nodes = [str(node["name"]) for node in (recovery.get("cluster") or {}).get("nodes") or ()]
    return {"join": "join" in steps, "reset": "reset" in steps, "nodes": nodes, "reasons": _list_reasons(found)}


def plan_replacement(
    new: Result,
    own: Result,
    broken: str,
    production: Result,
    removal: Result | None = None,
    joining: t.Any = None,
    accept: t.Any = (),
) -> Answer:
    """Return the ``steps`` to replace a broken node, the new node's ``datacenter`` and any ``reasons`` to refuse.

    :param new: the ``name``, ``datacenter`` and DSM ``version`` of the new node
    :param removal: the result of ``cluster_remove`` in check mode
    :param joining: the result of ``cluster_join`` in check mode
    """
    # One release has the accepted codes in the place of ``joining``.
    has_codes_as_joining = bool(joining) and not isinstance(joining, t.Mapping)
    if has_codes_as_joining:
        accept = joining
        joining = None
    name = str(new["name"])
    datacenter = str(new.get("datacenter") or "")
    infos = {member_responses.read_inventory_host(report): report for report in production.get("answers") or ()}
    infos[name] = _add_release(own, str(new.get("version") or ""))
    seen = {
        "hosts": [(host, "", "", datacenter if host == name else "") for host in infos],
        "reports": {**_build_reports(infos, None, (), ()), "cluster_join": {name: joining or {}}},
    }
    # The arguments of this filter do not tell where the copies of the data are.
    goal = Goal("replace", name, broken_node=broken, accept=_read_accepted_codes(accept) | {"COPIES_UNKNOWN"})
    found = planner.build_plan(goal, _build_site(seen))
    steps = [step.kind.name for step in found.steps if step.kind.name in ("remove", "join")]
    against_removal = _read_reasons(removal) if "remove" in steps else []
    return {
        "steps": steps,
        "reasons": _list_reasons(found, against_removal, goal.accept),
        "datacenter": datacenter if _all_have_labels(production) else "",
    }


def _read_reasons(result: Result | None) -> list[Reason]:
    """Return the reasons for a module's refusal."""
    return [Reason.from_dict(fields) for fields in (result or {}).get("reasons") or ()]


def _all_have_labels(production: Result) -> bool:
    """Return whether every node in a cluster has a data centre label."""
    nodes = (production.get("cluster") or {}).get("nodes") or ()
    return all(node.get("datacenter") for node in nodes)


def check_recovery_abort(
    state: Result,
    own: Result | None = None,
    service: t.Iterable[Result] | None = None,
    service_address: str = "",
    attested_by: str = "",
) -> list[Answer]:
    """Return the reasons why the recovery on a node cannot be cancelled.

    :param own: the node's ``cluster_info`` result
    :param service: the service name's endpoints from ``health_info``
    """
    host = _read_host_name(state)
    site = _build_site(state["seen"])
    clients_use = normalise_names([service_address, *(str(endpoint.get("address")) for endpoint in service or ())])
    addresses = normalise_names(((own or {}).get("host") or {}).get("addresses") or ())
    if host in site.nodes and clients_use & addresses:
        site = site._replace(service=site.service | {site.nodes[host].name}, service_is_assumed=False)
    elif site.service_is_assumed:
        # The caller has looked where the service name leads.
        site = site._replace(served_elsewhere=True)
    return _list_reasons(planner.build_plan(Goal("abort", host, accept=_read_accepted_codes((), attested_by)), site))


def list_restorable_backups(
    backups: t.Iterable[Result], node: str, wanted: str = "latest", accept: t.Any = ()
) -> list[Result]:
    """Return the backups that a node can decrypt, in the order in which they should be tried."""
    known = list(backups)
    records = [record for backup in reversed(known) for record in backup.get("sealed_for") or ()]
    sealed = next((record for record in records if record["node"] == node), {"platform_id": node, "version": ""})
    host = Node(node, str(sealed["platform_id"]), str(sealed["version"]))
    site = _build_site({"hosts": [], "reports": _build_reports({}, None, known, ())})
    choice = parse_backup_choice(wanted, known, site)
    possible = [backup for backup in reversed(site.backups) if choice.allows(backup) and is_worth_a_try(backup, host)]
    found = [backup.name for backup in possible if should_decrypt(backup, host)]
    if "NO_BACKUP" in _read_accepted_codes(accept):
        found += [backup.name for backup in possible if backup.name not in found]
    return sorted((entry for entry in known if entry["id"] in found), key=lambda entry: found.index(entry["id"]))


def list_cluster_hosts(own: Result, hosts: t.Iterable[str], hostvars: t.Mapping[str, Result]) -> list[str]:
    """Return the inventory hosts that are members of a node's cluster, matched by name or address."""
    nodes = (own.get("cluster") or {}).get("nodes") or ()
    known = normalise_names(
        str(name) for node in nodes for name in (node.get("name"), *(node.get("addresses") or ())) if name
    )
    variables = ("dsm_node_name", "dsm_address", "ansible_host")
    named = {host: [host, *(str(hostvars[host].get(name) or host) for name in variables)] for host in hosts}
    return [host for host, aliases in named.items() if not known.isdisjoint(normalise_names(aliases))]


def build_empty_clock_report(_readings: t.Any = None, _hosts: t.Any = None) -> Answer:
    """Return an empty clock report. The ``backup_ship`` role measures clock differences itself."""
    return {"sources": {}, "member": [], "unclear": []}


# -- the observation ---------------------------------------------------------------------------------------------------


def _build_reports(
    infos: t.Any, ledger: Result | None, backups: t.Iterable[Result], health: t.Iterable[Result]
) -> Answer:
    asked = {str(result.get("__node_state_place") or number): result for number, result in enumerate(health)}
    return {
        "cluster_info": {host: dict(result) for host, result in infos.items() if result.get("membership")},
        "silent": {},
        "ledger": {"": dict(ledger or {"known": False})},
        "backup_info": {"": {"backups": list(backups)}},
        # These filters never knew what waits on the delivery host.
        "backup_ship": {"": {"at_sources": 1}},
        "health_info": {place: result for place, result in asked.items() if result.get("endpoints")},
    }


def _add_release(info: Result, printed: str) -> Result:
    """Add the DSM version printed by a command to a ``cluster_info`` result, unless the result already has
    a version.
    """
    if not printed:
        return info
    return {
        **info,
        "release": read_reported_release(t.cast(NodeReport, info)) or versions.find_version_in_output(printed),
    }


def _select_new_reports(state: Result, witnesses: Result | None) -> dict[str, Result]:
    """Return the ``cluster_info`` results from the ``dsm_witnesses`` filter that are missing from ``state``."""
    answers = {
        member_responses.read_inventory_host(report): report for report in (witnesses or {}).get("answers") or ()
    }
    return {host: report for host, report in answers.items() if host not in state["seen"]["reports"]["cluster_info"]}


def _add_results(seen: Result, **results: t.Mapping[str, Result]) -> Answer:
    """Return a copy of an observation with additional results, keyed by module and host."""
    added = {module: {**seen["reports"].get(module, {}), **by_host} for module, by_host in results.items()}
    named = {fields[0] for fields in seen["hosts"]}
    hosts = [(host, "", "") for host in results.get("cluster_info", ()) if host not in named]
    return {**seen, "hosts": [*seen["hosts"], *hosts], "reports": {**seen["reports"], **added}}


def _build_site(seen: Result, rotated_at: str = "") -> Site:
    times = TimeSettings(rotated_at, seen.get("now", ""), seen.get("max_age", NO_TIMES.max_age))
    hosts = [InventoryHost(*fields) for fields in seen["hosts"]]
    return build_observed_site(hosts, seen["reports"], times=times, production=seen.get("production", ()))


def _read_host_name(state: Result) -> str:
    return str(state["seen"]["hosts"][-1][0])


def _read_accepted_codes(codes: t.Any, attested_by: t.Any = "") -> frozenset[str]:
    given = [codes] if isinstance(codes, str) else codes or ()
    return frozenset(given) | ({"NOT_ATTESTED", "RETIRED_MEMBER"} if attested_by else frozenset())


def _list_reasons(found: Plan, others: t.Iterable[Reason] = (), accept: t.Iterable[str] = ()) -> list[Answer]:
    """Return a plan's refusals, plus any other reasons that have not been overridden."""
    refusals = [plan_wording.build_refusal_reason(refusal) for refusal in found.refusals]
    return [reason.as_dict() for reason in (*refusals, *split_by_acceptance(list(others), accept)[0])]
