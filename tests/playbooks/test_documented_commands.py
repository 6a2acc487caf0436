# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that pages and summaries name run as they are printed."""

from __future__ import annotations

import json
import re
import shlex
import signal
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from aged_site import age_site
from guide_site import (
    FILLED_IN,
    LANDING,
    SCP_PASSWORD,
    SECRETS,
    SIMULATION,
    VAULT_FILE,
    VAULT_PASSWORD,
    UndiscoveredSite,
    examples,
)
from playbook_site import API_KEY, NODES, Played, Site, opened

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings import variables

ROOT = Path(__file__).resolve().parents[2]
PAGES = [ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md"))]
FENCED = re.compile(r"```console\n(.*?)```", re.DOTALL)
#: Names on the pages, and on the simulated site
NAMES = {"fra-dsm1": "dc1-n1", "oor-dsm1": "dr1", "fra-landing": LANDING, "oor-store": "store1"}
NAMES.update({"oor-dsm2": "spare1", "oor-dsm3": "spare2"})


def commands(page: str, section: str = "") -> list[list[str]]:
    """The playbook commands of a page, or of one of its sections."""
    text = (ROOT / page).read_text(encoding="utf-8")
    if section:
        text = text.split(f"## {section}\n")[1].split("\n##")[0]
    lines = "".join(FENCED.findall(text)).replace("\\\n", "").splitlines()
    return [shlex.split(line, comments=True) for line in lines if line.startswith("ansible-playbook ")]


def printed(played: Played) -> list[list[str]]:
    """The lines of a summary that are commands."""
    return [shlex.split(line) for line in played.summary_lines if line.lstrip().startswith("ansible-playbook ")]


def succeeded(site: Site, found: list[list[str]]) -> Played:
    """Type commands on the simulated site, and return the output of the last one."""
    assert found
    for words in found:
        typed = [re.sub("|".join(NAMES), lambda name: NAMES[name[0]], word) for word in words[1:]]
        typed = [word.replace("YOUR-NAME", "Ada Example") for word in typed]
        # There is no terminal here, so the password of the vault comes from a file.
        typed = [word for word in typed if word != "--ask-vault-pass"]
        site.prepare()
        code, output = site.run_ansible([site.inventory if word == "inventory" else word for word in typed])
        with opened(site.top) as world:
            site.world = world
        assert code == 0 and "hunter2" not in output and API_KEY not in output, f"{shlex.join(words)}\n{output}"
        played = Played(code, output, calls=[])
        print(f"$ {shlex.join(words)}", *played.summary_lines, sep="\n")
    return played


def read_job_settings() -> dict[str, str]:
    """Return the settings that the first day adds before it schedules the jobs."""
    step = (ROOT / "docs/first-day.md").read_text("utf-8").partition("\n## 8. ")[2]
    (settings,) = re.findall(r"(?s)```yaml\n(.*?)```", step.replace("oor-dsm1", "dr1"))
    return dict(yaml.safe_load(settings))


@pytest.mark.core
def test_the_first_day_has_at_most_ten_runs_and_mentions_the_signing_key_before_any_event() -> None:
    playbooks = [word for words in commands("docs/first-day.md") for word in words if word.startswith("kmsops.")]
    assert len(playbooks) <= 10 and playbooks[-1].endswith(".report_readiness")
    assert "dsm_evidence_key" in (ROOT / "docs/first-day.md").read_text("utf-8").partition(playbooks[1])[0]


def test_the_first_day_leads_from_host_names_to_ready(undiscovered: UndiscoveredSite) -> None:
    site, page = undiscovered, (ROOT / "docs/first-day.md").read_text("utf-8")
    discover, account, check, *others = commands("docs/first-day.md")
    site.remove_recovery_account()
    site.world.hosts["spare2"].openssh = "8.2p1"
    for name in {"dr1", *NODES} - {"dc2-n1"}:
        site.file(name, "/etc/dsm/config.yaml").unlink()
    (site.top / "simulated.yml").write_text(yaml.safe_dump(SIMULATION))
    site.inventory, reach = "inventory", ["-e", "@simulated.yml"]
    discovered = succeeded(site, [discover + reach])
    assert "other members: set dsm_config_path" in discovered.field("Warning")
    assert "run configure_backup" in discovered.field("Backups") and "marked UNKNOWN" in discovered.field("Next")

    filled = examples(page.partition("\n## 7. ")[0])
    assert {*filled, "dsm_api_key"} == {
        "dsm_backup",
        "dsm_open_service_steps",
        "dsm_replication_steps",
        *variables.NEEDED["a DR node"],
        *variables.NEEDED["a rehearsal"],
    }
    filled.update(read_job_settings())
    # With the schedule that is in force, configure_backup would have nothing to do.
    filled["dsm_backup"]["cron_schedule"] = "40 * * * *"
    (site.top / "inventory/group_vars/all/site.yml").write_text(yaml.safe_dump(filled))
    (site.top / "inventory" / VAULT_FILE).write_text(
        site.encrypted({**SECRETS, "vault_dsm_scp_password": SCP_PASSWORD})
    )
    created, checked = (succeeded(site, [words + reach]) for words in (account, check))
    for summary in (created.summary, checked.summary):
        assert "backups works" not in summary
        assert " ".join(summary.split()).count("spare2 (8.2) does not use SFTP") == 1
    # Fortanix support has answered that DSM uses SFTP, so the operator pastes the entry from the summary.
    warning = " ".join(checked.field("Warning").split())
    (entry,) = re.findall(r"\{code: SCP_PROTOCOL.*?\}", warning)
    assert "An older scp" in warning
    (site.top / "inventory/group_vars/all/answers.yml").write_text(
        f"dsm_attested: [{entry.replace('YOUR-NAME', 'Ada')}]"
    )
    assert succeeded(site, [check + reach]).field("Result").startswith("Nothing is wrong with the setup.")

    told = {words[3].split(".")[2]: succeeded(site, [words + reach]) for words in others}
    assert told["test_dr_node"].field("Result").startswith("Passed on dr1")
    assert told["rehearse"].field("Result").startswith("Passed on dr1")
    assert ".html" in told["rehearse"].field("Report")
    assert told["report_readiness"].field("Result").startswith("READY")
    assert commands("docs/daily-operation.md", "Readiness") == [others[-1]]
    assert site.file("dr1", "/etc/dsm/config.yaml").stat().st_mode & 0o777 == 0o600
    for playbook in ("configure_backup", "test_dr_node", "prepare_dr_node"):
        following = shlex.join(printed(told[playbook])[-1]).replace(f" {shlex.join(reach)}", "")
        assert shlex.split(following.replace("dr1", "oor-dsm1")) in others
    assert "ship_backups" in shlex.join(printed(told["prepare_dr_node"])[0])


@pytest.mark.slow(reason="a rehearsal and a whole disaster; CI plays the runbook")
def test_the_commands_of_summaries_lead_through_a_rehearsal_and_a_disaster(prepared: Site) -> None:
    told = prepared.play("report_readiness")
    assert told.code != 0 and told.field("Result").startswith("AT RISK"), told.output
    assert succeeded(prepared, printed(told)).field("Result").startswith("Passed on dr1")
    prepared.lose_production()
    wait, plan, *_others = printed(succeeded(prepared, commands("docs/disaster-runbook.md", "1. Decide")))
    assert wait[-1].endswith(".recover_nodes")
    (redirect,) = printed(succeeded(prepared, [plan, [word for word in plan if word != "--check"]]))
    told = succeeded(prepared, [redirect])
    assert told.field("Result").startswith("FAILOVER COMPLETE")
    assert told.field("Clients").startswith("Served by dr1")
    assert len(told.summary_lines) <= 12, told.output
    (expand,) = printed(told)
    (discover,) = printed(succeeded(prepared, [expand]))
    told = succeeded(prepared, [discover])
    assert "new production" in told.field("Result")
    *_earlier_steps, what_is_left = printed(told)
    left = prepared.paste(shlex.join(what_is_left))
    assert left.code != 0, left.output
    assert left.field("Result").startswith("NOT READY"), left.output
    assert "no other host" in left.summary, left.output


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
@pytest.mark.plain
def test_after_ctrl_c_the_same_command_continues(site: Site) -> None:
    words = ["-i", site.inventory, "kmsops.fortanix_dsm.prepare_dr_node", "-e", "dsm_confirm=dr1"]
    site.prepare()
    with subprocess.Popen(
        # Jobs in the background of a shell ignore SIGINT.
        ["env", "--default-signal=INT", sys.executable, "-u", str(ROOT / "simulator/site_playbook.py"), *words],
        cwd=site.top,
        env=site.environment(),
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    ) as run:
        next(line for line in run.stdout if "steps/back_up.yml" in line)
        run.send_signal(signal.SIGINT)
        output = run.stdout.read()
    assert output.count("Rerun the same command") == 1, output
    assert "Traceback" not in output, output
    with opened(site.top) as world:
        site.world = world
    assert site.cluster_on("dr1")
    succeeded(site, [["ansible-playbook", *words]])
    assert not site.cluster_on("dr1")


@pytest.mark.slow(reason="the first day and the runbook once more; the story first_day has a real jump host")
def test_the_pages_work_behind_a_jump_host(undiscovered: UndiscoveredSite) -> None:
    site, jump = undiscovered, "-o ProxyJump=jump.example.com"
    site.world.has_jump_host = True
    discover, *others = commands("docs/first-day.md")
    site.inventory = "inventory"
    discovered = succeeded(site, [[*discover, f"--ssh-common-args={jump}", "-e", json.dumps(SIMULATION)]])
    assert "dsm_api_host" in discovered.summary
    assert any(jump in path.read_text() for path in site.top.glob("inventory/**/*.yml"))
    (site.top / "inventory/group_vars/all/site.yml").write_text(yaml.safe_dump({**SIMULATION, **FILLED_IN, **SECRETS}))
    assert "set dsm_api_host" in site.play("check_setup", dsm_api_host="localhost").summary
    succeeded(site, [words for words in others if words[3].endswith((".prepare_dr_node", ".rehearse"))])
    status, _ship, *failover = commands("docs/disaster-runbook.md")
    succeeded(site, [status])
    site.lose_production()
    succeeded(site, [status, *failover])
    assert len(site.world.clusters[site.served_by()].nodes) == 3


@pytest.mark.slow(reason="two rehearsals, a preparation and each scheduled job")
def test_no_job_fails_after_an_upgrade_by_the_guide(just_prepared: Site) -> None:
    site = just_prepared
    succeeded(site, commands("docs/daily-operation.md", "Rehearsals"))
    age_site(site, 40, backups_a_day=1)
    last_backup, *afterwards = commands("docs/daily-operation.md", "Upgrade DSM")
    succeeded(site, [last_backup])
    site.wait(1800)
    site.upgrade("5.5.100", *(name for name, host in site.world.hosts.items() if host.has_dsm))
    succeeded(site, afterwards)
    site.variables["dsm_version_argv"] = ["dsm-release"]
    site.wait(86400)
    site.deliver_scheduled("on the next day")
    for job in ("ship_backups", "verify_backups", "prune_backups", "clean_sources", "report_readiness"):
        played = site.play(job)
        assert played.code == 0, played.output
    assert played.field("Result").startswith("READY")


def test_the_runbook_ends_a_false_alarm(recovered: Site) -> None:
    recovered.bring_production_back()
    succeeded(recovered, commands("docs/failover.md", "It was a false alarm"))
    assert recovered.cluster_on("dr1") == ""


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_the_jobs_of_the_first_day_run_with_its_settings(prepared: Site) -> None:
    prepared.variables.update(read_job_settings())
    *_earlier, ship, rehearse, schedule, _readiness = commands("docs/first-day.md")
    succeeded(prepared, [ship, rehearse, schedule])
    jobs = re.findall(r"/run (\S+)", (prepared.top / "cron/crontab").read_text())
    assert len(jobs) == 6
    succeeded(prepared, [["ansible-playbook", "-i", "inventory", job] for job in jobs])


@pytest.mark.slow(reason="two more readiness reports")
def test_the_loop_prints_one_verdict_for_each_cluster(prepared: Site) -> None:
    (loop,) = re.findall(
        r"(?ms)^for cluster.*?^done$", (ROOT / "docs/options/existing-inventory.md").read_text("utf-8")
    )
    prepared.prepare()
    home = prepared.top / "operator"
    (home / "dsm/broken").mkdir(parents=True)
    (home / "dsm/broken/ansible.cfg").write_text("not a configuration")
    (home / "dsm/prod").symlink_to(prepared.top)
    if prepared.inventory != "inventory":
        (prepared.top / "inventory").symlink_to(prepared.inventory)
    (home / ".vault-password").write_text(VAULT_PASSWORD)
    program = shlex.join([sys.executable, str(ROOT / "simulator/site_playbook.py")])
    environment = {**prepared.environment(), "HOME": str(home)}
    script = f'ansible-playbook() {{ {program} "$@"; }}\n{loop}'
    done = subprocess.run(["bash", "-c", script], env=environment, input="", capture_output=True, text=True, check=True)
    broken, prod = done.stdout.splitlines()
    assert re.match("broken (No verdict|Result: +REFUSED)", broken) and re.match("prod Result: +AT RISK", prod)


@pytest.mark.core
@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.name)
def test_every_printed_playbook_exists(page: Path) -> None:
    named = set(
        re.findall(
            r"kmsops\.fortanix_dsm\.(?!plugins\b)(\w+)", "".join(FENCED.findall(page.read_text(encoding="utf-8")))
        )
    )
    folders = ("playbooks", "plugins/filter", "plugins/modules", "roles", "extensions/eda/rulebooks")
    known = {path.stem for folder in folders for path in (ROOT / folder).iterdir()}
    assert named <= known
    assert set(re.findall(r"-e (dsm_\w+)=", page.read_text("utf-8"))) <= set(variables.BY_NAME)


@pytest.mark.slow(reason="two more runs of roles that CI plays")
def test_a_script_gets_the_backups_the_status_and_the_verdict_as_json(prepared: Site) -> None:
    (playbook,) = re.findall(r"(?s)```yaml\n(.*?)```", (ROOT / "docs/reference/output.md").read_text("utf-8"))
    (prepared.top / "export.yml").write_text(playbook)
    succeeded(prepared, commands("docs/reference/output.md", "JSON for scripts"))
    (backup,) = json.loads((prepared.top / "backups.json").read_text())
    assert backup["id"] and backup["verified"] and backup["pairs"]
    status = json.loads((prepared.top / "status.json").read_text())
    assert (status["state"], status["writable"], len(status["nodes"])) == ("full", True, 3)
    assert json.loads(prepared.file("store1", "/srv/readiness.json").read_text())["verdict"] == "at_risk"
