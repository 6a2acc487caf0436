# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Plans the AWX objects for ``awx_setup`` from ``awx_kit.yml`` and the ``dsm_awx_*`` variables. No side effects."""

from __future__ import annotations

import json
import math
import posixpath
import re
import typing as t

from ...module_utils._base.output.playbook_commands import build_prepare_command
from ...module_utils._base.parsers import durations
from ...module_utils._base.problems import Fix, Problem, Problems, Way
from ...module_utils._base.settings.variables import COMMAND_ONLY
from .._common import awx_launch, pasteable_commands, site_task_files
from .._plan.facts.node_regions import AWAY_STEPS, HOME_STEPS
from . import awx_notifications, team_host_keys

Data = t.Mapping[str, t.Any]

FREQUENCIES = {"hour": "HOURLY", "day": "DAILY", "week": "WEEKLY", "month": "MONTHLY"}
WEEKDAYS = ("MO", "TU", "WE", "TH", "FR", "SA", "SU")
#: Suffix of the workflow's name until it is complete, so that it is not launched without its approvals
UNFINISHED = " (incomplete, do not launch)"
COLLECTION_MISSING = Problem(
    "COLLECTION_MISSING",
    "the awx.awx collection, which is required to configure AWX, is not installed",
    "run ansible-galaxy collection install awx.awx:24.6.1",
)
#: The minutes that a shipment gets before its backups are replicated
_MINUTES_TO_SHIP = 15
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


class InventoryValues(t.NamedTuple):
    """The inventory values that the AWX setup needs, such as the DR nodes, the store and the API's CA file."""

    dr_nodes: t.Sequence[str] = ()
    store: str = ""
    inventory: str = ""
    api_ca: str = ""
    hosts: t.Sequence[str] = ()
    #: the hosts whose SSH host key the team keeps beside the inventory
    with_key: t.Sequence[str] = ()
    #: the hosts that have ``ansible_ssh_args``
    with_ssh_args: t.Sequence[str] = ()
    #: the groups of the store and of the second store
    store_groups: t.Sequence[str] = ("dsm_store", "dsm_second_store")
    #: the kind of each client redirection step in the DR node's ``dsm_open_service_steps``
    redirect_kinds: t.Sequence[str] = ()
    #: the same for a node at home, by variable. ``dsm_home_service_steps`` is empty unless the inventory sets it.
    home_redirect_kinds: t.Mapping[str, t.Sequence[str]] = {}
    #: ``dsm_second_store_timers`` for each host of the second store
    second_store_timers: t.Sequence[t.Sequence[Data]] = ()
    #: ``dsm_watch_notify_argv`` for each host
    watch_commands: t.Sequence[t.Sequence[str]] = ()
    #: ``dsm_rehearsal_host``
    rehearsal_hosts: t.Sequence[str] = ()


def to_text(value: t.Any) -> str:
    """Convert a variable to a string. The variable may be missing, null or a number."""
    return "" if value is None else str(value).strip()


def check_awx_settings(kit: Data, wish: Data, site: InventoryValues, environment: t.Mapping[str, str]) -> list[Problem]:
    """Return all missing or invalid settings. This check runs before the first request to AWX."""
    return [
        *_check_required_settings(wish, environment),
        *_check_inventory(site),
        *_check_host_key_settings(wish, site),
        *_check_standing_decisions(wish),
        *_check_watcher_launch(kit, wish, site),
        *_check_entry_names(kit, wish, "schedules"),
        *_check_schedules(kit, wish),
        *_check_entry_names(kit, wish, "credentials"),
        *_check_values(wish),
    ]


def _check_required_settings(wish: Data, environment: t.Mapping[str, str]) -> list[Problem]:
    """Return a reason for each empty setting that has no default."""
    found = Problems()
    for name, what in (("CONTROLLER_HOST", "AWX URL"), ("CONTROLLER_OAUTH_TOKEN", "token of an AWX administrator")):
        if not environment.get(name):
            remedy = f"set this environment variable to the {what}"
            found.add("ENVIRONMENT_MISSING", f"{name} is empty", remedy)
    for name, what in (
        ("project_url", "the URL of the Git repository that contains the wrapper playbooks and the inventory"),
        ("image", "the address of the execution environment image"),
    ):
        if not to_text(wish.get(name)):
            found.add("VARIABLE_MISSING", f"dsm_awx_{name} is empty", f"set it to {what}")
    return found


