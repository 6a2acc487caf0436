# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``awx_setup`` with the real modules of ``awx.awx``.

They talk to the stand-in of :mod:`awx_api`, or to the AWX of ``make awx-test``.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import urllib.parse
import urllib.request
import uuid
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

import awx_api
import modules_of_awx
import pytest
from walker import KIT

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._setup import awx as kit

ROOT = Path(__file__).resolve().parents[2]
SECRETS = ("an API key that nobody may see", "a password that nobody may see", "a token that nobody may see")


DISABLED = dict.fromkeys(KIT["schedules"], False)


class Awx(NamedTuple):
    """An AWX, and the prefix in the names of all objects that the tests create there."""

    url: str
    token: str
    prefix: str
    simulated: awx_api.Awx | None

    def request(self, method: str, path: str) -> Any:
        request = urllib.request.Request(self.url + path, method=method)
        request.add_header("Authorization", f"Bearer {self.token}")
        with urllib.request.urlopen(request, timeout=60) as response:
            return json.loads(response.read() or b"{}")

    def objects(self, endpoint: str, **query: str) -> dict[str, dict[str, Any]]:
        """Return all objects that the tests created at an endpoint, by name."""
        query = query or {"name__startswith": self.prefix}
        path, found = f"/api/v2/{endpoint}/?{urllib.parse.urlencode(query)}", []
        while path:
            page = self.request("GET", path)
            found += page["results"]
            path = page["next"]
        return {one.get("name") or one["identifier"]: one for one in found}

    def remove(self) -> None:
        """Delete all objects that the tests created, in reverse order."""
        for endpoint in reversed(kit.ENDPOINTS):
            for one in self.objects(endpoint).values():
                self.request("DELETE", one["url"])


@pytest.fixture(scope="module")
def awx() -> Iterator[Awx]:
    name = f"kmsops-test-{uuid.uuid4().hex[:8]}"
    if os.environ.get("AWX_TEST_URL"):
        found = Awx(os.environ["AWX_TEST_URL"].rstrip("/"), os.environ["AWX_TEST_TOKEN"], name, None)
        yield found
        found.remove()
        return
    simulated = awx_api.Awx({f"awx/project/{playbook}" for playbook in awx_api.playbooks()})
    found = Awx(simulated.url, simulated.token, name, simulated)
    yield found
    found.remove()
    assert [endpoint for endpoint in kit.ENDPOINTS if found.objects(endpoint)] == []
    simulated.close()


