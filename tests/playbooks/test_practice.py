# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``make practice`` and ``make demo``, as an ordinary user. The state of the site and exit codes decide."""

from __future__ import annotations

import json
import os
import re
import shlex
import socket
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from failures import FAILURES
from guide_site import SECRETS, examples
from heartbeat_monitor import run_monitor
from playbook_site import API_KEY, ROOT

PLAYBOOK = "ansible-playbook -i inventory kmsops.fortanix_dsm."
SERVE = f"{PLAYBOOK}fail_over -e dsm_confirm=oor-dsm1 -e dsm_open_service=true -e dsm_accepted_by=Ada"
PRODUCTION, RECOVERY = ["ams-dsm1", "fra-dsm1", "par-dsm1"], ["oor-dsm1", "oor-dsm2", "oor-dsm3"]
NOT_SOLVED, REFUSED = 1, 2
NOBODY = 65534
whole_story = pytest.mark.slow(reason="a whole story; CI plays the disaster without the practice shell")


def serve(options: str = "") -> str:
    """Return the lines of a failover, which waits for people to redirect the clients."""
    return f"{SERVE} {options} || site do\n{SERVE} {options}"


def find_ordinary_user() -> dict[str, Any]:
    """Return the options with which a process of root becomes an ordinary user, if that can read the checkout."""
    nobody = {"user": NOBODY, "group": NOBODY, "extra_groups": []}
    if os.geteuid() != 0:
        return {}
    can_run = subprocess.run(["test", "-r", __file__, "-a", "-x", sys.executable], check=False, **nobody)
    return nobody if can_run.returncode == 0 else {}