def _check_inventory(site: InventoryValues) -> list[Problem]:
    """Check that the inventory has a store and exactly one DR node."""
    found = Problems()
    if not site.store:
        remedy = "rerun with the site's inventory (-i inventory)"
        found.add("STORE_MISSING", "the inventory has no backup store", remedy)
    if len(site.dr_nodes) != 1:
        listed = ", ".join(site.dr_nodes) or "none"
        fix: Fix = "set dsm_dr_host to the node to use for failovers and rehearsals"
        if not site.dr_nodes:
            fix = Way("add a host to dsm_dr_nodes, then prepare it", build_prepare_command())
        found.add("DR_HOST_UNCLEAR", f"exactly one DR node is required, but the inventory has {listed}", fix)
    return found


def _uses_team_host_keys(wish: Data, site: InventoryValues) -> bool:
    """Return whether jobs use the team's host keys: keys exist and host key checking is not configured explicitly."""
    return bool(site.with_key) and "ansible_host_key_checking" not in _read_own_variables(wish)


def _read_own_variables(wish: Data) -> Data:
    given = wish.get("variables")
    return given if isinstance(given, t.Mapping) else {}


def _check_host_key_settings(wish: Data, site: InventoryValues) -> list[Problem]:
    """Return the reasons why jobs would not check host keys, or could not run if they did."""
    found = Problems()
    if not _uses_team_host_keys(wish, site):
        if team_host_keys.are_host_keys_checked(_read_own_variables(wish)):
            return []
        remedy = team_host_keys.HOW_TO_GET_KEYS
        if "ansible_host_key_checking" in _read_own_variables(wish):
            remedy = f"remove ansible_host_key_checking from dsm_awx_variables, {remedy}"
        return Problems.of(team_host_keys.NOT_CHECKED.code, team_host_keys.NOT_CHECKED.message, remedy)
    if unknown := [host for host in (site.store, *site.dr_nodes) if host and host not in site.with_key]:
        found.append(team_host_keys.explain_missing_host_keys(unknown))
    if site.with_ssh_args and "ansible_ssh_args" not in _read_own_variables(wish):
        found.add(
            "VARIABLE_INVALID",
            f"{site.with_ssh_args[0]} sets ansible_ssh_args, which AWX jobs override in order to check SSH host keys",
            "move these options to ansible_ssh_common_args, or set ansible_ssh_args in dsm_awx_variables as well",
        )
    return found


def _list_host_key_warnings(wish: Data, site: InventoryValues) -> list[Problem]:
    """Return a warning about the hosts that jobs cannot connect to."""
    unknown = [host for host in site.hosts if host not in site.with_key]
    if not unknown or not _uses_team_host_keys(wish, site):
        return []
    return [team_host_keys.explain_missing_host_keys(unknown)]


def _check_standing_decisions(wish: Data) -> list[Problem]:
    """Check that no decision is given to all jobs. It would count as if an operator had typed it for each of them."""
    return [
        Problem(
            "VARIABLE_INVALID",
            f"dsm_awx_variables sets {name}, which is a decision for a single run",
            "remove it, and enter it when you launch a job or a workflow",
        )
        for name in _read_own_variables(wish)
        if name in COMMAND_ONLY
    ]


def _check_watcher_launch(kit: Data, wish: Data, site: InventoryValues) -> list[Problem]:
    """Check that AWX would accept the watcher's launch of the failover. Otherwise, it would fail only in a disaster."""
    workflow = _build_object_name(wish, kit["workflows"][0]["name"])
    commands = [" ".join(map(str, argv)) for argv in site.watch_commands]
    if not any(workflow in command and "dsm_disaster_at" not in command for command in commands):
        return []
    return Problems.of(
        "VARIABLE_INVALID",
        f'dsm_watch_notify_argv launches "{workflow}" without dsm_disaster_at, which the survey requires',
        'add the arguments -e and "dsm_disaster_at= ", including the space, and run quorum_watch '
        "(docs/options/quorum.md)",
    )


def _check_entry_names(kit: Data, wish: Data, kind: str) -> list[Problem]:
    """Check that a variable is a dictionary whose keys are all defined in the kit.

    :param kind: ``schedules`` or ``credentials``
    """
    given = wish.get(kind) or {}
    choices = ", ".join(kit[kind])
    if not isinstance(given, t.Mapping):
        return [
            Problem(
                "VARIABLE_INVALID",
                f"dsm_awx_{kind} is not a dictionary",
                f"use a dictionary with any of these keys: {choices}",
            )
        ]
    return [
        Problem("VARIABLE_INVALID", f"dsm_awx_{kind} contains the unknown key {name}", f"use one of {choices}")
        for name in sorted(set(map(str, given)) - set(kit[kind]))
    ]


