# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Plans what playbook ``awx_setup`` creates in AWX, from ``awx/kit.yml`` and the ``dsm_awx_*`` variables. Pure."""

from __future__ import annotations

import json
import posixpath
import re
import typing as t

from .._base.reasons import Reason, Reasons

Data = t.Mapping[str, t.Any]

FREQUENCIES = {"hour": "HOURLY", "day": "DAILY", "week": "WEEKLY", "month": "MONTHLY"}
WEEKDAYS = ("MO", "TU", "WE", "TH", "FR", "SA", "SU")
#: Fields without which AWX does not save an e-mail notification
MAIL = {"port": 25, "username": "", "password": "", "use_tls": False, "use_ssl": False, "timeout": 30}
HIDDEN = "$encrypted$"
#: Suffix of the workflow's name until it is complete, so that it is not launched without its approvals
UNFINISHED = " (incomplete, do not launch)"
COLLECTION_MISSING = Reason(
    "COLLECTION_MISSING",
    "awx.awx is not installed, whose modules create what AWX needs",
    "run ansible-galaxy collection install awx.awx:24.6.1, or install the package ansible with pip, which has it",
)
EDGES = ("success_nodes", "failure_nodes", "always_nodes")
#: Objects by API endpoint, in the order of their creation: each may refer to those before it.
ENDPOINTS = {
    "organizations": "organization",
    "credential_types": "credential type",
    "credentials": "credential",
    "execution_environments": "execution environment",
    "notification_templates": "notification",
    "projects": "project",
    "inventories": "inventory",
    "inventory_sources": "inventory source",
    "job_templates": "job template",
    "workflow_job_templates": "workflow",
    "schedules": "schedule",
}
#: Without these prompts AWX ignores the job type and the limit of a launch, and runs for real on all hosts.
PROMPTS = {
    "ask_diff_mode_on_launch": True,
    "ask_job_type_on_launch": True,
    "ask_limit_on_launch": True,
    "ask_variables_on_launch": True,
}


class Site(t.NamedTuple):
    """Values from the inventory: names of the DR nodes and of the store, its directory, and the CA file of the API."""

    dr_nodes: t.Sequence[str] = ()
    store: str = ""
    inventory: str = ""
    api_ca: str = ""


def text(value: t.Any) -> str:
    """Return a variable as text. It may be missing, null or a number."""
    return "" if value is None else str(value).strip()


def reasons(kit: Data, wish: Data, site: Site, environment: t.Mapping[str, str]) -> list[Reason]:
    """Return everything that is missing or wrong, before the first request to AWX."""
    found = Reasons()
    for name, what in (("CONTROLLER_HOST", "address of AWX"), ("CONTROLLER_OAUTH_TOKEN", "token of an administrator")):
        if not environment.get(name):
            remedy = f"set it in the environment to the {what}"
            found.add("ENVIRONMENT_MISSING", f"{name} is empty", remedy)
    for name, what in (
        ("project_url", "the address of the Git repository with the wrappers and the inventory"),
        ("image", "the address of the execution environment"),
    ):
        if not text(wish.get(name)):
            found.add("VARIABLE_MISSING", f"dsm_awx_{name} is empty", f"set it to {what}")
    if not site.store:
        remedy = "run this with the inventory of the site (-i inventory)"
        found.add("STORE_MISSING", "the inventory has no backup store", remedy)
    if len(site.dr_nodes) != 1:
        listed = ", ".join(site.dr_nodes) or "none"
        remedy = "name the one that failovers and rehearsals use in dsm_dr_host"
        if not site.dr_nodes:
            remedy = "add a host to dsm_dr_nodes and run prepare_dr_node; until then, AWX stays as it is"
        found.add("DR_HOST_UNCLEAR", f"one DR node is needed, the inventory has {listed}", remedy)
    known = {"schedules": kit["schedules"], "credentials": kit["credentials"]}
    for variable, entries in known.items():
        given = wish.get(variable) or {}
        if not isinstance(given, t.Mapping):
            remedy = f"write it as a dictionary of {', '.join(entries)}"
            found.add("VARIABLE_INVALID", f"dsm_awx_{variable} is no dictionary", remedy)
            continue
        for name in sorted(set(map(str, given)) - set(entries)):
            remedy = f"use one of {', '.join(entries)}"
            found.add("VARIABLE_INVALID", f"dsm_awx_{variable} has {name}, which does not exist", remedy)
        if variable == "schedules":
            for name, entry in entries.items():
                changes = _changes(given, name)
                unknown = sorted({str(key) for key in changes} - {"every", "day", "at"})
                found += _time_reasons(name, {**entry, **changes}, unknown)
    if not re.fullmatch(r"[A-Za-z0-9_+\-]+(/[A-Za-z0-9_+\-]+)*", _zone(wish)):
        remedy = "use a name such as Europe/Madrid"
        found.add("VARIABLE_INVALID", f"dsm_awx_time_zone is {wish['time_zone']}", remedy)
    if not (text(wish.get("approval_timeout")) or "0").isdigit():
        remedy = "write it in seconds, such as 14400"
        found.add("VARIABLE_INVALID", "dsm_awx_approval_timeout is no number", remedy)
    notification = wish.get("notification") or {}
    if notification and not (isinstance(notification, t.Mapping) and notification.get("type")):
        remedy = (
            "set it to the type and the fields that AWX has for it, such as {type: slack, channels: [...], token: ...}"
        )
        found.add("VARIABLE_INVALID", "dsm_awx_notification has no type", remedy)
    return found


