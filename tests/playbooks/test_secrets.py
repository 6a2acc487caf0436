# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A secret is planted in every place where a user can put one, and searched in all that the playbooks leave behind."""

from __future__ import annotations

import re
import tarfile
from collections.abc import Iterator
from pathlib import Path

import yaml
from guide_site import SCP_PASSWORD, SIMULATION, VAULT_PASSWORD, GuideSite
from playbook_site import API_KEY, NODES, Played

#: Each secret is named after its place, and none of them stands beside a word such as "password".
#: The others are how base64 writes that beginning, at each of its three offsets.
PLANTED = re.compile(
    "|".join([r"pl4nted-[\w-]+", "cGw0bnRl", "BsNG50ZW", "wbDRudGVk", API_KEY, SCP_PASSWORD, VAULT_PASSWORD])
)
KUBERNETES_SECRETS = "apiVersion: v1\nkind: Secret\ndata:\n  store: cGw0bnRlZC1zZWNyZXQ=\n"
#: What the test has written itself, and what the simulation needs
OF_THE_TEST = re.compile(r"(inventory|keys|ansible_collections|\.cache)/.*|calls|world|plans|vault-password|given\.yml")
#: Where SECURITY.md says that secrets lie: the settings of DSM, and the copy that a recovery was created with
DOCUMENTED = re.compile(r"hosts/[\w-]+/(etc/dsm/config\.yaml(\.previous)?|var/lib/kmsops/runs/[\w-]+/config\.yaml)")


def plant(site: GuideSite) -> None:
    """Put secrets into variables, arguments, environments, URLs, and files in and beside the inventory."""
    files = {
        "inventory/.kit": "pl4nted-password-of-the-kit",
        "inventory/notes.txt": "firewall: pl4nted-notes",
        "inventory/group_vars/all/own.yml": "firewall_login: pl4nted-own-variable",
        "inventory/group_vars/all/own.yml~": "firewall_login: pl4nted-backup-of-an-editor",
        "keys/dns": "pl4nted-file-of-a-command",
        "given.yml": yaml.safe_dump({"dns_login": "pl4nted-file-of-variables", **SIMULATION}),
    }
    for name, text in files.items():
        (site.top / name).parent.mkdir(parents=True, exist_ok=True)
        (site.top / name).write_text(f"{text}\n")
        (site.top / name).chmod(0o600)
    for name in (*NODES, "dr1"):
        config = site.file(name, "/etc/dsm/config.yaml")
        config.write_text(
            f"hsm:\n  slot: pl4nted-setting-of-the-vendor\n{config.read_text()}  note: pl4nted-backup-key\n"
        )
    site.vault.update(vault_of_dns="pl4nted-vault", vault_of_kubernetes=KUBERNETES_SECRETS)
    site.variables.update(
        dsm_apply_config_argv=["apply-config", "--as=pl4nted-apply", "{config}"],
        dsm_backup_now_argv=["backup-now", "pl4nted-backup-now"],
        dsm_restore_steps=[{"name": "restore", "argv": ["restore", "{archive}", "{secrets}", "-ppl4nted-restore"]}],
        dsm_secrets_content="{{ vault_of_kubernetes }}",
        dsm_isolate_argv=["isolate", "{{ inventory_hostname }}", "{{ firewall_login }}"],
        dsm_unisolate_argv=["unisolate", "{{ inventory_hostname }}", "LOGIN=pl4nted-unisolate"],
        dsm_open_service_steps=[
            {"name": "DNS", "argv": ["lead", "{{ dsm_address }}", "{{ vault_of_dns }}", str(site.top / "keys/dns")]},
            {"name": "tell", "argv": ["sh", "-c", "curl https://ops:pl4nted-url@example.test/?to={{ dns_login }}"]},
        ],
        dsm_version_argv=["dsm-release", "pl4nted-version"],
        dsm_nodetool_argv=["nodetool", "-pw", "pl4nted-nodetool"],
        dsm_join_extra_args=["--proxy=http://ops:pl4nted-join@example.test"],
        dsm_appliance={"environment": {"JMX_PW": "pl4nted-environment-of-the-vendor"}},
        dsm_heartbeat_url="https://monitor.example.test/pl4nted-heartbeat",
        dsm_recovery_kit_password_file=".kit",
        dsm_recovery_kit_pythons=["3.11"],
        dsm_report_directory=str(site.top / "reports"),
    )
    usual = site.environment
    site.environment = lambda: {
        **usual(),
        "ANSIBLE_LOG_PATH": str(site.top / "ansible.log"),
        "FIREWALL": "pl4nted-environment-of-the-controller",
    }