def _check_schedules(kit: Data, wish: Data) -> list[Problem]:
    """Return a reason for each schedule that is invalid after applying the user's changes."""
    given = wish.get("schedules") or {}
    if not isinstance(given, t.Mapping):
        return []
    found = []
    for name, default in kit["schedules"].items():
        changes = _read_schedule_changes(given, name)
        unknown = sorted({str(key) for key in changes} - {"every", "day", "at"})
        found += _check_schedule_time(name, {**default, **changes}, unknown)
    return found


def _read_approval_timeout(wish: Data) -> int | None:
    """Return the approval timeout in seconds, or None if it is invalid or negative."""
    seconds = durations.parse_duration(to_text(wish.get("approval_timeout")) or "4h")
    return None if seconds is None or seconds < 0 else math.ceil(seconds)


def _check_values(wish: Data) -> list[Problem]:
    """Check the time zone, the approval timeout and the notification."""
    found = Problems()
    if not re.fullmatch(r"[A-Za-z0-9_+\-]+(/[A-Za-z0-9_+\-]+)*", _read_time_zone(wish)):
        remedy = "use a name such as Europe/Madrid"
        found.add("VARIABLE_INVALID", f"dsm_awx_time_zone is not a valid time zone: {wish['time_zone']}", remedy)
    if _read_approval_timeout(wish) is None:
        unclear = durations.build_duration_refusal("dsm_awx_approval_timeout", wish["approval_timeout"])
        found.add("VARIABLE_INVALID", unclear.message, unclear.ways)
    notification = wish.get("notification") or {}
    if notification and not (isinstance(notification, t.Mapping) and notification.get("type")):
        remedy = "specify the notification type and its AWX fields, such as {type: slack, channels: [...], token: ...}"
        found.add("VARIABLE_INVALID", "dsm_awx_notification has no type", remedy)
    return found


def _read_schedule_changes(given: Data, name: str) -> Data:
    """Return the user's changes to a schedule. There are none if it is ``false``, which disables the schedule."""
    changed = given.get(name)
    return changed if isinstance(changed, t.Mapping) else {}


def _check_schedule_time(name: str, schedule: Data, unknown: t.Sequence[str]) -> list[Problem]:
    every = schedule.get("every")
    day = schedule.get("day")
    wrong = [f"use every, day and at instead of {', '.join(unknown)}"] if unknown else []
    if every not in FREQUENCIES:
        wrong.append(f"every must be one of {', '.join(FREQUENCIES)}")
    if not re.fullmatch(r"([01]\d|2[0-3]):[0-5]\d", to_text(schedule.get("at"))):
        wrong.append('at must be a time in quotes, such as "02:30"')
    if every == "week" and to_text(day).upper() not in WEEKDAYS:
        wrong.append(f"day must be one of {', '.join(WEEKDAYS)}")
    # Schedules skip months that do not have the day, such as February without a 29th.
    if every == "month" and to_text(day) not in map(str, range(1, 29)):
        wrong.append("day must be a number from 1 to 28")
    return (
        [Problem("VARIABLE_INVALID", f"dsm_awx_schedules.{name} is not a valid schedule", "; ".join(wrong))]
        if wrong
        else []
    )


def _read_time_zone(wish: Data) -> str:
    return to_text(wish.get("time_zone")) or "UTC"


def build_schedule_rule(schedule: Data, zone: str) -> str:
    """Return a schedule's recurrence rule. AWX requires the rule to include a time zone and an interval."""
    hour, minute = to_text(schedule["at"]).split(":")
    parts = [f"FREQ={FREQUENCIES[schedule['every']]}", "INTERVAL=1"]
    if schedule["every"] == "week":
        parts.append(f"BYDAY={to_text(schedule['day']).upper()}")
    if schedule["every"] == "month":
        parts.append(f"BYMONTHDAY={schedule['day']}")
    # Hourly jobs use UTC, because a daylight saving change would repeat or skip an hour.
    zone = "UTC" if schedule["every"] == "hour" else zone
    return f"DTSTART;TZID={zone}:20260101T{hour}{minute}00 RRULE:{';'.join(parts)}"