def _changes(given: Data, name: str) -> Data:
    """Return the user's changes to a schedule. There are none if it is ``false``, which disables the schedule."""
    changed = given.get(name)
    return changed if isinstance(changed, t.Mapping) else {}


def _time_reasons(name: str, schedule: Data, unknown: t.Sequence[str]) -> list[Reason]:
    every, day = schedule.get("every"), schedule.get("day")
    wrong = [f"use every, day and at instead of {', '.join(unknown)}"] if unknown else []
    if every not in FREQUENCIES:
        wrong.append(f"every must be one of {', '.join(FREQUENCIES)}")
    if not re.fullmatch(r"([01]\d|2[0-3]):[0-5]\d", text(schedule.get("at"))):
        wrong.append('at must be a time in quotes, such as "02:30"')
    if every == "week" and text(day).upper() not in WEEKDAYS:
        wrong.append(f"day must be one of {', '.join(WEEKDAYS)}")
    # Schedules skip months that do not have the day, such as February without a 29th.
    if every == "month" and text(day) not in map(str, range(1, 29)):
        wrong.append("day must be a number from 1 to 28")
    return [Reason("VARIABLE_INVALID", f"dsm_awx_schedules.{name} is no time", "; ".join(wrong))] if wrong else []


def _zone(wish: Data) -> str:
    return text(wish.get("time_zone")) or "UTC"


def rule(schedule: Data, zone: str) -> str:
    """Return the rule of a schedule. AWX requires a time zone and an interval in it."""
    hour, minute = text(schedule["at"]).split(":")
    parts = [f"FREQ={FREQUENCIES[schedule['every']]}", "INTERVAL=1"]
    if schedule["every"] == "week":
        parts.append(f"BYDAY={text(schedule['day']).upper()}")
    if schedule["every"] == "month":
        parts.append(f"BYMONTHDAY={schedule['day']}")
    # An hour that comes twice, or never, would change the time between two runs.
    zone = "UTC" if schedule["every"] == "hour" else zone
    return f"DTSTART;TZID={zone}:20260101T{hour}{minute}00 RRULE:{';'.join(parts)}"


