# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""After a failback, ``discover`` undoes its own changes to the backup destination, and keeps those of operators."""

from __future__ import annotations

from typing import Any

import pytest
import yaml

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.summary_fields import SummaryFields
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory import discovery, inventory_file
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.home_destination import (
    MANUAL_STEP,
    Failback,
    follow_failback,
)

HOSTS, VARIABLES = "i/hosts.yml", "i/group_vars/all/dsm.yml"
FORMER = {"name": "landing", "address": "192.0.2.50", "user": "dsmbackup", "path": "/backup/*"}
RECOVERY = {"path": "/recovery/*"}
FAILBACK = Failback(True, [RECOVERY], [FORMER], [{"server_ip": "192.0.2.50", "username": "dsmbackup"}], "store1")
#: The two files in the format that release 0.7.0 wrote after a failover. Do not adapt them to a later format.
HOSTS_AWAY = """\
all:
  children:
    dsm_backup_sources:  # where DSM delivers its backups
      hosts:
        store1: {dsm_datacenter: madrid, dsm_backup_source: {"path": "/recovery/*"}}
    dsm_store:
      hosts:
        store1: {ansible_host: 203.0.113.50, dsm_datacenter: madrid}
# Removed from all groups when production changed. Do not start any DSM node listed here:
#   dc3-n1: {dsm_address: 192.0.2.139}
#   # second floor
#   landing:
#     ansible_port: 2222
"""
SAVED = """\
# Value before the failover, kept for failback:
# dsm_backup:  # from config.yaml
# # agreed with the auditors
#   cron_schedule: "10 * * * *"
#   scp:
#     server_ip: 192.0.2.50
#     username: dsmbackup
#     path: /backup
"""
COPY = """\
dsm_backup:
  scp: {server_ip: 203.0.113.50, password: "{{ vault_scp }}", path: /recovery}
"""
VARIABLES_AWAY = f"""\
{SAVED}{COPY}dsm_keep: 7
dsm_recovery_backup:
  scp: {{server_ip: 203.0.113.50, password: "{{{{ vault_scp }}}}", path: /recovery}}
dsm_former_sources: [{{"name": "landing", "address": "192.0.2.50", "user": "dsmbackup", "path": "/backup/*"}}]
"""
ON_FAILOVER_ACCOUNT = FAILBACK._replace(configured=[*FAILBACK.configured, {"server_ip": "203.0.113.50"}])


def restore(hosts: str = HOSTS_AWAY, variables: str = VARIABLES_AWAY, failback: Failback = FAILBACK) -> dict[str, str]:
    texts, summary = follow_failback({VARIABLES: variables, HOSTS: hosts}, SummaryFields(), failback)
    assert not summary.warning and summary.next[0].command.playbook == "configure_backup"
    return texts


def read_delivery_hosts(text: str) -> dict[str, Any]:
    return dict(yaml.safe_load(text)["all"]["children"]["dsm_backup_sources"]["hosts"])


def test_the_saved_values_return_with_their_comments() -> None:
    texts = restore()
    at_home = "".join(line[2:] for line in SAVED.splitlines(keepends=True)[1:])
    assert texts[VARIABLES] == VARIABLES_AWAY.replace(SAVED + COPY, at_home).partition("dsm_former_sources")[0]
    assert read_delivery_hosts(texts[HOSTS]) == {"landing": {"ansible_port": 2222}}
    assert "        # second floor\n        landing:\n" in texts[HOSTS]
    assert texts[HOSTS].endswith("listed here:\n#   dc3-n1: {dsm_address: 192.0.2.139}\n")


def test_a_run_that_wrote_only_the_first_file_is_completed_by_the_next() -> None:
    texts = restore()
    assert list(texts) == [HOSTS, VARIABLES]
    assert restore(hosts=texts[HOSTS]) == texts


def test_what_an_operator_added_after_the_failover_is_kept() -> None:
    hosts = HOSTS_AWAY.replace("store1: {dsm_datacenter", "mirror: {}\n        store1: {rack: 7, dsm_datacenter")
    lost_site = {"name": "oslo", "address": "198.51.100.9", "user": "dsm", "path": "/old/*"}
    variables = VARIABLES_AWAY.replace(COPY, f"# ticket 12\n{COPY}").replace('*"}]', f'*"}}, {lost_site}]')
    texts = restore(hosts, variables, FAILBACK._replace(former_sources=[FORMER, lost_site]))
    assert list(read_delivery_hosts(texts[HOSTS])) == ["landing", "mirror"]
    assert "\n#   store1: {rack: 7, " in texts[HOSTS]
    assert "# ticket 12\n" in texts[VARIABLES]
    assert lost_site in yaml.safe_load(texts[VARIABLES])["dsm_former_sources"]