def plan_awx_objects(kit: Data, wish: Data, site: InventoryValues, found: Data) -> dict[str, t.Any]:
    """Return all objects that should exist in AWX, keyed by kind.

    :param found: the existing AWX objects, keyed by endpoint, plus their notifications under ``notified``
    """
    organization = _read_organization(wish)
    existing = {}
    for endpoint in ENDPOINTS:
        existing[endpoint] = [entry for entry in found[endpoint] if _belongs_to_organization(entry, organization)]

    credentials = _plan_credentials(kit, wish, existing["credentials"])
    templates = _build_template_fields(kit, wish, credentials)
    variables = _build_job_variables(wish, site)
    wanted: dict[str, t.Any] = {
        "credential_types": [
            dict(entry, name=_build_object_name(wish, entry["name"]), key=key)
            for key, entry in kit["credential_types"].items()
        ],
        "credentials": credentials,
        "git": _select_credentials(kit, credentials, "project"),
        "reasons": [reason.as_dict() for reason in _check_login_credential(kit, wish, credentials)],
        "image": _build_object_name(wish, "execution environment"),
        "project": _build_object_name(wish, kit["projects"]["playbooks"]["name"]),
        "inventory_project": _build_object_name(wish, kit["projects"]["inventory"]["name"]),
        "inventory": _build_object_name(wish, "inventory"),
        "inventory_source": _build_object_name(wish, "inventory from Git"),
        "notification": awx_notifications.plan_notification(
            kit, wish.get("notification") or {}, _build_object_name(wish, "failures"), existing
        ),
        "workflows": [_build_workflow(workflow, wish, site, templates) for workflow in kit["workflows"]],
        "quiet_templates": [
            templates[key]["name"] for key, entry in kit["job_templates"].items() if entry.get("quiet")
        ],
        "report_templates": [templates[workflow["report"]]["name"] for workflow in kit["workflows"]],
        "host_key_warnings": [warning.as_dict() for warning in _list_host_key_warnings(wish, site)],
        "roles_in_organization": _read_role_ids(existing["organizations"], organization),
    }

    for workflow in wanted["workflows"]:
        workflow["survey"] = _add_survey_choices(workflow["survey"], to_text(variables["dsm_control_host"]), site)
        workflow["exists"] = any(one["name"] == workflow["name"] for one in existing["workflow_job_templates"])
        workflow["roles"] = _read_role_ids(existing["workflow_job_templates"], workflow["name"])

    links = awx_notifications.NotificationLinks(wanted["notification"], existing, found["notified"])
    # A template that does not notify yet has to be written again.
    finished_jobs = [job for job in existing["job_templates"] if not _lacks_notification(job["name"], wanted, links)]
    jobs = _build_job_templates(templates, variables, wanted)
    wanted["job_templates"] = _mark_unchanged(jobs, finished_jobs)
    wanted["schedules"] = _mark_unchanged(_build_schedules(kit, wish, site, templates, wanted), existing["schedules"])
    wanted["notify"] = _plan_notification_links(wanted, links)
    wanted["notify_success"] = _plan_success_links(wanted, links)
    wanted.update(_list_missing_objects(organization, wanted, existing))
    return wanted


def _lacks_notification(template: str, wanted: Data, links: awx_notifications.NotificationLinks) -> bool:
    """Return whether a job template does not yet send the kit's notification for an event that needs it."""
    if template in wanted["quiet_templates"]:
        return False
    events = ("error", "success") if template in wanted["report_templates"] else ("error",)
    return any(links.lacks_own("job_templates", template, event) for event in events)


def _plan_success_links(wanted: Data, links: awx_notifications.NotificationLinks) -> dict[str, list[str]]:
    """Return the success notifications, keyed by report template. Other templates' success notifications are unchanged.

    A workflow's report is always sent, because it lists what operators still have to do.
    """
    return {name: links.plan("job_templates", name, event="success") for name in wanted["report_templates"]}


def _plan_notification_links(wanted: Data, links: awx_notifications.NotificationLinks) -> dict[str, t.Any]:
    """Return the failure notifications, keyed by object name. A workflow's notifications are also keyed by event."""
    notify: dict[str, t.Any] = {
        # Jobs inherit their project's notifications, including jobs that are expected to fail.
        wanted["project"]: links.plan("projects", wanted["project"], with_own=False),
        wanted["inventory_project"]: links.plan("projects", wanted["inventory_project"]),
        wanted["inventory_source"]: links.plan("inventory_sources", wanted["inventory_source"]),
        **{job["name"]: links.plan("job_templates", job["name"]) for job in wanted["job_templates"]},
        **{name: links.keep("job_templates", name) for name in wanted["quiet_templates"]},
    }
    for workflow in wanted["workflows"]:
        # After an interrupted run, only the unfinished workflow may exist.
        owner = ("workflow_job_templates", workflow["name"], workflow["unfinished"])
        notify[workflow["name"]] = {
            **{event: links.plan(*owner, event=event) for event in ("error", "approvals")},
            **{event: links.keep(*owner, event=event) for event in ("started", "success")},
        }
    return notify