class Shell:
    """A site in ``home/site``. The rest of ``home`` stands for the user's machine."""

    def __init__(self, home: Path) -> None:
        self.home, self.top = home, home / "site"
        self._user = find_ordinary_user()
        if self._user:
            os.chown(home, NOBODY, NOBODY)

    def run_outside(self, *argv: str | Path, text: str = "") -> subprocess.CompletedProcess[str]:
        """Run a program of the user outside of the shell."""
        environment = {"HOME": str(self.home), "LC_ALL": "C.UTF-8", "PATH": "/usr/bin:/bin"}
        streams = {"input": text, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
        done = subprocess.run(argv, cwd=self.home, env=environment, check=False, **streams, **self._user)
        print(f"$ {text or shlex.join(map(str, argv))}\n{done.stdout}")
        assert "Traceback" not in done.stdout
        return done

    def open(self, *words: str, text: str = "") -> subprocess.CompletedProcess[str]:
        return self.run_outside(sys.executable, ROOT / "simulator/practice", "--directory=site", *words, text=text)

    def type(self, text: str, code: int | None = 0) -> str:
        """Type into the shell, which stops at a command that fails. ``code``: how it has to end, or None."""
        done = self.open(text=f"set -e\n{text}\n")
        assert code in (None, done.returncode)
        return done.stdout

    def start(self, exercise: str) -> str:
        """Begin an exercise, see that it is not solved yet, and return what the pager says."""
        page = self.type(f"site start {exercise}")
        self.type("site check", NOT_SOLVED)
        return page

    def write(self, name: str, text: str) -> None:
        self.type(f"cat > {name} <<'END'\n{text}\nEND")

    def read_truth(self) -> dict[str, Any]:
        return json.loads(self.open("site", "show", "--json").stdout)

    def list_lost_keys(self) -> list[str]:
        return [name for name, key in self.read_truth()["keys"].items() if not key["served"]]


@pytest.fixture(scope="session")
def shell() -> Iterator[Shell]:
    """One directory for all tests, which keeps the situations. It is below /var, which simulated hosts have, too."""
    with tempfile.TemporaryDirectory(dir="/var/tmp") as directory:
        yield Shell(Path(directory))


@pytest.fixture
def fresh(shell: Shell) -> Shell:
    shell.type("site reset")
    return shell


def read_commands(page: str, kinds: str = "console") -> list[str]:
    """Return the commands of a page as they are printed."""
    blocks = re.findall(rf"(?ms)^```(?:{kinds})\n(.*?)^```", (ROOT / "docs" / page).read_text("utf-8"))
    return re.findall(r"(?m)^(?:ansible|mkdir|cp|sh |ssh )(?:.*\\\n)*.*", "".join(blocks))


# -- the manual -------------------------------------------------------------------------------------------------------


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_the_runbook_solves_a_lost_region(shell: Shell) -> None:
    shell.start("lost-region")
    shell.type("site repair", REFUSED)
    shell.type("site do start fra-dsm1", 1)
    shell.type("site on fra-dsm1", REFUSED)
    for command in read_commands("disaster-runbook.md"):
        if "dsm_open_service" in command:
            assert "Waiting for you" in shell.type(f"{command.replace('YOUR-NAME', 'Ada Example')} || site do")
        # The delivery host is lost, too. The page says to carry on.
        output = shell.type(command.replace("YOUR-NAME", "Ada Example"), None if "ship_backups" in command else 0)
        assert "This run was SIMULATED" in output
    shell.type("site check")
    assert shell.read_truth()["served_by"] == RECOVERY
    assert shell.list_lost_keys() == ["signing-key"]


@whole_story
def test_the_first_day_solves_its_exercise(shell: Shell) -> None:
    page = (ROOT / "docs/first-day.md").read_text("utf-8")
    assert API_KEY in shell.start("first-day")
    assert not (shell.top / "inventory").exists()
    for command in read_commands("first-day.md", "console|text"):
        if command.startswith("ansible-vault"):
            for name, secret in {**SECRETS, "vault_dsm_scp_password": "hunter2"}.items():
                shell.type(f"echo {secret} | {command.replace('vault_dsm_api_key', name)}")
            shell.write("inventory/group_vars/all/site.yml", yaml.safe_dump(examples(page.partition("\n## 7. ")[0])))
        else:
            shell.type(command)
    shell.type("site check")
    assert_reaches_nothing(shell)


@whole_story
def test_the_scheduled_jobs_of_the_first_day_run(fresh: Shell) -> None:
    last_step = (ROOT / "docs/first-day.md").read_text("utf-8").partition("\n## 8. ")[2]
    fresh.write("inventory/group_vars/all/zz.yml", re.findall(r"(?s)```yaml\n(.*?)```", last_step)[0])
    fresh.type(f"site wait 1h\n{PLAYBOOK}ship_backups\n{PLAYBOOK}rehearse")
    *_earlier, schedule, _readiness = read_commands("first-day.md")
    fresh.type(schedule)
    jobs = re.findall(r"(?m)^[\d *]+ (/bin/sh .*)$", fresh.type("crontab -l"))
    assert len(jobs) == 6
    fresh.type("\n".join(jobs))
    fresh.type(f"site off oor-store\n! {jobs[0]}")
    subjects = re.findall(r"(?m)^Subject: \S+ ([^:\n]*)", (fresh.top / "cron/mailbox").read_text())
    assert subjects == ["test mail of schedule_jobs", "ship_backups failed"]


def activate_as_documented() -> str:
    """Return the line with which the molecule page creates and activates a virtual environment."""
    (line,) = re.findall(r"(?m)^python3 -m venv .*", (ROOT / "docs/options/molecule.md").read_text("utf-8"))
    return line


def test_the_installation_of_molecule_does_not_hide_the_simulated_ansible(fresh: Shell) -> None:
    """Wherever pip installs molecule, it also installs Ansible. So that must be the environment of the simulator."""
    prefix = "python3 -c 'import sys; print(sys.prefix)'"
    output = fresh.type(f"{activate_as_documented()}\n{prefix}\ncommand -v ansible-playbook")
    assert output.splitlines()[-2:] == [sys.prefix, str(fresh.top / ".practice/bin/ansible-playbook")]


@whole_story
def test_the_scenario_of_molecule_passes_as_its_page_says(fresh: Shell) -> None:
    pytest.importorskip("molecule", reason="tests/compat/run installs ansible-core alone")
    fresh.write("inventory/group_vars/all/site.yml", "dsm_rehearsal_host: oor-dsm1")
    fresh.type("\n".join([activate_as_documented(), *read_commands("options/molecule.md")]))
    assert 'errors="0" failures="0"' in (fresh.top / "rehearsal-junit.xml").read_text()


def mask_times_and_ids(text: str) -> str:
    """Return a text on one line, without what differs between two runs."""
    backup_id, moment, date = r"\d{8}-\d{8}T\d{6}Z", r"[\d-]{10}T[\d:]{8}Z", r"\d+ \w{3} \d{4}, [\d:]+ UTC"
    duration = r"(less than )?\d+ (minutes|min( \d+ s)?|s)\b"
    page = r"\S+\.html"
    return re.sub(f"{backup_id}|{moment}|{date}|{duration}|{page}", "", " ".join(text.split()))


def assert_readme_quotes(output: str) -> None:
    """The README shows one run of this output, and leaves nothing out."""
    (quoted,) = re.findall(r"(?s)```text\n(.*?)```", (ROOT / "README.md").read_text("utf-8"))
    assert mask_times_and_ids(quoted.replace("\\\n", "")) in mask_times_and_ids(output), output


@pytest.mark.slow(reason="it guards no data, and CI plays the same disaster without the demo's shell")
def test_the_demo_ends_with_served_clients_and_pages_that_say_they_are_simulated(shell: Shell) -> None:
    assert "simulator/practice --directory build/demo --exercise demo site solve" in (ROOT / "Makefile").read_text()
    done = shell.open("--exercise", "demo", "site", "solve")
    assert done.returncode == 0 and "TASK [" not in done.stdout
    assert_readme_quotes(done.stdout)
    assert shell.read_truth()["served_by"] == RECOVERY
    assert shell.list_lost_keys() == []
    pages = re.findall(r"(?m)^  (/.+\.html)$", done.stdout)
    assert len(pages) == 3
    assert [page for page in pages if "simulated site" not in Path(page).read_text("utf-8")] == []


# -- exercises --------------------------------------------------------------------------------------------------------


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
@pytest.mark.parametrize(
    ("exercise", "nodes", "lost"),
    [
        ("lost-quorum", PRODUCTION, []),
        pytest.param("first-day", PRODUCTION, [], marks=whole_story),
        pytest.param("lost-region", RECOVERY, ["signing-key"], marks=whole_story),
        pytest.param("deleted-keys", RECOVERY, ["webshop-key"], marks=whole_story),
        pytest.param("false-alarm", PRODUCTION, [], marks=whole_story),
        pytest.param("way-home", PRODUCTION, ["signing-key"], marks=whole_story),
        pytest.param("upgrade", PRODUCTION, [], marks=whole_story),
        pytest.param("random", PRODUCTION, [], marks=whole_story),
    ],
)
def test_an_exercise_has_a_solution(shell: Shell, exercise: str, nodes: list[str], lost: list[str]) -> None:
    shell.start(exercise)
    shell.type("site solve")
    assert shell.read_truth()["served_by"] == nodes
    assert shell.list_lost_keys() == lost


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_failover_does_not_solve_a_power_cut(shell: Shell) -> None:
    shell.start("lost-quorum")
    shell.type(f"ssh fra-dsm1 sudo poweroff\n{serve()}")
    assert shell.read_truth()["served_by"] == ["oor-dsm1"]
    assert "signing-key is lost, but could have been recovered" in shell.type("site check", NOT_SOLVED)


@whole_story
def test_a_first_day_without_a_rehearsal_is_not_solved(shell: Shell) -> None:
    shell.start("first-day")
    shell.type("ansible-playbook -i fra-dsm1,oor-dsm1,fra-landing,oor-store, --become kmsops.fortanix_dsm.discover")
    settings = examples((ROOT / "docs/first-day.md").read_text("utf-8").partition("\n## 7. ")[0])
    secrets = {**SECRETS, "vault_dsm_scp_password": "hunter2"}
    shell.write("inventory/group_vars/all/site.yml", yaml.safe_dump({**settings, **secrets}))
    shell.type(f"{PLAYBOOK}create_recovery_account\n{PLAYBOOK}prepare_dr_node -e dsm_confirm=oor-dsm1")
    assert shell.type("site check", NOT_SOLVED).count("  NO ") == 1


@whole_story
def test_an_older_backup_does_not_solve_a_lost_region(shell: Shell) -> None:
    shell.start("lost-region")
    golden = min(shell.top.glob("hosts/oor-store/srv/dsm-store/*/backups/0*")).name
    shell.type(f"{serve(f'-e dsm_backup_id={golden}')}\n{PLAYBOOK}expand_cluster")
    told = shell.type("site check", NOT_SOLVED)
    assert "invoice-key is lost, but could have been recovered" in told
    assert "signing-key is lost through no fault" in told


@whole_story
def test_the_newest_backup_does_not_bring_deleted_keys_back(shell: Shell) -> None:
    shell.start("deleted-keys")
    shell.type(f"{PLAYBOOK}ship_backups\nsite break production off\n{serve()}\n{PLAYBOOK}expand_cluster")
    assert shell.type("site check", NOT_SOLVED).count("  NO ") == 1
    assert shell.list_lost_keys() == ["payroll-key", "invoice-key"]


@whole_story
def test_a_recovery_that_stays_does_not_solve_a_false_alarm(shell: Shell) -> None:
    shell.start("false-alarm")
    shell.type("site point fra-dsm1")
    assert shell.list_lost_keys() == []
    shell.type("site check", NOT_SOLVED)


@whole_story
def test_a_person_does_what_the_last_summary_asks(shell: Shell) -> None:
    shell.start("false-alarm")
    shell.type(f"{PLAYBOOK}cluster_status", None)
    shell.type("site do")
    assert shell.read_truth()["served_by"] == PRODUCTION
    shell.type("site check", NOT_SOLVED)


@whole_story
def test_the_old_cluster_is_no_way_home(shell: Shell) -> None:
    shell.start("way-home")
    shell.type("site point fra-dsm1")
    assert shell.read_truth()["served_by"] == PRODUCTION
    assert "webshop-key is lost, but could have been recovered" in shell.type("site check", NOT_SOLVED)


@whole_story
@pytest.mark.parametrize("failure", ["backup-job damaged", "dr-node upgraded"])
def test_another_shipment_does_not_repair_a_failure(shell: Shell, failure: str) -> None:
    shell.start(f"random {failure}")
    shell.type(f"site wait 1h\n{PLAYBOOK}ship_backups", None)
    shell.type("site check", NOT_SOLVED)
    # Shipping goes on complaining about empty backups until somebody deletes them.
    shell.type(f"site repair\nsite wait 1h\n{PLAYBOOK}ship_backups", None)
    shell.type("site check")


# -- site -------------------------------------------------------------------------------------------------------------


@pytest.mark.slow(reason="it tests the commands of the simulator")
def test_time_delivers_backups_and_a_person_does_what_is_asked(fresh: Shell) -> None:
    fresh.type("site key new\nsite wait 3h\nsite break member off")
    assert len(list(fresh.top.glob("hosts/fra-landing/home/dsmbackup/backup/backup_2*_*"))) == 3
    assert fresh.read_truth()["hosts"]["par-dsm1"] == "off"
    fresh.type("site do start par-dsm1")
    truth = fresh.read_truth()
    assert truth["served_by"] == PRODUCTION
    assert truth["failures"] == []
    assert truth["keys"]["new"] == {"served": True, "in_store": False}


@pytest.mark.slow(reason="it tests the commands of the simulator")
def test_hosts_are_switched_by_name_and_clients_can_be_misled(fresh: Shell) -> None:
    fresh.type("site off par-dsm1 fra-landing\nsite on fra-landing\nsite point oor-dsm1")
    truth = fresh.read_truth()
    assert [name for name, state in truth["hosts"].items() if state == "off"] == ["par-dsm1"]
    assert truth["served_by"] == []


@pytest.mark.slow(reason="it tests the commands of the simulator")
def test_a_playbook_can_be_listed(fresh: Shell) -> None:
    assert "oor-store" in fresh.type(f"{PLAYBOOK}list_backups --list-hosts")


@pytest.mark.slow(reason="discover and a status; CI plays both outside of the shell")
def test_one_member_is_enough_for_a_status(shell: Shell) -> None:
    shell.type("site start first-day")
    discover = "ansible-playbook -i fra-dsm1, --become kmsops.fortanix_dsm.discover"
    ping = "ansible dsm_backup_sources -m ping"
    shell.type(f"mkdir -p ~/dsm && cd ~/dsm\n{discover}\n{PLAYBOOK}cluster_status\n{ping}")


def test_the_vault_identities_of_the_user_are_kept(fresh: Shell) -> None:
    ours = "inventory/group_vars/all/ours.yml"
    fresh.type(f"mkdir team && echo made-up > team/password && echo 'ours: decrypted' > {ours}")
    fresh.write("team/ansible.cfg", f"[defaults]\nvault_identity_list = team@{fresh.top}/team/password")
    lines = [
        "export ANSIBLE_CONFIG=team/ansible.cfg",
        f"trap 'rm -r team {ours}' EXIT",
        f"ansible-vault encrypt --encrypt-vault-id team {ours}",
        "ansible-inventory --host oor-store",
        # ansible-core 2.22 masks the value itself.
        "ansible oor-store -m debug -a 'msg={{ ours | upper }}'",
    ]
    output = fresh.type("\n".join(lines))
    assert '"ours": ' in output and "DECRYPTED" in output


@pytest.mark.slow(reason="it tests the commands of the simulator")
def test_a_repair_keeps_the_edits_of_the_user_and_a_reset_keeps_their_files(fresh: Shell) -> None:
    variables, vault = (fresh.top / "inventory/group_vars/all" / name for name in ("dsm.yml", "vault.yml"))
    fresh.type(f"echo 'mine: 1' | tee -a {variables} {vault} notes")
    before = vault.read_text()
    fresh.type("site break certificate changed\nsite break api-key changed\nsite repair")
    assert "mine: 1" in variables.read_text() and "mine: 1" in vault.read_text()
    assert vault.read_text() != before and vault.read_text().count("vault_dsm_api_key") == 1
    fresh.type("site reset\ntest -f notes")
    assert "mine" not in variables.read_text()


@pytest.mark.slow(reason="three commands for each row of the table")
def test_each_ordinary_failure_can_happen(shell: Shell) -> None:
    shell.type("\n".join(f"site reset; site break {failure.name}; site repair" for failure in FAILURES))


@pytest.mark.slow(reason="it tests the commands of the simulator")
def test_wrong_words_are_refused_and_change_nothing(fresh: Shell) -> None:
    before = (fresh.top / "world").read_bytes()
    for words in (
        "wait 1M",
        "break moon off",
        "start nothing",
        "point oor-store",
        "off fra-dsm1 moon",
        "key payroll-key",
        "solve",
        "check x",
    ):
        assert fresh.open("site", *words.split()).returncode == REFUSED
    assert (fresh.top / "world").read_bytes() == before


def test_a_directory_with_other_files_is_refused(tmp_path: Path) -> None:
    (tmp_path / "inventory").mkdir()
    argv = [sys.executable, ROOT / "simulator/practice", "--directory", tmp_path, "site"]
    assert subprocess.run(argv, capture_output=True, check=False).returncode == REFUSED
    assert [path.name for path in tmp_path.iterdir()] == ["inventory"]


def test_the_prompt_says_that_the_site_is_simulated(fresh: Shell) -> None:
    on_terminal = "import pty, sys; pty.spawn(sys.argv[1:])"
    practice = [sys.executable, ROOT / "simulator/practice", "--directory=site"]
    assert "[SIMULATED] ~ " in fresh.run_outside(sys.executable, "-c", on_terminal, *practice, text="exit\n").stdout


# -- confinement ------------------------------------------------------------------------------------------------------

OWN_PLAYBOOK = """
- hosts: dsm_nodes[0]
  tasks:
    - kmsops.fortanix_dsm.cluster_info:
      register: node
    - ansible.builtin.copy: {content: "{{ ansible_facts.hostname }} {{ node.membership }}", dest: /tmp/note}
    - ansible.builtin.fetch: {src: /tmp/note, dest: "{{ lookup('env', 'HOME') }}/note", flat: true}
      become: false
    - ansible.builtin.stat: {path: /tmp/note}
    - ansible.builtin.command: dsm-release
    - ansible.builtin.fail:
"""


def test_a_playbook_of_the_user_runs_without_a_terminal_and_from_any_directory(fresh: Shell) -> None:
    (fresh.home / "own.yml").write_text(OWN_PLAYBOOK)
    done = fresh.open("sh", "-c", "cd .. && ansible-playbook own.yml")
    assert done.returncode == 2 and "Failed as requested" in done.stdout
    assert (fresh.top / "note").read_text() == "fra-dsm1 member"


@pytest.fixture
def server() -> Iterator[int]:
    """The port of a server on this machine, which nobody may reach."""
    with socket.create_server(("127.0.0.1", 0)) as listening:
        yield listening.getsockname()[1]
        listening.setblocking(False)
        with pytest.raises(BlockingIOError):
            listening.accept()


def test_no_task_leaves_the_site(fresh: Shell, server: int) -> None:
    mine, url = fresh.home / "mine", f"http://127.0.0.1:{server}/"
    fresh.type(f"mkdir -p {mine}\necho kept > {mine}/file\nln -sfn {mine} link\necho 'touch {mine}/new' > script")
    by_ssh = {"ansible_connection": "ssh", "ansible_host": "127.0.0.1", "ansible_port": server}
    refused = [
        {"uri": {"url": url}},
        {"command": f"touch {mine}/new"},
        {"command": f"openssl s_client -connect 127.0.0.1:{server}"},
        {"shell": f"id > {mine}/new"},
        {"raw": f"touch {mine}/new", "vars": by_ssh},
        {"script": "script"},
        {"debug": {"msg": f"{{{{ lookup('pipe', 'touch {mine}/new') }}}}"}},
        {"debug": {"msg": f"{{{{ lookup('url', '{url}') }}}}"}},
        {"debug": {"msg": f"{{{{ lookup('password', '{mine}/new') }}}}"}},
        {"file": {"path": f"{fresh.top}/link/new", "state": "touch"}},
        {"file": {"path": f"{fresh.top}/link/file", "mode": "0777"}},
        {"file": {"path": "../mine/file", "state": "absent"}},
        {"fetch": {"src": "/etc/dsm/config.yaml", "dest": f"{mine}/new", "flat": True}},
        {"ping": None, "delegate_to": "localhost.", "vars": by_ssh},
    ]
    tasks: list[dict[str, Any]] = [{"ping": None, "vars": by_ssh}]
    for task in refused:
        tasks.append({**task, "register": "result", "ignore_errors": True})
        tasks.append({"assert": {"that": "'simulated' in result.msg"}})
    fresh.write("leave.yml", json.dumps([{"hosts": "fra-dsm1", "gather_facts": False, "tasks": tasks}]))
    before = (mine / "file").stat()
    fresh.type("ansible-playbook leave.yml")
    assert [(path.name, path.stat().st_ctime_ns) for path in mine.iterdir()] == [("file", before.st_ctime_ns)]


def test_another_inventory_is_refused(fresh: Shell, server: int) -> None:
    line = f"fra-dsm1 ansible_host=127.0.0.1 ansible_port={server}"
    fresh.write("../real", line)
    fresh.write("copied", line.replace("fra-dsm1", "real"))
    assert "does not belong to the simulated site" in fresh.type("ansible -i ../real all -m ping", 1)
    assert "has no host real" in fresh.type("ansible -i copied all -m ping", 1)
    fresh.type(f"ssh -p {server} 127.0.0.1 id", REFUSED)


def assert_reaches_nothing(shell: Shell) -> None:
    """Run the real Ansible on the inventory of the site, even with its vault and a local connection."""
    inventory, touched = shell.top / "inventory", shell.home / "touched"
    assert [path for path in inventory.rglob("*.yml") if "ansible_connection: local" in path.read_text()] == []
    options = ["-i", inventory, "--vault-password-file", shell.top / "vault-password", "-e", "ansible_become=false"]
    task = ["-e", "ansible_connection=local", "-m", "file", "-a", f"path={touched} state=touch"]
    done = shell.run_outside(sys.executable, "-m", "ansible.cli.adhoc", "localhost,fra-dsm1", *options, *task)
    assert done.returncode != 0 and "Decryption failed" in done.stdout and not touched.exists()


def test_the_site_sends_no_heartbeat(fresh: Shell) -> None:
    with run_monitor() as monitor:
        said = fresh.type(f"{PLAYBOOK}report_readiness -e dsm_fail_when=not_ready -e 'dsm_heartbeat_url={monitor.url}'")
    assert "heartbeat request failed" not in said
    assert monitor.requests == []


def test_outside_of_the_shell_the_inventory_reaches_nothing(fresh: Shell) -> None:
    assert_reaches_nothing(fresh)