@pytest.fixture(scope="module")
def place(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A controller with this collection, the inventory of a small site, and an SSH key."""
    top = tmp_path_factory.mktemp("controller")
    (top / "ansible_collections" / "kmsops").mkdir(parents=True)
    (top / "ansible_collections" / "kmsops" / "fortanix_dsm").symlink_to(ROOT)
    groups = {"dsm_store": ["oor-store"], "dsm_dr_nodes": ["oor-dsm1"], "dsm_nodes": ["ams-dsm1"]}
    groups["dsm_second_store"] = ["far-store"]
    inventory: dict[str, Any] = {
        # The playbook must ignore connection variables for all hosts.
        "vars": {"ansible_become": True, "ansible_connection": "ssh", "ansible_python_interpreter": "/nowhere/python"},
        "children": {group: {"hosts": {name: {} for name in names}} for group, names in groups.items()},
    }
    inventory["children"]["dsm_dr_nodes"]["vars"] = {"dsm_open_service_steps": [{"tasks": "by_hand"}]}
    inventory["children"]["dsm_nodes"]["vars"] = {"dsm_home_service_steps": [{"tasks": "by_hand"}]}
    timers = [{"job": "replicate", "calendar": "hourly"}]
    inventory["children"]["dsm_second_store"]["vars"] = {"dsm_second_store_timers": timers}
    (top / "inventory.json").write_text(json.dumps({"all": inventory}))
    # AWX takes an invalid key for one with a passphrase, and refuses schedules with it.
    keygen = ["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "", "-f", str(top / "key")]
    subprocess.run(keygen, check=True, stdin=subprocess.DEVNULL)
    (top / "group_vars").mkdir()
    (top / "group_vars" / "known_hosts").write_text(f"@cert-authority * {(top / 'key.pub').read_text()}")
    return top


def run(place: Path, awx: Awx | None, *options: str, **variables: Any) -> subprocess.CompletedProcess[str]:
    """Run ``awx_setup``. Without an AWX, it gets no settings, and ``awx.awx`` is not installed."""
    given = {} if awx is None else wish(awx, place / "key")
    found = {name: value for name, value in os.environ.items() if not name.startswith("CONTROLLER_")}
    paths = [place] if awx is None else [place, modules_of_awx.provide()]
    found["ANSIBLE_COLLECTIONS_PATH"] = ":".join(map(str, paths))
    # Ansible would also find collections in PYTHONPATH.
    found.pop("PYTHONPATH", None)
    if awx:
        found.update(CONTROLLER_HOST=awx.url, CONTROLLER_OAUTH_TOKEN=awx.token)
    argv = [str(Path(sys.executable).parent / "ansible-playbook"), "--inventory", "inventory.json", *options]
    argv += ["--extra-vars", json.dumps({**given, **variables}), "kmsops.fortanix_dsm.awx_setup"]
    done = subprocess.run(
        argv,
        cwd=place,
        env={**found, "ANSIBLE_HOME": str(place / "home"), "ANSIBLE_NOCOLOR": "1"},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    secrets = [*SECRETS, (place / "key").read_text().splitlines()[2], *([awx.token] if awx else [])]
    assert not [secret for secret in secrets if secret in done.stdout]
    assert "Traceback" not in done.stdout
    return done


def wish(awx: Awx, key: Path) -> dict[str, Any]:
    """Return the settings of a team. Its project is a clone of this repository, with the wrappers and an inventory."""
    return {
        "dsm_awx_organization": awx.prefix,
        "dsm_awx_prefix": awx.prefix,
        "dsm_awx_project_url": os.environ.get("AWX_TEST_PROJECT") or "https://git.example.com/dsm.git",
        "dsm_awx_project_path": "awx/project",
        "dsm_awx_inventory_path": "examples/inventory/hosts.yml",
        "dsm_awx_image": "registry.example.com/dsm:1",
        "dsm_awx_credentials": {
            "hosts": {"username": "ansible", "ssh_key_data": f"{{{{ lookup('file', '{key}') }}}}"},
            "api": {"api_key": SECRETS[0]},
            "buckets": {"bucket": "backups", "sas_token": SECRETS[0]},
            "awx": {"host": awx.url, "oauth_token": SECRETS[2]},
        },
        "dsm_awx_time_zone": "Europe/Madrid",
        # On a real AWX, they would start jobs on the hosts of the inventory.
        "dsm_awx_schedules": {"prune_backups": False, "rehearse": {"day": 15}} if awx.simulated else DISABLED,
        "dsm_awx_notification": {
            "type": "email",
            "host": "mail.example.com",
            "sender": "awx@example.com",
            "recipients": ["oncall@example.com"],
            "password": SECRETS[1],
        },
    }


@pytest.fixture(scope="module")
def applied(awx: Awx, place: Path) -> Awx:
    """An AWX after the first run of ``awx_setup``, which prints no secrets even with -vvv."""
    done = run(place, awx, "-vvv")
    assert done.returncode == 0, done.stdout
    return awx


@pytest.mark.slow(reason="applies the whole kit with the modules of awx.awx")
def test_awx_has_what_the_kit_says_and_a_second_run_changes_nothing(applied: Awx, place: Path) -> None:
    """This is one test, because parallel test processes would each set up an AWX."""
    if applied.simulated:
        # The workflow could never be launched without its approvals.
        assert applied.simulated.beginnings[f"{applied.prefix} fail over"] == {1}
    templates_prompt_for_what_a_launch_may_set(applied)
    if applied.simulated:
        schedules_have_their_times(applied)
    only_steps_that_wipe_a_host_get_its_name(applied)
    if applied.simulated:
        only_unexpected_failures_send_their_summary(applied.simulated, applied.prefix)
    assert applied.objects("credentials")[f"{applied.prefix} AWX"]["inputs"]["verify_ssl"] is True
    before = list(applied.simulated.written) if applied.simulated else []
    done = run(place, applied)
    assert done.returncode == 0 and " changed=0 " in done.stdout, done.stdout
    if applied.simulated:
        # It reads Git each time. The project of the playbooks is not touched before Git has responded.
        projects = applied.objects("projects")
        updated = [projects[f"{applied.prefix} {name}"]["id"] for name in ("project of the inventory", "project")]
        (source,) = applied.objects("inventory_sources").values()
        updates = [*(f"projects/{number}/update" for number in updated), f"inventory_sources/{source['id']}/update"]
        assert applied.simulated.written[len(before) :] == [("POST", path) for path in updates]


def only_unexpected_failures_send_their_summary(simulated: awx_api.Awx, prefix: str) -> None:
    quiet = [name for name in simulated.named("job_templates") if not simulated.list_alarms(name)]
    assert quiet == [f"{prefix} ship last backups"]
    (alarm,) = simulated.list_alarms(f"{prefix} ship backups")
    assert alarm["messages"]["error"]["body"].endswith(KIT["failure_mail"])
    on_success = [name for name in simulated.named("job_templates") if alarm in simulated.list_alarms(name, "success")]
    assert on_success == [f"{prefix} report failover"]
    assert alarm["messages"]["success"]["body"].endswith(KIT["success_mail"])


@pytest.mark.slow(reason="applies the whole kit with the modules of awx.awx")
def test_what_an_earlier_release_has_set_up_is_repaired(applied: Awx, place: Path) -> None:
    simulated = applied.simulated
    if not simulated:
        pytest.skip("it would have to read a secret")

    def find(endpoint: str, name: str) -> awx_api.Record:
        return simulated.objects[endpoint][applied.objects(endpoint)[f"{applied.prefix} {name}"]["id"]]

    notification = find("notification_templates", "failures")
    notification["messages"] = None
    find("projects", "project")["linked"]["notification_templates_error"] = [notification["id"]]
    saved = {"host": applied.url, "oauth_token": "a token that was changed in AWX"}
    find("credentials", "AWX")["inputs"] = saved
    # The team has its own success notification, and a step still has the timeout that release 0.6.0 gave it.
    of_team = simulated.save("notification_templates", {**notification, "name": "on call", "messages": None})["id"]
    for template in ("report failover", "ship backups"):
        find("job_templates", template)["linked"]["notification_templates_success"] = [of_team]
    find("job_templates", "ship backups")["description"] = "outdated"
    nodes = simulated.objects["workflow_job_template_nodes"]
    (check,) = (node for node in nodes.values() if node["identifier"] == "check clients and enable backups")
    check["extra_data"]["open_service_timeout"] = 600
    done = run(place, applied)
    assert done.returncode == 0, done.stdout
    assert find("credentials", "AWX")["inputs"] == {**saved, "verify_ssl": True}
    for template in ("report failover", "ship backups"):
        assert of_team in find("job_templates", template)["linked"]["notification_templates_success"]
    assert "open_service_timeout" not in str(simulated.objects["workflow_job_template_nodes"])
    only_unexpected_failures_send_their_summary(simulated, applied.prefix)


def templates_prompt_for_what_a_launch_may_set(applied: Awx) -> None:
    templates = applied.objects("job_templates")
    assert {Path(one["playbook"]).name for one in templates.values()} == set(awx_api.playbooks())
    last = json.loads(templates[f"{applied.prefix} finish fail back"]["extra_vars"])
    assert last["dsm_accepted_by"] == "{{ dsm_attested_by }}"
    for one in templates.values():
        assert {name: one[name] for name in kit.PROMPTS} == kit.PROMPTS
        assert json.loads(one["extra_vars"])["dsm_control_host"] == "oor-store"
        names = {credential["name"] for credential in one["summary_fields"]["credentials"]}
        report = {f"{applied.prefix} AWX"} if "report_failover" in one["playbook"] else set()
        assert names == {f"{applied.prefix} {name}" for name in ("SSH", "API key", "bucket keys")} | report
    kind = applied.objects("credential_types")[f"{applied.prefix} bucket keys"]
    assert kind["injectors"] == KIT["credential_types"]["buckets"]["injectors"]


def schedules_have_their_times(applied: Awx) -> None:
    schedules = {name.removeprefix(f"{applied.prefix} "): one for name, one in applied.objects("schedules").items()}
    assert {name for name, one in schedules.items() if not one["enabled"]} == {
        "Prune, daily",
        "Replicate, after shipping",
    }
    assert schedules["Rehearse, monthly"]["extra_data"] == {"dsm_rehearsal_host": "oor-dsm1"}
    assert schedules["Rehearse, monthly"]["rrule"] == (
        "DTSTART;TZID=Europe/Madrid:20260101T090000 RRULE:FREQ=MONTHLY;INTERVAL=1;BYMONTHDAY=15"
    )
    assert {"Ship, hourly", "Verify, daily", "Readiness, hourly", "Recovery kit, weekly"} <= schedules.keys()


def only_steps_that_wipe_a_host_get_its_name(applied: Awx) -> None:
    name = f"{applied.prefix} fail over"
    nodes = applied.objects("workflow_job_template_nodes", workflow_job_template__name=name)
    confirmed = {step for step, one in nodes.items() if "dsm_confirm" in (one["extra_data"] or {})}
    by_hand = {"check clients and enable backups", "enable backups if clients are served"}
    assert confirmed == {"plan", "restore", "data loss", "redirect clients", *by_hand}
    assert nodes["plan"]["job_type"] == nodes["data loss"]["job_type"] == "check"
    failback = applied.objects("workflow_job_template_nodes", workflow_job_template__name=f"{applied.prefix} fail back")
    assert "confirm that clients are redirected home" in failback
    workflows = applied.objects("workflow_job_templates")
    assert workflows.keys() == {name, f"{applied.prefix} fail back"}
    assert all(one["survey_enabled"] and not one["ask_variables_on_launch"] for one in workflows.values())


@pytest.mark.slow(reason="applies the whole kit with the modules of awx.awx")
def test_a_workflow_that_differs_is_replaced_as_a_whole(applied: Awx, place: Path) -> None:
    """A person has removed an approval. The new workflow can only be launched with all approvals."""
    name = f"{applied.prefix} fail over"
    nodes = applied.objects("workflow_job_template_nodes", workflow_job_template__name=name)
    applied.request("DELETE", nodes["approve the restore"]["url"])
    if applied.simulated:
        applied.simulated.beginnings.clear()
    done = run(place, applied)
    assert done.returncode == 0, done.stdout
    again = applied.objects("workflow_job_template_nodes", workflow_job_template__name=name)
    assert again.keys() == nodes.keys() and len(applied.objects("workflow_job_templates")) == 2
    if applied.simulated:
        # Until the replacement, the two steps after the removed approval would have started at once.
        assert applied.simulated.beginnings[name] == {1, 3}
        assert max(applied.simulated.beginnings[name + kit.UNFINISHED]) > 3


@pytest.mark.slow(reason="applies the whole kit with the modules of awx.awx")
def test_people_keep_their_roles_in_a_workflow_that_is_replaced(applied: Awx, place: Path) -> None:
    simulated = applied.simulated
    if not simulated:
        pytest.skip("it would need users")
    name = f"{applied.prefix} fail over"

    def holders(endpoint: str, name: str, role: str) -> dict[str, list[int]]:
        number = applied.objects(endpoint)[name]["summary_fields"]["object_roles"][f"{role}_role"]["id"]
        return dict(simulated.objects["roles"][number])["linked"]  # type: ignore[no-any-return]

    ada = simulated.save("users", {"username": "ada"})["id"]
    on_call = simulated.save("teams", {"name": "on call"})["id"]
    holders("workflow_job_templates", name, "execute")["teams"] = [on_call]
    holders("workflow_job_templates", name, "approval")["users"] = [ada]
    holders("organizations", applied.prefix, "execute")["users"] = [ada]
    old = applied.objects("workflow_job_templates")[name]["id"]
    done = run(place, applied, dsm_awx_approval_timeout="2m")
    assert done.returncode == 0, done.stdout
    new = applied.objects("workflow_job_templates")[name]["id"]
    assert new != old
    assert "Execute role for the whole organization, ada can restore" in " ".join(done.stdout.split())

    # The run is killed before the new workflow has its name.
    simulated.objects["workflow_job_templates"][new]["name"] += kit.UNFINISHED
    done = run(place, applied, dsm_awx_approval_timeout="2m")
    assert done.returncode == 0, done.stdout
    assert holders("workflow_job_templates", name, "execute")["teams"] == [on_call]
    assert holders("workflow_job_templates", name, "approval")["users"] == [ada]
    assert not holders("workflow_job_templates", name, "execute").get("users")


@pytest.mark.slow(reason="applies the whole kit with the modules of awx.awx")
def test_a_server_without_the_old_role_api_only_causes_a_warning(
    applied: Awx, place: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    if not applied.simulated:
        pytest.skip("it changes the server")
    roles = applied.objects("organizations")[applied.prefix]["summary_fields"]["object_roles"]
    monkeypatch.delitem(applied.simulated.objects["roles"], roles["execute_role"]["id"])
    done = run(place, applied)
    assert done.returncode == 0, done.stdout
    assert "Cannot read who has the Execute role" in " ".join(done.stdout.split())


@pytest.mark.slow(reason="applies the whole kit with the modules of awx.awx")
@pytest.mark.parametrize(
    ("fault", "told"),
    [
        ({"hosts_in_git": []}, "in Git contains no hosts"),
        ({"git_responds": False}, 'of the inventory" was not updated'),
        (
            {"import_error": f"ERROR! No {{{{ vault }}}} secret\n  key: {SECRETS[0]}\n"},
            "failed. No {{ vault }} secret. Next:",
        ),
    ],
)
def test_it_does_not_succeed_without_git_or_without_hosts(
    applied: Awx, place: Path, monkeypatch: pytest.MonkeyPatch, fault: dict[str, Any], told: str
) -> None:
    if not applied.simulated:
        pytest.skip("it would need another repository")
    for name, value in fault.items():
        monkeypatch.setattr(applied.simulated, name, value)
    done = run(place, applied)
    assert done.returncode != 0
    assert told in " ".join(done.stdout.partition("SUMMARY")[2].split()), done.stdout


@pytest.mark.slow(reason="applies the whole kit with the modules of awx.awx")
def test_a_workflow_that_runs_is_not_replaced(applied: Awx, place: Path) -> None:
    if not applied.simulated:
        pytest.skip("it would run on the hosts of the inventory")
    name = f"{applied.prefix} fail over"
    before = applied.objects("workflow_job_templates")
    workflow = applied.simulated.objects["workflow_job_templates"][before[name]["id"]]
    applied.simulated.launch("workflow_job_templates", workflow, {"extra_vars": {"dsm_accepted_by": "Ada"}})
    done = run(place, applied, dsm_awx_approval_timeout=60)
    assert done.returncode != 0 and "WORKFLOW_RUNS" in done.stdout, done.stdout
    assert applied.objects("workflow_job_templates")[name]["id"] == before[name]["id"]

    applied.simulated.objects["jobs"].clear()
    done = run(place, applied, dsm_awx_approval_timeout=60)
    assert done.returncode == 0, done.stdout
    assert applied.objects("workflow_job_templates").keys() == before.keys()


def test_check_mode_tells_what_is_new_and_creates_nothing(awx: Awx, place: Path) -> None:
    other = awx._replace(prefix=f"{awx.prefix}-other")
    done = run(place, other, "--check")
    assert done.returncode == 0 and f"workflow: {other.prefix} fail over" in done.stdout, done.stdout
    assert other.objects("organizations") == {} == other.objects("credential_types")


def test_a_secret_that_no_task_sends_need_not_be_readable(awx: Awx, place: Path) -> None:
    other = awx._replace(prefix=f"{awx.prefix}-other")
    credentials = {"hosts": {"username": "ansible", "ssh_key_data": "{{ in_a_missing_vault }}"}, "git": None}
    steps = [{"tasks": "{{ in_a_missing_vault }}"}]
    done = run(place, other, "--check", dsm_awx_credentials=credentials, dsm_open_service_steps=steps)
    assert done.returncode == 0 and f"credential: {other.prefix} SSH" in done.stdout, done.stdout
    assert f"credential: {other.prefix} Git" not in done.stdout
    assert "Cannot read dsm_open_service_steps" in done.stdout


def test_a_wrong_token_is_told_with_what_to_do(awx: Awx, place: Path) -> None:
    done = run(place, awx._replace(token="no-token-of-this-awx"))
    told = " ".join(done.stdout.partition("SUMMARY")[2].split())
    assert done.returncode != 0 and "AWX_REFUSES: Invalid authentication credentials" in told, done.stdout
    assert "Next: Check the AWX address" in told


def test_all_that_is_missing_is_told_at_once(place: Path) -> None:
    wrong = {
        "dsm_awx_schedules": {"rehearse": {"day": 31, "hour": 9}, "reherse": False},
        "dsm_awx_credentials": ["hosts"],
        "dsm_awx_approval_timeout": "4M",
        "dsm_awx_time_zone": "CET; now",
        "dsm_awx_notification": {"recipients": ["oncall@example.com"]},
        "dsm_dr_nodes_group": "nobody",
    }
    done = run(place, None, **wrong)
    assert done.returncode != 0
    told = " ".join(done.stdout.split())
    for part in (
        "COLLECTION_MISSING: the awx.awx collection",
        "ansible-galaxy collection install awx.awx",
        "CONTROLLER_HOST is empty",
        "CONTROLLER_OAUTH_TOKEN is empty",
        "dsm_awx_project_url is empty",
        "dsm_awx_image is empty",
        "DR_HOST_UNCLEAR",
        "dsm_awx_schedules contains the unknown key reherse",
        "use every, day and at instead of hour; day must be a number from 1 to 28",
        "dsm_awx_credentials is not a dictionary",
        "dsm_awx_approval_timeout is 4M",
        "dsm_awx_time_zone is not a valid time zone: CET; now",
        "dsm_awx_notification has no type",
    ):
        assert part in told, f"{part}\n{done.stdout}"