def _read_organization(wish: Data) -> str:
    return to_text(wish.get("organization")) or "DSM"


def _build_object_name(wish: Data, name_in_kit: str) -> str:
    """Return an object's name in AWX."""
    prefix = to_text(wish.get("prefix")) or "DSM"
    return f"{prefix} {name_in_kit}"


def _plan_credentials(kit: Data, wish: Data, existing: t.Iterable[Data]) -> list[dict[str, t.Any]]:
    """Return the kit's credentials that already exist in AWX or that the user has supplied values for."""
    saved_inputs = {credential["name"]: credential.get("inputs") or {} for credential in existing}
    given = wish.get("credentials") or {}
    credentials = []
    for key, entry in kit["credentials"].items():
        name = _build_object_name(wish, entry["name"])
        exists = name in saved_inputs
        if exists or given.get(key):
            kind = entry.get("type") or _build_object_name(wish, kit["credential_types"][entry["own_type"]]["name"])
            switches = _choose_switches(entry, given.get(key))
            repair = _plan_credential_repair(saved_inputs[name], switches) if exists else {}
            credentials.append(
                {
                    "key": key,
                    "name": name,
                    "credential_type": kind,
                    "exists": exists,
                    "switches": switches,
                    "repair": repair,
                }
            )
    return credentials


def _choose_switches(credential: Data, given: t.Any) -> dict[str, t.Any]:
    """Return the credential fields that the kit sets, with any user overrides applied."""
    switches = dict(credential.get("switches", {}))
    if isinstance(given, t.Mapping):
        switches.update({name: given[name] for name in switches if given.get(name) not in (None, "")})
    return switches


def _plan_credential_repair(saved: Data, switches: Data) -> Data:
    """Return all credential fields if a switch differs. AWX keeps a secret when its masked value is sent back."""
    wanted = {**saved, **switches}
    return {} if wanted == saved else wanted


def _select_credentials(kit: Data, credentials: t.Iterable[Data], purpose: str) -> list[str]:
    """Return the names of the credentials for one purpose, such as a playbook. An empty purpose means every job."""
    return [entry["name"] for entry in credentials if kit["credentials"][entry["key"]].get("for", "") == purpose]


def _check_login_credential(kit: Data, wish: Data, credentials: t.Iterable[Data]) -> list[Problem]:
    """Return a reason if jobs have no credential for logging in to hosts."""
    if any(credential["key"] == "hosts" for credential in credentials):
        return []
    name = _build_object_name(wish, kit["credentials"]["hosts"]["name"])
    return Problems.of(
        "CREDENTIAL_MISSING",
        f'AWX has no credential "{name}", so no job could log in to a host',
        "set username and ssh_key_data in dsm_awx_credentials.hosts, or create a Machine credential with this name in "
        "AWX",
    )


def _build_template_fields(kit: Data, wish: Data, credentials: t.Sequence[Data]) -> dict[str, Data]:
    """Return the fields that are specific to each job template, keyed by the template's key in the kit."""
    folder = to_text(wish.get("project_path")).strip("/")
    for_every_job = _select_credentials(kit, credentials, "")
    return {
        key: {
            "name": _build_object_name(wish, entry.get("name") or key.replace("_", " ")),
            "description": entry["description"],
            "playbook": f"{folder}/{entry.get('playbook', key)}.yml".lstrip("/"),
            "credentials": sorted(for_every_job + _select_credentials(kit, credentials, key)),
            "extra_vars": entry.get("variables", {}),
        }
        for key, entry in kit["job_templates"].items()
    }