def objects(kit: Data, wish: Data, site: Site, found: Data) -> dict[str, t.Any]:
    """Return all objects that AWX should have, by kind.

    :param found: the objects that AWX has, by endpoint
    """
    prefix = text(wish.get("prefix")) or "DSM"
    organization = text(wish.get("organization")) or "DSM"
    found = {
        endpoint: [one for one in found[endpoint] if _belongs(one, organization)]
        for endpoint in [*ENDPOINTS, "notified"]
    }

    def name(given: str) -> str:
        return f"{prefix} {given}"

    types = [dict(one, name=name(one["name"]), key=key) for key, one in kit["credential_types"].items()]
    own_types = {one["key"]: one["name"] for one in types}
    existing = {one["name"] for one in found["credentials"]}
    given = wish.get("credentials") or {}
    credentials = [
        {"key": key, "name": name(one["name"]), "credential_type": one.get("type") or own_types[one["own_type"]]}
        for key, one in kit["credentials"].items()
    ]
    credentials = [one for one in credentials if one["name"] in existing or given.get(one["key"])]

    def attached(purpose: str) -> list[str]:
        """Return the credentials for one purpose, such as a playbook. An empty purpose means every job."""
        return [one["name"] for one in credentials if kit["credentials"][one["key"]].get("for", "") == purpose]

    path = text(wish.get("project_path")).strip("/")
    templates = {
        playbook: {
            "name": name(one.get("name") or playbook.replace("_", " ")),
            "description": one["description"],
            "playbook": f"{path}/{one.get('playbook', playbook)}.yml".lstrip("/"),
            "credentials": sorted(attached("") + attached(playbook)),
            "extra_vars": one.get("variables", {}),
        }
        for playbook, one in kit["job_templates"].items()
    }
    variables = {"dsm_control_host": site.store}
    if site.api_ca and site.inventory and site.api_ca.startswith(f"{site.inventory}/"):
        # AWX passes the inventory to jobs as one file. The files next to it are only in the project.
        source = text(wish.get("inventory_path")) or "inventory"
        folder = posixpath.dirname(source) if posixpath.splitext(source)[1] else source
        variables["dsm_api_ca"] = posixpath.join(folder, site.api_ca[len(site.inventory) + 1 :])
    wanted = {
        "credential_types": types,
        "credentials": [dict(one, exists=one["name"] in existing) for one in credentials],
        "git": attached("project"),
        "reasons": [],
        "image": name("execution environment"),
        "project": name(kit["projects"]["playbooks"]["name"]),
        "inventory_project": name(kit["projects"]["inventory"]["name"]),
        "inventory": name("inventory"),
        "inventory_source": name("inventory from Git"),
        "notification": _notification(wish, name("failures"), found),
        "workflows": [_workflow(one, wish, site, templates, name) for one in kit["workflows"]],
    }
    common = {
        **PROMPTS,
        "allow_simultaneous": False,
        "execution_environment": wanted["image"],
        "inventory": wanted["inventory"],
        "job_type": "run",
        "project": wanted["project"],
    }
    here = {one["name"]: one for one in found["job_templates"]}
    if wanted["notification"]:
        notified = {one["id"] for one in found["notified"]}
        here = {key: one for key, one in here.items() if one["id"] in notified}
    variables.update(wish.get("variables") or {})
    jobs = [{**one, **common, "extra_vars": {**variables, **one["extra_vars"]}} for one in templates.values()]
    wanted["job_templates"] = [dict(one, same=_same(one, here.get(one["name"]))) for one in jobs]
    here = {one["name"]: one for one in found["schedules"]}
    schedules = _schedules(kit, wish, site, templates, wanted, name)
    wanted["schedules"] = [dict(one, same=_same(one, here.get(one["name"]))) for one in schedules]
    wanted.update(_new(organization, wanted, found))
    if "hosts" not in [one["key"] for one in credentials]:
        message = (
            f'AWX has no credential "{name(kit["credentials"]["hosts"]["name"])}", so no job could log in to a host'
        )
        remedy = (
            "set dsm_awx_credentials.hosts to its username and ssh_key_data, or create it in AWX with the type Machine"
        )
        wanted["reasons"] = [Reason("CREDENTIAL_MISSING", message, remedy).as_dict()]
    return wanted


def _same(wanted: Data, found: Data | None) -> bool:
    """Whether AWX has an object with these fields."""
    return found is not None and all(_shown(found, key) == value for key, value in wanted.items())


