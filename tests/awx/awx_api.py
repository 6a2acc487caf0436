# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A small stand-in for the AWX API, on a free port of this machine.

Names, types, defaults and choices of all fields are those that a real AWX 24.6.1 reported (``fixtures/``). The stand-in
also has the pitfalls of AWX: a launch ignores fields that its template does not prompt for, a survey drops unknown
variables, and a schedule refuses them.
"""

from __future__ import annotations

import itertools
import json
import re
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, urlencode, urlsplit

import jinja2
from jinja2.sandbox import ImmutableSandboxedEnvironment

ROOT = Path(__file__).resolve().parents[2]
RECORDED = json.loads((Path(__file__).parent / "fixtures" / "awx-24.6.1-fields.json").read_text("utf-8"))
#: These fields come from the source code of AWX, because the recording lacks them.
NOT_RECORDED = {
    "inventory_sources": {
        "name": {"type": "string", "required": True},
        "description": {"type": "string", "default": ""},
        "inventory": {"type": "id", "required": True},
        "source": {"type": "choice", "required": True, "choices": [["scm", "Sourced from a Project"]]},
        "source_path": {"type": "string", "default": ""},
        "source_project": {"type": "id"},
        "overwrite": {"type": "boolean", "default": False},
        "overwrite_vars": {"type": "boolean", "default": False},
        "update_on_launch": {"type": "boolean", "default": False},
    },
    "hosts": {"name": {"type": "string", "required": True}, "inventory": {"type": "id", "required": True}},
    "users": {"username": {"type": "string", "required": True}},
    "teams": {"name": {"type": "string", "required": True}},
    "roles": {},
    "workflow_approval_templates": {
        "name": {"type": "string", "required": True},
        "description": {"type": "string", "default": ""},
        "timeout": {"type": "integer", "default": 0},
    },
}
FIELDS = {**{name: fields for name, fields in RECORDED.items() if isinstance(fields, dict)}, **NOT_RECORDED}
#: endpoint of templates that can be launched -> type of their jobs
TYPES = {
    "job_templates": "job",
    "projects": "project_update",
    "inventory_sources": "inventory_update",
    "workflow_job_templates": "workflow_job",
    "workflow_approval_templates": "workflow_approval",
}
LINKS = ("success_nodes", "failure_nodes", "always_nodes")
#: field -> endpoints that it can refer to, unless that is the plural of its name
REFERS = {
    "inventory": ["inventories"],
    "unified_job_template": list(TYPES),
    "source_project": ["projects"],
    "default_environment": ["execution_environments"],
}
#: endpoint -> the roles of its objects
ROLES = {"organizations": ("admin", "execute"), "workflow_job_templates": ("admin", "execute", "read", "approval")}
PAGE = 25
#: States of jobs that have not ended. A second launch waits for the first one.
ACTIVE = ("pending", "running")
Record = dict[str, Any]


class Refused(Exception):
    """An error response. ``args``: status and body."""


class Awx:
    """All objects of this AWX, by endpoint and ID."""

    def __init__(self, playbooks: set[str]) -> None:
        self.playbooks = playbooks
        self.objects: dict[str, dict[int, Record]] = {name: {} for name in [*FIELDS, "jobs"]}
        self.numbers = itertools.count(1)
        self.token = "the-token-of-an-administrator"
        #: whether the API is below that of a gateway, as in Automation Platform
        self.has_gateway = False
        #: requests with a method other than GET
        self.written: list[tuple[str, str]] = []
        #: the hosts of the inventory in Git, and whether Git responds
        self.hosts_in_git = ["oor-store", "oor-dsm1", "ams-dsm1"]
        self.git_responds = True
        #: what an import of the inventory prints, if it fails
        self.import_error = ""
        #: the user who has answered each approval, by its ID
        self.approvers: dict[int, str] = {}
        #: steps that each workflow job reports
        self.ran: list[Record] = []
        #: workflow -> numbers of steps that would have started at once, after each request
        self.beginnings: dict[str, set[int]] = {}
        for name, one in RECORDED["credential_types of AWX"].items():
            self.save("credential_types", {"name": name, "kind": one["kind"], "managed": True})
        self.server = ThreadingHTTPServer(("127.0.0.1", 0), type("Handler", (_Handler,), {"awx": self}))
        self.url = f"http://127.0.0.1:{self.server.server_port}"
        threading.Thread(target=self.server.serve_forever, args=(0.05,), daemon=True).start()

    def close(self) -> None:
        self.server.shutdown()
        self.server.server_close()

    def named(self, endpoint: str) -> dict[str, Record]:
        """Return the objects of an endpoint by their names."""
        return {
            one.get("name") or one["identifier"]: self.shown(endpoint, one) for one in self.objects[endpoint].values()
        }

    def answer(self, method: str, path: str, query: dict[str, str], data: Record) -> tuple[int, Any]:
        """Return the status and the body of a response."""
        if self.has_gateway:
            if path == "/api/":
                return 200, {"apis": {"controller": "/api/controller/"}}
            if not path.startswith("/api/controller/"):
                raise Refused(404, {"detail": "Not found."})
            status, body = self._answer_controller(method, path.replace("/controller/", "/"), query, data)
            return status, json.loads(json.dumps(body).replace('"/api/v2/', '"/api/controller/v2/'))
        return self._answer_controller(method, path, query, data)

    def _answer_controller(self, method: str, path: str, query: dict[str, str], data: Record) -> tuple[int, Any]:
        if path == "/api/":
            return 200, {"current_version": "/api/v2/"}
        parts = path.removeprefix("/api/v2/").strip("/").split("/")
        if method != "GET":
            self.written.append((method, "/".join(parts)))
        if len(parts) == 1:
            return (200, self.page(parts[0], query)) if method == "GET" else (201, self.create(parts[0], data))
        endpoint, number = parts[0], int(parts[1])
        if endpoint == "inventory_updates" and parts[2:] == ["stdout"] and query == {"format": "json"}:
            return 200, {"content": self.import_error}
        if endpoint == "workflow_approvals":
            user = {"approved_or_denied_by": {"username": self.approvers[number]}} if number in self.approvers else {}
            return 200, {"id": number, "summary_fields": user}
        if endpoint in ("project_updates", "inventory_updates"):
            failed = not self.git_responds if endpoint == "project_updates" else bool(self.import_error)
            status = "failed" if failed else "successful"
            return 200, {"id": number, "status": status, "failed": failed, "finished": "now", "scm_revision": "1"}
        if endpoint == "workflow_jobs" and parts[2:] == ["workflow_nodes"]:
            return 200, {"count": len(self.ran), "next": None, "results": self.ran}
        record = self.objects[endpoint].get(number)
        if record is None:
            raise Refused(404, {"detail": "Not found."})
        if len(parts) > 2:
            return self.below(method, endpoint, record, parts[2], query, data)
        if method == "DELETE":
            self.delete(endpoint, number)
            return 204, None
        if method == "PATCH":
            record.update(self.valid(endpoint, data, record))
        return 200, self.shown(endpoint, record)

    def below(
        self, method: str, endpoint: str, record: Record, name: str, query: dict[str, str], data: Record
    ) -> tuple[int, Any]:
        """Answer requests below an object: its links to others, its survey, and its actions."""
        if name == "survey_spec":
            if method == "POST":
                record["survey"] = data
            return 200, record.get("survey", {}) if method == "GET" else {}
        if name == "launch":
            return (200, self.asks(record)) if method == "GET" else (201, self.launch(endpoint, record, data))
        if name == "cancel":
            record["status"] = "canceled"
            return 202, None
        if name == "update" and endpoint == "inventory_sources":
            self.read_hosts(record["inventory"])
        if name == "update":
            number, kind = next(self.numbers), TYPES[endpoint] + "s"
            return 202, {"id": number, "status": "pending", "url": f"/api/v2/{kind}/{number}/"}
        if name == "create_approval_template":
            approval = self.save("workflow_approval_templates", self.valid("workflow_approval_templates", data, None))
            record["unified_job_template"] = approval["id"]
            return 201, self.shown("workflow_approval_templates", approval)
        linked = record["linked"].setdefault(name, [])
        if method == "POST" and data.get("disassociate"):
            linked.remove(data["id"])
        elif method == "POST":
            linked.append(data["id"])
        if method == "POST":
            return 204, None
        others = "notification_templates" if name.startswith("notification") else name
        others = endpoint if name in LINKS else others
        found = [self.shown(others, self.objects[others][one]) for one in linked]
        return 200, {"count": len(found), "next": None, "results": found}

    def list_alarms(self, template: str, event: str = "error") -> list[Record]:
        """Return the notifications of a job for an event: those of its template, its project and its organization."""
        job = self.objects["job_templates"][self.named("job_templates")[template]["id"]]
        owners = (job, self.objects["projects"][job["project"]], self.objects["organizations"][job["organization"]])
        numbers = {number for owner in owners for number in owner["linked"].get(f"notification_templates_{event}", [])}
        return [self.objects["notification_templates"][number] for number in numbers]

    def read_hosts(self, inventory: int) -> None:
        """Replace the hosts of an inventory with those in Git."""
        self.objects["hosts"] = {
            key: one for key, one in self.objects["hosts"].items() if one["inventory"] != inventory
        }
        for name in self.hosts_in_git:
            self.save("hosts", {"name": name, "inventory": inventory})

    def create(self, endpoint: str, data: Record) -> Record:
        fields = self.valid(endpoint, data, None)
        for one in self.objects[endpoint].values():
            if "name" in fields and all(
                one.get(key) == fields.get(key) for key in ("name", "organization", "inventory")
            ):
                raise Refused(400, {"__all__": [f"{endpoint} with this Name and Organization already exists."]})
        return self.shown(endpoint, self.save(endpoint, fields))

    def save(self, endpoint: str, fields: Record) -> Record:
        number = next(self.numbers)
        defaults = {name: known.get("default") for name, known in FIELDS.get(endpoint, {}).items()}
        self.objects[endpoint][number] = {**defaults, "managed": False, **fields, "id": number, "linked": {}}
        if endpoint in ROLES:
            roles = {f"{role}_role": {"id": self.save("roles", {})["id"]} for role in ROLES[endpoint]}
            self.objects[endpoint][number]["object_roles"] = roles
        return self.objects[endpoint][number]

    def delete(self, endpoint: str, number: int) -> None:
        """Delete an object with its dependents. AWX refuses this while a job of the template is running."""
        if any(job["template"] == number and job["status"] in ACTIVE for job in self.objects["jobs"].values()):
            raise Refused(409, {"error": "Resource is being used by running jobs."})
        nodes = self.objects["workflow_job_template_nodes"]
        if endpoint == "workflow_job_templates":
            for node in [one for one in nodes.values() if one["workflow_job_template"] == number]:
                self.delete("workflow_job_template_nodes", node["id"])
        if endpoint == "workflow_job_template_nodes":
            self.objects["workflow_approval_templates"].pop(nodes[number]["unified_job_template"], None)
        for node in nodes.values() if endpoint == "workflow_job_template_nodes" else ():
            node["linked"] = {link: [to for to in ends if to != number] for link, ends in node["linked"].items()}
        del self.objects[endpoint][number]

    def valid(self, endpoint: str, data: Record, now: Record | None) -> Record:
        """Return the fields as AWX saves them. Unknown names are ignored."""
        known, wrong, fields = FIELDS[endpoint], {}, {}
        for name, field in known.items():
            if name not in data:
                if field.get("required") and now is None:
                    wrong[name] = ["This field is required."]
                continue
            value = fields[name] = data[name]
            if field["type"] == "choice" and value is None:
                value = fields[name] = ""
            if field["type"] == "choice" and value not in [choice for choice, _label in field["choices"]]:
                wrong[name] = [f'"{value}" is not a valid choice.']
            if field["type"] == "boolean" and not isinstance(value, bool):
                wrong[name] = ["Must be a valid boolean."]
            if field["type"] == "integer" and not isinstance(value, int):
                wrong[name] = ["A valid integer is required."]
            if field["type"] == "id" and value is not None and not self.referred(name, value):
                wrong[name] = [f'Invalid pk "{value}" - object does not exist.']
        if endpoint == "job_templates" and not wrong:
            project = self.objects["projects"][fields.get("project") or (now or {})["project"]]
            fields["organization"] = project["organization"]
            if fields.get("playbook", now and now["playbook"]) not in self.playbooks:
                wrong["playbook"] = ["Playbook not found for project."]
        if endpoint == "inventory_sources" and not wrong and now is None:
            fields["organization"] = self.objects["inventories"][fields["inventory"]]["organization"]
        if endpoint in ("schedules", "workflow_job_template_nodes") and not wrong:
            wrong = self.prompts({**(now or {}), **fields})
        if endpoint == "credentials" and now and "inputs" in fields:
            kept = {name: now["inputs"][name] for name, value in fields["inputs"].items() if value == "$encrypted$"}
            fields["inputs"] = {**fields["inputs"], **kept}
        if fields.get("messages"):
            # AWX tries a text on a job without artefacts before it saves it.
            for mail in filter(None, map(fields["messages"].get, ("error", "success"))):
                render_mail(mail.get("body") or "", artifacts={})
                if "\n" in render_mail(mail.get("message") or "", artifacts={}) + (mail.get("message") or ""):
                    wrong["messages"] = ["Messages cannot contain newlines"]
            for message in (fields["messages"].get("workflow_approval") or {}).values():
                render_approval_mail(message["body"], "any approval", "approved", {})
        if "rrule" in fields:
            wrong.update(rule_errors(fields["rrule"]))
        if wrong:
            raise Refused(400, wrong)
        return fields

    def prompts(self, fields: Record) -> dict[str, list[str]]:
        """Return errors if a schedule or workflow step sets fields that its template does not prompt for."""
        _endpoint, template = self.referred("unified_job_template", fields.get("unified_job_template")) or ("", {})
        wrong = {}
        if fields.get("extra_data") and not template.get("ask_variables_on_launch"):
            names = ", ".join(fields["extra_data"])
            wrong["extra_data"] = [f"Variables {names} are not allowed on launch. Check the Prompt on Launch setting."]
        for name in ("job_type", "limit"):
            if fields.get(name) not in (None, "", template.get(name)) and not template.get(f"ask_{name}_on_launch"):
                wrong[name] = ["Field is not configured to prompt on launch."]
        return wrong

    def referred(self, field: str, number: int | None) -> tuple[str, Record] | None:
        """Return the endpoint and the object that a field refers to."""
        for endpoint in REFERS.get(field, [f"{field}s"]):
            if number in self.objects.get(endpoint, {}):
                return endpoint, self.objects[endpoint][number]
        return None

    def shown(self, endpoint: str, record: Record) -> Record:
        """Return an object as its endpoint shows it."""
        url = f"/api/v2/{endpoint}/{record['id']}/"
        shown = {key: value for key, value in record.items() if key not in ("linked", "survey", "object_roles")}
        if endpoint in ("credentials", "notification_templates"):
            field = "inputs" if endpoint == "credentials" else "notification_configuration"
            secret = ("password", "token", "key", "data", "unlock")
            shown[field] = {k: "$encrypted$" if v and k.endswith(secret) else v for k, v in record[field].items()}
        summary: dict[str, Any] = {"object_roles": record["object_roles"]} if endpoint in ROLES else {}
        related = {name: f"{url}{name}/" for name in ("survey_spec", "launch", "update", "cancel")}
        for name in (*FIELDS.get(endpoint, {}), "organization"):
            found = self.referred(name, record.get(name)) if isinstance(record.get(name), int) else None
            if found:
                other, one = found
                summary[name] = {"id": one["id"], "name": one["name"], "description": one.get("description")}
                related[name] = f"/api/v2/{other}/{one['id']}/"
                if name == "unified_job_template":
                    summary[name]["unified_job_type"] = TYPES[other]
                    summary[name].update({"timeout": one["timeout"]} if other == "workflow_approval_templates" else {})
        if endpoint == "workflow_job_template_nodes":
            shown.update({link: record["linked"].get(link, []) for link in LINKS})
        if endpoint == "job_templates":
            linked = [self.objects["credentials"][one] for one in record["linked"].get("credentials", [])]
            summary["credentials"] = [{"id": one["id"], "name": one["name"]} for one in linked]
        if endpoint == "projects":
            shown["scm_revision"] = "1"
            summary["current_update"] = {"id": next(self.numbers)}
        return {**shown, "type": endpoint[:-1], "url": url, "related": related, "summary_fields": summary}

    def page(self, endpoint: str, query: dict[str, str]) -> Record:
        """Return one page of the objects that match the filters."""
        listed = list(TYPES)[:-1] if endpoint == "unified_job_templates" else [endpoint]
        if any(one not in self.objects for one in listed):
            raise Refused(404, {"detail": "Not found."})
        number = int(query.pop("page", 1))
        wanted = urlencode(query)
        found = [self.shown(one, record) for one in listed for record in list(self.objects[one].values())]
        found = [one for one in found if self.matches(one, query)]
        following = f"/api/v2/{endpoint}/?{wanted}&page={number + 1}" if len(found) > number * PAGE else None
        return {"count": len(found), "next": following, "results": found[(number - 1) * PAGE : number * PAGE]}

    def matches(self, one: Record, query: dict[str, str]) -> bool:
        either = [one.get(key[4:]) for key in query if key.startswith("or__")]
        if either and not any(str(one.get(key[4:])) == value for key, value in query.items() if key.startswith("or__")):
            return False
        return all(self.matches_one(one, key.split("__"), value) for key, value in query.items() if key[:4] != "or__")

    def matches_one(self, one: Record, path: list[str], value: str) -> bool:
        """Apply one filter, such as ``name__startswith`` or ``workflow_job_template__organization__name``."""
        if path[1:] == ["startswith"]:
            return str(one.get(path[0]) or "").startswith(value)
        if len(path) == 1:
            return path[0] not in one or str(one[path[0]]) == value
        found = self.referred(path[0], one.get(path[0]))
        return found is not None and self.matches_one(found[1], path[1:], value)

    def asks(self, template: Record) -> Record:
        """Return the fields that a launch may set."""
        asks = {key: value for key, value in template.items() if key.startswith("ask_")}
        needed = [one["variable"] for one in template.get("survey", {}).get("spec", []) if one["required"]]
        return {**asks, "survey_enabled": template["survey_enabled"], "variables_needed_to_start": needed}

    def launch(self, endpoint: str, template: Record, data: Record) -> Record:
        """Start a template. It ignores fields without a prompt, so the job may run for real and on all hosts."""
        ignored: Record = {}
        questions = {one["variable"]: one for one in template.get("survey", {}).get("spec", [])}
        variables = data.get("extra_vars") or {}
        if template["survey_enabled"]:
            variables = self.answered(questions, variables)
        project = self.objects["projects"].get(template.get("project") or 0)
        if project and project.get("status") == "failed":
            raise Refused(400, {"playbook": ["Missing a revision to run due to failed project update."]})
        dropped = {name: value for name, value in variables.items() if name not in questions}
        if dropped and not template["ask_variables_on_launch"]:
            ignored["extra_vars"] = dropped
            variables = {name: value for name, value in variables.items() if name in questions}
        used = {}
        for name in ("job_type", "limit"):
            used[name] = template.get(name)
            if data.get(name) not in (None, template.get(name)):
                if template.get(f"ask_{name}_on_launch"):
                    used[name] = data[name]
                else:
                    ignored[name] = data[name]
        active = [one for one in self.objects["jobs"].values() if one["status"] in ACTIVE]
        waits = any(one["template"] == template["id"] for one in active) and not template.get("allow_simultaneous")
        status = "pending" if waits else "running"
        job = self.save("jobs", {"template": template["id"], "status": status, "extra_vars": variables, **used})
        kind = TYPES[endpoint]
        return {**self.shown("jobs", job), kind: job["id"], "type": kind, "ignored_fields": ignored}

    @staticmethod
    def answered(questions: Record, variables: Record) -> Record:
        """Return the answers to a survey. Unanswered questions have their default, if there is one."""
        wrong = [
            f"'{name}' value missing" for name, one in questions.items() if one["required"] and name not in variables
        ]
        for name, one in questions.items():
            if name in variables and not isinstance(variables[name], str):
                wrong.append(f"Value {variables[name]} for '{name}' expected to be a string.")
            elif name in variables and variables[name] not in one.get("choices", [variables[name]]):
                wrong.append(f"Value {variables[name]} for '{name}' expected to be one of {one['choices']}.")
            elif name in variables and len(variables[name]) < one.get("min", 0):
                size = len(variables[name])
                wrong.append(f"'{name}' value  is too small (length is {size} must be at least {one['min']}).")
        if wrong:
            raise Refused(400, {"variables_needed_to_start": wrong})
        defaults = {name: one["default"] for name, one in questions.items() if one.get("default")}
        return {**defaults, **variables}

    def watch(self) -> None:
        """Record how many steps of each workflow would start at once if it was launched now."""
        nodes = list(self.objects["workflow_job_template_nodes"].values())
        followers = {number for node in nodes for link in LINKS for number in node["linked"].get(link, [])}
        for one in self.objects["workflow_job_templates"].values():
            first = [
                node for node in nodes if node["workflow_job_template"] == one["id"] and node["id"] not in followers
            ]
            self.beginnings.setdefault(one["name"], set()).add(len(first))


def render_mail(body: str, **job: Any) -> str:
    """Return the text of a notification. Only jobs of job templates have the field ``artifacts``."""
    template = ImmutableSandboxedEnvironment(undefined=jinja2.StrictUndefined).from_string(body)
    job = {"id": 7, "name": "a job", "status": "failed", **job}
    return template.render(job=job, job_friendly_name="Job", url="https://awx.example.com/7", job_metadata="its fields")


def render_approval_mail(body: str, name: str, status: str, survey: Record) -> str:
    """Return the text of a notification about an approval, which gets nothing but these four values."""
    template = ImmutableSandboxedEnvironment(undefined=jinja2.StrictUndefined).from_string(body)
    metadata = json.dumps({"extra_vars": json.dumps(survey)})
    url = "https://awx.example.com/7"
    return template.render(approval_node_name=name, approval_status=status, workflow_url=url, job_metadata=metadata)


def rule_errors(rule: str) -> dict[str, list[str]]:
    """Return the errors of AWX for the rule of a schedule."""
    wrong = []
    if not re.match(r"DTSTART;TZID=[\w/+-]+:\d{8}T\d{6} RRULE:", rule):
        wrong.append("DTSTART cannot be a naive datetime.  Specify ;TZINFO= or YYYYMMDDTHHMMSSZZ.")
    if "INTERVAL" not in rule:
        wrong.append("INTERVAL required in rrule")
    return {"rrule": wrong} if wrong else {}


class _Handler(BaseHTTPRequestHandler):
    awx: Awx
    lock = threading.Lock()

    def respond(self) -> None:
        url = urlsplit(self.path)
        length = int(self.headers.get("Content-Length") or 0)
        data = json.loads(self.rfile.read(length) or b"{}") if length else {}
        try:
            if self.headers.get("Authorization") != f"Bearer {self.awx.token}":
                raise Refused(401, {"detail": "Authentication credentials were not provided."})
            with self.lock:
                status, body = self.awx.answer(self.command, url.path, dict(parse_qsl(url.query)), data)
                self.awx.watch()
        except Refused as refusal:
            status, body = refusal.args
        text = b"" if body is None else json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(text)))
        self.send_header("X-API-Product-Name", "AWX")
        self.send_header("X-API-Product-Version", RECORDED["awx"])
        self.end_headers()
        self.wfile.write(text)

    do_GET = do_POST = do_PATCH = do_DELETE = respond

    def log_message(self, format: str, *arguments: Any) -> None:
        """Suppress the log."""


def playbooks() -> Iterator[str]:
    """Return the playbooks of a project that has the wrappers in its top directory."""
    return (path.name for path in (ROOT / "awx" / "project").glob("*.yml"))