def _build_job_variables(wish: Data, site: InventoryValues) -> dict[str, t.Any]:
    """Return the extra variables of every job."""
    variables: dict[str, t.Any] = {"dsm_control_host": site.store}
    ca_is_in_inventory = site.inventory and site.api_ca and site.api_ca.startswith(f"{site.inventory}/")
    if ca_is_in_inventory:
        variables["dsm_api_ca"] = _build_project_path(wish, site.api_ca[len(site.inventory) + 1 :])
    variables.update(wish.get("variables") or {})
    preset = {name: value for name, value in variables.items() if pasteable_commands.may_be_shown(name, value)}
    if _uses_team_host_keys(wish, site):
        own_arguments = to_text(variables.get("ansible_ssh_args"))
        variables.update(
            team_host_keys.build_host_key_variables(_build_project_path(wish, team_host_keys.FILE), own_arguments)
        )
    return {**variables, awx_launch.PRESET: preset}


def _build_project_path(wish: Data, beside_inventory: str) -> str:
    """Return a file's path within the project.

    AWX passes the inventory to jobs as a single file, so related files must come from the project.
    """
    source = to_text(wish.get("inventory_path")) or "inventory"
    is_file = bool(posixpath.splitext(source)[1])
    return posixpath.join(posixpath.dirname(source) if is_file else source, beside_inventory)


def _add_survey_choices(survey: Data, control_host: str, site: InventoryValues) -> dict[str, t.Any]:
    """Add the inventory's hosts and store groups to a survey as fixed choices.

    The chosen hosts receive the API key and the backups before any approval, so free-text answers are not allowed.
    """
    choices = {"dsm_control_host": [control_host, site.store, *site.hosts], "dsm_store_group": site.store_groups}
    offered = {name: {"choices": list(dict.fromkeys(values)), "default": values[0]} for name, values in choices.items()}
    spec = [{**question, **offered.get(question["variable"], {})} for question in survey["spec"]]
    return {**survey, "spec": spec}


def _read_role_ids(found: t.Iterable[Data], name: str) -> dict[str, int]:
    """Return the role IDs of the named object, keyed by the role names that ``awx.awx.role`` uses."""
    summary: Data = next((one.get("summary_fields") or {} for one in found if one["name"] == name), {})
    roles = summary.get("object_roles") or {}
    return {re.sub("_role$", "", field): role["id"] for field, role in roles.items()}


def _build_job_templates(templates: Data, variables: Data, wanted: Data) -> list[dict[str, t.Any]]:
    """Return the job templates with all of their fields."""
    common = {
        **PROMPTS,
        "allow_simultaneous": False,
        "execution_environment": wanted["image"],
        "inventory": wanted["inventory"],
        "job_type": "run",
        "project": wanted["project"],
    }
    return [
        {**template, **common, "extra_vars": {**variables, **template["extra_vars"]}} for template in templates.values()
    ]


def _mark_unchanged(wanted: t.Iterable[Data], existing: t.Iterable[Data]) -> list[dict[str, t.Any]]:
    """Return the desired objects, each with a ``same`` flag that is true if AWX already has an identical object."""
    by_name = {entry["name"]: entry for entry in existing}
    return [dict(entry, same=_has_same_fields(entry, by_name.get(entry["name"]))) for entry in wanted]


def _has_same_fields(wanted: Data, found: Data | None) -> bool:
    """Return whether the object exists in AWX with these field values."""
    return found is not None and all(_read_field(found, key) == value for key, value in wanted.items())


def _read_field(found: Data, key: str) -> t.Any:
    """Return a field in the form in which it was sent.

    AWX returns the names of related objects in a summary, and variables as text.
    """
    other = (found.get("summary_fields") or {}).get(key)
    if isinstance(other, list):
        return sorted(entry["name"] for entry in other)
    if other:
        return other["name"]
    if key == "extra_vars":
        try:
            return json.loads(found.get(key) or "{}")
        except ValueError:
            # The variables were edited in AWX as YAML, so they differ from what was sent.
            return None
    return found.get(key)


def _belongs_to_organization(awx_object: Data, organization: str) -> bool:
    """Return whether an AWX object belongs to this organisation or to no organisation."""
    owner = (awx_object.get("summary_fields") or {}).get("organization") or {}
    return bool(owner.get("name", organization) == organization)


