# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of the drop box and the timers of the store, also of their files with sshd and systemd."""

from __future__ import annotations

import base64
import configparser
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tarfile

import jinja2
import pytest
import yaml
from job_tasks import PlainTask

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._jobs.store import (
    store_inspection,
    store_plan,
    store_timers,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._jobs.store.drop_box import DropBox
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._jobs.store.environment_plan import (
    EnvironmentOptions,
    plan_environment,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._jobs.store.store_settings import StoreSettings

pytestmark = pytest.mark.usefixtures("own_records")
ROLE = pathlib.Path(__file__).resolve().parents[3] / "roles" / "backup_store"
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAtest dsm delivers"
INCLUDES = "# Debian\n\nInclude /etc/ssh/sshd_config.d/*.conf\nUsePAM yes\n"
CONFINED = jinja2.Template(
    (ROLE / "templates" / "drop_box.conf.j2").read_text("utf-8"), keep_trailing_newline=True
).render(header="#\n# Ansible managed\n#", box=DropBox("dsmdrop", "/srv/dsm-drop"))
DROP_FILES = {DropBox.rule_file: CONFINED, DropBox.keys_file: KEY + "\n", "/etc/ssh/sshd_config": INCLUDES}

STORE = {
    "dsm_store_path": "/srv/dsm-store",
    "backup_store_etc": "/etc/kmsops",
    "dsm_store_venv": "/opt/kmsops/store-venv",
    "dsm_store_key_file": "/etc/kmsops/pull_ed25519",
    "dsm_store_known_hosts": "/etc/kmsops/known_hosts",
    "dsm_store_wheelhouse": "",
    "dsm_store_metrics": "/var/lib/node_exporter/dsm.prom",
    "backup_store_authorize": True,
    "backup_store_sources": [{"path": "/srv/dsm-drop/incoming/*"}],
    "dsm_drop_user": "",
    "dsm_drop_state": "present",
    "dsm_drop_path": "/srv/dsm-drop",
    "dsm_drop_keys": [KEY],
    "backup_store_second": False,
    "dsm_store_timers": [],
    "backup_store_leave_timers": False,
    "backup_store_requirements": "requirements.txt",
    "backup_store_timer_requirements": "timers.txt",
    "backup_store_timer_variables": {},
    "backup_store_timer_spread": 300,
    "dsm_timer_on_failure": "",
    "role_path": str(ROLE),
}


def looked(python=0, **more):
    """Output of look.py for a store that has its directories and its key."""
    key = {"rc": 0, "stdout": "ssh-ed25519 AAAA pull"}
    return {"directories": [], "python": {"rc": python}, "key": key, "python_version": "3.11", **more}


def encode(text):
    return base64.b64encode(text.encode()).decode()


def plan(given, look=None, files=None, stats=None, programs=None):
    """Return the plan for a host with these files and these outputs of programs, and its Python environment."""
    printed = {sys.executable: json.dumps(look or looked()), **(programs or {})}

    def answer(module, options):
        if module == "slurp":
            return {"content": encode(files[options["src"]])} if options["src"] in (files or {}) else {"failed": True}
        if module == "stat":
            return {"stat": (stats or {}).get(pathlib.Path(options["path"]).name, {})}
        output = printed.get(options["argv"][0], "")
        return {"rc": 0, "stdout": output, "stdout_lines": output.splitlines()}

    task = PlainTask("backup_store", {**STORE, "backup_store_system_python": sys.executable, **given}, answer)
    found = store_inspection.inspect_store(task, store_inspection.InspectionOptions())
    for source in found.values["remote_sources"]:
        store_inspection.inspect_source(task, store_inspection.SourceOptions(source))
    planned = store_plan.plan_store(task, store_plan.StorePlanOptions())
    return {**planned.values, **plan_environment(task, EnvironmentOptions()).values}


def test_the_role_hands_its_plan_what_it_looked_at():
    """The first store has all features, and a timer with a new time. The second one does not have its Python yet."""
    landing = {"name": "landing", "address": "192.0.2.50", "user": "dsmbackup", "path": "/b/*"}
    pinned = "# Hosts that backups are pulled from. Written by role backup_store.\n192.0.2.50 ssh-ed25519 HOST\n"
    lets_in = encode('restrict,command="internal-sftp -R" ssh-ed25519 AAAA pull\n')
    given = {
        "backup_store_sources": [landing],
        "dsm_drop_user": "dsmdrop",
        "dsm_drop_keys": KEY,
        "dsm_store_timers": [{"job": "ship", "calendar": "*-*-* *:20:00"}],
    }
    host = {
        "look": looked(known_hosts={"content": encode(pinned)}),
        "stats": {
            "dsm-drop": {"exists": True, "mode": "0755", "uid": 0},
            "incoming": {"exists": True, "mode": "0700", "pw_name": "dsmdrop"},
            "complete": {"exists": True},
        },
        "programs": {
            "sh": f"clock:1\nssh-ed25519 HOST root@landing\nauthorized:{lets_in}",
            "getent": "dsmdrop:x:998:998::/srv/dsm-drop:/usr/sbin/nologin",
            "systemctl": "UnitFileState=enabled\nActiveState=active",
        },
    }
    found = [plan(given, files=DROP_FILES, **host), plan({"dsm_store_wheelhouse": str(ROLE)}, looked(python=1))]
    assert [one["steps"] for one in found] == [["timers"], ["python"]]
    assert [[reason["code"] for reason in one["reasons"]] for one in found] == [[], ["WHEELHOUSE_EMPTY"]]
    installed = {file["path"]: file["text"] for file in found[0]["timers"]["files"]}
    assert plan(given, files={**DROP_FILES, **installed}, **host)["is_settled"]


@pytest.mark.parametrize(
    ("given", "look", "is_settled"),
    [
        ({}, looked(), True),
        ({}, looked(python=1), False),
        ({}, looked(python_version="3.8"), False),
        ({"dsm_bandwidth_limit": 5}, looked(), False),
        ({"dsm_bucket_credentials": {"s3": {}}}, looked(), False),
        ({"backup_store_production_nodes": [{"datacenter": "a"}]}, looked(), False),
    ],
)
def test_the_remaining_tasks_are_skipped_only_if_they_have_nothing_to_do(given, look, is_settled):
    assert plan(given, look)["is_settled"] == is_settled


BUCKET = {"bucket": {"type": "s3", "name": "backups"}, "path": "/production/*"}


def test_the_sdks_are_installed_only_where_a_bucket_is_or_will_be_read():
    stores = [
        {},
        {"backup_store_sources": [BUCKET]},
        {"dsm_recovery_sources": [BUCKET]},
        {"dsm_former_sources": [BUCKET]},
        {"dsm_recovery_sources": [BUCKET], "backup_store_second": True},
    ]
    assert ["buckets.txt" in plan(more)["lists"] for more in stores] == [False, True, True, True, False]


def test_a_store_without_the_sdks_gets_them_once_it_reads_a_bucket(tmp_path):
    stores = [STORE, {**STORE, "backup_store_sources": [BUCKET]}]
    probes = [plan(store)["probe"] for store in stores]

    def passes(probe):
        done = subprocess.run([sys.executable, "-c", probe], env={"PYTHONPATH": str(tmp_path)}, check=False)
        return done.returncode == 0

    assert [passes(probe) for probe in probes] == [True, True]
    (tmp_path / "boto3-1.26.0.dist-info").mkdir()
    (tmp_path / "boto3-1.26.0.dist-info" / "METADATA").write_text("Name: boto3\nVersion: 1.26.0\n")
    assert [passes(probe) for probe in probes] == [True, False]


SSHD = shutil.which("sshd", path="/usr/sbin:/usr/bin:/sbin:/bin")


@pytest.mark.skipif(SSHD is None, reason="no sshd on this machine")
@pytest.mark.system
def test_sshd_confines_the_account_of_the_drop_box_and_nobody_else(tmp_path):
    if os.geteuid() == 0:
        pathlib.Path("/run/sshd").mkdir(
            exist_ok=True
        )  # As root, sshd -T needs this directory, which is only created when the service starts.
    key = tmp_path / "host_key"
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", str(key)], check=True)
    drop = tmp_path / "drop_box.conf"
    drop.write_text(CONFINED, encoding="utf-8")
    main = tmp_path / "sshd_config"
    main.write_text(f"HostKey {key}\nInclude {drop}\nSubsystem sftp internal-sftp\n", encoding="utf-8")

    def effective(user):
        asked = [SSHD, "-T", "-f", str(main), "-C", f"user={user},host=localhost,addr=127.0.0.1"]
        lines = subprocess.run(asked, capture_output=True, text=True, check=True).stdout.splitlines()
        return dict(line.split(" ", 1) for line in lines if " " in line)

    confined, other = effective("dsmdrop"), effective("administrator")
    assert confined["chrootdirectory"] == "/srv/dsm-drop" and other["chrootdirectory"] == "none"
    assert confined["forcecommand"] == "internal-sftp -d /incoming -u 0077" and other["forcecommand"] == "none"
    assert confined["authorizedkeysfile"] == "/etc/ssh/kmsops-drop-box.keys"
    assert confined["authenticationmethods"] == "publickey"
    forwarding = [f"allow{what}forwarding" for what in ("tcp", "agent", "streamlocal")]
    others = ["passwordauthentication", "kbdinteractiveauthentication", "permittty", "permittunnel", "x11forwarding"]
    assert {confined[name] for name in (*forwarding, *others, "permituserrc")} == {"no"}
    assert other["passwordauthentication"] == other["allowtcpforwarding"] == "yes"


JOBS = ("ship", "replicate", "verify", "prune")


def rendered(look=None, **changes):
    """The files for timers that the role renders, by name."""
    timers = [{"job": job, "calendar": f"*-*-* 0{hour}:30:00"} for hour, job in enumerate(JOBS)]
    planned = plan({"dsm_store_timers": timers, **changes}, look)["timers"]
    same_checksum = (planned["checksum"][:16], "f" * 16)
    return {pathlib.Path(file["path"]).name: file["text"].replace(*same_checksum) for file in planned["files"]}


def test_systemd_understands_the_units_and_they_may_do_little(tmp_path):
    source = {"name": "landing", "address": "192.0.2.50", "user": "dsmbackup", "path": "/b/*"}
    files = rendered(
        backup_store_sources=[source, {"path": "/srv/dsm-drop/incoming/*"}],
        dsm_timer_on_failure="call-somebody.service",
        dsm_keep=7,
        dsm_verify_slice="auto/7",
        dsm_accept=["UNVERIFIED"],
        dsm_api_key="secret",
    )
    inventory = yaml.safe_load(files.pop("timers.yml"))["dsm_store"]["hosts"]["this-store"]
    assert inventory == {
        "ansible_connection": "local",
        "ansible_python_interpreter": "/opt/kmsops/store-venv/bin/python3",
        "dsm_keep": 7,
        "dsm_pull_sources": [
            {"name": "landing", "address": "192.0.2.50", "user": "dsmbackup", "path": "/b/*"},
            {"path": "/srv/dsm-drop/incoming/*"},
        ],
        "dsm_store_key_file": "/etc/kmsops/pull_ed25519",
        "dsm_store_known_hosts": "/etc/kmsops/known_hosts",
        "dsm_store_metrics": "/var/lib/node_exporter/dsm.prom",
        "dsm_store_path": "/srv/dsm-store",
        "dsm_store_python": "/opt/kmsops/store-venv/bin/python3",
        "dsm_verify_slice": "auto/7",
    }
    settings = configparser.ConfigParser()
    settings.read_string(files.pop("timers.cfg"))
    assert settings["defaults"]["collections_path"] == f"/opt/kmsops/collections-{'f' * 16}"
    assert settings["defaults"]["inventory"] == "/etc/kmsops/timers.yml"
    assert sorted(files) == sorted(f"kmsops-store-{job}.{kind}" for job in JOBS for kind in ("service", "timer"))
    for name, text in files.items():
        lines = text.splitlines()
        if name.endswith(".timer"):
            assert {"Persistent=true", "RandomizedDelaySec=300", "WantedBy=timers.target"} <= set(lines)
            assert [line for line in lines if line.startswith("OnCalendar=") and line.endswith(":30:00 UTC")]
            continue
        wanted = {"NoNewPrivileges=yes", "ProtectSystem=strict", "PrivateTmp=yes", "PrivateDevices=yes", "LimitCORE=0"}
        assert {*wanted, "ReadWritePaths=/srv/dsm-store -/var/lib/node_exporter"} <= set(lines)
        assert "OnFailure=call-somebody.service" in lines
        assert ("PrivateNetwork=yes" in lines) is ("ship" not in name and "replicate" not in name)
        assert ("/usr/bin/flock" in text) is ("verify" not in name)
        playbook = next(line for line in lines if line.startswith("ExecStart=")).rpartition(".")[2]
        assert (ROLE.parents[1] / "playbooks" / f"{playbook}.yml").exists()
    if shutil.which("systemd-analyze"):
        # Remove references to a program and a unit that this machine does not have.
        for name, text in files.items():
            here = text.replace("/opt/kmsops/store-venv/bin/ansible-playbook", "/usr/bin/env")
            (tmp_path / name).write_text(here.replace("OnFailure=call-somebody.service\n", ""), encoding="utf-8")
        paths = [str(tmp_path / name) for name in sorted(files)]
        done = subprocess.run(["systemd-analyze", "verify", *paths], capture_output=True, text=True, check=False)
        assert [line for line in done.stderr.splitlines() if "kmsops-store" in line] == []


@pytest.mark.parametrize(("limit", "gives_up"), [("100Mbit/s", False), (0, True)])
def test_the_timers_get_the_limit_on_bandwidth_and_wait_for_a_limited_job(limit, gives_up):
    files = rendered(dsm_bandwidth_limit=limit)
    assert yaml.safe_load(files["timers.yml"])["dsm_store"]["hosts"]["this-store"]["dsm_bandwidth_limit"] == limit
    options = "--timeout 7200 --conflict-exit-code 75 " if gives_up else ""
    assert f"ExecStart=/usr/bin/flock {options}/var/lib/kmsops-store/lock /" in files["kmsops-store-prune.service"]


def test_a_collection_is_packed_whole_and_the_same_everywhere(tmp_path):
    place = tmp_path / "here"
    for name in ("galaxy.yml", "plugins/_core/a.py", "roles/r/tasks/main.yml", "playbooks/p.yml", "tests/t.py"):
        (place / name).parent.mkdir(parents=True, exist_ok=True)
        (place / name).write_text(name, encoding="utf-8")
    (place / "plugins" / "__pycache__").mkdir()
    (place / "plugins" / ".mypy_cache").mkdir()
    (place / "plugins" / ".mypy_cache" / "x").write_text("x", encoding="utf-8")
    (place / "plugins" / "__pycache__" / "a.pyc").write_text("x", encoding="utf-8")
    copy = tmp_path / "there"
    shutil.copytree(place, copy)
    os.utime(copy / "galaxy.yml", (1.0, 1.0))

    def pack(*argv):
        argv = [sys.executable, str(ROLE / "files" / "pack.py"), *map(str, argv)]
        return subprocess.run(argv, capture_output=True, text=True, check=False)

    digest = pack(place).stdout
    assert len(digest.strip()) == 64 and pack(place, tmp_path / "1.tar").stdout == pack(copy, tmp_path / "2.tar").stdout
    assert pack(copy).stdout == digest
    assert (tmp_path / "1.tar").read_bytes() == (tmp_path / "2.tar").read_bytes()
    with tarfile.open(tmp_path / "1.tar") as tar:
        found = tar.getnames()
    assert found == ["galaxy.yml", "playbooks/p.yml", "plugins/_core/a.py", "roles/r/tasks/main.yml"]
    (copy / "plugins" / "_core" / "a.py").write_text("other", encoding="utf-8")
    assert pack(copy).stdout != digest
    assert pack(copy / "plugins").returncode != 0


def test_the_copy_of_the_collection_that_a_running_job_may_use_is_kept(decide):
    """That is the one before the current copy, whatever its name."""
    paths = [f"/opt/kmsops/collections-{letter * 16}" for letter in "3a07c95e1bf"]
    *older, _previous, _current = paths
    *_others, deletion = yaml.safe_load((ROLE / "tasks" / "timers.yml").read_text(encoding="utf-8"))
    inputs = {
        "__backup_store_planned": {"timers": {"collection": f"/opt/kmsops/collections-{'f' * 16}"}},
        "__backup_store_old": {"files": [{"path": path, "mtime": paths.index(path)} for path in sorted(paths)]},
        "deleted": deletion["loop"],
    }
    assert decide("backup_store", inputs, "deleted") == {"deleted": older}


def test_the_plan_has_the_checksum_that_packing_prints():
    argv = [sys.executable, str(ROLE / "files" / "pack.py"), str(ROLE.parents[1])]
    printed = subprocess.run(argv, capture_output=True, text=True, check=True).stdout.strip()
    assert plan({"dsm_store_timers": [{"job": "ship", "calendar": "daily"}]})["timers"]["checksum"] == printed


@pytest.mark.parametrize(
    ("slip", "is_stopped"),
    [
        ({"dsm_keep_history": {"daily": "{{ gone }}"}}, True),
        ({"dsm_keep": "{{ gone }}"}, True),
        ({"dsm_max_lag": "{{ gone }}"}, False),
    ],
)
def test_a_setting_that_cannot_be_read_stops_the_pruning_timer(tmp_path, play_store, slip, is_stopped):
    """Ansible evaluates the variables here. The job only reads, and this machine stands for the store."""
    tasks = [
        {"kmsops.fortanix_dsm.store_plan": {}, "register": "planned"},
        {"ansible.builtin.debug": {"msg": "UNITS {{ planned.timers.units | length }} {{ planned.pruning_warnings }}"}},
    ]
    playbook = tmp_path / "plan.yml"
    playbook.write_text(yaml.safe_dump([{"hosts": "store1", "gather_facts": False, "tasks": tasks}]), encoding="utf-8")
    timers = [{"job": job, "calendar": "daily"} for job in ("ship", "prune")]
    installed = {"role_path": str(tmp_path / "collections/ansible_collections/kmsops/fortanix_dsm/roles/backup_store")}
    told = play_store(
        playbook, "--check", **{**STORE, **installed, "dsm_store_timers": timers, "dsm_max_copies": False, **slip}
    )
    assert f"UNITS {1 if is_stopped else 2} " in told and "refers to gone" in told, told


def choose_timers(**given):
    task = PlainTask("backup_store", {**STORE, "dsm_store_timers": [{"job": "ship"}, {"job": "prune"}], **given})
    return store_timers.choose_timers(task, StoreSettings(task, is_partial=False))


def test_a_mistyped_pruning_variable_stops_the_pruning_timer():
    lines = [{}, {"dsm_kep": 9}, {"backup_store_timer_variables": {"dsm_kep": 9}}]
    assert [choose_timers(**line).stops_pruning for line in lines] == [False, True, True]


def test_timers_get_every_variable_that_their_jobs_use():
    chosen = choose_timers(dsm_keep=5, dsm_max_lag="2h", dsm_accept="LATE")
    assert chosen.given == {"dsm_keep": 5, "dsm_max_lag": "2h"}


def test_timers_do_not_get_a_duration_that_they_would_refuse():
    given = {"dsm_max_age": "1M", "dsm_backup_grace": "2M", "dsm_keep_history": {"yearly": 1}}
    reasons = store_timers.check_timer_durations(store_timers.TimerChoice([{"job": "prune"}], given=given), "5M")
    assert [reason.message.split()[0] for reason in reasons] == ["dsm_backup_grace", "backup_store_timer_spread"]
    assert store_timers.check_timer_durations(store_timers.TimerChoice(given=given), "5M") == []


def look_at_units(units: pathlib.Path, store: str):
    """Run look.py with another directory of units."""
    program = (ROLE / "files" / "look.py").read_text(encoding="utf-8").replace("/etc/systemd/system", str(units))
    argv = [sys.executable, "-", "true", "", str(units / "key"), str(units / "known_hosts"), store]
    found = json.loads(subprocess.run(argv, input=program, capture_output=True, text=True, check=True).stdout)
    return looked(**{name: found[name] for name in ("units", "unit_suffix", "has_other_units")})


def test_two_clusters_on_one_host_keep_their_own_timers(tmp_path):
    def describe(name):
        own = {"dsm_store_path": f"/srv/{name}", "dsm_store_metrics": f"/var/lib/node_exporter/{name}.prom"}
        return {**own, "look": look_at_units(tmp_path, own["dsm_store_path"])}

    installed = {}
    for name in ("dsm-a", "dsm-b"):
        installed[name] = rendered(**describe(name))
        for file, text in installed[name].items():
            assert not (tmp_path / file).exists()
            (tmp_path / file).write_text(text, encoding="utf-8")
    first, second = installed.values()
    assert "kmsops-store-ship.timer" in first
    assert not any(word in text for text in second.values() for word in ("dsm-a", "timers.cfg", "timers.yml", "/lock "))
    assert f"collections-{'f' * 16}\n" not in "".join(second.values())

    # A cluster that no longer wants timers removes only its own, and leaves Ansible installed.
    for name in installed:
        given = describe(name)
        planned = plan(given, given["look"])
        units = {file for file in installed[name] if file.startswith("kmsops-store-")}
        assert {pathlib.Path(path).name for path in planned["leftovers"]} == units
        assert "timers.txt" in planned["lists"]

    suffix = describe("dsm-b")["look"]["unit_suffix"]
    for file in first:
        (tmp_path / file).unlink()
    assert describe("dsm-b")["look"]["unit_suffix"] == suffix


def test_a_second_cluster_neither_replaces_nor_removes_the_drop_box_of_the_first():
    second = {"dsm_drop_user": "dsmdrop-b", "dsm_drop_path": "/srv/dsm-drop-b"}
    created, removed = (plan({**second, "dsm_drop_state": state}, files=DROP_FILES) for state in ("present", "absent"))
    assert [reason["code"] for reason in created["reasons"]] == ["DROP_USER_TAKEN"]
    assert removed["steps"] == []