def _shown(found: Data, key: str) -> t.Any:
    """Return a field as it was sent. AWX returns the names of other objects in a summary, and variables as text."""
    other = (found.get("summary_fields") or {}).get(key)
    if isinstance(other, list):
        return sorted(one["name"] for one in other)
    if other:
        return other["name"]
    if key == "extra_vars":
        try:
            return json.loads(found.get(key) or "{}")
        except ValueError:
            # The variables were edited in AWX as YAML, so they differ from what was sent.
            return None
    return found.get(key)


def _belongs(one: Data, organization: str) -> bool:
    """Whether an object in AWX belongs to this organization or to none."""
    owner = (one.get("summary_fields") or {}).get("organization") or {}
    return bool(owner.get("name", organization) == organization)


def _new(organization: str, wanted: Data, found: Data) -> dict[str, t.Any]:
    """Return the objects that AWX lacks, and for each kind whether AWX has all objects that it may refer to."""
    names = {
        "organizations": [organization],
        "credential_types": [one["name"] for one in wanted["credential_types"]],
        "credentials": [one["name"] for one in wanted["credentials"]],
        "execution_environments": [wanted["image"]],
        "projects": [wanted["project"], wanted["inventory_project"]],
        "inventories": [wanted["inventory"]],
        "inventory_sources": [wanted["inventory_source"]],
        "notification_templates": [wanted["notification"]["name"]] if wanted["notification"] else [],
        "job_templates": [one["name"] for one in wanted["job_templates"]],
        "workflow_job_templates": [one["name"] for one in wanted["workflows"]],
        "schedules": [one["name"] for one in wanted["schedules"]],
    }
    new: list[str] = []
    ready = {}
    for endpoint, kind in ENDPOINTS.items():
        ready[endpoint] = not new
        here = {one["name"] for one in found[endpoint]}
        new += [f"{kind}: {name}" for name in names[endpoint] if name not in here]
    return {"new": new, "ready": ready}


def notification_fields(given: Data) -> dict[str, t.Any]:
    """Return the fields of a notification as AWX saves them."""
    fields = {key: value for key, value in given.items() if key != "type"}
    return {**MAIL, **fields} if given.get("type") == "email" else fields


def _notification(wish: Data, name: str, found: Data) -> dict[str, t.Any]:
    """Return the notification for failures, without secrets. ``same``: AWX already has it, as far as it shows."""
    given: Data = wish.get("notification") or {}
    if not given:
        return {}
    fields = notification_fields(given)
    now: Data = next((one for one in found["notification_templates"] if one["name"] == name), {})
    shown = now.get("notification_configuration") or {}
    same = now.get("notification_type") == given["type"] and shown.keys() == fields.keys()
    same = same and all(shown[key] in (value, HIDDEN) for key, value in fields.items())
    return {"name": name, "type": given["type"], "same": same}


def _schedules(
    kit: Data, wish: Data, site: Site, templates: Data, wanted: Data, name: t.Callable[[str], str]
) -> list[dict[str, t.Any]]:
    """Return all schedules. Those that the user switched off are created, but disabled."""
    given, made = wish.get("schedules") or {}, []
    for key, one in kit["schedules"].items():
        schedule = {**one, **_changes(given, key)}
        made.append(
            {
                "name": name(one["name"]),
                "rrule": rule(schedule, _zone(wish)),
                "unified_job_template": wanted[one["updates"]]
                if "updates" in one
                else templates[one["template"]]["name"],
                "enabled": given.get(key) is not False,
                "extra_data": {one["confirms"]: site.dr_nodes[0]} if "confirms" in one else {},
            }
        )
    return made