def _list_missing_objects(organization: str, wanted: Data, found: Data) -> dict[str, t.Any]:
    """Return the objects that are missing from AWX, and whether the prerequisites for each kind of object exist."""
    names = {
        "organizations": [organization],
        "credential_types": [entry["name"] for entry in wanted["credential_types"]],
        "credentials": [entry["name"] for entry in wanted["credentials"]],
        "execution_environments": [wanted["image"]],
        "projects": [wanted["project"], wanted["inventory_project"]],
        "inventories": [wanted["inventory"]],
        "inventory_sources": [wanted["inventory_source"]],
        "notification_templates": [wanted["notification"]["name"]] if wanted["notification"] else [],
        "job_templates": [entry["name"] for entry in wanted["job_templates"]],
        "workflow_job_templates": [entry["name"] for entry in wanted["workflows"]],
        "schedules": [entry["name"] for entry in wanted["schedules"]],
    }
    new: list[str] = []
    ready = {}
    for endpoint, kind in ENDPOINTS.items():
        ready[endpoint] = not new
        here = {entry["name"] for entry in found[endpoint]}
        new += [f"{kind}: {name}" for name in names[endpoint] if name not in here]
    return {"new": new, "ready": ready}


def _build_schedules(
    kit: Data, wish: Data, site: InventoryValues, templates: Data, wanted: Data
) -> list[dict[str, t.Any]]:
    """Return all schedules. Any that are turned off or not needed are still created, but disabled."""
    given = wish.get("schedules") or {}
    schedules = []
    for key, entry in kit["schedules"].items():
        starts = wanted[entry["updates"]] if "updates" in entry else templates[entry["template"]]["name"]
        is_needed = "unless_timer" not in entry or _lacks_second_store_timer(entry["unless_timer"], wish, site)
        variables = {}
        if "confirms" in entry:
            # A schedule's variable overrides the inventory, so it has to repeat the spare nodes.
            lists_spares = len(site.rehearsal_hosts) > 1
            variables[entry["confirms"]] = ",".join(site.rehearsal_hosts) if lists_spares else site.dr_nodes[0]
        if entry.get("on_second_store"):
            variables["dsm_store_group"] = site.store_groups[1]
        schedules.append(
            {
                "name": _build_object_name(wish, entry["name"]),
                "rrule": build_schedule_rule(_read_schedule(kit, given, key), _read_time_zone(wish)),
                "unified_job_template": starts,
                "enabled": is_needed and given.get(key) is not False,
                "extra_data": variables,
            }
        )
    return schedules


def _read_schedule(kit: Data, given: Data, name: str) -> Data:
    """Return a valid schedule with the user's changes. Unless it is changed, it moves with the one that it follows."""
    entry = kit["schedules"][name]
    changes = _read_schedule_changes(given, name)
    if changes or "follows" not in entry:
        return {**entry, **changes}
    earlier = _read_schedule(kit, given, entry["follows"])
    hour, minute = map(int, to_text(earlier["at"]).split(":"))
    days, minutes = divmod(hour * 60 + minute + _MINUTES_TO_SHIP, 24 * 60)
    would_change_its_day = days > 0 and earlier["every"] in ("week", "month")
    return {**earlier, "at": "23:59" if would_change_its_day else f"{minutes // 60:02}:{minutes % 60:02}"}


def _lacks_second_store_timer(job: str, wish: Data, site: InventoryValues) -> bool:
    """Return whether a second store exists that has no timer for this job. Job variables override the inventory."""
    for in_inventory in site.second_store_timers:
        timers = _read_own_variables(wish).get("dsm_second_store_timers", in_inventory) or ()
        if not any(isinstance(timer, t.Mapping) and timer.get("job") == job for timer in timers):
            return True
    return False


def _redirects_by_hand(workflow: Data, wish: Data, site: InventoryValues) -> bool:
    """Return whether a workflow's client redirection has a manual step. Job variables override the inventory."""

    def read_kinds(variable: str, in_inventory: t.Sequence[str]) -> t.Sequence[str]:
        of_jobs = site_task_files.list_steps(_read_own_variables(wish).get(variable))
        return [site_task_files.classify_redirect_step(step) for step in of_jobs] or in_inventory

    if not workflow.get("leads_home"):
        return "hand" in read_kinds(AWAY_STEPS, site.redirect_kinds)
    home_kinds = read_kinds(HOME_STEPS, site.home_redirect_kinds.get(HOME_STEPS, ()))
    fallback_kinds = read_kinds(AWAY_STEPS, site.home_redirect_kinds.get(AWAY_STEPS) or site.redirect_kinds)
    return "hand" in (home_kinds or fallback_kinds)