def left_behind(top: Path) -> Iterator[tuple[str, bytes]]:
    """Yield name and content of each file on the controller and on the hosts, and of those in archives."""
    for path in sorted(top.rglob("*")):
        name = str(path.relative_to(top))
        if not path.is_file() or OF_THE_TEST.fullmatch(name) or DOCUMENTED.fullmatch(name):
            continue
        yield name, path.read_bytes()
        if name.endswith(".tar.gz"):
            with tarfile.open(path) as archive:
                # The collection and the wheels are the same for every site.
                files = [one for one in archive if one.isfile() and not re.search("/(collections|wheels)/", one.name)]
                yield from ((f"{name}:{one.name}", archive.extractfile(one).read()) for one in files)


def test_a_first_day_a_kit_and_a_failover_leave_no_secret_behind(site: GuideSite) -> None:
    site.share_wheels()
    plant(site)
    observations = site.top / "observations"
    observations.touch()
    found: set[tuple[str, str]] = set()
    searched: set[str] = set()

    def play(playbook: str, *, fails: bool = False, **variables: object) -> Played:
        played = site.play(playbook, "-vvv", "--diff", "--extra-vars=@given.yml", typed="pl4nted-option", **variables)
        assert bool(played.code) is fails, played.summary
        texts = [(f"output of {playbook}", played.output.encode()), *left_behind(site.top)]
        searched.update(name for name, _content in texts)
        found.update((name, secret) for name, data in texts for secret in PLANTED.findall(data.decode("latin-1")))
        assert bool(played.ran("uri")) is (playbook == "report_readiness")
        assert playbook != "fail_over" or observations.stat().st_size
        observations.write_text("")
        return played

    play("check_appliance")
    play("discover", dsm_discover_directory="discovered")
    play("check_setup")
    play("configure_backup", dsm_backup={**site.setting("dsm_backup"), "cron_schedule": "40 * * * *"})
    play("test_dr_node", dsm_confirm="dr1")
    play("prepare_dr_node", dsm_confirm="dr1")
    play("rehearse", dsm_rehearsal_host="dr1")
    assert "HEARTBEAT_FAILED" in play("report_readiness", fails=True, dsm_fail_when="never").codes
    play("build_recovery_kit")

    site.lose_production()
    play("cluster_status")
    isolation = site.variables["dsm_isolate_argv"]
    site.variables["dsm_isolate_argv"] = ["complain", *isolation[1:]]
    assert (
        "(complain) ended with exit code 1: cannot do that: complain ******** ********"
        in play("fail_over", fails=True, dsm_confirm="dr1").summary
    )
    site.variables["dsm_isolate_argv"] = isolation
    play("fail_over", dsm_confirm="dr1")
    play("expand_cluster")
    steps = site.variables["dsm_open_service_steps"]
    opening = {"dsm_confirm": "dr1", "dsm_open_service": True, "dsm_accepted_by": "Ada"}
    site.variables["dsm_open_service_steps"] = [{**step, "argv": ["complain", *step["argv"][1:]]} for step in steps]
    assert "REDIRECT_FAILED" in play("fail_over", fails=True, **opening).codes
    site.variables["dsm_open_service_steps"] = steps
    play("fail_over", **opening)

    assert site.served_by() == site.cluster_on("dr1")
    for kind in ("^syslog$", r"ledger\.jsonl$", r"^reports/.*\.html$", r"answers\.json$", r"\.tar\.gz:.*/inventory"):
        assert any(re.search(kind, name) for name in searched), kind
    assert not found, "\n".join(map(": ".join, sorted(found)))