def _workflow(given: Data, wish: Data, site: Site, templates: Data, name: t.Callable[[str], str]) -> dict[str, t.Any]:
    """Return a workflow for ``awx.awx.workflow_job_template``. Each step that can end it has its own report."""
    nodes = []
    organization = {"name": text(wish.get("organization")) or "DSM"}
    steps = given["steps"]

    def job(template: str) -> dict[str, t.Any]:
        return {"name": templates[template]["name"], "type": "job_template", "organization": organization}

    def report(step: str, ended: str, complete: bool) -> dict[str, t.Any]:
        told = {"dsm_failover_ended": ended, "dsm_failover_complete": complete}
        return {"identifier": step, "unified_job_template": job(given["report"]), "extra_data": told, "related": {}}

    for step, following in zip(steps, [*steps[1:], None]):
        after = following["step"] if following else "report"
        node: dict[str, t.Any] = {"identifier": step["step"], "related": {}}
        if "approval" in step:
            node["unified_job_template"] = {
                "name": step["step"],
                "description": " ".join(step["approval"].split()),
                "type": "workflow_approval",
                "timeout": int(text(wish.get("approval_timeout")) or 14400),
            }
        else:
            node["unified_job_template"] = job(step["template"])
            node["job_type"] = step.get("job_type", "run")
            node["extra_data"] = dict(step.get("variables", {}))
            if "confirms" in step:
                node["extra_data"][step["confirms"]] = site.dr_nodes[0]
        if step.get("anyway"):
            node["related"]["always_nodes"] = [{"identifier": after}]
        else:
            ending = f"report: {step['step']}"
            node["related"]["success_nodes"] = [{"identifier": after}]
            node["related"]["failure_nodes"] = [{"identifier": ending}]
            nodes.append(report(ending, _ended(step), False))
        nodes.append(node)
    nodes.append(report("report", given["complete"], True))
    return {
        "name": name(given["name"]),
        "unfinished": name(given["name"]) + UNFINISHED,
        "description": given["description"],
        "survey": given["survey"],
        "nodes": nodes,
    }


def _ended(step: Data) -> str:
    """Return the text of the report if this step ends the workflow, which AWX may show as successful."""
    if "approval" not in step:
        return f'The step "{step["step"]}" failed. {step["ended"]}'
    return f'The approval "{step["step"]}" was not given: it was denied, or not answered in time. {step["ended"]}'


def steps(found: t.Iterable[Data]) -> list[str]:
    """Return the status of each step of a workflow that ran, in the order of their start. AWX calls them nodes.

    An approval that was denied or timed out has the status of a failed job in AWX.
    """
    ran = [(one["summary_fields"]["job"], one["identifier"]) for one in found if one["summary_fields"].get("job")]
    told = []
    for job, name in sorted(ran, key=lambda one: int(one[0]["id"])):
        status = str(job["status"])
        if status == "running":
            continue  # the report itself
        if job.get("type") == "workflow_approval":
            refused = "not answered in time" if job.get("timed_out") else "denied"
            status = {"successful": "approved", "failed": refused}.get(status, status)
        told.append(f"{name}: {status}")
    return told


def complete(wanted: t.Iterable[Data], found: t.Iterable[Data]) -> bool:
    """Whether the workflow in AWX has all nodes with the right jobs and variables, and all links."""
    listed = list(found)
    here = {one["identifier"]: one for one in listed}
    names = {one["id"]: one["identifier"] for one in listed}
    nodes = {one["identifier"]: one for one in wanted}
    return sorted(nodes) == sorted(names.values()) and all(_same_node(nodes[key], here[key], names) for key in nodes)


def _same_node(wanted: Data, found: Data, names: t.Mapping[int, str]) -> bool:
    """Whether a node in AWX is as wanted. ``names``: the identifier of each node of the workflow, by its ID."""
    for edge in EDGES:
        if {names.get(to) for to in found[edge]} != {to["identifier"] for to in wanted["related"].get(edge, ())}:
            return False
    job, runs = wanted["unified_job_template"], found.get("summary_fields", {}).get("unified_job_template") or {}
    if job["type"] == "workflow_approval":
        same = all(runs.get(key) == job[key] for key in ("name", "description", "timeout"))
        return same and runs.get("unified_job_type") == "workflow_approval"
    return bool(
        runs.get("unified_job_type") != "workflow_approval"
        and runs.get("name") == job["name"]
        and (found.get("job_type") or "run") == wanted.get("job_type", "run")
        and (found.get("extra_data") or {}) == wanted["extra_data"]
    )