def _build_workflow(given: Data, wish: Data, site: InventoryValues, templates: Data) -> dict[str, t.Any]:
    """Return a workflow for ``awx.awx.workflow_job_template``. Each step that can end it has its own report."""
    by_hand = _redirects_by_hand(given, wish, site)
    steps = [step for step in given["steps"] if step.get("by_hand", by_hand) == by_hand]
    nodes = []
    is_after_restore = False

    def add_node(step: Data, **links: str) -> None:
        related = {f"{edge}_nodes": [{"identifier": target}] for edge, target in links.items()}
        if is_after_restore:
            step = {**step, "variables": {**step.get("variables", {}), awx_launch.AFTER_RESTORE: True}}
        nodes.append({**_build_node(step, wish, site, templates), "related": related})

    def add_report(name: str, outcome: str, complete: bool) -> None:
        ended = f"{given['operation'].upper()} {outcome}"
        variables = {"dsm_failover_ended": ended, "dsm_failover_complete": complete}
        add_node({"step": name, "template": given["report"], "variables": variables})

    for step, following in zip(steps, [*(step["step"] for step in steps[1:]), "report"], strict=False):
        if step.get("anyway"):
            add_node(step, always=following)
            continue
        rescues = [{**rescue, "anyway": True} for rescue in step.get("on_failure", ())]
        way_out = [*(rescue["step"] for rescue in rescues), f"report: {step['step']}"]
        add_node(step, success=following, failure=way_out[0])
        if step.get("restores"):
            is_after_restore = True
        for rescue, after in zip(rescues, way_out[1:], strict=False):
            if "goes_on_with" in rescue:
                add_node(rescue, success=rescue["goes_on_with"], failure=after)
            else:
                add_node(rescue, always=after)
        add_report(way_out[-1], f"INCOMPLETE. {_describe_early_end(step)}", complete=False)
    add_report("report", "COMPLETE.", complete=True)
    return {
        "name": _build_object_name(wish, given["name"]),
        "unfinished": _build_object_name(wish, given["name"]) + UNFINISHED,
        "description": given["description"],
        "survey": given["survey"],
        "nodes": nodes,
    }


def _describe_early_end(step: Data) -> str:
    """Return the report message for a workflow that stops at this step."""
    if "approval" not in step:
        return f'The step "{step["step"]}" failed.'
    return f'The approval "{step["step"]}" was not given. {step.get("if_not_given", "")}'.strip()


def _build_node(step: Data, wish: Data, site: InventoryValues, templates: Data) -> dict[str, t.Any]:
    """Return a workflow's approval node or job node, without its links."""
    if "approval" in step:
        approval = {
            "name": step["step"],
            "description": " ".join(step["approval"].split()),
            "type": "workflow_approval",
            "timeout": _read_approval_timeout(wish),
        }
        return {"identifier": step["step"], "unified_job_template": approval}
    variables = dict(step.get("variables", {}))
    if "confirms" in step:
        variables[step["confirms"]] = site.dr_nodes[0]
    if step.get("anyway"):
        variables[awx_launch.ANYWAY] = True
    return {
        "identifier": step["step"],
        "unified_job_template": {
            "name": templates[step["template"]]["name"],
            "type": "job_template",
            "organization": {"name": _read_organization(wish)},
        },
        "job_type": step.get("job_type", "run"),
        "extra_data": variables,
    }


def is_workflow_complete(wanted: t.Iterable[Data], found: t.Iterable[Data]) -> bool:
    """Return whether the workflow in AWX has all the expected nodes, jobs, variables and links."""
    listed = list(found)
    here = {node["identifier"]: node for node in listed}
    names = {node["id"]: node["identifier"] for node in listed}
    nodes = {node["identifier"]: node for node in wanted}
    return sorted(nodes) == sorted(names.values()) and all(_is_same_node(nodes[key], here[key], names) for key in nodes)


def _is_same_node(wanted: Data, found: Data, names: t.Mapping[int, str]) -> bool:
    """Return whether a workflow node in AWX matches the desired node.

    :param names: the workflow's node identifiers, keyed by ID
    """
    for edge in EDGES:
        if {names.get(to) for to in found[edge]} != {to["identifier"] for to in wanted["related"].get(edge, ())}:
            return False
    job = wanted["unified_job_template"]
    runs = found.get("summary_fields", {}).get("unified_job_template") or {}
    if job["type"] == "workflow_approval":
        same = all(runs.get(key) == job[key] for key in ("name", "description", "timeout"))
        return same and runs.get("unified_job_type") == "workflow_approval"
    return bool(
        runs.get("unified_job_type") != "workflow_approval"
        and runs.get("name") == job["name"]
        and (found.get("job_type") or "run") == wanted.get("job_type", "run")
        and (found.get("extra_data") or {}) == wanted["extra_data"]
    )
