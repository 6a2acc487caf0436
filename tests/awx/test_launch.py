# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``awx/launch`` starts a job exactly as requested, or refuses to."""

from __future__ import annotations

import os
import runpy
import subprocess
import sys
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any

import awx_api
import pytest

ROOT = Path(__file__).resolve().parents[2]
SURVEY = {"name": "", "description": "", "spec": [{"variable": "dsm_accepted_by", "required": True}]}


@pytest.fixture
def awx() -> Iterator[awx_api.Awx]:
    """An AWX with a template that prompts for everything, one that prompts for nothing, and a workflow."""
    made = awx_api.Awx({"status.yml"})
    prompts = [name for name in awx_api.FIELDS["job_templates"] if name.startswith("ask_")]
    for name in ("asks", "asks nothing"):
        fields = dict.fromkeys(prompts, name == "asks")
        made.save("job_templates", {"name": name, "survey_enabled": False, "job_type": "run", **fields})
    made.save("workflow_job_templates", {"name": "fail over", "survey_enabled": True, "survey": SURVEY})
    yield made
    made.close()


def launch(awx: awx_api.Awx, *words: str, **environment: str) -> subprocess.CompletedProcess[str]:
    """Run the program as users do, without the Python path of the tests."""
    known = {"PATH": os.environ["PATH"], "CONTROLLER_HOST": awx.url, "CONTROLLER_OAUTH_TOKEN": awx.token}
    done = subprocess.run(
        [sys.executable, "-I", str(ROOT / "awx" / "launch"), *words],
        env={**known, **environment},
        input='{"message": "what quorum_watch sends"}',
        capture_output=True,
        text=True,
        check=False,
    )
    assert "Traceback" not in done.stderr and awx.token not in done.stdout + done.stderr
    return done


def jobs(awx: awx_api.Awx) -> list[dict[str, Any]]:
    return list(awx.objects["jobs"].values())


def test_a_job_gets_its_job_type_limit_and_variables(awx: awx_api.Awx) -> None:
    done = launch(awx, "asks", "--check", "--limit", "dr1", "-e", "dsm_confirm=dr1", "-e", '{"dsm_tries": 2}')
    (job,) = jobs(awx)
    assert done.returncode == 0 and f"/jobs/playbook/{job['id']}/output" in done.stdout, done.stderr
    assert (job["job_type"], job["limit"]) == ("check", "dr1")
    assert job["extra_vars"] == {"dsm_confirm": "dr1", "dsm_tries": 2}


def test_what_a_template_does_not_prompt_for_is_refused_before_anything_runs(awx: awx_api.Awx) -> None:
    done = launch(awx, "asks nothing", "--check", "--limit", "dr1", "-e", "dsm_confirm=dr1")
    assert done.returncode != 0 and jobs(awx) == []
    assert "would ignore job_type, limit, variable dsm_confirm" in done.stderr and "Prompt on launch" in done.stderr


def test_a_job_that_ignores_something_all_the_same_is_cancelled(
    awx: awx_api.Awx, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The template can change between the query and the launch."""
    start = awx.launch

    def changed(endpoint: str, template: dict[str, Any], data: dict[str, Any]) -> dict[str, Any]:
        return start(endpoint, {**template, "ask_limit_on_launch": False}, data)

    monkeypatch.setattr(awx, "launch", changed)
    done = launch(awx, "asks", "--limit", "dr1")
    (job,) = jobs(awx)
    assert done.returncode != 0 and job["status"] == "canceled", done.stdout
    assert f"job {job['id']} was cancelled, because AWX ignored limit" in done.stderr


def test_a_workflow_takes_what_its_survey_asks_for(awx: awx_api.Awx, tmp_path: Path) -> None:
    token = tmp_path / "token"
    token.write_text(f"{awx.token}\n")
    refused = launch(awx, "fail over", "-e", "dsm_accepted_by=Ada", "-e", "dsm_confirm=dr1")
    assert refused.returncode != 0 and "would ignore variable dsm_confirm" in refused.stderr and jobs(awx) == []
    refused = launch(awx, "fail over")
    assert refused.returncode != 0 and "'dsm_accepted_by' value missing" in refused.stderr and jobs(awx) == []
    more = ("--token-file", str(token), "-e", "dsm_accepted_by=Ada")
    done = launch(awx, "fail over", *more, CONTROLLER_OAUTH_TOKEN="")
    assert done.returncode == 0 and "/jobs/workflow/" in done.stdout, done.stderr


@pytest.mark.parametrize(
    ("words", "environment", "told"),
    [
        (["nothing"], {}, 'AWX has no template "nothing"'),
        (["asks"], {"CONTROLLER_OAUTH_TOKEN": "wrong"}, "AWX refused the token (HTTP 401)"),
        (["asks"], {"CONTROLLER_OAUTH_TOKEN": ""}, "the token is missing"),
        (["asks"], {"CONTROLLER_HOST": ""}, "the address of AWX is missing"),
        (["asks"], {"CONTROLLER_HOST": "http://127.0.0.1:1"}, "did not respond as expected"),
        (["asks", "--token-file", "/nowhere"], {}, "the token cannot be read"),
        (["asks", "-e", "dsm_confirm"], {}, "'dsm_confirm' is not a variable"),
        (["asks", "-e", "{dsm_confirm}"], {}, "is not valid JSON"),
    ],
)
def test_what_went_wrong_and_what_to_do(
    awx: awx_api.Awx, words: list[str], environment: dict[str, str], told: str
) -> None:
    done = launch(awx, *words, **environment)
    assert done.returncode == 1 and jobs(awx) == []
    assert told in done.stderr and "Fix: " in done.stderr


@pytest.mark.parametrize(("status", "body"), [(403, b"<html>Forbidden</html>"), (401, b""), (407, b"who are you?")])
def test_the_refusal_of_a_firewall_is_not_blamed_on_the_token(awx: awx_api.Awx, status: int, body: bytes) -> None:
    agents = []

    class Firewall(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            agents.append(self.headers["User-Agent"])
            self.send_response(status)
            self.end_headers()
            self.wfile.write(body)

    with HTTPServer(("127.0.0.1", 0), Firewall) as firewall:
        threading.Thread(target=firewall.handle_request, daemon=True).start()
        done = launch(awx, "asks", CONTROLLER_HOST=f"http://127.0.0.1:{firewall.server_port}")
    assert agents == ["kmsops.fortanix_dsm"]
    assert "a firewall or proxy" in done.stderr
    assert "token" not in done.stderr


def test_a_second_launch_waits_for_the_first(awx: awx_api.Awx) -> None:
    for _attempt in range(2):
        assert launch(awx, "fail over", "-e", "dsm_accepted_by=Ada").returncode == 0
    assert [one["status"] for one in jobs(awx)] == ["running", "pending"]


@pytest.mark.parametrize("address", ["https://api.example.com", "https://api", "https://example.com/apis"])
def test_only_the_path_of_the_api_is_cut_from_an_address(address: str) -> None:
    client = runpy.run_path(str(ROOT / "awx" / "launch"))["Awx"]
    assert {client(address + path, "token").url for path in ("", "/", "/api", "/api/controller/v2/")} == {address}


def test_a_gateway_has_its_own_pages_of_jobs(awx: awx_api.Awx) -> None:
    awx.has_gateway = True
    assert f"{awx.url}/execution/jobs/playbook/" in launch(awx, "asks").stdout