def test_a_host_that_both_sites_deliver_to_keeps_its_variables() -> None:
    source = {"path": "/backup/*"}
    texts = restore(failback=FAILBACK._replace(former_sources=[source]))
    assert read_delivery_hosts(texts[HOSTS]) == {"store1": {"dsm_datacenter": "madrid", "dsm_backup_source": source}}


def test_a_delivery_host_that_stays_in_another_group_gets_its_variables_back() -> None:
    at_home = """\
all:
  children:
    dsm_backup_sources:
      hosts:
        landing: {ansible_host: 192.0.2.50, rack: 7}
    ours:
      hosts: {landing: {}}
"""
    away = inventory_file.rewrite_groups(at_home, {"dsm_backup_sources": {"store1": {"dsm_backup_source": RECOVERY}}})
    assert list(read_delivery_hosts(away)) == ["store1"]
    assert restore(hosts=away)[HOSTS] == at_home


def test_a_delivery_host_whose_comment_was_deleted_returns_with_its_recorded_source() -> None:
    texts = restore(hosts=HOSTS_AWAY.partition("# Removed")[0])
    assert read_delivery_hosts(texts[HOSTS]) == {"landing": {"ansible_host": "192.0.2.50", "dsm_backup_source": FORMER}}


def test_a_saved_password_is_restored_whatever_config_yaml_has() -> None:
    variables = VARIABLES_AWAY.replace("#     path:", "#     password: !vault |\n#       61\n#     path:")
    assert (
        "\n    password: !vault |\n      61\n" in restore(variables=variables, failback=ON_FAILOVER_ACCOUNT)[VARIABLES]
    )


def test_what_a_failover_saves_today_is_restored() -> None:
    at_home = restore()[VARIABLES]
    successor = discovery.NewProduction(["dr1"], backup=True, former_sources=[FORMER])
    away = discovery.promote_recovery_variables(at_home, {"fingerprint": "f1", "nodes": []}, successor)
    assert away and yaml.safe_load(restore(variables=away)[VARIABLES]) == yaml.safe_load(at_home)


def test_destinations_that_an_operator_has_separated_are_left_alone() -> None:
    given = {VARIABLES: VARIABLES_AWAY, HOSTS: HOSTS_AWAY}
    texts, summary = follow_failback(given, SummaryFields(), FAILBACK._replace(shares_destination=False))
    assert texts == given and not summary.next
    assert "dsm_recovery_backup" in summary.warning[0]


@pytest.mark.parametrize(
    ("hosts", "variables", "failback", "why"),
    [
        (HOSTS_AWAY, VARIABLES_AWAY.replace(COPY, f"{COPY}  cron_schedule: ours\n"), FAILBACK, "edited"),
        (HOSTS_AWAY, VARIABLES_AWAY.replace(COPY, ""), FAILBACK, "edited"),
        (HOSTS_AWAY, VARIABLES_AWAY.replace(SAVED, ""), FAILBACK, "no value"),
        (HOSTS_AWAY, SAVED.replace("/backup", "/older") + VARIABLES_AWAY, FAILBACK, "several"),
        (HOSTS_AWAY, VARIABLES_AWAY.replace("#   scp:", "#   scp: ["), FAILBACK, "not valid YAML"),
        (HOSTS_AWAY, VARIABLES_AWAY + "dsm_keep: 8\n", FAILBACK, "cannot be edited"),
        (HOSTS_AWAY, VARIABLES_AWAY, ON_FAILOVER_ACCOUNT, "password"),
        (HOSTS_AWAY, VARIABLES_AWAY, FAILBACK._replace(former_sources=[]), "delivery host"),
    ],
    ids=["edited", "moved", "not saved", "saved twice", "broken", "duplicate key", "wrong password", "no source"],
)
def test_neither_file_changes_unless_both_can_be_restored(
    hosts: str, variables: str, failback: Failback, why: str
) -> None:
    given = {VARIABLES: variables, HOSTS: hosts}
    texts, summary = follow_failback(given, SummaryFields(), failback)
    assert texts == given
    assert why in summary.warning[0]
    assert list(summary.next) == [MANUAL_STEP]
